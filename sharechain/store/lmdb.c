// The store in LMDB. store.h describes what its callers see; this file is the event loop's side. A
// read is *late* if it would have to wait for the disk: it returns FOUND_LATER, and the caller
// repeats it once the reader thread has fetched the data.
//
// Three threads work on a store, and a backup adds a fourth:
//
//   event loop     owns the index of the puts in memory (this file) and the results of late reads
//                  (lmdb_fetched.c). After the start it never waits for the disk, or for a mutex
//                  whose holder does, except in store_settle, store_reread and store_close.
//   writer thread  decides when to commit (lmdb_writer.c). It alone changes the file: commits,
//                  repair and compaction (lmdb_committer.c), through LMDB (lmdb_library.c).
//   reader thread  fetches the ranges of late reads (lmdb_reader.c).
//   a backup       reads ranges, a log of the commits made meanwhile, and the puts that the disk
//                  has not accepted (lmdb_copy.c).
//
// The threads share the writer's list of puts, the reader's queue of requests, and the view of the
// last commit (lmdb_view.c). All reads of the file go through lmdb_format.c, which checks each
// page, and lmdb_checksum.c, which checks each record. lmdb_damage.c applies both to the whole
// file. lmdb_snapshot.c finds the last commit.
//
// The way of a write: lmdb_add enters the put in the index and appends it to the writer's list. The
// writer thread commits it and publishes the commit in the view. A later call on the event loop
// takes it back from the writer, and keeps it as a recent put until 4 MB of newer ones follow.
//
// The way of a read: the index; then the results of late reads; then the file, if the kernel has
// its pages; otherwise a request to the reader thread, and FOUND_LATER.
//
// Invariants:
// - The index has the newest put of every key until that put is in the view. A key that the index
//   lacks therefore has its present value in the view.
// - When a put leaves the index, results of late reads that were fetched before its commit are
//   dropped. They would show the value that the put has replaced.
// - No put is added, and nothing is freed, during a walk, whose visitor borrows keys and values.
#include "node/base/private.h"
#include "sharechain/store/store.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include "node/base/memory.h"
#include "sharechain/store/copy.h"
#include "sharechain/store/lmdb_library.h"
#include "sharechain/store/lmdb_reader.h"
#include "sharechain/store/lmdb_writer.h"
#include "sharechain/store/sorted_map.h"

#define DELAY_MS        30000 // 2,880 commits a day, with two flushes each
#define RETRY_MS        1000
#define SLOW_MS         4000 // a stop or a copy does not wait for a commit that has taken longer
#define CLOSE_SETTLE_MS 5000
#define CLOSE_THREAD_MS 30000 // how long the stop waits for a thread on a slow disk
#define CLOSE_HANG_MS   500   // that wait if the disk is already known to hang
// Entries retired per call once they are on disk: more than one call adds, so that the list
// shrinks, and few enough that no call is slow after a long disk stall.
#define PRUNED_PER_CALL 16
// The latest puts stay in memory after they are on disk. Miners and new blocks need only these
// recent records, so they never wait for a read. A put larger than RECENT_BYTES_ONE does not stay.
#define RECENT_BYTES     (4u << 20)
#define RECENT_BYTES_ONE (64u << 10)
#define ENTRY_OVERHEAD   128 // memory of an entry besides key and value

struct store_lmdb {
    struct store base; // must be first: callers use struct store *
    struct lmdb_committer *committer;
    struct lmdb_writer *writer;
    struct lmdb_reader *reader;
    // The index of the puts in memory. It borrows those that the writer has not returned yet.
    struct sorted_map *puts[STORE_TABLES_COUNT];
    struct store_entry *recent_first, *recent_last; // owned here; on disk, oldest first
    uint64_t recent_bytes;
    unsigned walks; // store_each calls in progress
};

static struct store_lmdb *lmdb_of(struct store *store)
{
    return (struct store_lmdb *)store;
}

static const struct store_lmdb *const_lmdb_of(const struct store *store)
{
    return (const struct store_lmdb *)store;
}

static bool is_newest(const struct store_lmdb *lmdb, const struct store_entry *entry)
{
    return sorted_map_find(lmdb->puts[entry->table], entry->bytes, entry->key_size) == entry;
}

// Frees a put that is on disk. A put that a newer one has replaced is not in the index any more.
static void leave_to_file(struct store_lmdb *lmdb, struct store_entry *entry)
{
    if (is_newest(lmdb, entry)) {
        sorted_map_remove(lmdb->puts[entry->table], entry->bytes, entry->key_size);
        lmdb_reader_forget(lmdb->reader, entry);
    }
    free(entry);
}

