// A device above temperature-limit is a problem that only the owner sees.
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/notifications/lasting.h"

#define ONLY_V1 "one protocol is enough"
#define CODE    "device_hot"
#define LIMIT   "devices = 1\ntemperature-limit = 75\n"

// Answers like AxeOS. The node reads an Avalon's target in any answer, so one port is enough.
struct device {
    struct http_server *server;
    struct rig *rig;
    double temperature_c;
    double target_c, fan_target_c; // of an Avalon, and of AxeOS; 0: none
    bool is_mute, is_off;
    const char *refusal; // the body of an answer with status 401; nullptr: it needs no password
    size_t requests;
};

struct shed {
    struct scene scene;
    struct inbox *hook;
    struct device *devices[5];
    size_t count;
};

static void on_request(void *context, const struct http_request *, struct http_reply *reply)
{
    struct device *device = context;
    device->requests++;
    if (device->refusal != nullptr) {
        reply->status = 401;
        write_text(reply->text, device->refusal);
        return;
    }
    reply->status = device->is_mute ? 500 : 200;
    write_format(reply->text, "{\"power\":17.5,\"temp\":%g", device->temperature_c);
    if (device->target_c > 0)
        write_format(reply->text, ",\"TarT\":%g", device->target_c);
    write_format(reply->text, ",\"temptarget\":%g}", device->fan_target_c);
}

static void free_device(void *context)
{
    struct device *device = context;
    http_server_close(device->server);
    free(device);
}

static struct shed begin(struct world *world, const char *settings)
{
    struct shed shed = {.hook = inbox_new(world, "hook"), .scene = scene_prepare(world)};
    shoal_configure(shed.scene.node, "notify = http://hook/\n%s", settings);
    scene_start(&shed.scene);
    return shed;
}

static struct device *add_at_port(struct shed *shed, const char *name, double temperature_c,
                                  uint16_t port)
{
    struct error error;
    struct world *world = shoal_world(shed->scene.node);
    struct device *device = shed->devices[shed->count++] = memory_new(1, sizeof(*device));
    const struct http_server_options options = {.address = "0.0.0.0:80",
                                                .reply_size_max = 1000,
                                                .handler = on_request,
                                                .context = device,
                                                .log = world_env(world)->log};
    device->server = http_server_open(host_loop(world_home_host(world, name)), &options, &error);
    device->temperature_c = temperature_c;
    world_at_end(world, free_device, device);
    const struct rig_options miner = {
        .name = world_text(world, "ana.%s", name), .agent = "bitaxe/1", .host = name, .port = port};
    device->rig = rig_new(shed->scene.node, &miner);
    assert_true(rig_connect(device->rig));
    return device;
}

static struct device *add(struct shed *shed, const char *name, double temperature_c)
{
    return add_at_port(shed, name, temperature_c, 0);
}

static void redial(void *context)
{
    struct shed *shed = context;
    for (size_t i = 0; i < shed->count; i++) {
        if (!shed->devices[i]->is_off && !rig_is_connected(shed->devices[i]->rig))
            rig_dial(shed->devices[i]->rig);
    }
}

static void pass(struct shed *shed, int minutes)
{
    for (int i = 0; i < 2 * minutes; i++) {
        redial(shed);
        world_advance(shoal_world(shed->scene.node), 30 * SECOND);
    }
}

static void switch_off(struct device *device)
{
    device->is_off = true;
    rig_disconnect(device->rig);
}

static void restart(struct shed *shed)
{
    shoal_stop(shed->scene.node);
    shoal_start(shed->scene.node);
}

static void reconfigure(struct shed *shed, const char *settings)
{
    shoal_configure(shed->scene.node, "%s", settings);
    shoal_reload(shed->scene.node);
    pass(shed, 3);
}

static struct json_value find_alert(struct shed *shed)
{
    struct json_value alert = json_first(value_at(shoal_ask(shed->scene.node, "status"), "alerts"));
    while (json_exists(alert) && !json_text_equals(value_at(alert, "code"), CODE))
        alert = json_next(alert);
    return alert;
}

static bool has_alert(struct shed *shed)
{
    struct json_value alert = find_alert(shed);
    if (json_exists(alert)) // the overview has the temperatures
        assert_string_equal(text_at(alert, "action.href"), "#/");
    return json_exists(alert);
}

