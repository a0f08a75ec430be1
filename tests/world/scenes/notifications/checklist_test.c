// The checklist of a new node, and the alerts of one that loses what it had.
#include <string.h>
#include "sharechain/pool/built_in.h"
#include "sharechain/store/record.h"
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/mainline_dht.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"
#include "tests/world/scenes/notifications/lasting.h"

// "daemon:loss network:warning "
static const char *listed(struct shoal *node, const char *list, const char *member)
{
    const char *all = "";
    for (struct json_value item = json_first(value_at(shoal_ask(node, "status"), list));
         json_exists(item); item = json_next(item))
        all = world_text(shoal_world(node), "%s%s:%s ", all, text_at(item, "code"),
                         text_at(item, member));
    return all;
}

static const char *alerts(struct shoal *node)
{
    return listed(node, "alerts", "severity");
}

static const char *steps(struct shoal *node)
{
    return listed(node, "checklist", "title");
}

static void stay_calm(struct shoal *node, int64_t span_ms)
{
    for (int64_t ms = 0; ms < span_ms; ms += SECOND) {
        if (strcmp(alerts(node), "starting:info ") != 0)
            assert_string_equal(alerts(node), "");
        world_advance(shoal_world(node), SECOND);
    }
}

static void assert_lasts(struct shoal *node, const char *expected)
{
    world_advance(shoal_world(node), 4 * MINUTE);
    assert_string_equal(alerts(node), expected);
    assert_true(shoal_upgrade(node));
    world_advance(shoal_world(node), MINUTE);
    assert_string_equal(alerts(node), expected);
    shoal_kill(node);
    shoal_start(node);
    world_advance(shoal_world(node), MINUTE);
    assert_string_equal(alerts(node), expected);
}

static struct shoal *add_stranger(const struct scene *scene, const char *name)
{
    struct shoal *node = scene_add_node(scene, name);
    shoal_configure(node, "first-node =\npool = %s\nrendezvous-node = " MAINLINE_DHT_NODE,
                    scene->pool.name);
    return node;
}

static struct scene prepare_empty_pool(struct world *world)
{
    struct scene scene = {.world = world};
    assert_true(pool_built_in_find(COIN_DAEMON_CASH, &scene.pool));
    scene.daemon = coin_daemon_new(world, "daemon", COIN_DAEMON_CASH);
    coin_daemon_mine(scene.daemon, 40);
    mainline_dht_new(world);
    scene.node = add_stranger(&scene, "node");
    shoal_configure(scene.node, "borrow-templates = 1");
    return scene;
}

WORLD_TEST(first_miner_of_a_pool_takes_each_step_without_an_alert_or_a_notification)
{
    struct scene scene = prepare_empty_pool(world);
    struct shoal *node = scene.node;
    struct inbox *hook = inbox_new(world, "hook");
    shoal_configure(
        node,
        "daemon =\nnotify = http://hook/\nupstream-url = %s\nupstream-user = {address}.{worker}",
        foreign_pool_url(foreign_pool_new(world, "old")));
    shoal_start(node);
    assert_contains(steps(node), "peers:Searching for other nodes");
    stay_calm(node, 2 * MINUTE);
    assert_contains(steps(node), "miner:Connect your miner");
    struct rig *rig = rig_new(node, &(struct rig_options){.name = "ana.rig"});
    rig_dial(rig);
    stay_calm(node, MINUTE);
    assert_contains(listed(node, "checklist", "state"), "miner:active");
    rig_submit(rig, SHARE_FOREIGN);
    assert_string_equal(
        steps(node),
        "miner:Your miner works at your fall-back pool install:Install Bitcoin Cash Node "
        "sync:Let it sync peers:You are first in this pool pool:Mine in this pool ");

    coin_daemon_set_headers(scene.daemon, HISTORY + 100);
    shoal_configure(node, "daemon = %s", coin_daemon_url(scene.daemon));
    shoal_reload(node);
    stay_calm(node, 2 * MINUTE);
    assert_contains(json_as_text(world, value_at(shoal_ask(node, "status"), "checklist")),
                    "\"percent\":94"); // the heights alone give 97
    coin_daemon_mine(scene.daemon, 60);
    stay_calm(node, MINUTE);
    assert_string_equal(listed(node, "checklist", "state"),
                        "miner:done install:done sync:done peers:active pool:waiting ");

    shoal_start(add_stranger(&scene, "second"));
    stay_calm(node, MINUTE);
    assert_contains(steps(node), "peers:Another node found");
    stay_calm(node, 6 * MINUTE);
    assert_string_equal(steps(node), "");
    assert_int_equal(inbox_count(hook, "\"event\":\"problem\""), 0);
}

