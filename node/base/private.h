// Marks the parts of a message that visitors of the dashboard must not see, such as the URL of a
// full node or a path. Mark a value where it enters a message:
//
//   error_set(error, "cannot read %s", private_value("\"%s\"", path).text);
//
// The marks are two bytes that never occur in UTF-8, and they travel with the text, also into the
// store. The API replaces each marked part by "[hidden]" for visitors. All other readers get the
// text without the marks: the JSON writer, the log, text_write_safe and the outbox of notifications
// drop them. Code that prints a message in another way must call private_unmark.
//
// A foreign text cannot bring a mark of its own. Names and words of miners, pools and full nodes
// are made valid UTF-8 when they arrive, and the two functions that mark drop all inner marks.
#ifndef SHOAL_NODE_BASE_PRIVATE_H
#define SHOAL_NODE_BASE_PRIVATE_H

#include "node/base/bytes.h"
#include "node/base/error.h"

#define PRIVATE_BEGIN "\xfa"
#define PRIVATE_END   "\xfb"
#define PRIVATE_MARKS PRIVATE_BEGIN PRIVATE_END

static inline bool private_is_mark(char byte)
{
    return byte == PRIVATE_BEGIN[0] || byte == PRIVATE_END[0];
}

bool private_has_marks(const char *text);

// The formatted text, marked as a whole.
struct error private_value(const char *format, ...) ERROR_FORMAT(1);
// For a text that another program has written, such as a full node's reason for a refusal. Its
// private parts are unknown, so it is marked from the first word that may be a URL, a path, a host,
// an IP or mail address, or a quoted name, to its end. A reason like "bad-cb-amount" stays public.
struct error private_foreign(const char *text);

// The bytes from `begin` up to `end`. If either lies inside a private value, the part gets the
// missing mark, so that the value stays hidden and the text around the part stays public.
struct error private_part(const char *text, size_t begin, size_t end);
// Removes the marks, and keeps the text between them.
void private_unmark(char *text);
// Appends the text as visitors see it; nothing if all of it is private. If the text was cut inside
// a private part, the rest of that part stays hidden, whichever of its two marks is left.
void private_write_hidden(struct buffer *out, const char *text);

#endif