// One letter for each message so far: p for a problem, s for an all-clear.
static const char *told(struct shed *shed)
{
    const char *letters = "";
    for (struct json_value each = json_first(inbox_messages(shed->hook, CODE)); json_exists(each);
         each = json_next(each))
        letters = world_text(shoal_world(shed->scene.node), "%s%c", letters,
                             text_at(each, "body.event")[0]);
    return letters;
}

static const char *message(struct shed *shed, size_t i)
{
    return text_at(inbox_messages(shed->hook, CODE),
                   world_text(shoal_world(shed->scene.node), "%zu.body.message", i));
}

WORLD_TEST_V1(heat_lasts_until_the_device_has_cooled, ONLY_V1)
{
    struct shed shed = begin(world, LIMIT);
    struct device *garage = add(&shed, "garage", 60);
    add(&shed, "cellar", 74);
    add(&shed, "attic", 0)->is_mute = true;
    pass(&shed, 3);
    assert_false(has_alert(&shed));
    garage->temperature_c = 81.5;
    const struct lasting lasting = {.node = shed.scene.node,
                                    .hook = shed.hook,
                                    .step = redial,
                                    .context = &shed,
                                    .step_ms = 30 * SECOND,
                                    .span_ms = 17 * MINUTE};
    lasting_keep("device_hot", &lasting);
    assert_string_equal(told(&shed), "p");
    assert_contains(message(&shed, 0), "garage");
    assert_contains(message(&shed, 0), "81.5");
    assert_contains(message(&shed, 0), "75");
    struct json_value workers = json_get(shoal_ask(shed.scene.node, "activity"), "workers");
    assert_int_equal(json_size(workers), 3);
    for (struct json_value row = json_first(workers); json_exists(row); row = json_next(row))
        assert_int_equal(truth_at(row, "is_hot"),
                         json_text_equals(value_at(row, "worker.name"), "garage"));
    garage->temperature_c = 60;
    lasting_end("device_hot", &lasting);
    assert_string_equal(told(&shed), "ps");
}

WORLD_TEST_V1(bitaxe_that_demands_a_password_is_named_until_it_answers, ONLY_V1)
{
    struct shed shed = begin(world, LIMIT);
    struct device *garage = add(&shed, "garage", 60);
    add(&shed, "antminer", 60)->refusal = "<html><title>401 - Unauthorized</title></html>";
    pass(&shed, 20);
    assert_int_equal(inbox_count(shed.hook, "device_locked"), 0);
    garage->refusal = "Unauthorized";
    const struct lasting lasting = {.node = shed.scene.node,
                                    .hook = shed.hook,
                                    .step = redial,
                                    .context = &shed,
                                    .step_ms = 30 * SECOND,
                                    .span_ms = 17 * MINUTE};
    lasting_keep("device_locked", &lasting);
    assert_contains(text_at(inbox_messages(shed.hook, "device_locked"), "0.body.message"),
                    "garage");
    garage->refusal = nullptr;
    lasting_end("device_locked", &lasting);
}

WORLD_TEST_V1(device_that_hovers_at_the_limit_causes_one_message, ONLY_V1)
{
    struct shed shed = begin(world, LIMIT);
    struct device *garage = add(&shed, "garage", 75);
    pass(&shed, 3);
    assert_string_equal(told(&shed), "");
    for (int i = 0; i < 6; i++) {
        garage->temperature_c = i % 2 == 0 ? 76 : 73;
        pass(&shed, 4);
        assert_true(has_alert(&shed));
    }
    restart(&shed);
    pass(&shed, 5);
    garage->temperature_c = 76;
    pass(&shed, 3);
    assert_string_equal(told(&shed), "p");
    garage->temperature_c = 72;
    pass(&shed, 3);
    assert_string_equal(told(&shed), "ps");
}

static struct device *add_avalon(struct shed *shed, double temperature_c, double target_c)
{
    struct device *device = add(shed, "nano", temperature_c);
    device->target_c = target_c;
    return device;
}

// The temperatures in the alert's text and advice, in their order.
static const char *degrees(struct shed *shed)
{
    struct json_value alert = find_alert(shed);
    struct world *world = shoal_world(shed->scene.node);
    const char *numbers = "";
    const char *at = world_text(world, "%s %s", text_at(alert, "text"), text_at(alert, "advice"));
    for (char *end; *(at += strcspn(at, "0123456789")) != '\0'; at = end)
        numbers = world_text(world, "%s %g", numbers, strtod(at, &end));
    return numbers;
}

