// The book of miners: what it remembers over connections, restarts and jumps of the clock, and what
// it forgets.
#include "tests/support/unit.h"
#include "tests/unit/node/books/miners/miner_book_fixture.h"
#include "tests/support/raw_store.h"

UNIT_TEST(figures_outlive_the_connection, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct worker_view worker;
    connect_as(fixture, 1, 1, "rig");
    judge(fixture, 1, STRATUM_ACCEPTED, 9);
    judge(fixture, 1, STRATUM_ACCEPTED, 4);
    judge(fixture, 1, STRATUM_STALE, 0);
    miner_book_gone(fixture->book, (struct channel_id){1}, fixture->now);
    judge(fixture, 1, STRATUM_ACCEPTED, 1000); // of nobody now
    assert_int_equal(get_miner(fixture, 1).connections, 0);
    connect_as(fixture, 2, 1, "rig");
    judge(fixture, 2, STRATUM_ACCEPTED, 5);
    struct miner_view miner = get_miner(fixture, 1);
    assert_int_equal(miner.connections, 1);
    assert_int_equal(miner.workers_count, 1);
    assert_int_equal(miner.figures.shares[STRATUM_ACCEPTED], 3);
    assert_int_equal(miner.figures.shares[STRATUM_STALE], 1);
    assert_near(miner.figures.work_accepted, 3 * 2 * HASHES);
    assert_near(miner.figures.best_difficulty, 9);
    assert_true(find_worker(fixture, 1, "rig", &worker));
    assert_int_equal(worker.connections, 1);
    assert_int_equal(worker.figures.shares[STRATUM_ACCEPTED], 3);
    assert_string_equal(worker.facts->device, "bitaxe");
}

UNIT_TEST(devices_with_one_name_can_work_for_different_pools, set_up, tear_down)
{
    struct fixture *fixture = *state;
    connect_as(fixture, 1, 1, "");
    connect_as(fixture, 2, 1, "");
    for (int i = 0; i < 400; i++) {
        pass_s(fixture, 1);
        fixture->foreign_percent = i % 4 == 0 ? 100 : 0;
        judge(fixture, i % 4 == 0 ? 1 : 2, STRATUM_ACCEPTED, 3);
    }
    restart(fixture, 1);
    assert_true(fabs(miner_book_parts(fixture->book, nullptr, RATE_10M, fixture->now).foreign -
                     0.25) < 0.02);
    struct miner_view miner = get_miner(fixture, 1);
    assert_true(fabs(miner.foreign_hashrate_1d / miner.figures.hashrates[RATE_1D] - 0.25) < 0.01);
}

UNIT_TEST(address_sums_up_its_workers, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct worker_view first, second;
    connect_as(fixture, 1, 1, "a");
    connect_as(fixture, 2, 1, "b");
    connect_as(fixture, 3, 2, "a"); // another address
    for (int i = 0; i < 600; i++) {
        pass_s(fixture, 1);
        judge(fixture, 1, STRATUM_ACCEPTED, 3);
        if (i % 2 == 0)
            judge(fixture, 2, STRATUM_ACCEPTED, 8);
        judge(fixture, 3, STRATUM_ACCEPTED, 3);
    }
    struct miner_view miner = get_miner(fixture, 1);
    assert_true(find_worker(fixture, 1, "a", &first));
    assert_true(find_worker(fixture, 1, "b", &second));
    for (int i = 0; i < RATE_SPANS; i++) {
        assert_near(miner.figures.hashrates[i],
                    first.figures.hashrates[i] + second.figures.hashrates[i]);
        // Two times 4096 hashes a second, as seen after ten minutes.
        assert_true(fabs(first.figures.hashrates[i] / (2 * HASHES) - 1) < 0.02);
    }
    assert_int_equal(miner.figures.shares[STRATUM_ACCEPTED], 900);
    assert_near(miner.figures.best_difficulty, 8);
}

struct stretch_list {
    struct miner_stretch items[200];
    size_t count;
};

static void add_stretch(void *context, const struct miner_stretch *stretch)
{
    struct stretch_list *list = context;
    assert_true(list->count < 200);
    list->items[list->count++] = *stretch;
}

static struct stretch_list get_worker_history(struct fixture *fixture, const char *worker,
                                              enum miner_history which)
{
    struct stretch_list list = {.count = 0};
    struct script payout = maker_script(1);
    struct miner_span span = {which, fixture->now, worker};
    miner_book_each_stretch(fixture->book, &payout, &span, add_stretch, &list);
    for (size_t i = 1; i < list.count; i++)
        assert_int_equal(list.items[i].begins_at,
                         list.items[i - 1].begins_at + list.items[i].length_s);
    return list;
}

