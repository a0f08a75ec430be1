#include "node/base/encoding/codec.h"

#include <math.h>

struct codec_field {
    struct bytes_view name, value;
};

// False at the end of the record, or if the reader has failed.
static bool read_field(struct reader *reader, struct codec_field *field)
{
    if (reader->left == 0)
        return false;
    field->name.size = read_u8(reader);
    field->name.data = read_view(reader, field->name.size);
    field->value.size = read_u32(reader);
    field->value.data = read_view(reader, field->value.size);
    return !reader->failed;
}

// Advances the reader past the next field of this name.
static bool seek_field(struct reader *reader, const char *name, struct bytes_view *value)
{
    size_t size = strlen(name);
    for (struct codec_field field; read_field(reader, &field);) {
        if (field.name.size == size && memcmp(field.name.data, name, size) == 0) {
            *value = field.value;
            return true;
        }
    }
    return false;
}

// Writer and reader usually have the same order, so the search begins after the last field found.
static bool find_field(struct codec *codec, const char *name, struct bytes_view *value)
{
    if (codec->in.failed)
        return false;
    if (seek_field(&codec->in, name, value))
        return true;
    codec->in = reader_init(codec->record.data, codec->record.size);
    return seek_field(&codec->in, name, value);
}

// Writes what precedes a value: nothing in a packed record.
static void write_head(struct codec *codec, const char *name, size_t size)
{
    if (codec->layout == CODEC_PACKED)
        return;
    size_t name_size = strlen(name);
    assert(name_size <= UINT8_MAX);
    codec->out->failed = codec->out->failed || size > UINT32_MAX;
    write_u8(codec->out, (uint8_t)name_size);
    write_bytes(codec->out, name, name_size);
    write_u32(codec->out, (uint32_t)size);
}

// Copies what fits, and zeroes the remainder.
static void copy_padded(void *out, size_t size, struct bytes_view value)
{
    memset(out, 0, size);
    if (value.size > 0)
        memcpy(out, value.data, value.size < size ? value.size : size);
}

struct codec codec_writer(enum codec_layout layout, struct buffer *out)
{
    return (struct codec){.layout = layout, .out = out};
}

struct codec codec_reader(enum codec_layout layout, const void *data, size_t size)
{
    struct codec codec = {.layout = layout, .record = {data, size}, .in = reader_init(data, size)};
    struct reader fields = codec.in;
    for (struct codec_field field; layout == CODEC_NAMED && read_field(&fields, &field);)
        continue;
    codec.in.failed = fields.failed;
    return codec;
}

bool codec_is_reading(const struct codec *codec)
{
    return codec->out == nullptr;
}

bool codec_is_ok(const struct codec *codec)
{
    return codec_is_reading(codec) ? !codec->in.failed : !codec->out->failed;
}

bool codec_is_done(const struct codec *codec)
{
    return codec_is_ok(codec) && (codec->layout == CODEC_NAMED || codec->in.left == 0);
}

void codec_require(struct codec *codec, bool condition)
{
    codec->in.failed = codec->in.failed || !condition;
}

bool codec_has_more(const struct codec *codec)
{
    assert(codec->layout == CODEC_PACKED);
    return !codec_is_reading(codec) || (!codec->in.failed && codec->in.left > 0);
}

bool codec_version(struct codec *codec, uint8_t version)
{
    uint8_t saved = version;
    codec_u8(codec, "version", &saved);
    codec_require(codec, saved == version);
    return codec_is_ok(codec);
}

void codec_bytes(struct codec *codec, const char *name, void *bytes, size_t size)
{
    struct bytes_view value;
    if (!codec_is_reading(codec)) {
        write_head(codec, name, size);
        write_bytes(codec->out, bytes, size);
    } else if (codec->layout == CODEC_PACKED) {
        read_bytes(&codec->in, bytes, size);
    } else if (find_field(codec, name, &value)) {
        copy_padded(bytes, size, value);
    }
}

