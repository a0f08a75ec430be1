// The charts of the book of miners. The day and week charts are built from the rows of the log of
// work, for a worker, an address and the node alike (work_chart.h). The last hour is finer than the
// rows, and is only in memory.
#include <math.h>
#include <stdlib.h>
#include "node/books/miners/miner_book_parts.h"

#define HOUR_STEP_S 10
#define HOUR_STEPS  (3600 / HOUR_STEP_S)
#define TRIM_STEPS  16 // old steps are dropped so many at a time

// How far the clock was set forward since the start, in whole steps. The last hour is kept without
// these jumps, which would show as a stop or a peak.
static int64_t jumped_s(const struct miner_book *book, struct now now)
{
    double jumped_ms = (double)(now.wall.ms - now.mono.ms - book->wall_ahead_ms);
    return jumped_ms == 0 ? 0 : llround(jumped_ms / (HOUR_STEP_S * 1000)) * HOUR_STEP_S;
}

static void hour_add(struct last_hour *hour, uint32_t number, struct bucket shares)
{
    if (number > hour->number) {
        steps_add(&hour->steps, hour->number, hour->latest);
        if (number / TRIM_STEPS != hour->number / TRIM_STEPS && number > HOUR_STEPS)
            steps_keep(&hour->steps, number - HOUR_STEPS, number);
        hour->latest = (struct bucket){};
        hour->number = number;
    }
    bucket_add(&hour->latest, shares);
}

void group_count_in_hour(const struct miner_book *book, struct payout_group *group,
                         struct bucket share, struct now now)
{
    uint32_t number = (uint32_t)((wall_seconds(now.wall) - jumped_s(book, now)) / HOUR_STEP_S);
    hour_add(&group->hour, number, share);
    hour_add(&book->whole->hour, number, share);
}

// Fills in the query's remaining fields and reads the chart into `steps`. worker: nullptr for the
// whole group. False if a read of the store is pending.
static bool read_chart(const struct miner_book *book, const struct payout_group *group,
                       const struct worker *worker, struct chart_query query, struct bucket *steps)
{
    const struct steps *logged = worker != nullptr      ? worker->entry->periods
                                 : group == book->whole ? book->days->periods
                                                        : group->address->periods;
    struct steps *periods = steps_copy(logged, 0, UINT32_MAX);
    if (group != book->whole)
        work_chart_add(&periods,
                       worker != nullptr ? &worker->entry->unlogged : &group->address->unlogged);
    for (size_t i = 0; group == book->whole && i < book->groups_count; i++)
        work_chart_add(&periods, &book->groups[i]->address->unlogged);
    query.owner = stored_key_of(&group->payout, worker == nullptr ? nullptr : worker->entry->name);
    query.periods = periods;
    query.first_day = worker == nullptr ? 0 : worker->first_day;
    query.hashes_per_difficulty = book->options.hashes_per_difficulty;
    bool is_read = work_chart_read(book->options.store, &query, steps);
    free(periods);
    return is_read;
}

static int64_t came_at_s(const struct tally *tally, struct now now)
{
    return (now.wall.ms - (now.mono.ms - tally->rate.started.ms)) / 1000;
}

// The time before the first share does not count as idle. After a jump of the clock the whole
// period counts.
static int64_t passed_seconds(const struct tally *tally, const struct miner_stretch *stretch,
                              struct now now)
{
    int64_t now_s = wall_seconds(now.wall), came_at = came_at_s(tally, now);
    int64_t begin = stretch->begins_at, end = stretch->begins_at + stretch->length_s;
    if (came_at >= end && stretch->accepted + stretch->rejected == 0)
        return 0;
    if (came_at > begin && came_at < end)
        begin = came_at;
    if (end > now_s)
        end = now_s;
    return end > begin ? end - begin : stretch->length_s;
}

