// A split gives a part of each miner's time to a fall-back pool, while the node has work itself.
#include <math.h>
#include <string.h>
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/command.h"

#define DIFFICULTY 1e-9 // of all sides and miners: four hashes
#define PERIOD_MS  (10 * MINUTE)
#define FAILED     "fall-back pool failed"

struct stage {
    struct scene scene;
    struct world *world;
    struct shoal *node;
    struct foreign_pool *pool;
    struct foreign_settings *settings;
};

static struct stage prepare(struct world *world, const char *configuration)
{
    struct stage stage = {
        .scene = scene_prepare(world), .world = world, .pool = foreign_pool_new(world, "old")};
    stage.node = stage.scene.node;
    stage.settings = foreign_pool_settings(stage.pool);
    stage.settings->difficulty = DIFFICULTY;
    shoal_configure(stage.node, "upstream-url = old:3333\nupstream-share = 90");
    shoal_configure(stage.node, "%s", configuration);
    return stage;
}

static struct stage begin(struct world *world, const char *configuration)
{
    struct stage stage = prepare(world, configuration);
    scene_start(&stage.scene);
    world_advance(world, SECOND);
    return stage;
}

static struct rig *add_miner(struct shoal *node, struct rig_options options)
{
    struct rig *rig = rig_new(node, &options);
    assert_true(rig_connect(rig));
    world_advance(shoal_world(node), SECOND);
    return rig;
}

static void reload(const struct stage *stage, const char *configuration)
{
    shoal_configure(stage->node, "%s", configuration);
    shoal_reload(stage->node);
    world_advance(stage->world, SECOND);
}

static bool is_here(const struct stage *stage, const struct rig *rig)
{
    return rig_works_on(rig, coin_daemon_tip(stage->scene.daemon).id);
}

static bool is_there(const struct stage *stage, const struct rig *rig)
{
    return rig_works_on(rig, foreign_pool_tip(stage->pool));
}

// The percentage of the next ten minutes in which the miner has jobs of the model pool.
static int percent_there(const struct stage *stage, const struct rig *rig)
{
    int percent = 0;
    for (int i = 0; i < 100; i++) {
        world_advance(stage->world, PERIOD_MS / 100);
        assert_true(is_there(stage, rig) || is_here(stage, rig));
        percent += is_there(stage, rig);
    }
    return percent;
}

// Advances to the first second of the miner's next slice on one side.
static void await_slice(const struct stage *stage, const struct rig *rig, bool is_here_wanted)
{
    bool was_other = false;
    for (int64_t ms = 0; !was_other || is_here(stage, rig) != is_here_wanted; ms += SECOND) {
        assert_in_range(ms, 0, 2 * PERIOD_MS);
        was_other = is_here(stage, rig) != is_here_wanted;
        world_advance(stage->world, SECOND);
    }
}

static struct json_value connection_of(struct shoal *node, const struct rig *rig)
{
    const char *request = "{\"command\":\"miners\",\"address\":\"%s\"}";
    return value_at(shoal_ask(node, request, rig_address(rig)), "miners.0");
}

static void assert_stays(const struct stage *stage, const struct rig *rig, const char *why)
{
    assert_int_equal(percent_there(stage, rig), 0);
    assert_contains(text_at(connection_of(stage->node, rig), "split_obstacle"), why);
    assert_int_equal(integer_at(connection_of(stage->node, rig), "split_percent"), 0);
}

// The work of a device for one second, which has one share. A clean job within that second makes
// the device discard all of it.
static struct client_task take_a_second(struct rig *rig)
{
    struct rig_share share = rig_find_difficulty(rig, 1.001 * DIFFICULTY);
    share.task.first = share.hit.nonce;
    share.task.count = 1;
    return share.task;
}

static void finish_second(struct rig *rig, const struct client_task *task)
{
    struct scan_hits hits;
    rig_hash(rig, task, &hits);
    assert_int_equal(hits.count, 1);
}

#define SECONDS (5 * 3600)

