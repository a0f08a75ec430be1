// TLS over real loopback sockets: the server on the loop, a GnuTLS client on a thread.
#include "node/io/net/tls_stream.h"
#include <gnutls/gnutls.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include "node/io/net/turn.h"
#include "tests/support/unit.h"
#include "tests/unit/node/io/net/tcp_pair.h"

#define TLS_1_2    "NORMAL:-VERS-ALL:+VERS-TLS1.2"
#define TLS_1_3    "NORMAL:-VERS-ALL:+VERS-TLS1.3"
#define LARGE_SIZE 700000

struct client {
    uint16_t port;
    const char *priorities;
    const char *host;      // for SNI; nullptr: none
    const char *text;      // sent right after the handshake
    size_t wanted;         // bytes to read; 0: until the end
    size_t step;           // bytes of one send; 0: all
    bool is_checking;      // verifies the certificate
    bool has_last_word;    // after the answer, sends the text again together with its end
    gnutls_datum_t ticket; // of an earlier session
    // Results
    int result;   // of the handshake
    ssize_t last; // result of the last read
    size_t size;
    char bytes[LARGE_SIZE];
    bool is_resumed;
    gnutls_sign_algorithm_t signature; // of the server
};

struct tls_pair {
    struct tcp_pair tcp;                               // first, so that a side leads to all
    struct net_connection_events first_events, events; // of the server: for the first bytes, later
    struct tls_server *server;
    struct tls_identity *identity;
    enum tls_refusal refusal;
    int refused_count;
};

static int descriptor_of(gnutls_transport_ptr_t pointer)
{
    return (int)(intptr_t)pointer;
}

static ssize_t send_slowly(gnutls_transport_ptr_t pointer, const void *data, size_t)
{
    return send(descriptor_of(pointer), data, 1, MSG_NOSIGNAL);
}

static void send_last_word(struct client *client, gnutls_session_t session)
{
    int descriptor = gnutls_transport_get_int(session);
    setsockopt(descriptor, IPPROTO_TCP, TCP_CORK, &(int){1}, sizeof(int));
    gnutls_record_send(session, client->text, strlen(client->text));
    gnutls_bye(session, GNUTLS_SHUT_WR);
    setsockopt(descriptor, IPPROTO_TCP, TCP_CORK, &(int){}, sizeof(int));
    client->last = gnutls_record_recv(session, client->bytes, sizeof(client->bytes));
}

static void talk(struct client *client, gnutls_session_t session)
{
    do {
        client->result = gnutls_handshake(session);
    } while (client->result < 0 && !gnutls_error_is_fatal(client->result));
    if (client->result != 0) {
        gnutls_alert_send_appropriate(session, client->result);
        return;
    }
    if (client->text != nullptr)
        gnutls_record_send(session, client->text, strlen(client->text));
    do {
        client->last = gnutls_record_recv(session, client->bytes + client->size,
                                          sizeof(client->bytes) - client->size);
        client->size += client->last > 0 ? (size_t)client->last : 0;
        // A session ticket is reported as GNUTLS_E_AGAIN.
    } while (client->last == GNUTLS_E_AGAIN ||
             (client->last > 0 && (client->wanted == 0 || client->size < client->wanted)));
    client->signature = (gnutls_sign_algorithm_t)gnutls_sign_algorithm_get(session);
    client->is_resumed = gnutls_session_is_resumed(session) != 0;
    gnutls_free(client->ticket.data);
    gnutls_session_get_data2(session, &client->ticket);
    if (client->has_last_word)
        send_last_word(client, session);
    else
        gnutls_bye(session, GNUTLS_SHUT_WR);
}

static void *run_client(void *context)
{
    struct client *client = context;
    int descriptor = plain_client(client->port);
    gnutls_session_t session;
    gnutls_certificate_credentials_t trust;
    gnutls_certificate_allocate_credentials(&trust);
    gnutls_init(&session, GNUTLS_CLIENT);
    gnutls_priority_set_direct(session, client->priorities, nullptr);
    gnutls_credentials_set(session, GNUTLS_CRD_CERTIFICATE, trust);
    if (client->host != nullptr)
        gnutls_server_name_set(session, GNUTLS_NAME_DNS, client->host, strlen(client->host));
    if (client->is_checking)
        gnutls_session_set_verify_cert(session, client->host, 0);
    if (client->ticket.data != nullptr)
        gnutls_session_set_data(session, client->ticket.data, client->ticket.size);
    gnutls_transport_set_int(session, descriptor);
    if (client->step == 1)
        gnutls_transport_set_push_function(session, send_slowly);
    talk(client, session);
    gnutls_deinit(session);
    gnutls_certificate_free_credentials(trust);
    close(descriptor);
    return nullptr;
}

