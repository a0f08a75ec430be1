// The hourly merge of the log of work (work_log.h) into the records of charts, days and figures. It
// visits the entries in the order of their keys, so that neighbours share the pages of a commit.
#include "node/books/miners/work_days_parts.h"

#define STEP_MS        50
#define MERGED_AT_ONCE 128 // entries
#define ADDRESS_WEIGHT 4   // an address takes as long as so many entries
#define SHORT_LOG      256 // records, which a start replays in some 30 ms
// A slow or full disk delays the merge, so that only the log waits in memory.
#define PENDING_BYTES_MAX (4u << 20)

// The log is cut where a period begins. It thus keeps all rows of that period, and their total can
// replace the stored one (work_chart_merge).
static void begin_merge(struct work_days *days)
{
    struct work_merge *merge = &days->merge;
    merge->stage = MERGE_ENTRIES;
    merge->oldest_day = merge->first_period / CHART_DAY_STEPS;
    merge->first_period = merge->period;
    merge->cut = merge->period_mark;
    if (merge->open_period > 0 && merge->open_period < merge->period)
        merge->open_period++;
    days->table.cursors[WALK_MERGE] =
        (struct table_cursor){.address = TAILQ_FIRST(&days->table.all)};
}

static bool is_merging(const struct work_merge *merge)
{
    return merge->stage == MERGE_ENTRIES || merge->stage == MERGE_LOG;
}

void work_days_see_period(struct work_days *days, uint32_t period)
{
    struct work_merge *merge = &days->merge;
    if (merge->period == 0 || period < merge->first_period)
        merge->first_period = period;
    if (period > merge->period)
        merge->period = merge->open_period = period;
}

static uint32_t period_of(int64_t ms)
{
    return (uint32_t)(ms / 1000) / WORK_PERIOD_S;
}

// Returns the chart period for new shares. With an unconfirmed clock, charts advance only to the
// time of the newest block, or by the time since the start. If the clock was set back, shares stay
// in the open period, because a merged period cannot take more. Charts move back only if the clock
// is confirmed and more than a day behind them.
//
// Before the first block, nothing contradicts a clock that has advanced. That can last for days
// while miners work for a fall-back pool.
static uint32_t find_period(const struct work_days *days, struct now now)
{
    const struct book_clock *clock = days->statistics.clock;
    uint32_t period = period_of(now.wall.ms), open = days->merge.open_period;
    bool is_far_back = period + CHART_DAY_STEPS < open;
    if (book_clock_is_confirmed(clock))
        return period > open || is_far_back ? period : open;
    int64_t reached_ms = book_clock_reached(clock, now).ms;
    int64_t continued_ms = now.mono.ms + days->merge.continued_ms;
    uint32_t sure = period_of(reached_ms > continued_ms ? reached_ms : continued_ms);
    if ((sure < period && reached_ms > 0) || is_far_back)
        period = sure;
    return period > open ? period : open;
}

void work_days_see_time(struct work_days *days, struct now now)
{
    struct work_merge *merge = &days->merge;
    int64_t day = (uint32_t)wall_seconds(now.wall) / WORK_DAY_S;
    if (days->table.names.day != day)
        days->table.names = (struct day_names){.day = day};
    int64_t stored_ms = INT64_C(1000) * WORK_PERIOD_S * merge->open_period;
    if (merge->continued_ms == 0 || now.mono.ms + merge->continued_ms < stored_ms)
        merge->continued_ms = (stored_ms > 0 ? stored_ms : now.wall.ms) - now.mono.ms;
    uint32_t period = find_period(days, now);
    if (period == merge->period)
        return;
    if (merge->period == 0 || (is_merging(merge) && period < merge->first_period))
        merge->first_period = period;
    merge->period = period;
    merge->period_mark = period == merge->open_period ? 0 : work_log_mark(&days->log);
    if (period < merge->open_period)
        merge->open_period = period;
    if (!is_merging(merge) && period / HOUR_PERIODS != merge->first_period / HOUR_PERIODS)
        begin_merge(days);
}

