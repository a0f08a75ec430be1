#include "node/io/net/uv_state.h"
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <sys/un.h>
#include <unistd.h>
#include "node/io/net/inherited.h"
#include "node/base/memory.h"

// Many miners may reconnect at once. The system may lower this value: see net_backlog_max.
#define BACKLOG      65535
#define PATH_MAX_LEN (sizeof(((struct sockaddr_un *)nullptr)->sun_path) - 1)

struct net_listener {
    union {
        uv_handle_t handle;
        uv_stream_t stream;
        uv_tcp_t tcp;
        uv_pipe_t pipe;
    } uv;
    struct net_loop *loop;
    struct net_listen_options options;
    struct net_timer *retry;  // runs while a connection waits to be accepted
    char *address;            // as configured, for messages
    char *path;               // file of the unix socket, removed on closing
    struct net_address bound; // of a TCP listener
    // Highest descriptor for connections; the rest is reserved for the daemon and the disk
    int descriptor_max;
    size_t connections_count;
    uint64_t refused_count;
    // Last logged reason for refusing a connection without a valid PROXY header
    const char *refusal_logged;
    bool is_starved; // the lack of descriptors has been logged
    bool is_closed;
    bool is_handle_closed;
};

static void free_if_unused(struct net_listener *listener)
{
    if (listener->is_handle_closed && listener->connections_count == 0) {
        free(listener->path);
        free(listener->address);
        free(listener);
    }
}

void net_listener_forget(struct net_listener *listener)
{
    listener->connections_count--;
    free_if_unused(listener);
}

// Reserves an eighth of the descriptors, at most 64, for everything but connections. Listeners with
// is_patient, which serve miners, leave another eighth, at most 128, to peers, dashboard and
// commands.
static int descriptor_limit(bool is_patient)
{
    struct rlimit limit;
    if (getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur > INT32_MAX)
        return INT32_MAX;
    rlim_t reserve = limit.rlim_cur / 8 < 64 ? limit.rlim_cur / 8 : 64;
    if (is_patient)
        reserve += limit.rlim_cur / 8 < 128 ? limit.rlim_cur / 8 : 128;
    return (int)(limit.rlim_cur - reserve);
}

bool net_connection_demote(struct net_connection *connection)
{
    uv_os_fd_t descriptor = -1;
    connection->is_patient = true;
    connection->is_preferred = false;
    net_connection_regroup(connection);
    return uv_fileno(&connection->uv.handle, &descriptor) == 0 &&
           descriptor < descriptor_limit(true) / 2;
}

// A new file gets the lowest free descriptor. The search holds two at a time, so that it takes none
// from another thread. The first is a new file, which fails if the whole system has run out.
bool net_has_spare_files(const struct net_loop *, size_t count, bool is_demoted)
{
    int limit = descriptor_limit(true) / (is_demoted ? 2 : 1);
    int first = eventfd(0, EFD_CLOEXEC), last = first;
    for (size_t i = 1; i < count && last >= 0 && last < limit; i++) {
        last = fcntl(first, F_DUPFD_CLOEXEC, last + 1);
        if (last >= 0)
            close(last);
    }
    if (first >= 0)
        close(first);
    return last >= 0 && last < limit;
}

static bool is_beyond_limits(struct net_listener *listener, struct net_connection *connection)
{
    size_t connections_max = listener->options.connections_max;
    if (connections_max > 0 && listener->connections_count > connections_max)
        return true;
    uv_os_fd_t descriptor = -1;
    if (uv_fileno(&connection->uv.handle, &descriptor) != 0)
        return true;
    if (descriptor < listener->descriptor_max) {
        listener->is_starved = false;
        return false;
    }
    if (!listener->is_starved) {
        listener->is_starved = true;
        log_event(listener->options.log, LOG_ERROR, "net",
                  "too many open files, refusing new connections; raise the limit (ulimit -n, "
                  "LimitNOFILE=)",
                  LOG_TEXT("listener", listener->address),
                  LOG_I64("limit", listener->descriptor_max));
    }
    if (listener->options.starved != nullptr)
        listener->options.starved(listener->options.context, connection);
    return true;
}

// A listener is freed after its last connection.
bool net_connection_is_proxied(const struct net_connection *connection)
{
    return connection->listener != nullptr && connection->listener->options.is_proxied;
}

void net_listener_hand_on(struct net_connection *connection)
{
    const struct net_listener *listener = connection->listener;
    if (listener->is_closed) {
        net_connection_reset(connection);
        return;
    }
    listener->options.accepted(listener->options.context, connection);
}

