// Problems arrive with causes before their effects, so each is compared with the earlier ones only.
#include "node/view/problems/alerts.h"
#include "node/coin/chain_names.h"
#include "node/io/pool/coins.h"
#include "node/view/work/borrowing.h"
#include "node/view/work/choice.h"
#include "node/view/work/daemons.h"
#include "node/view/problems/search.h"
#include "node/view/node/proxy.h"
#include "node/view/work/upstream.h"

#define START_MS   30000 // a node usually has its peers and templates within this time
#define ALERTS_MAX ((size_t)PROBLEM_KINDS_COUNT * COINS_COUNT)

enum severity { SEVERITY_LOSS, SEVERITY_WARNING, SEVERITY_INFO, SEVERITIES_COUNT };

struct alert {
    struct view_problem problem; // the cause; its texts are no longer valid
    enum severity severity;
    bool has_failed_daemon;
    bool lacks_loan; // the node has no templates to mine alone with
    struct buffer title, text, advice;
};

struct alerts {
    const struct view *view;
    bool is_private;
    bool is_starting; // the node is starting, so the usual problems of a start are left out
    size_t count;
    struct alert items[ALERTS_MAX];
};

static struct alert *find(struct alerts *alerts, enum problem_subject subject, enum coin coin)
{
    for (struct alert *alert = alerts->items; alert < alerts->items + alerts->count; alert++) {
        if (view_problem_row(alert->problem.kind)->subject == subject &&
            alert->problem.coin == coin)
            return alert;
    }
    return nullptr;
}

static enum own_daemon daemon_of(const struct view *view, enum coin coin)
{
    return view_borrowing(view, coin).own;
}

static const char *title_of(const struct view *view, const struct view_problem *problem)
{
    if (problem->is_first_sync ||
        (problem->kind == PROBLEM_NO_DAEMON && view_has_had_daemon(view, problem->coin) &&
         daemon_of(view, problem->coin) == OWN_DAEMON_SYNCING))
        return "Your full node is syncing";
    if (problem->kind == PROBLEM_NETWORK && problem->is_about_seeds)
        return swarm_problem(view->mining->swarm).text;
    if (problem->kind == PROBLEM_PROXY)
        return view_proxy(view).problem;
    if (problem->kind == PROBLEM_NETWORK && swarm_has_peers(view->mining->swarm))
        return "Catching up with the pool";
    return view_problem_row(problem->kind)->title;
}

static void add(struct alerts *alerts, const struct view_problem *problem, const char *title)
{
    const struct view *view = alerts->view;
    const struct problem_kind_row *row = view_problem_row(problem->kind);
    bool is_calm = row->is_notice || problem->is_first_sync;
    if (alerts->count == ALERTS_MAX)
        return;
    struct alert *alert = &alerts->items[alerts->count++];
    *alert = (struct alert){.problem = *problem,
                            .has_failed_daemon = row->is_failed_daemon && !is_calm,
                            .severity = problem->is_loss ? SEVERITY_LOSS
                                        : is_calm        ? SEVERITY_INFO
                                                         : SEVERITY_WARNING};
    alert->title = buffer_init(SIZE_MAX);
    alert->text = buffer_init(SIZE_MAX);
    alert->advice = buffer_init(SIZE_MAX);
    problem_begin_sentence(&alert->title, title);
    if (problem->coin == COIN_AUX)
        write_format(&alert->title, " (%s)", chain_title(pool_coins_chain(view->pool, COIN_AUX)));
    write_text(&alert->text, problem->text);
    problem_begin_sentence(&alert->advice, problem->advice);
    problem_end_sentence(&alert->advice);
}

// The alert that says why miners do not work for this pool; nullptr if none does.
static struct alert *find_stop(struct alerts *alerts)
{
    enum work_reason reason = alerts->view->mining->work.plan.reason;
    struct alert *intended = find(alerts, SUBJECT_OPERATOR, COIN_OWN);
    struct alert *source = find(alerts, SUBJECT_SOURCE, COIN_OWN);
    struct alert *peers = find(alerts, SUBJECT_PEERS, COIN_OWN);
    if (intended != nullptr)
        return intended;
    if (reason == REASON_CLOCK || reason == REASON_DISK)
        return find(alerts, reason == REASON_CLOCK ? SUBJECT_CLOCK : SUBJECT_DISK, COIN_OWN);
    if (reason == REASON_NO_AUX || reason == REASON_AUX_BEHIND)
        return find(alerts, SUBJECT_SOURCE, COIN_AUX);
    if (reason == REASON_NOT_CREDITED)
        return find(alerts, SUBJECT_CREDIT, COIN_OWN);
    if (reason == REASON_NOT_SYNCED || reason == REASON_ALONE || reason == REASON_APART ||
        reason == REASON_IN_DOUBT)
        return peers != nullptr ? peers : source;
    return source == nullptr && reason == REASON_NO_LENDER ? peers : source;
}

