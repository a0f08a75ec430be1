// The verdict: status, banner, terminal, gauge, strict check and notifications say the same, and a
// stranger cannot make them report a loss.
#include <string.h>
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/loans/loans.h"

#define HOOK    "notify = http://hook/\n"
#define PROBLEM "\"event\":\"problem\""
#define SOLVED  "\"event\":\"solved\""

// `expected` is "code:severity", followed by " failed" if a full node has failed.
static void assert_verdict(struct shoal *node, const char *expected)
{
    struct world *world = shoal_world(node);
    world_advance(world, 2 * SECOND);
    struct json_value status = shoal_ask(node, "status"), verdict = value_at(status, "verdict");
    const char *code = text_at(verdict, "code"), *severity = text_at(verdict, "severity");
    bool is_loss = strcmp(severity, "loss") == 0,
         has_failed = truth_at(verdict, "has_failed_daemon");
    assert_string_equal(world_text(world, "%s:%s%s", code, severity, has_failed ? " failed" : ""),
                        expected);
    if (truth_at(verdict, "is_alert"))
        assert_string_equal(text_at(status, "banner.code"), code);
    if (is_loss)
        assert_string_equal(text_at(status, "banner.level"), "error");
    struct command_output strict = shoal_try(node, "status --check --strict");
    assert_int_equal(strict.status, is_loss || has_failed);
    const char *line =
        world_text(world, "%s: %s.\n", text_at(verdict, "label"), text_at(verdict, "title"));
    assert_memory_equal(strict.out, line, strlen(line));
    const char *metrics = client_get(client_with_role(node, "viewer"), "/metrics").text;
    const char *series =
        world_text(world, "shoal_alert{code=\"%s\",severity=\"%s\"} 1\n", code, severity);
    assert_int_equal(strstr(metrics, series) != nullptr, truth_at(verdict, "is_alert"));
    assert_int_equal(strstr(metrics, "severity=\"loss\"") != nullptr, is_loss);
}

static struct scene begin_mining(struct world *world, const char *settings)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "%s", settings);
    scene_start(&scene);
    world_advance(world, 30 * SECOND);
    rig_submit(scene.rig, SHARE_PLAIN);
    world_home_host(world, "attic"); // all other hosts are public
    return scene;
}

static struct rig *rig_at(struct shoal *node, const char *host, const char *address)
{
    return rig_new(node, &(struct rig_options){.name = host, .host = host, .address = address});
}

WORLD_TEST(working_needs_shares)
{
    struct scene scene = scene_begin(world);
    assert_verdict(scene.node, "no_shares:info");
    rig_submit(scene.rig, SHARE_PLAIN);
    assert_verdict(scene.node, "working:ok");
    assert_contains(shoal_run(scene.node, "status"), "1 mining");
    for (int i = 0; i < 10; i++) {
        rig_disconnect(scene.rig);
        assert_true(rig_connect(scene.rig));
        world_advance(world, 2 * MINUTE);
    }
    assert_verdict(scene.node, "workers_stopped:warning");
    assert_contains(shoal_run(scene.node, "status"), "0 mining");
    struct client *viewer = client_with_role(scene.node, "viewer");
    assert_contains(client_get(viewer, "/metrics/workers").text, "shoal_worker_idle{");
    rig_submit(scene.rig, SHARE_PLAIN);
    assert_verdict(scene.node, "working:ok");
    assert_null(strstr(client_get(viewer, "/metrics/workers").text, "shoal_worker_idle{"));
}

WORLD_TEST(first_miner_with_a_wrong_address_is_shown_wherever_it_is)
{
    struct scene scene = scene_prepare(world);
    shoal_start(scene.node);
    scene_await_work(scene.node);
    assert_verdict(scene.node, "ready:info");
    assert_false(rig_connect(rig_at(scene.node, "far", "typo")));
    assert_verdict(scene.node, "client_refused:warning");
    world_advance(world, 3 * MINUTE);
    assert_verdict(scene.node, "ready:info");
}

