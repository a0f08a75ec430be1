#include "node/base/json/json.h"

#include <math.h>
#include <string.h>
#include "tests/support/seeded.h"
#include "tests/support/unit.h"

#define COUNT_OF(array) (sizeof(array) / sizeof((array)[0]))

static void begin(struct json_writer *writer, struct buffer *buffer)
{
    *buffer = buffer_init(1 << 20);
    *writer = json_writer_init(buffer);
}

static void assert_written(struct buffer *buffer, const char *expected)
{
    assert_false(buffer->failed);
    write_u8(buffer, 0);
    assert_string_equal((const char *)buffer->data, expected);
    buffer_clear(buffer);
}

UNIT_TEST(commas_stand_between_values_and_nowhere_else)
{
    struct buffer buffer;
    struct json_writer writer;
    begin(&writer, &buffer);
    json_begin_object(&writer, nullptr);
    json_begin_array(&writer, "empty");
    json_end_array(&writer);
    json_begin_array(&writer, "list");
    json_write_u64(&writer, nullptr, UINT64_MAX);
    json_write_i64(&writer, nullptr, INT64_MIN);
    json_begin_object(&writer, nullptr);
    json_end_object(&writer);
    json_write_null(&writer, nullptr);
    json_end_array(&writer);
    json_write_text(&writer, "text", "x");
    json_write_text(&writer, "none", nullptr);
    json_write_bool(&writer, "yes", true);
    json_write_bool(&writer, "no", false);
    json_write_hex(&writer, "hex", "\x00\xff", 2);
    json_end_object(&writer);
    assert_written(&buffer,
                   "{\"empty\":[],\"list\":[18446744073709551615,-9223372036854775808,{},null],"
                   "\"text\":\"x\",\"none\":null,\"yes\":true,\"no\":false,\"hex\":\"00ff\"}");
}

UNIT_TEST(outermost_values_need_no_container)
{
    struct buffer buffer;
    struct json_writer writer;
    begin(&writer, &buffer);
    json_write_text(&writer, nullptr, "a");
    assert_written(&buffer, "\"a\"");
}

UNIT_TEST(text_is_escaped_where_json_terminals_or_utf8_need_it)
{
    static const struct {
        const char *text;
        const char *json;
    } cases[] = {
        {"", "\"\""},
        {"a/b<c>", "\"a/b<c>\""},
        {"\"\\", "\"\\\"\\\\\""},
        {"\b\f\n\r\t", "\"\\b\\f\\n\\r\\t\""},
        {"\x01\x1b[31m\x1f\x7f", "\"\\u0001\\u001b[31m\\u001f\\u007f\""},
        {"\xc2\x80\xc2\x9b\xc2\xa0", "\"\\u0080\\u009b\xc2\xa0\""},
        {"\xc3\xa9\xe2\x82\xac\xf0\x9f\x98\x80", "\"\xc3\xa9\xe2\x82\xac\xf0\x9f\x98\x80\""},
        {"\xed\x9f\xbf\xee\x80\x80\xf4\x8f\xbf\xbf",
         "\"\xed\x9f\xbf\xee\x80\x80\xf4\x8f\xbf\xbf\""},
        // Invalid UTF-8: stray and missing continuation bytes, long forms, surrogates, values
        // beyond U+10FFFF.
        {"\x80", "\"\\ufffd\""},
        {"\xc3", "\"\\ufffd\""},
        {"\xc3\"", "\"\\ufffd\\\"\""},
        {"\xe2\x82", "\"\\ufffd\\ufffd\""},
        {"\xc0\xaf", "\"\\ufffd\\ufffd\""},
        {"\xc1\xbf", "\"\\ufffd\\ufffd\""},
        {"\xe0\x9f\xbf", "\"\\ufffd\\ufffd\\ufffd\""},
        {"\xf0\x8f\xbf\xbf", "\"\\ufffd\\ufffd\\ufffd\\ufffd\""},
        {"\xed\xa0\x80", "\"\\ufffd\\ufffd\\ufffd\""},
        {"\xf4\x90\x80\x80", "\"\\ufffd\\ufffd\\ufffd\\ufffd\""},
        {"\xf5\xff", "\"\\ufffd\\ufffd\""},
    };
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        struct buffer buffer;
        struct json_writer writer;
        begin(&writer, &buffer);
        json_write_text(&writer, nullptr, cases[i].text);
        assert_written(&buffer, cases[i].json);
    }
}

