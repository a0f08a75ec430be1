// What workers do, by their shares.
#include "tests/support/unit.h"
#include "tests/unit/node/books/miners/miner_book_fixture.h"

static void expect(struct fixture *fixture, enum worker_state state, enum worker_activity activity)
{
    struct worker_view view;
    assert_true(find_worker(fixture, 1, "rig", &view));
    assert_int_equal(view.state, state);
    assert_int_equal(view.activity, activity);
}

static void mine(struct fixture *fixture, int64_t share_s)
{
    for (int i = 0; i < 10; i++) {
        pass_s(fixture, share_s);
        judge(fixture, 1, STRATUM_ACCEPTED, 3);
    }
}

static void reconnect(struct fixture *fixture, int64_t after_s)
{
    miner_book_gone(fixture->book, (struct channel_id){1}, fixture->now);
    pass_s(fixture, after_s);
    connect_as(fixture, 1, 1, "rig");
}

UNIT_TEST(logins_change_the_state_but_are_no_work, set_up, tear_down)
{
    struct fixture *fixture = *state;
    connect_as(fixture, 1, 1, "rig");
    expect(fixture, WORKER_MINING, ACTIVITY_WAITING);
    mine(fixture, 4);
    reconnect(fixture, 10);
    expect(fixture, WORKER_MINING, ACTIVITY_MINING);
    reconnect(fixture, 540);
    expect(fixture, WORKER_MINING, ACTIVITY_WAITING);
    reconnect(fixture, 540);
    expect(fixture, WORKER_MINING, ACTIVITY_STOPPED);
    pass_ms(fixture, WORKER_INACTIVE_MS);
    expect(fixture, WORKER_SILENT, ACTIVITY_WAITING);
}

UNIT_TEST(idle_backup_has_not_stopped_unlike_a_miner_with_only_bad_shares, set_up, tear_down)
{
    struct fixture *fixture = *state;
    connect_as(fixture, 1, 1, "rig");
    pass_s(fixture, 3600);
    expect(fixture, WORKER_SILENT, ACTIVITY_WAITING);
    judge(fixture, 1, STRATUM_LOW_DIFFICULTY, 1);
    judge(fixture, 1, STRATUM_LOW_DIFFICULTY, 1);
    expect(fixture, WORKER_SILENT, ACTIVITY_WAITING);
    judge(fixture, 1, STRATUM_LOW_DIFFICULTY, 1);
    expect(fixture, WORKER_SILENT, ACTIVITY_STOPPED);
}

static const char *condition(struct fixture *fixture)
{
    struct worker_view view;
    assert_true(find_worker(fixture, 1, "rig", &view));
    assert_int_equal(view.state, WORKER_MINING);
    return view.condition;
}

UNIT_TEST(condition_shows_what_the_state_mining_hides, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct worker_view view;
    connect_as(fixture, 1, 1, "rig");
    assert_string_equal(condition(fixture), "waiting");
    for (int i = 0; i < 3; i++)
        judge(fixture, 1, STRATUM_LOW_DIFFICULTY, 1);
    assert_string_equal(condition(fixture), "rejected");
    mine(fixture, 4);
    assert_string_equal(condition(fixture), "mining");
    // A real trend needs thousands of shares.
    assert_true(find_worker(fixture, 1, "rig", &view));
    ((struct worker_pace *)(uintptr_t)view.pace)->trend.is_slow = true;
    assert_string_equal(condition(fixture), "slow");
}

UNIT_TEST(very_slow_miner_gets_its_time_after_a_reconnect_and_an_outage, set_up, tear_down)
{
    struct fixture *fixture = *state;
    connect_as(fixture, 1, 1, "rig");
    mine(fixture, 1800);
    pass_s(fixture, 3600);
    reconnect(fixture, 5);
    expect(fixture, WORKER_MINING, ACTIVITY_MINING);
    restart(fixture, 86400);
    connect_as(fixture, 1, 1, "rig");
    pass_s(fixture, 3600);
    expect(fixture, WORKER_MINING, ACTIVITY_WAITING);
    pass_s(fixture, 18000);
    expect(fixture, WORKER_SILENT, ACTIVITY_STOPPED);
}

UNIT_TEST(large_book_keeps_the_counts_of_the_owner, set_up, tear_down)
{
    struct fixture *fixture = *state;
    fixture->workers_max = 10000;
    restart(fixture, 0);
    connect_as(fixture, 1, 1, "rig");
    for (unsigned i = 0; i < WORKERS_COUNTED_AHEAD; i++) {
        char name[16];
        snprintf(name, sizeof(name), "idle%u", i);
        fixture->is_guest = i >= 100;
        connect_as(fixture, 100 + i, 1, name);
    }
    mine(fixture, 4);
    assert_int_equal(miner_book_count_own(fixture->book, fixture->now).of[ACTIVITY_MINING], 1);
    pass_s(fixture, 600);
    miner_book_tick(fixture->book, fixture->now);
    struct activity_counts counts = miner_book_count_own(fixture->book, fixture->now);
    assert_int_equal(counts.of[ACTIVITY_MINING], 0);
    assert_int_equal(counts.of[ACTIVITY_STOPPED], 1);
    assert_int_equal(counts.of[ACTIVITY_WAITING], 100);
}
