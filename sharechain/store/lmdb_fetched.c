#include "sharechain/store/lmdb_fetched.h"

#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>
#include "node/base/memory.h"
#include "node/base/thread.h"
#include "sharechain/store/sorted_map.h"

// One turn of the loop cannot read this much, so a caller keeps all ranges that it needs at once.
#define BYTES_MAX (32u << 20)
#define UNUSED_US 60000000

struct fetched_range {
    struct lmdb_range range;
    TAILQ_ENTRY(fetched_range) link;
    uint64_t used_us;
};

struct lmdb_fetched {
    struct sorted_map *by_end[STORE_TABLES_COUNT];
    TAILQ_HEAD(, fetched_range) by_use; // the least recently used one first
    size_t bytes;
    uint64_t forgotten[STORE_TABLES_COUNT]; // sequence number of the newest put that left memory
};

struct lmdb_fetched *lmdb_fetched_new(void)
{
    struct lmdb_fetched *fetched = memory_new(1, sizeof *fetched);
    TAILQ_INIT(&fetched->by_use);
    for (size_t i = 0; i < STORE_TABLES_COUNT; i++)
        fetched->by_end[i] = sorted_map_new();
    return fetched;
}

static size_t size_of(const struct fetched_range *item)
{
    return sizeof *item + item->range.entries.capacity;
}

static void free_item(struct fetched_range *item)
{
    buffer_clear(&item->range.entries);
    free(item);
}

static void drop(struct lmdb_fetched *fetched, struct fetched_range *item)
{
    sorted_map_remove(fetched->by_end[item->range.table], item->range.end, item->range.end_size);
    TAILQ_REMOVE(&fetched->by_use, item, link);
    fetched->bytes -= size_of(item);
    free_item(item);
}

void lmdb_fetched_free(struct lmdb_fetched *fetched)
{
    for (struct fetched_range *item = TAILQ_FIRST(&fetched->by_use), *next; item != nullptr;
         item = next) {
        next = TAILQ_NEXT(item, link);
        free_item(item);
    }
    for (size_t i = 0; i < STORE_TABLES_COUNT; i++)
        sorted_map_free(fetched->by_end[i]);
    free(fetched);
}

// The first range that ends above the key; nullptr if there is none.
static struct fetched_range *seek(const struct lmdb_fetched *fetched, enum store_table table,
                                  const void *key, size_t key_size)
{
    const struct sorted_node *node = sorted_map_seek(fetched->by_end[table], key, key_size);
    if (node == nullptr)
        return nullptr;
    struct fetched_range *item = sorted_node_item(node);
    if (sorted_map_compare(item->range.end, item->range.end_size, key, key_size) > 0)
        return item;
    node = sorted_node_next(node);
    return node == nullptr ? nullptr : sorted_node_item(node);
}

static struct fetched_range *find(const struct lmdb_fetched *fetched, enum store_table table,
                                  const void *key, size_t key_size)
{
    struct fetched_range *item = seek(fetched, table, key, key_size);
    if (item == nullptr ||
        sorted_map_compare(item->range.first, item->range.first_size, key, key_size) > 0)
        return nullptr;
    return item;
}

// Removes overlaps with a new range. Old ranges that lie entirely within it are dropped. Where an
// old range overlaps it only partly, the new range is shortened. So every cached key stays cached,
// and competing callers cannot undo each other's progress. Returns false if nothing is left of the
// new range.
static bool make_room(struct lmdb_fetched *fetched, struct lmdb_range *range)
{
    while (sorted_map_compare(range->first, range->first_size, range->end, range->end_size) < 0) {
        struct fetched_range *item = seek(fetched, range->table, range->first, range->first_size);
        const struct lmdb_range *old = item == nullptr ? nullptr : &item->range;
        if (old == nullptr ||
            sorted_map_compare(old->first, old->first_size, range->end, range->end_size) >= 0)
            return true;
        if (sorted_map_compare(old->first, old->first_size, range->first, range->first_size) < 0) {
            range->first_size = old->end_size;
            memcpy(range->first, old->end, old->end_size);
        } else if (sorted_map_compare(old->end, old->end_size, range->end, range->end_size) > 0) {
            range->end_size = old->first_size;
            memcpy(range->end, old->first, old->first_size);
        } else {
            drop(fetched, item);
        }
    }
    return false;
}

void lmdb_fetched_add(struct lmdb_fetched *fetched, const struct lmdb_range *range)
{
    struct fetched_range *item = memory_new(1, sizeof *item);
    item->range = *range;
    if (range->sequence < fetched->forgotten[range->table] || !make_room(fetched, &item->range)) {
        free_item(item);
        return;
    }
    item->used_us = thread_clock_us();
    sorted_map_set(fetched->by_end[range->table], item->range.end, item->range.end_size, item);
    TAILQ_INSERT_TAIL(&fetched->by_use, item, link);
    fetched->bytes += size_of(item);
}

const struct lmdb_range *lmdb_fetched_find(struct lmdb_fetched *fetched, enum store_table table,
                                           const void *key, size_t key_size)
{
    struct fetched_range *item = find(fetched, table, key, key_size);
    if (item == nullptr)
        return nullptr;
    item->used_us = thread_clock_us();
    TAILQ_REMOVE(&fetched->by_use, item, link);
    TAILQ_INSERT_TAIL(&fetched->by_use, item, link);
    return &item->range;
}

void lmdb_fetched_forget(struct lmdb_fetched *fetched, const struct store_entry *entry)
{
    if (entry->sequence > fetched->forgotten[entry->table])
        fetched->forgotten[entry->table] = entry->sequence;
    struct fetched_range *item = find(fetched, entry->table, entry->bytes, entry->key_size);
    if (item != nullptr && item->range.sequence < entry->sequence)
        drop(fetched, item);
}

// The last range stays whatever its size, or a very large record could never be read.
void lmdb_fetched_trim(struct lmdb_fetched *fetched)
{
    for (struct fetched_range *item = TAILQ_FIRST(&fetched->by_use), *next; item != nullptr;
         item = next) {
        next = TAILQ_NEXT(item, link);
        if ((fetched->bytes <= BYTES_MAX || next == nullptr) &&
            thread_clock_us() - item->used_us < UNUSED_US)
            return;
        drop(fetched, item);
    }
}
