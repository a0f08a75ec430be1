// States of a client:
//
//   OPEN   -> ENDING  the socket or the engine has failed; the first error is kept
//   ENDING -> ENDED   the owner has been told, as soon as no call of the engine or owner is running
//   any    -> CLOSED  by the owner, which gets no further event
//
// Invariant: the client is not freed while `is_busy`. The owner may close it from an event, and the
// engine that raised the event still uses its memory then.
#include "node/mining/upstream/pool_client.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include "node/base/memory.h"
#include "node/io/http/client_stream.h"
#include "stratum/stratum.h"

#define CONNECT_MS   10000
#define ANSWER_MS    20000
#define FIRST_JOB_MS 20000
// Pools send a job every minute at least; a few old ones only with each block. After ten minutes,
// the pool's own source of templates has probably failed.
#define JOB_MS     600000
#define SECRET_MIN 3 // A shorter password, such as "x", is part of ordinary words.

enum pool_client_state { CLIENT_OPEN, CLIENT_ENDING, CLIENT_ENDED, CLIENT_CLOSED };

struct pool_client {
    struct pool_client_events events;
    void *context;
    struct net_loop *loop;
    struct log *log;
    struct net_timer *timer;
    struct client_stream *stream;
    struct upstream *upstream; // nullptr until connected
    char host[CONFIG_HOST_SIZE];
    uint16_t port;
    char user[256], password[512];
    bool is_password_secret;
    char refused_host[UPSTREAM_WORDS_SIZE]; // to which the pool asked to connect; "": none
    uint32_t number;
    double difficulty_min, difficulty_asked;
    enum pool_client_state state;
    bool is_busy;          // an event of the engine may be running
    enum upstream_end end; // valid from ENDING on, like the error
    struct error error;
};

static void free_client(struct pool_client *client)
{
    client_stream_close(client->stream);
    upstream_free(client->upstream);
    net_timer_free(client->timer);
    free(client);
}

// Copies a text that may quote the pool, and with it the password.
static void copy_public(const struct pool_client *client, const char *text, struct error *out)
{
    size_t size = client->is_password_secret ? strlen(client->password) : 0;
    error_set(out, "%s", text);
    for (char *at = out->text; size >= SECRET_MIN && (at = strstr(at, client->password)) != nullptr;
         at += 3) {
        memmove(at + 3, at + size, strlen(at + size) + 1);
        memset(at, '*', 3);
    }
}

static void set_end(struct pool_client *client, enum upstream_end end, const char *reason)
{
    if (client->state != CLIENT_OPEN)
        return;
    client->state = CLIENT_ENDING;
    client->end = end;
    copy_public(client, reason, &client->error);
    if (client->refused_host[0] != '\0')
        error_append(
            &client->error,
            "; the node refused its request to connect to another host, %s: add that host to "
            "upstream-url if you trust it",
            client->refused_host);
}

// Ends each handler of the socket or timer. The engine has returned, so the client may now be
// freed.
static void leave(struct pool_client *client)
{
    client->is_busy = false;
    if (client->state == CLIENT_CLOSED) {
        free_client(client);
    } else if (client->state == CLIENT_ENDING) {
        client->state = CLIENT_ENDED;
        net_timer_stop(client->timer);
        client->events.ended(client->context, client->end, &client->error);
    } else if (client->state == CLIENT_OPEN) {
        net_timer_start(client->timer, upstream_next_deadline(client->upstream));
    }
}

static void on_send(void *context, const void *bytes, size_t size)
{
    struct pool_client *client = context;
    client_stream_write(client->stream, bytes, size);
}

static void on_job(void *context, const struct upstream_job *job)
{
    struct pool_client *client = context;
    if (client->state != CLIENT_CLOSED)
        client->events.job(client->context, job);
}

static void on_answered(void *context, const struct upstream_answer *answer)
{
    struct pool_client *client = context;
    struct upstream_answer public = *answer;
    struct error rejection;
    if (answer->rejection != nullptr) {
        copy_public(client, answer->rejection, &rejection);
        public.rejection = rejection.text;
    }
    if (client->state != CLIENT_CLOSED)
        client->events.answered(client->context, &public);
}

static void on_message(void *context, const char *message)
{
    const struct pool_client *client = context;
    struct error public;
    copy_public(client, message, &public);
    log_event(client->log, LOG_INFO, "upstream", "message of the pool",
              LOG_TEXT("host", client->host), LOG_U64("port", client->port),
              LOG_TEXT("text", public.text));
}

// Letter case, the brackets of IPv6 and the dot at the end of a full name make no difference.
static bool is_same_host(const char *named, const char *own)
{
    named += named[0] == '[';
    size_t size = strlen(named), own_size = strlen(own);
    size -= size > 0 && strchr("].", named[size - 1]) != nullptr;
    own_size -= own_size > 0 && own[own_size - 1] == '.';
    return size == own_size && strncasecmp(named, own, size) == 0;
}

