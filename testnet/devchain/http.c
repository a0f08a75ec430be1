#include "testnet/devchain/http.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/io/http/server.h"
#include "node/base/memory.h"
#include "testnet/devchain/rpc.h"

#define HELD_MS           86400000 // a long poll waits until the next block
#define AUTHORIZATION_MAX 1024

// A request without an answer yet, such as a long poll.
struct open_call {
    struct open_call *next;
    uint64_t ticket;
    struct now arrived;
    size_t size;
    char body[] __attribute__((counted_by(size)));
};

struct http {
    struct net_loop *loop;
    struct http_server *server;
    struct net_timer *tick;
    int64_t tick_ms;
    void (*requested)(void *context);
    void *context;
    struct daemon *daemon;
    // Expected value of the header field; empty: no authentication
    char authorization[AUTHORIZATION_MAX];
    struct open_call *running; // each has a thread, and is checked repeatedly
    struct open_call *waiting; // for a thread, oldest first
    struct mono_time check_at; // of the next check
};

// Compares in constant time.
static bool is_authorized(const struct http *http, const char *given)
{
    size_t size = strlen(http->authorization);
    return size == 0 ||
           (strlen(given) == size && sodium_memcmp(given, http->authorization, size) == 0);
}

static void refuse(struct http_reply *reply, int status, const char *text)
{
    reply->status = status;
    reply->content_type = "text/plain";
    write_text(reply->text, text);
}

// Passes a request to the RPC, which writes the answer to reply->text.
static enum rpc_outcome call_rpc(struct http *http, const struct rpc_request *request,
                                 struct http_reply *reply)
{
    struct rpc_response answer = {.body = *reply->text};
    enum rpc_outcome outcome = rpc_handle(http->daemon, request, net_loop_now(http->loop), &answer);
    *reply->text = answer.body;
    if (outcome == RPC_ANSWER) {
        reply->status = (int)answer.http_status;
        reply->content_type = answer.content_type;
    }
    if (outcome == RPC_HOLD)
        http->check_at = mono_min(http->check_at, answer.held_until);
    return outcome;
}

// Passes a held request to the RPC; true if it is answered.
static bool call_again(struct http *http, const struct open_call *held)
{
    struct buffer text;
    struct rpc_request request = {held->body, held->size, held->arrived};
    struct http_reply reply = {.cache_control = "no-store", .text = &text};
    text = buffer_init(RPC_REPLY_MAX);
    bool is_answered = call_rpc(http, &request, &reply) == RPC_ANSWER;
    if (is_answered)
        http_server_answer(http->server, held->ticket, &reply);
    buffer_clear(&text);
    return is_answered;
}

static void call_held(struct http *http)
{
    struct open_call **at = &http->running;
    while (*at != nullptr) {
        struct open_call *held = *at;
        if (!call_again(http, held)) {
            at = &held->next;
            continue;
        }
        *at = held->next;
        http->daemon->queued_count--;
        free(held);
    }
}

static bool has_free_thread(const struct http *http)
{
    size_t busy = 0;
    for (const struct open_call *held = http->running; held != nullptr; held = held->next)
        busy++;
    return http->daemon->threads == 0 || busy < http->daemon->threads;
}

static void hold(struct http *http, struct open_call **at, uint64_t ticket,
                 const struct rpc_request *call)
{
    struct open_call *held = memory_new(1, sizeof *held + call->size);
    held->ticket = ticket;
    held->arrived = call->arrived;
    held->size = call->size;
    if (call->size > 0)
        memcpy(held->body, call->body, call->size);
    held->next = *at;
    *at = held;
    http->daemon->queued_count++;
}

static void end_request(struct http *http)
{
    http_wake(http); // the request may have been a new block
    if (http->requested != nullptr)
        http->requested(http->context);
}

// Gives a free thread to the oldest request without one. The next turn continues.
static void start_waiting(struct http *http)
{
    struct open_call *held = http->waiting;
    if (held == nullptr || !has_free_thread(http))
        return;
    http->waiting = held->next;
    held->arrived = net_loop_now(http->loop); // time limits count from here
    if (call_again(http, held)) {
        http->daemon->queued_count--;
        free(held);
    } else {
        held->next = http->running;
        http->running = held;
    }
    end_request(http);
}

