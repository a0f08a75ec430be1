#include "node/base/pacing/backoff.h"
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

static void wait_doubles_up_to_the_maximum(void **state)
{
    (void)state;
    static const int64_t waits[] = {0, 30, 60, 120, 200, 200};
    for (unsigned i = 1; i < sizeof(waits) / sizeof(waits[0]); i++) {
        assert_int_equal(backoff_next(waits[i - 1], 30, 200), waits[i]);
        assert_int_equal(backoff_after(i, 30, 200), waits[i]);
    }
    assert_int_equal(backoff_after(0, 30, 200), 0);
}

static void maximum_wins_over_the_first_wait_and_any_number_of_failures(void **state)
{
    (void)state;
    assert_int_equal(backoff_next(0, 30, 20), 20);
    assert_int_equal(backoff_after(UINT32_MAX, 30, 200), 200);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(wait_doubles_up_to_the_maximum),
        cmocka_unit_test(maximum_wins_over_the_first_wait_and_any_number_of_failures),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