// Each side gets a block every ten minutes. `other` is the daemon of the other side; nullptr: that
// is the model pool. Returns the shares of the node's own jobs that the miner has sent.
static int64_t mine_five_hours(const struct stage *stage, struct rig *rig,
                               struct coin_daemon *other)
{
    int64_t sent_here = 0, lost_at_switch = 0, lost_at_block = 0;
    for (int64_t second = 0; second < SECONDS; second++) {
        bool was_here = is_here(stage, rig), has_block = second % 600 == 300;
        uint64_t discarded = rig_stats(rig)->discarded;
        struct client_task task = take_a_second(rig);
        world_advance(stage->world, SECOND / 2);
        if (has_block)
            coin_daemon_mine(stage->scene.daemon, 1);
        if (has_block && other != nullptr)
            coin_daemon_mine(other, 1);
        if (has_block && other == nullptr)
            foreign_pool_send_job(stage->pool, true);
        world_advance(stage->world, SECOND / 2);
        finish_second(rig, &task);
        if (rig_stats(rig)->discarded == discarded)
            sent_here += was_here;
        else
            *(has_block && was_here == is_here(stage, rig) ? &lost_at_block : &lost_at_switch) += 1;
    }
    world_advance(stage->world, SECOND);
    assert_in_range(lost_at_switch, 59, SECONDS / 200);
    assert_int_equal(rig_stats(rig)->accepted, SECONDS - lost_at_switch - lost_at_block);
    return sent_here;
}

// `there` is the number of shares that the other side has accepted.
static void assert_ninety_and_ten(const struct stage *stage, const struct rig *rig, int64_t here,
                                  int64_t there)
{
    print_message("of %d shares: %d here, %d there\n", SECONDS, (int)here, (int)there);
    assert_in_range(there, SECONDS * 89 / 100, SECONDS * 91 / 100);
    assert_in_range(here, SECONDS * 9 / 100, SECONDS * 11 / 100);
    assert_int_equal(here + there, rig_stats(rig)->accepted);

    struct json_value status = shoal_ask(stage->node, "status");
    double part =
        number_at(status, "upstream.hashrate_1h") / number_at(status, "stratum.hashrate_1h");
    assert_true(fabs(part - 0.9) < 0.02);
    assert_int_equal(integer_at(status, "upstream.shares_sent"), there);
    assert_int_equal(integer_at(status, "upstream.shares_lost"), 0);
    assert_int_equal(shoal_logged(stage->node, FAILED), 0);
}

WORLD_TEST(model_pool_has_ninety_percent_of_five_hours)
{
    struct stage stage = prepare(world, "");
    shoal_start(stage.node);
    scene_await_work(stage.node);
    struct rig *rig =
        add_miner(stage.node, (struct rig_options){.name = "ana.rig", .keeps_extranonce = true});
    int64_t here = mine_five_hours(&stage, rig, nullptr);
    assert_ninety_and_ten(&stage, rig, here,
                          (int64_t)foreign_pool_credited(stage.pool, rig_user(rig)));
    assert_int_equal(foreign_pool_counts(stage.pool).connections, 1);
}

WORLD_TEST(node_of_another_pool_has_ninety_percent_of_five_hours)
{
    struct stage stage =
        prepare(world, "upstream-url = other:3333\nupstream-password = d=0.000000001");
    struct coin_daemon *daemon = coin_daemon_new(world, "other-daemon", "devchain");
    coin_daemon_mine(daemon, 1); // so that its jobs differ in their previous block
    struct pool pool = coin_daemon_pool(daemon);
    struct shoal *other = shoal_new(world, "other", &pool);
    shoal_configure(other, "daemon = %s\nstratum-difficulty-min = 0.000000001",
                    coin_daemon_url(daemon));
    shoal_start(other);
    scene_await_work(other);
    shoal_start(stage.node);
    scene_await_work(stage.node);
    struct rig *rig =
        add_miner(stage.node, (struct rig_options){.name = "ana.rig", .protocol = RIG_V2_EXTENDED});
    int64_t here = mine_five_hours(&stage, rig, daemon);
    assert_ninety_and_ten(&stage, rig, here,
                          integer_at(connection_of(other, rig), "shares.accepted"));
}

