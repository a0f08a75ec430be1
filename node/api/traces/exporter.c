#include "node/api/traces/exporter.h"
#include <string.h>
#include "node/api/traces/otlp.h"
#include "node/base/pacing/backoff.h"
#include "node/base/telemetry/log_limit.h"
#include "node/base/memory.h"
#include "node/base/collections/ring.h"
#include "node/base/addresses/url.h"
#include "node/config/config.h"
#include "node/view/node/network.h"
#include "sharechain/pool/pool.h"

#define QUEUE_MAX      32
#define FIRST_WAIT_MS  1000
#define AGE_MAX_MS     300000
#define RETRY_FIRST_MS 2000
#define RETRY_MOST_MS  60000
#define TIMEOUT_MS     10000 // as in the SDKs of OpenTelemetry
#define REPLY_SIZE_MAX 8192

struct waiting_trace {
    struct buffer request; // written once, so that a retry has the same trace and span ids
    struct mono_time expires_at;
};

struct exporter {
    struct exporter_options options;
    char configured[CONFIG_TEXT_SIZE]; // the value of otlp-url
    struct http_url url;               // its parts; url.url is empty if they are unusable
    struct http_client *client;        // made for the first request, so that only traces use it
    struct http_exchange *exchange;    // the request in progress, for the oldest trace
    struct net_timer *timer;           // runs while traces wait and no request is under way
    struct waiting_trace queue[QUEUE_MAX];
    struct ring ring;
    int64_t backoff_ms;
    struct exporter_counts counts;
    bool is_failure_logged; // since the last success
    struct mono_time log_again_at;
};

static struct now now_of(const struct exporter *exporter)
{
    return net_loop_now(exporter->options.loop);
}

static struct waiting_trace *oldest(struct exporter *exporter)
{
    return &exporter->queue[ring_at(&exporter->ring, 0, QUEUE_MAX)];
}

static void remove_oldest(struct exporter *exporter, uint64_t *count)
{
    buffer_clear(&exporter->queue[ring_pop(&exporter->ring, QUEUE_MAX)].request);
    (*count)++;
}

static void drop_all(struct exporter *exporter)
{
    while (exporter->ring.count > 0)
        remove_oldest(exporter, &exporter->counts.dropped);
}

static void send_after(struct exporter *exporter, int64_t wait_ms)
{
    if (exporter->ring.count > 0)
        net_timer_start(exporter->timer, mono_after(now_of(exporter).mono, wait_ms));
}

// An outage has one line at its start and one at its end, and at most one start a minute is logged.
static void log_result(struct exporter *exporter, const struct error *problem)
{
    struct log *log = exporter->options.env->log;
    if (problem == nullptr && exporter->is_failure_logged)
        log_event(log, LOG_INFO, "traces", "the collector accepts traces again",
                  LOG_U64("dropped", exporter->counts.dropped));
    if (problem == nullptr)
        exporter->is_failure_logged = false;
    if (problem == nullptr || exporter->is_failure_logged ||
        !log_take_turn(&exporter->log_again_at, now_of(exporter)))
        return;
    exporter->is_failure_logged = true;
    log_event(log, LOG_WARN, "traces", "cannot send traces to the collector",
              LOG_TEXT("reason", problem->text),
              LOG_TEXT("what_to_do", "check the collector and otlp-url; OTLP over HTTP usually has "
                                     "port 4318. Mining is not affected"));
}

// Returns the delay before a retry, with jitter as OTLP requires. Retry-After is capped at
// AGE_MAX_MS: by then all waiting traces have expired, and should be counted as dropped.
static int64_t retry_ms(struct exporter *exporter, int64_t retry_after_s)
{
    exporter->backoff_ms = backoff_next(exporter->backoff_ms, RETRY_FIRST_MS, RETRY_MOST_MS);
    int64_t half_ms = exporter->backoff_ms / 2;
    int64_t wait_ms = half_ms + (int64_t)env_random_below(exporter->options.env, (uint64_t)half_ms);
    if (retry_after_s >= AGE_MAX_MS / 1000)
        return AGE_MAX_MS;
    return retry_after_s > wait_ms / 1000 ? retry_after_s * 1000 : wait_ms;
}

static void on_answer(void *context, const struct http_answer *answer)
{
    struct exporter *exporter = context;
    struct error problem;
    bool has_secret = url_may_have_secret(text_span_of(exporter->configured), URL_SECRET_QUERY);
    enum otlp_result result = otlp_read_answer(answer, !has_secret, &problem);
    exporter->exchange = nullptr;
    log_result(exporter, result == OTLP_TAKEN ? nullptr : &problem);
    if (result == OTLP_LATER) {
        send_after(exporter, retry_ms(exporter, answer->retry_after_s));
        return;
    }
    exporter->backoff_ms = 0;
    remove_oldest(exporter,
                  result == OTLP_TAKEN ? &exporter->counts.sent : &exporter->counts.dropped);
    send_after(exporter, 0);
}

