// The problems of a node that borrows templates.
#include "node/view/problem_search.h"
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

// Miners are served, so this is a warning. It lasts, so that one notification reports it.
void problem_find_borrowing(struct problem_search *search, enum coin coin)
{
    add_borrowing(search, BORROW_ACTIVE,
                  (struct view_problem){.kind = PROBLEM_BORROWING, .coin = coin});
}
