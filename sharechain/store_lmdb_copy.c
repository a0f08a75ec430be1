#include "sharechain/store_copy.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "sharechain/store_lmdb_env.h"
#include "sharechain/store_lmdb_file.h"
#include "sharechain/store_lmdb_folder.h"
#include "sharechain/store_lmdb_thread.h"

// Commits between two parts. A node that catches up with its pool writes some 10 MB a second.
#define LOG_BYTES_MAX (64u << 20)
// A part ends after about this many bytes.
#define PART_BYTES (1u << 20)
// Commits wait for the range that is being read, so it has a few pages only. They may also wait for
// those that follow in the same part.
#define RANGE_BYTES 32768u
#define PART_US     20000
#define STEP_BYTES  (1u << 20) // of a file copy

struct store_copy {
    struct lmdb_file *file;
    struct lmdb_range range; // the next one; its table is STORE_TABLES_COUNT at the end
    struct buffer log;       // taken from the file, not yet part of the copy
    size_t log_used;
    uint64_t awaited; // the newest put at the beginning; 0 after the first part
};

struct store_copy *store_copy_begin(struct store *store)
{
    return store->kind->copy == NULL ? NULL : store->kind->copy(store);
}

struct store_copy *store_copy_of_file(struct lmdb_file *file, uint64_t sequence)
{
    if (!lmdb_file_begin_log(file, LOG_BYTES_MAX))
        return NULL;
    struct store_copy *copy = memory_new(1, sizeof *copy);
    copy->file = file;
    copy->awaited = sequence;
    copy->range.bytes_max = RANGE_BYTES;
    buffer_init(&copy->log, SIZE_MAX);
    return copy;
}

void store_copy_end(struct store_copy *copy)
{
    if (copy == NULL)
        return;
    lmdb_file_end_log(copy->file);
    buffer_clear(&copy->log);
    free(copy);
}

static bool add_entries(struct store_copy *copy, struct buffer *out)
{
    struct lmdb_range *range = &copy->range;
    struct lmdb_item item = {.key_size = 0};
    buffer_init(&range->entries, SIZE_MAX);
    bool is_read = lmdb_file_read(copy->file, range);
    struct reader entries = reader_init(range->entries.data, range->entries.size);
    while (is_read && lmdb_range_next(&entries, &item)) {
        if (!store_is_schema_record(range->table, item.key, item.key_size))
            lmdb_file_write_entry(range->table, false, &item, out);
    }
    if (is_read && range->has_more) { // continue from the lowest key above the last one
        memcpy(range->first, item.key, item.key_size);
        range->first[item.key_size] = 0;
        range->first_size = item.key_size + 1;
    } else if (is_read) {
        *range = (struct lmdb_range){
            .table = range->table + 1, .bytes_max = RANGE_BYTES, .entries = range->entries};
    }
    buffer_clear(&range->entries);
    return is_read;
}

static bool read_entry(struct reader *part, uint8_t *table, bool *is_removal,
                       struct lmdb_item *item)
{
    *table = read_u8(part);
    *is_removal = read_u8(part) != 0;
    return lmdb_range_next(part, item) && !part->failed;
}

static void add_logged(struct store_copy *copy, struct buffer *out)
{
    size_t left = copy->log.size - copy->log_used;
    struct reader log = reader_init(copy->log.data + copy->log_used, left);
    uint8_t table;
    bool is_removal;
    struct lmdb_item item;
    while (log.left > 0 && left - log.left < PART_BYTES) {
        bool is_read = read_entry(&log, &table, &is_removal, &item);
        assert(is_read);
    }
    write_bytes(out, copy->log.data + copy->log_used, left - log.left);
    copy->log_used += left - log.left;
}

// The copy is complete when all that was committed up to one moment after the last read is in it.
enum store_copy_part store_copy_next(struct store_copy *copy, struct buffer *out)
{
    lmdb_file_await(copy->file, copy->awaited);
    copy->awaited = 0;
    uint64_t until_us = thread_clock_us() + PART_US;
    while (copy->range.table < STORE_TABLES_COUNT && out->size < PART_BYTES) {
        if (!add_entries(copy, out))
            return STORE_COPY_FAILED;
        if (thread_clock_us() >= until_us)
            break;
    }
    bool is_latest = copy->log_used == copy->log.size;
    if (is_latest) {
        buffer_reset(&copy->log);
        copy->log_used = 0;
        if (!lmdb_file_take_log(copy->file, &copy->log))
            return STORE_COPY_SLOW;
    }
    if (copy->log.size > 0)
        add_logged(copy, out);
    bool has_all = copy->range.table == STORE_TABLES_COUNT && copy->log_used == copy->log.size;
    return is_latest && has_all ? STORE_COPY_LAST : STORE_COPY_MORE;
}

bool store_copy_apply(struct store *store, const void *part, size_t size)
{
    struct reader reader = reader_init(part, size);
    while (reader.left > 0) {
        uint8_t table;
        bool is_removal;
        struct lmdb_item item;
        if (!read_entry(&reader, &table, &is_removal, &item) || table >= STORE_TABLES_COUNT ||
            item.key_size == 0 || item.key_size > STORE_KEY_SIZE_MAX)
            return false;
        if (is_removal)
            store_remove(store, table, item.key, item.key_size);
        else
            store_put(store, table, item.key, item.key_size, item.value, item.value_size);
    }
    return true;
}

static int copy_bytes(int from, int to)
{
    uint8_t *bytes = memory_resize(NULL, STEP_BYTES, 1);
    ssize_t size;
    int result = 0;
    while (result == 0 && (size = read(from, bytes, STEP_BYTES)) != 0) {
        for (ssize_t done = 0; done < size && result == 0;) {
            ssize_t written = write(to, bytes + done, (size_t)(size - done));
            result = written < 0 ? errno : 0;
            done += written;
        }
        result = size < 0 ? errno : result;
    }
    free(bytes);
    return result == 0 && fsync(to) != 0 ? errno : result;
}

static int import(const struct lmdb_folder *folder, int from)
{
    lmdb_folder_remove_new(folder);
    int to = open(folder->new_path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (to < 0)
        return errno;
    int result = copy_bytes(from, to);
    close(to);
    if (result == 0)
        result = lmdb_folder_rename_new(folder);
    if (result == 0)
        result = lmdb_folder_sync(folder);
    if (result != 0)
        lmdb_folder_remove_new(folder);
    return result;
}

bool store_lmdb_import(const char *path, int file, char *error, size_t error_capacity)
{
    struct lmdb_folder folder;
    int result = -1;
    if (lmdb_folder_open(&folder, path, 0, error, error_capacity)) {
        result = import(&folder, file);
        if (result != 0)
            lmdb_env_describe_failure(result, folder.data_path, error, error_capacity);
    }
    lmdb_folder_close(&folder);
    return result == 0;
}
