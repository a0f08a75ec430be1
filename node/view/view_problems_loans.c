// The problems of a node that borrows templates, or is asked for them.
#include "node/view/view_problems_search.h"
#include "node/mining/loans/lender.h"
#include "node/view/view_borrowing.h"

#define RESTART_MS 300000 // a lender and its daemon are back from a restart within this time

static void add_borrowing(struct problem_search *search, struct view_problem problem)
{
    struct view_borrowing borrowing;
    view_borrowing(search->view, problem.coin, &borrowing);
    problem.text = borrowing.text.text;
    problem.advice = borrowing.advice.text;
    problem_add_worded(search, problem);
}

static bool is_seeking(const struct view *view, enum coin coin)
{
    return view_lacks_own_work(view, coin) && !view_is_borrowing(view, coin);
}

void problem_find_no_lender(struct problem_search *search, enum coin coin)
{
    const struct view *view = search->view;
    if (!is_seeking(view, coin))
        return;
    bool is_needed = coin == COIN_OWN || view->mining->work.facts.is_aux_required;
    add_borrowing(search, (struct view_problem){
                              .kind = PROBLEM_NO_LENDER, .coin = coin, .is_error = is_needed});
}

static void add_stranger(struct problem_search *search, enum coin coin)
{
    write_format(&search->text, "Any peer can spoil the %s blocks that this node finds.",
                 problem_coin_title(search, coin));
    write_text(
        &search->advice,
        "The node borrows from strangers, and a spoiled block costs the whole pool. Until "
        "your own full node works, name a lender that you trust (set lender). Otherwise turn "
        "borrowing off, and add a fall-back pool (upstream-url).");
    problem_add(search, (struct view_problem){.kind = PROBLEM_UNTRUSTED_LENDER, .coin = coin});
}

static bool lacks_trusted_lender(const struct view *view, enum coin coin)
{
    return config_has_trusted_lenders(view->config) && view_is_borrowing(view, coin) &&
           view->mining->coins[coin].borrowing.source == BORROW_EMPTY_BLOCKS;
}

// PROBLEM_BORROWING outlasts the change to empty blocks, and so does not notify it.
static void find_lost_lender(struct problem_search *search, enum coin coin)
{
    struct mono_time since = search->mining->coins[coin].borrowing.empty_since;
    if (!lacks_trusted_lender(search->view, coin) ||
        !mono_is_due(mono_after(since, RESTART_MS), view_now(search->view)))
        return;
    struct view_borrowing borrowing;
    view_borrowing(search->view, coin, &borrowing);
    write_format(&search->text, "This node gets no templates from a trusted lender. %s",
                 borrowing.text.text);
    write_text(&search->advice, borrowing.advice.text);
    problem_add(search, (struct view_problem){.kind = PROBLEM_LENDER_LOST, .coin = coin});
}

// Miners are served, so these are warnings. They last, so that one notification reports them.
void problem_find_borrowing(struct problem_search *search, enum coin coin)
{
    // The loan for a lagging daemon comes and goes with each block. PROBLEM_DAEMON_LATE reports it.
    if (!view_is_borrowing(search->view, coin) ||
        plan_is_lagging(&search->mining->work.facts.coins[coin]))
        return;
    if (search->mining->coins[coin].borrowing.source == BORROW_FROM_STRANGER)
        add_stranger(search, coin);
    add_borrowing(search, (struct view_problem){.kind = PROBLEM_BORROWING, .coin = coin});
    find_lost_lender(search, coin);
}

static bool withholds_templates(const struct view *view, enum coin coin)
{
    if (view->mining->coins[coin].lender == NULL ||
        view->mining->work.plan.coins[coin].source != WORK_SOURCE_DAEMON)
        return false;
    struct lender_view lender = lender_view(view->mining->coins[coin].lender);
    return !lender.is_on && lender.has_refused;
}

// In a built-in pool, strangers ask all the time, and the owner has chosen to refuse them.
void problem_find_lending_off(struct problem_search *search)
{
    const struct view *view = search->view;
    if (view->core->is_built_in ||
        !(withholds_templates(view, COIN_OWN) || withholds_templates(view, COIN_AUX)))
        return;
    write_text(&search->text, "A member without a working full node has asked this node for "
                              "templates, but lending is off.");
    write_text(&search->advice, "Unless another node lends, that member cannot mine in this pool. "
                                "Turn on lending (set lend-templates = 1).");
    problem_add(search, (struct view_problem){.kind = PROBLEM_LENDING_OFF});
}

static bool lacks_templates(const struct view *view, enum coin coin)
{
    return is_seeking(view, coin) || view->mining->work.plan.coins[coin].source == WORK_SOURCE_NONE;
}

bool problem_is_loan_undecided(const struct view *view, enum problem_kind kind, enum coin coin)
{
    // The wait of find_lost_lender begins again after a restart.
    if (kind == PROBLEM_LENDER_LOST)
        return coin == COIN_OWN &&
               (lacks_trusted_lender(view, coin) || lacks_templates(view, coin));
    if (kind != PROBLEM_BORROWING && kind != PROBLEM_UNTRUSTED_LENDER && kind != PROBLEM_NO_LENDER)
        return false;
    if (kind == PROBLEM_UNTRUSTED_LENDER &&
        (!view->config->borrow_templates || view->config->lender.count > 0))
        return false; // the owner has followed the advice
    return lacks_templates(view, coin);
}
