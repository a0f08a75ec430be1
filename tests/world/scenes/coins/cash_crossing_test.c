// A pool of several nodes crosses the activation of Bitcoin Cash's fast blocks. Each share is a
// block here. The daemon must accept it, and all nodes must credit it.
#include <string.h>
#include "tests/world/scenes/network/cluster.h"

#define SHARES_MAX   100
#define FAST_SUBSIDY (500000000 / 8)
#define FEES_MAX     10000000
#define WEEK         (7 * DAY)

// Each node has a daemon of its own. Those of the later nodes are peers of the first one.
struct crossing {
    struct world *world;
    struct cluster cluster;
    struct coin_daemon *daemons[CLUSTER_NODES_MAX];
    const char *shares[SHARES_MAX];
    size_t shares_count;
};

static struct host *daemon_host(const struct crossing *pool, size_t i)
{
    return world_host(pool->world, i == 0 ? "daemon" : world_text(pool->world, "daemon%zu", i));
}

static void add_node(struct crossing *pool)
{
    size_t i = pool->cluster.count;
    pool->daemons[i] =
        coin_daemon_new(pool->world, world_text(pool->world, "daemon%zu", i), COIN_DAEMON_CASH);
    coin_daemon_connect(pool->daemons[0], pool->daemons[i]);
    pool->cluster.scene.daemon = pool->daemons[i];
    cluster_grow(&pool->cluster);
}

static const char *find_block(struct crossing *pool, size_t i, enum rig_share_kind kind)
{
    struct rig *rig = pool->cluster.rigs[i];
    world_until(pool->world, rig_works_on(rig, coin_daemon_tip(pool->daemons[i]).id), MINUTE);
    struct rig_share share = rig_find(rig, kind);
    assert_string_equal(rig_send(rig, &share), "accepted");
    assert_string_equal(coin_daemon_tip(pool->daemons[i]).id, share.block_id);
    return share.id;
}

static void mine(struct crossing *pool, size_t i, enum rig_share_kind kind)
{
    assert_true(pool->shares_count < SHARES_MAX);
    pool->shares[pool->shares_count++] = find_block(pool, i, kind);
    world_advance(pool->world, 30 * SECOND);
}

// The first three nodes find links in turns.
static void mine_links(struct crossing *pool, unsigned count)
{
    for (unsigned i = 0; i < count; i++)
        mine(pool, pool->shares_count % 3, SHARE_BLOCK);
}

// Three nodes with credit. Five blocks have a time after the activation, so the sixth will be U.
static struct crossing begin(struct world *world, uint32_t history)
{
    world_set_start(world, CASH_ACTIVATION_TIME - 600);
    coin_daemon_set_history(world, history);
    cluster_use_one_lan(world);
    struct crossing pool = {world, .cluster = {.scene = scene_prepare_cash(world), .count = 1}};
    scene_start(&pool.cluster.scene);
    pool.daemons[0] = pool.cluster.scene.daemon;
    pool.cluster.nodes[0] = pool.cluster.scene.node;
    pool.cluster.rigs[0] = pool.cluster.scene.rig;
    add_node(&pool);
    add_node(&pool);
    cluster_await_mesh(&pool.cluster, 2 * MINUTE);
    mine_links(&pool, 9);
    world_advance(world, 10 * MINUTE - world_elapsed(world));
    coin_daemon_mine(pool.daemons[0], 1);
    mine_links(&pool, 4);
    assert_int_equal(coin_daemon_last_slow(pool.daemons[0]), 0);
    return pool;
}

static void assert_all_credited(struct crossing *pool)
{
    cluster_await_agreement(&pool->cluster, MINUTE);
    for (size_t i = 0; i < pool->shares_count; i++) {
        if (!node_credits(pool->cluster.nodes[pool->cluster.count - 1], pool->shares[i]))
            fail_msg("share %zu of %zu has no credit", i, pool->shares_count);
    }
}

// After six levels, a block pays for all of them, and each node has recorded what the chain paid.
static void assert_all_paid(struct crossing *pool)
{
    struct coin_daemon *daemon = pool->daemons[0];
    int64_t links = node_height(pool->cluster.nodes[0]);
    for (int i = 0; i < 3; i++) {
        coin_daemon_mine(daemon, 29);
        mine_links(pool, 1);
    }
    assert_all_credited(pool);
    assert_int_equal(coin_daemon_tip(daemon).payouts, pool->cluster.count);
    assert_in_range(coin_daemon_tip(daemon).value_sats, FAST_SUBSIDY, FAST_SUBSIDY + FEES_MAX);
    for (size_t i = 0; i < pool->cluster.count; i++) {
        struct shoal *node = pool->cluster.nodes[i];
        const char *address = rig_address(pool->cluster.rigs[i]);
        int64_t payments = 0;
        for (int64_t height = 1; height <= coin_daemon_height(daemon); height++)
            payments += coin_daemon_paid(daemon, height, address) > 0;
        struct json_value records =
            shoal_ask(node, "{\"command\":\"payments\",\"address\":\"%s\"}", address);
        assert_int_equal(integer_at(records, "total"), payments);
        assert_true(integer_at(shoal_ask(node, "payouts"), "next_block.window.links") >= links);
    }
}

