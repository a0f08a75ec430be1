// When miners leave for a fall-back pool, and when they return.
#include "node/mining/upstream/fallback.h"
#include "tests/support/unit.h"

#define AFTER 20000
#define BACK  300000

struct scene {
    struct fallback fallback;
    struct mono_time now;
    bool is_served_there;
};

static struct scene begin(void)
{
    struct scene scene = {.now = {5000000}, .is_served_there = true};
    fallback_init(&scene.fallback, scene.now);
    scene.fallback.after_ms = AFTER;
    scene.fallback.back_ms = BACK;
    return scene;
}

static void work(struct scene *scene, bool has_work)
{
    fallback_set_work(&scene->fallback, has_work, scene->now);
    fallback_decide(&scene->fallback, scene->is_served_there, scene->now);
}

static bool is_away_after(struct scene *scene, int64_t ms)
{
    scene->now.ms += ms;
    fallback_decide(&scene->fallback, scene->is_served_there, scene->now);
    return scene->fallback.is_away;
}

UNIT_TEST(miners_leave_and_return_after_their_times)
{
    struct scene scene = begin();
    assert_false(is_away_after(&scene, AFTER - 1)); // as in the first sync
    assert_true(is_away_after(&scene, 1));
    assert_int_equal(fallback_deadline(&scene.fallback).ms, MONO_NEVER.ms);
    work(&scene, true);
    assert_int_equal(fallback_deadline(&scene.fallback).ms, scene.now.ms + BACK);
    assert_true(is_away_after(&scene, BACK - 1));
    assert_false(is_away_after(&scene, 1));
    assert_int_equal(fallback_deadline(&scene.fallback).ms, MONO_NEVER.ms);
}

UNIT_TEST(long_absence_that_is_foreseen_begins_at_once)
{
    struct scene scene = begin();
    assert_false(is_away_after(&scene, 1000));
    fallback_expect_none(&scene.fallback, scene.now);
    assert_true(is_away_after(&scene, 0));
    work(&scene, true);
    assert_true(is_away_after(&scene, BACK - 1)); // the way back takes its time
    assert_false(is_away_after(&scene, 1));
    fallback_expect_none(&scene.fallback, scene.now); // there is work meanwhile
    assert_false(is_away_after(&scene, AFTER));
}

UNIT_TEST(short_interruptions_change_nothing)
{
    struct scene scene = begin();
    work(&scene, true);
    for (int i = 0; i < 10; i++) {
        work(&scene, false);
        assert_false(is_away_after(&scene, AFTER - 1));
        work(&scene, true);
        assert_false(is_away_after(&scene, 1000));
    }
    work(&scene, false);
    assert_true(is_away_after(&scene, AFTER));
    for (int i = 0; i < 10; i++) {
        work(&scene, true);
        assert_true(is_away_after(&scene, BACK - 1));
        work(&scene, false);
    }
}

// A daemon that fails every few minutes must not move the miners each time.
UNIT_TEST(each_relapse_doubles_the_wait)
{
    struct scene scene = begin();
    int64_t wait = BACK;
    work(&scene, true);
    work(&scene, false);
    for (int i = 0; i < 6; i++) {
        assert_true(is_away_after(&scene, AFTER));
        work(&scene, true);
        assert_true(is_away_after(&scene, wait - 1));
        assert_false(is_away_after(&scene, 1));
        work(&scene, false);
        wait *= i < 4 ? 2 : 1; // up to sixteen times the first
    }
    work(&scene, true);
    is_away_after(&scene, 3600000);
    work(&scene, false);
    assert_true(is_away_after(&scene, AFTER));
    work(&scene, true);
    assert_false(is_away_after(&scene, BACK));
}

static void assert_shortest_stay(struct scene *scene)
{
    work(scene, false);
    assert_true(is_away_after(scene, AFTER));
    work(scene, true);
    assert_false(is_away_after(scene, BACK));
}

UNIT_TEST(start_drain_and_outage_without_miners_cause_no_relapse)
{
    struct scene scene = begin();
    assert_shortest_stay(&scene); // the start
    assert_shortest_stay(&scene);
    fallback_call_back(&scene.fallback);
    scene.is_served_there = false;
    assert_shortest_stay(&scene);
    scene.is_served_there = true;
    assert_shortest_stay(&scene);
}

UNIT_TEST(miners_return_at_once_if_the_other_pool_fails)
{
    struct scene scene = begin();
    assert_true(is_away_after(&scene, AFTER));
    scene.is_served_there = false;
    assert_true(is_away_after(&scene, 1000));
    work(&scene, true);
    assert_false(scene.fallback.is_away);
}

UNIT_TEST(miners_move_in_groups)
{
    assert_true(fallback_batch(1) >= 1);
    assert_true(fallback_batch(5000) < 1000 && fallback_batch(5000) * 16 >= 5000);
}
