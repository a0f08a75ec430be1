// States of workers: away, silent, low, mining and inactive.
#include "tests/support/unit.h"
#include "tests/unit/node/books/miners/miner_book_fixture.h"

static size_t count(struct fixture *fixture, enum worker_state state)
{
    struct script payout = maker_script(1);
    return miner_book_count_workers(fixture->book, &payout, fixture->now).of[state];
}

// The state of a worker, which began at this time after BEGIN_S.
static void assert_state(struct fixture *fixture, const char *name, const char *state,
                         int64_t since_s)
{
    struct worker_view worker;
    assert_true(find_worker(fixture, 1, name, &worker));
    assert_string_equal(worker_state_text(worker.state), state);
    if (worker.connections == 0)
        assert_string_equal(worker.condition, state);
    assert_int_equal(worker.since.ms / 1000 - BEGIN_S, since_s);
}

UNIT_TEST(worker_that_left_is_away_for_three_days, set_up, tear_down)
{
    struct fixture *fixture = *state;
    connect_as(fixture, 1, 1, "a");
    connect_as(fixture, 2, 1, "b");
    connect_as(fixture, 3, 1, "c"); // never brings a share
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    judge(fixture, 2, STRATUM_ACCEPTED, 3);
    assert_int_equal(count(fixture, WORKER_AWAY), 0);
    miner_book_gone(fixture->book, (struct channel_id){2}, fixture->now);
    miner_book_gone(fixture->book, (struct channel_id){3}, fixture->now);
    assert_int_equal(count(fixture, WORKER_AWAY), 1);
    assert_state(fixture, "b", "away", 0);
    pass_s(fixture, 3 * 86400 - 1);
    assert_state(fixture, "b", "away", 0);
    pass_s(fixture, 1);
    assert_int_equal(count(fixture, WORKER_AWAY), 0);
    assert_state(fixture, "b", "inactive", 0);
}

UNIT_TEST(only_worker_of_an_address_counts_as_away, set_up, tear_down)
{
    struct fixture *fixture = *state;
    connect_as(fixture, 1, 1, "a");
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    assert_state(fixture, "a", "mining", 0);
    pass_s(fixture, 60);
    miner_book_gone(fixture->book, (struct channel_id){1}, fixture->now);
    assert_int_equal(count(fixture, WORKER_AWAY), 1);
    assert_state(fixture, "a", "away", 60);
    restart(fixture, 3600);
    assert_state(fixture, "a", "away", 60);
}

static void bring_shares(struct fixture *fixture, uint64_t session, int count, int64_t each_s)
{
    for (int i = 0; i < count; i++) {
        pass_s(fixture, each_s);
        judge(fixture, session, STRATUM_ACCEPTED, 3);
    }
}

UNIT_TEST(connected_worker_without_shares_is_silent_after_five_minutes, set_up, tear_down)
{
    struct fixture *fixture = *state;
    connect_as(fixture, 1, 1, "a");
    connect_as(fixture, 2, 1, "b"); // never brings a share
    bring_shares(fixture, 1, 29, 10);
    assert_int_equal(count(fixture, WORKER_SILENT), 0);
    pass_s(fixture, 10);
    assert_int_equal(count(fixture, WORKER_SILENT), 1);
    pass_s(fixture, 289);
    judge(fixture, 1, STRATUM_STALE, 0); // earns nothing
    assert_int_equal(count(fixture, WORKER_SILENT), 1);
    pass_s(fixture, 1);
    assert_int_equal(count(fixture, WORKER_SILENT), 2);
    assert_int_equal(count(fixture, WORKER_AWAY), 0);
    assert_state(fixture, "a", "silent", 290);
    miner_book_gone(fixture->book, (struct channel_id){1}, fixture->now);
    assert_int_equal(count(fixture, WORKER_SILENT), 1);
    assert_int_equal(count(fixture, WORKER_AWAY), 1);
    connect_as(fixture, 1, 1, "a"); // a restart of the device that did not help
    assert_int_equal(count(fixture, WORKER_SILENT), 2);
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    assert_int_equal(count(fixture, WORKER_SILENT), 1);
    assert_state(fixture, "a", "mining", 590);
}

