// Makes a store refuse reads, as while its disk does not respond. Puts go on.
#ifndef SHOAL_TESTS_SUPPORT_HANGING_STORE_H
#define SHOAL_TESTS_SUPPORT_HANGING_STORE_H

#include <string.h>
#include "sharechain/store/store.h"

struct hanging_store {
    struct store_kind kind;
    const struct store_kind *responding;
    uint8_t first[4]; // for hanging_store_hang_from
};

static inline uint64_t *hanging_store_refused(void)
{
    static uint64_t count;
    return &count;
}

static inline uint64_t hanging_store_count(const struct store *store)
{
    (void)store;
    return *hanging_store_refused();
}

static inline bool hanging_store_get(struct store *store, enum store_table table, const void *key,
                                     size_t key_size, struct buffer *out)
{
    (void)store;
    (void)table;
    (void)key;
    (void)key_size;
    (void)out;
    ++*hanging_store_refused();
    return false;
}

static inline bool hanging_store_each(struct store *store, const struct store_range *range)
{
    (void)store;
    (void)range;
    ++*hanging_store_refused();
    return false;
}

static inline void hanging_store_hang(struct hanging_store *hanging, struct store *store)
{
    hanging->responding = store->kind;
    hanging->kind = *store->kind;
    hanging->kind.get = hanging_store_get;
    hanging->kind.each = hanging_store_each;
    hanging->kind.reads_refused = hanging_store_count;
    store->kind = &hanging->kind;
}

static inline bool hanging_store_get_some(struct store *store, enum store_table table,
                                          const void *key, size_t key_size, struct buffer *out)
{
    const struct hanging_store *hanging = (const struct hanging_store *)store->kind;
    bool hangs = key_size >= sizeof(hanging->first) &&
                 memcmp(key, hanging->first, sizeof(hanging->first)) == 0;
    return hangs ? hanging_store_get(store, table, key, key_size, out)
                 : hanging->responding->get(store, table, key, key_size, out);
}

// Only keys that begin with this number, in big endian, cannot be read.
static inline void hanging_store_hang_from(struct hanging_store *hanging, struct store *store,
                                           uint32_t first)
{
    hanging_store_hang(hanging, store);
    hanging->kind.get = hanging_store_get_some;
    hanging->kind.each = hanging->responding->each;
    for (size_t i = 0; i < sizeof(hanging->first); i++)
        hanging->first[i] = (uint8_t)(first >> (24 - 8 * i));
}

static inline void hanging_store_respond(const struct hanging_store *hanging, struct store *store)
{
    store->kind = hanging->responding;
}

#endif
