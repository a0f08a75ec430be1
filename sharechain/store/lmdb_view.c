#include "sharechain/store/lmdb_view.h"

#include <errno.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <time.h>
#include "node/base/memory.h"
#include "node/base/thread.h"

#define CLOSE_WAIT_S  2
#define COMMIT_WAIT_S 2

// A commit, with the pages that were read of it.
struct published {
    struct lmdb_snapshot snapshot;
    struct lmdb_cache cache;
    struct lmdb_unreadable unreadable; // of the current read
    uint64_t sequence;                 // of the last put in the snapshot
};

enum log_state {
    LOG_NONE,       // no copy is in progress
    LOG_COMPLETE,   // the log has all commits since it was last emptied
    LOG_OVERFLOWED, // it exceeded its size and was dropped
};

// A thread that needs several mutexes takes them in the order turn_mutex, mutex, log_mutex.
struct lmdb_view {
    atomic_bool has_damaged_page, has_damaged_record;
    _Atomic uint64_t progress_us;
    _Atomic uint8_t lost_tables; // since the log began

    pthread_mutex_t turn_mutex; // held by the thread that gets `mutex` next
    pthread_mutex_t mutex;      // held during a read that may wait; protects the next two
    struct published for_threads;
    pthread_cond_t has_committed;

    // The event loop takes these two mutexes, so no thread holds them while it waits for the disk.
    pthread_mutex_t loop_mutex; // protects for_loop
    struct published for_loop;
    pthread_mutex_t log_mutex; // protects the members below
    enum log_state log_state;
    struct buffer log;
    uint64_t committed; // the sequence number of the last published put
    // The waiting puts that the copy still needs; waiting_next is nullptr after the last one.
    const struct store_entry *waiting_next;
    uint64_t waiting_until; // the sequence number of the last one; 0: there are none
    bool is_log_closed;
    bool is_closed;
};

struct lmdb_view *lmdb_view_new(void)
{
    struct lmdb_view *view = memory_new(1, sizeof *view);
    pthread_mutex_init(&view->turn_mutex, nullptr);
    pthread_mutex_init(&view->mutex, nullptr);
    pthread_mutex_init(&view->loop_mutex, nullptr);
    pthread_mutex_init(&view->log_mutex, nullptr);
    pthread_cond_init(&view->has_committed, nullptr);
    view->for_threads.snapshot.pages.fd = -1;
    return view;
}

static void free_view(struct lmdb_view *view)
{
    pthread_cond_destroy(&view->has_committed);
    pthread_mutex_destroy(&view->log_mutex);
    pthread_mutex_destroy(&view->loop_mutex);
    pthread_mutex_destroy(&view->mutex);
    pthread_mutex_destroy(&view->turn_mutex);
    lmdb_cache_clear(&view->for_threads.cache);
    lmdb_cache_clear(&view->for_loop.cache);
    free(view);
}

// pthread_mutex_timedlock takes the wall clock, and so does a condition by default.
static struct timespec after_seconds(time_t seconds)
{
    struct timespec until;
    clock_gettime(CLOCK_REALTIME, &until);
    until.tv_sec += seconds;
    return until;
}

bool lmdb_view_close(struct lmdb_view *view)
{
    const struct timespec until = after_seconds(CLOSE_WAIT_S);
    if (pthread_mutex_timedlock(&view->mutex, &until) != 0)
        return false;
    view->for_threads.snapshot.error = EBADF;
    pthread_mutex_unlock(&view->mutex);
    pthread_mutex_lock(&view->log_mutex);
    view->is_closed = true;
    bool has_copy = view->log_state != LOG_NONE;
    pthread_mutex_unlock(&view->log_mutex);
    if (!has_copy)
        free_view(view);
    return true;
}

// A mutex is not fair: a thread with many reads would take it again and again before the writer.
static void lock_in_turn(struct lmdb_view *view)
{
    pthread_mutex_lock(&view->turn_mutex);
    pthread_mutex_lock(&view->mutex);
    pthread_mutex_unlock(&view->turn_mutex);
}

// The event loop may be setting `next` of the last waiting put, so that one is not read.
static const struct store_entry *waiting_after(const struct lmdb_view *view,
                                               const struct store_entry *entry)
{
    return entry->sequence < view->waiting_until ? entry->next : nullptr;
}

