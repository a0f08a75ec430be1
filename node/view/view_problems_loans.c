// The problems of a node that borrows templates.
#include "node/view/view_problems_search.h"
#include "node/view/view_borrowing.h"

static void add_borrowing(struct problem_search *search, enum borrow_state state,
                          struct view_problem problem)
{
    struct view_borrowing borrowing;
    view_borrowing(search->view, problem.coin, &borrowing);
    problem.text = borrowing.text.text;
    problem.advice = borrowing.advice.text;
    if (search->mining->coins[problem.coin].borrowing.state == state)
        problem_add_worded(search, problem);
}

void problem_find_no_lender(struct problem_search *search, enum coin coin)
{
    bool is_needed = coin == COIN_OWN || search->view->config->aux_required;
    add_borrowing(
        search, BORROW_SEEKING,
        (struct view_problem){.kind = PROBLEM_NO_LENDER, .coin = coin, .is_error = is_needed});
}

static void find_stranger(struct problem_search *search, enum coin coin)
{
    const struct borrow_status *status = &search->mining->coins[coin].borrowing;
    if (status->state != BORROW_ACTIVE || status->source != BORROW_FROM_STRANGER)
        return;
    write_format(&search->text, "Any peer can spoil the %s blocks that this node finds.",
                 problem_coin_title(search, coin));
    write_text(&search->advice,
               "The node borrows from strangers, and a spoiled block costs the whole pool. Until "
               "your own daemon works, set lender to a node that you trust. Otherwise turn "
               "borrowing off, and enter a pool in upstream-url.");
    problem_add(search, (struct view_problem){.kind = PROBLEM_UNTRUSTED_LENDER, .coin = coin});
}

// Miners are served, so these are warnings. They last, so that one notification reports them.
void problem_find_borrowing(struct problem_search *search, enum coin coin)
{
    find_stranger(search, coin);
    add_borrowing(search, BORROW_ACTIVE,
                  (struct view_problem){.kind = PROBLEM_BORROWING, .coin = coin});
}

bool problem_is_loan_undecided(const struct view *view, enum problem_kind kind, enum coin coin)
{
    struct view_borrowing borrowing;
    if (kind != PROBLEM_BORROWING && kind != PROBLEM_UNTRUSTED_LENDER && kind != PROBLEM_NO_LENDER)
        return false;
    if (kind == PROBLEM_UNTRUSTED_LENDER &&
        (!view->config->borrow_templates || view->config->lender.count > 0))
        return false; // the owner has followed the advice
    view_borrowing(view, coin, &borrowing);
    enum borrow_state state = view->mining->coins[coin].borrowing.state;
    return state == BORROW_SEEKING || (state != BORROW_ACTIVE && borrowing.own != OWN_DAEMON_READY);
}
