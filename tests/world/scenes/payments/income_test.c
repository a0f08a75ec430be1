// Documents and commands count only the hashrate that works here.
#include <math.h>
#include <string.h>
#include "node/base/text/units.h"
#include "sharechain/pool/built_in.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/scene.h"
#include "tests/world/command.h"

static struct scene begin(struct scene scene, int split)
{
    struct foreign_settings *settings = foreign_pool_settings(foreign_pool_new(scene.world, "old"));
    settings->pow = scene.pool.chain->pow;
    settings->difficulty = settings->pow == POW_SCRYPT ? 1e-4 : 1e-9;
    shoal_configure(
        scene.node,
        "upstream-url = old:3333\nupstream-share = %d\nupstream-user = {address}.{worker}", split);
    scene_start(&scene);
    return scene;
}

static void mine(const struct scene *scene, struct rig *rig)
{
    world_advance(scene->world, 10 * SECOND);
    struct rig_share share = rig_find_difficulty(rig, 1.001 * rig_difficulty(rig));
    assert_string_equal(rig_send(rig, &share), "accepted");
}

static void assert_part(struct json_value document, const char *part, const char *all, int percent)
{
    assert_int_equal(lround(100 * number_at(document, part) / number_at(document, all)), percent);
}

// One share is enough for all figures to follow.
static void assert_percent_here(const struct scene *scene, int percent)
{
    char rate[UNITS_TEXT_SIZE];
    mine(scene, scene->rig);
    const char *text = shoal_run(scene->node, "status");
    struct json_value stratum = value_at(shoal_ask(scene->node, "status"), "stratum");
    struct json_value address = shoal_ask(
        scene->node, "{\"command\":\"address\",\"address\":\"%s\"}", rig_address(scene->rig));
    assert_part(stratum, "hashrate_here", "hashrate_10m", percent);
    assert_part(shoal_ask(scene->node, "activity"), "hashrate_here", "hashrate_10m", percent);
    assert_part(address, "earnings.hashrate", "hashrate_1h", percent);
    assert_part(address, "earnings.split_hashrate", "hashrate_1h", 100 - percent);
    assert_int_equal(integer_at(address, "workers.0.fall_back_percent"), 100 - percent);
    assert_int_equal(strstr(text, "of that works here") != nullptr, percent > 0 && percent < 100);
    assert_int_equal(strstr(text, "all of that works for") != nullptr, percent == 0);
    units_hashrate(number_at(address, "earnings.hashrate"), rate);
    if (percent > 0 && truth_at(address, "earnings.has_estimates"))
        assert_contains(text, world_text(scene->world, "a day for %s", rate));
    else
        assert_null(strstr(text, "a day for"));
}

static void assert_follows_a_fall_back(struct world *world, int split)
{
    struct scene scene = begin(scene_prepare(world), split);
    assert_percent_here(&scene, 100 - split);
    coin_daemon_stop(scene.daemon);
    world_advance(world, 3 * MINUTE);
    assert_percent_here(&scene, 0);
    assert_contains(shoal_run(scene.node, "workers"), "fall-back 100 %");
    coin_daemon_start(scene.daemon);
    world_advance(world, MINUTE);
    assert_percent_here(&scene, 0); // the node has work, but the miners have not returned yet
    world_advance(world, 6 * MINUTE);
    assert_percent_here(&scene, 100 - split);
}

WORLD_TEST(income_leaves_out_a_fall_back)
{
    assert_follows_a_fall_back(world, 0);
}

WORLD_TEST(income_leaves_out_a_split_and_its_fall_back)
{
    assert_follows_a_fall_back(world, 90);
}

WORLD_TEST(node_that_is_alone_counts_its_part_of_a_split_as_solo)
{
    struct scene scene = {.world = world};
    assert_true(pool_built_in_find("regtest", &scene.pool));
    scene.daemon = coin_daemon_new_built_in(world, "daemon", &scene.pool);
    scene.node = scene_add_node(&scene, "node");
    shoal_configure(scene.node, "first-node =\nrendezvous-node = 127.0.0.1:6881");
    scene = begin(scene, 90);
    world_advance(world, 7 * MINUTE);
    assert_percent_here(&scene, 10);
    assert_part(shoal_ask(scene.node, "status"), "stratum.hashrate_solo", "stratum.hashrate_here",
                100);
}

