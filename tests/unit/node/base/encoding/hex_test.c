#include "node/base/encoding/hex.h"

#include <stdio.h>
#include <string.h>
#include "tests/support/unit.h"

UNIT_TEST(bytes_become_lower_case_pairs)
{
    static const uint8_t bytes[] = {0x00, 0x09, 0xaf, 0xF0, 0xff};
    char text[11];
    hex_encode(bytes, sizeof bytes, text);
    assert_string_equal(text, "0009aff0ff");
    hex_encode(nullptr, 0, text);
    assert_string_equal(text, "");
}

UNIT_TEST(both_cases_are_decoded)
{
    uint8_t bytes[4];
    assert_true(hex_decode("0aBcDEf9", 8, bytes, 4));
    assert_memory_equal(bytes, "\x0a\xbc\xde\xf9", 4);
    assert_true(hex_decode("", 0, bytes, 0));
}

UNIT_TEST(wrong_sizes_are_refused)
{
    uint8_t bytes[4];
    assert_false(hex_decode("00112", 5, bytes, 2));
    assert_false(hex_decode("001122", 6, bytes, 2));
    assert_false(hex_decode("0011", 4, bytes, 3));
    assert_false(hex_decode("0", 1, bytes, 0));
}

UNIT_TEST(each_byte_is_written_as_by_printf)
{
    for (unsigned value = 0; value < 256; value++) {
        char text[3], expected[3];
        hex_encode(&(uint8_t){(uint8_t)value}, 1, text);
        snprintf(expected, sizeof expected, "%02x", value);
        assert_string_equal(text, expected);
    }
}

// All 256 characters in both positions of a pair.
UNIT_TEST(exactly_the_22_digits_are_digits)
{
    static const char digits[] = "0123456789abcdefABCDEF";
    for (int c = 0; c < 256; c++) {
        const char *found = memchr(digits, c, 22);
        int expected = found == nullptr      ? -1
                       : found - digits < 16 ? (int)(found - digits)
                                             : (int)(found - digits) - 6;
        assert_int_equal(hex_digit((char)c), expected);
        char text[2] = {(char)c, '1'};
        uint8_t byte;
        assert_int_equal(hex_decode(text, 2, &byte, 1), expected >= 0);
        char other[2] = {'1', (char)c};
        assert_int_equal(hex_decode(other, 2, &byte, 1), expected >= 0);
        if (expected >= 0)
            assert_int_equal(byte, 16 + expected);
    }
}

// Long texts are decoded in runs, and their remainder singly.
UNIT_TEST(each_character_counts_at_each_place_of_a_long_text)
{
    enum { SIZE = 35 };
    for (size_t at = 0; at < 2 * SIZE; at++) {
        for (int c = 0; c < 256; c++) {
            char text[2 * SIZE];
            uint8_t bytes[SIZE], expected[SIZE] = {};
            int value = hex_digit((char)c);
            memset(text, '0', sizeof text);
            text[at] = (char)c;
            assert_int_equal(hex_decode(text, sizeof text, bytes, SIZE), value >= 0);
            if (value < 0)
                continue;
            expected[at / 2] = (uint8_t)(at % 2 == 0 ? value << 4 : value);
            assert_memory_equal(bytes, expected, SIZE);
        }
    }
}

UNIT_TEST(a_percent_sign_needs_two_digits)
{
    assert_int_equal(hex_percent("%2fx", 4), '/');
    assert_int_equal(hex_percent("%00", 3), 0);
    assert_int_equal(hex_percent("%2F", 2), -1);
    assert_int_equal(hex_percent("%2g", 3), -1);
    assert_int_equal(hex_percent("2Fx", 3), -1);
    assert_int_equal(hex_percent("", 0), -1);
}
