// The policy of built-in pools: a node mines for the pool only while it is synced with a peer.
#include <string.h>
#include "sharechain/pool/built_in.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"

// No DHT node answers, so the node finds no peers by itself.
static struct shoal *add_node(const struct scene *scene, const char *name)
{
    struct shoal *node = scene_add_node(scene, name);
    shoal_configure(node, "first-node =\nrendezvous-node = 127.0.0.1:6881");
    return node;
}

// The nodes read the pool from a file: its id makes it built-in.
static struct scene prepare(struct world *world, const char *name)
{
    struct scene scene = {.world = world};
    assert_true(pool_built_in_find(name, &scene.pool));
    scene.daemon = coin_daemon_new_built_in(world, "daemon", &scene.pool);
    if (scene.pool.aux_chain != nullptr)
        scene.aux_daemon = coin_daemon_new(world, "aux-daemon", scene.pool.aux_chain->params.name);
    scene.node = add_node(&scene, "node");
    return scene;
}

static bool works_for_the_pool(struct shoal *node)
{
    struct json_value job = value_at(shoal_ask(node, "status"), "job");
    return json_is_present(job) && !truth_at(job, "is_alone");
}

static struct shoal *start_peer(const struct scene *scene)
{
    struct shoal *peer = add_node(scene, "peer");
    shoal_seed(peer, scene->node);
    shoal_start(peer);
    world_until(scene->world, works_for_the_pool(peer) && works_for_the_pool(scene->node), MINUTE);
    world_advance(scene->world, SECOND);
    return peer;
}

// Finds a block, and checks that it pays the rig alone and is no share.
static void assert_mines_solo(const struct scene *scene)
{
    int64_t links = node_height(scene->node), height = coin_daemon_height(scene->daemon) + 1;
    int64_t shares = integer_at(shoal_ask(scene->node, "status"), "found.shares");
    // On regtest, even the easiest solo job is harder than a block.
    struct rig_share share = rig_find_difficulty(scene->rig, rig_difficulty(scene->rig));
    assert_string_equal(rig_send(scene->rig, &share), "accepted");
    struct coin_block block = coin_daemon_block(scene->daemon, height);
    assert_int_equal(coin_daemon_paid(scene->daemon, height, rig_address(scene->rig)),
                     block.value_sats);
    assert_int_equal(node_height(scene->node), links);
    assert_int_equal(integer_at(shoal_ask(scene->node, "status"), "found.shares"), shares);
}

WORLD_TEST(node_of_a_built_in_pool_mines_solo_until_it_has_a_peer)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = prepare(world, "regtest");
    shoal_configure(scene.node, "pool = RegTest\nnotify-away = 1\nnotify = http://hook/");
    scene_start(&scene);
    assert_int_equal(shoal_logged(scene.node, POOL_BUILT_IN_PUBLIC), 1);
    assert_mines_solo(&scene);
    assert_true(shoal_logged(scene.node, "miners mine solo") > 0);
    assert_contains(json_as_text(world, shoal_ask(scene.node, "payouts")),
                    "while this node mines solo");
    assert_contains(text_at(shoal_ask(scene.node, "status"), "banner.text"), "Miners mine solo.");
    assert_contains(shoal_run(scene.node, "status --check"), "Miners mine solo");
    assert_int_equal(client_get(client_new(scene.node, "monitor"), "/readyz").status, 200);
    world_until(world, inbox_count(hook, "Miners mine solo.") == 1, 2 * MINUTE);

    struct shoal *peer = start_peer(&scene);
    assert_true(json_is_null(value_at(shoal_ask(scene.node, "status"), "banner")));
    assert_int_equal(shoal_logged(scene.node, "miners work for the pool"), 1);
    rig_submit(scene.rig, SHARE_BLOCK); // on the same connection
    world_until(world, node_height(peer) == 1, 10 * SECOND);
    world_until(world, inbox_count(hook, "\"solved\"") == 1, 2 * MINUTE);
}

// Returns the blocks of the last minute.
static int64_t hash_in_regtest_pool(struct world *world, const struct rig_options *options)
{
    struct scene scene = prepare(world, "bitcoincash-regtest");
    shoal_start(scene.node);
    struct shoal *peer = start_peer(&scene);
    struct rig *rig = rig_new(scene.node, options);
    assert_true(rig_connect(rig));
    world_until(world, rig_has_job(rig), MINUTE);
    int64_t before = 0;
    for (int second = 0; second < 180; second++) {
        if (second == 120)
            before = coin_daemon_height(scene.daemon);
        assert_true(rig_difficulty(rig) > 0.9e-6); // a link has 5e-10
        rig_mine(rig, 15000);
        world_advance(world, SECOND);
    }
    assert_true(node_height(peer) > 0);
    return coin_daemon_height(scene.daemon) - before;
}

