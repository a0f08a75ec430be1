#include "node/mining/upstream/feeds.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/log.h"
#include "node/base/map.h"
#include "node/base/memory.h"
#include "node/config/pool_url.h"
#include "node/mining/upstream/fallback.h"
#include "node/mining/upstream/foreign_work.h"

#define IDLE_MAX_MS 60000 // without work from any pool; miners then fail over

// What miners with one connection to a pool have in common.
struct feed_connection {
    uint64_t id; // of the upstream feed
    struct stratum_feed *feed;
    size_t miners;
    bool has_work;
    struct mono_time idle_since;
};

struct feed_miner {
    uint64_t session;
    struct feed_connection *link;
};

struct feeds {
    struct feeds_options options;
    struct upstreams *upstreams;
    struct fallback fallback;
    struct net_timer *timer;
    struct map *links;    // by id
    struct map *members;  // by session
    size_t links_working; // have work
    const char *reason;   // why there is no own work; NULL if there is, or if the node is drained
    bool has_given_up;    // no pool works either, and miners were disconnected
    uint64_t probe;       // the link that then stays open, to find out when a pool works; 0: none
    bool is_moving;       // more miners have to change
    uint64_t rejected;    // shares, since the last log line
    struct mono_time log_again_at;
    char warned[CONFIG_TEXT_SIZE]; // URL of the pool in the last warning about its payments
};

static struct now now_of(const struct feeds *feeds)
{
    return net_loop_now(feeds->options.loop);
}

static struct feed_connection *find_link(const struct feeds *feeds, uint64_t id)
{
    return map_find_number(feeds->links, id);
}

static struct feed_miner *find_member(const struct feeds *feeds, uint64_t session)
{
    return map_find_number(feeds->members, session);
}

static void wake(struct feeds *feeds)
{
    net_timer_start(feeds->timer, now_of(feeds).mono);
}

static void set_working(struct feeds *feeds, struct feed_connection *link, bool has_work)
{
    if (link->has_work == has_work)
        return;
    link->has_work = has_work;
    feeds->links_working += has_work ? 1 : 0;
    feeds->links_working -= has_work ? 0 : 1;
    link->idle_since = now_of(feeds).mono;
    wake(feeds);
}

// Pools that pay later, or pay an account, need more trust.
static void warn_of_payment(struct feeds *feeds, uint64_t id)
{
    struct upstreams_feed_view view;
    struct pool_url pool;
    const char *wrong, *user = feeds->options.config->upstream_user;
    if (strstr(user, UPSTREAM_ADDRESS) == NULL ||
        !upstreams_feed_view(feeds->upstreams, id, &view) || view.is_paid_directly ||
        strcmp(view.url, feeds->warned) == 0 ||
        (pool_url_parse(view.url, &pool, &wrong) && pool.is_own_pool))
        return;
    snprintf(feeds->warned, sizeof(feeds->warned), "%s", view.url);
    log_event(feeds->options.env->log, LOG_WARN, "upstream",
              "blocks of the fall-back pool do not pay the miner's address directly",
              LOG_TEXT("pool", view.url), LOG_TEXT("user", view.user),
              LOG_TEXT("what_to_do", "check that this pool pays the addresses of its users later"));
}

static void on_job(void *context, uint64_t id, const struct upstream_job *job)
{
    struct feeds *feeds = context;
    struct feed_connection *link = find_link(feeds, id);
    if (link == NULL)
        return;
    if (job->extranonce2_size < FOREIGN_ROOM_MIN) {
        log_plain(feeds->options.env->log, LOG_WARN, "upstream",
                  "fall-back pool not usable: it leaves less than two bytes for the extranonce");
        return;
    }
    if (!link->has_work)
        warn_of_payment(feeds, id);
    set_working(feeds, link, true);
    if (feeds->has_given_up && feeds->reason != NULL)
        stratum_hold(feeds->options.stratum, feeds->reason, now_of(feeds));
    feeds->has_given_up = false;
    const struct foreign_source source = {link->feed, link->id, feeds->options.pow};
    foreign_work_set(feeds->options.stratum, &source, job, now_of(feeds));
}

static void on_lost(void *context, uint64_t id, const char *reason)
{
    struct feeds *feeds = context;
    struct feed_connection *link = find_link(feeds, id);
    (void)reason; // is in the log
    if (link == NULL)
        return;
    stratum_feed_stop(feeds->options.stratum, link->feed, now_of(feeds));
    set_working(feeds, link, false);
}

