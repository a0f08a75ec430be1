// The limits of the arithmetic. tests/unit/node/api/documents/statement_test.c has the rest.
#include "node/books/payments/statement.h"
#include <stdlib.h>
#include <string.h>
#include "tests/support/unit.h"

UNIT_TEST(day_without_shares_counts_whole_and_the_last_day_in_part)
{
    double left = 2;
    assert_true(statement_take(&left, 8) == 0.25 && left == 0);
    assert_true(statement_take(&left, 0) == 1);
}

UNIT_TEST(spare_units_go_to_the_largest_remainders_and_then_to_the_first_rows)
{
    struct statement_row rows[] = {{.counted = 1}, {.counted = 1}, {.counted = 2}, {.counted = 1}};
    statement_divide(rows, 4, 2);
    assert_true(rows[0].amount == 1 && rows[2].amount == 1);
    assert_true(rows[1].amount == 0 && rows[3].amount == 0);
}

UNIT_TEST(amounts_of_a_huge_price_do_not_overflow)
{
    struct statement_row rows[] = {{.counted = 1e30}, {.counted = 1e30}};
    assert_true(statement_price(rows, 2, 0, 1000, 1) == -INT64_C(9000000000000000000));
    assert_true(rows[0].amount == INT64_C(4500000000000000000));
}

UNIT_TEST(groups_are_sorted_by_their_own_names_and_one_worker_is_cut_too)
{
    struct statement_row rows[] = {{.name = "ana-1"}, {.name = "ana2-1"}, {.name = "ana_2"}};
    struct statement_row one = {.name = "ana-1-2"};
    assert_int_equal(statement_group(nullptr, 0), 0);
    assert_int_equal(statement_group(rows, 3), 2);
    assert_int_equal(statement_group(&one, 1), 1);
    assert_string_equal(one.name, "ana");
}

UNIT_TEST(row_of_the_fee_does_not_change_the_groups_of_workers)
{
    struct statement_row rows[] = {
        {.name = "(fee)"}, {.name = "my-site-ana-1"}, {.name = "my-site-ben-1"}};
    struct statement_row one[] = {{.name = "(fee)"}, {.name = "ana-1-2"}};
    assert_int_equal(statement_group(rows, 3), 3);
    assert_string_equal(rows[0].name, "(fee)");
    assert_string_equal(rows[1].name, "my-site-ana");
    assert_int_equal(statement_group(one, 2), 2);
    assert_string_equal(one[1].name, "ana");
}
