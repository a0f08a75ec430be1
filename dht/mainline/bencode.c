#include "dht/mainline/bencode.h"

#include <inttypes.h>
#include <stdckdint.h>
#include <string.h>

// Reads the next byte only if it is this one.
static bool skip(struct reader *reader, char byte)
{
    return reader->left > 0 && reader->at[0] == (uint8_t)byte && read_view(reader, 1) != nullptr;
}

// Reads a number in its shortest form, and the byte that ends it.
static bool read_digits(struct reader *reader, char end, int64_t *number)
{
    *number = 0;
    if (skip(reader, '0'))
        return skip(reader, end);
    do {
        int digit = read_u8(reader) - '0';
        if (digit < 0 || digit > 9 || ckd_mul(number, *number, 10) ||
            ckd_add(number, *number, digit))
            return false;
    } while (!skip(reader, end));
    return true;
}

static bool read_integer(struct reader *reader, struct bencode *value)
{
    bool is_negative = skip(reader, '-');
    int64_t number;
    if (!read_digits(reader, 'e', &number) || (is_negative && number == 0))
        return false;
    *value = (struct bencode){.kind = BENCODE_INTEGER, .integer = is_negative ? -number : number};
    return true;
}

static bool read_string(struct reader *reader, struct bencode *value)
{
    int64_t size;
    if (!read_digits(reader, ':', &size) || (uint64_t)size > reader->left)
        return false;
    *value = (struct bencode){.kind = BENCODE_STRING,
                              .content = {read_view(reader, (size_t)size), (size_t)size}};
    return true;
}

static bool read_value(struct reader *reader, unsigned depth, struct bencode *value)
{
    if (skip(reader, 'i'))
        return read_integer(reader, value);
    bool is_dictionary = skip(reader, 'd');
    if (!is_dictionary && !skip(reader, 'l'))
        return read_string(reader, value);
    if (depth == BENCODE_DEPTH_MAX)
        return false;
    const uint8_t *start = reader->at;
    while (!skip(reader, 'e')) {
        struct bencode item;
        if ((is_dictionary && !read_string(reader, &item)) || !read_value(reader, depth + 1, &item))
            return false;
    }
    *value = (struct bencode){.kind = is_dictionary ? BENCODE_DICTIONARY : BENCODE_LIST,
                              .content = {start, (size_t)(reader->at - start) - 1}};
    return true;
}

bool bencode_decode(const void *data, size_t size, struct bencode *value)
{
    struct reader reader = reader_init(data, size);
    return read_value(&reader, 0, value) && reader_is_done(&reader);
}

bool bencode_take(struct bencode *items, struct bencode *item)
{
    assert(items->kind == BENCODE_LIST || items->kind == BENCODE_DICTIONARY);
    struct reader reader = reader_init(items->content.data, items->content.size);
    if (!read_value(&reader, 0, item))
        return false;
    items->content = (struct bytes_view){reader.at, reader.left};
    return true;
}

bool bencode_find(const struct bencode *dictionary, const char *key, enum bencode_kind kind,
                  struct bencode *value)
{
    struct bencode items = *dictionary;
    struct bencode name;
    assert(dictionary->kind == BENCODE_DICTIONARY);
    while (bencode_take(&items, &name) && bencode_take(&items, value)) {
        if (bencode_is_text(&name, key))
            return value->kind == kind;
    }
    return false;
}

bool bencode_is_text(const struct bencode *value, const char *text)
{
    size_t size = strlen(text);
    return value->kind == BENCODE_STRING && value->content.size == size &&
           // NOLINTNEXTLINE(clang-analyzer-core.NonNullParamChecker): a read string has its bytes
           memcmp(value->content.data, text, size) == 0;
}

void bencode_write_string(struct buffer *out, const void *data, size_t size)
{
    write_format(out, "%zu:", size);
    write_bytes(out, data, size);
}

void bencode_write_integer(struct buffer *out, int64_t integer)
{
    write_format(out, "i%" PRId64 "e", integer);
}
