// Keeps the list of logins, and chooses the pool of each.
//
// One timer does all that is due (on_timer). Events change the state and wake the timer, which
// opens the connections of logins.
//
// A login leaves a pool that loses most of its work (answers.h), for 10 to 80 minutes. The other
// logins stay. Only if the pool loses the work of those, too, is it suspended for all.
#include "node/mining/upstream/pool_logins.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/pacing/backoff.h"
#include "node/mining/upstream/pool_logins_state.h"
#include "sharechain/store/record.h"

#define CONNECTING_MAX 16     // Each connection needs a thread until it is established.
#define SPREAD_MS      30000  // Logins return to a better pool within this time, not all at once.
#define FIRST_MS       20000  // A new login waits so long to learn whether a pool suits it.
#define NOTICE_MS      35000  // The notifications find a problem within this time.
#define OUTAGE_MS      300000 // A pool that is down for longer is not expected back.
#define AWAITED_MS     75000  // A device at its backup pool tries again within this time.
#define UNUSED_MS      1000 // No event tells when a feed expects no more shares, so a timer looks.

static bool is_refused(const struct pool_login *login, struct now now)
{
    return login->current == nullptr &&
           ((login->refusing != 0 && !mono_is_due(login->refusing_until, now)) ||
            !mono_is_due(login->suspended_until, now));
}

// True if each pool is suspended or closed to the login, or the node cannot connect, so that its
// miners need not wait.
static bool is_hopeless(const struct pool_logins *logins, const struct pool_login *login)
{
    if (login->lacks_files)
        return true;
    struct now now = pool_logins_now(logins);
    uint32_t closed = pool_login_forbidden(logins, login) |
                      (mono_is_due(login->refusing_until, now) ? 0 : login->refusing);
    for (size_t i = 0; i < logins->pools->count; i++) {
        if ((closed >> i & 1) == 0 && !choice_is_suspended(&logins->pools->choice, i, now))
            return false;
    }
    return true;
}

// When the login's miners get the node's own jobs because no pool serves them. They first wait for
// a new connection to a pool, because a change of feed may disconnect them. If no pool suits them,
// they will mine solo for good, so the wait lasts until the owner has been notified.
static struct mono_time yield_at(const struct pool_logins *logins, const struct pool_login *login)
{
    if (login->current != nullptr || pool_login_use(logins, login) != UPSTREAMS_PREFERRED)
        return MONO_NEVER;
    if (is_hopeless(logins, login))
        return login->idle_since;
    int64_t wait_ms = login->is_new                               ? FIRST_MS
                      : login->is_unsuited && !login->has_yielded ? NOTICE_MS
                                                                  : CHANGE_MS;
    return mono_after(login->idle_since, wait_ms);
}

static void update_yield(const struct pool_logins *logins, struct pool_login *login)
{
    bool yields = mono_is_due(yield_at(logins, login), pool_logins_now(logins));
    login->has_yielded |= yields && login->is_unsuited;
    login->is_new &= !yields;
    stratum_feed_yield(logins->options->stratum, login->waiting, yields, pool_logins_now(logins));
}

// Miners that no pool suits stay only if the node has jobs for them. Otherwise they are refused.
static bool stays_unsuited(const struct pool_logins *logins, const struct pool_login *login)
{
    return login->is_unsuited && pool_login_use(logins, login) != UPSTREAMS_FALL_BACK;
}

static size_t pool_for(const struct pool_logins *logins, const struct pool_login *login)
{
    const struct pool_needs needs = pool_login_needs(logins, login);
    struct pool_needs wishes = needs;
    struct now now = pool_logins_now(logins);
    wishes.refusing |= login->avoided | pool_login_flawed(logins, login).bearable;
    size_t pool = pool_list_choose(logins->pools, &wishes, now);
    return pool != CHOICE_NONE ? pool : pool_list_choose(logins->pools, &needs, now);
}

static void remove_login(struct pool_logins *logins, size_t i)
{
    struct pool_login *login = logins->items[i];
    pool_connection_drop(login->next);
    pool_connection_drop(login->current);
    stratum_feed_close(logins->options->stratum, login->waiting, pool_logins_now(logins));
    for (struct pool_connection *each = logins->retired; each != nullptr; each = each->next_retired)
        each->sender = each->sender != login ? each->sender : nullptr;
    logins->items[i] = logins->items[--logins->count];
    free(login);
}

