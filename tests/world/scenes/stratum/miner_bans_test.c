// The bans that a node sets by itself, and what the owner of a faulty device learns of them.
#include <string.h>
#include "stratum/shares/advice.h"
#include "tests/world/actors/scene.h"
#include "tests/world/command.h"
#include "tests/world/scenes/notifications/lasting.h"

#define COPIES 200
#define BANNED "\"code\":\"miner_banned\""

struct home {
    struct scene scene;
    struct inbox *hook;
    struct rig *device;
};

// Only the host "attic" is nearby.
static struct home begin(struct world *world, const char *host)
{
    struct home home = {.scene = scene_prepare(world), .hook = inbox_new(world, "hook")};
    shoal_configure(home.scene.node, "notify = http://hook/");
    scene_start(&home.scene);
    world_home_host(world, "attic");
    home.device = rig_new(home.scene.node, &(struct rig_options){.name = "ben.echo", .host = host});
    world_advance(world, MINUTE);
    assert_true(rig_connect(home.device));
    world_until(world, rig_has_job(home.device), SECOND);
    rig_submit(home.device, SHARE_PLAIN);
    return home;
}

// Returns whether the node has accepted the first copy.
static bool send_copies(struct rig *rig, enum rig_share_kind kind)
{
    struct rig_share share = rig_find(rig, kind);
    bool is_accepted = strcmp(rig_send(rig, &share), "accepted") == 0;
    for (int i = 1; i < COPIES && rig_is_connected(rig); i++)
        assert_string_not_equal(rig_send(rig, &share), "accepted");
    return is_accepted;
}

// Repeats a share while its job is known: a standard channel gets a new one for each duplicate.
static void provoke_ban(struct rig *rig, enum rig_share_kind kind)
{
    struct rig_share share = rig_find(rig, kind);
    for (int i = 0; i < COPIES && rig_is_connected(rig); i++) {
        if (strcmp(rig_send(rig, &share), "21 invalid-job-id") == 0)
            share = rig_find(rig, kind);
    }
    assert_false(rig_is_connected(rig));
}

// Unlike those of provoke_ban, these shares are no duplicates.
static void miss_until_banned(struct rig *rig)
{
    for (int i = 0; i < COPIES && rig_is_connected(rig); i++) {
        struct rig_share share = rig_find(rig, SHARE_TOO_EASY);
        rig_send(rig, &share);
    }
    assert_false(rig_is_connected(rig));
}

static struct json_value status_of(const struct home *home)
{
    world_advance(home->scene.world, 2 * SECOND);
    return shoal_ask(home->scene.node, "status");
}

WORLD_TEST(home_device_that_repeats_each_share_mines_on_and_its_owner_is_told)
{
    struct home home = begin(world, "attic");
    int64_t end_ms = world_elapsed(world) + 10 * MINUTE;
    while (inbox_count(home.hook, "worker_rejects") == 0) {
        assert_true(send_copies(home.device, SHARE_PLAIN));
        assert_true(rig_is_connected(home.device));
        rig_submit(home.scene.rig, SHARE_PLAIN);
        world_advance(world, 10 * SECOND);
        assert_true(world_elapsed(world) < end_ms);
    }
    struct json_value told = inbox_messages(home.hook, "worker_rejects");
    assert_string_equal(text_at(told, "0.body.workers.0"), "echo");
    if (rig_protocol_of_run() != RIG_V2_STANDARD) // see provoke_ban
        assert_contains(text_at(told, "0.body.text"), advice_for_reason(STRATUM_DUPLICATE));
    assert_int_equal(inbox_count(home.hook, BANNED), 0);
    assert_float_equal(number_at(status_of(&home), "efficiency.useful_part"), 1, 1e-6);
}

WORLD_TEST(same_device_at_a_public_address_is_banned_and_the_alert_omits_its_name)
{
    struct home home = begin(world, "far");
    provoke_ban(home.device, SHARE_PLAIN);
    assert_false(rig_connect(home.device));
    struct json_value status = status_of(&home);
    assert_string_equal(text_at(status, "verdict.code"), "miner_banned");
    assert_string_equal(text_at(status, "verdict.severity"), "warning");
    assert_null(strstr(text_at(status, "alerts.0.text"), "echo"));
    assert_true(shoal_upgrade(home.scene.node));
    assert_string_equal(text_at(status_of(&home), "verdict.code"), "miner_banned");
    assert_null(strstr(text_at(status_of(&home), "alerts.0.text"), "echo"));
    world_advance(world, 10 * MINUTE);
    assert_true(rig_connect(home.device));
}

