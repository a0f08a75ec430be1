// Problems that follow from the states of the coin daemons. The linker lets the test set these.
#include "node/view/problems/problems.h"
#include <stdlib.h>
#include <string.h>
#include "node/mining/upstream/feeds.h"
#include "node/view/problems/alerts.h"
#include "node/view/work/choice.h"
#include "node/view/work/daemons.h"
#include "tests/support/unit.h"
#include "tests/unit/node/node_fixture.h"

// By enum coin.
static struct backend_view *daemons(void)
{
    static struct backend_view views[COINS_COUNT];
    return views;
}

static struct feeds_view *fall_back(void)
{
    static struct feeds_view view;
    return &view;
}

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
typeof(backend_get_view) __wrap_backend_get_view;

// The fixture has no backend for the auxiliary chain, unless a test opens one.
static struct backend **aux_backend(void)
{
    static struct backend *backend;
    return &backend;
}

void __wrap_backend_get_view(struct backend *backend, struct backend_view *view)
{
    *view = daemons()[backend == nullptr || backend == *aux_backend() ? COIN_AUX : COIN_OWN];
}

typeof(feeds_view) __wrap_feeds_view;
struct feeds_view __wrap_feeds_view(const struct feeds *)
{
    return *fall_back();
}
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

enum severity { NONE, WARNING, ERROR };

struct seen {
    enum problem_kind kind;
    enum coin coin;
    enum severity level;
    bool has_cause; // its advice has the error of a daemon
    bool fails_health;
};

static void see(void *context, const struct view_problem *problem)
{
    struct seen *seen = context;
    if (problem->kind != seen->kind || problem->coin != seen->coin)
        return;
    seen->level = problem->is_error ? ERROR : WARNING;
    seen->fails_health = problem->fails_health;
    seen->has_cause = strstr(problem->advice, "the cause") != nullptr;
    assert_true(strlen(problem->advice) > 1);
}

static struct seen find(const struct node_fixture *fixture, enum problem_kind kind, enum coin coin)
{
    struct seen seen = {.kind = kind, .coin = coin};
    view_each_problem(fixture->node.view, false, see, &seen);
    return seen;
}

// Both coins have one daemon that works, and no fall-back pool is in use. Returns the daemons of
// this coin.
static struct backend_view *reset(enum coin coin)
{
    *fall_back() = (struct feeds_view){.pool = ""};
    for (size_t i = 0; i < COINS_COUNT; i++)
        daemons()[i] = (struct backend_view){.daemons_count = 1, .has_work = true};
    return &daemons()[coin];
}

UNIT_TEST(advice_is_the_error_of_a_daemon_only_if_there_is_no_other, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    static const struct {
        size_t count;
        const char *error;
        bool has_cause;
    } cases[] = {{1, "the cause", true}, {1, "", false}, {2, "the cause", false}};
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct backend_view *own = reset(COIN_OWN);
        *own = (struct backend_view){.daemons_count = cases[i].count, .is_failing = true};
        if (cases[i].error[0] != '\0')
            error_set(&own->daemons[0].error, "%s", cases[i].error);
        struct seen seen = find(*state, PROBLEM_NO_DAEMON, COIN_OWN);
        assert_int_equal(seen.level, ERROR);
        assert_int_equal(seen.has_cause, cases[i].has_cause);
    }
}

UNIT_TEST(borrower_misses_its_daemon_only_if_that_has_worked_and_is_not_given_up,
          node_fixture_set_up, node_fixture_tear_down)
{
    static const struct {
        bool has_worked, has_vanished;
        enum work_source source;
        bool is_problem;
    } cases[] = {
        {false, false, WORK_SOURCE_PEERS, false},
        {true, false, WORK_SOURCE_PEERS, true},
        {true, true, WORK_SOURCE_PEERS, false},
        {true, true, WORK_SOURCE_DAEMON, true},
    };
    struct node_fixture *fixture = *state;
    struct mining *mining = &fixture->node.mining;
    fixture->config.borrow = CONFIG_ON;
    mining->coins[COIN_OWN].borrowing.state = BORROW_SEEKING;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        size_t count = cases[i].has_vanished ? 0 : 1;
        struct backend_view *own = reset(COIN_OWN);
        *own = (struct backend_view){.daemons_count = count, .is_failing = true};
        own->daemons[0].state = DAEMON_SYNCING;
        fixture->config.daemon.urls.count = count;
        mining->firsts = (struct firsts){true, cases[i].has_worked ? FIRST_DAEMON : 0};
        mining->work.plan.coins[COIN_OWN].source = cases[i].source;
        assert_int_equal(find(fixture, PROBLEM_NO_DAEMON, COIN_OWN).level != NONE,
                         cases[i].is_problem);
    }
}

