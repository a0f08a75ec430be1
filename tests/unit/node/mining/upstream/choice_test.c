// Choice among several pools: fail-over, the slow way back, and pools that keep failing.
#include "node/mining/upstream/choice.h"
#include <stdio.h>
#include "tests/support/unit.h"

#define MINUTE_MS 60000

struct rig {
    struct pool_choice choice;
    struct now now;
};

static struct rig make_rig(size_t pools)
{
    struct rig rig = {.now = {.mono = {1000000}}};
    choice_init(&rig.choice, pools, rig.now);
    return rig;
}

static void fail_pool(struct rig *rig, size_t pool)
{
    choice_failed(&rig->choice, pool, rig->now.mono, rig->now);
}

// Lets the time pass from deadline to deadline. A better pool answers its tests if it is in `up`.
// Returns how often the current pool changed.
static unsigned pass(struct rig *rig, int64_t ms, uint32_t up)
{
    int64_t end_ms = rig->now.mono.ms + ms;
    unsigned changes = 0;
    while (choice_next_deadline(&rig->choice).ms <= end_ms) {
        struct mono_time deadline = choice_next_deadline(&rig->choice);
        if (deadline.ms > rig->now.mono.ms)
            rig->now.mono = deadline;
        changes += choice_tick(&rig->choice, rig->now);
        for (size_t pool; (pool = choice_probe(&rig->choice, rig->now)) != CHOICE_NONE;) {
            if ((up >> pool & 1) != 0)
                choice_worked(&rig->choice, pool, rig->now);
            else
                fail_pool(rig, pool);
        }
    }
    rig->now.mono.ms = end_ms;
    return changes;
}

static size_t pool_of(const struct rig *rig)
{
    return choice_pool_for(&rig->choice, 0, rig->now);
}

UNIT_TEST(third_pool_follows_two_that_fail)
{
    struct rig rig = make_rig(3);
    assert_int_equal(pool_of(&rig), 0);
    fail_pool(&rig, 0);
    assert_int_equal(pool_of(&rig), 1);
    fail_pool(&rig, 1);
    assert_int_equal(pool_of(&rig), 2);
    fail_pool(&rig, 2);
    assert_true(pool_of(&rig) == CHOICE_NONE);
    rig.now.mono = choice_retry_at(&rig.choice, 0);
    assert_int_equal(pool_of(&rig), 0);
}

UNIT_TEST(only_pool_is_tried_again_ever_more_slowly)
{
    struct rig rig = make_rig(1);
    int64_t waits[6];
    for (size_t i = 0; i < 6; i++) {
        fail_pool(&rig, 0);
        assert_true(pool_of(&rig) == CHOICE_NONE);
        waits[i] = choice_retry_at(&rig.choice, 0).ms - rig.now.mono.ms;
        rig.now.mono.ms += waits[i];
        assert_int_equal(pool_of(&rig), 0);
    }
    assert_int_equal(waits[0], CHOICE_RETRY_MS);
    assert_int_equal(waits[1], 2 * CHOICE_RETRY_MS);
    assert_int_equal(waits[5], CHOICE_RETRY_MAX_MS);
}

UNIT_TEST(better_pool_must_work_for_five_minutes)
{
    struct rig rig = make_rig(2);
    fail_pool(&rig, 0);
    choice_worked(&rig.choice, 1, rig.now);
    assert_int_equal(pass(&rig, 60 * MINUTE_MS, 0), 0);
    choice_worked(&rig.choice, 0, rig.now);
    assert_int_equal(pass(&rig, CHOICE_HEALTHY_MS - 1, 1), 0);
    assert_int_equal(pool_of(&rig), 1);
    assert_int_equal(pass(&rig, 1, 1), 1);
    assert_int_equal(pool_of(&rig), 0);
}

UNIT_TEST(one_failed_test_starts_the_five_minutes_again)
{
    struct rig rig = make_rig(2);
    fail_pool(&rig, 0);
    assert_int_equal(pass(&rig, 4 * MINUTE_MS, 1), 0);
    assert_int_equal(pass(&rig, CHOICE_PROBE_MS, 0), 0);
    assert_int_equal(pass(&rig, 4 * MINUTE_MS, 1), 0);
    assert_int_equal(pass(&rig, 2 * MINUTE_MS, 1), 1);
}

// A pool that works only until its miners are back.
UNIT_TEST(pool_that_keeps_failing_gets_the_miners_ever_less_often)
{
    struct rig rig = make_rig(2);
    unsigned returns = 0;
    fail_pool(&rig, 0);
    for (int64_t end_ms = rig.now.mono.ms + 24 * 60 * MINUTE_MS; rig.now.mono.ms < end_ms;) {
        returns += pass(&rig, MINUTE_MS, 1);
        if (pool_of(&rig) == 0)
            fail_pool(&rig, 0);
    }
    // After 5, 10, 20, 40, 80, 160 and 320 minutes, then every 320: not 288 times.
    assert_in_range(returns, 7, 9);
}

