#include <stdlib.h>
#include <string.h>
#include "dht/transport/envelope.h"
#include "node/base/bytes.h"
#include "tests/support/unit.h"

#define CHECK(...) check((const uint8_t[]){__VA_ARGS__}, sizeof((const uint8_t[]){__VA_ARGS__}))

// The size of the accepted array, or 0.
static size_t check(const uint8_t *data, size_t size)
{
    size_t used = 0;
    uint8_t *copy =
        malloc(size); // on the heap, so that AddressSanitizer detects reads beyond the end
    memcpy(copy, data, size);
    bool is_right = envelope_check(copy, size, &used);
    free(copy);
    return is_right ? used : 0;
}

UNIT_TEST(every_allowed_type_is_measured)
{
    assert_int_equal(CHECK(0x90), 1);
    assert_int_equal(CHECK(0x95, 0x00, 0x7f, 0xe0, 0xc0, 0xc3), 6);
    assert_int_equal(CHECK(0x91, 0xcc, 1), 3);
    assert_int_equal(CHECK(0x91, 0xcd, 1, 2), 4);
    assert_int_equal(CHECK(0x91, 0xce, 1, 2, 3, 4), 6);
    assert_int_equal(CHECK(0x91, 0xcf, 1, 2, 3, 4, 5, 6, 7, 8), 10);
    assert_int_equal(CHECK(0x91, 0xd3, 1, 2, 3, 4, 5, 6, 7, 8), 10);
    assert_int_equal(CHECK(0x91, 0xa2, 'a', 'b'), 4);
    assert_int_equal(CHECK(0x91, 0xd9, 1, 'a'), 4);
    assert_int_equal(CHECK(0x91, 0xda, 0, 1, 'a'), 5);
    assert_int_equal(CHECK(0x91, 0xc4, 2, 9, 9), 5);
    assert_int_equal(CHECK(0x91, 0xc5, 0, 1, 9), 5);
    assert_int_equal(CHECK(0x91, 0xc6, 0, 0, 0, 1, 9), 7);
    assert_int_equal(CHECK(0xdc, 0, 1, 0x01), 4);
    assert_int_equal(CHECK(0xdd, 0, 0, 0, 1, 0x01), 6);
    assert_int_equal(CHECK(0x91, 0x01, 0xff, 0xff), 2);
}

UNIT_TEST(maps_floats_extensions_and_bare_values_are_refused)
{
    static const uint8_t types[] = {0x80, 0xc1, 0xc7, 0xc8, 0xc9, 0xca,
                                    0xcb, 0xd4, 0xd5, 0xd8, 0xde, 0xdf};
    for (size_t i = 0; i < sizeof types; i++)
        assert_int_equal(
            CHECK(0x91, types[i], 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0), 0);
    assert_int_equal(CHECK(0x01), 0);
    assert_int_equal(CHECK(0xc4, 0), 0);
    assert_false(envelope_check("", 0, &(size_t){}));
}

UNIT_TEST(depth_of_four_is_the_most)
{
    assert_int_equal(CHECK(0x91, 0x91, 0x91, 0x91, 0x01), 5);
    assert_int_equal(CHECK(0x91, 0x91, 0x91, 0x91, 0x90), 0);
}

UNIT_TEST(announcing_more_than_is_there_is_refused)
{
    assert_int_equal(CHECK(0x92, 0x01), 0);
    assert_int_equal(CHECK(0x91, 0xc4, 3, 1, 2), 0);
    assert_int_equal(CHECK(0x91, 0xc6, 0xff, 0xff, 0xff, 0xff, 0), 0);
    assert_int_equal(CHECK(0xdd, 0xff, 0xff, 0xff, 0xff), 0);
    assert_int_equal(CHECK(0x91, 0xdd, 0xff, 0xff, 0xff, 0xff, 0), 0);
    assert_int_equal(CHECK(0xdc, 0), 0);
    assert_int_equal(CHECK(0x91, 0xcd, 1), 0);
}

UNIT_TEST(elements_of_all_arrays_together_are_bounded)
{
    uint8_t data[8 + ENVELOPE_ELEMENTS_MAX] = {0x92, 0x90, 0xdc};
    size_t used;
    data[3] = (ENVELOPE_ELEMENTS_MAX - 2) >> 8;
    data[4] = (ENVELOPE_ELEMENTS_MAX - 2) & 0xff;
    assert_true(envelope_check(data, sizeof data, &used));
    data[4]++;
    assert_false(envelope_check(data, sizeof data, &used));
}

UNIT_TEST(elements_are_read_one_after_the_other)
{
    const uint8_t message[] = {0x95, 5, 0xcd, 1, 2, 0xc4, 2, 8, 9, 0xdc, 0, 3, 1, 2, 3};
    struct reader reader = reader_init(message, sizeof message);
    uint32_t count;
    uint64_t value;
    const uint8_t *data;
    size_t size;
    assert_true(envelope_read_array(&reader, &count));
    assert_int_equal(count, 5);
    assert_true(envelope_read_uint(&reader, 5, &value));
    assert_int_equal(value, 5);
    assert_true(envelope_read_uint(&reader, UINT64_MAX, &value));
    assert_int_equal(value, 0x102);
    assert_true(envelope_read_bytes(&reader, &data, &size));
    assert_int_equal(size, 2);
    assert_ptr_equal(data, message + 7);
    assert_true(envelope_read_array(&reader, &count));
    assert_int_equal(count, 3);
}

UNIT_TEST(element_of_another_type_or_too_large_is_refused)
{
    const uint8_t number[] = {7};
    const uint8_t nothing[] = {0xc0};
    uint32_t count;
    uint64_t value;
    const uint8_t *data;
    size_t size;
    struct reader readers[5];
    for (size_t i = 0; i < 5; i++)
        readers[i] = reader_init(i < 3 ? number : nothing, 1);
    assert_false(envelope_read_uint(&readers[0], 6, &value));
    assert_false(envelope_read_bytes(&readers[1], &data, &size));
    assert_false(envelope_read_array(&readers[2], &count));
    assert_false(envelope_read_uint(&readers[3], 6, &value));
    assert_false(envelope_read_bytes(&readers[4], &data, &size));
}
