// Daemons that deploy or enforce BIP 54, the consensus cleanup.
#include "tests/world/actors/scene.h"

#define PERIOD     2016
#define SIGNAL_BIT (1u << 3)

static struct scene prepare(struct world *world, enum bip54_state state)
{
    struct scene scene = {.world = world, .daemon = coin_daemon_new_bip54(world, "daemon", state)};
    scene.pool = coin_daemon_pool(scene.daemon);
    scene.node = scene_add_node(&scene, "node");
    return scene;
}

// Blocks of these daemons are easier than the miner's shares.
static void submit_block(struct rig *rig)
{
    struct rig_share share = rig_find_difficulty(rig, rig_difficulty(rig));
    assert_string_equal(rig_send(rig, &share), "accepted");
}

WORLD_TEST(blocks_signal_during_the_deployment)
{
    struct scene scene = prepare(world, BIP54_STARTED);
    scene_start(&scene);
    coin_daemon_break(scene.daemon, FAULT_SLOW, "getblocktemplate");
    for (int height = HISTORY + 1; height <= HISTORY + 2; height++) { // the second is provisional
        submit_block(scene.rig);
        assert_true((coin_daemon_block(scene.daemon, height).version & SIGNAL_BIT) != 0);
    }
}

WORLD_TEST(blocks_of_the_pool_and_of_solo_miners_follow_the_active_rule)
{
    struct scene scene = prepare(world, BIP54_ACTIVE);
    scene_start(&scene);
    submit_block(scene.rig);
    submit_block(rig_start_with(scene.node, "ben", RIG_ANY, "solo"));
    assert_int_equal(coin_daemon_height(scene.daemon), HISTORY + 2);
}

// Mines until two blocks of the third period remain. Its first block is an hour ahead.
static uint32_t mine_period_that_begins_late(const struct scene *scene)
{
    struct host *host = world_host(scene->world, "daemon");
    coin_daemon_mine(scene->daemon, 2 * PERIOD - 1 - HISTORY);
    host_set_clock(host, HOUR);
    coin_daemon_mine(scene->daemon, 1);
    host_set_clock(host, 0);
    coin_daemon_mine(scene->daemon, PERIOD - 3);
    world_advance(scene->world, 15 * MINUTE); // until the clock has passed the median time
    return coin_daemon_block(scene->daemon, 2 * PERIOD).time;
}

WORLD_TEST(empty_block_that_ends_a_period_is_not_older_than_its_first_block)
{
    struct scene scene = prepare(world, BIP54_ACTIVE);
    uint32_t first_time = mine_period_that_begins_late(&scene);
    scene_start(&scene);
    coin_daemon_break(scene.daemon, FAULT_SLOW, "getblocktemplate");
    coin_daemon_mine(scene.daemon, 1);
    world_advance(world, SECOND / 10);

    submit_block(scene.rig);
    assert_int_equal(coin_daemon_height(scene.daemon), 3 * PERIOD - 1);
    assert_int_equal(coin_daemon_tip(scene.daemon).time, first_time);
}

WORLD_TEST(template_of_an_older_daemon_is_used_with_the_later_time)
{
    struct scene scene = prepare(world, BIP54_OFF);
    uint32_t first_time = mine_period_that_begins_late(&scene);
    coin_daemon_mine(scene.daemon, 1);
    scene_start(&scene);

    submit_block(scene.rig);
    assert_int_equal(coin_daemon_block(scene.daemon, 3 * PERIOD - 1).time, first_time);
}
