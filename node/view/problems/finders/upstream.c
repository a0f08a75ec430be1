// The problems of fall-back pools.
#include "node/coin/address.h"
#include "node/mining/upstream/payees.h"
#include "node/view/work/choice.h"
#include "node/view/miners/own_miners.h"
#include "node/view/problems/search.h"
#include "node/view/work/upstream.h"

// Nothing shows whether the pools suit a miner while it waits for one, was sent away, or has not
// returned after a restart.
static bool may_lack_pool(const struct problem_search *search)
{
    return (search->feeds.is_away || search->feeds.split_percent > 0) &&
           (search->feeds.has_waiting_login || problem_is_early(search, STRATUM_UNSERVED_MS) ||
            view_turned_away(search->view).all.unserved > 0);
}

// A pool that drops each connection after a job still counts as usable, so the checklist of a new
// node would say for ever that it connects. Other nodes report that they need a fall-back pool.
static enum finding find_failing_old_pool(struct problem_search *search)
{
    struct view_upstream upstream;
    if (firsts_has(&search->mining->firsts, FIRST_POOL) || search->has_fault ||
        search->mining->work.plan.supply[STRATUM_ONE_COIN] != SUPPLY_FALL_BACK ||
        !view_upstream(search->view, &upstream) || upstream.miners == 0 ||
        !error_is_set(&upstream.problem))
        return problem_absent_unless(
            problem_may_lack_service(search) || may_lack_pool(search) ||
            upstreams_lack_proof(feeds_upstreams(search->mining->miners.feeds)));
    write_format(&search->text, "The fall-back pool fails: %s", upstream.problem.text);
    write_text(&search->advice, "If it lasts, check the pool's URL, or replace it (upstream-url).");
    return problem_add(search,
                       (struct view_problem){.idles_miner = true,
                                             .may_be_stranger = !view_has_miners(search->view)});
}

// Such a pool counts as one that refuses the miner's Dogecoin address.
static enum finding find_unmarked(struct problem_search *search)
{
    if (!search->feeds.has_unmarked) {
        enum finding other = find_failing_old_pool(search);
        // Without own jobs, miners work at such a pool.
        return other == FINDING_ABSENT && search->feeds.without_aux > 0 ? FINDING_UNKNOWN : other;
    }
    write_text(&search->text, "A fall-back pool does not mine Dogecoin.");
    write_text(&search->advice,
               "Miners with a Dogecoin address get this node's jobs until it does. If it lasts, "
               "choose a pool that pays Dogecoin (upstream-url).");
    return problem_add(search,
                       (struct view_problem){.idles_miner = view_is_mining_solo(search->view),
                                             .may_be_stranger = !view_has_miners(search->view)});
}

static enum finding find_refused_name(struct problem_search *search)
{
    if (!search->feeds.is_name_refused)
        return find_unmarked(search);
    write_text(&search->text, "A fall-back pool refuses the user name of a miner.");
    struct view_upstream upstream;
    write_text(&search->advice, "That miner earns nothing there. ");
    if (view_upstream(search->view, &upstream) && error_is_set(&upstream.problem))
        write_text(&search->advice, upstream.problem.text);
    else // the pool serves other miners
        write_text(&search->advice, "The log has the pool's reason");
    problem_end_sentence(&search->advice);
    write_text(&search->advice,
               " If it lasts, check the pool's URL and user name (upstream-url, upstream-user).");
    const struct work_plan *plan = &search->mining->work.plan;
    bool goes_solo = plan->supply[STRATUM_ONE_COIN] == SUPPLY_RESERVE;
    bool is_owners = view_turned_away(search->view).nearby.unserved > 0 ||
                     (goes_solo && view_has_miners(search->view));
    return problem_add(
        search, (struct view_problem){.may_be_stranger = !is_owners,
                                      .idles_miner = goes_solo || plan->jobs == WORK_JOBS_NONE});
}

static enum finding find_rejecting_upstream(struct problem_search *search)
{
    char host[VIEW_HOST_SIZE];
    const char *words;
    if (!view_upstream_rejecting(search->view, host, &words))
        return find_refused_name(search);
    write_format(&search->text, "Fall-back to %s failed: %s", host, words);
    write_text(&search->advice,
               "Miners use the next fall-back pool, the node's own work or their backup pool, and "
               "try this one again later. If it keeps failing, replace it (upstream-url).");
    return problem_add(search, (struct view_problem){.idles_miner = search->feeds.is_name_refused});
}

