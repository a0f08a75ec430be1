// A failure at a fall-back pool affects only as much as it proves, and the log says it once.
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/scene.h"

#define FAILED    "fall-back pool failed"
#define TWO_POOLS "upstream-url = first:3333, second:3333\n"

struct stage {
    struct world *world;
    struct shoal *node;
    struct foreign_pool *first, *second;
    struct foreign_settings *settings; // of the first
    struct rig *ana;
};

static struct rig *connect_miner(const struct stage *stage, const char *name, const char *password)
{
    struct rig *rig = rig_new(
        stage->node, &(struct rig_options){
                         .name = name, .password = password, .has_vardiff = password == nullptr});
    assert_true(rig_connect(rig));
    return rig;
}

static bool works_for(const struct rig *rig, const struct foreign_pool *pool)
{
    return rig_works_on(rig, foreign_pool_tip(pool));
}

// A node without a daemon, whose miner works for the first pool.
static struct stage begin(struct world *world, const char *configuration)
{
    struct scene scene = scene_prepare(world);
    struct stage stage = {.world = world,
                          .node = scene.node,
                          .first = foreign_pool_new(world, "first"),
                          .second = foreign_pool_new(world, "second")};
    stage.settings = foreign_pool_settings(stage.first);
    coin_daemon_stop(scene.daemon);
    shoal_configure(stage.node, "%s", configuration);
    shoal_start(stage.node);
    stage.ana = connect_miner(&stage, "ana.rig", nullptr);
    world_until(world, works_for(stage.ana, stage.first), MINUTE);
    return stage;
}

static void assert_first_has_not_failed(const struct stage *stage)
{
    assert_true(works_for(stage->ana, stage->first));
    assert_int_equal(foreign_pool_counts(stage->second).connections, 0);
}

WORLD_TEST(steady_connection_that_closes_is_opened_again_at_once)
{
    struct stage stage = begin(world, TWO_POOLS);
    world_advance(world, 61 * SECOND);
    foreign_pool_stop(stage.first);
    foreign_pool_start(stage.first);
    world_advance(world, SECOND);
    assert_int_equal(foreign_pool_counts(stage.first).open, 1);
    assert_first_has_not_failed(&stage);
    assert_int_equal(shoal_logged(stage.node, "shares lost"), 0);
    assert_int_equal(shoal_logged(stage.node, "moving miners to a fall-back pool"), 1);
    assert_int_equal(shoal_logged(stage.node, "miners return from"), 0);
}

static void assert_fault_of_new_connections_spares_the_pool(struct world *world,
                                                            enum foreign_fault fault)
{
    struct stage stage = begin(world, TWO_POOLS);
    stage.settings->fault = fault;
    connect_miner(&stage, "ben.rig", nullptr);
    connect_miner(&stage, "cho.rig", nullptr);
    world_advance(world, 22 * SECOND);
    assert_true(shoal_logged(stage.node, FAILED) > 0);
    assert_true(works_for(stage.ana, stage.first));
    // Only the logins that got no job use the next pool.
    assert_int_equal(foreign_pool_counts(stage.second).connections, fault == FOREIGN_HANGS ? 2 : 0);
}

WORLD_TEST(unanswered_logins_do_not_fail_a_pool_that_serves_another_one)
{
    assert_fault_of_new_connections_spares_the_pool(world, FOREIGN_HANGS);
}

WORLD_TEST(closed_connections_do_not_fail_a_pool_that_serves_another_one)
{
    assert_fault_of_new_connections_spares_the_pool(world, FOREIGN_CLOSES);
}

WORLD_TEST(accepted_share_makes_up_for_an_unanswered_one)
{
    struct stage stage = begin(world, TWO_POOLS);
    struct rig *ben = connect_miner(&stage, "ben.rig", nullptr);
    world_advance(world, SECOND);
    foreign_pool_send_reconnect(stage.first, "[]"); // a redirection that leads to work is harmless
    world_advance(world, SECOND);
    for (int i = 0; i < 2; i++) {
        stage.settings->fault = FOREIGN_MUTE;
        rig_submit(ben, SHARE_FOREIGN);
        world_advance(world, 21 * SECOND);
        stage.settings->fault = FOREIGN_WORKS;
        rig_submit(stage.ana, SHARE_FOREIGN);
        world_advance(world, 15 * SECOND);
    }
    assert_int_equal(integer_at(shoal_ask(stage.node, "status"), "upstream.shares_lost"), 2);
    assert_int_equal(shoal_logged(stage.node, "shares lost"), 1);
    assert_first_has_not_failed(&stage);
}

