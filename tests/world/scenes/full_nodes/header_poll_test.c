// The only node with miners learns from its idle peers that its daemon gets no blocks.
#include "tests/world/actors/inbox.h"
#include "tests/world/scenes/network/cluster.h"

#define BEHIND "peers have a longer chain than the coin daemon"

static void fall_behind(struct scene scene, const char *chain, unsigned blocks)
{
    struct world *world = scene.world;
    struct inbox *hook = inbox_new(world, "hook");
    struct coin_daemon *cut = coin_daemon_new(world, "cut", chain);
    coin_daemon_connect(cut, scene.daemon);
    coin_daemon_mine(scene.daemon, 1); // the ten minutes count from this block
    world_advance(world, SECOND);
    coin_daemon_isolate(cut, true);
    shoal_start(scene.node);
    scene_await_work(scene.node);
    struct shoal *home = scene_add_node(&scene, "home");
    shoal_configure(home, "daemon = %s\nnotify = http://hook/", coin_daemon_url(cut));
    shoal_seed(home, scene.node);
    shoal_start(home);
    scene_await_work(home);
    world_advance(world, MINUTE);
    coin_daemon_mine(scene.daemon, blocks);
    world_advance(world, 8 * MINUTE);
    assert_int_equal(integer_at(shoal_ask(home, "chain"), "headers"), HISTORY + 2);
    // The lead counts from its blocks, which are eight minutes older than the first poll.
    world_advance(world, 90 * SECOND);
    assert_int_equal(shoal_logged(home, BEHIND), 0);
    world_until(world, shoal_logged(home, BEHIND) == 1, 2 * MINUTE);
    world_until(world, inbox_count(hook, "\"daemon_behind\"") == 1, 2 * MINUTE);
    assert_int_equal(integer_at(shoal_ask(home, "chain"), "headers"), HISTORY + 2 + blocks);
}

WORLD_TEST(daemon_is_found_behind_without_shares_or_loans)
{
    fall_behind(scene_prepare(world), "devchain", 2);
}

WORLD_TEST(long_lead_of_litecoin_arrives_in_several_polls)
{
    fall_behind(scene_prepare_merged(world), "devchain-scrypt", 34);
}

// By a fast clock, each lead looks old at once.
WORLD_TEST(fast_clock_does_not_make_a_short_lead_count)
{
    struct scene scene = scene_prepare(world);
    struct coin_daemon *late = coin_daemon_new(world, "late", "devchain");
    coin_daemon_connect(late, scene.daemon);
    scene_start(&scene);
    scene_wake_pool(&scene);
    struct shoal *home = scene_add_node(&scene, "home");
    shoal_configure(home, "daemon = %s", coin_daemon_url(late));
    shoal_seed(home, scene.node);
    shoal_start(home);
    scene_await_work(home);
    host_set_clock(shoal_host(home), 15 * MINUTE);
    // The first lead follows a new tip, and the second one a long pause.
    for (int has_paused = 0; has_paused <= 1; has_paused++) {
        coin_daemon_mine(scene.daemon, 1);
        world_advance(world, has_paused ? 11 * MINUTE : SECOND);
        rig_submit(scene.rig, SHARE_PLAIN);
        coin_daemon_isolate(late, true);
        coin_daemon_mine(scene.daemon, 2);
        world_advance(world, 2 * SECOND);
        rig_submit(scene.rig, SHARE_LINK);
        world_advance(world, has_paused ? 50 * SECOND : 3 * MINUTE);
        assert_int_equal(integer_at(shoal_ask(home, "chain"), "headers"),
                         integer_at(shoal_ask(scene.node, "chain"), "headers"));
        coin_daemon_isolate(late, false);
    }
    assert_int_equal(shoal_logged(home, BEHIND), 0);
}
