#include "node/books/miners/work_days.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/map.h"
#include "node/base/memory.h"
#include "node/base/sorted.h"
#include "node/base/token_bucket.h"

#define DAY_S 86400
// Each address has room for this number, also if others have invented names.
#define WORKERS_SURE  2048
#define SAVE_MS       60000
#define SAVED_AT_ONCE 64   // addresses
#define UNSORTED_MAX  1024 // workers of an address; 100,000 would take a long turn to sort
// A day takes about 30 us to read, and as long again for so many workers.
#define WORKERS_PER_READ 64
#define READS_PER_MS     2
#define READS_MAX        (4 * WORK_DAYS_KEPT) // at once

// A save adds its record to a commit, with about WORKER_BYTES for each worker, and the pages that
// lead to it.
#define WORKER_BYTES 24
#define PAGES_BYTES  8192

// Bytes for saves with the commits of shares: a tenth of what a node may write in a day.
static const struct token_limit commit_limit = {
    .count = 100e6, .per_ms = 1000.0 * DAY_S, .burst = 512e3};

// Each address costs a record that stays for years, and a guest can invent one for each share.
static const struct token_limit guests_limit = {
    .count = WORK_ADDRESSES_MAX / 2.0, .per_ms = 1000.0 * DAY_S, .burst = WORK_ADDRESSES_MAX / 2.0};

// The work of a worker since the last save.
struct unsaved {
    struct hash256 key; // in by_name
    int64_t number;     // of its day, so that a share need not read that
    struct work_day *day;
    struct worker_work work;
};

// The newest day of an address.
struct work_day {
    struct script payout;
    int64_t day;
    struct unsaved **workers; // all of the day, also those without work since the last save
    size_t count, capacity;
    size_t sorted_count; // the first workers are in the order of their names
    bool has_unsaved;
    bool is_of_owner; // not only guests have used the address
};

struct work_days {
    struct work_records *records; // NULL: nothing is saved
    struct work_day *items[WORK_ADDRESSES_MAX];
    size_t count;
    struct map *by_payout;    // SHA-256 of a script -> struct work_day
    struct map *by_name;      // worker_key -> struct unsaved
    struct mono_time save_at; // the next time
    size_t unsaved;           // items below this index are still to be saved
    struct token_bucket guest_addresses;
    struct token_bucket commit_budget;
    size_t commit_turn; // counts the items that commits have visited
    int64_t reads;      // since reads_at, and those before that time has not made up for
    struct mono_time reads_at;
};

static int compare_unsaved(const void *a, const void *b)
{
    const struct unsaved *left = *(struct unsaved *const *)a, *right = *(struct unsaved *const *)b;
    return strcmp(left->work.name, right->work.name);
}

static bool is_before(const void *worker, const void *other)
{
    return compare_unsaved(worker, other) < 0;
}

// Sorts the new workers, and merges them into the others from the end.
static void sort_workers(struct work_day *day)
{
    const size_t size = sizeof(struct unsaved *);
    size_t left = day->sorted_count, count = day->count - left;
    if (count == 0)
        return;
    struct unsaved **added = memory_copy(day->workers + left, count * size);
    qsort(added, count, size, compare_unsaved);
    for (; count > 0; count--) {
        size_t at = sorted_index(&added[count - 1], day->workers, left, size, is_before);
        memmove(day->workers + at + count, day->workers + at, (left - at) * size);
        day->workers[at + count - 1] = added[count - 1];
        left = at;
    }
    free(added);
    day->sorted_count = day->count;
}

static bool is_skipped(const void *worker, const void *part)
{
    return work_part_skips(*(const struct work_part *)part,
                           &(*(struct unsaved *const *)worker)->work);
}

// The work of the day since the last save. Clear the list afterwards.
static struct work_list list_unsaved(struct work_day *day, struct work_part part)
{
    struct work_list list = {0};
    sort_workers(day);
    size_t first =
        sorted_index(&part, day->workers, day->count, sizeof(struct unsaved *), is_skipped);
    for (size_t i = first; i < day->count && list.count < part.count_max; i++) {
        if (day->workers[i]->work.shares > 0)
            work_list_append(&list, &day->workers[i]->work);
    }
    return list;
}

