#include "sharechain/store/lmdb_file.h"

#include <errno.h>
#include <inttypes.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "node/base/thread.h"
#include "sharechain/store/lmdb_disk.h"
#include "sharechain/store/lmdb_snapshot.h"

#define CLOSE_WAIT_S  2
#define COMMIT_WAIT_S 2

// The last commit, as a reader sees it. LMDB reuses the pages that a commit replaced from the next
// but one on, so the writer renews the view in between.
struct lmdb_view {
    struct lmdb_snapshot snapshot;
    struct lmdb_cache cache;
    uint64_t committed; // sequence number of the last put in the snapshot
};

struct lmdb_file {
    struct lmdb_disk disk; // used by the writer only
    // Set by the reader, taken by the writer.
    atomic_bool has_found_broken, has_found_damaged_record;
    _Atomic uint64_t rescue_bytes;
    atomic_bool is_nearly_full;
    _Atomic uint64_t progress_us;
    // Held during a read that may wait, and by the writer after each commit. Protects the next two.
    pthread_mutex_t mutex;
    struct lmdb_view view;
    pthread_cond_t has_committed;
    pthread_mutex_t turn_mutex; // held by the thread that gets `mutex` next
    // The event loop takes the next two, so no thread holds them while the disk works.
    pthread_mutex_t loop_mutex; // protects the next three
    struct lmdb_view loop_view;
    unsigned news;
    struct store_notice notices[STORE_NOTICE_KINDS];
    pthread_mutex_t log_mutex; // protects the rest
    struct buffer log;
    bool has_log;
    bool has_lost; // the log exceeded its size
    bool is_closed;
};

// A mutex is not fair: a thread with many reads would take it again and again before the writer.
static void lock_in_turn(struct lmdb_file *file)
{
    pthread_mutex_lock(&file->turn_mutex);
    pthread_mutex_lock(&file->mutex);
    pthread_mutex_unlock(&file->turn_mutex);
}

static void log_entries(struct lmdb_file *file, const struct store_entry *first,
                        const struct store_entry *last)
{
    pthread_mutex_lock(&file->log_mutex);
    for (const struct store_entry *entry = first; file->has_log && !file->has_lost;
         entry = entry->next) {
        const struct lmdb_item item = lmdb_item_of(entry);
        lmdb_file_write_entry(entry->table, entry->is_removal, &item, &file->log);
        file->has_lost = file->log.failed;
        if (file->has_lost)
            buffer_clear(&file->log);
        if (entry == last)
            break;
    }
    pthread_mutex_unlock(&file->log_mutex);
}

static void pass_notices(struct lmdb_file *file)
{
    pthread_mutex_lock(&file->loop_mutex);
    for (unsigned kind = 0; kind < STORE_NOTICE_KINDS; kind++) {
        if ((file->disk.news >> kind & 1) != 0)
            file->notices[kind] = file->disk.notices[kind];
    }
    file->news |= file->disk.news;
    file->disk.news = 0;
    pthread_mutex_unlock(&file->loop_mutex);
}

static void renew_view(struct lmdb_view *view, const struct lmdb_snapshot *snapshot,
                       const struct store_entry *newest)
{
    view->snapshot = *snapshot;
    view->snapshot.pages.cache = &view->cache;
    lmdb_cache_reset(&view->cache);
    if (newest != NULL)
        view->committed = newest->sequence;
}

// Follows each step of the writer, with the entries that it has committed, or NULL. The log grows
// together with the snapshot, so that it has all that later reads find.
static void show_to_reader(struct lmdb_file *file, const struct store_entry *first,
                           const struct store_entry *last)
{
    const struct lmdb_disk *disk = &file->disk;
    const struct store_entry *newest = first == NULL ? NULL : last;
    pthread_mutex_lock(&file->loop_mutex);
    renew_view(&file->loop_view, &disk->snapshot, newest);
    file->loop_view.snapshot.pages.must_not_wait = true;
    pthread_mutex_unlock(&file->loop_mutex);
    lock_in_turn(file);
    int fd = file->view.snapshot.pages.fd;
    bool is_replaced = fd >= 0 && fd != disk->snapshot.pages.fd;
    renew_view(&file->view, &disk->snapshot, newest);
    if (is_replaced) // that was damage of the old file
        file->has_found_broken = false;
    if (first != NULL) {
        log_entries(file, first, last);
        pthread_cond_broadcast(&file->has_committed);
    }
    pthread_mutex_unlock(&file->mutex);
    if (!disk->is_broken)
        file->rescue_bytes = 0;
    else if (disk->snapshot.error == 0)
        file->rescue_bytes = lmdb_snapshot_used_bytes(&disk->snapshot) + 1;
    pass_notices(file);
    if (is_replaced) // can take seconds, because it frees the space of the old file
        close(fd);
}

