// Gives each miner a login, and reports where the miners are. pool_logins.c keeps the logins
// connected, and pool_list.c chooses their pools. The feed of a miner is its state:
//
//   own feed -> a login's   upstreams_take_miners; in a split, not for guests and other nodes
//                           upstreams_take_diverted, for one that cannot use the own work
//   a login's -> own feed   upstreams_return_miners, a change of the pools, or a split that begins
//                           and leaves this miner out; also if its extranonce overlaps that of
//                           another miner, or if outside a split no pool suits it
//   own feed -> closed      outside a split: it is another node, or no further login is allowed
//   a login's -> closed     upstreams_disconnect_idle, or its extranonce must change and cannot
//
// Invariants:
// - The miners of a login are paid in the same way, and the same pools suit them.
// - A guest logs in under its own names, and only at pools that pay addresses.
// - A fixed user serves only the addresses of payees.h. Others keep all else of the owner's port.
// - Miners share a login only if they have its credentials or its payout address.
#include "node/mining/upstream/upstreams.h"
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/telemetry/log.h"
#include "node/mining/upstream/pool_logins.h"

// Further workers of an address share these logins, because pools disconnect many small
// connections from one host.
#define LOGINS_PER_ADDRESS 8
// If the owner has configured {worker}, each worker gets its own login until the owner's miners
// have this many. Further workers share logins, which leaves the remainder for further addresses.
#define NAMED_LOGINS_MAX (POOL_LOGINS_MAX / 2)

struct upstreams {
    struct upstreams_options options;
    struct pool_list pools;
    struct upstreams_shares shares;
    struct pool_logins *logins;
    struct mono_time full_until; // see upstreams_is_full
};

static struct now now_of(const struct upstreams *upstreams)
{
    return net_loop_now(upstreams->options.loop);
}

// Returns true if the settings name other addresses than before.
static bool configure_payees(struct upstreams *upstreams, const struct config *config)
{
    struct payees *payees = &upstreams->pools.payees;
    bool has_changed = payees_configure(payees, config);
    if (has_changed && error_is_set(&payees->settings.unusable))
        log_event(upstreams->options.env->log, LOG_WARN, "upstream",
                  "an allowed address is ignored",
                  LOG_TEXT("reason", payees->settings.unusable.text));
    return has_changed;
}

struct upstreams *upstreams_new(const struct upstreams_options *options, upstreams_changed *changed,
                                void *context)
{
    struct upstreams *upstreams = memory_new(1, sizeof(*upstreams));
    upstreams->options = *options;
    upstreams->pools.warnings.log = options->env->log;
    upstreams->pools.payees = (struct payees){
        .chain = options->chain, .aux_chain = options->aux_chain, .store = options->store};
    configure_payees(upstreams, options->config);
    pool_list_read(&upstreams->pools, options->config, now_of(upstreams));
    upstreams->logins = pool_logins_new(&upstreams->options, &upstreams->pools, &upstreams->shares,
                                        changed, context);
    return upstreams;
}

void upstreams_load(struct upstreams *upstreams)
{
    pool_logins_load(upstreams->logins);
}

bool upstreams_load_payees(struct upstreams *upstreams, const struct miner_book *book)
{
    return payees_load(&upstreams->pools.payees, book, now_of(upstreams));
}

void upstreams_free(struct upstreams *upstreams)
{
    if (upstreams == nullptr)
        return;
    // The miners return to the own feed, and must get no job there.
    stratum_hold(upstreams->options.stratum, "stopping", now_of(upstreams));
    pool_logins_free(upstreams->logins);
    payees_clear(&upstreams->pools.payees);
    free(upstreams);
}

bool upstreams_is_configured(const struct upstreams *upstreams)
{
    return upstreams->pools.count > 0;
}

bool upstreams_configure(struct upstreams *upstreams, const struct config *config)
{
    if (!configure_payees(upstreams, config) && pool_list_matches(&upstreams->pools, config))
        return false;
    // Miners that shared a login may now need different ones.
    pool_logins_remove_all(upstreams->logins);
    pool_list_read(&upstreams->pools, config, now_of(upstreams));
    return true;
}

void upstreams_skip_own_pool(struct upstreams *upstreams, bool is_skipped)
{
    upstreams->pools.skips_own_pool = is_skipped;
}

