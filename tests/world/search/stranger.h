// The event STRANGER_NAMES_ADDRESS. A node that is no site mines solo with the Litecoin address of
// a device and with a Dogecoin address of its own, and finds one Dogecoin block. The sites learn
// that pair from the block. The node has no peers, and its Litecoin daemon has none either, so the
// other rules see only one more block of the Dogecoin network. rule_tax.c judges the files.
#ifndef SHOAL_TESTS_WORLD_SEARCH_STRANGER_H
#define SHOAL_TESTS_WORLD_SEARCH_STRANGER_H

#include "tests/world/search/events.h"

event_action stranger_begin, stranger_step, stranger_end;

#endif
