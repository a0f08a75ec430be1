// Reads a store by table and whole key, for tests of the stored bytes. A read that returns
// FOUND_LATER ends the test program.
#ifndef SHOAL_TESTS_SUPPORT_RAW_STORE_H
#define SHOAL_TESTS_SUPPORT_RAW_STORE_H

#include <assert.h>
#include "sharechain/store/store.h"

// False if the key does not exist.
static inline bool raw_get(struct store *store, enum store_table table, const void *key,
                           size_t key_size, struct buffer *out)
{
    enum found found = store_get(store, table, key, key_size, out);
    assert(found != FOUND_LATER);
    return found == FOUND_YES;
}

struct raw_walk {
    store_visitor *visitor;
    void *context;
    bool goes_on;
};

static inline bool raw_visit(void *context, const void *key, size_t key_size, const void *value,
                             size_t value_size)
{
    struct raw_walk *walk = context;
    walk->goes_on = walk->visitor(walk->context, key, key_size, value, value_size);
    return walk->goes_on;
}

// Visits the entries from this key on (size 0: all). False if the visitor stopped the walk.
// A struct would not make the calls simpler. NOLINTNEXTLINE(readability-function-size)
static inline bool raw_each(struct store *store, enum store_table table, const void *from,
                            size_t from_size, store_visitor *visitor, void *context)
{
    struct raw_walk walk = {visitor, context, true};
    const struct store_range range = {.table = table,
                                      .from = from,
                                      .from_size = from_size,
                                      .visitor = raw_visit,
                                      .context = &walk};
    enum found found = store_each(store, &range);
    assert(found != FOUND_LATER);
    return walk.goes_on;
}

#endif
