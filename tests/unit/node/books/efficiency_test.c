#include <math.h>
#include "node/books/efficiency.h"
#include "sharechain/store/record.h"
#include "tests/support/store_memory.h"
#include "tests/support/unit.h"

#define MINUTE INT64_C(60000)
#define HOUR   (60 * MINUTE)

struct test {
    struct efficiency_book book;
    struct efficiency_tally *own;
    struct now now;
    uint32_t spacing_s;
};

static int begin(void **state)
{
    struct test *test = *state = test_malloc(sizeof(*test));
    *test = (struct test){.own = &test->book.coins[COIN_OWN],
                          .now = {.mono = {1000}, .wall = {INT64_C(1800000000000)}},
                          .spacing_s = 150};
    efficiency_open(&test->book, store_memory_new(), test->now);
    return 0;
}

static int end(void **state)
{
    struct test *test = *state;
    store_close(test->book.store);
    test_free(test);
    return 0;
}

static void pass(struct test *test, int64_t ms)
{
    test->now.mono.ms += ms;
    test->now.wall.ms += ms;
    efficiency_follow(&test->book, (uint32_t[]){test->spacing_s, 60}, test->now);
}

// Each `every`th share has this fate, and the others are useful.
static void mine(struct test *test, int64_t duration_ms, int64_t gap_ms, int64_t every,
                 enum efficiency_counter fate)
{
    for (int64_t i = 1; i <= duration_ms / gap_ms; i++) {
        efficiency_add_share(
            test->own, &(struct tallied_share){i % every == 0 ? fate : COUNTED_USEFUL, .work = 1});
        pass(test, gap_ms);
    }
}

static double useful_part(struct test *test, int64_t span_ms)
{
    return efficiency_figures(test->own, span_ms).useful_part;
}

UNIT_TEST(finding_begins_above_a_tenth_and_ends_well_below_it, begin, end)
{
    struct test *test = *state;
    mine(test, 4 * HOUR, 3000, 11, COUNTED_REJECTED);
    assert_false(test->own->is_wasting);
    mine(test, 2 * HOUR, 3000, 9, COUNTED_REJECTED);
    assert_true(test->own->is_wasting);
    mine(test, 4 * HOUR, 3000, 11, COUNTED_REJECTED);
    assert_true(test->own->is_wasting);
    mine(test, 2 * HOUR, 3000, 15, COUNTED_REJECTED);
    assert_false(test->own->is_wasting);
}

UNIT_TEST(ten_minute_blocks_need_a_tenth_of_six_hours, begin, end)
{
    struct test *test = *state;
    test->spacing_s = 600;
    mine(test, 71 * MINUTE, 3000, 2, COUNTED_LATE);
    assert_false(test->own->is_wasting);
    mine(test, 2 * MINUTE, 3000, 2, COUNTED_LATE);
    assert_true(test->own->is_wasting);
}

UNIT_TEST(rejects_need_300_shares, begin, end)
{
    struct test *test = *state;
    mine(test, 299 * INT64_C(20000), 20000, 2, COUNTED_REJECTED);
    assert_false(test->own->is_wasting);
    mine(test, 20000, 20000, 2, COUNTED_REJECTED);
    assert_true(test->own->is_wasting);
}

UNIT_TEST(late_work_needs_only_ten_shares, begin, end)
{
    struct test *test = *state;
    mine(test, 90 * MINUTE, 5 * MINUTE, 2, COUNTED_LATE);
    assert_false(test->own->is_wasting);
    mine(test, 10 * MINUTE, 5 * MINUTE, 2, COUNTED_LATE);
    assert_true(test->own->is_wasting);
}

UNIT_TEST(one_heavy_share_among_many_light_ones_is_no_finding, begin, end)
{
    struct test *test = *state;
    mine(test, 2 * HOUR, 3000, 1, COUNTED_USEFUL);
    efficiency_add_share(test->own, &(struct tallied_share){COUNTED_REJECTED, .work = 1000});
    efficiency_add_share(test->own, &(struct tallied_share){COUNTED_LATE, .work = 1000});
    pass(test, MINUTE);
    assert_true(useful_part(test, 2 * HOUR) < 0.6);
    assert_false(test->own->is_wasting);
}

UNIT_TEST(answers_of_a_fall_back_pool_are_a_sample_of_the_work_for_it, begin, end)
{
    struct test *test = *state;
    mine(test, 2 * HOUR, 3000, 2, COUNTED_UPSTREAM);
    efficiency_add_forwarded(test->own, 149, 1e6, false);
    efficiency_add_forwarded(test->own, 150, 1e6, true);
    pass(test, MINUTE);
    assert_false(test->own->is_wasting);
    efficiency_add_forwarded(test->own, 1, 1e6, false);
    pass(test, MINUTE);
    assert_true(test->own->is_wasting);
    assert_float_equal(useful_part(test, EFFICIENCY_DAY_MS), 0.75, 1e-6);
}

UNIT_TEST(late_work_is_lost_in_its_own_hours_and_leaves_after_a_day, begin, end)
{
    struct test *test = *state;
    mine(test, 4 * HOUR, MINUTE, 1, COUNTED_USEFUL);
    efficiency_mark_late(test->own, 120);
    assert_float_equal(useful_part(test, 2 * HOUR), 0, 1e-6);
    assert_float_equal(useful_part(test, EFFICIENCY_DAY_MS), 0.5, 1e-6);
    mine(test, 23 * HOUR, MINUTE, 1, COUNTED_USEFUL);
    assert_float_equal(useful_part(test, EFFICIENCY_DAY_MS), 23.0 / 24, 1e-6);
    mine(test, HOUR, MINUTE, 1, COUNTED_USEFUL);
    assert_float_equal(useful_part(test, EFFICIENCY_DAY_MS), 1, 1e-6);
}

UNIT_TEST(daemon_is_late_only_after_four_late_blocks, begin, end)
{
    struct test *test = *state;
    for (int i = 1; i <= 4; i++) {
        efficiency_add_daemon_delay(test->own, 20 * MINUTE);
        pass(test, 20 * MINUTE);
        assert_int_equal(test->own->is_daemon_late, i == 4);
    }
}

UNIT_TEST(counts_age_while_the_node_is_down_but_not_by_a_clock_that_was_reset, begin, end)
{
    struct test *test = *state;
    mine(test, 2 * HOUR, 3000, 2, COUNTED_REJECTED);
    efficiency_save(&test->book, test->now);
    efficiency_open(&test->book, test->book.store,
                    (struct now){.mono = test->now.mono, .wall = {}});
    assert_true(test->own->is_wasting);
    assert_int_equal(efficiency_figures(test->own, EFFICIENCY_DAY_MS).shares, 2400);
    test->now.wall.ms += 23 * HOUR;
    efficiency_open(&test->book, test->book.store, test->now);
    pass(test, 1000);
    assert_false(test->own->is_wasting);
    assert_int_equal(efficiency_figures(test->own, EFFICIENCY_DAY_MS).shares, 1200);
}

UNIT_TEST(damaged_record_counts_as_none, begin, end)
{
    struct test *test = *state;
    const uint8_t coin = COIN_OWN, cut[40] = {1, [17] = 1};
    record_put(test->book.store, RECORD_EFFICIENCY, (struct bytes_view){&coin, 1},
               (struct bytes_view){cut, sizeof(cut)});
    efficiency_open(&test->book, test->book.store, test->now);
    assert_false(test->own->is_wasting);
    assert_true(isnan(useful_part(test, EFFICIENCY_DAY_MS)));
}
