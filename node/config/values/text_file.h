// Turns the files that people provide into UTF-8. This is the only code that knows an encoding, and
// it guesses none: a file is UTF-16 if it begins with that byte order mark, and otherwise UTF-8.
//
// Invalid UTF-8 passes, because it is harmless in a comment. Each reader checks its values.
#ifndef SHOAL_NODE_CONFIG_VALUES_TEXT_FILE_H
#define SHOAL_NODE_CONFIG_VALUES_TEXT_FILE_H

#include "node/base/bytes.h"
#include "node/base/error.h"

// Writes the text without its mark into an empty buffer; it needs at most twice the size. False
// with ERROR_NOT_UTF8, the line and the remedy at a zero byte or at damaged UTF-16. `text` then has
// the lines before that one.
bool text_file_decode(const void *data, size_t size, struct buffer *text, struct error *wrong);
// Reads and decodes a file. False with the reason, without the path; files above size_max bytes are
// refused.
bool text_file_read(const char *path, size_t size_max, struct buffer *text, struct error *wrong);
// As text_file_read, but appends the bytes unchanged.
bool text_file_read_bytes(const char *path, size_t size_max, struct buffer *out,
                          struct error *wrong);

#endif