// The miner has four hashes a second, so the default of 15 shares a minute asks for 16 hashes each.
// The pool's jobs allow only four. That limit must not last into the short slices here.
WORLD_TEST(switches_do_not_disturb_variable_difficulty)
{
    struct stage stage = prepare(world, "");
    shoal_start(stage.node);
    scene_await_work(stage.node);
    struct rig *rig =
        add_miner(stage.node, (struct rig_options){.name = "ana.rig", .has_vardiff = true});
    for (int64_t ms = 0; ms < 6 * PERIOD_MS; ms += SECOND) {
        bool was_here = is_here(&stage, rig);
        struct client_task task = rig_take(rig, 4);
        struct scan_hits hits;
        rig_hash(rig, &task, &hits);
        world_advance(world, SECOND);
        if (ms > PERIOD_MS && !was_here && is_here(&stage, rig))
            assert_in_range(llround(rig_difficulty(rig) * 0x1p32), 12, 20);
    }
    assert_int_equal(rig_stats(rig)->accepted, rig_stats(rig)->submitted);
    struct json_value status = shoal_ask(stage.node, "status");
    double all = number_at(status, "stratum.hashrate_1h");
    assert_true(fabs(all / 4 - 1) < 0.1);
    assert_true(fabs(number_at(status, "upstream.hashrate_1h") / all - 0.9) < 0.05);
}

WORLD_TEST(shares_under_way_reach_both_sides_with_each_protocol)
{
    struct stage stage = begin(world, "");
    struct rig *rigs[] = {stage.scene.rig,
                          rig_start_with(stage.node, "ben.standard", RIG_V2_STANDARD, nullptr),
                          rig_start_with(stage.node, "cat.extended", RIG_V2_EXTENDED, nullptr)};
    for (size_t i = 0; i < 3; i++) {
        await_slice(&stage, rigs[i], true);
        world_advance(world, 55 * SECOND);
        struct rig_share share = rig_find(rigs[i], SHARE_LINK);
        world_until(world, is_there(&stage, rigs[i]), 6 * SECOND);
        assert_string_equal(rig_send(rigs[i], &share), "accepted");
        assert_int_equal(integer_at(shoal_ask(stage.node, "status"), "found.links"), i + 1);

        world_advance(world, 8 * MINUTE + 55 * SECOND);
        share = rig_find_difficulty(rigs[i], 2 * DIFFICULTY);
        world_until(world, is_here(&stage, rigs[i]), 6 * SECOND);
        assert_string_equal(rig_send(rigs[i], &share), "accepted");
        assert_int_equal(foreign_pool_credited(stage.pool, rig_user(rigs[i])), 1);
    }
}

WORLD_TEST(reload_changes_the_part_on_the_same_connections)
{
    static const int percents[] = {25, 100, 50, 0, 90};
    struct stage stage = begin(world, "");
    for (size_t i = 0; i < sizeof(percents) / sizeof(percents[0]); i++) {
        reload(&stage, world_text(world, "upstream-share = %d %%", percents[i]));
        assert_int_equal(percent_there(&stage, stage.scene.rig), percents[i]);
        assert_int_equal(foreign_pool_counts(stage.pool).open, percents[i] > 0);
    }
    assert_int_equal(foreign_pool_counts(stage.pool).connections, 2);
}

WORLD_TEST(split_is_no_problem_and_both_parts_are_shown)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct stage stage = begin(world, "notify = http://hook/shoal");
    struct rig *rig = stage.scene.rig;
    for (int64_t ms = 0; ms < 2 * PERIOD_MS; ms += 10 * SECOND) {
        struct client_task task = take_a_second(rig);
        finish_second(rig, &task);
        world_advance(world, 10 * SECOND);
    }
    await_slice(&stage, rig, false);
    struct json_value status = shoal_ask(stage.node, "status");
    assert_true(json_is_null(value_at(status, "banner")));
    assert_false(truth_at(status, "upstream.is_away"));
    assert_int_equal(integer_at(status, "upstream.miners"), 0);
    assert_int_equal(integer_at(status, "upstream.split_percent"), 90);
    assert_int_equal(inbox_count(hook, "problem") + inbox_count(hook, "worker_"), 0);
    assert_contains(shoal_run(stage.node, "status"), "90 % for a fall-back pool");
    assert_contains(shoal_run(stage.node, "workers"), "split 90 %");

    struct json_value miner = connection_of(stage.node, rig);
    assert_int_equal(integer_at(miner, "split_percent"), 90);
    assert_true(json_is_null(value_at(miner, "split_obstacle")));
    assert_string_equal(text_at(miner, "upstream"), "old:3333");
    await_slice(&stage, rig, true);
    assert_true(json_is_null(value_at(connection_of(stage.node, rig), "upstream")));
}

