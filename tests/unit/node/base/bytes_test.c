#include "node/base/bytes.h"

#include <string.h>
#include "tests/support/unit.h"

UNIT_TEST(integers_are_read_in_their_byte_order)
{
    static const uint8_t source[] = {1,  2,  3,  4,  5,  6,  7,  8,  9,  10, 11, 12, 13, 14,
                                     15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27};
    struct reader reader = reader_init(source, sizeof source);
    assert_int_equal(read_u8(&reader), 0x01);
    assert_int_equal(read_u16(&reader), 0x0302);
    assert_int_equal(read_u32(&reader), 0x07060504);
    assert_true(read_u64(&reader) == UINT64_C(0x0f0e0d0c0b0a0908));
    assert_int_equal(read_u32_be(&reader), 0x10111213);
    assert_true(read_u64_be(&reader) == UINT64_C(0x1415161718191a1b));
    assert_true(reader_is_done(&reader));
}

UNIT_TEST(written_integers_have_their_byte_order)
{
    struct buffer buffer = buffer_init(100);
    write_u8(&buffer, 0x01);
    write_u16(&buffer, 0x0302);
    write_u32(&buffer, 0x07060504);
    write_u64(&buffer, UINT64_C(0x0f0e0d0c0b0a0908));
    write_u32_be(&buffer, 0x10111213);
    write_u64_be(&buffer, UINT64_C(0x1415161718191a1b));
    assert_int_equal(buffer.size, 27);
    for (uint8_t i = 0; i < 27; i++)
        assert_int_equal(buffer.data[i], i + 1);
    buffer_clear(&buffer);
}

UNIT_TEST(reading_past_the_end_fails_for_good_and_gives_zeros)
{
    static const uint8_t source[] = {1, 2, 3, 4, 5};
    struct reader reader = reader_init(source, sizeof source);
    assert_true(read_u64(&reader) == 0);
    assert_true(reader.failed);
    // Enough bytes would be left for these reads.
    assert_int_equal(read_u8(&reader), 0);
    assert_int_equal(read_u32_be(&reader), 0);
    assert_int_equal(read_varint(&reader), 0);
    assert_null(read_view(&reader, 1));
    uint8_t out[2] = {9, 9};
    read_bytes(&reader, out, 2);
    assert_int_equal(out[0] | out[1], 0);
    assert_false(reader_is_done(&reader));
}

UNIT_TEST(failure_on_the_last_byte_is_not_done)
{
    static const uint8_t source[] = {1};
    struct reader reader = reader_init(source, 1);
    read_u8(&reader);
    assert_true(reader_is_done(&reader));
    read_u8(&reader);
    assert_int_equal(reader.left, 0);
    assert_false(reader_is_done(&reader));
}

UNIT_TEST(trailing_bytes_are_not_done)
{
    struct reader reader = reader_init("abc", 3);
    read_u16(&reader);
    assert_false(reader.failed);
    assert_false(reader_is_done(&reader));
}

UNIT_TEST(views_of_huge_sizes_do_not_wrap)
{
    struct reader reader = reader_init("abc", 3);
    assert_null(read_view(&reader, SIZE_MAX));
    assert_true(reader.failed);
}

UNIT_TEST(empty_source_gives_empty_views_only)
{
    struct reader reader = reader_init(nullptr, 0);
    read_view(&reader, 0);
    read_bytes(&reader, nullptr, 0);
    assert_true(reader_is_done(&reader));
    assert_int_equal(read_u8(&reader), 0);
    assert_true(reader.failed);
}

UNIT_TEST(varints_round_trip_in_their_shortest_form)
{
    static const struct {
        uint64_t value;
        size_t size;
    } cases[] = {
        {0, 1},
        {0xfc, 1},
        {0xfd, 3},
        {0xffff, 3},
        {0x10000, 5},
        {0xffffffff, 5},
        {UINT64_C(0x100000000), 9},
        {UINT64_MAX, 9},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        uint8_t array[9];
        struct buffer buffer = buffer_init_fixed(array, sizeof array);
        write_varint(&buffer, cases[i].value);
        assert_int_equal(buffer.size, cases[i].size);
        struct reader reader = reader_init(buffer.data, buffer.size);
        assert_true(read_varint(&reader) == cases[i].value);
        assert_true(reader_is_done(&reader));
        reader = reader_init(buffer.data, buffer.size - 1);
        assert_true(read_varint(&reader) == 0 && reader.failed);
    }
}

UNIT_TEST(varints_longer_than_needed_are_refused)
{
    static const uint8_t cases[][10] = {
        // size, followed by the bytes
        {3, 0xfd, 0xfc, 0x00},
        {3, 0xfd, 0x00, 0x00},
        {5, 0xfe, 0xff, 0xff, 0x00, 0x00},
        {5, 0xfe, 0xfc, 0x00, 0x00, 0x00},
        {9, 0xff, 0xff, 0xff, 0xff, 0xff, 0, 0, 0, 0},
        {9, 0xff, 0x01, 0, 0, 0, 0, 0, 0, 0},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct reader reader = reader_init(cases[i] + 1, cases[i][0]);
        assert_true(read_varint(&reader) == 0);
        assert_true(reader.failed);
    }
}

