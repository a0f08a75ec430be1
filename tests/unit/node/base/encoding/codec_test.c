#include "node/base/encoding/codec.h"

#include <math.h>
#include "tests/support/unit.h"

enum colour { RED, GREEN, COLOURS_COUNT };

struct sample {
    bool flag;
    enum colour colour;
    uint16_t port;
    int64_t offset;
    double rate;
    size_t count;
    char name[6];
    char title[6];
    struct bytes_view remainder;
};

static void sample_fields(struct codec *codec, struct sample *sample)
{
    codec_version(codec, 1);
    codec_bool(codec, "flag", &sample->flag);
    sample->colour = codec_enum(codec, "colour", sample->colour, COLOURS_COUNT);
    codec_u16(codec, "port", &sample->port);
    codec_i64(codec, "offset", &sample->offset);
    codec_double(codec, "rate", &sample->rate);
    codec_count(codec, "count", &sample->count, 300);
    codec_text(codec, "name", sample->name, sizeof(sample->name));
    if (codec->layout == CODEC_PACKED)
        codec_text16(codec, "title", sample->title, sizeof(sample->title));
    codec_view(codec, "rest", &sample->remainder);
}

static const struct sample example = {
    true, GREEN, 0x1234, -2, 1.5, 300, "ana", "to", {(const uint8_t *)"xy", 2}};

enum { VERSION_AT = 0, COLOUR_AT = 2, RATE_AT = 13, COUNT_AT = 21, NAME_AT = 24, TITLE_AT = 28 };
static const char packed[] = "\x01\x01\x01\x34\x12\xfe\xff\xff\xff\xff\xff\xff\xff"
                             "\0\0\0\0\0\0\xf8\x3f\xfd\x2c\x01\003ana\x02\0to\x02\0\0\0xy";
#define PACKED_SIZE (sizeof(packed) - 1)

static struct buffer written(enum codec_layout layout, struct sample sample)
{
    struct buffer out = buffer_init(4096);
    struct codec codec = codec_writer(layout, &out);
    sample_fields(&codec, &sample);
    assert_true(codec_is_done(&codec));
    return out;
}

static bool is_read(enum codec_layout layout, const void *bytes, size_t size, struct sample *sample)
{
    struct codec codec = codec_reader(layout, bytes, size);
    *sample = (struct sample){};
    sample_fields(&codec, sample);
    return codec_is_done(&codec);
}

UNIT_TEST(packed_record_has_only_the_values)
{
    struct buffer out = written(CODEC_PACKED, example);
    assert_int_equal(out.size, PACKED_SIZE);
    assert_memory_equal(out.data, packed, PACKED_SIZE);
    buffer_clear(&out);
}

UNIT_TEST(both_layouts_return_what_was_written)
{
    for (enum codec_layout layout = CODEC_PACKED; layout <= CODEC_NAMED; layout++) {
        struct sample read;
        struct buffer out = written(layout, example);
        assert_true(is_read(layout, out.data, out.size, &read));
        struct buffer again = written(CODEC_PACKED, read);
        assert_memory_equal(again.data, packed, TITLE_AT);
        assert_string_equal(read.title, layout == CODEC_PACKED ? "to" : "");
        assert_int_equal(read.remainder.size, 2);
        assert_ptr_equal(read.remainder.data, out.data + out.size - 2);
        buffer_clear(&again);
        buffer_clear(&out);
    }
}

UNIT_TEST(packed_record_of_another_length_is_not_done)
{
    struct sample read;
    for (size_t size = 0; size <= PACKED_SIZE + 1; size++)
        assert_int_equal(is_read(CODEC_PACKED, packed, size, &read), size == PACKED_SIZE);
}

UNIT_TEST(value_out_of_range_damages_a_packed_record)
{
    static const struct {
        size_t at;
        char byte;
    } changes[] = {{VERSION_AT, 2},     {COLOUR_AT, COLOURS_COUNT},
                   {RATE_AT + 7, 0x7f}, {COUNT_AT + 1, 0x2d},
                   {NAME_AT, 6},        {TITLE_AT, 6}};
    for (size_t i = 0; i < sizeof(changes) / sizeof(changes[0]); i++) {
        char bytes[PACKED_SIZE];
        struct sample read;
        memcpy(bytes, packed, sizeof(bytes));
        bytes[changes[i].at] = changes[i].byte;
        assert_false(is_read(CODEC_PACKED, bytes, sizeof(bytes), &read));
        assert_true(read.colour < COLOURS_COUNT && isfinite(read.rate) && read.count <= 300);
        assert_string_equal(read.title, "");
        assert_int_equal(read.remainder.size, 0);
    }
}

