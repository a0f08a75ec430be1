// The finders of most problems (view_problems_search.h). `find_all` has the order of importance.
#include "node/view/view_problems.h"
#include <inttypes.h>
#include <string.h>
#include "node/base/text/calendar.h"
#include "node/base/text/units.h"
#include "node/io/daemon/stall.h"
#include "node/mining/upstream/feeds.h"
#include "node/view/view_problems_search.h"
#include "node/view/view_borrowing.h"
#include "node/view/view_certificate.h"
#include "node/view/view_choice.h"
#include "node/view/view_daemons.h"
#include "node/view/view_network.h"
#include "node/view/view_own_miners.h"
#include "node/view/view_proxy.h"
#include "node/view/view_stratum.h"
#include "node/view/view_upstream.h"

static void find_stopping(struct problem_search *search)
{
    if (search->view->core->is_stopping)
        problem_add_worded(search,
                           (struct view_problem){.kind = PROBLEM_STOPPING,
                                                 .is_intended = true,
                                                 .text = "The node is stopping.",
                                                 .advice = "Miners switch to their backup pool."});
}

static void find_disk(struct problem_search *search)
{
    struct error trouble;
    store_health_text(search->view->core->store, &trouble);
    if (!error_is_set(&trouble))
        return;
    problem_begin_sentence(&search->text, trouble.text);
    write_text(&search->advice, "Keep the node running until then: stopping it loses the unsaved "
                                "data. Try a backup to another disk, which includes that data.");
    problem_add(search, (struct view_problem){.kind = PROBLEM_DISK, .is_error = true});
}

static void find_repair(struct problem_search *search)
{
    const struct repair *repair = &search->view->books->repair;
    if (!repair_is_recent(repair, view_now(search->view)))
        return;
    write_text(&search->text,
               "The node has found damaged data on its disk, and has repaired its store.");
    write_text(&search->advice, "Check the disk, and replace it if this happens again. Keep your "
                                "last backup, and make a new one on another disk. ");
    write_text(&search->advice, repair->has_lost_own
                                    ? "The node reads lost payments from its full node again. Only "
                                      "a backup has its other lost records. "
                                    : "No payment record was lost. ");
    write_text(&search->advice,
               "The log names the loss, and the old file if the node has kept it.");
    problem_add(search, (struct view_problem){.kind = PROBLEM_STORE_REPAIRED,
                                              .is_urgent = true,
                                              .happened_at = {1000 * repair->at_s}});
}

// The error of a single daemon includes the advice.
static const char *daemons_advice(const struct backend_view *daemons)
{
    if (daemons->daemons_count == 1 && error_is_set(&daemons->daemons[0].error))
        return daemons->daemons[0].error.text;
    return "The overview (\"shoal daemons\") shows the problem of each. Check their logs, too.";
}

// A daemon that syncs is the usual start of a borrower, and problem_find_borrowing shows its
// progress.
// That does not hold while miners still have the daemon's last template.
static bool is_awaited(const struct problem_search *search, enum coin coin)
{
    struct view_borrowing borrowing;
    view_borrowing(search->view, coin, &borrowing);
    return search->mining->coins[coin].borrowing.state != BORROW_OFF &&
           borrowing.own != OWN_DAEMON_FAILING &&
           search->mining->work.plan.coins[coin].source != WORK_SOURCE_DAEMON;
}

// A node without peers could not borrow.
static void propose_borrowing(struct problem_search *search, enum coin coin)
{
    struct view_borrowing borrowing;
    struct view_network network;
    view_borrowing(search->view, coin, &borrowing);
    view_network(search->view, &network);
    if (borrowing.own != OWN_DAEMON_SYNCING || network.peers == 0 ||
        search->view->config->borrow_templates)
        return;
    problem_end_sentence(&search->advice);
    write_format(&search->advice,
                 " To mine meanwhile, borrow templates (set borrow-templates = 1)%s.",
                 borrowing.allows_empty_blocks ? "" : " from a lender that you trust");
}

static void find_own_daemons(struct problem_search *search, const struct backend_view *daemons)
{
    if (!daemons->is_failing || is_awaited(search, COIN_OWN))
        return;
    write_text(&search->text, "No full node is ready.");
    write_text(&search->advice, daemons_advice(daemons));
    propose_borrowing(search, COIN_OWN);
    problem_add(search,
                (struct view_problem){.kind = PROBLEM_NO_DAEMON,
                                      .is_error = !view_is_borrowing(search->view, COIN_OWN)});
}

