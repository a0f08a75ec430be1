// The features of a node on Bitcoin Cash. Its daemon is devchain with that coin's rules, on
// regtest.
#include <string.h>
#include "sharechain/pool/built_in.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/mainline_dht.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"

#define EPOCH_BLOCKS 6
#define VALID        "block checked by the coin daemon: valid"

static struct scene begin(struct world *world)
{
    struct scene scene = scene_prepare_cash(world);
    scene_start(&scene);
    return scene;
}

// Finds a link, which the daemon must accept as a block, and waits until the next one is due.
static struct coin_block find_block(struct world *world, struct coin_daemon *daemon,
                                    struct rig *rig)
{
    struct rig_share share = rig_find(rig, SHARE_BLOCK);
    assert_string_equal(rig_send(rig, &share), "accepted");
    assert_string_equal(coin_daemon_tip(daemon).id, share.block_id);
    world_advance(world, 30 * SECOND);
    return coin_daemon_tip(daemon);
}

static int64_t payments_count(struct shoal *node, const char *address)
{
    return integer_at(shoal_ask(node, "{\"command\":\"payments\",\"address\":\"%s\"}", address),
                      "total");
}

// The tax file has a row for each block of the chain that pays the address, and no other.
static void assert_records(struct shoal *node, const struct coin_daemon *daemon,
                           const char *address)
{
    struct world *world = shoal_world(node);
    const char *file = shoal_run(node, "payouts --csv %s", address);
    int64_t rows = 0;
    for (int64_t height = 1; height <= coin_daemon_height(daemon); height++) {
        const struct coin_block block = coin_daemon_block(daemon, height);
        long long sats = coin_daemon_paid(daemon, height, address);
        if (sats == 0)
            continue;
        assert_contains(file, world_text(world, "," COIN_DAEMON_CASH ",%d,%s,%lld.%08lld,%s,%s,",
                                         (int)height, block.id, sats / 100000000, sats % 100000000,
                                         address, block.txid));
        rows++;
    }
    assert_true(rows > 0);
    assert_int_equal(payments_count(node, address), rows);
}

WORLD_TEST(each_node_records_the_payments_of_blocks_with_sorted_transactions)
{
    struct cluster cluster = {.scene = begin(world), .count = 1};
    struct coin_daemon *daemon = cluster.scene.daemon;
    cluster.nodes[0] = cluster.scene.node;
    cluster.rigs[0] = cluster.scene.rig;
    cluster_grow(&cluster);
    cluster_grow(&cluster);
    for (size_t i = 0; i < EPOCH_BLOCKS + 3; i++)
        find_block(world, daemon, cluster.rigs[i % 3]);
    for (size_t i = 0; i < 3; i++) {
        // Of the orders of 20 ids, only one has no child before its parent.
        coin_daemon_fill(daemon, 20, 200);
        world_advance(world, MINUTE);
        int64_t size = integer_at(shoal_ask(cluster.nodes[i], "template"), "template.size");
        assert_in_range(size, 20 * 200, 20 * 200 + 2000);
        assert_contains(shoal_run(cluster.nodes[i], "template"),
                        world_text(world, "(0 left out), %d bytes\n", (int)size));
        const struct coin_block block = find_block(world, daemon, cluster.rigs[i]);
        assert_int_equal(block.transactions, 1 + 2 + 20);
        assert_int_equal(block.payouts, 3);
    }
    cluster_await_agreement(&cluster, MINUTE);
    for (size_t i = 0; i < 9; i++)
        assert_records(cluster.nodes[i / 3], daemon, rig_address(cluster.rigs[i % 3]));

    const char *address = rig_address(cluster.rigs[1]);
    assert_memory_equal(address, "bchreg:q", 8);
    struct client *visitor = client_new(cluster.nodes[0], "visitor");
    assert_string_equal(
        client_get(visitor, world_text(world, "addresses/%s/payments.csv", address)).text,
        shoal_run(cluster.nodes[0], "payouts --csv %s", address));
}

WORLD_TEST(block_pays_sixty_miners_by_either_protocol_and_passes_the_self_check)
{
    coin_daemon_set_history(world, HISTORY_SHORT);
    struct scene scene = scene_prepare_cash(world);
    scene_start(&scene);
    for (int i = 0; i < 62; i++) {
        struct rig *rig = rig_start_with(scene.node, world_text(world, "miner%d", i),
                                         (enum rig_protocol)(RIG_V1 + i % 3), nullptr);
        find_block(world, scene.daemon, rig);
        rig_disconnect(rig);
    }
    coin_daemon_mine(scene.daemon, 2);
    world_advance(world, SECOND);
    struct rig *rig = rig_start(scene.node, "miner0");
    for (int i = 0; i < EPOCH_BLOCKS; i++)
        find_block(world, scene.daemon, rig);
    assert_int_equal(coin_daemon_tip(scene.daemon).payouts, 60);

    size_t checks = shoal_logged(scene.node, VALID);
    shoal_stop(scene.node);
    scene_start(&scene);
    world_until(world, shoal_logged(scene.node, VALID) > checks, MINUTE);
    assert_int_equal(integer_at(shoal_ask(scene.node, "status"), "self_check.payouts"), 60);
}

