// The problems of daemons that fail, are slow, or report trouble.
#include "node/view/work/borrowing.h"
#include "node/view/work/choice.h"
#include "node/view/work/daemons.h"
#include "node/view/problems/search.h"
#include "node/view/work/upstream.h"
#include "node/base/text/calendar.h"
#include "node/base/text/units.h"

#define SPARE_AWAITED_MS 3600000 // after a start of the machine

// The error of a single daemon includes the advice.
static const char *daemons_advice(const struct backend_view *daemons)
{
    if (daemons->daemons_count == 1 && error_is_set(&daemons->daemons[0].error))
        return daemons->daemons[0].error.text;
    return "The overview (\"shoal daemons\") shows the problem of each. Check their logs, memory "
           "and free disk space, too.";
}

// A daemon that syncs is the usual start of a borrower, and the problem `borrowing` shows its
// progress. A daemon that has worked before and syncs again has failed. One that has vanished may
// have been given up, unless miners still have its last template.
static bool is_awaited(const struct problem_search *search, enum coin coin)
{
    struct view_borrowing borrowing = view_borrowing(search->view, coin);
    bool has_failed = view_has_had_daemon(search->view, coin) &&
                      (view_has_daemon(search->view, coin) ||
                       search->mining->work.plan.coins[coin].source == WORK_SOURCE_DAEMON);
    return view_may_borrow(search->view, coin) && borrowing.own != OWN_DAEMON_FAILING &&
           !has_failed;
}

// A node without peers could not borrow.
static void propose_borrowing(struct problem_search *search, enum coin coin)
{
    struct view_borrowing borrowing = view_borrowing(search->view, coin);
    if (borrowing.own != OWN_DAEMON_SYNCING || !swarm_has_peers(search->mining->swarm) ||
        config_borrows(search->view->config))
        return;
    problem_end_sentence(&search->advice);
    write_format(&search->advice,
                 " To mine meanwhile, borrow templates (set borrow-templates = 1)%s.",
                 borrowing.allows_empty_blocks ? "" : " from a lender that you trust");
}

// A daemon can pass its probe and still fail to send a template. The first sync for a borrower is
// no fault.
static enum finding await_template(const struct problem_search *search, bool is_failing)
{
    bool has_worked = view_has_had_daemon(search->view, search->coin);
    if (!view_has_daemon(search->view, search->coin)) // one that was given up does not "work again"
        return problem_absent_unless(has_worked);
    return problem_absent_unless((!is_failing || has_worked) &&
                                 view_awaits_daemon(search->view, search->coin));
}

static enum finding find_own_daemons(struct problem_search *search)
{
    if (!search->daemons.is_failing || is_awaited(search, COIN_OWN))
        return await_template(search, search->daemons.is_failing);
    write_text(&search->text, "No full node is ready.");
    write_text(&search->advice, daemons_advice(&search->daemons));
    propose_borrowing(search, COIN_OWN);
    return problem_add(
        search, (struct view_problem){.is_error = !view_is_borrowing(search->view, COIN_OWN)});
}

static enum finding find_guests_without_aux(struct problem_search *search)
{
    const struct node_work *work = &search->mining->work;
    if (!work->is_aux_for_guests || work->plan.coins[COIN_AUX].is_mined)
        return problem_absent_unless(
            stratum_aux_miners(search->mining->miners.stratum, view_now(search->view)).is_wanted ||
            view_has_had_daemon(search->view, COIN_AUX));
    write_format(&search->text, "A guest asks for %s, but this node has no full node for it.",
                 problem_coin_title(search, COIN_AUX));
    write_format(
        &search->advice,
        "Your own miners lose nothing. Start %s, or end this warning (set aux-required = 0).",
        problem_daemon_product(search, COIN_AUX));
    return problem_add(search, (struct view_problem){});
}

