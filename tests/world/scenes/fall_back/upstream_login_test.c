// What a node and a fall-back pool agree on before the first share: port, password, version mask.
#include <string.h>
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/scene.h"

#define FAILED  "fall-back pool failed"
#define NO_MASK "in V2, miner and node agree on no version mask"

struct stage {
    struct world *world;
    struct shoal *node;
    struct foreign_pool *first, *second;
    struct foreign_settings *settings; // of the first
};

// A started node whose daemon is down, with two fall-back pools.
static struct stage begin_in(struct scene scene)
{
    struct world *world = scene.world;
    struct stage stage = {.world = world,
                          .node = scene.node,
                          .first = foreign_pool_new(world, "first"),
                          .second = foreign_pool_new(world, "second")};
    stage.settings = foreign_pool_settings(stage.first);
    stage.settings->habits.pays = scene.pool.chain;
    coin_daemon_stop(scene.daemon);
    shoal_configure(stage.node, "upstream-url = %s\nupstream-url = %s",
                    foreign_pool_url(stage.first), foreign_pool_url(stage.second));
    shoal_start(stage.node);
    return stage;
}

static struct stage begin(struct world *world)
{
    return begin_in(scene_prepare(world));
}

static struct rig *connect_rig(struct shoal *node, struct rig_options options)
{
    options.name = options.name != nullptr ? options.name : "ana.rig";
    struct rig *rig = rig_new(node, &options);
    assert_true(rig_connect(rig));
    return rig;
}

static struct rig *connect_plain(const struct stage *stage)
{
    return connect_rig(stage->node, (struct rig_options){});
}

// They all arrive at once, each with an address of its own.
static void dial_rigs(const struct stage *stage, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        const struct rig_options options = {.name = world_text(stage->world, "owner%zu.rig", i)};
        rig_dial(rig_new(stage->node, &options));
    }
}

// Returns the password under which the pool credits a share of the miner.
static const char *assert_mines_for(struct world *world, struct rig *rig, struct foreign_pool *pool)
{
    world_until(world, rig_works_on(rig, foreign_pool_tip(pool)), MINUTE);
    struct rig_share share = rig_find(rig, SHARE_FOREIGN);
    assert_string_equal(rig_send(rig, &share), "accepted");
    const char *password = foreign_pool_password_of(pool, &share.hit.hash);
    assert_non_null(password);
    return password;
}

static const char *status_text(const struct stage *stage, const char *path)
{
    return text_at(shoal_ask(stage->node, "status"), path);
}

WORLD_TEST(one_silence_counts_once_for_many_miners)
{
    struct stage stage = begin(world);
    struct rig *rigs[8];
    foreign_pool_stop(stage.second);
    stage.settings->fault = FOREIGN_HANGS;
    for (size_t i = 0; i < 8; i++)
        rigs[i] = connect_rig(stage.node,
                              (struct rig_options){.name = world_text(world, "ana.rig%zu", i)});
    world_until(world, shoal_logged(stage.node, FAILED) > 0, MINUTE);
    stage.settings->fault = FOREIGN_WORKS;
    world_advance(world, 17 * SECOND);
    for (size_t i = 0; i < 8; i++)
        assert_true(rig_works_on(rigs[i], foreign_pool_tip(stage.first)));
}

// Each connection that fails is replaced, so that some always have a job.
WORLD_TEST(pool_that_answers_no_share_is_left_also_with_many_miners)
{
    struct stage stage = begin(world);
    struct rig *rigs[] = {connect_plain(&stage),
                          connect_rig(stage.node, (struct rig_options){.name = "ben.rig"})};
    stage.settings->fault = FOREIGN_MUTE;
    for (int i = 0; i < 5; i++) {
        assert_mines_for(world, rigs[i % 2], stage.first);
        world_advance(world, 19 * SECOND);
    }
    world_advance(world, 2 * SECOND);
    assert_mines_for(world, rigs[0], stage.second);
    assert_mines_for(world, rigs[1], stage.second);
}

