// A login has up to two connections: `current` provides its work, and `next` is on its way to
// replace that one. Without `current`, its miners wait with their last job.
//
// States of a connection:
//
//   CONNECTING -> SERVING  its first job has arrived, and suits the login
//   CONNECTING -> freed    it has failed, is no longer wanted, or was a test and has had a job
//   SERVING    -> LEAVING  the pool has asked to connect again, or has lowered the difficulty of an
//                          idle connection; it serves until `next` has a job
//   SERVING, LEAVING -> RETIRED
//                          it has failed or been replaced, its pool is suspended, or its login ends
//   RETIRED    -> freed    no share of its jobs is under way or unanswered
//
// A failure affects only as much as it proves:
//
// - A connection closes after STEADY_MS, or in a split after QUIET_MS without a share: its login
//   connects again at once.
// - The pool refuses a user name, or its terms do not suit the miners: that login uses another.
// - A new connection gets no job, but the pool serves other logins: that login prefers another.
// - A connection fails in another way: its login waits RETRY_MS. At the node's own pool it first
//   tries other nodes, without a wait.
// - The pool has failed (pool_list.h): each login changes as soon as another pool has a job for it.
// - The pool is suspended: all logins leave it at once.
//
// One timer does all that is due (on_timer). Events change the state and wake the timer, which
// opens the connections of logins.
//
// Invariants:
// - A connection has a feed of the engine from SERVING on. So each share that the engine accepts
//   finds its connection, and is either sent or counted as lost.
// - A login's miners are on the feed of `current`, or else on `waiting`. A retired feed has none.
// - `connecting` counts the connections in CONNECTING, and a pool's `connections` those in SERVING
//   and LEAVING.
// - The engine gets only jobs whose terms suit all miners of their login.
// - A suspended pool has only retired connections.
// - Guests cannot take a pool from the owner's miners, by rejected shares or by failed connections.
#include "node/mining/upstream/pool_logins.h"
#include <assert.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/mining/upstream/ballot.h"
#include "node/mining/upstream/foreign_work.h"
#include "node/mining/upstream/pool_client.h"
#include "sharechain/store/record.h"

#define CONNECTING_MAX 16 // Each connection needs a thread until it is established.

#define STEADY_MS   60000  // A connection that has lasted so long does not count as a failure.
#define QUIET_MS    10000  // In a split, neither does one that has had no share for so long.
#define RETRY_MS    15000  // A login whose connection has failed waits so long for the same pool.
#define REFUSED_MS  120000 // Refusals expire: a pool without its daemon refuses all names.
#define AVOIDED_MS  300000 // Then a login tries a pool again that served only the others.
#define SPREAD_MS   30000  // Logins return to a better pool within this time, not all at once.
#define CHANGE_MS   5000   // Miners wait so long for a new connection, even if own work is back.
#define IDLE_MAX_MS 60000  // Miners without work for so long are disconnected.
#define UNUSED_MS   1000   // No event tells when a feed expects no more shares, so a timer looks.

#define WISH_FACTOR  2 // The pool is told again when the wished difficulty has changed so much.
#define FADED_FACTOR 8 // A pool's difficulty that is so far below that of the miners is too low.

#define REDIRECTS_MAX    5     // More requests to connect again in quick succession are a loop.
#define REDIRECT_CALM_MS 10000 // After so much work, the next request begins a new count.
#define REDIRECT_WAIT_MS 30000 // The pool may ask for a longer wait, but miners may have no work.

enum pool_connection_state {
    CONNECTION_CONNECTING,
    CONNECTION_SERVING,
    CONNECTION_LEAVING,
    CONNECTION_RETIRED,
};

struct pool_connection {
    struct pool_logins *logins;
    enum pool_connection_state state;
    struct pool_login *login;   // NULL: a test of a better pool, or retired
    size_t pool;                // CHOICE_NONE: retired, and the configuration has changed since
    struct pool_client *client; // NULL: retired, and it has failed
    struct stratum_feed *feed;  // NULL while it is connecting
    struct pool_url url;
    struct mono_time opened_at;
    struct mono_time job_since;
    struct mono_time quiet_since; // its last share, or else its first job
    unsigned redirects;           // requests to connect again that led to it, in quick succession
    struct pool_terms terms;      // of its last job
    double difficulty_wished;     // as sent last; 0: none
    struct mono_time renew_at;    // see hold_difficulty; MONO_NEVER: no new connection is due
    bool is_guest;                // its names are those of a guest
    uint64_t unanswered;          // shares
    struct pool_connection *next_retired;
};

// The target of a new connection.
struct pool_route {
    size_t pool;
    struct pool_url url; // that of the pool, or the one that the pool asked for
    unsigned redirects;
};

// The miners with one user name at the pool.
struct pool_login {
    struct login_profile profile;
    uint32_t rolled;       // version bits that its miners roll even if a pool forbids it
    struct error obstacle; // why no pool suits them; clear if that is not why they wait

    struct pool_connection *current; // its feed has the miners
    struct stratum_feed *waiting;    // has them while `current` is NULL, and never has work
    struct mono_time idle_since;     // when it lost `current`
    struct mono_time served_until;   // without `current`, it expects a new one until then
    struct pool_connection *next;    // replaces `current` with its first job
    struct pool_route redirect;      // for the next connection; none if `redirects` is 0
    uint32_t reduced;                // bit mask of the pools that get `miner.mode` as password
    uint32_t refusing;               // bit mask of the pools that refuse the user name
    struct mono_time refusing_until; // then they are asked again, unless it has work
    uint32_t unsuitable; // bit mask of the pools with an unusable coinbase or difficulty
    struct pool_terms unsuitable_terms; // of the latest one
    struct mono_time unsuited_until;    // as refusing_until
    bool has_faded;                     // see hold_difficulty
    uint32_t avoided; // bit mask of the pools that serve others, and gave it no job
    struct mono_time avoided_until;
    size_t wait_pool; // the login connects to it no earlier than wait_until
    struct mono_time wait_until;
};

