// Whether a worker mines as usual: its work in the current stretch of time, compared with its
// average of a day, and the part of its shares that is rejected. Also the limits of the states away
// and low, for notifications and pages. The book of miners owns a pace for each worker.
//
// A stretch is checked once it is long enough that luck alone does not explain the result (see
// worker_pace.c). No I/O; the caller passes in the time.
#ifndef SHOAL_NODE_BOOKS_MINERS_WORKER_PACE_H
#define SHOAL_NODE_BOOKS_MINERS_WORKER_PACE_H

#include <stdint.h>
#include "node/books/miners/worker_trend.h"
#include "stratum/difficulty/rate.h"
#include "stratum/stratum.h"

// A worker without accepted shares for this long is away. Before that it may be reconnecting.
#define WORKER_AWAY_MS (INT64_C(10) * 60 * 1000)
// An absent worker is expected back for this time, which covers a weekend. Then it is inactive.
#define WORKER_INACTIVE_MS (INT64_C(3) * 86400 * 1000)
// An inactive worker is forgotten after this time.
#define WORKER_FORGOTTEN_MS (INT64_C(30) * 86400 * 1000)
// Fractions of the usual hashrate. A worker is low below the first, and recovers at the second.
#define WORKER_LOW_PART  0.5
#define WORKER_WELL_PART 0.75
// The fraction of rejected shares at which has_rejects is set.
#define WORKER_REJECTED_PART 0.1

struct worker_pace {
    // The current stretch
    struct mono_time began;
    double hashes;
    float share_hashes_max;                  // the largest share, which limits the precision
    uint16_t accepted, rejected;             // since rejects were last checked
    uint8_t reasons[STRATUM_VERDICTS_COUNT]; // the same shares by verdict, up to UINT8_MAX
    // Results
    bool is_checked;             // hashrate and is_low are known
    bool is_low;                 // below WORKER_LOW_PART of usual
    bool has_rejects;            // at least WORKER_REJECTED_PART
    enum stratum_verdict reason; // the most frequent one in rejected_part
    float hashrate;              // hashes per second
    float usual;                 // the reference hashrate; frozen while the worker is low
    float rejected_part;         // of all shares
    struct mono_time low_since;
    struct worker_trend trend; // finds smaller losses; paused while the worker is low
};

// Begins a new stretch: after a connection or a silence, time without work does not count.
void worker_pace_restart(struct worker_pace *pace, struct now now);
// A share got its verdict. rate: the worker's averages. hashes: its work; 0 if it was rejected.
void worker_pace_add(struct worker_pace *pace, const struct rate *rate,
                     enum stratum_verdict verdict, double hashes, struct now now);

#endif