void pool_logins_remove_all(struct pool_logins *logins)
{
    for (size_t i = 0; i < logins->pools->count; i++)
        pool_connection_drop(logins->tests[i]);
    while (logins->count > 0)
        remove_login(logins, logins->count - 1);
    logins->unpaid_until = (struct mono_time){};
    for (struct pool_connection *each = logins->retired; each != nullptr; each = each->next_retired)
        each->pool = CHOICE_NONE; // Another pool may get its number.
}

static void on_waiting_miner_left(void *context)
{
    pool_logins_wake(context);
}

static struct pool_route route_to(const struct pool_logins *logins, size_t pool)
{
    return (struct pool_route){.pool = pool, .url = logins->pools->items[pool].url};
}

// A lack of files says nothing about the pool, so it is no failure of one.
static bool has_files(struct pool_logins *logins, struct pool_login *login, struct now now)
{
    enum spare_files files = pool_logins_find_files(logins, login);
    bool is_lacking = files == FILES_LACKING && login->current == nullptr;
    if (is_lacking && !login->profile.is_guest) {
        if (mono_is_due(logins->starved_until, now))
            warnings_files(&logins->pools->warnings);
        logins->starved_until = mono_after(now.mono, STRATUM_UNSERVED_MS);
    }
    if (is_lacking) // Only a miner that is here gets the next free files.
        login->awaited_until = (struct mono_time){};
    if (files != FILES_PROMISED && login->lacks_files != is_lacking) {
        login->lacks_files = is_lacking;
        pool_logins_wake(logins);
    }
    return files == FILES_SPARE;
}

// Connects the login to the pool that it should use. Returns false if there is none for now.
static bool connect_login(struct pool_logins *logins, struct pool_login *login, struct now now)
{
    if (login->current == nullptr && mono_is_due(login->refusing_until, now))
        login->refusing = 0;
    if (login->current == nullptr && mono_is_due(login->suspended_until, now))
        login->suspended = 0;
    if (login->current == nullptr && mono_is_due(login->unsuited_until, now))
        login->unsuitable = 0;
    if (mono_is_due(login->avoided_until, now))
        login->avoided = 0;
    size_t pool = pool_for(logins, login);
    if (login->next != nullptr && login->next->pool != pool)
        pool_connection_drop(login->next);
    if (login->redirect.pool != pool)
        login->redirect.redirects = 0;
    if (pool == CHOICE_NONE)
        return false;
    const struct pool_connection *current = login->current;
    bool is_waiting = login->wait_pool == pool && !mono_is_due(login->wait_until, now);
    bool is_connected = login->next != nullptr || (current != nullptr && current->pool == pool &&
                                                   current->state == CONNECTION_SERVING);
    size_t most = login->profile.is_guest ? CONNECTING_MAX / 2 : CONNECTING_MAX;
    if (is_connected || is_waiting || logins->connecting >= most || !has_files(logins, login, now))
        return true;
    struct pool_route route =
        login->redirect.redirects > 0 ? login->redirect : route_to(logins, pool);
    login->redirect.redirects = 0;
    login->next = pool_connection_open(logins, &route, login);
    if (login->next != nullptr) {
        login->next->login = login;
    } else {
        pool_login_delay(login, pool, mono_after(now.mono, RETRY_MS));
        pool_logins_wake(logins); // Another pool may be the chosen one now.
    }
    return true;
}

// Finds the need for which the login skips a pool, and warns of it.
static enum stratum_lack explain_lack(struct pool_logins *logins, const struct pool_login *login,
                                      struct pool_terms *terms, struct error *reason)
{
    const struct pool_needs needs = pool_login_needs(logins, login);
    for (size_t i = 0; i < logins->pools->count; i++) {
        struct listed_pool *pool = &logins->pools->items[i];
        enum stratum_lack lack = pool_list_find_lack(pool, &needs, pool_logins_now(logins), reason);
        if (lack == STRATUM_LACKS_NOTHING)
            continue;
        warnings_terms(&pool->warnings, login->profile.credentials.user, lack, reason->text,
                       pool_logins_now(logins));
        *terms = pool->terms;
        return lack;
    }
    *terms = login->unsuitable_terms;
    return login->unsuitable == 0 ? STRATUM_LACKS_NOTHING
                                  : terms_find_lack(terms, &needs.miners, needs.rolled, reason);
}