void upstreams_set_use(struct upstreams *upstreams, enum stratum_group group,
                       enum upstreams_use use)
{
    pool_logins_set_use(upstreams->logins, group, use);
}

void upstreams_set_probing(struct upstreams *upstreams, bool is_probing)
{
    pool_logins_set_probing(upstreams->logins, is_probing);
}

void upstreams_set_rivals(struct upstreams *upstreams, const struct upstreams_rivals *rivals)
{
    pool_logins_set_rivals(upstreams->logins, rivals);
}

void upstreams_note_share(struct upstreams *upstreams, const struct script *payout)
{
    if (payees_note_share(&upstreams->pools.payees, payout, now_of(upstreams)) &&
        upstreams_has_fixed_user(upstreams))
        pool_logins_wake(upstreams->logins);
}

static enum stratum_group group_of(const struct stratum_session_view *miner)
{
    return miner->aux_payout != nullptr ? STRATUM_BOTH_COINS : STRATUM_ONE_COIN;
}

// Minimum difficulties with the same power of two count as equal, because a proxy has a different
// one for each channel.
static bool needs_the_same(const struct stratum_needs *a, const struct stratum_needs *b)
{
    return a->room_min == b->room_min && a->coinbase_max == b->coinbase_max &&
           a->coinbase_presumed == b->coinbase_presumed &&
           (a->version_mask != 0) == (b->version_mask != 0) &&
           ilogb(a->difficulty_min) == ilogb(b->difficulty_min);
}

// True if the same pools suit both, and pay both in the same way.
static bool is_alike(const struct login_profile *a, const struct login_profile *b)
{
    return strcmp(a->miner.options[PASSED_ALL], b->miner.options[PASSED_ALL]) == 0 &&
           a->group == b->group && a->is_guest == b->is_guest && a->is_diverted == b->is_diverted &&
           needs_the_same(&a->needs, &b->needs);
}

// True if the worker should get a login under its own name. Not if the own pool is listed: its
// other nodes allow a guest only few connections.
static bool has_own_name(const struct upstreams *upstreams, const struct login_profile *wanted)
{
    return upstreams->pools.names_workers && !wanted->is_guest && !upstreams->pools.has_own_pool;
}

// True if miners of these two addresses may share a login. Each other node of the own pool credits
// the address of the login, and a fixed user may stop serving an address that it serves on trial.
static bool may_mix(const struct pool_list *pools, const struct script *a, const struct script *b)
{
    return !pools->has_own_pool && payees_has(&pools->payees, a) && payees_has(&pools->payees, b);
}

// The number of a login that the miner can share: one with its credentials, or one of its address
// if there are many. The count of logins if it needs one of its own.
static size_t find_shared(const struct upstreams *upstreams, struct channel_id miner,
                          const struct login_profile *wanted)
{
    size_t count = pool_logins_count(upstreams->logins), of_address = 0, of_owner = 0;
    size_t emptiest = count, fewest = SIZE_MAX;
    for (size_t i = 0; i < count; i++) {
        const struct login_profile *profile = pool_logins_profile(upstreams->logins, i);
        of_owner += profile->is_guest ? 0 : 1;
        bool is_same_address = script_equal(&profile->payout, &wanted->payout);
        bool is_same =
            strcmp(profile->credentials.user, wanted->credentials.user) == 0 &&
            strcmp(profile->credentials.password, wanted->credentials.password) == 0 &&
            (is_same_address || may_mix(&upstreams->pools, &profile->payout, &wanted->payout));
        if (!(is_same || is_same_address) || !is_alike(profile, wanted))
            continue;
        struct login_view login = pool_logins_view(upstreams->logins, i);
        if (!stratum_feed_has_space(upstreams->options.stratum, login.feed, miner))
            continue;
        if (is_same)
            return i;
        of_address++;
        if (login.miners < fewest) {
            emptiest = i;
            fewest = login.miners;
        }
    }
    bool has_many = has_own_name(upstreams, wanted) ? of_owner >= NAMED_LOGINS_MAX
                                                    : of_address >= LOGINS_PER_ADDRESS;
    return has_many ? emptiest : count;
}

