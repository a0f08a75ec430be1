// Income and cost of a machine, steady enough to decide when to switch it off and on. The page
// shows the current figures instead: these fall when a machine is paused, and need hours to
// recover. No I/O; detectors/workers.c passes in a sample at each look.
#ifndef SHOAL_NODE_NOTIFY_MESSAGES_MARGIN_H
#define SHOAL_NODE_NOTIFY_MESSAGES_MARGIN_H

#include "node/view/miners/power.h"

// Measures one stretch of mining at a steady power. Zeroed at first.
struct energy_meter {
    bool is_running;
    struct mono_time began, at;
    double work;                    // the worker's total at `at`
    double seconds, hashes, joules; // exponentially decaying sums
    double reported_hashes;         // decays in the same way
};

// A worker at one look.
struct energy_sample {
    bool is_mining;
    double work;              // hashes of all its accepted shares
    double watts;             // 0: unknown
    double reported_hashrate; // by the device; 0: unknown
    double aux_part;          // fraction of its work that also earns the auxiliary coin
};

// Adds a sample. True, with the result, once the stretch has lasted an hour, unless the device
// divides its work between pools.
bool energy_meter_add(struct energy_meter *meter, const struct energy_sample *worker,
                      struct mono_time now, struct energy_use *result);

// Market data with coins per hash averaged over the last hours, because Dogecoin's difficulty
// changes by a fifth from block to block. Prices are not averaged. Zeroed at first.
struct market_average {
    struct view_market sums;
    double seconds; // decays with the sums
    int64_t covered_ms;
    struct mono_time at;
};

void market_average_add(struct market_average *average, const struct view_market *market,
                        struct mono_time now);

// As view_margin_of, but by the average. Unknown until the average covers `span_ms`.
struct margin margin_of(const struct energy_use *energy_use, const struct market_average *average,
                        int64_t span_ms);

#endif
