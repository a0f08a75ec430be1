// The real LMDB store on the virtual clock. Its writer thread is held except within commit(), which
// waits for it, so that it cannot change the order of events. The linker sends the calls of
// store_lmdb_open here.
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "sharechain/store/store.h"
#include "tests/support/store_memory.h"
#include "tests/world/io/internal.h"
#include "tests/world/shoal.h"

// As in the real store
#define DELAY_MS 30000

#define FULL_RETRY_MS 1000
#define COMMIT_MS     5
#define READ_MS_MAX   20
#define FETCHED_MS    10000 // the real store keeps them for longer
#define REAL_WAIT_MS  120000
#define UNUSED_KEY    "world"

struct disk {
    struct store_kind kind; // first: the store points to it
    const struct store_kind *real;
    LIST_ENTRY(disk) link;
    struct store *store;
    struct store_lmdb_options options;
    struct net_loop *loop;
    struct net_timer *timer;
    struct store *recent; // the keys of this process's puts, which are read from memory
    uint64_t sequence, durable;
    int64_t hangs_since_ms; // WORLD_NEVER: no commit hangs
    int64_t synced_ms;      // end of a commit on a slow disk; 0: none is under way
    bool is_full;           // the last commit found no room
    bool needs_repair;      // a read has met a damaged page
    struct net_timer *read_timer;
    int64_t waits_since_ms; // WORLD_NEVER: no read waits
    uint64_t answers;       // each is for all reads that waited
    uint64_t random;        // 0: only a held disk is late
    struct store *fetched;  // the keys that were late
    unsigned since_late;    // reads, during the start
};

static LIST_HEAD(, disk) disks;

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
struct store *__real_store_lmdb_open(const struct store_lmdb_options *options, struct error *error);
struct store *__wrap_store_lmdb_open(const struct store_lmdb_options *options, struct error *error);
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

static struct disk *disk_of(const struct store *store)
{
    return (struct disk *)(uintptr_t)store->kind;
}

static void wake(struct disk *disk)
{
    if (disk->options.wake != nullptr && !disk->loop->is_dead)
        disk->options.wake(disk->options.context);
}

static void hold_disk(struct disk *disk)
{
    while (!disk->real->hold(disk->store, true))
        disk->real->settle(disk->store, REAL_WAIT_MS);
}

// Begins or continues the commit of a slow disk. Its duration follows from the number of its last
// put, which leaves the world's random numbers alone.
static bool is_syncing(struct disk *disk)
{
    int64_t most_ms = 2 * disk->loop->host->sync_ms_max, now_ms = the_world->elapsed_ms;
    if (most_ms > 0 && disk->synced_ms == 0) {
        disk->synced_ms = now_ms + 1 + (int64_t)(disk->sequence * 7919 % (uint64_t)most_ms);
        disk->hangs_since_ms = now_ms;
        disk->loop->host->slow_commits++;
    }
    if (disk->synced_ms <= now_ms) {
        disk->synced_ms = 0;
        return false;
    }
    timer_start_in(disk->timer, disk->synced_ms - now_ms);
    return true;
}

// True if all puts are on the disk afterwards.
static bool commit(struct disk *disk)
{
    if (disk->durable == disk->sequence)
        return true;
    if (disk->store->is_held || disk->loop->is_dead)
        return false;
    if (disk->loop->is_disk_held) {
        if (disk->hangs_since_ms == WORLD_NEVER)
            disk->hangs_since_ms = the_world->elapsed_ms;
        return false;
    }
    bool was_full = disk->is_full;
    disk->is_full = disk->loop->host->is_disk_full;
    if (disk->is_full) {
        timer_start_in(disk->timer, FULL_RETRY_MS);
        if (!was_full)
            wake(disk);
        return false;
    }
    if (disk->store->has_started && is_syncing(disk))
        return false;
    disk->real->hold(disk->store, false);
    disk->real->settle(disk->store, REAL_WAIT_MS);
    hold_disk(disk);
    disk->durable = disk->real->durable(disk->store);
    assert(disk->durable == disk->sequence);
    disk->hangs_since_ms = WORLD_NEVER;
    net_timer_stop(disk->timer);
    wake(disk);
    return true;
}

static void on_commit_due(void *context, struct now)
{
    struct disk *disk = context;
    // The held writer thread does no chores, but each commit begins with the repair.
    if (disk->needs_repair)
        store_remove(disk->store, STORE_META, UNUSED_KEY, strlen(UNUSED_KEY));
    disk->needs_repair = false;
    commit(disk);
}

// The real reader always waits, so only damage makes its answer late.
static enum found note_damage(struct disk *disk, enum found found)
{
    disk->needs_repair |= found == FOUND_LATER;
    if (found == FOUND_LATER)
        timer_hasten(disk->timer, COMMIT_MS);
    return found;
}

