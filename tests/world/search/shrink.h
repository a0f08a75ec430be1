// Shortens a failing plan. A cut removes one event, site, device or setting. A set of cuts has a
// bit for each, so a seed and that bit set identify the shortened plan.
#ifndef SHOAL_TESTS_WORLD_SEARCH_SHRINK_H
#define SHOAL_TESTS_WORLD_SEARCH_SHRINK_H

#include "node/base/encoding/u256.h"
#include "tests/world/search/judge.h"

// The plan of the seed after these cuts.
struct plan shrink_apply(struct plan_origin origin, u128 cuts);
// Adds cuts for as long as the same check fails, and returns them. On entry, `verdict` belongs to
// the given cuts; on return, to the result.
u128 shrink_search(struct plan_origin origin, u128 cuts, struct judge_verdict *verdict);

#endif