UNIT_TEST(return_that_lasts_is_forgiven)
{
    struct rig rig = make_rig(2);
    fail_pool(&rig, 0);
    for (size_t i = 0; i < 3; i++) {
        assert_int_equal(pass(&rig, 60 * MINUTE_MS, 1), 1);
        rig.choice.since = rig.now.mono; // it has just returned
        fail_pool(&rig, 0);
    }
    assert_int_equal(rig.choice.pools[0].relapses, 3);
    assert_int_equal(pass(&rig, 60 * MINUTE_MS, 1), 1);
    rig.now.mono.ms += CHOICE_LASTING_MS;
    fail_pool(&rig, 0);
    assert_int_equal(pass(&rig, 6 * MINUTE_MS, 1), 1);
}

UNIT_TEST(returns_are_a_minute_apart)
{
    struct rig rig = make_rig(3);
    fail_pool(&rig, 0);
    fail_pool(&rig, 1);
    // The second pool becomes healthy half a minute before the first one.
    assert_int_equal(pass(&rig, CHOICE_PROBE_MS, 2), 0);
    assert_int_equal(pass(&rig, CHOICE_HEALTHY_MS, 3), 1);
    assert_int_equal(pool_of(&rig), 1);
    assert_int_equal(pass(&rig, CHOICE_SWITCH_MS - 1, 3), 0);
    assert_int_equal(pass(&rig, CHOICE_PROBE_MS, 3), 1);
    assert_int_equal(pool_of(&rig), 0);
}

UNIT_TEST(pool_that_was_not_tested_is_unknown)
{
    struct rig rig = make_rig(2);
    fail_pool(&rig, 0);
    assert_int_equal(pass(&rig, 2 * MINUTE_MS, 1), 0);
    rig.now.mono.ms += 60 * MINUTE_MS;
    assert_false(choice_tick(&rig.choice, rig.now));
    assert_int_equal(pass(&rig, 4 * MINUTE_MS, 1), 0);
    assert_int_equal(pass(&rig, 2 * MINUTE_MS, 1), 1);
}

UNIT_TEST(refused_miner_gets_another_pool_and_the_others_stay)
{
    struct rig rig = make_rig(2);
    assert_int_equal(choice_pool_for(&rig.choice, 1, rig.now), 1);
    assert_int_equal(pool_of(&rig), 0);
    assert_true(choice_pool_for(&rig.choice, 3, rig.now) == CHOICE_NONE);
    assert_int_equal(choice_retry_at(&rig.choice, 3).ms, INT64_MAX);
}

UNIT_TEST(suspended_pool_is_not_tested_before_its_time)
{
    struct rig rig = make_rig(3);
    choice_suspend(&rig.choice, 0, rig.now);
    fail_pool(&rig, 1);
    assert_int_equal(pass(&rig, CHOICE_SUSPEND_MS + CHOICE_HEALTHY_MS - 1, 1), 0);
    assert_int_equal(pass(&rig, 1, 1), 1);
    assert_int_equal(pool_of(&rig), 0);
}

static void assert_suspended_for(struct rig *rig, int64_t ms)
{
    choice_suspend(&rig->choice, 0, rig->now);
    pass(rig, ms - 1, 1);
    assert_true(pool_of(rig) == CHOICE_NONE && choice_is_suspended(&rig->choice, 0, rig->now));
    pass(rig, 1, 1);
    assert_int_equal(pool_of(rig), 0);
    choice_worked(&rig->choice, 0, rig->now);
}

UNIT_TEST(suspension_doubles_until_the_pool_has_lasted_an_hour)
{
    struct rig rig = make_rig(1);
    for (int i = 0; i < 5; i++)
        assert_suspended_for(&rig, i < 4 ? CHOICE_SUSPEND_MS << i : CHOICE_SUSPEND_MAX_MS);
    pass(&rig, CHOICE_LASTING_MS, 1);
    assert_suspended_for(&rig, CHOICE_SUSPEND_MS);
}

UNIT_TEST(pool_that_can_be_tried_first_is_chosen_when_all_have_failed)
{
    struct rig rig = make_rig(2);
    choice_suspend(&rig.choice, 0, rig.now);
    fail_pool(&rig, 1);
    assert_int_equal(rig.choice.current, 1);
}

UNIT_TEST(wait_for_a_pool_that_keeps_failing_has_a_limit)
{
    struct rig rig = make_rig(2);
    for (unsigned i = 0; i < CHOICE_DOUBLINGS + 3; i++) {
        int64_t waited_ms = 0;
        fail_pool(&rig, 0);
        for (; rig.choice.current != 0; waited_ms += MINUTE_MS)
            pass(&rig, MINUTE_MS, 1);
        assert_true(waited_ms <= (CHOICE_HEALTHY_MS << CHOICE_DOUBLINGS) + 2 * MINUTE_MS);
    }
}
