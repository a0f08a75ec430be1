// node/io/http/server.h. It refuses the same hosts and origins as the real one, and has
// neither its cache nor its limits for slow or many clients.
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/io/http/guard.h"
#include "tests/world/io/http.h"

#define HELD_MS 20000

enum served_state { WAITING, HELD, SENDING_PART, STREAMING };

struct served_request {
    TAILQ_ENTRY(served_request) link;
    struct http_server *server;
    struct visit *visit; // nullptr: the client has left
    struct http_request request;
    struct net_timer *timer;
    enum served_state state;
    uint32_t stream_kinds;
    struct http_reply first; // of an answer in parts, which the client gets as a whole
    struct buffer parts;
};

struct http_server {
    struct binding binding;
    struct http_server_options options;
    bool is_secure;
    TAILQ_HEAD(, served_request) requests;
    struct buffer text;
    uint64_t requests_count;
};

static uint64_t last_ticket;

static struct served_request *find(const struct http_server *server, uint64_t ticket)
{
    struct served_request *served = TAILQ_FIRST(&server->requests);
    while (served != nullptr && served->request.ticket != ticket)
        served = TAILQ_NEXT(served, link);
    return served;
}

static void hang_up(struct served_request *served)
{
    if (served->visit != nullptr)
        visit_hang_up(served->visit);
    served->visit = nullptr;
}

static void drop(struct served_request *served)
{
    const struct http_server_options *options = &served->server->options;
    hang_up(served);
    TAILQ_REMOVE(&served->server->requests, served, link);
    if (served->state == STREAMING)
        options->stream_closed(options->context, served->request.ticket);
    if (served->first.has_parts)
        options->part_sent(options->context, served->request.ticket, false);
    buffer_clear(&served->parts);
    net_timer_free(served->timer);
    free(served);
}

// True if it has filled the reply.
static bool refuse(const struct http_server *server, const struct http_request *request,
                   struct http_reply *reply)
{
    const struct http_server_options *options = &server->options;
    struct error reason;
    if (request->body_size > options->body_size_max)
        return !http_reply_fail(reply, 413, nullptr, "The body of the request is too large.");
    if (!http_guard_allows(request, options, &reason))
        return !http_reply_fail(reply, 403, nullptr, reason.text);
    if (request->is_loopback || options->limiter == nullptr ||
        options->limiter(options->limiter_context, request,
                         net_loop_now(server->binding.loop).mono))
        return false;
    return !http_reply_fail(reply, 429, nullptr, "Too many requests from this address.");
}

static void on_timer(void *context, struct now)
{
    struct served_request *served = context;
    struct http_server *server = served->server;
    if (served->state == SENDING_PART && served->visit != nullptr) {
        served->state = HELD;
        timer_start_in(served->timer, server->options.held_ms);
        server->options.part_sent(server->options.context, served->request.ticket, true);
        return;
    }
    if (served->state == HELD && server->options.abandoned != nullptr)
        server->options.abandoned(server->options.context, served->request.ticket);
    if (served->state != WAITING || served->visit == nullptr) {
        drop(served);
        return;
    }
    const struct http_request request = served->request;
    served->state = HELD;
    timer_start_in(served->timer, server->options.held_ms);
    struct http_reply reply = http_reply_init(&server->text);
    if (!refuse(server, &request, &reply))
        server->options.handler(server->options.context, &request, &reply);
    if (!reply.is_held)
        http_server_answer(server, request.ticket, &reply);
}

struct served_request *served_request_begin(struct http_server *server, struct visit *visit,
                                            const struct http_request *request)
{
    struct served_request *served = memory_new(1, sizeof(*served));
    *served = (struct served_request){.server = server, .visit = visit, .request = *request};
    served->request.ticket = ++last_ticket;
    served->timer = net_timer_new(server->binding.loop, on_timer, served);
    timer_start_in(served->timer, 0);
    TAILQ_INSERT_TAIL(&server->requests, served, link);
    server->requests_count++;
    return served;
}

void served_request_abandon(struct served_request *served)
{
    served->visit = nullptr;
    timer_start_in(served->timer, 0);
}