void net_listener_refuse_source(struct net_connection *connection, const char *reason)
{
    struct net_listener *listener = connection->listener;
    char peer[NET_ADDRESS_TEXT_SIZE];
    net_address_to_text(&connection->peer, peer);
    bool is_repeated =
        listener->refusal_logged != nullptr && strcmp(listener->refusal_logged, reason) == 0;
    log_event(listener->options.log, is_repeated ? LOG_DEBUG : LOG_WARN, "net",
              "connection refused, no valid PROXY header", LOG_TEXT("listener", listener->address),
              LOG_TEXT("peer", peer), LOG_TEXT("reason", reason));
    listener->refusal_logged = reason;
    listener->refused_count++;
    net_connection_reset(connection);
}

static void accept_one(struct net_listener *listener)
{
    struct net_connection *connection =
        net_connection_new(listener->loop, listener->options.send_bytes_max);
    if (listener->uv.handle.type == UV_TCP)
        uv_tcp_init(&listener->loop->uv, &connection->uv.tcp);
    else
        uv_pipe_init(&listener->loop->uv, &connection->uv.pipe, 0);
    connection->uv.handle.data = connection;
    connection->listener = listener;
    connection->is_patient = listener->options.is_patient;
    listener->connections_count++;
    int result = uv_accept(&listener->uv.stream, &connection->uv.stream);
    if (result != 0) {
        net_connection_fail(connection, uv_strerror(result));
        return;
    }
    if (!net_connection_open(connection)) {
        net_connection_fail(connection, "reset by the peer");
        return;
    }
    if (is_beyond_limits(listener, connection)) {
        listener->refused_count++;
        net_connection_reset(connection);
        return;
    }
    if (listener->options.is_proxied)
        net_proxied_begin(connection);
    else
        net_listener_hand_on(connection);
}

static void on_connection(uv_stream_t *stream, int status)
{
    // libuv handles a lack of descriptors: it accepts and closes the pending connection with a
    // spare one.
    struct net_listener *listener = stream->data;
    if (status != 0)
        return;
    if (!listener->options.is_patient || net_turn_may_accept(listener->loop))
        accept_one(listener);
    else // libuv accepts no further connection until this one is accepted
        net_timer_start(listener->retry, net_loop_now(listener->loop).mono);
}

static void on_retry(void *context, struct now)
{
    accept_one(context);
}

// Continues with a socket that this process was started with, or binds a new one.
static int bind_to(struct net_listener *listener, const struct sockaddr *address, unsigned flags)
{
    int descriptor = net_inherited_take(SOCK_STREAM, address);
    return descriptor >= 0 ? uv_tcp_open(&listener->uv.tcp, descriptor)
                           : uv_tcp_bind(&listener->uv.tcp, address, flags);
}

static int bind_tcp(struct net_listener *listener, struct net_target *target)
{
    uv_tcp_init(&listener->loop->uv, &listener->uv.tcp);
    unsigned flags = listener->options.is_ipv6_only && target->address.ss_family == AF_INET6
                         ? UV_TCP_IPV6ONLY
                         : 0;
    int result = bind_to(listener, (const struct sockaddr *)&target->address, flags);
    if (result == UV_EAFNOSUPPORT && target->is_any_family) {
        struct sockaddr_in6 any = {};
        memcpy(&any, &target->address, sizeof(any));
        struct sockaddr_in v4 = {.sin_family = AF_INET, .sin_port = any.sin6_port};
        result = bind_to(listener, (const struct sockaddr *)&v4, 0);
    }
    net_tcp_set_options(&listener->uv.tcp);
    if (result == 0)
        result = uv_listen(&listener->uv.stream, BACKLOG, on_connection);
    struct sockaddr_storage bound = {};
    int size = sizeof(bound);
    if (result == 0 && uv_tcp_getsockname(&listener->uv.tcp, (struct sockaddr *)&bound, &size) == 0)
        net_address_from_socket((const struct sockaddr *)&bound, &listener->bound);
    return result;
}

static int bind_unix(struct net_listener *listener, const char *path)
{
    int descriptor;
    uv_pipe_init(&listener->loop->uv, &listener->uv.pipe, 0);
    if (strlen(path) > PATH_MAX_LEN)
        return UV_ENAMETOOLONG;
    int result = net_unix_bind(listener->loop, path, &descriptor);
    if (result != 0)
        return result;
    listener->path = memory_copy(path, strlen(path) + 1);
    result = uv_pipe_open(&listener->uv.pipe, descriptor);
    if (result == 0)
        return uv_listen(&listener->uv.stream, BACKLOG, on_connection);
    close(descriptor);
    return result;
}

