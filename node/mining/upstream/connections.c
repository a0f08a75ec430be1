#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/mining/upstream/upstreams_state.h"

#define CONNECTING_MAX 16     // at once: each needs a thread
#define STEADY_MS      60000  // a connection that lasted so long is replaced at once
#define RETRY_MS       15000  // for a feed that fails while others work with the pool
#define REFUSED_MS     120000 // pools also refuse names while their own coin daemon is away
#define NODES_TRIED    4      // of the own pool, before it counts as failed
#define SPREAD_MS      30000  // miners return to a better pool in groups
// A change of the connection takes a second or two. Miners keep their old job for so long.
#define LOST_MS  5000
#define NEVER_MS 30000 // the same before the first job

static struct now now_of(const struct upstreams *upstreams)
{
    return net_loop_now(upstreams->options.loop);
}

void connections_wake(struct upstreams *upstreams)
{
    upstreams->is_woken = true;
    net_timer_start(upstreams->timer, now_of(upstreams).mono);
}

static void update_state(struct upstreams *upstreams)
{
    enum upstreams_state state = UPSTREAMS_OFF;
    if (upstreams->feeds_count > 0 && upstreams->pools_count > 0)
        state = UPSTREAMS_CONNECTING;
    for (size_t i = 0; i < upstreams->pools_count; i++) {
        if (upstreams->pools[i].connections > 0)
            state = UPSTREAMS_WORKING;
    }
    if (state != upstreams->state)
        upstreams->since = now_of(upstreams).wall;
    upstreams->state = state;
}

int64_t connections_used_ms(const struct upstreams *upstreams, const struct pool_state *pool)
{
    int64_t present_ms =
        pool->connections > 0 ? now_of(upstreams).mono.ms - pool->used_since.ms : 0;
    return pool->used_ms + present_ms;
}

// One connection more or less works for the pool.
static void set_connections(struct upstreams *upstreams, struct pool_state *pool, size_t count)
{
    pool->used_ms = connections_used_ms(upstreams, pool);
    pool->used_since = now_of(upstreams).mono;
    pool->connections = count;
    update_state(upstreams);
}

static void close_connection(struct pool_connection *connection)
{
    if (connection == NULL)
        return;
    struct upstreams *upstreams = connection->upstreams;
    struct pool_state *pool = &upstreams->pools[connection->pool];
    if (!connection->has_job)
        upstreams->connecting--;
    else if (connection->feed != NULL)
        set_connections(upstreams, pool, pool->connections - 1);
    pool_client_close(connection->client);
    free(connection);
}

void connections_close(struct pool_feed *feed)
{
    close_connection(feed->current);
    close_connection(feed->next);
    feed->current = feed->next = NULL;
}

static void close_test(struct upstreams *upstreams, size_t pool)
{
    close_connection(upstreams->tests[pool]);
    upstreams->tests[pool] = NULL;
}

void connections_close_tests(struct upstreams *upstreams)
{
    for (size_t i = 0; i < upstreams->pools_count; i++)
        close_test(upstreams, i);
}

// True if the coinbase contains the miner's script: a solo pool that pays the miner itself.
static bool pays(const struct upstream_job *job, const struct script *payout)
{
    return payout->size > 0 &&
           (memmem(job->after, job->after_size, payout->bytes, payout->size) != NULL ||
            memmem(job->before, job->before_size, payout->bytes, payout->size) != NULL);
}

static void begin_work(struct pool_connection *connection, const struct upstream_job *job)
{
    struct upstreams *upstreams = connection->upstreams;
    struct pool_feed *feed = connection->feed;
    struct pool_state *pool = &upstreams->pools[connection->pool];
    connection->has_job = true;
    connection->job_since = now_of(upstreams).mono;
    upstreams->connecting--;
    choice_worked(&upstreams->choice, connection->pool, now_of(upstreams));
    pool->error[0] = '\0';
    pool->nodes_failed = 0;
    if (feed == NULL)
        return;
    set_connections(upstreams, pool, pool->connections + 1);
    close_connection(feed->current);
    feed->current = connection;
    feed->next = NULL;
    feed->is_paid_directly = pays(job, &feed->payout);
    log_event(upstreams->options.env->log, LOG_INFO, "upstream", "connected to fall-back pool",
              LOG_TEXT("pool", pool->text), LOG_TEXT("user", feed->user),
              LOG_NUMBER("difficulty", job->difficulty),
              LOG_BOOL("pays_miner_directly", feed->is_paid_directly));
}

static void on_job(void *context, const struct upstream_job *job)
{
    struct pool_connection *connection = context;
    struct upstreams *upstreams = connection->upstreams;
    struct pool_feed *feed = connection->feed;
    if (!connection->has_job)
        begin_work(connection, job);
    connections_wake(upstreams);
    if (feed == NULL) {
        close_test(upstreams, connection->pool);
        return;
    }
    feed->has_worked = true;
    feed->is_reported_lost = false;
    upstreams->options.events.job(upstreams->options.events.context, feed->id, job);
}

