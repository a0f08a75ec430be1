// A large block whose only way to the coin's network is the last of the finder's peers.
#include "tests/world/scenes/loans.h"

#define USELESS 4 // peers without a daemon; the first is silent, and the second is killed

static void join(const struct scene *scene, struct shoal *peer)
{
    size_t before = node_peers(scene->node);
    shoal_configure(peer, "peer-listen = \"\"");
    shoal_start(peer);
    world_until(scene->world, node_peers(scene->node) > before, MINUTE);
}

static void find_among_useless_peers(struct world *world, bool does_daemon_hang)
{
    struct scene scene = scene_begin(world), far = scene;
    struct shoal *useless[USELESS];
    far.daemon = coin_daemon_new(world, "far-daemon", "devchain");
    coin_daemon_connect(scene.daemon, far.daemon);
    for (size_t i = 0; i < USELESS; i++) {
        useless[i] = loans_add_newcomer(&scene, world_text(world, "home%zu", i), scene.node);
        join(&scene, useless[i]);
    }
    struct shoal *honest = scene_add_node(&far, "honest");
    shoal_seed(honest, scene.node);
    join(&scene, honest);
    coin_daemon_mine(scene.daemon, 1); // empties the mempool, whose chains are limited
    coin_daemon_fill(scene.daemon, 10, 54500);
    world_advance(world, 2 * MINUTE);
    assert_int_equal(node_peers(honest), 1);

    coin_daemon_isolate(scene.daemon, true);
    if (does_daemon_hang)
        coin_daemon_break(scene.daemon, FAULT_HANG, "submitblock");
    world_cut(world, shoal_host(useless[0]), NULL);
    int64_t height = coin_daemon_height(far.daemon);
    rig_submit(scene.rig, SHARE_BLOCK);
    shoal_kill(useless[1]);
    world_until(world, coin_daemon_height(far.daemon) > height, 3 * SECOND);
    assert_true(coin_daemon_tip(far.daemon).transactions > 10);
}

WORLD_TEST(block_of_a_finder_whose_daemon_hangs_reaches_the_only_other_daemon)
{
    find_among_useless_peers(world, true);
}

WORLD_TEST(block_that_an_isolated_daemon_has_accepted_reaches_the_only_other_daemon)
{
    find_among_useless_peers(world, false);
}
