// Normalises text that people provide: saved by an editor, redirected by a shell, pasted from a web
// page. Removes the line ends, blanks and quotes that these add. Used for the configuration, pool
// files, cookies, certificates and passwords. No I/O: node/config/values/text_file.h turns a file
// into UTF-8, and the caller interprets the text.
//
// This replaces an INI library: inih limits lines to 198 characters, which three daemons with
// passwords exceed, cuts values at " ;" even inside quotes, and leaves the quotes in the value.
// Quotes need no escapes, since only the outer pair is removed.
#ifndef SHOAL_NODE_BASE_ENCODING_PLAIN_TEXT_H
#define SHOAL_NODE_BASE_ENCODING_PLAIN_TEXT_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/error.h"

// A part of a text, borrowed.
struct text_span {
    const char *at;
    size_t size;
};

struct text_span text_span_of(const char *text);

// Removes the next line from *remainder and returns it without its end: LF, CRLF or CR.
struct text_span plain_text_line(struct text_span *remainder);

#define PLAIN_TEXT_REMEDY "save the file as UTF-8"
// Sets ERROR_NOT_UTF8: "line 3 PROBLEM: REMEDY". `before` is all text before the fault.
bool plain_text_refuse(struct text_span before, const char *problem, struct error *wrong);
// Refuses a value that is not UTF-8. The value is empty, or a part of the text.
bool plain_text_check(struct text_span text, struct text_span value, struct error *wrong);

// Removes surrounding spaces, tabs and invisible characters (no-break spaces, direction marks).
struct text_span plain_text_trim(struct text_span text);
// Also removes surrounding quotes; for items of a list.
struct text_span plain_text_trim_item(struct text_span text);
// Returns the next word of *remainder, and advances *remainder past it; size 0 at the end of the
// text. Blanks, commas, semicolons, quotes and = stand between words.
struct text_span plain_text_next_word(const char **remainder);
// Removes a comment from a value. It begins with # or ; after a space, outside quotes. `text`
// begins after the = sign. *is_quoted: the value is quoted, so its end is unambiguous.
struct text_span plain_text_cut_comment(struct text_span text, bool *is_quoted);
// Copies a value without surrounding invisible characters and without its pair of quotes: "a", 'a'
// or curly ones. Spaces are kept. The caller frees the copy.
char *plain_text_value(struct text_span text);

// True if the value would be read differently after = without quotes.
bool plain_text_needs_quotes(struct text_span value);

// Converts the name of a key to lower case, with - instead of _; cut if it is long.
void plain_text_name(const char *name, char out[64]);
// True if two names are equal after that conversion.
bool plain_text_is_same_name(const char *a, const char *b);

#define PLAIN_TEXT_NOTE_SIZE 80
// Describes the first invalid byte, or else the first character that is not ASCII, to append to a
// message: "; it contains U+00A0, a no-break space". Empty if there is none.
void plain_text_note(struct text_span text, char out[PLAIN_TEXT_NOTE_SIZE]);

// Single UTF-8 characters (RFC 3629: shortest form, no surrogates, up to U+10FFFF).

#define UTF8_SIZE_MAX 4 // bytes of one character

// Returns the size of the character at `text`, 0 if it is not valid. Reads at most `left` bytes and
// none after a zero byte.
size_t utf8_read(const char *text, size_t left, uint32_t *code);
// The number of bytes before the first invalid one.
size_t utf8_valid_size(struct text_span text);
// Writes the character and returns its size. The code must be below 0x110000.
size_t utf8_write(uint32_t code, char out[UTF8_SIZE_MAX]);

// True for control characters, direction marks, invisible and private characters.
bool utf8_is_hidden(uint32_t code);
// True for spaces of any width and line ends.
bool utf8_is_blank(uint32_t code);
// True for combining marks, which are drawn on the character before them.
bool utf8_is_accent(uint32_t code);

struct utf8_range {
    uint32_t first, last;
};
bool utf8_is_in(const struct utf8_range *ranges, size_t count, uint32_t code);

#endif
