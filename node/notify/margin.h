// Income and cost of a machine, steady enough to switch it off and on by them. The page shows the
// figures of the moment instead: these fall when a machine is paused, and need hours to recover.
// No I/O; watch_workers.c passes in what it sees at each look.
#ifndef SHOAL_NODE_NOTIFY_MARGIN_H
#define SHOAL_NODE_NOTIFY_MARGIN_H

#include "node/view/view_power.h"

// Measures one stretch of mining at a steady power. Zeroed at first.
struct efficiency_meter {
    bool is_running;
    struct mono_time began, at;
    double work;                    // of the worker at that time
    double seconds, hashes, joules; // sums in which old values fade
    double reported_hashes;         // as well
};

// A worker at one look.
struct efficiency_sample {
    bool is_mining;
    double work;              // hashes of all its accepted shares
    double watts;             // 0: unknown
    double reported_hashrate; // by the device; 0: unknown
    double aux_part;          // of its work, which also earns the auxiliary coin
};

// Adds a look at the worker. True, with the result, once the stretch has lasted an hour,
// unless the device divides its work.
bool efficiency_meter_add(struct efficiency_meter *meter, const struct efficiency_sample *worker,
                          struct mono_time now, struct efficiency *result);

// The market with the coins per hash of the last hours: Dogecoin's difficulty changes by a fifth
// from block to block. Prices count at once. Zeroed at first.
struct market_average {
    struct view_market sums;
    double seconds; // fade with the sums
    int64_t covered_ms;
    struct mono_time at;
};

void market_average_add(struct market_average *average, const struct view_market *market,
                        struct mono_time now);

// As view_margin_of, but by the average. Unknown until the average covers `span_ms`.
struct margin margin_of(const struct efficiency *efficiency, const struct market_average *average,
                        int64_t span_ms);

#endif