static struct alert *find_cause(struct alerts *alerts, const struct view_problem *problem)
{
    enum problem_subject subject = view_problem_row(problem->kind)->subject;
    bool needs_clock = problem->kind == PROBLEM_NO_DAEMON || problem->kind == PROBLEM_NETWORK ||
                       problem->kind == PROBLEM_NO_LENDER;
    struct alert *pool = find(alerts, SUBJECT_FALL_BACK, COIN_OWN);
    // The alert about the fall-back pool comes and goes with the miner's attempts to connect. So
    // only a new node merges the problem of the unserved miner into that alert.
    if (problem->kind == PROBLEM_MINER_UNSERVED && pool != nullptr &&
        pool->severity == SEVERITY_LOSS && !firsts_has(&alerts->view->mining->firsts, FIRST_POOL) &&
        !view_has_had_daemon(alerts->view, COIN_OWN))
        return pool;
    if (subject == SUBJECT_OWN || view_problem_row(problem->kind)->list == LIST_OF_BLOCKS)
        return nullptr;
    if (problem->kind == PROBLEM_PAUSED && find_stop(alerts) == nullptr) // of a new node
        return find(alerts, SUBJECT_FALL_BACK, COIN_OWN);
    // The plan's reason may be a daemon's fault, but that is not why miners mine solo.
    bool is_resting = alerts->view->mining->work.facts.is_resting;
    struct alert *apart = find(alerts, is_resting ? SUBJECT_CREDIT : SUBJECT_PEERS, COIN_OWN);
    if (problem->kind == PROBLEM_SOLO && apart != nullptr &&
        !alerts->view->mining->work.facts.is_disk_full)
        return apart;
    if (subject == SUBJECT_EFFECT ||
        (needs_clock && alerts->view->mining->work.plan.reason == REASON_CLOCK))
        return find_stop(alerts);
    struct alert *same = find(alerts, subject, problem->coin);
    if (same != nullptr || problem->kind != PROBLEM_NO_LENDER)
        return same;
    struct alert *own = find(alerts, SUBJECT_SOURCE, COIN_OWN);
    if (own != nullptr && own->problem.kind == PROBLEM_NO_LENDER)
        return own;
    // Miners that go on without the auxiliary coin lose more than the alert about peers suggests.
    const struct mining *mining = alerts->view->mining;
    bool is_half = mining->work.plan.jobs != WORK_JOBS_NONE && problem->coin == COIN_AUX;
    return swarm_has_peers(mining->swarm) || is_half ? nullptr
                                                     : find(alerts, SUBJECT_PEERS, COIN_OWN);
}

// A full node or a fall-back pool helps even while the cause lasts, so that advice comes first.
static void add_loan_advice(struct alert *cause, const struct view_problem *lack)
{
    struct buffer advice = buffer_init(SIZE_MAX);
    write_format(&advice, "%s\n%s", lack->advice, problem_finish(&cause->advice));
    buffer_clear(&cause->advice);
    cause->advice = advice;
    cause->lacks_loan = true;
}

static void add_effect(struct alert *cause, const struct view_problem *effect)
{
    if (effect->kind == PROBLEM_NO_LENDER && !cause->lacks_loan &&
        view_problem_row(cause->problem.kind)->subject == SUBJECT_PEERS)
        add_loan_advice(cause, effect);
    if (effect->is_loss)
        cause->severity = SEVERITY_LOSS;
    cause->has_failed_daemon |=
        view_problem_row(effect->kind)->is_failed_daemon && cause->severity != SEVERITY_INFO;
    if (effect->kind == PROBLEM_PAUSED && cause->problem.kind != PROBLEM_WORK_REFUSED)
        write_format(&cause->text, " Miners get no work. %s", effect->advice);
    else if (effect->kind != PROBLEM_PAUSED &&
             !(effect->names_upstream && cause->problem.names_upstream))
        write_format(&cause->text, " %s", effect->text);
}

static bool is_loan(enum problem_kind kind)
{
    return kind == PROBLEM_NO_LENDER || kind == PROBLEM_BORROWING;
}