static void on_listener_closed(uv_handle_t *handle)
{
    struct net_listener *listener = handle->data;
    listener->is_handle_closed = true;
    free_if_unused(listener);
}

struct net_listener *net_listener_open(struct net_loop *loop,
                                       const struct net_listen_options *options,
                                       struct error *error)
{
    struct net_target target;
    if (!net_target_parse(options->address, &target)) {
        error_set(error,
                  "cannot listen on \"%s\": write an address and a port such as 0.0.0.0:3333, "
                  "[::1]:3333 or *:3333, or unix:/path/to/socket",
                  options->address);
        return nullptr;
    }
    struct net_listener *listener = memory_new(1, sizeof(*listener));
    listener->loop = loop;
    listener->options = *options;
    listener->address = memory_copy(options->address, strlen(options->address) + 1);
    listener->descriptor_max = descriptor_limit(options->is_patient);
    listener->retry = net_timer_new(loop, on_retry, listener);
    int result =
        target.path != nullptr ? bind_unix(listener, target.path) : bind_tcp(listener, &target);
    listener->uv.handle.data = listener;
    if (result != 0) {
        net_describe_error(error, "listen on", options->address, result);
        net_listener_close(listener);
        return nullptr;
    }
    return listener;
}

size_t net_backlog_max(void)
{
    char text[32] = "";
    FILE *file = fopen("/proc/sys/net/core/somaxconn", "r");
    if (file == nullptr)
        return BACKLOG;
    const char *read = fgets(text, sizeof(text), file);
    fclose(file);
    return read == nullptr ? BACKLOG : strtoul(text, nullptr, 10);
}

void net_listener_close(struct net_listener *listener)
{
    if (listener == nullptr || listener->is_closed)
        return;
    listener->is_closed = true;
    net_timer_free(listener->retry);
    if (listener->path != nullptr)
        net_unix_remove(listener->path);
    uv_close(&listener->uv.handle, on_listener_closed);
}

struct net_connection *net_listener_adopt(struct net_listener *listener, int descriptor,
                                          const struct net_address *peer)
{
    struct net_connection *connection =
        net_connection_of_socket(listener->loop, descriptor, listener->options.send_bytes_max);
    if (connection == nullptr)
        return nullptr;
    connection->listener = listener;
    connection->peer = *peer; // a load balancer may have sent it
    connection->is_patient = listener->options.is_patient;
    connection->is_preferred = true;
    listener->connections_count++;
    return connection;
}

static bool switch_on(int descriptor, int level, int option)
{
    const int on = 1;
    return setsockopt(descriptor, level, option, &on, sizeof(on)) == 0;
}

// Linux lets a socket bind a listening port if both have SO_REUSEPORT and belong to the same user.
// A listener gets the option only here, after listen: so the listener of a second node lacks it and
// cannot bind.
int net_listener_share_port(const struct net_listener *listener)
{
    struct sockaddr_storage address = {};
    socklen_t size = sizeof(address);
    uv_os_fd_t listening = -1;
    if (uv_fileno(&listener->uv.handle, &listening) != 0 ||
        getsockname(listening, (struct sockaddr *)&address, &size) != 0 ||
        !switch_on(listening, SOL_SOCKET, SO_REUSEPORT))
        return -1;
    int descriptor = socket(address.ss_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (descriptor < 0)
        return -1;
    // SO_REUSEADDR lets a restarted node listen while this connection is in TIME_WAIT.
    if (switch_on(descriptor, SOL_SOCKET, SO_REUSEADDR) &&
        switch_on(descriptor, SOL_SOCKET, SO_REUSEPORT) &&
        (address.ss_family != AF_INET6 || switch_on(descriptor, IPPROTO_IPV6, IPV6_V6ONLY)) &&
        bind(descriptor, (const struct sockaddr *)&address, size) == 0)
        return descriptor;
    close(descriptor);
    return -1;
}

enum ip_family net_listener_family(const struct net_listener *listener)
{
    return listener->bound.ip.family;
}

uint16_t net_listener_port(const struct net_listener *listener)
{
    return listener->bound.port;
}

uint64_t net_listener_refused_count(const struct net_listener *listener)
{
    return listener->refused_count;
}
