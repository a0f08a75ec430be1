#include "node/view/miners/own_sum.h"
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/view/state.h"

#define ADDRESSES_AT_ONCE 8 // each reads about 35 records

void view_add_figures(struct miner_figures *sum, const struct miner_figures *part)
{
    for (size_t i = 0; i < RATE_SPANS; i++)
        sum->hashrates[i] += part->hashrates[i];
    for (size_t i = 0; i < STRATUM_VERDICTS_COUNT; i++)
        sum->shares[i] += part->shares[i];
    sum->work_accepted += part->work_accepted;
    if (part->share_at.ms > sum->share_at.ms)
        sum->share_at = part->share_at;
    if (part->best_difficulty <= sum->best_difficulty)
        return;
    sum->best_difficulty = part->best_difficulty;
    sum->best_at = part->best_at;
}

static void list_address(void *context, const struct miner_view *miner)
{
    struct view_own_sum *sum = context;
    if (!miner->is_guest)
        MEMORY_APPEND(sum->payouts, sum->count, sum->capacity, miner->payout);
}

static void append_stretch(void *context, const struct miner_stretch *stretch)
{
    struct view_chart *chart = context;
    MEMORY_APPEND(chart->items, chart->count, chart->capacity, *stretch);
}

// The first chart sets the periods. Time passes between steps, so a later one can be shifted.
static void add_chart(struct view_chart *sum, const struct view_chart *part)
{
    const bool is_first = sum->count == 0;
    for (size_t i = 0; i < part->count; i++) {
        const struct miner_stretch *stretch = &part->items[i];
        if (is_first) {
            append_stretch(sum, stretch);
            continue;
        }
        int64_t at = (stretch->begins_at - sum->items[0].begins_at) / stretch->length_s;
        if (at < 0 || at >= (int64_t)sum->count)
            continue;
        struct miner_stretch *total = &sum->items[at];
        total->hashes += stretch->hashes;
        total->accepted += stretch->accepted;
        total->rejected += stretch->rejected;
        if (stretch->passed_s > total->passed_s)
            total->passed_s = stretch->passed_s;
    }
}

// Adds nothing, and returns false, if a read is pending.
static bool add_charts(struct view_own_sum *sum, const struct view *view,
                       const struct script *payout)
{
    struct view_chart charts[MINER_HOUR + 1] = {};
    bool is_read = true;
    for (enum miner_history each = MINER_DAY; each <= MINER_HOUR; each++) {
        const struct miner_span span = {each, view_now(view), nullptr};
        is_read &= miner_book_each_stretch(view->books->miner_book, payout, &span, append_stretch,
                                           &charts[each]);
    }
    // With a hanging disk, a chart with gaps is better than no page.
    is_read = is_read || store_is_silent(view->books->store);
    for (enum miner_history each = MINER_DAY; each <= MINER_HOUR; each++) {
        if (is_read)
            add_chart(&sum->charts[each], &charts[each]);
        free(charts[each].items);
    }
    return is_read;
}

static void add_address(struct view_own_sum *sum, const struct view *view,
                        const struct script *payout)
{
    const struct miner_book *book = view->books->miner_book;
    const struct miner_span span = {.now = view_now(view)};
    struct miner_view miner;
    struct best_shares best;
    if (!miner_book_find(book, payout, span.now, &miner))
        return;
    view_add_figures(&sum->figures, &miner.figures);
    struct view_hashrate rate = view_hashrate(view, payout, miner.figures.hashrates[RATE_10M]);
    sum->hashrate.here += rate.here;
    sum->hashrate.solo += rate.solo;
    miner_book_best_shares(book, payout, &best);
    for (size_t i = 0; i < best.count; i++) {
        best.items[i].payout = payout;
        best_shares_add(&sum->best, &best.items[i]);
    }
    struct miner_times times = miner_book_times(book, payout, &span);
    if (sum->times.came_at == 0 || times.came_at < sum->times.came_at)
        sum->times.came_at = times.came_at;
    sum->times.share_at = wall_seconds(sum->figures.share_at);
}

enum own_sum_result view_own_sum_step(struct view_own_sum *sum, const struct view *view)
{
    if (sum->count == 0)
        miner_book_each(view->books->miner_book, view_now(view), list_address, sum);
    for (size_t i = 0; i < ADDRESSES_AT_ONCE && sum->done < sum->count; i++) {
        if (!add_charts(sum, view, &sum->payouts[sum->done]))
            return OWN_SUM_LATE;
        add_address(sum, view, &sum->payouts[sum->done++]);
    }
    return sum->done == sum->count ? OWN_SUM_DONE : OWN_SUM_STEPPED;
}

void view_own_sum_clear(struct view_own_sum *sum)
{
    for (enum miner_history each = MINER_DAY; each <= MINER_HOUR; each++)
        free(sum->charts[each].items);
    free(sum->payouts);
}
