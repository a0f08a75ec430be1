#include "node/mining/upstream/upstreams.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/mining/upstream/upstreams_state.h"

#define LOGINS_PER_ADDRESS 8     // pools disconnect many small connections from one address
#define IDLE_MAX_MS        60000 // without work from any pool

static void read_config(struct upstreams *upstreams)
{
    const struct config *config = upstreams->options.config;
    memset(upstreams->pools, 0, sizeof(upstreams->pools));
    upstreams->pools_count = 0;
    upstreams->has_own_pool = false;
    for (size_t i = 0; i < config->upstream_url.count; i++) {
        struct pool_state *pool = &upstreams->pools[upstreams->pools_count];
        struct error wrong;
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
        choice_init(&upstreams->choice, upstreams->pools_count, upstreams_now(upstreams));
}

bool upstreams_configure(struct upstreams *upstreams, const struct config *config)
{
    upstreams->options.config = config;
    bool is_same = config->upstream_url.count == upstreams->pools_count &&
                   strcmp(config->upstream_user, upstreams->patterns.user) == 0 &&
                   strcmp(config->upstream_password, upstreams->patterns.password) == 0;
    for (size_t i = 0; i < upstreams->pools_count && is_same; i++)
        is_same = strcmp(config->upstream_url.items[i], upstreams->pools[i].text) == 0;
    if (is_same)
        return false;
    connections_clear(upstreams); // miners that shared a login may now need different ones
    read_config(upstreams);
    return true;
}

bool upstreams_is_configured(const struct upstreams *upstreams)
{
    return upstreams->pools_count > 0;
}

static size_t miners_of(const struct upstreams *upstreams, const struct pool_login *login)
{
    return stratum_feed_view(login_feed(login), upstreams_now(upstreams)).miners;
}

// A miner that needs a login, and the one that it would have alone.
struct applicant {
    uint64_t session;
    bool is_node;
    struct pool_login login;
};

// True if the same pools suit both, and pay both in the same way.
static bool is_alike(const struct pool_login *a, const struct pool_login *b)
{
    return strcmp(a->miner.options, b->miner.options) == 0 && a->room_min == b->room_min &&
           (a->version_mask != 0) == (b->version_mask != 0);
}

// A login that the miner can share: one with its credentials, or one of its address if that has
// many. NULL if it needs one of its own.
static struct pool_login *find_shared(const struct upstreams *upstreams,
                                      const struct applicant *applicant)
{
    const struct pool_login *wanted = &applicant->login;
    struct pool_login *emptiest = NULL;
    size_t count = 0; // of the address
    for (size_t i = 0; i < upstreams->logins_count; i++) {
        struct pool_login *login = upstreams->logins[i];
        bool is_same_address = strcmp(login->miner.address, wanted->miner.address) == 0;
        bool is_same = strcmp(login->credentials.user, wanted->credentials.user) == 0 &&
                       strcmp(login->credentials.password, wanted->credentials.password) == 0 &&
                       (is_same_address || !upstreams->has_own_pool);
        if (!(is_same || is_same_address) || !is_alike(login, wanted) ||
            !stratum_feed_has_space(upstreams->options.stratum, login_feed(login),
                                    applicant->session))
            continue;
        if (is_same)
            return login;
        count++;
        if (emptiest == NULL || miners_of(upstreams, login) < miners_of(upstreams, emptiest))
            emptiest = login;
    }
    return count >= LOGINS_PER_ADDRESS ? emptiest : NULL;
}

// NULL at the limit.
static struct pool_login *add_login(struct upstreams *upstreams, const struct pool_login *wanted)
{
    if (upstreams->logins_count == LOGINS_MAX)
        return NULL;
    struct pool_login *login = memory_copy(wanted, sizeof(*wanted));
    login->waiting = pool_feed_open_waiting(upstreams);
    login->idle_since = upstreams_now(upstreams).mono;
    upstreams->logins[upstreams->logins_count++] = login;
    return login;
}

static void place(struct upstreams *upstreams, const struct applicant *applicant)
{
    struct stratum *stratum = upstreams->options.stratum;
    struct pool_login *login = NULL;
    if (!applicant->is_node)
        login = find_shared(upstreams, applicant);
    if (!applicant->is_node && login == NULL)
        login = add_login(upstreams, &applicant->login);
    if (login == NULL) { // it has to find work elsewhere
        stratum_disconnect(stratum, applicant->session, upstreams_now(upstreams));
        return;
    }
    if (miners_of(upstreams, login) == 0)
        login->idle_since = upstreams_now(upstreams).mono;
    login->version_mask |= applicant->login.version_mask;
    stratum_feed_assign(stratum, applicant->session, login_feed(login), upstreams_now(upstreams));
    connections_wake(upstreams);
}

// Collected first, because the engine must not be called while it lists its miners.
struct applicants {
    const struct upstreams *upstreams;
    struct applicant *items;
    size_t count, capacity, most;
    bool has_more;
};

static void collect(void *context, const struct stratum_session_view *view)
{
    struct applicants *all = context;
    if (!view->is_authorized || view->feed != NULL)
        return;
    all->has_more = all->count == all->most;
    if (all->has_more)
        return;
    all->items = memory_grow(all->items, all->count, &all->capacity, sizeof(*all->items));
    struct applicant *applicant = &all->items[all->count++];
    *applicant = (struct applicant){
        .session = view->session,
        .is_node = strncmp(view->user_agent, UPSTREAMS_AGENT, strlen(UPSTREAMS_AGENT)) == 0,
        .login = {.payout = *view->payout,
                  .room_min = view->extranonce_min,
                  .version_mask = view->version_mask}};
    struct pool_login *login = &applicant->login;
    credentials_read_miner(&login->miner, view, all->upstreams->options.aux_chain);
    credentials_write(&all->upstreams->patterns, &login->miner, &login->credentials);
}

bool upstreams_take_miners(struct upstreams *upstreams, size_t most)
{
    struct applicants all = {.upstreams = upstreams, .most = most};
    stratum_each_session(upstreams->options.stratum, upstreams_now(upstreams), collect, &all);
    for (size_t i = 0; i < all.count; i++)
        place(upstreams, &all.items[i]);
    free(all.items);
    return all.has_more;
}

static bool is_served(const struct upstreams *upstreams, const struct pool_login *login)
{
    return login->current != NULL || !mono_is_due(login->served_until, upstreams_now(upstreams));
}

size_t upstreams_return_miners(struct upstreams *upstreams, size_t most, bool only_unserved)
{
    size_t count = 0;
    for (size_t i = 0; i < upstreams->logins_count; i++) {
        const struct pool_login *login = upstreams->logins[i];
        if (!only_unserved || !is_served(upstreams, login))
            count += stratum_feed_move(upstreams->options.stratum, login_feed(login), NULL,
                                       most - count, upstreams_now(upstreams));
    }
    return count;
}

static bool is_idle(const struct upstreams *upstreams, const struct pool_login *login)
{
    return login->current == NULL && miners_of(upstreams, login) > 0 &&
           mono_is_due(mono_after(login->idle_since, IDLE_MAX_MS), upstreams_now(upstreams));
}

bool upstreams_has_idle_miners(const struct upstreams *upstreams)
{
    for (size_t i = 0; i < upstreams->logins_count; i++) {
        if (is_idle(upstreams, upstreams->logins[i]))
            return true;
    }
    return false;
}

void upstreams_disconnect_idle(struct upstreams *upstreams)
{
    for (size_t i = 0; i < upstreams->logins_count; i++) {
        const struct pool_login *login = upstreams->logins[i];
        if (is_idle(upstreams, login))
            stratum_feed_disconnect(upstreams->options.stratum, login->waiting,
                                    upstreams_now(upstreams));
    }
}

void upstreams_set_probing(struct upstreams *upstreams, bool is_probing)
{
    if (upstreams->is_probing != is_probing)
        connections_wake(upstreams);
    upstreams->is_probing = is_probing;
    if (is_probing && upstreams->logins_count > 0) // it asks on behalf of all miners
        upstreams->logins[0]->room_min = STRATUM_EXTRANONCE_MIN;
}

void upstreams_continue(struct upstreams *upstreams, const struct upstreams_shares *shares)
{
    upstreams->shares.sent += shares->sent;
    upstreams->shares.lost += shares->lost + shares->unanswered;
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

static const char *warning_of(const struct pool_state *pool, struct now now)
{
    if (pool->warning[0] != '\0')
        return pool->warning;
    if (!mono_is_due(pool->suspicion_until, now))
        return pool->suspicion;
    return pool->refuses_options
               ? "pool refuses options, so miners work there without second address and team"
               : "";
}

void upstreams_view(const struct upstreams *upstreams, struct upstreams_view *view)
{
    struct now now = upstreams_now(upstreams);
    *view =
        (struct upstreams_view){.shares = upstreams->shares, .pools_count = upstreams->pools_count};
    for (size_t i = 0; i < upstreams->logins_count; i++) {
        const struct pool_login *login = upstreams->logins[i];
        view->miners += miners_of(upstreams, login);
        view->is_serving = view->is_serving || is_served(upstreams, login);
        view->is_waiting = view->is_waiting || login->current == NULL;
    }
    for (size_t i = 0; i < upstreams->pools_count; i++) {
        const struct pool_state *pool = &upstreams->pools[i];
        view->pools[i] =
            (struct upstreams_pool){.url = pool->text,
                                    .is_current = i == pool_in_use(upstreams),
                                    .error = pool->error,
                                    .is_in_use = pool->connections > 0,
                                    .is_suspended = choice_is_suspended(&upstreams->choice, i, now),
                                    .warning = warning_of(pool, now),
                                    .accepted = pool->accepted,
                                    .rejected = pool->rejected};
    }
}

const char *upstreams_url_of(const struct upstreams *upstreams,
                             const struct stratum_session_view *miner)
{
    const struct pool_connection *connection = connection_of(miner, upstreams_now(upstreams));
    return connection != NULL ? upstreams->pools[connection->pool].text : NULL;
}

struct upstreams *upstreams_new(const struct upstreams_options *options, upstreams_changed *changed,
                                void *context)
{
    struct upstreams *upstreams = memory_new(1, sizeof(*upstreams));
    upstreams->options = *options;
    upstreams->changed = changed;
    upstreams->context = context;
    upstreams->timer = net_timer_new(options->loop, connections_tick, upstreams);
    read_config(upstreams);
    return upstreams;
}

void upstreams_free(struct upstreams *upstreams)
{
    if (upstreams == NULL)
        return;
    // The miners return to the own feed, and must get no job there.
    stratum_hold(upstreams->options.stratum, "stopping", upstreams_now(upstreams));
    connections_clear(upstreams);
    pool_feed_close_retired(upstreams, true);
    net_timer_free(upstreams->timer);
    free(upstreams);
}