static struct store_entry *take_oldest_recent(struct store_lmdb *lmdb)
{
    struct store_entry *entry = lmdb->recent_first;
    assert(entry != nullptr);
    lmdb->recent_first = entry->next;
    lmdb->recent_bytes -= store_entry_size(entry) + ENTRY_OVERHEAD;
    return entry;
}

// Takes a put that is on disk, and keeps it as a recent one if it is small and still the newest.
static void retire(struct store_lmdb *lmdb, struct store_entry *entry)
{
    if (store_entry_size(entry) > RECENT_BYTES_ONE || !is_newest(lmdb, entry)) {
        leave_to_file(lmdb, entry);
        return;
    }
    entry->next = nullptr;
    *(lmdb->recent_first == nullptr ? &lmdb->recent_first : &lmdb->recent_last->next) = entry;
    lmdb->recent_last = entry;
    lmdb->recent_bytes += store_entry_size(entry) + ENTRY_OVERHEAD;
    while (lmdb->recent_bytes > RECENT_BYTES)
        leave_to_file(lmdb, take_oldest_recent(lmdb));
}

// Takes what the two threads have finished. That frees puts and fetched ranges, so it must wait
// while a walk borrows them.
static void prune(struct store_lmdb *lmdb)
{
    if (lmdb->walks > 0)
        return;
    lmdb_reader_collect(lmdb->reader);
    for (unsigned i = 0; i < PRUNED_PER_CALL; i++) {
        struct store_entry *entry = lmdb_writer_take_done(lmdb->writer);
        if (entry == nullptr)
            return;
        retire(lmdb, entry);
    }
}

static uint64_t lmdb_add(struct store *store, struct store_entry *entry)
{
    struct store_lmdb *lmdb = lmdb_of(store);
    assert(lmdb->walks == 0);
    prune(lmdb);
    sorted_map_set(lmdb->puts[entry->table], entry->bytes, entry->key_size, entry);
    return lmdb_writer_add(lmdb->writer, entry);
}

// Without this, the writer thread would learn of damage only at its next commit.
static void pass_on_damage(struct store_lmdb *lmdb)
{
    if (lmdb_view_has_new_damage(lmdb_committer_view(lmdb->committer)))
        lmdb_writer_look_for_chores(lmdb->writer);
}

static enum found lmdb_get(struct store *store, enum store_table table, const void *key,
                           size_t key_size, struct buffer *out)
{
    struct store_lmdb *lmdb = lmdb_of(store);
    prune(lmdb);
    const struct store_entry *entry = sorted_map_find(lmdb->puts[table], key, key_size);
    if (entry == nullptr) {
        enum found found = lmdb_reader_get(lmdb->reader, table, key, key_size, out);
        pass_on_damage(lmdb);
        return found;
    }
    if (entry->is_removal)
        return FOUND_NO;
    write_bytes(out, store_entry_value(entry), entry->value_size);
    return FOUND_YES;
}

// A walk merges two sorted sequences: the puts in memory and the records of the file.
struct merge {
    const struct store_range *range;
    const struct sorted_node *put; // the next one; nullptr: the table has no more
    struct lmdb_cursor file;
    enum found in_file; // FOUND_YES: the cursor has the next entry of the file
};

// nullptr if the range has no more puts.
static const struct store_entry *next_put(const struct merge *merge)
{
    if (merge->put == nullptr)
        return nullptr;
    const struct store_entry *entry = sorted_node_item(merge->put);
    return lmdb_cursor_ends_before(&merge->file, entry->bytes, entry->key_size) ? nullptr : entry;
}

// Visits the next key. A put hides the file's older value of the same key. Returns false at the end
// of the walk.
static bool merge_step(struct merge *merge)
{
    const struct store_range *range = merge->range;
    const struct store_entry *put = next_put(merge);
    struct lmdb_item item = merge->file.item;
    // The walk must stop at a part of the file that is not fetched yet, because that part may have
    // keys before the next put.
    if (merge->in_file == FOUND_LATER || (put == nullptr && merge->in_file == FOUND_NO))
        return false;
    int order = put == nullptr ? 1 : -1; // negative: the put is first
    if (put != nullptr && merge->in_file == FOUND_YES)
        order = sorted_map_compare(put->bytes, put->key_size, item.key, item.key_size);
    if (order <= 0) {
        item = lmdb_item_of(put);
        merge->put = sorted_node_next(merge->put);
    }
    if ((order > 0 || !put->is_removal) &&
        !range->visitor(range->context, item.key, item.key_size, item.value, item.value_size))
        return false;
    if (order >= 0)
        merge->in_file = lmdb_cursor_next(&merge->file);
    return true;
}

