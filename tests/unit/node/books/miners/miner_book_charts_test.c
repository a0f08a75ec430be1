// The last hour, the whole node and the best shares in the book of miners, also after a restart.
#include <math.h>
#include "tests/support/unit.h"
#include "tests/unit/node/books/miners/miner_book_fixture.h"
#include "node/books/miners/miner_book_parts.h"

struct step_sum {
    int64_t seconds, idle_s, last_at;
    double hashes, hashrate_max;
    uint32_t accepted;
};

static void add_step(void *context, const struct miner_stretch *stretch)
{
    struct step_sum *sum = context;
    sum->seconds += stretch->passed_s;
    sum->idle_s += stretch->hashes > 0 ? 0 : stretch->passed_s;
    sum->hashes += stretch->hashes;
    sum->accepted += stretch->accepted;
    sum->last_at = stretch->begins_at;
    if (stretch->passed_s > 0)
        sum->hashrate_max = fmax(sum->hashrate_max, stretch->hashes / (double)stretch->passed_s);
}

// script: 0 for all addresses.
static struct step_sum sum_of(struct fixture *fixture, uint32_t script, enum miner_history history)
{
    struct step_sum sum = {.seconds = 0};
    struct script payout = maker_script(script);
    const struct miner_span span = {history, fixture->now, nullptr};
    miner_book_each_stretch(fixture->book, script == 0 ? nullptr : &payout, &span, add_step, &sum);
    return sum;
}

static struct best_shares best_of(struct fixture *fixture, uint32_t script)
{
    struct best_shares best;
    struct script payout = maker_script(script);
    miner_book_best_shares(fixture->book, script == 0 ? nullptr : &payout, &best);
    return best;
}

// Two addresses find a share each second.
static void mine(struct fixture *fixture, int seconds)
{
    connect_as(fixture, 1, 1, "a");
    connect_as(fixture, 2, 2, "b");
    for (int i = 0; i < seconds; i++) {
        judge(fixture, 1, STRATUM_ACCEPTED, 3);
        judge(fixture, 2, STRATUM_ACCEPTED, 3);
        pass_s(fixture, 1);
    }
}

UNIT_TEST(history_of_the_node_begins_with_its_first_miner, set_up, tear_down)
{
    struct fixture *fixture = *state;
    pass_s(fixture, 1200);
    assert_int_equal(sum_of(fixture, 0, MINER_HOUR).seconds, 0);
    mine(fixture, 45);
    assert_int_equal(sum_of(fixture, 1, MINER_HOUR).accepted, 45);
    for (enum miner_history history = MINER_DAY; history <= MINER_HOUR; history++) {
        assert_int_equal(sum_of(fixture, 0, history).seconds, 45);
        assert_int_equal(sum_of(fixture, 0, history).accepted, 90);
    }
}

UNIT_TEST(history_of_the_node_ends_with_the_last_share_of_any_address, set_up, tear_down)
{
    struct fixture *fixture = *state;
    mine(fixture, 45);
    judge(fixture, 2, STRATUM_ACCEPTED, 3);
    for (int i = 0; i < 2; i++) {
        pass_s(fixture, 100);
        const struct miner_span span = {.now = fixture->now};
        assert_int_equal(miner_book_times(fixture->book, nullptr, &span).share_at, BEGIN_S + 45);
        restart(fixture, 10);
    }
}

UNIT_TEST(restart_keeps_the_last_hour_and_shows_the_stop, set_up, tear_down)
{
    struct fixture *fixture = *state;
    pass_s(fixture, 100);
    mine(fixture, 800);
    restart(fixture, 120);
    mine(fixture, 25);
    for (enum miner_history history = MINER_DAY; history <= MINER_HOUR; history++) {
        struct step_sum sum = sum_of(fixture, 0, history);
        assert_int_equal(sum.seconds, 945);
        assert_int_equal(sum.accepted, 2 * 825);
        assert_near(sum.hashes, 2 * 825 * 2 * HASHES);
    }
    assert_int_equal(sum_of(fixture, 1, MINER_HOUR).idle_s, 120);
    restart(fixture, 2 * 86400);
    assert_int_equal(sum_of(fixture, 0, MINER_HOUR).accepted, 0);
    assert_int_equal(sum_of(fixture, 0, MINER_WEEK).accepted, 2 * 825);
}

