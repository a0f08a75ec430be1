#include "node/io/net/dial.h"
#include <stdlib.h>
#include <string.h>
#include <sys/un.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "node/io/net/uv_state.h"

// An outbound connection until it is established, refused or closed. libuv calls on_connect in each
// of these cases, before the handle is closed.
struct net_dial {
    uv_connect_t request;
    struct net_timer *timeout;
    // While a name is resolved, libuv has no request, so the dial takes the connection's events.
    struct net_resolve *resolve;
    struct net_connection *connection;
    const struct net_connection_events *events; // of the owner
    void *context;
};

static void free_dial(struct net_dial *dial)
{
    net_timer_free(dial->timeout);
    free(dial);
}

static void on_connect(uv_connect_t *request, int status)
{
    struct net_connection *connection = request->handle->data;
    free_dial(request->data);
    if (connection->state == CONNECTION_GONE)
        return;
    if (status != 0) {
        net_connection_fail(connection, uv_strerror(status));
        return;
    }
    if (!net_connection_open(connection)) {
        net_connection_fail(connection, "reset by the peer");
        return;
    }
    net_connection_pause(connection, false);
    if (connection->state == CONNECTION_OPEN && connection->events->connected != nullptr)
        connection->events->connected(connection->context, connection);
}

static void on_timeout(void *context, struct now)
{
    net_connection_fail(context, uv_strerror(UV_ETIMEDOUT));
}

// Returns 0, or an error, in which case on_connect is not called.
static int connect_unix(struct net_connection *connection, uv_connect_t *request, const char *path)
{
    uv_pipe_init(&connection->loop->uv, &connection->uv.pipe, 0);
    if (strlen(path) >= sizeof(((struct sockaddr_un *)nullptr)->sun_path))
        return UV_ENAMETOOLONG;
    uv_pipe_connect(request, &connection->uv.pipe, path, on_connect);
    return 0;
}

static void on_closed_early(void *context, struct net_connection *connection, const char *reason)
{
    struct net_dial *dial = context;
    net_resolve_cancel(dial->resolve);
    dial->events->closed(dial->context, connection, reason);
    free_dial(dial);
}

// IPv4 is preferred, because a container has both addresses while Tor listens on IPv4 by default.
static void on_resolved(void *context, const struct net_address *addresses, size_t count,
                        const char *)
{
    struct net_dial *dial = context;
    struct net_connection *connection = dial->connection;
    struct sockaddr_storage address;
    size_t chosen = 0;
    dial->resolve = nullptr;
    while (chosen + 1 < count && addresses[chosen].ip.family != IP_V4)
        chosen++;
    if (count == 0 || connection->state == CONNECTION_GONE) {
        net_connection_fail(connection, "host name not found");
        return;
    }
    (void)net_address_to_socket(&addresses[chosen], &address);
    int result = uv_tcp_connect(&dial->request, &connection->uv.tcp,
                                (const struct sockaddr *)&address, on_connect);
    if (result != 0)
        net_connection_fail(connection, uv_strerror(result));
    else
        net_connection_hand_over(connection, dial->events, dial->context);
}

static int connect_name(struct net_connection *connection, struct net_dial *dial,
                        const struct net_connect_options *options)
{
    static const struct net_connection_events events = {.closed = on_closed_early};
    if (host_port_is_onion(options->host))
        return UV_EAI_NONAME;
    dial->resolve =
        net_resolve_directly(connection->loop, options->host, options->port, on_resolved, dial);
    if (dial->resolve == nullptr)
        return UV_EINVAL;
    dial->connection = connection;
    dial->events = connection->events;
    dial->context = connection->context;
    net_connection_hand_over(connection, &events, dial);
    return 0;
}

static int connect_tcp(struct net_connection *connection, uv_connect_t *request,
                       const struct net_connect_options *options)
{
    struct sockaddr_storage address = {};
    int result = uv_ip4_addr(options->host, options->port, (struct sockaddr_in *)&address);
    if (result != 0)
        result = uv_ip6_addr(options->host, options->port, (struct sockaddr_in6 *)&address);
    uv_tcp_init(&connection->loop->uv, &connection->uv.tcp);
    if (result != 0)
        return options->party == NET_PARTY_DAEMON ? connect_name(connection, request->data, options)
                                                  : result;
    int bound = options->from == nullptr ? -1 : net_listener_share_port(options->from);
    if (bound >= 0 && uv_tcp_open(&connection->uv.tcp, bound) != 0)
        close(bound);
    return uv_tcp_connect(request, &connection->uv.tcp, (const struct sockaddr *)&address,
                          on_connect);
}

struct net_connection *net_dial(struct net_loop *loop, const struct net_connect_options *options,
                                const struct net_connection_events *events, void *context)
{
    struct net_connection *connection = net_connection_new(loop, options->send_bytes_max);
    struct net_dial *dial = memory_new(1, sizeof(*dial));
    bool is_unix = strncmp(options->host, "unix:", 5) == 0;
    int64_t timeout_ms = options->timeout_ms > 0 ? options->timeout_ms : NET_DIAL_TIMEOUT_MS;
    connection->events = events;
    connection->context = context;
    dial->request.data = dial;
    dial->timeout = net_timer_new(loop, on_timeout, connection);
    net_timer_start(dial->timeout, mono_after(net_loop_now(loop).mono, timeout_ms));
    int result = is_unix ? connect_unix(connection, &dial->request, options->host + 5)
                         : connect_tcp(connection, &dial->request, options);
    connection->uv.handle.data = connection;
    if (result != 0) {
        free_dial(dial);
        net_connection_fail(connection, uv_strerror(result));
    }
    return connection;
}
