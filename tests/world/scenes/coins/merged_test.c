// Merged mining: blocks of the auxiliary chain on their way to its daemons.
#include "tests/world/actors/scene.h"

static struct scene begin_merged(struct world *world)
{
    struct scene scene = scene_prepare_merged(world);
    scene_start(&scene);
    return scene;
}

static void assert_pays_only(const struct coin_daemon *daemon, int64_t height, const char *address)
{
    struct coin_block block = coin_daemon_block(daemon, height);
    assert_int_equal(block.payouts, 1);
    assert_int_equal(coin_daemon_paid(daemon, height, address), block.value_sats);
}

WORLD_TEST(share_becomes_a_block_of_each_chain_whose_target_it_meets)
{
    struct scene scene = begin_merged(world);
    rig_submit(scene.rig, SHARE_LINK);
    assert_int_equal(coin_daemon_height(scene.aux_daemon), 0);
    rig_submit(scene.rig, SHARE_AUX_BLOCK);
    assert_int_equal(coin_daemon_height(scene.daemon), HISTORY);
    assert_pays_only(scene.aux_daemon, 1, rig_aux_address(scene.rig));
    rig_submit(scene.rig, SHARE_BLOCK);
    assert_pays_only(scene.daemon, HISTORY + 1, rig_address(scene.rig));
    assert_pays_only(scene.aux_daemon, 2, rig_aux_address(scene.rig));
}

WORLD_TEST(auxiliary_block_of_a_solo_miner_pays_it_alone)
{
    struct scene scene = begin_merged(world);
    scene_share_payouts(&scene);
    struct rig *solo = rig_start_with(scene.node, "ben", RIG_ANY, "solo");
    struct rig *member = rig_start(scene.node, "cleo");
    rig_submit(solo, SHARE_AUX_BLOCK);
    assert_pays_only(scene.aux_daemon, 1, rig_aux_address(solo));
    rig_submit(member, SHARE_AUX_BLOCK);
    assert_pays_only(scene.aux_daemon, 2, rig_aux_address(scene.rig));
}

// The last template stays in use.
WORLD_TEST(auxiliary_block_waits_for_its_daemon)
{
    struct scene scene = begin_merged(world);
    coin_daemon_stop(scene.aux_daemon);
    world_advance(world, 2 * MINUTE);
    assert_int_equal(shoal_logged(scene.node, "coin daemon not usable"), 1);
    rig_submit(scene.rig, SHARE_AUX_BLOCK);

    coin_daemon_start(scene.aux_daemon);
    world_advance(world, 45 * SECOND);
    assert_pays_only(scene.aux_daemon, 1, rig_aux_address(scene.rig));
}

WORLD_TEST(other_node_brings_an_auxiliary_block_to_its_own_daemon)
{
    struct scene scene = begin_merged(world);
    struct coin_daemon *isolated = coin_daemon_new(world, "isolated", "devchain-aux");
    struct shoal *peer = scene_add_node(&scene, "peer");
    shoal_configure(peer, "aux-daemon = %s", coin_daemon_url(isolated));
    shoal_seed(peer, scene.node);
    shoal_start(peer);
    scene_await_work(peer);

    rig_submit(scene.rig, SHARE_AUX_BLOCK);
    world_advance(world, 5 * SECOND);
    assert_string_equal(coin_daemon_block(isolated, 1).id,
                        coin_daemon_block(scene.aux_daemon, 1).id);
}

WORLD_TEST(auxiliary_daemon_on_another_chain_is_named_as_such)
{
    struct scene scene = begin_merged(world);
    coin_daemon_break(scene.aux_daemon, FAULT_OTHER_CHAIN, NULL);
    world_advance(world, MINUTE);
    assert_contains(shoal_log(scene.node), "but the auxiliary chain of this pool is devchain-aux");
}