UNIT_TEST(jump_of_the_clock_leaves_no_gap_and_no_peak_in_the_last_hour, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const int64_t jumps_s[] = {0, -1800, 600, 86400, -86400};
    for (size_t i = 0; i < sizeof(jumps_s) / sizeof(jumps_s[0]); i++) {
        fixture->now.wall.ms += jumps_s[i] * 1000;
        mine(fixture, 61);
        struct step_sum sum = sum_of(fixture, 0, MINER_HOUR);
        assert_int_equal(sum.seconds, 61 * (i + 1));
        assert_near(sum.hashrate_max, 2 * 2 * HASHES);
        assert_in_range(wall_seconds(fixture->now.wall) - sum.last_at, 0, 9);
    }
}

// The first shares stand for the millions that a large farm sends in an hour.
UNIT_TEST(history_of_a_large_node_loses_no_share_to_rounding, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct stratum_checked_share many = {
        .channel = {1}, .worker = "a", .verdict = STRATUM_ACCEPTED, .difficulty = 1 << 10};
    connect_as(fixture, 1, 1, "a");
    for (int i = 0; i < 1 << 16; i++)
        miner_book_checked(fixture->book, &many, fixture->now);
    for (int i = 0; i < 10 * 1024; i++) {
        if (i % 1024 == 0) {
            pass_s(fixture, 5);
            miner_book_tick(fixture->book, fixture->now);
        }
        judge(fixture, 1, STRATUM_ACCEPTED, 3);
    }
    assert_near(sum_of(fixture, 0, MINER_WEEK).hashes / HASHES - (1 << 26), 2 * 10 * 1024);
}

UNIT_TEST(best_share_of_a_clock_that_was_ahead_does_not_stay_in_the_future, set_up, tear_down)
{
    struct fixture *fixture = *state;
    fixture->now.wall.ms += 365 * INT64_C(86400000);
    mine(fixture, 2);
    fixture->now.wall.ms -= 365 * INT64_C(86400000);
    pass_s(fixture, 120);
    miner_book_tick(fixture->book, fixture->now);
    struct best_shares best = best_of(fixture, 0);
    assert_int_equal(best.count, 4);
    for (size_t i = 0; i < best.count; i++)
        assert_true(best.items[i].at.ms <= fixture->now.wall.ms);
}

UNIT_TEST(ten_best_shares_outlive_a_restart, set_up, tear_down)
{
    struct fixture *fixture = *state;
    connect_as(fixture, 1, 1, "a");
    connect_as(fixture, 2, 2, "b");
    for (int i = 0; i < 31; i++)
        judge(fixture, 1, STRATUM_ACCEPTED, 10 + i * 7 % 31); // 10 to 40 in mixed order
    judge(fixture, 1, STRATUM_STALE, 1000);
    pass_s(fixture, 5);
    judge(fixture, 2, STRATUM_ACCEPTED, 38.5);
    restart(fixture, 10);
    struct best_shares own = best_of(fixture, 1), all = best_of(fixture, 0);
    assert_int_equal(own.count, 10);
    for (int i = 0; i < 10; i++)
        assert_near(own.items[i].difficulty, 40 - i);
    assert_int_equal(all.count, 10);
    assert_string_equal(all.items[2].worker, "b");
    assert_int_equal(wall_seconds(all.items[2].at), BEGIN_S + 5);
    assert_near(all.items[9].difficulty, 32);
    assert_int_equal(best_of(fixture, 3).count, 0);
}

// Saves the address with an empty list, and removes the last byte of the record: the list's size.
UNIT_TEST(record_of_an_earlier_release_gives_its_best_share, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct script payout = maker_script(1);
    const struct bytes_view key = {payout.bytes, payout.size};
    connect_as(fixture, 1, 1, "a");
    connect_as(fixture, 2, 1, "b");
    judge(fixture, 1, STRATUM_ACCEPTED, 9);
    judge(fixture, 2, STRATUM_ACCEPTED, 4);
    miner_book_group(fixture->book, &payout)->best->count = 0;
    miner_book_save(fixture->book, fixture->now);
    struct buffer value = buffer_init(SIZE_MAX);
    assert_int_equal(record_get(fixture->store, RECORD_ADDRESS, key, &value), FOUND_YES);
    work_log_remove_before(&fixture->book->days->log, fixture->book->days->log.next);
    record_put(fixture->store, RECORD_ADDRESS, key,
               (struct bytes_view){value.data, value.size - 1});
    buffer_clear(&value);
    restart(fixture, 10);
    struct best_shares best = best_of(fixture, 1);
    assert_int_equal(best.count, 1);
    assert_near(best.items[0].difficulty, 9);
    assert_string_equal(best.items[0].worker, "a");
}
