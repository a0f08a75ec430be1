#include "node/mining/upstream/upstreams.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/mining/upstream/upstreams_state.h"

#define FEEDS_PER_ADDRESS 8   // pools disconnect many small connections from one address
#define ROOM_UNKNOWN      128 // miners of a feed without a job

static struct pool_feed *find_feed(const struct upstreams *upstreams, uint64_t id)
{
    struct pool_feed *feed = upstreams->feeds[id % FEEDS_MAX];
    return feed != NULL && feed->id == id ? feed : NULL;
}

static void read_config(struct upstreams *upstreams)
{
    const struct config *config = upstreams->options.config;
    memset(upstreams->pools, 0, sizeof(upstreams->pools));
    upstreams->pools_count = 0;
    upstreams->has_own_pool = false;
    for (size_t i = 0; i < config->upstream_url.count; i++) {
        struct pool_state *pool = &upstreams->pools[upstreams->pools_count];
        const char *wrong;
        if (!pool_url_parse(config->upstream_url.items[i], &pool->url, &wrong))
            continue; // impossible: the configuration has been checked
        snprintf(pool->text, sizeof(pool->text), "%s", config->upstream_url.items[i]);
        upstreams->has_own_pool = upstreams->has_own_pool || pool->url.is_own_pool;
        upstreams->pools_count++;
    }
    struct credentials *patterns = &upstreams->patterns;
    snprintf(patterns->user, sizeof(patterns->user), "%s", config->upstream_user);
    snprintf(patterns->password, sizeof(patterns->password), "%s", config->upstream_password);
    if (upstreams->pools_count > 0)
        choice_init(&upstreams->choice, upstreams->pools_count,
                    net_loop_now(upstreams->options.loop));
}

void upstreams_configure(struct upstreams *upstreams, const struct config *config)
{
    struct mono_time now = net_loop_now(upstreams->options.loop).mono;
    upstreams->options.config = config;
    bool is_same = config->upstream_url.count == upstreams->pools_count &&
                   strcmp(config->upstream_user, upstreams->patterns.user) == 0 &&
                   strcmp(config->upstream_password, upstreams->patterns.password) == 0;
    for (size_t i = 0; i < upstreams->pools_count && is_same; i++)
        is_same = strcmp(config->upstream_url.items[i], upstreams->pools[i].text) == 0;
    if (is_same)
        return;
    connections_close_tests(upstreams);
    for (size_t i = 0; i < FEEDS_MAX; i++) {
        if (upstreams->feeds[i] != NULL)
            connections_close(upstreams->feeds[i]);
    }
    read_config(upstreams);
    bool names_addresses = upstreams->has_own_pool ||
                           strstr(upstreams->patterns.user, UPSTREAM_ADDRESS) != NULL ||
                           strstr(upstreams->patterns.password, UPSTREAM_ADDRESS) != NULL;
    for (size_t i = 0; i < FEEDS_MAX; i++) {
        struct pool_feed *feed = upstreams->feeds[i];
        if (feed == NULL)
            continue;
        // A new name could pay one miner for the work of all. They lose this feed, and no other
        // miner gets it.
        bool is_void = feed->is_mixed && (names_addresses || feed->miner.address[0] == '\0');
        if (is_void)
            feed->miner.address[0] = feed->miner.worker[0] = '\0';
        credentials_write(&upstreams->patterns, &feed->miner, &feed->login);
        feed->refusing = is_void ? UINT32_MAX : 0;
        feed->refusing_until = MONO_NEVER;
        feed->idle_since = feed->wait_until = now;
        snprintf(feed->reason, sizeof(feed->reason), "the configuration has changed");
    }
    connections_wake(upstreams);
}

bool upstreams_is_configured(const struct upstreams *upstreams)
{
    return upstreams->pools_count > 0;
}

