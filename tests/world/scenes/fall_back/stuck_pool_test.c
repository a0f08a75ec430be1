// A fall-back pool sends fresh jobs, which all build on one block.
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/scene.h"
#include "tests/world/command.h"

static struct foreign_pool *begin(struct scene *scene, bool has_own_coin)
{
    struct foreign_pool *pool = foreign_pool_new(scene->world, "old");
    if (has_own_coin)
        foreign_pool_set_tip(pool, coin_daemon_tip(scene->daemon).id);
    shoal_configure(scene->node, "upstream-url = old:3333\nupstream-share = 100");
    scene_start(scene);
    world_advance(scene->world, MINUTE);
    return pool;
}

static bool is_there(const struct scene *scene)
{
    return rig_job(scene->rig)->bits == FOREIGN_POOL_BITS;
}

static void assert_stays(const struct scene *scene, bool there, int64_t ms)
{
    for (; ms > 0; ms -= SECOND) {
        assert_int_equal(is_there(scene), there);
        world_advance(scene->world, SECOND);
    }
}

WORLD_TEST(miner_leaves_a_pool_that_misses_two_blocks_until_it_has_caught_up)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *pool = begin(&scene, true);
    coin_daemon_mine(scene.daemon, 1);
    assert_stays(&scene, true, 10 * MINUTE);
    coin_daemon_mine(scene.daemon, 1);
    world_until(world, !is_there(&scene), 4 * MINUTE);
    assert_stays(&scene, false, 15 * MINUTE);
    assert_string_equal(text_at(shoal_ask(scene.node, "status"), "alerts.0.code"), "split");
    assert_contains(shoal_try(scene.node, "status").out, "stuck");
    foreign_pool_set_tip(pool, coin_daemon_tip(scene.daemon).id);
    world_until(world, is_there(&scene), 5 * MINUTE);
}

WORLD_TEST(stuck_pool_stays_failed_when_the_own_full_node_stops)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *stuck = foreign_pool_new(world, "stuck");
    struct foreign_pool *healthy = foreign_pool_new(world, "healthy");
    foreign_pool_set_tip(stuck, coin_daemon_tip(scene.daemon).id);
    shoal_configure(scene.node, "upstream-url = stuck:3333\nupstream-url = healthy:3333\n"
                                "upstream-share = 100");
    scene_start(&scene);
    world_until(world, is_there(&scene), MINUTE);
    assert_true(rig_works_on(scene.rig, foreign_pool_tip(stuck)));
    coin_daemon_mine(scene.daemon, 2);
    world_until(world, rig_works_on(scene.rig, foreign_pool_tip(healthy)), 4 * MINUTE);
    coin_daemon_stop(scene.daemon);
    for (int i = 0; i < 15; i++) {
        world_advance(world, MINUTE);
        assert_true(rig_works_on(scene.rig, foreign_pool_tip(healthy)));
    }
}

WORLD_TEST(miner_stays_through_races_of_blocks)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *pool = begin(&scene, true);
    for (int i = 0; i < 5; i++) {
        coin_daemon_mine(scene.daemon, 3);
        assert_stays(&scene, true, 90 * SECOND);
        foreign_pool_set_tip(pool, coin_daemon_tip(scene.daemon).id);
    }
}

WORLD_TEST(miner_stays_at_a_pool_of_another_coin)
{
    struct scene scene = scene_prepare(world);
    begin(&scene, false);
    coin_daemon_mine(scene.daemon, 9);
    assert_stays(&scene, true, 10 * MINUTE);
}

WORLD_TEST(miner_stays_if_the_own_full_node_takes_another_branch_or_fails)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *pool = begin(&scene, true);
    coin_daemon_reorganise(scene.daemon, 1);
    coin_daemon_mine(scene.daemon, 3);
    assert_stays(&scene, true, 10 * MINUTE);
    foreign_pool_set_tip(pool, coin_daemon_tip(scene.daemon).id);
    coin_daemon_set_bits(scene.daemon, 0x1f07ffffu);
    coin_daemon_mine(scene.daemon, 3);
    assert_stays(&scene, true, 10 * MINUTE);
}
