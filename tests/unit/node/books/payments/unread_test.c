// The ranges of unread blocks. A block's time is 100 s for each height.
#include "node/books/payments/unread.h"
#include <stdlib.h>
#include <string.h>
#include "tests/support/unit.h"

#define TIP 100000

static struct unread_range range_of(int64_t low, int64_t high)
{
    return (struct unread_range){.low = low,
                                 .high = high,
                                 .since_s = 100 * (low - 1),
                                 .until_s = 100 * (high + 1),
                                 .cause = GAP_NO_DAEMON};
}

static bool add(struct unread *unread, struct unread_range range)
{
    return unread_add(unread, &range);
}

// 0 if no block is to be requested.
static int64_t next(struct unread *unread, int64_t tip)
{
    int64_t height;
    return unread_next(unread, tip, &height) == nullptr ? 0 : height;
}

UNIT_TEST(touching_ranges_join_and_only_a_new_cause_begins_a_gap)
{
    struct unread unread = {.count = 0};
    struct unread_range refused = range_of(31, 31);
    refused.cause = GAP_NO_BLOCKS;
    assert_true(add(&unread, range_of(10, 20)));
    assert_false(add(&unread, range_of(21, 30)));
    assert_true(add(&unread, refused));
    assert_true(unread.count == 1 && unread.items[0].low == 10 && unread.items[0].high == 31);
    add(&unread, range_of(5, 15)); // the scan has stepped back
    assert_true(unread.count == 1 && unread.items[0].low == 5 && unread.items[0].high == 31);
    assert_true(add(&unread, range_of(33, 40)));
    assert_int_equal(unread.count, 2);
}

UNIT_TEST(range_that_is_known_by_its_times_joins_no_other)
{
    struct unread unread = {.count = 0};
    struct unread_range timed = range_of(1, 30);
    timed.stop_s = 500;
    add(&unread, range_of(10, 20));
    add(&unread, timed);
    add(&unread, range_of(31, 40));
    assert_int_equal(unread.count, 3);
}

// The ranges are 10 blocks apart, except that at index `close` and the one before it.
static void fill(struct unread *unread, int64_t count, int64_t close)
{
    *unread = (struct unread){.count = 0};
    for (int64_t i = 0; i < count; i++)
        add(unread, range_of(20 * i + (i == close ? -5 : 1), 20 * i + 10));
}

UNIT_TEST(full_list_joins_its_two_closest_ranges)
{
    struct unread unread;
    fill(&unread, UNREAD_MAX, 7);
    assert_int_equal(unread.count, UNREAD_MAX);
    for (int64_t close = 1; close <= UNREAD_MAX; close++) {
        fill(&unread, UNREAD_MAX + 1, close);
        assert_int_equal(unread.count, UNREAD_MAX);
        assert_int_equal(unread.items[close - 1].low, 20 * close - 19);
        assert_int_equal(unread.items[close - 1].high, 20 * close + 10);
    }
}

UNIT_TEST(outage_is_open_until_the_scan_reads_a_block)
{
    struct unread unread = {.count = 0};
    assert_false(unread_has_open_outage(&unread));
    add(&unread, range_of(1, 5));
    assert_false(unread_end(&unread, 7777));
    add(&unread, (struct unread_range){.low = 10, .high = 20, .cause = GAP_NO_DAEMON});
    assert_true(unread_has_open_outage(&unread));
    assert_true(unread_end(&unread, 2100));
    assert_false(unread_has_open_outage(&unread));
    assert_true(unread.items[0].until_s == 600 && unread.items[1].until_s == 2100);
    add(&unread, (struct unread_range){.low = 30, .high = 30, .cause = GAP_NO_BLOCKS});
    assert_false(unread_has_open_outage(&unread));
}

UNIT_TEST(requests_stay_within_the_range_and_the_chain_and_end_after_three_refusals)
{
    struct unread unread = {.count = 0};
    add(&unread, range_of(10, 20));
    add(&unread, range_of(30, 31));
    assert_int_equal(next(&unread, 31), 31);
    assert_int_equal(next(&unread, 30), 20);
    assert_true(unread_refuse(&unread.items[1]));
    assert_int_equal(next(&unread, TIP), 30);
    assert_false(unread_refuse(&unread.items[1]));
    for (int64_t i = 0; i < REFUSALS_MAX; i++) {
        assert_int_equal(next(&unread, TIP), 20 - i);
        unread_refuse(&unread.items[0]);
    }
    assert_int_equal(next(&unread, TIP), 0);
    unread_retry(&unread);
    assert_int_equal(next(&unread, TIP), 31);
}