// True if a pool that is down has worked before, and would suit the login.
static bool awaits_suitable_pool(const struct pool_logins *logins, const struct pool_login *login,
                                 struct now now)
{
    const struct pool_needs needs = pool_login_needs(logins, login);
    for (size_t i = 0; i < logins->pools->count; i++) {
        const struct listed_pool *pool = &logins->pools->items[i];
        if ((needs.refusing >> i & 1) == 0 && pool->terms.room > 0 &&
            pool_list_find_lack(pool, &needs, now, nullptr) == STRATUM_LACKS_NOTHING)
            return !mono_is_due(mono_after(login->idle_since, OUTAGE_MS), now);
    }
    return false;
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
    login->is_unsuited = lack != STRATUM_LACKS_NOTHING && !awaits_suitable_pool(logins, login, now);
    if (login->is_new && login->is_unsuited) // the time for the notice begins now
        login->idle_since = now.mono;
    login->is_new = false;
    update_yield(logins, login);
    if (lack == STRATUM_LACKS_NOTHING)
        return;
    error_set(&login->obstacle, STRATUM_STAYS "the fall-back %s.", reason.text);
    if (login->profile.is_diverted)
        stratum_feed_end_diversion(logins->options->stratum, login->waiting, now);
    else if (pool_login_use(logins, login) == UPSTREAMS_FALL_BACK)
        stratum_feed_refuse(logins->options->stratum, login->waiting,
                            &(struct stratum_mismatch){lack, terms.coinbase_size, reason.text},
                            now);
}

// When miners without work have waited long enough.
static struct mono_time idle_at(const struct pool_logins *logins, const struct pool_login *login)
{
    if (login->current != nullptr)
        return MONO_NEVER;
    int64_t wait_ms = login->profile.is_diverted ? FIRST_MS : IDLE_MAX_MS; // these can mine solo
    return mono_after(login->idle_since, is_hopeless(logins, login) ? 0 : wait_ms);
}

static void serve_login(struct pool_logins *logins, struct pool_login *login, struct now now)
{
    const struct pool_needs needs = pool_login_needs(logins, login);
    struct pool_connection *current = login->current;
    update_yield(logins, login);
    if (current != nullptr && (pool_login_forbidden(logins, login) >> current->pool & 1) != 0)
        pool_connection_drop(current);
    else if (current != nullptr && pool_connection_check_flaws(current) &&
             pool_connection_check_terms(current, &needs.miners, needs.rolled) &&
             mono_is_due(current->renew_at, now))
        current->state = CONNECTION_LEAVING;
    if (!connect_login(logins, login, now) && login->current == nullptr)
        handle_unserved(logins, login, now);
    if (login->profile.is_diverted && mono_is_due(idle_at(logins, login), now))
        stratum_feed_end_diversion(logins->options->stratum, login->waiting, now);
}

static struct mono_time login_deadline(const struct pool_logins *logins,
                                       const struct pool_login *login, struct now now)
{
    const struct mono_time times[] = {
        login->wait_until,
        login->suspended_until,
        yield_at(logins, login),
        idle_at(logins, login),
        login->current != nullptr ? login->current->renew_at : login->unsuited_until,
        login->current != nullptr ? login->current->unmarked_at : MONO_NEVER,
        logins->pools->payees.held_until,
        logins->files[login->profile.is_guest].retry_at};
    struct mono_time next = MONO_NEVER;
    for (size_t i = 0; i < sizeof(times) / sizeof(times[0]); i++)
        next = mono_is_due(times[i], now) ? next : mono_min(next, times[i]);
    for (size_t i = 0; i < logins->pools->count; i++) {
        if (!mono_is_due(login->flaws[i].retry_at, now))
            next = mono_min(next, login->flaws[i].retry_at);
    }
    if (login->next != nullptr)
        return next;
    const struct pool_needs needs = pool_login_needs(logins, login);
    next = mono_min(next, pool_list_deadline(logins->pools, &needs, now));
    return login->current == nullptr && login->refusing != 0 ? mono_min(next, login->refusing_until)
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
            if (login->current != nullptr)
                pool_login_delay(login, logins->pools->choice.current,
                                 mono_after(now.mono, wait_ms));
        }
    }
    for (size_t pool; (pool = choice_probe(&logins->pools->choice, now)) != CHOICE_NONE;) {
        const struct pool_route route = route_to(logins, pool);
        pool_connection_open_test(logins, &route);
    }
}

