#include "sharechain/store_lmdb_file.h"

#include <errno.h>
#include <lmdb.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "sharechain/sorted_map.h"
#include "sharechain/store_lmdb_env.h"
#include "sharechain/store_lmdb_folder.h"

// Larger than any single write of LMDB. A disk that truncated such a write has no room for this.
#define PROBE_BYTES (1 << 20)

// Touched pages of the mapped file count towards the resident size of this process, although the
// system can reclaim them at any time. Monitoring by resident size would see the whole file. The
// map is therefore renewed after this many bytes.
#define TOUCHED_MAX (16u << 20)
#define TOUCHED_READ                                                                               \
    (64u << 10) // per read, besides the entries: the system maps neighbouring pages

#define CLOSE_WAIT_S  2
#define COMMIT_WAIT_S 2

// Without a last key, a range ends after about this many bytes.
#define RANGE_BYTES (256u << 10)

struct lmdb_file {
    struct lmdb_folder folder;
    // Held by the reader while it reads, and by the writer after each commit and while it replaces
    // or moves the map. The writer reads env without it, because no other thread changes env.
    pthread_mutex_t map_mutex;
    struct lmdb_env env; // closed if even a read-only restart failed
    // The last commit, as the reader sees it; NULL: cannot be read. LMDB reuses the pages that a
    // commit replaced from the next but one on, so the writer renews the snapshot in between.
    MDB_txn *snapshot;
    uint64_t map_size; // used by the writer only
    // The rest is protected by map_mutex.
    uint64_t touched;   // approximate bytes since the map was created
    uint64_t committed; // sequence number of the last put in the snapshot
    pthread_cond_t has_committed;
    struct buffer log;
    bool has_log;
    bool has_lost; // the log exceeded its size
    bool is_closed;
};

static MDB_val borrow(const void *data, size_t size)
{
    // LMDB uses one type for input and output, so it has no const.
    union {
        const void *in;
        void *out;
    } pointer = {.in = data};
    return (MDB_val){.mv_size = size, .mv_data = pointer.out};
}

static int make_data(const struct lmdb_folder *folder)
{
    lmdb_folder_remove_new(folder);
    int result = lmdb_env_create(folder->new_path);
    if (result == 0)
        result = lmdb_folder_adopt_new(folder);
    if (result != 0)
        lmdb_folder_remove_new(folder);
    return result;
}

static void drop_snapshot(struct lmdb_file *file)
{
    if (file->snapshot != NULL)
        mdb_txn_abort(file->snapshot);
    file->snapshot = NULL;
}

static void renew_snapshot(struct lmdb_file *file)
{
    drop_snapshot(file);
    if (file->env.env != NULL && mdb_txn_begin(file->env.env, NULL, MDB_RDONLY, &file->snapshot))
        file->snapshot = NULL;
}

// is_shared: another process writes the file.
static bool open_data(struct lmdb_file *file, bool is_shared, char *error, size_t error_capacity)
{
    const struct lmdb_folder *folder = &file->folder;
    int result = lmdb_folder_has_data(folder) ? lmdb_look(folder->data_path) : make_data(folder);
    if (result == 0)
        result = lmdb_env_open(&file->env, folder->data_path, file->map_size, is_shared);
    if (result != 0) {
        lmdb_env_describe_failure(result, folder->data_path, error, error_capacity);
        return false;
    }
    file->map_size = lmdb_env_map_size(&file->env);
    if (!lmdb_env_update_schema(&file->env, folder->data_path, error, error_capacity))
        return false;
    renew_snapshot(file);
    return true;
}

struct lmdb_file *lmdb_file_open(const struct lmdb_file_options *options, char *error,
                                 size_t error_capacity)
{
    struct lmdb_file *file = memory_new(1, sizeof *file);
    pthread_mutex_init(&file->map_mutex, NULL);
    pthread_cond_init(&file->has_committed, NULL);
    file->map_size = options->map_size_first;
    if (lmdb_folder_open(&file->folder, options->path, options->lock, error, error_capacity) &&
        open_data(file, options->lock > 0, error, error_capacity))
        return file;
    lmdb_file_close(file);
    return NULL;
}