// A clock that is wrong enough to stop the work is the likely cause of failing daemons.
static void find_clock_and_daemons(struct problem_search *search, const struct clock_view *clock,
                                   const struct backend_view *daemons)
{
    const struct view_problem wrong_clock = {.kind = PROBLEM_CLOCK,
                                             .is_pause_cause = clock->is_refused,
                                             .is_error = true,
                                             .text = clock->text,
                                             .advice = clock_advice(clock)};
    if (clock->is_refused)
        problem_add_worded(search, wrong_clock);
    find_own_daemons(search, daemons);
    if (clock->ahead_s != 0 && !clock->is_refused)
        problem_add_worded(search, wrong_clock);
}

// What it means for miners that the node has no work of the auxiliary chain.
static const char *aux_loss_effect(const struct view *view)
{
    if (!view->config->aux_required)
        return "Miners earn the pool's own coin only.";
    return view->mining->work.facts.pools == POOLS_OFFER_USABLE
               ? "Miners with an address on that chain use a fall-back pool."
               : "Miners with an address on that chain switch to their backup pool.";
}

// Daemons that are slow at the start count, too, once miners get work without their template.
static void find_aux_daemons(struct problem_search *search)
{
    const struct node_merged *merged = &search->mining->merged;
    struct backend_view daemons;
    view_backend(search->view, COIN_AUX, search->mining->coins[COIN_AUX].daemons.backend, &daemons);
    bool is_late = daemons.daemons_count > 0 && !daemons.has_work && !merged_is_awaited(merged);
    bool is_borrowing = view_is_borrowing(search->view, COIN_AUX);
    if ((!daemons.is_failing && !is_late) || is_awaited(search, COIN_AUX))
        return;
    write_format(&search->text, "No %s full node is ready.", problem_coin_title(search, COIN_AUX));
    write_text(&search->advice, daemons_advice(&daemons));
    problem_end_sentence(&search->advice);
    write_format(
        &search->advice, " %s",
        is_borrowing ? "Miners work on borrowed templates meanwhile."
        : merged->block_template != NULL
            ? "For up to ten minutes, miners work on its last block, which is soon outdated."
            : aux_loss_effect(search->view));
    propose_borrowing(search, COIN_AUX);
    problem_add(search, (struct view_problem){.kind = PROBLEM_NO_DAEMON,
                                              .coin = COIN_AUX,
                                              .is_error = search->view->config->aux_required &&
                                                          !is_borrowing});
}

static const char *lag_effect(const struct view *view, enum coin coin)
{
    const struct work_plan *plan = &view->mining->work.plan;
    if (plan->coins[coin].source == WORK_SOURCE_PEERS)
        return "Miners get their work from peers meanwhile.";
    if (plan->supply[coin == COIN_AUX ? STRATUM_BOTH_COINS : STRATUM_ONE_COIN] == SUPPLY_RESERVE)
        return "Miners use a fall-back pool meanwhile, if one serves them.";
    return coin == COIN_AUX
               ? "Miners still work on its old tip, and a block that they find there would be lost."
               : "Miners mine solo on its old tip, and a block that they find there would be lost.";
}

static void find_daemon_behind(struct problem_search *search, enum coin coin)
{
    const struct node_work *work = &search->mining->work;
    const struct chain_lag *lag = &search->mining->coins[coin].daemons.lag;
    if (work->facts.coins[coin].daemon != DAEMON_OFFER_BEHIND)
        return;
    write_format(&search->text, "%s does not get new blocks. ",
                 problem_daemon_product(search, coin));
    if (coin == COIN_AUX)
        write_format(&search->text,
                     "It is at block %" PRId64 ", and has received none for over 20 minutes.",
                     lag->height);
    else
        write_format(&search->text,
                     "It is at block %" PRId64 ", and the pool is at block %" PRId64 ".",
                     lag->height, lag->pool_height);
    write_format(&search->advice,
                 "Check that the full node has peers and is up to date, and restart it. %s",
                 lag_effect(search->view, coin));
    problem_add(search, (struct view_problem){.kind = PROBLEM_DAEMON_BEHIND,
                                              .coin = coin,
                                              .is_error = work->plan.coins[coin].source ==
                                                          WORK_SOURCE_DAEMON});
}

// A node without peers has no headers to compare with.
static void find_daemon_still(struct problem_search *search)
{
    const struct coin_mining *own = &search->mining->coins[COIN_OWN];
    const struct chain_lag *lag = &own->daemons.lag;
    if (!lag->is_still || lag->is_on_fork || lag->state == LAG_BEHIND || own->sources.own == NULL)
        return;
    write_format(&search->text,
                 "%s has had no new block for three hours. It is at block %" PRId64 ".",
                 problem_daemon_product(search, COIN_OWN), lag->height);
    write_text(
        &search->advice,
        "Compare that height with a block explorer. If the full node is behind, a block that "
        "your miners find would be lost: check its peers, and restart it.");
    problem_add(search, (struct view_problem){.kind = PROBLEM_DAEMON_BEHIND});
}

