// A network of whole engines with the toy chain. Measures how long shares take to become valid
// everywhere, and how many copies are sent.
#ifndef SHOAL_TESTS_SIM_MESH_H
#define SHOAL_TESTS_SIM_MESH_H

#include "tests/sim/histogram.h"
#include "tests/sim/scenario.h"
#include "tests/sim/swarm.h"
#include "tests/sim/toy_chain.h"

#define MESH_SHARES 60 // measured shares

struct mesh;

struct mesh_node {
    struct mesh *mesh;
    struct swarm_node *swarm_node;
    struct toy_chain chain;
};

struct mesh {
    struct swarm swarm;
    struct toy_pool pool;
    struct mesh_node **nodes;
    size_t count;
    size_t capacity;
    size_t first_measured; // index of the first measured share
    struct histogram times;
    size_t arrivals;
    size_t expected;
    unsigned holes_permille; // nodes added by mesh_fill that accept shares and relay none
    unsigned nat_permille; // nodes behind any kind of NAT; if set, none is given its public address
};

struct mesh *mesh_new(const struct scenario_run *run);
void mesh_free(struct mesh *mesh, const struct scenario_run *run);
// Adds a node with its chain; it is not started.
struct mesh_node *mesh_add(struct mesh *mesh, const struct host_options *options);
// Adds and starts nodes until there are `count`, and waits until the network is stable.
void mesh_fill(struct mesh *mesh, size_t count);
// Makes shares at random honest nodes, one after the other.
void mesh_mine(struct mesh *mesh, size_t count);

// Totals of all nodes.
struct copies {
    uint64_t received;
    uint64_t first;
    uint64_t announced;
    uint64_t wants;
};
// Makes MESH_SHARES shares and measures times, arrivals and copies.
void mesh_measure(struct mesh *mesh, struct copies *copies);
// The same, after enough shares for all nodes to rank their peers.
void mesh_warm_up_and_measure(struct mesh *mesh, struct copies *copies);
// Percentage of honest running nodes reached, over all measured shares.
double mesh_coverage(const struct mesh *mesh);
double mesh_time_ms(const struct mesh *mesh, double percentile);
// Percentage of honest nodes with at least this many peers.
double mesh_connected(const struct mesh *mesh, size_t peers);

#endif
