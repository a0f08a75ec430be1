// Whether a statement lacks work. Each credited share has the work 1 here.
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>
#include "node/books/payments/coverage.h"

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

static void luck_is_no_evidence(void **state)
{
    (void)state;
    assert_false(lacks_work(day(10000, 10000), 7, day(10000, 10350)));
    assert_false(lacks_work(day(0.1, 0), 7, day(0.1, 3)));
    assert_false(lacks_work(day(0, 0), 0, day(0, 0)));
}

static void fail_over_of_three_hours_is_found_on_any_day_of_the_period(void **state)
{
    (void)state;
    for (size_t i = 0; i <= 30; i++)
        assert_int_equal(lacks_work(day(5000, 5000), i, day(4375, 5000)), i > 0);
}

static void small_steady_part_is_found_in_the_sum(void **state)
{
    (void)state;
    assert_false(lacks_work(day(1000, 1000), 7, day(950, 1000)));
    assert_true(lacks_work(day(950, 1000), 7, day(950, 1000)));
}

static void credit_after_midnight_belongs_to_the_day_before(void **state)
{
    struct coverage coverage = {.lacks_work = false};
    (void)state;
    coverage_add(&coverage, day(0, 50));
    assert_true(coverage_needs_day_before(&coverage));
    coverage_finish(&coverage, day(60, 10));
    assert_false(coverage.lacks_work);
    coverage_add(&coverage, day(60, 10));
    assert_false(coverage.lacks_work || coverage_needs_day_before(&coverage));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(luck_is_no_evidence),
        cmocka_unit_test(fail_over_of_three_hours_is_found_on_any_day_of_the_period),
        cmocka_unit_test(small_steady_part_is_found_in_the_sum),
        cmocka_unit_test(credit_after_midnight_belongs_to_the_day_before),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
