// Shares found by miners of this node. A block goes to the daemons or its lender first, then the
// share goes to the share-chain and to the peers, unless a surge drops it (surge.h).
#ifndef SHOAL_NODE_MINING_MINERS_OWN_SHARES_H
#define SHOAL_NODE_MINING_MINERS_OWN_SHARES_H

#include "node/mining/core.h"
#include "stratum/stratum.h"

struct coin_mining;
struct node_borrower;
struct node_work;
struct stopwatch;
struct swarm;

struct node_own_shares {
    // Borrowed
    const struct node_core *core;
    struct stopwatch *stopwatch;
    struct swarm *swarm;
    struct coin_mining *coins; // COINS_COUNT of them
    struct node_borrower *borrower;
    struct node_work *work;
    // State
    uint64_t count, links;
    bool wants_commit; // commit at the end of the turn, after the books have counted the share
    uint64_t last_ns;  // time of the last share, by net_clock_ns
    struct mono_time surge_log_again_at;
};

// The event share_found of stratum.h.
uint64_t own_share_found(struct node_own_shares *own, const struct stratum_share *found);
// True once after shares that need a commit. The caller then flushes the store.
bool own_shares_take_commit(struct node_own_shares *own);

#endif