static void free_file(struct lmdb_file *file)
{
    pthread_cond_destroy(&file->has_committed);
    pthread_mutex_destroy(&file->map_mutex);
    free(file);
}

void lmdb_file_close(struct lmdb_file *file)
{
    struct timespec until;
    if (file == NULL)
        return;
    clock_gettime(CLOCK_REALTIME, &until);
    until.tv_sec += CLOSE_WAIT_S;
    if (pthread_mutex_timedlock(&file->map_mutex, &until) != 0)
        return; // a copy waits for a disk that does not respond
    drop_snapshot(file);
    lmdb_env_close(&file->env);
    lmdb_folder_close(&file->folder);
    file->is_closed = true;
    bool has_log = file->has_log;
    pthread_mutex_unlock(&file->map_mutex);
    if (!has_log) // else lmdb_file_end_log frees it
        free_file(file);
}

const char *lmdb_file_folder(const struct lmdb_file *file)
{
    return file->folder.path;
}

int lmdb_file_lock(const struct lmdb_file *file)
{
    return file->folder.lock_fd;
}

bool lmdb_file_reread(struct lmdb_file *file)
{
    pthread_mutex_lock(&file->map_mutex);
    drop_snapshot(file);
    lmdb_env_close(&file->env);
    (void)lmdb_env_open(&file->env, file->folder.data_path, file->map_size, true);
    renew_snapshot(file);
    bool is_read = file->snapshot != NULL;
    pthread_mutex_unlock(&file->map_mutex);
    return is_read;
}

static int write_entry(MDB_txn *txn, MDB_dbi table, const struct store_entry *entry)
{
    MDB_val key = borrow(entry->bytes, entry->key_size);
    MDB_val value = borrow(store_entry_value(entry), entry->value_size);
    if (entry->is_removal) {
        int removed = mdb_del(txn, table, &key, NULL);
        return removed == MDB_NOTFOUND ? 0 : removed;
    }
    // New keys of these tables are almost always the highest. MDB_APPEND then fills pages
    // completely and skips the search. If a key is not the highest, it returns MDB_KEYEXIST and
    // changes nothing.
    bool is_numbered = entry->table == STORE_SHARES || entry->table == STORE_BODIES ||
                       entry->table == STORE_SKELETONS;
    int result = is_numbered ? mdb_put(txn, table, &key, &value, MDB_APPEND) : MDB_KEYEXIST;
    return result == MDB_KEYEXIST ? mdb_put(txn, table, &key, &value, 0) : result;
}

static int write_entries(const struct lmdb_env *env, const struct store_entry *first,
                         const struct store_entry *last)
{
    MDB_txn *txn;
    int result = mdb_txn_begin(env->env, NULL, 0, &txn);
    if (result != 0)
        return result;
    // Do not read last->next: the event loop may be setting it.
    for (const struct store_entry *entry = first;; entry = entry->next) {
        result = write_entry(txn, env->tables[entry->table], entry);
        if (result != 0 || entry == last)
            break;
    }
    if (result == 0)
        return mdb_txn_commit(txn);
    mdb_txn_abort(txn);
    return result;
}

// Reopens the file, read-only if the disk does not allow writing, so that its data stays readable
// while puts wait. The caller holds map_mutex.
static int restart(struct lmdb_file *file)
{
    drop_snapshot(file);
    lmdb_env_close(&file->env);
    int result = lmdb_env_open(&file->env, file->folder.data_path, file->map_size, false);
    if (result == 0)
        lmdb_folder_sign(&file->folder); // the first commit after another process
    else
        (void)lmdb_env_open(&file->env, file->folder.data_path, file->map_size, true);
    renew_snapshot(file);
    return result;
}

