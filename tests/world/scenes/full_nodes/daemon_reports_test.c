// How the node reports daemons that fail or are too old, for the pool's chain and the auxiliary
// one.
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/notifications/lasting.h"

static struct scene begin_merged(struct world *world)
{
    struct scene scene = scene_prepare_merged(world);
    shoal_configure(scene.node, "notify-away = 1\nnotify = http://hook/");
    scene_start(&scene);
    return scene;
}

// For scenes with notify-away = 1, in which an all-clear follows within six seconds.
static struct lasting briefly(const struct scene *scene, struct inbox *hook)
{
    return (struct lasting){
        .node = scene->node, .hook = hook, .span_ms = 2 * MINUTE, .limit_ms = 7 * MINUTE};
}

// The node starts while the daemon is down, which shows nothing about the daemon's problem.
static void restart_without(const struct scene *scene, struct coin_daemon *daemon)
{
    coin_daemon_stop(daemon);
    shoal_stop(scene->node);
    shoal_start(scene->node);
    world_advance(scene->world, MINUTE);
    coin_daemon_start(daemon);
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
    assert_int_equal(inbox_count(hook, "aux-required"), 1);
    assert_contains(status.out, "aux-required");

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
    coin_daemon_break(daemon, FAULT_OFF, nullptr);
    world_until(scene->world, !has_banner(scene->node), MINUTE);
}

WORLD_TEST(daemons_of_both_chains_are_reported_alike_for_as_long_as_they_fail)
{
    inbox_new(world, "hook"); // a receiver that fails would be a problem, too
    struct scene scene = begin_merged(world);
    for (int is_aux = 0; is_aux <= 1; is_aux++) {
        assert_reported(&scene, is_aux, FAULT_HANG, nullptr, 16 * SECOND);
        assert_reported(&scene, is_aux, FAULT_WARMUP, nullptr, 6 * SECOND);
        assert_reported(&scene, is_aux, FAULT_ERROR500, "getblocktemplate", 31 * SECOND);
        assert_reported(&scene, is_aux, FAULT_HANG, "getblocktemplate", 41 * SECOND);
    }
}

WORLD_TEST(daemon_that_passes_its_probes_is_failing_until_it_sends_a_template)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin_merged(world);
    const struct lasting lasting = briefly(&scene, hook);
    coin_daemon_break(scene.daemon, FAULT_HANG, "getblocktemplate");
    lasting_keep("daemon", &lasting);
    coin_daemon_break(scene.daemon, FAULT_OFF, nullptr);
    lasting_end("daemon", &lasting);

    coin_daemon_break(scene.aux_daemon, FAULT_HANG, "getblocktemplate");
    lasting_keep("aux_daemon", &lasting);
    coin_daemon_break(scene.aux_daemon, FAULT_OFF, nullptr);
    lasting_end("aux_daemon", &lasting);
}

WORLD_TEST(slow_daemon_is_reported_until_it_sends_a_template_in_time)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin_merged(world);
    const struct lasting lasting = briefly(&scene, hook);
    coin_daemon_set_slow(scene.daemon, 25 * SECOND, 0);
    lasting_keep("daemon_slow", &lasting);
    restart_without(&scene, scene.daemon);
    coin_daemon_set_slow(scene.daemon, 0, 0);
    lasting_end("daemon_slow", &lasting);
}

WORLD_TEST(fetch_of_headers_is_reported_until_the_node_has_them)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = {.world = world,
                          .daemon = coin_daemon_new_bip54(world, "daemon", BIP54_OFF)};
    scene.pool = coin_daemon_pool(scene.daemon);
    scene.node = scene_add_node(&scene, "node");
    const struct lasting lasting = briefly(&scene, hook);
    shoal_configure(scene.node, "notify-away = 1\nnotify = http://hook/");
    scene_start(&scene);
    world_advance(world, 10 * SECOND); // the first fetch is a step of the checklist
    shoal_stop(scene.node);
    coin_daemon_mine(scene.daemon, HISTORY);
    shoal_start(scene.node);
    world_until(world, integer_at(shoal_ask(scene.node, "daemons"), "headers_wanted") > 0, MINUTE);
    coin_daemon_break(scene.daemon, FAULT_SLOW, "getblockheader");
    lasting_keep("headers", &lasting);
    coin_daemon_break(scene.daemon, FAULT_OFF, nullptr);
    lasting_end("headers", &lasting);
}