static struct stretch_list get_history(struct fixture *fixture, enum miner_history which)
{
    return get_worker_history(fixture, nullptr, which);
}

static uint32_t count_accepted(struct fixture *fixture, const char *worker)
{
    uint32_t accepted = 0;
    struct stretch_list list = get_worker_history(fixture, worker, MINER_WEEK);
    for (size_t i = 0; i < list.count; i++)
        accepted += list.items[i].accepted;
    return accepted;
}

UNIT_TEST(history_has_a_place_for_every_ten_minutes_of_a_day, set_up, tear_down)
{
    struct fixture *fixture = *state;
    connect_as(fixture, 1, 1, "rig");
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    pass_s(fixture, 599); // the same ten minutes
    judge(fixture, 1, STRATUM_LOW_DIFFICULTY, 1);
    pass_s(fixture, 1);
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    pass_s(fixture, 1800); // two stretches without a share
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    struct stretch_list list = get_history(fixture, MINER_DAY);
    assert_int_equal(list.count, 144);
    const struct miner_stretch *last = &list.items[143];
    assert_int_equal(last->begins_at, BEGIN_S + 2400);
    assert_int_equal(last->accepted, 1);
    assert_int_equal(last[-1].accepted + last[-2].accepted, 0);
    assert_int_equal(last[-3].accepted, 1);
    assert_int_equal(last[-4].accepted, 1);
    assert_int_equal(last[-4].rejected, 1);
    assert_near(last[-4].hashes, 2 * HASHES);
    assert_int_equal(get_history(fixture, MINER_WEEK).count, 168);
}

UNIT_TEST(stretch_of_a_beginner_begins_with_him, set_up, tear_down)
{
    struct fixture *fixture = *state;
    pass_s(fixture, 400); // of ten minutes
    connect_as(fixture, 1, 1, "rig");
    pass_s(fixture, 50);
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    struct stretch_list list = get_history(fixture, MINER_DAY);
    assert_int_equal(list.items[143].passed_s, 50);
    assert_int_equal(list.items[142].passed_s, 0); // nothing is known of the time before
    pass_s(fixture, 600);
    restart(fixture, 0);
    list = get_history(fixture, MINER_DAY);
    assert_int_equal(list.items[142].passed_s, 200);
    assert_int_equal(list.items[143].passed_s, 450);
}

UNIT_TEST(past_stretch_has_the_same_length_at_any_moment, set_up, tear_down)
{
    struct fixture *fixture = *state;
    pass_s(fixture, 400);
    pass_ms(fixture, 500);
    connect_as(fixture, 1, 1, "rig");
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    pass_s(fixture, 600);
    for (int i = 0; i < 10; i++) {
        pass_ms(fixture, 100);
        assert_int_equal(get_history(fixture, MINER_DAY).items[142].passed_s, 200);
    }
}

UNIT_TEST(what_is_older_than_the_history_falls_out_of_it, set_up, tear_down)
{
    struct fixture *fixture = *state;
    connect_as(fixture, 1, 1, "rig");
    for (int i = 0; i < 150; i++) { // some more than fit
        judge(fixture, 1, STRATUM_ACCEPTED, 3);
        pass_s(fixture, 600);
    }
    uint32_t accepted = 0;
    struct stretch_list list = get_history(fixture, MINER_DAY);
    for (size_t i = 0; i < list.count; i++)
        accepted += list.items[i].accepted;
    assert_int_equal(accepted, 143); // the newest stretch has none yet
    pass_s(fixture, 86400 * 3);
    list = get_history(fixture, MINER_DAY);
    for (size_t i = 0; i < list.count; i++)
        assert_int_equal(list.items[i].accepted, 0);
    accepted = 0;
    list = get_history(fixture, MINER_WEEK);
    for (size_t i = 0; i < list.count; i++)
        accepted += list.items[i].accepted;
    assert_int_equal(accepted, 150);
}