// The first sync is a step of the checklist, so nothing else would tell that it never ends.
static void find_stalled_sync(struct problem_search *search)
{
    if (firsts_has(&search->mining->firsts, FIRST_DAEMON) ||
        !stall_is_found(search->mining->coins[COIN_OWN].daemons.backend))
        return;
    write_format(&search->text, "The sync of %s has made no progress for %d hours.",
                 problem_daemon_product(search, COIN_OWN), STALL_HOURS);
    write_text(&search->advice, "Check its log, its free disk space and its network connection.");
    problem_add(search, (struct view_problem){.kind = PROBLEM_DAEMON_BEHIND});
}

// Only the owner can tell which side has the coin's true rules, so the miners stay.
static void find_daemon_fork(struct problem_search *search)
{
    const struct coin_mining *own = &search->mining->coins[COIN_OWN];
    if (!own->daemons.lag.is_on_fork || own->sources.own == NULL)
        return;
    write_format(&search->text,
                 "%s refuses the chain that the pool follows. It is at block %" PRId64
                 ", and the pool is at block %" PRId64 ".",
                 problem_daemon_product(search, COIN_OWN), own->daemons.lag.height,
                 own->daemons.lag.pool_height);
    write_text(
        &search->advice,
        "Compare these heights with a block explorer. If the pool is right, the full node is "
        "too old or damaged, and a block that your miners find would be lost.");
    problem_add(search, (struct view_problem){.kind = PROBLEM_DAEMON_FORK});
}

// A slow daemon that another one has replaced does not affect miners.
static bool find_slow_daemon(struct problem_search *search, enum coin coin)
{
    const struct mining *mining = search->mining;
    struct backend_view daemons;
    backend_get_view(mining->coins[coin].daemons.backend, &daemons);
    for (size_t i = 0; i < daemons.daemons_count; i++) {
        if (!daemons.daemons[i].is_active || !daemons.daemons[i].is_slow)
            continue;
        bool is_needed = coin == COIN_OWN || search->view->config->aux_required;
        problem_add_worded(search, (struct view_problem){.kind = PROBLEM_DAEMON_SLOW,
                                                         .coin = coin,
                                                         .is_error = is_needed && !daemons.has_work,
                                                         .text = "A full node is slow.",
                                                         .advice = daemons.daemons[i].error.text});
        return true;
    }
    return false;
}

static void find_headers(struct problem_search *search, const struct backend_view *daemons)
{
    char progress[UNITS_PROGRESS_SIZE];
    if (daemons->headers_wanted == 0)
        return;
    units_progress(100 * daemons->headers_fetched / daemons->headers_wanted, -1, progress);
    write_text(&search->text, "The node is fetching block headers from the full node.");
    write_format(&search->advice,
                 "%lld of %lld headers, %s. The node has work for miners when it has all of them.",
                 (long long)daemons->headers_fetched, (long long)daemons->headers_wanted, progress);
    problem_add(search, (struct view_problem){.kind = PROBLEM_HEADERS});
}

// These do not stop the work.
static void find_daemon_warnings(struct problem_search *search)
{
    struct view_daemons daemons;
    view_daemons(search->view, COIN_OWN, &daemons);
    if (daemons.warning != NULL)
        problem_add_worded(search, (struct view_problem){.kind = PROBLEM_DAEMON_VERSION,
                                                         .text = "A full node is too old.",
                                                         .advice = daemons.warning});
    if (error_is_set(&daemons.backend.oversized))
        problem_add_worded(search, (struct view_problem){.kind = PROBLEM_TEMPLATE_SIZE,
                                                         .text = "Block templates are too large.",
                                                         .advice = daemons.backend.oversized.text});
    if (daemons.notice != NULL)
        problem_add_worded(search, (struct view_problem){.kind = PROBLEM_DAEMON_WARNING,
                                                         .text = "A full node reports a warning.",
                                                         .advice = daemons.notice});
}

static void find_drained(struct problem_search *search)
{
    const char *reason = work_drain_reason(&search->mining->work);
    if (reason == NULL)
        return;
    problem_begin_sentence(&search->text, reason);
    write_text(&search->advice,
               "Use Node control (\"shoal undrain\") or restart the node to serve miners again.");
    problem_add(search, (struct view_problem){
                            .kind = PROBLEM_DRAINED, .is_intended = true, .is_pause_cause = true});
}

