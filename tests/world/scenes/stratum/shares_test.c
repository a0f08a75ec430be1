// The way of a share from a miner to share-chain, disk and daemon, for each protocol and device.
#include <string.h>
#include "node/io/net/tcp.h"
#include "tests/world/actors/scene.h"

#define HASHES_PER_DIFFICULTY 4294967296.0

static struct json_value stored_share(struct shoal *node, const char *id)
{
    return shoal_ask(node, "{\"command\":\"share\",\"id\":\"%s\"}", id);
}

static void assert_found(struct shoal *node, int64_t shares, int64_t links, int64_t blocks)
{
    struct json_value found = value_at(shoal_ask(node, "status"), "found");
    assert_int_equal(integer_at(found, "shares"), shares);
    assert_int_equal(integer_at(found, "links"), links);
    assert_int_equal(integer_at(found, "blocks"), blocks);
}

WORLD_TEST(each_kind_of_share_counts)
{
    struct scene scene = scene_begin(world);
    struct rig *rig = rig_start(scene.node, "ben.rig");
    rig_submit(rig, SHARE_PLAIN);
    assert_found(scene.node, 0, 0, 0);
    const char *grain = rig_submit(rig, SHARE_GRAIN);
    assert_found(scene.node, 1, 0, 0);
    const char *link = rig_submit(rig, SHARE_LINK);
    assert_found(scene.node, 2, 1, 0);
    struct json_value credited = value_at(shoal_ask(scene.node, "credits"), "links.0");
    assert_string_equal(text_at(credited, "id"), link);
    assert_string_equal(text_at(stored_share(scene.node, grain), "address"), rig_address(rig));

    rig_submit(rig, SHARE_BLOCK);
    assert_found(scene.node, 3, 2, 1);
    struct coin_block block = coin_daemon_block(scene.daemon, HISTORY + 1);
    assert_int_equal(coin_daemon_paid(scene.daemon, HISTORY + 1, rig_address(rig)),
                     block.value_sats);
    assert_true(rig_works_on(rig, block.id));
    rig_submit(rig, SHARE_GRAIN);
    rig_disconnect(scene.rig);
    world_advance(world, SECOND);
    assert_int_equal(integer_at(shoal_ask(scene.node, "miners"), "miners.0.shares.accepted"), 5);
}

WORLD_TEST(connection_is_preferred_from_its_first_valid_share)
{
    struct scene scene = scene_begin(world);
    struct rig_share easy = rig_find(scene.rig, SHARE_TOO_EASY);
    rig_send(scene.rig, &easy);
    assert_false(host_is_preferred(world_host(world, "rigs")));
    assert_true(shoal_upgrade(scene.node));
    assert_false(host_is_preferred(world_host(world, "rigs")));
    rig_submit(scene.rig, SHARE_PLAIN);
    assert_true(host_is_preferred(world_host(world, "rigs")));
    assert_true(shoal_upgrade(scene.node));
    assert_true(host_is_preferred(world_host(world, "rigs")));
}

WORLD_TEST(easy_repeated_and_stale_shares_earn_nothing)
{
    struct scene scene = scene_begin(world);
    struct rig_share easy = rig_find(scene.rig, SHARE_TOO_EASY);
    struct rig_share grain = rig_find(scene.rig, SHARE_GRAIN);
    struct rig_share stale = rig_find(scene.rig, SHARE_GRAIN);
    assert_contains(rig_send(scene.rig, &easy), "23 ");
    assert_string_equal(rig_send(scene.rig, &grain), "accepted");
    assert_contains(rig_send(scene.rig, &grain), "22 ");
    coin_daemon_mine(scene.daemon, 1);
    world_advance(world, 30 * SECOND);
    assert_contains(rig_send(scene.rig, &stale), "21 ");
    assert_found(scene.node, 1, 0, 0);
}

WORLD_TEST(accepted_shares_survive_a_kill_right_after_their_answer)
{
    struct scene scene = scene_begin(world);
    const char *ids[3][2];
    for (enum rig_protocol i = RIG_V1; i <= RIG_V2_EXTENDED; i++) {
        struct rig *rig = rig_start_with(scene.node, "ben", i, nullptr);
        ids[i - RIG_V1][0] = rig_submit(rig, SHARE_LINK);
        ids[i - RIG_V1][1] = rig_submit(rig, SHARE_GRAIN);
        shoal_kill(scene.node);
        shoal_start(scene.node);
        scene_await_work(scene.node);
    }
    const char *address = owner_address(world, "devchain", "ben");
    for (size_t i = 0; i < 6; i++)
        assert_string_equal(text_at(stored_share(scene.node, ids[i / 2][i % 2]), "address"),
                            address);
    assert_int_equal(integer_at(shoal_ask(scene.node, "status"), "tip.height"), 3);
}

WORLD_TEST(stopping_node_asks_miners_to_reconnect_and_keeps_their_shares)
{
    struct scene scene = scene_begin(world);
    const char *link = rig_submit(scene.rig, SHARE_LINK);
    const char *grain = rig_submit(scene.rig, SHARE_GRAIN);
    shoal_stop(scene.node);
    world_advance(world, SECOND);
    assert_string_equal(rig_error(scene.rig), "pool asked to reconnect");

    shoal_start(scene.node);
    scene_await_work(scene.node);
    rig_submit(rig_start(scene.node, "ana.rig"), SHARE_LINK);
    struct json_value next = value_at(shoal_ask(scene.node, "credits"), "links.1");
    assert_string_equal(text_at(next, "anchor"), link);
    assert_int_equal(count_at(next, "included"), 1);
    assert_string_equal(text_at(next, "included.0.0"), grain);
}

