// The vote on a fall-back pool after a rejected share. It asks each miner of that pool (answers.h),
// which takes several turns at a large site, and passes the result to pool_list_judge. No I/O:
// pool_logins.c continues an open ballot in each turn, and leaves the pool if it is suspended.
#ifndef SHOAL_NODE_MINING_UPSTREAM_BALLOT_H
#define SHOAL_NODE_MINING_UPSTREAM_BALLOT_H

#include "node/mining/upstream/pool_list.h"

// The number of the pool whose jobs a feed has; CHOICE_NONE if it has none, or is NULL.
typedef size_t ballot_pool_of(const struct stratum_feed *feed, struct now now);

// A zeroed ballot is closed.
struct ballot {
    bool is_open;
    size_t pool;
    uint64_t miner; // of the rejected share
    struct error rejection;
    struct stratum_walk walk;
    struct pool_votes votes;
};

void ballot_open(struct ballot *ballot, size_t pool, const struct upstream_answer *rejected);
// Asks the next miners, and closes the ballot if the verdict is clear. Returns true if the pool is
// now suspended.
bool ballot_continue(struct ballot *ballot, struct pool_list *pools, const struct stratum *stratum,
                     ballot_pool_of *pool_of, struct now now);

#endif
