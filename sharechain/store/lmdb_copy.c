#include "sharechain/store/copy.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "sharechain/store/lmdb_file.h"
#include "sharechain/store/lmdb_scan.h"
#include "sharechain/store/lmdb_snapshot.h"
#include "sharechain/store/lmdb_thread.h"

// Commits between two parts. A node that catches up with its pool writes some 10 MB a second.
#define LOG_BYTES_MAX (64u << 20)
// A part ends after about this many bytes.
#define PART_BYTES (1u << 20)
// Commits wait for the range that is being read, so it has a few pages only. They may also wait for
// those that follow in the same part.
#define RANGE_BYTES 32768u
#define PART_US     20000
// The first parts are empty while the disk writes earlier puts, for half a minute at most.
#define WAITS_MAX 15

struct store_copy {
    struct lmdb_file *file;
    struct lmdb_range range; // the next one; its table is STORE_TABLES_COUNT at the end
    struct buffer log;       // taken from the file, not yet part of the copy
    size_t log_used;
    uint64_t awaited;    // the newest put at the beginning
    unsigned waits_left; // for its commit; 0 once reading has begun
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
    copy->waits_left = WAITS_MAX;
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
    if (copy->waits_left > 0 && !lmdb_file_await(copy->file, copy->awaited) &&
        --copy->waits_left > 0)
        return STORE_COPY_MORE;
    copy->waits_left = 0;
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

// The file's own records are in no copy.
static bool can_put(enum store_table table, struct lmdb_item item)
{
    if (table >= STORE_TABLES_COUNT || item.key_size == 0 || item.key_size > STORE_KEY_SIZE_MAX)
        return false;
    item.value_size = 0;
    enum lmdb_record record = lmdb_record_open(table, true, &item);
    return record != LMDB_RECORD_SCHEMA && record != LMDB_RECORD_SEAL;
}

bool store_copy_apply(struct store *store, const void *part, size_t size)
{
    struct reader reader = reader_init(part, size);
    while (reader.left > 0) {
        uint8_t table;
        bool is_removal;
        struct lmdb_item item;
        if (!read_entry(&reader, &table, &is_removal, &item) || !can_put(table, item))
            return false;
        if (is_removal)
            store_remove(store, table, item.key, item.key_size);
        else
            store_put(store, table, item.key, item.key_size, item.value, item.value_size);
    }
    return true;
}

bool store_lmdb_is_intact(int file)
{
    struct lmdb_snapshot snapshot = {.pages.fd = file};
    struct lmdb_scan scan = {.rescue = NULL};
    if (lmdb_snapshot_renew(&snapshot) != 0 || lmdb_scan_first(&snapshot, &scan) != 0)
        return false;
    for (size_t i = 0; i < STORE_TABLES_COUNT; i++) {
        if (scan.damaged[i] > 0)
            return false;
    }
    return !scan.is_broken && snapshot.schema > 0 && snapshot.schema <= STORE_SCHEMA;
}