WORLD_TEST(refused_login_of_the_owner_is_one_loss_until_it_is_corrected)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin_mining(world, HOOK);
    assert_false(rig_connect(rig_at(scene.node, "attic", "typo")));
    assert_verdict(scene.node, "login_refused:loss");
    struct json_value status = shoal_ask(scene.node, "status");
    assert_string_equal(text_at(status, "alerts.0.action.href"), "#/miners");
    assert_int_equal(count_at(client_read(client_new(scene.node, "probe"), "/healthz"), "problems"),
                     0);
    shoal_run(scene.node, "status --check");

    world_advance(world, 2 * MINUTE);
    shoal_stop(scene.node);
    shoal_start(scene.node);
    for (int i = 0; i < 3; i++) { // it tries again from its backup pool
        world_advance(world, 9 * MINUTE);
        if (i > 0)
            assert_verdict(scene.node, "login_refused:loss");
        assert_false(rig_connect(rig_at(scene.node, "attic", "typo")));
    }
    assert_true(shoal_upgrade(scene.node));
    world_advance(world, 150 * SECOND);
    assert_int_equal(inbox_count(hook, "login_refused"), 1);
    assert_true(rig_connect(rig_at(scene.node, "attic", nullptr)));
    shoal_run(scene.node, "status --strict");
    world_until(world, inbox_count(hook, SOLVED) == 1, 17 * MINUTE);
}

WORLD_TEST(loss_takes_the_banner_from_a_warning_and_fails_only_the_strict_check)
{
    struct scene scene = scene_prepare_cash(world);
    scene_start(&scene);
    world_home_host(world, "attic");
    struct client *visitor = client_new(scene.node, "visitor");
    coin_daemon_set_warning(scene.daemon, "Disk space is low!");
    world_until(world, count_at(shoal_ask(scene.node, "status"), "alerts") == 1, 2 * MINUTE);
    assert_verdict(scene.node, "daemon_warning:warning");
    assert_false(rig_connect(rig_at(scene.node, "attic", "typo")));
    struct stream *events = client_stream(visitor, "events?kinds=status");
    assert_verdict(scene.node, "login_refused:loss");
    world_advance(world, 2 * SECOND);
    assert_string_equal(text_at(stream_events(events, "status"), "0.banner.code"), "login_refused");
    assert_string_equal(text_at(stream_events(events, "status"), "0.banner.level"), "error");
    assert_string_equal(json_as_text(world, value_at(client_read(visitor, "/healthz"), "problems")),
                        "[\"daemon_warning\"]");
    shoal_run(scene.node, "status --check");
}

WORLD_TEST(login_that_is_corrected_at_once_is_not_notified)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin_mining(world, HOOK);
    assert_false(rig_connect(rig_at(scene.node, "attic", "typo")));
    world_advance(world, 20 * SECOND);
    assert_true(rig_connect(rig_at(scene.node, "attic", nullptr)));
    world_advance(world, 3 * MINUTE);
    assert_int_equal(inbox_count(hook, PROBLEM), 0);
}

WORLD_TEST(logins_and_bad_shares_of_a_stranger_leave_the_verdict_alone)
{
    struct scene scene = begin_mining(world, "");
    assert_false(rig_connect(rig_at(scene.node, "eve", "typo")));
    struct rig *eve = rig_at(scene.node, "eve", nullptr);
    assert_true(rig_connect(eve));
    world_until(world, rig_has_job(eve), SECOND);
    for (int i = 0; i < 10; i++) {
        struct rig_share share = rig_find(eve, SHARE_TOO_EASY);
        assert_string_not_equal(rig_send(eve, &share), "accepted");
    }
    rig_disconnect(eve);
    assert_verdict(scene.node, "working:ok");
}

