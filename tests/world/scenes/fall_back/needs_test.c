// Fall-back and split give a device only terms that it can use.
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

#define SPLIT   "upstream-share = 100"
#define BY_KIND "a channel of Stratum V2 states its own needs"
#define MINIMUM "md=0.001" // above FOREIGN_POOL_DIFFICULTY

struct stage {
    struct scene scene;
    struct world *world;
    struct shoal *node;
    struct foreign_pool *pool;
    struct foreign_settings *settings;
};

// The node has work, and no miner yet.
static struct stage begin(struct world *world, const char *configuration)
{
    struct stage stage = {
        .scene = scene_prepare(world), .world = world, .pool = foreign_pool_new(world, "old")};
    stage.node = stage.scene.node;
    stage.settings = foreign_pool_settings(stage.pool);
    stage.settings->habits.pays = stage.scene.pool.chain;
    shoal_configure(stage.node, "upstream-url = old:3333\n%s", configuration);
    shoal_start(stage.node);
    scene_await_work(stage.node);
    return stage;
}

static struct rig *add_miner(const struct stage *stage, struct rig_options options)
{
    options.name = options.name != nullptr ? options.name : "ana.rig";
    struct rig *rig = rig_new(stage->node, &options);
    assert_true(rig_connect(rig));
    world_advance(stage->world, SECOND);
    return rig;
}

// No grain of a world is as hard as NiceHash needs.
static struct rig *add_device(const struct stage *stage, const char *name)
{
    struct device_model model = *device_model_get(name);
    model.difficulty_min = 0;
    return add_miner(stage, (struct rig_options){.model = &model});
}

static bool works_for(const struct rig *rig, const struct foreign_pool *pool)
{
    return rig_works_on(rig, foreign_pool_tip(pool));
}

// The miner reconnects as a device does, and can use each job. Returns its new connections.
static int run(const struct stage *stage, struct rig *rig, int seconds)
{
    int count = 0;
    for (int i = 0; i < seconds; i++) {
        world_advance(stage->world, SECOND);
        assert_null(rig_unusable(rig));
        count += !rig_is_connected(rig) && rig_connect(rig);
    }
    return count;
}

static void assert_stays(const struct stage *stage, struct rig *rig, const char *why)
{
    assert_int_equal(run(stage, rig, 5), 0);
    assert_true(rig_works_on(rig, coin_daemon_tip(stage->scene.daemon).id));
    assert_contains(text_at(shoal_ask(stage->node, "miners"), "miners.0.split_obstacle"), why);
    assert_contains(text_at(shoal_ask(stage->node, "status"), "upstream.warning"), why);
}

WORLD_TEST_V1(split_gives_each_device_enough_extranonce_or_leaves_it_out, BY_KIND)
{
    static const char *const names[] = {"Avalon", "NerdQAxe", "NiceHash", "unknown",
                                        "Braiins Hashpower"};
    struct stage stage = begin(world, SPLIT);
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        size_t least = device_model_get(names[i])->extranonce2_min;
        stage.settings->extranonce2_size = least - 1;
        struct rig *rig = add_device(&stage, names[i]);
        assert_true(rig_connect(rig)); // The node knows the pool by now.
        assert_stays(&stage, rig, world_text(world, "leaves %zu bytes", least - 1));
        stage.settings->extranonce2_size = least;
        assert_in_range(run(&stage, rig, 130), 0, 1);
        assert_true(works_for(rig, stage.pool));
        rig_disconnect(rig);
        world_advance(world, 2 * MINUTE);
    }
}

WORLD_TEST_V1(device_with_all_bytes_repeats_nothing_if_it_was_away_while_the_job_was_resent,
              BY_KIND)
{
    struct stage stage = begin(world, SPLIT);
    stage.settings->extranonce2_size = 3;
    stage.settings->resends = 9;
    struct rig *rig = add_device(&stage, "Avalon");
    run(&stage, rig, 10);
    world_advance(world, 28 * SECOND - world_elapsed(world) % (30 * SECOND));
    rig_disconnect(rig);
    world_advance(world, 3 * SECOND);
    run(&stage, rig, 20);
    assert_true(works_for(rig, stage.pool) && foreign_pool_counts(stage.pool).connections == 1);
    assert_true(rig_hashing_time(rig).repeated_ms == 0);
}