// Appends a commit to the log of a copy. The copy then takes the waiting puts after this commit
// again, even if it already has some of them: replaying the commit may overwrite their newer
// values.
static void log_entries(struct lmdb_view *view, const struct store_entry *first,
                        const struct store_entry *last)
{
    pthread_mutex_lock(&view->log_mutex);
    view->committed = last->sequence;
    view->waiting_next = waiting_after(view, last);
    for (const struct store_entry *entry = first; view->log_state == LOG_COMPLETE;
         entry = entry->next) {
        const struct lmdb_item item = lmdb_item_of(entry);
        lmdb_change_encode(entry->table, entry->is_removal, &item, &view->log);
        if (view->log.failed) {
            view->log_state = LOG_OVERFLOWED;
            buffer_clear(&view->log);
        }
        if (entry == last)
            break;
    }
    pthread_mutex_unlock(&view->log_mutex);
}

static void replace(struct published *published, const struct lmdb_snapshot *snapshot,
                    const struct store_entry *newest)
{
    published->snapshot = *snapshot;
    published->snapshot.pages.cache = &published->cache;
    published->snapshot.pages.unreadable = &published->unreadable;
    lmdb_cache_reset(&published->cache);
    if (newest != nullptr)
        published->sequence = newest->sequence;
}

// The log grows under the same mutex as the snapshot changes. A copy that has read a record of this
// commit therefore finds the whole commit in the log.
void lmdb_view_publish(struct lmdb_view *view, const struct lmdb_snapshot *snapshot,
                       const struct store_entry *first, const struct store_entry *last)
{
    const struct store_entry *newest = first == nullptr ? nullptr : last;
    pthread_mutex_lock(&view->loop_mutex);
    replace(&view->for_loop, snapshot, newest);
    view->for_loop.snapshot.pages.must_not_wait = true;
    pthread_mutex_unlock(&view->loop_mutex);
    lock_in_turn(view);
    // A damaged page that a read has found in a replaced file must not cause a second rescue.
    if (view->for_threads.snapshot.pages.fd != snapshot->pages.fd)
        view->has_damaged_page = false;
    replace(&view->for_threads, snapshot, newest);
    view->lost_tables |= snapshot->lost_tables;
    if (first != nullptr) {
        log_entries(view, first, last);
        pthread_cond_broadcast(&view->has_committed);
    }
    pthread_mutex_unlock(&view->mutex);
}

static void write_item(const struct lmdb_item *item, struct buffer *out)
{
    write_u8(out, (uint8_t)item->key_size);
    write_u64(out, item->value_size);
    write_bytes(out, item->key, item->key_size);
    write_bytes(out, item->value, item->value_size);
}

bool lmdb_range_next(struct reader *entries, struct lmdb_item *item)
{
    if (entries->left == 0)
        return false;
    item->key_size = read_u8(entries);
    item->value_size = (size_t)read_u64(entries);
    item->key = read_view(entries, item->key_size);
    item->value = read_view(entries, item->value_size);
    return true;
}

void lmdb_change_encode(enum store_table table, bool is_removal, const struct lmdb_item *item,
                        struct buffer *out)
{
    write_u8(out, (uint8_t)table);
    write_u8(out, is_removal ? 1 : 0);
    write_item(item, out);
}

struct range_read {
    struct lmdb_view *view;
    const struct lmdb_snapshot *snapshot;
    struct lmdb_range *range;
    size_t count;
};

static bool read_record(void *context, struct lmdb_item *item)
{
    struct range_read *read = context;
    struct lmdb_range *range = read->range;
    // A record from the kernel's cache does not show that the disk responds.
    if (!read->snapshot->pages.must_not_wait)
        read->view->progress_us = thread_clock_us();
    enum lmdb_record record = lmdb_checksum_check(range->table, read->snapshot->is_sealed, item);
    if (record == LMDB_RECORD_DAMAGED) {
        read->view->has_damaged_record = true;
        range->damaged++;
    }
    range->visited++;
    if (record == LMDB_RECORD_DAMAGED || record == LMDB_RECORD_SEAL)
        return true;
    write_item(item, &range->entries);
    range->has_more = ++read->count == range->count_max ||
                      (range->bytes_max > 0 && range->entries.size >= range->bytes_max);
    return !range->has_more;
}

static int read_range(struct lmdb_view *view, const struct published *published,
                      struct lmdb_range *range)
{
    struct range_read read = {view, &published->snapshot, range, 0};
    const struct lmdb_walk walk = {.tree = range->table,
                                   .from = {range->first, range->first_size},
                                   .end = {range->end, range->end_size},
                                   .visitor = read_record,
                                   .context = &read,
                                   .skipped = range->skips_damage ? &range->skipped : nullptr};
    range->has_more = false;
    range->visited = range->damaged = range->skipped = 0;
    range->sequence = published->sequence;
    range->table_count = published->snapshot.trees[range->table].entries;
    return lmdb_tree_walk(&published->snapshot, &walk);
}

