// Earlier releases stored the texts of problems without marks for their private parts
// (base/private.h). This module finds those parts by the words that these releases wrote. New
// messages must not rely on it.
#ifndef SHOAL_NODE_NOTIFY_MESSAGES_OLD_TEXT_H
#define SHOAL_NODE_NOTIFY_MESSAGES_OLD_TEXT_H

#include <stddef.h>

// Marks each URL, absolute path, and quoted name of a device or file in a stored text, and cuts the
// result to `capacity`. A text that has marks is of this release, and stays as it is.
void old_text_mark(char *text, size_t capacity);

#endif
