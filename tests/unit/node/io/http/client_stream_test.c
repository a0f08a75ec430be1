// Outbound connections to a server on the same loop, with and without TLS.
#include "node/io/http/client_stream.h"
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <curl/curl.h>
#include "node/io/net/tcp.h"
#include "node/io/net/tls_stream.h"
#include "tests/support/test_folder.h"
#include "tests/support/test_loop.h"
#include "tests/support/unit.h"

#define LIMIT_MS   60000
#define TIMEOUT_MS 30000

struct stream_pair {
    struct net_loop *loop;
    struct log *log;
    struct net_listener *listener;
    struct tls_server *tls; // nullptr: a server without TLS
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

static void on_server_received(void *, struct net_connection *connection, const uint8_t *data,
                               size_t size)
{
    tls_stream_write(connection, data, size);
}

static void on_server_closed(void *context, struct net_connection *, const char *)
{
    struct stream_pair *pair = context;
    pair->accepted = nullptr;
}

static const struct net_connection_events server_events = {.received = on_server_received,
                                                           .closed = on_server_closed};

static void on_first(void *context, struct net_connection *connection, const uint8_t *data,
                     size_t size)
{
    struct stream_pair *pair = context;
    net_connection_hand_over(connection, &server_events, pair);
    if (pair->tls == nullptr)
        on_server_received(context, connection, data, size);
    else
        assert_true(tls_stream_begin(pair->tls, pair->identity, connection, data, size));
}

static const struct net_connection_events first_events = {.received = on_first,
                                                          .closed = on_server_closed};

static void on_accepted(void *context, struct net_connection *connection)
{
    struct stream_pair *pair = context;
    pair->accepted = connection;
    net_connection_begin(connection, &first_events, pair);
    net_connection_pause(connection, pair->is_silent);
}

static void on_refused(void *, const struct net_connection *, enum tls_refusal, const char *)
{
}

static void add_tls(struct stream_pair *pair)
{
    tls_server_free(pair->tls);
    tls_identity_unref(pair->identity);
    struct buffer pem = buffer_init(65536);
    assert_true(tls_self_signed_write(nullptr, &pem));
    pair->identity = tls_identity_parse(&pem);
    assert_non_null(pair->identity);
    buffer_clear(&pem);
    pair->tls = tls_server_new(pair->loop, on_refused, pair);
    assert_non_null(pair->tls);
}

static void on_connected(void *context)
{
    struct stream_pair *pair = context;
    pair->connected++;
    client_stream_write(pair->stream, "hello", 5);
    client_stream_write(pair->stream, " pool", 5);
}

static void on_received(void *context, const uint8_t *data, size_t size)
{
    struct stream_pair *pair = context;
    assert_true(pair->received_size + size < sizeof(pair->received));
    memcpy(pair->received + pair->received_size, data, size);
    pair->received_size += size;
    if (pair->received_size == 10)
        net_loop_stop(pair->loop);
}

static void on_closed(void *context, const char *reason)
{
    struct stream_pair *pair = context;
    pair->closed++;
    snprintf(pair->reason, sizeof(pair->reason), "%s", reason);
    client_stream_close(pair->stream);
    pair->stream = nullptr;
    net_loop_stop(pair->loop);
}

static const struct client_stream_events client_events = {
    .connected = on_connected, .received = on_received, .closed = on_closed};

static void connect_to(struct stream_pair *pair, const char *host, uint16_t port)
{
    const struct client_stream_options options = {.host = host,
                                                  .port = port,
                                                  .is_encrypted = pair->identity != nullptr,
                                                  .timeout_ms = TIMEOUT_MS};
    pair->stream = client_stream_open(pair->loop, &options, &client_events, pair);
    assert_non_null(pair->stream);
}

static int set_up(void **state)
{
    struct error error;
    struct stream_pair *pair = calloc(1, sizeof(*pair));
    pair->loop = test_loop_new(LIMIT_MS);
    pair->log = log_new_silent();
    const struct net_listen_options options = {
        .address = "127.0.0.1:0", .accepted = on_accepted, .context = pair, .log = pair->log};
    pair->listener = net_listener_open(pair->loop, &options, &error);
    unsetenv("SSL_CERT_FILE");
    unsetenv("SSL_CERT_DIR");
    *state = pair;
    return pair->listener == nullptr;
}

static int tear_down(void **state)
{
    struct stream_pair *pair = *state;
    client_stream_close(pair->stream);
    if (pair->accepted != nullptr)
        net_connection_reset(pair->accepted);
    if (pair->listener != nullptr)
        net_listener_close(pair->listener);
    tls_server_free(pair->tls);
    tls_identity_unref(pair->identity);
    test_loop_free(pair->loop);
    log_free(pair->log);
    free(pair);
    return 0;
}

UNIT_TEST(bytes_go_both_ways, set_up, tear_down)
{
    struct stream_pair *pair = *state;
    connect_to(pair, "localhost", net_listener_port(pair->listener));
    net_loop_run(pair->loop);
    assert_int_equal(pair->connected, 1);
    assert_string_equal(pair->received, "hello pool");
    net_connection_close(pair->accepted);
    net_loop_run(pair->loop);
    assert_int_equal(pair->closed, 1);
    assert_string_equal(pair->reason, "closed by the server");
}

UNIT_TEST(unknown_certificate_is_refused, set_up, tear_down)
{
    struct stream_pair *pair = *state;
    add_tls(pair);
    connect_to(pair, "127.0.0.1", net_listener_port(pair->listener));
    net_loop_run(pair->loop);
    assert_int_equal(pair->connected, 0);
    assert_int_equal(pair->closed, 1);
    assert_non_null(strstr(pair->reason, "; to trust it, set SSL_CERT_FILE"));
}

// Writes the certificates of two nodes, which have the same subject. The server has the second one.
static void write_certificates(struct stream_pair *pair, const char *path)
{
    FILE *file = fopen(path, "w");
    assert_non_null(file);
    for (int i = 0; i < 2; i++) {
        add_tls(pair);
        fputs(tls_identity_certificate(pair->identity), file);
    }
    fclose(file);
}

static void assert_trusted_through(struct stream_pair *pair, const char *variable, bool is_folder)
{
    const struct test_folder folder = test_folder_new();
    char path[TEST_PATH_SIZE], list[2 * TEST_PATH_SIZE];
    test_folder_file(&folder, "nodes.pem", path);
    snprintf(list, sizeof(list), "%s/missing:%s", folder.path, folder.path);
    write_certificates(pair, path);
    setenv(variable, is_folder ? list : path, 1);
    connect_to(pair, "127.0.0.1", net_listener_port(pair->listener));
    net_loop_run(pair->loop);
    test_folder_remove(&folder);
    assert_string_equal(pair->reason, "");
    assert_string_equal(pair->received, "hello pool");
}

UNIT_TEST(certificate_in_the_own_file_is_accepted, set_up, tear_down)
{
    assert_trusted_through(*state, "SSL_CERT_FILE", false);
}

UNIT_TEST(certificate_in_an_own_folder_is_accepted, set_up, tear_down)
{
    assert_trusted_through(*state, "SSL_CERT_DIR", true);
}

static bool *lacks_authorities(void)
{
    static bool value;
    return &value;
}

// Replaces the function of libcurl.
curl_version_info_data *curl_version_info(CURLversion age)
{
    static curl_version_info_data bare = {.ssl_version = "OpenSSL/3",
                                          .cainfo = "/missing/ca-certificates.crt"};
    curl_version_info_data *(*real)(CURLversion);
    void *found = dlsym(RTLD_NEXT, "curl_version_info");
    memcpy(&real, &found, sizeof(real));
    return *lacks_authorities() ? &bare : real(age);
}

UNIT_TEST(system_needs_no_authorities, set_up, tear_down)
{
    *lacks_authorities() = true;
    assert_trusted_through(*state, "SSL_CERT_FILE", false);
    *lacks_authorities() = false;
}

UNIT_TEST(unreadable_own_file_is_named, set_up, tear_down)
{
    struct stream_pair *pair = *state;
    add_tls(pair);
    setenv("SSL_CERT_FILE", "/missing/nodes.pem", 1);
    connect_to(pair, "127.0.0.1", net_listener_port(pair->listener));
    net_loop_run(pair->loop);
    assert_int_equal(pair->connected, 0);
    assert_non_null(strstr(pair->reason, "cannot read a certificate from SSL_CERT_FILE=/missing/"));
}

UNIT_TEST(closed_port_is_reported, set_up, tear_down)
{
    struct stream_pair *pair = *state;
    uint16_t port = net_listener_port(pair->listener);
    net_listener_close(pair->listener);
    pair->listener = nullptr;
    connect_to(pair, "127.0.0.1", port);
    net_loop_run(pair->loop);
    assert_int_equal(pair->connected, 0);
    assert_int_equal(pair->closed, 1);
    assert_string_not_equal(pair->reason, "");
}

UNIT_TEST(stream_can_be_closed_while_connecting, set_up, tear_down)
{
    struct stream_pair *pair = *state;
    connect_to(pair, "127.0.0.1", net_listener_port(pair->listener));
    client_stream_close(pair->stream);
    connect_to(pair, "127.0.0.1", net_listener_port(pair->listener));
    net_loop_run(pair->loop);
    assert_int_equal(pair->connected, 1);
    assert_int_equal(pair->closed, 0);
}

// Writes again in each turn.
static void on_flood(void *context, struct now now)
{
    struct stream_pair *pair = context;
    static const uint8_t much[CLIENT_STREAM_UNSENT_MAX / 2];
    if (pair->stream == nullptr)
        return;
    if (pair->connected == 1)
        client_stream_write(pair->stream, much, sizeof(much));
    net_timer_start(pair->flood, now.mono);
}

UNIT_TEST(server_that_reads_nothing_is_left, set_up, tear_down)
{
    struct stream_pair *pair = *state;
    pair->is_silent = true;
    pair->flood = net_timer_new(pair->loop, on_flood, pair);
    connect_to(pair, "127.0.0.1", net_listener_port(pair->listener));
    net_timer_start(pair->flood, net_loop_now(pair->loop).mono);
    net_loop_run(pair->loop);
    net_timer_free(pair->flood);
    assert_int_equal(pair->connected, 1);
    assert_int_equal(pair->closed, 1);
}
