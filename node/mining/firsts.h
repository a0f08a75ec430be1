// Records what has worked at least once at this node. This distinguishes an unfinished setup step
// from a failure, so it is stored and never reset.
#ifndef SHOAL_NODE_MINING_FIRSTS_H
#define SHOAL_NODE_MINING_FIRSTS_H

#include "node/io/pool/merge.h"
#include "node/mining/work/work.h"

// The values are stored.
enum first {
    FIRST_DAEMON = 1, // a template of an own daemon
    FIRST_AUX_DAEMON = 2,
    FIRST_TEMPLATE = 4, // a template from any source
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
// Imports the firsts of an earlier pool's daemons and templates, for each coin that both pools
// mine. FIRST_PEER and FIRST_POOL must be reached again in every pool. Must precede firsts_follow.
void firsts_merge(struct pool_merge *merge);

#endif