static uint64_t disk_add(struct store *store, struct store_entry *entry)
{
    struct disk *disk = disk_of(store);
    store_put(disk->recent, entry->table, entry->bytes, entry->key_size, "", 0);
    timer_hasten(disk->timer, DELAY_MS);
    disk->loop->host->puts++;
    disk->sequence = disk->real->add(store, entry);
    return disk->sequence;
}

// Each disk has its own xorshift64, so that late reads leave the world's random numbers alone.
static unsigned draw(struct disk *disk, unsigned count)
{
    disk->random ^= disk->random << 13;
    disk->random ^= disk->random >> 7;
    disk->random ^= disk->random << 17;
    return (unsigned)((disk->random >> 24) % count);
}

static void on_answer_due(void *context, struct now)
{
    struct disk *disk = context;
    if (disk->loop->is_disk_held)
        return;
    disk->answers++;
    disk->waits_since_ms = WORLD_NEVER;
    wake(disk);
}

static void wait_for_answer(struct disk *disk)
{
    if (disk->waits_since_ms != WORLD_NEVER)
        return;
    disk->waits_since_ms = the_world->elapsed_ms;
    timer_start_in(disk->read_timer, 1 + (disk->random == 0 ? 0 : draw(disk, READ_MS_MAX)));
}

// Decides about the read of one key, which is late once in `odds` times. As in the real store, a
// key that was late stays readable while reads of it follow each other.
static bool is_late(struct disk *disk, enum store_table table, struct bytes_view key, unsigned odds)
{
    struct fetched {
        uint64_t answer; // with which it arrives
        int64_t used_ms;
    } fetched;
    if (disk->random == 0)
        return false;
    if (!disk->store->has_started) { // the store repeats a read only a few times without progress
        bool is_due = ++disk->since_late > 2 && draw(disk, odds) == 0;
        disk->since_late = is_due ? 0 : disk->since_late;
        return is_due;
    }
    uint8_t name[STORE_KEY_SIZE_MAX] = {}; // behind a zero, to be neither empty nor the schema's
    size_t size = key.size < sizeof(name) ? key.size + 1 : sizeof(name);
    if (key.size > 0)
        memcpy(name + 1, key.data, size - 1);
    struct buffer value = buffer_init_fixed((uint8_t *)&fetched, sizeof(fetched));
    if (store_get(disk->fetched, table, name, size, &value) != FOUND_YES ||
        the_world->elapsed_ms - fetched.used_ms > FETCHED_MS) {
        if (draw(disk, odds) != 0)
            return false;
        fetched.answer = disk->answers + 1;
        wait_for_answer(disk);
    }
    fetched.used_ms = the_world->elapsed_ms;
    store_put(disk->fetched, table, name, size, &fetched, sizeof(fetched));
    return fetched.answer > disk->answers;
}

static bool is_late_at_first(struct disk *disk, enum store_table table, struct bytes_view key,
                             unsigned odds)
{
    return is_late(disk, table, key, disk->loop->host->late_seed == SHOAL_ALL_LATE ? 1 : odds);
}

static enum found disk_get(struct store *store, enum store_table table, const void *key,
                           size_t key_size, struct buffer *out)
{
    struct disk *disk = disk_of(store);
    if (disk->loop->is_disk_held &&
        store_get(disk->recent, table, key, key_size, out) != FOUND_YES) {
        wait_for_answer(disk);
        return FOUND_LATER;
    }
    if (!disk->loop->is_disk_held &&
        is_late_at_first(disk, table, (struct bytes_view){key, key_size}, 2))
        return FOUND_LATER;
    return note_damage(disk, disk->real->get(store, table, key, key_size, out));
}

struct late_walk {
    struct disk *disk;
    const struct store_range *range;
    unsigned count;
    bool is_late;
};

// The odds fall with each entry, so a long walk needs only a few attempts.
static bool visit_unless_late(void *context, const void *key, size_t key_size, const void *value,
                              size_t value_size)
{
    struct late_walk *walk = context;
    const struct store_range *range = walk->range;
    walk->count++;
    walk->is_late = is_late(walk->disk, range->table, (struct bytes_view){key, key_size},
                            2 + walk->count * walk->count);
    return !walk->is_late && range->visitor(range->context, key, key_size, value, value_size);
}

static enum found disk_each(struct store *store, const struct store_range *range)
{
    struct disk *disk = disk_of(store);
    if (disk->loop->is_disk_held) {
        wait_for_answer(disk);
        return FOUND_LATER;
    }
    if (is_late_at_first(disk, range->table, (struct bytes_view){range->from, range->from_size}, 3))
        return FOUND_LATER;
    struct late_walk walk = {.disk = disk, .range = range};
    struct store_range watched = *range;
    watched.visitor = visit_unless_late;
    watched.context = &walk;
    enum found found = note_damage(disk, disk->real->each(store, &watched));
    return walk.is_late ? FOUND_LATER : found;
}

static enum store_reading disk_reading(const struct store *store)
{
    int64_t since_ms = disk_of(store)->waits_since_ms;
    if (since_ms == WORLD_NEVER)
        return STORE_IDLE;
    return the_world->elapsed_ms - since_ms >= STORE_SILENT_MS ? STORE_SILENT : STORE_WAITING;
}