static bool find_proxy(struct problem_search *search)
{
    struct view_proxy proxy = view_proxy(search->view);
    if (proxy.is_up)
        return false;
    problem_add_worded(
        search,
        (struct view_problem){.kind = PROBLEM_PROXY,
                              .is_error = true,
                              .is_pause_cause = swarm_problem(search->mining->swarm).stops_work,
                              .text = proxy.problem,
                              .advice = proxy.advice});
    return true;
}

static bool find_twin(struct problem_search *search)
{
    struct swarm_problem twin = swarm_twin_problem(search->mining->swarm);
    if (twin.text == NULL)
        return false;
    problem_add_worded(search, (struct view_problem){.kind = PROBLEM_TWIN,
                                                     .is_error = true,
                                                     .text = twin.text,
                                                     .advice = twin.advice});
    return true;
}

static void find_network(struct problem_search *search, const char *clock_hint)
{
    struct swarm *swarm = search->mining->swarm;
    char progress[VIEW_PROGRESS_SIZE] = "";
    struct swarm_problem network = swarm_problem(swarm);
    struct swarm_view parts;
    struct network_stats stats;
    if (network.text == NULL)
        return;
    swarm_view(swarm, &parts);
    if (parts.network != NULL) {
        network_stats(parts.network, &stats);
        view_sync_progress(&stats.sync, progress);
    }
    const char *seeds = search->is_private ? network.seeds : NULL;
    if (network.text == swarm_rendezvous_text(RENDEZVOUS_NO_DHT))
        write_text(&search->text, "The search for other nodes does not work");
    else
        problem_begin_sentence(&search->text, network.text);
    if (seeds != NULL)
        write_format(&search->text, ": %s", seeds);
    write_format(&search->advice, "%s%s%s%s", progress, swarm_first_advice(&network),
                 network.advice, clock_hint);
    // Tor accepts connections also while it has no network.
    const char *unreached = view_proxy(search->view).unreached;
    if (unreached != NULL && parts.network != NULL && stats.outbound == 0)
        write_format(&search->advice,
                     " The proxy answers, but reaches no node (%s): check its log.", unreached);
    write_text(&search->advice, swarm_last_resort(&network));
    problem_add(search, (struct view_problem){.kind = PROBLEM_NETWORK,
                                              .is_pause_cause = network.stops_work,
                                              .is_about_seeds = network.is_about_seeds});
}

// This is only a warning: if the other nodes are down, they adopt this node's chain later.
static void find_cut_off(struct problem_search *search)
{
    struct swarm_problem network = swarm_problem(search->mining->swarm);
    if (!network.mines_apart || !swarm_is_cut_off(search->mining->swarm) ||
        search->mining->work.plan.jobs != WORK_JOBS_POOL || !view_has_miners(search->view))
        return;
    write_text(&search->text,
               "Your work may no longer earn credit. If the other nodes are mining "
               "with more hashrate, only blocks found at this node will pay for it.");
    write_format(&search->advice, "%s%s", swarm_first_advice(&network), network.advice);
    problem_add(search, (struct view_problem){.kind = PROBLEM_CUT_OFF});
}

static void find_rule_change(struct problem_search *search)
{
    struct swarm_problem rules = swarm_rules_problem(search->mining->swarm);
    if (rules.text != NULL)
        problem_add_worded(search, (struct view_problem){.kind = PROBLEM_RULE_CHANGE,
                                                         .text = rules.text,
                                                         .advice = rules.advice});
}

// A pool that drops each connection after a job still counts as usable, so the checklist of a new
// node would say for ever that it connects. Other nodes report that they need a fall-back pool.
static void find_failing_old_pool(struct problem_search *search)
{
    struct view_upstream upstream;
    if (firsts_has(&search->mining->firsts, FIRST_POOL) || search->has_fault ||
        search->mining->work.plan.supply[STRATUM_ONE_COIN] != SUPPLY_FALL_BACK ||
        !view_upstream(search->view, &upstream) || upstream.miners == 0 ||
        !error_is_set(&upstream.problem))
        return;
    write_format(&search->text, "The fall-back pool fails: %s", upstream.problem.text);
    write_text(&search->advice, "If it lasts, check the pool's URL, or replace it (upstream-url).");
    problem_add(search, (struct view_problem){.kind = PROBLEM_UPSTREAM_REJECTS,
                                              .idles_miner = true,
                                              .may_be_stranger = !view_has_miners(search->view)});
}

static bool find_refused_name(struct problem_search *search)
{
    struct feeds_view feeds;
    feeds_view(search->mining->miners.feeds, &feeds);
    if (!feeds.is_name_refused)
        return false;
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
    problem_add(search,
                (struct view_problem){.kind = PROBLEM_UPSTREAM_REJECTS,
                                      .may_be_stranger = !is_owners,
                                      .idles_miner = goes_solo || plan->jobs == WORK_JOBS_NONE});
    return true;
}