static bool is_usual_at_start(const struct view *view, const struct view_problem *problem)
{
    if (mono_is_due(mono_after(view->core->started.mono, START_MS), view_now(view)))
        return false;
    if (problem->kind == PROBLEM_NO_DAEMON) // after a reboot, it loads its blocks
        return daemon_of(view, problem->coin) >= OWN_DAEMON_SYNCING;
    if (problem->kind == PROBLEM_BORROWING)
        return view_has_had_daemon(view, problem->coin);
    return problem->kind == PROBLEM_NETWORK || problem->kind == PROBLEM_APART ||
           problem->kind == PROBLEM_NO_LENDER || problem->kind == PROBLEM_HEADERS ||
           view_problem_row(problem->kind)->subject == SUBJECT_EFFECT;
}

static void see(void *context, const struct view_problem *found)
{
    struct alerts *alerts = context;
    const struct view *view = alerts->view;
    struct view_problem problem = *found;
    bool had_daemon = view_has_had_daemon(view, problem.coin);
    if (view_problem_row(problem.kind)->is_private && !alerts->is_private)
        return;
    // The checklist explains a loan of the pool's own coin.
    if (problem.is_step ||
        (problem.kind == PROBLEM_BORROWING && problem.coin == COIN_OWN && !had_daemon))
        return;
    // While the node borrows, no finder reports a daemon that has vanished. The loan is then shown
    // as a problem of that daemon.
    if (is_loan(problem.kind) && had_daemon && daemon_of(view, problem.coin) != OWN_DAEMON_READY) {
        problem.kind = PROBLEM_NO_DAEMON;
        if (!view_has_daemon(view, problem.coin))
            problem.advice = "This node has had a full node before. Check that it still runs.";
    }
    struct alert *cause = find_cause(alerts, &problem);
    if (cause != nullptr)
        add_effect(cause, &problem);
    else if (is_usual_at_start(view, found))
        alerts->is_starting = true;
    else
        add(alerts, &problem, title_of(view, &problem));
}

// Warns about a failed daemon while another one works. No finder reports that as a problem, but the
// owner has no spare then.
static void find_failed_spare(struct alerts *alerts, enum coin coin)
{
    struct view_daemons daemons;
    view_daemons(alerts->view, coin, &daemons);
    for (size_t i = 0; i < daemons.backend.daemons_count && daemons.backend.ready_count > 0; i++) {
        const struct daemon_view *daemon = &daemons.backend.daemons[i];
        if (daemon->state != DAEMON_DOWN && daemon->state != DAEMON_WRONG_CHAIN)
            continue;
        const struct view_problem problem = {.kind = PROBLEM_NO_DAEMON,
                                             .coin = coin,
                                             .text = "Another full node supplies the work.",
                                             .advice = daemon->error.text};
        add(alerts, &problem, "One full node is not working");
        return;
    }
}

// A borrower may have no full node by choice. If it relies on a lender, the fault is there.
static const struct problem_action *loan_action(const struct view *view, enum coin coin)
{
    static const struct problem_action choose = {"Choose a lender", "#/settings/lender"};
    static const struct problem_action check = {"Check your lender",
                                                "#/manual/messages?at=no-work-for-miners"};
    const struct borrow_status *status = &view->mining->coins[coin].borrowing;
    bool has_had_work =
        firsts_has(&view->mining->firsts, coin == COIN_AUX ? FIRST_AUX_TEMPLATE : FIRST_TEMPLATE);
    if (status->is_bar_lasting || (status->lack == BORROW_LACKS_TRUST && has_had_work))
        return &choose;
    bool relies_on_lender = config_has_trusted_lenders(view->config) || !view->core->is_built_in;
    return status->lack == BORROW_LACKS_CONNECTION || (relies_on_lender && has_had_work) ? &check
                                                                                         : nullptr;
}

// Returns nullptr if the row's link fits.
static const struct problem_action *network_action(const struct view *view,
                                                   const struct alert *alert)
{
    static const struct problem_action end_ban = {"Show the bans", "#/peers"};
    static const struct problem_action progress = {"Show the progress", "#/peers"};
    static const struct problem_action change_seeds = {"Change the seeds", "#/settings/seeds"};
    static const struct problem_action add_daemon = {"Add a full node", "#/settings/daemon"};
    struct swarm_problem network = swarm_problem(view->mining->swarm);
    if (network.cause == SWARM_CAUSE_BANS)
        return &end_ban;
    if (swarm_has_peers(view->mining->swarm))
        return &progress;
    // A seed that has answered before is more likely off than wrong.
    if (alert->problem.is_about_seeds && network.first_advice == nullptr)
        return &change_seeds;
    return alert->lacks_loan ? &add_daemon : nullptr;
}