struct pool_logins {
    const struct upstreams_options *options;
    struct pool_list *pools;
    struct upstreams_shares *shares;
    upstreams_changed *changed;
    void *context;
    struct net_timer *timer;
    bool is_woken; // the timer is set to the next turn
    enum upstreams_use uses[STRATUM_GROUPS_COUNT];
    bool is_probing;

    struct pool_login *items[POOL_LOGINS_MAX];
    size_t count;
    struct pool_connection *tests[CONFIG_LIST_MAX]; // of better pools, by number; NULL: none runs
    struct pool_connection *retired;
    struct ballot ballots[CONFIG_LIST_MAX]; // by the number of the pool
    uint32_t connections_count;             // since the start
    size_t connecting;
    uint8_t stored_room; // the value of RECORD_UPSTREAM_ROOM, which has no key; 0: none
};

static struct now now_of(const struct pool_logins *logins)
{
    return net_loop_now(logins->options->loop);
}

// A retired connection may have no pool any more: see pool_logins_remove_all.
static struct listed_pool *pool_of(const struct pool_connection *connection)
{
    assert(connection->pool < connection->logins->pools->count);
    return &connection->logins->pools->items[connection->pool];
}

// The feed that has the login's miners.
static struct stratum_feed *login_feed(const struct pool_login *login)
{
    return login->current != NULL ? login->current->feed : login->waiting;
}

size_t pool_logins_pool_of(const struct stratum_feed *feed, struct now now)
{
    if (feed == NULL)
        return CHOICE_NONE;
    struct stratum_feed_view view = stratum_feed_view(feed, now);
    return view.has_work ? ((const struct pool_connection *)view.context)->pool : CHOICE_NONE;
}

static void schedule_tick(struct pool_logins *logins)
{
    logins->is_woken = true;
    net_timer_start(logins->timer, now_of(logins).mono);
}

// Lets the timer act on a change in the next turn of the loop, and tells the owner.
static void wake(struct pool_logins *logins)
{
    schedule_tick(logins);
    logins->changed(logins->context);
}

static enum upstreams_use use_of(const struct pool_logins *logins, const struct pool_login *login)
{
    return login->profile.is_diverted ? UPSTREAMS_FALL_BACK : logins->uses[login->profile.group];
}

static bool is_in_split(const struct pool_connection *connection)
{
    return connection->login != NULL &&
           use_of(connection->logins, connection->login) == UPSTREAMS_SPLIT;
}

// Miners with own work in reserve first wait for a new connection, as a change may cost them
// theirs.
static struct mono_time yield_at(const struct pool_logins *logins, const struct pool_login *login)
{
    bool has_reserve = login->current == NULL && use_of(logins, login) == UPSTREAMS_PREFERRED;
    return has_reserve ? mono_after(login->idle_since, CHANGE_MS) : MONO_NEVER;
}

static void update_yield(const struct pool_logins *logins, const struct pool_login *login)
{
    stratum_feed_yield(logins->options->stratum, login->waiting,
                       mono_is_due(yield_at(logins, login), now_of(logins)), now_of(logins));
}

static bool is_refused(const struct pool_login *login, struct now now)
{
    return login->current == NULL && login->refusing != 0 &&
           !mono_is_due(login->refusing_until, now);
}

// The login that probes the pools asks on behalf of all miners, so any terms must do.
static struct pool_needs needs_of(const struct pool_logins *logins, const struct pool_login *login)
{
    struct pool_needs needs = {.refusing = login->refusing,
                               .present =
                                   login->current != NULL ? login->current->pool : CHOICE_NONE};
    if (logins->is_probing && stratum_feed_view(login_feed(login), now_of(logins)).miners == 0)
        return needs;
    needs.miners = login->profile.needs;
    needs.rolled = login->rolled;
    needs.refusing |= login->unsuitable;
    return needs;
}

static size_t pool_for(const struct pool_logins *logins, const struct pool_login *login)
{
    const struct pool_needs needs = needs_of(logins, login);
    struct pool_needs wishes = needs;
    struct now now = now_of(logins);
    wishes.refusing |= login->avoided;
    size_t pool = pool_list_choose(logins->pools, &wishes, now);
    return pool != CHOICE_NONE ? pool : pool_list_choose(logins->pools, &needs, now);
}

static void count_lost(const struct pool_connection *connection, uint64_t count)
{
    struct pool_logins *logins = connection->logins;
    logins->shares->lost += count;
    if (count > 0)
        warnings_lost(&logins->pools->warnings, &connection->url, logins->shares->lost,
                      now_of(logins));
}

// The unanswered shares of a failed connection are lost, and so are all further ones.
static void close_client(struct pool_connection *connection)
{
    count_lost(connection, connection->unanswered);
    connection->logins->shares->unanswered -= connection->unanswered;
    connection->unanswered = 0;
    pool_client_close(connection->client);
    connection->client = NULL;
}

static void retire(struct pool_connection *connection)
{
    connection->state = CONNECTION_RETIRED;
    connection->login = NULL;
    connection->next_retired = connection->logins->retired;
    connection->logins->retired = connection;
}

// Frees the retired connections that have no share under way, or all of them. None stays for long,
// because a connection fails when a share has no answer in time.
static void free_retired(struct pool_logins *logins, bool is_all)
{
    struct now now = now_of(logins);
    for (struct pool_connection **at = &logins->retired; *at != NULL;) {
        struct pool_connection *connection = *at;
        bool is_used =
            connection->unanswered > 0 || stratum_feed_view(connection->feed, now).expects_shares;
        if (is_used && !is_all) {
            at = &connection->next_retired;
            continue;
        }
        *at = connection->next_retired;
        stratum_feed_close(logins->options->stratum, connection->feed, now);
        close_client(connection);
        free(connection);
    }
}