WORLD_TEST(many_miners_move_in_groups_and_connect_sixteen_at_a_time)
{
    struct stage stage = begin(world);
    stage.settings->fault = FOREIGN_HANGS;
    dial_rigs(&stage, 20);
    while (foreign_pool_counts(stage.first).open == 0)
        world_advance(world, 100);
    assert_int_equal(foreign_pool_counts(stage.first).open, 8);
    world_advance(world, SECOND);
    assert_int_equal(integer_at(shoal_ask(stage.node, "status"), "upstream.miners"), 20);
    assert_int_equal(foreign_pool_counts(stage.first).open, 16);
}

WORLD_TEST(next_group_of_miners_waits_although_the_first_has_its_jobs)
{
    struct stage stage = begin(world);
    dial_rigs(&stage, 12);
    while (shoal_logged(stage.node, "connected to fall-back pool") == 0)
        world_advance(world, 50);
    world_advance(world, 50);
    assert_int_equal(foreign_pool_counts(stage.first).open, 8);
}

WORLD_TEST(miner_that_no_pool_accepts_is_disconnected_while_others_work)
{
    struct stage stage = begin(world);
    struct rig *refused = connect_plain(&stage);
    struct rig *other = connect_rig(stage.node, (struct rig_options){.name = "ben.rig"});
    stage.settings->refused_user = rig_user(refused);
    foreign_pool_stop(stage.second);
    world_until(world, !rig_is_connected(refused), 90 * SECOND);
    assert_mines_for(world, other, stage.first);
}

WORLD_TEST(preferred_pool_that_refuses_the_name_of_a_test_gets_the_other_miners)
{
    struct stage stage = begin(world);
    struct rig *refused = connect_plain(&stage);
    foreign_pool_stop(stage.first);
    assert_mines_for(world, refused, stage.second);
    struct rig *other = connect_rig(stage.node, (struct rig_options){.name = "ben.rig"});
    stage.settings->refused_user = rig_user(refused);
    foreign_pool_start(stage.first);
    world_advance(world, 6 * MINUTE);
    assert_mines_for(world, other, stage.first);
    assert_mines_for(world, refused, stage.second);

    // The next tests use a name that the pool accepts.
    foreign_pool_stop(stage.first);
    assert_mines_for(world, other, stage.second);
    foreign_pool_start(stage.first);
    world_advance(world, MINUTE);
    assert_true(
        json_is_null(value_at(shoal_ask(stage.node, "status"), "upstream.pools.0.problem")));
}

WORLD_TEST(attempt_to_connect_ends_when_its_pool_has_failed_for_another_miner)
{
    struct stage stage = begin(world);
    struct rig *rig = connect_plain(&stage);
    stage.settings->fault = FOREIGN_HANGS;
    world_advance(world, 30 * SECOND);
    // Its connection hangs, too, and would time out ten seconds after the first one.
    struct rig *late = connect_rig(stage.node, (struct rig_options){.name = "ben.rig"});
    world_until(world, rig_works_on(rig, foreign_pool_tip(stage.second)), MINUTE);
    world_until(world, rig_works_on(late, foreign_pool_tip(stage.second)), SECOND);
}

WORLD_TEST(repeated_request_to_connect_again_counts_once)
{
    struct stage stage = begin(world);
    struct rig *rig = connect_plain(&stage);
    assert_mines_for(world, rig, stage.first);
    for (int i = 0; i < 2; i++)
        foreign_pool_send_reconnect(stage.first, "[\"FIRST.\",0,2]");
    world_advance(world, SECOND);
    assert_int_equal(shoal_logged(stage.node, "asks to connect again"), 1);

    // The pool may close the old connection first, which is no failure.
    foreign_pool_stop(stage.first);
    foreign_pool_start(stage.first);
    world_advance(world, 2 * SECOND);
    assert_mines_for(world, rig, stage.first);
    assert_int_equal(shoal_logged(stage.node, FAILED), 0);
}

WORLD_TEST(message_of_a_pool_is_logged_with_its_port_and_without_the_password)
{
    struct stage stage = begin(world);
    shoal_configure(stage.node, "upstream-password = secret");
    shoal_reload(stage.node);
    assert_mines_for(world, connect_plain(&stage), stage.first);
    foreign_pool_send_message(stage.first, "Hello secret");
    world_advance(world, SECOND);
    assert_int_equal(shoal_logged(stage.node, "host=first port=3333 text=\"Hello ***\""), 1);
}

