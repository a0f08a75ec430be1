// Splits a user name or password into items. It tolerates the changes that keyboards, firmware and
// proxies make to the text. fields.c interprets the items.
#ifndef SHOAL_STRATUM_LOGIN_OPTION_TEXT_H
#define SHOAL_STRATUM_LOGIN_OPTION_TEXT_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/encoding/plain_text.h"
#include "stratum/v1/line.h"

#define OPTION_TEXT_MAX 1000 // bytes

struct option_text {
    // As typed, without the blanks and quotes around it, and with %40 decoded.
    char typed[OPTION_TEXT_MAX + UTF8_SIZE_MAX + 1];
    size_t typed_size;
    bool is_cut; // it was longer than OPTION_TEXT_MAX
    // `typed` with ASCII for fullwidth forms, without invisible characters, and with one space for
    // each run of blanks and quotes that is not next to a '='.
    char plain[OPTION_TEXT_MAX + UTF8_SIZE_MAX + 1];
    size_t size;
    uint16_t origin[OPTION_TEXT_MAX + UTF8_SIZE_MAX + 1]; // offset in `typed` for each in `plain`
};

// A value that is not a string counts as empty.
void option_text_read(const struct line_value *value, struct option_text *text);
// The typed form of the plain text between two offsets.
struct text_span option_text_typed(const struct option_text *text, size_t begin, size_t end);

// The text between separators, which are + , ; @ and spaces: "d=0.5.miner1". Spans and offsets are
// of the plain text.
struct option_item {
    size_t begin, end;       // the range includes the separators before the item
    bool has_plus;           // these separators include a '+'
    bool has_comma;          // they include a comma or a semicolon
    bool has_at;             // the last of them is '@'
    struct text_span whole;  // "d=0.5.miner1"
    struct text_span body;   // "d=0.5"
    struct text_span key;    // "d": the body up to '=' or ':'
    struct text_span value;  // "0.5"
    struct text_span suffix; // ".miner1": from the first dot that is not a decimal point
    char sign;               // the character between key and value; 0: none
};

// Replaces *item by the next one; a zeroed item starts at the beginning. False at the end.
bool option_text_next(const struct option_text *text, struct option_item *item);

// Compares without regard to letter case.
bool option_text_is(struct text_span span, const char *word);

#endif