// Returns false if the miner needs a further login, and none is allowed.
static bool log_in(struct upstreams *upstreams, const struct stratum_session_view *miner)
{
    struct pool_logins *logins = upstreams->logins;
    struct login_profile wanted = {.payout = *miner->payout,
                                   .group = group_of(miner),
                                   .is_guest = miner->is_guest,
                                   .is_diverted = miner->is_diverted,
                                   .needs = miner->needs};
    credentials_read_miner(&wanted.miner, miner, upstreams->options.aux_chain);
    // Even beside {address}, the owner's patterns may name a payee, such as an address in doge=.
    credentials_write(miner->is_guest ? nullptr : &upstreams->pools.patterns, &wanted.miner,
                      &wanted.credentials);
    if (!miner->is_guest && upstreams_has_fixed_user(upstreams))
        payees_note_login(&upstreams->pools.payees, miner->payout, now_of(upstreams));
    size_t number = find_shared(upstreams, miner->channel, &wanted);
    if (number == pool_logins_count(logins)) {
        if (!pool_logins_add(logins, &wanted))
            return false;
        number = pool_logins_count(logins) - 1;
    }
    const struct credentials *names = &pool_logins_profile(logins, number)->credentials;
    bool shares_name = upstreams->pools.names_workers && !wanted.is_guest &&
                       (strcmp(names->user, wanted.credentials.user) != 0 ||
                        strcmp(names->password, wanted.credentials.password) != 0);
    if (shares_name)
        warnings_shared_name(&upstreams->pools.warnings, wanted.credentials.user,
                             has_own_name(upstreams, &wanted) ? NAMED_LOGINS_MAX
                                                              : LOGINS_PER_ADDRESS);
    pool_logins_join(logins, number, miner->channel, &wanted.needs, shares_name);
    return true;
}

// True if the miner must have no login, even if a fall-back has given it one.
static bool is_exempt(bool is_split, bool is_guest, const char *user_agent)
{
    return is_split && (is_guest || stratum_is_node(user_agent));
}

// Returns false if the miner stays where it is.
static bool place(struct upstreams *upstreams, struct channel_id channel, bool is_split)
{
    struct stratum *stratum = upstreams->options.stratum;
    struct now now = now_of(upstreams);
    struct stratum_session_view miner;
    if (!stratum_find_session(stratum, channel, now, &miner))
        return true; // The move of another miner has ended their common connection.
    if (is_exempt(is_split, miner.is_guest, miner.user_agent)) {
        stratum_feed_assign(stratum, channel, nullptr, now);
        return true;
    }
    if (!stratum_is_node(miner.user_agent) && log_in(upstreams, &miner))
        return true;
    if (is_split)
        return false;
    if (stratum_is_node(miner.user_agent))
        return stratum_disconnect(stratum, channel, now);
    if (!miner.is_guest)
        upstreams->full_until = mono_after(now.mono, STRATUM_REFUSING_MS);
    stratum_turn_away(stratum, channel, now); // The miner then looks for work elsewhere.
    return true;
}

// Miners on the wrong feed are collected first, because the engine must not be called while it
// lists them.
struct misplaced {
    bool are_diverted; // collect the diverted miners of all groups instead
    enum stratum_group group;
    bool is_split;
    struct channel_id ids[UPSTREAMS_MOVES_AT_ONCE];
    size_t count, most;
    bool has_more;
};

static void collect(void *context, const struct stratum_session_line *miner)
{
    struct misplaced *all = context;
    bool needs_login = !is_exempt(all->is_split, miner->peer->is_guest, miner->user_agent);
    if (miner->payee == nullptr || needs_login == (miner->feed != nullptr) ||
        miner->is_diverted != all->are_diverted ||
        (!all->are_diverted && stratum_group_of(miner->payee) != all->group))
        return;
    all->has_more = all->count == all->most;
    if (all->has_more)
        return;
    all->ids[all->count++] = miner->channel;
}

