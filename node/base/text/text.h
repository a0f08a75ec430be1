// Text for terminals: escapes, measures, cuts and wraps it. Safe text cannot control the terminal
// or change the writing direction: control characters, invalid UTF-8 and zero-width marks are
// replaced by question marks.
#ifndef SHOAL_NODE_BASE_TEXT_TEXT_H
#define SHOAL_NODE_BASE_TEXT_TEXT_H

#include <stddef.h>
#include "node/base/bytes.h"

// Appends text as safe text, without the marks of base/private.h.
void text_write_safe(struct buffer *out, const char *text);
// Width of safe text in terminal columns.
size_t text_width(const char *text);
// Number of bytes of safe text that fit into `columns`; never splits a character or its accents.
size_t text_fit(const char *text, size_t columns);
// Appends safe text in exactly `columns` columns: padded with spaces, or cut with an ellipsis at
// the end.
void text_write_column(struct buffer *out, const char *text, size_t columns);
// Like text_write_column, but cuts in the middle: addresses, hashes and user names often differ at
// the end. A prefix of letters and a colon is dropped first.
void text_write_column_middle(struct buffer *out, const char *text, size_t columns);
// Appends text wrapped at spaces to `width` columns, indented by `indent` spaces. Each line of the
// text is a paragraph; lines that begin with a space are not wrapped. Ends with a newline.
void text_wrap(struct buffer *out, const char *text, size_t indent, size_t width);
// Edit distance between two names: inserted, deleted or replaced characters. Compares the first 48
// characters only.
size_t text_distance(const char *a, const char *b);
// True if `name` is similar to `typed` and closer than all names compared before. Sets *least to
// their distance; the caller initialises it to SIZE_MAX.
bool text_is_nearer(const char *typed, const char *name, size_t *least);

#endif