// A signal to a process group can arrive twice.
WORLD_TEST(only_a_later_second_signal_shortens_the_time_for_miners_to_leave)
{
    struct scene scene = scene_begin(world);
    shoal_terminate(scene.node);
    shoal_terminate(scene.node);
    world_advance(world, SECOND);
    assert_true(shoal_is_running(scene.node));
    shoal_terminate(scene.node);
    world_advance(world, SECOND / 10);
    assert_false(shoal_is_running(scene.node));
}

static void send_junk(void *, struct net_connection *connection)
{
    static const char junk[] = "hello\nworld\n\x01\xff\n{\"id\":\n";
    for (int i = 0; i < 10; i++)
        net_connection_write(connection, junk, sizeof junk - 1);
}

static void ignore_answer(void *, struct net_connection *, const uint8_t *, size_t)
{
}

static void count_close(void *context, struct net_connection *, const char *)
{
    ++*(int *)context;
}

WORLD_TEST(client_without_stratum_is_closed_and_a_miner_on_its_host_stays)
{
    static const struct net_connection_events events = {
        .connected = send_junk, .received = ignore_answer, .closed = count_close};
    struct scene scene = scene_begin(world);
    const struct net_connect_options options = {.host = host_ip(shoal_host(scene.node)),
                                                .port = SHOAL_STRATUM_PORT};
    int closed = 0;
    net_connect(host_loop(world_host(world, "rigs")), &options, &events, &closed);
    world_advance(world, 2 * SECOND);
    assert_int_equal(closed, 1);
    rig_submit(scene.rig, SHARE_GRAIN);
}

// The place of the extranonce depends on device and version. `after` is how the coinbase continues.
static void assert_device_finds_a_block(struct world *world, uint8_t version, const char *agent,
                                        const char *after, size_t after_size_max)
{
    struct scene scene = scene_prepare(world);
    struct pool_error error;
    scene.pool.version = version;
    assert_true(pool_finish(&scene.pool, &error));
    scene.node = scene_add_node(&scene, "versioned");
    scene_start(&scene);
    struct rig *rig = rig_new(scene.node, &(struct rig_options){.name = "ben", .agent = agent});
    assert_true(rig_connect(rig));
    world_until(world, rig_has_job(rig), SECOND);
    if (!rig_job(rig)->has_root) { // a standard channel gets no coinbase
        assert_memory_equal(rig_job(rig)->coinbase2, after, 1);
        assert_in_range(rig_job(rig)->coinbase2_size, 4, after_size_max);
    }
    rig_submit(rig, SHARE_BLOCK);
    assert_true(coin_daemon_paid(scene.daemon, HISTORY + 1, rig_address(rig)) > 0);
}

WORLD_TEST_V1(nerdminer_has_only_the_locktime_after_its_extranonce, "a NerdMiner has no V2")
{
    assert_device_finds_a_block(world, 2, "NerdMinerV2/V1.7.0", (const char[]){HISTORY % 256}, 4);
}

// Its firmware looks for outputs after the extranonce.
WORLD_TEST(bitaxe_has_the_sequence_after_its_extranonce)
{
    assert_device_finds_a_block(world, 2, "bitaxe/BM1370/v2.14.2", "\xfe", 1000);
}

WORLD_TEST(bitaxe_finds_a_block_in_a_pool_of_version_1)
{
    assert_device_finds_a_block(world, 1, "bitaxe/BM1370/v2.14.2", "\x00", 5);
}

// Credit per hash is fair if the miner submits every grain, and each has the weight of its target.
WORLD_TEST(miner_with_a_minimum_difficulty_gets_grains_of_that_weight)
{
    struct scene scene = scene_begin(world);
    scene_wake_pool(&scene);
    const double minimum = 100 / HASHES_PER_DIFFICULTY;
    struct rig *rig = rig_start_with(scene.node, "ben", RIG_ANY,
                                     world_text(world, "sd=0.000000001,md=%.12f", minimum));
    assert_true(rig_difficulty(rig) >= minimum);
    double job_hashes = rig_difficulty(rig) * HASHES_PER_DIFFICULTY;
    const char *grain = rig_submit(rig, SHARE_GRAIN);
    rig_submit(scene.rig, SHARE_LINK);
    rig_submit(scene.rig, SHARE_LINK);

    struct json_value included = value_at(shoal_ask(scene.node, "credits"), "links.2.included.0");
    assert_string_equal(text_at(included, "0"), grain);
    assert_string_equal(text_at(included, "2"), "128"); // the lightest one above the minimum
    assert_true(job_hashes <= 128);
}

WORLD_TEST(solo_coinbase_differs_with_each_work_on_one_template)
{
    struct scene scene = scene_begin(world);
    struct rig *solo = rig_start_with(scene.node, "ben", RIG_ANY, "solo");
    const struct client_task before = rig_take(solo, 1);
    rig_submit(scene.rig, SHARE_LINK);
    world_advance(world, 2 * SECOND);
    const struct client_task after = rig_take(solo, 1);
    struct header first = header_decode(before.work.header);
    struct header second = header_decode(after.work.header);
    assert_memory_equal(before.extranonce2, after.extranonce2, sizeof(after.extranonce2));
    assert_false(hash_equal(&first.merkle_root, &second.merkle_root));
}