// One step of a search. The next one continues behind the last miner that this one has tried.
static void take_some(struct upstreams *upstreams, struct misplaced *all, size_t most,
                      struct upstreams_search *search)
{
    struct stratum *stratum = upstreams->options.stratum;
    size_t left = most > search->moved ? most - search->moved : 0;
    all->most = left < UPSTREAMS_MOVES_AT_ONCE ? left : UPSTREAMS_MOVES_AT_ONCE;
    stratum_next_lines(stratum, &search->walk, now_of(upstreams), collect, all);
    for (size_t i = 0; i < all->count; i++) {
        // The pools may have been removed since. The next login is then refused with the reason.
        search->moved += upstreams_is_configured(upstreams)
                             ? place(upstreams, all->ids[i], all->is_split)
                             : stratum_disconnect(stratum, all->ids[i], now_of(upstreams));
    }
    if (all->has_more && all->count > 0)
        search->walk = stratum_walk_behind(all->ids[all->count - 1]);
    search->has_more = search->moved >= most && !search->walk.is_done;
    search->walk.is_done |= search->has_more;
}

void upstreams_take_miners(struct upstreams *upstreams, enum stratum_group group, size_t most,
                           struct upstreams_search *search)
{
    struct misplaced all = {.group = group,
                            .is_split = pool_logins_is_split(upstreams->logins, group)};
    take_some(upstreams, &all, most, search);
}

void upstreams_take_diverted(struct upstreams *upstreams, struct upstreams_search *search)
{
    take_some(upstreams, &(struct misplaced){.are_diverted = true}, SIZE_MAX, search);
}

static bool moves_with(const struct login_view *login, enum stratum_group group)
{
    return login->group == group && !login->is_diverted;
}

size_t upstreams_return_miners(struct upstreams *upstreams, enum stratum_group group, size_t most,
                               bool only_unserved)
{
    size_t count = 0;
    for (size_t i = 0; i < pool_logins_count(upstreams->logins); i++) {
        struct login_view login = pool_logins_view(upstreams->logins, i);
        if (moves_with(&login, group) && (!only_unserved || !login.is_served))
            count += stratum_feed_move(upstreams->options.stratum, login.feed, nullptr,
                                       most - count, now_of(upstreams));
    }
    return count;
}

size_t upstreams_count_idle(const struct upstreams *upstreams, enum stratum_group group)
{
    size_t count = 0;
    for (size_t i = 0; i < pool_logins_count(upstreams->logins); i++) {
        struct login_view login = pool_logins_view(upstreams->logins, i);
        if (moves_with(&login, group) && login.is_idle && !login.is_barred &&
            !pool_logins_profile(upstreams->logins, i)->is_guest)
            count += login.miners;
    }
    return count;
}

void upstreams_disconnect_idle(struct upstreams *upstreams, enum stratum_group group)
{
    for (size_t i = 0; i < pool_logins_count(upstreams->logins); i++) {
        struct login_view login = pool_logins_view(upstreams->logins, i);
        if (moves_with(&login, group) && login.is_idle)
            stratum_feed_disconnect(upstreams->options.stratum, login.feed, now_of(upstreams));
    }
}

void upstreams_continue(struct upstreams *upstreams, const struct upstreams_shares *shares)
{
    upstreams->shares.sent += shares->sent;
    upstreams->shares.lost += shares->lost + shares->unanswered;
}

// The chosen pool, unless all miners need another one.
static size_t pool_in_use(const struct pool_list *pools)
{
    size_t chosen = pools->choice.current;
    for (size_t i = 0; i < pools->count; i++) {
        if (pools->items[chosen].connections == 0 && pools->items[i].connections > 0)
            return i;
    }
    return chosen;
}

bool upstreams_is_full(const struct upstreams *upstreams)
{
    return !mono_is_due(upstreams->full_until, now_of(upstreams));
}

bool upstreams_lack_files(const struct upstreams *upstreams)
{
    return pool_logins_lack_files(upstreams->logins);
}

bool upstreams_has_fixed_user(const struct upstreams *upstreams)
{
    return pool_list_has_fixed_payee(&upstreams->pools);
}

const struct payees *upstreams_payees(const struct upstreams *upstreams)
{
    return &upstreams->pools.payees;
}

bool upstreams_bars(const struct upstreams *upstreams, const struct script *payout)
{
    return pool_list_bars(&upstreams->pools, payout, now_of(upstreams));
}

bool upstreams_lack_proof(const struct upstreams *upstreams)
{
    for (size_t i = 0; i < upstreams->pools.count; i++) {
        const struct listed_pool *pool = &upstreams->pools.items[i];
        if ((pool->connections > 0 && pool->accepted == 0) ||
            (pool->was_suspended && pool_logins_count(upstreams->logins) > 0))
            return true;
    }
    for (size_t i = 0; i < pool_logins_count(upstreams->logins); i++) {
        if (pool_logins_view(upstreams->logins, i).is_unproven)
            return true;
    }
    return false;
}