UNIT_TEST(restart_loses_nothing, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct worker_view worker;
    connect_as(fixture, 1, 1, "rig \xc3\xa4");
    for (int i = 0; i < 700; i++) {
        pass_s(fixture, 3);
        judge(fixture, 1, i % 10 == 0 ? STRATUM_DUPLICATE : STRATUM_ACCEPTED, i);
    }
    struct miner_view before = get_miner(fixture, 1);
    struct stretch_list history = get_history(fixture, MINER_DAY);
    restart(fixture, 0);
    struct miner_view after = get_miner(fixture, 1);
    struct stretch_list history_after = get_history(fixture, MINER_DAY);
    assert_int_equal(after.connections, 0);
    for (int i = 0; i < RATE_SPANS; i++)
        assert_near(after.figures.hashrates[i], before.figures.hashrates[i]);
    assert_memory_equal(after.figures.shares, before.figures.shares, sizeof(before.figures.shares));
    assert_near(after.figures.best_difficulty, before.figures.best_difficulty);
    assert_int_equal(after.figures.share_at.ms, before.figures.share_at.ms);
    for (size_t i = 0; i < history.count; i++)
        assert_int_equal(history_after.items[i].accepted, history.items[i].accepted);
    assert_true(find_worker(fixture, 1, "rig \xc3\xa4", &worker));
    assert_int_equal(worker.connections, 0);
    assert_int_equal(worker.figures.shares[STRATUM_DUPLICATE], 70);
    restart(fixture, 3600); // an hour of silence: the rates have fallen, the shares have not
    after = get_miner(fixture, 1);
    assert_true(after.figures.hashrates[RATE_1M] < 1e-9 * before.figures.hashrates[RATE_1M]);
    assert_int_equal(after.figures.shares[STRATUM_ACCEPTED], 630);
}

UNIT_TEST(each_worker_has_a_history_that_outlives_a_restart, set_up, tear_down)
{
    struct fixture *fixture = *state;
    connect_as(fixture, 1, 1, "a");
    connect_as(fixture, 2, 1, "b");
    for (int i = 0; i < 10; i++) {
        pass_s(fixture, 1000);
        judge(fixture, 1, STRATUM_ACCEPTED, 3);
        judge(fixture, 2, i % 2 == 0 ? STRATUM_ACCEPTED : STRATUM_STALE, 3);
    }
    assert_int_equal(count_accepted(fixture, "a"), 10);
    assert_int_equal(count_accepted(fixture, "b"), 5);
    assert_int_equal(count_accepted(fixture, "c"), 0);
    struct stretch_list before = get_worker_history(fixture, "b", MINER_DAY);
    restart(fixture, 0);
    struct stretch_list after = get_worker_history(fixture, "b", MINER_DAY);
    assert_int_equal(after.count, 144);
    assert_memory_equal(&after, &before, sizeof(after));
    // A worker that is removed takes its history along.
    struct script payout = maker_script(1);
    assert_int_equal(miner_book_remove(fixture->book, &payout, "b", fixture->now), 1);
    connect_as(fixture, 3, 1, "b");
    judge(fixture, 3, STRATUM_ACCEPTED, 3);
    restart(fixture, 0);
    assert_int_equal(count_accepted(fixture, "b"), 1);
}

UNIT_TEST(crash_loses_a_minute_of_the_histories_at_most, set_up, tear_down)
{
    struct fixture *fixture = *state;
    connect_as(fixture, 1, 1, "a");
    for (int i = 0; i < 130; i++) {
        pass_s(fixture, 61);
        judge(fixture, 1, STRATUM_ACCEPTED, 3);
        miner_book_tick(fixture->book, fixture->now);
    }
    struct miner_book *crashed = fixture->book;
    open_book(fixture);
    uint32_t accepted = count_accepted(fixture, "a");
    assert_int_equal(accepted, 130);
    miner_book_free(crashed, fixture->now);
}

UNIT_TEST(changes_are_kept_within_a_minute, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct script payout = maker_script(1);
    uint8_t key[1 + SCRIPT_SIZE_MAX] = {};
    memcpy(key + 1, payout.bytes, payout.size);
    struct buffer value = buffer_init(1 << 20);
    connect_as(fixture, 1, 1, "rig");
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    pass_s(fixture, 61);
    miner_book_tick(fixture->book, fixture->now);
    assert_true(raw_get(fixture->store, STORE_WORKERS, key, 1 + (size_t)payout.size, &value));
    buffer_clear(&value);
}