// How many miners can share the feed. Half of the values stay free, because a miner whose value is
// taken connects again to get another one.
static size_t room_of(const struct upstreams *upstreams, const struct pool_feed *feed)
{
    const struct upstream_job *job = upstreams_job(upstreams, feed->id);
    if (job == NULL)
        return ROOM_UNKNOWN;
    size_t shared = upstream_shared_size(job->extranonce2_size);
    return shared == 0 ? 1 : ((size_t)1 << (8 * shared)) / 2;
}

// A feed that one more miner can share; NULL if it needs one of its own.
static struct pool_feed *find_shared(const struct upstreams *upstreams,
                                     const struct credentials_miner *miner,
                                     const struct credentials *login, bool is_rolling)
{
    struct pool_feed *emptiest = NULL;
    size_t count = 0; // of the address
    for (size_t i = 0; i < FEEDS_MAX; i++) {
        struct pool_feed *feed = upstreams->feeds[i];
        if (feed == NULL || feed->miner.address[0] == '\0' ||
            strcmp(feed->miner.options, miner->options) != 0 ||
            (feed->version_mask != 0) != is_rolling)
            continue;
        bool has_room = feed->miners < room_of(upstreams, feed);
        bool is_same_address = strcmp(feed->miner.address, miner->address) == 0;
        bool is_same_login = strcmp(feed->login.user, login->user) == 0 &&
                             strcmp(feed->login.password, login->password) == 0;
        if (has_room && is_same_login && (is_same_address || !upstreams->has_own_pool))
            return feed;
        if (!is_same_address)
            continue;
        count++;
        if (has_room && (emptiest == NULL || feed->miners < emptiest->miners))
            emptiest = feed;
    }
    return count >= FEEDS_PER_ADDRESS ? emptiest : NULL;
}

// Stores the feed in a free slot. False if there is none.
static bool add_feed(struct upstreams *upstreams, struct pool_feed *feed)
{
    for (size_t i = 0; i < FEEDS_MAX; i++) {
        if (upstreams->feeds[i] != NULL)
            continue;
        upstreams->serial++;
        feed->id = upstreams->serial * FEEDS_MAX + i;
        upstreams->feeds[i] = feed;
        upstreams->feeds_count++;
        return true;
    }
    return false;
}

uint64_t upstreams_open(struct upstreams *upstreams, const struct upstreams_miner *miner)
{
    struct credentials_miner values;
    struct credentials login;
    if (upstreams->pools_count == 0)
        return 0;
    credentials_read_miner(&values, miner, upstreams->options.aux_chain);
    credentials_write(&upstreams->patterns, &values, &login);
    struct pool_feed *feed = find_shared(upstreams, &values, &login, miner->version_mask != 0);
    if (feed != NULL) {
        feed->miners++;
        feed->version_mask |= miner->version_mask;
        feed->is_mixed = feed->is_mixed || strcmp(feed->miner.address, values.address) != 0;
        return feed->id;
    }
    feed = memory_new(1, sizeof(*feed));
    if (!add_feed(upstreams, feed)) {
        free(feed);
        return 0;
    }
    feed->miners = 1;
    feed->payout = *miner->payout;
    feed->idle_since = net_loop_now(upstreams->options.loop).mono;
    feed->miner = values;
    feed->login = login;
    feed->version_mask = miner->version_mask;
    connections_wake(upstreams);
    return feed->id;
}

static void free_feed(struct upstreams *upstreams, struct pool_feed *feed)
{
    connections_close(feed);
    upstreams->feeds[feed->id % FEEDS_MAX] = NULL;
    upstreams->feeds_count--;
    free(feed);
}

void upstreams_close(struct upstreams *upstreams, uint64_t id)
{
    struct pool_feed *feed = find_feed(upstreams, id);
    if (feed == NULL || --feed->miners > 0)
        return;
    free_feed(upstreams, feed);
    connections_wake(upstreams);
}

