// Outbound connections to a server on the same loop, with and without TLS.
#include "node/io/http/client_stream.h"
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <cmocka.h>
#include "node/io/net/tcp.h"
#include "node/io/net/tls_stream.h"
#include "tests/support/test_loop.h"

#define LIMIT_MS   60000
#define TIMEOUT_MS 30000

struct world {
    struct net_loop *loop;
    struct log *log;
    struct net_listener *listener;
    struct tls_server *tls; // NULL: a server without TLS
    struct tls_identity *identity;
    struct net_connection *accepted;
    bool is_silent; // the server reads nothing
    struct net_timer *flood;
    struct client_stream *stream;
    int connected, closed;
    char received[256];
    size_t received_size;
    char reason[256];
};

static void on_server_received(void *context, struct net_connection *connection,
                               const uint8_t *data, size_t size)
{
    (void)context;
    tls_stream_write(connection, data, size);
}

static void on_server_closed(void *context, struct net_connection *connection, const char *reason)
{
    struct world *world = context;
    (void)connection;
    (void)reason;
    world->accepted = NULL;
}

static const struct net_connection_events server_events = {.received = on_server_received,
                                                           .closed = on_server_closed};

static void on_first(void *context, struct net_connection *connection, const uint8_t *data,
                     size_t size)
{
    struct world *world = context;
    net_connection_hand_over(connection, &server_events, world);
    if (world->tls == NULL)
        on_server_received(context, connection, data, size);
    else
        assert_true(tls_stream_begin(world->tls, world->identity, connection, data, size));
}

static const struct net_connection_events first_events = {.received = on_first,
                                                          .closed = on_server_closed};

static void on_accepted(void *context, struct net_connection *connection)
{
    struct world *world = context;
    world->accepted = connection;
    net_connection_begin(connection, &first_events, world);
    net_connection_pause(connection, world->is_silent);
}

static void on_refused(void *context, const struct net_connection *connection,
                       enum tls_refusal refusal, const char *reason)
{
    (void)context;
    (void)connection;
    (void)refusal;
    (void)reason;
}

static void add_tls(struct world *world)
{
    struct buffer pem;
    tls_server_free(world->tls);
    tls_identity_unref(world->identity);
    buffer_init(&pem, 65536);
    assert_true(tls_self_signed_write(NULL, &pem));
    world->identity = tls_identity_parse(&pem);
    assert_non_null(world->identity);
    buffer_clear(&pem);
    world->tls = tls_server_new(world->loop, on_refused, world);
    assert_non_null(world->tls);
}

static void on_connected(void *context)
{
    struct world *world = context;
    world->connected++;
    client_stream_write(world->stream, "hello", 5);
    client_stream_write(world->stream, " pool", 5);
}

static void on_received(void *context, const uint8_t *data, size_t size)
{
    struct world *world = context;
    assert_true(world->received_size + size < sizeof(world->received));
    memcpy(world->received + world->received_size, data, size);
    world->received_size += size;
    if (world->received_size == 10)
        net_loop_stop(world->loop);
}

static void on_closed(void *context, const char *reason)
{
    struct world *world = context;
    world->closed++;
    snprintf(world->reason, sizeof(world->reason), "%s", reason);
    client_stream_close(world->stream);
    world->stream = NULL;
    net_loop_stop(world->loop);
}

static const struct client_stream_events client_events = {
    .connected = on_connected, .received = on_received, .closed = on_closed};

static void connect_to(struct world *world, const char *host, uint16_t port)
{
    const struct client_stream_options options = {.host = host,
                                                  .port = port,
                                                  .is_encrypted = world->identity != NULL,
                                                  .timeout_ms = TIMEOUT_MS};
    world->stream = client_stream_open(world->loop, &options, &client_events, world);
    assert_non_null(world->stream);
}

static int set_up(void **state)
{
    struct error error;
    struct world *world = calloc(1, sizeof(*world));
    world->loop = test_loop_new(LIMIT_MS);
    world->log = log_new_silent();
    const struct net_listen_options options = {
        .address = "127.0.0.1:0", .accepted = on_accepted, .context = world, .log = world->log};
    world->listener = net_listener_open(world->loop, &options, &error);
    unsetenv("SSL_CERT_FILE");
    unsetenv("SSL_CERT_DIR");
    *state = world;
    return world->listener == NULL;
}

static int tear_down(void **state)
{
    struct world *world = *state;
    client_stream_close(world->stream);
    if (world->accepted != NULL)
        net_connection_reset(world->accepted);
    if (world->listener != NULL)
        net_listener_close(world->listener);
    tls_server_free(world->tls);
    tls_identity_unref(world->identity);
    test_loop_free(world->loop);
    log_free(world->log);
    free(world);
    return 0;
}

