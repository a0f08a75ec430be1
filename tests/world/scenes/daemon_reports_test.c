// How the node reports daemons that fail or are too old, for the pool's chain and the auxiliary
// one.
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

static struct scene begin_merged(struct world *world)
{
    struct scene scene = scene_prepare_merged(world);
    shoal_configure(scene.node, "notify-away = 1\nnotify = http://hook/");
    scene_start(&scene);
    return scene;
}

static bool has_banner(struct shoal *node)
{
    return json_is_present(value_at(shoal_ask(node, "status"), "banner"));
}

WORLD_TEST(dead_auxiliary_daemon_is_reported_at_once_while_its_last_template_is_served)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin_merged(world);
    struct client *client = client_with_role(scene.node, "viewer");
    world_advance(world, 5 * SECOND);
    struct stream *events = client_stream(client, "events?kinds=daemon");
    assert_contains(shoal_run(scene.node, "status --check"), "2 of 2 ready");

    coin_daemon_stop(scene.aux_daemon);
    world_advance(world, 2 * SECOND);
    struct command_output status = shoal_try(scene.node, "status --check");
    assert_int_equal(status.status, 1);
    assert_contains(status.out, "No devchain-aux full node is ready.");
    assert_contains(status.out, "onnection refused by");
    assert_contains(status.out, "1 of 2 ready");
    assert_contains(status.out, "outdated: miners still work on block 1");
    assert_true(truth_at(shoal_ask(scene.node, "status"), "job.aux.is_stale"));
    assert_false(truth_at(shoal_ask(scene.node, "status"), "job.is_stale"));
    assert_string_equal(text_at(client_read(client, "/healthz"), "problems.0"), "aux_daemon");
    assert_int_equal(client_get(client, "/readyz").status, 200);
    assert_true(client_metric(client, "shoal_aux_daemon_ready{daemon=\"1\"}") == 0);
    assert_contains(stream_text(events), coin_daemon_url(scene.aux_daemon));
    world_until(world, inbox_count(hook, "\"code\":\"aux_daemon\"") == 1, 2 * MINUTE);

    world_advance(world, 7 * MINUTE);
    assert_true(rig_is_connected(scene.rig));
    assert_true(client_metric(client, "shoal_aux_template_age_seconds") > 7 * 60);
    coin_daemon_start(scene.aux_daemon);
    world_until(world, !has_banner(scene.node), 10 * SECOND);
    assert_contains(shoal_run(scene.node, "status --check"), "2 of 2 ready");
    world_until(world, inbox_count(hook, "\"event\":\"solved\"") == 1, 2 * MINUTE);
}

static bool is_slow(struct shoal *node)
{
    return json_text_equals(value_at(shoal_ask(node, "status"), "banner.code"), "daemon_slow");
}

// The report begins within `within_ms`, and has no gaps while the node tries the daemon again.
static void assert_reported(const struct scene *scene, bool is_aux, enum fault_kind fault,
                            const char *method, int64_t within_ms)
{
    struct coin_daemon *daemon = is_aux ? scene->aux_daemon : scene->daemon;
    coin_daemon_break(daemon, fault, method);
    world_until(scene->world, has_banner(scene->node), within_ms);
    if (fault == FAULT_HANG) // it may be creating a template, and counts as slow at first
        world_until(scene->world, !is_slow(scene->node), 61 * SECOND);
    for (int i = 0; i < 10; i++) {
        struct json_value status = shoal_ask(scene->node, "status");
        assert_string_equal(text_at(status, "banner.code"), is_aux ? "aux_daemon" : "daemon");
        assert_int_equal(integer_at(status, is_aux ? "aux_daemons.ready" : "daemons.ready"), 0);
        assert_int_equal(shoal_try(scene->node, "status --check").status, 1);
        world_advance(scene->world, 4 * SECOND);
    }
    coin_daemon_break(daemon, FAULT_OFF, NULL);
    world_until(scene->world, !has_banner(scene->node), MINUTE);
}

WORLD_TEST(daemons_of_both_chains_are_reported_alike_for_as_long_as_they_fail)
{
    inbox_new(world, "hook"); // a receiver that fails would be a problem, too
    struct scene scene = begin_merged(world);
    for (int is_aux = 0; is_aux <= 1; is_aux++) {
        assert_reported(&scene, is_aux, FAULT_HANG, NULL, 16 * SECOND);
        assert_reported(&scene, is_aux, FAULT_WARMUP, NULL, 6 * SECOND);
        assert_reported(&scene, is_aux, FAULT_ERROR500, "getblocktemplate", 31 * SECOND);
        assert_reported(&scene, is_aux, FAULT_HANG, "getblocktemplate", 41 * SECOND);
    }
}

WORLD_TEST(second_auxiliary_daemon_keeps_the_check_good)
{
    struct scene scene = scene_prepare_merged(world);
    struct coin_daemon *second = coin_daemon_new(world, "second", "devchain-aux");
    shoal_configure(scene.node, "aux-daemon = %s\naux-daemon = %s",
                    coin_daemon_url(scene.aux_daemon), coin_daemon_url(second));
    scene_start(&scene);
    coin_daemon_stop(scene.aux_daemon);
    world_advance(world, 2 * SECOND);
    assert_contains(shoal_run(scene.node, "status --check"), "2 of 3 ready");
    assert_false(has_banner(scene.node));
}

