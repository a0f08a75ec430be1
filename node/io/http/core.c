// The HTTP server on its own thread and loop. Runs libmicrohttpd when there is work and implements
// its callbacks.
#include <microhttpd.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/io/http/internal.h"

#define SWEEP_MS 1000
#define FLUSH_MS 20
#define HELD_MS  20000
#define END_MS   10 // interval for checking a connection that is closing
// Largest write: the messages of a stream with their frames.
#define SCRATCH_SIZE     (2 * HTTP_PIECE_SIZE)
#define PROBLEM_SIZE_MAX 4096  // of the error replies written here
#define TAKEN_S          20    // time limit for reading part of an answer, and for the next request
#define MEMORY_SIZE      32768 // of the library for each connection: head and output

static void sweep_later(struct http_core *core)
{
    struct now now = net_loop_now(core->loop);
    net_timer_start(core->sweep, mono_after(now.mono, SWEEP_MS));
}

static void on_sweep(void *context, struct now now)
{
    struct http_core *core = context;
    struct http_connection *at;
    LIST_FOREACH(at, &core->connections, list_entry)
        http_connection_sweep(at, now);
    sweep_later(core);
}

void http_core_turn(struct http_core *core)
{
    MHD_UNSIGNED_LONG_LONG wait_ms;
    MHD_run(core->library);
    struct now now = net_loop_now(core->loop);
    struct mono_time next = MONO_NEVER;
    if (MHD_get_timeout(core->library, &wait_ms) == MHD_YES)
        next = mono_after(now.mono, (int64_t)wait_ms);
    // libmicrohttpd 0.9.75 does not request the turns in which it closes a WebSocket.
    const struct http_connection *at;
    LIST_FOREACH(at, &core->connections, list_entry) {
        if (at->state == HTTP_CLOSING || at->state == HTTP_ENDED)
            next = mono_min(next, mono_after(now.mono, END_MS));
    }
    net_timer_start(core->turn, next);
}

static void on_turn(void *context, struct now)
{
    http_core_turn(context);
}

static void on_poll(uv_poll_t *poll, int, int)
{
    http_core_turn(poll->data);
}

static void on_poll_closed(uv_handle_t *poll)
{
    free(poll);
}

static void on_flush(void *context, struct now)
{
    struct http_core *core = context;
    struct http_connection *at;
    core->is_flush_due = false;
    LIST_FOREACH(at, &core->connections, list_entry)
        http_stream_flush(at);
}

// Sends messages of the same moment together.
static void flush_later(struct http_core *core)
{
    if (core->is_flush_due)
        return;
    core->is_flush_due = true;
    struct now now = net_loop_now(core->loop);
    net_timer_start(core->flush, mono_after(now.mono, FLUSH_MS));
}

void http_core_publish(struct http_core *core, uint32_t kind, struct http_message *message)
{
    bool is_any = false;
    struct http_connection *at;
    LIST_FOREACH(at, &core->connections, list_entry) {
        if (at->stream == nullptr || (at->stream->kinds & kind) == 0)
            continue;
        http_stream_add(at, message, false);
        is_any = true;
    }
    if (is_any)
        flush_later(core);
}

void http_core_send(struct http_core *core, uint64_t ticket, struct http_message *message)
{
    struct http_connection *connection = http_connection_find(core, ticket);
    if (connection == nullptr || connection->stream == nullptr)
        return;
    http_stream_add(connection, message, true);
    flush_later(core);
}

void http_core_end_streams(struct http_core *core)
{
    struct http_connection *at;
    LIST_FOREACH(at, &core->connections, list_entry) {
        if (at->stream == nullptr)
            continue;
        core->counts.dropped++;
        http_connection_drop(at);
    }
}