static int restart_locked(struct lmdb_file *file)
{
    pthread_mutex_lock(&file->map_mutex);
    int result = restart(file);
    pthread_mutex_unlock(&file->map_mutex);
    return result;
}

// The caller holds map_mutex.
static int map_anew(struct lmdb_file *file, uint64_t map_size)
{
    drop_snapshot(file);
    int result = mdb_env_set_mapsize(file->env.env, (size_t)map_size);
    if (result == 0) {
        file->map_size = map_size;
        renew_snapshot(file);
    } else {
        (void)restart(file); // a failed mmap leaves no map
    }
    file->touched = 0;
    return result;
}

static int grow(struct lmdb_file *file)
{
    if (file->map_size > SIZE_MAX / 2)
        return ENOMEM;
    pthread_mutex_lock(&file->map_mutex);
    int result = map_anew(file, file->map_size * 2);
    pthread_mutex_unlock(&file->map_mutex);
    return result;
}

static void log_entry(struct lmdb_file *file, const struct store_entry *entry)
{
    const struct lmdb_item item = {entry->bytes, entry->key_size, store_entry_value(entry),
                                   entry->value_size};
    lmdb_file_write_entry(entry->table, entry->is_removal, &item, &file->log);
    file->has_lost = file->log.failed;
    if (file->has_lost)
        buffer_clear(&file->log);
}

// The log grows together with the snapshot, so that it has all that later reads find.
static void show_to_reader(struct lmdb_file *file, const struct store_entry *first,
                           const struct store_entry *last)
{
    pthread_mutex_lock(&file->map_mutex);
    for (const struct store_entry *entry = first;; entry = entry->next) {
        file->touched += store_entry_size(entry);
        if (file->has_log && !file->has_lost)
            log_entry(file, entry);
        if (entry == last)
            break;
    }
    file->committed = last->sequence;
    pthread_cond_broadcast(&file->has_committed);
    if (file->touched >= TOUCHED_MAX)
        (void)map_anew(file, file->map_size); // the next commit retries a failure
    else
        renew_snapshot(file);
    pthread_mutex_unlock(&file->map_mutex);
}

// LMDB reports a write truncated by a full disk as EIO. To tell the two apart, write past the end
// of the file, where no data is read. Only a write shows it: a file system may reserve blocks that
// it does not have.
static int find_real_reason(const struct lmdb_file *file, int result)
{
    static const uint8_t zeros[PROBE_BYTES / 16];
    int fd;
    struct stat stat;
    if (result != EIO || file->env.env == NULL || mdb_env_get_fd(file->env.env, &fd) != 0 ||
        fstat(fd, &stat) != 0)
        return result;
    int reason = 0;
    for (off_t done = 0; done < PROBE_BYTES && reason == 0;) {
        ssize_t written = pwrite(fd, zeros, sizeof zeros, stat.st_size + done);
        if (written > 0)
            done += written;
        else
            reason = written == 0 ? ENOSPC : errno;
    }
    int undone = ftruncate(fd, stat.st_size);
    return undone == 0 && lmdb_env_is_full(reason) ? reason : result;
}

// If writing the root page fails, LMDB refuses all further transactions, but only reports that to
// the next one. It does not matter whether that root page reached the disk: the same entries are
// written again.
static void restart_if_dead(struct lmdb_file *file)
{
    MDB_txn *txn;
    int result = mdb_txn_begin(file->env.env, NULL, 0, &txn);
    if (result == 0)
        mdb_txn_abort(txn);
    else if (result == MDB_PANIC)
        (void)restart_locked(file); // the next commit retries a failure
}

int lmdb_file_commit(struct lmdb_file *file, const struct store_entry *first,
                     const struct store_entry *last)
{
    if (file->env.env == NULL || file->env.is_read_only) {
        int result = restart_locked(file);
        if (result != 0)
            return result;
    }
    int result;
    while ((result = write_entries(&file->env, first, last)) == MDB_MAP_FULL) {
        result = grow(file);
        if (result != 0)
            return result;
    }
    if (result == 0) {
        show_to_reader(file, first, last);
        return 0;
    }
    restart_if_dead(file);
    return find_real_reason(file, result);
}