WORLD_TEST(auxiliary_daemon_that_lacks_the_parent_gets_the_block_again)
{
    struct scene scene = scene_prepare_merged(world);
    struct coin_daemon *lagging = coin_daemon_new(world, "lagging", "devchain-aux");
    struct coin_daemon *remote = coin_daemon_new(world, "remote", "devchain-aux");
    coin_daemon_connect(scene.aux_daemon, remote);
    coin_daemon_mine(remote, 1);
    shoal_configure(scene.node, "aux-daemon = %s\naux-daemon = %s",
                    coin_daemon_url(scene.aux_daemon), coin_daemon_url(lagging));
    scene_start(&scene);
    coin_daemon_stop(remote);
    rig_submit(scene.rig, SHARE_AUX_BLOCK);
    coin_daemon_stop(scene.aux_daemon);
    assert_int_equal(coin_daemon_height(lagging), 0);

    coin_daemon_connect(lagging, remote);
    coin_daemon_start(remote); // brings only the parent
    world_advance(world, 11 * SECOND);
    assert_string_equal(coin_daemon_tip(lagging).id, coin_daemon_block(scene.aux_daemon, 2).id);
    assert_int_equal(shoal_logged(scene.node, "answered bad-prevblk"), 1);
}

WORLD_TEST(old_litecoind_is_reported_until_its_upgrade_and_mining_continues)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = {.world = world, .daemon = coin_daemon_new(world, "daemon", "litecoin")};
    coin_daemon_set_version(scene.daemon, 210400);
    scene.pool = coin_daemon_pool(scene.daemon);
    scene.node = scene_add_node(&scene, "node");
    shoal_give_identity(scene.node);
    shoal_configure(scene.node, "notify-away = 1\nnotify = http://hook/");
    scene_start(&scene);
    struct client *client = client_with_role(scene.node, "viewer");
    world_until(world, inbox_count(hook, "\"code\":\"daemon_version\"") == 1, 2 * MINUTE);
    assert_contains(shoal_run(scene.node, "status --check"), "0.21.4");
    assert_contains(shoal_run(scene.node, "daemons"), "0.21.4");
    assert_true(client_metric(client, "shoal_daemons_too_old") == 1);
    assert_int_equal(shoal_logged(scene.node, "coin daemon is too old"), 1);
    coin_daemon_mine(scene.daemon, 1);
    world_until(world, rig_works_on(scene.rig, coin_daemon_tip(scene.daemon).id), SECOND);

    shoal_run(scene.node, "drain"); // takes the banner
    assert_contains(shoal_run(scene.node, "status"), "0.21.4");
    shoal_run(scene.node, "undrain");
    coin_daemon_set_version(scene.daemon, 210508);
    world_until(world, !has_banner(scene.node), 11 * SECOND);
}

WORLD_TEST(warnings_of_a_daemon_are_shown_also_beside_a_worse_problem)
{
    struct scene scene = scene_prepare_cash(world);
    scene_start(&scene);
    coin_daemon_set_warning(scene.daemon, "Disk space is low!");
    world_advance(world, 11 * SECOND);
    assert_string_equal(text_at(shoal_ask(scene.node, "status"), "banner.code"), "daemon_warning");
    assert_contains(shoal_run(scene.node, "status --check"), "Disk space is low!");
    shoal_run(scene.node, "drain"); // takes the banner
    assert_contains(shoal_run(scene.node, "status"), "Disk space is low!");
}

WORLD_TEST(template_that_is_too_large_is_reported_across_blocks_until_one_fits)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare_cash(world);
    struct coin_daemon *daemon = coin_daemon_new_cash(world, "small", 20000);
    coin_daemon_mine(daemon, 1);
    coin_daemon_fill(daemon, 3 * 18, 1000); // leaves 2,000 bytes for the coinbase
    shoal_configure(scene.node, "notify-away = 1\nnotify = http://hook/\ndaemon = %s",
                    coin_daemon_url(daemon));
    scene_start(&scene);
    world_until(world, inbox_count(hook, "\"code\":\"template_size\"") == 1, 2 * MINUTE);
    assert_contains(shoal_run(scene.node, "status --check"), "add blockmaxsize=4000000");
    struct rig_share share = rig_find_difficulty(scene.rig, rig_difficulty(scene.rig));
    assert_string_equal(rig_send(scene.rig, &share), "accepted");
    world_advance(world, SECOND);
    assert_int_equal(coin_daemon_height(daemon), HISTORY + 2);
    assert_int_equal(coin_daemon_tip(daemon).transactions, 1);
    assert_int_equal(shoal_logged(scene.node, "block template is too large"), 1);

    shoal_run(scene.node, "drain"); // takes the banner
    assert_contains(shoal_run(scene.node, "status"), "blockmaxsize=4000000");
    shoal_run(scene.node, "undrain");
    coin_daemon_mine(daemon, 3);
    world_until(world, !has_banner(scene.node), 11 * SECOND);
    assert_int_equal(shoal_logged(scene.node, "block templates fit again"), 1);
}