static struct json_value earnings_after_a_period(struct shoal *node, struct rig *rig)
{
    for (int64_t ms = 0; ms < PERIOD_MS; ms += 10 * SECOND) {
        struct client_task task = take_a_second(rig);
        finish_second(rig, &task);
        world_advance(shoal_world(node), 10 * SECOND);
    }
    const char *request = "{\"command\":\"address\",\"address\":\"%s\"}";
    return value_at(shoal_ask(node, request, rig_address(rig)), "earnings");
}

static void assert_ratio(struct json_value earnings, const char *a, const char *b, double ratio)
{
    assert_true(fabs(number_at(earnings, a) / number_at(earnings, b) / ratio - 1) < 0.01);
}

WORLD_TEST(odds_count_each_part_for_its_own_pool)
{
    struct stage stage = begin(world, "");
    struct json_value earnings = earnings_after_a_period(stage.node, stage.scene.rig);
    assert_ratio(earnings, "split_hashrate", "hashrate", 9);
    assert_ratio(earnings, "split_sats_per_day", "sats_per_day", 9);
    assert_true(json_is_null(value_at(earnings, "solo")));

    struct rig *rig =
        add_miner(stage.node, (struct rig_options){.name = "ben.rig", .password = "solo=20"});
    earnings = earnings_after_a_period(stage.node, rig);
    assert_ratio(earnings, "split_hashrate", "solo.hashrate", 45);
    assert_ratio(earnings, "hashrate", "solo.hashrate", 4);
}

WORLD_TEST(work_from_before_the_split_is_no_sign_of_another_node)
{
    struct stage stage = begin(world, "upstream-share = 0");
    struct rig *rig = add_miner(stage.node, (struct rig_options){.name = "ben.rig"});
    for (int i = 0; i < 180; i++) {
        struct client_task task = rig_take(rig, 64);
        struct scan_hits hits;
        rig_hash(rig, &task, &hits);
        world_advance(world, 10 * SECOND);
    }
    reload(&stage, "upstream-share = 100");
    struct rig_share share = rig_find_difficulty(rig, 2 * DIFFICULTY);
    assert_string_equal(rig_send(rig, &share), "accepted");
    struct json_value page =
        shoal_ask(stage.node, "{\"command\":\"address\",\"address\":\"%s\"}", rig_address(rig));
    assert_true(integer_at(page, "credited.shares") > 10);
    assert_false(truth_at(page, "credited.is_elsewhere"));
    assert_true(!(number_at(page, "earnings.hashrate") > 0));
}

WORLD_TEST(work_at_another_node_of_this_pool_counts_for_this_pool)
{
    struct stage stage = prepare(world, "upstream-url = pool\nupstream-share = 100");
    struct shoal *server = scene_add_node(&stage.scene, "server");
    shoal_configure(server, "stratum-public = 1");
    shoal_start(server);
    shoal_seed(stage.node, server);
    scene_start(&stage.scene);
    world_until(world, count_at(shoal_ask(server, "miners"), "miners") == 1, 5 * MINUTE);
    struct json_value earnings = earnings_after_a_period(stage.node, stage.scene.rig);
    assert_string_equal(text_at(connection_of(stage.node, stage.scene.rig), "upstream"), "pool");
    assert_true(number_at(earnings, "hashrate") > 0 &&
                !(number_at(earnings, "split_hashrate") > 0));
}

