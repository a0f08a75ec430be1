// A connection to a fall-back pool: passes its jobs to a feed and the shares back, and acts on its
// failures. pool_logins.c decides which connections a login needs.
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
// - The pool closes a connection that has delivered a share, or that has lasted CALM_MS and has
//   lost none: its login connects again at once.
// - The pool refuses a user name, its terms do not suit the miners, or its jobs have a flaw that
// the
//   node's own jobs lack: that login uses another.
// - A new connection gets no job, but the pool serves other logins: that login prefers another.
// - A connection fails in another way: its login waits RETRY_MS. At the node's own pool it first
//   tries other nodes, without a wait.
// - The pool has failed (pool_list.h): each login changes as soon as another pool has a job for it.
//
// Lost shares and the waits after failures count in the login's measure of the pool (answers.h).
#include <assert.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/books/efficiency.h"
#include "node/coin/address.h"
#include "node/io/net/writers.h"
#include "node/mining/upstream/foreign_work.h"
#include "node/mining/upstream/pool_logins_state.h"

#define CALM_MS     10000  // A connection that lasts so long is no part of a loop.
#define REOPEN_MS   1000   // the least time between two connections of a login that delivers shares
#define RETARGET_MS 60000  // A difficulty that falls after this time is not the pool's first one.
#define AVOIDED_MS  300000 // For so long, a login avoids a pool that served only other logins.
#define UNMARKED_MS 120000 // A pool's daemon of the auxiliary chain restarts within this time.

// A pool that has ignored the chips' difficulty floor is not asked for it for this long.
#define DEAF_MS      300000
#define FADED_FACTOR 8 // A pool's difficulty that is so far below that of the miners is too low.

#define REDIRECTS_MAX    5     // More requests to reconnect in quick succession are a loop.
#define REDIRECT_WAIT_MS 30000 // The pool may ask for more, but miners may have no work.

// A retired connection may have no pool any more: see pool_logins_remove_all.
static struct listed_pool *pool_of(const struct pool_connection *connection)
{
    assert(connection->pool < connection->logins->pools->count);
    return &connection->logins->pools->items[connection->pool];
}

size_t pool_logins_pool_of(const struct stratum_feed *feed, struct now now)
{
    if (feed == nullptr)
        return CHOICE_NONE;
    struct stratum_feed_view view = stratum_feed_view(feed, now);
    return view.has_work ? ((const struct pool_connection *)view.context)->pool : CHOICE_NONE;
}

// True if the pool gets the password that the owner has configured, in place of the options.
static bool has_owners_password(const struct pool_connection *connection)
{
    return !connection->is_guest && !pool_of(connection)->url.is_own_pool &&
           connection->logins->pools->patterns.password[0] != '\0';
}

static bool is_in_split(const struct pool_connection *connection)
{
    return connection->login != nullptr &&
           pool_login_use(connection->logins, connection->login) == UPSTREAMS_SPLIT;
}

static void count_fate(const struct pool_connection *connection, uint64_t count, bool is_lost)
{
    if (!connection->is_guest && count > 0)
        efficiency_add_forwarded(connection->logins->options->efficiency, count,
                                 connection->terms.difficulty, is_lost);
}

// Adds a share to the login's measure. The timer acts on it, because the engine may be running.
static void measure(const struct pool_connection *connection, bool is_lost)
{
    if (connection->sender == nullptr)
        return;
    struct answers *answers = &connection->sender->answers[connection->pool];
    answers_count(answers, is_lost, pool_logins_now(connection->logins));
    if (answers_fail(answers))
        pool_logins_schedule(connection->logins);
}

static void count_lost(const struct pool_connection *connection, uint64_t count)
{
    struct pool_logins *logins = connection->logins;
    logins->shares->lost += count;
    count_fate(connection, count, true);
    for (uint64_t i = 0; i < count; i++)
        measure(connection, true);
    if (count > 0)
        warnings_lost(&logins->pools->warnings, &connection->url, logins->shares->lost,
                      pool_logins_now(logins));
}

