#include "node/base/json/json.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/encoding/hex.h"
#include "node/base/encoding/plain_text.h"
#include "node/base/private.h"

// Bytes are converted to hex in pieces of this size.
#define HEX_PIECE 256

struct json_writer json_writer_init(struct buffer *out)
{
    return (struct json_writer){.out = out};
}

struct json_writer json_begin_document(struct buffer *out)
{
    struct json_writer writer = json_writer_init(out);
    json_begin_object(&writer, nullptr);
    return writer;
}

// ASCII control characters, and U+0080 to U+009F, which terminals interpret as well.
static bool is_control(uint32_t code)
{
    return code < 0x20 || (code >= 0x7f && code < 0xa0);
}

bool json_text_is_plain(const char *text, size_t size)
{
    for (size_t i = 0; i < size;) {
        uint32_t code;
        size_t step = utf8_read(text + i, size - i, &code);
        if (step == 0 || is_control(code))
            return false;
        i += step;
    }
    return true;
}

static void write_control(struct buffer *out, uint32_t code)
{
    static const char plain[] = "\b\f\n\r\t";
    static const char names[] = "bfnrt";
    const char *found = code > 0 && code < 0x20 ? strchr(plain, (int)code) : nullptr;
    if (found != nullptr)
        write_format(out, "\\%c", names[found - plain]);
    else
        write_format(out, "\\u%04x", (unsigned)code);
}

// Writes one character and returns its size.
static size_t write_character(struct buffer *out, const char *at, size_t left)
{
    uint32_t code;
    size_t size = utf8_read(at, left, &code);
    if (size == 0) {
        if (!private_is_mark(*at))
            write_text(out, "\\ufffd"); // invalid UTF-8 must not make the document invalid
        return 1;
    }
    if (is_control(code)) {
        write_control(out, code);
        return size;
    }
    if (*at == '"' || *at == '\\')
        write_u8(out, '\\');
    write_bytes(out, at, size);
    return size;
}

// Whether all eight bytes are printable ASCII, and neither a quote nor a backslash. Each term has a
// high bit set if one byte is of its kind.
static inline bool is_plain_word(const char *text)
{
    const uint64_t ones = UINT64_MAX / 0xff;
    uint64_t word;
    memcpy(&word, text, sizeof(word));
    uint64_t high = word | (word + ones), low = word - ones * ' ';
    uint64_t quote = (word ^ ones * '"') - ones, backslash = (word ^ ones * '\\') - ones;
    return ((high | low | quote | backslash) & ones * 0x80) == 0;
}

// The number of bytes at the beginning that need no escape.
static inline size_t plain_size(const char *text, size_t size)
{
    size_t i = 0;
    while (size - i >= sizeof(uint64_t) && is_plain_word(text + i))
        i += sizeof(uint64_t);
    // Check the remaining bytes with one word that overlaps the previous word.
    if (i > 0 && size - i < sizeof(uint64_t) && is_plain_word(text + size - sizeof(uint64_t)))
        return size;
    while (i < size && text[i] >= 0x20 && text[i] < 0x7f && text[i] != '"' && text[i] != '\\')
        i++;
    return i;
}

static void write_quoted(struct buffer *out, const char *text, size_t size)
{
    if (plain_size(text, size) == size && buffer_reserve(out, size + 2)) { // the usual case
        uint8_t *at = out->data + out->size;
        at[0] = at[size + 1] = '"';
        if (size > 0)
            memcpy(at + 1, text, size);
        out->size += size + 2;
        return;
    }
    write_u8(out, '"');
    for (size_t i = 0; i < size;) {
        size_t plain = plain_size(text + i, size - i);
        write_bytes(out, text + i, plain);
        i += plain;
        if (i < size)
            i += write_character(out, text + i, size - i);
    }
    write_u8(out, '"');
}

// Writes the comma and the name before a value.
static void begin_value(struct json_writer *writer, const char *name)
{
    if (writer->needs_comma)
        write_u8(writer->out, ',');
    if (name != nullptr) {
        write_quoted(writer->out, name, strlen(name));
        write_u8(writer->out, ':');
    }
    writer->needs_comma = true;
}

static void begin_container(struct json_writer *writer, const char *name, char bracket)
{
    begin_value(writer, name);
    write_u8(writer->out, (uint8_t)bracket);
    writer->needs_comma = false;
}

