// Parses one line of Stratum: a JSON object, read in a single pass without allocation or recursion.
// Values are views into the line. Nesting depth and the number of stored parameters are limited.
// Tolerates the deviations of real firmware, but nothing that could harm the parser. Fuzzed by
// tests/fuzz/stratum_line_fuzz.c.
#ifndef SHOAL_STRATUM_V1_LINE_H
#define SHOAL_STRATUM_V1_LINE_H

#include <stddef.h>
#include <stdint.h>

#define LINE_PARAMS_MAX  8
#define LINE_DEPTH_MAX   8
#define LINE_ID_SIZE_MAX 64
#define LINE_NUMBER_MAX  40 // characters of a number

enum line_kind {
    LINE_ABSENT,
    LINE_NULL,
    LINE_TRUE,
    LINE_FALSE,
    LINE_NUMBER,
    LINE_TEXT,
    LINE_ARRAY,
    LINE_OBJECT
};

// A view of one value: a string without its quotes, any other value as written.
struct line_value {
    enum line_kind kind;
    uint32_t size;
    const char *text;
    bool has_escapes; // for strings: contains backslashes
};

// The id of a request as written, which the answer repeats. Size 0: no answer is wanted, as the id
// is missing or null. For a share of Stratum V2, its sequence number.
struct request_id {
    uint8_t size;
    char text[LINE_ID_SIZE_MAX + 2]; // with quotes
};

struct line {
    struct request_id id;
    struct line_value method;
    struct line_value params[LINE_PARAMS_MAX];
    size_t params_count; // additional parameters are checked and dropped
    bool is_answer;      // has a result or an error, and no method
};

// Returns false if the text (without its newline) is not exactly one JSON object, nests deeper than
// LINE_DEPTH_MAX, or has an id longer than LINE_ID_SIZE_MAX. A method that is not a string and
// params that are not an array count as absent.
bool line_parse(const char *text, size_t size, struct line *line);

// Iterates over an array or object of a line that line_parse accepted. For arrays, name is ABSENT.
struct line_cursor {
    const char *at;
    const char *end;
    bool is_object;
};
struct line_cursor line_enter(const struct line_value *container);
bool line_next(struct line_cursor *cursor, struct line_value *name, struct line_value *value);

bool line_text_is(const struct line_value *value, const char *text);
// Reads a finite number, also in quotes. Returns false for anything else.
bool line_to_double(const struct line_value *value, double *out);
// One to eight hex digits in quotes, in upper or lower case. Missing digits on the left count as
// zeros.
bool line_to_hex_u32(const struct line_value *value, uint32_t *out);
// Exactly 2 * size hex digits in quotes.
bool line_to_hex(const struct line_value *value, uint8_t *out, size_t size);
// Copies a string as UTF-8 with escapes resolved and a terminating zero; truncates it to capacity -
// 1 bytes. Invalid UTF-8 is copied unchanged, a zero byte as '?'. *size (may be nullptr) receives
// the length without the zero. Returns false if the value is not a string.
bool line_to_text(const struct line_value *value, char *out, size_t capacity, size_t *size);

#endif
