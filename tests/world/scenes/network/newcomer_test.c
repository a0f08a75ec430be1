// A newcomer has only its pool and a bootstrap host of the DHT. It obtains its identity, its peers,
// the coin's headers and its work by itself.
//
// Most tests give a node more than a newcomer has. This list has each shortcut, the levels of tests
// that take it, and the tests that do without it. Those in slow/ are scripts of tests/e2e.
//
// - a seed with address and key (all levels):
//     world_newcomer, `sim --scenario strangers`, slow/strangers
// - `first-node`, which mines without a sync (all levels):
//     world_newcomer, world_built_in, slow/first_hour
// - a daemon that supplies the headers (all levels):
//     world_newcomer, `sim --scenario strangers`, slow/club
// - a daemon that is synced (all levels):
//     world_newcomer, world_first_sync, slow/first_hour
// - one daemon for all nodes (world, e2e):
//     world_search
// - the daemon's URL, with no login or a given one (world, e2e):
//     world_local_daemon, one_word
// - a chain of a few blocks (e2e):
//     slow/homes, slow/first_hour, slow/club
// - the rules and easy targets of a test chain (world, e2e):
//     world_mainnet, world_mainnet_changes
// - shares and blocks without true proof of work (world_mainnet, world_mainnet_changes):
//     the other scenes, slow/club
// - block 0 as the anchor (world, e2e):
//     world_mainnet, world_newcomer, the simulator
// - headers without a retarget; on Bitcoin's and Bitcoin Cash's main chains, none (world, e2e):
//     world_mainnet_changes, `sim --scenario strangers`, tests/chain_data
// - old headers without true proof of work (world, simulator):
//     slow/club, tests/chain_data
// - a ready identity, or the easy puzzle of a test chain (all levels):
//     world_settings solves the real puzzle, beginning near a known solution; world_newcomer joins
//     after a slow one
// - SHA-256 in place of scrypt (world scenes):
//     the scripts litecoin and merged, tests/vectors, tests/chain_data
// - the pool file and the secret (all levels):
//     world_invitation, first_start
// - the keys of lenders (world, e2e):
//     world_newcomer, world_borrowing_strangers, world_invitation
// - its own public address (simulator):
//     `sim --scenario nat`, `sim --scenario strangers`
// - an open port, with `upnp = 0` (all levels):
//     world_routers, world_reach, world_healing, slow/homes
// - addresses that never change (all levels):
//     world_healing, world_search, slow/homes
// - `rendezvous-node` instead of the bootstrap hosts (world, e2e):
//     world_rendezvous, whose own hosts have these names
// - a mainline DHT without dead nodes or liars (world, e2e):
//     `sim --scenario strangers`
// - a test chain's peers at private addresses, without limits for each network (world, e2e):
//     `sim --scenario strangers`, `sim --scenario eclipse`
// - lines without loss or a limit of speed (world, e2e):
//     the simulator
// - `stratum-difficulty-min` (world, e2e):
//     world_firmware, world_newcomer
// - a correct clock (world, e2e):
//     world_joining, world_wrong_clock, world_search
// - an account and a configuration file (world, e2e):
//     first_start, slow/club
// - shares without the network, in `full_net_skip` (simulator):
//     the newcomers of `sim --scenario search`
#include <string.h>
#include "sharechain/pool/built_in.h"
#include "tests/world/actors/mainline_dht.h"
#include "tests/world/scenes/loans/loans.h"

#define ANCHOR_HEIGHT 2016
#define JOINED_MS     (5 * MINUTE)
#define RENDEZVOUS    "rendezvous = 1\nrendezvous-node = " MAINLINE_DHT_NODE