// Converts numbers of `width` bytes between the processor's order and little-endian.
static void swap_order(uint8_t *numbers, size_t width, size_t count)
{
    if (__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__)
        return;
    for (uint8_t *number = numbers; number < numbers + width * count; number += width) {
        for (size_t i = 0; i < width / 2; i++) {
            uint8_t byte = number[i];
            number[i] = number[width - 1 - i];
            number[width - 1 - i] = byte;
        }
    }
}

// Inline, so that a number in a packed record is copied by one instruction.
static inline void code_numbers(struct codec *codec, const char *name, void *numbers, size_t width,
                                size_t count)
{
    swap_order(numbers, width, count);
    if (codec->layout == CODEC_NAMED)
        codec_bytes(codec, name, numbers, width * count);
    else if (codec_is_reading(codec))
        read_bytes(&codec->in, numbers, width * count);
    else
        write_bytes(codec->out, numbers, width * count);
    swap_order(numbers, width, count);
}

void codec_u8(struct codec *codec, const char *name, uint8_t *value)
{
    code_numbers(codec, name, value, sizeof(*value), 1);
}

void codec_u16(struct codec *codec, const char *name, uint16_t *value)
{
    code_numbers(codec, name, value, sizeof(*value), 1);
}

void codec_u32(struct codec *codec, const char *name, uint32_t *value)
{
    code_numbers(codec, name, value, sizeof(*value), 1);
}

void codec_u64(struct codec *codec, const char *name, uint64_t *value)
{
    code_numbers(codec, name, value, sizeof(*value), 1);
}

void codec_i64(struct codec *codec, const char *name, int64_t *value)
{
    code_numbers(codec, name, value, sizeof(*value), 1);
}

void codec_u64s(struct codec *codec, const char *name, uint64_t *values, size_t count)
{
    code_numbers(codec, name, values, sizeof(*values), count);
}

void codec_u256(struct codec *codec, const char *name, struct u256 *value)
{
    codec_u64s(codec, name, value->limbs, 4);
}

void codec_hash(struct codec *codec, const char *name, struct hash256 *value)
{
    codec_bytes(codec, name, value->bytes, sizeof(value->bytes));
}

void codec_wall(struct codec *codec, const char *name, struct wall_time *value)
{
    codec_i64(codec, name, &value->ms);
}

void codec_mono(struct codec *codec, const char *name, struct mono_time *value)
{
    codec_i64(codec, name, &value->ms);
}

void codec_bool(struct codec *codec, const char *name, bool *value)
{
    uint8_t byte = *value;
    codec_u8(codec, name, &byte);
    *value = byte != 0;
}

// Marks the record as damaged if the number must be finite, but is not.
static bool accept_real(struct codec *codec, double value)
{
    bool is_valid = isfinite(value) || codec->layout == CODEC_NAMED || !codec_is_reading(codec);
    codec_require(codec, is_valid);
    return is_valid;
}

void codec_float(struct codec *codec, const char *name, float *value)
{
    code_numbers(codec, name, value, sizeof(*value), 1);
    if (!accept_real(codec, (double)*value))
        *value = 0;
}

void codec_doubles(struct codec *codec, const char *name, double *values, size_t count)
{
    code_numbers(codec, name, values, sizeof(*values), count);
    for (size_t i = 0; i < count; i++) {
        if (!accept_real(codec, values[i]))
            values[i] = 0;
    }
}

void codec_double(struct codec *codec, const char *name, double *value)
{
    codec_doubles(codec, name, value, 1);
}

unsigned codec_enum(struct codec *codec, const char *name, unsigned value, unsigned count)
{
    assert(count <= UINT8_MAX + 1);
    uint8_t byte = (uint8_t)value;
    codec_u8(codec, name, &byte);
    codec_require(codec, byte < count);
    return byte < count ? byte : 0;
}

void codec_count(struct codec *codec, const char *name, size_t *value, size_t max)
{
    uint64_t count = *value;
    if (codec->layout == CODEC_NAMED)
        codec_u64(codec, name, &count);
    else if (codec_is_reading(codec))
        count = read_varint(&codec->in);
    else
        write_varint(codec->out, count);
    codec_require(codec, count <= max);
    if (codec_is_reading(codec))
        *value = count <= max ? (size_t)count : 0;
}

