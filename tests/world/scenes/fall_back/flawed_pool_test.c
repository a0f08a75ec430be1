// The node's own jobs are preferred to a fall-back pool whose jobs show that it may not pay a
// miner.
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/client.h"
#include "tests/world/scenes/fall_back/alerts.h"
#include "tests/world/scenes/loans/loans.h"
#include "tests/world/scenes/notifications/lasting.h"

#define UNPAID "upstream_unpaid"
#define ALONE  "first-node = 0\nseed = 203.0.113.9"
#define CHOSEN "upstream-user = {address}.{worker}"

struct stage {
    struct scene scene;
    struct foreign_pool *pool; // accepts any name, and pays itself
    struct inbox *hook;
    struct rig *rig;
};

static struct foreign_pool *add_pool(const struct scene *scene, const char *name)
{
    struct foreign_pool *pool = foreign_pool_new(scene->world, name);
    foreign_pool_settings(pool)->pow = scene->pool.chain->pow;
    return pool;
}

static struct stage prepare(struct scene scene, const char *configuration)
{
    struct stage stage = {
        .scene = scene, .pool = add_pool(&scene, "other"), .hook = inbox_new(scene.world, "hook")};
    world_home_host(scene.world, "rigs");
    shoal_configure(scene.node, "notify = http://hook/\nupstream-url = other:3333\n%s",
                    configuration);
    stage.rig = rig_new(scene.node, &(struct rig_options){.name = "ana.rig"});
    return stage;
}

static void start(const struct stage *stage)
{
    shoal_start(stage->scene.node);
    world_advance(stage->scene.world, MINUTE);
    assert_true(rig_connect(stage->rig));
    world_until(stage->scene.world, rig_has_job(stage->rig), 2 * SECOND);
}

static bool is_at(const struct rig *rig, const struct foreign_pool *pool)
{
    return rig_works_on(rig, foreign_pool_tip(pool));
}

static bool is_at_node(const struct stage *stage)
{
    return rig_works_on(stage->rig, coin_daemon_tip(stage->scene.daemon).id);
}

static bool has_alert(const struct stage *stage, const char *code)
{
    return alert_severity(stage->scene.node, code)[0] != '\0';
}

// It lasts through several attempts at the pool. nullptr: no alert is checked.
static void assert_stays_at_node(const struct stage *stage, const char *alert)
{
    for (int i = 0; i < 300; i++) {
        assert_true(is_at_node(stage));
        assert_true(i % 10 != 0 || alert == nullptr || has_alert(stage, alert));
        world_advance(stage->scene.world, SECOND);
    }
}

// The miner keeps its connection when the node's template expires.
static void stop_daemon(const struct stage *stage)
{
    coin_daemon_stop(stage->scene.daemon);
    world_until(stage->scene.world, is_at(stage->rig, stage->pool), 10 * MINUTE);
}

WORLD_TEST(pool_that_does_not_pay_the_address_serves_only_without_own_jobs_until_it_is_chosen)
{
    struct stage stage = prepare(scene_prepare(world), ALONE);
    const struct lasting lasting = {
        .node = stage.scene.node, .hook = stage.hook, .rig = stage.rig, .span_ms = 3 * MINUTE};
    start(&stage);
    for (int outage = 0; outage < 2; outage++) {
        assert_stays_at_node(&stage, UNPAID);
        stop_daemon(&stage);
        rig_submit(stage.rig, SHARE_FOREIGN);
        coin_daemon_start(stage.scene.daemon);
        world_until(world, is_at_node(&stage), 40 * SECOND);
    }
    lasting_keep("upstream_unpaid", &lasting);
    shoal_configure(stage.scene.node, CHOSEN); // the value is the same
    shoal_reload(stage.scene.node);
    world_until(world, is_at(stage.rig, stage.pool), 2 * SECOND);
    lasting_end("upstream_unpaid", &lasting);
}

WORLD_TEST(move_to_a_flawed_pool_is_no_all_clear)
{
    for (int is_merged = 0; is_merged < 2; is_merged++, world = world_begin_again(world)) {
        struct stage stage = is_merged ? prepare(scene_prepare_merged(world), ALONE "\n" CHOSEN)
                                       : prepare(scene_prepare(world), ALONE);
        const char *code = is_merged ? "upstream_rejects" : UNPAID;
        foreign_pool_settings(stage.pool)->lacks_merged_mining = is_merged;
        start(&stage);
        world_advance(world, 40 * MINUTE);
        assert_true(has_alert(&stage, code));
        coin_daemon_stop(stage.scene.daemon);
        world_advance(world, 20 * MINUTE);
        assert_true(is_at(stage.rig, stage.pool));
        for (struct json_value at = json_first(inbox_messages(stage.hook, "solved"));
             json_exists(at); at = json_next(at))
            assert_string_not_equal(text_at(at, "body.code"), code);
    }
}

