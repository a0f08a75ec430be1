#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/books/miners/work_days_parts.h"

// The limit of worker names per day, over all addresses. It lets the largest farm change its
// address three times in a day.
#define NAMES_MAX (4 * (size_t)WORK_WORKERS_MAX)
// Each address may always have this many names, even if others have used up NAMES_MAX.
#define WORKERS_SURE  2048
#define SAVE_MS       60000
#define ENTRIES_AHEAD 16 // a walk loads the entry so many places ahead
// A day takes about 30 us to read, and as long again for so many workers.
#define WORKERS_PER_READ 64
#define READS_PER_MS     2
#define READS_MAX        (4 * WORK_DAYS_KEPT) // at once

// A save adds a record of the log to a commit, with about WORKER_BYTES for each worker and
// ADDRESS_BYTES for each address, and the pages that lead to it.
#define ADDRESS_BYTES 48
#define WORKER_BYTES  24
#define PAGES_BYTES   8192

// The budget, in bytes, for log rows that join the commits of shares: a tenth of what a node may
// write in a day.
static const struct token_limit commit_limit = {
    .count = 100e6, .per_ms = 1000.0 * WORK_DAY_S, .burst = 512e3};

// Each address costs a record that stays for years, and a guest can invent one for each share.
static const struct token_limit guests_limit = {.count = WORK_ADDRESSES_MAX / 2.0,
                                                .per_ms = 1000.0 * WORK_DAY_S,
                                                .burst = WORK_ADDRESSES_MAX / 2.0};

static size_t place_of(const struct work_sum *sum)
{
    return sum->at_s / WORK_DAY_S % OPEN_DAYS;
}

static struct work_entry *entry_at(const struct work_address *address, size_t index)
{
    if (index + ENTRIES_AHEAD < address->count)
        memory_prefetch(address->entries[index + ENTRIES_AHEAD], sizeof(struct work_entry));
    if (index + ENTRIES_AHEAD / 2 < address->count)
        __builtin_prefetch(address->entries[index + ENTRIES_AHEAD / 2]->periods);
    return address->entries[index];
}

static void add_to_chart(struct work_entry *entry, const struct work_sum *sum)
{
    if (entry->worker != nullptr)
        work_chart_add(&entry->periods, sum);
}

static void log_entry(struct work_days *days, struct work_entry *entry, double best_difficulty)
{
    struct work_sum *sum = &entry->unlogged;
    if (work_sum_is_empty(sum))
        return;
    work_log_append(&days->log, &(struct logged_row){WORK_OF_WORKER, &entry->address->payout,
                                                     entry->name, *sum, best_difficulty});
    entry->day_work[place_of(sum)] += sum->own_work;
    add_to_chart(entry, sum);
    *sum = (struct work_sum){};
}

static void log_address(struct work_days *days, struct work_address *address, const char *name,
                        double best_difficulty)
{
    if (work_sum_is_empty(&address->unlogged))
        return;
    work_chart_add(&address->periods, &address->unlogged);
    work_chart_add(&days->periods, &address->unlogged);
    work_log_append(&days->log, &(struct logged_row){WORK_OF_ADDRESS, &address->payout, name,
                                                     address->unlogged, best_difficulty});
    address->unlogged = (struct work_sum){};
}

void work_days_log(struct work_days *days, struct work_entry *entry)
{
    log_entry(days, entry, 0);
}

void work_days_log_address(struct work_days *days, struct work_address *address)
{
    log_address(days, address, "", 0);
}

// work_days_log_some resets the flag has_unlogged when it enters an address, so the address at its
// cursor may still have unlogged sums.
static bool has_unlogged(const struct work_days *days, const struct work_address *address)
{
    const struct table_cursor *cursor = &days->table.cursors[WALK_LOG];
    return address->has_unlogged || (cursor->address == address && cursor->has_name);
}

// Returns the number of workers with a new row.
static size_t log_all_of(struct work_days *days, struct work_address *address)
{
    size_t rows = 0;
    if (!has_unlogged(days, address))
        return 0;
    work_days_log_address(days, address);
    for (size_t i = 0; i < address->count; i++) {
        rows += work_sum_is_empty(&entry_at(address, i)->unlogged) ? 0 : 1;
        work_days_log(days, address->entries[i]);
    }
    address->has_unlogged = false;
    return rows;
}

static void append_work(struct work_list *list, const struct work_entry *entry, double shares)
{
    struct worker_work work = {.shares = shares};
    if (shares <= 0)
        return;
    memcpy(work.name, entry->name, strlen(entry->name));
    work_list_append(list, &work);
}

