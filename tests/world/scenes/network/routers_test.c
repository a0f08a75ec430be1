// Seeds without a key, and nodes behind routers.
#include "sharechain/pool/built_in.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"

static void seed_by_name(struct shoal *node, const char *name)
{
    shoal_configure(node, "first-node =\nseed = %s:%d", name, SHOAL_PEER_PORT);
}

WORLD_TEST(node_joins_a_private_pool_by_host_and_port_only_with_the_secret)
{
    struct scene scene = scene_prepare(world);
    const char *secret = shoal_run(scene.node, "pool secret");
    struct shoal *seed = scene_add_node(&scene, "seed");
    struct shoal *member = scene_add_node(&scene, "member");
    struct shoal *guesser = scene_add_node(&scene, "guesser");
    shoal_configure(seed, "secret = %s", secret);
    shoal_configure(member, "secret = %s", secret);
    shoal_configure(guesser, "secret = %s", shoal_run(scene.node, "pool secret"));
    seed_by_name(member, "seed");
    seed_by_name(guesser, "seed");
    shoal_start(seed);
    shoal_start(member);
    shoal_start(guesser);
    world_until(world, truth_at(shoal_ask(member, "chain"), "may_mint"), 5 * SECOND);
    world_advance(world, MINUTE);
    assert_int_equal(node_peers(seed), 1);
    assert_int_equal(integer_at(shoal_ask(guesser, "dht"), "nodes_ipv4"), 0);
    assert_contains(text_at(shoal_ask(guesser, "chain"), "problem"), "A seed without a key");
}

WORLD_TEST(node_of_a_built_in_pool_says_why_a_seed_without_a_key_may_not_answer)
{
    struct scene other = scene_prepare(world), scene = {.world = world};
    assert_true(pool_built_in_find("litecoin-regtest", &scene.pool));
    scene.daemon = coin_daemon_new_built_in(world, "litecoind", &scene.pool);
    struct shoal *node = scene_add_node(&scene, "newcomer");
    shoal_configure(node, "rendezvous = 0");
    seed_by_name(node, "seed");
    shoal_start(scene_add_node(&other, "seed"));
    shoal_start(node);
    world_advance(world, MINUTE);
    assert_contains(text_at(shoal_ask(node, "chain"), "problem"),
                    "the same built-in pool. A seed without a key");
}

// Each has the other's router as its seed.
static void start_pair(struct world *world, struct shoal *nodes[2], bool keeps_ports)
{
    static const char *const names[2] = {"ann", "ben"};
    struct scene scene = scene_prepare(world);
    for (size_t i = 0; i < 2; i++) {
        nodes[i] = scene_add_node(&scene, names[i]);
        host_add_router(shoal_host(nodes[i]), keeps_ports || i == 0);
        seed_by_name(nodes[i], names[1 - i]);
    }
    shoal_start(nodes[0]);
    world_advance(world, 11 * SECOND);
    shoal_start(nodes[1]);
}

static bool are_peers(struct shoal *nodes[2])
{
    return node_peers(nodes[0]) == 1 && node_peers(nodes[1]) == 1;
}

WORLD_TEST(nodes_behind_routers_that_keep_ports_connect_also_after_an_upgrade)
{
    struct shoal *nodes[2];
    start_pair(world, nodes, true);
    world_until(world, are_peers(nodes), 30 * SECOND);
    world_advance(world, 3 * MINUTE);
    // One connection, which both nodes see the same way.
    assert_int_equal(shoal_logged(nodes[0], "peer connected"), 1);
    assert_int_equal(shoal_logged(nodes[0], "inbound") + shoal_logged(nodes[1], "inbound"), 1);
    assert_true(shoal_upgrade(nodes[0]));
    world_until(world, are_peers(nodes), 30 * SECOND);
}

WORLD_TEST(router_with_random_ports_needs_a_forwarded_port)
{
    struct shoal *nodes[2];
    start_pair(world, nodes, false);
    world_advance(world, 3 * MINUTE);
    assert_int_equal(node_peers(nodes[0]) + node_peers(nodes[1]), 0);
    host_forward_port(shoal_host(nodes[0]), SHOAL_PEER_PORT);
    world_until(world, are_peers(nodes), 30 * SECOND);
}