WORLD_TEST(refused_login_from_the_internet_is_a_warning_even_after_a_share)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin_mining(world, HOOK);
    struct rig *typo = rig_at(scene.node, "rigs", "typo"); // the host of the scene's share
    for (int i = 0; i < 3; i++) {
        rig_disconnect(typo);
        assert_false(rig_connect(typo));
        world_advance(world, 90 * SECOND);
        rig_submit(scene.rig, SHARE_PLAIN);
        assert_verdict(scene.node, i == 0 ? "working:ok" : "login_refused:warning");
    }
    assert_string_equal(text_at(shoal_ask(scene.node, "status"), "banner.level"), "warning");
    assert_int_equal(inbox_count(hook, "login_refused"), 1);
    assert_true(rig_connect(rig_at(scene.node, "rigs", nullptr)));
    assert_verdict(scene.node, "working:ok");
}

static void refuse_many_strangers(struct shoal *node)
{
    struct world *world = shoal_world(node);
    for (int i = 0; i < 40; i++) {
        const struct rig_options options = {
            .name = "eve", .address = "typo", .agent = world_text(world, "agent%d", i)};
        assert_false(rig_connect(rig_new(node, &options)));
    }
}

WORLD_TEST_V1(many_refused_strangers_do_not_hide_the_owners_miner, "V2 has no user agent")
{
    struct scene scene = begin_mining(world, "");
    refuse_many_strangers(scene.node);
    assert_verdict(scene.node, "working:ok");
    assert_false(rig_connect(rig_at(scene.node, "far", "typo")));
    world_advance(world, 90 * SECOND);
    assert_false(rig_connect(rig_at(scene.node, "far", "typo")));
    assert_verdict(scene.node, "login_refused:warning");
    assert_false(rig_connect(rig_at(scene.node, "attic", "typo")));
    assert_verdict(scene.node, "login_refused:loss");
}

// One every 20 seconds, beside the healthy miner of the scene.
static void send_invalid_shares(const struct scene *scene, struct rig *rig, int count)
{
    struct world *world = shoal_world(scene->node);
    for (int i = 0; i < count; i++) {
        if (!rig_is_connected(rig))
            assert_true(rig_connect(rig));
        world_advance(world, 20 * SECOND);
        struct rig_share share = rig_find(rig, SHARE_TOO_EASY);
        assert_string_not_equal(rig_send(rig, &share), "accepted");
        rig_submit(scene->rig, SHARE_PLAIN);
    }
}

WORLD_TEST(miner_with_only_invalid_shares_is_one_loss_until_a_valid_one)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin_mining(world, HOOK);
    struct rig *rig = rig_at(scene.node, "attic", nullptr);
    send_invalid_shares(&scene, rig, 9);
    assert_verdict(scene.node, "working:ok");
    send_invalid_shares(&scene, rig, 8);
    assert_verdict(scene.node, "invalid_shares:loss");
    shoal_run(scene.node, "status --check");
    assert_true(shoal_upgrade(scene.node));
    send_invalid_shares(&scene, rig, 14);
    assert_verdict(scene.node, "invalid_shares:loss");
    assert_int_equal(inbox_count(hook, PROBLEM), 1);
    assert_int_equal(inbox_count(hook, SOLVED), 0);
    rig_disconnect(rig);
    assert_true(rig_connect(rig));
    world_until(world, rig_has_job(rig), SECOND);
    rig_submit(rig, SHARE_PLAIN);
    assert_verdict(scene.node, "working:ok");
    world_until(world, inbox_count(hook, SOLVED) == 1, 17 * MINUTE);
}

WORLD_TEST(invalid_shares_of_a_stranger_are_no_loss_even_after_a_valid_one)
{
    struct scene scene = begin_mining(world, "");
    rig_submit(rig_start(scene.node, "eve.good"), SHARE_PLAIN);
    send_invalid_shares(&scene, rig_start(scene.node, "eve.visit-me"), 12);
    assert_verdict(scene.node, "invalid_shares:warning");
    assert_null(strstr(text_at(shoal_ask(scene.node, "status"), "alerts.0.text"), "visit-me"));
}

