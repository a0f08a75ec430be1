// The owner learns that the node keeps crashing, and of no other kind of restart.
#include <string.h>
#include "tests/world/actors/scene.h"
#include "tests/world/command.h"
#include "tests/world/scenes/notifications/lasting.h"

#define ONLY_V1 "miners play no part"
#define MESSAGE "\"crashes\""
#define LOGGED  "previous run ended unexpectedly"

static struct lasting begin(struct world *world)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "notify = http://hook/");
    shoal_start(scene.node);
    return (struct lasting){scene.node, hook, .span_ms = 3 * MINUTE};
}

static bool has_alert(struct shoal *node)
{
    struct json_value alert = json_first(json_get(shoal_ask(node, "status"), "alerts"));
    while (json_exists(alert) && !json_text_equals(json_get(alert, "code"), "crashes"))
        alert = json_next(alert);
    return json_exists(alert);
}

static void crash(struct shoal *node, int times)
{
    for (int i = 0; i < times; i++) {
        shoal_kill(node);
        shoal_start(node);
    }
}

static void stop_for(struct shoal *node, int64_t ms)
{
    shoal_stop(node);
    world_advance(shoal_world(node), ms);
    shoal_start(node);
}

WORLD_TEST_V1(third_crash_is_a_problem_for_a_day, ONLY_V1)
{
    const struct lasting lasting = begin(world);
    crash(lasting.node, 2);
    assert_int_equal(shoal_logged(lasting.node, LOGGED), 2);
    assert_false(has_alert(lasting.node));
    stop_for(lasting.node, 20 * HOUR);
    crash(lasting.node, 1);
    lasting_keep("crashes", &lasting);
    stop_for(lasting.node, 23 * HOUR);
    assert_true(has_alert(lasting.node));
    lasting_end("crashes", &lasting);
    assert_int_equal(inbox_count(lasting.hook, MESSAGE), 2);
    crash(lasting.node, 1); // the first of a new series
    assert_false(has_alert(lasting.node));
}

WORLD_TEST_V1(node_that_dies_soon_after_each_start_sends_one_message, ONLY_V1)
{
    const struct lasting lasting = begin(world);
    for (int i = 0; i < 8; i++) {
        world_advance(world, 2 * SECOND);
        crash(lasting.node, 1);
    }
    assert_int_equal(inbox_count(lasting.hook, MESSAGE), 1);
}

WORLD_TEST_V1(stops_upgrades_refused_starts_and_restores_are_no_crashes, ONLY_V1)
{
    struct shoal *node = begin(world).node;
    const char *backup = world_text(world, "%s/backup", world_folder(world));
    shoal_run(node, "backup %s", backup);
    assert_true(shoal_upgrade(node));
    shoal_break_successor(SUCCESSOR_GETS_OTHER_TIP);
    assert_false(shoal_upgrade(node));
    shoal_stop(node);
    shoal_configure(node, "http-listen = 0.0.0.0:%d", SHOAL_STRATUM_PORT);
    assert_false(shoal_try_start(node));
    shoal_configure(node, "http-listen = 0.0.0.0:%d", SHOAL_HTTP_PORT);
    shoal_start(node);
    shoal_stop(node);
    shoal_run(node, "restore %s --replace", backup);
    shoal_start(node);
    assert_int_equal(shoal_logged(node, LOGGED), 0);
}

WORLD_TEST_V1(crash_after_a_live_upgrade_is_noticed, ONLY_V1)
{
    struct shoal *node = begin(world).node;
    assert_true(shoal_upgrade(node));
    shoal_break_successor(SUCCESSOR_GETS_OTHER_TIP);
    assert_false(shoal_upgrade(node));
    crash(node, 1);
    assert_int_equal(shoal_logged(node, LOGGED), 1);
}

WORLD_TEST_V1(status_tells_a_crash_from_a_wrong_directory, ONLY_V1)
{
    struct shoal *node = begin(world).node;
    shoal_kill(node);
    const struct command_output crashed = shoal_try(node, "status");
    shoal_start(node);
    shoal_stop(node);
    const struct command_output stopped = shoal_try(node, "status");
    assert_int_equal(crashed.status, stopped.status);
    assert_null(strstr(crashed.error, "--data"));
    assert_contains(stopped.error, "--data");
}
