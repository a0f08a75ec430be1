// Jobs of Stratum V2 never begin before the time of their SetNewPrevHash. The miner ends its
// connection at such a job, because the reference implementation would discard its shares.
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/scene.h"

#define RIGS 2

static void start_rigs(const struct scene *scene, const char *password, struct rig *rigs[RIGS])
{
    rigs[0] = rig_start_with(scene->node, "ben.standard", RIG_V2_STANDARD, password);
    rigs[1] = rig_start_with(scene->node, "ben.extended", RIG_V2_EXTENDED, password);
}

// The work after a link has the time of its template.
static void assert_mine_after_a_link(const struct scene *scene, struct rig *rigs[RIGS])
{
    rig_submit(scene->rig, SHARE_LINK);
    for (size_t i = 0; i < RIGS; i++) {
        assert_string_equal(rig_error(rigs[i]), "");
        rig_submit(rigs[i], SHARE_PLAIN);
    }
}

WORLD_TEST(channels_that_open_after_the_template_mine_through_solo_slices)
{
    struct scene scene = scene_begin(world);
    struct rig *rigs[RIGS];
    world_advance(world, 4 * SECOND);
    start_rigs(&scene, "solo=50", rigs);
    for (size_t i = 0; i < 8; i++) {
        assert_mine_after_a_link(&scene, rigs);
        world_advance(world, 17 * SECOND);
    }
}

WORLD_TEST(channels_mine_on_when_the_clock_of_the_daemon_is_behind)
{
    struct scene scene = scene_prepare(world);
    struct rig *rigs[RIGS];
    world_advance(world, MINUTE);
    host_set_clock(world_host(world, "daemon"), -20 * SECOND);
    scene_start(&scene);
    start_rigs(&scene, nullptr, rigs);
    world_advance(world, 5 * SECOND);
    rig_submit(rigs[1], SHARE_BLOCK); // an empty job follows, then the full one
    world_advance(world, SECOND);
    assert_mine_after_a_link(&scene, rigs);
    rig_submit(rigs[0], SHARE_BLOCK);
    assert_int_equal(coin_daemon_height(scene.daemon), HISTORY + 2);
}

WORLD_TEST(channels_mine_on_after_their_return_from_a_fall_back_pool)
{
    struct scene scene = scene_prepare(world);
    struct rig *rigs[RIGS];
    struct foreign_pool *other = foreign_pool_new(world, "other");
    shoal_configure(scene.node, "upstream-url = %s\nupstream-back = 10", foreign_pool_url(other));
    scene_start(&scene);
    start_rigs(&scene, nullptr, rigs);
    coin_daemon_stop(scene.daemon);
    world_until(world, rig_works_on(rigs[1], foreign_pool_tip(other)), MINUTE);
    coin_daemon_start(scene.daemon);
    world_until(world, rig_works_on(rigs[1], coin_daemon_tip(scene.daemon).id), 2 * MINUTE);
    world_advance(world, SECOND);
    assert_mine_after_a_link(&scene, rigs);
}

WORLD_TEST(channels_mine_on_after_a_live_upgrade)
{
    struct scene scene = scene_begin(world);
    struct rig *rigs[RIGS];
    start_rigs(&scene, nullptr, rigs);
    assert_true(shoal_upgrade(scene.node));
    world_advance(world, 8 * SECOND);
    assert_mine_after_a_link(&scene, rigs);
}

WORLD_TEST(channel_returns_to_the_time_of_the_daemon_after_an_empty_job_of_a_fast_clock)
{
    struct scene scene = scene_begin(world);
    struct rig *rigs[RIGS];
    start_rigs(&scene, nullptr, rigs);
    host_set_clock(shoal_host(scene.node), 5 * MINUTE);
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, 40 * SECOND);
    for (size_t i = 0; i < RIGS; i++) {
        assert_true(rig_job(rigs[i])->time < world_start(world) + 120);
        rig_submit(rigs[i], SHARE_PLAIN);
    }
}
