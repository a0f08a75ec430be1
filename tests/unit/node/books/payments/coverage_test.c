// Whether a statement lacks work. Each credited share has the work 1 here.
#include "node/books/payments/coverage.h"
#include "tests/support/unit.h"

static struct coverage_work day(double here, uint64_t shares)
{
    return (struct coverage_work){here, (double)shares, shares};
}

// A month of usual days, of which the one at this index is odd. Index 0 is the day before it.
static bool lacks_work(struct coverage_work usual, size_t index, struct coverage_work odd)
{
    struct coverage coverage = {.lacks_work = false};
    for (size_t i = 30; i > 0; i--)
        coverage_add(&coverage, i == index ? odd : usual);
    if (coverage_needs_day_before(&coverage))
        coverage_finish(&coverage, index == 0 ? odd : usual);
    return coverage.lacks_work;
}

UNIT_TEST(luck_is_no_evidence)
{
    assert_false(lacks_work(day(10000, 10000), 7, day(10000, 10350)));
    assert_false(lacks_work(day(0.1, 0), 7, day(0.1, 3)));
    assert_false(lacks_work(day(0, 0), 0, day(0, 0)));
}

UNIT_TEST(fail_over_of_three_hours_is_found_on_any_day_of_the_period)
{
    for (size_t i = 0; i <= 30; i++)
        assert_int_equal(lacks_work(day(5000, 5000), i, day(4375, 5000)), i > 0);
}

UNIT_TEST(small_steady_part_is_found_in_the_sum)
{
    assert_false(lacks_work(day(1000, 1000), 7, day(950, 1000)));
    assert_true(lacks_work(day(950, 1000), 7, day(950, 1000)));
}

UNIT_TEST(credit_after_midnight_belongs_to_the_day_before)
{
    struct coverage coverage = {.lacks_work = false};
    coverage_add(&coverage, day(0, 50));
    assert_true(coverage_needs_day_before(&coverage));
    coverage_finish(&coverage, day(60, 10));
    assert_false(coverage.lacks_work);
    coverage_add(&coverage, day(60, 10));
    assert_false(coverage.lacks_work || coverage_needs_day_before(&coverage));
}

UNIT_TEST(day_before_is_not_needed_once_work_is_known_to_lack)
{
    struct coverage coverage = {.lacks_work = false};
    coverage_add(&coverage, day(0, 50));
    coverage_add(&coverage, day(0, 50));
    assert_true(coverage.lacks_work);
    assert_false(coverage_needs_day_before(&coverage));
}