// A file that another process still writes cannot be replaced. Its damaged records wait for the
// takeover. Those that a full disk does not let go wait too: reads leave them out.
static bool repair(struct lmdb_file *file, bool is_shared, struct error *error)
{
    struct lmdb_disk *disk = &file->disk;
    const char *path = disk->folder.data_path;
    int result = 0;
    show_to_reader(file, NULL, NULL);
    while (!is_shared && result == 0 && (disk->is_broken || disk->has_damaged_records)) {
        result = lmdb_disk_tend(disk);
        show_to_reader(file, NULL, NULL);
    }
    if (!disk->is_broken)
        return true;
    if (is_shared)
        error_set(error, "%s is damaged: restart the node, which repairs it", path);
    else if (lmdb_env_is_full(result))
        error_set(error,
                  "%s is damaged, and its repair needs %" PRIu64 " MB of free space: free some "
                  "space and start again",
                  path, (lmdb_file_rescue_bytes(file) >> 20) + 1);
    else
        lmdb_env_describe_failure(result, path, error);
    return false;
}

struct lmdb_file *lmdb_file_open(const struct lmdb_file_options *options, struct error *error)
{
    struct lmdb_file *file = memory_new(1, sizeof *file);
    pthread_mutex_init(&file->mutex, NULL);
    pthread_mutex_init(&file->loop_mutex, NULL);
    pthread_mutex_init(&file->turn_mutex, NULL);
    pthread_mutex_init(&file->log_mutex, NULL);
    pthread_cond_init(&file->has_committed, NULL);
    file->view.snapshot.pages.fd = -1;
    file->disk.map_size_first = options->map_size_first;
    if (lmdb_disk_open(&file->disk, options->path, options->lock, error) &&
        repair(file, options->lock != 0, error))
        return file;
    lmdb_file_close(file);
    return NULL;
}

static void free_file(struct lmdb_file *file)
{
    pthread_cond_destroy(&file->has_committed);
    pthread_mutex_destroy(&file->log_mutex);
    pthread_mutex_destroy(&file->turn_mutex);
    pthread_mutex_destroy(&file->loop_mutex);
    pthread_mutex_destroy(&file->mutex);
    lmdb_cache_clear(&file->view.cache);
    lmdb_cache_clear(&file->loop_view.cache);
    free(file);
}

void lmdb_file_close(struct lmdb_file *file)
{
    struct timespec until;
    if (file == NULL)
        return;
    clock_gettime(CLOCK_REALTIME, &until);
    until.tv_sec += CLOSE_WAIT_S;
    if (pthread_mutex_timedlock(&file->mutex, &until) != 0)
        return; // a copy waits for a disk that does not respond
    lmdb_disk_close(&file->disk);
    file->view.snapshot.error = EBADF;
    pthread_mutex_unlock(&file->mutex);
    pthread_mutex_lock(&file->log_mutex);
    file->is_closed = true;
    bool has_log = file->has_log;
    pthread_mutex_unlock(&file->log_mutex);
    if (!has_log) // else lmdb_file_end_log frees it
        free_file(file);
}

const char *lmdb_file_folder(const struct lmdb_file *file)
{
    return file->disk.folder.path;
}

int lmdb_file_lock(const struct lmdb_file *file)
{
    return file->disk.folder.lock_fd;
}

bool lmdb_file_reread(struct lmdb_file *file)
{
    int result = lmdb_disk_reread(&file->disk);
    show_to_reader(file, NULL, NULL);
    return result == 0;
}

// A sweep in progress may have passed a damaged record already, so that report waits for its end.
static void take_damage(struct lmdb_file *file)
{
    struct lmdb_disk *disk = &file->disk;
    if (atomic_exchange(&file->has_found_broken, false)) {
        disk->is_broken = true;
        show_to_reader(file, NULL, NULL);
    }
    if (!disk->has_pass && atomic_exchange(&file->has_found_damaged_record, false))
        disk->has_damaged_records = true;
}

int lmdb_file_commit(struct lmdb_file *file, const struct store_entry *first,
                     const struct store_entry *last)
{
    take_damage(file);
    int result = lmdb_disk_commit(&file->disk, first, last);
    file->is_nearly_full = lmdb_env_is_full(result) || lmdb_disk_is_nearly_full(&file->disk);
    show_to_reader(file, result == 0 ? first : NULL, last);
    return result;
}

bool lmdb_file_has_chore(struct lmdb_file *file)
{
    take_damage(file);
    return lmdb_disk_has_chore(&file->disk);
}

void lmdb_file_tend(struct lmdb_file *file)
{
    (void)lmdb_disk_tend(&file->disk); // the next commit reports a failing disk
    show_to_reader(file, NULL, NULL);
}

bool lmdb_file_has_new_damage(struct lmdb_file *file)
{
    return file->has_found_broken || file->has_found_damaged_record;
}

uint64_t lmdb_file_rescue_bytes(struct lmdb_file *file)
{
    return file->rescue_bytes;
}

bool lmdb_file_is_nearly_full(struct lmdb_file *file)
{
    return file->is_nearly_full;
}

uint64_t lmdb_file_progress_us(struct lmdb_file *file)
{
    return file->progress_us;
}