UNIT_TEST(slow_daemon_is_an_error_only_if_miners_lack_its_work, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    static const struct {
        enum coin coin;
        bool is_active, has_work, is_aux_required;
        enum severity level;
    } cases[] = {
        {COIN_OWN, true, false, false, ERROR},   {COIN_OWN, true, true, false, WARNING},
        {COIN_OWN, false, true, false, NONE},    {COIN_AUX, true, false, true, ERROR},
        {COIN_AUX, true, false, false, WARNING}, {COIN_AUX, true, true, true, WARNING},
    };
    struct node_fixture *fixture = *state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct backend_view *slow = reset(cases[i].coin);
        slow->has_work = cases[i].has_work;
        slow->daemons[0] = (struct daemon_view){.is_active = cases[i].is_active, .is_slow = true};
        error_set(&slow->daemons[0].error, "the cause");
        fixture->config.aux_required = cases[i].is_aux_required;
        assert_int_equal(find(fixture, PROBLEM_DAEMON_SLOW, cases[i].coin).level, cases[i].level);
    }
}

UNIT_TEST(auxiliary_daemon_without_work_is_a_problem_once_it_is_no_longer_awaited,
          node_fixture_set_up_merged, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct node_merged *merged = &fixture->node.mining.merged;
    struct backend_view *aux = reset(COIN_AUX);
    aux->has_work = false;
    assert_true(mining_open_daemons(&fixture->node.mining, COIN_AUX, &fixture->error));
    *aux_backend() = fixture->node.mining.coins[COIN_AUX].daemons.backend;
    aux->daemons[0].is_found = true;
    merged->awaited_until.ms = INT64_MAX;
    assert_int_equal(find(fixture, PROBLEM_NO_DAEMON, COIN_AUX).level, NONE);
    merged->awaited_until.ms = INT64_MIN;
    fixture->node.mining.work.facts.coins[COIN_AUX].daemon = DAEMON_OFFER_STARTING;
    assert_int_equal(find(fixture, PROBLEM_NO_DAEMON, COIN_AUX).level, NONE);
    fixture->node.mining.work.facts.coins[COIN_AUX].daemon = DAEMON_OFFER_SLOW;
    assert_int_equal(find(fixture, PROBLEM_NO_DAEMON, COIN_AUX).level, WARNING);
    aux->daemons[0] =
        (struct daemon_view){.state = DAEMON_DOWN, .is_absent = true, .answered_ms_ago = -1};
    assert_int_equal(find(fixture, PROBLEM_NO_DAEMON, COIN_AUX).level, NONE); // no miner needs it
    *aux_backend() = nullptr;
}

UNIT_TEST(warnings_are_those_of_the_first_daemon_that_has_one, node_fixture_set_up_merged,
          node_fixture_tear_down)
{
    const struct node_fixture *fixture = *state;
    struct backend_view *own = reset(COIN_OWN);
    struct view_daemons shown;
    own->daemons_count = 3;
    for (size_t i = 1; i < 3; i++) {
        error_set(&own->daemons[i].warning, "old %zu", i);
        error_set(&own->daemons[i].notice, "notice %zu", i);
    }
    view_daemons(fixture->node.view, COIN_OWN, &shown);
    assert_string_equal(shown.warning, "old 1");
    assert_string_equal(shown.notice, "notice 1");
}

UNIT_TEST(solo_problem_needs_jobs_and_yields_to_a_fault_of_the_daemon, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct node_work *work = &fixture->node.mining.work;
    reset(COIN_OWN);
    work->facts.is_resting = true;
    assert_int_equal(find(fixture, PROBLEM_SOLO, COIN_OWN).level, NONE);
    node_fixture_grow(fixture, 3, 3);
    node_fixture_mint(fixture);
    work->mint->is_alone = true;
    assert_int_equal(find(fixture, PROBLEM_SOLO, COIN_OWN).level, WARNING);
    work->plan.solo_reason = REASON_BEHIND;
    assert_false(view_is_mining_solo(fixture->node.view));
    work->plan.solo_reason = REASON_DISAGREES;
    work->facts.coins[COIN_OWN].disagrees = true;
    assert_false(view_is_mining_solo(fixture->node.view));
}