WORLD_TEST(node_without_work_loses_money_only_once_a_miner_comes)
{
    struct shoal *node = prepare_empty_pool(world).node;
    shoal_configure(node, "daemon =");
    shoal_start(node);
    assert_lasts(node, "");
    assert_contains(steps(node), "miner:No work for your miner yet");
    world_home_host(world, "rigs");
    assert_false(rig_connect(rig_new(node, &(struct rig_options){.name = "ana.rig"})));
    world_advance(world, SECOND);
    assert_string_equal(alerts(node), "paused:loss ");
}

WORLD_TEST(lost_full_node_is_no_step_although_the_node_is_still_first)
{
    struct scene scene = prepare_empty_pool(world);
    scene_start(&scene);
    stay_calm(scene.node, MINUTE);
    struct rig_share share = rig_find_difficulty(scene.rig, rig_difficulty(scene.rig));
    assert_string_equal(rig_send(scene.rig, &share), "accepted");
    coin_daemon_set_headers(scene.daemon, HISTORY + 100);
    assert_lasts(scene.node, "daemon:loss ");
    // Like a full node that was found without a URL, and no longer answers.
    shoal_configure(scene.node, "daemon =");
    shoal_reload(scene.node);
    assert_lasts(scene.node, "daemon:loss ");
}

WORLD_TEST(lost_peers_are_one_warning_and_a_normal_start_is_none)
{
    struct scene scene = prepare_empty_pool(world);
    struct shoal *second = add_stranger(&scene, "second");
    shoal_start(second);
    world_advance(world, MINUTE);
    scene_start(&scene);
    stay_calm(scene.node, MINUTE);
    shoal_stop(scene.node);
    shoal_start(scene.node);
    stay_calm(scene.node, MINUTE);
    shoal_stop(second);
    assert_lasts(scene.node, "network:warning ");
    assert_string_equal(steps(scene.node), "");
}

WORLD_TEST(failed_full_node_is_a_loss_only_for_a_miner_without_a_fall_back_pool)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *old = foreign_pool_new(world, "old");
    struct shoal *idle = scene_add_node(&scene, "idle");
    shoal_start(idle);
    shoal_configure(scene.node, "upstream-url = %s\nupstream-user = {address}.{worker}",
                    foreign_pool_url(old));
    scene_start(&scene);
    rig_submit(scene.rig, SHARE_PLAIN);
    coin_daemon_stop(scene.daemon);
    world_advance(world, 2 * MINUTE);
    assert_string_equal(alerts(idle), "daemon:warning ");
    assert_string_equal(alerts(scene.node), "daemon:warning ");
    assert_contains(listed(scene.node, "alerts", "text"), "Miners work for old");
    foreign_pool_stop(old);
    world_advance(world, 2 * MINUTE);
    assert_string_equal(alerts(scene.node), "daemon:loss ");
}

WORLD_TEST(failed_spare_full_node_is_a_warning)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "daemon = %s\ndaemon = http://daemon:1",
                    coin_daemon_url(scene.daemon));
    scene_start(&scene);
    rig_submit(scene.rig, SHARE_PLAIN);
    world_advance(world, MINUTE);
    assert_string_equal(alerts(scene.node), "daemon:warning ");
    coin_daemon_stop(scene.daemon);
    world_advance(world, 2 * MINUTE);
    assert_string_equal(alerts(scene.node), "daemon:loss ");
}

WORLD_TEST(node_of_an_earlier_release_is_not_new)
{
    struct scene scene = scene_begin(world);
    struct error error;
    rig_submit(scene.rig, SHARE_LINK);
    shoal_stop(scene.node);
    const struct store_lmdb_options options = {
        .path = world_text(world, "%s/chain", shoal_data(scene.node))};
    struct store *store = store_lmdb_open(&options, &error);
    record_remove(store, RECORD_FIRSTS, RECORD_NO_KEY);
    store_close(store);
    coin_daemon_set_headers(scene.daemon, HISTORY + 100);
    shoal_start(scene.node);
    assert_lasts(scene.node, "daemon:loss ");
    assert_string_equal(steps(scene.node), "");
}