UNIT_TEST(speed_of_a_device_is_known_when_it_comes_back, set_up, tear_down)
{
    struct fixture *fixture = *state;
    connect_as(fixture, 1, 1, "a");
    connect_as(fixture, 2, 1, "b");
    assert_near(miner_book_speed(fixture->book, (struct channel_id){1}), 0);
    miner_book_set_speed(fixture->book, (struct channel_id){1}, 5e12);
    miner_book_set_speed(fixture->book, (struct channel_id){2}, 7e4);
    miner_book_set_speed(fixture->book, (struct channel_id){99}, 1);
    assert_near(miner_book_speed(fixture->book, (struct channel_id){99}), 0);
    restart(fixture, 86400 * 30);
    connect_as(fixture, 4, 1, "b");
    connect_as(fixture, 3, 1, "a");
    connect_as(fixture, 5, 2, "a"); // another address
    assert_near(miner_book_speed(fixture->book, (struct channel_id){3}), 5e12);
    assert_near(miner_book_speed(fixture->book, (struct channel_id){4}), 7e4);
    assert_near(miner_book_speed(fixture->book, (struct channel_id){5}), 0);
}

// Written by a version that kept more of them.
UNIT_TEST(workers_that_have_no_place_any_more_leave_others_their_speed, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const char *const names[] = {"a", "b", "c"};
    for (uint64_t i = 0; i < 3; i++) {
        connect_as(fixture, i + 1, 1, names[i]);
        miner_book_set_speed(fixture->book, (struct channel_id){i + 1}, 1000 * ((double)i + 1));
        pass_s(fixture, 10);
    }
    fixture->workers_max = 2;
    restart(fixture, 0);
    connect_as(fixture, 4, 1, "c");
    assert_near(miner_book_speed(fixture->book, (struct channel_id){4}), 3000);
    connect_as(fixture, 5, 1, "b");
    assert_near(miner_book_speed(fixture->book, (struct channel_id){5}), 2000);
}

UNIT_TEST(broken_record_is_no_reason_not_to_start, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct script payout = maker_script(1);
    uint8_t key[1 + SCRIPT_SIZE_MAX] = {};
    memcpy(key + 1, payout.bytes, payout.size);
    size_t key_size = 1 + (size_t)payout.size;
    connect_as(fixture, 1, 1, "rig");
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    restart(fixture, 0);
    struct buffer value = buffer_init(1 << 20);
    assert_true(raw_get(fixture->store, STORE_WORKERS, key, key_size, &value));
    for (size_t size = 0; size < value.size; size += 1 + size / 7) {
        store_put(fixture->store, STORE_WORKERS, key, key_size, value.data, size);
        struct miner_book *book = fixture->book;
        open_book(fixture);
        miner_book_free(book, fixture->now);
        judge(fixture, 1, STRATUM_ACCEPTED, 3);
    }
    memset(value.data + 3, 0xff, value.size - 3); // numbers that are none
    store_put(fixture->store, STORE_WORKERS, key, key_size, value.data, value.size);
    struct miner_book *book = fixture->book;
    open_book(fixture);
    miner_book_free(book, fixture->now);
    connect_as(fixture, 9, 1, "rig");
    judge(fixture, 9, STRATUM_ACCEPTED, 3);
    double rate = get_miner(fixture, 1).figures.hashrates[RATE_1M];
    assert_true(isfinite(rate));
    get_history(fixture, MINER_DAY);
    buffer_clear(&value);
}

UNIT_TEST(idlest_address_is_forgotten_first, set_up, tear_down)
{
    struct fixture *fixture = *state;
    for (uint32_t i = 1; i <= 4; i++) { // as many as there may be
        connect_as(fixture, i, i, "rig");
        pass_s(fixture, 10);
    }
    miner_book_gone(fixture->book, (struct channel_id){3}, fixture->now);
    pass_s(fixture, 10);
    miner_book_gone(fixture->book, (struct channel_id){1}, fixture->now);
    connect_as(fixture, 5, 5, "rig");
    assert_false(has_miner(fixture, 3));
    assert_true(has_miner(fixture, 1));
    connect_as(fixture, 6, 6, "rig");
    assert_false(has_miner(fixture, 1));
    connect_as(fixture, 7, 7, "rig"); // all others are connected: it is not told of
    assert_false(has_miner(fixture, 7));
    judge(fixture, 7, STRATUM_ACCEPTED, 1);
    miner_book_gone(fixture->book, (struct channel_id){7}, fixture->now);
    assert_int_equal(miner_book_count(fixture->book), 4);
}

UNIT_TEST(idlest_address_is_known_after_a_restart, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const uint32_t leaving[] = {3, 1, 4, 2};
    for (size_t i = 0; i < 4; i++) {
        connect_as(fixture, leaving[i], leaving[i], "rig");
        judge(fixture, leaving[i], STRATUM_ACCEPTED, 1);
        pass_s(fixture, 10);
        miner_book_gone(fixture->book, (struct channel_id){leaving[i]}, fixture->now);
    }
    restart(fixture, 0);
    for (uint32_t i = 0; i < 4; i++) {
        assert_true(has_miner(fixture, leaving[i]));
        connect_as(fixture, 5 + i, 5 + i, "rig");
        assert_false(has_miner(fixture, leaving[i]));
    }
}