static const struct problem_action *action_of(const struct view *view, const struct alert *alert)
{
    const struct view_problem *cause = &alert->problem;
    static const struct problem_action add_pool = {"Add a fall-back pool", "#/settings/fall-back"};
    const struct problem_kind_row *row = view_problem_row(cause->kind);
    struct view_upstream upstream;
    if (cause->kind == PROBLEM_PAUSED && !view_upstream(view, &upstream))
        return &add_pool;
    bool lacks_loan = cause->kind == PROBLEM_NO_LENDER || cause->kind == PROBLEM_LENDER_LOST;
    const struct problem_action *special = lacks_loan ? loan_action(view, cause->coin)
                                           : cause->kind == PROBLEM_NETWORK
                                               ? network_action(view, alert)
                                               : nullptr;
    if (special != nullptr)
        return special;
    return cause->coin == COIN_AUX && row->aux_action != nullptr ? row->aux_action : row->action;
}

// Empty if the title itself speaks of the miners, or of one miner or block.
static struct error effect_of(const struct view *view, const struct alert *alert)
{
    const struct view_problem *cause = &alert->problem;
    const struct problem_kind_row *row = view_problem_row(cause->kind);
    const struct work_plan *plan = &view->mining->work.plan;
    struct error effect = {};
    if (alert->severity == SEVERITY_INFO || row->subject == SUBJECT_EFFECT ||
        row->subject == SUBJECT_FALL_BACK ||
        (row->cost == COST_DIRECT && cause->kind != PROBLEM_OLD_TIPS))
        return effect;
    if (cause->coin == COIN_OWN || plan->coins[COIN_AUX].is_mined ||
        plan->supply[STRATUM_BOTH_COINS] != SUPPLY_OWN)
        return view_choice(view).effect;
    error_set(&effect, "Miners earn only one coin");
    return effect;
}

static void visit_and_clear(const struct view *view, struct alert *alert, view_alert_visit *visit,
                            void *context)
{
    static const char *const severities[SEVERITIES_COUNT] = {"loss", "warning", "info"};
    const struct view_problem *cause = &alert->problem;
    char host[VIEW_HOST_SIZE];
    struct error effect = effect_of(view, alert);
    bool is_loss = alert->severity == SEVERITY_LOSS;
    // A stranger can cause errors that /healthz omits, so those count only as losses.
    bool is_error = cause->is_error && view_problem_row(cause->kind)->health != HEALTH_OMITS &&
                    (cause->names_upstream || !view_upstream_host(view, host));
    visit(context, &(struct view_alert){.code = view_problem_code(cause->kind, cause->coin),
                                        .severity = severities[alert->severity],
                                        .is_about_seeds = cause->is_about_seeds,
                                        .is_pause_cause = cause->is_pause_cause,
                                        .is_loss = is_loss,
                                        .level = is_loss || is_error ? "error" : "warning",
                                        .has_failed_daemon = alert->has_failed_daemon,
                                        .action = action_of(view, alert),
                                        .effect = error_is_set(&effect) ? effect.text : nullptr,
                                        .title = problem_finish(&alert->title),
                                        .text = problem_finish(&alert->text),
                                        .advice = problem_finish(&alert->advice)});
    buffer_clear(&alert->title);
    buffer_clear(&alert->text);
    buffer_clear(&alert->advice);
}

void view_each_alert(const struct view *view, bool is_private, view_alert_visit *visit,
                     void *context)
{
    bool has_template = view->mining->work.plan.coins[COIN_OWN].source != WORK_SOURCE_NONE;
    const struct view_alert starting = {
        .code = "starting",
        .severity = "info",
        .title = "Starting",
        .text = has_template ? "The node has just started, and is making its connections."
                             : "The node connects to its peers, and waits for a block template.",
        .advice = "This takes some seconds."};
    struct alerts alerts = {.view = view,
                            .is_private = is_private,
                            .is_starting = view->mining->work.plan.reason == REASON_STARTING};
    view_each_problem(view, is_private, see, &alerts);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        find_failed_spare(&alerts, coin);
    for (enum severity severity = 0; severity < SEVERITIES_COUNT; severity++) {
        for (size_t i = 0; i < alerts.count; i++) {
            if (alerts.items[i].severity == severity)
                visit_and_clear(view, &alerts.items[i], visit, context);
        }
    }
    if (alerts.is_starting && find_stop(&alerts) == nullptr)
        visit(context, &starting);
}
