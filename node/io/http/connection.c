// The requests of one connection of the HTTP server, and the cache of replies that are the same for
// every client. libmicrohttpd reads and writes the connection and calls the functions below. It
// reads no further request while an answer is being sent, so a client that does not read its
// answers is not read either.
#include <microhttpd.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include "node/base/memory.h"
#include "node/io/http/guard.h"
#include "node/io/http/internal.h"

#define IDLE_MS 60000 // from the end of an answer to the end of the next head
#define HEAD_MS 10000 // for the first head
#define BODY_MS 20000
// A client that closes only its sending side looks like one that has left. It still gets its answer
// if the handler takes less than this time.
#define LEFT_MS 1000

void http_connection_wait(struct http_connection *connection, enum http_state state,
                          int64_t timeout_ms)
{
    struct now now = net_loop_now(connection->core->loop);
    connection->state = state;
    connection->since = now.mono;
    connection->deadline = mono_after(now.mono, timeout_ms);
}

void http_connection_suspend(struct http_connection *connection)
{
    connection->is_suspended = true;
    MHD_suspend_connection(connection->library);
}

void http_connection_resume(struct http_connection *connection)
{
    if (!connection->is_suspended)
        return;
    connection->is_suspended = false;
    MHD_resume_connection(connection->library);
    struct http_core *core = connection->core;
    net_timer_start(core->turn, net_loop_now(core->loop).mono);
}

static void forget_request(struct http_connection *connection)
{
    http_parts_end(connection);
    free(connection->target);
    connection->target = nullptr;
    connection->request.path = nullptr; // no request; its texts are in freed memory
    connection->request.ticket = 0;
    buffer_clear(&connection->body);
}

// The library has no function to close a connection. The socket is shut down, and the callbacks of
// the library then get a refusal.
void http_connection_drop(struct http_connection *connection)
{
    http_parts_break(connection);
    http_parts_end(connection);
    http_stream_end(connection);
    if (connection->state == HTTP_ENDED)
        return;
    if (connection->state == HTTP_HELD)
        http_server_abandoned(connection->core->server, connection->request.ticket);
    connection->state = HTTP_ENDED;
    shutdown(connection->descriptor, SHUT_RDWR);
    http_connection_resume(connection);
}