WORLD_TEST(node_gets_all_while_the_pool_fails)
{
    struct stage stage = begin(world, "");
    struct rig *rig = stage.scene.rig;
    await_slice(&stage, rig, false);
    foreign_pool_stop(stage.pool);
    world_until(world, is_here(&stage, rig), SECOND);
    assert_true(json_is_null(value_at(shoal_ask(stage.node, "status"), "banner")));
    assert_stays(&stage, rig, "no fall-back pool has work");
    struct json_value status = shoal_ask(stage.node, "status");
    assert_contains(text_at(status, "banner.text"), "The split has stopped");
    assert_contains(text_at(status, "upstream.problem"), "old:3333");

    foreign_pool_start(stage.pool);
    world_advance(world, 2 * MINUTE);
    assert_int_equal(percent_there(&stage, rig), 90);
    assert_true(json_is_null(value_at(shoal_ask(stage.node, "status"), "banner")));
}

WORLD_TEST(second_pool_has_the_part_while_the_first_one_fails)
{
    struct stage stage = begin(world, "upstream-url = down:3333, old:3333");
    world_advance(world, MINUTE);
    assert_int_equal(percent_there(&stage, stage.scene.rig), 90);
}

WORLD_TEST(pool_gets_all_while_the_node_has_no_work)
{
    struct stage stage = begin(world, "upstream-share = 10");
    struct rig *rig = stage.scene.rig;
    await_slice(&stage, rig, true);
    coin_daemon_stop(stage.scene.daemon);
    world_until(world, is_there(&stage, rig), 2 * MINUTE);
    assert_int_equal(percent_there(&stage, rig), 100);
    assert_contains(text_at(shoal_ask(stage.node, "status"), "banner.text"), "Miners work for old");

    coin_daemon_start(stage.scene.daemon);
    world_advance(world, 6 * MINUTE);
    assert_int_equal(percent_there(&stage, rig), 10);
    assert_int_equal(foreign_pool_counts(stage.pool).connections, 1);
}

WORLD_TEST(new_split_reconnects_devices_once_and_one_after_the_other)
{
    struct stage stage = begin(world, "upstream-url =\nupstream-share =");
    struct rig *flexible =
        add_miner(stage.node, (struct rig_options){.name = "cat.rig", .protocol = RIG_V1});
    struct rig *rigs[10]; // more than move at once
    rig_disconnect(stage.scene.rig);
    for (size_t i = 0; i < 10; i++)
        rigs[i] = add_miner(stage.node,
                            (struct rig_options){.name = "ben.rig",
                                                 .protocol = i % 2 == 0 ? RIG_V1 : RIG_V2_EXTENDED,
                                                 .keeps_extranonce = true});
    reload(&stage, "upstream-url = old:3333\nupstream-share = 90");
    assert_contains(text_at(connection_of(stage.node, rigs[0]), "split_obstacle"),
                    "reconnect it once");
    reload(&stage, "upstream-share = 0");
    world_advance(world, 10 * SECOND);

    reload(&stage, "upstream-share = 90");
    size_t closed = 0;
    for (int64_t ms = 0; ms < 5 * SECOND; ms += 25) {
        size_t before = closed;
        world_advance(world, 25);
        closed = 0;
        for (size_t i = 0; i < 10; i++)
            closed += !rig_is_connected(rigs[i]);
        assert_in_range(closed, before, before + 1);
    }
    assert_int_equal(closed, 10);
    for (size_t i = 0; i < 10; i++)
        assert_true(rig_connect(rigs[i]));
    assert_int_equal(percent_there(&stage, flexible), 90);
    assert_int_equal(percent_there(&stage, rigs[0]), 90);
    assert_int_equal(percent_there(&stage, rigs[1]), 90);
}

// The node learns the extranonce of a new pool only from the login of its first miner.
WORLD_TEST(first_device_reconnects_for_a_short_extranonce_also_after_a_live_upgrade)
{
    struct stage stage = prepare(world, "");
    stage.settings->extranonce2_size = 4;
    shoal_start(stage.node);
    scene_await_work(stage.node);
    struct rig *rig = add_miner(
        stage.node,
        (struct rig_options){.name = "ben.rig", .protocol = RIG_V1, .keeps_extranonce = true});
    assert_true(shoal_upgrade(stage.node));
    world_until(world, !rig_is_connected(rig), 5 * SECOND);
    assert_true(rig_connect(rig));
    assert_int_equal(percent_there(&stage, rig), 90);
    assert_true(json_is_null(value_at(shoal_ask(stage.node, "status"), "banner")));
}

