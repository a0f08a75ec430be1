// The event POOL_PRUNES. Before the other events, a device earns credit, and its node then begins a
// long absence. A visitor outweighs that credit and leaves, and a block pays both. The pool then
// grows until all running nodes have pruned these links. Only the coin's chain still has the
// payment.
#ifndef SHOAL_TESTS_WORLD_SEARCH_PRUNING_H
#define SHOAL_TESTS_WORLD_SEARCH_PRUNING_H

#include "tests/world/search/events.h"

// Both times count from the event's start.
#define PRUNING_ABSENCE_MS (3 * MINUTE)
#define PRUNING_DONE_MS    (50 * MINUTE)

// Shortens the history that a new pool keeps, so that links are pruned during the event.
void pruning_shorten_history(struct pool *pool);

// pruning_end fails the story unless all steps described above have happened.
event_action pruning_step, pruning_end;

#endif
