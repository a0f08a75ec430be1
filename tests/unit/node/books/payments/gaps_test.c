// Which gaps are joined.
#include "node/books/payments/gaps.h"
#include <stdlib.h>
#include <string.h>
#include "tests/support/unit.h"

static void add(struct gaps *gaps, enum gap_cause cause, int64_t since_s, int64_t until_s)
{
    gaps_add(gaps, &(struct gap){cause, since_s, until_s});
}

UNIT_TEST(gaps_join_only_if_they_touch_and_have_the_same_cause)
{
    struct gaps gaps = {.count = 0};
    add(&gaps, GAP_NO_SHARES, 10, 20);
    add(&gaps, GAP_NO_SHARES, 20, 30);
    add(&gaps, GAP_NO_SHARES, 12, 15);
    assert_true(gaps.count == 1 && gaps.items[0].since_s == 10 && gaps.items[0].until_s == 30);
    add(&gaps, GAP_NO_SHARES, 31, 40);
    add(&gaps, GAP_NO_BLOCKS, 5, 25);
    assert_true(gaps.count == 3 && gaps.items[0].cause == GAP_NO_BLOCKS);
    gaps_remove(&gaps, 1);
    assert_true(gaps.count == 2 && gaps.items[1].since_s == 31);
}

UNIT_TEST(full_list_joins_the_closest_gaps)
{
    for (int64_t close = 2; close <= GAPS_MAX + 1; close++) {
        struct gaps gaps = {.count = 0};
        for (int64_t i = 1; i <= GAPS_MAX + 1; i++) {
            int64_t time_s = 100 * i - (i == close ? 50 : 0);
            add(&gaps, GAP_NO_SHARES, time_s, time_s);
        }
        assert_int_equal(gaps.count, GAPS_MAX);
        assert_int_equal(gaps.items[close - 2].until_s, 100 * close - 50);
    }
}

UNIT_TEST(many_gaps_are_joined_and_still_cover_all)
{
    struct gaps gaps = {.count = 0};
    for (int64_t i = 1; i <= 200; i++)
        gaps_add(&gaps, &(struct gap){GAP_NO_SHARES, i * 77 % 201, i * 77 % 201});
    assert_int_equal(gaps.count, GAPS_MAX);
    for (int64_t time = 1, i = 0; time <= 200; time++) {
        i += time > gaps.items[i].until_s ? 1 : 0;
        assert_in_range(time, gaps.items[i].since_s, gaps.items[i].until_s);
    }
}
