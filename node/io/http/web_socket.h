// WebSocket codec (RFC 6455) for a server that only sends. Writes frames; of the received ones it
// handles only control frames (ping, pong, close). No extensions, no I/O.
#ifndef SHOAL_NODE_IO_HTTP_WEB_SOCKET_H
#define SHOAL_NODE_IO_HTTP_WEB_SOCKET_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"

#define WEB_SOCKET_ACCEPT_SIZE 29
#define WEB_SOCKET_FRAME_MAX   4096 // size limit of a client's frame
#define WEB_SOCKET_CONTROL_MAX 125
#define WEB_SOCKET_GOING_AWAY  1001u // codes of a Close frame (RFC 6455, 7.4.1)
#define WEB_SOCKET_POLICY      1008u

enum web_socket_kind {
    WEB_SOCKET_CONTINUATION = 0,
    WEB_SOCKET_TEXT = 1,
    WEB_SOCKET_BINARY = 2,
    WEB_SOCKET_CLOSE = 8,
    WEB_SOCKET_PING = 9,
    WEB_SOCKET_PONG = 10,
};

// Computes Sec-WebSocket-Accept. False if the key is not 16 bytes of base64.
bool web_socket_accept(const char *key, char out[WEB_SOCKET_ACCEPT_SIZE]);
// Writes a complete frame.
void web_socket_write(enum web_socket_kind kind, const void *data, size_t size, struct buffer *out);
// Writes a Close frame, and returns its code.
unsigned web_socket_write_close(unsigned code, struct buffer *out);

// State of reading a client's frames. Zero it before use.
struct web_socket_reader {
    uint8_t head[14];
    size_t head_size; // bytes of the head received so far
    uint64_t left;    // remaining bytes of the payload
    bool is_in_payload;
    bool is_in_message; // between the first and the last frame of a message
    uint8_t kind;
    uint8_t control[WEB_SOCKET_CONTROL_MAX]; // payload of a control frame
    size_t control_size;
};

// Reads all of the data and writes answers (pong, close) to `out`. Returns 0 to continue; otherwise
// the code of the close frame in `out`, after which the connection must be closed. 1000: the client
// has closed.
unsigned web_socket_read(struct web_socket_reader *reader, const uint8_t *data, size_t size,
                         struct buffer *out);

#endif
