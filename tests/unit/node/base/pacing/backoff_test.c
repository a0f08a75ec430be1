#include "node/base/pacing/backoff.h"
#include "tests/support/unit.h"

UNIT_TEST(wait_doubles_up_to_the_maximum)
{
    static const int64_t waits[] = {0, 30, 60, 120, 200, 200};
    for (unsigned i = 1; i < sizeof(waits) / sizeof(waits[0]); i++) {
        assert_int_equal(backoff_next(waits[i - 1], 30, 200), waits[i]);
        assert_int_equal(backoff_after(i, 30, 200), waits[i]);
    }
    assert_int_equal(backoff_after(0, 30, 200), 0);
}

UNIT_TEST(maximum_wins_over_the_first_wait_and_any_number_of_failures)
{
    assert_int_equal(backoff_next(0, 30, 20), 20);
    assert_int_equal(backoff_after(UINT32_MAX, 30, 200), 200);
}