WORLD_TEST(nodes_keep_all_credit_through_restarts_and_a_newcomer_agrees)
{
    struct crossing pool = begin(world, HISTORY_SHORT);
    struct cluster *cluster = &pool.cluster;
    shoal_stop(cluster->nodes[2]); // it misses the activation
    mine(&pool, 0, SHARE_GRAIN);   // the last slow share, which a fast link credits
    assert_int_equal(coin_daemon_last_slow(pool.daemons[0]), coin_daemon_height(pool.daemons[0]));
    shoal_kill(cluster->nodes[1]);
    cluster_revive(cluster, 1);
    for (size_t i = 0; i < 12; i++)
        mine(&pool, i % 2, i % 3 == 1 ? SHARE_GRAIN : SHARE_BLOCK);
    cluster_revive(cluster, 2);
    assert_true(shoal_upgrade(cluster->nodes[0]));
    cluster_await_mesh(cluster, 2 * MINUTE);
    mine_links(&pool, 3);
    add_node(&pool);
    mine(&pool, 3, SHARE_BLOCK);
    assert_all_paid(&pool);
    for (size_t i = 0; i < cluster->count; i++)
        assert_false(json_is_present(value_at(shoal_ask(cluster->nodes[i], "status"), "banner")));
}

// Node 2 is cut off with its daemon, where a block with an early time delays U by one. The daemon
// of `winner` then gets the longer branch. With the earlier U, that branch ends on a lower level.
static void fork_and_heal(struct world *world, size_t winner)
{
    struct crossing pool = begin(world, HISTORY_SHORT);
    struct cluster *cluster = &pool.cluster;
    int64_t fork = coin_daemon_height(pool.daemons[0]);
    coin_daemon_isolate(pool.daemons[2], true);
    for (size_t i = 0; i < 2; i++)
        world_cut(world, shoal_host(cluster->nodes[i]), shoal_host(cluster->nodes[2]));
    host_set_clock(daemon_host(&pool, 2), -5 * MINUTE);
    coin_daemon_mine(pool.daemons[2], 1);
    host_set_clock(daemon_host(&pool, 2), 0);
    for (size_t i = 0; i < 6; i++)
        mine(&pool, (i + 2) % 3, SHARE_BLOCK);
    assert_int_equal(coin_daemon_last_slow(pool.daemons[0]), fork + 1);
    assert_int_equal(coin_daemon_last_slow(pool.daemons[2]), fork + 2);

    coin_daemon_mine(pool.daemons[winner], 6);
    coin_daemon_isolate(pool.daemons[2], false);
    world_heal(world);
    cluster_await_mesh(cluster, 5 * MINUTE);
    world_advance(world, MINUTE);
    assert_int_equal(coin_daemon_last_slow(pool.daemons[2 - winner]), fork + (winner == 0 ? 1 : 2));
    mine_links(&pool, 3);
    shoal_stop(cluster->nodes[2]); // its store has both branches
    cluster_revive(cluster, 2);
    add_node(&pool);
    mine(&pool, 3, SHARE_BLOCK);
    assert_all_paid(&pool);
}

WORLD_TEST(fork_costs_no_credit_if_the_earlier_activation_wins)
{
    fork_and_heal(world, 0);
}

WORLD_TEST(fork_costs_no_credit_if_the_later_activation_wins)
{
    fork_and_heal(world, 2);
}

// The coin finds a block a minute, and the pool one in each period. The clocks jump, because a week
// of timers would take long.
WORLD_TEST(window_still_lasts_a_week)
{
    const int64_t period_ms = 40 * MINUTE, week_links = WEEK / period_ms;
    struct crossing pool = begin(world, 0); // the week itself has six halvings
    struct cluster *cluster = &pool.cluster;
    mine_links(&pool, 2);
    int64_t start_ms = world_elapsed(world);
    for (int64_t ms = MINUTE; ms <= WEEK + 6 * period_ms; ms += MINUTE) {
        for (size_t i = 0; i < cluster->count; i++) {
            host_set_clock(daemon_host(&pool, i), start_ms + ms - world_elapsed(world));
            host_set_clock(shoal_host(cluster->nodes[i]), start_ms + ms - world_elapsed(world));
        }
        if (ms % period_ms != 0) {
            coin_daemon_mine(pool.daemons[0], 1);
            continue;
        }
        world_advance(world, 2 * SECOND);
        find_block(&pool, (size_t)(ms / period_ms % 2), SHARE_BLOCK);
        // The third miner has stopped at the activation, and is paid for another week.
        int64_t paid = coin_daemon_paid(pool.daemons[0], coin_daemon_height(pool.daemons[0]),
                                        rig_address(cluster->rigs[2]));
        if (ms <= WEEK || ms >= WEEK + 2 * HOUR)
            assert_int_equal(paid > 0, ms <= WEEK);
    }
    cluster_await_agreement(cluster, MINUTE);
    struct json_value payouts = shoal_ask(cluster->nodes[2], "payouts");
    assert_int_equal(integer_at(payouts, "next_block.window.links"), week_links + 1);
}
