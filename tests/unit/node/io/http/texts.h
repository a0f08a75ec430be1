// The texts that tests of the HTTP server send.
#ifndef SHOAL_TESTS_UNIT_NODE_IO_HTTP_TEXTS_H
#define SHOAL_TESTS_UNIT_NODE_IO_HTTP_TEXTS_H

#include <string.h>
#include <sys/socket.h>
#include "node/base/bytes.h"
#include "tests/support/unit.h"

// Writes in large pieces, because sanitizers make each call slow.
static inline void write_digits(struct buffer *out, size_t size)
{
    char piece[4096];
    for (size_t i = 0; i < sizeof(piece); i++)
        piece[i] = (char)('1' + i % 8);
    for (size_t at = 0; at < size; at += sizeof(piece))
        write_bytes(out, piece, size - at < sizeof(piece) ? size - at : sizeof(piece));
}

static inline void say(int client, const char *text)
{
    assert_int_equal(send(client, text, strlen(text), MSG_NOSIGNAL), strlen(text));
}

#endif