WORLD_TEST_V1(unknown_device_falls_back_to_a_pool_that_leaves_four_bytes, BY_KIND)
{
    struct stage stage = begin(world, "");
    stage.settings->extranonce2_size = 4;
    struct rig *rig =
        add_miner(&stage, (struct rig_options){.agent = "newminer/1.0", .keeps_extranonce = true});
    coin_daemon_stop(stage.scene.daemon);
    assert_int_equal(run(&stage, rig, 90), 1);
    rig_submit(rig, SHARE_FOREIGN);
    assert_int_equal(foreign_pool_counts(stage.pool).accepted, 1);
}

WORLD_TEST(split_that_leaves_some_miners_out_is_a_problem_until_it_takes_them)
{
    struct stage stage = begin(world, SPLIT);
    rig_submit(add_miner(&stage, (struct rig_options){.name = "ben.rig"}), SHARE_FOREIGN);
    add_miner(&stage, (struct rig_options){.password = MINIMUM});
    struct rig *rig = add_miner(&stage, (struct rig_options){.password = MINIMUM});
    for (int i = 0; i < 4; i++) { // also after the pool has been asked again
        world_advance(world, 65 * SECOND);
        struct json_value status = shoal_ask(stage.node, "status");
        assert_string_equal(text_at(status, "banner.code"), "upstream_unsuited");
        struct json_value health = client_read(client_new(stage.node, "probe"), "/healthz");
        assert_string_equal(text_at(health, "problems.0"), "split");
        assert_contains(text_at(status, "banner.text"), "2 miners");
        assert_int_equal(shoal_try(stage.node, "status --strict").status, 1);
    }
    stage.settings->habits.suggestion = FOREIGN_ANNOUNCES;
    world_until(world, works_for(rig, stage.pool), 3 * MINUTE);
    world_advance(world, 5 * SECOND);
    assert_true(json_is_null(value_at(shoal_ask(stage.node, "status"), "banner")));
}

WORLD_TEST(rented_hashrate_keeps_seven_bytes_and_its_connection)
{
    static const char *const agents[] = {"", "market/1.0", "NiceHash/1.0.0"};
    struct stage stage = begin(world, "");
    struct rig *rigs[3];
    for (size_t i = 0; i < 3; i++) {
        rigs[i] =
            add_miner(&stage, (struct rig_options){.agent = agents[i],
                                                   .model = device_model_get("Braiins Hashpower")});
        rig_submit(rigs[i], SHARE_GRAIN);
    }
    coin_daemon_stop(stage.scene.daemon);
    for (size_t i = 0; i < 3; i++) {
        world_until(world, works_for(rigs[i], stage.pool), 2 * MINUTE);
        rig_submit(rigs[i], SHARE_FOREIGN);
    }
    assert_int_equal(foreign_pool_counts(stage.pool).accepted, 3);
}

WORLD_TEST_V1(another_node_keeps_eight_bytes, "nodes use Stratum V1")
{
    struct stage stage = begin(world, SPLIT);
    add_device(&stage, "S21");
    struct rig *node = add_miner(&stage, (struct rig_options){.agent = "shoal/1"});
    assert_int_equal(rig_take(node, 1).extranonce2_size, 8);
}

WORLD_TEST(nicehash_is_split_only_at_its_least_difficulty)
{
    struct stage stage = begin(world, SPLIT);
    stage.settings->difficulty = 16384;
    struct rig *rig =
        add_miner(&stage, (struct rig_options){.agent = "NiceHash/1.0.0", .has_vardiff = true});
    assert_stays(&stage, rig, "difficulty 16384, but a miner needs at least 524288");
    stage.settings->habits.suggestion = FOREIGN_ANNOUNCES;
    world_until(world, works_for(rig, stage.pool), 2 * MINUTE);
    assert_true(rig_difficulty(rig) > 524287);
    assert_true(foreign_pool_counts(stage.pool).minimum == 524288);
    assert_int_equal(foreign_pool_counts(stage.pool).connections, 2);
    assert_true(json_is_null(value_at(shoal_ask(stage.node, "status"), "upstream.warning")));
}

