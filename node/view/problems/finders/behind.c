// The problems of a daemon that answers, but does not follow the coin's chain.
#include <inttypes.h>
#include "node/base/text/units.h"
#include "node/view/work/daemons.h"
#include "node/view/problems/search.h"

// A daemon on a fork counts as BEHIND_NO, but still lacks the blocks.
static bool may_lag(const struct problem_search *search)
{
    const struct chain_behind *behind = &search->mining->coins[search->coin].daemons.behind;
    return view_awaits_daemon(search->view, search->coin) ||
           (view_expects_daemon(search->view, search->coin) &&
            (behind->state != BEHIND_NO || behind->is_on_fork));
}

static const char *lag_effect(const struct view *view, enum coin coin)
{
    const struct work_plan *plan = &view->mining->work.plan;
    if (plan->coins[coin].source == WORK_SOURCE_PEERS)
        return "Miners get their work from peers meanwhile.";
    if (coin == COIN_OWN && plan->jobs == WORK_JOBS_NONE)
        return "This node has no work for miners meanwhile.";
    if (plan->supply[coin == COIN_AUX ? STRATUM_BOTH_COINS : STRATUM_ONE_COIN] == SUPPLY_RESERVE)
        return "Miners use a fall-back pool meanwhile, if one serves them.";
    return coin == COIN_AUX
               ? "Miners earn only the pool's own coin meanwhile."
               : "Miners mine solo on its old tip, and a block that they find there may be lost.";
}

static enum finding add_lag(struct problem_search *search)
{
    enum work_source source = search->mining->work.plan.coins[search->coin].source;
    return problem_add(search, (struct view_problem){.is_error = source == WORK_SOURCE_DAEMON});
}

// A node without peers has no headers to compare with.
static enum finding find_daemon_still(struct problem_search *search)
{
    const struct coin_mining *own = &search->mining->coins[COIN_OWN];
    const struct chain_behind *behind = &own->daemons.behind;
    if (search->coin == COIN_AUX || !behind->is_still || behind->is_on_fork ||
        behind->state == BEHIND_PROVEN || own->sources.own == nullptr)
        // A late daemon catches up in each long pause between blocks.
        return problem_absent_unless(
            may_lag(search) ||
            plan_has_late_blocks(&search->mining->work.facts.coins[search->coin]));
    char span[UNITS_TEXT_SIZE];
    units_duration((view_now(search->view).mono.ms - behind->tip_at.ms) / 1000, span);
    write_format(&search->text, "%s has had no new block for %s. It is at block %" PRId64 ".",
                 problem_daemon_product(search, COIN_OWN), span, behind->height);
    write_format(&search->advice,
                 "Compare that height with a block explorer. If the full node is behind, check its "
                 "peers, and restart it. %s",
                 lag_effect(search->view, COIN_OWN));
    return add_lag(search);
}

static enum finding find_daemon_behind(struct problem_search *search)
{
    enum coin coin = search->coin;
    const struct chain_behind *behind = &search->mining->coins[coin].daemons.behind;
    if (search->mining->work.facts.coins[coin].daemon != DAEMON_OFFER_BEHIND)
        return find_daemon_still(search);
    write_format(&search->text, "%s does not get new blocks. ",
                 problem_daemon_product(search, coin));
    if (coin == COIN_AUX)
        write_format(&search->text,
                     "It is at block %" PRId64 ", and has received none for 20 minutes, or "
                     "fewer than six in 40 minutes.",
                     behind->height);
    else
        write_format(&search->text,
                     "It is at block %" PRId64 ", and the pool is at block %" PRId64 ".",
                     behind->height, behind->pool_height);
    write_format(&search->advice,
                 "Check that the full node has peers and is up to date, and restart it. %s",
                 lag_effect(search->view, coin));
    return add_lag(search);
}

PROBLEM_ROW(daemon_behind, "Your full node gets no blocks", "No full node is behind any more",
            SUBJECT_SOURCE, .find = find_daemon_behind, .cost = COST_WORK,
            .action = READ("#/manual/choice-of-work?at=a-full-node-that-is-behind"),
            .aux_code = "aux_daemon_behind", .is_failed_daemon = true, .health = HEALTH_FAILS);

// Only the owner can tell which side has the coin's true rules, so this is a warning.
static enum finding find_daemon_fork(struct problem_search *search)
{
    const struct coin_mining *own = &search->mining->coins[COIN_OWN];
    if (!own->daemons.behind.is_on_fork || own->sources.own == nullptr)
        return problem_absent_unless(may_lag(search));
    write_format(&search->text,
                 "%s refuses the chain that the pool follows. It is at block %" PRId64
                 ", and the pool is at block %" PRId64 ".",
                 problem_daemon_product(search, COIN_OWN), own->daemons.behind.height,
                 own->daemons.behind.pool_height);
    write_text(
        &search->advice,
        "Compare these heights with a block explorer. If the pool is right, the full node is "
        "too old or damaged, and a block that your miners find would be lost. "
        "Meanwhile, its templates give only solo jobs.");
    return problem_add(search, (struct view_problem){});
}

PROBLEM_ROW(daemon_fork, "Your full node is on a fork",
            "The full node no longer refuses the chain of the pool", SUBJECT_OWN,
            .find = find_daemon_fork, .action = READ_FORK, .is_failed_daemon = true,
            .health = HEALTH_FAILS_IF_STILL);
