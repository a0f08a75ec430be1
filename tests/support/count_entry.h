// A visitor for raw_each or store_each that counts the entries.
#ifndef SHOAL_TESTS_SUPPORT_COUNT_ENTRY_H
#define SHOAL_TESTS_SUPPORT_COUNT_ENTRY_H

#include <stddef.h>

// context: a size_t.
static inline bool count_entry(void *context, const void *, size_t, const void *, size_t)
{
    size_t *count = context;
    (*count)++;
    return true;
}

#endif