WORLD_TEST(friend_behind_a_router_waits_calmly_until_a_meeting_is_overdue)
{
    for (int can_meet = 0; can_meet < 2; can_meet++) {
        struct scene club = scene_prepare(world);
        struct shoal *friend = scene_add_node(&club, "friend");
        mainline_dht_new(world);
        host_add_router(shoal_host(club.node), true);
        host_add_router(shoal_host(friend), can_meet);
        shoal_configure(club.node, "rendezvous = 1\nrendezvous-node = " MAINLINE_DHT_NODE);
        shoal_configure(friend, "first-node =\ndaemon =\nborrow-templates = 1\nrendezvous = 1\n"
                                "rendezvous-node = " MAINLINE_DHT_NODE);
        shoal_start(club.node);
        world_advance(world, 9 * MINUTE); // its look-ups have become rare
        shoal_start(friend);
        world_advance(world, can_meet ? MINUTE : 10 * MINUTE);
        assert_string_equal(alerts(friend), "");
        assert_contains(steps(friend), "peers:No other node has answered");
        world_advance(world, 8 * MINUTE);
        assert_string_equal(alerts(friend), can_meet ? "" : "network:warning ");
        assert_int_equal(truth_at(shoal_ask(friend, "status"), "stratum.is_paused"), !can_meet);
        world = world_begin_again(world);
    }
}

// A lone node with a full node, and a device at home that is not connected yet.
static struct scene prepare_old_pools(struct world *world, const char *urls, const char *model)
{
    struct scene scene = prepare_empty_pool(world);
    world_home_host(world, "rigs");
    shoal_configure(scene.node,
                    "notify = http://hook/\nupstream-url = %s\nupstream-user = {address}.{worker}",
                    urls);
    shoal_start(scene.node);
    world_advance(world, 10 * MINUTE);
    const struct rig_options options = {
        .name = "ana.rig", .protocol = RIG_V1, .model = device_model_get(model)};
    scene.rig = rig_new(scene.node, &options);
    assert_int_equal(shoal_try(scene.node, "status --strict").status, 0);
    return scene;
}

static bool mines_solo(const struct scene *scene)
{
    return rig_works_on(scene->rig, coin_daemon_tip(scene->daemon).id);
}

WORLD_TEST(owner_is_told_before_a_device_that_its_old_pool_cannot_serve_goes_solo)
{
    struct inbox *hook = inbox_new(world, "hook");
    foreign_pool_settings(foreign_pool_new(world, "old"))->extranonce2_size = 2;
    struct scene scene = prepare_old_pools(world, "old:3333, mistyped:3333", "Avalon");
    for (int i = 0; i < 3; i++) { // an impatient device must not begin the wait again
        rig_dial(scene.rig);
        world_advance(world, 11 * SECOND);
        assert_false(rig_has_job(scene.rig));
    }
    world_advance(world, 3 * SECOND);
    for (int i = 0; i < 10; i++) { // also while the pool is asked again
        assert_true(mines_solo(&scene));
        assert_int_equal(inbox_count(hook, "\"upstream_unsuited\""), 1);
        assert_contains(alerts(scene.node), "upstream_unsuited:loss");
        assert_int_equal(shoal_try(scene.node, "status --strict").status, 1);
        world_advance(world, MINUTE);
    }
}

WORLD_TEST(owner_is_told_first_even_if_the_first_job_of_that_pool_is_late)
{
    for (int64_t start_s = 0; start_s < 30; start_s += 10) { // notifications have their own rhythm
        struct inbox *hook = inbox_new(world, "hook");
        struct foreign_pool *old = foreign_pool_new(world, "old");
        foreign_pool_settings(old)->extranonce2_size = 2;
        struct scene scene = prepare_old_pools(world, "old:3333", "Avalon");
        world_advance(world, start_s * SECOND);
        foreign_pool_settings(old)->fault = FOREIGN_SILENT;
        assert_true(rig_connect(scene.rig));
        world_advance(world, 18 * SECOND);
        foreign_pool_settings(old)->fault = FOREIGN_WORKS;
        foreign_pool_send_job(old, true);
        world_until(world, mines_solo(&scene), 36 * SECOND);
        assert_int_equal(inbox_count(hook, "\"upstream_unsuited\""), 1);
        world = world_begin_again(world);
    }
}