// Adds the unsaved work to the store. Returns the size of the record; 0 if none was written.
static size_t save(struct work_days *days, struct work_day *day)
{
    if (days->records == NULL || !day->has_unsaved)
        return 0;
    struct work_list list = list_unsaved(day, WORK_WHOLE);
    size_t size = work_records_add(days->records, &day->payout, day->day, &list);
    work_list_clear(&list);
    for (size_t i = 0; i < day->count; i++)
        day->workers[i]->work.shares = 0;
    day->has_unsaved = false;
    return size;
}

struct work_days *work_days_new(const struct env *env, struct store *store)
{
    struct work_records *records = store == NULL ? NULL : work_records_new(env, store);
    if (store != NULL && records == NULL)
        return NULL;
    struct work_days *days = memory_new(1, sizeof(*days));
    days->records = records;
    days->by_payout = map_new(env);
    days->by_name = map_new_of_keyed(env);
    return days;
}

static void forget_workers(struct work_days *days, struct work_day *day)
{
    for (size_t i = 0; i < day->count; i++)
        free(map_remove(days->by_name, &day->workers[i]->key));
    day->count = day->sorted_count = 0;
}

// Saves an address and forgets it. Its next share adds it again.
static void remove_last(struct work_days *days)
{
    struct work_day *day = days->items[--days->count];
    struct hash256 key = worker_key(&day->payout, "");
    save(days, day);
    map_remove(days->by_payout, &key);
    forget_workers(days, day);
    free(day->workers);
    free(day);
}

void work_days_free(struct work_days *days)
{
    if (days == NULL)
        return;
    while (days->count > 0)
        remove_last(days);
    work_records_free(days->records);
    map_free(days->by_payout);
    map_free(days->by_name);
    free(days);
}

// Addresses in use would otherwise displace each other, with a save for each share.
static void remove_stalest(struct work_days *days)
{
    size_t last = days->count - 1, stalest = last;
    for (size_t i = 0; i < last; i++) {
        if (days->items[i]->day < days->items[stalest]->day)
            stalest = i;
    }
    struct work_day *day = days->items[stalest];
    days->items[stalest] = days->items[last];
    days->items[last] = day;
    remove_last(days);
}

static struct work_day *get_day(struct work_days *days, const struct script *payout)
{
    struct hash256 key = worker_key(payout, "");
    struct work_day *day = map_find(days->by_payout, &key);
    if (day != NULL)
        return day;
    if (days->count == WORK_ADDRESSES_MAX)
        remove_stalest(days);
    day = memory_new(1, sizeof(*day));
    day->payout = *payout;
    days->items[days->count++] = day;
    map_set(days->by_payout, &key, day);
    return day;
}

// Clients can invent names: beyond the limit, work counts for the name "".
static struct unsaved *get_worker(struct work_days *days, const struct stratum_checked_share *share,
                                  const char *name)
{
    const struct script *payout = share->payout;
    struct hash256 key = worker_key(payout, name);
    struct unsaved *worker = map_find(days->by_name, &key);
    if (worker != NULL)
        return worker;
    struct work_day *day = get_day(days, payout);
    size_t names = map_count(days->by_name);
    bool is_full = share->is_guest ? names >= WORK_WORKERS_MAX / 2
                                   : day->count >= WORKERS_SURE && names >= WORK_WORKERS_MAX;
    if (name[0] != '\0' && is_full)
        return get_worker(days, share, "");
    day->workers = memory_grow(day->workers, day->count, &day->capacity, sizeof(struct unsaved *));
    worker = memory_new(1, sizeof(*worker));
    *worker = (struct unsaved){.key = key, .number = day->day, .day = day};
    memcpy(worker->work.name, name, strnlen(name, LIMIT_WORKER_NAME));
    day->workers[day->count++] = worker;
    if (day->count - day->sorted_count == UNSORTED_MAX)
        sort_workers(day);
    map_set(days->by_name, &key, worker);
    return worker;
}

