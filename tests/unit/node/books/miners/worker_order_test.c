// The order of many workers, and walks through it that take several turns.
#include "node/books/miners/miner_book_parts.h"
#include "tests/support/unit.h"
#include "tests/unit/node/books/miners/miner_book_fixture.h"

#define WORKERS (3 * WORKER_BLOCK_MAX + 1)

// Session n + 100 has the worker "w<n>". They connect in no order.
static void connect_all(struct fixture *fixture)
{
    fixture->workers_max = WORKERS;
    restart(fixture, 0);
    for (size_t i = 0; i < WORKERS; i++) {
        char name[16];
        size_t number = i * 1009 % WORKERS;
        snprintf(name, sizeof(name), "w%zu", number);
        connect_as(fixture, number + 100, 1 + number % 2, name);
    }
}

static size_t number_of(const struct worker *worker)
{
    return strtoul(worker->entry->name + 1, nullptr, 10);
}

UNIT_TEST(new_name_moves_the_pointers_of_one_small_block, set_up, tear_down)
{
    struct fixture *fixture = *state;
    connect_all(fixture);
    const struct worker_order *order = &fixture->book->workers;
    for (size_t i = 0; i < order->blocks_count; i++)
        assert_in_range(order->blocks[i].count, 1, WORKER_BLOCK_MAX - 1);
    for (size_t i = 0; i < WORKERS; i++) {
        struct worker_walk walk = worker_order_walk(order, i);
        assert_int_equal(number_of(worker_order_next(&walk)), i);
    }
    // Names without work are forgotten when they leave.
    for (size_t i = 0; i < WORKERS - 1; i++)
        miner_book_gone(fixture->book, (struct channel_id){i + 100}, fixture->now);
    assert_int_equal(order->blocks_count, 1);
    assert_in_range(order->blocks[0].capacity, 1, 16);
    assert_int_equal(number_of(order->blocks[0].items[0]), WORKERS - 1);
}

static void expect_next(void *context, const struct script *payout, const struct worker *worker)
{
    size_t *expected = context;
    const struct script own = maker_script(1 + *expected % 2);
    assert_true(script_equal(payout, &own));
    assert_int_equal(number_of(worker), (*expected)++);
}

UNIT_TEST(walk_in_steps_finds_each_worker_once_while_others_leave, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct worker_place place = {.name = ""};
    size_t expected = 0;
    connect_all(fixture);
    for (size_t step = 0;
         miner_book_next_workers(fixture->book, &place, 7, expect_next, &expected) == 7; step++) {
        assert_int_equal(expected, 7 * (step + 1));
        miner_book_gone(fixture->book, (struct channel_id){expected - 1 - step % 2 + 100},
                        fixture->now);
    }
    assert_int_equal(expected, WORKERS);
}

static size_t count_mining(const struct fixture *fixture)
{
    return miner_book_count_workers(fixture->book, nullptr, fixture->now).of[WORKER_MINING];
}

static void make_large(struct fixture *fixture)
{
    fixture->workers_max = WORKERS_COUNTED_AHEAD;
    restart(fixture, 0);
    for (size_t i = 0; i < WORKERS_COUNTED_AHEAD; i++) {
        char name[16];
        snprintf(name, sizeof(name), "w%zu", i);
        connect_as(fixture, i + 100, 1, name);
    }
}

UNIT_TEST(large_book_counts_events_at_once_and_silence_in_a_round, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const struct script payout = maker_script(1);
    make_large(fixture);
    connect_as(fixture, 1, 1, "w0");
    pass_s(fixture, 1);
    fixture->foreign_percent = 25;
    judge(fixture, 1, STRATUM_ACCEPTED, 3);
    assert_int_equal(count_mining(fixture), WORKERS_COUNTED_AHEAD);
    miner_book_gone(fixture->book, (struct channel_id){1}, fixture->now);
    miner_book_gone(fixture->book, (struct channel_id){100}, fixture->now);
    assert_int_equal(count_mining(fixture), WORKERS_COUNTED_AHEAD - 1);
    assert_int_equal(miner_book_count_workers(fixture->book, &payout, fixture->now).of[WORKER_AWAY],
                     1);
    for (int seconds = 2; seconds <= 305; seconds++) {
        pass_s(fixture, 1);
        miner_book_tick(fixture->book, fixture->now);
        if (seconds == 300)
            assert_in_range(count_mining(fixture), 1, WORKERS_COUNTED_AHEAD - 2);
    }
    assert_int_equal(count_mining(fixture), 0);
    assert_near(miner_book_parts(fixture->book, &payout, RATE_1H, fixture->now).foreign, 0.25);
}

UNIT_TEST(large_book_saves_its_workers_in_small_steps, set_up, tear_down)
{
    struct fixture *fixture = *state;
    make_large(fixture);
    pass_s(fixture, 1);
    miner_book_tick(fixture->book, fixture->now);
    size_t saved = fixture->book->workers_round.next;
    pass_ms(fixture, 100);
    miner_book_tick(fixture->book, fixture->now);
    // All are saved in a minute.
    assert_int_equal(fixture->book->workers_round.next - saved, WORKERS_COUNTED_AHEAD / 600 + 1);
}
