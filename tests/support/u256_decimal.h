// Reads the decimal numbers that documents and test vectors contain. The node only writes them.
#ifndef SHOAL_TESTS_SUPPORT_U256_DECIMAL_H
#define SHOAL_TESTS_SUPPORT_U256_DECIMAL_H

#include <string.h>
#include "node/base/encoding/u256.h"

// False unless the text has the form that u256_to_decimal writes.
static inline bool u256_from_decimal(struct u256 *out, const char *text)
{
    size_t size = strlen(text);
    if (size == 0 || size > 78 || (size > 1 && text[0] == '0'))
        return false;
    struct u256 value = {};
    for (size_t i = 0; i < size; i++) {
        if (text[i] < '0' || text[i] > '9')
            return false;
        bool overflowed;
        struct u256 digit = u256_from_u64((uint64_t)(text[i] - '0'));
        value = u256_multiply_u64(&value, 10, &overflowed);
        value = u256_add(&value, &digit);
        if (overflowed || u256_compare(&value, &digit) < 0)
            return false;
    }
    *out = value;
    return true;
}

#endif