static void leave_pool(struct pool_login *login, size_t pool)
{
    login->answers[pool] = (struct answers){.bad = 0};
    if (login->next != nullptr && login->next->pool == pool)
        pool_connection_drop(login->next);
    if (login->current != nullptr && login->current->pool == pool)
        pool_connection_drop(login->current);
}

// True if the pool has a connection of the owner's miners whose last shares it has not lost.
static bool serves_owner(const struct pool_logins *logins, size_t pool)
{
    for (size_t i = 0; i < logins->count; i++) {
        const struct pool_login *login = logins->items[i];
        if (!login->profile.is_guest && login->current != nullptr && login->current->pool == pool &&
            !answers_are_losing(&login->answers[pool]))
            return true;
    }
    return false;
}

static void give_up_pool(struct pool_logins *logins, struct pool_login *login, size_t pool,
                         struct now now)
{
    leave_pool(login, pool);
    pool_logins_wake(logins);
    if (!login->profile.is_guest && !serves_owner(logins, pool)) {
        pool_list_suspend(logins->pools, pool, login->loss.text, now);
        pool_connection_drop(logins->tests[pool]);
        for (size_t i = 0; i < logins->count; i++)
            leave_pool(logins->items[i], pool);
        return;
    }
    if (mono_is_due(mono_after(login->suspended_until, CHOICE_LASTING_MS), now))
        login->suspensions = 0;
    login->suspended |= 1u << pool;
    login->suspended_until = mono_after(
        now.mono, backoff_after(++login->suspensions, CHOICE_SUSPEND_MS, CHOICE_SUSPEND_MAX_MS));
    if (!login->profile.is_guest)
        warnings_login_left(&logins->pools->items[pool].warnings, login->profile.credentials.user,
                            login->loss.text, login->suspended_until);
}

// A login outlasts a pause of its miners while the pool loses its shares. Otherwise a slow miner
// might never send enough of them for a verdict.
static bool is_on_trial(const struct pool_login *login, struct now now)
{
    return login->current != nullptr && answers_are_losing(&login->answers[login->current->pool]) &&
           !mono_is_due(mono_after(login->current->share_at, CHOICE_SUSPEND_MS), now);
}

static void on_timer(void *context, struct now now)
{
    struct pool_logins *logins = context;
    struct mono_time next = MONO_NEVER, soon = mono_after(now.mono, UNUSED_MS);
    logins->is_woken = false;
    for (size_t i = 0; i < logins->count; i++) {
        for (size_t pool = 0; pool < logins->pools->count; pool++) {
            if (answers_fail(&logins->items[i]->answers[pool]))
                give_up_pool(logins, logins->items[i], pool, now);
        }
    }
    if (logins->count > 0) {
        tick_choice(logins, now);
        next = choice_next_deadline(&logins->pools->choice);
    }
    // A login outlasts its last miner for a moment, so that a miner that reconnects finds it.
    for (size_t i = logins->count; i-- > 0;) {
        struct pool_login *login = logins->items[i];
        struct stratum_feed_view feed = stratum_feed_view(pool_login_feed(login), now);
        if (feed.miners > 0 || is_refused(login, now) || is_on_trial(login, now) ||
            !mono_is_due(login->awaited_until, now) || (logins->is_probing && i == 0)) {
            serve_login(logins, login, now);
            next = mono_min(next, login_deadline(logins, login, now));
        } else if (!feed.expects_shares &&
                   (login->current != nullptr || mono_is_due(login->unsuited_until, now))) {
            remove_login(logins, i);
        }
        next = feed.miners == 0 ? mono_min(next, soon) : next;
    }
    pool_connection_free_retired(logins, false);
    // An event in this call may have set the timer to the next turn, which must not be delayed.
    if (!logins->is_woken)
        net_timer_start(logins->timer, logins->retired != nullptr ? mono_min(next, soon) : next);
}

size_t pool_logins_count(const struct pool_logins *logins)
{
    return logins->count;
}