bool work_days_shorten_log(struct work_days *days)
{
    struct work_merge *merge = &days->merge;
    if (merge->period_mark < days->log.first + SHORT_LOG || store_is_silent(days->log.store))
        return true;
    if (!is_merging(merge))
        begin_merge(days);
    merge->step_at = (struct mono_time){};
    return false;
}

// The next three functions return false if a read of the store is pending.
static bool merge_chart(const struct work_days *days, const struct script *payout, const char *name,
                        struct steps **periods)
{
    const struct stored_key key = stored_key_of(payout, name);
    if (!work_chart_merge(days->log.store, &key, *periods))
        return false;
    steps_keep(periods, days->merge.first_period, days->merge.period);
    return true;
}

static bool merge_entry(struct work_days *days, struct work_entry *entry, struct now now)
{
    if (!merge_chart(days, &entry->address->payout, entry->name, &entry->periods))
        return false;
    if (entry->worker != nullptr)
        days->statistics.save_worker(days->statistics.context, entry->worker, now);
    return true;
}

static bool merge_address(struct work_days *days, struct work_address *address, struct now now)
{
    if (!merge_chart(days, &address->payout, nullptr, &address->periods))
        return false;
    if (address->group != nullptr)
        days->statistics.save_group(days->statistics.context, address->group, now);
    work_days_close_days(days, address);
    return true;
}

// Continues after a pending read, so that all records of the step are requested and the next
// attempt finds them.
static void merge_entries(struct work_days *days, struct table_cursor *cursor, struct now now)
{
    for (size_t done = 0; cursor->address != nullptr && done < MERGED_AT_ONCE;) {
        struct work_address *address = cursor->address;
        size_t first = table_cursor_index(cursor), end = first + MERGED_AT_ONCE - done;
        end = end < address->count ? end : address->count;
        size_t merged = end;
        // All rows first: each mark would otherwise end a record of the log.
        for (size_t i = first; i < end; i++)
            work_days_log(days, address->entries[i]);
        work_days_log_address(days, address);
        work_log_mark(&days->log);
        for (size_t i = first; i < end; i++) {
            if (!merge_entry(days, address->entries[i], now) && i < merged)
                merged = i;
        }
        bool is_whole = merged == address->count;
        if (is_whole && !merge_address(days, address, now))
            return;
        done += address->count + ADDRESS_WEIGHT;
        table_cursor_move(cursor, merged);
        work_table_tidy(&days->table, address, first, merged);
        if (!is_whole)
            return;
        if (address->group == nullptr && address->count == 0)
            work_table_remove(&days->table, address);
    }
}

void work_days_merge(struct work_days *days, struct now now)
{
    struct work_merge *merge = &days->merge;
    struct table_cursor *cursor = &days->table.cursors[WALK_MERGE];
    if (merge->stage == MERGE_IDLE || !mono_is_due(merge->step_at, now))
        return;
    merge->step_at = mono_after(now.mono, STEP_MS);
    if (store_pending_bytes(days->log.store) > PENDING_BYTES_MAX)
        return;
    int64_t today = wall_seconds(book_clock_reached(days->statistics.clock, now)) / WORK_DAY_S;
    // The sweep must spare days that still have rows in the log. Once it has combined their periods
    // into hours, the rows could not replace them and would count twice.
    if (today > merge->oldest_day + 1)
        today = merge->oldest_day + 1;
    if (merge->stage == MERGE_ENTRIES) {
        merge_entries(days, cursor, now);
        work_log_mark(&days->log);
        if (cursor->address == nullptr &&
            merge_chart(days, &(struct script){.size = 0}, nullptr, &days->periods))
            merge->stage = MERGE_LOG;
    } else if (merge->stage == MERGE_LOG) {
        if (days->log.first < merge->cut || days->log.open_period > merge->open_period)
            work_log_put_open_period(&days->log, merge->open_period);
        if (work_records_is_settled(days->records) &&
            work_log_remove_before(&days->log, merge->cut))
            merge->stage = today == merge->swept_day ? MERGE_IDLE : MERGE_OLD_CHARTS;
    } else if (work_chart_sweep(days->log.store, &merge->sweep, today)) {
        merge->swept_day = today;
        merge->stage = MERGE_IDLE;
    }
}
