// A node as one of several: its name, what its documents cover, and workers that it sends away.
#include <string.h>
#include "node/api/routing/rate.h"
#include "node/books/miners/work_days.h"
#include "sharechain/store/record.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"

#define NAME    "hall-2"
#define WARNING "has also mined at other nodes"

static struct scene begin_named(struct world *world, const char *settings)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node,
                    "node-name = " NAME "\nsite = 1\nnotify-away = 1\n"
                    "notify = http://hook/, owners ntfy+http://ntfy\n%s",
                    settings);
    scene_start(&scene);
    rig_submit(scene.rig, SHARE_PLAIN);
    world_advance(world, 10 * SECOND);
    return scene;
}

static void check_name(struct world *world, const char *settings, bool is_public)
{
    struct inbox *hook = inbox_new(world, "hook"), *ntfy = inbox_new(world, "ntfy");
    struct scene scene = begin_named(world, settings);
    struct client *viewer = client_with_role(scene.node, "viewer");
    struct client *visitor = client_new(scene.node, "visitor");
    const char *const paths[] = {
        "status", "/metrics", world_text(world, "addresses/%s/statement", rig_address(scene.rig))};
    for (size_t i = 0; i < sizeof(paths) / sizeof(paths[0]); i++) {
        assert_contains(client_get(viewer, paths[i]).text, "\"" NAME "\"");
        struct answer answer = client_get(visitor, paths[i]);
        assert_int_equal(answer.status, 200);
        assert_int_equal(strstr(answer.text, NAME) != nullptr, is_public);
    }
    assert_string_equal(text_at(client_read(viewer, "work"), "node"), NAME);
    assert_string_equal(text_at(client_read(viewer, "payments"), "node"), NAME);
    assert_contains(shoal_run(scene.node, "status"), NAME);
    rig_disconnect(scene.rig);
    world_advance(world, 2 * MINUTE);
    struct json_value message = value_at(inbox_messages(hook, "worker_away"), "0.body");
    assert_string_equal(text_at(message, "node"), NAME);
    assert_contains(text_at(message, "message"), "\nNode: " NAME);
    assert_int_equal(inbox_count(ntfy, "has stopped"), 1);
    assert_int_equal(inbox_count(ntfy, NAME), is_public);
}

WORLD_TEST(name_is_in_messages_metrics_and_exports)
{
    check_name(world, "stratum-public = 0", true);
}

WORLD_TEST(name_is_hidden_from_guests)
{
    check_name(world, "stratum-public = 1", false);
}

WORLD_TEST(name_is_hidden_from_visitors_of_an_onion_service)
{
    check_name(world, "http-host = example.onion", false);
}

WORLD_TEST(name_is_hidden_from_visitors_of_a_node_with_a_proxy)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "node-name = " NAME "\nproxy = socks5://127.0.0.1:9050");
    shoal_start(scene.node);
    assert_true(
        json_is_null(value_at(client_read(client_new(scene.node, "visitor"), "status"), "node")));
}

WORLD_TEST(default_name_comes_from_the_id_and_stays_out_of_messages)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "node-name = hall 2");
    assert_false(shoal_try_start(scene.node));
    assert_contains(shoal_log(scene.node), "hyphens and underscores");
    shoal_configure(scene.node, "node-name =\nnotify = http://hook/");
    scene_start(&scene);
    const char *name = text_at(shoal_ask(scene.node, "status"), "node");
    assert_string_equal(
        name, world_text(world, "%.8s", text_at(shoal_ask(scene.node, "dht"), "own.node_id")));
    shoal_run(scene.node, "notify-test");
    assert_int_equal(inbox_count(hook, name), 0);
}

static const char *topic_at(struct shoal *node, const char *address)
{
    world_advance(shoal_world(node), 10 * SECOND); // answers are cached
    return text_at(client_read(client_new(node, "owner"), "addresses/%s", address),
                   "notifications_url");
}