static bool is_suspended(const struct stage *stage)
{
    return shoal_logged(stage->node, "kind=rejecting") > 0;
}

static void drop_connections(const struct stage *stage)
{
    foreign_pool_stop(stage->first);
    foreign_pool_start(stage->first);
}

// Each drop costs a share that is under way, and some come in quick succession.
WORLD_TEST(pool_that_drops_a_connection_now_and_then_is_not_suspended)
{
    static const int64_t lives_s[] = {300, 5, 5, 90, 20, 20, 20, 20, 45, 3, 600};
    struct stage stage = begin(world, "upstream-url = first:3333");
    for (size_t i = 0; i < 3 * sizeof(lives_s) / sizeof(lives_s[0]); i++) {
        world_until(world, foreign_pool_counts(stage.first).open == 1, MINUTE);
        world_advance(world, lives_s[i % (sizeof(lives_s) / sizeof(lives_s[0]))] * SECOND);
        rig_submit(stage.ana, SHARE_FOREIGN);
        rig_submit(stage.ana, SHARE_FOREIGN);
        stage.settings->fault = FOREIGN_MUTE;
        rig_submit(stage.ana, SHARE_FOREIGN);
        stage.settings->fault = FOREIGN_WORKS;
        drop_connections(&stage);
        world_advance(world, SECOND);
    }
    assert_false(is_suspended(&stage));
}

// A small miner may send no share between them.
WORLD_TEST(brief_connections_hours_apart_suspend_no_pool)
{
    struct stage stage = begin(world, "upstream-url = first:3333");
    for (int i = 0; i < 4; i++) {
        world_advance(world, 2 * HOUR);
        drop_connections(&stage);
        world_advance(world, 2 * SECOND);
        drop_connections(&stage);
    }
    world_advance(world, MINUTE);
    assert_false(is_suspended(&stage));
}

WORLD_TEST(one_outage_of_many_logins_suspends_no_pool)
{
    struct stage stage = begin(world, "upstream-url = first:3333");
    stage.settings->fault = FOREIGN_MUTE;
    for (int i = 0; i < 5; i++)
        rig_submit(rig_start(stage.node, world_text(world, "ben%d.rig", i)), SHARE_FOREIGN);
    world_advance(world, MINUTE);
    assert_int_equal(integer_at(shoal_ask(stage.node, "status"), "upstream.shares_lost"), 5);
    assert_false(is_suspended(&stage));
}

WORLD_TEST(pool_that_hangs_up_on_further_logins_only_is_not_suspended)
{
    struct stage stage = begin(world, "upstream-url = first:3333");
    stage.settings->fault = FOREIGN_CLOSES;
    struct rig *ben = connect_miner(&stage, "ben.rig", nullptr);
    world_advance(world, 10 * MINUTE);
    assert_true(works_for(stage.ana, stage.first) && !rig_is_connected(ben));
    assert_false(is_suspended(&stage));
}

// It accepts the first share of each connection, and answers no further one.
WORLD_TEST(pool_that_loses_most_shares_is_suspended)
{
    struct stage stage = begin(world, "upstream-url = first:3333");
    for (int i = 0; i < 3; i++) {
        assert_false(is_suspended(&stage));
        world_until(world, foreign_pool_counts(stage.first).open == 1, MINUTE);
        world_advance(world, SECOND);
        stage.settings->fault = FOREIGN_WORKS;
        rig_submit(stage.ana, SHARE_FOREIGN);
        stage.settings->fault = FOREIGN_MUTE;
        rig_submit(stage.ana, SHARE_FOREIGN);
        world_advance(world, 21 * SECOND);
    }
    assert_true(is_suspended(&stage));
    assert_false(rig_is_connected(stage.ana));
    size_t connections = foreign_pool_counts(stage.first).connections;
    world_advance(world, 9 * MINUTE);
    assert_int_equal(foreign_pool_counts(stage.first).connections, connections);

    // After the suspension, one further connection of that kind is enough.
    world_advance(world, 2 * MINUTE);
    assert_true(rig_connect(stage.ana));
    world_until(world, works_for(stage.ana, stage.first), SECOND);
    rig_submit(stage.ana, SHARE_FOREIGN);
    world_until(world, !rig_is_connected(stage.ana), 25 * SECOND);
}