WORLD_TEST_V1(device_with_a_target_has_its_own_limit_beside_a_bitaxe, ONLY_V1)
{
    struct shed shed = begin(world, LIMIT);
    struct device *nano = add_avalon(&shed, 100, 90), *axe = add(&shed, "axe", 74);
    axe->fan_target_c = 40;
    pass(&shed, 3);
    nano->target_c = 0;
    pass(&shed, 3);
    nano->target_c = 90;
    assert_string_equal(told(&shed), "");
    axe->fan_target_c = 70;
    axe->temperature_c = 76;
    pass(&shed, 3);
    assert_string_equal(degrees(&shed), " 76 75 72");
    nano->temperature_c = 101;
    pass(&shed, 3);
    assert_string_equal(degrees(&shed), " 101 100 76 75 97");
    assert_contains(message(&shed, 1), "100 °C");
    axe->temperature_c = 60;
    nano->temperature_c = 98;
    pass(&shed, 3);
    assert_string_equal(degrees(&shed), " 98 100 97");
    nano->temperature_c = 97;
    pass(&shed, 3);
    assert_string_equal(told(&shed), "pps");
}

WORLD_TEST_V1(limit_of_a_target_outlasts_a_restart_and_missing_readings, ONLY_V1)
{
    struct shed shed = begin(world, LIMIT);
    struct device *nano = add_avalon(&shed, 104, 90);
    pass(&shed, 3);
    nano->is_mute = true;
    restart(&shed);
    pass(&shed, 3);
    assert_string_equal(degrees(&shed), " 104 100 97");
    nano->is_mute = false;
    nano->temperature_c = 99;
    pass(&shed, 15);
    assert_string_equal(degrees(&shed), " 99 100 97");
    assert_string_equal(told(&shed), "p");
}

WORLD_TEST_V1(target_only_raises_a_limit_and_an_absurd_one_is_ignored, ONLY_V1)
{
    struct shed shed = begin(world, "devices = 1");
    struct device *nano = add_avalon(&shed, 95, 150);
    pass(&shed, 3);
    assert_false(has_alert(&shed));
    reconfigure(&shed, "temperature-limit = 75");
    assert_string_equal(degrees(&shed), " 95 75 72");
    nano->target_c = 90;
    restart(&shed); // as from a release that reads no target
    pass(&shed, 3);
    assert_string_equal(told(&shed), "ps");
    nano->temperature_c = 104;
    reconfigure(&shed, "temperature-limit = 105");
    reconfigure(&shed, "temperature-limit = 0");
    assert_string_equal(told(&shed), "ps");
}

WORLD_TEST_V1(each_further_hot_device_is_news_and_the_last_one_ends_the_problem, ONLY_V1)
{
    struct shed shed = begin(world, LIMIT);
    struct device *garage = add(&shed, "garage", 80);
    struct device *cellar = add(&shed, "cellar", 60), *attic = add(&shed, "attic", 60);
    pass(&shed, 3);
    cellar->temperature_c = 77;
    pass(&shed, 3);
    assert_string_equal(told(&shed), "pp");
    assert_contains(message(&shed, 1), "garage");
    assert_contains(text_at(inbox_messages(shed.hook, CODE), "1.body.title"), "cellar");
    cellar->temperature_c = 60;
    pass(&shed, 3);
    assert_string_equal(told(&shed), "pp");
    attic->temperature_c = 90;
    pass(&shed, 3);
    assert_string_equal(told(&shed), "ppp");

    restart(&shed); // the devices return one by one
    attic->is_off = true;
    pass(&shed, 5);
    attic->is_off = false;
    pass(&shed, 15);
    assert_string_equal(told(&shed), "ppp");
    garage->temperature_c = attic->temperature_c = 60;
    pass(&shed, 3);
    assert_string_equal(told(&shed), "ppps");
}

WORLD_TEST_V1(device_that_swings_beside_a_hot_one_is_news_once_an_hour, ONLY_V1)
{
    struct shed shed = begin(world, LIMIT);
    struct device *garage = add(&shed, "garage", 80), *cellar = add(&shed, "cellar", 60);
    pass(&shed, 3);
    for (int i = 0; i < 20; i++) {
        cellar->temperature_c = i % 2 == 0 ? 76 : 70;
        pass(&shed, 4);
    }
    assert_string_equal(told(&shed), "ppp");
    garage->temperature_c = 60;
    pass(&shed, 3);
    cellar->temperature_c = 76; // after an all-clear, it is news at once
    pass(&shed, 3);
    assert_string_equal(told(&shed), "pppsp");
}