WORLD_TEST(printed_secret_gives_another_node_the_same_topics)
{
    struct scene scene = begin_named(world, "stratum-public = 0");
    const char *address = rig_address(scene.rig), *topic = topic_at(scene.node, address);
    struct shoal *other = scene_add_node(&scene, "other");
    shoal_configure(other, "notify = owners ntfy+http://ntfy");
    shoal_start(other);
    scene_await_work(other);
    rig_start(other, "ana.second");
    assert_string_not_equal(topic_at(other, address), topic);
    const char *secret = shoal_run(scene.node, "notify-secret");
    shoal_configure(other, "notify-secret = %.64s", secret);
    shoal_reload(other);
    assert_string_equal(topic_at(other, address), topic);
    assert_string_equal(shoal_run(other, "notify-secret"), secret);
    struct client *staff = client_with_role(other, "operator");
    assert_int_equal(client_get(staff, "notifications/secret").status, 403);
    assert_null(strstr(client_get(staff, "config").text, world_text(world, "%.64s", secret)));
}

static void check_sent_away(struct world *world, void (*send_away)(struct shoal *node))
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin_named(world, "stratum-public = 0");
    struct rig *broken = rig_start(scene.node, "ana.broken");
    rig_submit(broken, SHARE_PLAIN);
    rig_disconnect(broken);
    world_advance(world, SECOND);
    send_away(scene.node);
    world_advance(world, 4 * MINUTE);
    assert_int_equal(inbox_count(hook, "worker_away"), 1);
    assert_int_equal(inbox_count(hook, "broken has stopped mining"), 1);
    assert_int_equal(inbox_count(hook, "rig has not returned to this node"), 1);
    assert_int_equal(inbox_count(hook, "If not, check its power and network."), 1);
    assert_string_equal(text_at(inbox_messages(hook, "worker_sent_away"), "0.body.level"), "info");
    assert_contains(json_as_text(world, shoal_ask(scene.node, "workers")), "\"is_sent_away\":true");

    assert_true(rig_connect(scene.rig));
    rig_submit(scene.rig, SHARE_PLAIN);
    world_until(world, inbox_count(hook, "worker_back") == 1, MINUTE);
    rig_disconnect(scene.rig);
    world_until(world, inbox_count(hook, "rig has stopped mining") == 1, 2 * MINUTE);
}

static void drain_briefly(struct shoal *node)
{
    shoal_run(node, "drain");
    shoal_run(node, "undrain");
}

static void restart(struct shoal *node)
{
    shoal_stop(node);
    shoal_start(node);
}

static void drain_and_upgrade(struct shoal *node)
{
    drain_briefly(node);
    assert_true(shoal_upgrade(node));
}

WORLD_TEST(drain_raises_an_alarm_only_for_the_worker_that_had_stopped)
{
    check_sent_away(world, drain_briefly);
}

WORLD_TEST(restart_raises_an_alarm_only_for_the_worker_that_had_stopped)
{
    check_sent_away(world, restart);
}

WORLD_TEST(live_upgrade_remembers_the_workers_that_were_sent_away)
{
    check_sent_away(world, drain_and_upgrade);
}

WORLD_TEST(lone_node_raises_the_alarm_for_a_worker_that_dies_in_a_restart)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin_named(world, "stratum-public = 0");
    shoal_configure(scene.node, "site = 0"); // its name stays
    for (int i = 0; i < 2; i++) {
        restart(scene.node);
        world_advance(world, 4 * MINUTE);
        assert_int_equal(inbox_count(hook, "worker_away"), 1);
    }
    struct json_value message = value_at(inbox_messages(hook, "worker_away"), "0.body");
    assert_string_equal(text_at(message, "level"), "problem");
    assert_string_equal(text_at(message, "title"), "rig has not returned to this node");
    assert_true(rig_connect(scene.rig));
    rig_submit(scene.rig, SHARE_PLAIN);
    world_until(world, inbox_count(hook, "worker_back") == 1, MINUTE);
    assert_int_equal(inbox_count(hook, "worker_sent_away"), 0);
}