WORLD_TEST(stalled_first_sync_is_reported_until_the_daemon_has_synced)
{
    coin_daemon_set_history(world, HISTORY_SHORT);
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare(world);
    struct lasting lasting = briefly(&scene, hook);
    lasting.limit_ms = 4 * HOUR;
    shoal_configure(scene.node, "notify-away = 1\nnotify = http://hook/");
    coin_daemon_set_headers(scene.daemon, HISTORY_SHORT + 100);
    shoal_start(scene.node);
    lasting_keep("daemon", &lasting);
    coin_daemon_set_headers(scene.daemon, 0);
    lasting_end("daemon", &lasting);
}

WORLD_TEST(refusals_of_test_blocks_last_until_each_daemon_accepts_one)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare(world);
    struct coin_daemon *second = coin_daemon_new(world, "second", "devchain");
    const struct lasting lasting = briefly(&scene, hook);
    shoal_configure(scene.node, "notify-away = 1\nnotify = http://hook/\ndaemon = %s\ndaemon = %s",
                    coin_daemon_url(scene.daemon), coin_daemon_url(second));
    coin_daemon_break(scene.daemon, FAULT_OVERPAY, nullptr);
    scene_start(&scene);
    world_until(world, inbox_count(hook, "daemon_refuses") == 1, 2 * MINUTE);
    world_advance(world, MINUTE);
    coin_daemon_break(second, FAULT_OVERPAY, nullptr);
    assert_true(shoal_upgrade(scene.node)); // checks both again
    lasting_keep("work_refused", &lasting);
    assert_int_equal(inbox_count(hook, "\"event\":\"solved\""), 0);
    coin_daemon_break(second, FAULT_OFF, nullptr);
    lasting_end("work_refused", &lasting);

    lasting_keep("daemon_refuses", &lasting);
    coin_daemon_break(scene.daemon, FAULT_OFF, nullptr);
    lasting_end("daemon_refuses", &lasting);
}

WORLD_TEST(own_test_block_does_not_clear_a_miner_whose_block_was_refused)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare(world);
    const struct lasting lasting = briefly(&scene, hook);
    shoal_configure(scene.node, "notify-away = 1\nnotify = http://hook/");
    scene_start(&scene);
    coin_daemon_script_proposals(scene.daemon,
                                 (struct proposal_script){.count = 1, .text = "time-too-old"});
    rig_submit(scene.rig, SHARE_PLAIN);
    lasting_keep("share_refused", &lasting);
    rig_submit(rig_start(scene.node, "ana.repaired"), SHARE_PLAIN);
    lasting_end("share_refused", &lasting);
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
    struct json_value status = shoal_ask(scene.node, "status");
    assert_string_equal(text_at(status, "banner.code"), "aux_daemon");
    assert_string_equal(text_at(status, "banner.level"), "warning");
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

WORLD_TEST(old_litecoind_is_reported_until_its_upgrade_and_miners_mine_solo)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = {.world = world, .daemon = coin_daemon_new(world, "daemon", "litecoin")};
    coin_daemon_set_version(scene.daemon, 210400, "/LitecoinCore:0.21/");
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
    const struct lasting lasting = briefly(&scene, hook);
    lasting_keep("daemon_version", &lasting);
    restart_without(&scene, scene.daemon);
    world_advance(world, 20 * SECOND);
    coin_daemon_set_version(scene.daemon, 210508, "/LitecoinCore:0.21/");
    lasting_end("daemon_version", &lasting);
}

WORLD_TEST(warnings_of_a_daemon_are_shown_also_beside_a_worse_problem)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare_cash(world);
    shoal_configure(scene.node, "notify-away = 1\nnotify = http://hook/");
    scene_start(&scene);
    coin_daemon_set_warning(scene.daemon, "Disk space is low!");
    world_advance(world, 11 * SECOND);
    assert_string_equal(text_at(shoal_ask(scene.node, "status"), "banner.code"), "daemon_warning");
    assert_contains(shoal_run(scene.node, "status --check"), "Disk space is low!");
    shoal_run(scene.node, "drain"); // takes the banner
    assert_contains(shoal_run(scene.node, "status"), "Disk space is low!");
    shoal_run(scene.node, "undrain");

    const struct lasting lasting = briefly(&scene, hook);
    lasting_keep("daemon_warning", &lasting);
    restart_without(&scene, scene.daemon);
    world_advance(world, 20 * SECOND);
    coin_daemon_set_warning(scene.daemon, nullptr);
    lasting_end("daemon_warning", &lasting);
}

