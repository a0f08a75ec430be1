// A visitor for raw_each or store_each that counts the entries.
#ifndef SHOAL_TESTS_SUPPORT_COUNT_ENTRY_H
#define SHOAL_TESTS_SUPPORT_COUNT_ENTRY_H

#include <stddef.h>

// context: a size_t.
static inline bool count_entry(void *context, const void *key, size_t key_size, const void *value,
                               size_t value_size)
{
    size_t *count = context;
    (void)key;
    (void)key_size;
    (void)value;
    (void)value_size;
    (*count)++;
    return true;
}

#endif
