// Outbound connection to a host name, with or without TLS, and any protocol inside. libcurl on a
// thread of its own resolves the name, connects and checks the certificate; then the loop sends and
// receives. For few connections with little data (tcp.h is for many, by IP address). On a loop with
// a proxy, it always goes through that proxy.
#ifndef SHOAL_NODE_IO_HTTP_CLIENT_STREAM_H
#define SHOAL_NODE_IO_HTTP_CLIENT_STREAM_H

#include <stddef.h>
#include <stdint.h>
#include "node/io/net/loop.h"

#define CLIENT_STREAM_UNSENT_MAX 65536
// An open stream has up to three files: its socket, and a pair that wakes libcurl. While it
// connects, libcurl's resolver and a second address family need more.
#define CLIENT_STREAM_FILES_MAX 8

struct client_stream;

// Events never come from inside a call of the functions below. Each may close the stream.
struct client_stream_events {
    void (*connected)(void *context);
    // Bytes arrived; `data` is borrowed until return.
    void (*received)(void *context, const uint8_t *data, size_t size);
    // The last event: connecting has failed, or the connection has ended. `reason` is a text for
    // people. The stream still has to be closed.
    void (*closed)(void *context, const char *reason);
};

struct client_stream_options {
    const char *host; // a name or an IP address, IPv6 without brackets
    uint16_t port;
    bool is_encrypted;  // TLS; the certificate must be valid for the host (authorities.h)
    int64_t timeout_ms; // total time allowed until `connected`
};

// Copies options and events. nullptr if the system lacks resources.
struct client_stream *client_stream_open(struct net_loop *loop,
                                         const struct client_stream_options *options,
                                         const struct client_stream_events *events, void *context);
// Sends or queues the bytes. With more than CLIENT_STREAM_UNSENT_MAX in the queue, the connection
// ends.
void client_stream_write(struct client_stream *stream, const void *data, size_t size);
// Ends the connection without an event and frees the stream. Accepts nullptr.
void client_stream_close(struct client_stream *stream);

#endif
