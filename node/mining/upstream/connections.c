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
#define FRUITLESS_MAX  2      // connections whose shares fail, before the pool counts as failed
// Requests to connect again
#define REDIRECTS_MAX    5     // in quick succession; more are a loop
#define REDIRECT_CALM_MS 10000 // of work between two that are not in quick succession
#define REDIRECT_WAIT_MS 30000 // at most, whatever the pool asks for: miners may have no work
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
    feed->redirect.redirects = 0;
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

// The pool that the feed should use; CHOICE_NONE if there is none for now.
static size_t pool_for(const struct upstreams *upstreams, const struct pool_feed *feed)
{
    if (upstreams->pools_count == 0)
        return CHOICE_NONE;
    uint32_t unsuitable = rolling_unsuitable(upstreams, feed);
    uint32_t excluded = feed->refusing | unsuitable;
    // No test shows when a pool behind the chosen one works again, so a feed stays where it is.
    if ((excluded >> upstreams->choice.current & 1) != 0 && feed->current != NULL)
        excluded |= (excluded >> feed->current->pool & 1) == 0 ? ~(1u << feed->current->pool) : 0;
    size_t pool = choice_pool_for(&upstreams->choice, excluded, now_of(upstreams));
    return pool != CHOICE_NONE ? pool : rolling_best(upstreams, feed, unsuitable & ~feed->refusing);
}

static void note_working(struct upstreams *upstreams, size_t pool)
{
    choice_worked(&upstreams->choice, pool, now_of(upstreams));
    upstreams->pools[pool].error[0] = '\0';
    upstreams->pools[pool].nodes_failed = 0;
}

static void begin_work(struct pool_connection *connection, const struct upstream_job *job)
{
    struct upstreams *upstreams = connection->upstreams;
    struct pool_feed *feed = connection->feed;
    struct pool_state *pool = &upstreams->pools[connection->pool];
    connection->has_job = true;
    connection->job_since = now_of(upstreams).mono;
    upstreams->connecting--;
    set_connections(upstreams, pool, pool->connections + 1);
    close_connection(feed->current);
    feed->current = connection;
    feed->next = NULL;
    feed->is_paid_directly = pays(job, &feed->payout);
    log_event(upstreams->options.env->log, LOG_INFO, "upstream", "connected to fall-back pool",
              LOG_TEXT("pool", pool->text), LOG_TEXT("user", feed->login.user),
              LOG_NUMBER("difficulty", job->difficulty),
              LOG_BOOL("pays_miner_directly", feed->is_paid_directly));
}

// Closes a connection, and removes it from its feed or from the tests.
static void drop(struct pool_connection *connection)
{
    struct upstreams *upstreams = connection->upstreams;
    struct pool_feed *feed = connection->feed;
    if (feed == NULL) {
        upstreams->tests[connection->pool] = NULL;
    } else if (feed->next == connection) {
        feed->next = NULL;
    } else {
        feed->current = NULL;
        feed->idle_since = now_of(upstreams).mono;
    }
    close_connection(connection);
    connections_wake(upstreams);
}