// Daemons that are slow at the start count, too, once miners get work without their template. One
// that was never there, or may have been given up, counts only if a miner asks for its coin.
static enum finding find_aux_daemons(struct problem_search *search)
{
    const struct node_merged *merged = &search->mining->merged;
    struct backend_view daemons;
    if (!search->has_begun)
        return FINDING_UNKNOWN;
    view_backend(search->view, COIN_AUX, search->mining->coins[COIN_AUX].daemons.backend, &daemons);
    bool is_late = !daemons.has_work && !work_awaits_aux(&search->mining->work);
    if (!view_has_daemon(search->view, COIN_AUX) && merged->block_template == nullptr &&
        !view_misses_aux(search->view))
        return find_guests_without_aux(search);
    bool is_borrowing = view_is_borrowing(search->view, COIN_AUX);
    if ((!daemons.is_failing && !is_late) || is_awaited(search, COIN_AUX))
        return await_template(search, daemons.is_failing);
    write_format(&search->text, "No %s full node is ready.", problem_coin_title(search, COIN_AUX));
    write_text(&search->advice, daemons_advice(&daemons));
    problem_end_sentence(&search->advice);
    write_format(
        &search->advice, " %s",
        is_borrowing ? "Miners work on borrowed templates meanwhile."
        : merged->block_template != nullptr
            ? "For up to ten minutes, miners work on its last block, which is soon outdated."
            : view_aux_loss_effect(search->view));
    bool is_needed = search->view->config->aux_required && !is_borrowing;
    if (is_needed && (view_has_had_daemon(search->view, COIN_AUX) || search->feeds.is_configured))
        write_format(&search->advice, " Miners can mine %s alone instead (set aux-required = 0).",
                     problem_coin_title(search, COIN_OWN));
    propose_borrowing(search, COIN_AUX);
    return problem_add(search, (struct view_problem){.is_error = is_needed});
}

static enum finding add_stall(struct problem_search *search)
{
    write_format(&search->text, "The sync of %s has made no progress for %d hours.",
                 problem_daemon_product(search, search->coin), STALL_HOURS);
    write_format(
        &search->advice,
        "Check its log. If it restarts again and again, it probably lacks memory: lower its "
        "%s. If it hangs, restart it. Otherwise check its version, free disk space and "
        "network connection.",
        view_daemon_program(search->view, search->coin, "").for_cache);
    return problem_add(search, (struct view_problem){});
}

// All troubles of a first sync are this one problem, so that a crash loop raises one alarm. The
// alarm ends when the sync has advanced, although the daemon is not ready for days.
static enum finding find_no_daemon(struct problem_search *search)
{
    enum coin coin = search->coin;
    // The troubles of the pool's own daemons come first.
    for (enum problem_kind kind = PROBLEM_NO_DAEMON;
         coin == COIN_AUX && kind <= PROBLEM_DAEMON_SLOW; kind++)
        problem_find(search, kind, COIN_OWN);
    enum sync_state sync = view_first_sync(search->view, coin);
    if (sync == SYNC_STALLED)
        return add_stall(search);
    enum finding finding = coin == COIN_OWN ? find_own_daemons(search) : find_aux_daemons(search);
    return sync == SYNC_NONE ? finding : problem_absent_unless(sync == SYNC_UNPROVEN);
}

PROBLEM_ROW(daemon, "Your full node is not working", "The problem with the full node is over",
            SUBJECT_SOURCE, .find = find_no_daemon, .cost = COST_WORK, .action = CHECK_DAEMON,
            .aux_code = "aux_daemon", .aux_action = CHECK_AUX_DAEMON, .is_failed_daemon = true,
            .health = HEALTH_LISTS);

static enum finding find_headers(struct problem_search *search)
{
    const struct backend_view *daemons = &search->daemons;
    char progress[UNITS_PROGRESS_SIZE];
    if (daemons->headers_wanted == 0) // a fetch begins with a template, and measures its gap first
        return problem_absent_unless(view_awaits_daemon(search->view, COIN_OWN) ||
                                     daemons->is_fetching);
    units_progress(100 * daemons->headers_fetched / daemons->headers_wanted, -1, progress);
    write_text(&search->text, "The node is fetching block headers from the full node.");
    write_format(&search->advice,
                 "%lld of %lld headers, %s. The node has work for miners when it has all of them.",
                 (long long)daemons->headers_fetched, (long long)daemons->headers_wanted, progress);
    return problem_add(search, (struct view_problem){});
}

