// The assertions of cmocka, under the same names in its versions 1 and 2.
#ifndef SHOAL_TESTS_SUPPORT_ASSERTIONS_H
#define SHOAL_TESTS_SUPPORT_ASSERTIONS_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

// Version 2 deprecates this assertion, and version 1 lacks its successors.
#undef assert_in_range
#define assert_in_range(value, least, most)                                                        \
    assert_in_range_at(__FILE__, __LINE__, (uintmax_t)(value), (uintmax_t)(least),                 \
                       (uintmax_t)(most))

static inline void assert_in_range_at(const char *file, int line, uintmax_t value, uintmax_t least,
                                      uintmax_t most)
{
    if (value < least || value > most)
        fail_msg("%s:%d: %ju is not between %ju and %ju", file, line, value, least, most);
}

#endif