static void restart(const struct stage *stage, struct rig *rig)
{
    shoal_stop(stage->node);
    world_until(stage->world, !rig_is_connected(rig), SECOND);
    shoal_start(stage->node);
    assert_true(rig_connect(rig));
    world_until(stage->world, rig_has_job(rig), 5 * SECOND);
}

WORLD_TEST(device_is_part_of_the_split_after_a_restart)
{
    struct stage stage = prepare(world, "");
    stage.settings->extranonce2_size = 4;
    scene_start(&stage.scene);
    world_advance(world, SECOND);
    struct rig *rig =
        add_miner(stage.node, (struct rig_options){.name = "ben.rig", .keeps_extranonce = true});
    restart(&stage, rig);
    world_advance(world, SECOND);
    assert_int_equal(percent_there(&stage, rig), 90);

    foreign_pool_stop(stage.pool);
    restart(&stage, rig);
    assert_stays(&stage, rig, "no fall-back pool has work");
    foreign_pool_start(stage.pool);
    world_advance(world, 2 * MINUTE);
    assert_int_equal(percent_there(&stage, rig), 90);
}

WORLD_TEST(new_connection_gets_an_extranonce_that_fits_the_pool)
{
    struct stage stage = prepare(world, "");
    stage.settings->extranonce2_size = 4;
    scene_start(&stage.scene);
    world_advance(world, SECOND);
    struct rig *rig =
        add_miner(stage.node, (struct rig_options){.name = "ben.rig", .keeps_extranonce = true});
    assert_int_equal(percent_there(&stage, rig), 90);
    await_slice(&stage, rig, true);
    rig_submit(rig, SHARE_LINK);
}

WORLD_TEST(miner_that_the_pool_does_not_suit_stays_until_it_does)
{
    struct stage stage = begin(world, "");
    struct rig *rig = add_miner(
        stage.node,
        (struct rig_options){.name = "ben.rig", .protocol = RIG_V2_EXTENDED, .extranonce_min = 6});
    rig_disconnect(stage.scene.rig);
    stage.settings->extranonce2_size = 4;
    foreign_pool_change_extranonce(stage.pool);
    assert_stays(&stage, rig, "leaves 4 bytes");
    assert_in_range(foreign_pool_counts(stage.pool).connections, 3, 8);
    stage.settings->extranonce2_size = 8;
    world_advance(world, 2 * MINUTE);
    assert_int_equal(percent_there(&stage, rig), 90);

    stage.settings->version_mask = 0;
    foreign_pool_change_version_mask(stage.pool);
    size_t connections = foreign_pool_counts(stage.pool).connections;
    assert_stays(&stage, rig, "version rolling");
    assert_in_range(foreign_pool_counts(stage.pool).connections - connections, 0, 1);
    stage.settings->version_mask = 0x1fffe000;
    stage.settings->fault = FOREIGN_REFUSES;
    world_advance(world, 10 * MINUTE);
    assert_stays(&stage, rig, "refuses its user name");
    stage.settings->fault = FOREIGN_WORKS;
    world_advance(world, 2 * MINUTE);
    assert_int_equal(percent_there(&stage, rig), 90);
}

static void close_connections(const struct stage *stage)
{
    foreign_pool_stop(stage->pool);
    foreign_pool_start(stage->pool);
    world_advance(stage->world, SECOND);
}

WORLD_TEST(pool_may_close_the_idle_connection)
{
    struct stage stage = begin(world, "upstream-share = 10");
    struct rig *rig = stage.scene.rig;
    await_slice(&stage, rig, true);
    world_advance(world, 5 * MINUTE);
    uint64_t interruptions = rig_interruptions(rig);
    close_connections(&stage);
    assert_int_equal(foreign_pool_counts(stage.pool).open, 1);
    assert_int_equal(rig_interruptions(rig), interruptions);
    assert_int_equal(shoal_logged(stage.node, FAILED), 0);
    assert_int_equal(percent_there(&stage, rig), 10);
}