static void on_answered(void *context, uint64_t token, enum upstream_verdict verdict,
                        const char *reason)
{
    struct feeds *feeds = context;
    struct mono_time now = now_of(feeds).mono;
    (void)token;
    feeds->rejected += verdict != UPSTREAM_ACCEPTED ? 1 : 0;
    if (verdict == UPSTREAM_ACCEPTED || now.ms < feeds->log_again_at.ms)
        return;
    feeds->log_again_at = mono_after(now, 60000);
    log_event(feeds->options.env->log, LOG_WARN, "upstream", "fall-back pool rejects shares",
              LOG_U64("shares", feeds->rejected), LOG_TEXT("reason", reason));
    feeds->rejected = 0;
}

static struct feed_connection *open_link(struct feeds *feeds, uint64_t id)
{
    struct feed_connection *link = memory_new(1, sizeof(*link));
    *link = (struct feed_connection){
        .id = id, .feed = foreign_work_open(feeds->upstreams), .idle_since = now_of(feeds).mono};
    map_set_number(feeds->links, id, link);
    const struct upstream_job *job = upstreams_job(feeds->upstreams, id);
    if (job != NULL)
        on_job(feeds, id, job);
    return link;
}

// Its last miner has left.
static void close_link(struct feeds *feeds, struct feed_connection *link)
{
    set_working(feeds, link, false);
    map_remove_number(feeds->links, link->id);
    stratum_feed_close(feeds->options.stratum, link->feed, now_of(feeds));
    free(link);
}

static void leave(struct feeds *feeds, struct feed_miner *member)
{
    struct feed_connection *link = member->link;
    map_remove_number(feeds->members, member->session);
    free(member);
    link->miners--;
    if (feeds->has_given_up && feeds->probe == 0) {
        feeds->probe = link->id;
        return;
    }
    upstreams_close(feeds->upstreams, link->id);
    if (link->miners == 0 && link->id != feeds->probe)
        close_link(feeds, link);
}

static void join(struct feeds *feeds, uint64_t session, uint64_t id)
{
    struct feed_connection *link = find_link(feeds, id);
    struct feed_miner *member = memory_new(1, sizeof(*member));
    if (link == NULL)
        link = open_link(feeds, id);
    *member = (struct feed_miner){session, link};
    link->miners++;
    map_set_number(feeds->members, session, member);
    stratum_feed_assign(feeds->options.stratum, session, link->feed, now_of(feeds));
}

struct change {
    uint64_t session;
    uint64_t link; // 0: none
};

// Miners that change in one step. The engine must not be called while it lists them.
struct group {
    struct feeds *feeds;
    size_t miners; // all that could change
    size_t count, most;
    struct change *items;
};

static void find_stranded(void *context, const struct stratum_session_view *view)
{
    struct group *group = context;
    if (!view->is_authorized || find_member(group->feeds, view->session) != NULL)
        return;
    group->miners++;
    if (group->count == group->most)
        return;
    if (strncmp(view->user_agent, UPSTREAMS_AGENT, sizeof(UPSTREAMS_AGENT) - 1) == 0) {
        group->items[group->count++].session = view->session; // without a link
        return;
    }
    char address[LIMIT_USER_NAME + 1];
    size_t size = strlen(view->user) - strlen(view->worker);
    size -= size > 0 && view->worker[0] != '\0' ? 1 : 0; // the dot
    snprintf(address, sizeof(address), "%.*s", (int)size, view->user);
    const struct upstreams_miner miner = {.address = address,
                                          .worker = view->worker,
                                          .payout = view->payout,
                                          .options = view->options,
                                          .version_mask = view->version_mask};
    group->items[group->count].session = view->session;
    group->items[group->count++].link = upstreams_open(group->feeds->upstreams, &miner);
}

static size_t group_size(const struct feeds *feeds)
{
    struct stratum_totals totals;
    stratum_totals(feeds->options.stratum, now_of(feeds), &totals);
    return fallback_group(totals.sessions);
}

// Gives a group of miners the work of a pool. Returns true if there are more.
static bool send_group_away(struct feeds *feeds)
{
    struct group group = {.feeds = feeds, .most = group_size(feeds)};
    group.items = memory_new(group.most, sizeof(*group.items));
    stratum_each_session(feeds->options.stratum, now_of(feeds), find_stranded, &group);
    for (size_t i = 0; i < group.count; i++) {
        if (group.items[i].link != 0)
            join(feeds, group.items[i].session, group.items[i].link);
        else // another node, which has to find one with own work; or more miners than pools take
            stratum_disconnect(feeds->options.stratum, group.items[i].session, now_of(feeds));
    }
    free(group.items);
    return group.miners > group.count;
}

