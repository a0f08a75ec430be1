// The problems of the node, in the order of their importance, and the banner that shows the first.
#include <stdio.h>
#include <string.h>
#include "node/api/documents/report_judged.h"
#include "node/notify/notify.h"
#include "node/coin/chain_names.h"
#include "node/base/text/units.h"
#include "node/mining/swarm/swarm.h"
#include "node/view/view_network.h"
#include "node/view/view_upstream.h"

// Where the problems go.
struct problem_list {
    report_problem_seen *seen;
    void *context;
};

// Makes a sentence of text, which may be a fragment.
static void add_problem(const struct problem_list *list, const struct report_problem *found)
{
    char text[320];
    struct report_problem problem = *found;
    size_t size = strlen(found->text);
    bool has_end = size > 0 && found->text[size - 1] == '.';
    snprintf(text, sizeof(text), "%s%s", found->text, has_end ? "" : ".");
    if (text[0] >= 'a' && text[0] <= 'z')
        text[0] = (char)(text[0] - 'a' + 'A');
    problem.text = text;
    list->seen(list->context, &problem);
}

// The error of a single daemon includes the advice.
static const char *daemons_advice(const struct backend_view *view)
{
    if (view->daemons_count == 1 && error_is_set(&view->daemons[0].error))
        return view->daemons[0].error.text;
    return "Run \"shoal daemons\" to see the problem of each, and check their logs.";
}

const char *report_aux_loss_effect(const struct report_sources *sources)
{
    return sources->config->aux_required
               ? "Miners with an address on that chain switch to their backup pool."
               : "Miners earn the pool's own coin only.";
}

static const char *aux_effect(const struct report_sources *sources)
{
    if (sources->merged->block_template != NULL)
        return "For up to ten minutes, miners work on its last block, which is soon outdated.";
    return report_aux_loss_effect(sources);
}

// Daemons that are slow at the start count, too, once miners get work without their template.
static void find_aux_daemons(const struct report_sources *sources, const struct problem_list *list)
{
    struct backend_view view;
    char text[64], advice[ERROR_TEXT_SIZE + 96];
    backend_get_view(sources->aux_daemons->backend, &view);
    bool is_late = view.daemons_count > 0 && !view.has_work && !merged_is_awaited(sources->merged);
    if (!view.is_failing && !is_late)
        return;
    snprintf(text, sizeof(text), "no %s daemon is ready",
             chain_title(&sources->pool->aux_chain->params));
    const char *cause = daemons_advice(&view);
    snprintf(advice, sizeof(advice), "%s%s %s", cause, cause[strlen(cause) - 1] == '.' ? "" : ".",
             aux_effect(sources));
    add_problem(list, &(struct report_problem){"aux_daemon",
                                               sources->config->aux_required ? "error" : "warning",
                                               text, advice, false});
}

// A slow daemon that another one has replaced does not affect miners.
static bool find_slow_daemon(const struct node_daemons *daemons, const struct problem_list *list)
{
    struct backend_view view;
    backend_get_view(daemons->backend, &view);
    for (size_t i = 0; i < view.daemons_count; i++) {
        if (view.daemons[i].is_active && view.daemons[i].is_slow) {
            add_problem(list, &(struct report_problem){.code = "daemon_slow",
                                                       .level = "warning",
                                                       .text = "a coin daemon is slow",
                                                       .advice = view.daemons[i].error.text});
            return true;
        }
    }
    return false;
}

static void find_headers(const struct backend_view *view, const struct problem_list *list)
{
    char progress[UNITS_PROGRESS_SIZE], advice[UNITS_PROGRESS_SIZE + 128];
    if (view->headers_wanted == 0)
        return;
    units_progress(100 * view->headers_fetched / view->headers_wanted, -1, progress);
    snprintf(advice, sizeof(advice),
             "%lld of %lld headers, %s. The node has work for miners when it has all of them.",
             (long long)view->headers_fetched, (long long)view->headers_wanted, progress);
    add_problem(list, &(struct report_problem){
                          .code = "headers",
                          .level = "warning",
                          .text = "the node is fetching block headers from the coin daemon",
                          .advice = advice});
}

static void find_old_daemon(const struct backend_view *view, const struct problem_list *list)
{
    size_t i = 0;
    while (i < view->daemons_count && !error_is_set(&view->daemons[i].warning))
        i++;
    if (i < view->daemons_count)
        add_problem(list, &(struct report_problem){"daemon_version", "warning",
                                                   "a coin daemon is too old",
                                                   view->daemons[i].warning.text, false});
}

static void find_store(const struct report_sources *sources, const struct problem_list *list)
{
    struct error trouble;
    store_health_text(sources->store, &trouble);
    if (error_is_set(&trouble))
        add_problem(list,
                    &(struct report_problem){
                        "disk", "error", trouble.text,
                        "Keep the node running until then: stopping it loses the unsaved data.",
                        false});
}

