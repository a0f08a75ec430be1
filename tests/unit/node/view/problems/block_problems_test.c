// Which verdicts of the ledger are a problem.
#include "node/view/problems/problems.h"
#include "node/books/payments/ledger_state.h"
#include "node/view/state.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

static void count_lost(void *context, const struct view_problem *problem)
{
    size_t *count = context;
    *count += problem->kind == PROBLEM_BLOCK_LOST;
}

// A block keeps the time of its fault, even if it reaches the chain later or proves to be a race.
UNIT_TEST(lost_block_is_a_problem_only_while_its_verdict_is_a_fault, node_fixture_set_up,
          node_fixture_tear_down)
{
    static const struct {
        enum block_loss verdict;
        size_t problems;
    } cases[] = {{LOSS_UNDELIVERED, 1}, {LOSS_NONE, 0}, {LOSS_RACE, 0}, {LOSS_STALE, 1}};
    const struct node_fixture *fixture = *state;
    const struct view *view = fixture->node.view;
    const struct ledger_block facts = {.coin = COIN_OWN, .id = {{7}}, .height = 10};
    struct ledger_block *block = ledger_add(view->books->ledger, &facts);
    block->loss.fault_at = wall_seconds(view_now(view).wall);
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        size_t count = 0;
        block->loss.verdict = cases[i].verdict;
        coin_book_note_fault(&view->books->ledger->books[COIN_OWN], block);
        view_each_problem(view, false, count_lost, &count);
        assert_int_equal(count, cases[i].problems);
    }
}
