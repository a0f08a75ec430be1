// The problems of a node that has reached a limit on miners.
#include "node/mining/upstream/feeds.h"
#include "node/view/view_own_miners.h"
#include "node/view/view_problems_search.h"
#include "node/view/view_stratum.h"

// Guests give way first, so the owner's own miners have filled the limit.
static bool find_refused(struct problem_search *search)
{
    const struct config *config = search->view->config;
    enum stratum_refusal refusal = view_stratum_totals(search->view).refusing;
    bool is_of_address = refusal == STRATUM_REFUSED_ADDRESS;
    if (refusal == STRATUM_CONNECTED)
        return false;
    write_format(
        &search->text, "The node refuses miners. It has reached its limit of %u connections%s.",
        is_of_address ? config->stratum_connections_per_address : config->stratum_connections,
        is_of_address ? " from one IP address" : "");
    write_format(&search->advice,
                 "Raise %s in the configuration file and reload it, or connect some miners to a "
                 "second node.",
                 stratum_refusal_limit(refusal));
    problem_add(search,
                (struct view_problem){.kind = PROBLEM_MINERS_REFUSED,
                                      .is_error = true,
                                      .may_be_stranger =
                                          !view_stratum_totals(search->view).is_refusing_known});
    return true;
}

static void find_full_logins(struct problem_search *search)
{
    if (!upstreams_is_full(feeds_upstreams(search->mining->miners.feeds)))
        return;
    write_text(&search->text,
               "The node refuses miners. It has reached its limit of logins at fall-back pools.");
    write_text(&search->advice, "Give the miners a backup pool, or connect some to a second node.");
    problem_add(search, (struct view_problem){.kind = PROBLEM_MINERS_REFUSED,
                                              .is_error = true,
                                              .may_be_stranger =
                                                  view_own_miners(search->view).unserved == 0});
}

static void find_full_book(struct problem_search *search)
{
    if (!miner_book_is_full(search->view->books->miner_book, view_now(search->view)))
        return;
    write_text(&search->text, "More workers mine here than the node can list.");
    write_text(&search->advice, "All are paid, but some are missing in the lists and "
                                "notifications. Connect a part of them to a second node.");
    problem_add(search, (struct view_problem){.kind = PROBLEM_BOOK_FULL});
}

void problem_find_limits(struct problem_search *search)
{
    if (!find_refused(search))
        find_full_logins(search);
    find_full_book(search);
}