// Starts the scene's node as the pool's only member, and returns a newcomer behind a router.
static struct shoal *prepare(struct scene *scene)
{
    mainline_dht_new(scene->world);
    scene->node = scene_add_node(scene, "member");
    shoal_configure(scene->node, "first-node =\n" RENDEZVOUS);
    shoal_start(scene->node);
    world_advance(scene->world, 20 * MINUTE);
    struct shoal *node = shoal_new(scene->world, "newcomer", &scene->pool);
    shoal_configure(node, "first-node =\nborrow-templates = 1\n" RENDEZVOUS);
    host_add_router(shoal_host(node), false);
    host_forward_port(shoal_host(node), SHOAL_STRATUM_PORT); // for its miner
    return node;
}

static void assert_mines_in_the_pool(const struct scene *scene, struct shoal *node)
{
    world_until(scene->world, loans_is_current(scene, node), JOINED_MS);
    int64_t links = node_height(scene->node);
    assert_true(loans_find_block(scene, rig_start(node, "ben")));
    assert_int_equal(node_height(scene->node), links + 1);
    loans_assert_harmless(node);
    loans_assert_harmless(scene->node);
}

WORLD_TEST(node_without_a_daemon_mines_in_each_public_pool)
{
    static const char *const names[] = {"regtest", "litecoin-regtest", COIN_DAEMON_CASH};
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        world = world_begin_again(world);
        struct scene scene = {.world = world};
        assert_true(pool_built_in_find(names[i], &scene.pool));
        scene.daemon = coin_daemon_new_built_in(world, "daemon", &scene.pool);
        if (scene.pool.aux_chain != nullptr)
            scene.aux_daemon = coin_daemon_new_bits(world, "aux", scene.pool.aux_chain->params.name,
                                                    scene.pool.easiest_bits);
        struct shoal *node = prepare(&scene);
        if (scene.pool.aux_chain != nullptr) // its coins allow no empty blocks
            shoal_configure(node, "lender = %s", loans_key(scene.node));
        shoal_start(node);
        assert_mines_in_the_pool(&scene, node);
    }
}

WORLD_TEST(node_whose_identity_takes_minutes_joins_afterwards)
{
    struct scene scene = scene_prepare(world);
    struct shoal *node = prepare(&scene);
    shoal_start(node);
    shoal_hold_tasks(node, true);
    world_advance(world, 3 * MINUTE);
    assert_int_equal(node_peers(scene.node), 0);
    shoal_hold_tasks(node, false);
    assert_mines_in_the_pool(&scene, node);
}

WORLD_TEST(node_whose_daemon_is_below_the_anchor_borrows_until_that_has_synced)
{
    struct pool_error error;
    coin_daemon_set_history(world, ANCHOR_HEIGHT + 10000);
    struct scene scene = scene_prepare(world);
    scene.pool.anchor_height = ANCHOR_HEIGHT;
    memcpy(scene.pool.anchor_header,
           chain_at(coin_daemon_chain(scene.daemon), ANCHOR_HEIGHT)->block.bytes, HEADER_SIZE);
    assert_true(pool_finish(&scene.pool, &error));
    struct shoal *node = prepare(&scene);
    struct coin_daemon *own = coin_daemon_new_unsynced(world, "own", "devchain");
    coin_daemon_set_headers(own, coin_daemon_height(scene.daemon));
    shoal_configure(node, "daemon = %s", coin_daemon_url(own));
    shoal_start(node);
    assert_mines_in_the_pool(&scene, node);

    coin_daemon_connect(own, scene.daemon);
    loans_set_lending(scene.node, false);
    world_advance(world, 2 * MINUTE);
    assert_mines_in_the_pool(&scene, node);
}

WORLD_TEST(borrower_returns_after_a_week_in_which_all_addresses_have_changed)
{
    struct scene scene = scene_prepare(world);
    struct shoal *node = prepare(&scene);
    shoal_start(node);
    assert_mines_in_the_pool(&scene, node);
    shoal_stop(node);
    shoal_stop(scene.node);
    coin_daemon_skip(scene.daemon, 1008);
    host_change_address(shoal_host(node));
    host_change_address(shoal_host(scene.node));
    shoal_start(scene.node);
    world_advance(world, 20 * MINUTE);
    shoal_start(node);
    assert_mines_in_the_pool(&scene, node);
}
