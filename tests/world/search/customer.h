// The event CUSTOMER_MINES. A miner at the customers' port of site 0 finds links at a steady pace,
// and reconnects after each. rule_fee.c checks whether each link credits the miner or the address
// that collects the fee. Both are also listed in `newcomers` of the stage, so the other rules check
// their payouts and tax files like those of any miner.
#ifndef SHOAL_TESTS_WORLD_SEARCH_CUSTOMER_H
#define SHOAL_TESTS_WORLD_SEARCH_CUSTOMER_H

#include "tests/world/search/events.h"

// With a fee of 50 %, slices of a minute alternate. Each link is 40 s later in that round than the
// one before, so any three in a row cover both slices.
#define CUSTOMER_LINK_MS (160 * SECOND)

event_action customer_begin, customer_step, customer_end;

#endif