static void on_refused(void *context, const struct net_connection *, enum tls_refusal refusal,
                       const char *reason)
{
    struct tls_pair *pair = context;
    assert_non_null(reason);
    pair->refusal = refusal;
    pair->refused_count++;
}

static void echo(void *context, struct net_connection *connection, const uint8_t *data, size_t size)
{
    struct side *side = context;
    side->in_size += size;
    assert_true(tls_stream_is(connection));
    tls_stream_write(connection, data, size);
}

static void answer_and_close(void *context, struct net_connection *connection, const uint8_t *data,
                             size_t size)
{
    echo(context, connection, data, size);
    tls_stream_write(connection, "reconnect", 9);
    tls_stream_close(connection);
    assert_int_equal(tls_stream_write(connection, "late", 4), 0);
}

static void send_much(void *context, struct net_connection *connection, const uint8_t *data,
                      size_t size)
{
    struct side *side = context;
    static const char much[LARGE_SIZE - 5];
    echo(context, connection, data, size);
    side->sent = tls_stream_write(connection, much, sizeof(much));
}

static void on_first(void *context, struct net_connection *connection, const uint8_t *data,
                     size_t size)
{
    const struct side *side = context;
    struct tls_pair *pair = (struct tls_pair *)side->pair;
    net_connection_hand_over(connection, &pair->events, context);
    assert_true(tls_stream_begin(pair->server, pair->identity, connection, data, size));
}

typedef void receive(void *context, struct net_connection *connection, const uint8_t *data,
                     size_t size);

static struct tls_pair *open_pair(receive *received)
{
    struct tls_pair *pair = calloc(1, sizeof(*pair));
    assert_non_null(pair);
    tcp_pair_init(&pair->tcp, "127.0.0.1:0", 0);
    struct buffer pem = buffer_init(65536);
    assert_true(tls_self_signed_write(nullptr, &pem));
    pair->identity = tls_identity_parse(&pem);
    assert_non_null(pair->identity);
    buffer_clear(&pem);
    pair->server = tls_server_new(pair->tcp.loop, on_refused, pair);
    pair->events = pair->first_events = side_events;
    pair->events.received = received;
    pair->first_events.received = on_first;
    pair->tcp.server_events = &pair->first_events;
    pair->tcp.stop_when_closed = &pair->tcp.server;
    return pair;
}

static void close_pair(struct tls_pair *pair)
{
    tls_server_free(pair->server);
    tls_identity_unref(pair->identity);
    tcp_pair_clear(&pair->tcp);
    free(pair);
}

// Runs until the server's connection is closed.
static void run(struct tls_pair *pair, struct client *client)
{
    pthread_t thread;
    client->port = net_listener_port(pair->tcp.listener);
    client->size = 0;
    assert_int_equal(pthread_create(&thread, nullptr, run_client, client), 0);
    net_loop_run(pair->tcp.loop);
    pthread_join(thread, nullptr);
}

static struct client *client_new(const char *priorities)
{
    struct client *client = calloc(1, sizeof(*client));
    assert_non_null(client);
    client->priorities = priorities;
    client->text = "hello";
    client->wanted = 5;
    return client;
}

static void client_free(struct client *client)
{
    gnutls_free(client->ticket.data);
    free(client);
}

UNIT_TEST(both_versions_work_with_and_without_server_name)
{
    static const char *const versions[] = {TLS_1_2, TLS_1_3, TLS_1_2 ":-GROUP-ALL:+GROUP-SECP256R1",
                                           TLS_1_2 ":-CIPHER-ALL:+AES-128-CBC"};
    for (size_t i = 0; i < 2 * sizeof(versions) / sizeof(versions[0]); i++) {
        struct tls_pair *pair = open_pair(echo);
        struct client *client = client_new(versions[i / 2]);
        client->host = i % 2 == 0 ? "pool.example.org" : nullptr;
        client->step = i % 2; // 1: the handshake arrives in single bytes
        run(pair, client);
        assert_int_equal(client->result, 0);
        assert_memory_equal(client->bytes, "hello", 5);
        assert_int_equal(gnutls_sign_get_pk_algorithm(client->signature), GNUTLS_PK_ECDSA);
        assert_int_equal(pair->tcp.server.closed_count, 1);
        assert_int_equal(pair->refused_count, 0);
        client_free(client);
        close_pair(pair);
    }
}

UNIT_TEST(last_bytes_arrive_before_an_orderly_end)
{
    struct tls_pair *pair = open_pair(answer_and_close);
    struct client *client = client_new(TLS_1_2);
    client->wanted = 0;
    run(pair, client);
    assert_int_equal(client->size, 14);
    assert_memory_equal(client->bytes, "helloreconnect", 14);
    assert_int_equal(client->last, 0); // not GNUTLS_E_PREMATURE_TERMINATION
    client_free(client);
    close_pair(pair);
}