// Miners that are to return, or that wait in vain for work of their pool.
static void find_members(struct group *group, bool (*is_meant)(const struct feeds *feeds,
                                                               const struct feed_connection *link))
{
    size_t cursor = 0;
    struct hash256 key;
    void *value;
    while (group->count < group->most && map_next(group->feeds->members, &cursor, &key, &value)) {
        const struct feed_miner *member = value;
        if (is_meant(group->feeds, member->link))
            group->items[group->count++].session = member->session;
    }
}

// Without work from its pool, a miner does not wait for the others.
static bool may_return(const struct feeds *feeds, const struct feed_connection *link)
{
    return feeds->fallback.has_work && (!feeds->fallback.is_away || !link->has_work);
}

static bool is_idle(const struct feeds *feeds, const struct feed_connection *link)
{
    return !feeds->fallback.has_work && !link->has_work &&
           now_of(feeds).mono.ms - link->idle_since.ms >= IDLE_MAX_MS;
}

static bool take_group_back(struct feeds *feeds)
{
    struct group group = {.feeds = feeds, .most = group_size(feeds)};
    group.items = memory_new(group.most, sizeof(*group.items));
    find_members(&group, may_return);
    for (size_t i = 0; i < group.count; i++) {
        stratum_feed_assign(feeds->options.stratum, group.items[i].session, NULL, now_of(feeds));
        feeds_miner_gone(feeds, group.items[i].session);
    }
    free(group.items);
    return group.count == group.most;
}

// Disconnects miners without work, so that they fail over. The pool may refuse their user name; if
// no pool works, the node accepts no miners until one does.
static void give_up_idle(struct feeds *feeds)
{
    struct group group = {.feeds = feeds, .most = group_size(feeds)};
    group.items = memory_new(group.most, sizeof(*group.items));
    find_members(&group, is_idle);
    if (group.count > 0 && feeds->links_working == 0) {
        feeds->has_given_up = true;
        stratum_pause(feeds->options.stratum, feeds->reason, now_of(feeds));
    }
    for (size_t i = 0; i < group.count; i++)
        stratum_disconnect(feeds->options.stratum, group.items[i].session, now_of(feeds));
    free(group.items);
}

static void on_timer(void *context, struct now now)
{
    struct feeds *feeds = context;
    struct log *log = feeds->options.env->log;
    bool was_away = feeds->fallback.is_away;
    if (!upstreams_is_configured(feeds->upstreams) && map_count(feeds->members) == 0)
        return;
    fallback_decide(&feeds->fallback, feeds->links_working > 0, now.mono);
    if (feeds->fallback.is_away && !was_away)
        log_event(log, LOG_WARN, "upstream", "no own work, moving miners to a fall-back pool",
                  LOG_TEXT("reason", feeds->reason));
    else if (was_away && !feeds->fallback.is_away)
        log_plain(log, LOG_INFO, "upstream",
                  "own work available, miners return from the fall-back pool");
    struct feed_connection *probe = find_link(feeds, feeds->probe);
    if (!feeds->has_given_up && probe != NULL) {
        upstreams_close(feeds->upstreams, feeds->probe);
        feeds->probe = 0;
        if (probe->miners == 0)
            close_link(feeds, probe);
    }
    if (feeds->fallback.has_work) {
        feeds->is_moving = take_group_back(feeds);
    } else if (feeds->fallback.is_away && !feeds->has_given_up) {
        feeds->is_moving = send_group_away(feeds);
        give_up_idle(feeds);
    }
    struct mono_time next = fallback_deadline(&feeds->fallback);
    if (feeds->is_moving)
        next = mono_min(next, mono_after(now.mono, FALLBACK_GROUP_MS));
    if (feeds->fallback.is_away && feeds->links_working < map_count(feeds->links))
        next = mono_min(next, mono_after(now.mono, 1000));
    net_timer_start(feeds->timer, next);
}

void feeds_work_stopped(struct feeds *feeds, const char *reason)
{
    struct now now = now_of(feeds);
    bool is_new = feeds->reason == NULL;
    feeds->reason = reason;
    fallback_set_work(&feeds->fallback, false, now.mono);
    if (feeds->has_given_up || !upstreams_is_configured(feeds->upstreams))
        stratum_pause(feeds->options.stratum, reason, now);
    else
        stratum_hold(feeds->options.stratum, reason, now);
    if (is_new)
        wake(feeds);
}

void feeds_count_lost_time(struct feeds *feeds, int64_t ms)
{
    if (feeds->fallback.has_work)
        return;
    feeds->fallback.since.ms -= ms;
    wake(feeds);
}

void feeds_expect_none(struct feeds *feeds)
{
    if (feeds->fallback.is_away)
        return;
    fallback_expect_none(&feeds->fallback, now_of(feeds).mono);
    wake(feeds);
}

