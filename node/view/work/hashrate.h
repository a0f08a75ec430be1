// Divides the hashrate of this node's miners into work for this pool, solo work, and work for
// fall-back pools. All odds and incomes begin here, so that none counts work that another pool
// gets.
//
// The parts are current values, not averages: a split counts with its percentage in both of its
// slices, and a fall-back counts from a worker's first share there.
#ifndef SHOAL_NODE_VIEW_WORK_HASHRATE_H
#define SHOAL_NODE_VIEW_WORK_HASHRATE_H

#include "node/coin/script.h"
#include "node/view/view.h"
#include "stratum/difficulty/rate.h"

// The sum is 1.
struct view_parts {
    double pool;
    double solo;     // by the miners' choice
    double foreign;  // for a fall-back pool that pays by itself
    bool is_relayed; // the fall-back pool is another node of this pool, and gets some of the work
};
// The parts of the average over this span. payout: nullptr for all addresses.
struct view_parts view_parts(const struct view *view, const struct script *payout,
                             enum rate_span span);

// Hashes per second.
struct view_hashrate {
    double here; // for this pool, or solo
    double solo; // the solo part of `here`; all of it while the node is alone
};
// Divides the devices' average of ten minutes. payout: nullptr for all addresses.
struct view_hashrate view_hashrate(const struct view *view, const struct script *payout,
                                   double hashrate_10m);

#endif