UNIT_TEST(refused_blocks_get_a_range_of_their_own_if_there_is_room)
{
    struct unread unread;
    struct unread_range *items = unread.items;
    fill(&unread, UNREAD_MAX - 1, -1);
    unread_refuse(&items[0]);
    assert_true(unread_take(&unread, &items[0], 900));
    assert_int_equal(unread.count, UNREAD_MAX);
    assert_true(items[0].high == 8 && items[1].low == 10 && items[2].low == 21);
    assert_true(unread_take(&unread, &items[0], 950)); // times can be out of order
    assert_true(items[0].high == 7 && items[0].until_s == 950);
    unread_refuse(&items[0]);
    assert_false(unread_take(&unread, &items[0], 600));
    assert_true(unread.count == UNREAD_MAX && items[0].high == 7);
    assert_int_equal(next(&unread, 8), 0);
}

static struct unread timed(int64_t low, int64_t high, int64_t until_s)
{
    return (struct unread){{{.low = low, .high = high, .until_s = until_s, .stop_s = 1}}, 1};
}

UNIT_TEST(only_a_clearly_newer_block_narrows_a_range_that_is_known_by_its_times)
{
    struct unread unread = {{range_of(1, 100)}, 1};
    assert_false(unread_seek(unread.items, 1000000));
    unread = timed(1, 100, 0);
    assert_false(unread_seek(unread.items, 1000000));
    unread = timed(100, 100, 500); // its last block is read whatever its time
    assert_false(unread_seek(unread.items, 1000000));
    unread = timed(1, 100, 500);
    assert_false(unread_seek(unread.items, 500 + DISORDER_S));
    assert_true(unread_seek(unread.items, 501 + DISORDER_S));
    assert_int_equal(next(&unread, TIP), 50);
    assert_true(unread_seek(unread.items, 400));
    assert_int_equal(next(&unread, TIP), 75);
    assert_true(unread_seek(unread.items, 1000000));
    assert_int_equal(next(&unread, TIP), 62);
    unread_refuse(unread.items);
    assert_int_equal(next(&unread, TIP), 68);
}

UNIT_TEST(bisection_ends_when_its_bounds_meet)
{
    for (int is_refused = 0; is_refused < 2; is_refused++) {
        struct unread unread = timed(1, 3, 500);
        assert_true(unread_seek(unread.items, 1000000));
        if (is_refused)
            unread_refuse(unread.items);
        else
            assert_true(unread_seek(unread.items, 400));
        assert_int_equal(next(&unread, TIP), 2);
        assert_false(unread_seek(unread.items, 400));
    }
}

UNIT_TEST(range_that_is_known_by_its_times_never_grows)
{
    struct unread unread = timed(1, 100, 0);
    unread_take(&unread, unread.items, 500);
    assert_int_equal(unread.items[0].until_s, 500);
    unread_take(&unread, unread.items, 600);
    assert_int_equal(unread.items[0].until_s, 500);
    unread_take(&unread, unread.items, 400);
    assert_int_equal(unread.items[0].until_s, 400);
}

UNIT_TEST(cut_opens_only_the_ranges_that_it_shortens)
{
    struct unread unread = {{range_of(10, 20)}, 1};
    unread_cut(&unread, 20);
    assert_int_equal(unread.items[0].until_s, 2100);
    unread_refuse(unread.items);
    unread_cut(&unread, 15);
    assert_true(next(&unread, TIP) == 15 && unread.items[0].until_s == 0);
}

// The end of the gap of a range that begins at 1000 s; -1 if it has none.
static int64_t gap_end(bool is_first, int64_t until_s, int64_t now_s)
{
    const struct unread unread = {{{.since_s = 1000, .until_s = until_s, .is_first = is_first}}, 1};
    struct gaps gaps = {.count = 0};
    unread_add_gaps(&unread, now_s, &gaps);
    return gaps.count == 0 ? -1 : gaps.items[0].until_s;
}

UNIT_TEST(gap_never_ends_before_it_begins_and_none_is_older_than_the_pool)
{
    assert_int_equal(gap_end(false, 0, 5000), 5000);
    assert_int_equal(gap_end(false, 900, 5000), 1000);
    assert_int_equal(gap_end(true, 0, 900), 1000);
    assert_int_equal(gap_end(true, 1001, 5000), 1001);
    assert_int_equal(gap_end(true, 1000, 5000), -1);
}