const struct upstream_job *upstreams_job(const struct upstreams *upstreams, uint64_t id)
{
    const struct pool_feed *feed = find_feed(upstreams, id);
    return feed == NULL || feed->current == NULL ? NULL : pool_client_job(feed->current->client);
}

bool upstreams_submit(struct upstreams *upstreams, uint64_t id, const struct upstream_share *share)
{
    const struct pool_feed *feed = find_feed(upstreams, id);
    if (feed == NULL || feed->current == NULL || !pool_client_submit(feed->current->client, share))
        return false;
    upstreams->pools[feed->current->pool].sent++;
    return true;
}

void upstreams_report_rolled(struct upstreams *upstreams, uint64_t id, uint32_t bits)
{
    struct pool_feed *feed = find_feed(upstreams, id);
    if (feed == NULL)
        return;
    feed->rolled |= bits;
    connections_wake(upstreams);
    struct pool_connection *connection = feed->current;
    if (connection == NULL || (bits & ~connection->version_mask) == 0)
        return; // a share of an earlier job
    struct pool_state *pool = &upstreams->pools[connection->pool];
    rolling_warn(connection);
    pool->answers[UPSTREAM_OTHER]++;
    pool_client_count_rejected(connection->client, pool->warning);
}

// The chosen pool, unless all miners need another one.
static size_t pool_in_use(const struct upstreams *upstreams)
{
    size_t chosen = upstreams->choice.current;
    for (size_t i = 0; i < upstreams->pools_count; i++) {
        if (upstreams->pools[chosen].connections == 0 && upstreams->pools[i].connections > 0)
            return i;
    }
    return chosen;
}

void upstreams_view(const struct upstreams *upstreams, struct upstreams_view *view)
{
    *view = (struct upstreams_view){.state = upstreams->state,
                                    .since = upstreams->since,
                                    .feeds = upstreams->feeds_count,
                                    .pools_count = upstreams->pools_count};
    for (size_t i = 0; i < upstreams->pools_count; i++) {
        const struct pool_state *pool = &upstreams->pools[i];
        view->pools[i] = (struct upstreams_pool){.url = pool->text,
                                                 .is_current = i == pool_in_use(upstreams),
                                                 .error = pool->error,
                                                 .warning = pool->warning,
                                                 .connections = pool->connections,
                                                 .sent = pool->sent,
                                                 .latency_ms = pool->latency_ms,
                                                 .used_ms = connections_used_ms(upstreams, pool)};
        memcpy(view->pools[i].answers, pool->answers, sizeof(pool->answers));
    }
}

bool upstreams_feed_view(const struct upstreams *upstreams, uint64_t id,
                         struct upstreams_feed_view *view)
{
    const struct pool_feed *feed = find_feed(upstreams, id);
    if (feed == NULL)
        return false;
    const struct upstream_job *job = upstreams_job(upstreams, id);
    *view = (struct upstreams_feed_view){
        .url = feed->current == NULL ? "" : upstreams->pools[feed->current->pool].text,
        .user = feed->login.user,
        .difficulty = job == NULL ? 0 : job->difficulty,
        .is_paid_directly = feed->is_paid_directly};
    return true;
}

struct upstreams *upstreams_new(const struct upstreams_options *options)
{
    struct upstreams *upstreams = memory_new(1, sizeof(*upstreams));
    upstreams->options = *options;
    upstreams->since = net_loop_now(options->loop).wall;
    upstreams->timer = net_timer_new(options->loop, connections_tick, upstreams);
    read_config(upstreams);
    return upstreams;
}

void upstreams_free(struct upstreams *upstreams)
{
    if (upstreams == NULL)
        return;
    connections_close_tests(upstreams);
    for (size_t i = 0; i < FEEDS_MAX; i++) {
        if (upstreams->feeds[i] != NULL)
            free_feed(upstreams, upstreams->feeds[i]);
    }
    net_timer_free(upstreams->timer);
    free(upstreams);
}