WORLD_TEST(request_for_another_port_is_followed_after_its_wait)
{
    struct stage stage = begin(world);
    stage.settings->reconnect = "[\"FIRST.\",\"3334\",8]";
    struct rig *rig = connect_plain(&stage);
    world_until(world, foreign_pool_counts(stage.first).connections == 1, MINUTE);
    world_advance(world, 7 * SECOND);
    assert_int_equal(foreign_pool_counts(stage.first).side_logins, 0);
    assert_mines_for(world, rig, stage.first);

    // Without parameters, the port stays. The old connection serves until the new one does.
    for (size_t logins = 2; logins < 10; logins++) {
        foreign_pool_send_reconnect(stage.first, "[]");
        world_advance(world, 20 * SECOND);
        assert_int_equal(foreign_pool_counts(stage.first).side_logins, logins);
    }
    assert_mines_for(world, rig, stage.first);
    foreign_pool_send_reconnect(stage.first, "[\"\",3334,20]");
    world_advance(world, 10 * SECOND);
    assert_mines_for(world, rig, stage.first);
    assert_int_equal(shoal_logged(stage.node, FAILED), 0);
    assert_int_equal(foreign_pool_counts(stage.second).connections, 0);
}

WORLD_TEST(miners_return_to_a_pool_that_sends_each_login_to_another_port)
{
    struct stage stage = begin(world);
    stage.settings->reconnect = "[\"first\",3334]";
    foreign_pool_stop(stage.first);
    struct rig *rig = connect_plain(&stage);
    assert_mines_for(world, rig, stage.second);
    foreign_pool_start(stage.first);
    world_advance(world, 6 * MINUTE);
    assert_mines_for(world, rig, stage.first);
}

WORLD_TEST(loop_of_requests_to_connect_again_is_a_failure)
{
    struct stage stage = begin(world);
    stage.settings->reconnect = "[]";
    assert_mines_for(world, connect_plain(&stage), stage.second);
    assert_int_equal(foreign_pool_counts(stage.first).connections, 6);
    assert_int_equal(shoal_logged(stage.node, "in a loop"), 1);
}

WORLD_TEST(request_for_another_host_is_refused_with_the_reason)
{
    struct stage stage = begin(world);
    struct foreign_pool *third = foreign_pool_new(world, "third");
    stage.settings->reconnect = "[\"third\",3333]";
    foreign_pool_stop(stage.second);
    connect_plain(&stage);
    world_until(world, shoal_logged(stage.node, FAILED) > 0, MINUTE);
    assert_contains(status_text(&stage, "upstream.problem"), "another host, third");
    assert_int_equal(foreign_pool_counts(third).connections, 0);
}

static void assert_only_rolling_miners_leave(const struct stage *stage)
{
    struct rig *fixed = connect_rig(stage->node, (struct rig_options){.has_fixed_version = true});
    struct rig *rolling = connect_plain(stage);
    struct rig *v2 = connect_rig(
        stage->node, (struct rig_options){.name = "ben.rig", .protocol = RIG_V2_STANDARD});
    assert_mines_for(stage->world, fixed, stage->first);
    assert_mines_for(stage->world, rolling, stage->second);
    assert_mines_for(stage->world, v2, stage->second);
    assert_int_equal(shoal_logged(stage->node, "pool does not grant version rolling"), 1);
    assert_contains(status_text(stage, "upstream.warning"), "first:3333: pool does not grant");
}

WORLD_TEST_V1(pool_that_refuses_version_rolling_gets_only_miners_that_do_not_roll, NO_MASK)
{
    struct stage stage = begin(world);
    stage.settings->version_mask = 0;
    assert_only_rolling_miners_leave(&stage);
}

WORLD_TEST_V1(pool_that_ignores_version_rolling_gets_only_miners_that_do_not_roll, NO_MASK)
{
    struct stage stage = begin(world);
    stage.settings->ignores_configure = true;
    assert_only_rolling_miners_leave(&stage);
}

static void await_rejection(const struct stage *stage, struct rig *rig)
{
    world_until(stage->world, rig_works_on(rig, foreign_pool_tip(stage->first)), MINUTE);
    for (int i = 0;; i++) {
        struct rig_share share = rig_find_difficulty(rig, rig_difficulty(rig));
        assert_in_range(i, 0, 100);
        if (strcmp(rig_send(rig, &share), "accepted") != 0)
            return;
    }
}