WORLD_TEST_V1(device_that_connects_hot_is_news_unless_it_was_hot_before_a_restart, ONLY_V1)
{
    struct shed shed = begin(world, LIMIT);
    add(&shed, "garage", 80);
    pass(&shed, 3);
    add(&shed, "cellar", 80);
    struct device *attic = add(&shed, "attic", 60), *porch = add(&shed, "porch", 60);
    pass(&shed, 3);
    assert_string_equal(told(&shed), "pp");
    restart(&shed);
    pass(&shed, 3);
    assert_string_equal(told(&shed), "pp");
    attic->temperature_c = 80;
    pass(&shed, 3);
    assert_string_equal(told(&shed), "ppp");
    shoal_stop(shed.scene.node);
    porch->temperature_c = 80;
    shoal_start(shed.scene.node);
    pass(&shed, 3);
    assert_string_equal(told(&shed), "pppp");
}

WORLD_TEST_V1(message_names_three_devices_and_counts_the_others, ONLY_V1)
{
    static const char *const names[] = {"rig-a", "rig-b", "rig-c", "rig-d", "rig-e"};
    struct shed shed = begin(world, LIMIT);
    pass(&shed, 1);
    for (size_t i = 0; i < 5; i++)
        add(&shed, names[i], 60);
    for (size_t i = 0; i < 5; i++) {
        pass(&shed, 2);
        shed.devices[i]->temperature_c = 80;
    }
    pass(&shed, 3);
    const char *last = message(&shed, strlen(told(&shed)) - 1);
    for (size_t i = 0; i < 5; i++)
        assert_int_equal(strstr(last, names[i]) != nullptr, i >= 2);
    assert_contains(last, " 2 ");
}

WORLD_TEST_V1(overview_shows_the_hot_device_among_many_but_only_to_the_owner, ONLY_V1)
{
    struct shed shed = begin(world, LIMIT);
    shoal_run(shed.scene.node, "account add ada --role admin <a long password");
    struct client *visitor = client_new(shed.scene.node, "visitor"),
                  *admin = client_with_role(shed.scene.node, "admin");
    for (int i = 0; i < 10; i++) {
        rig_start(shed.scene.node, world_text(world, "ana.attic%d", i));
        rig_start(shed.scene.node, world_text(world, "friend%d.garage", i));
    }
    struct device *garage = add(&shed, "garage", 80);
    world_until(world, has_alert(&shed), 2 * MINUTE);
    struct rig *away = rig_start(shed.scene.node, "ana.away");
    rig_submit(away, SHARE_BLOCK);
    rig_disconnect(away);
    world_advance(world, 10 * SECOND);
    struct json_value first = value_at(client_read(admin, "activity"), "workers.0");
    assert_string_equal(text_at(first, "worker.name"), "garage");
    assert_int_equal(integer_at(first, "temperature_c"), garage->temperature_c);
    assert_string_equal(text_at(client_read(visitor, "activity"), "workers.0.worker.name"), "away");
}

WORLD_TEST_V1(missing_reading_is_no_all_clear, ONLY_V1)
{
    struct shed shed = begin(world, LIMIT);
    struct device *garage = add(&shed, "garage", 80);
    pass(&shed, 2);
    garage->temperature_c = -1;
    pass(&shed, 3);
    garage->is_mute = true;
    pass(&shed, 20);
    assert_true(has_alert(&shed));
    restart(&shed);
    pass(&shed, 20);
    assert_true(has_alert(&shed));
    assert_string_equal(told(&shed), "p");
    switch_off(garage);
    pass(&shed, 8);
    assert_string_equal(told(&shed), "ps");
}

WORLD_TEST_V1(mute_device_stays_hot_when_another_cools_after_a_restart, ONLY_V1)
{
    struct shed shed = begin(world, LIMIT);
    struct device *garage = add(&shed, "garage", 80), *cellar = add(&shed, "cellar", 80);
    pass(&shed, 3);
    garage->is_mute = true;
    restart(&shed);
    pass(&shed, 3);
    cellar->temperature_c = 60;
    pass(&shed, 20);
    assert_true(has_alert(&shed));
    assert_null(strchr(told(&shed), 's'));
}