// ckproxy drops the version bits of its devices, so that their shares miss the target.
WORLD_TEST_V1(invalid_shares_of_a_proxy_without_version_rolling_are_explained, "ckproxy has no V2")
{
    struct home home = begin(world, "attic");
    struct rig *proxy = rig_new(home.scene.node, &(struct rig_options){.name = "ben.hall",
                                                                       .host = "attic",
                                                                       .agent = "ckpool/1.1.1",
                                                                       .has_fixed_version = true});
    for (int i = 0; i < 14; i++) {
        assert_true(rig_is_connected(proxy) || rig_connect(proxy));
        world_advance(world, 10 * SECOND);
        struct rig_share share = rig_find(proxy, SHARE_TOO_EASY);
        rig_send(proxy, &share);
    }
    assert_string_equal(text_at(status_of(&home), "alerts.0.code"), "invalid_shares");
    assert_contains(text_at(status_of(&home), "alerts.0.advice"), ADVICE_ROLLING);

    assert_true(rig_is_connected(proxy) || rig_connect(proxy));
    world_until(world, rig_has_job(proxy), SECOND);
    miss_until_banned(proxy);
    assert_true(shoal_upgrade(home.scene.node));
    assert_string_equal(text_at(status_of(&home), "alerts.0.code"), "miner_banned");
    assert_contains(text_at(status_of(&home), "alerts.0.advice"), ADVICE_ROLLING);
}

// Its bits are those of BIP 323, which the default mask lacks. The first and the last share have
// another fault.
WORLD_TEST_V1(advice_follows_the_most_frequent_reason, "V2 has a wider mask")
{
    struct home home = begin(world, "attic");
    const char *advice = advice_for_reason(STRATUM_VERSION_INVALID);
    struct rig *rented = rig_new(home.scene.node, &(struct rig_options){.name = "ben.rented",
                                                                        .host = "attic",
                                                                        .agent = "unheard/1",
                                                                        .version_mask = 0x1fe0,
                                                                        .loses_configure = true});
    for (int i = 0; i < 15; i++) {
        assert_true(rig_is_connected(rented) || rig_connect(rented));
        world_advance(world, 10 * SECOND);
        struct rig_share share = rig_find(rented, SHARE_PLAIN);
        if (i % 7 == 0)
            share.task.time = 1;
        rig_send(rented, &share);
    }
    assert_string_equal(text_at(status_of(&home), "alerts.0.code"), "invalid_shares");
    assert_string_equal(text_at(status_of(&home), "alerts.0.advice"), advice);

    miss_until_banned(home.device);
    assert_true(shoal_upgrade(home.scene.node));
    assert_string_equal(text_at(status_of(&home), "alerts.0.code"), "miner_banned");
    assert_contains(text_at(status_of(&home), "alerts.0.advice"),
                    advice_for_reason(STRATUM_LOW_DIFFICULTY));
}

WORLD_TEST(ban_of_a_home_device_is_told_with_its_reason_and_the_worker)
{
    struct home home = begin(world, "attic");
    provoke_ban(home.device, SHARE_TOO_EASY);
    assert_false(rig_connect(home.device));
    struct json_value status = status_of(&home);
    assert_string_equal(text_at(status, "verdict.code"), "miner_banned");
    assert_string_equal(text_at(status, "verdict.severity"), "loss");
    assert_null(strstr(text_at(status, "alerts.0.advice"), ADVICE_ROLLING));
    const char *texts[] = {shoal_run(home.scene.node, "status"), nullptr};
    world_until(world, inbox_count(home.hook, BANNED) == 1, 2 * MINUTE);
    texts[1] = text_at(inbox_messages(home.hook, BANNED), "0.body.text");
    for (size_t i = 0; i < 2; i++) {
        assert_contains(texts[i], "invalid shares");
        assert_contains(texts[i], "\"echo\"");
    }
    for (int i = 0; i < 12; i++) {
        rig_submit(home.scene.rig, SHARE_PLAIN);
        world_advance(world, MINUTE);
    }
    assert_contains(text_at(inbox_messages(home.hook, "worker_away"), "0.body.text"), "banned");
    assert_int_equal(inbox_count(home.hook, "power"), 0);
    assert_string_equal(text_at(status_of(&home), "verdict.code"), "workers_stopped");
    assert_contains(text_at(status_of(&home), "verdict.text"), "invalid shares");
}

WORLD_TEST(live_upgrade_keeps_the_alert_of_a_ban_with_its_reason_and_the_worker)
{
    struct home home = begin(world, "attic");
    provoke_ban(home.device, SHARE_TOO_EASY);
    const char *text = world_text(world, "%s", text_at(status_of(&home), "alerts.0.text"));
    world_until(world, inbox_count(home.hook, BANNED) == 1, 2 * MINUTE);
    assert_true(shoal_upgrade(home.scene.node));
    assert_false(rig_connect(home.device));
    assert_string_equal(text_at(status_of(&home), "verdict.code"), "miner_banned");
    assert_string_equal(text_at(status_of(&home), "alerts.0.text"), text);
    world_advance(world, 10 * MINUTE);

    // The next ban of this device does not count as that of a second one.
    assert_true(rig_connect(home.device));
    world_until(world, rig_has_job(home.device), SECOND);
    provoke_ban(home.device, SHARE_TOO_EASY);
    assert_string_equal(text_at(status_of(&home), "alerts.0.text"), text);
    assert_int_equal(inbox_count(home.hook, BANNED), 1);
}

