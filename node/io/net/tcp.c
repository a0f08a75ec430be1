#include "node/io/net/uv_state.h"
#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>
#include "node/base/memory.h"

#define SEND_BYTES_DEFAULT 65536
#define LINGER_MS          3000
#define LINGER_BYTES       65536
#define KEEPALIVE_S        90
#define UNANSWERED_MS      60000

static_assert(sizeof(struct net_connection) < 640, "an idle connection must stay small");

// Bytes that the kernel has not accepted yet.
struct pending_write {
    uv_write_t request;
    uint8_t data[];
};

struct net_connection *net_connection_new(struct net_loop *loop, size_t send_bytes_max)
{
    struct net_connection *connection = memory_new(1, sizeof(*connection));
    connection->loop = loop;
    connection->send_bytes_max = send_bytes_max > 0 ? send_bytes_max : SEND_BYTES_DEFAULT;
    connection->state = CONNECTION_DIALING;
    LIST_INSERT_HEAD(&loop->connections, connection, list_entry);
    return connection;
}

static void on_handle_closed(uv_handle_t *handle)
{
    struct net_connection *connection = handle->data;
    if (connection->listener != nullptr)
        net_listener_forget(connection->listener);
    if (connection->events != nullptr)
        connection->events->closed(connection->context, connection, connection->reason);
    LIST_REMOVE(connection, list_entry);
    free(connection);
}

// Every end of a connection passes through here, once.
static void end_connection(struct net_connection *connection, const char *reason, bool is_reset)
{
    net_writers_complete(connection);
    if (connection->state == CONNECTION_GONE)
        return;
    if (connection->reason == nullptr)
        connection->reason = reason;
    net_timer_free(connection->linger);
    connection->linger = nullptr;
    net_turn_leave(connection);
    connection->is_reading = false;
    connection->state = CONNECTION_GONE;
    if (is_reset && connection->uv.handle.type == UV_TCP &&
        uv_tcp_close_reset(&connection->uv.tcp, on_handle_closed) == 0)
        return;
    uv_close(&connection->uv.handle, on_handle_closed);
}

void net_connection_fail(struct net_connection *connection, const char *reason)
{
    end_connection(connection, reason, false);
}

static void on_linger_over(void *context, struct now)
{
    end_connection(context, "closed by this node", true);
}

static void on_shutdown(uv_shutdown_t *request, int status)
{
    struct net_connection *connection = request->data;
    free(request);
    if (connection->state == CONNECTION_CLOSING && (status != 0 || connection->has_peer_ended))
        end_connection(connection, "closed by this node", false);
}

// If a socket with unread bytes is closed, the kernel sends a reset, which can destroy the last
// bytes on their way to the peer. So only the sending side is closed first, and incoming bytes are
// discarded until the peer closes too. Beyond LINGER_BYTES they stay in the kernel, so that a peer
// that was closed for a flood cannot occupy the loop.
static void close_slowly(struct net_connection *connection, const char *reason)
{
    uv_shutdown_t *request = memory_new(1, sizeof(*request));
    connection->reason = reason;
    connection->linger = net_timer_new(connection->loop, on_linger_over, connection);
    if (uv_shutdown(request, &connection->uv.stream, on_shutdown) != 0) {
        free(request);
        end_connection(connection, reason, false);
        return;
    }
    request->data = connection;
    connection->state = CONNECTION_CLOSING;
    net_timer_start(connection->linger, mono_after(net_loop_now(connection->loop).mono, LINGER_MS));
}

// libuv reads right after this call and then calls on_read, so all connections share one buffer. A
// connection that has just filled the buffer gets an empty one: libuv then reports UV_ENOBUFS and
// tries again in the next turn.
static void give_read_buffer(uv_handle_t *handle, size_t, uv_buf_t *out)
{
    struct net_connection *connection = handle->data;
    *out = uv_buf_init((char *)connection->loop->read_buffer,
                       connection->was_full ? 0 : NET_READ_SIZE);
    connection->was_full = false;
}

static void stop_reading(struct net_connection *connection)
{
    connection->is_reading = false;
    uv_read_stop(&connection->uv.stream);
    net_turn_leave(connection);
}

void net_connection_settle(const struct net_connection *connection)
{
    const struct net_turn *turn = &connection->loop->turn;
    if (turn->is_in_batch && turn->batch_ended != nullptr)
        (void)turn->batch_ended(turn->batch_context);
}

void net_connection_deliver(struct net_connection *connection, const uint8_t *data, ssize_t size)
{
    if (size > 0 && connection->state == CONNECTION_OPEN) {
        connection->events->received(connection->context, connection, data, (size_t)size);
        return;
    }
    if (size > 0) {
        connection->discarded_bytes += (uint32_t)size;
        if (connection->discarded_bytes > LINGER_BYTES)
            stop_reading(connection);
        return;
    }
    if (size != UV_EOF) {
        end_connection(connection, uv_strerror((int)size), false);
        return;
    }
    net_connection_settle(connection);
    if (connection->state == CONNECTION_GONE)
        return;
    stop_reading(connection);
    connection->has_peer_ended = true;
    // A peer that has closed only its sending side still receives queued answers.
    if (connection->state == CONNECTION_OPEN && net_connection_queued(connection) > 0)
        close_slowly(connection, "closed by the peer");
    else if (net_connection_queued(connection) == 0)
        end_connection(connection, "closed by the peer", false);
}

