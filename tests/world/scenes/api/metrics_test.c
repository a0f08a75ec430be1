// The metrics of a running node agree with what its miners, its daemon and its peer did.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/metrics/metrics.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"

static void assert_metric(struct client *client, const char *series, int64_t wanted)
{
    double value = client_metric(client, series);
    if (value != (double)wanted)
        fail_msg("%s is %g instead of %lld", series, value, (long long)wanted);
}

// The sum of all series that begin with this text.
static int64_t sum_of(struct client *client, const char *path, const char *begin)
{
    double sum = 0;
    for (const char *at = client_get(client, path).text; (at = strstr(at, begin)) != nullptr; at++)
        sum += strtod(strstr(at, "} ") + 2, nullptr);
    return (int64_t)sum;
}

WORLD_TEST(shares_and_connections_are_counted_without_naming_a_miner)
{
    struct scene scene = scene_begin(world);
    struct client *client = client_new(scene.node, "prometheus");
    struct rig_share share = rig_find(scene.rig, SHARE_PLAIN);
    struct rig *ben = rig_start(scene.node, "ben.s19");
    rig_send(scene.rig, &share);
    rig_send(scene.rig, &share);
    rig_submit(ben, SHARE_GRAIN);
    rig_disconnect(ben);
    world_advance(world, SECOND);
    assert_metric(client, "shoal_shares_total{verdict=\"accepted\"}", 2);
    assert_metric(client, "shoal_shares_total{verdict=\"duplicate\"}", 1);
    assert_int_equal(sum_of(client, "/metrics", "\nshoal_shares_total{"), 3);
    assert_metric(client, "shoal_submit_answer_seconds_count", 3);
    assert_metric(client, "shoal_connections_total", 2);
    assert_metric(client, "shoal_sessions{state=\"connected\"}", 1);
    assert_int_equal(sum_of(client, "/metrics", "\nshoal_sessions_closed_total{"), 1);
    assert_metric(client, "shoal_workers{state=\"away\"}", 1);
    assert_true(client_metric(client, "shoal_http_requests_total") >= 8);
    assert_int_equal(sum_of(client, "/metrics/workers", "result=\"accepted\""), 2);

    struct answer all = client_get(client, "/metrics"),
                  workers = client_get(client, "/metrics/workers");
    assert_string_equal(all.reply.content_type, "text/plain; version=0.0.4; charset=utf-8");
    assert_string_equal(workers.reply.content_type, all.reply.content_type);
    assert_contains(workers.text, "s19");
    assert_null(strstr(all.text, "s19"));
    assert_null(strstr(all.text, rig_address(ben)));
    assert_null(strstr(all.text, host_ip(world_host(world, "rigs"))));
}

WORLD_TEST(share_for_a_job_that_was_never_sent_is_counted_by_its_reason)
{
    struct scene scene = scene_begin(world);
    struct client *client = client_new(scene.node, "prometheus");
    struct rig_share share = rig_find(scene.rig, SHARE_PLAIN);
    snprintf(share.task.job_id, sizeof(share.task.job_id), "7fffffff");
    assert_string_not_equal(rig_send(scene.rig, &share), "accepted");
    assert_metric(client, "shoal_shares_total{verdict=\"job_unknown\"}", 1);
    assert_int_equal(sum_of(client, "/metrics", "\nshoal_shares_total{"), 1);
}

