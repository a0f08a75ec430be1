// The real LMDB store on the virtual clock. Its writer thread is held except within commit(), which
// waits for it, so that it cannot change the order of events. The linker sends the calls of
// store_lmdb_open here.
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include "node/base/memory.h"
#include "sharechain/store/store.h"
#include "tests/world/io/internal.h"

// As in the real store
#define DELAY_MS 30000
#define HANG_MS  4000

#define COMMIT_MS    5
#define REAL_WAIT_MS 120000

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
    uint64_t refused;
    int64_t hangs_since_ms; // WORLD_NEVER: no commit hangs
};

static LIST_HEAD(, disk) disks;

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
struct store *__real_store_lmdb_open(const struct store_lmdb_options *options, char *error,
                                     size_t error_capacity);
struct store *__wrap_store_lmdb_open(const struct store_lmdb_options *options, char *error,
                                     size_t error_capacity);
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

static struct disk *disk_of(const struct store *store)
{
    return (struct disk *)(uintptr_t)store->kind;
}

static void rest(struct disk *disk)
{
    while (!disk->real->hold(disk->store, true))
        disk->real->settle(disk->store, REAL_WAIT_MS);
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
    disk->real->hold(disk->store, false);
    disk->real->settle(disk->store, REAL_WAIT_MS);
    rest(disk);
    disk->durable = disk->real->durable(disk->store);
    assert(disk->durable == disk->sequence);
    disk->hangs_since_ms = WORLD_NEVER;
    net_timer_stop(disk->timer);
    if (disk->options.wake != NULL)
        disk->options.wake(disk->options.context);
    return true;
}

static void on_commit_due(void *context, struct now now)
{
    (void)now;
    commit(context);
}

static uint64_t disk_add(struct store *store, struct store_entry *entry)
{
    struct disk *disk = disk_of(store);
    store_put(disk->recent, entry->table, entry->bytes, entry->key_size, "", 0);
    timer_hasten(disk->timer, DELAY_MS);
    disk->sequence = disk->real->add(store, entry);
    return disk->sequence;
}

static bool disk_get(struct store *store, enum store_table table, const void *key, size_t key_size,
                     struct buffer *out)
{
    struct disk *disk = disk_of(store);
    if (!disk->loop->is_disk_held || store_get(disk->recent, table, key, key_size, out))
        return disk->real->get(store, table, key, key_size, out);
    disk->refused++;
    return false;
}

static bool disk_each(struct store *store, const struct store_range *range)
{
    struct disk *disk = disk_of(store);
    if (!disk->loop->is_disk_held)
        return disk->real->each(store, range);
    disk->refused++;
    return false;
}

static uint64_t disk_reads_refused(const struct store *store)
{
    return disk_of(store)->refused + disk_of(store)->real->reads_refused(store);
}

static enum store_health disk_health(const struct store *store)
{
    return the_world->elapsed_ms - HANG_MS > disk_of(store)->hangs_since_ms ? STORE_DISK_ERROR
                                                                            : STORE_HEALTHY;
}

static void disk_describe_health(const struct store *store, char *out, size_t capacity)
{
    snprintf(out, capacity, "%s",
             disk_health(store) == STORE_HEALTHY ? "" : "the disk does not respond");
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
    if (disk->durable < disk->sequence)
        timer_hasten(disk->timer, COMMIT_MS);
    return disk->sequence;
}

static bool disk_settle(struct store *store, unsigned timeout_ms)
{
    (void)timeout_ms;
    return commit(disk_of(store)) || store->is_held;
}

static bool disk_hold(struct store *store, bool is_held)
{
    if (!is_held)
        disk_flush(store);
    return !is_held || disk_of(store)->hangs_since_ms == WORLD_NEVER;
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
static bool disk_close(struct store *store, char *reason, size_t capacity)
{
    struct disk *disk = disk_of(store);
    bool is_settled = disk_settle(store, 0);
    store->kind = disk->real;
    store_close(store);
    snprintf(reason, capacity, "%s", is_settled ? "" : "the disk does not respond");
    store_close(disk->recent);
    net_timer_free(disk->timer);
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
    }
}

static void take_over(struct store_kind *kind)
{
    kind->add = disk_add;
    kind->get = disk_get;
    kind->each = disk_each;
    kind->close = disk_close;
    kind->limit_reads = NULL; // its limits are in real time
    kind->reads_refused = disk_reads_refused;
    kind->health = disk_health;
    kind->describe_health = disk_describe_health;
    kind->next_commit = disk_next_commit;
    kind->flush = disk_flush;
    kind->settle = disk_settle;
    kind->copy = disk_copy;
    kind->hold = disk_hold;
}

// A store that a test or a command opens for itself stays as it is.
struct store *__wrap_store_lmdb_open(const struct store_lmdb_options *options, char *error,
                                     size_t error_capacity)
{
    struct net_loop *loop = the_world->starting;
    if (loop == NULL)
        return __real_store_lmdb_open(options, error, error_capacity);
    struct store_lmdb_options without_wake = *options;
    without_wake.wake = NULL;
    struct store *store = __real_store_lmdb_open(&without_wake, error, error_capacity);
    if (store == NULL)
        return NULL;
    struct disk *disk = memory_new(1, sizeof(*disk));
    *disk = (struct disk){.kind = *store->kind,
                          .real = store->kind,
                          .store = store,
                          .options = *options,
                          .loop = loop,
                          .timer = net_timer_new(loop, on_commit_due, disk),
                          .recent = store_memory_new(),
                          .hangs_since_ms = WORLD_NEVER};
    LIST_INSERT_HEAD(&disks, disk, link);
    rest(disk);
    disk->sequence = disk->durable = disk->real->durable(store);
    take_over(&disk->kind);
    store->kind = &disk->kind;
    return store;
}