static void on_read(uv_stream_t *stream, ssize_t size, const uv_buf_t *buffer)
{
    struct net_connection *connection = stream->data;
    const uint8_t *data = (const uint8_t *)buffer->base;
    if (size == UV_ENOBUFS || size == 0)
        return;
    connection->was_full = size > 0 && (size_t)size == buffer->len;
    net_connection_deliver(connection, data, size);
}

void net_tcp_limit_silence(int descriptor)
{
    unsigned unanswered_ms = UNANSWERED_MS;
    setsockopt(descriptor, IPPROTO_TCP, TCP_USER_TIMEOUT, &unanswered_ms, sizeof(unanswered_ms));
}

void net_tcp_set_options(uv_tcp_t *tcp)
{
    uv_tcp_nodelay(tcp, 1);
    uv_tcp_keepalive(tcp, 1, KEEPALIVE_S);
    // When a whole farm restarts, its old connections would otherwise fill the limit.
    uv_os_fd_t descriptor;
    if (uv_fileno((const uv_handle_t *)tcp, &descriptor) == 0)
        net_tcp_limit_silence(descriptor);
}

bool net_connection_open(struct net_connection *connection)
{
    struct sockaddr_storage peer = {};
    int size = sizeof(peer);
    connection->state = CONNECTION_OPEN;
    if (connection->uv.handle.type == UV_TCP) {
        if (connection->listener == nullptr)
            net_tcp_set_options(&connection->uv.tcp);
        if (uv_tcp_getpeername(&connection->uv.tcp, (struct sockaddr *)&peer, &size) != 0)
            return false;
    } else {
        peer.ss_family = AF_UNIX;
    }
    net_address_from_socket((const struct sockaddr *)&peer, &connection->peer);
    return true;
}

void net_connection_begin(struct net_connection *connection,
                          const struct net_connection_events *events, void *context)
{
    assert(connection->state == CONNECTION_OPEN && connection->events == nullptr);
    connection->events = events;
    connection->context = context;
    net_connection_pause(connection, false);
}

void net_connection_prefer(struct net_connection *connection)
{
    if (connection->is_preferred)
        return;
    connection->is_preferred = true;
    net_connection_regroup(connection);
}

void net_connection_hand_over(struct net_connection *connection,
                              const struct net_connection_events *events, void *context)
{
    connection->events = events;
    connection->context = context;
}

int net_connection_release(struct net_connection *connection)
{
    uv_os_fd_t descriptor = -1;
    assert(connection->events == nullptr);
    int copy = uv_fileno(&connection->uv.handle, &descriptor) == 0
                   ? fcntl(descriptor, F_DUPFD_CLOEXEC, 0)
                   : -1;
    end_connection(connection, "handed over", false);
    return copy;
}

struct net_connection *net_connection_of_socket(struct net_loop *loop, int descriptor,
                                                size_t send_bytes_max)
{
    struct net_connection *connection = net_connection_new(loop, send_bytes_max);
    struct sockaddr_storage own = {};
    socklen_t size = sizeof(own);
    int result;
    if (getsockname(descriptor, (struct sockaddr *)&own, &size) == 0 && own.ss_family == AF_UNIX) {
        uv_pipe_init(&loop->uv, &connection->uv.pipe, 0);
        result = uv_pipe_open(&connection->uv.pipe, descriptor);
    } else {
        uv_tcp_init(&loop->uv, &connection->uv.tcp);
        result = uv_tcp_open(&connection->uv.tcp, descriptor);
    }
    connection->uv.handle.data = connection;
    if (result != 0 || !net_connection_open(connection)) {
        if (result != 0)
            close(descriptor);
        end_connection(connection, "cannot take over the socket", false);
        return nullptr;
    }
    return connection;
}

static void start_reading(struct net_connection *connection)
{
    connection->is_reading = true;
    int result = connection->is_patient
                     ? net_turn_join(connection)
                     : uv_read_start(&connection->uv.stream, give_read_buffer, on_read);
    if (result != 0 && result != UV_EALREADY)
        end_connection(connection, uv_strerror(result), false);
}

void net_connection_regroup(struct net_connection *connection)
{
    if (!connection->is_reading)
        return;
    stop_reading(connection);
    start_reading(connection);
}

int net_connection_descriptor(struct net_connection *connection)
{
    uv_os_fd_t descriptor = -1;
    net_writers_complete(connection);
    bool is_idle = connection->state == CONNECTION_OPEN && !connection->has_peer_ended &&
                   net_connection_queued(connection) == 0;
    return is_idle && uv_fileno(&connection->uv.handle, &descriptor) == 0 ? descriptor : -1;
}

