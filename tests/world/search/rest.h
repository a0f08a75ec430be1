// The event NODE_RESTS. Before the other events, a node is twice cut off from a larger miner, whose
// chain then wins. Its credit watch must begin a rest, which the owner ends during later events.
#ifndef SHOAL_TESTS_WORLD_SEARCH_REST_H
#define SHOAL_TESTS_WORLD_SEARCH_REST_H

#include "tests/world/search/events.h"

#define REST_DUE_MS (12 * MINUTE) // after the event's start

// The site whose first device is the larger miner.
unsigned rest_rival(const struct plan_event *event);

event_action rest_begin, rest_step, rest_end;

// Whether the node may be resting, and whether it must be. The two differ while the rest begins,
// and after the node has lost or left its store.
bool rest_is_allowed(const struct site *site);
bool rest_is_due(const struct stage *stage, const struct site *site);

#endif