WORLD_TEST(worker_that_was_sent_away_and_then_fails_returns_once)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin_named(world, "stratum-public = 0");
    restart(scene.node);
    world_until(world, inbox_count(hook, "worker_sent_away") == 1, 4 * MINUTE);
    assert_true(rig_connect(scene.rig));
    rig_disconnect(scene.rig);
    world_until(world, inbox_count(hook, "worker_away") == 1, 4 * MINUTE);
    assert_true(rig_connect(scene.rig));
    rig_submit(scene.rig, SHARE_PLAIN);
    world_advance(world, MINUTE);
    assert_int_equal(inbox_count(hook, "worker_back"), 1);
}

static void mine_after(struct cluster *cluster, int64_t down_ms)
{
    shoal_stop(cluster->nodes[0]);
    world_advance(cluster->scene.world, down_ms);
    coin_daemon_mine(cluster->scene.daemon, 1);
    cluster_revive(cluster, 0);
    rig_submit(cluster->rigs[0], SHARE_LINK);
    world_advance(cluster->scene.world, SECOND);
}

WORLD_TEST(statement_warns_of_work_at_another_node_also_after_a_week)
{
    struct cluster cluster = cluster_begin(world, 2);
    scene_wake_pool(&cluster.scene);
    struct shoal *node = cluster.nodes[0];
    const char *address = rig_address(cluster.rigs[0]);
    rig_submit(cluster.rigs[0], SHARE_PLAIN);
    assert_contains(shoal_run(node, "statement %s", address), "covers only this node");
    assert_null(strstr(shoal_run(node, "statement %s --csv", address), "Note"));
    struct rig *second = rig_start(cluster.nodes[1], "ana.second");
    for (size_t i = 0; i < 12; i++)
        rig_submit(second, i < 11 ? SHARE_GRAIN : SHARE_LINK);
    world_advance(world, 10 * SECOND);
    rig_submit(second, SHARE_LINK);
    cluster_await_agreement(&cluster, MINUTE);

    assert_contains(shoal_run(node, "statement %s", address), "\nwarning");
    const char *file = shoal_run(node, "statement %s --csv", address);
    assert_contains(file, WARNING);
    struct answer answer = client_get(client_new(node, "visitor"),
                                      world_text(world, "addresses/%s/statement.csv", address));
    assert_string_equal(answer.text, file);
    assert_int_equal(answer.reply.notes_count, 1);
    struct command_output plain = shoal_try(node, "statement %s --csv --format plain", address);
    assert_null(strstr(plain.out, WARNING));
    assert_contains(plain.error, WARNING);

    shoal_stop(cluster.nodes[1]);
    world_advance(world, SECOND);
    shoal_run(node, "first-node on");
    mine_after(&cluster, DAY);
    mine_after(&cluster, 6 * DAY);
    assert_contains(shoal_run(node, "statement %s --csv --to 2027-01-01", address), WARNING);
    assert_null(strstr(shoal_run(node, "statement %s --csv --from 2027-01-02", address), WARNING));
}

static bool count_record(void *context, struct bytes_view, struct bytes_view)
{
    ++*(size_t *)context;
    return true;
}

// The node is down for most of the time, but runs when the last of these days begins.
static size_t credited_days_after(struct cluster *cluster, int64_t days)
{
    struct world *world = cluster->scene.world;
    mine_after(cluster, days * DAY - world_elapsed(world) % DAY - MINUTE);
    world_advance(world, 2 * MINUTE);
    rig_submit(cluster->rigs[0], SHARE_LINK);
    world_advance(world, SECOND);
    shoal_stop(cluster->nodes[0]);

    size_t count = 0;
    struct error error;
    const struct store_lmdb_options options = {
        .path = world_text(world, "%s/chain", shoal_data(cluster->nodes[0])),
        .lock = STORE_READ_ONLY};
    const struct record_walk walk = {
        .kind = RECORD_CREDITED_DAY, .visitor = count_record, .context = &count};
    struct store *store = store_lmdb_open(&options, &error);
    assert_non_null(store);
    assert_int_not_equal(record_each(store, &walk), FOUND_LATER);
    store_close(store);
    shoal_start(cluster->nodes[0]);
    return count;
}