WORLD_TEST(early_close_is_a_failure_only_if_it_loses_work)
{
    struct stage stage = begin(world, "upstream-share = 10");
    struct rig *rig = stage.scene.rig;
    await_slice(&stage, rig, true);
    for (int64_t ms = 0; is_here(&stage, rig); ms += 16 * SECOND) {
        assert_in_range(ms, 0, PERIOD_MS);
        close_connections(&stage);
        assert_int_equal(foreign_pool_counts(stage.pool).open, 1);
        assert_int_equal(shoal_logged(stage.node, FAILED), 0);
        world_advance(world, 15 * SECOND);
    }
    struct rig_share share = rig_find_difficulty(rig, 2 * DIFFICULTY);
    foreign_pool_settings(stage.pool)->fault = FOREIGN_MUTE;
    assert_string_equal(rig_send(rig, &share), "accepted");
    close_connections(&stage);
    assert_int_equal(shoal_logged(stage.node, FAILED), 1);
}

WORLD_TEST(slices_continue_after_a_live_upgrade)
{
    struct stage stage = begin(world, "");
    struct rig *rig = stage.scene.rig;
    await_slice(&stage, rig, false);
    int64_t began = world_elapsed(world);
    world_advance(world, MINUTE);
    assert_true(shoal_upgrade(stage.node));
    world_advance(world, SECOND);
    struct rig_share share = rig_find_difficulty(rig, 2 * DIFFICULTY);
    assert_string_equal(rig_send(rig, &share), "accepted");
    assert_int_equal(foreign_pool_credited(stage.pool, rig_user(rig)), 1);
    await_slice(&stage, rig, true);
    assert_in_range(world_elapsed(world) - began, 9 * MINUTE - SECOND, 9 * MINUTE + SECOND);

    // The job of the old connection is useless, also if no new connection brings another one.
    await_slice(&stage, rig, false);
    stage.settings->fault = FOREIGN_HANGS;
    uint64_t interruptions = rig_interruptions(rig);
    assert_true(shoal_upgrade(stage.node));
    world_until(world, is_here(&stage, rig) && rig_interruptions(rig) > interruptions, SECOND);
}

// Both mine for this pool by their own choice, and a node could get its own work back.
WORLD_TEST(guests_and_other_nodes_stay_with_this_pool)
{
    struct stage stage = begin(world, "stratum-public = 1\nupstream-share = 100");
    for (int i = 0; i < 8; i++) // as many as get a login at once
        add_miner(stage.node, (struct rig_options){.name = "dan.rig", .agent = "shoal/1"});
    struct rig *proxy =
        add_miner(stage.node, (struct rig_options){.name = "ben.rig", .agent = "shoal/1"});
    struct rig *guest =
        add_miner(stage.node, (struct rig_options){.name = "cat.rig", .port = SHOAL_PEER_PORT});
    assert_stays(&stage, proxy, "another node");
    assert_stays(&stage, guest, "guest");
    assert_int_equal(foreign_pool_counts(stage.pool).connections, 1);
    assert_true(is_there(&stage, add_miner(stage.node, (struct rig_options){.name = "eve.rig"})));
    assert_true(shoal_upgrade(stage.node));
    assert_stays(&stage, guest, "guest");
}

// Its login would use up one of the limited number, and keep a connection open in vain.
WORLD_TEST(guest_gives_up_its_login_after_a_fall_back)
{
    struct stage stage = begin(world, "stratum-public = 1");
    struct rig *guest =
        add_miner(stage.node, (struct rig_options){.name = "cat.rig", .port = SHOAL_PEER_PORT});
    coin_daemon_stop(stage.scene.daemon);
    world_until(world, is_there(&stage, guest), 2 * MINUTE);
    assert_int_equal(foreign_pool_counts(stage.pool).open, 2);
    coin_daemon_start(stage.scene.daemon);
    world_advance(world, 6 * MINUTE);
    assert_stays(&stage, guest, "guest");
    assert_int_equal(foreign_pool_counts(stage.pool).open, 1);
}
