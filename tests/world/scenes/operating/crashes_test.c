// Nodes and daemons are killed while blocks are found, and clocks jump. No block and no credited
// share is lost.
#include "tests/world/client.h"
#include "tests/world/scenes/network/cluster.h"

static size_t blocks_at(struct shoal *node, const char *place)
{
    size_t count = 0;
    for (struct json_value block = json_first(value_at(shoal_ask(node, "blocks"), "blocks"));
         json_exists(block); block = json_next(block))
        count += json_text_equals(value_at(block, "place"), place) ? 1 : 0;
    return count;
}

WORLD_TEST(daemon_that_has_lost_its_blocks_gets_them_again)
{
    struct scene scene = scene_begin(world);
    rig_submit(scene.rig, SHARE_BLOCK);
    rig_submit(scene.rig, SHARE_BLOCK);
    world_until(world, blocks_at(scene.node, "in_chain") == 2, MINUTE);
    const char *tip = coin_daemon_tip(scene.daemon).id;
    coin_daemon_stop(scene.daemon);
    struct coin_daemon *empty = coin_daemon_new(world, "daemon", "devchain");
    world_until(world, coin_daemon_height(empty) == HISTORY + 2, MINUTE);
    assert_string_equal(coin_daemon_tip(empty).id, tip);
    assert_contains(shoal_log(scene.node), "submitting a found block again");
    assert_contains(shoal_log(scene.node), "not on the full node's chain");
    world_until(world, blocks_at(scene.node, "in_chain") == 2, MINUTE);
}

WORLD_TEST(node_that_is_killed_again_and_again_keeps_all_answered_shares_and_blocks)
{
    const char *ids[8][3];
    struct cluster cluster = cluster_begin(world, 1);
    scene_wake_pool(&cluster.scene);
    struct shoal *node = cluster.nodes[0];
    for (size_t i = 0; i < 8; i++) {
        ids[i][0] = rig_submit(cluster.rigs[0], SHARE_GRAIN);
        ids[i][1] = rig_submit(cluster.rigs[0], SHARE_BLOCK);
        ids[i][2] = rig_submit(cluster.rigs[0], SHARE_GRAIN);
        world_advance(world, (int64_t)env_random_below(world_env(world), 40) * SECOND);
        shoal_kill(node);
        cluster_revive(&cluster, 0);
    }
    for (size_t i = 0; i < 24; i++)
        assert_true(node_holds(node, ids[i / 3][i % 3]));
    assert_int_equal(coin_daemon_height(cluster.scene.daemon), HISTORY + 8);
    world_until(world, blocks_at(node, "in_chain") == 8, MINUTE);
}

static double work_in_statement(const struct scene *scene)
{
    return number_at(client_read(client_with_role(scene->node, "viewer"), "addresses/%s/statement",
                                 rig_address(scene->rig)),
                     "workers.0.shares");
}

WORLD_TEST(killed_node_keeps_the_work_of_statements_up_to_its_last_credited_share)
{
    struct scene scene = scene_begin(world);
    scene_wake_pool(&scene);
    rig_submit(scene.rig, SHARE_PLAIN);
    rig_submit(scene.rig, SHARE_GRAIN);
    rig_submit(scene.rig, SHARE_PLAIN);
    rig_submit(scene.rig, SHARE_GRAIN);
    double work = work_in_statement(&scene);
    shoal_kill(scene.node);
    shoal_start(scene.node);
    assert_true(work > 0 && work_in_statement(&scene) > 0.99 * work);
}

WORLD_TEST(blocks_that_a_restarted_daemon_has_replaced_are_orphaned)
{
    struct scene scene = scene_begin(world);
    for (int i = 0; i < 4; i++)
        rig_submit(scene.rig, SHARE_BLOCK);
    coin_daemon_stop(scene.daemon);
    world_advance(world, 3 * SECOND);
    coin_daemon_reorganise(scene.daemon, 3);
    coin_daemon_start(scene.daemon);
    world_until(world, blocks_at(scene.node, "orphaned") == 3, MINUTE);
    world_until(world, rig_works_on(scene.rig, coin_daemon_tip(scene.daemon).id), MINUTE);
    rig_submit(scene.rig, SHARE_BLOCK);
    assert_int_equal(coin_daemon_height(scene.daemon), HISTORY + 6);
}

WORLD_TEST(mining_continues_when_the_clock_jumps_an_hour_forward_and_back)
{
    const char *grains[3];
    struct scene scene = scene_begin(world);
    scene_wake_pool(&scene);
    for (int64_t i = 0; i < 3; i++) {
        host_set_clock(shoal_host(scene.node), i % 2 * HOUR);
        world_advance(world, MINUTE);
        grains[i] = rig_submit(scene.rig, SHARE_GRAIN);
        rig_submit(scene.rig, SHARE_BLOCK);
        assert_int_equal(coin_daemon_height(scene.daemon), HISTORY + i + 1);
    }
    for (size_t i = 0; i < 3; i++)
        assert_true(node_holds(scene.node, grains[i]));
}
