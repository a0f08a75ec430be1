// The problems of a node that turns miners away, or has reached a limit on them.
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
                                          !view_stratum_totals(search->view).is_refusing_nearby});
    return true;
}

static void find_full_logins(struct problem_search *search)
{
    if (!upstreams_is_full(feeds_upstreams(search->mining->miners.feeds)))
        return;
    write_text(&search->text,
               "The node refuses miners. It has reached its limit of logins at fall-back pools.");
    write_text(&search->advice, "Give the miners a backup pool, or connect some to a second node.");
    problem_add(search,
                (struct view_problem){.kind = PROBLEM_MINERS_REFUSED,
                                      .is_error = true,
                                      .may_be_stranger =
                                          view_turned_away(search->view).nearby.unserved == 0});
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

// A node that has no work for any miner reports its pause instead.
void problem_find_unserved(struct problem_search *search)
{
    const struct work_plan *plan = &search->mining->work.plan;
    struct stratum_turned_away miners = view_turned_away(search->view);
    size_t count = miners.all.unserved;
    if (count == 0 || plan->supply[STRATUM_ONE_COIN] == SUPPLY_NONE ||
        plan->reason == REASON_DRAINED || search->view->core->is_stopping)
        return;
    write_text(&search->text, count == 1
                                  ? "A miner was sent away without work. It earns nothing here."
                                  : "Miners were sent away without work. They earn nothing here.");
    write_text(&search->advice,
               "Solve the node's other problems, or add a fall-back pool that suits each miner "
               "(upstream-url). The Workers page (\"shoal miners\") or the log has the reason.");
    problem_add(search, (struct view_problem){.kind = PROBLEM_MINER_UNSERVED,
                                              .is_error = true,
                                              .may_be_stranger = miners.nearby.unserved == 0});
}

bool problem_is_service_undecided(const struct view *view, enum problem_kind kind)
{
    const enum work_supply *supply = view->mining->work.plan.supply;
    struct feeds_view feeds;
    if (kind != PROBLEM_MINER_UNSERVED && kind != PROBLEM_PAUSED &&
        kind != PROBLEM_UPSTREAM_REJECTS)
        return false;
    if (view_turned_away(view).all.unserved > 0)
        return true;
    feeds_view(view->mining->miners.feeds, &feeds);
    bool is_untried = supply[STRATUM_ONE_COIN] == SUPPLY_FALL_BACK && feeds.is_waiting;
    if (kind == PROBLEM_PAUSED)
        return is_untried;
    // A restart forgets the miners that were sent away.
    bool is_new =
        view_now(view).mono.ms - view->core->process_started.mono.ms < STRATUM_UNSERVED_MS;
    if (kind == PROBLEM_UPSTREAM_REJECTS)
        return is_new && supply[STRATUM_BOTH_COINS] != SUPPLY_OWN;
    return is_untried || supply[STRATUM_ONE_COIN] == SUPPLY_NONE ||
           (is_new && supply[STRATUM_BOTH_COINS] != SUPPLY_OWN);
}
