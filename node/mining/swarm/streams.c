// Sockets of the swarm: TCP listeners and connections, and UDP for both address families. It passes
// bytes between sockets and the network engine.
#include <stdlib.h>
#include <string.h>
#include "node/base/collections/map.h"
#include "node/base/encoding/decimal.h"
#include "node/base/memory.h"
#include "node/io/net/proxy.h"
#include "node/mining/stopwatch.h"
#include "node/mining/swarm/state.h"

#define DIAL_TIMEOUT_MS  6000
#define PROXY_TIMEOUT_MS (NETWORK_PROXY_MS - NET_PROXY_EXTRA_MS)
// The engine stops writing at NETWORK_WRITE_QUEUED bytes and sends blocks in pieces, so a peer that
// reads never reaches this limit.
#define SEND_BYTES_MAX (1u << 20)
// Accepted connections without a finished handshake. The engine has stricter limits.
#define HALF_OPEN_MAX 256
// The first bytes of a connection, by which a miner is recognised.
#define MINER_TEXT_SIZE 16

struct endpoint swarm_endpoint(const struct net_address *address)
{
    return (struct endpoint){.address = address->ip, .port = address->port};
}

bool swarm_parse_endpoint(const char *text, uint16_t default_port, struct endpoint *endpoint)
{
    struct ip ip;
    uint64_t port = default_port;
    const char *bracket = strchr(text, ']');
    const char *end = bracket != nullptr ? bracket + 1 : text + strcspn(text, ":");
    *endpoint = (struct endpoint){.port = 0};
    if (!ip_parse_host(text, (size_t)(end - text), &ip) ||
        (*end != '\0' &&
         (*end != ':' || !decimal_decode(end + 1, strlen(end + 1), UINT16_MAX, &port))))
        return false;
    *endpoint = (struct endpoint){ip, (uint16_t)port};
    return true;
}

struct swarm_stream *swarm_stream_find(const struct swarm *swarm, uint32_t number)
{
    return map_find_number(swarm->streams, number);
}

static void forget(struct swarm_stream *stream)
{
    map_remove_number(stream->swarm->streams, stream->number);
    stream->number = 0;
    stopwatch_stream_gone(stream->swarm->stopwatch, &stream->shares_owed);
}

static void remember(struct swarm_stream *stream, uint32_t number)
{
    stream->number = number;
    map_set_number(stream->swarm->streams, number, stream);
}

static void on_connected(void *context, struct net_connection *)
{
    struct swarm_stream *stream = context;
    struct swarm *swarm = stream->swarm;
    stream->is_connected = true;
    if (stream->number != 0)
        network_connected(swarm->network, stream->number, net_loop_now(swarm->core->loop));
}

// Devices write the members of a request in any order. A peer begins with random bytes, which pass
// this test once in 700 million connections.
static bool begins_as_stratum(const uint8_t *data, size_t size)
{
    bool is_text = size >= MINER_TEXT_SIZE && data[0] == '{';
    for (size_t i = 1; is_text && i < MINER_TEXT_SIZE; i++)
        is_text = data[i] >= ' ' && data[i] <= '~';
    return is_text;
}

// A miner at a public node (docs/protocol/wire.md, Miners).
static bool is_miner(const struct swarm_stream *stream, const uint8_t *data, size_t size)
{
    return stream->swarm->core->config->stratum_public && stream->is_inbound &&
           !stream->has_received && stream->number != 0 && begins_as_stratum(data, size);
}

static void pass_to_miners(struct swarm_stream *stream, const uint8_t *data, size_t size)
{
    struct swarm *swarm = stream->swarm;
    struct net_connection *connection = stream->connection;
    uint32_t number = stream->number;
    forget(stream);
    free(stream);
    network_closed(swarm->network, number, net_loop_now(swarm->core->loop));
    swarm->events.miner_arrived(swarm->events.context, connection, data, size);
}

static void on_received(void *context, struct net_connection *, const uint8_t *data, size_t size)
{
    struct swarm_stream *stream = context;
    struct swarm *swarm = stream->swarm;
    if (is_miner(stream, data, size)) {
        pass_to_miners(stream, data, size);
        return;
    }
    stream->has_received = true;
    if (stream->number != 0)
        network_received(swarm->network, stream->number, data, size,
                         net_loop_now(swarm->core->loop));
}

static void on_drained(void *context, struct net_connection *)
{
    struct swarm_stream *stream = context;
    struct swarm *swarm = stream->swarm;
    if (stream->number != 0)
        network_drained(swarm->network, stream->number, net_loop_now(swarm->core->loop));
}