WORLD_TEST(miner_leaves_a_pool_that_lowers_its_difficulty_and_others_stay)
{
    struct foreign_pool *next = foreign_pool_new(world, "next");
    struct stage stage = begin(world, "upstream-url = next:3333");
    stage.settings->difficulty = foreign_pool_settings(next)->difficulty = 1;
    struct rig *rig = add_miner(&stage, (struct rig_options){.password = MINIMUM});
    struct rig *other = add_miner(&stage, (struct rig_options){.password = "d=0.001"});
    coin_daemon_stop(stage.scene.daemon);
    world_until(world, works_for(rig, stage.pool), 2 * MINUTE);
    stage.settings->difficulty = FOREIGN_POOL_DIFFICULTY;
    world_until(world, works_for(rig, next) || rig_difficulty(rig) < 0.0009, MINUTE);
    assert_true(works_for(rig, next) && works_for(other, stage.pool));

    foreign_pool_settings(next)->difficulty = FOREIGN_POOL_DIFFICULTY;
    world_until(world, !rig_is_connected(rig), MINUTE);
    assert_contains(text_at(shoal_ask(stage.node, "miners"), "refused.0.reason"),
                    "Difficulty too low");
    world_advance(world, 10 * SECOND);
    assert_false(rig_connect(rig)); // so that it fails over
    assert_int_equal(foreign_pool_counts(next).connections, 1);
    assert_true(rig_connect(other));
    coin_daemon_start(stage.scene.daemon);
    world_advance(world, 30 * SECOND);
    assert_true(rig_connect(rig));
}

WORLD_TEST_V1(device_leaves_a_pool_whose_coinbase_grows, BY_KIND)
{
    struct foreign_pool *next = foreign_pool_new(world, "next");
    struct stage stage = begin(world, "upstream-url = next:3333");
    foreign_pool_settings(next)->habits = stage.settings->habits;
    struct rig *rig = add_miner(
        &stage, (struct rig_options){.model = device_model_get("NerdMiner"), .password = "solo"});
    coin_daemon_stop(stage.scene.daemon);
    world_until(world, works_for(rig, stage.pool), 2 * MINUTE);
    stage.settings->padding = 200;
    assert_int_equal(run(&stage, rig, 35), 0);
    assert_true(works_for(rig, next));
    assert_contains(text_at(shoal_ask(stage.node, "status"), "upstream.warning"), "at most 255");
}

WORLD_TEST(scrypt_miner_needs_no_version_rolling)
{
    struct scene scene = scene_prepare_merged(world);
    struct foreign_pool *pool = foreign_pool_new(world, "old");
    foreign_pool_settings(pool)->version_mask = 0;
    shoal_configure(scene.node, "upstream-url = old:3333\n" SPLIT);
    scene_start(&scene);
    world_until(world, works_for(scene.rig, pool), 5 * SECOND);
}

WORLD_TEST_V1(pool_gets_the_wish_of_a_small_miner_and_then_its_shares, "a channel suggests nothing")
{
    struct stage stage = begin(world, SPLIT);
    stage.settings->difficulty = 10000;
    stage.settings->habits.suggestion = FOREIGN_ANNOUNCES;
    struct rig *rig =
        add_miner(&stage, (struct rig_options){.has_vardiff = true, .suggested = 0.000001});
    assert_contains(shoal_run(stage.node, "status"), "shares: 0 accepted");
    assert_contains(shoal_run(stage.node, "status"), "Its difficulty is 10000.");
    world_advance(world, 30 * SECOND);
    rig_submit(rig, SHARE_FOREIGN);
    assert_contains(shoal_run(stage.node, "status"), "shares: 1 accepted");

    // The pool has confirmed the suggestion, so the next connection makes it again.
    foreign_pool_send_reconnect(stage.pool, "[]");
    world_advance(world, 35 * SECOND);
    assert_int_equal(foreign_pool_counts(stage.pool).connections, 2);
    assert_true(rig_difficulty(rig) < 1);
}

WORLD_TEST_V1(pool_that_has_ignored_the_floor_of_the_chips_is_asked_again_later, BY_KIND)
{
    struct stage stage = begin(world, SPLIT);
    stage.settings->difficulty = 256;
    struct rig *rig = add_miner(
        &stage, (struct rig_options){.agent = "NerdEKO/BM1370/v1.0.36", .has_vardiff = true});
    world_until(world, works_for(rig, stage.pool), 5 * SECOND);
    assert_int_equal(foreign_pool_counts(stage.pool).connections, 2);
    stage.settings->habits.suggestion = FOREIGN_ANNOUNCES;
    world_advance(world, 5 * MINUTE);
    foreign_pool_send_reconnect(stage.pool, "[]");
    world_until(world, works_for(rig, stage.pool) && rig_difficulty(rig) > 2047, 5 * SECOND);
}