// Removes a connection from its login or from the tests. Its miners, if it has any, wait for the
// next one.
static void drop(struct pool_connection *connection)
{
    if (connection == NULL)
        return;
    struct pool_logins *logins = connection->logins;
    struct pool_login *login = connection->login;
    struct now now = now_of(logins);
    wake(logins);
    if (connection->state == CONNECTION_CONNECTING) {
        *(login != NULL ? &login->next : &logins->tests[connection->pool]) = NULL;
        logins->connecting--;
        pool_client_close(connection->client);
        free(connection);
        return;
    }
    assert(login != NULL); // A test ends at its first job.
    login->current = NULL;
    login->idle_since = now.mono;
    login->served_until = mono_after(now.mono, CHANGE_MS);
    pool_of(connection)->connections--;
    stratum_feed_move(logins->options->stratum, connection->feed, login->waiting, SIZE_MAX, now);
    retire(connection);
}

static void remove_login(struct pool_logins *logins, size_t i)
{
    struct pool_login *login = logins->items[i];
    drop(login->next);
    drop(login->current);
    stratum_feed_close(logins->options->stratum, login->waiting, now_of(logins));
    logins->items[i] = logins->items[--logins->count];
    free(login);
}

void pool_logins_remove_all(struct pool_logins *logins)
{
    memset(logins->ballots, 0, sizeof(logins->ballots));
    for (size_t i = 0; i < logins->pools->count; i++)
        drop(logins->tests[i]);
    while (logins->count > 0)
        remove_login(logins, logins->count - 1);
    for (struct pool_connection *each = logins->retired; each != NULL; each = each->next_retired)
        each->pool = CHOICE_NONE; // Another pool may get its number.
}

// True if the coinbase contains the miner's script: a solo pool that pays the miner itself.
static bool pays(const struct upstream_job *job, const struct script *payout)
{
    return payout->size > 0 &&
           (memmem(job->after, job->after_size, payout->bytes, payout->size) != NULL ||
            memmem(job->before, job->before_size, payout->bytes, payout->size) != NULL);
}

static void on_miner_left(void *context)
{
    const struct pool_connection *connection = context;
    wake(connection->logins);
}

static void on_waiting_miner_left(void *context)
{
    wake(context);
}

static bool has_worked_for(const struct pool_connection *connection, int64_t ms)
{
    return connection->state != CONNECTION_CONNECTING &&
           mono_is_due(mono_after(connection->job_since, ms), now_of(connection->logins));
}

// Needs change with the miners, and a miner can change its own.
static struct stratum_demand update_needs(struct pool_login *login, struct now now)
{
    struct stratum_demand demand = stratum_feed_demand(login_feed(login), now);
    if (demand.miners > 0)
        login->profile.needs = demand.needs;
    // The pool's default may be far too high for miners that no longer wait for it to fall.
    if (login->has_faded && demand.difficulty_wished <= 0)
        demand.difficulty_wished = demand.difficulty_here;
    return demand;
}

static void pass_wish(struct pool_connection *connection, double wished)
{
    double sent = connection->difficulty_wished;
    if (wished <= 0 || (wished < sent * WISH_FACTOR && sent < wished * WISH_FACTOR))
        return;
    connection->difficulty_wished = wished;
    pool_client_suggest(connection->client, wished);
}

// The first wish goes out at once. Changes wait for the pool's next job, which limits their rate.
static void on_miner_wished(void *context)
{
    struct pool_connection *connection = context;
    if (connection->login != NULL && connection->difficulty_wished <= 0)
        pass_wish(
            connection,
            stratum_feed_demand(connection->feed, now_of(connection->logins)).difficulty_wished);
}

// Drops a connection whose terms do not suit these needs of its login, and then returns false.
static bool check_terms(struct pool_connection *connection, const struct stratum_needs *needs,
                        uint32_t rolled)
{
    struct pool_login *login = connection->login;
    struct now now = now_of(connection->logins);
    struct error reason;
    enum stratum_lack lack = terms_find_lack(&connection->terms, needs, rolled, &reason);
    if (lack == STRATUM_LACKS_NOTHING)
        return true;
    // A new connection asks for the minimum again, and some pools heed only the first request.
    if (lack != STRATUM_LACKS_DIFFICULTY || !has_worked_for(connection, STEADY_MS)) {
        warnings_terms(&pool_of(connection)->warnings, login->profile.credentials.user, lack,
                       reason.text, now);
        login->unsuited_until = mono_after(now.mono, REFUSED_MS);
        if (lack == STRATUM_LACKS_DIFFICULTY || lack == STRATUM_LACKS_SHORT_COINBASE) {
            login->unsuitable |= 1u << connection->pool;
            login->unsuitable_terms = connection->terms;
        }
    }
    drop(connection);
    return false;
}

// public-pool lowers the difficulty of an idle connection each minute, to below the least that
// chips report. So the feed keeps its difficulty while the miners of a split work here, and they
// begin their turn on a new connection. Returns the difficulty for the feed.
static double hold_difficulty(struct pool_connection *connection,
                              const struct stratum_demand *demand, double offered)
{
    double least = fmax(demand->needs.difficulty_min, demand->difficulty_here / FADED_FACTOR);
    connection->renew_at = MONO_NEVER;
    if (offered >= fmin(least, connection->terms.difficulty) ||
        demand->turn_at.ms == MONO_NEVER.ms ||
        mono_is_due(demand->turn_at, now_of(connection->logins)))
        return offered;
    connection->login->has_faded = true;
    connection->renew_at.ms = demand->turn_at.ms - CHANGE_MS;
    return connection->terms.difficulty;
}