static enum store_health disk_health(const struct store *store)
{
    if (disk_of(store)->is_full)
        return STORE_DISK_FULL;
    return the_world->elapsed_ms - STORE_HANG_MS > disk_of(store)->hangs_since_ms ? STORE_DISK_ERROR
                                                                                  : STORE_HEALTHY;
}

static const char *trouble_of(const struct disk *disk)
{
    return disk->is_full ? "the disk is full" : "the disk does not respond";
}

static void disk_describe_health(const struct store *store, struct error *error)
{
    error_set(error, "%s", disk_health(store) == STORE_HEALTHY ? "" : trouble_of(disk_of(store)));
}

static bool disk_next_commit(struct store *store, struct store_commit *next)
{
    if (!disk_of(store)->real->next_commit(store, next))
        return false;
    next->duration_us = COMMIT_MS * UINT64_C(1000);
    return true;
}

static uint64_t disk_flush(struct store *store)
{
    struct disk *disk = disk_of(store);
    if (disk->durable < disk->sequence && !disk->is_full)
        timer_hasten(disk->timer, COMMIT_MS);
    return disk->sequence;
}

static bool disk_settle(struct store *store, unsigned)
{
    if (store->is_held)
        disk_of(store)->loop->has_disk_chore = false;
    return commit(disk_of(store)) || store->is_held;
}

static bool disk_hold(struct store *store, bool is_held)
{
    if (!is_held)
        disk_flush(store);
    const struct disk *disk = disk_of(store);
    return !is_held || (disk->hangs_since_ms == WORLD_NEVER && !disk->loop->has_disk_chore);
}

static struct store_copy *disk_copy(struct store *store)
{
    bool was_held = store->is_held;
    store->is_held = !commit(disk_of(store)); // otherwise the copy would wait for the commit
    struct store_copy *copy = disk_of(store)->real->copy(store);
    store->is_held = was_held;
    return copy;
}

// The real store is held, so it discards what was not committed.
static bool disk_close(struct store *store, struct error *error)
{
    struct disk *disk = disk_of(store);
    bool is_settled = disk_settle(store, 0);
    store->kind = disk->real;
    store_close(store);
    error_set(error, "%s", is_settled ? "" : trouble_of(disk));
    store_close(disk->recent);
    store_close(disk->fetched);
    net_timer_free(disk->timer);
    net_timer_free(disk->read_timer);
    LIST_REMOVE(disk, link);
    free(disk);
    return is_settled;
}

void disks_resume(struct net_loop *loop)
{
    struct disk *disk;
    LIST_FOREACH(disk, &disks, link) {
        if (disk->loop == loop && disk->hangs_since_ms != WORLD_NEVER)
            timer_hasten(disk->timer, COMMIT_MS);
        if (disk->loop == loop && disk->waits_since_ms != WORLD_NEVER)
            timer_hasten(disk->read_timer, 0);
    }
}

static void take_over(struct store_kind *kind)
{
    kind->add = disk_add;
    kind->get = disk_get;
    kind->each = disk_each;
    kind->close = disk_close;
    kind->end_start = nullptr; // the real reader always waits, so it cannot change the order
    kind->reading = disk_reading;
    kind->health = disk_health;
    kind->describe_health = disk_describe_health;
    kind->next_commit = disk_next_commit;
    kind->flush = disk_flush;
    kind->settle = disk_settle;
    kind->copy = disk_copy;
    kind->hold = disk_hold;
}

// A store that a test or a command opens for itself stays as it is.
struct store *__wrap_store_lmdb_open(const struct store_lmdb_options *options, struct error *error)
{
    struct net_loop *loop = the_world->starting;
    if (loop == nullptr)
        return __real_store_lmdb_open(options, error);
    struct store_lmdb_options without_wake = *options;
    without_wake.wake = nullptr;
    struct store *store = __real_store_lmdb_open(&without_wake, error);
    if (store == nullptr)
        return nullptr;
    struct disk *disk = memory_new(1, sizeof(*disk));
    *disk = (struct disk){.kind = *store->kind,
                          .real = store->kind,
                          .store = store,
                          .options = *options,
                          .loop = loop,
                          .timer = net_timer_new(loop, on_commit_due, disk),
                          .recent = store_memory_new(),
                          .hangs_since_ms = WORLD_NEVER,
                          .read_timer = net_timer_new(loop, on_answer_due, disk),
                          .waits_since_ms = WORLD_NEVER,
                          .random = loop->host->late_seed * UINT64_C(0x9e3779b97f4a7c15),
                          .fetched = store_memory_new()};
    LIST_INSERT_HEAD(&disks, disk, link);
    hold_disk(disk);
    disk->sequence = disk->durable = disk->real->durable(store);
    take_over(&disk->kind);
    store->kind = &disk->kind;
    return store;
}
