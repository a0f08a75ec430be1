// A miner gives up its Dogecoin address at a fall-back pool only while the node has no jobs with
// Dogecoin, and an alert then names the loss.
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/scenes/fall_back/alerts.h"
#include "tests/world/scenes/notifications/lasting.h"

#define ALERT "upstream_no_aux"
#define ALONE "first-node = 0\nseed = 203.0.113.9"
#define SPLIT "upstream-share = 100"

struct stage {
    struct scene scene;
    struct foreign_pool *pool;
    struct inbox *hook;
    struct rig *rig;
};

// The pool accepts only the password "x".
static struct stage prepare(struct world *world, const char *configuration, const char *password)
{
    struct stage stage = {.scene = scene_prepare_merged(world),
                          .pool = foreign_pool_new(world, "other"),
                          .hook = inbox_new(world, "hook")};
    foreign_pool_settings(stage.pool)->password = "x";
    foreign_pool_settings(stage.pool)->pow = POW_SCRYPT;
    world_home_host(world, "rigs");
    shoal_configure(stage.scene.node, "upstream-user = {address}.{worker}");
    shoal_configure(stage.scene.node, "notify = http://hook/\nupstream-url = other:3333\n%s",
                    configuration);
    stage.rig = rig_new(
        stage.scene.node,
        &(struct rig_options){.name = "ana.rig", .password = password, .has_vardiff = true});
    return stage;
}

static void start(const struct stage *stage)
{
    shoal_start(stage->scene.node);
    world_advance(stage->scene.world, 5 * MINUTE);
    assert_true(rig_connect(stage->rig));
}

static bool is_at_pool(const struct stage *stage)
{
    return rig_works_on(stage->rig, foreign_pool_tip(stage->pool));
}

static const char *severity(const struct stage *stage)
{
    return alert_severity(stage->scene.node, ALERT);
}

// It lasts through several attempts at the pool.
static void assert_keeps_own_jobs(const struct stage *stage)
{
    for (int i = 0; i < 100; i++) {
        world_advance(stage->scene.world, 3 * SECOND);
        assert_true(rig_works_on(stage->rig, coin_daemon_tip(stage->scene.daemon).id));
    }
    assert_int_equal(foreign_pool_counts(stage->pool).open, 0);
    assert_string_equal(severity(stage), "");
}

WORLD_TEST(login_has_its_dogecoin_address_whenever_the_node_has_jobs_with_dogecoin)
{
    static const char *const configurations[] = {ALONE, SPLIT};
    for (size_t i = 0; i < 4; i++) {
        struct stage stage =
            prepare(world = world_begin_again(world), configurations[i / 2], nullptr);
        struct coin_daemon *daemon = i % 2 == 0 ? stage.scene.daemon : stage.scene.aux_daemon;
        start(&stage);
        assert_keeps_own_jobs(&stage);
        for (int outage = 0; outage < 2; outage++) {
            coin_daemon_stop(daemon);
            world_until(world, is_at_pool(&stage), 10 * MINUTE); // the template has to expire
            assert_string_equal(severity(&stage), "loss");
            coin_daemon_start(daemon);
            world_until(world, !is_at_pool(&stage), 40 * SECOND);
            assert_keeps_own_jobs(&stage);
        }
    }
}

// The old connection serves on, because the pool refuses the new one with any password.
WORLD_TEST(connection_without_the_address_is_reported_and_ended_after_a_failed_renewal)
{
    struct stage stage = prepare(world, "", nullptr);
    coin_daemon_stop(stage.scene.daemon);
    start(&stage);
    world_until(world, is_at_pool(&stage), SECOND);
    foreign_pool_settings(stage.pool)->fault = FOREIGN_REFUSES;
    foreign_pool_send_reconnect(stage.pool, "[]");
    world_advance(world, 10 * SECOND);
    assert_string_equal(severity(&stage), "loss");
    coin_daemon_start(stage.scene.daemon);
    world_until(world, !is_at_pool(&stage), 40 * SECOND);
}

WORLD_TEST(miner_prefers_the_next_pool_that_accepts_its_dogecoin_address)
{
    struct stage stage = prepare(world, ALONE "\nupstream-url = next:3333", nullptr);
    struct foreign_pool *next = foreign_pool_new(world, "next");
    foreign_pool_settings(next)->pow = POW_SCRYPT;
    start(&stage);
    world_until(world, rig_works_on(stage.rig, foreign_pool_tip(next)), SECOND);
    coin_daemon_stop(stage.scene.daemon);
    world_advance(world, 10 * MINUTE);
    assert_true(rig_works_on(stage.rig, foreign_pool_tip(next)));
    assert_string_equal(severity(&stage), "");
}

WORLD_TEST(pool_that_refuses_another_option_gets_the_dogecoin_address)
{
    struct stage stage = prepare(world, ALONE, "team=reef");
    foreign_pool_settings(stage.pool)->password =
        world_text(world, "doge=%s", rig_aux_address(stage.rig));
    start(&stage);
    world_until(world, is_at_pool(&stage), SECOND);
    assert_string_equal(severity(&stage), "");
}

WORLD_TEST(miner_without_a_dogecoin_address_loses_nothing)
{
    struct stage stage = prepare(world, ALONE, nullptr);
    stage.rig = rig_new(stage.scene.node,
                        &(struct rig_options){.name = "ben.rig", .has_no_aux_address = true});
    start(&stage);
    world_until(world, is_at_pool(&stage), SECOND);
    assert_string_equal(severity(&stage), "");
}

WORLD_TEST(configured_password_needs_the_dogecoin_address_unless_it_is_that_of_an_account)
{
    static const char *const cases[][2] = {{"x", "loss"},
                                           {"c=LTC,doge={doge}", ""},
                                           {"x\nupstream-user = {address}-{doge}", ""},
                                           {"x\nupstream-user = account", ""}};
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        world = world_begin_again(world);
        struct stage stage = prepare(
            world, world_text(world, ALONE "\nupstream-password = %s", cases[i][0]), nullptr);
        foreign_pool_settings(stage.pool)->password = nullptr;
        start(&stage);
        world_until(world, is_at_pool(&stage), SECOND);
        assert_string_equal(severity(&stage), cases[i][1]);
    }
}

WORLD_TEST(only_jobs_with_dogecoin_solve_the_loss)
{
    struct stage stage = prepare(world, "", nullptr);
    const struct lasting lasting = {.node = stage.scene.node, .hook = stage.hook, .rig = stage.rig};
    coin_daemon_stop(stage.scene.daemon);
    start(&stage);
    lasting_keep("upstream_no_aux", &lasting);
    coin_daemon_start(stage.scene.daemon);
    lasting_end("upstream_no_aux", &lasting);
}