// The time of the login's last share; 0 if it has sent none.
static int64_t last_share_ms(const struct pool_login *login)
{
    return login->current != nullptr ? login->current->share_at.ms : 0;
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
    stratum_feed_disconnect(logins->options->stratum, pool_login_feed(logins->items[idlest]),
                            pool_logins_now(logins));
    remove_login(logins, idlest);
    return true;
}

bool pool_logins_add(struct pool_logins *logins, const struct login_profile *profile)
{
    if (!make_room(logins, profile->is_guest))
        return false;
    struct pool_login *login = memory_new(1, sizeof(*login));
    login->profile = *profile;
    login->is_new = true;
    error_set(&login->loss, "pool loses most shares");
    login->waiting = stratum_feed_open(
        &(struct stratum_feed_events){.context = logins, .miner_left = on_waiting_miner_left});
    login->idle_since = pool_logins_now(logins).mono;
    logins->items[logins->count++] = login;
    return true;
}

void pool_logins_join(struct pool_logins *logins, size_t number, struct channel_id miner,
                      const struct stratum_needs *needs, bool shares_name)
{
    struct pool_login *login = logins->items[number];
    struct now now = pool_logins_now(logins);
    // A miner that no pool suits is refused without a wait, and proves no failure of the pools.
    bool is_retry = !mono_is_due(login->awaited_until, now) && !error_is_set(&login->obstacle);
    if (stratum_feed_view(pool_login_feed(login), now).miners == 0 && !is_refused(login, now) &&
        !stays_unsuited(logins, login) && !login->is_new && !is_retry)
        login->idle_since = now.mono;
    login->shares_name |= shares_name;
    stratum_needs_add(&login->profile.needs, needs);
    if (login->current != nullptr)
        pool_connection_check_terms(login->current, &login->profile.needs, login->rolled);
    if (login->current == nullptr)
        login->awaited_until = mono_after(now.mono, AWAITED_MS);
    stratum_feed_assign(logins->options->stratum, miner, pool_login_feed(login), now);
    pool_logins_wake(logins);
}

const struct login_profile *pool_logins_profile(const struct pool_logins *logins, size_t number)
{
    return &logins->items[number]->profile;
}

// The flaw that keeps a login without work from the first such pool.
static enum flaw_kind find_flaw(const struct pool_logins *logins, const struct pool_login *login)
{
    for (size_t i = 0; i < logins->pools->count && login->current == nullptr; i++) {
        if (pool_login_minds(logins, login, login->flaws[i].kind))
            return login->flaws[i].kind;
    }
    return FLAW_NONE;
}

struct login_view pool_logins_view(const struct pool_logins *logins, size_t number)
{
    const struct pool_login *login = logins->items[number];
    struct now now = pool_logins_now(logins);
    struct login_view view = {.feed = pool_login_feed(login),
                              .has_work = login->current != nullptr};
    view.miners = stratum_feed_view(view.feed, now).miners;
    view.group = login->profile.group;
    view.is_diverted = login->profile.is_diverted;
    view.yields = mono_is_due(yield_at(logins, login), now);
    view.is_refused = is_refused(login, now);
    view.is_barred = pool_login_is_barred(logins, login);
    view.flaw = find_flaw(logins, login);
    view.has_met_pool = view.is_refused || pool_login_flawed(logins, login).closed != 0;
    view.is_unproven = login->suspensions > 0 && !login->profile.is_guest &&
                       !(view.has_work && login->current->has_delivered);
    view.is_unsuited = stays_unsuited(logins, login);
    view.pool = view.has_work ? login->current->pool : CHOICE_NONE;
    view.doubts.shares_name = login->shares_name;
    view.doubts.lacks_payment = view.has_work && pool_connection_lacks_payment(login->current);
    view.lacks_aux = view.has_work && pool_connection_lacks_aux(login->current);
    view.is_served = view.has_work || !mono_is_due(login->served_until, now);
    view.is_idle = view.miners > 0 && mono_is_due(idle_at(logins, login), now);
    return view;
}

bool pool_logins_has_unpaid_diverted(const struct pool_logins *logins)
{
    return !logins->rivals.is_pool_chosen &&
           !mono_is_due(logins->unpaid_until, pool_logins_now(logins));
}