WORLD_TEST(credits_of_a_day_are_kept_as_long_as_its_work)
{
    struct cluster cluster = cluster_begin(world, 1);
    scene_wake_pool(&cluster.scene);
    assert_int_equal(credited_days_after(&cluster, 1), 1);
    size_t count = credited_days_after(&cluster, WORK_DAYS_KEPT - 1);
    assert_int_equal(count, 2);
    assert_int_equal(credited_days_after(&cluster, 1), count); // one more, and without the first
}

WORLD_TEST(tax_file_states_its_scope_without_changing_the_files_of_programs)
{
    static const char *const formats[] = {"plain", "koinly", "cointracking"};
    const char *scope = "covers only the addresses that have mined at this node (" NAME ")";
    struct scene scene = begin_named(world, "stratum-public = 0");
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, 10 * SECOND);
    assert_contains(shoal_run(scene.node, "payouts --csv"), scope);
    assert_contains(shoal_run(scene.node, "payouts --csv --all"), "\nNote: This file covers all");
    for (size_t i = 0; i < sizeof(formats) / sizeof(formats[0]); i++) {
        struct command_output file = shoal_try(scene.node, "payouts --csv --format %s", formats[i]);
        assert_string_equal(file.out, shoal_run(scene.node, "payouts --csv --format %s %s",
                                                formats[i], rig_address(scene.rig)));
        assert_int_equal(strstr(file.error, scope) != nullptr, i > 0);
    }
}

WORLD_TEST(lone_node_with_a_stored_chain_names_first_node_and_its_risk)
{
    struct cluster cluster = cluster_begin(world, 2);
    struct shoal *survivor = cluster.nodes[1], *fresh = scene_add_node(&cluster.scene, "fresh");
    shoal_seed(fresh, cluster.nodes[0]);
    rig_submit(cluster.rigs[1], SHARE_LINK);
    shoal_kill(cluster.nodes[0]);
    shoal_kill(survivor);
    shoal_start(survivor);
    shoal_start(fresh);
    world_advance(world, 3 * MINUTE);
    const char *advice = text_at(shoal_ask(survivor, "status"), "banner.advice");
    assert_contains(advice, "shoal first-node on");
    assert_contains(advice, "lose its credit.");
    assert_contains(shoal_log(survivor), "lose its credit.");
    assert_null(strstr(text_at(shoal_ask(fresh, "status"), "banner.advice"), "first-node on"));

    shoal_configure(survivor, "first-node = 1");
    restart(survivor);
    scene_await_work(survivor);
    assert_int_equal(node_height(survivor), 1);
}

static int status_after_burst(struct client *client, const char *of_burst, const char *path)
{
    for (int i = 0; i < API_RATE_BURST; i++)
        client_begin_get(client, of_burst);
    return client_get(client, path).status;
}

WORLD_TEST(balancer_sees_a_drain_while_its_visitors_are_limited)
{
    struct scene scene = scene_begin(world);
    struct client *balancer = client_new(scene.node, "balancer");
    shoal_run(scene.node, "drain");
    assert_int_equal(status_after_burst(balancer, "session", "status"), 429);
    assert_int_equal(status_after_burst(balancer, "session", "/readyz"), 503);
    assert_int_equal(status_after_burst(balancer, "session", "/livez"), 200);
    assert_int_equal(status_after_burst(balancer, "/readyz", "/readyz"), 429);
}