void feeds_work_served(struct feeds *feeds)
{
    if (feeds->fallback.has_work)
        return;
    feeds->reason = NULL;
    feeds->has_given_up = false;
    fallback_set_work(&feeds->fallback, true, now_of(feeds).mono);
    wake(feeds);
}

void feeds_drained(struct feeds *feeds)
{
    feeds->reason = NULL;
    feeds->has_given_up = false;
    feeds->fallback.has_work = true; // nothing to wait for
    feeds->fallback.is_away = false;
}

void feeds_miner_connected(struct feeds *feeds)
{
    if (feeds->fallback.is_away && !feeds->fallback.has_work)
        wake(feeds);
}

void feeds_miner_gone(struct feeds *feeds, uint64_t session)
{
    struct feed_miner *member = find_member(feeds, session);
    if (member != NULL)
        leave(feeds, member);
}

static void set_times(struct feeds *feeds, const struct config *config)
{
    feeds->fallback.after_ms = INT64_C(1000) * config->upstream_after_s;
    feeds->fallback.back_ms = INT64_C(1000) * config->upstream_back_s;
}

struct feeds *feeds_new(const struct feeds_options *options)
{
    struct feeds *feeds = memory_new(1, sizeof(*feeds));
    const struct upstreams_options upstreams = {
        .loop = options->loop,
        .env = options->env,
        .config = options->config,
        .aux_chain = options->aux_chain,
        .find_node = options->find_node,
        .find_context = options->find_context,
        .events = {.context = feeds, .job = on_job, .lost = on_lost, .answered = on_answered}};
    feeds->options = *options;
    feeds->links = map_new(options->env);
    feeds->members = map_new(options->env);
    feeds->upstreams = upstreams_new(&upstreams);
    feeds->timer = net_timer_new(options->loop, on_timer, feeds);
    fallback_init(&feeds->fallback, now_of(feeds).mono);
    set_times(feeds, options->config);
    feeds_work_stopped(feeds, "starting: no work yet");
    return feeds;
}

void feeds_start(struct feeds *feeds)
{
    feeds->fallback.since = now_of(feeds).mono;
}

void feeds_close(struct feeds *feeds)
{
    size_t cursor = 0;
    struct hash256 key;
    void *value;
    if (feeds == NULL)
        return;
    stratum_hold(feeds->options.stratum, "stopping", now_of(feeds)); // miners get no further job
    while (map_next(feeds->members, &cursor, &key, &value)) {
        map_remove(feeds->members, &key);
        free(value);
    }
    for (cursor = 0; map_next(feeds->links, &cursor, &key, &value);)
        close_link(feeds, value);
    upstreams_free(feeds->upstreams);
    feeds->upstreams = NULL;
    net_timer_free(feeds->timer);
    feeds->timer = NULL;
}

void feeds_free(struct feeds *feeds)
{
    if (feeds == NULL)
        return;
    map_free(feeds->links);
    map_free(feeds->members);
    free(feeds);
}

void feeds_configure(struct feeds *feeds, const struct config *config)
{
    feeds->options.config = config;
    set_times(feeds, config);
    upstreams_configure(feeds->upstreams, config);
    if (feeds->reason != NULL)
        feeds_work_stopped(feeds, feeds->reason);
    wake(feeds);
}

bool feeds_find(const struct feeds *feeds, uint64_t session, struct upstreams_feed_view *view)
{
    const struct feed_miner *member = find_member(feeds, session);
    return member != NULL && member->link->has_work &&
           upstreams_feed_view(feeds->upstreams, member->link->id, view);
}

const struct upstreams *feeds_upstreams(const struct feeds *feeds)
{
    return feeds->upstreams;
}

void feeds_view(const struct feeds *feeds, struct feeds_view *view)
{
    const struct fallback *fallback = &feeds->fallback;
    struct mono_time back = fallback->has_work ? fallback_deadline(fallback) : MONO_NEVER;
    bool is_configured = upstreams_is_configured(feeds->upstreams);
    struct upstreams_view pools;
    upstreams_view(feeds->upstreams, &pools);
    *view = (struct feeds_view){.is_configured = is_configured,
                                .is_away = fallback->is_away,
                                .reason = feeds->reason,
                                .pool = "",
                                .miners = map_count(feeds->members),
                                .back_ms =
                                    back.ms == MONO_NEVER.ms ? -1 : back.ms - now_of(feeds).mono.ms,
                                .is_waiting = is_configured && feeds->reason != NULL &&
                                              feeds->links_working == 0 && !feeds->has_given_up};
    for (size_t i = 0; i < pools.pools_count && feeds->links_working > 0; i++) {
        if (pools.pools[i].is_current)
            view->pool = pools.pools[i].url;
    }
}