WORLD_TEST_V1(smaller_version_mask_suits_only_miners_that_keep_to_it, NO_MASK)
{
    struct stage stage = begin(world);
    stage.settings->version_mask = 0x1fff0000;
    struct rig *obeying = connect_plain(&stage);
    struct rig *stubborn = connect_rig(
        stage.node, (struct rig_options){.name = "ben.rig", .ignores_version_mask = true});
    await_rejection(&stage, stubborn);
    assert_mines_for(world, stubborn, stage.second);
    assert_mines_for(world, obeying, stage.first);
    assert_contains(status_text(&stage, "upstream.warning"), "only with mask 1fff0000");
}

WORLD_TEST(miner_that_rolls_24_bits_gets_the_pool_that_grants_them)
{
    struct stage stage = begin(world);
    foreign_pool_settings(stage.second)->version_mask = UINT32_MAX;
    struct rig *rig = connect_rig(
        stage.node, (struct rig_options){.protocol = RIG_V2_EXTENDED, .version_mask = 0x1fffffe0});
    await_rejection(&stage, rig);
    assert_mines_for(world, rig, stage.second);
    assert_contains(status_text(&stage, "upstream.pool"), "second");
}

WORLD_TEST(miners_follow_a_pool_that_withdraws_and_grants_version_rolling)
{
    struct stage stage = begin(world);
    struct rig *rig = connect_plain(&stage);
    assert_mines_for(world, rig, stage.first);
    stage.settings->version_mask = 0;
    foreign_pool_change_version_mask(stage.first);
    assert_mines_for(world, rig, stage.second);
    stage.settings->version_mask = 0x1fffe000;
    world_advance(world, 11 * MINUTE);
    assert_mines_for(world, rig, stage.first);
    assert_true(json_is_null(value_at(shoal_ask(stage.node, "status"), "upstream.warning")));
}

WORLD_TEST(forbidden_bits_that_the_pool_has_granted_since_cause_no_warning)
{
    struct stage stage = begin(world);
    stage.settings->version_mask = 0x10000000;
    struct rig *rig = connect_rig(stage.node, (struct rig_options){.ignores_version_mask = true});
    world_until(world, rig_works_on(rig, foreign_pool_tip(stage.first)), MINUTE);
    struct rig_share share = rig_find_difficulty(rig, rig_difficulty(rig));
    stage.settings->version_mask = 0x1fffe000;
    foreign_pool_change_version_mask(stage.first);
    world_advance(world, SECOND);
    rig_send(rig, &share);
    assert_int_equal(shoal_logged(stage.node, "does not suit"), 0);
}

static void assert_fails_over(const struct stage *stage, struct rig *rig, const char *why)
{
    world_until(stage->world, !rig_is_connected(rig), MINUTE);
    assert_contains(text_at(shoal_ask(stage->node, "miners"), "refused.0.reason"), why);
    world_advance(stage->world, 10 * SECOND);
    assert_false(rig_connect(rig));
    assert_int_equal(foreign_pool_counts(stage->first).connections, 1);
}

WORLD_TEST(miner_is_refused_while_no_pool_with_version_rolling_works)
{
    struct stage stage = begin(world);
    stage.settings->version_mask = 0;
    foreign_pool_stop(stage.second);
    struct rig *rig = connect_rig(stage.node, (struct rig_options){.protocol = RIG_V1});
    assert_fails_over(&stage, rig, "does not grant version rolling");
    foreign_pool_start(stage.second);
    world_advance(world, 2 * MINUTE);
    assert_true(rig_connect(rig));
    assert_mines_for(world, rig, stage.second);
}

WORLD_TEST(miner_that_keeps_to_the_mask_of_no_pool_is_refused)
{
    struct stage stage = begin(world);
    stage.settings->version_mask = 0x10000000;
    foreign_pool_settings(stage.second)->version_mask = 0x18000000;
    struct rig *rig = connect_rig(
        stage.node, (struct rig_options){.protocol = RIG_V1, .ignores_version_mask = true});
    await_rejection(&stage, rig);
    assert_fails_over(&stage, rig, "only with mask 10000000");
}

#define BIT_28 0x10000000u // regtest signals it from height 144 on