bool miner_book_each_stretch(const struct miner_book *book, const struct script *payout,
                             const struct miner_span *span,
                             void (*visit)(void *context, const struct miner_stretch *stretch),
                             void *context)
{
    const struct payout_group *group =
        payout == nullptr ? book->whole : miner_book_group(book, payout);
    const struct worker *worker =
        span->worker == nullptr ? nullptr : miner_book_worker(book, payout, span->worker);
    if (group == nullptr || book->groups_count == 0 ||
        (span->worker != nullptr && worker == nullptr))
        return true;
    bool is_hour = span->history == MINER_HOUR, is_week = span->history == MINER_WEEK;
    int64_t length_s = is_hour ? HOUR_STEP_S : is_week ? 3600 : WORK_PERIOD_S;
    int64_t shift_s = is_hour ? jumped_s(book, span->now) : 0;
    int64_t last = (wall_seconds(span->now.wall) - shift_s) / length_s;
    int64_t newest =
        is_hour ? group->hour.number : book->days->merge.open_period / (length_s / WORK_PERIOD_S);
    if (newest > last)
        last = newest; // the clock was set back
    int64_t count = is_hour ? HOUR_STEPS : CHART_STEPS(is_week), first = last - count + 1;
    const struct chart_query query = {.is_week = is_week, .first = first, .count = count};
    struct bucket steps[HOUR_STEPS] = {};
    bool is_read = is_hour || read_chart(book, group, worker, query, steps);
    if (is_hour && group->hour.number >= first) {
        steps[group->hour.number - first] = group->hour.latest;
        steps_read(group->hour.steps, first, steps, count);
    }
    for (int64_t i = 0; i < count; i++) {
        struct miner_stretch stretch = {
            .begins_at = (first + i) * length_s + shift_s,
            .length_s = length_s,
            .hashes = steps[i].work * book->options.hashes_per_difficulty,
            .accepted = (uint32_t)steps[i].accepted,
            .rejected = (uint32_t)steps[i].rejected,
        };
        if (is_read || stretch.accepted + stretch.rejected > 0)
            stretch.passed_s = passed_seconds(worker == nullptr ? &group->tally : &worker->tally,
                                              &stretch, span->now);
        visit(context, &stretch);
    }
    return is_read;
}

struct miner_times miner_book_times(const struct miner_book *book, const struct script *payout,
                                    const struct miner_span *span)
{
    const struct payout_group *group =
        payout == nullptr ? book->whole : miner_book_group(book, payout);
    const struct worker *worker =
        span->worker == nullptr ? nullptr : miner_book_worker(book, payout, span->worker);
    if (group == nullptr || book->groups_count == 0)
        return (struct miner_times){};
    const struct tally *tally = worker == nullptr ? &group->tally : &worker->tally;
    int64_t share_ms = tally->share_at.ms;
    for (size_t i = 0; group == book->whole && i < book->groups_count; i++) {
        if (book->groups[i]->tally.share_at.ms > share_ms)
            share_ms = book->groups[i]->tally.share_at.ms;
    }
    return (struct miner_times){came_at_s(tally, span->now), share_ms / 1000};
}

static int64_t clamp(int64_t value, int64_t low, int64_t high)
{
    return value < low ? low : value > high ? high : value;
}

// Spreads each period evenly over the time in which the address has mined. A short stop of the node
// thus stays visible. Each step is also added to `sums`, the totals of the node.
static void derive_hour(const struct miner_book *book, struct payout_group *group,
                        struct bucket *sums, struct now now)
{
    int64_t first = wall_seconds(now.wall) / HOUR_STEP_S - HOUR_STEPS + 1;
    int64_t first_s = came_at_s(&group->tally, now);
    int64_t last_s = wall_seconds(group->tally.share_at) + 1;
    struct bucket periods[HOUR_PERIODS + 1] = {};
    const struct chart_query query = {.first = first * HOUR_STEP_S / WORK_PERIOD_S,
                                      .count = HOUR_PERIODS + 1};
    if (first < 0 || last_s < first * HOUR_STEP_S ||
        !read_chart(book, group, nullptr, query, periods))
        return;
    group->hour.number = (uint32_t)(first + HOUR_STEPS - 1);
    for (int64_t i = 0; i < HOUR_STEPS; i++) {
        int64_t at = (first + i) * HOUR_STEP_S, period = at / WORK_PERIOD_S;
        int64_t begin = clamp(first_s, period * WORK_PERIOD_S, (period + 1) * WORK_PERIOD_S);
        int64_t end = clamp(last_s, begin, (period + 1) * WORK_PERIOD_S);
        size_t from = (size_t)(clamp(at, begin, end) - begin), length = (size_t)(end - begin);
        size_t to = (size_t)(clamp(at + HOUR_STEP_S, begin, end) - begin);
        if (from == to || length == 0)
            continue;
        const struct bucket whole = periods[period - query.first];
        const struct bucket part = {whole.work * (double)(to - from) / (double)length,
                                    whole.accepted * to / length - whole.accepted * from / length,
                                    whole.rejected * to / length - whole.rejected * from / length};
        steps_add(&group->hour.steps, (uint32_t)(first + i), part);
        bucket_add(&sums[i], part);
    }
}

void miner_book_derive_hours(struct miner_book *book, struct now now)
{
    struct rate *rate = &book->whole->tally.rate;
    struct last_hour *hour = &book->whole->hour;
    struct bucket sums[HOUR_STEPS] = {};
    for (size_t i = 0; i < book->groups_count; i++) {
        derive_hour(book, book->groups[i], sums, now);
        rate->started = mono_min(rate->started, book->groups[i]->tally.rate.started);
    }
    hour->number = (uint32_t)(wall_seconds(now.wall) / HOUR_STEP_S);
    for (uint32_t i = 0; i < HOUR_STEPS; i++)
        steps_add(&hour->steps, hour->number - HOUR_STEPS + 1 + i, sums[i]);
}