static uint64_t on_share_found(void *context, const struct stratum_share *share);

static struct stratum_feed *open_feed(struct pool_connection *connection)
{
    struct stratum_feed_events events = foreign_work_events();
    events.context = connection;
    events.share_found = on_share_found;
    events.miner_left = on_miner_left;
    events.miner_wished = on_miner_wished;
    return stratum_feed_open(&events);
}

// The connection replaces the login's present one.
static void begin_work(struct pool_connection *connection, const struct upstream_job *job)
{
    struct pool_logins *logins = connection->logins;
    struct pool_login *login = connection->login;
    struct listed_pool *pool = pool_of(connection);
    bool is_paid_directly = pays(job, &login->profile.payout);
    drop(login->current);
    if (error_is_set(&login->obstacle))
        error_clear(&pool->warnings.terms);
    error_clear(&login->obstacle);
    login->current = connection;
    login->next = NULL;
    logins->connecting--;
    pool->connections++;
    connection->job_since = connection->quiet_since = now_of(logins).mono;
    log_event(logins->options->env->log, LOG_INFO, "upstream", "connected to fall-back pool",
              LOG_TEXT("pool", pool->text), LOG_TEXT("user", login->profile.credentials.user),
              LOG_NUMBER("difficulty", job->difficulty),
              LOG_BOOL("pays_miner_directly", is_paid_directly));
    // A pool is expected to hold the pay if the operator has chosen an account there.
    if (!is_paid_directly && !pool->url.is_own_pool &&
        strstr(logins->pools->patterns.user, UPSTREAM_ADDRESS) != NULL)
        warnings_payment(&pool->warnings, login->profile.credentials.user);
    if ((login->reduced >> connection->pool & 1) != 0)
        warnings_options(&pool->warnings, login->profile.credentials.user, &login->profile.miner);
    connection->state = CONNECTION_SERVING;
    connection->feed = open_feed(connection);
    stratum_feed_move(logins->options->stratum, login->waiting, connection->feed, SIZE_MAX,
                      now_of(logins));
    wake(logins);
}

// A pool tells its room only after a miner has logged in, and that miner has its extranonce by
// then. So the store keeps the room of the latest work for the first miners after the next start.
static void store_room(struct pool_logins *logins, size_t room)
{
    if (room == logins->stored_room)
        return;
    logins->stored_room = (uint8_t)room;
    record_put(logins->options->store, RECORD_UPSTREAM_ROOM, RECORD_NO_KEY,
               (struct bytes_view){&logins->stored_room, 1});
}

void pool_logins_load(struct pool_logins *logins)
{
    struct buffer value;
    buffer_init_fixed(&value, &logins->stored_room, 1);
    if (record_get(logins->options->store, RECORD_UPSTREAM_ROOM, RECORD_NO_KEY, &value) ==
        FOUND_YES)
        stratum_expect_room(logins->options->stratum, logins->stored_room);
}

static void on_job(void *context, const struct upstream_job *job)
{
    struct pool_connection *connection = context;
    struct pool_logins *logins = connection->logins;
    struct pool_login *login = connection->login;
    if (connection->state == CONNECTION_RETIRED)
        return;
    bool is_first = connection->state == CONNECTION_CONNECTING;
    pool_list_note_job(logins->pools, connection->pool, job, is_first, now_of(logins));
    if (login == NULL) { // A test has done its work.
        drop(connection);
        return;
    }
    const struct stratum_demand demand = update_needs(login, now_of(logins));
    const struct pool_needs needs = needs_of(logins, login);
    struct upstream_job passed = *job;
    passed.difficulty = hold_difficulty(connection, &demand, job->difficulty);
    connection->terms = terms_of(&passed);
    if (!check_terms(connection, &needs.miners, needs.rolled))
        return;
    pass_wish(connection, demand.difficulty_wished);
    if (is_first)
        begin_work(connection, job);
    store_room(logins, job->extranonce2_size);
    foreign_work_set(logins->options->stratum, connection->feed, &passed, logins->options->pow,
                     now_of(logins));
    schedule_tick(logins);
}

static void delay(struct pool_login *login, size_t pool, struct mono_time until)
{
    login->wait_pool = pool;
    login->wait_until = until;
}

static bool is_quiet_in_split(const struct pool_connection *connection)
{
    const struct pool_logins *logins = connection->logins;
    return is_in_split(connection) && connection->state != CONNECTION_CONNECTING &&
           mono_is_due(mono_after(connection->quiet_since, QUIET_MS), now_of(logins));
}

// The number of the first login of the owner's miners; the count if there is none.
static size_t find_owner(const struct pool_logins *logins)
{
    size_t number = 0;
    while (number < logins->count && logins->items[number]->profile.is_guest)
        number++;
    return number;
}