static void write_item(const struct lmdb_item *item, struct buffer *out)
{
    write_u8(out, (uint8_t)item->key_size);
    write_u64(out, item->value_size);
    write_bytes(out, item->key, item->key_size);
    write_bytes(out, item->value, item->value_size);
}

static bool is_beyond(const struct lmdb_range *range, const MDB_val *key)
{
    return range->last_size > 0 &&
           sorted_map_compare(key->mv_data, key->mv_size, range->last, range->last_size) > 0;
}

static int read_entries(MDB_cursor *cursor, struct lmdb_range *range)
{
    MDB_val key = borrow(range->first, range->first_size), value;
    MDB_cursor_op op = range->first_size > 0 ? MDB_SET_RANGE : MDB_FIRST;
    size_t bytes_max = range->bytes_max > 0 ? range->bytes_max : RANGE_BYTES;
    int result;
    while ((result = mdb_cursor_get(cursor, &key, &value, op)) == 0 && !is_beyond(range, &key)) {
        range->has_more = range->last_size == 0 && range->entries.size >= bytes_max;
        if (range->has_more)
            break;
        write_item(&(struct lmdb_item){key.mv_data, key.mv_size, value.mv_data, value.mv_size},
                   &range->entries);
        op = MDB_NEXT;
    }
    return result;
}

bool lmdb_file_read(struct lmdb_file *file, struct lmdb_range *range)
{
    MDB_cursor *cursor;
    pthread_mutex_lock(&file->map_mutex);
    int result = file->snapshot == NULL ? EIO : 0;
    if (result == 0)
        result = mdb_cursor_open(file->snapshot, file->env.tables[range->table], &cursor);
    if (result == 0) {
        result = read_entries(cursor, range);
        mdb_cursor_close(cursor);
    }
    file->touched += TOUCHED_READ + range->entries.size;
    pthread_mutex_unlock(&file->map_mutex);
    return (result == 0 || result == MDB_NOTFOUND) && !range->entries.failed;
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

// ---- The log of commits

void lmdb_file_write_entry(enum store_table table, bool is_removal, const struct lmdb_item *item,
                           struct buffer *out)
{
    write_u8(out, (uint8_t)table);
    write_u8(out, is_removal ? 1 : 0);
    write_item(item, out);
}

bool lmdb_file_begin_log(struct lmdb_file *file, size_t size_max)
{
    pthread_mutex_lock(&file->map_mutex);
    bool is_free = !file->has_log;
    if (is_free)
        buffer_init(&file->log, size_max);
    file->has_log = true;
    pthread_mutex_unlock(&file->map_mutex);
    return is_free;
}

void lmdb_file_await(struct lmdb_file *file, uint64_t sequence)
{
    struct timespec until;
    clock_gettime(CLOCK_REALTIME, &until);
    until.tv_sec += COMMIT_WAIT_S;
    pthread_mutex_lock(&file->map_mutex);
    while (file->committed < sequence &&
           pthread_cond_timedwait(&file->has_committed, &file->map_mutex, &until) != ETIMEDOUT)
        continue;
    pthread_mutex_unlock(&file->map_mutex);
}

bool lmdb_file_take_log(struct lmdb_file *file, struct buffer *out)
{
    pthread_mutex_lock(&file->map_mutex);
    bool is_whole = !file->has_lost;
    write_bytes(out, file->log.data, file->log.size);
    buffer_clear(&file->log);
    pthread_mutex_unlock(&file->map_mutex);
    return is_whole;
}

void lmdb_file_end_log(struct lmdb_file *file)
{
    pthread_mutex_lock(&file->map_mutex);
    buffer_clear(&file->log);
    file->has_log = file->has_lost = false;
    bool is_closed = file->is_closed;
    pthread_mutex_unlock(&file->map_mutex);
    if (is_closed)
        free_file(file);
}