WORLD_TEST_V1(floor_of_the_chips_does_not_undo_the_difficulty_of_the_password, BY_KIND)
{
    struct stage stage = begin(world, SPLIT "\nupstream-password = {options},id=9999");
    stage.settings->difficulty = 256;
    stage.settings->habits.suggestion = FOREIGN_RAISES;
    stage.settings->habits.heeds_password = true;
    struct rig *rig =
        add_miner(&stage, (struct rig_options){.agent = "NerdEKO/BM1370", .password = "d=4096"});
    world_advance(world, 35 * SECOND);
    assert_true(works_for(rig, stage.pool) && rig_difficulty(rig) > 4095);

    stage.settings->habits.heeds_password = false;
    add_miner(&stage, (struct rig_options){.agent = "NerdEKO/BM1370", .has_vardiff = true});
    assert_true(foreign_pool_counts(stage.pool).suggested == 2048); // id= is another option
}

WORLD_TEST(turn_begins_on_a_new_connection_if_the_idle_one_has_lost_its_difficulty)
{
    struct stage stage = begin(world, "upstream-share = 10");
    stage.settings->difficulty = 1;
    stage.settings->fades = true;
    struct rig *rig = add_miner(&stage, (struct rig_options){.password = MINIMUM});
    int seconds_there = 0;
    for (int second = 0; second < 1200; second += 2) {
        world_advance(world, 2 * SECOND);
        if (!works_for(rig, stage.pool))
            continue;
        seconds_there += 2;
        assert_true(number_at(shoal_ask(stage.node, "status"), "upstream.pools.0.difficulty") >
                    0.001);
    }
    assert_in_range(seconds_there, 116, 120);
    assert_in_range(foreign_pool_counts(stage.pool).connections, 2, 4);
}

// The latest job is always one of the wider pool.
WORLD_TEST_V1(two_pools_with_different_rooms_cause_no_loop_of_reconnections, BY_KIND)
{
    struct foreign_pool *wide = foreign_pool_new(world, "wide");
    struct stage stage = begin(world, "upstream-url = wide:3333\n" SPLIT);
    stage.settings->extranonce2_size = 4;
    struct rig *rented = add_device(&stage, "Braiins Hashpower");
    struct rig *rig = add_device(&stage, "S21");
    world_until(world, !rig_is_connected(rig), 5 * SECOND);
    foreign_pool_send_job(wide, false);
    assert_int_equal(run(&stage, rig, 30), 1);
    assert_true(works_for(rig, stage.pool) && works_for(rented, wide));
}

// Makes the pool's coinbase too long for a NerdMiner. The scene's rig stays connected.
static void grow_pool(struct stage *stage)
{
    stage->scene.rig = rig_start(stage->node, "owner");
    scene_wake_pool(&stage->scene);
    for (int i = 0; i < 6; i++) {
        struct rig *rig = rig_start(stage->node, world_text(stage->world, "payee%d", i));
        rig_submit(rig, SHARE_GRAIN);
        rig_disconnect(rig);
    }
    rig_submit(stage->scene.rig, SHARE_LINK);
    scene_share_payouts(&stage->scene);
}

static void reload(const struct stage *stage, const char *configuration)
{
    shoal_configure(stage->node, "%s", configuration);
    shoal_reload(stage->node);
}

WORLD_TEST_V1(presumed_limit_keeps_only_a_diverted_device_from_the_fall_back_pool, BY_KIND)
{
    struct stage stage = begin(world, "");
    stage.settings->padding = 200;
    grow_pool(&stage);
    struct rig *diverted =
        rig_new(stage.node, &(struct rig_options){.name = "ben.rig", .agent = "SparkMiner/2.9"});
    rig_connect(diverted);
    world_until(world, rig_works_on(diverted, coin_daemon_tip(stage.scene.daemon).id), 5 * SECOND);
    assert_true(rig_coinbase_size(diverted) <= 255);
    struct rig *rig =
        add_miner(&stage, (struct rig_options){.agent = "SparkMiner/2.8", .password = "solo"});
    coin_daemon_stop(stage.scene.daemon);
    world_until(world, works_for(rig, stage.pool), 2 * MINUTE);
    assert_true(rig_coinbase_size(rig) > 255);
}