UNIT_TEST(worker_at_a_third_of_its_usual_hashrate_is_low, set_up, tear_down)
{
    struct fixture *fixture = *state;
    connect_as(fixture, 1, 1, "a");
    bring_shares(fixture, 1, 24 * 3600 / 4, 4);
    assert_state(fixture, "a", "mining", 0);
    bring_shares(fixture, 1, 3 * 3600 / 12, 12);
    assert_int_equal(count(fixture, WORKER_LOW), 1);
    struct worker_view worker;
    assert_true(find_worker(fixture, 1, "a", &worker));
    // Since the first stretch with the lower hashrate, which takes about half an hour.
    int64_t since_s = worker.since.ms / 1000 - BEGIN_S - 24 * 3600;
    assert_true(since_s > -1800 && since_s < 1800);
    bring_shares(fixture, 1, 3600 / 4, 4);
    assert_state(fixture, "a", "mining", 0);
}

UNIT_TEST(slow_worker_has_ten_times_the_time_of_its_shares, set_up, tear_down)
{
    struct fixture *fixture = *state;
    connect_as(fixture, 1, 1, "a");
    bring_shares(fixture, 1, 60, 120);
    pass_s(fixture, 1100);
    assert_int_equal(count(fixture, WORKER_SILENT), 0);
    pass_s(fixture, 200);
    assert_int_equal(count(fixture, WORKER_SILENT), 1);
    restart(fixture, 3600);
    connect_as(fixture, 2, 1, "a");
    pass_s(fixture, 1100);
    assert_int_equal(count(fixture, WORKER_SILENT), 0);
    pass_s(fixture, 200);
    assert_int_equal(count(fixture, WORKER_SILENT), 1);
}

UNIT_TEST(proxy_is_not_silent_while_it_brings_shares_of_others, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct worker_view worker;
    connect_as(fixture, 1, 1, "proxy");
    fixture->workers[1] = "b";
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    fixture->workers[1] = "a";
    bring_shares(fixture, 1, 60, 10);
    assert_int_equal(count(fixture, WORKER_SILENT), 1); // b
    bring_shares(fixture, 1, 7 * 24, 3600);
    assert_int_equal(count(fixture, WORKER_SILENT), 0);
    assert_true(find_worker(fixture, 1, "b", &worker));
    assert_int_equal(worker.connections, 0);
}

static bool has_worker(struct fixture *fixture, const char *name)
{
    struct worker_view worker;
    return find_worker(fixture, 1, name, &worker);
}

UNIT_TEST(worker_behind_a_proxy_mines_since_the_restart, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct worker_view worker;
    connect_as(fixture, 1, 1, "proxy");
    fixture->workers[1] = "a";
    judge(fixture, 1, STRATUM_ACCEPTED, 1);
    restart(fixture, 60);
    int64_t restarted_ms = fixture->now.wall.ms;
    pass_s(fixture, 10);
    connect_as(fixture, 2, 1, "proxy");
    fixture->workers[2] = "a";
    judge(fixture, 2, STRATUM_ACCEPTED, 1);
    assert_true(find_worker(fixture, 1, "a", &worker));
    assert_int_equal(worker.state, WORKER_MINING);
    assert_int_equal(worker.since.ms, restarted_ms);
}

UNIT_TEST(renamed_device_does_not_leave_its_old_name, set_up, tear_down)
{
    struct fixture *fixture = *state;
    connect_from(fixture, 1, 1, "old", "192.0.2.7:4000");
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    pass_s(fixture, 60);
    miner_book_gone(fixture->book, (struct channel_id){1}, fixture->now);
    pass_s(fixture, 20);
    connect_from(fixture, 2, 1, "new", "192.0.2.7:4001");
    assert_false(has_worker(fixture, "old"));
    // A device that restarts does not close its connection, which ends later.
    judge(fixture, 2, STRATUM_ACCEPTED, 3);
    pass_s(fixture, 20);
    connect_from(fixture, 3, 1, "newest", "192.0.2.7:4002");
    assert_true(has_worker(fixture, "new"));
    pass_s(fixture, 40);
    miner_book_gone(fixture->book, (struct channel_id){2}, fixture->now);
    assert_false(has_worker(fixture, "new"));
    assert_true(has_worker(fixture, "newest"));
    assert_int_equal(count(fixture, WORKER_AWAY), 0);
}

static struct best_shares best_shares_of(const struct fixture *fixture)
{
    struct best_shares best;
    miner_book_best_shares(fixture->book, nullptr, &best);
    return best;
}