WORLD_TEST(regtest_job_follows_the_hashrate_of_its_miner)
{
    const struct rig_options options = {.name = "ana", .has_vardiff = true};
    assert_in_range(hash_in_regtest_pool(world, &options), 1, 45);
}

WORLD_TEST(regtest_job_has_the_fixed_difficulty_of_its_miner)
{
    const struct rig_options options = {.name = "ana", .password = "d=0.00001"};
    assert_in_range(hash_in_regtest_pool(world, &options), 1, 45);
}

WORLD_TEST(lone_node_finds_its_solo_block_after_a_restore)
{
    coin_daemon_set_history(world, HISTORY_SHORT); // a first start reads all of it
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = prepare(world, "regtest");
    shoal_configure(scene.node, "notify = http://hook/");
    scene_start(&scene);
    world_advance(world, MINUTE);
    shoal_run(scene.node, "backup %s/saved", world_folder(world));
    assert_mines_solo(&scene);
    const struct coin_block block = coin_daemon_tip(scene.daemon);
    coin_daemon_mine(scene.daemon, 6);
    shoal_stop(scene.node);
    shoal_run(scene.node, "restore %s/saved --replace", world_folder(world));
    shoal_start(scene.node);
    world_until(world, inbox_count(hook, "restored_payments") == 1, 5 * MINUTE);
    assert_true(rig_connect(scene.rig));
    assert_mines_solo(&scene); // the backup lacks the miner's first share
    assert_contains(shoal_run(scene.node, "payouts --csv"), block.txid);
    assert_null(strstr(shoal_run(scene.node, "payouts --csv %s", rig_address(scene.rig)), "Note:"));
}

WORLD_TEST(lone_node_leaves_a_block_of_the_pool_unread_but_announces_its_own)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = prepare(world, "regtest");
    scene_start(&scene);
    start_peer(&scene);
    struct scene lone = scene;
    lone.node = add_node(&scene, "lone");
    shoal_configure(lone.node, "notify = http://hook/");
    shoal_start(lone.node);
    scene_await_work(lone.node);
    lone.rig = rig_start_with(lone.node, "cho", RIG_ANY, "x");
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, MINUTE);
    assert_mines_solo(&lone);
    coin_daemon_mine(scene.daemon, 6);
    world_advance(world, 11 * MINUTE);
    assert_int_equal(inbox_count(hook, "\"event\":\"payment\""), 1);
    assert_contains(shoal_run(lone.node, "payouts --csv"), "Gap in the records");

    // The summary after a restore does not wait for that block either.
    shoal_run(lone.node, "backup %s/saved", world_folder(world));
    shoal_stop(lone.node);
    shoal_run(lone.node, "restore %s/saved --replace", world_folder(world));
    shoal_start(lone.node);
    world_advance(world, 3 * MINUTE);
    lone.rig = rig_start_with(lone.node, "cho", RIG_ANY, "x");
    assert_mines_solo(&lone);
    coin_daemon_mine(scene.daemon, 6);
    world_until(world, inbox_count(hook, "\"event\":\"payment\"") == 2, 11 * MINUTE);
}

WORLD_TEST(two_minutes_without_a_peer_mean_solo_until_the_next_sync)
{
    struct scene scene = prepare(world, "regtest");
    scene_start(&scene);
    struct shoal *peer = start_peer(&scene);
    shoal_stop(peer);
    coin_daemon_mine(scene.daemon, 1); // ends the doubt
    world_advance(world, 110 * SECOND);
    rig_submit(scene.rig, SHARE_BLOCK);
    assert_int_equal(node_height(scene.node), 1);
    world_advance(world, 11 * SECOND);
    assert_mines_solo(&scene);

    shoal_start(peer);
    world_until(world, works_for_the_pool(scene.node) && works_for_the_pool(peer), MINUTE);
    world_advance(world, SECOND);
    rig_submit(scene.rig, SHARE_BLOCK);
    world_until(world, node_height(peer) == 2, 10 * SECOND);
}