static bool start_request(struct exporter *exporter)
{
    const struct http_url *url = &exporter->url;
    if (exporter->client == nullptr)
        exporter->client = http_client_new(exporter->options.loop);
    if (exporter->client == nullptr)
        return false;
    const struct buffer *request = &oldest(exporter)->request;
    const struct http_call call = {
        .url = url->url,
        .party = NET_PARTY_OWN,
        .user = url->user[0] != '\0' || url->password[0] != '\0' ? url->user : nullptr,
        .password = url->password,
        .user_agent = "shoal/" SHOAL_VERSION,
        .body = request->data,
        .body_size = request->size,
        .timeout_ms = TIMEOUT_MS,
        .connect_timeout_ms = TIMEOUT_MS,
        .reply_size_max = REPLY_SIZE_MAX,
        .cuts_reply = true, // the status of a long error page still counts
        .answered = on_answer,
        .context = exporter,
    };
    exporter->exchange = http_client_start(exporter->client, &call);
    return exporter->exchange != nullptr;
}

static void on_timer(void *context, struct now now)
{
    struct exporter *exporter = context;
    while (exporter->ring.count > 0 && mono_is_due(oldest(exporter)->expires_at, now))
        remove_oldest(exporter, &exporter->counts.dropped);
    if (exporter->ring.count > 0 && !start_request(exporter))
        on_answer(exporter, &(struct http_answer){.result = HTTP_FAILED});
}

struct exporter *exporter_new(const struct exporter_options *options)
{
    struct exporter *exporter = memory_new(1, sizeof(*exporter));
    exporter->options = *options;
    exporter->timer = net_timer_new(options->loop, on_timer, exporter);
    return exporter;
}

void exporter_free(struct exporter *exporter)
{
    if (exporter == nullptr)
        return;
    http_client_free(exporter->client);
    net_timer_free(exporter->timer);
    drop_all(exporter);
    memory_free_secret(exporter, sizeof(*exporter));
}

// Parses otlp-url. A node that has run before only warns of an overlong URL or a malformed host,
// because traces are no reason to stop mining. Such a URL fails here.
static void read_url(struct exporter *exporter)
{
    if (http_url_parse(exporter->configured, 0, &exporter->url))
        return;
    explicit_bzero(&exporter->url, sizeof(exporter->url));
    drop_all(exporter);
    struct error problem = error_make(
        "otlp-url: is malformed, or has over %d characters in its user or password, or over "
        "%d in the rest",
        HTTP_SECRET_SIZE - 1, HTTP_URL_SIZE - 1);
    if (exporter->configured[0] != '\0')
        log_result(exporter, &problem);
}

void exporter_configure(struct exporter *exporter, const struct config *config)
{
    if (strcmp(exporter->configured, config->otlp_url) == 0)
        return;
    memcpy(exporter->configured, config->otlp_url, sizeof(exporter->configured));
    http_exchange_cancel(exporter->exchange);
    exporter->exchange = nullptr;
    exporter->backoff_ms = 0;
    // The log reports a failure of the new URL at once, so that the operator can correct it.
    exporter->is_failure_logged = false;
    exporter->log_again_at = now_of(exporter).mono;
    read_url(exporter);
    send_after(exporter, FIRST_WAIT_MS);
}

static void write_request(const struct exporter *exporter, const struct trace *trace,
                          struct buffer *out)
{
    const struct pool *pool = exporter->options.pool;
    struct view_discovery discovery = view_discovery(exporter->options.view, true);
    const struct otlp_origin origin = {
        .env = exporter->options.env,
        .node_id = discovery.has_identity ? &discovery.identity->id.hash : nullptr,
        .pool = pool->name,
        .chain = trace->block.coin == COIN_AUX ? pool->aux_chain->params.name : pool->chain->name,
        // Read the clock itself: the loop's cached time is from the start of its turn.
        .unix_offset_ns = (uint64_t)net_wall_clock(nullptr).ms * 1000000 - net_clock_ns(),
    };
    *out = buffer_init(OTLP_REQUEST_SIZE_MAX);
    otlp_write_request(trace, &origin, out);
}

void exporter_apply(struct exporter *exporter, const struct event *event)
{
    if (event->kind != EVENT_TRACE || exporter->configured[0] == '\0')
        return;
    if (exporter->ring.count == QUEUE_MAX || exporter->url.url[0] == '\0') {
        exporter->counts.dropped++;
        return;
    }
    struct waiting_trace *waiting = &exporter->queue[ring_push(&exporter->ring, QUEUE_MAX)];
    waiting->expires_at = mono_after(now_of(exporter).mono, AGE_MAX_MS);
    write_request(exporter, event->trace, &waiting->request);
    if (exporter->ring.count == 1)
        send_after(exporter, FIRST_WAIT_MS);
}

struct exporter_counts exporter_counts(const struct exporter *exporter)
{
    return exporter->counts;
}
