// The problems of a node that borrows templates, or is asked for them.
#include "node/view/problems/search.h"
#include "node/mining/loans/lender.h"
#include "node/view/work/borrowing.h"
#include "node/view/work/daemons.h"

#define RESTART_MS 300000 // a lender and its daemon are back from a restart within this time

static enum finding add_borrowing(struct problem_search *search, bool is_error)
{
    struct view_borrowing borrowing = view_borrowing(search->view, search->coin);
    return problem_add_worded(search, (struct view_problem){.is_error = is_error,
                                                            .text = borrowing.text.text,
                                                            .advice = borrowing.advice.text});
}

// The end of a loan is no good news while the node lacks work that the owner wants, or has returned
// to a daemon that may still be behind.
static bool lacks_templates(struct problem_search *search)
{
    const struct node_work *work = &search->mining->work;
    enum coin coin = search->coin;
    if (work->plan.coins[coin].source == WORK_SOURCE_DAEMON)
        return !plan_has_late_blocks(&work->facts.coins[coin]) &&
               problem_find(search, PROBLEM_DAEMON_BEHIND, coin) != FINDING_ABSENT;
    return !view_is_borrowing(search->view, coin) &&
           (coin == COIN_OWN || view_mines_coin(search->view, coin));
}

static enum finding find_no_lender(struct problem_search *search)
{
    if (!view_lacks_own_work(search->view, search->coin) ||
        view_is_borrowing(search->view, search->coin))
        return problem_absent_unless(lacks_templates(search));
    const struct node_work *work = &search->mining->work;
    return add_borrowing(search, search->coin == COIN_OWN ||
                                     (work->facts.is_aux_required && !work->is_aux_for_guests));
}

PROBLEM_ROW(no_lender, "No peer lends work", "The node no longer seeks a lender", SUBJECT_SOURCE,
            .find = find_no_lender, .cost = COST_WORK, .action = ADD_DAEMON,
            .aux_code = "aux_no_lender", .aux_action = ADD_AUX_DAEMON, .health = HEALTH_LISTS);

// The loan for a lagging daemon comes and goes with each block. PROBLEM_DAEMON_LATE reports it.
static bool borrows_steadily(const struct problem_search *search)
{
    return view_is_borrowing(search->view, search->coin) &&
           !plan_has_late_blocks(&search->mining->work.facts.coins[search->coin]);
}

// Miners are served, so this is a warning. It lasts, so that one notification reports it.
static enum finding find_borrowing(struct problem_search *search)
{
    return borrows_steadily(search) ? add_borrowing(search, false)
                                    : problem_absent_unless(lacks_templates(search));
}

PROBLEM_ROW(borrowing, "Mining through peers", "The node no longer borrows templates",
            SUBJECT_SOURCE, .find = find_borrowing, .aux_code = "aux_borrowing",
            .aux_action = ADD_AUX_DAEMON, .is_notice = true, .health = HEALTH_LISTS);

// PROBLEM_BORROWING outlasts the change to empty blocks, and so does not notify it.
static enum finding find_lost_lender(struct problem_search *search)
{
    const struct coin_mining *own = &search->mining->coins[COIN_OWN];
    if (!config_has_trusted_lenders(search->view->config) ||
        !view_is_borrowing(search->view, COIN_OWN) || own->borrowing.source != BORROW_EMPTY_BLOCKS)
        return problem_absent_unless(lacks_templates(search));
    if (!borrows_steadily(search) ||
        !mono_is_due(mono_after(own->borrowing.empty_since, RESTART_MS), view_now(search->view)))
        return FINDING_UNKNOWN;
    struct view_borrowing borrowing = view_borrowing(search->view, COIN_OWN);
    write_format(&search->text, "This node gets no templates from a trusted lender. %s",
                 borrowing.text.text);
    write_text(&search->advice, borrowing.advice.text);
    return problem_add(search, (struct view_problem){});
}

PROBLEM_ROW(lender_lost, "Your lender sends no work",
            "The node no longer waits for a trusted lender", SUBJECT_OWN, .find = find_lost_lender,
            .action = READ("#/manual/messages?at=no-work-for-miners"), .health = HEALTH_LISTS);

static bool withholds_templates(const struct view *view, enum coin coin)
{
    return view->mining->work.plan.coins[coin].source == WORK_SOURCE_DAEMON &&
           lender_view(view->mining->coins[coin].lender).has_refused;
}

// In a built-in pool, strangers ask all the time, and the owner has chosen to refuse them.
static enum finding find_lending_off(struct problem_search *search)
{
    const struct view *view = search->view;
    struct lender_view own = lender_view(view->mining->coins[COIN_OWN].lender);
    if (view->core->is_built_in || own.is_on)
        return FINDING_ABSENT;
    // A restart forgets the refusals, and a daemon that is down has nothing to withhold.
    if (!withholds_templates(view, COIN_OWN) && !withholds_templates(view, COIN_AUX))
        return problem_absent_unless(problem_is_early(search, LOAN_REFUSAL_KEPT_MS) ||
                                     (own.has_refused && view_expects_daemon(view, COIN_OWN)));
    write_text(&search->text, "A member without a working full node has asked this node for "
                              "templates, but lending is off.");
    write_text(&search->advice, "Unless another node lends, that member cannot mine in this pool. "
                                "Turn on lending (set lend-templates = 1).");
    return problem_add(search, (struct view_problem){});
}

PROBLEM_ROW(lending_off, "A member needs your templates", "No member waits for this node to lend",
            SUBJECT_OWN, .find = find_lending_off,
            .action = ACTION("Turn on lending", "#/settings/templates"), .health = HEALTH_LISTS);
