// The world itself: what other scenes rely on.
#include "tests/world/actors/scene.h"

static int64_t height_of(struct shoal *node)
{
    return integer_at(shoal_ask(node, "status"), "tip.height");
}

// The test world_repeats runs it twice and compares the logs.
WORLD_TEST(two_nodes_mine_and_one_is_upgraded)
{
    struct scene scene = scene_prepare(world);
    struct shoal *other = scene_add_node(&scene, "other");
    shoal_configure(scene.node, "log-level = debug");
    shoal_configure(other, "log-level = debug");
    scene_start(&scene);
    shoal_seed(other, scene.node);
    shoal_start(other);
    rig_submit(scene.rig, SHARE_LINK);
    assert_true(shoal_upgrade(scene.node));
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, 10 * MINUTE);
    assert_int_equal(height_of(other), 2);
}

WORLD_TEST(a_host_has_clocks_of_its_own)
{
    struct scene scene = scene_begin(world);
    int64_t now_s = integer_at(shoal_ask(scene.node, "status"), "now");
    host_set_clock(shoal_host(scene.node), -HOUR);
    host_skip_time(shoal_host(scene.node), 5 * MINUTE);
    world_advance(world, MINUTE);
    struct json_value status = shoal_ask(scene.node, "status");
    assert_int_equal(integer_at(status, "now"), now_s - 3600 + 60);
    assert_int_equal(integer_at(status, "uptime_s"), 360);
}

WORLD_TEST(a_daemon_with_a_delay_gets_each_block_that_much_later)
{
    struct coin_daemon *network = coin_daemon_new(world, "network", "devchain");
    struct coin_daemon *late = coin_daemon_new(world, "late", "devchain");
    coin_daemon_connect(late, network);
    coin_daemon_set_delay(late, 150 * SECOND);
    for (int blocks = 1; blocks <= 5; blocks++) {
        coin_daemon_mine(network, 1);
        world_advance(world, MINUTE);
        assert_int_equal(coin_daemon_height(late), HISTORY + (blocks > 2 ? blocks - 2 : 0));
    }
    coin_daemon_set_delay(late, 0);
    assert_int_equal(coin_daemon_height(late), HISTORY + 5);
}

WORLD_TEST(a_killed_node_loses_what_its_disk_did_not_take)
{
    struct scene scene = scene_begin(world);
    rig_submit(scene.rig, SHARE_LINK);
    shoal_hold_disk(scene.node, true);
    rig_submit(scene.rig, SHARE_LINK);
    assert_int_equal(height_of(scene.node), 2);
    shoal_kill(scene.node);
    shoal_start(scene.node);
    assert_int_equal(height_of(scene.node), 1);
}

WORLD_TEST(a_daemon_follows_its_peer_unless_it_is_isolated_or_rejects_a_block)
{
    struct coin_daemon *daemon = coin_daemon_new(world, "daemon", "devchain");
    struct coin_daemon *peer = coin_daemon_new(world, "peer", "devchain");
    coin_daemon_connect(daemon, peer);
    coin_daemon_isolate(daemon, true);
    coin_daemon_mine(peer, 2);
    assert_int_equal(coin_daemon_height(daemon), HISTORY);
    coin_daemon_isolate(daemon, false);
    assert_int_equal(coin_daemon_height(daemon), HISTORY + 2);
    coin_daemon_reject_next_block(daemon);
    coin_daemon_mine(peer, 3);
    assert_int_equal(coin_daemon_height(daemon), HISTORY + 2);
    coin_daemon_mine(daemon, 1);
    assert_int_equal(coin_daemon_height(daemon), HISTORY + 3);
}

WORLD_TEST(a_full_disk_takes_the_waiting_records_once_it_has_room)
{
    struct scene scene = scene_begin(world);
    shoal_fill_disk(scene.node, true);
    rig_submit(scene.rig, SHARE_LINK);
    assert_string_equal(text_at(shoal_ask(scene.node, "status"), "store.health"), "disk_full");
    shoal_fill_disk(scene.node, false);
    world_advance(world, 2 * SECOND);
    shoal_fill_disk(scene.node, true);
    rig_submit(scene.rig, SHARE_LINK);
    shoal_kill(scene.node);
    shoal_start(scene.node);
    assert_int_equal(height_of(scene.node), 1);
}
