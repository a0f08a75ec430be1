#include "sharechain/store/store.h"

#include <assert.h>
#include <string.h>
#include "node/base/memory.h"

// Callers build keys from numbers, hashes and checked names, so the size is always valid.
static void check_key(enum store_table table, const void *key, size_t key_size)
{
    assert((unsigned)table < STORE_TABLES_COUNT);
    assert(key != NULL && key_size >= 1 && key_size <= STORE_KEY_SIZE_MAX);
}

struct store_entry *store_entry_new(enum store_table table, const void *key, size_t key_size,
                                    const void *value, size_t value_size)
{
    assert(value_size <= SIZE_MAX - sizeof(struct store_entry) - key_size);
    struct store_entry *entry = memory_resize(NULL, 1, sizeof *entry + key_size + value_size);
    *entry = (struct store_entry){.table = table, .key_size = key_size, .value_size = value_size};
    memcpy(entry->bytes, key, key_size);
    if (value_size > 0) // value may be NULL
        memcpy(entry->bytes + key_size, value, value_size);
    return entry;
}

const uint8_t *store_entry_value(const struct store_entry *entry)
{
    return entry->bytes + entry->key_size;
}

uint64_t store_entry_size(const struct store_entry *entry)
{
    return (uint64_t)entry->key_size + entry->value_size;
}

bool store_is_schema_record(enum store_table table, const void *key, size_t key_size)
{
    return table == STORE_META && key_size == strlen(STORE_SCHEMA_KEY) &&
           memcmp(key, STORE_SCHEMA_KEY, key_size) == 0;
}

// Table, key and value are separate at every caller; a struct would not make the calls simpler.
// NOLINTNEXTLINE(readability-function-size)
uint64_t store_put(struct store *store, enum store_table table, const void *key, size_t key_size,
                   const void *value, size_t value_size)
{
    check_key(table, key, key_size);
    assert(!store_is_schema_record(table, key, key_size));
    return store->kind->add(store, store_entry_new(table, key, key_size, value, value_size));
}

uint64_t store_remove(struct store *store, enum store_table table, const void *key, size_t key_size)
{
    check_key(table, key, key_size);
    assert(!store_is_schema_record(table, key, key_size));
    struct store_entry *entry = store_entry_new(table, key, key_size, NULL, 0);
    entry->is_removal = true;
    return store->kind->add(store, entry);
}

bool store_get(struct store *store, enum store_table table, const void *key, size_t key_size,
               struct buffer *out)
{
    check_key(table, key, key_size);
    return store->kind->get(store, table, key, key_size, out);
}

// Same reason as above. NOLINTNEXTLINE(readability-function-size)
bool store_each(struct store *store, enum store_table table, const void *from, size_t from_size,
                store_visitor *visitor, void *context)
{
    assert((unsigned)table < STORE_TABLES_COUNT);
    assert(from == NULL || (from_size >= 1 && from_size <= STORE_KEY_SIZE_MAX));
    return store->kind->each(store, &(struct store_range){.table = table,
                                                          .from = from,
                                                          .from_size = from == NULL ? 0 : from_size,
                                                          .visitor = visitor,
                                                          .context = context});
}

void store_limit_reads(struct store *store)
{
    if (store->kind->limit_reads != NULL)
        store->kind->limit_reads(store);
}

uint64_t store_reads_refused(const struct store *store)
{
    return store->kind->reads_refused == NULL ? 0 : store->kind->reads_refused(store);
}

uint64_t store_flush(struct store *store)
{
    return store->kind->flush == NULL ? 0 : store->kind->flush(store);
}

uint64_t store_durable(const struct store *store)
{
    return store->kind->durable(store);
}

bool store_will_commit(const struct store *store, uint64_t sequence)
{
    return !store->is_held && sequence > store_durable(store);
}

enum store_health store_health(const struct store *store)
{
    return store->kind->health == NULL ? STORE_HEALTHY : store->kind->health(store);
}

void store_health_text(const struct store *store, char *out, size_t capacity)
{
    if (store->kind->describe_health != NULL)
        store->kind->describe_health(store, out, capacity);
    else if (capacity > 0)
        out[0] = '\0';
}

uint64_t store_pending_bytes(const struct store *store)
{
    return store->kind->pending_bytes == NULL ? 0 : store->kind->pending_bytes(store);
}

bool store_is_nearly_full(const struct store *store)
{
    return store->kind->is_nearly_full != NULL && store->kind->is_nearly_full(store);
}

bool store_next_commit(struct store *store, struct store_commit *commit)
{
    return store->kind->next_commit != NULL && store->kind->next_commit(store, commit);
}

bool store_next_notice(struct store *store, struct store_notice *notice)
{
    return store->kind->next_notice != NULL && store->kind->next_notice(store, notice);
}

bool store_settle(struct store *store, unsigned timeout_ms)
{
    return store->kind->settle == NULL || store->kind->settle(store, timeout_ms);
}

bool store_hold(struct store *store, bool is_held)
{
    store->is_held = is_held;
    return store->kind->hold == NULL || store->kind->hold(store, is_held);
}

bool store_reread(struct store *store)
{
    return store->kind->reread == NULL || store->kind->reread(store);
}

bool store_close(struct store *store)
{
    char reason[1];
    return store_close_with_reason(store, reason, sizeof reason);
}

bool store_close_with_reason(struct store *store, char *reason, size_t capacity)
{
    reason[0] = '\0';
    return store == NULL || store->kind->close(store, reason, capacity);
}