// The other node's coinbase is one that shoal has made, and its owner may never have tried it.
WORLD_TEST_V1(presumed_limit_applies_at_the_own_pool_and_can_be_tried, BY_KIND)
{
    struct stage stage = begin(world, "stratum-public = 1\nupstream-url =");
    grow_pool(&stage);
    struct shoal *home = scene_add_node(&stage.scene, "home");
    shoal_configure(home, "daemon =\nupstream-url = pool");
    shoal_seed(home, stage.node);
    shoal_start(home);
    world_advance(world, 2 * MINUTE);
    struct rig *rig =
        rig_new(home, &(struct rig_options){.name = "ben.rig", .agent = "SparkMiner/2.9"});
    rig_connect(rig);
    world_until(world, !rig_is_connected(rig), MINUTE);
    struct json_value refused = value_at(shoal_ask(home, "miners"), "refused.0");
    assert_string_equal(text_at(refused, "cause"), "presumed_limit");
    assert_int_equal(integer_at(refused, "coinbase_max"), 255);

    shoal_configure(home, "stratum-device-override = SparkMiner");
    shoal_reload(home);
    run(&stage, rig, 130);
    assert_true(rig_coinbase_size(rig) > 255);
}

WORLD_TEST_V1(diverted_device_stays_at_its_pool_whatever_the_others_do, BY_KIND)
{
    struct stage stage = begin(world, "upstream-back = 10");
    stage.settings->extranonce2_size = 6;
    grow_pool(&stage);
    struct rig *rig = add_device(&stage, "NerdMiner");
    assert_int_equal(run(&stage, rig, 10), 1);
    assert_true(works_for(rig, stage.pool));
    assert_int_equal(rig_take(add_device(&stage, "unknown"), 1).extranonce2_size, 7);
    assert_int_equal(integer_at(shoal_ask(stage.node, "status"), "upstream.miners"), 0);

    uint64_t interruptions = rig_interruptions(rig);
    reload(&stage, "upstream-share = 1");
    world_advance(world, 10 * SECOND);
    reload(&stage, "upstream-share = 0");
    coin_daemon_stop(stage.scene.daemon);
    world_until(world, works_for(stage.scene.rig, stage.pool), 2 * MINUTE);
    coin_daemon_start(stage.scene.daemon);
    world_until(world, !works_for(stage.scene.rig, stage.pool), 2 * MINUTE);
    assert_int_equal(rig_interruptions(rig), interruptions);
    rig_submit(rig, SHARE_FOREIGN);
    assert_int_equal(foreign_pool_counts(stage.pool).accepted, 1);
}

WORLD_TEST_V1(diverted_device_keeps_its_connection_over_a_live_upgrade, BY_KIND)
{
    struct stage stage = begin(world, "");
    grow_pool(&stage);
    struct rig *rig = add_device(&stage, "NerdMiner");
    assert_true(shoal_upgrade(stage.node));
    assert_int_equal(run(&stage, rig, 10), 0);
    rig_submit(rig, SHARE_FOREIGN);
    assert_int_equal(foreign_pool_counts(stage.pool).accepted, 1);
}

static void assert_solo_within(const struct stage *stage, struct rig *rig, int64_t ms)
{
    world_until(stage->world, rig_works_on(rig, coin_daemon_tip(stage->scene.daemon).id), ms);
    assert_null(rig_unusable(rig));
    assert_true(truth_at(shoal_ask(stage->node, "miners"), "refused.0.is_solo"));
}

WORLD_TEST_V1(diverted_device_mines_solo_when_its_pool_fails_changes_or_is_removed, BY_KIND)
{
    struct stage stage = begin(world, "");
    grow_pool(&stage);
    struct rig *rig = add_device(&stage, "NerdMiner");
    foreign_pool_stop(stage.pool);
    assert_solo_within(&stage, rig, 25 * SECOND);
    foreign_pool_start(stage.pool);
    assert_int_equal(run(&stage, rig, 11 * 60), 0);
    assert_true(works_for(rig, stage.pool));

    stage.settings->padding = 200;
    assert_solo_within(&stage, rig, MINUTE);
    stage.settings->padding = 0;
    assert_int_equal(run(&stage, rig, 11 * 60), 0);
    assert_true(works_for(rig, stage.pool));

    reload(&stage, "upstream-url =");
    run(&stage, rig, 5);
    assert_solo_within(&stage, rig, SECOND);
}