// The miners get the node's own work in place of the steady income that their owner expects.
static void find_unsuited(struct problem_search *search)
{
    struct feeds_view feeds;
    struct view_upstream upstream;
    feeds_view(search->mining->miners.feeds, &feeds);
    if (feeds.unsuited == 0 || !view_upstream(search->view, &upstream))
        return;
    write_format(&search->text, "No fall-back pool can serve %zu %s.", feeds.unsuited,
                 feeds.unsuited == 1 ? "miner" : "miners");
    if (error_is_set(&upstream.warning))
        write_format(&search->advice, "At %s. ", upstream.warning.text);
    write_format(&search->advice,
                 "Such a miner does all its work %s. Add another fall-back pool (upstream-url), or "
                 "point the miner directly at its pool.",
                 work_is_alone(&search->mining->work) ? "solo" : "for your shoal pool");
    problem_add(search, (struct view_problem){.kind = PROBLEM_UPSTREAM_UNSUITED,
                                              .is_error = true,
                                              .is_urgent = true,
                                              .may_be_stranger = !view_has_miners(search->view)});
}

static void find_rejecting_upstream(struct problem_search *search)
{
    char host[VIEW_HOST_SIZE];
    const char *words;
    if (!view_upstream_rejecting(search->view, host, &words)) {
        if (!find_refused_name(search))
            find_failing_old_pool(search);
        return;
    }
    write_format(&search->text, "Fall-back to %s failed: %s", host, words);
    write_text(&search->advice,
               "Miners use the next fall-back pool, the node's own work or their backup pool, and "
               "try this one again later. If it keeps failing, replace it (upstream-url).");
    problem_add(search, (struct view_problem){.kind = PROBLEM_UPSTREAM_REJECTS});
}

static void find_upstream(struct problem_search *search)
{
    char host[VIEW_HOST_SIZE];
    if (!view_upstream_host(search->view, host))
        return;
    write_format(&search->text, "Miners work for %s.", host);
    write_format(&search->advice,
                 "That pool pays for this work. Miners return by themselves when %s.",
                 search->mining->work.facts.is_resting
                     ? view_choice_solo_end(search->view)
                     : "this node has had work of its own for some minutes");
    problem_add(search, (struct view_problem){.kind = PROBLEM_UPSTREAM, .names_upstream = true});
}

static void find_failing_split(struct problem_search *search)
{
    struct feeds_view feeds;
    feeds_view(search->mining->miners.feeds, &feeds);
    if (feeds.split_left_out == 0)
        return;
    if (feeds.is_split_idle)
        write_text(&search->text,
                   "The split has stopped: no fall-back pool has work for the miners.");
    else
        write_format(&search->text, "The split leaves out %zu %s.", feeds.split_left_out,
                     feeds.split_left_out == 1 ? "miner" : "miners");
    write_text(&search->advice,
               "This pool gets all their work until a fall-back pool can serve them. See the "
               "Workers page (\"shoal miners\") for the reason, and check the pool's URL and user "
               "name (upstream-url, upstream-user).");
    problem_add(search, (struct view_problem){.kind = PROBLEM_SPLIT});
}

// A node that is alone keeps its solo jobs in reserve while a fall-back pool serves the miners.
// A daemon that disagrees or is behind has its own words.
static bool is_mining_solo(const struct view *view)
{
    const struct node_work *work = &view->mining->work;
    char host[VIEW_HOST_SIZE];
    return work_is_alone(work) && !work_disagrees(work) &&
           work->plan.solo_reason != REASON_BEHIND && !view_upstream_host(view, host);
}

static void find_solo(struct problem_search *search)
{
    if (!is_mining_solo(search->view))
        return;
    write_text(&search->text, "Miners mine solo.");
    write_format(&search->advice,
                 "A block pays only the miner that finds it. Miners return to the pool by "
                 "themselves when %s.",
                 view_choice_solo_end(search->view));
    problem_add(search, (struct view_problem){.kind = PROBLEM_SOLO});
}

static void find_denied_solo(struct problem_search *search)
{
    if (!search->mining->work.has_denied_solo)
        return;
    write_text(&search->text,
               "Miners get no solo jobs, because no peer would accept a solo block of this node.");
    write_text(&search->advice,
               "They work for the pool meanwhile, if its coinbase fits their firmware. Add a "
               "full node, or ask a member with a full node to update shoal.");
    problem_add(search, (struct view_problem){.kind = PROBLEM_NO_SOLO});
}

