#include "node/mining/upstream/pool_client.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/io/http/client_stream.h"
#include "node/mining/upstream/upstreams.h"

#define CONNECT_MS   10000
#define ANSWER_MS    20000
#define FIRST_JOB_MS 20000
// Pools send a job every minute at least; a few old ones only with each block. After ten minutes,
// the pool's own source of templates has probably failed.
#define JOB_MS 600000

struct pool_client {
    struct pool_client_events events;
    void *context;
    struct net_loop *loop;
    struct log *log;
    struct net_timer *timer;
    struct client_stream *stream;
    struct upstream *upstream; // NULL until connected
    char host[CONFIG_HOST_SIZE];
    char user[256], password[128];
    uint32_t number, version_mask;
    bool is_busy;          // an event of the engine may be running
    bool is_closed;        // by the owner
    enum upstream_end end; // not reported yet, unless the client has ended
    bool has_ended;
    char reason[256];
};

static void free_client(struct pool_client *client)
{
    client_stream_close(client->stream);
    upstream_free(client->upstream);
    net_timer_free(client->timer);
    free(client);
}

static void set_end(struct pool_client *client, enum upstream_end end, const char *reason)
{
    if (client->end != UPSTREAM_OPEN)
        return;
    client->end = end;
    snprintf(client->reason, sizeof(client->reason), "%s", reason);
}

// After each call of the engine that is not made by the owner: does what its events could not do.
static void leave(struct pool_client *client)
{
    client->is_busy = false;
    if (client->is_closed) {
        free_client(client);
    } else if (client->end != UPSTREAM_OPEN && !client->has_ended) {
        client->has_ended = true;
        net_timer_stop(client->timer);
        client->events.ended(client->context, client->end, client->reason);
    } else if (client->upstream != NULL && !client->has_ended) {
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
    if (!client->is_closed)
        client->events.job(client->context, job);
}

static void on_answered(void *context, uint64_t token, enum upstream_verdict verdict,
                        const char *reason)
{
    struct pool_client *client = context;
    if (!client->is_closed)
        client->events.answered(client->context, token, verdict, reason);
}

static void on_message(void *context, const char *text)
{
    const struct pool_client *client = context;
    log_event(client->log, LOG_INFO, "upstream", "message of the pool",
              LOG_TEXT("host", client->host), LOG_TEXT("text", text));
}

static void on_ended(void *context, enum upstream_end end, const char *reason)
{
    set_end(context, end, reason);
}

static const struct upstream_events engine_events = {.send = on_send,
                                                     .job = on_job,
                                                     .answered = on_answered,
                                                     .message = on_message,
                                                     .ended = on_ended};

static void on_connected(void *context)
{
    struct pool_client *client = context;
    struct upstream_events events = engine_events;
    events.context = client;
    const struct upstream_options options = {.host = client->host,
                                             .user = client->user,
                                             .password = client->password,
                                             .agent = UPSTREAMS_AGENT SHOAL_VERSION,
                                             .version_mask = client->version_mask,
                                             .number = client->number,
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
    if (client->upstream != NULL)
        upstream_receive(client->upstream, data, size, net_loop_now(client->loop));
    leave(client);
}

static void on_closed(void *context, const char *reason)
{
    struct pool_client *client = context;
    client->is_busy = true;
    set_end(client, client->upstream == NULL ? UPSTREAM_UNREACHABLE : UPSTREAM_CLOSED, reason);
    leave(client);
}

static const struct client_stream_events stream_events = {
    .connected = on_connected, .received = on_received, .closed = on_closed};

static void on_timer(void *context, struct now now)
{
    struct pool_client *client = context;
    client->is_busy = true;
    if (client->upstream != NULL)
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
    client->version_mask = options->version_mask;
    snprintf(client->host, sizeof(client->host), "%s", options->pool->host);
    snprintf(client->user, sizeof(client->user), "%s", options->user);
    snprintf(client->password, sizeof(client->password), "%s", options->password);
    const struct client_stream_options stream = {.host = client->host,
                                                 .port = options->pool->port,
                                                 .is_encrypted = options->pool->is_encrypted,
                                                 .timeout_ms = CONNECT_MS};
    client->timer = net_timer_new(options->loop, on_timer, client);
    client->stream = client_stream_open(options->loop, &stream, &stream_events, client);
    if (client->stream != NULL)
        return client;
    free_client(client);
    return NULL;
}

void pool_client_close(struct pool_client *client)
{
    if (client == NULL)
        return;
    client->is_closed = true;
    if (!client->is_busy)
        free_client(client);
}

const struct upstream_job *pool_client_job(const struct pool_client *client)
{
    return client->upstream == NULL ? NULL : upstream_job(client->upstream);
}

bool pool_client_submit(struct pool_client *client, const struct upstream_share *share)
{
    struct now now = net_loop_now(client->loop);
    if (client->upstream == NULL || !upstream_submit(client->upstream, share, now))
        return false;
    // Also reports an end that this call has caused.
    struct mono_time deadline = upstream_next_deadline(client->upstream);
    net_timer_start(client->timer, client->end == UPSTREAM_OPEN ? deadline : now.mono);
    return true;
}

void pool_client_counts(const struct pool_client *client, struct upstream_counts *counts)
{
    *counts = (struct upstream_counts){.sent = 0};
    if (client->upstream != NULL)
        upstream_counts(client->upstream, counts);
}
