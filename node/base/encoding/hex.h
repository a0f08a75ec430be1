// Converts between hex text and bytes. Decoding accepts upper and lower case, whole bytes only.
#ifndef SHOAL_NODE_BASE_ENCODING_HEX_H
#define SHOAL_NODE_BASE_ENCODING_HEX_H

#include <stddef.h>

struct buffer;

// Lower case; out has room for 2 * size + 1 characters. Returns `out`.
const char *hex_encode(const void *data, size_t size, char *out);
// False if hex_size is not 2 * size or a character is not a hex digit; `out` is then undefined.
bool hex_decode(const char *hex, size_t hex_size, void *out, size_t size);
// -1 if it is not a hex digit.
int hex_digit(char c);
// The byte that a text begins with in percent-encoding, such as "%2F" (RFC 3986); -1 if it does not
// begin with one.
int hex_percent(const char *text, size_t size);
// Appends the text, percent-encoding all characters except letters and digits.
void hex_percent_write(struct buffer *out, const char *text);
// Decodes a percent-encoded text. False if it is too long or contains a control character.
bool hex_percent_decode(const char *text, size_t size, char *out, size_t out_size);

#endif