struct view_readiness view_readiness(const struct view *view)
{
    struct stratum_totals totals = view_stratum_totals(view);
    return (struct view_readiness){.is_ready = !totals.is_paused, .reason = totals.pause_reason};
}

bool view_has_miners(const struct view *view)
{
    struct stratum_totals totals = view_stratum_totals(view);
    struct view_own_miners own = view_own_miners(view);
    bool may_be_refused =
        totals.is_paused || view->mining->work.plan.supply[STRATUM_BOTH_COINS] == SUPPLY_NONE;
    return (totals.sessions_authorized > 0 || may_be_refused) &&
           (totals.has_seen_nearby || own.mining > 0 || own.stopped > own.rejected);
}

bool view_leaves_miners_idle(const struct view *view)
{
    return view->mining->work.plan.supply[STRATUM_ONE_COIN] == SUPPLY_NONE && view_has_miners(view);
}

static void find_pause(struct problem_search *search)
{
    struct view_readiness readiness = view_readiness(search->view);
    if (readiness.is_ready)
        return;
    bool is_intended =
        work_drain_reason(&search->mining->work) != NULL || search->view->core->is_stopping;
    struct view_upstream upstream;
    problem_begin_sentence(&search->text, readiness.reason);
    bool is_given_up = search->mining->work.plan.supply[STRATUM_ONE_COIN] == SUPPLY_NONE;
    if (!is_intended && is_given_up && view_upstream(search->view, &upstream) &&
        error_is_set(&upstream.problem)) {
        write_format(&search->advice, "The fall-back pool fails, too: %s", upstream.problem.text);
        problem_end_sentence(&search->advice);
        write_text(&search->advice, " ");
    }
    write_text(&search->advice, view_pause_effect(search->view));
    problem_add(search, (struct view_problem){.kind = PROBLEM_PAUSED,
                                              .is_pause_cause = true,
                                              .is_error = true,
                                              .is_intended = is_intended});
}

static void find_refused_work(struct problem_search *search, enum coin coin)
{
    const struct self_check_result *check = &search->mining->coins[coin].self_check;
    char host[VIEW_HOST_SIZE];
    if (check->state != SELF_CHECK_STOPPED)
        return;
    write_format(&search->text,
                 "%s refuses the blocks of this node. Own work for this coin has stopped. ",
                 problem_daemon_product(search, coin));
    bool names_upstream = coin == COIN_OWN && view_upstream_host(search->view, host);
    if (coin == COIN_AUX)
        write_text(&search->text, aux_loss_effect(search->view));
    else if (names_upstream)
        write_format(&search->text, "Miners work for %s.", host);
    else
        write_text(&search->text, view_pause_effect(search->view));
    write_format(&search->advice,
                 "Reason: %s. Update shoal and the full node; if that does not help, report a bug "
                 "with both logs. The node checks again each minute, and resumes by itself.",
                 view_quote(check->reason).text);
    problem_add(search, (struct view_problem){.kind = PROBLEM_WORK_REFUSED,
                                              .coin = coin,
                                              .is_error = true,
                                              .names_upstream = names_upstream});
}

// A refused block without a miner stops the work, unless another daemon has taken over.
static void find_refusing_daemon(struct problem_search *search, enum coin coin)
{
    const struct self_check_result *check = &search->mining->coins[coin].self_check;
    if (check->state != SELF_CHECK_REFUSED || check->user[0] != '\0')
        return;
    write_format(&search->text, "One %s refused a test block of this node. Its address is %s.",
                 problem_daemon_product(search, coin), check->daemon);
    write_format(
        &search->advice,
        "Reason: %s. Mining continues with another full node. Update this one, or remove it "
        "from the configuration.",
        view_quote(check->reason).text);
    problem_add(search, (struct view_problem){.kind = PROBLEM_DAEMON_REFUSES, .coin = coin});
}

// The user name is ADDRESS.WORKER, or an address alone.
static const char *worker_or_address(const char *user)
{
    const char *point = strchr(user, '.');
    return point == NULL || point[1] == '\0' ? user : point + 1;
}

// This is only a warning, because a stranger's miner must not make `status --check` fail.
static void find_refused_share(struct problem_search *search, enum coin coin)
{
    const struct self_check_result *check = &search->mining->coins[coin].self_check;
    if (check->state != SELF_CHECK_REFUSED || check->user[0] == '\0')
        return;
    write_format(&search->text, "%s refused the test block of a miner. The worker is \"%s\".",
                 problem_daemon_product(search, coin),
                 view_quote(worker_or_address(check->user)).text);
    write_format(&search->advice,
                 "Reason: %s. The node's own test block was not refused, so the miner is the "
                 "likely cause, and a block that it finds would be lost. Check its firmware and "
                 "any proxy before it. Mining continues.",
                 view_quote(check->reason).text);
    problem_add(search, (struct view_problem){.kind = PROBLEM_SHARE_REFUSED, .coin = coin});
}