WORLD_TEST(miner_leaves_such_a_pool_as_soon_as_the_node_has_pool_jobs_again)
{
    struct stage stage = prepare(scene_prepare(world), "");
    start(&stage);
    stop_daemon(&stage);
    coin_daemon_start(stage.scene.daemon);
    world_until(world, is_at_node(&stage), 40 * SECOND);
    assert_stays_at_node(&stage, nullptr);
    assert_int_equal(inbox_count(stage.hook, UNPAID), 0);
}

WORLD_TEST(user_or_split_is_a_choice_and_a_pool_that_pays_needs_none)
{
    static const char *const settings[] = {CHOSEN, "upstream-user = account",
                                           "upstream-share = 100", ""};
    for (size_t i = 0; i < 4; i++) {
        world = world_begin_again(world);
        struct stage stage =
            prepare(scene_prepare(world), world_text(world, ALONE "\n%s", settings[i]));
        if (settings[i][0] == '\0')
            foreign_pool_settings(stage.pool)->habits.pays = stage.scene.pool.chain;
        start(&stage);
        world_advance(world, 5 * MINUTE);
        assert_true(is_at(stage.rig, stage.pool));
        assert_false(has_alert(&stage, UNPAID));
    }
}

WORLD_TEST(pool_of_the_card_needs_a_choice_too)
{
    struct stage stage = prepare(scene_prepare(world), "");
    scene_use_setup(&stage.scene);
    shoal_configure(stage.scene.node, ALONE "\nupstream-url =");
    start(&stage);
    struct client *admin = client_with_role(stage.scene.node, "admin");
    assert_int_equal(client_post(admin, "settings/fall-back", "{'urls':'other:3333'}").status, 200);
    rig_disconnect(stage.rig); // Otherwise its extranonce may not suit the pool.
    assert_true(rig_connect(stage.rig));
    world_until(world, has_alert(&stage, UNPAID), MINUTE);
    assert_stays_at_node(&stage, UNPAID);
    assert_int_equal(
        client_post(admin, "settings/fall-back", "{'user':'{address}.{worker}'}").status, 200);
    world_until(world, is_at(stage.rig, stage.pool), 2 * SECOND);
}

WORLD_TEST(next_pool_that_pays_is_preferred_with_and_without_own_jobs)
{
    struct stage stage = prepare(scene_prepare(world), ALONE "\nupstream-url = next:3333");
    struct foreign_pool *next = add_pool(&stage.scene, "next");
    foreign_pool_settings(next)->habits.pays = stage.scene.pool.chain;
    start(&stage);
    for (int minute = 0; minute < 20; minute++) {
        assert_true(is_at(stage.rig, next));
        assert_false(has_alert(&stage, UNPAID));
        if (minute == 5)
            coin_daemon_stop(stage.scene.daemon);
        world_advance(world, MINUTE);
    }
    assert_int_equal(foreign_pool_counts(next).connections, 1);
    foreign_pool_stop(next);
    world_until(world, is_at(stage.rig, stage.pool), 20 * SECOND);
}

WORLD_TEST(guest_avoids_such_a_pool_without_an_alert)
{
    struct stage stage = prepare(scene_prepare(world), ALONE "\nstratum-public = 1");
    stage.rig = rig_new(stage.scene.node,
                        &(struct rig_options){.name = "eve.rig", .port = SHOAL_PEER_PORT});
    start(&stage);
    assert_stays_at_node(&stage, nullptr);
    assert_false(has_alert(&stage, UNPAID));
}

WORLD_TEST(jobs_of_a_full_node_that_is_behind_count_as_none)
{
    for (int is_merged = 0; is_merged < 2; is_merged++) {
        world = world_begin_again(world);
        struct scene scene = is_merged ? scene_prepare_merged(world) : scene_prepare(world);
        scene_start(&scene);
        struct scene own = scene;
        own.daemon = coin_daemon_new(world, "own", scene.pool.chain->name);
        coin_daemon_connect(own.daemon, scene.daemon);
        own.node = scene_add_node(&own, "site");
        shoal_seed(own.node, scene.node);
        struct stage stage = prepare(own, "borrow-templates = 0");
        foreign_pool_settings(stage.pool)->lacks_merged_mining = true;
        start(&stage);
        coin_daemon_isolate(own.daemon, true);
        coin_daemon_mine(scene.daemon, 3);
        world_advance(world, 2 * SECOND);
        rig_submit(scene.rig, SHARE_LINK);
        world_until(world, is_at(stage.rig, stage.pool), 11 * MINUTE);
        world_advance(world, 5 * MINUTE);
        assert_true(is_at(stage.rig, stage.pool));
        assert_string_equal(text_at(shoal_ask(own.node, "status"), "choice.jobs"), "solo");
    }
}

