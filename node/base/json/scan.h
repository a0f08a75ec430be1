// The scanner behind json.h: checks a text against RFC 8259 and splits it into tokens, in one pass.
// Bytes of 128 and above are not checked. The parser of Stratum lines (stratum/v1/line.h) has a
// more tolerant grammar of its own, and shares the conversion of strings and numbers.
#ifndef SHOAL_NODE_BASE_JSON_SCAN_H
#define SHOAL_NODE_BASE_JSON_SCAN_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/encoding/plain_text.h"

#define JSON_DEPTH_MAX  32
#define JSON_NUMBER_MAX 127 // characters of a number that is converted to a double

// A value, or the name of a member. Tokens are in the order of the text, so a container is followed
// by its content, and a name by its value. The first character gives the type.
struct json_token {
    uint32_t offset, size; // in the text, with quotes and brackets
    uint32_t next;         // index of the next value in the same container; 0: none
    uint32_t count;        // number of values in a container
    bool is_member;        // the token before it is its name
    bool has_escapes;
};

// Returns the tokens, which the caller frees. nullptr if the text is not exactly one valid value,
// has more than tokens_max tokens, or is nested deeper than JSON_DEPTH_MAX.
struct json_token *json_scan(const char *text, size_t size, size_t tokens_max);

// Returns the first quote, backslash or control character from `at` on, or `end`.
const char *json_scan_plain(const char *at, const char *end);

// One byte or escape of a string, resolved.
struct json_piece {
    char bytes[UTF8_SIZE_MAX];
    uint8_t size;
    uint8_t used; // input bytes consumed
    // False for \u0000 and a \u without four digits, which give '?', and for half a surrogate pair.
    bool is_valid;
};
// `text` is the remainder of a string without its quotes. It must not be empty or a lone backslash.
struct json_piece json_scan_piece(const char *text, size_t size);

// False unless strtod reads the whole text, and the result is finite.
bool json_scan_double(const char *text, size_t size, double *out);

#endif
