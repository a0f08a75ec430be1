// A large block whose only way to the coin's network is the last of the finder's peers.
#include "tests/world/scenes/loans/loans.h"

#define USELESS 4 // peers without a daemon

struct finder {
    struct scene scene;
    struct shoal *useless[USELESS];
    struct coin_daemon *far_daemon;
    int64_t height; // before the block
};

static void join(const struct scene *scene, struct shoal *peer)
{
    size_t before = node_peers(scene->node);
    shoal_configure(peer, "peer-listen = \"\"");
    shoal_start(peer);
    world_until(scene->world, node_peers(scene->node) > before, MINUTE);
}

// The finder's daemon is cut off, and its first peer is silent.
static struct finder prepare(struct world *world)
{
    struct scene scene = scene_begin(world), far = scene;
    struct finder finder = {.scene = scene};
    struct shoal **useless = finder.useless;
    finder.far_daemon = far.daemon = coin_daemon_new(world, "far-daemon", "devchain");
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
    world_cut(world, shoal_host(useless[0]), nullptr);
    finder.height = coin_daemon_height(far.daemon);
    return finder;
}

static void await_block(const struct finder *finder, int64_t ms)
{
    world_until(finder->scene.world, coin_daemon_height(finder->far_daemon) > finder->height, ms);
}

static void find_among_useless_peers(struct world *world, bool does_daemon_hang)
{
    const struct finder finder = prepare(world);
    if (does_daemon_hang)
        coin_daemon_break(finder.scene.daemon, FAULT_HANG, "submitblock");
    rig_submit(finder.scene.rig, SHARE_BLOCK);
    shoal_kill(finder.useless[1]);
    await_block(&finder, 3 * SECOND);
    assert_true(coin_daemon_tip(finder.far_daemon).transactions > 10);
}

WORLD_TEST(block_of_a_finder_whose_daemon_hangs_reaches_the_only_other_daemon)
{
    find_among_useless_peers(world, true);
}

WORLD_TEST(block_that_an_isolated_daemon_has_accepted_reaches_the_only_other_daemon)
{
    find_among_useless_peers(world, false);
}

// Two silent peers look like a thin up-link, so the finder pauses.
WORLD_TEST(second_block_of_an_isolated_daemon_does_not_cancel_the_first)
{
    const struct finder finder = prepare(world);
    world_cut(world, shoal_host(finder.useless[1]), nullptr);
    rig_submit(finder.scene.rig, SHARE_BLOCK);
    world_advance(world, 8 * SECOND);
    assert_int_equal(coin_daemon_height(finder.far_daemon), finder.height);
    rig_submit(finder.scene.rig, SHARE_BLOCK);
    await_block(&finder, 3 * SECOND);
}