UNIT_TEST(growing_buffer_grows_to_its_cap_and_no_further)
{
    struct buffer buffer = buffer_init(1000);
    for (int i = 0; i < 1000; i++)
        write_u8(&buffer, (uint8_t)i);
    assert_false(buffer.failed);
    assert_int_equal(buffer.size, 1000);
    assert_true(buffer.capacity <= 1000);
    for (int i = 0; i < 1000; i++)
        assert_int_equal(buffer.data[i], (uint8_t)i);
    write_u8(&buffer, 1);
    assert_true(buffer.failed);
    assert_int_equal(buffer.size, 1000);
    buffer_clear(&buffer);
    assert_null(buffer.data);
}

UNIT_TEST(small_cap_is_kept_from_the_first_allocation)
{
    struct buffer buffer = buffer_init(3);
    assert_true(buffer_reserve(&buffer, 3));
    assert_int_equal(buffer.capacity, 3);
    assert_false(buffer_reserve(&buffer, 4));
    assert_true(buffer.failed);
    buffer_clear(&buffer);
}

UNIT_TEST(requests_of_huge_sizes_do_not_wrap)
{
    struct buffer buffer = buffer_init(1000);
    write_u8(&buffer, 1);
    assert_false(buffer_reserve(&buffer, SIZE_MAX));
    buffer_reset(&buffer);
    write_u8(&buffer, 1);
    assert_false(buffer_reserve(&buffer, SIZE_MAX - 1));
    buffer_clear(&buffer);
}

UNIT_TEST(failed_buffer_takes_nothing_until_reset)
{
    uint8_t array[4];
    struct buffer buffer = buffer_init_fixed(array, sizeof array);
    write_u8(&buffer, 7);
    write_u32(&buffer, 0xffffffff);
    assert_true(buffer.failed);
    write_u8(&buffer, 8); // this one would fit
    write_text(&buffer, "x");
    write_format(&buffer, "%d", 1);
    assert_int_equal(buffer.size, 1);
    buffer_reset(&buffer);
    assert_false(buffer.failed);
    write_u32(&buffer, 0x04030201);
    assert_int_equal(buffer.size, 4);
    assert_int_equal(array[3], 4);
}

UNIT_TEST(fixed_buffer_never_writes_behind_its_array)
{
    uint8_t array[16];
    memset(array, 0xee, sizeof array);
    struct buffer buffer = buffer_init_fixed(array, 8);
    write_varint(&buffer, UINT64_MAX); // needs 9
    assert_true(buffer.failed);
    assert_int_equal(buffer.size, 0);
    buffer_reset(&buffer);
    write_bytes(&buffer, "123456789", 9);
    assert_true(buffer.failed);
    buffer_reset(&buffer);
    write_format(&buffer, "%s", "12345678"); // no room for the zero
    assert_true(buffer.failed);
    for (size_t i = 0; i < sizeof array; i++)
        assert_int_equal(array[i], 0xee);
    buffer_reset(&buffer);
    write_u64(&buffer, 1);
    assert_false(buffer.failed);
    assert_int_equal(array[8], 0xee);
    buffer_clear(&buffer);
    assert_ptr_equal(buffer.data, array);
    assert_int_equal(buffer.capacity, 8);
}

UNIT_TEST(formatted_text_is_appended_with_a_zero_behind_it)
{
    struct buffer buffer = buffer_init(1000);
    write_text(&buffer, "a");
    write_format(&buffer, "%s-%05d", "b", 42);
    assert_int_equal(buffer.size, 8);
    assert_string_equal((const char *)buffer.data, "ab-00042");
    write_format(&buffer, "%500d", 7); // more than the first allocation
    assert_int_equal(buffer.size, 508);
    assert_string_equal((const char *)buffer.data + 507, "7");
    buffer_clear(&buffer);
}

UNIT_TEST(formatted_text_of_every_size_is_whole)
{
    for (int size = 1; size < 300; size++) {
        struct buffer buffer = buffer_init(1000);
        write_format(&buffer, "%0*d", size, 7);
        assert_int_equal(buffer.size, size);
        assert_string_equal((const char *)buffer.data + size - 1, "7");
        buffer_clear(&buffer);
    }
}

UNIT_TEST(consuming_keeps_the_rest)
{
    struct buffer buffer = buffer_init(100);
    write_text(&buffer, "abcdef");
    buffer_consume(&buffer, 0);
    buffer_consume(&buffer, 4);
    assert_int_equal(buffer.size, 2);
    assert_memory_equal(buffer.data, "ef", 2);
    write_text(&buffer, "g");
    buffer_consume(&buffer, 3);
    assert_int_equal(buffer.size, 0);
    buffer_clear(&buffer);
}

UNIT_TEST(clearing_a_zeroed_buffer_is_fine)
{
    struct buffer buffer = {};
    buffer_clear(&buffer);
    buffer_consume(&buffer, 0);
    write_u8(&buffer, 1); // its cap is 0
    assert_true(buffer.failed);
}
