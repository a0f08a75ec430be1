#include "node/view/problems/checklist.h"
#include <inttypes.h>
#include "node/coin/test_networks.h"
#include "node/io/daemon/local.h"
#include "node/view/work/borrowing.h"
#include "node/view/work/daemons.h"
#include "node/view/node/network.h"
#include "node/view/miners/own_miners.h"
#include "node/view/state.h"
#include "node/view/miners/stratum.h"
#include "node/view/work/choice.h"
#include "node/view/work/upstream.h"

// A node behind a router lets another one in only after its next look-up in the DHT.
#define MEETING_MS (17 * INT64_C(60000))
#define JOINING_MS (20 * INT64_C(60000)) // also for the search before that

static bool has_reached(const struct view *view, enum first first)
{
    return firsts_has(&view->mining->firsts, first);
}

enum peer_search {
    SEARCH_RUNS,
    SEARCH_KNOCKS,         // at addresses that may be false
    SEARCH_KNOCKS_IN_VAIN, // for so long that a closed port may be the cause
    SEARCH_CONNECTS,
    SEARCH_POOL_IS_EMPTY,
    SEARCH_FOUND,
    SEARCH_FAILS
};

// Only a built-in pool can be empty: any other one has its founder.
static enum peer_search search_of(const struct view *view)
{
    struct view_discovery discovery = view_discovery(view, false);
    if (swarm_has_peers(view->mining->swarm))
        return SEARCH_FOUND;
    if (has_reached(view, FIRST_PEER))
        return SEARCH_FAILS;
    if (!discovery.has_identity || discovery.rendezvous.state == RENDEZVOUS_LOOKING)
        return SEARCH_RUNS;
    const struct mainline_stats *stats = &discovery.rendezvous.stats;
    bool is_early = stats->addresses_found > 0 &&
                    !mono_is_due(mono_after(stats->found_since, MEETING_MS), view_now(view));
    if (discovery.rendezvous.state == RENDEZVOUS_NONE_REACHABLE && is_early)
        return SEARCH_CONNECTS;
    if (discovery.rendezvous.state != RENDEZVOUS_NONE_FOUND ||
        !(view->core->is_built_in || is_early))
        return SEARCH_FAILS;
    if (stats->addresses_found == 0)
        return SEARCH_POOL_IS_EMPTY;
    return !is_early && swarm_could_forwarding_help(view->mining->swarm) ? SEARCH_KNOCKS_IN_VAIN
                                                                         : SEARCH_KNOCKS;
}

// True if a missing loan is a fault, and no longer a step of the setup. That is so if the node has
// had work before, if it trusts no peer, or if it is synced in a club or with a named lender.
static bool expects_loan(const struct view *view, enum coin coin)
{
    return (coin == COIN_AUX && has_reached(view, FIRST_AUX_TEMPLATE)) ||
           has_reached(view, FIRST_TEMPLATE) ||
           (coin == COIN_OWN && view->mining->coins[coin].borrowing.lack == BORROW_LACKS_TRUST) ||
           (view->mining->work.facts.not_synced == nullptr && search_of(view) == SEARCH_FOUND &&
            (!view->core->is_built_in || view->config->lender.count > 0));
}

bool view_checklist_explains(const struct view *view, const struct view_problem *problem)
{
    enum problem_kind kind = problem->kind;
    if (kind == PROBLEM_NO_DAEMON)
        return problem->coin == COIN_OWN && problem->is_first_sync;
    if (kind == PROBLEM_NO_LENDER)
        return !expects_loan(view, problem->coin) &&
               !(problem->coin == COIN_AUX && view_misses_aux(view));
    // A club has a founder, so lasting solo work is no step of the setup there.
    bool is_overdue = !view->core->is_built_in && work_is_alone(&view->mining->work) &&
                      mono_is_due(mono_after(view->core->started.mono, JOINING_MS), view_now(view));
    if (has_reached(view, FIRST_POOL) || is_overdue)
        return false;
    if (kind == PROBLEM_NETWORK)
        return !problem->is_about_seeds && search_of(view) != SEARCH_FAILS;
    if (kind == PROBLEM_PAUSED)
        return view->mining->work.plan.supply[STRATUM_ONE_COIN] != SUPPLY_NONE ||
               !view_has_miners(view);
    return kind == PROBLEM_HEADERS || kind == PROBLEM_UPSTREAM || kind == PROBLEM_SOLO;
}

