// What an operator does to a running node, by the API or a command, and its line in the audit log.
#include <string.h>
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

static struct json_value last_entry(struct shoal *node)
{
    return value_at(shoal_ask(node, "audit"), "entries.0");
}

static void assert_audited(struct shoal *node, const char *action, const char *what)
{
    struct json_value entry = last_entry(node);
    assert_string_equal(text_at(entry, "action"), action);
    assert_string_equal(text_at(entry, "result"), "done");
    assert_contains(text_at(entry, "what"), what);
}

WORLD_TEST(reload_applies_what_it_can_names_the_rest_and_refuses_a_bad_file)
{
    struct scene scene = scene_begin(world);
    struct client *client = client_with_role(scene.node, "admin");
    assert_int_equal(count_at(client_post(client, "config/reload", nullptr).json, "changed"), 0);
    shoal_configure(scene.node, "peer-inbound = 9\nstratum-shares-per-minute = 33");
    struct answer reloaded = client_post(client, "config/reload", nullptr);
    assert_int_equal(count_at(reloaded.json, "changed"), 2);
    assert_contains(reloaded.text, "\"peer-inbound\",\"needs_restart\":true");
    assert_contains(reloaded.text, "\"stratum-shares-per-minute\",\"needs_restart\":false");
    assert_audited(scene.node, "config/reload", "");
    assert_contains(client_get(client, "config").text,
                    "\"stratum-shares-per-minute\",\"value\":\"33\"");

    shoal_configure(scene.node, "nonsense = 1");
    struct answer refused = client_post(client, "config/reload", nullptr);
    assert_int_equal(refused.status, 409);
    assert_contains(text_at(refused.json, "detail"), "nonsense");
    assert_contains(text_at(last_entry(scene.node), "result"), "refused");
}

WORLD_TEST(dashboard_that_is_no_longer_public_ends_the_streams_of_visitors)
{
    struct scene scene = scene_begin(world);
    struct client *visitor = client_new(scene.node, "visitor");
    struct client *viewer = client_with_role(scene.node, "viewer");
    struct stream *stream = client_stream(visitor, "events");
    shoal_configure(scene.node, "http-public = 0");
    shoal_reload(scene.node);
    world_until(world, !stream_is_open(stream), 5 * SECOND);
    assert_string_equal(text_at(last_entry(scene.node), "from"), "SIGHUP");
    static const char *const paths[] = {"status", "/metrics", "/metrics/workers"};
    for (size_t i = 0; i < 3; i++) {
        assert_int_equal(client_get(visitor, paths[i]).status, 401);
        assert_int_equal(client_get(viewer, paths[i]).status, 200);
    }
}

WORLD_TEST(miner_is_disconnected_by_its_session_and_may_return)
{
    struct scene scene = scene_begin(world);
    struct client *client = client_with_role(scene.node, "operator");
    long long session = integer_at(client_read(client, "miners"), "miners.0.session");
    assert_int_equal(client_post(client, "miners/999999999/disconnect", nullptr).status, 404);
    const char *path = world_text(world, "miners/%lld/disconnect", session);
    assert_int_equal(client_post(client, path, nullptr).status, 200);
    assert_audited(scene.node, "miners/disconnect", world_text(world, "session=%lld", session));
    world_until(world, !rig_is_connected(scene.rig), SECOND);
    assert_true(rig_connect(scene.rig));
}

WORLD_TEST(drained_node_sends_miners_away_and_is_not_ready_until_it_is_undrained)
{
    struct scene scene = scene_begin(world);
    struct client *client = client_with_role(scene.node, "operator");
    assert_int_equal(integer_at(client_post(client, "drain", nullptr).json, "miners_sent_away"), 1);
    assert_audited(scene.node, "drain", "");
    world_until(world, !rig_is_connected(scene.rig), 10 * SECOND);
    assert_false(rig_connect(scene.rig));
    struct answer ready = client_get(client, "/readyz");
    assert_int_equal(ready.status, 503);
    assert_contains(ready.text, "drained");
    assert_int_equal(client_get(client, "/livez").status, 200);
    struct json_value status = client_read(client, "status");
    assert_true(truth_at(status, "stratum.is_drained"));
    assert_string_equal(text_at(status, "banner.level"), "warning");
    assert_contains(text_at(status, "banner.text"), "rained");
    assert_int_equal(client_post(client, "drain", nullptr).status, 409);

    shoal_run(scene.node, "undrain");
    assert_audited(scene.node, "undrain", "");
    assert_string_equal(text_at(last_entry(scene.node), "who"), "local");
    scene_await_work(scene.node);
    assert_true(rig_connect(scene.rig));
    rig_submit(scene.rig, SHARE_LINK);
}