bool pool_logins_lack_files(const struct pool_logins *logins)
{
    return !mono_is_due(logins->starved_until, pool_logins_now(logins));
}

const char *pool_logins_obstacle(const struct pool_logins *logins, const struct stratum_feed *feed)
{
    for (size_t i = 0; i < logins->count; i++) {
        const struct pool_login *login = logins->items[i];
        if (login->waiting != feed)
            continue;
        if (pool_login_is_barred(logins, login))
            return STRATUM_STAYS "its address may not mine for the user at the fall-back pool.";
        if (login->lacks_files)
            return STRATUM_STAYS "the node has reached its limit of open files.";
        if (find_flaw(logins, login) == FLAW_UNMARKED)
            return STRATUM_STAYS "the fall-back pool does not mine Dogecoin.";
        if (error_is_set(&login->obstacle))
            return login->obstacle.text;
        if (!mono_is_due(login->suspended_until, pool_logins_now(logins)))
            return STRATUM_STAYS "the fall-back pool has lost most of its work.";
        return login->refusing != 0 ? STRATUM_STAYS
                   "the fall-back pool refuses its user name or password."
                                    : STRATUM_STAYS "no fall-back pool has work for it at present.";
    }
    return nullptr;
}

void pool_logins_set_use(struct pool_logins *logins, enum stratum_group group,
                         enum upstreams_use use)
{
    if (logins->uses[group] == use)
        return;
    logins->uses[group] = use;
    for (size_t i = 0; i < logins->count; i++)
        update_yield(logins, logins->items[i]);
    pool_logins_wake(logins);
}

void pool_logins_set_probing(struct pool_logins *logins, bool is_probing)
{
    if (logins->is_probing != is_probing)
        pool_logins_wake(logins);
    logins->is_probing = is_probing;
    size_t owner = pool_logins_find_owner(logins);
    if (is_probing && owner < logins->count) { // a guest's name may be one that no pool answers
        struct pool_login *first = logins->items[0];
        logins->items[0] = logins->items[owner];
        logins->items[owner] = first;
    }
}

static void restore_aux_address(const struct pool_logins *logins, struct pool_login *login)
{
    for (size_t i = 0; i < logins->pools->count; i++)
        login->passed[i] = login->passed[i] == PASSED_SOLO ? PASSED_ALL : login->passed[i];
    if (login->next != nullptr && login->next->passed == PASSED_SOLO)
        pool_connection_drop(login->next);
    if (login->current != nullptr && login->current->passed == PASSED_SOLO)
        pool_connection_drop(login->current);
}

void pool_logins_set_rivals(struct pool_logins *logins, const struct upstreams_rivals *rivals)
{
    const struct upstreams_rivals before = logins->rivals;
    struct now now = pool_logins_now(logins);
    if (memcmp(&before, rivals, sizeof(before)) == 0)
        return;
    logins->rivals = *rivals;
    for (size_t i = 0; i < logins->count; i++) {
        struct pool_login *login = logins->items[i];
        enum stratum_group group = login->profile.group;
        bool lost_aux = before.has_aux_jobs && !rivals->has_aux_jobs && group == STRATUM_BOTH_COINS;
        bool lost_jobs = lost_aux || (before.has_jobs[group] && !rivals->has_jobs[group]);
        if (rivals->has_aux_jobs)
            restore_aux_address(logins, login);
        // A pool that has refused the login may accept it without the address.
        if (lost_aux && is_refused(login, now)) {
            login->refusing_until.ms = 0;
            login->idle_since = now.mono;
        }
        // The wait for a pool with a flaw begins only now.
        if (lost_jobs && pool_login_flawed(logins, login).bearable != 0)
            login->idle_since = now.mono;
    }
    pool_logins_wake(logins);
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

void pool_logins_load(struct pool_logins *logins)
{
    struct buffer value = buffer_init_fixed(&logins->stored_room, 1);
    if (record_get(logins->options->store, RECORD_UPSTREAM_ROOM, RECORD_NO_KEY, &value) ==
        FOUND_YES)
        stratum_expect_room(logins->options->stratum, logins->stored_room);
}

void pool_logins_free(struct pool_logins *logins)
{
    pool_logins_remove_all(logins);
    pool_connection_free_retired(logins, true);
    net_timer_free(logins->timer);
    free(logins);
}