static void on_job(void *context, const struct upstream_job *job)
{
    struct pool_connection *connection = context;
    struct upstreams *upstreams = connection->upstreams;
    struct pool_feed *feed = connection->feed;
    rolling_set_mask(connection, job->version_mask);
    if (!connection->has_job)
        note_working(upstreams, connection->pool);
    bool is_unsuitable = feed != NULL && rolling_warn(connection);
    if (feed == NULL ||
        (!connection->has_job && is_unsuitable && pool_for(upstreams, feed) != connection->pool)) {
        drop(connection);
        return;
    }
    if (!connection->has_job)
        begin_work(connection, job);
    connections_wake(upstreams);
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
    if (verdict == UPSTREAM_ACCEPTED)
        pool->fruitless = 0;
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

static bool has_worked_for(const struct pool_connection *connection, int64_t ms)
{
    return connection->has_job &&
           mono_is_due(mono_after(connection->job_since, ms), now_of(connection->upstreams));
}

// True if the pool gave the connection jobs, but no credit for its shares.
static bool is_fruitless(const struct pool_connection *connection, enum upstream_end end)
{
    return connection->has_job && (end == UPSTREAM_SILENT || end == UPSTREAM_REJECTING) &&
           (connection->feed->rolled & ~connection->version_mask) == 0;
}

static void fail(struct pool_connection *connection, enum upstream_end end, const char *reason)
{
    struct upstreams *upstreams = connection->upstreams;
    struct pool_feed *feed = connection->feed;
    struct now now = now_of(upstreams);
    struct mono_time began = connection->opened_at;
    size_t pool = connection->pool;
    struct pool_state *state = &upstreams->pools[pool];
    // The own pool has other nodes, and the next connection is to one of them.
    bool may_retry = (end == UPSTREAM_CLOSED && has_worked_for(connection, STEADY_MS)) ||
                     (state->url.is_own_pool && ++state->nodes_failed % NODES_TRIED != 0);
    // Other connections may still have jobs, which proves nothing in these cases.
    bool is_useless = (is_fruitless(connection, end) && ++state->fruitless >= FRUITLESS_MAX) ||
                      (connection->redirects > 0 && !has_worked_for(connection, REDIRECT_CALM_MS));
    log_failure(upstreams, state, end, reason);
    if (feed != NULL)
        snprintf(feed->reason, sizeof(feed->reason), "%s", reason);
    if (feed != NULL && feed->current == connection)
        feed->wait_until = now.mono;
    drop(connection);
    if (end == UPSTREAM_REFUSED && feed != NULL) {
        feed->refusing |= 1u << pool;
        feed->refusing_until = mono_after(now.mono, REFUSED_MS);
    } else if (end == UPSTREAM_REFUSED) {
        choice_worked(&upstreams->choice, pool, now); // only this user name does not
    } else if (!may_retry) {
        if (state->connections == 0 || is_useless)
            choice_failed(&upstreams->choice, pool, began, now);
        if (feed != NULL)
            delay(feed, pool, mono_after(now.mono, RETRY_MS));
    }
}

static void on_ended(void *context, enum upstream_end end, const char *reason)
{
    struct pool_connection *connection = context;
    if (connection->is_leaving)
        drop(connection);
    else
        fail(connection, end, reason);
}

static struct pool_connection *open_connection(struct upstreams *upstreams,
                                               const struct pool_route *route,
                                               const struct pool_feed *names);

// A test needs a user name; that of any feed will do.
static void test_pool(struct upstreams *upstreams, const struct pool_route *route)
{
    for (size_t i = 0; i < FEEDS_MAX && upstreams->tests[route->pool] == NULL; i++) {
        const struct pool_feed *feed = upstreams->feeds[i];
        if (feed == NULL || (feed->refusing >> route->pool & 1) != 0)
            continue;
        upstreams->tests[route->pool] = open_connection(upstreams, route, feed);
        return;
    }
}

// A connection with a job serves its miners until the new one has a job, too.
static void on_reconnect(void *context, uint16_t port, int64_t wait_ms)
{
    struct pool_connection *connection = context;
    struct upstreams *upstreams = connection->upstreams;
    struct pool_feed *feed = connection->feed;
    const struct pool_state *pool = &upstreams->pools[connection->pool];
    unsigned before = has_worked_for(connection, REDIRECT_CALM_MS) ? 0 : connection->redirects;
    struct pool_route route = {connection->pool, connection->url, before + 1};
    if (connection->is_leaving)
        return;
    if (before == REDIRECTS_MAX) {
        fail(connection, UPSTREAM_RECONNECT, "pool asks to connect again in a loop");
        return;
    }
    if (port != 0)
        route.url.port = port;
    else if (pool->url.is_own_pool) // its node sends the miners away
        route.url = pool->url;
    wait_ms = wait_ms < REDIRECT_WAIT_MS ? wait_ms : REDIRECT_WAIT_MS;
    log_event(upstreams->options.env->log, feed != NULL ? LOG_INFO : LOG_DEBUG, "upstream",
              "fall-back pool asks to connect again", LOG_TEXT("pool", pool->text),
              LOG_U64("port", port != 0 ? port : connection->url.port),
              LOG_U64("wait_s", (uint64_t)wait_ms / 1000));
    connection->is_leaving = true;
    if (!connection->has_job)
        drop(connection);
    if (feed == NULL) {
        test_pool(upstreams, &route);
        return;
    }
    feed->redirect = route;
    delay(feed, route.pool, mono_after(now_of(upstreams).mono, wait_ms));
    connections_wake(upstreams);
}

static const struct pool_client_events client_events = {
    .job = on_job, .answered = on_answered, .reconnect = on_reconnect, .ended = on_ended};

// Connects with the names of this feed. NULL if that is not possible now: the pool has then failed.
static struct pool_connection *open_connection(struct upstreams *upstreams,
                                               const struct pool_route *route,
                                               const struct pool_feed *names)
{
    const struct upstreams_options *whole = &upstreams->options;
    struct pool_state *pool = &upstreams->pools[route->pool];
    struct credentials login = names->login;
    struct pool_connection *connection = memory_new(1, sizeof(*connection));
    *connection = (struct pool_connection){.upstreams = upstreams,
                                           .pool = route->pool,
                                           .url = route->url,
                                           .opened_at = now_of(upstreams).mono,
                                           .redirects = route->redirects};
    struct pool_url *url = &connection->url;
    // For the own pool, this is another node each time. It never gets the configured password.
    bool has_url =
        url->host[0] != '\0' ||
        (whole->find_node != NULL && whole->find_node(whole->find_context, url->host, &url->port));
    if (url->is_own_pool)
        credentials_write(NULL, &names->miner, &login);
    upstreams->connections_count++;
    const struct pool_client_options options = {
        .loop = whole->loop,
        .log = whole->env->log,
        .pool = url,
        .user = login.user,
        .password = login.password,
        .is_password_secret = !url->is_own_pool && upstreams->patterns.password[0] != '\0',
        .number = upstreams->connections_count};
    connection->client = has_url ? pool_client_open(&options, &client_events, connection) : NULL;
    if (connection->client != NULL) {
        upstreams->connecting++;
        return connection;
    }
    free(connection);
    log_failure(upstreams, pool, UPSTREAM_UNREACHABLE,
                has_url ? "the system lacks resources for a connection"
                        : "no known node of the pool serves miners of others");
    if (pool->connections == 0)
        choice_failed(&upstreams->choice, route->pool, now_of(upstreams).mono, now_of(upstreams));
    return NULL;
}

static struct pool_route route_to(const struct upstreams *upstreams, size_t pool)
{
    return (struct pool_route){.pool = pool, .url = upstreams->pools[pool].url};
}

// Connects the feed to the pool that it should use. Returns false if there is none for now.
static bool connect_feed(struct upstreams *upstreams, struct pool_feed *feed, struct now now)
{
    if (feed->current == NULL && mono_is_due(feed->refusing_until, now))
        feed->refusing = 0;
    size_t pool = pool_for(upstreams, feed);
    if (feed->next != NULL && feed->next->pool != pool) {
        close_connection(feed->next);
        feed->next = NULL;
    }
    if (feed->redirect.pool != pool)
        feed->redirect.redirects = 0;
    if (pool == CHOICE_NONE)
        return false;
    const struct pool_connection *current = feed->current;
    bool is_waiting = feed->wait_pool == pool && !mono_is_due(feed->wait_until, now);
    bool is_connected =
        feed->next != NULL || (current != NULL && current->pool == pool && !current->is_leaving);
    if (is_connected || is_waiting || upstreams->connecting >= CONNECTING_MAX)
        return true;
    struct pool_route route =
        feed->redirect.redirects > 0 ? feed->redirect : route_to(upstreams, pool);
    feed->redirect.redirects = 0;
    feed->next = open_connection(upstreams, &route, feed);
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
    if (feed->next != NULL)
        return next;
    // A pool whose wait ends may be better than the feed's present one.
    for (size_t i = 0; i < upstreams->pools_count; i++) {
        struct mono_time retry_at =
            choice_retry_at(&upstreams->choice, feed->refusing | ~(1u << i));
        next = mono_is_due(retry_at, now) ? next : mono_min(next, retry_at);
    }
    return feed->current == NULL && feed->refusing != 0 ? mono_min(next, feed->refusing_until)
                                                        : next;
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
        for (size_t pool; (pool = choice_probe(&upstreams->choice, now)) != CHOICE_NONE;) {
            const struct pool_route route = route_to(upstreams, pool);
            test_pool(upstreams, &route);
        }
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