static void fail(struct pool_connection *connection, enum upstream_end end, const char *reason)
{
    struct pool_logins *logins = connection->logins;
    struct pool_login *login = connection->login;
    struct now now = now_of(logins);
    const struct pool_failure failure = {
        .pool = connection->pool,
        .end = end,
        .opened_at = connection->opened_at,
        .is_test = login == NULL,
        .had_job = connection->state != CONNECTION_CONNECTING,
        .is_steady = end == UPSTREAM_CLOSED &&
                     (has_worked_for(connection, STEADY_MS) || is_quiet_in_split(connection)),
        .is_vain_redirect =
            connection->redirects > 0 && !has_worked_for(connection, REDIRECT_CALM_MS)};
    // Pools close idle connections, and a split leaves each one idle for a part of the time.
    if (!failure.is_steady || !is_in_split(connection))
        warnings_failed(&pool_of(connection)->warnings, end, reason);
    if (login != NULL && login->current == connection)
        login->wait_until = now.mono;
    drop(connection);
    bool is_ignored =
        login != NULL && login->profile.is_guest && find_owner(logins) < logins->count;
    bool must_wait =
        is_ignored ? !failure.is_steady : pool_list_note_failure(logins->pools, &failure, now);
    if (login != NULL && must_wait)
        delay(login, failure.pool, mono_after(now.mono, RETRY_MS));
    if (login != NULL && must_wait && !failure.had_job &&
        logins->pools->items[failure.pool].connections > 0) {
        login->avoided |= 1u << failure.pool;
        login->avoided_until = mono_after(now.mono, AVOIDED_MS);
    }
    if (login != NULL && end == UPSTREAM_REFUSED) {
        login->refusing |= 1u << failure.pool;
        login->refusing_until = mono_after(now.mono, REFUSED_MS);
    }
}

static void leave_pool(struct pool_logins *logins, size_t pool)
{
    drop(logins->tests[pool]);
    for (size_t i = 0; i < logins->count; i++) {
        struct pool_login *login = logins->items[i];
        if (login->next != NULL && login->next->pool == pool)
            drop(login->next);
        if (login->current != NULL && login->current->pool == pool)
            drop(login->current);
    }
}

static void continue_ballot(struct pool_logins *logins, size_t pool)
{
    if (ballot_continue(&logins->ballots[pool], logins->pools, logins->options->stratum,
                        pool_logins_pool_of, now_of(logins)))
        leave_pool(logins, pool);
    else if (logins->ballots[pool].is_open)
        schedule_tick(logins);
}

// Counts a share for or against the connection's pool.
static void judge(struct pool_connection *connection, const struct upstream_answer *answer)
{
    struct pool_logins *logins = connection->logins;
    struct ballot *ballot = &logins->ballots[connection->pool];
    *(answer->rejection != NULL ? &pool_of(connection)->rejected
                                : &pool_of(connection)->accepted) += 1;
    if (connection->is_guest ||
        !pool_list_note_answer(logins->pools, connection->pool, answer, now_of(logins)) ||
        ballot->is_open)
        return;
    ballot_open(ballot, connection->pool, answer);
    continue_ballot(logins, connection->pool);
}

static uint64_t on_share_found(void *context, const struct stratum_share *share)
{
    struct pool_connection *connection = context;
    if (share->verdict == STRATUM_VERSION_INVALID) {
        // The miner's login needs a pool that grants the bits that it has rolled.
        if (connection->state != CONNECTION_RETIRED)
            connection->login->rolled |= foreign_work_forbidden_bits(share);
        schedule_tick(connection->logins);
        return 0;
    }
    uint8_t extranonce2[UPSTREAM_EXTRANONCE_MAX];
    const struct upstream_share found = foreign_work_share(share, extranonce2);
    if (connection->client == NULL || !pool_client_submit(connection->client, &found)) {
        count_lost(connection, 1);
        return 0;
    }
    connection->quiet_since = now_of(connection->logins).mono;
    connection->unanswered++;
    connection->logins->shares->unanswered++;
    connection->logins->shares->sent++;
    return 0;
}

static void on_answered(void *context, const struct upstream_answer *answer)
{
    struct pool_connection *connection = context;
    connection->unanswered--;
    connection->logins->shares->unanswered--;
    if (answer->rejection != NULL)
        warnings_rejected(&connection->logins->pools->warnings, answer->rejection,
                          now_of(connection->logins));
    if (connection->pool != CHOICE_NONE)
        judge(connection, answer);
}

// A pool without the auxiliary chain refuses its address, and some pools accept only "x". So a
// refused login is tried once more with fewer options. It keeps solo, which decides the payee.
// Returns false if there is no such attempt; the next one then has all options again.
static bool reduce_options(const struct pool_connection *connection)
{
    const struct pool_logins *logins = connection->logins;
    struct pool_login *login = connection->login;
    if (login == NULL || pool_of(connection)->url.is_own_pool ||
        logins->pools->patterns.password[0] != '\0' ||
        strcmp(login->profile.miner.options, login->profile.miner.mode) == 0)
        return false;
    login->reduced ^= 1u << connection->pool;
    return (login->reduced >> connection->pool & 1) != 0;
}

static void on_ended(void *context, enum upstream_end end, const struct error *error)
{
    struct pool_connection *connection = context;
    enum pool_connection_state state = connection->state;
    // A pool that has asked for a new connection is expected to close the old one.
    if (state == CONNECTION_LEAVING || (end == UPSTREAM_REFUSED && reduce_options(connection)))
        drop(connection);
    else if (state != CONNECTION_RETIRED)
        fail(connection, end, error->text);
    if (state != CONNECTION_CONNECTING) // Otherwise it has been freed.
        close_client(connection);
}

static struct pool_connection *open_connection(struct pool_logins *logins,
                                               const struct pool_route *route,
                                               struct pool_login *names);

// A test needs a user name, and borrows that of the first login which the pool has not refused.
static void test_pool(struct pool_logins *logins, const struct pool_route *route)
{
    size_t first = find_owner(logins);
    for (size_t i = 0; i < logins->count && logins->tests[route->pool] == NULL; i++) {
        struct pool_login *login = logins->items[(first + i) % logins->count];
        if ((login->refusing >> route->pool & 1) != 0)
            continue;
        logins->tests[route->pool] = open_connection(logins, route, login);
        return;
    }
}

