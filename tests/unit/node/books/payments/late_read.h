// Makes one read of a store return FOUND_LATER, so that a test can delay each read in turn.
#ifndef SHOAL_TESTS_UNIT_NODE_BOOKS_PAYMENTS_LATE_READ_H
#define SHOAL_TESTS_UNIT_NODE_BOOKS_PAYMENTS_LATE_READ_H

#include <limits.h>
#include "tests/support/hanging_store.h"

// `before` reads succeed first. The store answers as usual after hanging_store_respond.
static inline void late_read_after(struct hanging_store *hanging, struct store *store,
                                   unsigned before)
{
    store_end_start(store); // otherwise the store repeats the read by itself
    hanging_store_delay(hanging, store, UINT_MAX / 2);
    hanging->reads = hanging->period - before;
}

#endif