static void on_answered(void *context, uint64_t token, enum upstream_verdict verdict,
                        const char *reason)
{
    const struct pool_connection *connection = context;
    struct upstreams *upstreams = connection->upstreams;
    struct pool_state *pool = &upstreams->pools[connection->pool];
    struct upstream_counts counts;
    pool_client_counts(connection->client, &counts);
    pool->answers[verdict]++;
    pool->latency_ms = counts.latency_ms;
    upstreams->options.events.answered(upstreams->options.events.context, token, verdict, reason);
}

static void log_failure(struct upstreams *upstreams, struct pool_state *pool, enum upstream_end end,
                        const char *reason)
{
    bool is_news = strcmp(pool->error, reason) != 0;
    snprintf(pool->error, sizeof(pool->error), "%s", reason);
    log_event(upstreams->options.env->log, is_news ? LOG_WARN : LOG_DEBUG, "upstream",
              "fall-back pool failed", LOG_TEXT("pool", pool->text),
              LOG_TEXT("kind", upstream_end_text(end)), LOG_TEXT("reason", reason));
}

static void delay(struct pool_feed *feed, size_t pool, struct mono_time until)
{
    feed->wait_pool = pool;
    feed->wait_until = until;
}

static void on_ended(void *context, enum upstream_end end, const char *reason)
{
    struct pool_connection *connection = context;
    struct upstreams *upstreams = connection->upstreams;
    struct pool_feed *feed = connection->feed;
    struct now now = now_of(upstreams);
    size_t pool = connection->pool;
    struct pool_state *state = &upstreams->pools[pool];
    bool is_steady = connection->has_job &&
                     mono_is_due(mono_after(connection->job_since, STEADY_MS), now) &&
                     (end == UPSTREAM_CLOSED || end == UPSTREAM_RECONNECT);
    // The own pool has other nodes, and the next connection is to one of them.
    bool may_retry =
        is_steady || (state->url.is_own_pool && ++state->nodes_failed % NODES_TRIED != 0);
    log_failure(upstreams, state, end, reason);
    if (feed == NULL) {
        upstreams->tests[pool] = NULL;
    } else {
        if (feed->next == connection)
            feed->next = NULL;
        if (feed->current == connection) {
            feed->current = NULL;
            feed->idle_since = feed->wait_until = now.mono;
        }
        snprintf(feed->reason, sizeof(feed->reason), "%s", reason);
    }
    close_connection(connection);
    if (end == UPSTREAM_REFUSED && feed != NULL) {
        feed->refusing |= 1u << pool;
        feed->refusing_until = mono_after(now.mono, REFUSED_MS);
    } else if (end == UPSTREAM_REFUSED) {
        choice_worked(&upstreams->choice, pool, now); // only this user name does not
    } else if (state->connections == 0 && !may_retry) {
        choice_failed(&upstreams->choice, pool, now);
    } else if (feed != NULL && !may_retry) {
        delay(feed, pool, mono_after(now.mono, RETRY_MS));
    }
    connections_wake(upstreams);
}

static const struct pool_client_events client_events = {
    .job = on_job, .answered = on_answered, .ended = on_ended};

// Connects with the names of this feed. NULL if that is not possible now: the pool has then failed.
static struct pool_connection *open_connection(struct upstreams *upstreams, size_t pool,
                                               const struct pool_feed *names)
{
    const struct upstreams_options *whole = &upstreams->options;
    struct pool_url url = upstreams->pools[pool].url;
    struct pool_connection *connection = memory_new(1, sizeof(*connection));
    // For the own pool, this is another node each time.
    bool has_url = !url.is_own_pool || (whole->find_node != NULL &&
                                        whole->find_node(whole->find_context, url.host, &url.port));
    upstreams->connections_count++;
    const struct pool_client_options options = {
        .loop = whole->loop,
        .log = whole->env->log,
        .pool = &url,
        .user = url.is_own_pool ? names->own_user : names->user,
        .password = url.is_own_pool ? names->password : "x",
        .number = upstreams->connections_count,
        .version_mask = whole->config->stratum_version_mask};
    *connection = (struct pool_connection){.upstreams = upstreams, .pool = pool};
    connection->client = has_url ? pool_client_open(&options, &client_events, connection) : NULL;
    if (connection->client != NULL) {
        upstreams->connecting++;
        return connection;
    }
    free(connection);
    log_failure(upstreams, &upstreams->pools[pool], UPSTREAM_UNREACHABLE,
                has_url ? "the system lacks resources for a connection"
                        : "no known node of the pool serves miners of others");
    if (upstreams->pools[pool].connections == 0)
        choice_failed(&upstreams->choice, pool, now_of(upstreams));
    return NULL;
}