WORLD_TEST(new_device_waits_briefly_for_old_pools_that_hang)
{
    foreign_pool_settings(foreign_pool_new(world, "one"))->fault = FOREIGN_HANGS;
    foreign_pool_settings(foreign_pool_new(world, "two"))->fault = FOREIGN_HANGS;
    struct scene scene = prepare_old_pools(world, "one:3333, two:3333", "Avalon");
    assert_true(rig_connect(scene.rig));
    world_advance(world, 6 * SECOND);
    rig_disconnect(scene.rig); // an impatient device must not begin the wait again
    world_advance(world, 10 * SECOND);
    assert_true(rig_connect(scene.rig));
    world_advance(world, 6 * SECOND);
    assert_true(mines_solo(&scene));
}

WORLD_TEST(device_waits_for_that_notice_only_once)
{
    struct foreign_pool *old = foreign_pool_new(world, "old");
    struct scene scene = prepare_old_pools(world, "old:3333", "NerdMiner");
    assert_true(rig_connect(scene.rig));
    for (int i = 0; i < 2; i++) {
        foreign_pool_settings(old)->padding = 0;
        world_until(world, rig_works_on(scene.rig, foreign_pool_tip(old)), 3 * MINUTE);
        foreign_pool_settings(old)->padding = 200;
        foreign_pool_send_job(old, false);
        world_until(world, mines_solo(&scene), i == 0 ? MINUTE : 6 * SECOND);
        world_advance(world, 2 * SECOND);
    }
}

WORLD_TEST(outage_of_the_pool_that_suits_a_device_is_blamed_on_the_other_one_only_if_it_lasts)
{
    foreign_pool_settings(foreign_pool_new(world, "narrow"))->extranonce2_size = 2;
    struct foreign_pool *wide = foreign_pool_new(world, "wide");
    struct scene scene = prepare_old_pools(world, "narrow:3333, wide:3333", "NerdQAxe");
    assert_true(rig_connect(scene.rig));
    world_until(world, rig_works_on(scene.rig, foreign_pool_tip(wide)), 5 * SECOND);
    assert_contains(text_at(shoal_ask(scene.node, "status"), "upstream.warning"), "narrow");
    foreign_pool_stop(wide);
    world_until(world, mines_solo(&scene), 6 * SECOND);
    assert_null(strstr(alerts(scene.node), "upstream_unsuited"));
    world_advance(world, 8 * MINUTE);
    assert_contains(alerts(scene.node), "upstream_unsuited:loss");
}

WORLD_TEST(name_that_the_old_pool_refuses_is_a_loss_although_the_miner_has_solo_jobs)
{
    struct shoal *node = prepare_empty_pool(world).node;
    foreign_pool_settings(foreign_pool_new(world, "old"))->fault = FOREIGN_REFUSES;
    world_home_host(world, "rigs");
    shoal_configure(node, "upstream-url = old:3333");
    shoal_start(node);
    world_advance(world, 10 * MINUTE);
    rig_start(node, "ana.rig");
    assert_contains(alerts(node), "upstream_rejects:loss");
}

WORLD_TEST(new_node_names_the_failure_of_its_old_pool_in_one_alert)
{
    static const struct {
        enum foreign_fault fault;
        const char *alert, *cause;
    } faults[] = {{FOREIGN_HANGS, "paused:loss ", "does not answer the login"},
                  {FOREIGN_REFUSES, "upstream_rejects:loss ", "refuses the user name: "},
                  {FOREIGN_CLOSES, "upstream_rejects:loss ", "closed by the peer"}};
    for (size_t i = 0; i < sizeof(faults) / sizeof(faults[0]); i++) {
        struct shoal *node = prepare_empty_pool(world).node;
        struct inbox *hook = inbox_new(world, "hook");
        struct foreign_pool *old = foreign_pool_new(world, "old");
        shoal_configure(node,
                        "daemon =\nnotify = http://hook/\nupstream-url = %s\nupstream-user = "
                        "{address}.{worker}",
                        foreign_pool_url(old));
        world_home_host(world, "rigs");
        foreign_pool_settings(old)->fault = faults[i].fault;
        shoal_start(node);
        struct rig *rig = rig_new(node, &(struct rig_options){.name = "ana.rig"});
        for (int turn = 0; turn < 25; turn++) {
            if (!rig_is_connected(rig))
                rig_dial(rig);
            world_advance(world, 11 * SECOND);
        }
        assert_string_equal(alerts(node), faults[i].alert);
        assert_contains(json_as_text(world, value_at(shoal_ask(node, "status"), "alerts")),
                        faults[i].cause);
        assert_int_equal(inbox_count(hook, "\"event\":\"problem\""), 1);
        world = world_begin_again(world);
    }
}

