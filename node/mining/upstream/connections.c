// Connects each login to the pool that it should use, and replaces connections that fail.
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/log_limit.h"
#include "node/base/memory.h"
#include "node/mining/upstream/upstreams_state.h"

#define CONNECTING_MAX 16     // at once: each needs a thread
#define STEADY_MS      60000  // a connection that lasted so long is replaced at once
#define RETRY_MS       15000  // for a login that fails while others work with the pool
#define REFUSED_MS     120000 // pools also refuse names while their own coin daemon is away
#define NODES_TRIED    4      // of the own pool, before it counts as failed
#define SPREAD_MS      30000  // miners return to a better pool in groups
#define FRUITLESS_MAX  2      // connections whose shares fail, before the pool counts as failed
#define SUSPICION_MS   600000 // for which the status shows that a single miner is rejected
// Requests to connect again
#define REDIRECTS_MAX    5     // in quick succession; more are a loop
#define REDIRECT_CALM_MS 10000 // of work between two that are not in quick succession
#define REDIRECT_WAIT_MS 30000 // at most, whatever the pool asks for: miners may have no work
#define CHANGE_MS        5000  // miners wait so long for a new connection, even if own work is back
#define ROOM_KNOWN_MS    120000 // without a job, a pool's size of the extranonce may then differ
#define UNUSED_MS        1000   // between two looks at logins and connections without miners

static void schedule_tick(struct upstreams *upstreams)
{
    upstreams->is_woken = true;
    net_timer_start(upstreams->timer, upstreams_now(upstreams).mono);
}

void connections_wake(struct upstreams *upstreams)
{
    schedule_tick(upstreams);
    upstreams->changed(upstreams->context);
}

// Removes a connection from its login or from the tests. Its miners, if it has any, wait for the
// next one.
static void drop(struct pool_connection *connection)
{
    if (connection == NULL)
        return;
    struct upstreams *upstreams = connection->upstreams;
    struct pool_login *login = connection->login;
    struct now now = upstreams_now(upstreams);
    connections_wake(upstreams);
    if (connection->feed == NULL) {
        *(login != NULL ? &login->next : &upstreams->tests[connection->pool]) = NULL;
        upstreams->connecting--;
        pool_client_close(connection->client);
        free(connection);
        return;
    }
    assert(login != NULL); // a test ends at its first job
    login->current = NULL;
    login->idle_since = now.mono;
    login->served_until = mono_after(now.mono, CHANGE_MS);
    upstreams->pools[connection->pool].connections--;
    stratum_feed_move(upstreams->options.stratum, connection->feed, login->waiting, SIZE_MAX, now);
    pool_feed_retire(connection);
}

static void remove_login(struct upstreams *upstreams, size_t i)
{
    struct pool_login *login = upstreams->logins[i];
    drop(login->next);
    drop(login->current);
    stratum_feed_close(upstreams->options.stratum, login->waiting, upstreams_now(upstreams));
    upstreams->logins[i] = upstreams->logins[--upstreams->logins_count];
    free(login);
}

void connections_clear(struct upstreams *upstreams)
{
    for (size_t i = 0; i < upstreams->pools_count; i++) {
        drop(upstreams->tests[i]);
        answers_clear(&upstreams->pools[i].answers);
    }
    while (upstreams->logins_count > 0)
        remove_login(upstreams, upstreams->logins_count - 1);
    for (struct pool_connection *each = upstreams->retired; each != NULL; each = each->next_retired)
        each->pool = CHOICE_NONE; // another pool may get its number
}

// True if the coinbase contains the miner's script: a solo pool that pays the miner itself.
static bool pays(const struct upstream_job *job, const struct script *payout)
{
    return payout->size > 0 &&
           (memmem(job->after, job->after_size, payout->bytes, payout->size) != NULL ||
            memmem(job->before, job->before_size, payout->bytes, payout->size) != NULL);
}

