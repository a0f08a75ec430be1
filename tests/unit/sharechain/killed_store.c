#include "tests/unit/sharechain/killed_store.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "tests/support/raw_store.h"
#include "tests/support/store_memory.h"

struct killed_store {
    struct store base; // must be first
    const struct test_folder *folder;
    struct store *seen;                        // the node's view: every put
    struct store *disk;                        // without the late puts
    struct store_entry *late[KILLED_LOST_MAX]; // ring buffer
    size_t first, count;
    uint64_t sequence;
};

static struct killed_store *killed_of(struct store *store)
{
    return (struct killed_store *)store;
}

static void put(struct store *store, const struct store_entry *entry)
{
    if (entry->is_removal)
        store_remove(store, entry->table, entry->bytes, entry->key_size);
    else
        store_put(store, entry->table, entry->bytes, entry->key_size, store_entry_value(entry),
                  entry->value_size);
}

static struct store_entry *take_late(struct killed_store *killed)
{
    struct store_entry *entry = killed->late[killed->first];
    killed->first = (killed->first + 1) % KILLED_LOST_MAX;
    killed->count--;
    return entry;
}

static void write_oldest(struct killed_store *killed)
{
    struct store_entry *entry = take_late(killed);
    put(killed->disk, entry);
    free(entry);
}

static uint64_t killed_add(struct store *store, struct store_entry *entry)
{
    struct killed_store *killed = killed_of(store);
    put(killed->seen, entry);
    if (killed->count == KILLED_LOST_MAX)
        write_oldest(killed);
    killed->late[(killed->first + killed->count) % KILLED_LOST_MAX] = entry;
    killed->count++;
    return ++killed->sequence;
}

static enum found killed_get(struct store *store, enum store_table table, const void *key,
                             size_t key_size, struct buffer *out)
{
    return store_get(killed_of(store)->seen, table, key, key_size, out);
}

static enum found killed_each(struct store *store, const struct store_range *range)
{
    return store_each(killed_of(store)->seen, range);
}

static uint64_t killed_durable(const struct store *store)
{
    const struct killed_store *killed = (const struct killed_store *)store;
    return killed->sequence - killed->count;
}

static bool killed_close(struct store *store, struct error *)
{
    struct killed_store *killed = killed_of(store);
    while (killed->count > 0)
        free(take_late(killed));
    store_close(killed->seen);
    store_close(killed->disk);
    free(killed);
    return true;
}

// Functions that the share-chain uses; the others belong to the node.
static const struct store_kind killed_kind = {
    .add = killed_add,
    .get = killed_get,
    .each = killed_each,
    .durable = killed_durable,
    .close = killed_close,
};

static struct store *disk_open(const struct test_folder *folder)
{
    if (folder == nullptr)
        return store_memory_new();
    struct error error = {};
    struct store *disk =
        store_lmdb_open(&(struct store_lmdb_options){.path = folder->path}, &error);
    if (disk == nullptr) {
        fprintf(stderr, "%s\n", error.text);
        abort();
    }
    return disk;
}

struct store *killed_store_new(const struct test_folder *folder)
{
    struct killed_store *killed = calloc(1, sizeof(*killed));
    if (killed == nullptr)
        abort();
    killed->base.kind = &killed_kind;
    killed->folder = folder;
    killed->seen = store_memory_new();
    killed->disk = disk_open(folder);
    return &killed->base;
}

struct copying {
    struct store *to;
    enum store_table table;
};

static bool copy_entry(void *context, const void *key, size_t key_size, const void *value,
                       size_t value_size)
{
    const struct copying *copying = context;
    bool is_schema = copying->table == STORE_META && key_size == strlen(STORE_SCHEMA_KEY) &&
                     memcmp(key, STORE_SCHEMA_KEY, key_size) == 0; // every store has it
    if (!is_schema)
        store_put(copying->to, copying->table, key, key_size, value, value_size);
    return true;
}

void killed_store_kill(struct store *store, size_t lost)
{
    struct killed_store *killed = killed_of(store);
    while (killed->count > lost)
        write_oldest(killed);
    while (killed->count > 0)
        free(take_late(killed));
    if (killed->folder != nullptr) {
        store_close(killed->disk);
        killed->disk = disk_open(killed->folder);
    }
    store_close(killed->seen);
    killed->seen = store_memory_new();
    for (int table = 0; table < STORE_TABLES_COUNT; table++) {
        struct copying copying = {killed->seen, (enum store_table)table};
        raw_each(killed->disk, copying.table, nullptr, 0, copy_entry, &copying);
    }
}