void http_connection_begin(struct http_core *core, struct MHD_Connection *library)
{
    struct http_connection *connection = core->accepted;
    core->accepted = nullptr;
    connection->library = library;
    connection->descriptor =
        MHD_get_connection_info(library, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
    if (core->identity != nullptr) {
        connection->request.is_secure = true;
        connection->identity = tls_identity_ref(core->identity);
        tls_identity_use(
            connection->identity,
            MHD_get_connection_info(library, MHD_CONNECTION_INFO_GNUTLS_SESSION)->tls_session);
    }
    LIST_INSERT_HEAD(&core->connections, connection, list_entry);
    core->counts.connections++;
    http_connection_wait(connection, HTTP_READING, HEAD_MS);
}

void http_connection_end(struct http_connection *connection)
{
    struct http_core *core = connection->core;
    http_stream_end(connection);
    LIST_REMOVE(connection, list_entry);
    core->counts.connections--;
    forget_request(connection);
    http_handshake_end(connection);
    tls_identity_unref(connection->identity);
    free(connection);
}

void http_connection_completed(struct http_connection *connection)
{
    http_stream_end(connection);
    forget_request(connection);
    if (connection->state != HTTP_ENDED)
        http_connection_wait(connection, HTTP_READING, IDLE_MS);
}

// True if the reply may be shared: the request only reads and has no credentials.
static bool is_for_all(const struct http_request *request)
{
    return request->method == HTTP_GET && request->fields[HTTP_AUTHORIZATION][0] == '\0' &&
           request->fields[HTTP_COOKIE][0] == '\0' && request->fields[HTTP_UPGRADE][0] == '\0';
}

static bool is_same(const struct http_cached *cached, const struct http_request *request)
{
    size_t size = strlen(request->path);
    return cached->target != nullptr && strncmp(cached->target, request->path, size) == 0 &&
           cached->target[size] == '?' && strcmp(cached->target + size + 1, request->query) == 0;
}

static void cached_clear(struct http_cached *cached)
{
    free(cached->target);
    http_body_unref(cached->reply.body);
    *cached = (struct http_cached){.target = nullptr};
}

void http_cache_clear(struct http_core *core)
{
    for (size_t i = 0; i < HTTP_CACHE_MAX; i++)
        cached_clear(&core->cache[i]);
}

// Returns the entry of the same request, a free one, or the one that expires first.
static struct http_cached *cache_entry(struct http_core *core, const struct http_request *request)
{
    struct http_cached *entry = &core->cache[0];
    for (size_t i = 0; i < HTTP_CACHE_MAX; i++) {
        struct http_cached *cached = &core->cache[i];
        if (is_same(cached, request))
            return cached;
        if (cached->good_until.ms < entry->good_until.ms) // 0 if it is free
            entry = cached;
    }
    return entry;
}

// Fills the reply, with a reference to its body, if the cache has it.
static bool cache_find(struct http_core *core, const struct http_request *request, struct now now,
                       struct http_reply *reply)
{
    if (!is_for_all(request))
        return false;
    const struct http_cached *cached = cache_entry(core, request);
    if (!is_same(cached, request) || mono_is_due(cached->good_until, now))
        return false;
    *reply = cached->reply;
    http_body_ref(reply->body);
    return true;
}

static void cache_add(struct http_core *core, const struct http_request *request,
                      const struct http_reply *reply)
{
    if (reply->is_stream || reply->good_ms <= 0 || reply->status != 200 || !is_for_all(request) ||
        reply->body->size > HTTP_CACHE_BODY_MAX)
        return;
    struct http_cached *cached = cache_entry(core, request);
    size_t size = strlen(request->path) + strlen(request->query) + 2;
    cached_clear(cached);
    cached->target = memory_new(size, 1);
    snprintf(cached->target, size, "%s?%s", request->path, request->query);
    cached->reply = *reply;
    http_body_ref(cached->reply.body);
    cached->good_until = mono_after(net_loop_now(core->loop).mono, reply->good_ms);
}

static bool read_head(struct http_connection *connection, const struct http_request_line *line)
{
    const char *wrong;
    char too_large[64];
    struct http_request *request = &connection->request;
    int status = http_request_read(request, connection->library, line, &wrong);
    size_t size_max = status == 0 ? http_core_body_limit(connection->core, request) : 0;
    if (status == 0 && request->body_size > size_max) {
        status = 413;
        snprintf(too_large, sizeof(too_large), "The body of a request is limited to %zu bytes.",
                 size_max);
        wrong = too_large;
    }
    // An answer before the body has been read closes the connection, because the body would be
    // parsed as a request.
    if (status != 0)
        return http_answer_problem(connection, status, wrong);
    connection->body = buffer_init(size_max);
    http_connection_wait(connection, HTTP_READING, BODY_MS);
    return true;
}

// Answers a complete request or passes it to the handler.
static bool dispatch(struct http_connection *connection)
{
    struct http_core *core = connection->core;
    struct http_request *request = &connection->request;
    struct now now = net_loop_now(core->loop);
    struct http_reply reply;
    request->body = (const char *)connection->body.data;
    request->body_size = connection->body.size;
    request->ticket = core->next_ticket;
    core->next_ticket++;
    core->counts.requests++;
    struct error reason;
    if (!http_guard_allows(request, &core->options, &reason))
        return http_answer_problem(connection, 403, reason.text);
    if (!request->is_loopback && core->options.limiter != nullptr &&
        !core->options.limiter(core->options.limiter_context, request, now.mono))
        return http_answer_problem(connection, 429, "Too many requests from this address.");
    if (cache_find(core, request, now, &reply))
        return http_answer(connection, &reply);
    http_server_receive(core->server, request);
    http_connection_wait(connection, HTTP_HELD, core->options.held_ms);
    http_connection_suspend(connection);
    return true;
}

bool http_connection_request(struct http_connection *connection,
                             const struct http_request_line *line, const char *piece, size_t size)
{
    if (connection->state == HTTP_ENDED)
        return false;
    if (connection->request.path == nullptr)
        return read_head(connection, line);
    if (size == 0)
        return dispatch(connection);
    write_bytes(&connection->body, piece, size);
    return !connection->body.failed;
}

struct http_connection *http_connection_find(const struct http_core *core, uint64_t ticket)
{
    struct http_connection *at = LIST_FIRST(&core->connections);
    while (at != nullptr && at->request.ticket != ticket)
        at = LIST_NEXT(at, list_entry);
    return at;
}

void http_connection_answer(struct http_core *core, uint64_t ticket, struct http_reply *reply)
{
    struct http_connection *connection = http_connection_find(core, ticket);
    if (reply->upload_key[0] != '\0') {
        memcpy(core->upload_key, reply->upload_key, sizeof(core->upload_key));
        core->upload_until = mono_after(net_loop_now(core->loop).mono, HTTP_UPLOAD_IDLE_MS);
    }
    if (connection == nullptr || connection->state != HTTP_HELD) {
        http_body_unref(reply->body);
        if (reply->is_stream)
            http_server_stream_closed(core->server, ticket);
        if (reply->has_parts)
            http_server_part_sent(core->server, ticket, false);
        return;
    }
    cache_add(core, &connection->request, reply);
    if (http_answer(connection, reply))
        http_connection_resume(connection);
    else
        http_connection_drop(connection);
}

// True if the client of a held GET or HEAD request has disconnected. The library does not notice
// that on a suspended connection. Requests that change something are completed even if their client
// leaves.
static bool has_left(const struct http_connection *connection, struct now now)
{
    struct pollfd wanted = {.fd = connection->descriptor, .events = POLLRDHUP};
    return connection->state == HTTP_HELD && http_request_is_reading(&connection->request) &&
           mono_is_due(mono_after(connection->since, LEFT_MS), now) && poll(&wanted, 1, 0) > 0;
}

// The library handles clients that do not read their answer.
void http_connection_sweep(struct http_connection *connection, struct now now)
{
    bool is_waiting = connection->state == HTTP_READING || connection->state == HTTP_HELD ||
                      connection->state == HTTP_CLOSING;
    if (connection->stream != nullptr)
        http_stream_sweep(connection, now);
    else if ((is_waiting && mono_is_due(connection->deadline, now)) || has_left(connection, now))
        http_connection_drop(connection);
}