// Another host is refused: an attacker on the network could redirect the miners for good.
static void on_reconnect(void *context, const struct upstream_reconnect *request)
{
    struct pool_client *client = context;
    if (client->state == CLIENT_CLOSED)
        return;
    if (request->host[0] == '\0' || is_same_host(request->host, client->host)) {
        client->events.reconnect(client->context, request->port, request->wait_ms);
        return;
    }
    log_event(client->log, client->refused_host[0] == '\0' ? LOG_WARN : LOG_DEBUG, "upstream",
              "refused to connect to another host", LOG_TEXT("host", client->host),
              LOG_U64("port", client->port), LOG_TEXT("other_host", request->host),
              LOG_TEXT("what_to_do", "add the other host to upstream-url if you trust it"));
    snprintf(client->refused_host, sizeof(client->refused_host), "%s", request->host);
}

static void on_ended(void *context, enum upstream_end end, const struct error *error)
{
    set_end(context, end, error->text);
}

static const struct upstream_events engine_events = {.send = on_send,
                                                     .job = on_job,
                                                     .answered = on_answered,
                                                     .message = on_message,
                                                     .reconnect = on_reconnect,
                                                     .ended = on_ended};

static void on_connected(void *context)
{
    struct pool_client *client = context;
    struct upstream_events events = engine_events;
    events.context = client;
    const struct upstream_options options = {.user = client->user,
                                             .password = client->password,
                                             .agent = STRATUM_NODE_AGENT SHOAL_VERSION,
                                             .version_mask = POOL_CLIENT_VERSION_MASK,
                                             .number = client->number,
                                             .difficulty_min = client->difficulty_min,
                                             .difficulty_asked = client->difficulty_asked,
                                             .answer_ms = ANSWER_MS,
                                             .first_job_ms = FIRST_JOB_MS,
                                             .job_ms = JOB_MS};
    client->is_busy = true;
    client->upstream = upstream_new(&events, &options, net_loop_now(client->loop));
    leave(client);
}

static void on_received(void *context, const uint8_t *data, size_t size)
{
    struct pool_client *client = context;
    client->is_busy = true;
    upstream_receive(client->upstream, data, size, net_loop_now(client->loop));
    leave(client);
}

static void on_closed(void *context, const char *reason)
{
    struct pool_client *client = context;
    client->is_busy = true;
    set_end(client, client->upstream == nullptr ? UPSTREAM_UNREACHABLE : UPSTREAM_CLOSED, reason);
    leave(client);
}

static const struct client_stream_events stream_events = {
    .connected = on_connected, .received = on_received, .closed = on_closed};

static void on_timer(void *context, struct now now)
{
    struct pool_client *client = context;
    client->is_busy = true;
    upstream_tick(client->upstream, now);
    leave(client);
}

struct pool_client *pool_client_open(const struct pool_client_options *options,
                                     const struct pool_client_events *events, void *context)
{
    struct pool_client *client = memory_new(1, sizeof(*client));
    client->events = *events;
    client->context = context;
    client->loop = options->loop;
    client->log = options->log;
    client->number = options->number;
    client->difficulty_min = options->difficulty_min;
    client->difficulty_asked = options->difficulty_asked;
    client->port = options->pool->port;
    client->is_password_secret = options->is_password_secret;
    snprintf(client->host, sizeof(client->host), "%s", options->pool->host);
    snprintf(client->user, sizeof(client->user), "%s", options->user);
    snprintf(client->password, sizeof(client->password), "%s", options->password);
    const struct client_stream_options stream = {.host = client->host,
                                                 .port = options->pool->port,
                                                 .is_encrypted = options->pool->is_encrypted,
                                                 .timeout_ms = CONNECT_MS};
    client->timer = net_timer_new(options->loop, on_timer, client);
    client->stream = client_stream_open(options->loop, &stream, &stream_events, client);
    if (client->stream != nullptr)
        return client;
    free_client(client);
    return nullptr;
}

void pool_client_close(struct pool_client *client)
{
    if (client == nullptr)
        return;
    client->state = CLIENT_CLOSED;
    if (!client->is_busy)
        free_client(client);
}

bool pool_client_submit(struct pool_client *client, const struct upstream_share *share)
{
    struct now now = net_loop_now(client->loop);
    bool is_sent = upstream_submit(client->upstream, share, now);
    // The owner expects no event inside this call, so the timer reports an end that it has caused.
    net_timer_start(client->timer, client->state == CLIENT_OPEN
                                       ? upstream_next_deadline(client->upstream)
                                       : now.mono);
    return is_sent;
}

double pool_client_suggest(struct pool_client *client, double difficulty)
{
    return upstream_suggest(client->upstream, difficulty);
}
