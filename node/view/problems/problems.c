#include "node/view/problems/problems.h"
#include "node/view/work/daemons.h"
#include "node/view/miners/own_miners.h"
#include "node/view/problems/search.h"
#include "node/view/miners/stratum.h"
#include "node/view/work/upstream.h"

// Solo jobs do not count while a fall-back pool serves the miners. The problems of templates have
// their own texts, and a short doubt is no problem.
bool view_is_mining_solo(const struct view *view)
{
    const struct node_work *work = &view->mining->work;
    char host[VIEW_HOST_SIZE];
    bool is_apart = work->facts.is_resting || work->facts.is_disk_full ||
                    work->facts.lacks_window || work->facts.is_apart || plan_is_alone(&work->facts);
    return work_is_alone(work) && is_apart && !work_disagrees(work) &&
           work->plan.solo_reason != REASON_BEHIND && work->plan.solo_reason != REASON_STILL &&
           !view_upstream_host(view, host);
}

struct view_readiness view_readiness(const struct view *view)
{
    struct stratum_totals totals = view_stratum_totals(view);
    return (struct view_readiness){.is_ready = !totals.is_paused, .reason = totals.pause_reason};
}

bool view_has_miners(const struct view *view)
{
    struct stratum_totals totals = view_stratum_totals(view);
    struct view_own_miners own = view_own_miners(view);
    bool may_be_refused =
        totals.is_paused || view->mining->work.plan.supply[STRATUM_BOTH_COINS] == SUPPLY_NONE;
    return (totals.sessions_authorized > 0 || may_be_refused) &&
           (totals.has_seen_nearby || own.mining > 0 || own.stopped > own.rejected);
}

// Runs the finders of the kinds in this list, or of all kinds for LIST_NONE.
static struct findings run(struct problem_search search, enum problem_list list)
{
    struct mining *mining = search.mining = search.view->mining;
    view_backend(search.view, COIN_OWN, mining->coins[COIN_OWN].daemons.backend, &search.daemons);
    clock_view(&mining->clock, mining->work.block_template, &search.clock);
    search.feeds = feeds_view(mining->miners.feeds);
    search.has_begun = !search.daemons.is_checking || mining->work.block_template != nullptr;
    search.text = buffer_init(SIZE_MAX);
    search.advice = buffer_init(SIZE_MAX);
    for (enum problem_kind kind = 0; kind < PROBLEM_KINDS_COUNT; kind++) {
        bool is_wanted = list == LIST_NONE || view_problem_row(kind)->list == list;
        for (enum coin coin = 0; coin < COINS_COUNT && is_wanted; coin++)
            problem_find(&search, kind, coin);
    }
    buffer_clear(&search.text);
    buffer_clear(&search.advice);
    return search.findings;
}

struct findings view_each_problem(const struct view *view, bool is_private,
                                  view_problem_visit *visit, void *context)
{
    return run(
        (struct problem_search){view, .is_private = is_private, .visit = visit, .context = context},
        LIST_NONE);
}

void view_each_problem_in(const struct view *view, enum problem_list list,
                          view_problem_visit *visit, void *context)
{
    run((struct problem_search){view, .visit = visit, .context = context}, list);
}

struct first_problem {
    const struct view *view;
    view_problem_visit *visit;
    void *context;
    bool is_private, is_found;
};

// An error becomes a warning while a fall-back pool pays the miners.
static void visit_first(void *context, const struct view_problem *problem)
{
    struct first_problem *first = context;
    struct view_problem shown = *problem;
    char host[VIEW_HOST_SIZE];
    if (first->is_found || view_problem_row(problem->kind)->health == HEALTH_OMITS)
        return;
    first->is_found = true;
    struct buffer text = buffer_init(SIZE_MAX);
    write_text(&text, problem->text);
    if (!problem->names_upstream && view_upstream_host(first->view, host)) {
        write_format(&text, " Miners work for %s.", host);
        if (first->is_private && problem->payee == nullptr)
            write_format(&text, " %s", view_upstream_payee(first->view).text);
        shown.is_error = false;
    } else if (problem->kind != PROBLEM_SOLO && view_is_mining_solo(first->view)) {
        write_text(&text, " " VIEW_SOLO_TEXT);
    }
    shown.text = problem_finish(&text);
    first->visit(first->context, &shown);
    buffer_clear(&text);
}

void view_first_problem(const struct view *view, bool is_private, view_problem_visit *visit,
                        void *context)
{
    struct first_problem first = {view, visit, context, .is_private = is_private};
    view_each_problem(view, is_private, visit_first, &first);
}