WORLD_TEST(failed_redirection_of_one_login_fails_the_pool_for_all)
{
    struct stage stage = begin(world, TWO_POOLS);
    stage.settings->reconnect = "[\"\",1]";
    connect_miner(&stage, "ben.rig", nullptr);
    world_until(world, works_for(stage.ana, stage.second), 5 * SECOND);
}

WORLD_TEST(host_whose_name_begins_like_that_of_the_pool_is_another_host)
{
    struct stage stage = begin(world, TWO_POOLS);
    foreign_pool_send_reconnect(stage.first, "[\"fir\"]");
    world_advance(world, SECOND);
    assert_int_equal(shoal_logged(stage.node, "refused to connect to another host"), 1);
    assert_int_equal(foreign_pool_counts(stage.first).connections, 1);
}

// "Rejected" is what this pool says of a share.
WORLD_TEST(rejections_are_logged_once_and_without_the_password)
{
    struct stage stage = begin(world, TWO_POOLS "upstream-password = Rejected");
    stage.settings->fault = FOREIGN_REJECTS;
    rig_submit(stage.ana, SHARE_FOREIGN);
    rig_submit(stage.ana, SHARE_FOREIGN);
    assert_int_equal(shoal_logged(stage.node, "fall-back pool rejects shares"), 1);
    assert_int_equal(shoal_logged(stage.node, "***"), 1);
    assert_int_equal(shoal_logged(stage.node, "Rejected"), 0);
}

WORLD_TEST(options_in_place_of_a_password_are_no_secret)
{
    struct stage stage = begin(world, TWO_POOLS);
    connect_miner(&stage, "ben.rig", "team=reef");
    world_advance(world, SECOND);
    foreign_pool_send_message(stage.first, "unknown: team=reef");
    world_advance(world, SECOND);
    assert_int_equal(shoal_logged(stage.node, "unknown: team=reef"), 2);
}

static void assert_refused_miner_asks_once(struct world *world, const char *configuration,
                                           const char *password)
{
    struct stage stage = begin(world, configuration);
    stage.settings->fault = FOREIGN_REFUSES;
    struct rig *ben = connect_miner(&stage, "ben.rig", password);
    world_until(world, works_for(ben, stage.second), 5 * SECOND);
    assert_int_equal(foreign_pool_counts(stage.first).connections, 2);
}

WORLD_TEST(refused_miner_without_options_asks_once)
{
    assert_refused_miner_asks_once(world, TWO_POOLS, nullptr);
}

WORLD_TEST(refused_miner_with_a_configured_password_asks_once)
{
    assert_refused_miner_asks_once(world, TWO_POOLS "upstream-password = secret", "team=reef");
}

// No test tells when the second pool works again, so each attempt would be made with the miner.
WORLD_TEST(refused_miner_stays_at_the_pool_that_has_taken_it)
{
    struct foreign_pool *third = foreign_pool_new(world, "third");
    struct stage stage = begin(world, "upstream-url = first:3333, second:3333, third:3333");
    struct rig *ben =
        rig_new(stage.node, &(struct rig_options){.name = "ben.rig", .has_vardiff = true});
    stage.settings->refused_user = rig_user(ben);
    foreign_pool_stop(stage.second);
    assert_true(rig_connect(ben));
    world_until(world, works_for(ben, third), 5 * SECOND);
    foreign_pool_start(stage.second);
    world_advance(world, 3 * MINUTE);
    assert_int_equal(foreign_pool_counts(stage.second).connections, 0);
    assert_int_equal(foreign_pool_counts(stage.first).connections, 2);
}

WORLD_TEST(logins_return_to_the_preferred_pool_one_after_the_other)
{
    struct stage stage = begin(world, TWO_POOLS);
    for (int i = 1; i < 8; i++)
        connect_miner(&stage, world_text(world, "ben.rig%d", i), nullptr);
    foreign_pool_stop(stage.first);
    world_until(world, foreign_pool_counts(stage.second).open == 8, MINUTE);
    foreign_pool_start(stage.first);
    world_until(world, foreign_pool_counts(stage.first).connections > 8, MINUTE);
    while (foreign_pool_counts(stage.second).open == 8 && world_elapsed(world) < 10 * MINUTE)
        world_advance(world, SECOND);
    assert_int_equal(shoal_logged(stage.node, "returning to the preferred pool"), 1);
    assert_in_range(foreign_pool_counts(stage.second).open, 1, 7);
    world_until(world, foreign_pool_counts(stage.second).open == 0, MINUTE);
}