bool lmdb_view_read(struct lmdb_view *view, struct lmdb_range *range)
{
    lock_in_turn(view);
    view->for_threads.unreadable.count = 0;
    int result = read_range(view, &view->for_threads, range);
    if (result == LMDB_DAMAGED)
        view->has_damaged_page = true;
    pthread_mutex_unlock(&view->mutex);
    return (result == 0 || (result == LMDB_DAMAGED && range->skipped > 0)) &&
           !range->entries.failed;
}

// A damaged page is not noted here: the reader thread repeats every failed read, and notes it then.
bool lmdb_view_read_at_once(struct lmdb_view *view, struct lmdb_range *range)
{
    pthread_mutex_lock(&view->loop_mutex);
    int result = read_range(view, &view->for_loop, range);
    pthread_mutex_unlock(&view->loop_mutex);
    return result == 0 && !range->entries.failed;
}

uint64_t lmdb_view_progress_us(const struct lmdb_view *view)
{
    return view->progress_us;
}

bool lmdb_view_has_new_damage(const struct lmdb_view *view)
{
    return view->has_damaged_page || view->has_damaged_record;
}

bool lmdb_view_take_damaged_page(struct lmdb_view *view)
{
    return atomic_exchange(&view->has_damaged_page, false);
}

bool lmdb_view_take_damaged_record(struct lmdb_view *view)
{
    return atomic_exchange(&view->has_damaged_record, false);
}

bool lmdb_view_begin_log(struct lmdb_view *view, size_t size_max, const struct store_entry *first,
                         const struct store_entry *last)
{
    pthread_mutex_lock(&view->log_mutex);
    bool is_free = view->log_state == LOG_NONE;
    if (is_free) {
        view->log = buffer_init(size_max);
        view->lost_tables = 0;
        view->log_state = LOG_COMPLETE;
        view->waiting_until = first == nullptr ? 0 : last->sequence;
        // The writer thread publishes a commit before it counts its puts as done.
        while (first != nullptr && first->sequence <= view->committed)
            first = waiting_after(view, first);
        view->waiting_next = first;
    }
    pthread_mutex_unlock(&view->log_mutex);
    return is_free;
}

bool lmdb_view_restart_log(struct lmdb_view *view, uint64_t sequence)
{
    const struct timespec until = after_seconds(COMMIT_WAIT_S);
    pthread_mutex_lock(&view->mutex);
    while (view->for_threads.sequence < sequence &&
           pthread_cond_timedwait(&view->has_committed, &view->mutex, &until) != ETIMEDOUT)
        continue;
    bool is_committed = view->for_threads.sequence >= sequence;
    pthread_mutex_lock(&view->log_mutex);
    buffer_clear(&view->log);
    view->log_state = LOG_COMPLETE;
    pthread_mutex_unlock(&view->log_mutex);
    pthread_mutex_unlock(&view->mutex);
    return is_committed;
}

static enum lmdb_log take_log(struct lmdb_view *view, size_t fill_size, struct buffer *out)
{
    if (view->is_log_closed)
        return LMDB_LOG_CLOSED;
    if (view->log_state != LOG_COMPLETE)
        return LMDB_LOG_OVERFLOWED;
    write_bytes(out, view->log.data, view->log.size);
    buffer_clear(&view->log);
    while (view->waiting_next != nullptr && out->size < fill_size) {
        const struct store_entry *entry = view->waiting_next;
        const struct lmdb_item item = lmdb_item_of(entry);
        lmdb_change_encode(entry->table, entry->is_removal, &item, out);
        view->waiting_next = waiting_after(view, entry);
    }
    return view->waiting_next == nullptr ? LMDB_LOG_ALL : LMDB_LOG_MORE;
}

enum lmdb_log lmdb_view_take_log(struct lmdb_view *view, size_t fill_size, struct buffer *out)
{
    pthread_mutex_lock(&view->log_mutex);
    enum lmdb_log log = take_log(view, fill_size, out);
    pthread_mutex_unlock(&view->log_mutex);
    return log;
}

uint8_t lmdb_view_lost_tables(const struct lmdb_view *view)
{
    return view->lost_tables;
}

void lmdb_view_close_log(struct lmdb_view *view)
{
    pthread_mutex_lock(&view->log_mutex);
    view->is_log_closed = true;
    pthread_mutex_unlock(&view->log_mutex);
}

void lmdb_view_end_log(struct lmdb_view *view)
{
    pthread_mutex_lock(&view->log_mutex);
    buffer_clear(&view->log);
    view->log_state = LOG_NONE;
    bool is_closed = view->is_closed;
    pthread_mutex_unlock(&view->log_mutex);
    if (is_closed)
        free_view(view);
}