static void on_closed(void *context, struct net_connection *, const char *)
{
    struct swarm_stream *stream = context;
    uint32_t number = stream->number;
    if (number != 0) { // the swarm still exists
        struct swarm *swarm = stream->swarm;
        struct now now = net_loop_now(swarm->core->loop);
        forget(stream);
        if (!stream->is_connected && swarm_has_failing_proxy(swarm))
            network_postponed(swarm->network, number, now);
        else
            network_closed(swarm->network, number, now);
    }
    free(stream);
}

static const struct net_connection_events stream_events = {
    .connected = on_connected,
    .received = on_received,
    .drained = on_drained,
    .closed = on_closed,
};

static void on_accepted(void *context, struct net_connection *connection)
{
    struct swarm *swarm = context;
    struct endpoint from = swarm_endpoint(net_connection_peer(connection));
    uint32_t number = 0;
    if (swarm->network != nullptr && !swarm->is_stopping)
        number = network_accepted(swarm->network, &from, net_loop_now(swarm->core->loop));
    if (number == 0) {
        net_connection_reset(connection);
        return;
    }
    struct swarm_stream *stream = memory_new(1, sizeof(*stream));
    *stream = (struct swarm_stream){.swarm = swarm, .connection = connection, .is_inbound = true};
    remember(stream, number);
    net_connection_begin(connection, &stream_events, stream);
}

bool swarm_find_server(struct swarm *swarm, char host[SWARM_HOST_SIZE], uint16_t *port)
{
    struct endpoint endpoint;
    struct now now = net_loop_now(swarm->core->loop);
    if (swarm->network == nullptr ||
        !peers_find_server(network_peers(swarm->network), now, &endpoint))
        return false;
    ip_to_text(&endpoint.address, host);
    *port = endpoint.port;
    return true;
}

// The first listener of a family has the address from which datagrams leave.
static const struct net_listener *find_listener(const struct swarm *swarm, enum ip_family family)
{
    for (size_t i = 0; i < swarm->listeners_count; i++) {
        if (net_listener_family(swarm->listeners[i]) == family)
            return swarm->listeners[i];
    }
    return nullptr;
}

static void on_connect(void *context, uint32_t number, const struct endpoint *to,
                       bool is_from_listener)
{
    struct swarm *swarm = context;
    char host[IP_TEXT_SIZE];
    const char *name = swarm_name_of(swarm, &to->address);
    ip_to_text(&to->address, host);
    struct net_connect_options options = {.host = name != nullptr ? name : host,
                                          .port = to->port,
                                          .timeout_ms = swarm->is_proxied ? PROXY_TIMEOUT_MS
                                                                          : DIAL_TIMEOUT_MS,
                                          .send_bytes_max = SEND_BYTES_MAX};
    if (is_from_listener)
        options.from = find_listener(swarm, to->address.family);
    struct swarm_stream *stream = memory_new(1, sizeof(*stream));
    *stream = (struct swarm_stream){.swarm = swarm};
    stream->connection = net_connect(swarm->core->loop, &options, &stream_events, stream);
    remember(stream, number);
}

static size_t on_write(void *context, uint32_t number, const uint8_t *data, size_t size)
{
    struct swarm_stream *stream = swarm_stream_find(context, number);
    if (stream == nullptr)
        return 0;
    size_t queued = net_connection_write(stream->connection, data, size);
    stopwatch_stream_written(stream->swarm->stopwatch, &stream->shares_owed);
    return queued;
}

static void on_close(void *context, uint32_t number, bool is_graceful)
{
    struct swarm_stream *stream = swarm_stream_find(context, number);
    if (stream == nullptr)
        return;
    forget(stream);
    if (is_graceful)
        net_connection_close(stream->connection);
    else
        net_connection_reset(stream->connection);
}

static void on_send_datagram(void *context, const struct endpoint *to, const uint8_t *data,
                             size_t size)
{
    struct swarm *swarm = context;
    bool is_ipv6 = to->address.family == IP_V6;
    struct net_address address = {.ip = to->address, .port = to->port};
    // The first socket of each family is used for sending.
    if (is_ipv6 ? swarm->udp_ipv6_count > 0 : swarm->udp_ipv4_count > 0)
        net_udp_send(is_ipv6 ? swarm->udp_ipv6[0] : swarm->udp_ipv4[0], &address, data, size);
}