PROBLEM_ROW(upstream_rejects, "A fall-back pool refuses work",
            "The trouble with the fall-back pool is over", SUBJECT_FALL_BACK,
            .find = find_rejecting_upstream, .cost = COST_DIRECT, .action = CHECK_POOLS,
            .health = HEALTH_LISTS);

// The miners get the node's own work in place of the steady income that their owner expects.
static enum finding find_unsuited(struct problem_search *search)
{
    struct view_upstream upstream;
    if (search->feeds.unsuited == 0 || !view_upstream(search->view, &upstream))
        return problem_absent_unless(may_lack_pool(search) || problem_may_lack_service(search));
    write_format(&search->text, "No fall-back pool can serve %zu %s.", search->feeds.unsuited,
                 search->feeds.unsuited == 1 ? "miner" : "miners");
    if (error_is_set(&upstream.warning))
        write_format(&search->advice, "At %s. ", upstream.warning.text);
    write_format(&search->advice,
                 "Such a miner does all its work %s. Add another fall-back pool (upstream-url), or "
                 "point the miner directly at its pool.",
                 work_is_alone(&search->mining->work) ? "solo" : "for your shoal pool");
    return problem_add(search,
                       (struct view_problem){.is_error = true,
                                             .is_urgent = true,
                                             .may_be_stranger = !view_has_miners(search->view)});
}

PROBLEM_ROW(upstream_unsuited, "No fall-back pool suits a miner",
            "No miner lacks a suitable fall-back pool", SUBJECT_FALL_BACK, .find = find_unsuited,
            .cost = COST_DIRECT, .action = CHECK_POOLS);

static enum finding find_missing_aux(struct problem_search *search)
{
    size_t count = search->feeds.without_aux;
    if (count == 0)
        return problem_absent_unless(may_lack_pool(search) || problem_may_lack_service(search));
    write_format(&search->text, "%zu %s at a fall-back pool, and may earn no Dogecoin there.",
                 count, count == 1 ? "miner works" : "miners work");
    write_text(
        &search->advice,
        "That pool refuses doge= or does not mine Dogecoin, or the configured password lacks "
        "{doge}. Enter the password in the form that the pool expects (upstream-password), or "
        "choose a pool that pays Dogecoin (upstream-url).");
    return problem_add(
        search,
        (struct view_problem){.is_error = true, .may_be_stranger = !view_has_miners(search->view)});
}

PROBLEM_ROW(upstream_no_aux, "No Dogecoin at a fall-back pool",
            "No miner works without its Dogecoin address", SUBJECT_OWN, .find = find_missing_aux,
            .cost = COST_DIRECT, .action = CHECK_POOLS);

static enum finding find_unpaid(struct problem_search *search)
{
    const struct config *config = search->view->config;
    if (config_has_upstream_user(config) || config->upstream_share > 0)
        return FINDING_ABSENT;
    if (!search->feeds.has_unpaid) // without own jobs, miners work at such a pool
        return problem_absent_unless(search->feeds.has_unpaid_work || may_lack_pool(search) ||
                                     problem_may_lack_service(search));
    write_text(&search->text, "A fall-back pool is not used, because its blocks do not pay the "
                              "miner's address and you have chosen no user.");
    write_text(
        &search->advice,
        "Miners work there only while this node has no jobs. Enter your account at that pool "
        "(upstream-user). If it pays addresses later, choose each miner's own address "
        "(upstream-user = {address}.{worker}).");
    return problem_add(search, (struct view_problem){});
}

PROBLEM_ROW(upstream_unpaid, "A fall-back pool may not pay you",
            "No miner avoids a fall-back pool any more", SUBJECT_OWN, .find = find_unpaid,
            .action = CHECK_POOLS);

#define BARRED_NAMED_MAX 3

struct barred_addresses {
    const struct upstreams *upstreams;
    struct wall_time inactive_until;
    struct script named[BARRED_NAMED_MAX];
    size_t count;
    bool has_inactive;
};

static void see_address(void *context, const struct miner_view *miner)
{
    struct barred_addresses *barred = context;
    if (miner->is_guest || !upstreams_bars(barred->upstreams, &miner->payout))
        return;
    if (miner->connections == 0 && miner->seen_at.ms < barred->inactive_until.ms &&
        miner->figures.share_at.ms < barred->inactive_until.ms) {
        barred->has_inactive = true;
        return;
    }
    if (barred->count < BARRED_NAMED_MAX)
        barred->named[barred->count] = miner->payout;
    barred->count++;
}