WORLD_TEST_V1(device_that_cools_during_a_restart_gives_an_all_clear_beside_a_mute_one, ONLY_V1)
{
    struct shed shed = begin(world, LIMIT);
    struct device *garage = add(&shed, "garage", 80);
    add(&shed, "cellar", 0)->is_mute = true;
    pass(&shed, 3);
    shoal_stop(shed.scene.node);
    garage->temperature_c = 60;
    shoal_start(shed.scene.node);
    pass(&shed, 3);
    assert_string_equal(told(&shed), "ps");
    garage->is_mute = true;
    restart(&shed); // the store no longer has it
    pass(&shed, 3);
    assert_false(has_alert(&shed));
}

WORLD_TEST_V1(device_that_does_not_return_after_a_restart_ends_the_problem, ONLY_V1)
{
    struct shed shed = begin(world, LIMIT);
    struct device *garage = add(&shed, "garage", 80);
    pass(&shed, 3);
    garage->is_off = true;
    restart(&shed);
    pass(&shed, 12);
    assert_string_equal(told(&shed), "p");
    pass(&shed, 6);
    assert_string_equal(told(&shed), "ps");
}

WORLD_TEST_V1(device_that_the_node_turns_away_has_not_left, ONLY_V1)
{
    struct shed shed = begin(world, LIMIT);
    add(&shed, "garage", 80);
    for (int has_rebooted = 0; has_rebooted < 2; has_rebooted++) {
        pass(&shed, 3);
        coin_daemon_stop(shed.scene.daemon);
        if (has_rebooted)
            restart(&shed);
        pass(&shed, 25);
        coin_daemon_start(shed.scene.daemon);
        pass(&shed, 5);
        assert_string_equal(told(&shed), "p");
    }
}

WORLD_TEST_V1(news_that_a_restart_has_interrupted_is_told_afterwards, ONLY_V1)
{
    struct shed shed = begin(world, LIMIT);
    add(&shed, "garage", 80);
    world_until(world, inbox_count(shed.hook, CODE) == 1, 2 * MINUTE);
    add(&shed, "cellar", 90);
    world_advance(world, 20 * SECOND);
    assert_string_equal(told(&shed), "p");
    restart(&shed);
    pass(&shed, 5);
    assert_string_equal(told(&shed), "pp");
}

WORLD_TEST_V1(mute_devices_stay_hot_through_a_live_upgrade_and_late_reads, ONLY_V1)
{
    struct shed shed = begin(world, LIMIT);
    struct device *garage = add(&shed, "garage", 80), *cellar = add(&shed, "cellar", 80);
    pass(&shed, 3);
    garage->is_mute = cellar->is_mute = true;
    assert_true(shoal_upgrade(shed.scene.node));
    pass(&shed, 3);
    assert_true(has_alert(&shed));
    shoal_delay_reads(shed.scene.node, SHOAL_ALL_LATE);
    restart(&shed);
    pass(&shed, 3);
    assert_true(has_alert(&shed));
    assert_null(strchr(told(&shed), 's'));
}

WORLD_TEST_V1(newest_device_is_named_first_after_the_clock_was_set_back, ONLY_V1)
{
    struct shed shed = begin(world, LIMIT);
    host_set_clock(shoal_host(shed.scene.node), 10 * MINUTE);
    add(&shed, "garage", 80);
    struct device *cellar = add(&shed, "cellar", 60);
    pass(&shed, 3);
    host_set_clock(shoal_host(shed.scene.node), 0);
    pass(&shed, 1);
    cellar->temperature_c = 90;
    pass(&shed, 3);
    assert_contains(text_at(inbox_messages(shed.hook, CODE), "1.body.title"), "cellar");
}

WORLD_TEST_V1(hot_device_is_known_by_its_new_address_after_a_restart, ONLY_V1)
{
    struct shed shed = begin(world, LIMIT);
    struct device *garage = add(&shed, "garage", 80);
    pass(&shed, 3);
    switch_off(garage);
    world_home_host(world, "moved");
    struct rig *moved =
        rig_new(shed.scene.node, &(struct rig_options){.name = "ana.garage", .host = "moved"});
    struct rig *twin =
        rig_new(shed.scene.node, &(struct rig_options){.name = "ana.other", .host = "moved"});
    assert_true(rig_connect(moved));
    pass(&shed, 2);
    restart(&shed);
    scene_await_work(shed.scene.node);
    assert_true(rig_connect(moved) && rig_connect(twin));
    pass(&shed, 20);
    assert_string_equal(told(&shed), "p");
}