static void set(struct checklist_step *step, const char *state, const char *title, const char *text)
{
    step->state = state;
    error_set(&step->title, "%s", title);
    error_set(&step->text, "%s", text);
}

static void describe_idle_miner(const struct view_own_miners *own, struct checklist_step *step)
{
    if (own->stopped > own->rejected)
        set(step, "done", "Your miner is set up", "It sends no shares now.");
    else if (own->waiting > 0)
        set(step, "active", "Your miner is connected", "It has sent no shares yet.");
    else if (own->stopped > 0)
        set(step, "active", "Your miner sends no shares", "Check its status page.");
    else
        set(step, "active", "Connect your miner", "");
}

// A miner with a wrong host or port never reaches the node, so the text names the right port.
static void describe_absent_miner(const struct view *view, const struct view_own_miners *own,
                                  struct checklist_step *step)
{
    struct view_stratum stratum;
    if (own->mining + own->stopped > own->rejected) {
        set(step, "done", "Your miner is set up", "It is not connected now.");
        return;
    }
    set(step, "active", "Connect your miner", "");
    view_stratum(view, &stratum);
    if (stratum.port != 0 && stratum.totals.connections + stratum.totals.refused == 0)
        error_set(&step->text, "No miner has reached port %u yet.", (unsigned)stratum.port);
}

static void describe_miner(const struct view *view, bool is_private, struct checklist_step *step)
{
    struct stratum_totals totals = view_stratum_totals(view);
    const struct node_work *work = &view->mining->work;
    struct view_own_miners own = view_own_miners(view);
    const char *subject = own.mining > 1 ? "Your miners work" : "Your miner works";
    char host[VIEW_HOST_SIZE];
    step->state = "done";
    if (work->plan.supply[STRATUM_ONE_COIN] == SUPPLY_NONE) {
        // In a trial, a fall-back pool would keep the miner for as long as the node is alone.
        set(step, "waiting", "No work for your miner yet",
            view->config->upstream_url.count > 0 ? "Your fall-back pool gives it none either."
            : chain_real_network(view->pool->chain) != nullptr
                ? "It needs your synced full node."
                : "With a fall-back pool, it can mine there meanwhile.");
    } else if (totals.sessions_authorized == 0) {
        describe_absent_miner(view, &own, step);
    } else if (totals.is_paused) {
        set(step, "active", "Connecting to your fall-back pool", "");
    } else if (own.mining == 0) {
        describe_idle_miner(&own, step);
    } else if (view_upstream_host(view, host)) {
        error_set(&step->title, "%s at your fall-back pool", subject);
        if (is_private)
            error_set(&step->text, "%s pays for this work. The login there is %s.", host,
                      view_upstream_user(view).text);
        else
            error_set(&step->text, "%s pays for this work.", host);
    } else if (work_is_alone(work)) {
        error_set(&step->title, "%s solo", subject);
        error_set(&step->text, "A block found here pays only its finder.");
    } else {
        error_set(&step->title, "%s", subject);
    }
}

static void describe_install(const struct view *view, const struct view_borrowing *borrowing,
                             struct checklist_step *step)
{
    const char *product = view_daemon_program(view, COIN_OWN, "").name;
    if (borrowing->own >= OWN_DAEMON_SYNCING || has_reached(view, FIRST_SYNC) ||
        has_reached(view, FIRST_DAEMON)) {
        step->state = "done";
        error_set(&step->title, "%s is installed", product);
        return;
    }
    step->state = "active";
    error_set(&step->title, "%s %s", borrowing->own == OWN_DAEMON_NONE ? "Install" : "Connect",
              product);
    error_set(&step->text, "This full node builds your blocks.");
    if (!borrowing->is_port_taken)
        return;
    const char *namesake = local_namesake(view->pool->chain);
    error_append(&step->text, " Another program uses its port, %u",
                 (unsigned)view->pool->chain->rpc_port);
    if (namesake != nullptr)
        error_append(&step->text,
                     ". If that is %s, install this one alongside. If it is %s itself, enter its "
                     "login in Settings, or paste the commands there again if they installed it",
                     namesake, product);
    error_append(&step->text, ".");
}

