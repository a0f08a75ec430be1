#include "node/io/net/tls_stream.h"
#include <errno.h>
#include <gnutls/gnutls.h>
#include <stdatomic.h>
#include <stdlib.h>
#include "node/base/bytes.h"
#include "node/io/net/uv_state.h"
#include "node/io/net/lane.h"
#include "node/io/net/writers.h"
#include "node/base/memory.h"

#define HANDSHAKES_AT_ONCE 2
// The size limit of a client's handshake message. A ClientHello with a post-quantum key has 2 KB.
#define HANDSHAKE_SIZE_MAX 16384
// A record with its overhead
#define RECORD_SIZE_MAX 18432
// The server's first handshake messages contain the whole certificate chain.
#define OUT_SIZE_MAX 262144

struct tls_stream {
    struct tls_server *server;
    struct net_connection *connection; // nullptr after `closed`
    const struct net_connection_events *events;
    void *context;
    struct tls_identity *identity;
    gnutls_session_t session; // while is_busy, only the lane uses it, `in` and `out`
    struct reader in;         // received bytes that GnuTLS has not read yet
    struct buffer out;        // encrypted bytes
    uint8_t *held;            // copy of received bytes during the handshake
    atomic_bool is_closed;    // tells the lane to skip a queued step of the handshake
    int result;               // of the last step of the handshake
    bool is_busy;             // a step is in the lane
    bool is_open;             // the handshake is over
    bool is_paused;           // by the owner
};

struct tls_server {
    struct net_lane *handshakes;
    tls_refused *refused;
    void *context;
    gnutls_priority_t priorities;
    gnutls_datum_t ticket_key;
    size_t streams_count;
    bool is_freed; // by its owner; the last stream frees the memory
    // Decrypted data is smaller than its input, which is at most one read plus an incomplete record
    // from earlier reads.
    uint8_t plain[NET_READ_SIZE + RECORD_SIZE_MAX];
};

static void free_server_if_unused(struct tls_server *server)
{
    if (!server->is_freed || server->streams_count > 0)
        return;
    if (server->priorities != nullptr)
        gnutls_priority_deinit(server->priorities);
    gnutls_memset(server->ticket_key.data, 0, server->ticket_key.size);
    gnutls_free(server->ticket_key.data);
    free(server);
}

static void free_stream(struct tls_stream *stream)
{
    struct tls_server *server = stream->server;
    if (stream->session != nullptr)
        gnutls_deinit(stream->session);
    tls_identity_unref(stream->identity);
    buffer_clear(&stream->out);
    free(stream->held);
    free(stream);
    server->streams_count--;
    free_server_if_unused(server);
}

struct tls_server *tls_server_new(struct net_loop *loop, tls_refused *refused, void *context)
{
    struct tls_server *server = memory_new(1, sizeof(*server));
    server->refused = refused;
    server->context = context;
    // The number of connections bounds the queue: each has one step at most.
    server->handshakes = net_lane_new(&(struct net_lane_options){.loop = loop,
                                                                 .load_max = SIZE_MAX,
                                                                 .threads_max = HANDSHAKES_AT_ONCE,
                                                                 .is_low_priority = true});
    if (gnutls_priority_init(&server->priorities, TLS_PRIORITIES, nullptr) == 0 &&
        gnutls_session_ticket_key_generate(&server->ticket_key) == 0)
        return server;
    tls_server_free(server);
    return nullptr;
}

void tls_server_free(struct tls_server *server)
{
    if (server == nullptr)
        return;
    (void)net_lane_free(server->handshakes, NET_LANE_FOREVER);
    server->is_freed = true;
    free_server_if_unused(server);
}

static ssize_t pull(gnutls_transport_ptr_t pointer, void *out, size_t size)
{
    struct tls_stream *stream = pointer;
    size_t taken = size < stream->in.left ? size : stream->in.left;
    read_bytes(&stream->in, out, taken);
    if (taken > 0)
        return (ssize_t)taken;
    gnutls_transport_set_errno(stream->session, EAGAIN);
    return -1;
}

static ssize_t push(gnutls_transport_ptr_t pointer, const void *data, size_t size)
{
    struct tls_stream *stream = pointer;
    write_bytes(&stream->out, data, size);
    if (!stream->out.failed)
        return (ssize_t)size;
    gnutls_transport_set_errno(stream->session, ENOMEM);
    return -1;
}

// Returns the number of bytes still queued, as net_connection_write.
static size_t flush(struct tls_stream *stream)
{
    size_t queued = net_connection_write(stream->connection, stream->out.data, stream->out.size);
    buffer_clear(&stream->out);
    return queued;
}