UNIT_TEST(unsent_bytes_are_counted_and_drained_is_reported)
{
    struct tls_pair *pair = open_pair(send_much);
    struct client *client = client_new(TLS_1_3);
    client->wanted = LARGE_SIZE;
    run(pair, client);
    assert_int_equal(client->size, LARGE_SIZE);
    assert_true(pair->tcp.server.sent == 0 || pair->tcp.server.drained_count > 0);
    client_free(client);
    close_pair(pair);
}

UNIT_TEST(returning_client_resumes_its_session)
{
    static const char *const versions[] = {TLS_1_2, TLS_1_3};
    for (size_t i = 0; i < 2; i++) {
        struct tls_pair *pair = open_pair(echo);
        struct client *client = client_new(versions[i]);
        run(pair, client);
        assert_false(client->is_resumed);
        run(pair, client);
        assert_true(client->is_resumed);
        assert_memory_equal(client->bytes, "hello", 5);
        client_free(client);
        close_pair(pair);
    }
}

UNIT_TEST(refusals_name_the_cause)
{
    static const struct {
        const char *priorities;
        bool is_checking;
        enum tls_refusal refusal;
    } cases[] = {
        {TLS_1_2 ":-KX-ALL:+RSA", false, TLS_REFUSED_CIPHERS},
        {TLS_1_2 ":-KX-ALL:+ECDHE-RSA", false, TLS_REFUSED_CIPHERS},
        {TLS_1_2, true, TLS_REFUSED_CERTIFICATE},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct tls_pair *pair = open_pair(echo);
        struct client *client = client_new(cases[i].priorities);
        client->is_checking = cases[i].is_checking;
        client->host = "pool.example.org";
        run(pair, client);
        assert_int_not_equal(client->result, 0);
        assert_int_equal(pair->refused_count, 1);
        assert_int_equal(pair->refusal, cases[i].refusal);
        assert_int_equal(pair->tcp.server.in_size, 0);
        client_free(client);
        close_pair(pair);
    }
}

// The system's policy may forbid GnuTLS to send this ClientHello (RFC 4346, 7.4.1.2).
UNIT_TEST(tls_1_1_is_refused)
{
    static const char hello[] = "\x16\3\1\0\x2d" // record of 45 bytes
                                "\1\0\0\x29\3\2" // ClientHello of 41 bytes, TLS 1.1
                                "0123456789abcdef0123456789abcdef\0" // random, no session
                                "\0\2\xc0\x09\1\0"; // ECDHE-ECDSA-AES128-SHA, no compression
    struct tls_pair *pair = open_pair(echo);
    int client = plain_client(net_listener_port(pair->tcp.listener));
    assert_int_equal(send(client, hello, sizeof(hello) - 1, 0), sizeof(hello) - 1);
    shutdown(client, SHUT_WR);
    net_loop_run(pair->tcp.loop);
    close(client);
    assert_int_equal(pair->refused_count, 1);
    assert_int_equal(pair->refusal, TLS_REFUSED_VERSION);
    close_pair(pair);
}

static void reset_on_first(void *context, struct net_connection *connection, const uint8_t *data,
                           size_t size)
{
    on_first(context, connection, data, size);
    net_connection_reset(connection);
}

static void close_on_first(void *context, struct net_connection *connection, const uint8_t *data,
                           size_t size)
{
    on_first(context, connection, data, size);
    assert_int_equal(tls_stream_write(connection, "early", 5), 0);
    tls_stream_close(connection);
}

UNIT_TEST(connection_can_end_during_a_handshake)
{
    receive *const ends[] = {reset_on_first, close_on_first};
    for (size_t i = 0; i < 2; i++) {
        struct tls_pair *pair = open_pair(echo);
        pair->first_events.received = ends[i];
        struct client *client = client_new(TLS_1_2);
        run(pair, client);
        assert_int_not_equal(client->result, 0);
        assert_int_equal(pair->tcp.server.closed_count, 1);
        assert_int_equal(pair->refused_count, 0);
        client_free(client);
        close_pair(pair);
    }
}

static struct net_pause answer_late(void *connection)
{
    tls_stream_write(connection, "late", 4);
    return (struct net_pause){.ms = 0};
}

static void echo_then_defer(void *context, struct net_connection *connection, const uint8_t *data,
                            size_t size)
{
    const struct side *side = context;
    if (net_turn_after_batch(side->pair->loop, answer_late, connection))
        return;
    (void)net_connection_demote(connection); // makes it patient
    net_connection_prefer(connection);
    echo(context, connection, data, size);
}

UNIT_TEST(deferred_answer_precedes_an_end_in_the_same_read)
{
    struct tls_pair *pair = open_pair(echo_then_defer);
    struct client *client = client_new(TLS_1_3);
    client->has_last_word = true;
    run(pair, client);
    assert_int_equal(client->last, 4);
    client_free(client);
    close_pair(pair);
}
