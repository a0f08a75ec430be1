// Shared by the tests of Stratum V2: cmocka with its headers, hex literals, and the two keys of a
// handshake that the reference implementation made with fixed secrets.
#ifndef SHOAL_TESTS_UNIT_STRATUM_V2_SUPPORT_H
#define SHOAL_TESTS_UNIT_STRATUM_V2_SUPPORT_H

#include "tests/unit/node/coin/support.h"
#include "tests/support/seeded.h"

#define KEY_TO_SERVER "bd5b1ff2041d21785ecc14f31b1955a6b000dbcfb2759a6a9fbe7f41fec65128"
#define KEY_TO_CLIENT "33fc2c9aa92e9f3561812f5500f2a631078f1e4cc3b576b2508083b2b3aeb95e"

static inline void assert_hex_equal(const void *data, size_t size, const char *hex)
{
    char text[2 * 2048 + 1];
    assert_true(size <= 2048);
    hex_encode(data, size, text);
    assert_string_equal(text, hex);
}

#endif