bool upstreams_is_own_pool(const struct upstreams *upstreams)
{
    const struct pool_list *pools = &upstreams->pools;
    return pools->has_own_pool && pools->items[pool_in_use(pools)].url.is_own_pool;
}

struct upstreams_view upstreams_view(const struct upstreams *upstreams)
{
    const struct pool_list *pools = &upstreams->pools;
    struct now now = now_of(upstreams);
    struct login_doubts doubts[CONFIG_LIST_MAX] = {{.shares_name = false}};
    struct upstreams_view view = {.shares = upstreams->shares,
                                  .pools_count = pools->count,
                                  .has_unpaid = pool_logins_has_unpaid_diverted(upstreams->logins)};
    for (size_t i = 0; i < pool_logins_count(upstreams->logins); i++) {
        struct login_view login = pool_logins_view(upstreams->logins, i);
        view.group_miners[login.group] += login.yields || login.is_diverted ? 0 : login.miners;
        bool is_owners = !pool_logins_profile(upstreams->logins, i)->is_guest;
        view.is_yielding |= is_owners && login.yields && login.miners > 0;
        view.is_owner_refused |= is_owners && login.is_refused;
        view.has_unpaid |= is_owners && login.miners > 0 && login.flaw == FLAW_UNPAID;
        view.has_unmarked |= is_owners && login.miners > 0 && login.flaw == FLAW_UNMARKED;
        view.unsuited += is_owners && login.is_unsuited ? login.miners : 0;
        view.without_aux += is_owners && login.lacks_aux ? login.miners : 0;
        if (is_owners && login.has_work) {
            doubts[login.pool].shares_name |= login.doubts.shares_name;
            doubts[login.pool].lacks_payment |= login.doubts.lacks_payment;
            view.has_unpaid_work |= login.doubts.lacks_payment;
        }
        view.is_refusing = view.is_refusing || login.has_met_pool;
        view.is_serving = view.is_serving || login.is_served;
        view.is_waiting = view.is_waiting || !login.has_work;
    }
    for (size_t i = 0; i < pools->count; i++) {
        const struct listed_pool *pool = &pools->items[i];
        view.pools[i] =
            (struct upstreams_pool){.url = pool->text,
                                    .is_current = i == pool_in_use(pools),
                                    .is_own_pool = pool->url.is_own_pool,
                                    .error = pool->warnings.failure.text,
                                    .is_in_use = pool->connections > 0,
                                    .loss = choice_is_suspended(&pools->choice, i, now)
                                                ? pool->warnings.failure.text
                                                : warnings_loss_text(&pool->warnings, now),
                                    .warning = warnings_text(&pool->warnings, now),
                                    .doubt = warnings_doubt_text(&doubts[i]),
                                    .accepted = pool->accepted,
                                    .rejected = pool->rejected,
                                    .difficulty = pool->terms.difficulty};
    }
    return view;
}

const char *upstreams_url_of(const struct upstreams *upstreams,
                             const struct stratum_session_view *miner)
{
    size_t pool = pool_logins_pool_of(miner->feed, now_of(upstreams));
    return pool != CHOICE_NONE && !miner->has_own_jobs ? upstreams->pools.items[pool].text
                                                       : nullptr;
}

const char *upstreams_split_obstacle(const struct upstreams *upstreams,
                                     const struct stratum_session_view *miner)
{
    if (!pool_logins_is_split(upstreams->logins, group_of(miner)) || !miner->is_authorized ||
        miner->is_diverted)
        return nullptr;
    if (miner->split_obstacle != nullptr)
        return miner->split_obstacle;
    if (stratum_is_node(miner->user_agent))
        return STRATUM_STAYS "it is another node, whose work could return to itself.";
    if (miner->feed == nullptr && pool_logins_count(upstreams->logins) == POOL_LOGINS_MAX)
        return STRATUM_STAYS "the node has the maximum of 1024 logins at fall-back pools.";
    return pool_logins_obstacle(upstreams->logins, miner->feed);
}
