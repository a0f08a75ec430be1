#include "sharechain/store/copy.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/thread.h"
#include "sharechain/store/lmdb_damage.h"
#include "sharechain/store/lmdb_view.h"

// The log holds the commits between two parts. A node that catches up with its pool writes some 10
// MB a second.
#define LOG_BYTES_MAX (64u << 20)
// A part ends after about this many bytes.
#define PART_BYTES (1u << 20)
// Commits must wait while a range is read, so a range covers only a few pages. Commits may also
// have to wait for the following ranges of the same part, whose time PART_US limits.
#define RANGE_BYTES 32768u
#define PART_US     20000
// The first parts are empty while the disk writes earlier puts, for half a minute at most. Those
// puts then take no room in the log.
#define WAITS_MAX 15

// The ranges of one table so far.
struct table_tally {
    uint64_t sequence, table_count; // as the table's first range reported them
    uint64_t visited, damaged, skipped;
    bool has_changed; // the ranges were read from different commits
};

struct store_copy {
    struct lmdb_view *view;
    struct lmdb_range range; // the next one; its table is STORE_TABLES_COUNT at the end
    struct buffer log;       // taken from the view, and not yet in a part
    size_t log_used;
    uint64_t awaited;    // the newest put at the beginning
    unsigned waits_left; // parts that may still wait for its commit; 0 once reading has begun
    struct store_copy_loss loss;
    struct table_tally tally;
    struct lmdb_loss missing; // of the finished tables
};

struct store_copy *store_copy_begin(struct store *store)
{
    return store->kind->copy == nullptr ? nullptr : store->kind->copy(store);
}

struct store_copy *store_copy_of_view(struct lmdb_view *view, uint64_t sequence,
                                      const struct store_entry *first,
                                      const struct store_entry *last)
{
    if (!lmdb_view_begin_log(view, LOG_BYTES_MAX, first, last))
        return nullptr;
    struct store_copy *copy = memory_new(1, sizeof *copy);
    copy->view = view;
    copy->awaited = sequence;
    copy->waits_left = WAITS_MAX;
    copy->range.bytes_max = RANGE_BYTES;
    copy->range.skips_damage = true;
    copy->log = buffer_init(SIZE_MAX);
    return copy;
}

struct store_copy_loss store_copy_loss(const struct store_copy *copy)
{
    struct store_copy_loss loss = copy->loss;
    struct store_notice notice;
    lmdb_damage_describe(&copy->missing, &notice);
    if (notice.lost_tables != 0)
        memcpy(loss.text, notice.lost, sizeof loss.text);
    return loss;
}

void store_copy_end(struct store_copy *copy)
{
    if (copy == nullptr)
        return;
    lmdb_view_end_log(copy->view);
    buffer_clear(&copy->log);
    free(copy);
}

// A skipped branch hides any number of records. Only the count of the whole table tells how many.
static void count_loss(struct store_copy *copy)
{
    const struct lmdb_range *range = &copy->range;
    struct table_tally *tally = &copy->tally;
    if (range->first_size == 0)
        *tally =
            (struct table_tally){.sequence = range->sequence, .table_count = range->table_count};
    tally->has_changed |=
        range->sequence != tally->sequence || range->table_count != tally->table_count;
    tally->visited += range->visited;
    tally->damaged += range->damaged;
    tally->skipped += range->skipped;
    copy->loss.records += range->damaged;
    copy->loss.pages += range->skipped;
    if (range->has_more)
        return;
    uint64_t *missing = &copy->missing.records[range->table];
    if (tally->skipped == 0)
        *missing = tally->damaged;
    else if (tally->has_changed || tally->table_count <= tally->visited)
        *missing = LMDB_LOSS_UNKNOWN;
    else
        *missing = tally->table_count - tally->visited + tally->damaged;
}

static bool add_entries(struct store_copy *copy, struct buffer *out)
{
    struct lmdb_range *range = &copy->range;
    struct lmdb_item item = {.key_size = 0};
    range->entries = buffer_init(SIZE_MAX);
    bool is_read = lmdb_view_read(copy->view, range);
    count_loss(copy);
    struct reader entries = reader_init(range->entries.data, range->entries.size);
    while (is_read && lmdb_range_next(&entries, &item)) {
        if (!store_is_schema_record(range->table, item.key, item.key_size))
            lmdb_change_encode(range->table, false, &item, out);
    }
    if (is_read && range->has_more) { // continue from the lowest key above the last one
        memcpy(range->first, item.key, item.key_size);
        range->first[item.key_size] = 0;
        range->first_size = item.key_size + 1;
    } else if (is_read) {
        range->table++;
        range->first_size = 0;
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

// A repair during the copy may remove damage before the copy reaches it, and put its own mark among
// keys that the copy has passed.
static void add_mark(const struct store_copy *copy, struct buffer *out)
{
    uint8_t key[sizeof STORE_DAMAGE_KEY];
    uint8_t tables = lmdb_damage_tables(&copy->missing) | lmdb_view_lost_tables(copy->view);
    const struct lmdb_item mark = lmdb_mark_of(tables, key);
    if (tables != 0)
        lmdb_change_encode(STORE_META, false, &mark, out);
}

// The log is taken after the reads, so it has every commit that they may have seen. The copy is
// complete when all tables are read, the log has been taken once more, and that log and all waiting
// puts have been written out. Waiting puts come after the tables, whose older values would
// overwrite them.
enum store_copy_part store_copy_next(struct store_copy *copy, struct buffer *out)
{
    if (copy->waits_left > 0 && !lmdb_view_restart_log(copy->view, copy->awaited) &&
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
    bool has_tables = copy->range.table == STORE_TABLES_COUNT;
    enum lmdb_log log = LMDB_LOG_MORE;
    if (copy->log_used == copy->log.size) {
        buffer_reset(&copy->log);
        copy->log_used = 0;
        log = lmdb_view_take_log(copy->view, has_tables ? PART_BYTES : 0, &copy->log);
    }
    if (log == LMDB_LOG_OVERFLOWED)
        return STORE_COPY_SLOW;
    if (log == LMDB_LOG_CLOSED)
        return STORE_COPY_FAILED;
    if (copy->log.size > 0)
        add_logged(copy, out);
    bool has_all = has_tables && log == LMDB_LOG_ALL && copy->log_used == copy->log.size;
    if (has_all)
        add_mark(copy, out);
    return has_all ? STORE_COPY_LAST : STORE_COPY_MORE;
}

// A part comes from a backup, so it may be damaged. No copy contains the schema or the seal, which
// only the store itself may write.
static bool can_put(enum store_table table, struct lmdb_item item)
{
    if (table >= STORE_TABLES_COUNT || item.key_size == 0 || item.key_size > STORE_KEY_SIZE_MAX)
        return false;
    item.value_size = 0;
    enum lmdb_record record = lmdb_checksum_check(table, true, &item);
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
