// bchd in place of Bitcoin Cash Node: advice fits it, and a release without the upgrade is
// reported.
#include <string.h>
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"

#define DAY_S   INT64_C(86400)
#define TOO_OLD "\"code\":\"daemon_version\""

static struct scene prepare(struct world *world, int64_t days_left)
{
    world_set_start(world, CASH_ACTIVATION_TIME - days_left * DAY_S - 1800);
    struct scene scene = scene_prepare_cash(world);
    coin_daemon_set_version(scene.daemon, 230000, "/bchd:0.23.0(EB32.0)/");
    coin_daemon_remove_wait(scene.daemon);
    return scene;
}

static void assert_fits_bchd(const char *text)
{
    static const char *const foreign[] = {
        "Bitcoin Cash Node", "server=1",   "rpcbind", "rpcallowip",
        "rpcpassword",       "rpcthreads", "cookie",  "rpcwhitelist"};
    for (size_t i = 0; i < sizeof(foreign) / sizeof(foreign[0]); i++) {
        if (strstr(text, foreign[i]) != nullptr)
            fail_msg("%s is in: %s", foreign[i], text);
    }
}

static const char *error_of(const struct scene *scene)
{
    return text_at(shoal_ask(scene->node, "daemons"), "daemons.0.error");
}

static void assert_is_advised(const struct scene *scene, const char *words)
{
    world_advance(scene->world, 2 * MINUTE);
    assert_contains(error_of(scene), words);
    assert_fits_bchd(error_of(scene));
    assert_fits_bchd(shoal_try(scene->node, "status").out);
}

WORLD_TEST(advice_names_only_options_of_bchd)
{
    struct scene scene = prepare(world, 60);
    scene_start(&scene);
    world_advance(world, 2 * MINUTE);
    assert_contains(shoal_run(scene.node, "status"), "bchd"); // in the self-check
    coin_daemon_stop(scene.daemon);
    assert_is_advised(&scene, "notls=1");
    assert_contains(error_of(&scene), "rpclisten");
    coin_daemon_start(scene.daemon);
    coin_daemon_break(scene.daemon, FAULT_DENIED, nullptr);
    assert_is_advised(&scene, "denies");
    coin_daemon_require(scene.daemon, "other:password");
    assert_is_advised(&scene, "rpcpass");
    coin_daemon_require(scene.daemon, nullptr);
    coin_daemon_break(scene.daemon, FAULT_OFF, nullptr);
    world_advance(world, MINUTE);
    coin_daemon_break(scene.daemon, FAULT_SLOW, nullptr);
    assert_is_advised(&scene, "bchd");
    coin_daemon_limit_queue(scene.daemon, 1);
    world_advance(world, 5 * MINUTE);
    assert_is_advised(&scene, "rpcmaxclients");
    assert_fits_bchd(shoal_log(scene.node));
}

WORLD_TEST(advice_follows_a_change_of_program)
{
    struct scene scene = prepare(world, 60);
    scene_start(&scene);
    coin_daemon_stop(scene.daemon);
    assert_is_advised(&scene, "notls=1");
    coin_daemon_set_version(scene.daemon, 29000000, "/Bitcoin Cash Node:29.0.0(EB32.0)/");
    coin_daemon_start(scene.daemon);
    world_advance(world, MINUTE);
    coin_daemon_stop(scene.daemon);
    world_advance(world, MINUTE);
    assert_contains(error_of(&scene), "server=1");
}

WORLD_TEST(port_shows_bchd_before_its_first_answer)
{
    struct scene scene = prepare(world, 60);
    shoal_configure(scene.node, "daemon = http://daemon:8334/");
    shoal_start(scene.node);
    assert_is_advised(&scene, "notls=1");
}

static bool is_too_old(const struct scene *scene)
{
    struct json_value alerts = value_at(shoal_ask(scene->node, "status"), "alerts");
    return strstr(json_as_text(scene->world, alerts), TOO_OLD) != nullptr;
}

WORLD_TEST(release_without_the_upgrade_is_reported_in_the_last_30_days)
{
    struct scene scene = prepare(world, 30);
    struct inbox *hook = inbox_new(world, "hook");
    coin_daemon_set_activation(scene.daemon, 0);
    shoal_configure(scene.node, "notify = http://hook/");
    scene_start(&scene);
    world_advance(world, 25 * MINUTE);
    assert_false(is_too_old(&scene));
    world_advance(world, 15 * MINUTE);
    assert_true(is_too_old(&scene));
    assert_int_equal(inbox_count(hook, TOO_OLD), 1);

    shoal_stop(scene.node);
    shoal_start(scene.node);
    world_advance(world, 10 * MINUTE);
    assert_true(is_too_old(&scene));
    assert_int_equal(inbox_count(hook, TOO_OLD), 1);
    assert_int_equal(shoal_logged(scene.node, "coin daemon is too old"), 1);

    coin_daemon_set_activation(scene.daemon, CASH_ACTIVATION_TIME);
    world_advance(world, MINUTE);
    assert_false(is_too_old(&scene));
}

// It announces its expiry instead.
WORLD_TEST(bitcoin_cash_node_needs_no_upgrade_status)
{
    struct scene scene = prepare(world, 10);
    coin_daemon_set_version(scene.daemon, 29000000, "/Bitcoin Cash Node:29.0.0(EB32.0)/");
    coin_daemon_set_activation(scene.daemon, 0);
    scene_start(&scene);
    world_advance(world, 10 * MINUTE);
    assert_false(is_too_old(&scene));
}
