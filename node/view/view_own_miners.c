#include "node/view/view_own_miners.h"
#include "node/view/view_state.h"

struct view_own_miners view_own_miners(const struct view *view)
{
    struct now now = view_now(view);
    struct activity_counts workers = miner_book_count_own(view->books->miner_book, now);
    return (struct view_own_miners){
        .mining = workers.of[ACTIVITY_MINING] + workers.of[ACTIVITY_SLOW],
        .waiting = workers.of[ACTIVITY_WAITING],
        .stopped = workers.of[ACTIVITY_STOPPED] + workers.of[ACTIVITY_REJECTED],
        .slow = workers.of[ACTIVITY_SLOW],
        .rejected = workers.of[ACTIVITY_REJECTED]};
}

struct stratum_turned_away view_turned_away(const struct view *view)
{
    return stratum_turned_away(view->mining->miners.stratum, view_now(view));
}