WORLD_TEST(node_that_is_far_behind_mines_solo_until_it_has_caught_up)
{
    struct scene scene = prepare(world, "regtest");
    scene_start(&scene);
    struct shoal *peer = start_peer(&scene);
    struct rig *other = rig_start(peer, "bo.rig");
    world_cut(world, shoal_host(scene.node), shoal_host(peer));
    world_advance(world, 61 * SECOND);
    coin_daemon_mine(scene.daemon, 1); // ends the doubts
    world_advance(world, SECOND);
    while (node_height(peer) < 30) { // links soon get harder than blocks and jobs
        struct rig_share share = rig_find_difficulty(other, rig_difficulty(other));
        assert_string_equal(rig_send(other, &share), "accepted");
        world_advance(world, 100);
    }
    size_t solo = shoal_logged(scene.node, "miners mine solo");
    assert_true(works_for_the_pool(scene.node));
    int64_t height = node_height(peer);
    world_heal(world);
    world_until(world, node_height(scene.node) == height, 30 * SECOND);
    assert_int_equal(shoal_logged(scene.node, "miners mine solo"), solo + 1);
    world_until(world, works_for_the_pool(scene.node), 2 * SECOND);
}

WORLD_TEST(new_lone_node_with_work_does_not_say_that_it_waits_for_it)
{
    struct scene scene = prepare(world, "regtest");
    shoal_start(scene.node);
    world_advance(world, 20 * SECOND);
    assert_string_equal(text_at(shoal_ask(scene.node, "status"), "alerts.0.code"), "starting");
    const char *status = shoal_run(scene.node, "status");
    assert_null(strstr(status, "Waiting for work"));
    assert_null(strstr(status, "waits for a block template"));
    assert_null(strstr(status, " a day for ")); // a block is easier than a share
}

static bool has_gap(const struct scene *scene)
{
    struct json_value payments = client_read(client_new(scene->node, "owner"),
                                             "addresses/%s/payments", rig_address(scene->rig));
    return json_exists(json_first(value_at(payments, "gaps")));
}

WORLD_TEST(new_lone_node_reads_the_chain_at_once_and_has_no_gap)
{
    coin_daemon_set_history(world, 0);
    struct scene scene = prepare(world, "regtest");
    world_advance(world, 3 * HOUR);
    scene_start(&scene);
    for (int i = 0; i < 3; i++) {
        assert_mines_solo(&scene);
        world_advance(world, 2 * SECOND);
        assert_false(has_gap(&scene));
    }
    coin_daemon_mine(scene.daemon, 2);
    world_advance(world, 5 * SECOND);
    assert_false(has_gap(&scene));
}

WORLD_TEST(payout_window_gets_nothing_from_a_node_that_is_alone)
{
    struct scene scene = prepare(world, "regtest");
    scene_start(&scene);
    struct shoal *peer = start_peer(&scene);
    struct rig *absent = rig_start(peer, "bo.rig");
    for (int i = 0; i < 10; i++) {
        rig_submit(absent, SHARE_BLOCK);
        world_advance(world, 2 * SECOND);
    }
    assert_false(truth_at(shoal_ask(scene.node, "status"), "job.is_solo"));
    shoal_stop(peer);
    shoal_stop(scene.node);
    scene_start(&scene);
    assert_mines_solo(&scene);
    assert_true(shoal_upgrade(scene.node));
    assert_mines_solo(&scene);
}

WORLD_TEST(solo_jobs_of_a_lone_node_are_merged_and_renewed_every_half_minute)
{
    struct scene scene = prepare(world, "litecoin-regtest");
    scene_start(&scene);
    world_advance(world, 10 * SECOND);
    int64_t jobs = integer_at(shoal_ask(scene.node, "status"), "stratum.jobs_sent");
    world_advance(world, 100 * SECOND);
    assert_in_range(integer_at(shoal_ask(scene.node, "status"), "stratum.jobs_sent") - jobs, 2, 8);
    struct rig_share share = rig_find_difficulty(scene.rig, 1.0 / 256); // an auxiliary block
    assert_string_equal(rig_send(scene.rig, &share), "accepted");
    assert_int_equal(coin_daemon_paid(scene.aux_daemon, 1, rig_aux_address(scene.rig)),
                     coin_daemon_block(scene.aux_daemon, 1).value_sats);
}

WORLD_TEST(lone_node_prefers_its_fall_back_pool_to_solo)
{
    struct foreign_pool *foreign = foreign_pool_new(world, "foreign");
    struct scene scene = prepare(world, "regtest");
    shoal_configure(scene.node,
                    "upstream-url = %s\nupstream-user = {address}.{worker}\nupstream-back = 10",
                    foreign_pool_url(foreign));
    shoal_start(scene.node);
    struct rig *rig = rig_new(scene.node, &(struct rig_options){.name = "ana.rig"});
    assert_true(rig_connect(rig));
    world_until(world, rig_works_on(rig, foreign_pool_tip(foreign)), 25 * SECOND);
    assert_contains(text_at(shoal_ask(scene.node, "status"), "banner.text"), "Miners work for");
    assert_int_equal(shoal_logged(scene.node, "miners mine solo"), 0);

    struct shoal *peer = start_peer(&scene);
    world_until(world, rig_works_on(rig, coin_daemon_tip(scene.daemon).id), MINUTE);
    shoal_stop(peer);
    world_until(world, rig_works_on(rig, foreign_pool_tip(foreign)), 3 * MINUTE);
    assert_int_equal(count_at(shoal_ask(scene.node, "status"), "alerts"), 1);
    assert_null(strstr(text_at(shoal_ask(scene.node, "status"), "alerts.0.text"), "mine solo"));
}