static void end_container(struct json_writer *writer, char bracket)
{
    write_u8(writer->out, (uint8_t)bracket);
    writer->needs_comma = true;
}

void json_begin_object(struct json_writer *writer, const char *name)
{
    begin_container(writer, name, '{');
}

void json_end_object(struct json_writer *writer)
{
    end_container(writer, '}');
}

void json_begin_array(struct json_writer *writer, const char *name)
{
    begin_container(writer, name, '[');
}

void json_end_array(struct json_writer *writer)
{
    end_container(writer, ']');
}

void json_write_text(struct json_writer *writer, const char *name, const char *text)
{
    if (text == nullptr)
        json_write_null(writer, name);
    else
        json_write_text_sized(writer, name, text, strlen(text));
}

void json_write_text_sized(struct json_writer *writer, const char *name, const char *text,
                           size_t size)
{
    begin_value(writer, name);
    write_quoted(writer->out, text, size);
}

// For numbers and literals, which need no escapes.
static void write_literal(struct json_writer *writer, const char *name, const char *text)
{
    begin_value(writer, name);
    write_text(writer->out, text);
}

// Writes the digits before `end`, and returns the first. Documents consist mostly of numbers, and
// snprintf takes ten times as long.
static char *put_digits(char *end, uint64_t value)
{
    do {
        *--end = (char)('0' + value % 10);
        value /= 10;
    } while (value > 0);
    return end;
}

static void write_number(struct json_writer *writer, const char *name, bool is_negative,
                         uint64_t value)
{
    char text[21];
    char *end = text + sizeof text, *first = put_digits(end, value);
    if (is_negative)
        *--first = '-';
    begin_value(writer, name);
    write_bytes(writer->out, first, (size_t)(end - first));
}

void json_write_u64_text(struct json_writer *writer, const char *name, uint64_t value)
{
    char text[20];
    char *end = text + sizeof text, *first = put_digits(end, value);
    json_write_text_sized(writer, name, first, (size_t)(end - first));
}

// Writes a whole number from 0 to below `limit`, where %g uses no exponent. False for all others.
static bool write_whole(struct json_writer *writer, const char *name, double value, double limit)
{
    if (signbit(value) || !(value < limit) || (double)(uint64_t)value < value)
        return false;
    write_number(writer, name, false, (uint64_t)value);
    return true;
}

void json_write_u64(struct json_writer *writer, const char *name, uint64_t value)
{
    write_number(writer, name, false, value);
}

void json_write_i64(struct json_writer *writer, const char *name, int64_t value)
{
    write_number(writer, name, value < 0, value < 0 ? -(uint64_t)value : (uint64_t)value);
}

void json_write_double(struct json_writer *writer, const char *name, double value)
{
    if (!isfinite(value)) { // JSON cannot represent these
        json_write_null(writer, name);
        return;
    }
    if (write_whole(writer, name, value, 1e15))
        return;
    // Try increasing numbers of digits; 17 always read back as the same number.
    char number[32];
    for (int digits = 15; digits <= 17; digits++) {
        snprintf(number, sizeof number, "%.*g", digits, value);
        double again = strtod(number, nullptr);
        if (again >= value && again <= value)
            break;
    }
    write_literal(writer, name, number);
}

void json_write_estimate(struct json_writer *writer, const char *name, double value)
{
    char number[32];
    if (!isfinite(value)) {
        json_write_null(writer, name);
        return;
    }
    if (write_whole(writer, name, value, 1e9))
        return;
    snprintf(number, sizeof number, "%.9g", value);
    write_literal(writer, name, number);
}

void json_write_bool(struct json_writer *writer, const char *name, bool value)
{
    write_literal(writer, name, value ? "true" : "false");
}

void json_write_null(struct json_writer *writer, const char *name)
{
    write_literal(writer, name, "null");
}

void json_write_hex(struct json_writer *writer, const char *name, const void *data, size_t size)
{
    begin_value(writer, name);
    write_u8(writer->out, '"');
    const uint8_t *bytes = data;
    for (size_t done = 0; done < size;) {
        char hex[2 * HEX_PIECE + 1];
        size_t piece = size - done < HEX_PIECE ? size - done : HEX_PIECE;
        write_bytes(writer->out, hex_encode(bytes + done, piece, hex), 2 * piece);
        done += piece;
    }
    write_u8(writer->out, '"');
}