static double unlogged_work(const struct work_entry *entry, size_t place)
{
    return place_of(&entry->unlogged) == place ? entry->unlogged.own_work : 0;
}

// Passes the logged work of an open day on to work_records. The mark is correct during a replay
// too: the replay closes the day at the same row as the running node did, and taking the mark ended
// a log record at that row.
static void close_day(struct work_days *days, struct work_address *address, size_t place)
{
    struct open_day *day = &address->days[place];
    struct work_list list = {};
    if (!day->has_work)
        return;
    day->has_work = false;
    for (size_t i = 0; i < address->count; i++) {
        struct work_entry *entry = entry_at(address, i);
        append_work(&list, entry, entry->day_work[place]);
        entry->day_work[place] = 0;
        day->has_work |= unlogged_work(entry, place) > 0;
    }
    if (list.count > 0)
        work_records_add(days->records, &(struct work_key){day->number, address->payout}, &list,
                         work_log_mark(&days->log));
}

void work_days_close_days(struct work_days *days, struct work_address *address)
{
    for (size_t place = 0; place < OPEN_DAYS; place++)
        close_day(days, address, place);
}

// Opens a day in its slot of address->days. The slot still holds another day only if the clock has
// jumped or merges have stalled for a day; that day is then closed first.
static struct open_day *open_day(struct work_days *days, struct work_address *address,
                                 int64_t number)
{
    struct open_day *day = &address->days[number % OPEN_DAYS];
    if (day->number != number && day->has_work) {
        log_all_of(days, address);
        close_day(days, address, (size_t)(number % OPEN_DAYS));
    }
    day->number = number;
    return day;
}

static size_t names_of(const struct day_names *names, int64_t day)
{
    return names->day == day ? names->count : 0;
}

static void count_name(struct work_days *days, struct work_entry *entry, int64_t day)
{
    if (entry->named_day == day)
        return;
    entry->named_day = (uint16_t)day;
    entry->address->names = (struct day_names){day, names_of(&entry->address->names, day) + 1};
    days->table.names = (struct day_names){day, names_of(&days->table.names, day) + 1};
}

// Clients can invent names: beyond the limit, work counts for the name "".
static bool has_room(const struct work_days *days, const struct work_address *address,
                     bool is_guest, int64_t day)
{
    size_t all = names_of(&days->table.names, day), own = names_of(&address->names, day);
    if (is_guest)
        return all < WORK_WORKERS_MAX / 2;
    return own < WORKERS_SURE || (own < WORK_WORKERS_MAX && all < NAMES_MAX);
}

// Keeps the addresses outside the statistics below their limit. The next share adds one again.
static void remove_idlest(struct work_days *days)
{
    if (days->table.unlisted_count < WORK_ADDRESSES_MAX)
        return;
    struct work_address *idlest = TAILQ_FIRST(&days->table.unlisted);
    log_all_of(days, idlest);
    work_days_close_days(days, idlest);
    work_table_remove(&days->table, idlest);
}

// The entry whose row in the statement gets the share; nullptr if a guest gets no statement.
static struct work_entry *find_row(struct work_days *days,
                                   const struct stratum_checked_share *share, int64_t day,
                                   struct now now)
{
    struct work_table *table = &days->table;
    struct work_address *address = work_table_find_address(table, share->payout);
    if (share->is_guest && (address == nullptr || address->names.count == 0) &&
        !token_bucket_take(&days->guest_addresses, &guests_limit, 1, now.mono))
        return nullptr;
    if (address == nullptr) {
        remove_idlest(days);
        address = work_table_get_address(table, share->payout);
    }
    work_table_set_group(table, address, address->group);
    struct work_entry *entry = work_address_find(address, share->worker);
    if (entry == nullptr || entry->named_day != day)
        entry = work_address_get(
            address, has_room(days, address, share->is_guest, day) ? share->worker : "");
    count_name(days, entry, day);
    return entry;
}

static bool fits(const struct work_days *days, const struct work_sum *sum,
                 enum stratum_verdict verdict, int64_t at_s)
{
    if (sum->period != days->merge.period || sum->at_s / WORK_DAY_S != (uint32_t)at_s / WORK_DAY_S)
        return false;
    if (verdict == STRATUM_ACCEPTED)
        return sum->accepted < UINT16_MAX;
    return sum->rejected < UINT8_MAX;
}