WORLD_TEST(invalid_shares_of_a_stranger_do_not_make_an_outage_a_loss)
{
    struct scene scene = scene_begin(world);
    for (int i = 0; i < 12; i++) {
        struct rig_share share = rig_find(scene.rig, SHARE_TOO_EASY);
        assert_string_not_equal(rig_send(scene.rig, &share), "accepted");
    }
    world_advance(world, 20 * MINUTE);
    assert_verdict(scene.node, "workers_stopped:warning");
    coin_daemon_stop(scene.daemon);
    for (int i = 0; i < 90; i++) {
        world_advance(world, 2 * SECOND);
        assert_string_equal(text_at(shoal_ask(scene.node, "status"), "verdict.severity"),
                            "warning");
    }
}

WORLD_TEST(limit_is_a_loss_and_is_notified_again_once_it_keeps_out_the_owner)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin_mining(world, HOOK "stratum-connections = 1");
    for (int i = 0; i < 3; i++) {
        assert_false(rig_connect(rig_at(scene.node, "rigs", nullptr))); // it has sent a share
        assert_verdict(scene.node, "miners_refused:warning");
        world_advance(world, 30 * SECOND);
    }
    assert_int_equal(inbox_count(hook, "miners_refused"), 1);
    for (int i = 0; i < 12; i++) {
        rig_submit(scene.rig, SHARE_PLAIN);
        assert_false(rig_connect(rig_at(scene.node, "attic", nullptr)));
        world_advance(world, 30 * SECOND);
    }
    assert_verdict(scene.node, "miners_refused:loss");
    shoal_run(scene.node, "status --check");
    shoal_stop(scene.node);
    shoal_start(scene.node);
    world_advance(world, 5 * MINUTE);
    assert_int_equal(inbox_count(hook, PROBLEM), 2);
    assert_int_equal(inbox_count(hook, SOLVED), 0);
}

static struct scene begin_with_long_coinbase(struct world *world)
{
    struct scene scene = begin_mining(world, "");
    scene_wake_pool(&scene);
    for (int i = 0; i < 24; i++)
        rig_submit(rig_start(scene.node, world_text(world, "member%d", i)), SHARE_GRAIN);
    rig_submit(scene.rig, SHARE_LINK);
    scene_share_payouts(&scene);
    return scene;
}

WORLD_TEST_V1(unfit_device_is_a_loss_only_if_it_is_the_owners, "V2 has no user agent")
{
    struct scene scene = begin_with_long_coinbase(world);
    struct rig_options device = {.name = "eve", .host = "rigs", .agent = "NerdMinerV2/V1.6.3"};
    rig_connect(rig_new(scene.node, &device));
    assert_verdict(scene.node, "device_limit:warning");

    // Bad shares alone do not blame the coinbase: that needs valid ones on a short job.
    struct rig *spoiler = rig_at(scene.node, "mallory", nullptr);
    assert_true(rig_connect(spoiler));
    for (int i = 0; i < 40; i++) {
        world_advance(world, 2 * SECOND);
        struct rig_share share = rig_find(spoiler, SHARE_TOO_EASY);
        assert_string_not_equal(rig_send(spoiler, &share), "accepted");
    }
    assert_verdict(scene.node, "device_limit:warning");

    device.name = device.host = "attic";
    rig_connect(rig_new(scene.node, &device));
    assert_verdict(scene.node, "device_limit:loss");
    refuse_many_strangers(scene.node);
    assert_verdict(scene.node, "device_limit:loss");
}