WORLD_TEST_V1(mute_device_stays_hot_in_another_pool, ONLY_V1)
{
    struct shed shed = {.hook = inbox_new(world, "hook"), .scene = scene_prepare(world)};
    scene_use_setup(&shed.scene);
    shoal_configure(shed.scene.node, "notify = http://hook/\n%s", LIMIT);
    scene_start(&shed.scene);
    struct device *garage = add(&shed, "garage", 80);
    pass(&shed, 3);
    garage->is_mute = true;
    struct shoal *other = scene_add_stranger(&shed.scene);
    shoal_start(other);
    scene_await_work(other);
    const char *invitation =
        text_at(shoal_ask(other, "{\"command\":\"invitation\",\"address\":\"%s\"}",
                          host_ip(shoal_host(other))),
                "invitation");
    const char *change = world_text(world, "{'pool':'%s','url':'%s'}", invitation,
                                    coin_daemon_url(shed.scene.daemon));
    assert_int_equal(
        client_post(client_with_role(shed.scene.node, "admin"), "settings/pool", change).status,
        200);
    pass(&shed, 10);
    assert_true(has_alert(&shed));
    garage->is_mute = false;
    garage->temperature_c = 60;
    pass(&shed, 15);
    assert_string_equal(told(&shed), "ps");
}

WORLD_TEST_V1(heat_is_forgotten_while_devices_are_not_read, ONLY_V1)
{
    struct shed shed = begin(world, LIMIT);
    struct device *garage = add(&shed, "garage", 80);
    pass(&shed, 3);
    garage->is_mute = true;
    reconfigure(&shed, "devices = 0\ntemperature-limit = 0");
    shoal_stop(shed.scene.node);
    shoal_configure(shed.scene.node, LIMIT);
    shoal_start(shed.scene.node);
    pass(&shed, 3);
    assert_string_equal(told(&shed), "ps");
}

WORLD_TEST_V1(worker_that_has_left_ends_the_problem_but_one_that_restarts_does_not, ONLY_V1)
{
    struct shed shed = begin(world, LIMIT);
    struct device *garage = add(&shed, "garage", 60);
    pass(&shed, 1);
    garage->temperature_c = 80;
    pass(&shed, 2);
    switch_off(garage);
    size_t requests = garage->requests;
    pass(&shed, 3);
    assert_int_equal(garage->requests, requests);
    garage->is_off = false;
    pass(&shed, 3);
    assert_string_equal(told(&shed), "p");
    switch_off(garage);
    pass(&shed, 8);
    assert_false(has_alert(&shed));
    assert_string_equal(told(&shed), "ps");
}

// The node does not ask a device that shares its worker name or its address with another miner.
WORLD_TEST_V1(second_miner_with_the_same_name_or_address_is_no_all_clear, ONLY_V1)
{
    const struct rig_options twins[] = {{.name = "ana.garage", .host = "cellar"},
                                        {.name = "ana.other", .host = "garage"}};
    struct shed shed = begin(world, LIMIT);
    struct device *garage = add(&shed, "garage", 80);
    world_home_host(world, "cellar");
    pass(&shed, 2);
    for (size_t i = 0; i < 2; i++) {
        struct rig *twin = rig_new(shed.scene.node, &twins[i]);
        assert_true(rig_connect(twin));
        pass(&shed, 8);
        assert_true(has_alert(&shed));
        rig_disconnect(twin);
    }
    assert_string_equal(told(&shed), "p");
    garage->temperature_c = 60;
    pass(&shed, 3);
    assert_string_equal(told(&shed), "ps");
}

WORLD_TEST_V1(limit_is_off_until_it_is_set_and_follows_a_reload, ONLY_V1)
{
    struct shed shed = begin(world, "devices = 1");
    add(&shed, "garage", 110);
    pass(&shed, 3);
    assert_string_equal(told(&shed), "");
    reconfigure(&shed, "temperature-limit = 100");
    assert_string_equal(told(&shed), "p");
    reconfigure(&shed, "temperature-limit = 111");
    assert_string_equal(told(&shed), "ps");
    reconfigure(&shed, "temperature-limit = 100");
    reconfigure(&shed, "temperature-limit = 0");
    assert_string_equal(told(&shed), "psps");
}

