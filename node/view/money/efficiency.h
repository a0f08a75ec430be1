// What became of the work of the owner's miners in the last day.
#ifndef SHOAL_NODE_VIEW_MONEY_EFFICIENCY_H
#define SHOAL_NODE_VIEW_MONEY_EFFICIENCY_H

#include "node/base/error.h"
#include "node/books/efficiency.h"
#include "node/view/view.h"

struct view_efficiency {
    struct efficiency_figures day;
    struct error note; // what the figures cannot show; empty if there is nothing to say
};
struct view_efficiency view_efficiency(const struct view *view, enum coin coin);

#endif