// Pools that pay later, or pay an account, need more trust.
static void warn_of_payment(const struct pool_connection *connection)
{
    struct upstreams *upstreams = connection->upstreams;
    struct pool_state *pool = &upstreams->pools[connection->pool];
    if (pool->is_payment_logged || pool->url.is_own_pool ||
        strstr(upstreams->patterns.user, UPSTREAM_ADDRESS) == NULL)
        return;
    pool->is_payment_logged = true;
    log_event(upstreams->options.env->log, LOG_WARN, "upstream",
              "blocks of the fall-back pool do not pay the miner's address directly",
              LOG_TEXT("pool", pool->text), LOG_TEXT("user", connection->login->credentials.user),
              LOG_TEXT("what_to_do", "check that this pool pays the addresses of its users later"));
}

static void warn_of_options(const struct pool_connection *connection)
{
    struct upstreams *upstreams = connection->upstreams;
    struct pool_state *pool = &upstreams->pools[connection->pool];
    const struct pool_login *login = connection->login;
    if ((login->reduced >> connection->pool & 1) == 0 || pool->refuses_options)
        return;
    pool->refuses_options = true;
    log_event(
        upstreams->options.env->log, LOG_WARN, "upstream",
        "fall-back pool accepts a miner only without its second address and team",
        LOG_TEXT("pool", pool->text), LOG_TEXT("user", login->credentials.user),
        LOG_TEXT("refused", login->miner.options), LOG_TEXT("accepted", login->miner.mode),
        LOG_TEXT("what_to_do", "if the pool has another form for them, set upstream-password"));
}

// The bit mask of the pools that are known to leave the login's miners too short an extranonce.
static uint32_t find_too_short(const struct upstreams *upstreams, const struct pool_login *login)
{
    uint32_t pools = 0;
    for (size_t i = 0; i < upstreams->pools_count; i++) {
        const struct pool_state *pool = &upstreams->pools[i];
        if (pool->room < login->room_min &&
            !mono_is_due(pool->room_until, upstreams_now(upstreams)))
            pools |= 1u << i;
    }
    return pools;
}

// The pool that the login should use; CHOICE_NONE if there is none for now.
static size_t pool_for(const struct upstreams *upstreams, const struct pool_login *login)
{
    uint32_t unusable = login->refusing | find_too_short(upstreams, login);
    uint32_t unsuitable = rolling_unsuitable(upstreams, login);
    uint32_t excluded = unusable | unsuitable;
    // No test shows when a pool behind the chosen one works again, so a login stays where it is.
    if ((excluded >> upstreams->choice.current & 1) != 0 && login->current != NULL)
        excluded |= (excluded >> login->current->pool & 1) == 0 ? ~(1u << login->current->pool) : 0;
    size_t pool = choice_pool_for(&upstreams->choice, excluded, upstreams_now(upstreams));
    return pool != CHOICE_NONE ? pool : rolling_best(upstreams, login, unsuitable & ~unusable);
}

static void note_working(struct upstreams *upstreams, size_t pool)
{
    choice_worked(&upstreams->choice, pool, upstreams_now(upstreams));
    upstreams->pools[pool].error[0] = '\0';
    upstreams->pools[pool].nodes_failed = 0;
}

// The connection replaces the login's present one.
static void begin_work(struct pool_connection *connection, const struct upstream_job *job)
{
    struct upstreams *upstreams = connection->upstreams;
    struct pool_login *login = connection->login;
    struct pool_state *pool = &upstreams->pools[connection->pool];
    bool is_paid_directly = pays(job, &login->payout);
    drop(login->current);
    login->current = connection;
    login->next = NULL;
    upstreams->connecting--;
    pool->connections++;
    connection->job_since = upstreams_now(upstreams).mono;
    log_event(upstreams->options.env->log, LOG_INFO, "upstream", "connected to fall-back pool",
              LOG_TEXT("pool", pool->text), LOG_TEXT("user", login->credentials.user),
              LOG_NUMBER("difficulty", job->difficulty),
              LOG_BOOL("pays_miner_directly", is_paid_directly));
    if (!is_paid_directly)
        warn_of_payment(connection);
    warn_of_options(connection);
    pool_feed_open(connection);
    stratum_feed_move(upstreams->options.stratum, login->waiting, connection->feed, SIZE_MAX,
                      upstreams_now(upstreams));
    connections_wake(upstreams);
}