static void on_request(void *context, const struct http_request *request, struct http_reply *reply)
{
    struct http *http = context;
    struct rpc_request call = {request->body, request->body_size, net_loop_now(http->loop)};
    if (!is_authorized(http, request->fields[HTTP_AUTHORIZATION])) {
        http->daemon->wrong_logins_count += request->fields[HTTP_AUTHORIZATION][0] != '\0' ? 1 : 0;
        reply->challenge = "Basic realm=\"jsonrpc\"";
        refuse(reply, 401, "wrong user or password\n");
        return;
    }
    if (request->method != HTTP_POST) {
        refuse(reply, 405, "JSON-RPC server handles only POST requests\n");
        return;
    }
    if (http->daemon->queued_max > 0 && http->daemon->queued_count >= http->daemon->queued_max) {
        refuse(reply, 503, "Work queue depth exceeded");
        return;
    }
    if (http->waiting != nullptr || !has_free_thread(http)) {
        struct open_call **last = &http->waiting;
        while (*last != nullptr)
            last = &(*last)->next;
        hold(http, last, request->ticket, &call);
        reply->is_held = true;
        return;
    }
    enum rpc_outcome outcome = call_rpc(http, &call, reply);
    reply->is_held = outcome != RPC_ANSWER;
    if (outcome == RPC_HOLD)
        hold(http, &http->running, request->ticket, &call);
    end_request(http);
}

void http_wake(struct http *http)
{
    net_timer_start(http->tick, net_loop_now(http->loop).mono);
}

static void on_tick(void *context, struct now now)
{
    struct http *http = context;
    daemon_tick(http->daemon, now.mono);
    const struct main_lock *lock = &http->daemon->lock;
    bool was_held = lock->is_held;
    http->check_at = mono_after(now.mono, http->tick_ms);
    call_held(http);
    if (was_held && !lock->is_held)
        call_held(http); // those that wait for the lock
    bool is_locked = lock->is_held && !mono_is_due(lock->until, now);
    net_timer_start(http->tick, is_locked ? lock->until : http->check_at);
    start_waiting(http);
}

static bool set_password(struct http *http, const char *password)
{
    static const char scheme[] = "Basic ";
    size_t size = sizeof scheme - 1;
    if (password == nullptr)
        return true;
    if (sodium_base64_encoded_len(strlen(password), sodium_base64_VARIANT_ORIGINAL) >
        sizeof http->authorization - size)
        return false;
    memcpy(http->authorization, scheme, sizeof scheme);
    sodium_bin2base64(http->authorization + size, sizeof http->authorization - size,
                      (const unsigned char *)password, strlen(password),
                      sodium_base64_VARIANT_ORIGINAL);
    return true;
}

struct http *http_open(struct net_loop *loop, struct daemon *daemon,
                       const struct http_options *options)
{
    char address[128];
    struct error error;
    bool is_v6 = strchr(options->bind, ':') != nullptr;
    struct http *http = memory_new(1, sizeof *http);
    http->daemon = daemon;
    http->loop = loop;
    http->tick = net_timer_new(loop, on_tick, http);
    http->tick_ms = options->tick_ms;
    http->requested = options->requested;
    http->context = options->context;
    http_wake(http);
    snprintf(address, sizeof address, is_v6 ? "[%s]:%u" : "%s:%u", options->bind, options->port);
    struct http_server_options server = {
        .address = address,
        .body_size_max = RPC_BODY_MAX,
        .reply_size_max = RPC_REPLY_MAX,
        .held_ms = HELD_MS,
        .handler = on_request,
        .context = http,
        .log = daemon->env->log,
    };
    if (set_password(http, options->password))
        http->server = http_server_open(http->loop, &server, &error);
    if (http->server != nullptr)
        return http;
    http_close(http);
    return nullptr;
}

static void free_held(struct open_call *held)
{
    for (struct open_call *next; held != nullptr; held = next) {
        next = held->next;
        free(held);
    }
}

void http_close(struct http *http)
{
    if (http == nullptr)
        return;
    http_server_close(http->server);
    net_timer_free(http->tick);
    http->daemon->lock.is_held = false; // its holder is among these
    http->daemon->queued_count = 0;
    free_held(http->running);
    free_held(http->waiting);
    free(http);
}

bool http_is_answering(const struct http *http)
{
    struct http_server_counts counts;
    http_server_counts(http->server, &counts);
    return counts.answering > 0;
}

uint16_t http_port(const struct http *http)
{
    return http_server_port(http->server);
}
