// Reloads of the configuration while a miner works.
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

WORLD_TEST(new_password_of_the_daemon_applies_without_a_new_connection_of_the_miner)
{
    struct scene scene = scene_prepare(world);
    coin_daemon_require(scene.daemon, "node:one");
    shoal_configure(scene.node, "daemon-user = node\ndaemon-password = one");
    scene_start(&scene);
    coin_daemon_require(scene.daemon, "node:two");
    world_advance(world, 20 * SECOND);
    assert_string_equal(text_at(shoal_ask(scene.node, "daemons"), "daemons.0.state"), "down");

    shoal_configure(scene.node, "daemon-password = two");
    assert_string_equal(shoal_run(scene.node, "reload"), "daemon-password: applied\n");
    world_advance(world, 2 * MINUTE);
    rig_submit(scene.rig, SHARE_BLOCK);
    assert_int_equal(coin_daemon_height(scene.daemon), HISTORY + 1);
}

WORLD_TEST(block_found_without_a_daemon_reaches_the_daemon_of_the_new_configuration)
{
    struct scene scene = scene_begin(world);
    struct rig_share block = rig_find(scene.rig, SHARE_BLOCK);
    coin_daemon_stop(scene.daemon);
    assert_string_equal(rig_send(scene.rig, &block), "accepted");

    struct coin_daemon *next = coin_daemon_new(world, "next", "devchain");
    shoal_configure(scene.node, "daemon = %s", coin_daemon_url(next));
    assert_contains(shoal_run(scene.node, "reload"), "daemon: applied");
    world_advance(world, 30 * SECOND);
    assert_string_equal(coin_daemon_tip(next).id, block.block_id);
    assert_string_equal(text_at(shoal_ask(scene.node, "blocks"), "blocks.0.fate"), "accepted");
    rig_submit(scene.rig, SHARE_BLOCK);
    assert_int_equal(coin_daemon_height(next), HISTORY + 2);
}

static struct scene begin_with_dashboard(struct world *world)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "http-plain = 1");
    scene_start(&scene);
    return scene;
}

WORLD_TEST(dashboard_answers_to_a_name_once_it_is_configured)
{
    struct scene scene = begin_with_dashboard(world);
    struct client *browser = client_with_role(scene.node, "viewer");
    client_set_field(browser, HTTP_HOST, "pool.example");
    assert_int_equal(client_get(browser, "status").status, 403);

    shoal_configure(scene.node, "http-host = pool.example");
    assert_string_equal(shoal_run(scene.node, "reload"), "http-host: applied\n");
    world_advance(world, 5 * SECOND);
    assert_int_equal(client_get(browser, "status").status, 200);
}

// The dashboard restarts after the answer, so the answer must already report the failure.
WORLD_TEST(dashboard_stays_on_its_port_if_the_new_one_is_in_use)
{
    struct scene scene = begin_with_dashboard(world);
    struct client *browser = client_with_role(scene.node, "viewer");
    coin_daemon_new(world, "node", "devchain");
    shoal_configure(scene.node, "http-listen = 0.0.0.0:%d", COIN_DAEMON_PORT);
    struct command_output reload = shoal_try(scene.node, "reload");
    assert_int_equal(reload.status, 1);
    assert_contains(reload.out, "the port is in use");
    world_advance(world, 5 * SECOND);
    assert_int_equal(client_get(browser, "status").status, 200);
}

WORLD_TEST(dashboard_returns_to_its_port_if_the_new_one_is_taken_after_the_reload)
{
    struct scene scene = begin_with_dashboard(world);
    struct client *browser = client_with_role(scene.node, "viewer");
    shoal_configure(scene.node, "http-listen = 0.0.0.0:%d", COIN_DAEMON_PORT);
    assert_string_equal(shoal_run(scene.node, "reload"), "http-listen: applied\n");
    coin_daemon_new(world, "node", "devchain");
    world_advance(world, 5 * SECOND);
    assert_contains(shoal_log(scene.node), "new dashboard configuration failed");
    assert_int_equal(client_get(browser, "status").status, 200);
}