UNIT_TEST(solo_problem_ends_when_a_fall_back_pool_serves_the_miners, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct node_work *work = &fixture->node.mining.work;
    reset(COIN_OWN);
    node_fixture_grow(fixture, 3, 3);
    node_fixture_mint(fixture);
    work->mint->is_alone = work->facts.is_resting = true;
    assert_true(view_is_mining_solo(fixture->node.view));
    *fall_back() = (struct feeds_view){.miners = 1, .pool = "stratum+tcp://pool.example:3333"};
    assert_false(view_is_mining_solo(fixture->node.view));
}

UNIT_TEST(choice_tells_solo_jobs_from_jobs_of_the_pool, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct work_plan *plan = &fixture->node.mining.work.plan;
    reset(COIN_OWN);
    plan->supply[STRATUM_ONE_COIN] = SUPPLY_OWN;
    plan->reason = REASON_FORKED;
    plan->text = "the cause";
    plan->jobs = WORK_JOBS_POOL;
    const struct view_choice pool = view_choice(fixture->node.view);
    plan->jobs = WORK_JOBS_SOLO;
    const struct view_choice solo = view_choice(fixture->node.view);
    assert_string_not_equal(solo.reason.text, pool.reason.text);
}

UNIT_TEST(daemon_on_a_fork_fails_the_health_check_once_it_stands_still, node_fixture_set_up,
          node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct mining *mining = &fixture->node.mining;
    struct coin_mining *own = &mining->coins[COIN_OWN];
    reset(COIN_OWN);
    own->sources.own = &(struct block_template){};
    mining->work.plan.jobs = WORK_JOBS_SOLO;
    mining->work.plan.coins[COIN_OWN].source = WORK_SOURCE_DAEMON;
    for (int is_still = 0; is_still <= 1; is_still++) {
        own->daemons.behind = (struct chain_behind){.is_on_fork = true, .is_still = is_still};
        struct seen seen = find(fixture, PROBLEM_DAEMON_FORK, COIN_OWN);
        assert_int_equal(seen.level, WARNING);
        assert_int_equal(seen.fails_health, is_still);
    }
    own->sources.own = nullptr;
}

static void begin_long_doubt(struct idle_node *node)
{
    reset(COIN_OWN);
    node->core.started.mono.ms = net_loop_now(node->loop).mono.ms - 86400000;
    node->mining.doubt =
        (struct line_doubt){LINE_IN_DOUBT, .since = node->core.started.mono, .met = MONO_NEVER};
    node->mining.work.plan.solo_reason = REASON_IN_DOUBT;
}

UNIT_TEST(long_doubt_yields_to_a_fault_of_the_daemon, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    begin_long_doubt(&fixture->node);
    assert_int_equal(find(fixture, PROBLEM_CUT_OFF, COIN_OWN).level, WARNING);
    fixture->node.mining.work.plan.solo_reason = REASON_BEHIND;
    assert_int_equal(find(fixture, PROBLEM_CUT_OFF, COIN_OWN).level, NONE);
}

UNIT_TEST(short_doubt_is_no_problem, node_fixture_set_up, node_fixture_tear_down)
{
    struct node_fixture *fixture = *state;
    struct mining *mining = &fixture->node.mining;
    node_fixture_grow(fixture, 3, 3);
    node_fixture_mint(fixture);
    mining->work.mint->is_alone = true;
    begin_long_doubt(&fixture->node);
    mining->doubt.since = net_loop_now(fixture->node.loop).mono;
    assert_int_equal(find(fixture, PROBLEM_CUT_OFF, COIN_OWN).level, NONE);
    assert_false(view_is_mining_solo(fixture->node.view));
}

static void count_pauses(void *count, const struct view_alert *alert)
{
    *(size_t *)count += strcmp(alert->code, view_problem_code(PROBLEM_PAUSED, COIN_OWN)) == 0;
}

UNIT_TEST(pause_for_lack_of_peers_is_part_of_their_alert, node_fixture_set_up,
          node_fixture_tear_down)
{
    static const enum work_reason reasons[] = {REASON_NOT_SYNCED, REASON_ALONE, REASON_IN_DOUBT,
                                               REASON_NO_JOBS};
    struct node_fixture *fixture = *state;
    begin_long_doubt(&fixture->node);
    for (size_t i = 0; i < sizeof(reasons) / sizeof(reasons[0]); i++) {
        size_t count = 0;
        fixture->node.mining.work.plan.reason = reasons[i];
        view_each_alert(fixture->node.view, false, count_pauses, &count);
        assert_int_equal(count, reasons[i] == REASON_NO_JOBS);
    }
}
