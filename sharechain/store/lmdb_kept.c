#include "sharechain/store/lmdb_kept.h"

#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>
#include "node/base/memory.h"
#include "node/base/thread.h"
#include "sharechain/store/sorted_map.h"

// More than a turn of the loop has time to read.
#define BYTES_MAX (32u << 20)
#define UNUSED_US 60000000

struct kept_range {
    struct lmdb_range range;
    TAILQ_ENTRY(kept_range) link;
    uint64_t used_us;
};

struct lmdb_kept {
    struct sorted_map *by_end[STORE_TABLES_COUNT];
    TAILQ_HEAD(, kept_range) by_use; // the least recently used one first
    size_t bytes;
    uint64_t forgotten[STORE_TABLES_COUNT]; // sequence number of the newest put that left memory
};

struct lmdb_kept *lmdb_kept_new(void)
{
    struct lmdb_kept *kept = memory_new(1, sizeof *kept);
    TAILQ_INIT(&kept->by_use);
    for (size_t i = 0; i < STORE_TABLES_COUNT; i++)
        kept->by_end[i] = sorted_map_new();
    return kept;
}

static size_t size_of(const struct kept_range *item)
{
    return sizeof *item + item->range.entries.capacity;
}

static void free_item(struct kept_range *item)
{
    buffer_clear(&item->range.entries);
    free(item);
}

static void drop(struct lmdb_kept *kept, struct kept_range *item)
{
    sorted_map_remove(kept->by_end[item->range.table], item->range.end, item->range.end_size);
    TAILQ_REMOVE(&kept->by_use, item, link);
    kept->bytes -= size_of(item);
    free_item(item);
}

void lmdb_kept_free(struct lmdb_kept *kept)
{
    for (struct kept_range *item = TAILQ_FIRST(&kept->by_use), *next; item != NULL; item = next) {
        next = TAILQ_NEXT(item, link);
        free_item(item);
    }
    for (size_t i = 0; i < STORE_TABLES_COUNT; i++)
        sorted_map_free(kept->by_end[i]);
    free(kept);
}

// The first range that ends above the key; NULL if there is none.
static struct kept_range *seek(const struct lmdb_kept *kept, enum store_table table,
                               const void *key, size_t key_size)
{
    const struct sorted_node *node = sorted_map_seek(kept->by_end[table], key, key_size);
    if (node == NULL)
        return NULL;
    struct kept_range *item = sorted_node_item(node);
    if (sorted_map_compare(item->range.end, item->range.end_size, key, key_size) > 0)
        return item;
    node = sorted_node_next(node);
    return node == NULL ? NULL : sorted_node_item(node);
}

static struct kept_range *find(const struct lmdb_kept *kept, enum store_table table,
                               const void *key, size_t key_size)
{
    struct kept_range *item = seek(kept, table, key, key_size);
    if (item == NULL ||
        sorted_map_compare(item->range.first, item->range.first_size, key, key_size) > 0)
        return NULL;
    return item;
}

// Replaces the ranges within the new one, and shortens it by those that reach beyond it. Every key
// that was kept stays so, and callers that compete cannot undo each other's progress. Returns false
// if nothing is left of the new range.
static bool make_room(struct lmdb_kept *kept, struct lmdb_range *range)
{
    while (sorted_map_compare(range->first, range->first_size, range->end, range->end_size) < 0) {
        struct kept_range *item = seek(kept, range->table, range->first, range->first_size);
        const struct lmdb_range *old = item == NULL ? NULL : &item->range;
        if (old == NULL ||
            sorted_map_compare(old->first, old->first_size, range->end, range->end_size) >= 0)
            return true;
        if (sorted_map_compare(old->first, old->first_size, range->first, range->first_size) < 0) {
            range->first_size = old->end_size;
            memcpy(range->first, old->end, old->end_size);
        } else if (sorted_map_compare(old->end, old->end_size, range->end, range->end_size) > 0) {
            range->end_size = old->first_size;
            memcpy(range->end, old->first, old->first_size);
        } else {
            drop(kept, item);
        }
    }
    return false;
}

void lmdb_kept_add(struct lmdb_kept *kept, const struct lmdb_range *range)
{
    struct kept_range *item = memory_new(1, sizeof *item);
    item->range = *range;
    if (range->sequence < kept->forgotten[range->table] || !make_room(kept, &item->range)) {
        free_item(item);
        return;
    }
    item->used_us = thread_clock_us();
    sorted_map_set(kept->by_end[range->table], item->range.end, item->range.end_size, item);
    TAILQ_INSERT_TAIL(&kept->by_use, item, link);
    kept->bytes += size_of(item);
}

const struct lmdb_range *lmdb_kept_find(struct lmdb_kept *kept, enum store_table table,
                                        const void *key, size_t key_size)
{
    struct kept_range *item = find(kept, table, key, key_size);
    if (item == NULL)
        return NULL;
    item->used_us = thread_clock_us();
    TAILQ_REMOVE(&kept->by_use, item, link);
    TAILQ_INSERT_TAIL(&kept->by_use, item, link);
    return &item->range;
}

void lmdb_kept_forget(struct lmdb_kept *kept, const struct store_entry *entry)
{
    if (entry->sequence > kept->forgotten[entry->table])
        kept->forgotten[entry->table] = entry->sequence;
    struct kept_range *item = find(kept, entry->table, entry->bytes, entry->key_size);
    if (item != NULL && item->range.sequence < entry->sequence)
        drop(kept, item);
}

// The last range stays whatever its size, or a very large record could never be read.
void lmdb_kept_trim(struct lmdb_kept *kept)
{
    for (struct kept_range *item = TAILQ_FIRST(&kept->by_use), *next; item != NULL; item = next) {
        next = TAILQ_NEXT(item, link);
        if ((kept->bytes <= BYTES_MAX || next == NULL) &&
            thread_clock_us() - item->used_us < UNUSED_US)
            return;
        drop(kept, item);
    }
}