bool view_problem_is_undecided(const struct view *view, enum problem_kind kind, enum coin coin)
{
    if (problem_is_loan_undecided(view, kind, coin) ||
        problem_is_template_undecided(view, kind, coin) ||
        problem_is_service_undecided(view, kind) || problem_is_refusal_undecided(view, kind) ||
        problem_is_activation_undecided(view, kind) || problem_is_device_undecided(view, kind))
        return true;
    if (problem_is_waste_undecided(view, kind, coin))
        return true;
    if (kind == PROBLEM_NETWORK)
        return swarm_awaits_members(view->mining->swarm);
    if (kind == PROBLEM_CUT_OFF)
        return swarm_is_cut_off(view->mining->swarm);
    if (kind == PROBLEM_DAEMON_BEHIND || kind == PROBLEM_DAEMON_FORK)
        return view_has_daemon(view, coin) &&
               view->mining->coins[coin].daemons.lag.state != LAG_NONE;
    bool is_of_self_check = view_problem_row(kind)->is_about_block &&
                            kind != PROBLEM_BLOCK_REJECTED && kind != PROBLEM_BLOCK_LOST;
    bool is_mined = view_has_daemon(view, coin);
    return is_of_self_check && is_mined &&
           view->mining->coins[coin].self_check.state == SELF_CHECK_NOT_YET;
}

static void find_certificate(struct problem_search *search, const struct view_certificate *own)
{
    const struct v2_certificate_age *age = &own->age;
    char when[CALENDAR_TEXT_SIZE];
    if (!own->is_offline || age->stage == V2_CERTIFICATE_CURRENT)
        return;
    bool is_early = age->stage == V2_CERTIFICATE_EARLY;
    bool is_valid = age->stage == V2_CERTIFICATE_EXPIRING;
    calendar_write_time(is_early ? own->valid_from : own->valid_until, 0, when);
    write_format(&search->text,
                 "The certificate for Stratum V2 %s %s UTC. Miners that check it cannot connect%s.",
                 is_early   ? "is not valid before"
                 : is_valid ? "expires at"
                            : "expired at",
                 when, is_valid ? " after that" : "");
    if (!is_valid)
        write_text(&search->advice, "Connected miners continue. Check the clock of this machine. ");
    write_text(&search->advice, "Sign a new certificate with the offline authority key, and "
                                "install it at the node (\"shoal certificate install\").");
    problem_add(search, (struct view_problem){.kind = PROBLEM_CERTIFICATE,
                                              .is_error = !is_valid,
                                              .happened_at = age->alerted_at});
}

static void find_v2_keys(struct problem_search *search)
{
    struct view_certificate own;
    view_certificate(search->view, &own);
    find_certificate(search, &own);
    if (own.has_refused_files)
        problem_add_worded(
            search, (struct view_problem){
                        .kind = PROBLEM_V2_FILES,
                        .text = "The files for Stratum V2 in the data directory are unusable.",
                        .advice = "The node keeps its earlier keys only until it stops. Reload the "
                                  "configuration (\"shoal reload\") to see the cause."});
    // The file may hold an earlier key: moved, it would overwrite the one that has signed.
    if (own.has_authority_file)
        problem_add_worded(
            search,
            (struct view_problem){
                .kind = PROBLEM_AUTHORITY_KEY,
                .text = "An authority key of Stratum V2 is still on this node.",
                .advice =
                    "The node uses a certificate instead. If the key that has signed "
                    "it is safe offline, remove it from the data directory (delete authority.key). "
                    "Reload the configuration (\"shoal reload\") afterwards."});
}

static void for_each_coin(struct problem_search *search,
                          void (*find)(struct problem_search *, enum coin))
{
    find(search, COIN_OWN);
    if (search->view->pool->aux_chain != NULL)
        find(search, COIN_AUX);
}

// These do not stop the own work.
static void find_blocks_beside_work(struct problem_search *search)
{
    for_each_coin(search, problem_find_failed_blocks);
    for_each_coin(search, find_refusing_daemon);
    for_each_coin(search, find_refused_share);
}

static void find_block_problems(struct problem_search *search)
{
    for_each_coin(search, find_refused_work);
    find_blocks_beside_work(search);
}

