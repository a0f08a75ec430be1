// Parses external JSON (strictly, with a limit on tokens and depth) and writes JSON into a buffer.
// The parser borrows its text. Stratum lines have a parser of their own (stratum/v1/line.h).
#ifndef SHOAL_NODE_BASE_JSON_JSON_H
#define SHOAL_NODE_BASE_JSON_JSON_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/encoding/plain_text.h"

struct json; // a parsed document

// A value in a document. `document` is nullptr for an absent value, which every accessor accepts.
struct json_value {
    const struct json *document;
    uint32_t token;
};

// nullptr if the text is not valid JSON, has more than tokens_max tokens, or is nested deeper than
// 32 levels.
struct json *json_parse(const char *text, size_t size, size_t tokens_max);
void json_free(struct json *json);
struct json_value json_root(const struct json *json);

bool json_is_present(struct json_value value); // present and not null
bool json_is_null(struct json_value value);    // present and null
bool json_is_object(struct json_value value);
bool json_is_array(struct json_value value);
bool json_is_text(struct json_value value);
bool json_is_number(struct json_value value);
// Returns the first member of that name (escapes resolved); absent if there is none or if the value
// is not an object.
struct json_value json_get(struct json_value object, const char *name);
size_t json_size(struct json_value value); // items of an array or object; otherwise 0
// Iterates over an array: for (v = json_first(a); json_exists(v); v = json_next(v)). Also works for
// the values of an object.
struct json_value json_first(struct json_value container);
struct json_value json_next(struct json_value value);
bool json_exists(struct json_value value);
// Name of a value that is a member of an object, as in the text: escapes not resolved.
struct text_span json_name(struct json_value member);

// False if absent, of another type, or out of range. Integers consist of digits only: 1.0 and 1e3
// are refused.
bool json_to_i64(struct json_value value, int64_t *out);
bool json_to_u64(struct json_value value, uint64_t *out);
bool json_to_double(struct json_value value, double *out);
bool json_to_bool(struct json_value value, bool *out);
// The raw text of any value (a string without quotes, escapes not resolved).
struct text_span json_raw(struct json_value value);
// Copies a string with escapes resolved and a terminating zero. False if it is not a string, is too
// long, or contains \u0000 or half a surrogate pair. Bytes that are not valid UTF-8 are copied
// unchanged.
bool json_to_text(struct json_value value, char *out, size_t capacity);
// True if value is a string that equals text.
bool json_text_equals(struct json_value value, const char *text);
// Reads a string of hex digits into exactly `size` bytes.
bool json_to_hex(struct json_value value, void *out, size_t size);

// Writes JSON: inserts commas, escapes control characters, replaces bytes that are not valid UTF-8,
// and writes null for infinities and NaN. `name` is nullptr inside arrays and for the outermost
// value.
struct json_writer {
    struct buffer *out;
    bool needs_comma;
};
struct json_writer json_writer_init(struct buffer *out);
// A writer that has begun the outermost object; json_end_object ends it.
struct json_writer json_begin_document(struct buffer *out);
// True if the text is UTF-8 without control characters, so that only quotes and backslashes are
// escaped.
bool json_text_is_plain(const char *text, size_t size);
void json_begin_object(struct json_writer *writer, const char *name);
void json_end_object(struct json_writer *writer);
void json_begin_array(struct json_writer *writer, const char *name);
void json_end_array(struct json_writer *writer);
void json_write_text(struct json_writer *writer, const char *name,
                     const char *text); // nullptr is written as null
void json_write_text_sized(struct json_writer *writer, const char *name, const char *text,
                           size_t size);
void json_write_u64(struct json_writer *writer, const char *name, uint64_t value);
// As text, for amounts: JSON readers round numbers above 2^53.
void json_write_u64_text(struct json_writer *writer, const char *name, uint64_t value);
void json_write_i64(struct json_writer *writer, const char *name, int64_t value);
// Writes the shortest text that reads back as the same number.
void json_write_double(struct json_writer *writer, const char *name, double value);
// Writes at most nine digits, for measured or displayed values: half the text and a fifth of the
// time.
void json_write_estimate(struct json_writer *writer, const char *name, double value);
void json_write_bool(struct json_writer *writer, const char *name, bool value);
void json_write_null(struct json_writer *writer, const char *name);
// Writes bytes as hex text.
void json_write_hex(struct json_writer *writer, const char *name, const void *data, size_t size);

#endif