static void assert_bit_28_stays_set(struct world *world, bool replaces_version)
{
    // ESP-Miner ORs its bits into the job's version, so it never clears one, whatever its mask is.
    const uint32_t others = 0x1fffe000 & ~BIT_28;
    const struct rig_options miners[] = {
        {.name = "ana.cpu", .has_fixed_version = true},
        {.name = "ana.asic", .protocol = RIG_V1}, // obeys a mask
        {.name = "ana.bitaxe", .version_mask = others, .ignores_version_mask = true},
        {.name = "ben.standard", .version_mask = others, .protocol = RIG_V2_STANDARD},
        {.name = "ben.extended", .version_mask = others, .protocol = RIG_V2_EXTENDED}};
    struct stage stage = begin(world);
    stage.settings->version |= BIT_28;
    stage.settings->replaces_version = replaces_version;
    for (size_t i = 0; i < sizeof miners / sizeof *miners; i++) {
        struct rig *rig = connect_rig(stage.node, miners[i]);
        assert_mines_for(world, rig, stage.first);
        assert_int_equal(rig_job(rig)->version, stage.settings->version);
    }
    assert_true(json_is_null(value_at(shoal_ask(stage.node, "status"), "upstream.warning")));
}

WORLD_TEST(version_bit_of_a_job_stays_set_at_a_pool_that_ors)
{
    assert_bit_28_stays_set(world, false);
}

WORLD_TEST(version_bit_of_a_job_stays_set_at_a_pool_that_replaces)
{
    assert_bit_28_stays_set(world, true);
}

WORLD_TEST_V1(miner_follows_a_version_bit_that_comes_and_goes, NO_MASK)
{
    struct stage stage = begin(world);
    struct rig *rig = connect_plain(&stage);
    for (int i = 0; i < 3; i++) {
        assert_mines_for(world, rig, stage.first);
        stage.settings->version ^= BIT_28;
        foreign_pool_send_job(stage.first, true);
    }
}

// A rig counts through the bits of its mask, one step with each header.
static const char *await_cleared_bit(const struct stage *stage, struct rig *rig)
{
    world_until(stage->world, rig_works_on(rig, foreign_pool_tip(stage->first)), MINUTE);
    for (int i = 0;; i++) {
        struct rig_share share = rig_find(rig, SHARE_FOREIGN);
        assert_in_range(i, 0, 4);
        if ((share.task.version & BIT_28) == 0)
            return rig_send(rig, &share);
        (void)rig_take(rig, UINT64_MAX); // the rest of this header
    }
}

WORLD_TEST_V1(miner_that_clears_a_version_bit_of_the_job_gets_the_next_pool, NO_MASK)
{
    const uint32_t mask = BIT_28 | 0x2000;
    const struct rig_options miners[] = {
        {.name = "ana.asic",
         .version_mask = mask,
         .ignores_version_mask = true,
         .password = "d=0.00001"},
        {.name = "ben.extended", .version_mask = mask, .protocol = RIG_V2_EXTENDED}};
    struct stage stage = begin(world);
    stage.settings->version |= BIT_28;
    struct rig *obeying = connect_plain(&stage);
    for (size_t i = 0; i < sizeof miners / sizeof *miners; i++) {
        struct rig *rig = connect_rig(stage.node, miners[i]);
        assert_contains(await_cleared_bit(&stage, rig), "ersion");
        assert_mines_for(world, rig, stage.second);
    }
    assert_mines_for(world, obeying, stage.first);
    assert_int_equal(foreign_pool_counts(stage.first).rejected, 0);
    assert_contains(status_text(&stage, "upstream.warning"), "only with mask 0fffe000");
}

WORLD_TEST(each_miner_logs_in_with_its_own_options)
{
    static const char *const passwords[][2] = {
        {"x", "x"},
        {"d=0.5,sd=2", "d=0.5"},
        {"solo,d=0.5", "solo=100,d=0.5"},
        {"d=0.5,team=reef,solo=20", "solo=20,team=reef,d=0.5"}};
    struct stage stage = begin(world);
    shoal_configure(stage.node, "upstream-user = account");
    shoal_reload(stage.node);
    stage.settings->habits.pays = nullptr;
    for (size_t i = 0; i < 4; i++) {
        struct rig *rig = connect_rig(
            stage.node, (struct rig_options){.password = passwords[i][0], .has_vardiff = i == 0});
        assert_string_equal(assert_mines_for(world, rig, stage.first), passwords[i][1]);
    }
}