static void describe_sync(const struct view_borrowing *borrowing, struct checklist_step *step)
{
    if (borrowing->own == OWN_DAEMON_READY) {
        set(step, "done", "Your full node is synced", "");
    } else if (borrowing->own != OWN_DAEMON_SYNCING) {
        set(step, "waiting", "Let it sync", "");
    } else if (borrowing->wanted_height <= 0) {
        set(step, "active", "Your full node is syncing", "It waits for blocks from its network.");
    } else {
        set(step, "active", "Your full node is syncing", "");
        step->percent = borrowing->sync_percent;
        error_set(&step->text, "Block %" PRId64 " of %" PRId64 ".", borrowing->daemon_height,
                  borrowing->wanted_height);
    }
}

static void describe_peers(const struct view *view, const struct view_network *network,
                           struct checklist_step *step)
{
    enum peer_search search = search_of(view);
    if (search == SEARCH_FOUND)
        set(step, "done", network->peers == 1 ? "Another node found" : "Other nodes found", "");
    else if (network->is_first)
        set(step, "done", "You have started this pool", "");
    else if (search == SEARCH_KNOCKS)
        set(step, "active", "No other node has answered yet",
            "Two nodes behind routers can need 15 minutes to meet.");
    else if (search == SEARCH_KNOCKS_IN_VAIN)
        set(step, "active", "No other node has answered yet",
            "If you know that one runs, forward the peer port on your router.");
    else if (search == SEARCH_CONNECTS)
        set(step, "active", "Connecting to another node", "");
    else if (search == SEARCH_POOL_IS_EMPTY)
        set(step, "active", "You are first in this pool", "The next node will find yours.");
    else
        set(step, "active", "Searching for other nodes",
            search == SEARCH_RUNS ? "This takes up to two minutes." : "");
}

static void describe_pool(const struct view *view, const struct view_network *network,
                          const struct view_borrowing *borrowing, struct checklist_step *step)
{
    char host[VIEW_HOST_SIZE];
    bool has_jobs = view->mining->work.plan.jobs == WORK_JOBS_POOL;
    if (!has_jobs && network->progress.is_behind) {
        set(step, "active", "Catching up with the pool", "");
        step->percent = network->progress.done_percent;
    } else if (!has_jobs) {
        set(step, "waiting", "Mine in this pool", "");
    } else if (view_upstream_host(view, host)) {
        set(step, "active", "Moving to this pool", "Miners move by themselves within minutes.");
    } else {
        bool has_miner = view_own_miners(view).mining > 0;
        set(step, "done", has_miner ? "Mining in this pool" : "This pool has work for you",
            borrowing->text.text);
    }
}

bool view_checklist(const struct view *view, bool is_private,
                    struct checklist_step steps[VIEW_STEPS_COUNT])
{
    static const char *const codes[VIEW_STEPS_COUNT] = {"miner", "install", "sync", "peers",
                                                        "pool"};
    if (has_reached(view, FIRST_DAEMON) && has_reached(view, FIRST_POOL))
        return false;
    struct view_borrowing borrowing = view_borrowing(view, COIN_OWN);
    struct view_network network = view_network(view);
    for (size_t i = 0; i < VIEW_STEPS_COUNT; i++)
        steps[i] = (struct checklist_step){.code = codes[i], .percent = -1};
    describe_miner(view, is_private, &steps[0]);
    describe_install(view, &borrowing, &steps[1]);
    describe_sync(&borrowing, &steps[2]);
    describe_peers(view, &network, &steps[3]);
    describe_pool(view, &network, &borrowing, &steps[4]);
    return true;
}