WORLD_TEST(earlier_warning_does_not_hide_why_the_daemon_has_stopped)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare_cash(world);
    shoal_configure(scene.node, "notify = http://hook/");
    scene_start(&scene);
    coin_daemon_set_warning(scene.daemon, "Disk space is low!");
    world_advance(world, 40 * SECOND);
    coin_daemon_break(scene.daemon, FAULT_EXPIRED, nullptr);
    world_advance(world, 2 * MINUTE);
    assert_contains(text_at(inbox_messages(hook, "\"code\":\"daemon\""), "0.body.message"),
                    text_at(shoal_ask(scene.node, "daemons"), "daemons.0.error"));
}

WORLD_TEST(spare_that_stays_down_does_not_hide_the_next_warning)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare_cash(world);
    struct coin_daemon *spare = coin_daemon_new(world, "spare", COIN_DAEMON_CASH);
    coin_daemon_stop(spare);
    shoal_configure(scene.node, "notify = http://hook/\ndaemon = %s\ndaemon = %s",
                    coin_daemon_url(scene.daemon), coin_daemon_url(spare));
    scene_start(&scene);
    coin_daemon_set_warning(scene.daemon, "Disk space is low!");
    world_advance(world, 5 * MINUTE);
    coin_daemon_set_warning(scene.daemon, nullptr);
    world_until(world, inbox_count(hook, "\"event\":\"solved\"") == 1, 70 * MINUTE);
    coin_daemon_set_warning(scene.daemon, "Unknown new rules activated");
    world_until(world, inbox_count(hook, "Unknown new rules") == 1, 20 * MINUTE);
}

WORLD_TEST(template_that_is_too_large_is_reported_across_blocks_until_one_fits)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare_cash(world);
    struct coin_daemon *daemon = coin_daemon_new_cash(world, "small", 20000);
    coin_daemon_mine(daemon, 1);
    coin_daemon_fill(daemon, 4, 18000); // each leaves 2,000 bytes for the coinbase
    coin_daemon_mine(daemon, 1);        // with the small transactions
    shoal_configure(scene.node, "notify-away = 1\nnotify = http://hook/\ndaemon = %s",
                    coin_daemon_url(daemon));
    scene_start(&scene);
    world_until(world, inbox_count(hook, "\"code\":\"template_size\"") == 1, 2 * MINUTE);
    assert_contains(shoal_run(scene.node, "status --check"), "add blockmaxsize=4000000");
    struct rig_share share = rig_find_difficulty(scene.rig, rig_difficulty(scene.rig));
    assert_string_equal(rig_send(scene.rig, &share), "accepted");
    world_advance(world, SECOND);
    assert_int_equal(coin_daemon_height(daemon), HISTORY + 3);
    assert_int_equal(coin_daemon_tip(daemon).transactions, 1);
    assert_int_equal(shoal_logged(scene.node, "block template is too large"), 1);

    shoal_run(scene.node, "drain"); // takes the banner
    assert_contains(shoal_run(scene.node, "status"), "blockmaxsize=4000000");
    shoal_run(scene.node, "undrain");
    const struct lasting lasting = briefly(&scene, hook);
    lasting_keep("template_size", &lasting);
    restart_without(&scene, daemon);
    world_advance(world, 20 * SECOND);
    coin_daemon_mine(daemon, 3);
    world_until(world, !has_banner(scene.node), 11 * SECOND);
    assert_int_equal(shoal_logged(scene.node, "block templates fit again"), 1);
    lasting_end("template_size", &lasting);
}

WORLD_TEST(advice_that_begins_with_a_url_gets_no_capital_letter)
{
    struct scene scene = scene_prepare(world);
    scene_start(&scene);
    coin_daemon_require(scene.daemon, "ana:secret");
    world_advance(world, 2 * MINUTE);
    assert_memory_equal(text_at(shoal_ask(scene.node, "status"), "alerts.0.advice"), "http://", 7);
    assert_null(strstr(shoal_run(scene.node, "status"), "Http"));
}