static void find_upstream(const struct report_sources *sources, const struct problem_list *list)
{
    char host[VIEW_HOST_SIZE], text[VIEW_HOST_SIZE + 32];
    if (!view_upstream_host(sources->view, host))
        return;
    snprintf(text, sizeof(text), "miners work for %s", host);
    add_problem(list, &(struct report_problem){
                          "upstream", "warning", text,
                          "That pool pays for this work. Miners return by themselves when this "
                          "node has had work of its own for some minutes.",
                          false});
}

static void find_rejecting_upstream(const struct report_sources *sources,
                                    const struct problem_list *list)
{
    char host[VIEW_HOST_SIZE], text[2 * VIEW_HOST_SIZE];
    const char *reason;
    if (!view_upstream_rejecting(sources->view, host, &reason))
        return;
    snprintf(text, sizeof(text), "fall-back to %s failed: %.200s", host, reason);
    add_problem(list, &(struct report_problem){
                          "upstream_rejects", "warning", text,
                          "Miners use the next fall-back pool or their own backup pool, and try "
                          "this one again later. If it keeps failing, replace it in upstream-url.",
                          false});
}

static void find_network(const struct report_sources *sources, const char *clock_hint,
                         const struct problem_list *list)
{
    char progress[VIEW_PROGRESS_SIZE] = "";
    char advice[VIEW_PROGRESS_SIZE + SWARM_ADVICE_SIZE + CLOCK_TEXT_SIZE];
    struct swarm_problem network = swarm_problem(sources->swarm);
    struct swarm_view view;
    struct network_stats stats;
    if (network.text == NULL)
        return;
    swarm_view(sources->swarm, &view);
    if (view.network != NULL) {
        network_stats(view.network, &stats);
        view_sync_progress(&stats.sync, progress);
    }
    snprintf(advice, sizeof(advice), "%s%s%s", progress, network.advice, clock_hint);
    add_problem(list, &(struct report_problem){"network", "warning", network.text, advice, false});
}

static bool find_twin(const struct report_sources *sources, const struct problem_list *list)
{
    struct swarm_problem twin = swarm_twin_problem(sources->swarm);
    if (twin.text != NULL)
        add_problem(list,
                    &(struct report_problem){"identity", "error", twin.text, twin.advice, false});
    return twin.text != NULL;
}

static void find_solo(const struct report_sources *sources, const struct problem_list *list)
{
    if (work_is_alone(sources->work))
        add_problem(list, &(struct report_problem){
                              "solo", "warning", "miners mine solo",
                              "A block pays only the miner that finds it. Miners return to the "
                              "pool by themselves when this node has synced with a peer.",
                              false});
}

static void find_rule_change(const struct report_sources *sources, const struct problem_list *list)
{
    struct swarm_problem rules = swarm_rules_problem(sources->swarm);
    if (rules.text != NULL)
        add_problem(list, &(struct report_problem){"rule_change", "warning", rules.text,
                                                   rules.advice, false});
}

// Without names: visitors see the problems, too.
static void find_receivers(const struct report_sources *sources, const struct problem_list *list)
{
    if (sources->notify != NULL && notify_totals(sources->notify).failing > 0)
        add_problem(list, &(struct report_problem){
                              NOTIFY_FAILURE_CODE, "warning", "a receiver of notifications fails",
                              "Mining is not affected. Operators see the receiver and the reason "
                              "in the settings and in \"shoal status\".",
                              false});
}

