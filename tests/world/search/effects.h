// Counts the events of a story that have had an effect. Some have nothing to act on, such as a
// cheating lender without a borrower. A kind that never has an effect tests nothing.
#ifndef SHOAL_TESTS_WORLD_SEARCH_EFFECTS_H
#define SHOAL_TESTS_WORLD_SEARCH_EFFECTS_H

#include "tests/world/search/judge.h"

struct effect_counts {
    uint64_t begun[PLAN_EVENT_KINDS], effective[PLAN_EVENT_KINDS];
};

// Arrays are indexed by the event's slot. Initialise everything but `counts` with zeros.
struct effects {
    struct effect_counts *counts;
    int64_t signs[PLAN_EVENTS_MAX]; // the value that indicates an effect, read before the event
    bool has_effect[PLAN_EVENTS_MAX];
};

// Call it before the event of this slot begins.
void effects_note_start(struct effects *effects, const struct judge *judge, size_t slot);
// Call it after each event and each judge_look.
void effects_look(struct effects *effects, const struct judge *judge);

void effects_add(struct effect_counts *sum, const struct effect_counts *counts);
// Prints a line for each kind. If `are_required`, a kind without an effect is a failure. Returns
// the number of failures.
uint64_t effects_print(const struct effect_counts *counts, bool are_required);

#endif