// A connection with a job serves its miners until the new one has a job, too.
static void on_reconnect(void *context, uint16_t port, int64_t wait_ms)
{
    struct pool_connection *connection = context;
    struct pool_logins *logins = connection->logins;
    struct pool_login *login = connection->login;
    if (connection->state == CONNECTION_LEAVING || connection->state == CONNECTION_RETIRED)
        return;
    const struct listed_pool *pool = pool_of(connection);
    unsigned before = has_worked_for(connection, REDIRECT_CALM_MS) ? 0 : connection->redirects;
    struct pool_route route = {connection->pool, connection->url, before + 1};
    if (before == REDIRECTS_MAX) {
        fail(connection, UPSTREAM_RECONNECT, "pool asks to connect again in a loop");
        return;
    }
    if (port != 0)
        route.url.port = port;
    else if (pool->url.is_own_pool) // That node sends its miners away, so try another.
        route.url = pool->url;
    wait_ms = wait_ms < REDIRECT_WAIT_MS ? wait_ms : REDIRECT_WAIT_MS;
    log_event(logins->options->env->log, login != NULL ? LOG_INFO : LOG_DEBUG, "upstream",
              "fall-back pool asks to connect again", LOG_TEXT("pool", pool->text),
              LOG_U64("port", port != 0 ? port : connection->url.port),
              LOG_U64("wait_s", (uint64_t)wait_ms / 1000));
    if (connection->state == CONNECTION_CONNECTING)
        drop(connection);
    else
        connection->state = CONNECTION_LEAVING;
    if (login == NULL) {
        test_pool(logins, &route);
        return;
    }
    login->redirect = route;
    delay(login, route.pool, mono_after(now_of(logins).mono, wait_ms));
    wake(logins);
}

static const struct pool_client_events client_events = {
    .job = on_job, .answered = on_answered, .reconnect = on_reconnect, .ended = on_ended};

// Connects with the names of this login. NULL if that is not possible now: the pool has then
// failed.
static struct pool_connection *open_connection(struct pool_logins *logins,
                                               const struct pool_route *route,
                                               struct pool_login *names)
{
    const struct upstreams_options *whole = logins->options;
    struct listed_pool *pool = &logins->pools->items[route->pool];
    struct credentials credentials = names->profile.credentials;
    struct pool_connection *connection = memory_new(1, sizeof(*connection));
    *connection = (struct pool_connection){.logins = logins,
                                           .pool = route->pool,
                                           .url = route->url,
                                           .opened_at = now_of(logins).mono,
                                           .renew_at = MONO_NEVER,
                                           .is_guest = names->profile.is_guest,
                                           .redirects = route->redirects};
    struct pool_url *url = &connection->url;
    // For the own pool, this is another node each time. It never gets the configured password.
    bool has_url =
        url->host[0] != '\0' ||
        (whole->find_node != NULL && whole->find_node(whole->find_context, url->host, &url->port));
    if (url->is_own_pool)
        credentials_write(NULL, &names->profile.miner, &credentials);
    bool is_reduced = (names->reduced >> route->pool & 1) != 0;
    connection->difficulty_wished = update_needs(names, now_of(logins)).difficulty_wished;
    logins->connections_count++;
    const struct pool_client_options options = {
        .loop = whole->loop,
        .log = whole->env->log,
        .pool = url,
        .user = credentials.user,
        .password = is_reduced ? names->profile.miner.mode : credentials.password,
        .is_password_secret = !url->is_own_pool && logins->pools->patterns.password[0] != '\0',
        .difficulty_wished = connection->difficulty_wished,
        .difficulty_min = names->profile.needs.difficulty_min,
        .number = logins->connections_count};
    connection->client = has_url ? pool_client_open(&options, &client_events, connection) : NULL;
    if (connection->client != NULL) {
        logins->connecting++;
        return connection;
    }
    free(connection);
    warnings_failed(&pool->warnings, UPSTREAM_UNREACHABLE,
                    has_url ? "the system lacks resources for a connection"
                            : "no known node of the pool serves miners of others");
    if (pool->connections == 0)
        choice_failed(&logins->pools->choice, route->pool, now_of(logins).mono, now_of(logins));
    return NULL;
}

static struct pool_route route_to(const struct pool_logins *logins, size_t pool)
{
    return (struct pool_route){.pool = pool, .url = logins->pools->items[pool].url};
}

// Connects the login to the pool that it should use. Returns false if there is none for now.
static bool connect_login(struct pool_logins *logins, struct pool_login *login, struct now now)
{
    if (login->current == NULL && mono_is_due(login->refusing_until, now))
        login->refusing = 0;
    if (login->current == NULL && mono_is_due(login->unsuited_until, now))
        login->unsuitable = 0;
    if (mono_is_due(login->avoided_until, now))
        login->avoided = 0;
    size_t pool = pool_for(logins, login);
    if (login->next != NULL && login->next->pool != pool)
        drop(login->next);
    if (login->redirect.pool != pool)
        login->redirect.redirects = 0;
    if (pool == CHOICE_NONE)
        return false;
    const struct pool_connection *current = login->current;
    bool is_waiting = login->wait_pool == pool && !mono_is_due(login->wait_until, now);
    bool is_connected = login->next != NULL || (current != NULL && current->pool == pool &&
                                                current->state == CONNECTION_SERVING);
    size_t most = login->profile.is_guest ? CONNECTING_MAX / 2 : CONNECTING_MAX;
    if (is_connected || is_waiting || logins->connecting >= most)
        return true;
    struct pool_route route =
        login->redirect.redirects > 0 ? login->redirect : route_to(logins, pool);
    login->redirect.redirects = 0;
    login->next = open_connection(logins, &route, login);
    if (login->next != NULL) {
        login->next->login = login;
    } else {
        delay(login, pool, mono_after(now.mono, RETRY_MS));
        wake(logins); // Another pool may be the chosen one now.
    }
    return true;
}