bool lmdb_file_next_notice(struct lmdb_file *file, struct store_notice *notice)
{
    unsigned kind = 0;
    pthread_mutex_lock(&file->loop_mutex);
    while (kind < STORE_NOTICE_KINDS && (file->news >> kind & 1) == 0)
        kind++;
    if (kind < STORE_NOTICE_KINDS)
        *notice = file->notices[kind];
    file->news &= ~(1u << kind);
    pthread_mutex_unlock(&file->loop_mutex);
    return kind < STORE_NOTICE_KINDS;
}

static void write_item(const struct lmdb_item *item, struct buffer *out)
{
    write_u8(out, (uint8_t)item->key_size);
    write_u64(out, item->value_size);
    write_bytes(out, item->key, item->key_size);
    write_bytes(out, item->value, item->value_size);
}

struct range_read {
    struct lmdb_file *file;
    const struct lmdb_view *view;
    struct lmdb_range *range;
    size_t count;
};

static bool read_record(void *context, struct lmdb_item *item)
{
    struct range_read *read = context;
    struct lmdb_range *range = read->range;
    if (!read->view->snapshot.pages.must_not_wait)
        read->file->progress_us = thread_clock_us();
    enum lmdb_record record = lmdb_record_open(range->table, read->view->snapshot.is_sealed, item);
    if (record == LMDB_RECORD_DAMAGED)
        read->file->has_found_damaged_record = true;
    if (record == LMDB_RECORD_DAMAGED || record == LMDB_RECORD_SEAL)
        return true;
    write_item(item, &range->entries);
    range->has_more = ++read->count == range->count_max ||
                      (range->bytes_max > 0 && range->entries.size >= range->bytes_max);
    return !range->has_more;
}

static int read_range(struct lmdb_file *file, const struct lmdb_view *view,
                      struct lmdb_range *range)
{
    struct range_read read = {file, view, range, 0};
    const struct lmdb_walk walk = {.tree = range->table,
                                   .from = {range->first, range->first_size},
                                   .end = {range->end, range->end_size},
                                   .visitor = read_record,
                                   .context = &read};
    range->has_more = false;
    range->sequence = view->committed;
    return lmdb_tree_walk(&view->snapshot, &walk);
}

bool lmdb_file_read(struct lmdb_file *file, struct lmdb_range *range)
{
    lock_in_turn(file);
    int result = read_range(file, &file->view, range);
    if (result == LMDB_DAMAGED)
        file->has_found_broken = true;
    pthread_mutex_unlock(&file->mutex);
    return result == 0 && !range->entries.failed;
}

// The read that follows a failure reports damaged pages.
bool lmdb_file_read_at_once(struct lmdb_file *file, struct lmdb_range *range)
{
    pthread_mutex_lock(&file->loop_mutex);
    int result = read_range(file, &file->loop_view, range);
    pthread_mutex_unlock(&file->loop_mutex);
    return result == 0 && !range->entries.failed;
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

void lmdb_file_write_entry(enum store_table table, bool is_removal, const struct lmdb_item *item,
                           struct buffer *out)
{
    write_u8(out, (uint8_t)table);
    write_u8(out, is_removal ? 1 : 0);
    write_item(item, out);
}

bool lmdb_file_begin_log(struct lmdb_file *file, size_t size_max)
{
    pthread_mutex_lock(&file->log_mutex);
    bool is_free = !file->has_log;
    if (is_free)
        buffer_init(&file->log, size_max);
    file->has_log = true;
    pthread_mutex_unlock(&file->log_mutex);
    return is_free;
}

bool lmdb_file_await(struct lmdb_file *file, uint64_t sequence)
{
    struct timespec until;
    clock_gettime(CLOCK_REALTIME, &until);
    until.tv_sec += COMMIT_WAIT_S;
    pthread_mutex_lock(&file->mutex);
    while (file->view.committed < sequence &&
           pthread_cond_timedwait(&file->has_committed, &file->mutex, &until) != ETIMEDOUT)
        continue;
    bool is_committed = file->view.committed >= sequence;
    pthread_mutex_lock(&file->log_mutex);
    buffer_clear(&file->log);
    file->has_lost = false;
    pthread_mutex_unlock(&file->log_mutex);
    pthread_mutex_unlock(&file->mutex);
    return is_committed;
}

bool lmdb_file_take_log(struct lmdb_file *file, struct buffer *out)
{
    pthread_mutex_lock(&file->log_mutex);
    bool is_whole = !file->has_lost;
    write_bytes(out, file->log.data, file->log.size);
    buffer_clear(&file->log);
    pthread_mutex_unlock(&file->log_mutex);
    return is_whole;
}

void lmdb_file_end_log(struct lmdb_file *file)
{
    pthread_mutex_lock(&file->log_mutex);
    buffer_clear(&file->log);
    file->has_log = file->has_lost = false;
    bool is_closed = file->is_closed;
    pthread_mutex_unlock(&file->log_mutex);
    if (is_closed)
        free_file(file);
}
