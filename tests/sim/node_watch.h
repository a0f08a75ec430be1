// The credit watch of a full node: the real engine, its stored record, and counts for scenarios.
// All functions except node_watch_begin do nothing for a node without a watch.
#ifndef SHOAL_TESTS_SIM_NODE_WATCH_H
#define SHOAL_TESTS_SIM_NODE_WATCH_H

#include "node/mining/credit_watch.h"
#include "tests/sim/full_node.h"

struct watch_record {
    uint8_t bytes[sizeof(struct credit_watch)];
    size_t size;
};

struct node_watch {
    struct random random; // separate, so that a watch changes the run only if the node rests
    struct env env;
    struct credit_watch engine;
    struct watch_record record; // the engine's state that survives a stop of the node
    unsigned strikes, rests;
    int64_t first_strike_us;
    size_t lost_most; // the most samples that were lost at one time without a strike
};

// Gives the node a watch, which full_net_free frees.
void node_watch_begin(struct full_node *node);
// Reads the record, after the chain was opened.
void node_watch_load(struct full_node *node);
void node_watch_add(struct full_node *node, const struct hash256 *share);
void node_watch_follow(struct full_node *node);
bool node_watch_is_resting(const struct full_node *node);

// Over all nodes: the highest number of strikes, the total of rests, and the highest lost_most.
struct watch_totals {
    unsigned strikes_most, rests;
    size_t lost_most;
};
struct watch_totals node_watch_totals(const struct full_net *net);

#endif
