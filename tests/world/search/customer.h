// The event CUSTOMER_MINES. A miner at the customers' port of site 0 finds links at a steady pace,
// and reconnects after each. It and the fee's address are newcomers for the other rules, which
// check their payouts and tax files. rule_fee.c judges whom its links credit.
#ifndef SHOAL_TESTS_WORLD_SEARCH_CUSTOMER_H
#define SHOAL_TESTS_WORLD_SEARCH_CUSTOMER_H

#include "tests/world/search/events.h"

// With a fee of 50 %, slices of a minute alternate. Each link is 40 s later in that round than the
// one before, so any three in a row cover both slices.
#define CUSTOMER_LINK_MS (160 * SECOND)

event_action customer_begin, customer_step, customer_end;

#endif