static enum found lmdb_each(struct store *store, const struct store_range *range)
{
    struct store_lmdb *lmdb = lmdb_of(store);
    struct merge merge = {.range = range};
    prune(lmdb);
    lmdb->walks++;
    merge.put = sorted_map_seek(lmdb->puts[range->table], range->from, range->from_size);
    lmdb_cursor_init(&merge.file, lmdb->reader, range);
    merge.in_file = lmdb_cursor_next(&merge.file);
    while (merge_step(&merge))
        continue;
    lmdb_cursor_clear(&merge.file);
    lmdb->walks--;
    pass_on_damage(lmdb);
    return merge.in_file == FOUND_LATER ? FOUND_LATER : FOUND_YES;
}

static void lmdb_end_start(struct store *store)
{
    lmdb_reader_end_start(lmdb_of(store)->reader);
}

static enum store_reading lmdb_reading(const struct store *store)
{
    return lmdb_reader_state(const_lmdb_of(store)->reader);
}

static uint64_t lmdb_durable(const struct store *store)
{
    return lmdb_writer_durable(const_lmdb_of(store)->writer);
}

static enum store_health lmdb_health(const struct store *store)
{
    int trouble = lmdb_writer_trouble(const_lmdb_of(store)->writer, STORE_HANG_MS);
    if (trouble == 0)
        return STORE_HEALTHY;
    return lmdb_result_is_full(trouble) ? STORE_DISK_FULL : STORE_DISK_ERROR;
}

static void describe_trouble(const struct store_lmdb *lmdb, unsigned limit_ms, struct error *error)
{
    int trouble = lmdb_writer_trouble(lmdb->writer, limit_ms);
    const struct error marked = private_value("%s", lmdb_committer_directory(lmdb->committer));
    const char *folder = marked.text;
    if (trouble == 0)
        error_clear(error);
    else if (lmdb_result_is_full(trouble))
        lmdb_committer_describe_full(lmdb->committer, trouble, error);
    else if (trouble == ETIMEDOUT && lmdb_committer_rescue_bytes(lmdb->committer) > 0)
        error_set(error, "the store in %s is damaged and is being repaired", folder);
    else if (lmdb_result_is_damage(trouble))
        error_set(error,
                  "the store in %s is damaged beyond repair: stop the node, move that directory "
                  "away and start again",
                  folder);
    else if (trouble == EROFS)
        error_set(error,
                  "the disk of %s has turned read-only: make a backup, restart the machine, and "
                  "check the disk",
                  folder);
    else if (trouble == ETIMEDOUT)
        error_set(error, "the disk of %s does not respond: check the disk or network mount",
                  folder);
    else
        error_set(error, "cannot write to %s (%s): check the disk and the directory's permissions",
                  folder, lmdb_result_text(trouble));
    if (trouble != 0)
        error_append(error, "; %llu bytes wait in memory",
                     (unsigned long long)lmdb_writer_pending_bytes(lmdb->writer));
}

static void lmdb_describe_health(const struct store *store, struct error *error)
{
    describe_trouble(const_lmdb_of(store), STORE_HANG_MS, error);
}

static uint64_t lmdb_pending_bytes(const struct store *store)
{
    return lmdb_writer_pending_bytes(const_lmdb_of(store)->writer);
}

static bool lmdb_is_nearly_full(const struct store *store)
{
    return lmdb_committer_is_nearly_full(const_lmdb_of(store)->committer);
}

static bool lmdb_next_commit(struct store *store, struct store_commit *commit)
{
    return lmdb_writer_next_commit(lmdb_of(store)->writer, commit);
}

static bool lmdb_has_damage(struct store *store)
{
    return lmdb_committer_has_damage(lmdb_of(store)->committer);
}

static bool lmdb_next_notice(struct store *store, struct store_notice *notice)
{
    return lmdb_committer_next_notice(lmdb_of(store)->committer, notice);
}

static uint64_t lmdb_flush(struct store *store)
{
    return lmdb_writer_flush(lmdb_of(store)->writer);
}

static bool lmdb_settle(struct store *store, unsigned timeout_ms)
{
    struct store_lmdb *lmdb = lmdb_of(store);
    assert(lmdb->walks == 0); // a visitor must not stop the event loop in the middle of a walk
    return lmdb_writer_settle(lmdb->writer, timeout_ms);
}