// The unanswered shares of a failed connection are lost, and so are all further ones.
static void close_client(struct pool_connection *connection)
{
    count_lost(connection, connection->unanswered);
    connection->logins->shares->unanswered -= connection->unanswered;
    connection->unanswered = 0;
    pool_client_close(connection->client);
    connection->client = nullptr;
}

static void retire(struct pool_connection *connection)
{
    connection->state = CONNECTION_RETIRED;
    connection->login = nullptr;
    connection->next_retired = connection->logins->retired;
    connection->logins->retired = connection;
}

void pool_connection_free_retired(struct pool_logins *logins, bool is_all)
{
    struct now now = pool_logins_now(logins);
    for (struct pool_connection **at = &logins->retired; *at != nullptr;) {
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

void pool_connection_drop(struct pool_connection *connection)
{
    if (connection == nullptr)
        return;
    struct pool_logins *logins = connection->logins;
    struct pool_login *login = connection->login;
    struct now now = pool_logins_now(logins);
    pool_logins_wake(logins);
    if (connection->state == CONNECTION_CONNECTING) {
        *(login != nullptr ? &login->next : &logins->tests[connection->pool]) = nullptr;
        logins->connecting--;
        pool_client_close(connection->client);
        free(connection);
        return;
    }
    assert(login != nullptr); // A test ends at its first job.
    login->current = nullptr;
    login->idle_since = now.mono;
    login->served_until = mono_after(now.mono, CHANGE_MS);
    pool_of(connection)->connections--;
    stratum_feed_move(logins->options->stratum, connection->feed, login->waiting, SIZE_MAX, now);
    retire(connection);
}

static bool coinbase_has(const struct upstream_job *job, const uint8_t *bytes, size_t size)
{
    return memmem(job->after, job->after_size, bytes, size) != nullptr ||
           memmem(job->before, job->before_size, bytes, size) != nullptr;
}

// Notes whether the job pays the miner itself, as that of a solo pool does, and whether it has the
// mark of merged mining. The time without that mark goes on over the pool's connections.
static void read_coinbase(struct pool_connection *connection, const struct upstream_job *job)
{
    static const uint8_t mark[] = {0xfa, 0xbe, 0x6d, 0x6d};
    const struct pool_login *login = connection->login;
    const struct script *payout = &login->profile.payout;
    struct listed_pool *pool = pool_of(connection);
    struct mono_time now = pool_logins_now(connection->logins).mono;
    connection->has_paid = connection->has_paid || coinbase_has(job, payout->bytes, payout->size);
    if (login->profile.group != STRATUM_BOTH_COINS)
        return;
    if (coinbase_has(job, mark, sizeof(mark))) {
        connection->unmarked_at = pool->unmarked_at = MONO_NEVER;
        return;
    }
    pool->unmarked_at = mono_min(pool->unmarked_at, mono_after(now, UNMARKED_MS));
    connection->unmarked_at = login->flaws[connection->pool].kind == FLAW_UNMARKED
                                  ? now
                                  : mono_min(connection->unmarked_at, pool->unmarked_at);
}

// True if the pool should pay the miner in its coinbase, and has not. That is not expected of the
// node's own pool, or if the operator has configured an account instead of the miner's address.
bool pool_connection_lacks_payment(const struct pool_connection *connection)
{
    return !connection->has_paid && !pool_of(connection)->url.is_own_pool &&
           credentials_pay_miner(&connection->logins->pools->patterns);
}

// True if a word of the text is an address of this chain.
static bool has_address(const struct chain_params *chain, const char *text)
{
    struct script script;
    struct text_span word;
    return credentials_next_address(chain, &text, &word, &script);
}

static bool is_unmarked(const struct pool_connection *connection)
{
    return mono_is_due(connection->unmarked_at, pool_logins_now(connection->logins));
}

// An account with a password of the owner's choice needs no address: the pool pays it both coins.
bool pool_connection_lacks_aux(const struct pool_connection *connection)
{
    const struct upstreams_options *options = connection->logins->options;
    const struct login_profile *profile = &connection->login->profile;
    const struct credentials *login = &profile->credentials;
    if (is_unmarked(connection))
        return true;
    if (profile->miner.aux_address[0] == '\0' ||
        has_address(&options->aux_chain->params, login->user))
        return false;
    if (!has_owners_password(connection))
        return connection->passed == PASSED_SOLO;
    return has_address(options->chain, login->user) &&
           !has_address(&options->aux_chain->params, login->password);
}

bool pool_connection_check_flaws(struct pool_connection *connection)
{
    struct pool_logins *logins = connection->logins;
    struct pool_login *login = connection->login;
    struct pool_flaw *known = &login->flaws[connection->pool];
    struct now now = pool_logins_now(logins);
    bool is_unpaid = pool_connection_lacks_payment(connection);
    enum flaw_kind kind = is_unpaid && pool_login_minds(logins, login, FLAW_UNPAID) ? FLAW_UNPAID
                          : is_unmarked(connection)                                 ? FLAW_UNMARKED
                                                                                    : FLAW_NONE;
    if (!pool_login_minds(logins, login, kind)) {
        if (known->kind == FLAW_UNPAID ? !is_unpaid : !is_unmarked(connection))
            known->kind = FLAW_NONE;
        return true;
    }
    if (known->kind != kind && !login->profile.is_guest)
        warnings_flaw(&pool_of(connection)->warnings, login->profile.credentials.user, kind, now);
    *known = (struct pool_flaw){kind, mono_after(now.mono, REFUSED_MS)};
    if (kind == FLAW_UNPAID && login->profile.is_diverted)
        logins->unpaid_until = mono_after(now.mono, STRATUM_UNSERVED_MS);
    pool_connection_drop(connection);
    return false;
}

static void on_miner_left(void *context)
{
    const struct pool_connection *connection = context;
    pool_logins_wake(connection->logins);
}

static bool has_worked_for(const struct pool_connection *connection, int64_t ms)
{
    return connection->state != CONNECTION_CONNECTING &&
           mono_is_due(mono_after(connection->job_since, ms), pool_logins_now(connection->logins));
}

// A device suggests a difficulty once for each connection, and so does the node. A pool that has
// not confirmed a suggestion may have applied it silently, and credited too little. A split opens
// many connections, so such a pool gets no further one.
static void pass_wish(struct pool_connection *connection, double wished)
{
    struct pool_login *login = connection->login;
    if (wished <= 0 || connection->has_wished ||
        (login->suggested > 0 && login->suggested_pool == connection->pool))
        return;
    connection->has_wished = true;
    login->suggested = pool_client_suggest(connection->client, wished);
    login->suggested_pool = connection->pool;
}

static void on_miner_wished(void *context)
{
    struct pool_connection *connection = context;
    if (connection->login != nullptr && !connection->has_wished)
        pass_wish(connection,
                  stratum_feed_demand(connection->feed, pool_logins_now(connection->logins))
                      .difficulty_wished);
}

bool pool_connection_check_terms(struct pool_connection *connection,
                                 const struct stratum_needs *needs, uint32_t rolled)
{
    struct pool_login *login = connection->login;
    struct now now = pool_logins_now(connection->logins);
    struct error reason;
    enum stratum_lack lack = terms_find_lack(&connection->terms, needs, rolled, &reason);
    if (lack == STRATUM_LACKS_NOTHING)
        return true;
    // A new connection asks for the minimum again, and some pools heed only the first request.
    if (lack != STRATUM_LACKS_DIFFICULTY || !has_worked_for(connection, RETARGET_MS)) {
        warnings_terms(&pool_of(connection)->warnings, login->profile.credentials.user, lack,
                       reason.text, now);
        login->unsuited_until = mono_after(now.mono, REFUSED_MS);
        if (lack == STRATUM_LACKS_DIFFICULTY || lack == STRATUM_LACKS_SHORT_COINBASE) {
            login->unsuitable |= 1u << connection->pool;
            login->unsuitable_terms = connection->terms;
        }
    }
    pool_connection_drop(connection);
    return false;
}

// public-pool lowers the difficulty of an idle connection each minute, to below the least that
// chips report. So the feed keeps its difficulty while the miners of a split work here, and they
// begin their turn on a new connection. Returns the difficulty for the feed.
static double hold_difficulty(struct pool_connection *connection,
                              const struct stratum_demand *demand, double offered)
{
    double least = fmax(fmax(demand->needs.difficulty_min, demand->difficulty_floor),
                        demand->difficulty_here / FADED_FACTOR);
    connection->renew_at = MONO_NEVER;
    if (offered >= fmin(least, connection->terms.difficulty) ||
        demand->turn_at.ms == MONO_NEVER.ms ||
        mono_is_due(demand->turn_at, pool_logins_now(connection->logins)))
        return offered;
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
// A pool may hang up harmlessly, and still be so slow with its next job that most work is lost. A
// longer gap has another cause, such as a login without miners.
static void count_gap(struct pool_login *login, size_t pool, struct now now)
{
    int64_t gap_ms = now.mono.ms - login->closed.at.ms;
    if (login->closed.worked_ms > 0 && login->closed.pool == pool &&
        gap_ms > login->closed.worked_ms && gap_ms < IDLE_MAX_MS)
        answers_count_outage(&login->answers[pool], gap_ms, now);
    login->closed.worked_ms = 0;
}

static void begin_work(struct pool_connection *connection, const struct upstream_job *job)
{
    struct pool_logins *logins = connection->logins;
    struct pool_login *login = connection->login;
    struct listed_pool *pool = pool_of(connection);
    pool_connection_drop(login->current);
    if (error_is_set(&login->obstacle))
        error_clear(&pool->warnings.terms);
    error_clear(&login->obstacle);
    login->is_new = login->is_unsuited = false;
    login->current = connection;
    login->next = nullptr;
    logins->connecting--;
    pool->connections++;
    connection->sender = login;
    connection->job_since = pool_logins_now(logins).mono;
    count_gap(login, connection->pool, pool_logins_now(logins));
    log_event(logins->options->env->log, LOG_INFO, "upstream", "connected to fall-back pool",
              LOG_TEXT("pool", pool->text), LOG_TEXT("user", login->profile.credentials.user),
              LOG_NUMBER("difficulty", job->difficulty),
              LOG_BOOL("pays_miner_directly", connection->has_paid));
    if (pool_connection_lacks_payment(connection))
        warnings_payment(&pool->warnings, login->profile.credentials.user);
    if (connection->passed != PASSED_ALL)
        warnings_options(&pool->warnings, login->profile.credentials.user, &login->profile.miner,
                         connection->passed);
    connection->state = CONNECTION_SERVING;
    connection->feed = open_feed(connection);
    if (stratum_feed_move(logins->options->stratum, login->waiting, connection->feed, SIZE_MAX,
                          pool_logins_now(logins)) > 0)
        login->awaited_until = (struct mono_time){};
    pool_logins_wake(logins);
}

static void fail(struct pool_connection *connection, enum upstream_end end, const char *reason);

static void on_job(void *context, const struct upstream_job *job)
{
    struct pool_connection *connection = context;
    struct pool_logins *logins = connection->logins;
    struct pool_login *login = connection->login;
    if (connection->state == CONNECTION_RETIRED)
        return;
    const struct upstreams_options *options = logins->options;
    bool is_old = options->is_old != nullptr && options->is_old(options->context, &job->prev);
    if (pool_list_note_block(pool_of(connection), &job->prev, is_old, pool_logins_now(logins))) {
        fail(connection, UPSTREAM_NO_JOB, "pool is stuck on an old block");
        return;
    }
    bool is_first = connection->state == CONNECTION_CONNECTING;
    pool_list_note_job(logins->pools, connection->pool, job, is_first, pool_logins_now(logins));
    if (login == nullptr) { // A test has done its work.
        pool_connection_drop(connection);
        return;
    }
    // The pool has ignored the requested difficulty floor, below which chips report no shares. That
    // is no reason to leave the pool, so the login connects again without the request.
    if (is_first && job->difficulty < connection->floor_asked) {
        pool_of(connection)->deaf_until = mono_after(pool_logins_now(logins).mono, DEAF_MS);
        pool_connection_drop(connection);
        return;
    }
    const struct stratum_demand demand = pool_login_update_needs(login, pool_logins_now(logins));
    const struct pool_needs needs = pool_login_needs(logins, login);
    struct upstream_job passed = *job;
    passed.difficulty = hold_difficulty(connection, &demand, job->difficulty);
    connection->terms = terms_of(&passed);
    connection->terms.is_own_pool = pool_of(connection)->url.is_own_pool;
    read_coinbase(connection, job);
    if (!pool_connection_check_terms(connection, &needs.miners, needs.rolled) ||
        !pool_connection_check_flaws(connection))
        return;
    if (job->difficulty == login->suggested)
        login->suggested = 0;
    pass_wish(connection, demand.difficulty_wished);
    if (is_first) {
        payees_note_job(&logins->pools->payees, &login->profile.payout, pool_logins_now(logins));
        begin_work(connection, job);
    }
    pool_logins_store_room(logins, job->extranonce2_size);
    net_writers_begin(logins->options->loop);
    foreign_work_set(logins->options->stratum, connection->feed, &passed,
                     logins->options->chain->pow, pool_logins_now(logins));
    net_writers_end(logins->options->loop);
    pool_logins_schedule(logins);
}

// The pool's words may quote the owner's account, and visitors read them.
static void note_loss(const struct pool_connection *connection, const char *kind, const char *words)
{
    struct error *loss = &connection->sender->loss;
    error_set(loss, "pool %s: %s", kind, words);
    credentials_hide_account(&connection->logins->pools->patterns, strchr(loss->text, ':'));
}

// The login of a failed connection may have to wait, and may prefer another pool.
static void note_failure(struct pool_logins *logins, struct pool_login *login, size_t pool,
                         bool had_job, bool must_wait)
{
    struct now now = pool_logins_now(logins);
    const struct listed_pool *listed = &logins->pools->items[pool];
    // One failure is enough if the same host has accepted nothing since its suspension.
    bool is_relapse = listed->was_suspended && !listed->url.is_own_pool;
    if (had_job)
        answers_count_outage(&login->answers[pool], is_relapse ? CHOICE_SUSPEND_MS : RETRY_MS, now);
    if (must_wait)
        pool_login_delay(login, pool, mono_after(now.mono, RETRY_MS));
    if (must_wait && !had_job && listed->connections > 0) {
        login->avoided |= 1u << pool;
        login->avoided_until = mono_after(now.mono, AVOIDED_MS);
    }
}

static void fail(struct pool_connection *connection, enum upstream_end end, const char *reason)
{
    struct pool_logins *logins = connection->logins;
    struct pool_login *login = connection->login;
    struct now now = pool_logins_now(logins);
    size_t pool = connection->pool;
    struct mono_time opened_at = connection->opened_at;
    bool had_job = connection->state != CONNECTION_CONNECTING;
    bool is_calm = has_worked_for(connection, CALM_MS);
    bool is_failed_redirect = connection->redirects > 0 && !is_calm;
    bool is_harmless = end == UPSTREAM_CLOSED &&
                       (connection->has_delivered || (is_calm && connection->unanswered == 0));
    struct error shown = error_make("%s", reason);
    if (end == UPSTREAM_REFUSED) // the pool's words follow the colon
        credentials_hide_account(&logins->pools->patterns, shown.text + strcspn(shown.text, ":"));
    // Pools close idle connections, and a split leaves each one idle for a part of the time.
    if (!is_harmless || !is_in_split(connection))
        warnings_failed(&pool_of(connection)->warnings, end, shown.text);
    if (had_job) {
        note_loss(connection, "sends jobs, but loses most work", reason);
        pool_login_delay(login, pool, is_harmless ? mono_after(opened_at, REOPEN_MS) : now.mono);
    }
    if (is_harmless && !is_in_split(connection))
        login->closed =
            (struct closed_connection){pool, now.mono, now.mono.ms - connection->job_since.ms};
    pool_connection_drop(connection);
    if (is_harmless)
        return;
    if (end == UPSTREAM_REFUSED) {
        if (login != nullptr)
            pool_login_refuse(login, pool, now);
        else // The pool works for other user names than that of the test.
            choice_worked(&logins->pools->choice, pool, now);
        return;
    }
    // A guest's failure must not take the pool from the owner's miners.
    bool must_wait =
        (login != nullptr && login->profile.is_guest &&
         pool_logins_find_owner(logins) < logins->count) ||
        pool_list_note_failure(logins->pools, pool, opened_at, is_failed_redirect, now);
    if (login != nullptr)
        note_failure(logins, login, pool, had_job, must_wait);
}

static uint64_t on_share_found(void *context, const struct stratum_share *share)
{
    struct pool_connection *connection = context;
    if (share->verdict == STRATUM_VERSION_INVALID) {
        // The miner's login needs a pool that grants the bits that it has rolled.
        if (connection->state != CONNECTION_RETIRED)
            connection->login->rolled |= foreign_work_forbidden_bits(share);
        pool_logins_schedule(connection->logins);
        return 0;
    }
    uint8_t extranonce2[UPSTREAM_EXTRANONCE_MAX];
    const struct upstream_share found = foreign_work_share(share, extranonce2);
    if (connection->client == nullptr || !pool_client_submit(connection->client, &found)) {
        count_lost(connection, 1);
        return 0;
    }
    connection->share_at = pool_logins_now(connection->logins).mono;
    connection->unanswered++;
    connection->logins->shares->unanswered++;
    connection->logins->shares->sent++;
    return 0;
}

static void on_answered(void *context, const struct upstream_answer *answer)
{
    struct pool_connection *connection = context;
    bool is_rejected = answer->rejection != nullptr;
    connection->unanswered--;
    connection->logins->shares->unanswered--;
    count_fate(connection, 1, is_rejected);
    if (is_rejected)
        warnings_rejected(&connection->logins->pools->warnings, answer->rejection,
                          pool_logins_now(connection->logins));
    if (connection->pool == CHOICE_NONE)
        return;
    struct listed_pool *pool = pool_of(connection);
    *(is_rejected ? &pool->rejected : &pool->accepted) += 1;
    connection->has_delivered |= !is_rejected;
    if (!is_rejected && !connection->is_guest && connection->state != CONNECTION_RETIRED)
        pool->was_suspended = false;
    // A good pool rejects a stale share, too, so that answer says nothing about the pool.
    if (is_rejected && answer->was_stale)
        return;
    if (is_rejected && connection->sender != nullptr)
        note_loss(connection, "rejects most shares", answer->rejection);
    measure(connection, is_rejected);
}

// Some pools refuse the prefix of a CashAddr, and others demand it. So a refused login is tried
// again with the other spelling. Returns false if there is no such attempt; the next one then has
// the first spelling again.
static bool respell_user(const struct pool_connection *connection)
{
    struct pool_login *login = connection->login;
    if (login == nullptr || pool_of(connection)->url.is_own_pool)
        return false;
    struct credentials other = login->profile.credentials;
    if (credentials_respell(connection->logins->options->chain, &other))
        login->respelled ^= 1u << connection->pool;
    return (login->respelled >> connection->pool & 1) != 0;
}

// A pool without the auxiliary chain refuses its address, and some pools accept only "x". So a
// refused login is tried again with fewer options. It keeps solo, which decides the payee, and it
// keeps that address while the node's own jobs would earn both coins.
// Returns false if there is no such attempt; the next one then has all options again.
static bool reduce_options(const struct pool_connection *connection)
{
    struct pool_login *login = connection->login;
    if (login == nullptr || pool_of(connection)->url.is_own_pool || has_owners_password(connection))
        return false;
    enum passed_options *passed = &login->passed[connection->pool];
    enum passed_options fewest =
        connection->logins->rivals.has_aux_jobs ? PASSED_PAYEES : PASSED_SOLO;
    const char *refused = login->profile.miner.options[*passed];
    while (++*passed <= fewest) {
        if (strcmp(login->profile.miner.options[*passed], refused) != 0)
            return true;
    }
    *passed = PASSED_ALL;
    return false;
}

static void on_ended(void *context, enum upstream_end end, const struct error *error)
{
    struct pool_connection *connection = context;
    enum pool_connection_state state = connection->state;
    // A pool that has asked for a new connection is expected to close the old one.
    if (state == CONNECTION_LEAVING ||
        (end == UPSTREAM_REFUSED && (respell_user(connection) || reduce_options(connection))))
        pool_connection_drop(connection);
    else if (state != CONNECTION_RETIRED)
        fail(connection, end, error->text);
    if (state != CONNECTION_CONNECTING) // Otherwise it has been freed.
        close_client(connection);
}

void pool_connection_open_test(struct pool_logins *logins, const struct pool_route *route)
{
    size_t first = pool_logins_find_owner(logins);
    for (size_t i = 0; i < logins->count && logins->tests[route->pool] == nullptr; i++) {
        struct pool_login *login = logins->items[(first + i) % logins->count];
        if (((login->refusing | pool_login_forbidden(logins, login)) >> route->pool & 1) != 0)
            continue;
        if (pool_logins_find_files(logins, login) == FILES_SPARE)
            logins->tests[route->pool] = pool_connection_open(logins, route, login);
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
    unsigned before = has_worked_for(connection, CALM_MS) ? 0 : connection->redirects;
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
    log_event(logins->options->env->log, login != nullptr ? LOG_INFO : LOG_DEBUG, "upstream",
              "fall-back pool asks to connect again", LOG_TEXT("pool", pool->text),
              LOG_U64("port", port != 0 ? port : connection->url.port),
              LOG_U64("wait_s", (uint64_t)wait_ms / 1000));
    if (connection->state == CONNECTION_CONNECTING)
        pool_connection_drop(connection);
    else
        connection->state = CONNECTION_LEAVING;
    if (login == nullptr) {
        pool_connection_open_test(logins, &route);
        return;
    }
    login->redirect = route;
    pool_login_delay(login, route.pool, mono_after(pool_logins_now(logins).mono, wait_ms));
    pool_logins_wake(logins);
}

static const struct pool_client_events client_events = {
    .job = on_job, .answered = on_answered, .reconnect = on_reconnect, .ended = on_ended};

struct pool_connection *pool_connection_open(struct pool_logins *logins,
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
                                           .opened_at = pool_logins_now(logins).mono,
                                           .renew_at = MONO_NEVER,
                                           .unmarked_at = MONO_NEVER,
                                           .is_guest = names->profile.is_guest,
                                           .redirects = route->redirects};
    struct pool_url *url = &connection->url;
    // For the own pool, this is another node each time. It never gets the configured password.
    bool has_url =
        url->host[0] != '\0' ||
        (whole->find_node != nullptr && whole->find_node(whole->context, url->host, &url->port));
    if (url->is_own_pool) {
        struct credentials_miner miner = names->profile.miner;
        // The other node would refuse the old form, because the address has not mined there.
        if (address_is_old_form(whole->chain, miner.address, strlen(miner.address)))
            address_encode(whole->chain, &names->profile.payout, miner.address);
        credentials_write(nullptr, &miner, &credentials);
    }
    if ((names->respelled >> route->pool & 1) != 0)
        credentials_respell(whole->chain, &credentials);
    enum passed_options passed = connection->passed = names->passed[route->pool];
    double floor = pool_login_update_needs(names, pool_logins_now(logins)).difficulty_floor;
    connection->floor_asked =
        names->profile.is_guest || !mono_is_due(pool->deaf_until, pool_logins_now(logins)) ? 0
                                                                                           : floor;
    logins->connections_count++;
    const struct pool_client_options options = {
        .loop = whole->loop,
        .log = whole->env->log,
        .pool = url,
        .user = credentials.user,
        .password =
            passed == PASSED_ALL ? credentials.password : names->profile.miner.options[passed],
        .is_password_secret = has_owners_password(connection),
        .difficulty_min = names->profile.needs.difficulty_min,
        .difficulty_asked = fmax(names->profile.needs.difficulty_min, connection->floor_asked),
        .number = logins->connections_count};
    connection->client = has_url ? pool_client_open(&options, &client_events, connection) : nullptr;
    if (connection->client != nullptr) {
        logins->connecting++;
        return connection;
    }
    free(connection);
    warnings_failed(&pool->warnings, UPSTREAM_UNREACHABLE,
                    has_url ? "the system lacks resources for a connection"
                            : "no known node of the pool serves miners of others");
    if (pool->connections == 0)
        choice_failed(&logins->pools->choice, route->pool, pool_logins_now(logins).mono,
                      pool_logins_now(logins));
    return nullptr;
}
