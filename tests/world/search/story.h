// Prints a plan in readable form. Times match those in the nodes' logs.
#ifndef SHOAL_TESTS_WORLD_SEARCH_STORY_H
#define SHOAL_TESTS_WORLD_SEARCH_STORY_H

#include "tests/world/search/plan.h"

struct story_time {
    char text[32];
};

// A time of the world, or a length of time, as "01:02:03.4".
struct story_time story_time(int64_t ms);
// Prints pool, sites and events, a line for each.
void story_print(const struct plan *plan);

#endif