static void set_time(struct work_days *days, struct work_sum *sum, int64_t at_s)
{
    sum->at_s = (uint32_t)at_s;
    sum->period = days->merge.open_period = days->merge.period;
}

void work_days_add_at(struct work_days *days, struct work_entry *entry,
                      const struct stratum_checked_share *share, struct now now)
{
    uint32_t at_s = (uint32_t)wall_seconds(now.wall), day = at_s / WORK_DAY_S;
    if (entry == nullptr || entry->named_day != day ||
        !script_equal(share->payout, &entry->address->payout))
        entry = find_row(days, share, day, now);
    if (entry == nullptr)
        return;
    open_day(days, entry->address, day)->has_work = true;
    if (!fits(days, &entry->unlogged, STRATUM_ACCEPTED, at_s))
        work_days_log(days, entry);
    entry->unlogged.own_work += share->difficulty;
    set_time(days, &entry->unlogged, at_s);
    entry->address->has_unlogged = true;
    entry->address->is_of_owner |= !share->is_guest;
}

// A row names one reason for its rejected shares. A row for each change of the reason would let a
// client fill the log without any work.
static void add_share(struct work_days *days, struct work_sum *sum,
                      const struct stratum_checked_share *share, int64_t at_s)
{
    set_time(days, sum, at_s);
    if (share->verdict == STRATUM_ACCEPTED) {
        sum->work += share->difficulty;
        sum->accepted++;
    } else if (sum->rejected++ == 0) {
        sum->verdict = share->verdict;
    }
}

void work_days_count(struct work_days *days, struct work_entry *entry,
                     const struct stratum_checked_share *share, bool is_best, int64_t at_s)
{
    if (!fits(days, &entry->unlogged, share->verdict, at_s))
        work_days_log(days, entry);
    add_share(days, &entry->unlogged, share, at_s);
    entry->address->has_unlogged = true;
    if (is_best)
        log_entry(days, entry, share->hash_difficulty);
}

void work_days_count_address(struct work_days *days, struct work_address *address,
                             const struct stratum_checked_share *share, bool is_best, int64_t at_s)
{
    if (!fits(days, &address->unlogged, share->verdict, at_s))
        work_days_log_address(days, address);
    add_share(days, &address->unlogged, share, at_s);
    if (share->verdict == STRATUM_ACCEPTED)
        address->unlogged.own_work += share->difficulty * (1 - share->foreign_percent / 100.0);
    address->has_unlogged = true;
    if (is_best)
        log_address(days, address, share->worker, share->hash_difficulty);
}

static void drop_periods(struct work_entry *entry)
{
    free(entry->periods);
    entry->periods = nullptr;
}

void work_days_release(struct work_days *days, struct work_entry *entry, bool has_chart)
{
    struct work_address *address = entry->address;
    entry->worker = nullptr;
    entry->unlogged = (struct work_sum){.own_work = entry->unlogged.own_work,
                                        .at_s = entry->unlogged.at_s,
                                        .period = entry->unlogged.period};
    if (entry->periods != nullptr || has_chart) {
        const struct stored_key key = stored_key_of(&address->payout, entry->name);
        work_log_append(&days->log, &(struct logged_row){.kind = WORK_FORGOTTEN,
                                                         .payout = &address->payout,
                                                         .name = entry->name});
        work_chart_remove(days->log.store, &key, days->merge.period / CHART_DAY_STEPS);
    }
    drop_periods(entry);
    size_t end = work_address_seek(address, entry->name);
    work_table_tidy(&days->table, address, end - 1, end);
}

void work_days_release_address(struct work_days *days, struct work_address *address)
{
    address->unlogged = (struct work_sum){};
    if (address->count == 0) {
        work_table_remove(&days->table, address);
        return;
    }
    remove_idlest(days);
    work_table_set_group(&days->table, address, nullptr);
}

struct days_load {
    struct work_days *days;
    struct work_address *address; // of the last row
    size_t next;                  // index of the likely entry of the next row
    bool has_failed;
};

// Most rows are in the order of the entries, which saves their search. nullptr for a name that
// neither statistics nor statements have: the log can contain any number of those.
static struct work_entry *entry_of_row(struct days_load *load, const struct logged_row *row)
{
    struct work_address *address = load->address;
    for (size_t i = load->next; i < address->count && i < load->next + ENTRIES_AHEAD; i++) {
        if (strcmp(entry_at(address, i)->name, row->name) != 0)
            continue;
        load->next = i + 1;
        return address->entries[i];
    }
    if (row->sum.own_work <= 0)
        return work_address_find(address, row->name);
    return work_address_get(address, row->name);
}