UNIT_TEST(workers_beyond_the_most_count_for_their_address, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct worker_view worker;
    static const char *const names[] = {"a", "b", "c", "d"};
    fixture->workers_max = 3;
    restart(fixture, 0);
    for (uint64_t i = 0; i < 4; i++) {
        assert_false(miner_book_is_full(fixture->book, fixture->now));
        connect_as(fixture, i + 1, 1, names[i]);
    }
    assert_true(miner_book_is_full(fixture->book, fixture->now));
    judge(fixture, 4, STRATUM_ACCEPTED, 1);
    assert_int_equal(get_miner(fixture, 1).figures.shares[STRATUM_ACCEPTED], 1);
    assert_int_equal(get_miner(fixture, 1).connections, 4);
    assert_false(find_worker(fixture, 1, "d", &worker));
    miner_book_gone(fixture->book, (struct channel_id){4}, fixture->now);
    miner_book_gone(fixture->book, (struct channel_id){2}, fixture->now);
    connect_as(fixture, 5, 1, "e");
    assert_true(find_worker(fixture, 1, "e", &worker));
    assert_false(find_worker(fixture, 1, "b", &worker));
}

UNIT_TEST(invented_workers_push_out_each_other, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct worker_view worker;
    char name[16];
    miner_book_free(fixture->book, fixture->now);
    fixture->workers_max = 10;
    open_book(fixture);
    connect_as(fixture, 1, 1, "honest");
    judge(fixture, 1, STRATUM_ACCEPTED, 1);
    connect_as(fixture, 2, 2, "proxy");
    fixture->workers[2] = name;
    for (int i = 0; i < 100; i++) {
        snprintf(name, sizeof(name), "%d", i);
        judge(fixture, 2, STRATUM_ACCEPTED, 1);
        pass_s(fixture, 1);
    }
    assert_int_equal(get_miner(fixture, 2).workers_count, 9);
    miner_book_gone(fixture->book, (struct channel_id){1}, fixture->now);
    connect_as(fixture, 3, 3, "new");
    assert_true(find_worker(fixture, 3, "new", &worker));
    assert_true(find_worker(fixture, 1, "honest", &worker));
    assert_int_equal(get_miner(fixture, 2).workers_count, 8);
}

UNIT_TEST(workers_behind_a_proxy_are_told_apart, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct worker_view worker;
    connect_as(fixture, 1, 1, "proxy");
    judge(fixture, 1, STRATUM_ACCEPTED, 1);
    fixture->workers[1] = "a";
    judge(fixture, 1, STRATUM_ACCEPTED, 7);
    judge(fixture, 1, STRATUM_STALE, 0);
    assert_int_equal(get_miner(fixture, 1).connections, 1);
    assert_int_equal(get_miner(fixture, 1).workers_count, 2);
    assert_int_equal(get_miner(fixture, 1).figures.shares[STRATUM_ACCEPTED], 2);
    assert_true(find_worker(fixture, 1, "a", &worker));
    assert_int_equal(worker.figures.shares[STRATUM_ACCEPTED], 1);
    assert_int_equal(worker.figures.shares[STRATUM_STALE], 1);
    assert_int_equal(worker.connections, 1);
    assert_string_equal(worker.facts->device, "bitaxe");
    assert_true(find_worker(fixture, 1, "proxy", &worker));
    assert_int_equal(worker.figures.shares[STRATUM_ACCEPTED], 1);
    miner_book_gone(fixture->book, (struct channel_id){1}, fixture->now);
    assert_true(find_worker(fixture, 1, "a", &worker));
    assert_int_equal(worker.connections, 0);
}

// Two thousand of them may share fifteen shares a minute.
UNIT_TEST(first_share_of_a_worker_behind_a_proxy_says_no_speed, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct worker_view worker;
    connect_as(fixture, 1, 1, "proxy");
    fixture->workers[1] = "a";
    pass_s(fixture, 600);
    judge(fixture, 1, STRATUM_ACCEPTED, 1);
    assert_true(find_worker(fixture, 1, "a", &worker));
    assert_true(worker.figures.hashrates[RATE_10M] <= 0);
    assert_true(worker.figures.work_accepted > 0);
    pass_s(fixture, 3600);
    judge(fixture, 1, STRATUM_ACCEPTED, 1);
    assert_true(find_worker(fixture, 1, "a", &worker));
    assert_true(fabs(worker.figures.hashrates[RATE_1D] / (2 * HASHES / 3600) - 1) < 0.03);
}

