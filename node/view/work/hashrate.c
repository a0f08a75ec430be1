#include "node/view/work/hashrate.h"
#include "node/mining/upstream/feeds.h"
#include "node/view/state.h"

struct view_parts view_parts(const struct view *view, const struct script *payout,
                             enum rate_span span)
{
    struct miner_parts parts =
        miner_book_parts(view->books->miner_book, payout, span, view_now(view));
    // Another node of this pool credits the work as this one does.
    if (parts.foreign > 0 && upstreams_is_own_pool(feeds_upstreams(view->mining->miners.feeds)))
        return (struct view_parts){.pool = 1 - parts.solo, .solo = parts.solo, .is_relayed = true};
    return (struct view_parts){parts.pool, parts.solo_here, parts.foreign, false};
}

struct view_hashrate view_hashrate(const struct view *view, const struct script *payout,
                                   double hashrate_10m)
{
    const struct mint *mint = view->mining->work.mint;
    struct view_parts parts = view_parts(view, payout, RATE_10M);
    double here = hashrate_10m * (1 - parts.foreign);
    bool is_all_solo = parts.pool == 0 || (mint != nullptr && mint->is_alone);
    return (struct view_hashrate){here, is_all_solo ? here : hashrate_10m * parts.solo};
}