WORLD_TEST(lone_node_mines_its_part_of_a_split_solo)
{
    struct foreign_pool *foreign = foreign_pool_new(world, "foreign");
    struct scene scene = prepare(world, "regtest");
    shoal_configure(scene.node, "upstream-url = foreign:3333\nupstream-share = 70");
    shoal_start(scene.node);
    scene.rig = rig_start(scene.node, "ana.rig");
    int here = 0, there = 0;
    for (int minute = 0; minute < 10; minute++) {
        world_advance(world, MINUTE);
        here += rig_works_on(scene.rig, coin_daemon_tip(scene.daemon).id);
        there += rig_works_on(scene.rig, foreign_pool_tip(foreign));
    }
    assert_int_equal(here, 3);
    assert_int_equal(there, 7);
    foreign_pool_stop(foreign);
    world_until(world, rig_works_on(scene.rig, coin_daemon_tip(scene.daemon).id), 2 * MINUTE);
    assert_mines_solo(&scene);
}

WORLD_TEST(lone_node_follows_changes_of_its_fall_back_pools)
{
    struct foreign_pool *foreign = foreign_pool_new(world, "foreign");
    struct scene scene = prepare(world, "regtest");
    shoal_configure(scene.node, "upstream-url = foreign:1");
    shoal_start(scene.node);
    scene.rig = rig_new(scene.node, &(struct rig_options){.name = "ana.rig"});
    assert_true(rig_connect(scene.rig));
    world_until(world, rig_has_job(scene.rig), 2 * MINUTE);
    shoal_configure(scene.node, "upstream-url =");
    shoal_run(scene.node, "reload");
    world_advance(world, SECOND);
    assert_mines_solo(&scene);

    shoal_configure(scene.node, "upstream-url = %s\nupstream-user = {address}.{worker}",
                    foreign_pool_url(foreign));
    shoal_run(scene.node, "reload");
    world_until(world, rig_works_on(scene.rig, foreign_pool_tip(foreign)), MINUTE);

    // When solo work ends, too, miners must reach their own backup pool.
    foreign_pool_stop(foreign);
    world_until(world, rig_works_on(scene.rig, coin_daemon_tip(scene.daemon).id), 2 * MINUTE);
    coin_daemon_stop(scene.daemon);
    world_until(world, !rig_is_connected(scene.rig), 70 * SECOND);
}

WORLD_TEST(lone_node_mines_solo_while_its_fall_back_pool_is_down)
{
    struct foreign_pool *foreign = foreign_pool_new(world, "foreign");
    struct scene scene = prepare(world, "regtest");
    foreign_pool_stop(foreign);
    shoal_configure(scene.node, "upstream-url = %s\nupstream-user = {address}.{worker}",
                    foreign_pool_url(foreign));
    shoal_start(scene.node);
    scene.rig = rig_new(scene.node, &(struct rig_options){.name = "ana.rig"});
    assert_true(rig_connect(scene.rig));
    world_until(world, rig_has_job(scene.rig), 2 * MINUTE);
    assert_mines_solo(&scene);
    assert_contains(text_at(shoal_ask(scene.node, "status"), "banner.text"), "Miners mine solo.");
    shoal_configure(scene.node, "upstream-back = 10");
    shoal_run(scene.node, "reload");
    world_advance(world, 5 * MINUTE);
    assert_mines_solo(&scene);

    foreign_pool_start(foreign);
    world_until(world, rig_works_on(scene.rig, foreign_pool_tip(foreign)), 3 * MINUTE);
    foreign_pool_stop(foreign);
    world_until(world, rig_works_on(scene.rig, coin_daemon_tip(scene.daemon).id), 2 * MINUTE);
    assert_mines_solo(&scene);
    assert_contains(text_at(shoal_ask(scene.node, "status"), "banner.text"), "Miners mine solo.");

    struct shoal *peer = add_node(&scene, "peer");
    shoal_seed(peer, scene.node);
    shoal_start(peer);
    world_until(world, works_for_the_pool(scene.node), MINUTE);
    world_advance(world, SECOND);
    rig_submit(scene.rig, SHARE_BLOCK); // still on the first connection
    world_until(world, node_height(peer) == 1, 10 * SECOND);
}

