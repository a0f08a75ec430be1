// Texts in the records that node/api/notify saves: their size, then their bytes.
#ifndef SHOAL_NODE_API_NOTIFY_SAVED_TEXT_H
#define SHOAL_NODE_API_NOTIFY_SAVED_TEXT_H

#include <string.h>
#include "node/base/bytes.h"

static inline void saved_text_write(struct buffer *out, const char *text)
{
    write_u16(out, (uint16_t)strlen(text));
    write_text(out, text);
}

// A text that does not fit is a failure of the reader; `out` is then empty.
static inline void saved_text_read(struct reader *reader, char *out, size_t capacity)
{
    size_t size = read_u16(reader);
    if (size >= capacity)
        reader->failed = true;
    else
        read_bytes(reader, out, size);
    out[reader->failed ? 0 : size] = '\0';
}

#endif