WORLD_TEST(only_a_change_of_the_pools_gives_refused_miners_a_new_chance)
{
    struct stage stage = begin(world, "upstream-url = first:3333");
    foreign_pool_stop(stage.first);
    world_until(world, !rig_is_connected(stage.ana), 2 * MINUTE);
    shoal_configure(stage.node, "upstream-back = 100");
    shoal_reload(stage.node);
    assert_false(rig_connect(stage.ana));
    shoal_configure(stage.node, "upstream-url = second:3333");
    shoal_reload(stage.node);
    assert_true(rig_connect(stage.ana));
    world_until(world, works_for(stage.ana, stage.second), SECOND);
}

// A pool without its own daemon refuses every name for a while.
WORLD_TEST(pool_that_has_refused_a_name_is_asked_again_after_two_minutes)
{
    struct stage stage = begin(world, "upstream-url = first:3333");
    world_advance(world, 2 * MINUTE);
    stage.settings->fault = FOREIGN_REFUSES;
    foreign_pool_stop(stage.first);
    foreign_pool_start(stage.first);
    world_advance(world, 110 * SECOND);
    assert_false(rig_is_connected(stage.ana));
    assert_int_equal(foreign_pool_counts(stage.first).connections, 2);
    stage.settings->fault = FOREIGN_WORKS;
    world_advance(world, 15 * SECOND);
    assert_true(rig_connect(stage.ana));
    world_until(world, works_for(stage.ana, stage.first), SECOND);
}

WORLD_TEST(one_login_looks_for_a_working_pool_on_behalf_of_all)
{
    struct stage stage = begin(world, "upstream-url = first:3333");
    connect_miner(&stage, "ben.rig", nullptr);
    foreign_pool_stop(stage.first);
    world_until(world, !rig_is_connected(stage.ana), 2 * MINUTE);
    world_advance(world, MINUTE);
    size_t before = foreign_pool_counts(stage.first).connections;
    foreign_pool_start(stage.first);
    world_advance(world, 3 * MINUTE);
    assert_int_equal(foreign_pool_counts(stage.first).connections, before + 1);
}

WORLD_TEST(request_of_a_removed_pool_to_connect_again_is_ignored)
{
    struct stage stage = begin(world, "upstream-url = first:3333");
    shoal_configure(stage.node, "upstream-url = second:3333");
    shoal_reload(stage.node);
    assert_int_equal(foreign_pool_counts(stage.first).open, 1);
    foreign_pool_send_reconnect(stage.first, "[]");
    world_advance(world, SECOND);
    assert_int_equal(shoal_logged(stage.node, "asks to connect again"), 0);
}

WORLD_TEST(pool_that_refuses_the_options_of_several_miners_is_named_once)
{
    struct stage stage = begin(world, TWO_POOLS);
    stage.settings->password = "x";
    connect_miner(&stage, "ben.rig", "team=reef");
    connect_miner(&stage, "cho.rig", "team=reef");
    world_advance(world, SECOND);
    assert_int_equal(foreign_pool_counts(stage.first).open, 3);
    assert_int_equal(shoal_logged(stage.node, "only with fewer options"), 1);
}

WORLD_TEST(new_login_takes_the_next_pool_if_the_first_keeps_only_its_old_connections)
{
    struct stage stage = begin(world, TWO_POOLS);
    stage.settings->fault = FOREIGN_HANGS;
    struct rig *ben = connect_miner(&stage, "ben.rig", nullptr);
    world_until(world, works_for(ben, stage.second), 30 * SECOND);
    assert_true(works_for(stage.ana, stage.first));
    stage.settings->fault = FOREIGN_WORKS;
    world_until(world, works_for(ben, stage.first), 6 * MINUTE);
}

WORLD_TEST(new_login_tries_the_first_pool_again_if_the_next_does_not_suit)
{
    struct stage stage = begin(world, TWO_POOLS);
    stage.settings->fault = FOREIGN_HANGS;
    foreign_pool_settings(stage.second)->version_mask = 0;
    struct rig *ben = connect_miner(&stage, "ben.rig", nullptr);
    world_advance(world, 25 * SECOND);
    stage.settings->fault = FOREIGN_WORKS;
    world_until(world, works_for(ben, stage.first), 15 * SECOND);
}
