// The charts of earlier releases: a ring for the day, then one for the week. A ring is the number
// of its newest bucket, then each bucket at its number % count. No I/O.
#ifndef SHOAL_NODE_BOOKS_MINERS_RELEASED_RINGS_H
#define SHOAL_NODE_BOOKS_MINERS_RELEASED_RINGS_H

#include "node/books/miners/work_chart.h"

#define RINGS_VERSION 1 // precedes the rings in RECORD_WORKER_HISTORY

struct released_rings {
    struct released_ring {
        int64_t newest;
        struct bucket buckets[CHART_WEEK_STEPS]; // work is counted in hashes
    } of[2];
};

// is_wide: work is stored as doubles, as in the record of an address.
void released_rings_fields(struct codec *codec, struct released_rings *rings, bool is_wide);
void released_rings_add(struct released_rings *sum, const struct released_rings *more);
// Returns an empty bucket for a number outside the ring.
struct bucket released_rings_get(const struct released_rings *rings, bool is_week, int64_t number);

#endif