static void replay_own_work(struct days_load *load, struct work_entry *entry,
                            const struct work_sum *sum)
{
    struct work_days *days = load->days;
    struct work_address *address = entry->address;
    int64_t number = sum->at_s / WORK_DAY_S;
    bool is_new = address->days[place_of(sum)].number != number;
    struct open_day *day = open_day(days, address, number);
    if (is_new && !work_records_read_mark(days->records,
                                          &(struct work_key){number, address->payout}, &day->mark))
        load->has_failed = true;
    count_name(days, entry, number);
    if (work_log_is_included(&days->log, day->mark))
        return;
    entry->day_work[place_of(sum)] += sum->own_work;
    day->has_work = true;
}

static void replay_row(void *context, const struct logged_row *row)
{
    struct days_load *load = context;
    struct work_days *days = load->days;
    const struct work_statistics *statistics = &days->statistics;
    if (row->kind != WORK_FORGOTTEN)
        work_days_see_period(days, row->sum.period);
    if (row->kind == WORK_OF_ADDRESS)
        work_chart_add(&days->periods, &row->sum);
    if (load->address == nullptr || !script_equal(&load->address->payout, row->payout))
        load->address = row->kind == WORK_OF_WORKER && row->sum.own_work > 0
                            ? work_table_get_address(&days->table, row->payout)
                            : work_table_find_address(&days->table, row->payout);
    if (load->address == nullptr)
        return;
    if (row->kind == WORK_OF_ADDRESS) {
        load->next = 0;
        work_chart_add(&load->address->periods, &row->sum);
        if (load->address->group != nullptr)
            statistics->replay_group(statistics->context, load->address->group, row);
        return;
    }
    struct work_entry *entry = entry_of_row(load, row);
    if (entry == nullptr)
        return;
    if (row->kind == WORK_FORGOTTEN) {
        drop_periods(entry);
        return;
    }
    if (row->sum.own_work > 0)
        replay_own_work(load, entry, &row->sum);
    add_to_chart(entry, &row->sum);
    if (entry->worker != nullptr)
        statistics->replay_worker(statistics->context, entry->worker, row);
}

struct work_days *work_days_new_empty(const struct env *env, struct store *store,
                                      const struct work_statistics *statistics)
{
    struct work_records *records = work_records_new(env, store);
    if (records == nullptr)
        return nullptr;
    struct work_days *days = memory_new(1, sizeof(*days));
    days->records = records;
    days->statistics = *statistics;
    work_table_init(&days->table, env);
    work_log_init(&days->log, env, store);
    return days;
}

bool work_days_load(struct work_days *days)
{
    struct days_load load = {.days = days};
    bool is_read = work_log_replay(&days->log, replay_row, &load);
    if (days->log.open_period > 0)
        work_days_see_period(days, days->log.open_period);
    return is_read && !load.has_failed;
}

struct work_days *work_days_new(const struct env *env, struct store *store)
{
    struct work_days *days = work_days_new_empty(env, store, &(struct work_statistics){});
    if (days == nullptr || work_days_load(days))
        return days;
    work_days_free(days);
    return nullptr;
}

void work_days_free(struct work_days *days)
{
    if (days == nullptr)
        return;
    work_days_save(days);
    work_table_clear(&days->table);
    work_log_clear(&days->log);
    work_records_free(days->records);
    free(days->periods);
    free(days);
}

void work_days_save(struct work_days *days)
{
    for (struct work_address *address = TAILQ_FIRST(&days->table.all); address != nullptr;
         address = TAILQ_NEXT(address, in_all))
        log_all_of(days, address);
    work_log_mark(&days->log);
}

void work_days_join_commit(struct work_days *days, struct now now)
{
    struct table_cursor *cursor = &days->table.cursors[WALK_COMMIT];
    double budget = token_bucket_fill(&days->commit_budget, &commit_limit, now.mono);
    double bytes = PAGES_BYTES;
    for (size_t i = 0; i < map_count(days->table.addresses); i++) {
        if (cursor->address == nullptr)
            cursor->address = TAILQ_FIRST(&days->table.all);
        struct work_address *address = cursor->address;
        double expected = (double)(ADDRESS_BYTES + WORKER_BYTES * address->names.count);
        double most = address->is_of_owner ? commit_limit.burst - PAGES_BYTES
                                           : budget - bytes - commit_limit.burst / 2;
        bool is_wanted = has_unlogged(days, address) && expected <= most;
        if (is_wanted && bytes + expected > budget)
            break;
        if (is_wanted)
            bytes += (double)(ADDRESS_BYTES + WORKER_BYTES * log_all_of(days, address));
        table_cursor_move(cursor, address->count);
    }
    if (bytes == PAGES_BYTES)
        return;
    token_bucket_charge(&days->commit_budget, &commit_limit, bytes);
    work_log_mark(&days->log);
}

