// What has worked at least once at this node. It tells a step that a new node has yet to take from
// a loss, so it is stored and never reset. No choice of work depends on it.
#ifndef SHOAL_NODE_MINING_FIRSTS_H
#define SHOAL_NODE_MINING_FIRSTS_H

#include "node/io/pool/pool_merge.h"
#include "node/mining/work/work.h"

// The values are stored.
enum first {
    FIRST_DAEMON = 1, // a template of an own daemon
    FIRST_AUX_DAEMON = 2,
    FIRST_TEMPLATE = 4, // of any source
    FIRST_AUX_TEMPLATE = 8,
    FIRST_PEER = 16,
    FIRST_POOL = 32, // jobs of the pool, with no miner left at a fall-back pool
    FIRST_SYNC = 64, // an own daemon has been syncing
    FIRST_AUX_SYNC = 128,
};

struct firsts {
    bool is_loaded;
    uint8_t reached;
};

// Call at the end of each turn of the loop.
void firsts_follow(struct firsts *firsts, const struct node_work *work);
// All count as reached until the store has answered.
bool firsts_has(const struct firsts *firsts, enum first first);
// Takes in the firsts of an earlier pool's daemons and templates, for each coin that both pools
// mine. Peers and pool work are steps in every pool. Must precede firsts_follow.
void firsts_merge(struct pool_merge *merge);

#endif