// Finds the need for which the login skips a pool, and warns of it.
static enum stratum_lack explain_lack(struct pool_logins *logins, const struct pool_login *login,
                                      struct pool_terms *terms, struct error *reason)
{
    const struct pool_needs needs = needs_of(logins, login);
    for (size_t i = 0; i < logins->pools->count; i++) {
        struct listed_pool *pool = &logins->pools->items[i];
        enum stratum_lack lack = pool_list_find_lack(pool, &needs, now_of(logins), reason);
        if (lack == STRATUM_LACKS_NOTHING)
            continue;
        warnings_terms(&pool->warnings, login->profile.credentials.user, lack, reason->text,
                       now_of(logins));
        *terms = pool->terms;
        return lack;
    }
    *terms = login->unsuitable_terms;
    return login->unsuitable == 0 ? STRATUM_LACKS_NOTHING
                                  : terms_find_lack(terms, &needs.miners, needs.rolled, reason);
}

// Miners that no working pool suits are refused, without a connection to any pool, unless they have
// the node's own work.
static void handle_unserved(struct pool_logins *logins, struct pool_login *login, struct now now)
{
    struct error reason;
    struct pool_terms terms;
    login->served_until = mono_min(login->served_until, now.mono);
    enum stratum_lack lack = explain_lack(logins, login, &terms, &reason);
    error_clear(&login->obstacle);
    if (lack == STRATUM_LACKS_NOTHING)
        return;
    error_set(&login->obstacle, STRATUM_STAYS "the fall-back %s.", reason.text);
    if (login->profile.is_diverted)
        stratum_feed_end_diversion(logins->options->stratum, login->waiting, now);
    else if (use_of(logins, login) == UPSTREAMS_FALL_BACK)
        stratum_feed_refuse(logins->options->stratum, login->waiting,
                            &(struct stratum_mismatch){lack, terms.coinbase_size, reason.text},
                            now);
}

// When diverted miners have waited too long for work; MONO_NEVER for other logins.
static struct mono_time diversion_ends_at(const struct pool_login *login)
{
    return login->profile.is_diverted && login->current == NULL
               ? mono_after(login->idle_since, IDLE_MAX_MS)
               : MONO_NEVER;
}

static void serve_login(struct pool_logins *logins, struct pool_login *login, struct now now)
{
    const struct pool_needs needs = needs_of(logins, login);
    struct pool_connection *current = login->current;
    update_yield(logins, login);
    if (current != NULL && check_terms(current, &needs.miners, needs.rolled) &&
        mono_is_due(current->renew_at, now))
        current->state = CONNECTION_LEAVING;
    if (!connect_login(logins, login, now) && login->current == NULL)
        handle_unserved(logins, login, now);
    if (mono_is_due(diversion_ends_at(login), now))
        stratum_feed_end_diversion(logins->options->stratum, login->waiting, now);
}

static struct mono_time login_deadline(const struct pool_logins *logins,
                                       const struct pool_login *login, struct now now)
{
    const struct mono_time times[] = {
        login->wait_until, yield_at(logins, login), diversion_ends_at(login),
        login->current != NULL ? login->current->renew_at : login->unsuited_until};
    struct mono_time next = MONO_NEVER;
    for (size_t i = 0; i < sizeof(times) / sizeof(times[0]); i++)
        next = mono_is_due(times[i], now) ? next : mono_min(next, times[i]);
    if (login->next != NULL)
        return next;
    const struct pool_needs needs = needs_of(logins, login);
    next = mono_min(next, pool_list_deadline(logins->pools, &needs, now));
    return login->current == NULL && login->refusing != 0 ? mono_min(next, login->refusing_until)
                                                          : next;
}

// Returns to a better pool, or tests one, if that is due.
static void tick_choice(struct pool_logins *logins, struct now now)
{
    if (choice_tick(&logins->pools->choice, now)) {
        const struct listed_pool *pool = &logins->pools->items[logins->pools->choice.current];
        log_event(logins->options->env->log, LOG_INFO, "upstream",
                  "returning to the preferred pool", LOG_TEXT("pool", pool->text));
        for (size_t i = 0; i < logins->count && logins->count > 1; i++) {
            struct pool_login *login = logins->items[i];
            int64_t wait_ms = (int64_t)env_random_below(logins->options->env, SPREAD_MS);
            if (login->current != NULL)
                delay(login, logins->pools->choice.current, mono_after(now.mono, wait_ms));
        }
    }
    for (size_t pool; (pool = choice_probe(&logins->pools->choice, now)) != CHOICE_NONE;) {
        const struct pool_route route = route_to(logins, pool);
        test_pool(logins, &route);
    }
}

static void on_timer(void *context, struct now now)
{
    struct pool_logins *logins = context;
    struct mono_time next = MONO_NEVER, soon = mono_after(now.mono, UNUSED_MS);
    logins->is_woken = false;
    for (size_t i = 0; i < logins->pools->count; i++) {
        if (logins->ballots[i].is_open)
            continue_ballot(logins, i);
    }
    if (logins->count > 0) {
        tick_choice(logins, now);
        next = choice_next_deadline(&logins->pools->choice);
    }
    // A login outlasts its last miner for a moment, so that a miner that reconnects finds it.
    for (size_t i = logins->count; i-- > 0;) {
        struct pool_login *login = logins->items[i];
        struct stratum_feed_view feed = stratum_feed_view(login_feed(login), now);
        if (feed.miners > 0 || is_refused(login, now) || (logins->is_probing && i == 0)) {
            serve_login(logins, login, now);
            next = mono_min(next, login_deadline(logins, login, now));
        } else if (!feed.expects_shares &&
                   (login->current != NULL || mono_is_due(login->unsuited_until, now))) {
            remove_login(logins, i);
        }
        next = feed.miners == 0 ? mono_min(next, soon) : next;
    }
    free_retired(logins, false);
    // An event in this call may have set the timer to the next turn, which must not be delayed.
    if (!logins->is_woken)
        net_timer_start(logins->timer, logins->retired != NULL ? mono_min(next, soon) : next);
}

