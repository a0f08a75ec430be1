// The average wait for the next payment in any coin, for messages that have room for one figure.
#ifndef SHOAL_NODE_VIEW_MONEY_WAIT_H
#define SHOAL_NODE_VIEW_MONEY_WAIT_H

#include "node/view/view.h"

// In seconds; 0: none is expected, or unknown. payout: nullptr for the owner's miners together.
double view_expected_wait(const struct view *view, const struct script *payout);

#endif
