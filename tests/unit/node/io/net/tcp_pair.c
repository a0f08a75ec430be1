#include "tests/support/unit.h"
#include "tests/unit/node/io/net/tcp_pair.h"
#include <arpa/inet.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include "tests/support/test_loop.h"

#define LIMIT_MS 60000

static void on_connected(void *context, struct net_connection *)
{
    struct side *side = context;
    side->connected_count++;
}

static void on_received(void *context, struct net_connection *connection, const uint8_t *data,
                        size_t size)
{
    struct side *side = context;
    side->in = realloc(side->in, side->in_size + size);
    memcpy(side->in + side->in_size, data, size);
    side->in_size += size;
    struct tcp_pair *pair = side->pair;
    if (pair->is_echo && side == &pair->server)
        net_connection_write(connection, data, size);
    if (side == &pair->client && pair->stop_when_received > 0 &&
        side->in_size >= pair->stop_when_received)
        net_loop_stop(pair->loop);
}

static void on_drained(void *context, struct net_connection *)
{
    struct side *side = context;
    side->drained_count++;
}

static void on_closed(void *context, struct net_connection *, const char *reason)
{
    struct side *side = context;
    side->closed_count++;
    snprintf(side->reason, sizeof(side->reason), "%s", reason);
    if (side->pair->stop_when_closed == side)
        net_loop_stop(side->pair->loop);
}

const struct net_connection_events side_events = {
    .connected = on_connected, .received = on_received, .drained = on_drained, .closed = on_closed};

void tcp_pair_accept(void *context, struct net_connection *connection)
{
    struct tcp_pair *pair = context;
    pair->accepted_count++;
    if (pair->resets_accepted) {
        net_connection_reset(connection);
        return;
    }
    pair->server.connection = connection;
    net_connection_begin(connection,
                         pair->server_events != nullptr ? pair->server_events : &side_events,
                         &pair->server);
}

void tcp_pair_init(struct tcp_pair *pair, const char *address, size_t connections_max)
{
    struct error error = {};
    memset(pair, 0, sizeof(*pair));
    pair->loop = test_loop_new(LIMIT_MS);
    pair->log = log_new_silent();
    pair->client.pair = pair;
    pair->server.pair = pair;
    const struct net_listen_options options = {.address = address,
                                               .connections_max = connections_max,
                                               .send_bytes_max = 1 << 20,
                                               .accepted = tcp_pair_accept,
                                               .context = pair,
                                               .log = pair->log};
    pair->listener = net_listener_open(pair->loop, &options, &error);
    if (pair->listener == nullptr)
        fail_msg("%s", error.text);
}

void tcp_pair_clear(struct tcp_pair *pair)
{
    net_listener_close(pair->listener);
    test_loop_free(pair->loop);
    log_free(pair->log);
    free(pair->client.in);
    free(pair->server.in);
}

void tcp_pair_connect(struct tcp_pair *pair, const char *host, uint16_t port)
{
    const struct net_connect_options options = {
        .host = host, .port = port, .timeout_ms = 3000, .send_bytes_max = 1 << 20};
    pair->client.connection = net_connect(pair->loop, &options, &side_events, &pair->client);
    assert_non_null(pair->client.connection);
}

// Runs the loop for some time, and then some turns without waiting: on a slow machine that time
// holds few turns, and libuv 1.45 and later accepts one connection in each.
void tcp_pair_run_for(struct tcp_pair *pair, int64_t ms)
{
    test_loop_run_for(pair->loop, ms);
    for (int turn = 0; turn < 100; turn++)
        test_loop_run_for(pair->loop, 0);
}

static void say_hello(void *context, struct net_connection *connection)
{
    on_connected(context, connection);
    net_connection_write(connection, "hello", 5);
}

void tcp_pair_echo(struct tcp_pair *pair, const char *host, uint16_t port)
{
    static const struct net_connection_events events = {
        .connected = say_hello, .received = on_received, .closed = on_closed};
    const struct net_connect_options options = {.host = host, .port = port};
    pair->is_echo = true;
    pair->stop_when_received = 5;
    pair->client.connection = net_connect(pair->loop, &options, &events, &pair->client);
    net_loop_run(pair->loop);
    assert_int_equal(pair->client.connected_count, 1);
    assert_memory_equal(pair->client.in, "hello", 5);
    assert_int_equal(test_loop_connections(pair->loop, pair->listener), 1);
}

int plain_client(uint16_t port)
{
    struct sockaddr_in address = {
        .sin_family = AF_INET, .sin_port = htons(port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    int client = socket(AF_INET, SOCK_STREAM, 0);
    assert_int_equal(connect(client, (struct sockaddr *)&address, sizeof(address)), 0);
    return client;
}

void plain_reset(int client)
{
    const struct linger at_once = {.l_onoff = 1};
    assert_int_equal(setsockopt(client, SOL_SOCKET, SO_LINGER, &at_once, sizeof(at_once)), 0);
    close(client);
}
