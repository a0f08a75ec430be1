#include "node/view/view_own_miners.h"
#include "node/view/view_state.h"

struct view_own_miners view_own_miners(const struct view *view)
{
    struct now now = view_now(view);
    struct activity_counts workers = miner_book_count_own(view->books->miner_book, now);
    struct stratum_turned_away miners = stratum_turned_away(view->mining->miners.stratum, now);
    return (struct view_own_miners){.mining =
                                        workers.of[ACTIVITY_MINING] + workers.of[ACTIVITY_SLOW],
                                    .waiting = workers.of[ACTIVITY_WAITING],
                                    .stopped = workers.of[ACTIVITY_STOPPED],
                                    .slow = workers.of[ACTIVITY_SLOW],
                                    .refused = miners.refused,
                                    .unserved = miners.unserved};
}