// Decrypts all received bytes and passes them on at once, as from a connection without TLS.
static void read_records(struct tls_stream *stream)
{
    struct net_connection *connection = stream->connection;
    uint8_t *plain = stream->server->plain;
    size_t size = 0, left;
    ssize_t result;
    do {
        left = stream->in.left;
        result =
            gnutls_record_recv(stream->session, plain + size, sizeof(stream->server->plain) - size);
        size += result > 0 ? (size_t)result : 0;
        // GnuTLS also stops after a record without content.
    } while (result > 0 || (result == GNUTLS_E_AGAIN && stream->in.left < left));
    if (size > 0)
        stream->events->received(stream->context, connection, plain, size);
    // The client has closed its side, or sent something else than records.
    if (result != GNUTLS_E_AGAIN) {
        net_connection_settle(connection);
        tls_stream_close(connection);
    }
}

// The client's reason for ending the handshake; -1 if it gave none. With TLS 1.3, an OpenSSL client
// that refuses the certificate sends its alert unencrypted, while GnuTLS expects an encrypted one.
static int find_alert(const struct tls_stream *stream)
{
    static const uint8_t fatal[] = {0x15, 3, 3, 0, 2, GNUTLS_AL_FATAL}; // a record; a byte follows
    size_t held_size = (size_t)(stream->in.at - stream->held) + stream->in.left;
    if (stream->result == GNUTLS_E_FATAL_ALERT_RECEIVED)
        return (int)gnutls_alert_get(stream->session);
    bool is_plain = held_size > sizeof(fatal) && memcmp(stream->held, fatal, sizeof(fatal)) == 0;
    return is_plain ? stream->held[sizeof(fatal)] : -1;
}

static enum tls_refusal find_refusal(int result, int alert)
{
    bool is_about_trust =
        (alert >= GNUTLS_A_BAD_CERTIFICATE && alert <= GNUTLS_A_CERTIFICATE_UNKNOWN) ||
        alert == GNUTLS_A_UNKNOWN_CA;
    if (is_about_trust)
        return TLS_REFUSED_CERTIFICATE;
    switch (result) {
    case GNUTLS_E_UNSUPPORTED_VERSION_PACKET:
        return TLS_REFUSED_VERSION;
    case GNUTLS_E_NO_CIPHER_SUITES:
    case GNUTLS_E_NO_COMMON_KEY_SHARE:
    case GNUTLS_E_INSUFFICIENT_CREDENTIALS:
        return TLS_REFUSED_CIPHERS;
    default:
        return TLS_REFUSED_OTHER;
    }
}

static void after_step(struct tls_stream *stream)
{
    struct net_connection *connection = stream->connection;
    if (connection->state != CONNECTION_OPEN) // closed by the owner
        return;
    flush(stream);
    if (stream->result != GNUTLS_E_AGAIN && stream->result != GNUTLS_E_SUCCESS) {
        const struct tls_server *server = stream->server;
        int alert = find_alert(stream);
        const char *name =
            alert < 0 ? nullptr : gnutls_alert_get_name((gnutls_alert_description_t)alert);
        server->refused(server->context, stream->connection, find_refusal(stream->result, alert),
                        name != nullptr ? name : gnutls_strerror(stream->result));
        net_connection_close(stream->connection);
        return;
    }
    stream->is_open = stream->result == GNUTLS_E_SUCCESS;
    if (stream->is_open)
        read_records(stream);
    free(stream->held);
    stream->held = nullptr;
    net_connection_pause(connection, stream->is_paused);
}

static void run_step(void *data, struct net_call *)
{
    struct tls_stream *stream = data;
    if (atomic_load(&stream->is_closed))
        return;
    do {
        stream->result = gnutls_handshake(stream->session);
    } while (stream->result == GNUTLS_E_WARNING_ALERT_RECEIVED);
    if (gnutls_error_is_fatal(stream->result) && stream->result != GNUTLS_E_FATAL_ALERT_RECEIVED)
        gnutls_alert_send_appropriate(stream->session, stream->result);
}

static void release_step(void *data)
{
    struct tls_stream *stream = data;
    stream->is_busy = false;
    if (stream->connection == nullptr)
        free_stream(stream);
}

static void on_step_done(void *, void *data)
{
    struct tls_stream *stream = data;
    bool is_connected = stream->connection != nullptr;
    release_step(stream);
    if (is_connected)
        after_step(stream);
}

