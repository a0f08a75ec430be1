#include "node/base/time.h"

#include "tests/support/unit.h"

UNIT_TEST(deadline_is_so_long_after_a_time)
{
    struct mono_time time = {1000};
    assert_int_equal(mono_after(time, 500).ms, 1500);
}

UNIT_TEST(after_never_comes_never)
{
    assert_int_equal(mono_after(MONO_NEVER, 500).ms, MONO_NEVER.ms);
}