WORLD_TEST_V1(late_message_on_an_absent_worker_still_names_its_ban, "one protocol is enough")
{
    struct home home = begin(world, "attic");
    shoal_configure(home.scene.node, "notify-away = 30");
    shoal_reload(home.scene.node);
    provoke_ban(home.device, SHARE_TOO_EASY);
    for (int i = 0; i < 40; i++) {
        rig_submit(home.scene.rig, SHARE_PLAIN);
        world_advance(world, MINUTE);
    }
    assert_contains(text_at(inbox_messages(home.hook, "worker_away"), "0.body.text"), "banned");
}

WORLD_TEST_V1(message_that_a_live_upgrade_delays_still_names_the_ban, "one protocol is enough")
{
    struct home home = begin(world, "attic");
    provoke_ban(home.device, SHARE_TOO_EASY);
    world_advance(world, 2 * MINUTE);
    assert_true(shoal_upgrade(home.scene.node));
    for (int i = 0; i < 40; i++) {
        rig_submit(home.scene.rig, SHARE_PLAIN);
        world_advance(world, MINUTE);
    }
    assert_contains(text_at(inbox_messages(home.hook, "worker_away"), "0.body.text"), "banned");
}

WORLD_TEST_V1(ban_of_a_stranger_does_not_hide_that_of_a_home_device, "one protocol is enough")
{
    struct home home = begin(world, "far");
    provoke_ban(home.device, SHARE_TOO_EASY);
    world_until(world, inbox_count(home.hook, BANNED) == 1, 15 * MINUTE);
    struct rig *own =
        rig_new(home.scene.node, &(struct rig_options){.name = "ben.second", .host = "attic"});
    assert_true(rig_connect(own));
    world_until(world, rig_has_job(own), SECOND);
    provoke_ban(own, SHARE_TOO_EASY);
    world_until(world, inbox_count(home.hook, BANNED) == 2, 10 * MINUTE);
    assert_contains(text_at(inbox_messages(home.hook, BANNED), "1.body.text"), "second");
}

WORLD_TEST(alert_ends_when_the_operator_lifts_the_ban)
{
    struct home home = begin(world, "attic");
    provoke_ban(home.device, SHARE_TOO_EASY);
    const char *address = text_at(shoal_ask(home.scene.node, "miners"), "bans.0.address");
    shoal_run(home.scene.node, "unban --miners %s", address);
    assert_int_equal(count_at(status_of(&home), "alerts"), 0);
}

WORLD_TEST_V1(alert_names_the_worker_whose_ban_still_stands, "one protocol is enough")
{
    struct home home = begin(world, "attic");
    const char *cellar = host_ip(world_home_host(world, "cellar"));
    struct rig *second =
        rig_new(home.scene.node, &(struct rig_options){.name = "ben.second", .host = "cellar"});
    provoke_ban(home.device, SHARE_TOO_EASY);
    assert_true(rig_connect(second));
    world_advance(world, SECOND);
    provoke_ban(second, SHARE_TOO_EASY);
    shoal_run(home.scene.node, "unban --miners %s", cellar);
    assert_contains(text_at(status_of(&home), "alerts.0.text"), "\"echo\"");
}

WORLD_TEST(past_ban_of_a_worker_that_mines_again_does_not_explain_another_that_stops)
{
    struct home home = begin(world, "attic");
    rig_submit(home.scene.rig, SHARE_PLAIN);
    provoke_ban(home.device, SHARE_TOO_EASY);
    rig_disconnect(home.scene.rig);
    world_advance(world, 11 * MINUTE);
    assert_true(rig_connect(home.device));
    world_until(world, rig_has_job(home.device), SECOND);
    rig_submit(home.device, SHARE_PLAIN);
    world_advance(world, 20 * SECOND);
    struct json_value status = status_of(&home);
    assert_string_equal(text_at(status, "verdict.code"), "workers_stopped");
    assert_null(strstr(text_at(status, "verdict.text"), "echo"));
}

static void offend(void *rig)
{
    if (!rig_is_connected(rig))
        rig_connect(rig);
    if (rig_is_connected(rig) && rig_has_job(rig)) {
        rig_submit(rig, SHARE_PLAIN);
        send_copies(rig, SHARE_TOO_EASY);
    }
}

WORLD_TEST_V1(device_that_is_banned_again_and_again_is_one_problem, "one protocol is enough")
{
    struct home home = begin(world, "attic");
    struct lasting lasting = {.node = home.scene.node,
                              .hook = home.hook,
                              .step = offend,
                              .context = home.device,
                              .step_ms = 3 * MINUTE,
                              .span_ms = 30 * MINUTE};
    lasting_keep("miner_banned", &lasting);
    lasting.step = nullptr;
    lasting.span_ms = 5 * MINUTE;
    lasting_end("miner_banned", &lasting);
}