size_t pool_logins_count(const struct pool_logins *logins)
{
    return logins->count;
}

// The time of the login's last share; the earliest time if it has sent none.
static int64_t last_share_ms(const struct pool_login *login)
{
    const struct pool_connection *current = login->current;
    bool has_share = current != NULL && current->quiet_since.ms != current->job_since.ms;
    return has_share ? current->quiet_since.ms : INT64_MIN;
}

static bool make_room(struct pool_logins *logins, bool is_guest)
{
    size_t guests = 0, idlest = 0;
    for (size_t i = 0; i < logins->count; i++) {
        const struct pool_login *login = logins->items[i];
        if (!login->profile.is_guest)
            continue;
        if (guests++ == 0 || last_share_ms(login) < last_share_ms(logins->items[idlest]))
            idlest = i;
    }
    if (logins->count < POOL_LOGINS_MAX)
        return !is_guest || guests < POOL_LOGINS_MAX / 2;
    if (is_guest || guests == 0)
        return false;
    stratum_feed_disconnect(logins->options->stratum, login_feed(logins->items[idlest]),
                            now_of(logins));
    remove_login(logins, idlest);
    return true;
}

bool pool_logins_add(struct pool_logins *logins, const struct login_profile *profile)
{
    if (!make_room(logins, profile->is_guest))
        return false;
    struct pool_login *login = memory_new(1, sizeof(*login));
    login->profile = *profile;
    login->waiting = stratum_feed_open(
        &(struct stratum_feed_events){.context = logins, .miner_left = on_waiting_miner_left});
    login->idle_since = now_of(logins).mono;
    logins->items[logins->count++] = login;
    return true;
}

void pool_logins_join(struct pool_logins *logins, size_t number, struct channel_id miner,
                      const struct stratum_needs *needs)
{
    struct pool_login *login = logins->items[number];
    struct now now = now_of(logins);
    if (stratum_feed_view(login_feed(login), now).miners == 0 && !is_refused(login, now))
        login->idle_since = now.mono;
    stratum_needs_add(&login->profile.needs, needs);
    if (login->current != NULL)
        check_terms(login->current, &login->profile.needs, login->rolled);
    stratum_feed_assign(logins->options->stratum, miner, login_feed(login), now);
    wake(logins);
}

const struct login_profile *pool_logins_profile(const struct pool_logins *logins, size_t number)
{
    return &logins->items[number]->profile;
}

struct login_view pool_logins_view(const struct pool_logins *logins, size_t number)
{
    const struct pool_login *login = logins->items[number];
    struct now now = now_of(logins);
    struct login_view view = {.feed = login_feed(login), .has_work = login->current != NULL};
    view.miners = stratum_feed_view(view.feed, now).miners;
    view.group = login->profile.group;
    view.is_diverted = login->profile.is_diverted;
    view.yields = mono_is_due(yield_at(logins, login), now);
    view.is_refused = is_refused(login, now);
    view.is_served = view.has_work || !mono_is_due(login->served_until, now);
    view.is_idle = !view.has_work && view.miners > 0 &&
                   mono_is_due(mono_after(login->idle_since, IDLE_MAX_MS), now);
    return view;
}

const char *pool_logins_obstacle(const struct pool_logins *logins, const struct stratum_feed *feed)
{
    for (size_t i = 0; i < logins->count; i++) {
        const struct pool_login *login = logins->items[i];
        if (login->waiting != feed)
            continue;
        if (error_is_set(&login->obstacle))
            return login->obstacle.text;
        return login->refusing != 0 ? STRATUM_STAYS
                   "the fall-back pool refuses its user name or password."
                                    : STRATUM_STAYS "no fall-back pool has work for it at present.";
    }
    return NULL;
}

void pool_logins_set_use(struct pool_logins *logins, enum stratum_group group,
                         enum upstreams_use use)
{
    if (logins->uses[group] == use)
        return;
    logins->uses[group] = use;
    for (size_t i = 0; i < logins->count; i++)
        update_yield(logins, logins->items[i]);
    wake(logins);
}

void pool_logins_set_probing(struct pool_logins *logins, bool is_probing)
{
    if (logins->is_probing != is_probing)
        wake(logins);
    logins->is_probing = is_probing;
    size_t owner = find_owner(logins);
    if (is_probing && owner < logins->count) { // a guest's name may be one that no pool answers
        struct pool_login *first = logins->items[0];
        logins->items[0] = logins->items[owner];
        logins->items[owner] = first;
    }
}

bool pool_logins_is_split(const struct pool_logins *logins, enum stratum_group group)
{
    return logins->uses[group] == UPSTREAMS_SPLIT;
}

struct pool_logins *pool_logins_new(const struct upstreams_options *options,
                                    struct pool_list *pools, struct upstreams_shares *shares,
                                    upstreams_changed *changed, void *context)
{
    struct pool_logins *logins = memory_new(1, sizeof(*logins));
    logins->options = options;
    logins->pools = pools;
    logins->shares = shares;
    logins->changed = changed;
    logins->context = context;
    logins->timer = net_timer_new(options->loop, on_timer, logins);
    return logins;
}

void pool_logins_free(struct pool_logins *logins)
{
    pool_logins_remove_all(logins);
    free_retired(logins, true);
    net_timer_free(logins->timer);
    free(logins);
}
