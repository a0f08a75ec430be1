// Input for one *look*: a pass of all detectors, which notify.c runs every few seconds.
#ifndef SHOAL_NODE_NOTIFY_DETECTORS_LOOK_H
#define SHOAL_NODE_NOTIFY_DETECTORS_LOOK_H

#include "node/books/book_clock.h"
#include "node/view/view.h"

struct look {
    const struct view *view;
    const struct book_clock *clock;
    // A worker is reported when it has not mined for this time. The other delays follow from it.
    int64_t away_ms;
    struct now now;         // read from `clock`
    bool is_one_of_several; // its site has other nodes, at which a worker may continue
};

#endif
