// The network breaks in two while both sides mine, and heals.
#include <stdlib.h>
#include <string.h>
#include "tests/world/actors/inbox.h"
#include "tests/world/scenes/network/cluster.h"

#define WEST 0 // with node 1
#define EAST 2 // with nodes 3 and 4

static void cut_in_two(struct cluster *cluster)
{
    for (size_t west = WEST; west < EAST; west++) {
        for (size_t east = EAST; east < cluster->count; east++)
            world_cut(cluster->scene.world, shoal_host(cluster->nodes[west]),
                      shoal_host(cluster->nodes[east]));
    }
}

static const char *tip_of(struct shoal *node)
{
    return text_at(shoal_ask(node, "status"), "tip.id");
}

// The shares that both sides find on one block of the coin. The east has more links.
struct round {
    const char *west[2], *east[3];
};

static struct round mine_on_both_sides(struct cluster *cluster)
{
    struct round round;
    round.west[0] = rig_submit(cluster->rigs[WEST + 1], SHARE_GRAIN);
    round.east[0] = rig_submit(cluster->rigs[EAST + 1], SHARE_GRAIN);
    world_advance(cluster->scene.world, 15 * SECOND);
    round.west[1] = rig_submit(cluster->rigs[WEST], SHARE_LINK);
    round.east[1] = rig_submit(cluster->rigs[EAST], SHARE_LINK);
    world_advance(cluster->scene.world, 30 * SECOND);
    round.east[2] = rig_submit(cluster->rigs[EAST + 2], SHARE_LINK);
    coin_daemon_mine(cluster->scene.daemon, 1);
    world_advance(cluster->scene.world, 15 * SECOND);
    return round;
}

static struct cluster begin_with_links(struct world *world)
{
    struct cluster cluster = cluster_begin(world, 5);
    scene_share_payouts(&cluster.scene);
    cluster_await_agreement(&cluster, SECOND);
    return cluster;
}

// The messages about forks in the node's own list, which it keeps without any receiver.
static size_t count_forks(struct shoal *node)
{
    size_t count = 0;
    for (struct json_value at = json_first(value_at(shoal_ask(node, "notified"), "entries"));
         json_exists(at); at = json_next(at))
        count += json_text_equals(json_get(at, "event"), "deep_fork");
    return count;
}

// The chain of the east remains. Its next link takes up what it can of the west's work.
static void heal(struct cluster *cluster)
{
    struct world *world = cluster->scene.world;
    const char *east = tip_of(cluster->nodes[EAST]);
    assert_string_not_equal(tip_of(cluster->nodes[WEST]), east);
    assert_string_equal(tip_of(cluster->nodes[WEST + 1]), tip_of(cluster->nodes[WEST]));
    assert_string_equal(tip_of(cluster->nodes[EAST + 2]), east);
    world_heal(world);
    cluster_await_agreement(cluster, 30 * SECOND);
    assert_string_equal(tip_of(cluster->nodes[WEST]), east);
    cluster_await_mesh(cluster, 2 * MINUTE);
    world_advance(world, MINUTE);
    rig_submit(cluster->rigs[EAST], SHARE_LINK);
    cluster_await_agreement(cluster, SECOND);
}

static void assert_credited(struct shoal *node, const struct round *round, bool has_west)
{
    for (size_t i = 0; i < 3; i++)
        assert_true(node_credits(node, round->east[i]));
    for (size_t i = 0; i < 2; i++)
        assert_int_equal(node_credits(node, round->west[i]), has_west);
}

WORLD_TEST(short_cut_closes_no_connection_and_delays_the_shares)
{
    struct cluster cluster = cluster_begin(world, 3);
    cut_in_two(&cluster);
    const char *link = rig_submit(cluster.rigs[EAST], SHARE_LINK);
    world_advance(world, 5 * SECOND);
    cluster_await_mesh(&cluster, 0);
    assert_false(node_holds(cluster.nodes[WEST], link));
    world_heal(world);
    cluster_await_agreement(&cluster, SECOND);
    assert_true(node_credits(cluster.nodes[WEST], link));
}

