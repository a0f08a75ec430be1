// The problems that arise if the coin activates fast blocks at another time, or with other rules,
// than the pool expects.
#include "node/base/text/calendar.h"
#include "node/view/problems/search.h"
#include "node/view/work/daemons.h"
#include "node/view/work/upstream.h"

#define REMINDER_S (INT64_C(30) * 86400)

// True until a template has shown whether the daemon agrees. A loan shows that only for a node
// without a daemon.
static bool is_unchecked(const struct problem_search *search)
{
    return search->view->pool->chain->fast_time != 0 &&
           search->mining->coins[COIN_OWN].sources.agreement.state == AGREEMENT_UNKNOWN &&
           (view_expects_daemon(search->view, COIN_OWN) ||
            search->mining->work.plan.coins[COIN_OWN].source != WORK_SOURCE_PEERS);
}

static enum finding find_disagreement(struct problem_search *search)
{
    const struct node_work *work = &search->mining->work;
    char host[VIEW_HOST_SIZE];
    if (!work_disagrees(work) || work->plan.solo_reason == REASON_BEHIND)
        return problem_absent_unless(is_unchecked(search));
    problem_begin_sentence(&search->text, plan_reason_text(REASON_DISAGREES, &work->facts));
    if (header_is_last_slow(header_chain_best(sharechain_headers(search->view->core->sharechain))))
        write_text(&search->advice, "Wait for the coin's next block first: if the upgrade does "
                                    "not come, the pool goes on by itself. ");
    write_text(&search->advice,
               "Meanwhile the node has no work for the pool, and keeps all its data.");
    bool names_upstream = view_upstream_host(search->view, host);
    if (names_upstream)
        write_format(&search->advice, " Miners work for %s.", host);
    else if (work_is_alone(work))
        write_text(&search->advice,
                   " Miners mine solo by the full node's rules. If the full node is the "
                   "outdated one, a block that they find is lost.");
    return problem_add(search,
                       (struct view_problem){.is_error = true, .names_upstream = names_upstream});
}

PROBLEM_ROW(daemon_disagrees, "Update shoal and your full node",
            "The node no longer uses a full node with other rules", SUBJECT_SOURCE,
            .find = find_disagreement, .cost = COST_WORK, .action = READ_UPGRADE,
            .is_failed_daemon = true, .health = HEALTH_FAILS);

// Returns true if fast blocks are due, but no peer lends a template. A node without a daemon has no
// other sign of a postponed upgrade. It may never get the header that activates the upgrade (U in
// the protocol), so the clock decides. Lenders that fail for another reason look the same.
static bool lacks_fast_templates(const struct problem_search *search)
{
    const struct node_core *core = search->view->core;
    const struct node_work *work = &search->mining->work;
    const struct header_node *best = header_chain_best(sharechain_headers(core->sharechain));
    uint32_t due = core->pool->chain->fast_time;
    return due != 0 && wall_seconds(net_loop_now(core->loop).wall) >= due &&
           !best->pace.stays_slow && !pace_is_fast(best->pace, best->height) &&
           work->plan.reason == REASON_NO_LENDER &&
           work->facts.coins[COIN_OWN].peers == PEERS_OFFER_NONE &&
           work->facts.not_synced == nullptr;
}

static enum finding find_coin_upgrade(struct problem_search *search)
{
    if (work_disagrees(&search->mining->work)) // that problem takes the place of this one
        return FINDING_UNKNOWN;
    struct view_problem problem = {};
    if (error_is_set(&search->daemons.activation)) {
        problem.text = "A full node expects another upgrade of the coin than this release.";
        problem.advice = search->daemons.activation.text;
    } else if (lacks_fast_templates(search)) {
        problem.text = "One-minute blocks are due, but no peer has a template for them.";
        problem.advice =
            "Check the full nodes of the lenders. If they work, the coin's upgrade may "
            "have been postponed or changed: update shoal.";
    } else { // a daemon that is down or syncs announces nothing
        return problem_absent_unless(is_unchecked(search) || problem_awaits_daemons(search));
    }
    return problem_add_worded(search, problem);
}

PROBLEM_ROW(coin_upgrade, "The coin's upgrade may differ",
            "The warning about the coin's upgrade has ended", SUBJECT_OWN,
            .find = find_coin_upgrade, .action = READ_UPGRADE, .health = HEALTH_LISTS);

// Neither a daemon nor a few peers reveal rules that have changed but kept their date. This is a
// kind of its own, because an open PROBLEM_COIN_UPGRADE would not be notified again for real
// evidence. A release with the final rules needs no reminder.
static enum finding find_update_reminder(struct problem_search *search)
{
    int64_t due = search->view->pool->chain->fast_time;
    int64_t left_s = due - wall_seconds(view_now(search->view).wall);
    char when[CALENDAR_TEXT_SIZE];
    if (due == 0 || left_s <= 0 || left_s > REMINDER_S)
        return FINDING_ABSENT;
    calendar_write_time(due, 0, when);
    write_text(&search->text, "This release of shoal follows a draft of the coin's May upgrade.");
    write_format(&search->advice,
                 "Check for a newer shoal, and update your full node, before %s UTC. If the final "
                 "rules differ, this release cannot mine in the pool after that time.",
                 when);
    return problem_add(search, (struct view_problem){.is_urgent = true});
}

PROBLEM_ROW(update_reminder, "Check for a newer shoal", "The reminder to update has ended",
            SUBJECT_OWN, .find = find_update_reminder,
            .action = READ("#/manual/coins?at=what-to-update"), .is_notice = true);
