#include "node/view/money/efficiency.h"
#include "node/view/state.h"

#define UNCHECKED_MIN 0.1 // less is usual after a start

struct view_efficiency view_efficiency(const struct view *view, enum coin coin)
{
    struct view_efficiency shown = {
        .day = efficiency_figures(&view->mining->books->efficiency.coins[coin], EFFICIENCY_DAY_MS)};
    const struct node_work *work = &view->mining->work;
    if (shown.day.shares > 0 && work->plan.coins[coin].is_mined &&
        plan_is_behind(&work->facts, &work->plan, coin))
        error_set(
            &shown.note,
            "The full node is behind. Work on its old block counts as useful until it catches up.");
    else if (shown.day.unchecked_part >= UNCHECKED_MIN)
        error_set(&shown.note,
                  "Losses on old blocks could not be measured for %.0f %% of the work. That needs "
                  "another mining node to compare with%s.",
                  100 * shown.day.unchecked_part,
                  view->config->upstream_url.count > 0 ? ", and is not possible at a fall-back pool"
                                                       : "");
    return shown;
}