WORLD_TEST(wrong_password_of_a_first_full_node_is_no_step)
{
    struct scene scene = prepare_empty_pool(world);
    coin_daemon_require(scene.daemon, "ana:another");
    shoal_start(scene.node);
    assert_lasts(scene.node, "daemon:warning ");
    assert_contains(listed(scene.node, "alerts", "advice"), "password");
}

WORLD_TEST(first_sync_is_a_step_only_while_it_makes_progress)
{
    struct scene scene = prepare_empty_pool(world);
    struct inbox *hook = inbox_new(world, "hook");
    coin_daemon_set_headers(scene.daemon, HISTORY + 100);
    shoal_configure(scene.node, "notify = http://hook/");
    shoal_start(scene.node);
    world_advance(world, 175 * MINUTE);
    assert_string_equal(alerts(scene.node), "");
    coin_daemon_set_headers(scene.daemon, HISTORY + 101);
    world_advance(world, 10 * MINUTE);
    assert_string_equal(alerts(scene.node), "daemon:warning ");
    assert_int_equal(inbox_count(hook, "no progress for 3 hours"), 1);
    coin_daemon_mine(scene.daemon, 1);
    coin_daemon_set_headers(scene.daemon, HISTORY + 101);
    world_advance(world, MINUTE);
    assert_string_equal(alerts(scene.node), "");
}

WORLD_TEST(chart_of_a_new_worker_agrees_with_its_hashrate)
{
    struct scene scene = scene_begin(world);
    double shown, charted;
    world_advance(world, 12 * SECOND);
    rig_submit(scene.rig, SHARE_LINK);
    struct json_value page =
        client_read(client_new(scene.node, "visitor"), "workers/%s?name=rig",
                    text_at(shoal_ask(scene.node, "miners"), "miners.0.address"));
    assert_true(json_to_double(value_at(page, "worker.hashrate_10m"), &shown));
    assert_true(json_to_double(value_at(page, "history.day.143.1"), &charted));
    assert_in_range((uint64_t)(100 * charted / shown), 85, 115);
}

static void assert_only_owner_reads(struct shoal *node, const char *document, const char *member)
{
    assert_contains(
        json_as_text(shoal_world(node), value_at(shoal_ask(node, "%s", document), member)),
        "factory.axe");
    assert_null(strstr(client_get(client_new(node, "visitor"), document).text, "factory"));
}

WORLD_TEST(owner_of_a_new_node_reads_whom_the_old_pool_pays)
{
    struct shoal *node = prepare_empty_pool(world).node;
    shoal_configure(node, "daemon =\nupstream-user = factory.axe\nupstream-url = %s",
                    foreign_pool_url(foreign_pool_new(world, "old")));
    shoal_start(node);
    struct rig *rig = rig_new(node, &(struct rig_options){.name = "ana.rig"});
    rig_dial(rig);
    world_advance(world, MINUTE);
    rig_submit(rig, SHARE_FOREIGN);
    world_advance(world, 10 * SECOND);
    assert_only_owner_reads(node, "status", "checklist");
    assert_only_owner_reads(node, "status", "banner");
    assert_only_owner_reads(node, "status", "upstream.pools");
    assert_only_owner_reads(node, "miners", "upstream_payee");
    assert_contains(shoal_run(node, "miners"), "factory.axe");
    assert_contains(shoal_run(node, "status"), "all of that works for a fall-back pool");
}

WORLD_TEST(alarm_names_the_user_at_the_fall_back_pool_but_not_to_visitors)
{
    struct scene scene = scene_prepare(world);
    struct inbox *hook = inbox_new(world, "hook");
    shoal_configure(scene.node,
                    "notify = http://hook/\nupstream-user = factory.axe\nupstream-url = %s",
                    foreign_pool_url(foreign_pool_new(world, "old")));
    scene_start(&scene);
    assert_contains(shoal_run(scene.node, "status"), "factory.axe");
    coin_daemon_stop(scene.daemon);
    world_advance(world, 4 * MINUTE);
    assert_only_owner_reads(scene.node, "status", "alerts");
    assert_int_equal(inbox_count(hook, "factory.axe"), 1);
    shoal_stop(scene.node);
    shoal_start(scene.node);
    assert_only_owner_reads(scene.node, "notified", "entries");
}