WORLD_TEST(pool_that_refuses_the_options_gets_fewer_but_always_solo)
{
    struct stage stage = begin(world);
    stage.settings->password = "x";
    struct rig *team = connect_rig(stage.node, (struct rig_options){.password = "team=reef"});
    assert_string_equal(assert_mines_for(world, team, stage.first), "x");
    assert_int_equal(shoal_logged(stage.node, FAILED), 0);
    assert_contains(status_text(&stage, "upstream.warning"), "first:3333: pool refuses options");

    struct rig *solo = connect_rig(stage.node, (struct rig_options){.password = "solo,team=reef"});
    assert_string_equal(assert_mines_for(world, solo, stage.second),
                        "solo=100,team=reef,d=0.000000001");
    world_advance(world, 10 * MINUTE);
    assert_int_equal(foreign_pool_counts(stage.first).connections, 4);
    assert_int_equal(shoal_logged(stage.node, "only with fewer options"), 1);
}

WORLD_TEST(pool_that_refuses_one_spelling_of_a_cash_address_gets_the_other)
{
    static const char *const spellings[] = {"bchreg:qz693kls2hz9clfx9fxwfkn8359qwxdejqcxmmndfh",
                                            "qz693kls2hz9clfx9fxwfkn8359qwxdejqcxmmndfh"};
    for (size_t own = 0; own < 2; own++, world = world_begin_again(world)) {
        struct stage stage = begin_in(scene_prepare_cash(world));
        const char *user = world_text(world, "%s.rig", spellings[own]);
        const char *other = world_text(world, "%s.rig", spellings[1 - own]);
        stage.settings->refused_user = user;
        struct rig *rig = connect_rig(
            stage.node, (struct rig_options){.address = spellings[own], .password = "team=reef"});
        assert_contains(assert_mines_for(world, rig, stage.first), "team=reef");
        assert_int_equal(foreign_pool_credited(stage.first, other), 1);
        assert_int_equal(shoal_logged(stage.node, FAILED), 0);

        // If the pool refuses both spellings, the login moves on with the miner's own.
        stage.settings->fault = FOREIGN_REFUSES;
        foreign_pool_hang_up(stage.first, nullptr, 0);
        assert_mines_for(world, rig, stage.second);
        assert_int_equal(foreign_pool_credited(stage.second, user), 1);
    }
}

WORLD_TEST(miner_of_two_coins_works_for_a_pool_of_one_coin)
{
    struct scene scene = scene_prepare_merged(world), single = scene;
    struct pool_error error;
    single.aux_daemon = nullptr;
    single.pool = coin_daemon_pool(scene.daemon);
    assert_true(pool_finish(&single.pool, &error));
    struct shoal *server = scene_add_node(&single, "server");
    shoal_start(server);
    scene_await_work(server);
    shoal_configure(scene.node, "daemon = http://127.0.0.1:1\nupstream-url = server:3333");
    shoal_start(scene.node);
    struct rig *rig = connect_rig(scene.node, (struct rig_options){.password = "solo=20"});
    world_until(world, rig_has_job(rig), MINUTE);
    assert_int_equal(integer_at(shoal_ask(server, "miners"), "miners.0.solo_percent"), 20);
}

WORLD_TEST(configured_password_is_reloaded_and_never_shown)
{
    struct stage stage = begin(world);
    foreign_pool_stop(stage.second);
    stage.settings->habits.pays = nullptr;
    stage.settings->password = "swordfish,rig,doge=none";
    shoal_configure(stage.node,
                    "upstream-user = account\nupstream-allow = all\nupstream-password = hunter2");
    shoal_reload(stage.node);
    struct rig *ana = connect_plain(&stage);
    struct rig *ben = connect_rig(stage.node, (struct rig_options){.name = "ben.rig"});
    world_until(world, shoal_logged(stage.node, FAILED) > 0, MINUTE);
    assert_contains(status_text(&stage, "upstream.problem"), "Wrong password ***");

    shoal_configure(stage.node, "upstream-password = swordfish,{worker},doge={doge}");
    shoal_reload(stage.node);
    assert_mines_for(world, ana, stage.first);
    assert_mines_for(world, ben, stage.first);
    assert_int_equal(shoal_logged(stage.node, "hunter2") + shoal_logged(stage.node, "swordfish"),
                     0);
}