WORLD_TEST(work_of_both_sides_is_credited_after_a_partition_of_two_blocks)
{
    struct cluster cluster = begin_with_links(world);
    cut_in_two(&cluster);
    const struct round first = mine_on_both_sides(&cluster), second = mine_on_both_sides(&cluster);
    assert_int_equal(node_peers(cluster.nodes[WEST]), 1);
    heal(&cluster);
    assert_credited(cluster.nodes[WEST], &first, true);
    assert_credited(cluster.nodes[WEST], &second, true);
    world_advance(world, 5 * MINUTE);
    for (size_t i = 0; i < cluster.count; i++)
        assert_int_equal(count_forks(cluster.nodes[i]), 0);
}

// Protocol section 7.5: the two chains give later blocks different epochs.
WORLD_TEST(losing_side_keeps_the_work_of_the_first_blocks_of_a_long_partition)
{
    struct round rounds[10];
    struct cluster cluster = begin_with_links(world);
    cut_in_two(&cluster);
    for (size_t i = 0; i < 10; i++)
        rounds[i] = mine_on_both_sides(&cluster);
    heal(&cluster);
    for (size_t i = 0; i < 10; i++)
        assert_credited(cluster.nodes[WEST], &rounds[i], i < 6);
    world_advance(world, 5 * MINUTE);
    for (size_t i = 0; i < cluster.count; i++)
        assert_int_equal(count_forks(cluster.nodes[i]), i < EAST);
}

// As after a change of the secret, which the member follows late. Its miner has ten grains of about
// equal weight, and the last four are lost.
WORLD_TEST(member_that_restarts_to_rejoin_is_told_how_much_credit_it_has_lost)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct cluster cluster = begin_with_links(world);
    const char *grains[10];
    cut_in_two(&cluster);
    for (size_t i = 0; i < 10; i++)
        grains[i] = mine_on_both_sides(&cluster).west[0];
    shoal_stop(cluster.nodes[WEST + 1]);
    shoal_configure(cluster.nodes[WEST + 1], "notify = http://hook/");
    world_heal(world);
    cluster_revive(&cluster, WEST + 1);
    cluster_await_agreement(&cluster, 2 * MINUTE);
    world_until(world, inbox_count(hook, "deep_fork") == 1, 2 * MINUTE);
    const char *percent = strchr(text_at(inbox_messages(hook, "deep_fork"), "0.body.text"), '%');
    assert_in_range(strtol(percent - 3, nullptr, 10), 35, 45);
    rig_submit(cluster.rigs[EAST], SHARE_LINK);
    world_advance(world, 5 * MINUTE);
    assert_int_equal(inbox_count(hook, "deep_fork"), 1);
    for (size_t i = 0; i < 10; i++)
        assert_int_equal(node_credits(cluster.nodes[WEST + 1], grains[i]), i < 6);
}

// No link follows the change, so the loss is not final when the process ends.
WORLD_TEST(loss_is_told_even_if_the_node_restarts_or_is_upgraded_at_once)
{
    struct cluster cluster = begin_with_links(world);
    cut_in_two(&cluster);
    for (size_t i = 0; i < 10; i++)
        mine_on_both_sides(&cluster);
    world_heal(world);
    cluster_await_agreement(&cluster, 30 * SECOND);
    assert_int_equal(count_forks(cluster.nodes[WEST]), 0);
    shoal_stop(cluster.nodes[WEST]);
    shoal_start(cluster.nodes[WEST]);
    assert_true(shoal_upgrade(cluster.nodes[WEST + 1]));
    world_advance(world, 5 * MINUTE);
    for (size_t i = WEST; i < EAST; i++)
        assert_int_equal(count_forks(cluster.nodes[i]), 1);
}

WORLD_TEST(link_reaches_a_peer_after_a_cut)
{
    struct cluster cluster = cluster_begin(world, 2);
    world_cut(world, shoal_host(cluster.nodes[0]), shoal_host(cluster.nodes[1]));
    const char *link = rig_submit(cluster.rigs[0], SHARE_LINK);
    world_advance(world, HOUR);
    world_heal(world);
    world_until(world, node_credits(cluster.nodes[1], link), 10 * MINUTE);
}
