// What a node shows of its miners' work and income, read through its control socket.
#ifndef SHOAL_TESTS_WORLD_SEARCH_HOLDINGS_H
#define SHOAL_TESTS_WORLD_SEARCH_HOLDINGS_H

#include "tests/world/search/stage.h"

// Returns a line for each item, such as "share ID": the site's newest accepted shares up to this
// time, its found blocks, and its payments. The text lasts as long as the world.
const char *holdings_read(const struct stage *stage, const struct site *site, int64_t until_ms);

#endif