static void assert_other_node_gets_the_options(struct world *world, const char *configuration)
{
    struct scene scene = scene_prepare_merged(world);
    struct shoal *server = scene.node, *guest = scene_add_node(&scene, "guest");
    shoal_configure(server, "stratum-public = 1");
    shoal_start(server);
    scene_await_work(server);
    shoal_configure(guest, "daemon = http://127.0.0.1:1\n%s", configuration);
    shoal_seed(guest, server);
    shoal_start(guest);
    struct rig *rig = connect_rig(guest, (struct rig_options){.password = "solo=20,team=reef"});
    world_until(world, rig_has_job(rig), 5 * MINUTE);
    struct json_value miner = value_at(shoal_ask(server, "miners"), "miners.0");
    assert_string_equal(text_at(miner, "aux_address"), rig_aux_address(rig));
    assert_int_equal(integer_at(miner, "solo_percent"), 20);
    assert_string_equal(text_at(miner, "team"), "reef");
}

WORLD_TEST(node_named_by_its_url_gets_the_options)
{
    assert_other_node_gets_the_options(world, "upstream-url = node:3333");
}

WORLD_TEST(node_of_the_own_pool_gets_the_options_in_place_of_the_password)
{
    assert_other_node_gets_the_options(world, "upstream-url = pool\nupstream-password = hunter2");
}

WORLD_TEST(status_warns_while_no_job_of_the_pool_has_paid_the_address)
{
    struct stage stage = begin(world);
    for (int pays = 1; pays >= 0; pays--) {
        stage.settings->habits.pays = pays ? shoal_pool(stage.node)->chain : nullptr;
        const struct rig_options options = {.name = pays ? "ana.rig" : "ben.rig"};
        assert_mines_for(world, connect_rig(stage.node, options), stage.first);
        assert_int_equal(
            json_is_null(value_at(shoal_ask(stage.node, "status"), "upstream.warning")), pays);
    }
    assert_contains(status_text(&stage, "upstream.warning"), "do not pay");
}

WORLD_TEST_V1(guests_and_a_list_with_the_own_pool_keep_the_low_limit, "guests use Stratum V1")
{
    for (int is_guest = 0; is_guest <= 1; is_guest++) {
        struct stage stage = begin(world);
        shoal_configure(stage.node, "upstream-user = {address}.{worker}\n%s",
                        is_guest ? "stratum-public = 1" : "upstream-url = first:3333, pool");
        shoal_stop(stage.node);
        shoal_start(stage.node);
        world_advance(world, MINUTE);
        for (int i = 0; i < 9; i++) {
            const struct rig_options options = {.name = world_text(world, "ana.rig%d", i),
                                                .port = is_guest ? SHOAL_PEER_PORT : 0};
            assert_mines_for(world, connect_rig(stage.node, options), stage.first);
        }
        assert_int_equal(foreign_pool_counts(stage.first).open, 8);
        assert_int_equal(shoal_logged(stage.node, "limit of logins reached"), !is_guest);
        world = world_begin_again(world);
    }
}

WORLD_TEST(workers_keep_their_names_up_to_a_limit_that_is_told)
{
    struct stage stage = begin(world);
    stage.settings->habits.pays = nullptr;
    shoal_configure(stage.node, "upstream-user = account.{worker}");
    shoal_reload(stage.node);
    for (size_t count = 1; count <= 514; count++) {
        const struct rig_options options = {.name = world_text(world, "ana.rig%zu", count)};
        struct rig *rig = connect_rig(stage.node, options);
        if (count < 512)
            continue;
        world_advance(world, 30 * SECOND);
        assert_mines_for(world, rig, stage.first);
        assert_int_equal(foreign_pool_counts(stage.first).open, 512);
        assert_int_equal(
            json_is_null(value_at(shoal_ask(stage.node, "status"), "upstream.warning")),
            count == 512);
    }
    assert_int_equal(shoal_logged(stage.node, "limit of logins reached"), 1);
}
