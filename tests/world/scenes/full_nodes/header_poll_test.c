// The only node with miners learns from its idle peers that its daemon gets no blocks.
#include "tests/world/actors/inbox.h"
#include "tests/world/scenes/network/cluster.h"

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
    world_until(world, inbox_count(hook, "\"daemon_behind\"") == 1, 14 * MINUTE);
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