WORLD_TEST(miner_that_falls_back_alone_is_left_out_alone)
{
    struct scene scene = scene_prepare_merged(world);
    shoal_configure(scene.node, "aux-required = 1");
    scene = begin(scene, 0);
    struct rig *staying =
        rig_new(scene.node, &(struct rig_options){.name = "ben.rig", .has_no_aux_address = true});
    assert_true(rig_connect(staying));
    coin_daemon_stop(scene.aux_daemon);
    world_advance(world, 15 * MINUTE);
    assert_percent_here(&scene, 0);
    mine(&scene, staying);
    struct json_value stratum = value_at(shoal_ask(scene.node, "status"), "stratum");
    assert_true(number_at(stratum, "hashrate_here") > 0);
    assert_true(number_at(stratum, "hashrate_here") < number_at(stratum, "hashrate_10m"));
}

WORLD_TEST(status_promises_solo_miners_nothing_from_the_pool)
{
    struct scene scene = begin(scene_prepare(world), 90);
    mine(&scene, rig_start_with(scene.node, "ben.rig", RIG_ANY, "solo"));
    assert_part(shoal_ask(scene.node, "status"), "stratum.hashrate_solo", "stratum.hashrate_10m",
                10);
    struct json_value income = value_at(shoal_ask(scene.node, "status"), "income");
    assert_true(json_is_null(value_at(income, "own")));
    assert_part(income, "solo.payment.sats", "block_sats", 100);
    assert_part(income, "solo.payment.wait_s", "solo.solo_wait_s", 100);
}

WORLD_TEST(status_of_a_large_site_adds_up_the_connected_addresses)
{
    struct scene scene = scene_begin(world);
    struct rig *rigs[20];
    for (size_t i = 0; i < 20; i++) {
        rigs[i] = rig_start(scene.node, world_text(world, "owner%zu", i));
        mine(&scene, rigs[i]);
    }
    for (size_t left = 20; left > 0; left--) {
        double sats = 0;
        for (size_t i = 0; i < left; i++)
            sats += number_at(shoal_ask(scene.node, "{\"command\":\"address\",\"address\":\"%s\"}",
                                        rig_address(rigs[i])),
                              "earnings.sats_per_day");
        struct json_value status = shoal_ask(scene.node, "status");
        assert_int_equal(integer_at(status, "income.addresses"), left);
        assert_true(fabs(number_at(status, "income.own.sats_per_day") / sats - 1) < 0.01);
        rig_disconnect(rigs[left - 1]);
        world_advance(world, SECOND);
    }
    assert_true(json_is_null(value_at(shoal_ask(scene.node, "status"), "income.own")));
}

// Neither miner has a share in the share-chain.
WORLD_TEST(only_miner_with_an_auxiliary_address_is_promised_that_coin)
{
    struct scene scene = scene_prepare_merged(world);
    scene_start(&scene);
    struct rig *solo = rig_start_with(scene.node, "ben.rig", RIG_ANY, "solo");
    struct rig *without =
        rig_new(scene.node, &(struct rig_options){.name = "eva.rig", .has_no_aux_address = true});
    assert_true(rig_connect(without));
    world_advance(world, 10 * SECOND);
    rig_submit(solo, SHARE_PLAIN);
    rig_submit(without, SHARE_PLAIN);
    struct json_value income = value_at(shoal_ask(scene.node, "status"), "income");
    assert_true(number_at(income, "own.aux_sats_per_day") == 0);
    assert_true(json_is_null(value_at(income, "own.aux_payment")));
    assert_part(income, "solo.aux_payment.wait_s", "solo.payment.wait_s", 50);
    struct json_value page =
        shoal_ask(scene.node, "{\"command\":\"address\",\"address\":\"%s\"}", rig_address(solo));
    assert_part(page, "earnings.solo.aux_block_s", "earnings.solo.block_s", 50);
}

WORLD_TEST(solo_miner_is_promised_the_coins_of_its_login_whatever_its_old_shares_name)
{
    struct scene scene = scene_prepare_merged(world);
    scene_start(&scene);
    scene_share_payouts(&scene);
    rig_disconnect(scene.rig);
    struct rig *solo = rig_new(
        scene.node,
        &(struct rig_options){.name = "ana.rig", .password = "solo", .has_no_aux_address = true});
    assert_true(rig_connect(solo));
    world_advance(world, 10 * SECOND);
    rig_submit(solo, SHARE_PLAIN);
    struct json_value page =
        shoal_ask(scene.node, "{\"command\":\"address\",\"address\":\"%s\"}", rig_address(solo));
    assert_true(number_at(page, "earnings.solo.block_s") > 0);
    assert_true(json_is_null(value_at(page, "earnings.solo.aux_value_sats")));
}
