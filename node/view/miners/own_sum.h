// The figures and charts of all of the owner's addresses together. The book of miners sums only the
// whole node, so a node with guests adds up the owner's addresses here, a few in each step.
#ifndef SHOAL_NODE_VIEW_MINERS_OWN_SUM_H
#define SHOAL_NODE_VIEW_MINERS_OWN_SUM_H

#include "node/view/miners/workers.h"
#include "node/view/work/hashrate.h"

struct view_chart {
    struct miner_stretch *items; // the oldest first
    size_t count, capacity;
};

// Zero it before the first step.
struct view_own_sum {
    struct miner_figures figures;
    struct view_hashrate hashrate;
    struct best_shares best;
    struct miner_times times;
    struct view_chart charts[MINER_HOUR + 1]; // by enum miner_history
    // Private
    struct script *payouts;
    size_t count, capacity, done;
};

enum own_sum_result { OWN_SUM_DONE, OWN_SUM_STEPPED, OWN_SUM_LATE /* a read is pending */ };
enum own_sum_result view_own_sum_step(struct view_own_sum *sum, const struct view *view);
void view_own_sum_clear(struct view_own_sum *sum);

// Adds hashrates and counts, and keeps the better and the later share.
void view_add_figures(struct miner_figures *sum, const struct miner_figures *part);

#endif