UNIT_TEST(names_without_work_make_no_workers, set_up, tear_down)
{
    struct fixture *fixture = *state;
    connect_as(fixture, 1, 1, "a");
    fixture->workers[1] = "b";
    judge(fixture, 1, STRATUM_JOB_UNKNOWN, 0);
    assert_int_equal(get_miner(fixture, 1).workers_count, 1);
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    assert_int_equal(get_miner(fixture, 1).workers_count, 2);
    miner_book_gone(fixture->book, (struct channel_id){1}, fixture->now);
    assert_int_equal(get_miner(fixture, 1).workers_count, 1);
}

UNIT_TEST(clock_that_is_set_back_breaks_nothing, set_up, tear_down)
{
    struct fixture *fixture = *state;
    connect_as(fixture, 1, 1, "rig");
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    fixture->now.wall.ms -= 86400 * 1000;
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    struct stretch_list list = get_history(fixture, MINER_DAY);
    assert_int_equal(list.count, 144);
    assert_int_equal(list.items[143].accepted, 2);
    restart(fixture, 0);
    assert_int_equal(get_miner(fixture, 1).figures.shares[STRATUM_ACCEPTED], 2);
    assert_true(isfinite(get_miner(fixture, 1).figures.hashrates[RATE_1M]));
}

// A test chain can be without a block for months, so nothing confirms the clock.
UNIT_TEST(new_book_counts_by_an_unconfirmed_clock, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const struct book_clock idle = {.block_at = {(BEGIN_S - 90 * INT64_C(86400)) * 1000}};
    miner_book_free(fixture->book, fixture->now);
    fixture->clock = &idle;
    open_book(fixture);
    connect_as(fixture, 1, 1, "rig");
    pass_s(fixture, 600);
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    assert_int_equal(get_history(fixture, MINER_DAY).items[143].accepted, 1);
}

UNIT_TEST(chart_follows_the_clock_after_a_pause_without_a_full_node, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const int64_t pauses_s[] = {0, 36000, 30 * INT64_C(86400)};
    static struct book_clock clock;
    fixture->clock = &clock;
    for (size_t i = 0; i < sizeof(pauses_s) / sizeof(pauses_s[0]); i++) {
        restart(fixture, pauses_s[i]);
        connect_as(fixture, 1, 1, "rig");
        judge(fixture, 1, STRATUM_ACCEPTED, 3);
        assert_int_equal(get_history(fixture, MINER_DAY).items[143].accepted, 1);
    }
    book_clock_follow(&clock, BEGIN_S, fixture->now); // a full node that is far behind
    miner_book_tick(fixture->book, fixture->now);
    pass_s(fixture, 1200);
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    assert_int_equal(get_history(fixture, MINER_DAY).items[143].accepted, 1);
}

UNIT_TEST(history_goes_on_after_a_clock_that_was_far_ahead, set_up, tear_down)
{
    struct fixture *fixture = *state;
    connect_as(fixture, 1, 1, "rig");
    fixture->now.wall.ms += INT64_C(365) * 86400 * 1000;
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    fixture->now.wall.ms -= INT64_C(365) * 86400 * 1000;
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    pass_s(fixture, 600);
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    struct stretch_list list = get_history(fixture, MINER_DAY);
    assert_int_equal(list.items[142].accepted, 1);
    assert_int_equal(list.items[143].accepted, 1);
}

// The shares of a connection carry the team of its first user name, whichever worker sends them.
UNIT_TEST(worker_behind_a_proxy_has_the_team_of_its_connection, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct worker_view worker;
    struct script payout = maker_script(1);
    const char *const teams[] = {"reef", ""};
    for (uint64_t session = 1; session <= 2; session++) {
        const char *team = teams[session - 1];
        const struct stratum_session_view proxy = {
            .channel = {session}, .worker = "proxy", .kind = "", .team = team, .payout = &payout};
        miner_book_connected(fixture->book, &proxy, fixture->now);
        fixture->workers[session] = "a";
        judge(fixture, session, STRATUM_ACCEPTED, 1);
        assert_true(find_worker(fixture, 1, "a", &worker));
        assert_string_equal(worker.facts->team.name, team);
    }
}
