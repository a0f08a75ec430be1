// The search for problems, which view_problems.c runs. Each finder examines one part of the node.
// If it finds a problem, it writes text and advice into the search, and calls problem_add.
#ifndef SHOAL_NODE_VIEW_VIEW_PROBLEMS_SEARCH_H
#define SHOAL_NODE_VIEW_VIEW_PROBLEMS_SEARCH_H

#include "node/view/view_problems.h"
#include "node/view/view_state.h"

struct problem_search {
    const struct view *view;
    struct mining *mining;
    bool is_private;
    bool has_fault; // one that can move miners has been found
    view_problem_visit *visit;
    void *context;
    struct buffer text, advice; // of the next problem
};

// Reports a problem with the text and the advice that the search has.
void problem_add(struct problem_search *search, struct view_problem problem);
// Reports a problem that has its texts already.
void problem_add_worded(struct problem_search *search, struct view_problem problem);
void problem_begin_sentence(struct buffer *text, const char *words);
void problem_end_sentence(struct buffer *text);
// Terminates the text, and returns it.
const char *problem_finish(struct buffer *text);
const char *problem_coin_title(const struct problem_search *search, enum coin coin);
const char *problem_daemon_product(const struct problem_search *search, enum coin coin);

// view_problems.c
void problem_find_all(const struct view *view, bool is_private, view_problem_visit *visit,
                      void *context);
// view_problems_blocks.c
void problem_find_failed_blocks(struct problem_search *search, enum coin coin);
// view_problems_credit.c
void problem_find_lost_credit(struct problem_search *search);
void problem_find_lost_guest_credit(struct problem_search *search);
// view_problems_devices.c
void problem_find_devices(struct problem_search *search);
// True until refused devices have had the time to return: a restart forgets them.
bool problem_is_device_undecided(const struct view *view, enum problem_kind kind);
// view_problems_loans.c
void problem_find_no_lender(struct problem_search *search, enum coin coin);
void problem_find_borrowing(struct problem_search *search, enum coin coin);
void problem_find_lending_off(struct problem_search *search);
// True while the node has no work of the coin: the end of a loan is then no good news.
bool problem_is_loan_undecided(const struct view *view, enum problem_kind kind, enum coin coin);
// view_problems_logins.c
void problem_find_refused_logins(struct problem_search *search);
void problem_find_invalid_shares(struct problem_search *search);
// True until a refused miner has had the time to try again, also after a restart.
bool problem_is_refusal_undecided(const struct view *view, enum problem_kind kind);
// view_problems_miners.c
void problem_find_limits(struct problem_search *search);
void problem_find_unserved(struct problem_search *search);
// True until miners really get work again. A fall-back pool that is only configured proves nothing.
bool problem_is_service_undecided(const struct view *view, enum problem_kind kind);
// view_problems_proxy.c
void problem_find_unused_proxy(struct problem_search *search);
void problem_find_lost_proxy(struct problem_search *search);
// view_problems_templates.c
void problem_find_old_tips(struct problem_search *search);
void problem_find_blocks_only(struct problem_search *search, enum coin coin);
bool problem_is_template_undecided(const struct view *view, enum problem_kind kind, enum coin coin);

// view_problems_waste.c
void problem_find_late_daemon(struct problem_search *search, enum coin coin);
void problem_find_waste(struct problem_search *search, enum coin coin);
bool problem_is_waste_undecided(const struct view *view, enum problem_kind kind, enum coin coin);
// view_problems_activation.c
void problem_find_disagreement(struct problem_search *search);
void problem_find_coin_upgrade(struct problem_search *search, const struct backend_view *daemons);
void problem_find_update_reminder(struct problem_search *search);
bool problem_is_activation_undecided(const struct view *view, enum problem_kind kind);

#endif