WORLD_TEST(alarm_names_a_changed_address_until_a_miner_has_found_the_new_one)
{
    for (int reboots = 0; reboots < 2; reboots++) {
        struct host *host = world_home_host(world, "node");
        struct shoal *node = prepare_empty_pool(world).node;
        struct inbox *hook = inbox_new(world, "hook");
        world_home_host(world, "rigs");
        shoal_configure(node,
                        "daemon =\nnotify = http://hook/\nupstream-url = %s\nupstream-user = "
                        "{address}.{worker}",
                        foreign_pool_url(foreign_pool_new(world, "old")));
        shoal_start(node);
        struct rig *rig =
            rig_new(node, &(struct rig_options){.name = "ana.rig", .agent = "bitaxe/1"});
        rig_dial(rig);
        world_advance(world, MINUTE);
        for (int i = 0; i < 10; i++) {
            rig_submit(rig, SHARE_FOREIGN);
            world_advance(world, 5 * SECOND);
        }
        const char *former = host_ip(host);
        if (reboots)
            shoal_stop(node);
        host_change_address(host);
        if (reboots)
            shoal_start(node);
        const char *change = world_text(world, "from %s to %s", former, host_ip(host));
        world_until(world, inbox_count(hook, "worker_away") == 1, 35 * MINUTE);
        assert_int_equal(inbox_count(hook, change), 1);
        assert_string_equal(text_at(shoal_ask(node, "status"), "verdict.code"), "address_changed");

        rig_disconnect(rig);
        rig = rig_new(node, &(struct rig_options){.name = "ana.other", .agent = "bitaxe/1"});
        rig_dial(rig);
        world_until(world, rig_has_job(rig), MINUTE);
        rig_submit(rig, SHARE_FOREIGN);
        rig_disconnect(rig);
        world_advance(world, 15 * MINUTE);
        assert_string_equal(text_at(shoal_ask(node, "status"), "verdict.code"), "workers_stopped");
        if (reboots) // else the old connection has not timed out
            assert_contains(listed(node, "checklist", "state"), "miner:done");
        world = world_begin_again(world);
    }
}

WORLD_TEST(devices_with_one_name_get_advice)
{
    struct scene scene = scene_begin(world);
    assert_null(strstr(shoal_run(scene.node, "workers"), "same name"));
    rig_start(scene.node, "ana.rig");
    world_advance(world, 2 * SECOND);
    assert_contains(shoal_run(scene.node, "workers"), "same name");
}

WORLD_TEST(url_for_miners_has_host_and_port_of_one_listener)
{
    struct shoal *node = scene_prepare(world).node;
    shoal_configure(node, "stratum-listen = 127.0.0.1:4444, 0.0.0.0:3333");
    shoal_start(node);
    assert_contains(shoal_run(node, "status"),
                    world_text(world, "stratum+tcp://%s:3333", host_ip(shoal_host(node))));
}

WORLD_TEST(miner_that_falls_silent_has_still_been_set_up)
{
    struct shoal *node = prepare_empty_pool(world).node;
    shoal_configure(node, "daemon =\nupstream-url = %s",
                    foreign_pool_url(foreign_pool_new(world, "old")));
    shoal_start(node);
    struct rig *rig = rig_new(node, &(struct rig_options){.name = "ana.rig"});
    rig_dial(rig);
    world_until(world, rig_has_job(rig), MINUTE);
    assert_contains(listed(node, "checklist", "state"), "miner:active");
    rig_submit(rig, SHARE_FOREIGN);
    world_advance(world, 12 * MINUTE);
    assert_true(rig_is_connected(rig));
    assert_string_equal(text_at(shoal_ask(node, "status"), "verdict.code"), "workers_stopped");
    assert_contains(listed(node, "checklist", "state"), "miner:done");
    assert_null(strstr(steps(node), "works"));
}

WORLD_TEST(only_a_peer_ends_the_solo_mining_of_a_node_that_has_lost_its_pool)
{
    struct scene scene = prepare_empty_pool(world);
    struct shoal *peer = add_stranger(&scene, "peer");
    shoal_configure(scene.node, "notify = http://hook/");
    shoal_start(peer);
    shoal_start(scene.node);
    world_advance(world, 10 * MINUTE);
    const struct lasting lasting = {scene.node, inbox_new(world, "hook"),
                                    rig_start(scene.node, "ana.rig"), .span_ms = 5 * MINUTE};
    rig_submit(lasting.rig, SHARE_BLOCK);
    shoal_stop(peer);
    shoal_stop(scene.node);
    shoal_start(scene.node);
    lasting_keep("solo", &lasting);
    shoal_start(peer);
    lasting_end("solo", &lasting);
}
