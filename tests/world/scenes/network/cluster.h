// Several nodes of one pool, each with a miner of its own, and what they must agree on.
#ifndef SHOAL_TESTS_WORLD_SCENES_NETWORK_CLUSTER_H
#define SHOAL_TESTS_WORLD_SCENES_NETWORK_CLUSTER_H

#include "tests/world/actors/scene.h"

#define CLUSTER_NODES_MAX 5

struct cluster {
    struct scene scene; // its node and rig are the first ones below
    struct shoal *nodes[CLUSTER_NODES_MAX];
    struct rig *rigs[CLUSTER_NODES_MAX];
    size_t count;
};

// The nodes have one seed, are connected with each other, and serve their miners.
struct cluster cluster_begin(struct world *world, size_t count);
// Gives the nodes of a later cluster private addresses. They then have no doubts about their line,
// and so go on minting when they lose each other.
void cluster_use_one_lan(struct world *world);
// Starts one more node and its miner.
void cluster_grow(struct cluster *cluster);
// Starts a node again that was stopped or killed, and connects its miner.
void cluster_revive(struct cluster *cluster, size_t i);
// Advances until each node is connected with all others.
void cluster_await_mesh(struct cluster *cluster, int64_t limit_ms);
// Advances until all nodes have the same tip. They must then export the same chain and owe the same
// amounts, and none may have banned a peer.
void cluster_await_agreement(struct cluster *cluster, int64_t limit_ms);

int64_t node_height(struct shoal *node);
size_t node_peers(struct shoal *node); // open connections
// True if the best chain credits this share.
bool node_credits(struct shoal *node, const char *id);
// True if the share is credited, or is waiting to be credited.
bool node_holds(struct shoal *node, const char *id);
// The text of a value, to compare it or to search it.
const char *json_as_text(struct world *world, struct json_value value);

#endif
