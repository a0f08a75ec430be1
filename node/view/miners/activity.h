// The recent hashrate and the best shares of one address, of the owner, or of all miners of this
// node.
#ifndef SHOAL_NODE_VIEW_MINERS_ACTIVITY_H
#define SHOAL_NODE_VIEW_MINERS_ACTIVITY_H

#include "node/view/miners/own_sum.h"
#include "node/view/miners/workers.h"

#define VIEW_ACTIVE_WORKERS_MAX 8

struct view_active_worker {
    struct view_worker worker;
    double temperature_c; // NaN: unknown
    bool is_hot;
};

struct view_activity {
    struct miner_figures figures; // of all addresses: the sums, and the best and the latest share
    struct view_hashrate hashrate;
    struct best_shares best;
    struct worker_counts counts;
    size_t workers_mining; // in the states mining and low
    bool reads_devices;
    struct view_active_worker workers[VIEW_ACTIVE_WORKERS_MAX]; // those with a problem first
    size_t workers_count;
};
struct activity_choice {
    const struct script *payout;    // nullptr: all addresses
    const struct view_own_sum *own; // of these, only the owner's miners; or nullptr
    bool has_temperatures;
};
// Chooses the workers, without inactive ones.
bool view_activity_step(struct view_workers *list, const struct view *view,
                        const struct activity_choice *chosen);
// The result points into `list` and chosen->own.
void view_activity(const struct view *view, const struct activity_choice *chosen,
                   const struct view_workers *list, struct view_activity *activity);

#endif
