// Which times of the machine the books follow.
#include "node/books/book_clock.h"
#include "tests/support/unit.h"

#define BEGIN_S INT64_C(1700000000)
#define HOUR_S  INT64_C(3600)
#define YEAR_S  (INT64_C(365) * 24 * HOUR_S)

// The machine's clocks, `passed_s` after the beginning.
static struct now reading(int64_t passed_s, int64_t ahead_s)
{
    return (struct now){{1000 * passed_s}, {1000 * (BEGIN_S + passed_s + ahead_s)}};
}

// The books' time in seconds since the beginning, after a turn with this newest block.
static int64_t follow(struct book_clock *clock, int64_t block_s, struct now now)
{
    book_clock_follow(clock, BEGIN_S + block_s, now);
    return wall_seconds(book_clock_now(clock, now).wall) - BEGIN_S;
}

UNIT_TEST(jump_that_blocks_do_not_confirm_is_ignored)
{
    static const int64_t jumps[] = {HOUR_S, -HOUR_S, YEAR_S, -YEAR_S};
    for (size_t i = 0; i < sizeof(jumps) / sizeof(jumps[0]); i++) {
        struct book_clock clock = {.is_confirmed = false};
        assert_int_equal(follow(&clock, 0, reading(0, 0)), 0);
        assert_int_equal(follow(&clock, 0, reading(3000, jumps[i])), 3000);
        assert_int_equal(follow(&clock, 3500, reading(3600, jumps[i])), 3600);
        assert_int_equal(follow(&clock, 3500, reading(3700, 20)), 3720);
    }
}

// The monotonic clock stands while a machine is suspended.
UNIT_TEST(jump_is_followed_from_the_block_that_confirms_it)
{
    struct book_clock clock = {.is_confirmed = false};
    assert_int_equal(follow(&clock, 0, reading(0, 0)), 0);
    assert_int_equal(follow(&clock, 600, reading(10, 8 * HOUR_S)), 10);
    assert_int_equal(follow(&clock, 8 * HOUR_S, reading(20, 8 * HOUR_S)), 8 * HOUR_S + 20);
}

UNIT_TEST(records_age_only_as_far_as_the_blocks)
{
    struct book_clock clock = {.is_confirmed = false};
    book_clock_follow(&clock, 0, reading(0, YEAR_S));
    assert_int_equal(book_clock_reached(&clock, reading(0, YEAR_S)).ms, 0);
    follow(&clock, 0, reading(0, YEAR_S));
    assert_false(book_clock_is_confirmed(&clock));
    assert_int_equal(wall_seconds(book_clock_reached(&clock, reading(0, YEAR_S))), BEGIN_S);
    follow(&clock, 0, reading(0, 0));
    assert_true(book_clock_is_confirmed(&clock));
    assert_int_equal(wall_seconds(book_clock_reached(&clock, reading(YEAR_S, 0))),
                     BEGIN_S + 2 * HOUR_S);
}
