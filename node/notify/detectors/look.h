// Input for one *look*: a pass of all detectors, which notify.c runs every few seconds.
#ifndef SHOAL_NODE_NOTIFY_DETECTORS_LOOK_H
#define SHOAL_NODE_NOTIFY_DETECTORS_LOOK_H

#include "node/books/book_clock.h"
#include "node/view/view.h"

// An owner who mines only by day sets a long absence, and still wants the other alarms in time.
#define LOOK_AWAY_MS_MAX 600000

struct look {
    const struct view *view;
    const struct book_clock *clock;
    // A worker is reported when it has not mined for this time.
    int64_t absent_ms;
    int64_t away_ms; // the same, but at most LOOK_AWAY_MS_MAX. All other delays follow from it.
    struct now now;  // read from `clock`
    bool is_one_of_several; // its site has other nodes, at which a worker may continue
};

#endif
