// The problems of a node that has reached a limit on miners.
#include "node/view/problem_search.h"

void problem_find_limits(struct problem_search *search)
{
    if (!miner_book_is_full(search->view->books->miner_book, view_now(search->view)))
        return;
    write_text(&search->text, "More workers mine here than the node can list.");
    write_text(&search->advice, "All are paid, but some are missing in the lists and "
                                "notifications. Connect a part of them to a second node.");
    problem_add(search, (struct view_problem){.kind = PROBLEM_BOOK_FULL});
}