WORLD_TEST_V1(device_that_spoils_a_long_coinbase_has_one_alert, "one protocol is enough")
{
    static const struct device_model model = {.name = "odd", .agent = "odd", .coinbase_max = 600};
    struct scene scene = begin_with_long_coinbase(world);
    struct rig *rig =
        rig_new(scene.node, &(struct rig_options){.name = "odd", .host = "attic", .model = &model});
    assert_true(rig_connect(rig));
    world_until(world, rig_has_job(rig), SECOND);
    for (int i = 0; i < 100 && rig_is_connected(rig); i++) {
        struct rig_share share =
            rig_find(rig, rig_unusable(rig) != nullptr ? SHARE_TOO_EASY : SHARE_PLAIN);
        rig_send(rig, &share);
        world_advance(world, 2 * SECOND);
    }
    world_advance(world, 3 * MINUTE);
    assert_verdict(scene.node, "device_fails:loss");
    assert_null(strstr(client_get(client_with_role(scene.node, "viewer"), "/metrics").text,
                       "code=\"invalid_shares\""));
}

// The full node has failed, and the miner works for the pool "other".
static struct scene begin_at_fall_back(struct world *world, const struct foreign_pool *other)
{
    struct scene scene = begin_mining(world, HOOK "upstream-url = other:3333");
    coin_daemon_stop(scene.daemon);
    world_until(world, rig_works_on(scene.rig, foreign_pool_tip(other)), 2 * MINUTE);
    world_advance(world, 90 * SECOND);
    assert_verdict(scene.node, "daemon:warning failed");
    shoal_run(scene.node, "status --check");
    return scene;
}

WORLD_TEST_V1(name_that_a_fall_back_pool_refuses_is_a_loss_only_if_it_is_the_owners,
              "one protocol is enough")
{
    struct foreign_pool *other = foreign_pool_new(world, "other");
    inbox_new(world, "hook");
    struct scene scene = begin_at_fall_back(world, other);
    for (int is_owner = 0; is_owner < 2; is_owner++) {
        struct rig *rig = rig_at(scene.node, is_owner ? "attic" : "rigs", nullptr);
        foreign_pool_settings(other)->refused_user = rig_address(rig);
        rig_connect(rig);
        world_until(world, !rig_is_connected(rig), 2 * MINUTE);
        assert_verdict(scene.node,
                       is_owner ? "upstream_rejects:loss failed" : "daemon:warning failed");
    }
}

WORLD_TEST_V1(nothing_is_solved_when_the_fall_back_pool_fails_too, "one protocol is enough")
{
    struct foreign_pool *other = foreign_pool_new(world, "other");
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin_at_fall_back(world, other);
    size_t told = inbox_count(hook, PROBLEM);
    foreign_pool_stop(other);
    world_advance(world, 10 * MINUTE);
    assert_verdict(scene.node, "daemon:loss failed");
    assert_int_equal(inbox_count(hook, PROBLEM), told + 1);
    assert_int_equal(inbox_count(hook, SOLVED), 0);
    coin_daemon_start(scene.daemon);
    world_until(world, inbox_count(hook, SOLVED) > 0, 3 * MINUTE);
}

WORLD_TEST(full_node_that_a_lender_replaces_has_failed_until_it_is_ready)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin_mining(world, "");
    struct coin_daemon *own = coin_daemon_new(world, "own", "devchain");
    coin_daemon_connect(own, scene.daemon);
    struct shoal *home = loans_add_borrower(&scene, "home", scene.node);
    shoal_configure(home, HOOK "daemon = %s", coin_daemon_url(own));
    rig_submit(loans_start(&scene, home, "ben"), SHARE_PLAIN);
    assert_verdict(home, "working:ok");
    coin_daemon_stop(own);
    world_advance(world, 3 * MINUTE);
    assert_verdict(home, "daemon:warning failed");
    shoal_run(home, "status --check");

    coin_daemon_start(own);
    coin_daemon_break(own, FAULT_WARMUP, nullptr);
    world_advance(world, 3 * MINUTE);
    assert_verdict(home, "daemon:warning failed");
    assert_int_equal(inbox_count(hook, SOLVED), 0);
    coin_daemon_break(own, FAULT_OFF, nullptr);
    world_until(world, inbox_count(hook, SOLVED) > 0, 3 * MINUTE);
    shoal_run(home, "status --strict");
}
