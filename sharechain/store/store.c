#include "sharechain/store/store.h"

#include <assert.h>
#include <string.h>
#include "node/base/memory.h"

// While the node starts, a read counts as failed after this many attempts.
#define START_ATTEMPTS 4
#define HEALTH_LOOK_MS 20

// Callers build keys from numbers, hashes and checked names, so the size is always valid.
static void check_key(enum store_table table, const void *key, size_t key_size)
{
    assert((unsigned)table < STORE_TABLES_COUNT);
    assert(key != nullptr && key_size >= 1 && key_size <= STORE_KEY_SIZE_MAX);
}

struct store_entry *store_entry_new(enum store_table table, const void *key, size_t key_size,
                                    const void *value, size_t value_size)
{
    assert(value_size <= SIZE_MAX - sizeof(struct store_entry) - key_size);
    struct store_entry *entry = memory_resize(nullptr, 1, sizeof *entry + key_size + value_size);
    *entry = (struct store_entry){.table = table, .key_size = key_size, .value_size = value_size};
    memcpy(entry->bytes, key, key_size);
    if (value_size > 0) // value may be nullptr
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
    store->changes_count++;
    return store->kind->add(store, store_entry_new(table, key, key_size, value, value_size));
}

uint64_t store_remove(struct store *store, enum store_table table, const void *key, size_t key_size)
{
    check_key(table, key, key_size);
    assert(!store_is_schema_record(table, key, key_size));
    struct store_entry *entry = store_entry_new(table, key, key_size, nullptr, 0);
    entry->is_removal = true;
    store->changes_count++;
    return store->kind->add(store, entry);
}

// During the start no event loop repeats a read that gave FOUND_LATER, so the store does it.
static bool is_repeated(const struct store *store, unsigned attempts)
{
    return !store->has_started && attempts < START_ATTEMPTS;
}

enum found store_get(struct store *store, enum store_table table, const void *key, size_t key_size,
                     struct buffer *out)
{
    check_key(table, key, key_size);
    for (unsigned attempts = 1;; attempts++) {
        enum found found = store->kind->get(store, table, key, key_size, out);
        if (found != FOUND_LATER || !is_repeated(store, attempts))
            return found;
    }
}

uint32_t store_read_schema(struct store *store)
{
    struct buffer value = BUFFER_ON_STACK(sizeof(uint32_t));
    enum found found =
        store_get(store, STORE_META, STORE_SCHEMA_KEY, strlen(STORE_SCHEMA_KEY), &value);
    struct reader reader = reader_init(value.data, value.size);
    uint32_t schema = read_u32(&reader);
    return found == FOUND_YES && reader_is_done(&reader) ? schema : STORE_SCHEMA;
}

struct store_progress {
    const struct store_range *range;
    size_t count;
    bool has_ended;
    uint8_t last[STORE_KEY_SIZE_MAX + 1]; // the last visited key and a zero: the next possible key
    size_t last_size;
};

static bool visit(void *context, const void *key, size_t key_size, const void *value,
                  size_t value_size)
{
    struct store_progress *walk = context;
    const struct store_range *range = walk->range;
    walk->has_ended = range->prefix_size > 0 && (key_size < range->prefix_size ||
                                                 memcmp(key, range->from, range->prefix_size) != 0);
    if (walk->has_ended)
        return false;
    walk->count++;
    memcpy(walk->last, key, key_size);
    walk->last[key_size] = 0;
    walk->last_size = key_size;
    walk->has_ended = !range->visitor(range->context, key, key_size, value, value_size) ||
                      walk->count == range->count_max;
    return !walk->has_ended;
}

// A repeated walk continues behind the last visited key, so the visitor sees each entry once.
enum found store_each(struct store *store, const struct store_range *range)
{
    assert((unsigned)range->table < STORE_TABLES_COUNT);
    assert(range->prefix_size <= range->from_size && range->from_size <= STORE_KEY_SIZE_MAX);
    struct store_progress walk = {.range = range};
    struct store_range remainder = *range;
    uint8_t from[sizeof walk.last];
    remainder.visitor = visit;
    remainder.context = &walk;
    for (unsigned attempts = 1;; attempts++) {
        size_t before = walk.count;
        if (store->kind->each(store, &remainder) != FOUND_LATER || walk.has_ended)
            return walk.count > 0 ? FOUND_YES : FOUND_NO;
        if (walk.count > before) {
            attempts = 1;
            remainder.from_size = walk.last_size + 1;
            remainder.from = memcpy(from, walk.last, remainder.from_size);
        }
        if (!is_repeated(store, attempts))
            return FOUND_LATER;
    }
}

void store_end_start(struct store *store)
{
    store->has_started = true;
    if (store->kind->end_start != nullptr)
        store->kind->end_start(store);
}

enum store_reading store_reading(const struct store *store)
{
    return store->kind->reading == nullptr ? STORE_IDLE : store->kind->reading(store);
}

bool store_is_silent(const struct store *store)
{
    return store_reading(store) == STORE_SILENT;
}

uint64_t store_flush(struct store *store)
{
    return store->kind->flush == nullptr ? 0 : store->kind->flush(store);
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
    return store->kind->health == nullptr ? STORE_HEALTHY : store->kind->health(store);
}

void store_health_text(const struct store *store, struct error *error)
{
    if (store->kind->describe_health != nullptr)
        store->kind->describe_health(store, error);
    else
        error_clear(error);
}

uint64_t store_pending_bytes(const struct store *store)
{
    return store->kind->pending_bytes == nullptr ? 0 : store->kind->pending_bytes(store);
}

bool store_is_nearly_full(const struct store *store)
{
    return store->kind->is_nearly_full != nullptr && store->kind->is_nearly_full(store);
}

bool store_next_commit(struct store *store, struct store_commit *commit)
{
    return store->kind->next_commit != nullptr && store->kind->next_commit(store, commit);
}

bool store_has_damage(struct store *store)
{
    return store->kind->has_damage != nullptr && store->kind->has_damage(store);
}

bool store_next_notice(struct store *store, struct store_notice *notice)
{
    return store->kind->next_notice != nullptr && store->kind->next_notice(store, notice);
}

bool store_settle(struct store *store, unsigned timeout_ms)
{
    return store->kind->settle == nullptr || store->kind->settle(store, timeout_ms);
}

bool store_settle_unless_full(struct store *store, unsigned timeout_ms)
{
    for (unsigned ms = 0; ms < timeout_ms && store_health(store) != STORE_DISK_FULL;
         ms += HEALTH_LOOK_MS) {
        if (store_settle(store, HEALTH_LOOK_MS))
            return true;
    }
    return false;
}

bool store_hold(struct store *store, bool is_held)
{
    store->is_held = is_held;
    return store->kind->hold == nullptr || store->kind->hold(store, is_held);
}

bool store_reread(struct store *store)
{
    return store->kind->reread == nullptr || store->kind->reread(store);
}

bool store_close(struct store *store)
{
    struct error ignored;
    return store_close_with_reason(store, &ignored);
}

bool store_close_with_reason(struct store *store, struct error *error)
{
    error_clear(error);
    return store == nullptr || store->kind->close(store, error);
}