WORLD_TEST(pool_without_merged_mining_counts_as_refusing_after_two_minutes_until_the_mark_returns)
{
    static const char *const cases[][2] = {{ALONE "\nupstream-user = account", "upstream_rejects"},
                                           {"upstream-share = 100", "split"}};
    for (size_t i = 0; i < 2; i++) {
        world = world_begin_again(world);
        struct stage stage = prepare(scene_prepare_merged(world), cases[i][0]);
        struct foreign_settings *settings = foreign_pool_settings(stage.pool);
        struct rig *without = rig_new(
            stage.scene.node, &(struct rig_options){.name = "ana.old", .has_no_aux_address = true});
        start(&stage);
        assert_true(rig_connect(without));
        for (int gap = 0; gap < 2; gap++) { // the first one is too short
            settings->lacks_merged_mining = false;
            world_advance(world, MINUTE);
            settings->lacks_merged_mining = true;
            foreign_pool_send_job(stage.pool, false);
            world_advance(world, 85 * SECOND);
            assert_true(is_at(stage.rig, stage.pool));
        }
        world_advance(world, 33 * SECOND);
        assert_true(is_at(stage.rig, stage.pool));
        world_advance(world, 4 * SECOND);
        assert_stays_at_node(&stage, cases[i][1]);
        assert_true(is_at(without, stage.pool));

        // A new login gets no two minutes of its own.
        stage.rig = rig_start_with(stage.scene.node, "ana.more", RIG_ANY, "team=reef");
        world_advance(world, 2 * SECOND);
        assert_true(is_at_node(&stage));
        stop_daemon(&stage);
        assert_string_equal(alert_severity(stage.scene.node, "upstream_no_aux"), "loss");
        coin_daemon_start(stage.scene.daemon);
        world_until(world, is_at_node(&stage), 40 * SECOND);
        world_advance(world, 6 * MINUTE); // a split goes on after upstream-back
        assert_true(is_at_node(&stage));
        settings->lacks_merged_mining = false;
        world_until(world, is_at(stage.rig, stage.pool), 2 * MINUTE + 2 * SECOND);
        world_advance(world, 5 * MINUTE);
        assert_true(is_at(stage.rig, stage.pool));
        assert_false(has_alert(&stage, cases[i][1]) || has_alert(&stage, "upstream_no_aux"));
    }
}

WORLD_TEST(miner_uses_the_next_pool_while_the_first_lacks_merged_mining)
{
    struct stage stage =
        prepare(scene_prepare_merged(world), ALONE "\nupstream-url = next:3333\n" CHOSEN);
    struct foreign_pool *next = add_pool(&stage.scene, "next");
    foreign_pool_settings(stage.pool)->lacks_merged_mining = true;
    start(&stage);
    world_until(world, is_at(stage.rig, next), 2 * MINUTE + 2 * SECOND);
    world_advance(world, 10 * MINUTE);
    assert_int_equal(foreign_pool_counts(next).open, foreign_pool_counts(next).connections);
    assert_true(is_at(stage.rig, next));
    foreign_pool_settings(stage.pool)->lacks_merged_mining = false;
    world_until(world, is_at(stage.rig, stage.pool), 2 * MINUTE + 2 * SECOND);
}

WORLD_TEST(lack_of_files_is_named_and_is_no_failure_of_the_pool)
{
    struct stage stage = prepare(scene_prepare(world), "");
    start(&stage);
    rig_submit(stage.rig, SHARE_PLAIN);
    shoal_exhaust(stage.scene.node, RESOURCE_MINER_SOCKETS);
    coin_daemon_stop(stage.scene.daemon);
    world_until(world, has_alert(&stage, "miners_refused"), 10 * MINUTE);
    world_until(world, !rig_is_connected(stage.rig), 2 * SECOND);
    world_until(world, inbox_count(stage.hook, "LimitNOFILE") == 1, 5 * MINUTE);
    assert_int_equal(foreign_pool_counts(stage.pool).connections, 0);
    assert_string_equal(text_at(shoal_ask(stage.scene.node, "status"), "choice.supply"),
                        "fall_back");
    assert_false(has_alert(&stage, "upstream_rejects"));
    shoal_exhaust(stage.scene.node, RESOURCE_NONE);
    assert_true(rig_connect(stage.rig));
    world_until(world, is_at(stage.rig, stage.pool), 2 * SECOND);
    world_until(world, !has_alert(&stage, "miners_refused"), 16 * MINUTE);
}
