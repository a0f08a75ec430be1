// node/io/net/tls_stream.h: no client of the world speaks TLS, so all connections stay plain.
#include "node/io/net/tls_stream.h"
#include <stdlib.h>
#include "node/base/memory.h"

struct tls_server {
    char unused;
};

struct tls_server *tls_server_new(struct net_loop *, tls_refused *, void *)
{
    return memory_new(1, sizeof(struct tls_server));
}

void tls_server_free(struct tls_server *server)
{
    free(server);
}

bool tls_stream_begin(struct tls_server *, struct tls_identity *, struct net_connection *,
                      const uint8_t *, size_t)
{
    return false;
}

bool tls_stream_is(const struct net_connection *)
{
    return false;
}

size_t tls_stream_write(struct net_connection *connection, const void *data, size_t size)
{
    return net_connection_write(connection, data, size);
}

void tls_stream_close(struct net_connection *connection)
{
    net_connection_close(connection);
}

void tls_stream_pause(struct net_connection *connection, bool is_paused)
{
    net_connection_pause(connection, is_paused);
}
