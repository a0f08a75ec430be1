// Hosts that run the whole network engine. The scenario provides the chain: the toy of toy_chain.h
// for networks of thousands, or the real one (full_node.h).
#ifndef SHOAL_TESTS_SIM_SWARM_H
#define SHOAL_TESTS_SIM_SWARM_H

#include <stddef.h>
#include <stdint.h>
#include "dht/network/network.h"
#include "tests/sim/sim.h"

#define SWARM_SEEDS 4

struct swarm;
struct wire_message;

struct swarm_node {
    struct swarm *swarm;
    struct host *host;
    struct identity identity;
    const struct network_chain *chain; // set before swarm_node_start
    void *owner;                       // for the scenario's use
    struct network *network;           // nullptr: down
    struct buffer saved;               // last saved state
    int64_t started_us;
    int64_t met_us;         // first connected peer; -1: none yet
    size_t peers;           // connected peers
    uint64_t lost;          // connections that ended, except by rotation or as duplicates
    uint64_t banned;        // peers banned by this node
    uint64_t banned_honest; // bans after which an honest node was among the banned
    int64_t block_us;       // arrival of a whole block; 0: never
    bool is_hostile;
    bool is_first;                 // as with --first-node
    const struct swarm_node *seed; // its only seed, or nullptr
    bool is_learning;              // the node must find out its public address
    // Gets the messages that the engine sends to peers, in place of the connection (wire_tap.h).
    // May be nullptr.
    void (*tap)(struct swarm_node *node, const struct wire_message *message);
};

struct swarm {
    struct sim *sim;
    struct membership membership;
    struct swarm_node **nodes;
    size_t count;
    size_t capacity;
    const struct endpoint *bootstrap; // of the mainline DHT; nullptr: no rendezvous
    size_t bootstrap_count;
    uint64_t private_datagrams; // sent to addresses that are not public
    // As in a built-in pool: there is no first node, and no peer's clock dates a share. Nodes
    // also remember as many shares as a real one.
    bool is_built_in;
    // As in a private pool, peers may share addresses. Nodes remember as many shares as a real one.
    bool is_club;
    // A node has banned a peer. May be nullptr.
    void (*banned)(struct swarm_node *node, const char *reason);
    // Runs other duties of a node after each tick; nullptr: none.
    void (*tick)(struct swarm_node *node, struct now now);
    struct mono_time (*next_deadline)(const struct swarm_node *node);
};

void swarm_init(struct swarm *swarm, struct sim *sim, const struct hash256 *pool_id);
void swarm_clear(struct swarm *swarm);
// Makes it a public pool on a real chain, whose nodes have no seeds and meet by rendezvous. Call it
// before adding nodes. `bootstrap` is borrowed.
void swarm_use_rendezvous(struct swarm *swarm, const struct endpoint *bootstrap, size_t count);

// Adds a node without a chain; it is not started.
struct swarm_node *swarm_add(struct swarm *swarm, const struct host_options *options);
// Starts with the first nodes as seeds, and with its saved state.
void swarm_node_start(struct swarm_node *node);
void swarm_node_stop(struct swarm_node *node, enum host_stop how);
// A random node that is up and honest.
struct swarm_node *swarm_pick(struct swarm *swarm);
// Number of nodes that call themselves reachable, but are not, or not at the published endpoint.
size_t swarm_count_false_claims(const struct swarm *swarm);
// Number of running honest nodes with at least this many peers.
size_t swarm_count(const struct swarm *swarm, size_t peers);

#endif