static void mine_and_leave(struct fixture *fixture)
{
    connect_from(fixture, 1, 1, "old", "192.0.2.7:4000");
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    pass_s(fixture, 60);
    miner_book_gone(fixture->book, (struct channel_id){1}, fixture->now);
}

UNIT_TEST(renamed_device_keeps_its_shares_and_can_reset_the_best, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct script payout = maker_script(1);
    struct worker_view worker;
    mine_and_leave(fixture);
    pass_s(fixture, 20);
    connect_from(fixture, 2, 1, "new", "192.0.2.7:4001");
    struct best_shares best = best_shares_of(fixture);
    assert_int_equal(best.count, 1);
    assert_string_equal(best.items[0].worker, "new");
    assert_true(miner_book_find_worker(fixture->book, &payout, "new", fixture->now, &worker));
    assert_true(worker.figures.best_difficulty == best.items[0].difficulty);
    assert_int_equal(worker.figures.shares[STRATUM_ACCEPTED], 1);
    miner_book_reset_best(fixture->book, &payout, "new", fixture->now);
    assert_int_equal(best_shares_of(fixture).count, 0);
}

UNIT_TEST(device_that_leaves_others_at_its_address_is_away, set_up, tear_down)
{
    struct fixture *fixture = *state;
    // Both mined at the same time.
    connect_from(fixture, 1, 1, "a", "[2001:db8::1]:4000");
    connect_from(fixture, 2, 1, "b", "[2001:db8::1]:4001");
    pass_s(fixture, 10);
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    miner_book_gone(fixture->book, (struct channel_id){1}, fixture->now);
    assert_state(fixture, "a", "away", 10);
    // One of several behind a router.
    pass_s(fixture, 10);
    connect_from(fixture, 3, 1, "c", "[2001:db8::1]:4002");
    assert_true(has_worker(fixture, "a"));
    // Half an hour later it may be another device.
    connect_from(fixture, 4, 2, "d", "192.0.2.7:4000");
    judge(fixture, 4, STRATUM_ACCEPTED, 3);
    miner_book_gone(fixture->book, (struct channel_id){4}, fixture->now);
    pass_s(fixture, 1800);
    connect_from(fixture, 5, 2, "e", "192.0.2.7:4000");
    struct worker_view worker;
    assert_true(find_worker(fixture, 2, "d", &worker));
}

UNIT_TEST(inactive_worker_is_forgotten_after_a_month, set_up, tear_down)
{
    struct fixture *fixture = *state;
    connect_as(fixture, 1, 1, "a");
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    miner_book_gone(fixture->book, (struct channel_id){1}, fixture->now);
    pass_s(fixture, 30 * 86400 - 1);
    miner_book_tick(fixture->book, fixture->now);
    assert_state(fixture, "a", "inactive", 0);
    pass_s(fixture, 61);
    miner_book_tick(fixture->book, fixture->now);
    assert_false(has_worker(fixture, "a"));
}

UNIT_TEST(absent_workers_can_be_removed, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct script payout = maker_script(1), other = maker_script(2);
    static const char *const names[] = {"a", "b", "c"};
    for (uint64_t i = 0; i < 3; i++) {
        connect_as(fixture, i + 1, 1, names[i]);
        judge(fixture, i + 1, STRATUM_ACCEPTED, 3);
    }
    miner_book_gone(fixture->book, (struct channel_id){1}, fixture->now);
    miner_book_gone(fixture->book, (struct channel_id){2}, fixture->now);
    assert_int_equal(miner_book_remove(fixture->book, &payout, "c", fixture->now), 0);
    assert_int_equal(miner_book_remove(fixture->book, &payout, "d", fixture->now), 0);
    assert_int_equal(miner_book_remove(fixture->book, &other, nullptr, fixture->now), 0);
    assert_int_equal(miner_book_remove(fixture->book, &payout, "a", fixture->now), 1);
    assert_int_equal(count(fixture, WORKER_AWAY), 1);
    assert_int_equal(miner_book_remove(fixture->book, &payout, nullptr, fixture->now), 1);
    restart(fixture, 0);
    assert_false(has_worker(fixture, "a") || has_worker(fixture, "b"));
    assert_true(has_worker(fixture, "c"));
}