static void bytes_go_both_ways(void **state)
{
    struct world *world = *state;
    connect_to(world, "localhost", net_listener_port(world->listener));
    net_loop_run(world->loop);
    assert_int_equal(world->connected, 1);
    assert_string_equal(world->received, "hello pool");
    net_connection_close(world->accepted);
    net_loop_run(world->loop);
    assert_int_equal(world->closed, 1);
    assert_string_equal(world->reason, "closed by the server");
}

static void unknown_certificate_is_refused(void **state)
{
    struct world *world = *state;
    add_tls(world);
    connect_to(world, "127.0.0.1", net_listener_port(world->listener));
    net_loop_run(world->loop);
    assert_int_equal(world->connected, 0);
    assert_int_equal(world->closed, 1);
    assert_non_null(strstr(world->reason, "self-signed certificate; to trust it"));
    assert_non_null(strstr(world->reason, "SSL_CERT_FILE"));
}

// Writes the certificates of two nodes, which have the same subject. The server has the second one.
static void write_certificates(struct world *world, const char *path)
{
    FILE *file = fopen(path, "w");
    assert_non_null(file);
    for (int i = 0; i < 2; i++) {
        add_tls(world);
        fputs(tls_identity_certificate(world->identity), file);
    }
    fclose(file);
}

static void assert_trusted_through(struct world *world, const char *variable, bool is_folder)
{
    char folder[] = "/tmp/shoal-trusted-XXXXXX", path[64], list[64];
    assert_non_null(mkdtemp(folder));
    snprintf(path, sizeof(path), "%s/nodes.pem", folder);
    snprintf(list, sizeof(list), "%s/missing:%s", folder, folder);
    write_certificates(world, path);
    setenv(variable, is_folder ? list : path, 1);
    connect_to(world, "127.0.0.1", net_listener_port(world->listener));
    net_loop_run(world->loop);
    unlink(path);
    rmdir(folder);
    assert_string_equal(world->reason, "");
    assert_string_equal(world->received, "hello pool");
}

static void certificate_in_the_own_file_is_accepted(void **state)
{
    assert_trusted_through(*state, "SSL_CERT_FILE", false);
}

static void certificate_in_an_own_folder_is_accepted(void **state)
{
    assert_trusted_through(*state, "SSL_CERT_DIR", true);
}

static void unreadable_own_file_is_named(void **state)
{
    struct world *world = *state;
    add_tls(world);
    setenv("SSL_CERT_FILE", "/missing/nodes.pem", 1);
    connect_to(world, "127.0.0.1", net_listener_port(world->listener));
    net_loop_run(world->loop);
    assert_int_equal(world->connected, 0);
    assert_non_null(
        strstr(world->reason, "cannot read a certificate from SSL_CERT_FILE=/missing/"));
}

static void closed_port_is_reported(void **state)
{
    struct world *world = *state;
    uint16_t port = net_listener_port(world->listener);
    net_listener_close(world->listener);
    world->listener = NULL;
    connect_to(world, "127.0.0.1", port);
    net_loop_run(world->loop);
    assert_int_equal(world->connected, 0);
    assert_int_equal(world->closed, 1);
    assert_string_not_equal(world->reason, "");
}

static void stream_can_be_closed_while_connecting(void **state)
{
    struct world *world = *state;
    connect_to(world, "127.0.0.1", net_listener_port(world->listener));
    client_stream_close(world->stream);
    connect_to(world, "127.0.0.1", net_listener_port(world->listener));
    net_loop_run(world->loop);
    assert_int_equal(world->connected, 1);
    assert_int_equal(world->closed, 0);
}

// Writes again in each turn.
static void on_flood(void *context, struct now now)
{
    struct world *world = context;
    static const uint8_t much[CLIENT_STREAM_UNSENT_MAX / 2];
    if (world->stream == NULL)
        return;
    if (world->connected == 1)
        client_stream_write(world->stream, much, sizeof(much));
    net_timer_start(world->flood, now.mono);
}

static void server_that_reads_nothing_is_left(void **state)
{
    struct world *world = *state;
    world->is_silent = true;
    world->flood = net_timer_new(world->loop, on_flood, world);
    connect_to(world, "127.0.0.1", net_listener_port(world->listener));
    net_timer_start(world->flood, net_loop_now(world->loop).mono);
    net_loop_run(world->loop);
    net_timer_free(world->flood);
    assert_int_equal(world->connected, 1);
    assert_int_equal(world->closed, 1);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(bytes_go_both_ways),
        TEST(unknown_certificate_is_refused),
        TEST(certificate_in_the_own_file_is_accepted),
        TEST(certificate_in_an_own_folder_is_accepted),
        TEST(unreadable_own_file_is_named),
        TEST(closed_port_is_reported),
        TEST(stream_can_be_closed_while_connecting),
        TEST(server_that_reads_nothing_is_left),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
