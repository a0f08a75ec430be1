// The problems of miners that get solo jobs, or none.
#include "node/view/work/choice.h"
#include "node/view/miners/own_miners.h"
#include "node/view/problems/search.h"
#include "node/view/work/upstream.h"

#define START_MS 60000

static enum finding find_solo(struct problem_search *search)
{
    char host[VIEW_HOST_SIZE];
    if (!view_is_mining_solo(search->view))
        return problem_absent_unless(search->mining->work.plan.jobs != WORK_JOBS_POOL &&
                                     !view_upstream_host(search->view, host));
    write_text(&search->text, VIEW_SOLO_TEXT);
    write_format(&search->advice, "Miners return to the pool by themselves when %s.",
                 view_choice_solo_end(search->view));
    return problem_add(search, (struct view_problem){});
}

PROBLEM_ROW(solo, "Mining solo", "Solo mining has ended", SUBJECT_EFFECT, .find = find_solo,
            .action = READ_ALONE, .health = HEALTH_LISTS);

// A fall-back pool that is only configured proves nothing.
static bool is_pool_untried(const struct problem_search *search)
{
    return search->mining->work.plan.supply[STRATUM_ONE_COIN] == SUPPLY_FALL_BACK &&
           search->feeds.is_waiting;
}

// Returns why a site's node pauses where any other node would mine solo, or "" for another pause.
static const char *explain_site(const struct problem_search *search)
{
    const struct node_work *work = &search->mining->work;
    bool would_be_solo = work->plan.reason == REASON_NOT_SYNCED || work->plan.reason == REASON_DISK;
    if (!would_be_solo || work->plan.coins[COIN_OWN].source != WORK_SOURCE_DAEMON)
        return "";
    return search->view->config->is_one_of_several
               ? "A node of a site (site = 1) gives no solo jobs. "
               : "A node behind a load balancer (stratum-listen-proxied) gives no solo jobs. ";
}

static enum finding find_pause(struct problem_search *search)
{
    struct view_readiness readiness = view_readiness(search->view);
    // A daemon in its first sync may give its first answer only after many minutes.
    struct mono_time patient_until = mono_after(search->view->core->process_started.mono, START_MS);
    if (!search->has_begun && !mono_is_due(patient_until, view_now(search->view)))
        return FINDING_UNKNOWN;
    if (readiness.is_ready)
        return problem_absent_unless(view_turned_away(search->view).all.unserved > 0 ||
                                     is_pool_untried(search));
    bool is_intended =
        work_drain_reason(&search->mining->work) != nullptr || search->view->core->is_stopping;
    struct view_upstream upstream;
    problem_begin_sentence(&search->text, readiness.reason);
    bool is_given_up = search->mining->work.plan.supply[STRATUM_ONE_COIN] == SUPPLY_NONE;
    if (!is_intended && is_given_up && view_upstream(search->view, &upstream) &&
        error_is_set(&upstream.problem)) {
        write_format(&search->advice, "The fall-back pool fails, too: %s", upstream.problem.text);
        problem_end_sentence(&search->advice);
        write_text(&search->advice, " ");
    }
    write_format(&search->advice, "%s%s", explain_site(search), view_pause_effect(search->view));
    return problem_add(search, (struct view_problem){.is_pause_cause = true,
                                                     .is_error = true,
                                                     .is_intended = is_intended});
}

PROBLEM_ROW(paused, "Miners get no work", "Miners get work again", SUBJECT_EFFECT,
            .find = find_pause, .cost = COST_WORK, .action = CHECK_POOLS, .health = HEALTH_LISTS);

// A node that has no work for any miner reports its pause instead.
static enum finding find_unserved(struct problem_search *search)
{
    const struct work_plan *plan = &search->mining->work.plan;
    struct stratum_turned_away miners = view_turned_away(search->view);
    size_t count = miners.all.unserved;
    if (count == 0 || plan->supply[STRATUM_ONE_COIN] == SUPPLY_NONE ||
        plan->reason == REASON_DRAINED || search->view->core->is_stopping)
        return problem_absent_unless(problem_may_lack_service(search) || is_pool_untried(search) ||
                                     plan->supply[STRATUM_ONE_COIN] == SUPPLY_NONE);
    write_text(&search->text, count == 1
                                  ? "A miner was sent away without work. It earns nothing here."
                                  : "Miners were sent away without work. They earn nothing here.");
    if (upstreams_lack_files(feeds_upstreams(search->mining->miners.feeds)))
        write_text(&search->advice, "Raise the node's limit of open files.");
    else
        write_text(
            &search->advice,
            "Solve the node's other problems, or add a fall-back pool that suits each miner "
            "(upstream-url). The Workers page (\"shoal miners\") or the log has the reason.");
    return problem_add(
        search,
        (struct view_problem){.is_error = true, .may_be_stranger = miners.nearby.unserved == 0});
}

PROBLEM_ROW(miner_unserved, "A miner gets no work", "No miner is sent away without work",
            SUBJECT_OWN, .find = find_unserved, .cost = COST_DIRECT, .action = SHOW_WORKERS);