// The worst problem first, and causes before their effects: a wrong clock stops daemons and
// separates the node from its peers.
void report_each_problem(const struct report_sources *sources, report_problem_seen *seen,
                         void *context)
{
    const struct problem_list list = {seen, context};
    struct backend_view daemons;
    struct clock_view clock;
    struct stratum_totals totals;
    const char *drained = work_drain_reason(sources->work);
    backend_get_view(sources->daemons->backend, &daemons);
    // While the first template is requested, missing work is not a problem.
    bool has_begun = !daemons.is_checking || sources->work->block_template != NULL;
    stratum_totals(sources->stratum, net_loop_now(sources->loop), &totals);
    if (sources->core->is_stopping)
        add_problem(&list, &(struct report_problem){"stopping", "warning", "the node is stopping",
                                                    "Miners switch to their backup pool.", true});
    find_store(sources, &list);
    clock_view(sources->clock, sources->work->block_template, &clock);
    struct report_problem wrong_clock = {"clock", "error", clock.text, clock_advice(&clock), false};
    if (clock.is_refused)
        add_problem(&list, &wrong_clock);
    if (daemons.is_failing)
        add_problem(&list, &(struct report_problem){"daemon", "error", "no coin daemon is ready",
                                                    daemons_advice(&daemons), false});
    if (clock.ahead_s != 0 && !clock.is_refused)
        add_problem(&list, &wrong_clock);
    report_judged_each_problem(sources, JUDGED_WORK_REFUSED, seen, context);
    find_headers(&daemons, &list);
    bool is_slow = find_slow_daemon(sources->daemons, &list);
    if (has_begun)
        find_aux_daemons(sources, &list);
    if (!is_slow)
        find_slow_daemon(sources->aux_daemons, &list);
    if (drained != NULL)
        add_problem(&list,
                    &(struct report_problem){
                        "drained", "warning", drained,
                        "Run \"shoal undrain\" or restart the node to serve miners again.", true});
    // A twin loses its peers repeatedly, and each loss would cause a notification.
    if (!find_twin(sources, &list))
        find_network(sources, clock.hint, &list);
    find_rejecting_upstream(sources, &list);
    find_upstream(sources, &list);
    find_solo(sources, &list);
    if (totals.is_paused && has_begun)
        add_problem(&list, &(struct report_problem){"paused", "error", totals.pause_reason,
                                                    view_pause_effect(sources->view),
                                                    drained != NULL || sources->core->is_stopping});
    report_judged_each_problem(sources, JUDGED_BLOCK_REJECTED, seen, context);
    report_judged_each_problem(sources, JUDGED_DAEMON_REFUSES, seen, context);
    report_judged_each_problem(sources, JUDGED_SHARE_REFUSED, seen, context);
    find_rule_change(sources, &list);
    find_old_daemon(&daemons, &list);
    if (miner_book_is_full(sources->miner_book, net_loop_now(sources->loop)))
        add_problem(&list,
                    &(struct report_problem){
                        "workers", "warning", "more workers mine here than the node can list",
                        "All are paid, but some are missing in the lists and notifications. "
                        "Connect a part of them to a second node.",
                        false});
    find_receivers(sources, &list);
}

static const struct column banner_columns[] = {
    COLUMN("code", report_problem, code, TEXT, "Kind of the problem, as in notifications."),
    COLUMN("level", report_problem, level, TEXT,
           "\"error\" if miners or payouts are affected, otherwise \"warning\".",
           .words = "warning error"),
    COLUMN("text", report_problem, text, TEXT, "The problem, in one sentence."),
    COLUMN("advice", report_problem, advice, TEXT, "What to do about it."),
};
const struct schema report_banner_schema =
    SCHEMA(report_problem, banner_columns, .name = "Banner", .doc = "A problem of the node.");

struct first_problem {
    struct sink *sink;
    enum api_role role;
    bool is_put;
};

static void put_first(void *context, const struct report_problem *problem)
{
    struct first_problem *first = context;
    if (first->is_put)
        return;
    const struct report_sources *sources = first->sink->context;
    char host[VIEW_HOST_SIZE] = "", text[2 * VIEW_HOST_SIZE + 128];
    bool names_pool = strcmp(problem->code, "upstream") == 0 ||
                      strcmp(problem->code, report_judged_code(JUDGED_WORK_REFUSED, COIN_OWN)) == 0;
    bool is_away = !names_pool && view_upstream_host(sources->view, host);
    bool is_solo = strcmp(problem->code, "solo") != 0 && work_is_alone(sources->work);
    bool is_network = strcmp(problem->code, "network") == 0;
    const char *seeds = is_network ? swarm_problem_seeds(sources->swarm) : NULL;
    if (seeds != NULL && first->role >= API_VIEWER) // before the full stop
        snprintf(text, sizeof(text), "%.*s: %s.", (int)strlen(problem->text) - 1, problem->text,
                 seeds);
    else
        snprintf(text, sizeof(text), "%s", problem->text);
    size_t size = strlen(text);
    if (is_away)
        snprintf(text + size, sizeof(text) - size, " Miners work for %s.", host);
    else if (is_solo)
        snprintf(text + size, sizeof(text) - size, " Miners mine solo.");
    struct report_problem banner = *problem;
    banner.text = text;
    if (is_away)
        banner.level = "warning";
    struct notify_failure failure;
    if (first->role >= API_OPERATOR && strcmp(problem->code, NOTIFY_FAILURE_CODE) == 0 &&
        notify_find_failure(sources->notify, 0, &failure)) {
        banner.text = failure.text;
        banner.advice = failure.advice;
    }
    SINK_PUT(first->sink, &banner);
    first->is_put = true;
}

void report_put_banner_for(struct sink *sink, enum api_role role)
{
    report_each_problem(sink->context, put_first,
                        &(struct first_problem){.sink = sink, .role = role});
}

void report_put_banner(struct sink *sink, const void *parent)
{
    (void)parent;
    report_put_banner_for(sink, API_PUBLIC);
}