// The first address may be the wrong one, and the owner may already have tried to allow another.
static void advise_on_payees(struct problem_search *search, const struct payees *payees)
{
    char first[ADDRESS_SIZE_MAX];
    if (error_is_set(&payees->settings.unusable)) {
        write_format(&search->advice, " An allowed address is ignored: %s",
                     payees->settings.unusable.text);
        problem_end_sentence(&search->advice);
    }
    if (payees_first(payees) != nullptr &&
        address_encode(search->view->pool->chain, payees_first(payees), first))
        write_format(
            &search->advice,
            " The user serves %s, which has mined here first. If that address is not yours, "
            "add yours and the word \"only\".",
            first);
}

// The owner learns of such an address before its miner needs the pool.
static enum finding find_barred(struct problem_search *search)
{
    struct now now = view_now(search->view);
    struct barred_addresses barred = {.upstreams = feeds_upstreams(search->mining->miners.feeds),
                                      .inactive_until = {now.wall.ms - WORKER_INACTIVE_MS}};
    if (upstreams_has_fixed_user(barred.upstreams))
        miner_book_each(search->view->books->miner_book, now, see_address, &barred);
    if (barred.count == 0)
        return problem_absent_unless(barred.has_inactive &&
                                     problem_is_early(search, STRATUM_UNSERVED_MS));
    write_text(&search->text, "Your fall-back user does not serve the miners of ");
    for (size_t i = 0; i < barred.count && i < BARRED_NAMED_MAX; i++) {
        char address[ADDRESS_SIZE_MAX] = "";
        address_encode(search->view->pool->chain, &barred.named[i], address);
        write_format(&search->text, "%s%s", i > 0 ? ", " : "", address);
    }
    if (barred.count > BARRED_NAMED_MAX)
        write_format(&search->text, " and %zu more", barred.count - BARRED_NAMED_MAX);
    write_text(
        &search->advice,
        "The fall-back pool would pay you for their work. They get this node's jobs instead, "
        "or are disconnected while it has none. If they may mine for you, add each address or "
        "allow all (upstream-allow). Otherwise give them a backup pool.");
    advise_on_payees(search, upstreams_payees(barred.upstreams));
    return problem_add(search,
                       (struct view_problem){
                           .affected = barred.count,
                           .idles_miner = search->mining->work.plan.jobs == WORK_JOBS_NONE,
                           .may_be_stranger = view_turned_away(search->view).nearby.unserved == 0});
}

PROBLEM_ROW(upstream_barred, "An address has no fall-back pool",
            "No miner lacks a fall-back pool any more", SUBJECT_OWN, .find = find_barred,
            .cost = COST_DIRECT, .action = CHECK_POOLS);

static enum finding find_upstream(struct problem_search *search)
{
    char host[VIEW_HOST_SIZE];
    if (search->mining->work.is_aux_for_guests && search->mining->work.plan.reason == REASON_NO_AUX)
        return FINDING_ABSENT;
    if (!view_upstream_host(search->view, host))
        return problem_absent_unless(search->feeds.is_configured &&
                                     search->mining->work.plan.supply[STRATUM_BOTH_COINS] !=
                                         SUPPLY_OWN);
    write_format(&search->text, "Miners work for %s.", host);
    write_format(&search->advice,
                 "That pool pays for this work. Miners return by themselves when %s.",
                 search->mining->work.facts.is_resting
                     ? view_choice_solo_end(search->view)
                     : "this node has had work of its own for some minutes");
    return problem_add(search, (struct view_problem){.names_upstream = true});
}

PROBLEM_ROW(upstream, "Mining at a fall-back pool", "Miners have left the fall-back pool",
            SUBJECT_EFFECT, .find = find_upstream, .action = CHECK_POOLS, .health = HEALTH_LISTS);

static enum finding find_failing_split(struct problem_search *search)
{
    if (search->feeds.split_left_out == 0)
        return problem_absent_unless(search->feeds.split_percent > 0 &&
                                     (search->feeds.is_away || may_lack_pool(search)));
    if (search->feeds.is_split_idle)
        write_text(&search->text,
                   "The split has stopped: no fall-back pool has work for the miners.");
    else
        write_format(&search->text, "The split leaves out %zu %s.", search->feeds.split_left_out,
                     search->feeds.split_left_out == 1 ? "miner" : "miners");
    write_text(&search->advice,
               "This pool gets all their work until a fall-back pool can serve them. See the "
               "Workers page (\"shoal miners\") for the reason, and check the pool's URL and user "
               "name (upstream-url, upstream-user).");
    return problem_add(search, (struct view_problem){});
}

PROBLEM_ROW(split, "The split leaves out miners", "The trouble with the split is over",
            SUBJECT_FALL_BACK, .find = find_failing_split, .action = CHECK_POOLS,
            .health = HEALTH_LISTS);
