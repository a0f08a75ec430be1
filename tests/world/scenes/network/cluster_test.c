// Nodes find each other, mine one share-chain, catch up, and pay the miners of all.
#include <math.h>
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"

// A grain and a link behind this node.
static void mine_behind(struct cluster *cluster, size_t i)
{
    rig_submit(cluster->rigs[i], SHARE_GRAIN);
    world_advance(cluster->scene.world, 40 * SECOND); // a new job includes the grain
    rig_submit(cluster->rigs[i], SHARE_LINK);
    world_advance(cluster->scene.world, SECOND);
}

static void assert_block_pays_all(struct cluster *cluster, size_t finder)
{
    struct coin_daemon *daemon = cluster->scene.daemon;
    int64_t height = coin_daemon_height(daemon) + 1;
    rig_submit(cluster->rigs[finder], SHARE_BLOCK);
    world_advance(cluster->scene.world, 30 * SECOND);
    assert_int_equal(coin_daemon_height(daemon), height);
    assert_int_equal(coin_daemon_block(daemon, height).payouts, cluster->count);
    for (size_t i = 0; i < cluster->count; i++)
        assert_true(coin_daemon_paid(daemon, height, rig_address(cluster->rigs[i])) > 0);
}

WORLD_TEST(five_nodes_with_one_seed_mine_one_chain_and_each_block_pays_all_miners)
{
    struct cluster cluster = cluster_begin(world, 5);
    scene_wake_pool(&cluster.scene);
    for (size_t i = 0; i < cluster.count; i++) {
        const char *grain = rig_submit(cluster.rigs[i], SHARE_GRAIN);
        world_advance(world, SECOND);
        for (size_t other = 0; other < cluster.count; other++)
            assert_true(node_holds(cluster.nodes[other], grain));
        mine_behind(&cluster, (i + 1) % cluster.count);
        assert_true(node_credits(cluster.nodes[i], grain));
    }
    scene_share_payouts(&cluster.scene);
    for (size_t i = 0; i < cluster.count; i++)
        assert_block_pays_all(&cluster, i);
    cluster_await_agreement(&cluster, 0);
}

WORLD_TEST(node_that_joins_late_or_returns_catches_up_before_it_serves_miners)
{
    struct cluster cluster = cluster_begin(world, 2);
    for (size_t i = 0; i < 10; i++)
        mine_behind(&cluster, i % 2);
    cluster_grow(&cluster);
    assert_int_equal(node_height(cluster.nodes[2]), 10);

    shoal_stop(cluster.nodes[1]);
    for (size_t i = 0; i < 8; i++)
        mine_behind(&cluster, 2);
    scene_share_payouts(&cluster.scene);
    cluster_revive(&cluster, 1);
    assert_int_equal(node_height(cluster.nodes[1]), node_height(cluster.nodes[0]));
    for (size_t i = 0; i < cluster.count; i++)
        assert_block_pays_all(&cluster, i);
    cluster_await_agreement(&cluster, 0);
}

WORLD_TEST(grain_that_a_killed_node_has_answered_is_credited)
{
    struct cluster cluster = cluster_begin(world, 3);
    scene_wake_pool(&cluster.scene);
    const char *grain = rig_submit(cluster.rigs[1], SHARE_GRAIN);
    shoal_kill(cluster.nodes[1]);
    for (size_t i = 0; i < 4; i++)
        mine_behind(&cluster, 0);
    cluster_revive(&cluster, 1);
    assert_int_equal(node_height(cluster.nodes[1]), 5);
    mine_behind(&cluster, 0);
    cluster_await_agreement(&cluster, 0);
    assert_true(node_credits(cluster.nodes[2], grain));
}

WORLD_TEST(grains_of_a_node_without_peers_reach_a_returning_peer_before_the_next_link)
{
    const char *grains[8];
    cluster_use_one_lan(world);
    struct cluster cluster = cluster_begin(world, 2);
    scene_wake_pool(&cluster.scene);
    shoal_kill(cluster.nodes[0]);
    for (size_t i = 0; i < 8; i++)
        grains[i] = rig_submit(cluster.rigs[1], SHARE_GRAIN);
    shoal_start(cluster.nodes[0]);
    cluster_await_mesh(&cluster, MINUTE);
    world_advance(world, 30 * SECOND);
    for (size_t i = 0; i < 8; i++)
        assert_true(node_holds(cluster.nodes[0], grains[i]));
    assert_int_equal(node_height(cluster.nodes[0]), 1);
}

static struct shoal *join_with(const struct scene *scene, const char *name, const char *secret)
{
    struct shoal *node = scene_add_node(scene, name);
    shoal_seed(node, scene->node);
    shoal_configure(node, "secret =%s", secret);
    shoal_start(node);
    return node;
}

WORLD_TEST(private_pool_admits_only_nodes_with_its_secret)
{
    struct scene scene = scene_prepare(world);
    const char *secret = shoal_run(scene.node, "pool secret");
    shoal_configure(scene.node, "secret = %s", secret);
    shoal_start(scene.node);
    struct shoal *member = join_with(&scene, "member", secret);
    struct shoal *outsiders[] = {
        join_with(&scene, "stranger", ""),
        join_with(&scene, "guesser", shoal_run(scene.node, "pool secret"))};
    world_advance(world, 2 * MINUTE);
    assert_int_equal(node_peers(member), 1);
    assert_int_equal(count_at(shoal_ask(scene.node, "peers"), "peers"), 1);
    for (size_t i = 0; i < 2; i++) {
        struct json_value chain = shoal_ask(outsiders[i], "chain");
        assert_int_equal(integer_at(shoal_ask(outsiders[i], "dht"), "nodes_ipv4"), 0);
        assert_false(truth_at(chain, "may_mint"));
        assert_contains(text_at(chain, "problem"), "seed");
    }
}

WORLD_TEST(members_report_the_same_pool_hashrate_after_one_was_off)
{
    struct cluster cluster = cluster_begin(world, 2);
    for (size_t i = 0; i < 6; i++) {
        world_advance(world, 30 * SECOND);
        rig_submit(cluster.rigs[i % 2], SHARE_LINK);
    }
    shoal_stop(cluster.nodes[1]);
    world_advance(world, 2 * MINUTE);
    cluster_revive(&cluster, 1);
    cluster_await_agreement(&cluster, 5 * MINUTE);
    for (int minute = 0; minute < 4; minute++) {
        for (int i = 0; i < 200; i++) // only the first node knows this work
            rig_submit(cluster.rigs[0], SHARE_PLAIN);
        rig_submit(cluster.rigs[0], SHARE_LINK);
        world_advance(world, 40 * SECOND);
        double rate = number_at(shoal_ask(cluster.nodes[0], "status"), "pool_hashrate");
        assert_true(rate > 0);
        assert_true(fabs(number_at(shoal_ask(cluster.nodes[1], "status"), "pool_hashrate") / rate -
                         1) < 0.01);
    }
}