// The handler checks credentials only after the body has been read. So a large body needs a key
// that the handler has given out before.
size_t http_core_body_limit(const struct http_core *core, const struct http_request *request)
{
    bool is_upload = core->upload_key[0] != '\0' &&
                     !mono_is_due(core->upload_until, net_loop_now(core->loop)) &&
                     strstr(request->query, core->upload_key) != nullptr;
    return is_upload ? HTTP_UPLOAD_PIECE_MAX : core->options.body_size_max;
}

void http_core_counts(const struct http_core *core, struct http_server_counts *counts)
{
    *counts = core->counts;
    counts->refused += net_listener_refused_count(core->listener);
    const struct http_connection *at;
    LIST_FOREACH(at, &core->connections, list_entry)
        counts->answering += at->state == HTTP_SENDING;
}

static struct http_connection *own_side(struct MHD_Connection *library)
{
    return MHD_get_connection_info(library, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;
}

static void on_connection(void *context, struct MHD_Connection *library, void **own,
                          enum MHD_ConnectionNotificationCode code)
{
    struct http_core *core = context;
    if (code == MHD_CONNECTION_NOTIFY_STARTED) {
        *own = core->accepted;
        http_connection_begin(core, library);
    } else {
        http_connection_end(*own);
    }
}

static void *on_target(void *, const char *target, struct MHD_Connection *library)
{
    own_side(library)->target = memory_copy(target, strlen(target) + 1);
    // libmicrohttpd 1.0.1 follows a wild pointer if a long request without header fields ends with
    // an argument that has no value. We read the query from our copy, so the library gets an empty
    // one. `target` is in its writable buffer, whose arguments it parses in place after this call.
    char *query = strchr((char *)(uintptr_t)target, '?');
    if (query != nullptr)
        query[1] = '\0';
    return nullptr;
}

// The signature is given by the library. NOLINTNEXTLINE(readability-function-size)
static enum MHD_Result on_request(void *, struct MHD_Connection *library, const char *,
                                  const char *method, const char *version, const char *piece,
                                  size_t *size, void **)
{
    size_t given = *size;
    *size = 0; // all of it has been read
    struct http_connection *connection = own_side(library);
    const struct http_request_line line = {method, version, connection->target};
    return http_connection_request(connection, &line, piece, given) ? MHD_YES : MHD_NO;
}

static void on_completed(void *, struct MHD_Connection *library, void **,
                         enum MHD_RequestTerminationCode code)
{
    if (code != MHD_REQUEST_TERMINATED_COMPLETED_OK)
        http_parts_break(own_side(library));
    http_connection_completed(own_side(library));
}

static void on_message(void *, const char *, va_list)
{
    // Messages about errors of clients are dropped: the operator can do nothing about them.
}

#define ONE_THREAD (1u << 19) // MHD_USE_NO_THREAD_SAFETY, which older headers lack

// Versions after Debian 12's delay their work if several threads may use them, and redirect a
// request for "/a b" unless strictness is set. The loaded library decides, not its header: the
// Debian package is built with 0.9.75, and also runs with 1.0.
static bool is_version_1(void)
{
    return strverscmp(MHD_get_version(), "1") >= 0;
}

static struct MHD_Daemon *start_library(struct http_core *core)
{
    struct tls_identity *identity = core->identity;
    bool is_secure = identity != nullptr;
    char priorities[] = TLS_PRIORITIES;
    unsigned flags = MHD_USE_EPOLL | MHD_USE_NO_LISTEN_SOCKET | MHD_ALLOW_SUSPEND_RESUME |
                     MHD_ALLOW_UPGRADE | MHD_USE_ERROR_LOG | (is_version_1() ? ONE_THREAD : 0) |
                     (is_secure ? MHD_USE_TLS : 0);
    struct MHD_OptionItem options[] = {
        {MHD_OPTION_NOTIFY_CONNECTION, (intptr_t)on_connection, core},
        {MHD_OPTION_NOTIFY_COMPLETED, (intptr_t)on_completed, core},
        {MHD_OPTION_URI_LOG_CALLBACK, (intptr_t)on_target, core},
        // A connection closed to make room remains in the library until its next turn.
        {MHD_OPTION_CONNECTION_LIMIT, 2 * HTTP_CONNECTIONS_MAX, nullptr},
        {MHD_OPTION_CONNECTION_TIMEOUT, TAKEN_S, nullptr},
        {MHD_OPTION_CONNECTION_MEMORY_LIMIT, MEMORY_SIZE, nullptr},
        {MHD_OPTION_STRICT_FOR_CLIENT, is_version_1() ? 1 : 0, nullptr},
        {is_secure ? MHD_OPTION_HTTPS_MEM_CERT : MHD_OPTION_END, 0,
         is_secure ? tls_identity_certificate(identity) : nullptr},
        {MHD_OPTION_HTTPS_MEM_KEY, 0, is_secure ? tls_identity_key(identity) : nullptr},
        {MHD_OPTION_HTTPS_PRIORITIES, 0, priorities},
        {MHD_OPTION_END, 0, nullptr},
    };
    return MHD_start_daemon(flags, 0, nullptr, nullptr, on_request, core,
                            MHD_OPTION_EXTERNAL_LOGGER, on_message, nullptr, MHD_OPTION_ARRAY,
                            options, MHD_OPTION_END);
}

static bool watch_library(struct http_core *core)
{
    core->poll = memory_new(1, sizeof(*core->poll));
    int descriptor = MHD_get_daemon_info(core->library, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd;
    uv_poll_init(&core->loop->uv, core->poll, descriptor);
    core->poll->data = core;
    return uv_poll_start(core->poll, UV_READABLE, on_poll) == 0;
}

static bool listen_at(struct http_core *core, struct error *error)
{
    const struct http_server_options *options = &core->options;
    if (options->identity != nullptr)
        core->identity = tls_identity_ref(options->identity);
    core->library = start_library(core);
    if (core->library == nullptr || !watch_library(core))
        return error_set(error, "cannot start the HTTP library");
    struct net_listen_options listen_options = {
        .address = options->address,
        .accepted = http_connection_accept,
        .context = core,
        .log = options->log,
    };
    core->listener = net_listener_open(core->loop, &listen_options, error);
    return core->listener != nullptr;
}

struct http_core *http_core_open(struct http_server *server, struct net_loop *loop,
                                 const struct http_server_options *options, struct error *error)
{
    struct http_core *core = memory_new(1, sizeof(*core));
    core->server = server;
    core->loop = loop;
    core->options = *options;
    if (options->body_size_max == 0)
        core->options.body_size_max = HTTP_BODY_SIZE_MAX;
    if (options->held_ms == 0)
        core->options.held_ms = HELD_MS;
    core->next_ticket = net_clock_ns(); // differs from the tickets of earlier servers
    core->text = buffer_init(PROBLEM_SIZE_MAX);
    core->scratch = buffer_init(SCRATCH_SIZE);
    core->sweep = net_timer_new(loop, on_sweep, core);
    core->flush = net_timer_new(loop, on_flush, core);
    core->turn = net_timer_new(loop, on_turn, core);
    if (listen_at(core, error)) {
        sweep_later(core);
        return core;
    }
    http_core_close(core);
    return nullptr;
}

void http_core_close(struct http_core *core)
{
    if (core == nullptr)
        return;
    struct http_connection *at;
    LIST_FOREACH(at, &core->connections, list_entry)
        http_stream_close(at, WEB_SOCKET_GOING_AWAY);
    http_sockets_close(core);
    if (core->poll != nullptr)
        uv_close((uv_handle_t *)core->poll, on_poll_closed);
    MHD_stop_daemon(core->library); // closes all connections
    net_listener_close(core->listener);
    net_timer_free(core->sweep);
    net_timer_free(core->flush);
    net_timer_free(core->turn);
    tls_identity_unref(core->identity);
    http_cache_clear(core);
    buffer_clear(&core->text);
    buffer_clear(&core->scratch);
    free(core);
}