static void on_job(void *context, const struct upstream_job *job)
{
    struct pool_connection *connection = context;
    struct upstreams *upstreams = connection->upstreams;
    struct pool_login *login = connection->login;
    if (connection->is_retired)
        return;
    struct pool_state *pool = &upstreams->pools[connection->pool];
    bool is_first = connection->feed == NULL;
    pool->room = job->extranonce2_size;
    pool->room_until = mono_after(upstreams_now(upstreams).mono, ROOM_KNOWN_MS);
    rolling_set_mask(connection, job->version_mask);
    if (is_first)
        note_working(upstreams, connection->pool);
    bool is_unsuitable = login != NULL && rolling_warn(connection);
    if (login == NULL || pool->room < login->room_min ||
        (is_first && is_unsuitable && pool_for(upstreams, login) != connection->pool)) {
        drop(connection);
        return;
    }
    if (is_first)
        begin_work(connection, job);
    pool_feed_set_job(connection, job);
    schedule_tick(upstreams);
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

static void delay(struct pool_login *login, size_t pool, struct mono_time until)
{
    login->wait_pool = pool;
    login->wait_until = until;
}

static bool has_worked_for(const struct pool_connection *connection, int64_t ms)
{
    return connection->feed != NULL &&
           mono_is_due(mono_after(connection->job_since, ms), upstreams_now(connection->upstreams));
}

// True if the pool gave the connection jobs, but no answer to its shares.
static bool is_fruitless(const struct pool_connection *connection, enum upstream_end end)
{
    return connection->feed != NULL && end == UPSTREAM_SILENT;
}

static void fail(struct pool_connection *connection, enum upstream_end end, const char *reason)
{
    struct upstreams *upstreams = connection->upstreams;
    struct pool_login *login = connection->login;
    struct now now = upstreams_now(upstreams);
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
    if (login != NULL && login->current == connection)
        login->wait_until = now.mono;
    drop(connection);
    if (end == UPSTREAM_REFUSED && login != NULL) {
        login->refusing |= 1u << pool;
        login->refusing_until = mono_after(now.mono, REFUSED_MS);
    } else if (end == UPSTREAM_REFUSED) {
        choice_worked(&upstreams->choice, pool, now); // only this user name does not
    } else if (!may_retry) {
        if (state->connections == 0 || is_useless)
            choice_failed(&upstreams->choice, pool, began, now);
        if (login != NULL)
            delay(login, pool, mono_after(now.mono, RETRY_MS));
    }
}

// Takes all miners from a pool that rejects their shares. It still sends jobs, so a test would find
// that it works: only the suspension keeps the miners away.
static void suspend(struct upstreams *upstreams, size_t pool, const char *rejection)
{
    char reason[REASON_SIZE];
    snprintf(reason, sizeof(reason), "pool rejects most shares: %.400s", rejection);
    log_failure(upstreams, &upstreams->pools[pool], UPSTREAM_REJECTING, reason);
    choice_suspend(&upstreams->choice, pool, upstreams_now(upstreams));
    answers_clear(&upstreams->pools[pool].answers);
    upstreams->pools[pool].suspicion_until = upstreams_now(upstreams).mono;
    drop(upstreams->tests[pool]);
    for (size_t i = 0; i < upstreams->logins_count; i++) {
        struct pool_login *login = upstreams->logins[i];
        if (login->next != NULL && login->next->pool == pool)
            drop(login->next);
        if (login->current != NULL && login->current->pool == pool)
            drop(login->current);
    }
}

// The miners that work for one pool, and the name of the suspect among them.
struct witnesses {
    size_t pool;
    struct now now;
    uint64_t *ids;
    size_t count, capacity;
    uint64_t suspect;
    char suspect_name[256];
};

static void add_witness(void *context, const struct stratum_session_view *miner)
{
    struct witnesses *all = context;
    const struct pool_connection *connection = connection_of(miner, all->now);
    if (connection == NULL || connection->pool != all->pool)
        return;
    all->ids = memory_grow(all->ids, all->count, &all->capacity, sizeof(*all->ids));
    all->ids[all->count++] = miner->session;
    if (miner->session == all->suspect)
        snprintf(all->suspect_name, sizeof(all->suspect_name), "%s", miner->user);
}

// The status has no name of the miner, because visitors see it, too.
static void warn_of_suspect(struct upstreams *upstreams, const struct witnesses *all,
                            const char *rejection)
{
    struct pool_state *pool = &upstreams->pools[all->pool];
    snprintf(pool->suspicion, sizeof(pool->suspicion),
             "pool rejects most shares of a miner, which the log names: %.400s", rejection);
    pool->suspicion_until = mono_after(all->now.mono, SUSPICION_MS);
    if (log_take_turn(&upstreams->suspect_log_again_at, all->now))
        log_event(upstreams->options.env->log, LOG_WARN, "upstream",
                  "fall-back pool rejects most shares of one miner", LOG_TEXT("pool", pool->text),
                  LOG_TEXT("miner", all->suspect_name), LOG_TEXT("reason", rejection),
                  LOG_TEXT("what_to_do", "restart that miner, and check its firmware"));
}

void connections_judge(struct pool_connection *connection, uint64_t miner, const char *rejection)
{
    struct upstreams *upstreams = connection->upstreams;
    struct pool_answers *answers = &upstreams->pools[connection->pool].answers;
    struct witnesses all = {
        .pool = connection->pool, .now = upstreams_now(upstreams), .suspect = miner};
    if (!answers_count(answers, miner, rejection != NULL, all.now))
        return;
    stratum_each_session(upstreams->options.stratum, all.now, add_witness, &all);
    if (answers_blame_pool(answers, all.ids, all.count, all.now))
        suspend(upstreams, all.pool, rejection);
    else
        warn_of_suspect(upstreams, &all, rejection);
    free(all.ids);
}

static void on_answered(void *context, const struct upstream_answer *answer)
{
    struct pool_connection *connection = context;
    bool is_rejected = answer->rejection != NULL;
    pool_feed_count_answer(connection, answer->rejection);
    if (connection->pool == CHOICE_NONE)
        return;
    struct pool_state *pool = &connection->upstreams->pools[connection->pool];
    *(is_rejected ? &pool->rejected : &pool->accepted) += 1;
    // A pool rightly rejects a stale share. The miners of a retired connection have left it, and
    // its answers must not prolong a suspension.
    if (connection->is_retired || (is_rejected && answer->was_stale))
        return;
    if (!is_rejected)
        pool->fruitless = 0;
    connections_judge(connection, answer->miner, answer->rejection);
}

// A pool without the auxiliary chain refuses its address, and some pools accept only "x". So a
// refused login is tried once more with fewer options. It keeps solo, which decides the payee.
// Returns false if there is no such attempt; the next one then has all options again.
static bool reduce_options(const struct pool_connection *connection)
{
    const struct upstreams *upstreams = connection->upstreams;
    struct pool_login *login = connection->login;
    if (login == NULL || upstreams->pools[connection->pool].url.is_own_pool ||
        upstreams->patterns.password[0] != '\0' ||
        strcmp(login->miner.options, login->miner.mode) == 0)
        return false;
    login->reduced ^= 1u << connection->pool;
    return (login->reduced >> connection->pool & 1) != 0;
}

static void on_ended(void *context, enum upstream_end end, const char *reason)
{
    struct pool_connection *connection = context;
    bool is_feed = connection->feed != NULL; // it then outlives `drop`
    if (!connection->is_retired &&
        (connection->is_leaving || (end == UPSTREAM_REFUSED && reduce_options(connection))))
        drop(connection);
    else if (!connection->is_retired)
        fail(connection, end, reason);
    if (is_feed)
        pool_feed_fail(connection);
}

static struct pool_connection *open_connection(struct upstreams *upstreams,
                                               const struct pool_route *route,
                                               const struct pool_login *names);

// A test needs a user name; that of any login will do.
static void test_pool(struct upstreams *upstreams, const struct pool_route *route)
{
    for (size_t i = 0; i < upstreams->logins_count && upstreams->tests[route->pool] == NULL; i++) {
        const struct pool_login *login = upstreams->logins[i];
        if ((login->refusing >> route->pool & 1) != 0)
            continue;
        upstreams->tests[route->pool] = open_connection(upstreams, route, login);
        return;
    }
}

// A connection with a job serves its miners until the new one has a job, too.
static void on_reconnect(void *context, uint16_t port, int64_t wait_ms)
{
    struct pool_connection *connection = context;
    struct upstreams *upstreams = connection->upstreams;
    struct pool_login *login = connection->login;
    if (connection->is_leaving || connection->is_retired)
        return;
    const struct pool_state *pool = &upstreams->pools[connection->pool];
    unsigned before = has_worked_for(connection, REDIRECT_CALM_MS) ? 0 : connection->redirects;
    struct pool_route route = {connection->pool, connection->url, before + 1};
    if (before == REDIRECTS_MAX) {
        fail(connection, UPSTREAM_RECONNECT, "pool asks to connect again in a loop");
        return;
    }
    if (port != 0)
        route.url.port = port;
    else if (pool->url.is_own_pool) // its node sends the miners away
        route.url = pool->url;
    wait_ms = wait_ms < REDIRECT_WAIT_MS ? wait_ms : REDIRECT_WAIT_MS;
    log_event(upstreams->options.env->log, login != NULL ? LOG_INFO : LOG_DEBUG, "upstream",
              "fall-back pool asks to connect again", LOG_TEXT("pool", pool->text),
              LOG_U64("port", port != 0 ? port : connection->url.port),
              LOG_U64("wait_s", (uint64_t)wait_ms / 1000));
    connection->is_leaving = true;
    if (connection->feed == NULL)
        drop(connection);
    if (login == NULL) {
        test_pool(upstreams, &route);
        return;
    }
    login->redirect = route;
    delay(login, route.pool, mono_after(upstreams_now(upstreams).mono, wait_ms));
    connections_wake(upstreams);
}

static const struct pool_client_events client_events = {
    .job = on_job, .answered = on_answered, .reconnect = on_reconnect, .ended = on_ended};

// Connects with the names of this login. NULL if that is not possible now: the pool has then
// failed.
static struct pool_connection *open_connection(struct upstreams *upstreams,
                                               const struct pool_route *route,
                                               const struct pool_login *names)
{
    const struct upstreams_options *whole = &upstreams->options;
    struct pool_state *pool = &upstreams->pools[route->pool];
    struct credentials credentials = names->credentials;
    struct pool_connection *connection = memory_new(1, sizeof(*connection));
    *connection = (struct pool_connection){.upstreams = upstreams,
                                           .pool = route->pool,
                                           .url = route->url,
                                           .opened_at = upstreams_now(upstreams).mono,
                                           .redirects = route->redirects};
    struct pool_url *url = &connection->url;
    // For the own pool, this is another node each time. It never gets the configured password.
    bool has_url =
        url->host[0] != '\0' ||
        (whole->find_node != NULL && whole->find_node(whole->find_context, url->host, &url->port));
    if (url->is_own_pool)
        credentials_write(NULL, &names->miner, &credentials);
    bool is_reduced = (names->reduced >> route->pool & 1) != 0;
    upstreams->connections_count++;
    const struct pool_client_options options = {
        .loop = whole->loop,
        .log = whole->env->log,
        .pool = url,
        .user = credentials.user,
        .password = is_reduced ? names->miner.mode : credentials.password,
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
        choice_failed(&upstreams->choice, route->pool, upstreams_now(upstreams).mono,
                      upstreams_now(upstreams));
    return NULL;
}

static struct pool_route route_to(const struct upstreams *upstreams, size_t pool)
{
    return (struct pool_route){.pool = pool, .url = upstreams->pools[pool].url};
}

// Connects the login to the pool that it should use. Returns false if there is none for now.
static bool connect_login(struct upstreams *upstreams, struct pool_login *login, struct now now)
{
    if (login->current == NULL && mono_is_due(login->refusing_until, now))
        login->refusing = 0;
    size_t pool = pool_for(upstreams, login);
    if (login->next != NULL && login->next->pool != pool)
        drop(login->next);
    if (login->redirect.pool != pool)
        login->redirect.redirects = 0;
    if (pool == CHOICE_NONE)
        return false;
    const struct pool_connection *current = login->current;
    bool is_waiting = login->wait_pool == pool && !mono_is_due(login->wait_until, now);
    bool is_connected =
        login->next != NULL || (current != NULL && current->pool == pool && !current->is_leaving);
    if (is_connected || is_waiting || upstreams->connecting >= CONNECTING_MAX)
        return true;
    struct pool_route route =
        login->redirect.redirects > 0 ? login->redirect : route_to(upstreams, pool);
    login->redirect.redirects = 0;
    login->next = open_connection(upstreams, &route, login);
    if (login->next != NULL) {
        login->next->login = login;
    } else {
        delay(login, pool, mono_after(now.mono, RETRY_MS));
        connections_wake(upstreams); // another pool may be the current one now
    }
    return true;
}

// Miners that no working pool has room for are refused, without a connection to any pool.
static void serve_login(struct upstreams *upstreams, struct pool_login *login, struct now now)
{
    if (connect_login(upstreams, login, now) || login->current != NULL)
        return;
    login->served_until = mono_min(login->served_until, now.mono);
    uint32_t too_short = find_too_short(upstreams, login);
    for (size_t i = 0; i < upstreams->pools_count; i++) {
        if ((too_short >> i & 1) != 0)
            stratum_feed_refuse(upstreams->options.stratum, login->waiting,
                                upstreams->pools[i].room, now);
    }
}

static struct mono_time login_deadline(const struct upstreams *upstreams,
                                       const struct pool_login *login, struct now now)
{
    struct mono_time next = mono_is_due(login->wait_until, now) ? MONO_NEVER : login->wait_until;
    if (login->next != NULL)
        return next;
    // A pool whose wait ends may be better than the login's present one.
    for (size_t i = 0; i < upstreams->pools_count; i++) {
        struct mono_time retry_at =
            choice_retry_at(&upstreams->choice, login->refusing | ~(1u << i));
        next = mono_is_due(retry_at, now) ? next : mono_min(next, retry_at);
    }
    return login->current == NULL && login->refusing != 0 ? mono_min(next, login->refusing_until)
                                                          : next;
}

// Returns to a better pool, or tests one, if that is due.
static void tick_choice(struct upstreams *upstreams, struct now now)
{
    if (choice_tick(&upstreams->choice, now)) {
        const struct pool_state *pool = &upstreams->pools[upstreams->choice.current];
        log_event(upstreams->options.env->log, LOG_INFO, "upstream",
                  "returning to the preferred pool", LOG_TEXT("pool", pool->text));
        for (size_t i = 0; i < upstreams->logins_count && upstreams->logins_count > 1; i++) {
            struct pool_login *login = upstreams->logins[i];
            int64_t wait_ms = (int64_t)env_random_below(upstreams->options.env, SPREAD_MS);
            if (login->current != NULL)
                delay(login, upstreams->choice.current, mono_after(now.mono, wait_ms));
        }
    }
    for (size_t pool; (pool = choice_probe(&upstreams->choice, now)) != CHOICE_NONE;) {
        const struct pool_route route = route_to(upstreams, pool);
        test_pool(upstreams, &route);
    }
}

void connections_tick(void *context, struct now now)
{
    struct upstreams *upstreams = context;
    struct mono_time next = MONO_NEVER, soon = mono_after(now.mono, UNUSED_MS);
    upstreams->is_woken = false;
    if (upstreams->logins_count > 0) {
        tick_choice(upstreams, now);
        next = choice_next_deadline(&upstreams->choice);
    }
    // A login outlasts its last miner for a moment, so that a miner that reconnects finds it.
    for (size_t i = upstreams->logins_count; i-- > 0;) {
        struct pool_login *login = upstreams->logins[i];
        struct stratum_feed_view feed = stratum_feed_view(login_feed(login), now);
        if (feed.miners > 0 || (upstreams->is_probing && i == 0)) {
            serve_login(upstreams, login, now);
            next = mono_min(next, login_deadline(upstreams, login, now));
        } else if (!feed.expects_shares) {
            remove_login(upstreams, i);
        }
        next = feed.miners == 0 ? mono_min(next, soon) : next;
    }
    pool_feed_close_retired(upstreams, false);
    if (!upstreams->is_woken) // by an event
        net_timer_start(upstreams->timer, upstreams->retired != NULL ? mono_min(next, soon) : next);
}
