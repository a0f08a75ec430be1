// Releases a buffer that has held a password or a key. Copies that its growth has left in freed
// memory are not wiped.
#ifndef SHOAL_NODE_BASE_SECRET_H
#define SHOAL_NODE_BASE_SECRET_H

#include <string.h>
#include "node/base/bytes.h"

// As buffer_clear, after it has overwritten the content with zeros.
static inline void secret_clear(struct buffer *buffer)
{
    if (buffer->size > 0)
        explicit_bzero(buffer->data, buffer->size);
    buffer_clear(buffer);
}

#endif