PROBLEM_ROW(headers, "Fetching block headers", "The node has all block headers", SUBJECT_SOURCE,
            .find = find_headers, .health = HEALTH_LISTS);

// A slow daemon that another one has replaced does not affect miners. Both coins share one code, so
// only one is reported.
static enum finding find_slow_daemon(struct problem_search *search)
{
    enum coin coin = search->coin;
    struct backend_view daemons;
    if (coin == COIN_AUX && problem_find(search, search->kind, COIN_OWN) == FINDING_PRESENT)
        return FINDING_UNKNOWN;
    backend_get_view(search->mining->coins[coin].daemons.backend, &daemons);
    for (size_t i = 0; i < daemons.daemons_count; i++) {
        if (!daemons.daemons[i].is_active || !daemons.daemons[i].is_slow)
            continue;
        bool is_needed = coin == COIN_OWN || search->view->config->aux_required;
        return problem_add_worded(search,
                                  (struct view_problem){.is_error = is_needed && !daemons.has_work,
                                                        .text = "A full node is slow.",
                                                        .advice = daemons.daemons[i].error.text});
    }
    return problem_absent_unless(view_awaits_daemon(search->view, coin));
}

PROBLEM_ROW(daemon_slow, "Your full node is slow", "The full node is fast enough again",
            SUBJECT_SOURCE, .find = find_slow_daemon, .cost = COST_WORK, .action = CHECK_DAEMON,
            .aux_code = "daemon_slow", .health = HEALTH_LISTS);

// A spare that stays down must not keep a problem open: that would hide the next one of its kind.
bool problem_awaits_daemons(const struct problem_search *search)
{
    return view_expects_daemon(search->view, COIN_OWN) &&
           search->daemons.ready_count < search->daemons.daemons_count &&
           (search->daemons.ready_count == 0 || problem_is_early(search, SPARE_AWAITED_MS));
}

static enum finding find_report(struct problem_search *search)
{
    struct view_daemons daemons;
    view_daemons(search->view, COIN_OWN, &daemons);
    bool is_version = search->kind == PROBLEM_DAEMON_VERSION;
    const char *report = is_version ? daemons.warning : daemons.notice;
    if (report == nullptr)
        return problem_absent_unless(search->daemons.lacks_report &&
                                     problem_awaits_daemons(search));
    const char *text = is_version ? "A full node is too old." : "A full node reports a warning.";
    if (!is_version || daemons.expiry_s == 0)
        return problem_add_worded(search, (struct view_problem){.text = text, .advice = report});
    char day[CALENDAR_TEXT_SIZE];
    calendar_write_day(calendar_day(daemons.expiry_s, 0), CALENDAR_DAY, day);
    write_format(&search->text, "A full node expires on %s (UTC).", day);
    write_text(&search->advice, report);
    return problem_add(search, (struct view_problem){.happened_at = {1000 * daemons.reminder_s}});
}

PROBLEM_ROW(daemon_version, "A full node is too old", "The full nodes are recent enough",
            SUBJECT_OWN, .find = find_report, .action = CHECK_DAEMON, .health = HEALTH_LISTS);
PROBLEM_ROW(daemon_warning, "A full node reports a warning", "The full nodes report no warning",
            SUBJECT_OWN, .find = find_report, .action = CHECK_DAEMON, .health = HEALTH_LISTS);

static enum finding find_large_templates(struct problem_search *search)
{
    if (!error_is_set(&search->daemons.oversized))
        return problem_absent_unless(view_awaits_daemon(search->view, COIN_OWN));
    return problem_add_worded(search,
                              (struct view_problem){.text = "Block templates are too large.",
                                                    .advice = search->daemons.oversized.text});
}

PROBLEM_ROW(template_size, "Block templates are too large", "Block templates fit again",
            SUBJECT_OWN, .find = find_large_templates,
            .action = READ("#/manual/full-nodes?at=settings-of-the-full-node"),
            .health = HEALTH_LISTS);