// Connects the feed to the pool that it should use. Returns false if there is none for now.
static bool connect_feed(struct upstreams *upstreams, struct pool_feed *feed, struct now now)
{
    if (feed->current == NULL && mono_is_due(feed->refusing_until, now))
        feed->refusing = 0;
    size_t pool = upstreams->pools_count == 0
                      ? CHOICE_NONE
                      : choice_pool_for(&upstreams->choice, feed->refusing, now);
    if (feed->next != NULL && feed->next->pool != pool) {
        close_connection(feed->next);
        feed->next = NULL;
    }
    if (pool == CHOICE_NONE)
        return false;
    bool is_waiting = feed->wait_pool == pool && !mono_is_due(feed->wait_until, now);
    bool is_connected =
        feed->next != NULL || (feed->current != NULL && feed->current->pool == pool);
    if (!is_connected && !is_waiting && upstreams->connecting < CONNECTING_MAX)
        feed->next = open_connection(upstreams, pool, feed);
    else
        return true;
    if (feed->next != NULL) {
        feed->next->feed = feed;
    } else {
        snprintf(feed->reason, sizeof(feed->reason), "%s", upstreams->pools[pool].error);
        delay(feed, pool, mono_after(now.mono, RETRY_MS));
        connections_wake(upstreams); // another pool may be the current one now
    }
    return true;
}

static struct mono_time lost_at(const struct pool_feed *feed)
{
    if (feed->current != NULL || feed->is_reported_lost)
        return MONO_NEVER;
    return mono_after(feed->idle_since, feed->has_worked ? LOST_MS : NEVER_MS);
}

static void serve_feed(struct upstreams *upstreams, struct pool_feed *feed, struct now now)
{
    bool has_pool = connect_feed(upstreams, feed, now);
    struct mono_time until = lost_at(feed);
    if (until.ms == INT64_MAX || (has_pool && !mono_is_due(until, now)))
        return;
    feed->is_reported_lost = true;
    feed->has_worked = false;
    upstreams->options.events.lost(upstreams->options.events.context, feed->id, feed->reason);
}

static struct mono_time feed_deadline(const struct upstreams *upstreams,
                                      const struct pool_feed *feed, struct now now)
{
    struct mono_time next = lost_at(feed);
    if (!mono_is_due(feed->wait_until, now))
        next = mono_min(next, feed->wait_until);
    if (feed->current == NULL && feed->next == NULL && upstreams->pools_count > 0) {
        struct mono_time retry_at = choice_retry_at(&upstreams->choice, feed->refusing);
        next = mono_is_due(retry_at, now) ? next : mono_min(next, retry_at);
        next = feed->refusing != 0 ? mono_min(next, feed->refusing_until) : next;
    }
    return next;
}

static void test_pool(struct upstreams *upstreams, size_t pool)
{
    // A test needs a user name; that of any feed will do.
    for (size_t i = 0; i < FEEDS_MAX && upstreams->tests[pool] == NULL; i++) {
        const struct pool_feed *feed = upstreams->feeds[i];
        if (feed == NULL || (feed->refusing >> pool & 1) != 0)
            continue;
        upstreams->tests[pool] = open_connection(upstreams, pool, feed);
        return;
    }
}

void connections_tick(void *context, struct now now)
{
    struct upstreams *upstreams = context;
    struct mono_time next = MONO_NEVER;
    upstreams->is_woken = false;
    if (upstreams->pools_count > 0 && upstreams->feeds_count > 0) {
        if (choice_tick(&upstreams->choice, now)) {
            const struct pool_state *pool = &upstreams->pools[upstreams->choice.current];
            log_event(upstreams->options.env->log, LOG_INFO, "upstream",
                      "returning to the preferred pool", LOG_TEXT("pool", pool->text));
            for (size_t i = 0; i < FEEDS_MAX && upstreams->feeds_count > 1; i++) {
                struct pool_feed *feed = upstreams->feeds[i];
                if (feed == NULL || feed->current == NULL)
                    continue;
                int64_t wait_ms = (int64_t)env_random_below(upstreams->options.env, SPREAD_MS);
                delay(feed, upstreams->choice.current, mono_after(now.mono, wait_ms));
            }
        }
        for (size_t pool; (pool = choice_probe(&upstreams->choice, now)) != CHOICE_NONE;)
            test_pool(upstreams, pool);
        next = choice_next_deadline(&upstreams->choice);
    }
    // An event may close any feed.
    for (size_t i = 0; i < FEEDS_MAX; i++) {
        if (upstreams->feeds[i] != NULL)
            serve_feed(upstreams, upstreams->feeds[i], now);
        if (upstreams->feeds[i] != NULL)
            next = mono_min(next, feed_deadline(upstreams, upstreams->feeds[i], now));
    }
    update_state(upstreams);
    if (!upstreams->is_woken) // by an event
        net_timer_start(upstreams->timer, next);
}