WORLD_TEST(solo_block_pays_only_its_finder)
{
    struct scene scene = begin(world);
    for (int i = 0; i < EPOCH_BLOCKS + 2; i++)
        find_block(world, scene.daemon, scene.rig);
    struct rig *rig = rig_start_with(scene.node, "ben", RIG_ANY, "solo");
    const struct coin_block block = find_block(world, scene.daemon, rig);
    assert_int_equal(coin_daemon_paid(scene.daemon, block.height, rig_address(rig)),
                     block.value_sats);
    assert_records(scene.node, scene.daemon, rig_address(rig));
}

WORLD_TEST(miners_use_the_fall_back_pool_from_the_expiry_of_the_daemon_to_its_upgrade)
{
    struct scene scene = scene_prepare_cash(world);
    struct foreign_pool *other = foreign_pool_new(world, "other");
    shoal_configure(scene.node, "upstream-url = %s\nupstream-back = 10", foreign_pool_url(other));
    scene_start(&scene);
    coin_daemon_break(scene.daemon, FAULT_EXPIRED, nullptr);
    world_until(world, rig_works_on(scene.rig, foreign_pool_tip(other)), 3 * MINUTE);
    rig_submit(scene.rig, SHARE_FOREIGN);
    assert_int_equal(foreign_pool_credited(other, rig_user(scene.rig)), 1);
    const char *status = shoal_run(scene.node, "status");
    assert_contains(status, "upgrade the full node");
    assert_null(strstr(status, "expire=0"));
    assert_int_equal(shoal_logged(scene.node, "expire=0"), 0);

    coin_daemon_break(scene.daemon, FAULT_OFF, nullptr);
    world_until(world, rig_works_on(scene.rig, coin_daemon_tip(scene.daemon).id), 2 * MINUTE);
    find_block(world, scene.daemon, scene.rig);
}

static struct shoal *start_stranger(const struct scene *scene, const char *name)
{
    struct shoal *node = scene_add_node(scene, name);
    shoal_configure(node, "first-node =\npool = %s\nrendezvous-node = " MAINLINE_DHT_NODE,
                    scene->pool.name);
    shoal_start(node);
    world_advance(scene->world, 10 * SECOND);
    return node;
}

// The pools of both coins have the same anchor on regtest.
WORLD_TEST(strangers_meet_in_the_built_in_pool_and_leave_that_of_bitcoin_alone)
{
    struct scene cash = {.world = world}, bitcoin = {.world = world};
    assert_true(pool_built_in_find(COIN_DAEMON_CASH, &cash.pool));
    assert_true(pool_built_in_find("regtest", &bitcoin.pool));
    cash.daemon = coin_daemon_new(world, "daemon", COIN_DAEMON_CASH);
    bitcoin.daemon = coin_daemon_new_built_in(world, "bitcoind", &bitcoin.pool);
    mainline_dht_new(world);
    struct shoal *other = start_stranger(&bitcoin, "other");
    struct shoal *ann = start_stranger(&cash, "ann"), *ben = start_stranger(&cash, "ben");
    world_until(world, !truth_at(shoal_ask(ann, "status"), "job.is_alone"), MINUTE);
    const char *link = rig_submit(rig_start(ann, "ana"), SHARE_BLOCK);
    world_until(world, node_credits(ben, link), MINUTE);
    assert_int_equal(coin_daemon_height(cash.daemon), HISTORY + 1);
    assert_int_equal(integer_at(shoal_ask(ben, "dht"), "rendezvous.addresses_found"), 1);
    assert_int_equal(node_peers(other), 0);
}

// The peer's daemon has the longer branch, so the node's best header is not its daemon's tip.
WORLD_TEST(node_mines_on_the_tip_of_its_daemon_while_a_longer_branch_is_parked)
{
    struct scene scene = begin(world), far = scene;
    const char *address = rig_address(scene.rig);
    far.daemon = coin_daemon_new(world, "far-daemon", COIN_DAEMON_CASH);
    for (int i = 0; i < 4; i++)
        find_block(world, scene.daemon, scene.rig);
    coin_daemon_mine(far.daemon, 7);
    coin_daemon_connect(scene.daemon, far.daemon);
    struct shoal *peer = scene_add_node(&far, "peer");
    shoal_seed(peer, scene.node);
    shoal_start(peer);
    world_advance(world, 5 * MINUTE);
    assert_int_equal(node_peers(scene.node), 1);
    assert_int_equal(find_block(world, scene.daemon, scene.rig).height, HISTORY + 5);
    assert_false(json_is_present(value_at(shoal_ask(scene.node, "status"), "banner")));
    // Either branch may win, so the five payments are unconfirmed.
    assert_int_equal(payments_count(scene.node, address), 0);
    assert_true(truth_at(shoal_ask(scene.node, "blocks"), "blocks.4.is_unconfirmed"));

    coin_daemon_mine(far.daemon, 4); // more than twice the work
    world_until(world, rig_works_on(scene.rig, coin_daemon_tip(far.daemon).id), 5 * SECOND);
    world_until(world, !truth_at(shoal_ask(scene.node, "blocks"), "blocks.4.is_unconfirmed"),
                MINUTE);
    assert_int_equal(payments_count(scene.node, address), 0);
    assert_int_equal(find_block(world, far.daemon, scene.rig).height, HISTORY + 12);
    assert_int_equal(node_height(peer), node_height(scene.node));
    assert_records(scene.node, scene.daemon, address);
    assert_records(peer, far.daemon, address);
}