UNIT_TEST(value_appended_later_is_missing_in_an_older_record)
{
    uint8_t value = 0;
    struct codec codec = codec_reader(CODEC_PACKED, "\x07", 1);
    assert_true(codec_has_more(&codec));
    codec_u8(&codec, "first", &value);
    assert_false(codec_has_more(&codec));
    assert_true(codec_is_done(&codec));
}

UNIT_TEST(named_fields_may_grow_move_come_and_go)
{
    struct buffer out = buffer_init(4096);
    struct codec codec = codec_writer(CODEC_NAMED, &out);
    codec_u32(&codec, "number", &(uint32_t){70000});
    assert_int_equal(out.size, 15);
    assert_memory_equal(out.data, "\006number\x04\0\0\0\x70\x11\x01\0", 15);
    codec_u8(&codec, "removed", &(uint8_t){1});
    codec_u64s(&codec, "list", (uint64_t[]){5, 6}, 2);
    codec_text(&codec, "text", (char[]){"longer"}, 7);
    codec_double(&codec, "ceiling", &(double){INFINITY});

    uint64_t number = UINT64_MAX, list[] = {9, 9, 9};
    uint8_t added = 4;
    char text[5] = "";
    double ceiling = 0;
    codec = codec_reader(CODEC_NAMED, out.data, out.size);
    codec_double(&codec, "ceiling", &ceiling);
    codec_u8(&codec, "added", &added);
    codec_text(&codec, "text", text, sizeof(text));
    codec_u64s(&codec, "list", list, 3);
    codec_u64(&codec, "number", &number);
    assert_true(codec_is_done(&codec));
    assert_int_equal(number, 70000);
    assert_memory_equal(list, ((uint64_t[]){5, 6, 0}), sizeof(list));
    assert_int_equal(added, 4);
    assert_string_equal(text, "long");
    assert_true(isinf(ceiling));
    buffer_clear(&out);
}

UNIT_TEST(named_record_that_ends_inside_a_field_is_damaged)
{
    struct sample read;
    struct buffer out = written(CODEC_NAMED, example);
    assert_false(is_read(CODEC_NAMED, out.data, out.size - 1, &read));
    assert_int_equal(read.port, 0);
    buffer_clear(&out);
}

UNIT_TEST(nested_records_are_read_in_their_order)
{
    struct buffer out = buffer_init(4096);
    struct codec codec = codec_writer(CODEC_NAMED, &out);
    for (uint8_t i = 0; i < 5; i++) {
        struct codec item = codec_begin(&codec, i % 2 == 0 ? "even" : "odd", CODEC_NAMED);
        codec_u8(&item, "number", &i);
        codec_end(&item);
    }
    codec = codec_reader(CODEC_NAMED, out.data, out.size);
    size_t cursor = 0, count = 0;
    uint8_t number = 9;
    for (struct codec item; codec_next(&codec, "even", &cursor, &item); count++) {
        codec_u8(&item, "number", &number);
        assert_int_equal(number, 2 * count);
    }
    assert_int_equal(count, 3);
    struct codec odd = codec_begin(&codec, "odd", CODEC_NAMED);
    codec_u8(&odd, "number", &number);
    assert_int_equal(number, 1);
    struct codec missing = codec_begin(&codec, "prime", CODEC_PACKED);
    assert_false(codec_is_ok(&missing));
    assert_true(codec_is_ok(&codec));
    buffer_clear(&out);
}

UNIT_TEST(full_buffer_fails_the_writer)
{
    struct buffer out = buffer_init(12);
    struct codec codec = codec_writer(CODEC_NAMED, &out);
    struct codec item = codec_begin(&codec, "item", CODEC_PACKED);
    codec_u32(&item, "number", &(uint32_t){1});
    codec_end(&item);
    assert_false(codec_is_ok(&codec));
    buffer_clear(&out);
}