void codec_view(struct codec *codec, const char *name, struct bytes_view *view)
{
    if (!codec_is_reading(codec)) {
        if (codec->layout == CODEC_PACKED)
            write_u32(codec->out, (uint32_t)view->size);
        write_head(codec, name, view->size);
        write_bytes(codec->out, view->data, view->size);
    } else if (codec->layout == CODEC_PACKED) {
        size_t size = read_u32(&codec->in);
        view->data = read_view(&codec->in, size);
        view->size = codec->in.failed ? 0 : size;
    } else {
        (void)find_field(codec, name, view);
    }
}

void codec_data(struct codec *codec, const char *name, void *bytes, size_t *size, size_t size_max)
{
    struct bytes_view value;
    if (codec->layout == CODEC_PACKED)
        codec_count(codec, name, size, size_max);
    if (!codec_is_reading(codec)) {
        codec_bytes(codec, name, bytes, *size);
        return;
    }
    if (codec->layout == CODEC_PACKED)
        value = (struct bytes_view){read_view(&codec->in, *size), *size};
    else if (!find_field(codec, name, &value))
        return;
    codec_require(codec, value.size <= size_max);
    *size = value.size = codec->in.failed ? 0 : value.size;
    copy_padded(bytes, size_max, value);
}

void codec_text(struct codec *codec, const char *name, char *text, size_t capacity)
{
    if (!codec_is_reading(codec)) {
        codec_data(codec, name, text, &(size_t){strlen(text)}, capacity - 1);
    } else if (codec->layout == CODEC_NAMED) {
        codec_bytes(codec, name, text, capacity);
        text[capacity - 1] = '\0';
    } else {
        uint64_t size = read_varint(&codec->in);
        codec_require(codec, size < capacity);
        memset(text, 0, capacity);
        read_bytes(&codec->in, text, size < capacity ? (size_t)size : 0);
    }
}

void codec_text16(struct codec *codec, const char *name, char *text, size_t capacity)
{
    assert(codec->layout == CODEC_PACKED && capacity <= UINT16_MAX);
    uint16_t size = codec_is_reading(codec) ? 0 : (uint16_t)strlen(text);
    codec_u16(codec, name, &size);
    codec_require(codec, size < capacity);
    if (codec_is_reading(codec))
        memset(text, 0, capacity);
    codec_bytes(codec, name, text, size < capacity ? size : 0);
}

struct codec codec_begin(struct codec *parent, const char *name, enum codec_layout layout)
{
    assert(parent->layout == CODEC_NAMED);
    struct bytes_view value = {nullptr, 0};
    codec_view(parent, name, &value);
    if (!codec_is_reading(parent))
        return (struct codec){.layout = layout, .out = parent->out, .start = parent->out->size};
    struct codec nested = codec_reader(layout, value.data, value.size);
    codec_require(&nested, value.data != nullptr);
    return nested;
}

void codec_end(struct codec *nested)
{
    if (codec_is_reading(nested) || nested->out->failed)
        return;
    // Overwrites the size 0 that codec_begin wrote.
    size_t size = nested->out->size - nested->start;
    struct buffer head = buffer_init_fixed(nested->out->data + nested->start - 4, 4);
    write_u32(&head, (uint32_t)size);
    nested->out->failed = size > UINT32_MAX;
}

bool codec_next(const struct codec *parent, const char *name, size_t *cursor, struct codec *item)
{
    assert(parent->layout == CODEC_NAMED && codec_is_reading(parent));
    struct reader remainder = reader_init(parent->record.data, parent->record.size);
    struct bytes_view value;
    (void)read_view(&remainder, *cursor);
    if (parent->in.failed || !seek_field(&remainder, name, &value))
        return false;
    *cursor = parent->record.size - remainder.left;
    *item = codec_reader(CODEC_NAMED, value.data, value.size);
    return true;
}