// Long texts are examined eight bytes at a time.
UNIT_TEST(each_byte_is_written_alike_at_each_position)
{
    struct json_writer writer;
    struct buffer alone, among;
    for (unsigned byte = 0; byte < 256; byte++) {
        begin(&writer, &alone);
        json_write_text_sized(&writer, nullptr, &(char){(char)byte}, 1);
        for (size_t at = 0; at < 16; at++) {
            char text[16];
            memset(text, 'a', sizeof(text));
            text[at] = (char)byte;
            begin(&writer, &among);
            json_write_text_sized(&writer, nullptr, text, sizeof(text));
            assert_int_equal(among.size, alone.size + sizeof(text) - 1);
            assert_memory_equal(among.data + 1 + at, alone.data + 1, alone.size - 2);
            buffer_clear(&among);
        }
        buffer_clear(&alone);
    }
}

UNIT_TEST(sized_text_may_hold_zeros_and_ends_at_its_size)
{
    struct buffer buffer;
    struct json_writer writer;
    begin(&writer, &buffer);
    json_begin_object(&writer, nullptr);
    json_write_text_sized(&writer, "a\n", "x\0y\xe2\x82\xac", 5); // the last character is cut
    json_end_object(&writer);
    assert_written(&buffer, "{\"a\\n\":\"x\\u0000y\\ufffd\\ufffd\"}");
}

UNIT_TEST(doubles_are_short_and_give_the_same_number_again)
{
    static const struct {
        double value;
        const char *json;
    } cases[] = {
        {0, "0"},
        {-0.0, "-0"},
        {65536, "65536"},
        {1e15 - 1, "999999999999999"},
        {1e15, "1e+15"},
        {0.1, "0.1"},
        {-2.5, "-2.5"},
        {1e300, "1e+300"},
        {1.0 / 3, "0.3333333333333333"},
        {NAN, "null"},
        {INFINITY, "null"},
        {-INFINITY, "null"},
    };
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        struct buffer buffer;
        struct json_writer writer;
        begin(&writer, &buffer);
        json_write_double(&writer, nullptr, cases[i].value);
        assert_written(&buffer, cases[i].json);
    }
    uint64_t seed = 1;
    for (int i = 0; i < 20000; i++) {
        uint64_t bits = seeded_next(&seed);
        double value;
        memcpy(&value, &bits, sizeof value);
        if (!isfinite(value))
            continue;
        struct buffer buffer;
        struct json_writer writer;
        begin(&writer, &buffer);
        json_write_double(&writer, nullptr, value);
        struct json *json = json_parse((const char *)buffer.data, buffer.size, 1);
        double again;
        assert_true(json_to_double(json_root(json), &again));
        assert_memory_equal(&again, &value, sizeof value);
        json_free(json);
        buffer_clear(&buffer);
    }
}

UNIT_TEST(estimates_have_nine_digits_and_amounts_all)
{
    struct buffer buffer;
    struct json_writer writer;
    begin(&writer, &buffer);
    json_write_estimate(&writer, nullptr, 999999999);
    json_write_estimate(&writer, nullptr, 1234567891);
    json_write_estimate(&writer, nullptr, 7.5);
    json_write_u64_text(&writer, nullptr, UINT64_MAX);
    assert_written(&buffer, "999999999,1.23456789e+09,7.5,\"18446744073709551615\"");
}

UNIT_TEST(long_hex_is_written_whole)
{
    uint8_t bytes[1000];
    uint64_t seed = 2;
    seeded_random(&seed, bytes, sizeof bytes);
    struct buffer buffer;
    struct json_writer writer;
    begin(&writer, &buffer);
    json_write_hex(&writer, nullptr, bytes, sizeof bytes);
    struct json *json = json_parse((const char *)buffer.data, buffer.size, 1);
    uint8_t again[1000];
    assert_true(json_to_hex(json_root(json), again, sizeof again));
    assert_memory_equal(again, bytes, sizeof bytes);
    json_free(json);
    buffer_clear(&buffer);
}

UNIT_TEST(any_bytes_become_a_string_that_parses)
{
    uint64_t seed = 3;
    for (int i = 0; i < 5000; i++) {
        char bytes[40];
        seeded_random(&seed, bytes, sizeof bytes);
        struct buffer buffer;
        struct json_writer writer;
        begin(&writer, &buffer);
        json_write_text_sized(&writer, nullptr, bytes, sizeof bytes);
        struct json *json = json_parse((const char *)buffer.data, buffer.size, 1);
        assert_true(json_is_text(json_root(json)));
        json_free(json);
        buffer_clear(&buffer);
    }
}

UNIT_TEST(full_buffer_is_a_failure_not_half_a_document)
{
    char array[16];
    struct buffer buffer = buffer_init_fixed(array, sizeof array);
    struct json_writer writer = json_writer_init(&buffer);
    json_begin_array(&writer, nullptr);
    json_write_text(&writer, nullptr, "longer than sixteen");
    json_end_array(&writer);
    assert_true(buffer.failed);
}