void http_server_answer(struct http_server *server, uint64_t ticket, struct http_reply *reply)
{
    struct served_request *served = find(server, ticket);
    if (served != nullptr && server->binding.loop->is_dead)
        hang_up(served);
    bool is_awaited = served != nullptr && served->visit != nullptr;
    if (!reply->is_stream)
        http_reply_finish(reply);
    if (reply->has_parts) {
        if (served != nullptr) {
            served->first = *reply;
            served->parts = buffer_init(SIZE_MAX);
        }
        http_server_send_part(server, ticket, reply->body, false);
        reply->body = nullptr;
        return;
    }
    if (is_awaited)
        visit_reply(served->visit, reply);
    http_body_unref(reply->body);
    reply->body = nullptr;
    if (is_awaited && reply->is_stream) {
        served->state = STREAMING;
        served->stream_kinds = reply->stream_kinds;
        net_timer_stop(served->timer);
    } else if (served != nullptr) {
        served->visit = nullptr;
        drop(served);
    }
    if (reply->is_stream)
        server->options.stream_opened(server->options.context, ticket);
    if (reply->is_stream && !is_awaited)
        server->options.stream_closed(server->options.context, ticket);
}

void http_server_send_part(struct http_server *server, uint64_t ticket, struct http_body *body,
                           bool is_last)
{
    struct served_request *served = find(server, ticket);
    bool goes_on = served != nullptr && served->visit != nullptr && body != nullptr;
    if (goes_on)
        write_bytes(&served->parts, body->data, body->size);
    http_body_unref(body);
    if (goes_on && is_last) {
        struct http_reply whole = served->first;
        whole.has_parts = served->first.has_parts = false;
        whole.body = http_body_new(served->parts.data, served->parts.size);
        http_server_answer(server, ticket, &whole);
    } else if (goes_on && visit_part_ms(served->visit) > 0) {
        served->state = SENDING_PART;
        timer_start_in(served->timer, visit_part_ms(served->visit));
    } else if (goes_on || served == nullptr) {
        server->options.part_sent(server->options.context, ticket, goes_on);
    } else {
        drop(served);
    }
}

static void send_message(const struct served_request *served, const struct http_message *message)
{
    if (served != nullptr && served->state == STREAMING && served->visit != nullptr &&
        !served->server->binding.loop->is_dead)
        visit_stream(served->visit, message);
}

void http_server_publish(struct http_server *server, uint32_t kind, struct http_message *message)
{
    const struct served_request *served;
    TAILQ_FOREACH(served, &server->requests, link)
    {
        if ((served->stream_kinds & kind) != 0)
            send_message(served, message);
    }
}

void http_server_send(struct http_server *server, uint64_t ticket, struct http_message *message)
{
    send_message(find(server, ticket), message);
}

void http_server_end(struct http_server *server, uint64_t ticket)
{
    struct served_request *served = find(server, ticket);
    if (served == nullptr || served->state != STREAMING)
        return;
    hang_up(served);
    timer_start_in(served->timer, 0);
}

void http_server_counts(struct http_server *server, struct http_server_counts *counts)
{
    const struct served_request *served;
    *counts = (struct http_server_counts){.requests = server->requests_count};
    TAILQ_FOREACH(served, &server->requests, link)
    {
        counts->connections++;
        counts->streams += served->state == STREAMING ? 1 : 0;
    }
}

static void copy_texts(const char **texts, size_t count)
{
    for (size_t i = 0; i < count; i++)
        texts[i] = world_text(the_world, "%s", texts[i]);
}

struct http_server *http_server_open(struct net_loop *loop,
                                     const struct http_server_options *options, struct error *error)
{
    struct http_server *server = memory_new(1, sizeof(*server));
    server->binding = (struct binding){.kind = BINDING_HTTP, .loop = loop, .owner = server};
    if (!binding_open(&server->binding, options->address, error)) {
        free(server);
        return nullptr;
    }
    server->options = *options;
    copy_texts(server->options.names, options->names_count);
    copy_texts(server->options.origins, options->origins_count);
    if (options->body_size_max == 0)
        server->options.body_size_max = HTTP_BODY_SIZE_MAX;
    if (options->held_ms == 0)
        server->options.held_ms = HELD_MS;
    server->is_secure = options->identity != nullptr;
    TAILQ_INIT(&server->requests);
    server->text = buffer_init(options->reply_size_max);
    return server;
}

void http_server_close(struct http_server *server)
{
    if (server == nullptr)
        return;
    while (!TAILQ_EMPTY(&server->requests))
        drop(TAILQ_FIRST(&server->requests));
    binding_close(&server->binding);
    buffer_clear(&server->text);
    free(server);
}

uint16_t http_server_port(const struct http_server *server)
{
    return server->binding.address.port;
}

bool http_server_is_secure(const struct http_server *server)
{
    return server->is_secure;
}

void http_server_renew(struct http_server *, struct tls_identity *)
{
}