void swarm_fill_io(struct swarm *swarm, struct network_events *events)
{
    events->context = swarm;
    events->send_datagram = on_send_datagram;
    events->connect = on_connect;
    events->write = on_write;
    events->close = on_close;
}

static void on_datagram(void *context, const struct net_address *from, const uint8_t *data,
                        size_t size)
{
    struct swarm *swarm = context;
    struct endpoint endpoint = swarm_endpoint(from);
    if (swarm->network != nullptr && !swarm->is_stopping)
        network_datagram(swarm->network, &endpoint, data, size, net_loop_now(swarm->core->loop));
}

static bool open_udp(struct swarm *swarm, const char *address, struct error *error)
{
    bool is_ipv6 = address[0] == '[';
    struct net_udp *udp = net_udp_open(swarm->core->loop, address, on_datagram, swarm, error);
    if (udp != nullptr && is_ipv6)
        swarm->udp_ipv6[swarm->udp_ipv6_count++] = udp;
    else if (udp != nullptr)
        swarm->udp_ipv4[swarm->udp_ipv4_count++] = udp;
    return udp != nullptr;
}

static bool open_listener(struct swarm *swarm, const char *address, struct error *error)
{
    const struct config *config = swarm->core->config;
    size_t miners_max = config->stratum_public ? config->stratum_connections : 0;
    struct net_listen_options options = {
        .address = address,
        .is_ipv6_only = true,
        .connections_max = config->peer_inbound + HALF_OPEN_MAX + miners_max,
        .send_bytes_max = SEND_BYTES_MAX,
        .accepted = on_accepted,
        .context = swarm,
        .log = swarm->core->log,
    };
    struct net_listener *listener = net_listener_open(swarm->core->loop, &options, error);
    if (listener == nullptr)
        return false;
    swarm->listeners[swarm->listeners_count] = listener;
    swarm->listeners_count++;
    log_event(swarm->core->log, LOG_INFO, "network", "listening for peers",
              LOG_TEXT("address", address));
    return open_udp(swarm, address, error);
}

bool swarm_listen(struct swarm *swarm, struct error *error)
{
    const struct config_list *list = &swarm->core->config->peer_listen;
    struct error reason;
    if (swarm->is_proxied)
        return true;
    // A machine without IPv6 starts all the same, if it has IPv4.
    struct net_udp *probe = net_udp_open(swarm->core->loop, "[::]:0", on_datagram, swarm, &reason);
    bool has_v6 = probe != nullptr;
    net_udp_close(probe);
    for (size_t i = 0; i < list->count; i++) {
        const char *address = list->items[i];
        struct endpoint endpoint;
        swarm_parse_endpoint(address, 0, &endpoint);
        swarm->listen_port = endpoint.port; // the same for all, by start_check
        if (address[0] == '[' && !has_v6 && list->count > 1) {
            log_event(swarm->core->log, LOG_INFO, "network",
                      "not listening on IPv6: this machine has none", LOG_TEXT("address", address));
            continue;
        }
        if (!open_listener(swarm, address, error))
            return config_error_name_key(swarm->core->config, "peer-listen", error);
    }
    // Without a listener, the node still needs a UDP socket to query other nodes.
    if (swarm->udp_ipv4_count == 0 && list->count == 0 && !open_udp(swarm, "0.0.0.0:0", error))
        return false;
    if (swarm->udp_ipv6_count == 0 && list->count == 0 && has_v6)
        open_udp(swarm, "[::]:0", &reason);
    return true;
}

void swarm_close_listeners(struct swarm *swarm)
{
    for (size_t i = 0; i < swarm->listeners_count; i++)
        net_listener_close(swarm->listeners[i]);
    swarm->listeners_count = 0;
}

void swarm_close_sockets(struct swarm *swarm)
{
    size_t cursor = 0;
    struct swarm_stream *stream;
    while (swarm->streams != nullptr && (stream = map_next(swarm->streams, &cursor)) != nullptr) {
        map_remove_current(swarm->streams, cursor);
        stream->number = 0;
        net_connection_reset(stream->connection);
    }
    for (size_t i = 0; i < swarm->udp_ipv4_count; i++)
        net_udp_close(swarm->udp_ipv4[i]);
    for (size_t i = 0; i < swarm->udp_ipv6_count; i++)
        net_udp_close(swarm->udp_ipv6[i]);
    swarm->udp_ipv4_count = 0;
    swarm->udp_ipv6_count = 0;
    swarm_close_listeners(swarm);
}
