// Makes reads of a store return FOUND_LATER, as on a slow or hung disk. Writes still work.
#ifndef SHOAL_TESTS_SUPPORT_HANGING_STORE_H
#define SHOAL_TESTS_SUPPORT_HANGING_STORE_H

#include <string.h>
#include "sharechain/store/store.h"

struct hanging_store {
    struct store_kind kind; // must be first
    const struct store_kind *responding;
    enum store_reading reading; // what the store reports
    bool has_first;             // see hanging_store_hang_from
    uint8_t first[4];
    unsigned period; // see hanging_store_delay
    unsigned reads;
    unsigned late_count; // reads that returned FOUND_LATER
};

static inline struct hanging_store *hanging_store_of(const struct store *store)
{
    return (struct hanging_store *)(uintptr_t)store->kind;
}

static inline bool hanging_store_is_late(struct hanging_store *hanging, const void *key,
                                         size_t key_size)
{
    bool is_late = hanging->has_first ? key_size >= sizeof(hanging->first) &&
                                            memcmp(key, hanging->first, sizeof(hanging->first)) == 0
                                      : hanging->reads % hanging->period == 0;
    hanging->reads++;
    hanging->late_count += is_late ? 1 : 0;
    return is_late;
}

static inline enum found hanging_store_get(struct store *store, enum store_table table,
                                           const void *key, size_t key_size, struct buffer *out)
{
    struct hanging_store *hanging = hanging_store_of(store);
    return hanging_store_is_late(hanging, key, key_size)
               ? FOUND_LATER
               : hanging->responding->get(store, table, key, key_size, out);
}

static inline enum found hanging_store_each(struct store *store, const struct store_range *range)
{
    struct hanging_store *hanging = hanging_store_of(store);
    return hanging_store_is_late(hanging, nullptr, 0) ? FOUND_LATER
                                                      : hanging->responding->each(store, range);
}

static inline enum store_reading hanging_store_reading(const struct store *store)
{
    return hanging_store_of(store)->reading;
}

// The next get or walk returns FOUND_LATER, and then one in every `period`. Before store_end_start
// the store repeats such a read by itself.
static inline void hanging_store_delay(struct hanging_store *hanging, struct store *store,
                                       unsigned period)
{
    *hanging = (struct hanging_store){.kind = *store->kind,
                                      .responding = store->kind,
                                      .reading = STORE_WAITING,
                                      .period = period};
    hanging->kind.get = hanging_store_get;
    hanging->kind.each = hanging_store_each;
    hanging->kind.reading = hanging_store_reading;
    store->kind = &hanging->kind;
}

// All reads return FOUND_LATER, and the store reports STORE_SILENT.
static inline void hanging_store_hang(struct hanging_store *hanging, struct store *store)
{
    hanging_store_delay(hanging, store, 1);
    hanging->reading = STORE_SILENT;
}

// Only keys that begin with this number, in big endian, cannot be read. Walks succeed.
static inline void hanging_store_hang_from(struct hanging_store *hanging, struct store *store,
                                           uint32_t first)
{
    hanging_store_hang(hanging, store);
    hanging->has_first = true;
    for (size_t i = 0; i < sizeof(hanging->first); i++)
        hanging->first[i] = (uint8_t)(first >> (24 - 8 * i));
}

static inline void hanging_store_respond(const struct hanging_store *hanging, struct store *store)
{
    store->kind = hanging->responding;
}

#endif
