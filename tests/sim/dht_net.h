// Hosts that run only a DHT engine: for look-ups, joins and records in networks of ten thousand
// nodes. Some may be malicious: they have valid identities, return only each other, and store no
// records.
#ifndef SHOAL_TESTS_SIM_DHT_NET_H
#define SHOAL_TESTS_SIM_DHT_NET_H

#include <stddef.h>
#include <stdint.h>
#include "dht/kademlia/dht.h"
#include "tests/sim/sim.h"

#define DHT_NET_SEEDS 4

struct dht_net;

// Result of a node's last finished search. Without one, is_done is false.
struct dht_outcome {
    bool is_done;
    uint64_t search;
    int64_t ended_us;
    struct node_id nearest; // the nearest node that answered
    size_t contacts_count;
    size_t records_count;
    struct node_record record; // the newest, else the first
    size_t kept;
    unsigned hops;
    uint32_t nearest_ms;
    size_t queries;
};

struct dht_node {
    struct dht_net *net;
    struct host *host;
    struct identity identity;
    struct dht *dht; // nullptr: down, or malicious
    bool is_liar;
    bool is_asked; // included in the measurements of a scenario
    int64_t started_us;
    int64_t joined_us;  // -1: not joined yet
    uint64_t join_sent; // requests sent until then
    struct dht_outcome outcome;
};

struct dht_net {
    struct sim *sim;
    struct membership membership;
    struct dht_node **nodes;
    size_t count;
    size_t capacity;
    size_t *liars; // indexes
    size_t liars_count;
    unsigned liars_permille; // of the nodes added by dht_net_fill
    size_t joined;
};

void dht_net_init(struct dht_net *net, struct sim *sim);
void dht_net_clear(struct dht_net *net);

// Adds a node with an identity of its own; it is not started.
struct dht_node *dht_net_add(struct dht_net *net, const struct host_options *options);
// Joins through the first nodes, or from `saved` (dht_save).
void dht_node_start(struct dht_node *node, const struct buffer *saved);
void dht_node_stop(struct dht_node *node);
// Makes the node malicious.
void dht_node_lie(struct dht_node *node);

// Adds and starts `per_second` nodes a second until there are `count`, and waits until they have
// joined.
void dht_net_fill(struct dht_net *net, size_t count, unsigned per_second);
// Stops `permille` / 1000 of the honest nodes at once, but not the first nodes.
void dht_net_kill(struct dht_net *net, unsigned permille);
// A random node that is up and honest.
struct dht_node *dht_net_pick(struct dht_net *net);
// The running honest node nearest to a key.
const struct dht_node *dht_net_nearest(const struct dht_net *net, const struct hash256 *key);

// How full a node's routing table is. Counts only buckets and places that existing nodes could
// fill. A bucket is full if it has 16 nodes, or all nodes that belong in it.
struct dht_fullness {
    size_t buckets;
    size_t buckets_full;
    size_t places;
    size_t places_full;
};
void dht_node_fullness(const struct dht_node *node, struct dht_fullness *fullness);

#endif