// If a thread hangs in the disk, the memory is leaked on purpose: the thread uses it when it wakes.
static void free_lmdb(struct store_lmdb *lmdb)
{
    bool hangs =
        (lmdb->writer != nullptr && lmdb_writer_trouble(lmdb->writer, SLOW_MS) == ETIMEDOUT) ||
        (lmdb->reader != nullptr && lmdb_reader_state(lmdb->reader) == STORE_SILENT);
    unsigned wait_ms = hangs ? CLOSE_HANG_MS : CLOSE_THREAD_MS;
    lmdb_view_close_log(lmdb_committer_view(lmdb->committer));
    bool has_read = lmdb_reader_stop(lmdb->reader, wait_ms);
    if (!lmdb_writer_stop(lmdb->writer, wait_ms) || !has_read)
        return;
    while (lmdb->recent_first != nullptr)
        free(take_oldest_recent(lmdb));
    for (size_t i = 0; i < STORE_TABLES_COUNT; i++)
        sorted_map_free(lmdb->puts[i]);
    lmdb_committer_close(lmdb->committer);
    free(lmdb);
}

static bool lmdb_close(struct store *store, struct error *error)
{
    bool is_settled = lmdb_settle(store, CLOSE_SETTLE_MS);
    describe_trouble(lmdb_of(store), SLOW_MS, error);
    free_lmdb(lmdb_of(store));
    return is_settled;
}

// A held, slow or failing store does not commit soon, so its copy does not wait for the puts.
static struct store_copy *lmdb_copy(struct store *store)
{
    const struct store_entry *last, *first = lmdb_writer_waiting(lmdb_of(store)->writer, &last);
    bool can_commit = !store->is_held && lmdb_writer_trouble(lmdb_of(store)->writer, SLOW_MS) == 0;
    return store_copy_of_view(lmdb_committer_view(lmdb_of(store)->committer),
                              can_commit ? lmdb_flush(store) : 0, first, last);
}

static bool lmdb_hold(struct store *store, bool is_held)
{
    return lmdb_writer_hold(lmdb_of(store)->writer, is_held);
}

static bool lmdb_reread(struct store *store)
{
    return lmdb_committer_reread(lmdb_of(store)->committer);
}

int store_lmdb_lock(const struct store *store)
{
    return lmdb_committer_lock(const_lmdb_of(store)->committer);
}

static const struct store_kind lmdb_kind = {
    .add = lmdb_add,
    .get = lmdb_get,
    .each = lmdb_each,
    .end_start = lmdb_end_start,
    .reading = lmdb_reading,
    .durable = lmdb_durable,
    .health = lmdb_health,
    .describe_health = lmdb_describe_health,
    .pending_bytes = lmdb_pending_bytes,
    .is_nearly_full = lmdb_is_nearly_full,
    .next_commit = lmdb_next_commit,
    .has_damage = lmdb_has_damage,
    .next_notice = lmdb_next_notice,
    .flush = lmdb_flush,
    .settle = lmdb_settle,
    .close = lmdb_close,
    .copy = lmdb_copy,
    .hold = lmdb_hold,
    .reread = lmdb_reread,
};

struct store *store_lmdb_open(const struct store_lmdb_options *options, struct error *error)
{
    struct lmdb_committer *committer = lmdb_committer_open(options, error);
    if (committer == nullptr)
        return nullptr;
    struct store_lmdb *lmdb = memory_new(1, sizeof *lmdb);
    lmdb->base.kind = &lmdb_kind;
    lmdb->committer = committer;
    for (size_t i = 0; i < STORE_TABLES_COUNT; i++)
        lmdb->puts[i] = sorted_map_new();
    lmdb->writer = lmdb_writer_start(&(struct lmdb_writer_options){
        .committer = committer,
        .delay_ms = options->delay_ms > 0 ? options->delay_ms : DELAY_MS,
        .retry_ms = options->retry_ms > 0 ? options->retry_ms : RETRY_MS,
        .wake = options->wake,
        .context = options->context,
    });
    lmdb->reader = lmdb_reader_start(&(struct lmdb_reader_options){
        .view = lmdb_committer_view(committer),
        .silent_ms = options->silent_ms > 0 ? options->silent_ms : STORE_SILENT_MS,
        .wake = options->wake,
        .context = options->context,
    });
    if (lmdb->writer != nullptr && options->lock != 0)
        (void)store_hold(&lmdb->base, true);
    if (lmdb->writer != nullptr && lmdb->reader != nullptr)
        return &lmdb->base;
    error_set(
        error,
        "cannot start the threads of %s: the system's limit on processes or memory is reached",
        options->path);
    free_lmdb(lmdb);
    return nullptr;
}