// The worst problem first, and causes before their effects: a wrong clock stops daemons and
// separates the node from its peers.
static void find_all(struct problem_search *search)
{
    struct mining *mining = search->mining;
    struct backend_view daemons;
    struct clock_view clock;
    view_backend(search->view, COIN_OWN, mining->coins[COIN_OWN].daemons.backend, &daemons);
    clock_view(&mining->clock, mining->work.block_template, &clock);
    // While the first template is requested, missing work is not a problem.
    bool has_begun = !daemons.is_checking || mining->work.block_template != NULL;
    find_stopping(search);
    find_disk(search);
    find_clock_and_daemons(search, &clock, &daemons);
    for_each_coin(search, find_refused_work);
    problem_find_disagreement(search);
    for_each_coin(search, find_daemon_behind);
    find_daemon_fork(search);
    find_daemon_still(search);
    find_stalled_sync(search);
    find_headers(search, &daemons);
    bool is_slow = find_slow_daemon(search, COIN_OWN);
    if (has_begun)
        find_aux_daemons(search);
    if (!is_slow)
        find_slow_daemon(search, COIN_AUX);
    find_drained(search);
    // A twin loses its peers repeatedly, and each loss would cause a notification.
    if (!find_proxy(search) && !find_twin(search))
        find_network(search, clock.hint);
    find_cut_off(search);
    for_each_coin(search, problem_find_no_lender);
    problem_find_lost_credit(search);
    find_rejecting_upstream(search);
    find_unsuited(search);
    find_upstream(search);
    find_failing_split(search);
    find_solo(search);
    find_denied_solo(search);
    if (has_begun)
        find_pause(search);
    problem_find_unused_proxy(search);
    find_blocks_beside_work(search);
    for_each_coin(search, problem_find_late_daemon);
    for_each_coin(search, problem_find_waste);
    problem_find_lost_guest_credit(search);
    find_repair(search);
    find_v2_keys(search);
    find_rule_change(search);
    problem_find_coin_upgrade(search, &daemons);
    problem_find_old_tips(search);
    find_daemon_warnings(search);
    for_each_coin(search, problem_find_blocks_only);
    problem_find_limits(search);
    problem_find_unserved(search);
    problem_find_refused_logins(search);
    problem_find_invalid_shares(search);
    problem_find_lost_proxy(search);
    for_each_coin(search, problem_find_borrowing);
    problem_find_lending_off(search);
    problem_find_devices(search); // last: they can last for months, and have their own list
    problem_find_update_reminder(search);
}

static void run(struct problem_search search, void (*find)(struct problem_search *))
{
    search.mining = search.view->mining;
    buffer_init(&search.text, SIZE_MAX);
    buffer_init(&search.advice, SIZE_MAX);
    find(&search);
    buffer_clear(&search.text);
    buffer_clear(&search.advice);
}

void problem_find_all(const struct view *view, bool is_private, view_problem_visit *visit,
                      void *context)
{
    run(
        (struct problem_search){
            .view = view, .is_private = is_private, .visit = visit, .context = context},
        find_all);
}

void view_each_problem(const struct view *view, view_problem_visit *visit, void *context)
{
    problem_find_all(view, false, visit, context);
}

void view_each_block_problem(const struct view *view, view_problem_visit *visit, void *context)
{
    run((struct problem_search){.view = view, .visit = visit, .context = context},
        find_block_problems);
}

void view_each_device_problem(const struct view *view, view_problem_visit *visit, void *context)
{
    run((struct problem_search){.view = view, .visit = visit, .context = context},
        problem_find_devices);
}

struct banner {
    const struct view *view;
    view_problem_visit *visit;
    void *context;
    bool is_private, is_found;
};

// While a fall-back pool pays the miners, no problem is more than a warning.
static void visit_first(void *context, const struct view_problem *problem)
{
    struct banner *banner = context;
    struct view_problem shown = *problem;
    struct buffer text;
    char host[VIEW_HOST_SIZE];
    if (banner->is_found || view_problem_row(problem->kind)->is_alert_only)
        return;
    banner->is_found = true;
    buffer_init(&text, SIZE_MAX);
    write_text(&text, problem->text);
    if (!problem->names_upstream && view_upstream_host(banner->view, host)) {
        write_format(&text, " Miners work for %s.", host);
        if (banner->is_private && problem->payee == NULL)
            write_format(&text, " %s", view_upstream_payee(banner->view).text);
        shown.is_error = false;
    } else if (problem->kind != PROBLEM_SOLO && is_mining_solo(banner->view)) {
        write_text(&text, " Miners mine solo.");
    }
    shown.text = problem_finish(&text);
    banner->visit(banner->context, &shown);
    buffer_clear(&text);
}

bool view_banner(const struct view *view, bool is_private, view_problem_visit *visit, void *context)
{
    struct banner banner = {
        .view = view, .is_private = is_private, .visit = visit, .context = context};
    problem_find_all(view, is_private, visit_first, &banner);
    return banner.is_found;
}