WORLD_TEST_V1(limit_can_be_set_in_the_browser_together_with_devices, ONLY_V1)
{
    struct shed shed = begin(world, "");
    struct client *admin = client_with_role(shed.scene.node, "admin");
    add(&shed, "garage", 80);
    assert_int_equal(client_post(admin, "settings/prices", "{'temperature_limit':'75'}").status,
                     400);
    assert_int_equal(
        client_post(admin, "settings/prices", "{'temperature_limit':'75,5 °C','devices':'1'}")
            .status,
        200);
    pass(&shed, 2);
    assert_contains(message(&shed, 0), "75.5");
    assert_int_equal(
        client_post(admin, "settings/prices", "{'temperature_limit':'','devices':'0'}").status,
        200);
    pass(&shed, 3);
    assert_string_equal(told(&shed), "ps");
}

WORLD_TEST_V1(absurd_readings_and_devices_of_guests_raise_no_alarm, ONLY_V1)
{
    struct shed shed = begin(world, LIMIT "stratum-public = 1");
    add(&shed, "garage", 255);
    add(&shed, "cellar", -1);
    add(&shed, "attic", 0);
    add_at_port(&shed, "porch", 90, SHOAL_PEER_PORT);
    pass(&shed, 3);
    assert_false(has_alert(&shed));
    assert_string_equal(told(&shed), "");
}

static void assert_hidden(struct client *visitor)
{
    static const char *const paths[] = {"status", "notified", "/healthz", "/metrics"};
    for (size_t i = 0; i < sizeof(paths) / sizeof(paths[0]); i++) {
        struct answer answer = client_get(visitor, paths[i]);
        assert_int_equal(answer.status, 200);
        assert_null(strstr(answer.text, CODE));
        assert_null(strstr(answer.text, "°C"));
    }
}

WORLD_TEST_V1(only_the_owner_sees_the_problem, ONLY_V1)
{
    struct shed shed = begin(world, LIMIT);
    struct shoal *node = shed.scene.node;
    struct inbox *of_address = inbox_new(world, "miner");
    struct client *visitor = client_new(node, "visitor"),
                  *viewer = client_with_role(node, "viewer");
    struct stream *events = client_stream(visitor, "events");
    struct device *garage = add(&shed, "garage", 60);
    reconfigure(&shed, world_text(world, "notify = http://hook/, %s http://miner/",
                                  rig_address(garage->rig)));
    const char *verdict = text_at(client_read(visitor, "status"), "verdict.code");
    garage->temperature_c = 80;
    world_until(world, inbox_count(shed.hook, CODE) == 1, 2 * MINUTE);
    assert_string_equal(text_at(client_read(viewer, "status"), "verdict.code"), CODE);
    assert_string_equal(text_at(client_read(viewer, "status"), "alerts.0.code"), CODE);
    assert_string_equal(text_at(client_read(viewer, "status"), "banner.code"), CODE);
    assert_string_equal(text_at(client_read(viewer, "notified"), "entries.0.code"), CODE);
    assert_string_equal(text_at(client_read(visitor, "status"), "verdict.code"), verdict);
    assert_hidden(visitor);
    const char *report = text_at(shoal_ask(node, "report"), "text");
    assert_contains(report, CODE);
    assert_contains(report, "80 °C");
    assert_null(strstr(report, "garage"));

    garage->temperature_c = 60;
    pass(&shed, 3);
    assert_string_equal(told(&shed), "ps");
    assert_hidden(visitor);
    assert_contains(stream_text(events), "\"banner\"");
    assert_null(strstr(stream_text(events), CODE));
    assert_null(strstr(
        client_get(visitor, world_text(world, "notified?address=%s", rig_address(garage->rig)))
            .text,
        CODE));
    assert_int_equal(inbox_count(of_address, CODE), 0);
}

WORLD_TEST_V1(daily_summary_tells_heat_to_the_owner_and_not_to_visitors, ONLY_V1)
{
    struct shed shed = begin(world, LIMIT);
    add(&shed, "garage", 90);
    pass(&shed, 8 * 60 + 1);
    const char *title = text_at(find_alert(&shed), "title");
    struct json_value sent = inbox_messages(shed.hook, "\"event\":\"summary\"");
    assert_contains(text_at(sent, "0.body.text"), title);
    const char *shown = client_get(client_new(shed.scene.node, "visitor"), "notified").text;
    assert_contains(shown, "\"summary\"");
    assert_null(strstr(shown, title));
}