WORLD_TEST(blocks_and_relayed_shares_are_counted_and_every_stage_is_timed)
{
    struct scene scene = scene_begin(world);
    struct shoal *peer = scene_add_node(&scene, "peer");
    struct client *client = client_new(scene.node, "prometheus");
    struct client *of_peer = client_new(peer, "prometheus");
    shoal_seed(peer, scene.node);
    shoal_start(peer);
    scene_await_work(peer);
    world_advance(world, 30 * SECOND);
    rig_submit(scene.rig, SHARE_GRAIN);
    rig_submit(scene.rig, SHARE_BLOCK);
    coin_daemon_mine(scene.daemon, 1);
    world_advance(world, 20 * SECOND);
    assert_metric(client, "shoal_blocks_found_total", 1);
    assert_metric(client, "shoal_blocks{fate=\"accepted\"}", 1);
    assert_metric(client, "shoal_daemon_height{daemon=\"1\"}", HISTORY + 2);
    int64_t height = integer_at(shoal_ask(scene.node, "status"), "tip.height");
    assert_true(height > 0);
    assert_metric(client, "shoal_chain_height", height);
    assert_metric(of_peer, "shoal_chain_height", height);
    double sent = client_metric(client, "shoal_peer_messages_sent_total{type=\"share\"}") +
                  client_metric(client, "shoal_peer_messages_sent_total{type=\"link\"}") +
                  client_metric(client, "shoal_peer_messages_sent_total{type=\"block\"}");
    assert_true(sent >= 2);
    assert_int_equal(sum_of(of_peer, "/metrics", "\nshoal_gossip_shares_total{"), (int64_t)sent);

    size_t stages = 0;
    const char *text = client_get(client, "/metrics").text;
    for (const char *at = text; (at = strstr(at, "_seconds_count")) != nullptr; at++, stages++) {
        if (strtod(strchr(at, ' '), nullptr) == 0)
            fail_msg("never observed: %.80s", at - 20);
    }
    assert_true(stages >= 9);
}

WORLD_TEST(lost_daemon_is_down_and_its_failures_are_counted)
{
    struct scene scene = scene_begin(world);
    struct client *client = client_new(scene.node, "prometheus");
    assert_metric(client, "shoal_daemons{state=\"down\"}", 0);
    coin_daemon_stop(scene.daemon);
    world_advance(world, 20 * SECOND);
    assert_metric(client, "shoal_daemons{state=\"down\"}", 1);
    assert_metric(client, "shoal_daemon_ready{daemon=\"1\"}", 0);
    assert_true(client_metric(client, "shoal_daemon_failures_total{daemon=\"1\"}") > 0);
}

WORLD_TEST(text_of_many_workers_is_whole_although_it_comes_in_parts)
{
    enum { WORKERS = METRICS_WORKERS_AT_ONCE / 4 + 1 }; // with four metrics each
    static const char *const hosts[] = {"hall-a", "hall-b", "hall-c"};
    static char names[WORKERS][16];
    struct scene scene = scene_begin(world);
    struct client *client = client_new(scene.node, "prometheus");
    for (size_t i = 0; i < WORKERS; i++) {
        snprintf(names[i], sizeof(names[i]), "ben.w%zu", i);
        const struct rig_options options = {.name = names[i], .host = hosts[i % 3]};
        assert_true(rig_connect(rig_new(scene.node, &options)));
    }
    // More scrapes than can be under way at once.
    for (int i = 0; i < 5; i++) {
        const char *text = client_get(client, "/metrics/workers").text;
        assert_contains(text, "worker=\"w0\",state=");
        assert_contains(text,
                        world_text(world, "worker=\"w%d\",result=\"rejected\"} 0\n", WORKERS - 1));
    }
}

WORLD_TEST(miner_above_the_limit_is_counted_and_the_log_names_the_key)
{
    struct scene scene = scene_begin(world);
    struct client *client = client_new(scene.node, "prometheus");
    shoal_configure(scene.node, "stratum-connections = 1");
    shoal_stop(scene.node);
    shoal_start(scene.node);
    world_advance(world, SECOND);
    assert_true(rig_is_connected(scene.rig) || rig_connect(scene.rig));
    assert_false(rig_connect(rig_new(scene.node, &(struct rig_options){.name = "ben"})));
    assert_true(client_metric(client, "shoal_connections_refused_total{reason=\"full\"}") >= 1);
    assert_true(shoal_logged(scene.node, "limit=stratum-connections") > 0);
}
