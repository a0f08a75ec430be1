#include "node/mining/upstream/upstreams.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/coin/address.h"
#include "node/mining/upstream/upstreams_state.h"

#define FEEDS_PER_ADDRESS 8   // pools disconnect many small connections from one address
#define ROOM_UNKNOWN      128 // miners of a feed without a job

static struct pool_feed *find_feed(const struct upstreams *upstreams, uint64_t id)
{
    struct pool_feed *feed = upstreams->feeds[id % FEEDS_MAX];
    return feed != NULL && feed->id == id ? feed : NULL;
}

// Appends a value in place of its name. Without a value, a separator before it is removed, too:
// "{address}.{worker}" becomes "bc1q...".
static void write_value(struct buffer *out, const char *value)
{
    if (value[0] == '\0' && out->size > 0 && strchr("._-+/", out->data[out->size - 1]) != NULL)
        out->size--;
    write_text(out, value);
}

// The user name at the pool; cut if it is too long.
static void write_user(const char *pattern, const char *address, const char *worker,
                       char user[USER_SIZE])
{
    struct buffer out;
    buffer_init_fixed(&out, user, USER_SIZE - 1);
    while (*pattern != '\0' && !out.failed) {
        if (strncmp(pattern, UPSTREAM_USER_ADDRESS, sizeof(UPSTREAM_USER_ADDRESS) - 1) == 0) {
            write_value(&out, address);
            pattern += sizeof(UPSTREAM_USER_ADDRESS) - 1;
        } else if (strncmp(pattern, UPSTREAM_USER_WORKER, sizeof(UPSTREAM_USER_WORKER) - 1) == 0) {
            write_value(&out, worker);
            pattern += sizeof(UPSTREAM_USER_WORKER) - 1;
        } else {
            write_u8(&out, (uint8_t)*pattern++);
        }
    }
    user[out.size] = '\0';
}

// Nodes of the same pool pay the miner as this one does: they need its part of solo mining, and
// with merged mining its other address.
static void write_password(const struct upstreams *upstreams, const struct upstreams_miner *miner,
                           char password[ADDRESS_SIZE])
{
    const struct aux_chain *chain = upstreams->options.aux_chain;
    char address[ADDRESS_SIZE_MAX + 1];
    bool has_address = chain != NULL && miner->aux_payout != NULL &&
                       address_encode(&chain->params, miner->aux_payout, address);
    struct buffer out;
    buffer_init_fixed(&out, password, ADDRESS_SIZE - 1);
    if (chain == NULL)
        write_text(&out, "x");
    else
        write_format(&out, "%s=%s", chain->password_key, has_address ? address : "none");
    if (miner->solo_percent > 0)
        write_format(&out, ",solo=%u", miner->solo_percent);
    password[out.size] = '\0';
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
    snprintf(upstreams->user, sizeof(upstreams->user), "%s", config->upstream_user);
    if (upstreams->pools_count > 0)
        choice_init(&upstreams->choice, upstreams->pools_count,
                    net_loop_now(upstreams->options.loop));
}

void upstreams_configure(struct upstreams *upstreams, const struct config *config)
{
    struct mono_time now = net_loop_now(upstreams->options.loop).mono;
    upstreams->options.config = config;
    bool is_same = config->upstream_url.count == upstreams->pools_count &&
                   strcmp(config->upstream_user, upstreams->user) == 0;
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
    for (size_t i = 0; i < FEEDS_MAX; i++) {
        struct pool_feed *feed = upstreams->feeds[i];
        if (feed == NULL)
            continue;
        // A new name could pay one miner for the work of all. They lose this feed, and no other
        // miner gets it.
        if (feed->is_mixed)
            feed->address[0] = feed->worker[0] = '\0';
        write_user(upstreams->user, feed->address, feed->worker, feed->user);
        feed->refusing = feed->is_mixed ? UINT32_MAX : 0;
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
static struct pool_feed *find_shared(const struct upstreams *upstreams, const char *address,
                                     const char *user, const char *password)
{
    struct pool_feed *emptiest = NULL;
    size_t count = 0; // of the address
    for (size_t i = 0; i < FEEDS_MAX; i++) {
        struct pool_feed *feed = upstreams->feeds[i];
        if (feed == NULL || feed->address[0] == '\0' || strcmp(feed->password, password) != 0)
            continue;
        bool has_room = feed->miners < room_of(upstreams, feed);
        bool is_same_address = strcmp(feed->address, address) == 0;
        if (has_room && strcmp(feed->user, user) == 0 &&
            (is_same_address || !upstreams->has_own_pool))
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
    char user[USER_SIZE], password[ADDRESS_SIZE];
    if (upstreams->pools_count == 0)
        return 0;
    write_user(upstreams->user, miner->address, miner->worker, user);
    write_password(upstreams, miner, password);
    struct pool_feed *feed = find_shared(upstreams, miner->address, user, password);
    if (feed != NULL) {
        feed->miners++;
        feed->is_mixed = feed->is_mixed || strcmp(feed->address, miner->address) != 0;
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
    snprintf(feed->address, sizeof(feed->address), "%s", miner->address);
    snprintf(feed->worker, sizeof(feed->worker), "%s", miner->worker);
    memcpy(feed->user, user, sizeof(user));
    write_user(UPSTREAM_USER_ADDRESS "." UPSTREAM_USER_WORKER, miner->address, miner->worker,
               feed->own_user);
    memcpy(feed->password, password, sizeof(password));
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

void upstreams_view(const struct upstreams *upstreams, struct upstreams_view *view)
{
    *view = (struct upstreams_view){.state = upstreams->state,
                                    .since = upstreams->since,
                                    .feeds = upstreams->feeds_count,
                                    .pools_count = upstreams->pools_count};
    for (size_t i = 0; i < upstreams->pools_count; i++) {
        const struct pool_state *pool = &upstreams->pools[i];
        view->pools[i] = (struct upstreams_pool){.url = pool->text,
                                                 .is_current = i == upstreams->choice.current,
                                                 .error = pool->error,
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
        .user = feed->user,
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
