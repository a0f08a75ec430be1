// The hourly merge of the log into the records of charts, days and figures. It visits the entries
// in the order of their keys, so that neighbours share the pages of a commit.
#include "node/books/miners/work_days_parts.h"

#define HOUR_PERIODS   (3600 / WORK_PERIOD_S)
#define STEP_MS        50
#define MERGED_AT_ONCE 128 // entries
#define ADDRESS_WEIGHT 4   // an address takes as long as so many entries
// A slow or full disk delays the merge, so that only the log waits in memory.
#define PENDING_BYTES_MAX (4u << 20)

// The log is cut where a period begins. It so keeps all rows of that period, and their total can
// replace the stored one (work_chart_merge).
void work_days_see_time(struct work_days *days, struct wall_time time)
{
    struct work_merge *merge = &days->merge;
    uint32_t period = (uint32_t)wall_seconds(time) / WORK_PERIOD_S;
    if (period == merge->period)
        return;
    if (merge->period == 0)
        merge->first_period = period;
    merge->period = period;
    if (days->table.names.day != period / CHART_DAY_STEPS)
        days->table.names = (struct day_names){.day = period / CHART_DAY_STEPS};
    if (merge->stage == MERGE_ENTRIES || merge->stage == MERGE_LOG ||
        period / HOUR_PERIODS == merge->first_period / HOUR_PERIODS)
        return;
    merge->stage = MERGE_ENTRIES;
    merge->oldest_day = merge->first_period / CHART_DAY_STEPS;
    merge->first_period = period;
    merge->cut = work_log_mark(&days->log);
    days->table.cursors[WALK_MERGE] =
        (struct table_cursor){.address = TAILQ_FIRST(&days->table.all)};
}

// False if a read was late.
static bool merge_entry(struct work_days *days, struct work_entry *entry, struct now now)
{
    if (entry->worker == NULL)
        return true;
    const struct stored_key key = stored_key_of(&entry->address->payout, entry->name);
    if (!work_chart_merge(days->log.store, &key, entry->periods))
        return false;
    chart_periods_keep(&entry->periods, days->merge.first_period, days->merge.period);
    days->statistics.save_worker(days->statistics.context, entry->worker, now);
    return true;
}

static void merge_address(struct work_days *days, struct work_address *address, struct now now)
{
    if (address->group != NULL)
        days->statistics.save_group(days->statistics.context, address->group, now);
    work_days_close_days(days, address);
    work_table_tidy(&days->table, address);
    if (address->group == NULL && address->count == 0)
        work_table_remove(&days->table, address);
}

// It goes on after a late read, so that the next attempt finds all records of the step.
static void merge_entries(struct work_days *days, struct table_cursor *cursor, struct now now)
{
    for (size_t done = 0; cursor->address != NULL && done < MERGED_AT_ONCE;) {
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
        table_cursor_move(cursor, merged);
        if (merged < address->count)
            return;
        done += address->count + ADDRESS_WEIGHT;
        merge_address(days, address, now);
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
    // Rows of the log could not replace periods that have become hours, and would count twice.
    if (today > merge->oldest_day + 1)
        today = merge->oldest_day + 1;
    if (merge->stage == MERGE_ENTRIES) {
        merge_entries(days, cursor, now);
        merge->stage = cursor->address == NULL ? MERGE_LOG : MERGE_ENTRIES;
    } else if (merge->stage == MERGE_LOG) {
        if (work_records_is_settled(days->records) &&
            work_log_remove_before(&days->log, merge->cut))
            merge->stage = today == merge->swept_day ? MERGE_IDLE : MERGE_OLD_CHARTS;
    } else if (work_chart_sweep(days->log.store, &merge->sweep, today)) {
        merge->swept_day = today;
        merge->stage = MERGE_IDLE;
    }
}