// Nothing is read from the client until the step is done.
static void add_step(struct tls_stream *stream, const uint8_t *data, size_t size)
{
    const struct net_task task = {
        .run = run_step, .done = on_step_done, .free_data = release_step, .data = stream};
    stream->held = memory_copy(data, size);
    stream->in = reader_init(stream->held, size);
    net_connection_pause(stream->connection, true);
    stream->is_busy =
        !stream->server->is_freed && net_lane_submit(stream->server->handshakes, &task);
    if (!stream->is_busy)
        net_connection_reset(stream->connection);
}

static void on_received(void *context, struct net_connection *, const uint8_t *data, size_t size)
{
    struct tls_stream *stream = context;
    if (!stream->is_open) {
        add_step(stream, data, size);
        return;
    }
    stream->in = reader_init(data, size);
    read_records(stream);
}

static void on_drained(void *context, struct net_connection *connection)
{
    const struct tls_stream *stream = context;
    if (stream->is_open && stream->events->drained != nullptr)
        stream->events->drained(stream->context, connection);
}

static void on_closed(void *context, struct net_connection *connection, const char *reason)
{
    struct tls_stream *stream = context;
    stream->events->closed(stream->context, connection, reason);
    stream->connection = nullptr;
    atomic_store(&stream->is_closed, true);
    if (!stream->is_busy)
        free_stream(stream);
}

static const struct net_connection_events stream_events = {
    .received = on_received, .drained = on_drained, .closed = on_closed};

static bool open_session(struct tls_stream *stream)
{
    const struct tls_server *server = stream->server;
    if (gnutls_init(&stream->session, GNUTLS_SERVER | GNUTLS_NONBLOCK) != 0)
        return false;
    tls_identity_use(stream->identity, stream->session);
    gnutls_transport_set_ptr(stream->session, stream);
    gnutls_transport_set_pull_function(stream->session, pull);
    gnutls_transport_set_push_function(stream->session, push);
    gnutls_handshake_set_max_packet_length(stream->session, HANDSHAKE_SIZE_MAX);
    return gnutls_priority_set(stream->session, server->priorities) == 0 &&
           gnutls_session_ticket_enable_server(stream->session, &server->ticket_key) == 0;
}

bool tls_stream_begin(struct tls_server *server, struct tls_identity *identity,
                      struct net_connection *connection, const uint8_t *data, size_t size)
{
    struct tls_stream *stream = memory_new(1, sizeof(*stream));
    *stream = (struct tls_stream){.server = server,
                                  .connection = connection,
                                  .events = connection->events,
                                  .context = connection->context,
                                  .identity = tls_identity_ref(identity)};
    server->streams_count++;
    stream->out = buffer_init(OUT_SIZE_MAX);
    if (!open_session(stream)) {
        free_stream(stream);
        return false;
    }
    connection->events = &stream_events;
    connection->context = stream;
    add_step(stream, data, size);
    return true;
}

bool tls_stream_is(const struct net_connection *connection)
{
    return connection->events == &stream_events;
}

size_t tls_stream_write(struct net_connection *connection, const void *data, size_t size)
{
    if (!tls_stream_is(connection))
        return net_connection_write(connection, data, size);
    struct tls_stream *stream = connection->context;
    size_t queued = net_connection_queued(connection);
    size_t sent = 0;
    while (stream->is_open && sent < size) {
        ssize_t result =
            gnutls_record_send(stream->session, (const uint8_t *)data + sent, size - sent);
        if (result <= 0) {
            net_connection_reset(connection);
            return NET_WRITE_OVERFLOW;
        }
        sent += (size_t)result;
        // The records of a job stay together, so that their write can be deferred.
        if (sent == size || stream->out.size > NET_WRITERS_SIZE_MAX - RECORD_SIZE_MAX)
            queued = flush(stream);
        if (queued == NET_WRITE_OVERFLOW)
            return queued;
    }
    return queued;
}

void tls_stream_close(struct net_connection *connection)
{
    if (tls_stream_is(connection)) {
        struct tls_stream *stream = connection->context;
        if (stream->is_open) {
            gnutls_bye(stream->session, GNUTLS_SHUT_WR); // tells the client that this is the end
            flush(stream);
        }
        stream->is_open = false;
    }
    net_connection_close(connection);
}

void tls_stream_pause(struct net_connection *connection, bool is_paused)
{
    if (tls_stream_is(connection)) {
        struct tls_stream *stream = connection->context;
        stream->is_paused = is_paused;
        if (stream->is_busy)
            return;
    }
    net_connection_pause(connection, is_paused);
}