static bool admits_guest(struct work_days *days, const struct script *payout, struct now now)
{
    struct hash256 key = worker_key(payout, "");
    return map_find(days->by_payout, &key) != NULL ||
           token_bucket_take(&days->guest_addresses, &guests_limit, 1, now.mono);
}

void work_days_add(struct work_days *days, const struct stratum_checked_share *share,
                   struct now now)
{
    if (share->is_guest && !admits_guest(days, share->payout, now))
        return;
    int64_t today = wall_seconds(now.wall) / DAY_S;
    struct unsaved *worker = get_worker(days, share, share->worker);
    if (worker->number != today) {
        save(days, worker->day);
        worker->day->day = today;
        forget_workers(days, worker->day);
        worker = get_worker(days, share, share->worker);
    }
    worker->work.shares += share->difficulty;
    worker->day->has_unsaved = true;
    worker->day->is_of_owner |= !share->is_guest;
}

void work_days_save(struct work_days *days)
{
    for (size_t i = 0; i < days->count; i++)
        save(days, days->items[i]);
}

void work_days_join_commit(struct work_days *days, struct now now)
{
    double left = token_bucket_fill(&days->commit_budget, &commit_limit, now.mono);
    for (size_t i = 0; i < days->count; i++, days->commit_turn++) {
        struct work_day *day = days->items[days->commit_turn % days->count];
        double expected = (double)(PAGES_BYTES + WORKER_BYTES * day->count);
        double most = day->is_of_owner ? commit_limit.burst : left - commit_limit.burst / 2;
        if (!day->has_unsaved || expected > most)
            continue;
        if (expected > left)
            return;
        double bytes = (double)(PAGES_BYTES + save(days, day));
        token_bucket_charge(&days->commit_budget, &commit_limit, bytes);
        left -= bytes;
    }
}

void work_days_tick(struct work_days *days, struct now now)
{
    if (days->records == NULL)
        return;
    work_records_settle(days->records);
    if (days->unsaved == 0 && !mono_is_due(days->save_at, now))
        return;
    if (days->unsaved == 0) {
        days->save_at = mono_after(now.mono, SAVE_MS);
        days->unsaved = days->count;
        work_records_remove_before(days->records, wall_seconds(now.wall) / DAY_S - WORK_DAYS_KEPT);
    }
    if (days->unsaved > days->count)
        days->unsaved = days->count;
    for (size_t i = 0, workers = 0;
         i < SAVED_AT_ONCE && workers < WORK_SAVED_AT_ONCE && days->unsaved > 0; i++) {
        struct work_day *day = days->items[--days->unsaved];
        workers += day->count;
        save(days, day);
    }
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
    struct hash256 key = worker_key(payout, "");
    struct work_day *newest = map_find(days->by_payout, &key);
    list->count = 0;
    enum found found = days->records == NULL
                           ? FOUND_NO
                           : work_records_read(days->records, payout, day, part, list);
    if (found == FOUND_LATER || newest == NULL || newest->day != day || !newest->has_unsaved)
        return found;
    struct work_list unsaved = list_unsaved(newest, part);
    work_list_add(list, &unsaved);
    work_list_cut(list, part);
    work_list_clear(&unsaved);
    return FOUND_YES;
}

enum found work_days_next(const struct work_days *days, struct work_key *key)
{
    struct work_key next = {.day = INT64_MAX};
    if (days->records != NULL && !work_records_narrow(days->records, key, &next))
        return FOUND_LATER;
    for (size_t i = 0; i < days->count; i++) {
        const struct work_day *day = days->items[i];
        if (day->has_unsaved && day->day <= next.day)
            work_key_narrow(key, &(struct work_key){day->day, day->payout}, &next);
    }
    if (next.day == INT64_MAX)
        return FOUND_NO;
    *key = next;
    return FOUND_YES;
}
