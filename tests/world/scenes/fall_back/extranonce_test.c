// Miners that need a certain extranonce, behind fall-back pools that leave more or less of it.
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/scene.h"

static struct foreign_pool *pool_leaving(struct world *world, const char *name, size_t bytes)
{
    struct foreign_pool *pool = foreign_pool_new(world, name);
    foreign_pool_settings(pool)->extranonce2_size = bytes;
    return pool;
}

static void start_without_work(const struct scene *scene)
{
    coin_daemon_stop(scene->daemon);
    shoal_start(scene->node);
    world_advance(scene->world, 30 * SECOND);
}

static struct rig *channel_asking(const struct scene *scene, const char *name, uint16_t bytes)
{
    return rig_new(
        scene->node,
        &(struct rig_options){.name = name, .protocol = RIG_V2_EXTENDED, .extranonce_min = bytes});
}

static void assert_mines_for(struct world *world, struct rig *rig, struct foreign_pool *pool)
{
    size_t before = foreign_pool_counts(pool).accepted;
    world_until(world, rig_works_on(rig, foreign_pool_tip(pool)), MINUTE);
    rig_submit(rig, SHARE_FOREIGN);
    assert_int_equal(foreign_pool_counts(pool).accepted, before + 1);
}

// Channels that roll all eight bytes would repeat the hashes of each other on one connection.
WORLD_TEST(channels_with_six_or_eight_bytes_leave_and_return_on_their_connections)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *pool = pool_leaving(world, "other", 8);
    shoal_configure(scene.node, "upstream-url = %s", foreign_pool_url(pool));
    scene_start(&scene);
    rig_disconnect(scene.rig);
    struct rig *rigs[4];
    for (size_t i = 0; i < 4; i++) {
        rigs[i] = channel_asking(&scene, "ana.rig", i < 2 ? 6 : 8);
        assert_true(rig_connect(rigs[i]));
    }

    coin_daemon_stop(scene.daemon);
    for (size_t i = 0; i < 4; i++)
        assert_mines_for(world, rigs[i], pool);
    assert_int_equal(foreign_pool_counts(pool).connections, 3);

    coin_daemon_start(scene.daemon);
    world_until(world, foreign_pool_counts(pool).open == 0, 6 * MINUTE);
    for (size_t i = 0; i < 4; i++)
        rig_submit(rigs[i], SHARE_LINK);
    assert_int_equal(integer_at(shoal_ask(scene.node, "status"), "tip.height"), 4);
}

WORLD_TEST(channel_that_cannot_fit_is_refused_without_new_connections_to_the_pool)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *pool = pool_leaving(world, "other", 4);
    shoal_configure(scene.node, "upstream-url = %s", foreign_pool_url(pool));
    start_without_work(&scene);
    for (int i = 0; i < 10; i++) {
        struct rig *rig = channel_asking(&scene, world_text(world, "ana.rig%d", i), 6);
        assert_false(rig_connect(rig));
        assert_contains(rig_error(rig), "min-extranonce-size-too-large");
        world_advance(world, 10 * SECOND);
    }
    assert_int_equal(foreign_pool_counts(pool).connections, 1);
    assert_contains(text_at(shoal_ask(scene.node, "miners"), "refused.0.reason"),
                    "leaves 4 bytes of extranonce2, but a miner needs 6");

    struct rig *fitting = channel_asking(&scene, "ana.small", 4);
    assert_true(rig_connect(fitting));
    assert_mines_for(world, fitting, pool);
}

WORLD_TEST(channel_that_cannot_fit_the_preferred_pool_works_for_the_next)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *narrow = pool_leaving(world, "narrow", 4);
    struct foreign_pool *wide = pool_leaving(world, "wide", 8);
    shoal_configure(scene.node, "upstream-url = %s\nupstream-url = %s", foreign_pool_url(narrow),
                    foreign_pool_url(wide));
    start_without_work(&scene);
    struct rig *large = channel_asking(&scene, "ana.rig", 6);
    struct rig *small = channel_asking(&scene, "ana.rig", 2);
    assert_true(rig_connect(large) && rig_connect(small));
    world_advance(world, 10 * MINUTE);
    assert_mines_for(world, large, wide);
    assert_mines_for(world, small, narrow);
    assert_int_equal(foreign_pool_counts(narrow).connections, 2);
    assert_int_equal(foreign_pool_counts(wide).connections, 1);
}

WORLD_TEST_V1(nerdminer_gets_two_bytes_behind_a_pool_with_four_bytes, "a NerdMiner has no V2")
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *pool = pool_leaving(world, "other", 4);
    shoal_configure(scene.node, "upstream-url = %s", foreign_pool_url(pool));
    start_without_work(&scene);
    struct rig *rig = rig_new(
        scene.node, &(struct rig_options){.name = "ana.rig", .agent = "NerdMinerV2/V1.7.0"});
    assert_true(rig_connect(rig));
    assert_mines_for(world, rig, pool);
    assert_int_equal(rig_find(rig, SHARE_FOREIGN).task.extranonce2_size, 2);
    assert_int_equal(foreign_pool_counts(pool).connections, 1);
}