const struct net_listener *net_connection_listener(const struct net_connection *connection)
{
    return connection->listener;
}

void net_connection_pause(struct net_connection *connection, bool is_paused)
{
    if (connection->state != CONNECTION_OPEN)
        return;
    if (is_paused)
        stop_reading(connection);
    else
        start_reading(connection);
}

static void on_written(uv_write_t *request, int status)
{
    struct net_connection *connection = request->data;
    free(request);
    if (status != 0) {
        end_connection(connection, uv_strerror(status), false);
        return;
    }
    // libuv may have finished several writes before it reports the first.
    if (connection->state != CONNECTION_OPEN || !connection->is_behind ||
        net_connection_queued(connection) > 0)
        return;
    connection->is_behind = false;
    connection->unreported = 0;
    if (connection->events->drained != nullptr)
        connection->events->drained(connection->context, connection);
}

// Leaves out a deferred write: it was reported as sent, so the owner could not hold back more.
static size_t reported_queue(const struct net_connection *connection)
{
    size_t queued = net_connection_queued(connection);
    return queued > connection->unreported ? queued - connection->unreported : queued;
}

static size_t queue_write(struct net_connection *connection, const uint8_t *data, size_t size)
{
    size_t queued = net_connection_queued(connection);
    if (size > connection->send_bytes_max || queued > connection->send_bytes_max - size) {
        end_connection(connection, "peer does not read, send queue full", true);
        return NET_WRITE_OVERFLOW;
    }
    struct pending_write *pending = memory_resize(nullptr, 1, sizeof(*pending) + size);
    memcpy(pending->data, data, size);
    pending->request.data = connection;
    uv_buf_t buffer = uv_buf_init((char *)pending->data, (unsigned)size);
    int result = uv_write(&pending->request, &connection->uv.stream, &buffer, 1, on_written);
    if (result != 0) {
        free(pending);
        end_connection(connection, uv_strerror(result), false);
        return 0;
    }
    connection->is_behind = true;
    return reported_queue(connection);
}

// uv_try_write would call write, which passes the kernel's checks for files first. With thousands
// of sockets, these miss the processor's cache.
int net_tcp_send(int descriptor, const void *data, size_t size)
{
    ssize_t sent =
        send(descriptor, data, size < INT32_MAX ? size : INT32_MAX, MSG_DONTWAIT | MSG_NOSIGNAL);
    bool is_full = sent < 0 && (errno == EAGAIN || errno == ENOBUFS || errno == EINTR);
    return sent >= 0 ? (int)sent : is_full ? 0 : uv_translate_sys_error(errno);
}

size_t net_connection_finish_write(struct net_connection *connection, const uint8_t *data,
                                   size_t size, int result)
{
    // Bytes that the peer sent before it disconnected can still be read, followed by the end.
    if (result == UV_EPIPE || result == UV_ECONNRESET)
        return 0;
    if (result < 0) {
        end_connection(connection, uv_strerror(result), false);
        return 0;
    }
    size_t sent = (size_t)result;
    return sent == size ? 0 : queue_write(connection, data + sent, size - sent);
}

size_t net_connection_write(struct net_connection *connection, const void *data, size_t size)
{
    assert(connection->state != CONNECTION_DIALING && connection->events != nullptr);
    net_writers_complete(connection);
    if (connection->state != CONNECTION_OPEN)
        return 0;
    if (size == 0)
        return reported_queue(connection);
    if (net_connection_queued(connection) > 0)
        return queue_write(connection, data, size);
    if (net_writers_defer(connection, data, size))
        return 0;
    uv_os_fd_t descriptor = -1;
    uv_fileno(&connection->uv.handle, &descriptor);
    return net_connection_finish_write(connection, data, size,
                                       net_tcp_send(descriptor, data, size));
}

size_t net_connection_queued(const struct net_connection *connection)
{
    return uv_stream_get_write_queue_size(&connection->uv.stream);
}

bool net_connection_is_ending(const struct net_connection *connection)
{
    return connection->state == CONNECTION_CLOSING || connection->state == CONNECTION_GONE;
}

bool net_connection_was_closed_here(const struct net_connection *connection)
{
    return connection->was_closed_here;
}

void net_connection_close(struct net_connection *connection)
{
    net_writers_complete(connection);
    connection->was_closed_here |= !net_connection_is_ending(connection);
    if (connection->state == CONNECTION_DIALING || connection->events == nullptr)
        end_connection(connection, "closed by this node", false);
    else if (connection->state == CONNECTION_OPEN)
        net_connection_pause(connection, false); // to notice when the peer closes
    if (connection->state == CONNECTION_OPEN)
        close_slowly(connection, "closed by this node");
}

void net_connection_reset(struct net_connection *connection)
{
    connection->was_closed_here |= !net_connection_is_ending(connection);
    end_connection(connection, "closed by this node", true);
}

const struct net_address *net_connection_peer(const struct net_connection *connection)
{
    return &connection->peer;
}