static bool has_peer(struct shoal *node)
{
    struct json_value peers = shoal_ask(node, "peers");
    return count_at(peers, "peers") > 0 && truth_at(peers, "peers.0.is_open");
}

WORLD_TEST(ban_of_a_peer_ends_its_connection_until_it_is_lifted)
{
    struct scene scene = scene_begin(world);
    struct client *client = client_with_role(scene.node, "operator");
    struct shoal *peer = scene_add_node(&scene, "peer");
    const char *ip = host_ip(shoal_host(peer));
    shoal_seed(peer, scene.node);
    shoal_start(peer);
    world_until(world, has_peer(scene.node), MINUTE);
    assert_int_equal(client_post(client, "peers/ban", "{'address':'localhost'}").status, 400);
    const char *ban = world_text(world, "{'address':'%s','seconds':3600,'reason':'a test'}", ip);
    assert_int_equal(integer_at(client_post(client, "peers/ban", ban).json, "links_ended"), 1);
    assert_audited(scene.node, "peers/ban",
                   world_text(world, "address=%s seconds=3600 reason=a test", ip));
    world_advance(world, MINUTE);
    assert_false(has_peer(scene.node));
    shoal_run(scene.node, "unban %s", ip);
    assert_audited(scene.node, "peers/unban", ip);
    const char *unban = world_text(world, "{'address':'%s'}", ip);
    assert_int_equal(client_post(client, "peers/unban", unban).status, 404);
}

WORLD_TEST(ban_of_miners_survives_a_restart_and_bans_no_peer)
{
    struct scene scene = scene_begin(world);
    const char *ip = host_ip(world_host(world, "rigs"));
    assert_int_equal(shoal_try(scene.node, "unban %s --miners", ip).status, 1);
    assert_contains(shoal_run(scene.node, "ban %s --miners --for 1h --reason test", ip), ": 1");
    assert_audited(scene.node, "miners/ban", "seconds=3600 reason=test");
    world_until(world, !rig_is_connected(scene.rig), SECOND);
    assert_false(rig_connect(scene.rig));
    assert_int_equal(count_at(shoal_ask(scene.node, "peers"), "bans"), 0);
    shoal_stop(scene.node);
    shoal_start(scene.node);
    scene_await_work(scene.node);
    assert_string_equal(text_at(shoal_ask(scene.node, "miners"), "bans.0.address"), ip);
    assert_false(rig_connect(scene.rig));
    shoal_run(scene.node, "unban %s --miners", ip);
    assert_true(rig_connect(scene.rig));
}

WORLD_TEST(log_level_is_set_by_the_api_and_by_the_command)
{
    struct scene scene = scene_begin(world);
    struct client *client = client_with_role(scene.node, "operator");
    assert_int_equal(client_post(client, "log-level", "{'level':'loud'}").status, 400);
    assert_int_equal(client_post(client, "log-level", "{'level':'warn','more':1}").status, 400);
    assert_int_equal(client_post(client, "log-level", "{'level':'warn'}").status, 200);
    assert_audited(scene.node, "log-level", "level=warn");
    rig_start(scene.node, "ben.quiet");
    shoal_run(scene.node, "log-level info");
    rig_start(scene.node, "ben.loud");
    assert_int_equal(shoal_logged(scene.node, ".quiet"), 0);
    assert_int_equal(shoal_logged(scene.node, ".loud"), 1);
}

WORLD_TEST(removed_worker_does_not_return_after_a_crash)
{
    struct scene scene = scene_begin(world);
    rig_submit(scene.rig, SHARE_PLAIN);
    rig_disconnect(scene.rig);
    world_advance(world, 10 * MINUTE);
    assert_int_equal(shoal_try(scene.node, "workers --away").status, 1);
    shoal_run(scene.node, "forget %s", rig_address(scene.rig));
    world_advance(world, SECOND);
    shoal_kill(scene.node);
    shoal_start(scene.node);
    world_advance(world, 10 * MINUTE);
    assert_int_equal(shoal_try(scene.node, "workers --away").status, 0);
}