static struct scene begin_with_wrong_seed(struct world *world)
{
    struct scene scene = prepare(world, "regtest");
    struct shoal *seed = add_node(&scene, "seed");
    world_advance(world, 3 * HOUR); // a recent block would refute the seed's clock
    host_set_clock(shoal_host(seed), -5 * HOUR);
    shoal_start(seed);
    world_advance(world, 5 * SECOND);
    shoal_seed(scene.node, seed);
    shoal_start(scene.node);
    world_advance(world, MINUTE);
    return scene;
}

WORLD_TEST(wrong_clock_of_a_seed_is_reported_and_stops_no_solo_work)
{
    struct scene scene = begin_with_wrong_seed(world);
    assert_string_equal(text_at(shoal_ask(scene.node, "status"), "banner.code"), "clock");
    assert_int_equal(shoal_logged(scene.node, "not serving miners"), 0);
    scene.rig = rig_start(scene.node, "ana.rig");
    assert_mines_solo(&scene);
}

WORLD_TEST(failed_daemon_is_worse_than_a_clock_that_stops_no_work)
{
    struct scene scene = begin_with_wrong_seed(world);
    coin_daemon_stop(scene.daemon);
    world_advance(world, 10 * SECOND);
    struct json_value status = shoal_ask(scene.node, "status");
    assert_string_equal(text_at(status, "alerts.0.severity"), "warning"); // it has no miners
    assert_string_equal(text_at(status, "banner.code"), "daemon");
    assert_string_equal(text_at(status, "banner.level"), "error");
    assert_string_equal(text_at(status, "alerts.1.code"), "clock");
}

WORLD_TEST(clock_of_one_stranger_causes_no_warning)
{
    struct scene scene = prepare(world, "regtest");
    host_set_clock(world_host(world, "peer"), 5 * MINUTE);
    shoal_start(scene.node);
    start_peer(&scene);
    world_advance(world, 10 * MINUTE);
    assert_null(strstr(json_as_text(world, value_at(shoal_ask(scene.node, "status"), "alerts")),
                       "\"clocks_differ\""));
}

WORLD_TEST(clock_of_a_stranger_dates_no_link)
{
    struct scene scene = prepare(world, "regtest");
    world_advance(world, HOUR);
    host_set_clock(world_host(world, "peer"), -5 * MINUTE);
    shoal_start(scene.node);
    start_peer(&scene);
    struct rig *rig = rig_start(scene.node, "rig");
    world_advance(world, MINUTE);
    rig_submit(rig, SHARE_BLOCK);
    int64_t now_s = world_start(world) + world_elapsed(world) / SECOND;
    assert_in_range(integer_at(shoal_ask(scene.node, "status"), "tip.time"), now_s - 40, now_s);
}

WORLD_TEST(built_in_pool_has_no_first_node)
{
    struct scene scene = prepare(world, "regtest");
    shoal_configure(scene.node, "first-node = 1");
    assert_false(shoal_try_start(scene.node));
    assert_contains(shoal_log(scene.node), "first-node: not allowed in the built-in pool regtest");
}

WORLD_TEST(name_of_a_built_in_pool_in_another_pool_file_has_no_effect)
{
    struct pool_error error;
    struct scene scene = prepare(world, "regtest");
    scene.pool.outputs--;
    assert_true(pool_finish(&scene.pool, &error));
    scene.node = scene_add_node(&scene, "founder");
    scene_start(&scene);
    assert_true(works_for_the_pool(scene.node));
    assert_int_equal(shoal_logged(scene.node, "public pool"), 0);
}

WORLD_TEST(daemon_with_another_anchor_is_refused_and_the_next_one_used)
{
    struct scene scene = prepare(world, "regtest");
    struct coin_daemon *other = coin_daemon_new(world, "other", "regtest");
    coin_daemon_mine(other, 1);
    shoal_configure(scene.node, "daemon = %s, %s", coin_daemon_url(other),
                    coin_daemon_url(scene.daemon));
    scene_start(&scene);
    struct json_value refused = value_at(shoal_ask(scene.node, "daemons"), "daemons.0");
    assert_string_equal(text_at(refused, "state"), "wrong chain");
    assert_contains(text_at(refused, "error"), "another block at height 0 than the pool's anchor");
    assert_contains(text_at(refused, "error"), coin_daemon_block(other, 0).id);
    assert_true(rig_works_on(scene.rig, coin_daemon_tip(scene.daemon).id));
}