bool work_days_log_some(struct work_days *days, bool is_first)
{
    struct table_cursor *cursor = &days->table.cursors[WALK_LOG];
    if (is_first && cursor->address != nullptr && cursor->has_name)
        cursor->address->has_unlogged = true;
    if (is_first)
        *cursor = (struct table_cursor){.address = TAILQ_FIRST(&days->table.all)};
    for (size_t left = WORK_SAVED_AT_ONCE; cursor->address != nullptr && left > 0;) {
        struct work_address *address = cursor->address;
        size_t i = has_unlogged(days, address) ? table_cursor_index(cursor) : address->count;
        if (!cursor->has_name) {
            work_days_log_address(days, address);
            address->has_unlogged = false;
        }
        for (; i < address->count && left > 0; i++, left--)
            work_days_log(days, entry_at(address, i));
        table_cursor_move(cursor, i);
    }
    work_log_mark(&days->log);
    return cursor->address == nullptr;
}

void work_days_tick(struct work_days *days, struct now now)
{
    const struct table_cursor *cursor = &days->table.cursors[WALK_LOG];
    work_days_see_time(days, now);
    work_records_settle(days->records);
    work_days_merge(days, now);
    if (cursor->address == nullptr && !mono_is_due(days->log_at, now))
        return;
    if (cursor->address == nullptr) {
        int64_t today = wall_seconds(book_clock_reached(days->statistics.clock, now)) / WORK_DAY_S;
        days->log_at = mono_after(now.mono, SAVE_MS);
        work_records_remove_before(days->records, today - WORK_DAYS_KEPT);
    }
    work_days_log_some(days, cursor->address == nullptr);
}

bool work_days_may_read(struct work_days *days, struct now now)
{
    int64_t allowed = (now.mono.ms - days->reads_at.ms) * READS_PER_MS;
    days->reads = days->reads > allowed ? days->reads - allowed : 0;
    days->reads_at = now.mono;
    return days->reads < READS_MAX;
}

void work_days_charge(struct work_days *days, size_t days_count, size_t workers_count)
{
    days->reads += (int64_t)(days_count + workers_count / WORKERS_PER_READ);
}

enum found work_days_read(struct work_days *days, const struct script *payout, int64_t day,
                          struct work_list *list)
{
    return work_days_read_part(days, payout, day, WORK_WHOLE, list);
}

enum found work_days_read_part(struct work_days *days, const struct script *payout, int64_t day,
                               struct work_part part, struct work_list *list)
{
    struct work_address *address = work_table_find_address(&days->table, payout);
    struct work_list open = {};
    size_t place = (size_t)day % OPEN_DAYS;
    enum found found = work_records_read(days->records, payout, day, part, list);
    if (found == FOUND_LATER || address == nullptr || address->days[place].number != day ||
        !address->days[place].has_work)
        return found;
    for (size_t i = work_address_seek(address, part.after);
         i < address->count && open.count < part.count_max; i++) {
        const struct work_entry *entry = entry_at(address, i);
        append_work(&open, entry, entry->day_work[place] + unlogged_work(entry, place));
    }
    work_list_take(list, &open);
    work_list_cut(list, part);
    return FOUND_YES;
}

enum found work_days_next(const struct work_days *days, struct work_key *key)
{
    struct work_key next = {.day = INT64_MAX};
    if (!work_records_narrow(days->records, key, &next))
        return FOUND_LATER;
    const size_t count = map_count(days->table.addresses);
    const size_t first = work_table_seek(&days->table, &key->payout);
    // Only the last step of a day visits all addresses.
    for (size_t i = first; i < first + count; i++) {
        const struct work_address *address = days->table.sorted[i % count];
        if (next.day == key->day &&
            (i >= count || script_compare(&address->payout, &next.payout) >= 0))
            break;
        for (const struct open_day *day = address->days; day < address->days + OPEN_DAYS; day++) {
            if (day->has_work && day->number <= next.day)
                work_key_narrow(key, &(struct work_key){day->number, address->payout}, &next);
        }
    }
    if (next.day == INT64_MAX)
        return FOUND_NO;
    *key = next;
    return FOUND_YES;
}
