// What the credit watch has found (node/mining/credit_watch.h). It never shows a sampled share.
#ifndef SHOAL_NODE_VIEW_MONEY_CREDIT_H
#define SHOAL_NODE_VIEW_MONEY_CREDIT_H

#include <stddef.h>
#include "node/base/time.h"
#include "node/view/view.h"

struct view_credit {
    bool is_watched;
    double credited_part, guests_credited_part; // of the judged samples; NaN without any
    size_t samples, lost_samples;               // the owner's samples that have a verdict
    unsigned strikes;
    double strike_lost_part; // NaN without a rest or a recent strike
    bool is_resting;
    struct wall_time rest_until; // an estimate; 0: no rest
    bool can_rejoin;             // there is a rest, a strike or a warning to end
};
struct view_credit view_credit(const struct view *view);

#endif
