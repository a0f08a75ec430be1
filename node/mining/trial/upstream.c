#include "node/mining/trial/upstream.h"
#include <string.h>
#include "node/base/json/json.h"
#include "node/config/values/pool_url.h"
#include "node/io/http/client_stream.h"
#include "node/io/net/proxy.h"
#include "node/mining/upstream/upstreams.h"

#define WAIT_MS      10000
#define RECEIVED_MAX 262144 // jobs may precede the answer
#define TOKENS_MAX   256

struct asked_pool {
    struct upstream_run *run;
    struct client_stream *stream; // nullptr once it has a result
    struct buffer received;
    size_t read;          // bytes of the lines so far
    struct error failure; // clear: subscribed
    bool lacks_proxy;     // the address needs a proxy, and none is set
};

struct upstream_run {
    struct net_loop *loop;
    struct asked_pool pools[CONFIG_LIST_MAX];
    size_t waiting_count;
    int wait_ms;
};

static void end(struct asked_pool *pool, const char *failure)
{
    error_set(&pool->failure, "%s", failure);
    client_stream_close(pool->stream);
    pool->stream = nullptr;
    if (--pool->run->waiting_count == 0)
        net_loop_stop(pool->run->loop);
}

static void on_connected(void *context)
{
    static const char request[] = "{\"id\":1,\"method\":\"mining.subscribe\",\"params\":[\"" //
        STRATUM_NODE_AGENT SHOAL_VERSION "\"]}\n";
    const struct asked_pool *pool = context;
    client_stream_write(pool->stream, request, sizeof(request) - 1);
}

// The answer's result is [subscriptions, extranonce1, size of extranonce2].
static void read_line(struct asked_pool *pool, const char *line, size_t size)
{
    struct json *json = json_parse(line, size, TOKENS_MAX);
    if (json == nullptr && size > 1 && line[0] != '{')
        end(pool, "its answer is not Stratum V1");
    else if (json != nullptr && !json_is_present(json_get(json_root(json), "method")))
        end(pool, json_size(json_get(json_root(json), "result")) >= 3
                      ? ""
                      : "it refuses the subscription");
    json_free(json);
}

static void on_received(void *context, const uint8_t *data, size_t size)
{
    struct asked_pool *pool = context;
    write_bytes(&pool->received, data, size);
    if (pool->received.failed)
        end(pool, "its answer is not Stratum V1");
    while (pool->stream != nullptr && pool->read < pool->received.size) {
        const char *line = (const char *)pool->received.data + pool->read;
        const char *line_end = memchr(line, '\n', pool->received.size - pool->read);
        if (line_end == nullptr)
            return;
        pool->read += (size_t)(line_end - line) + 1;
        read_line(pool, line, (size_t)(line_end - line));
    }
}

static void on_closed(void *context, const char *reason)
{
    end(context, reason);
}

static void on_timer(void *context, struct now)
{
    net_loop_stop(context);
}

static void begin(struct upstream_run *run, struct asked_pool *pool, const char *text)
{
    static const struct client_stream_events events = {
        .connected = on_connected, .received = on_received, .closed = on_closed};
    struct pool_url url;
    struct error wrong;
    pool->run = run;
    pool->received = buffer_init(RECEIVED_MAX);
    if (!pool_url_parse(text, &url, &wrong) || url.is_own_pool)
        return;
    const struct client_stream_options options = {.host = url.host,
                                                  .port = url.port,
                                                  .is_encrypted = url.is_encrypted,
                                                  .timeout_ms = WAIT_MS};
    pool->lacks_proxy = net_proxy_is_lacking(run->loop, url.host);
    pool->stream = client_stream_open(run->loop, &options, &events, pool);
    run->waiting_count += pool->stream != nullptr;
    if (pool->stream == nullptr)
        error_set(&pool->failure, "the system lacks resources");
    else
        error_set(&pool->failure, "no answer within %d seconds", run->wait_ms / 1000);
}

bool trial_upstream_run(const struct config_list *urls, const char *proxy, struct error *problem)
{
    struct upstream_run run = {.loop = net_loop_new()};
    bool is_good = run.loop != nullptr;
    error_set(problem, "The system lacks resources for the test.");
    if (!is_good)
        return false;
    net_proxy_set(run.loop, proxy);
    run.wait_ms = WAIT_MS + (net_proxy_is_set(run.loop) ? NET_PROXY_EXTRA_MS : 0);
    struct net_timer *timer = net_timer_new(run.loop, on_timer, run.loop);
    net_timer_start(timer, mono_after(net_loop_now(run.loop).mono, run.wait_ms));
    for (size_t i = 0; i < urls->count; i++)
        begin(&run, &run.pools[i], urls->items[i]);
    if (run.waiting_count > 0)
        net_loop_run(run.loop);
    for (size_t i = 0; i < urls->count; i++) {
        struct asked_pool *pool = &run.pools[i];
        if (is_good && error_is_set(&pool->failure))
            error_set(problem, "The pool %.200s fails the test: %s.%s", urls->items[i],
                      pool->failure.text, pool->lacks_proxy ? "" : " Check its address and port.");
        is_good = is_good && !error_is_set(&pool->failure);
        client_stream_close(pool->stream);
        buffer_clear(&pool->received);
    }
    net_timer_free(timer);
    net_loop_free(run.loop);
    return is_good;
}
