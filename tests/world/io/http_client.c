// node/io/http/client.h: a visit with time limits.
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/limits.h"
#include "node/base/memory.h"
#include "node/io/http/client_route.h"
#include "tests/world/io/http.h"

#define BASIC_SIZE   (4 * HTTP_SECRET_SIZE)
#define KEEPALIVE_MS 60000 // the real connection ends after two of them without an answer

struct http_client {
    struct net_loop *loop;
    LIST_HEAD(, http_exchange) exchanges;
};

struct http_exchange {
    LIST_ENTRY(http_exchange) link;
    struct http_call call; // without its texts
    struct visit *visit;
    struct net_timer *timer;
    int64_t started_ms;
    bool lacks_proxy;
    bool has_missed_keepalive;
};

static void exchange_free(struct http_exchange *exchange)
{
    visit_free(exchange->visit);
    net_timer_free(exchange->timer);
    free(exchange);
}

static void finish(struct http_exchange *exchange, enum http_result result)
{
    struct visit_answer *got = visit_answer(exchange->visit);
    if (result != HTTP_OK)
        buffer_reset(&got->body);
    const struct http_answer answer = {.result = result,
                                       .status = result == HTTP_OK ? got->reply.status : 0,
                                       .is_unsent = !visit_is_connected(exchange->visit),
                                       .retry_after_s = got->reply.retry_after_s,
                                       .body = &got->body,
                                       .duration_ms = the_world->elapsed_ms - exchange->started_ms,
                                       .detail = exchange->lacks_proxy ? PROXY_ONION
                                                                       : http_result_text(result)};
    LIST_REMOVE(exchange, link);
    exchange->call.answered(exchange->call.context, &answer);
    exchange_free(exchange);
}

static void sift(const struct http_call *call, struct buffer *body)
{
    struct buffer kept = buffer_init(body->size_max);
    call->sift(call->context, (const char *)body->data, body->size, &kept);
    buffer_clear(body);
    *body = kept;
}

static void on_answered(void *context, struct visit *visit)
{
    struct http_exchange *exchange = context;
    const struct http_call *call = &exchange->call;
    struct visit_answer *got = visit_answer(visit);
    size_t size_max = call->reply_size_max > 0 ? call->reply_size_max : LIMIT_RPC_REPLY_SIZE;
    if (call->sift != nullptr && got->body.size > 0)
        sift(call, &got->body);
    if (call->cuts_reply && got->body.size > size_max)
        got->body.size = size_max;
    finish(exchange, got->body.size > size_max ? HTTP_TOO_LARGE : got->result);
}

static void on_time_limit(void *context, struct now)
{
    struct http_exchange *exchange = context;
    int64_t left_ms = exchange->started_ms + exchange->call.timeout_ms - the_world->elapsed_ms;
    if (!visit_is_connected(exchange->visit) || (exchange->call.timeout_ms > 0 && left_ms <= 0)) {
        finish(exchange, HTTP_TIMED_OUT);
        return;
    }
    bool has_missed = exchange->has_missed_keepalive;
    exchange->has_missed_keepalive = !visit_has_route(exchange->visit);
    if (has_missed && exchange->has_missed_keepalive)
        finish(exchange, HTTP_BROKEN);
    else if (left_ms > 0)
        timer_start_in(exchange->timer, left_ms < KEEPALIVE_MS ? left_ms : KEEPALIVE_MS);
}

static const char *write_basic(const struct http_call *call, char out[BASIC_SIZE])
{
    char pair[2 * HTTP_SECRET_SIZE];
    snprintf(pair, sizeof(pair), "%s:%s", call->user,
             call->password == nullptr ? "" : call->password);
    size_t size = (size_t)snprintf(out, BASIC_SIZE, "Basic ");
    sodium_bin2base64(out + size, BASIC_SIZE - size, (const uint8_t *)pair, strlen(pair),
                      sodium_base64_VARIANT_ORIGINAL);
    return out;
}

struct http_exchange *http_client_start(struct http_client *client, const struct http_call *request)
{
    char basic[BASIC_SIZE];
    struct http_exchange *exchange = memory_new(1, sizeof(*exchange));
    struct client_route route;
    client_route_find(client->loop, request->party, request->url, &route);
    exchange->lacks_proxy = route.way == CLIENT_WAY_NONE;
    struct visit_options options = {.url = request->url,
                                    .uses_proxy =
                                        route.way == CLIENT_WAY_PROXY || exchange->lacks_proxy,
                                    .answered = on_answered,
                                    .context = exchange};
    if (request->body != nullptr) {
        options.method = HTTP_POST;
        options.body = request->body;
        options.body_size = request->body_size;
        options.fields[HTTP_CONTENT_TYPE] =
            request->content_type != nullptr ? request->content_type : "application/json";
    }
    options.fields[HTTP_USER_AGENT] = request->user_agent;
    if (request->user != nullptr)
        options.fields[HTTP_AUTHORIZATION] = write_basic(request, basic);
    exchange->visit = visit_begin(client->loop, &options);
    if (exchange->visit == nullptr) {
        free(exchange);
        return nullptr;
    }
    exchange->call = *request;
    exchange->started_ms = the_world->elapsed_ms;
    exchange->timer = net_timer_new(client->loop, on_time_limit, exchange);
    if (request->connect_timeout_ms > 0)
        timer_hasten(exchange->timer, request->connect_timeout_ms);
    if (request->timeout_ms > 0)
        timer_hasten(exchange->timer, request->timeout_ms);
    LIST_INSERT_HEAD(&client->exchanges, exchange, link);
    return exchange;
}

void http_exchange_cancel(struct http_exchange *exchange)
{
    if (exchange == nullptr)
        return;
    LIST_REMOVE(exchange, link);
    exchange_free(exchange);
}

struct http_client *http_client_new(struct net_loop *loop)
{
    if (loop->lacks_http_clients)
        return nullptr;
    struct http_client *client = memory_new(1, sizeof(*client));
    client->loop = loop;
    return client;
}

struct net_loop *http_client_loop(const struct http_client *client)
{
    return client->loop;
}

void http_client_free(struct http_client *client)
{
    while (client != nullptr && !LIST_EMPTY(&client->exchanges))
        http_exchange_cancel(LIST_FIRST(&client->exchanges));
    free(client);
}
