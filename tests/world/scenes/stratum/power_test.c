// Power and temperature of miners: the node asks the devices of its own network, and no other.
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include "node/base/memory.h"
#include "node/base/text/units.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

// Answers like AxeOS.
struct device {
    struct http_server *server;
    size_t requests;
    double gigahashes;
    struct rig *rig;
};

static void on_request(void *context, const struct http_request *request, struct http_reply *reply)
{
    struct device *device = context;
    device->requests++;
    assert_string_equal(request->path, "/api/system/info");
    write_format(reply->text, "{\"power\":17.5,\"temp\":58.25,\"hashRate\":%g}",
                 device->gigahashes);
}

static void free_device(void *context)
{
    struct device *device = context;
    http_server_close(device->server);
    free(device);
}

// A miner of ana on this host, whose worker has the name of the host.
static struct device *start_device(struct shoal *node, struct host *host, const char *name)
{
    struct error error;
    struct world *world = shoal_world(node);
    struct device *device = memory_new(1, sizeof(*device));
    const struct http_server_options options = {.address = "0.0.0.0:80",
                                                .reply_size_max = 1000,
                                                .handler = on_request,
                                                .context = device,
                                                .log = world_env(world)->log};
    device->server = http_server_open(host_loop(host), &options, &error);
    world_at_end(world, free_device, device);
    const struct rig_options miner = {
        .name = world_text(world, "ana.%s", name), .agent = "bitaxe/1", .host = name};
    device->rig = rig_new(node, &miner);
    assert_true(rig_connect(device->rig));
    return device;
}

WORLD_TEST(device_with_a_private_address_is_asked_each_minute_and_its_cost_is_shown)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "devices = 1\npower-price = 0.3\ncoin-price = 60000");
    scene_start(&scene);
    struct device *garage = start_device(scene.node, world_home_host(world, "garage"), "garage");
    struct device *remote = start_device(scene.node, world_host(world, "remote"), "remote");
    world_advance(world, 20 * SECOND);
    struct json_value power = client_read(client_new(scene.node, "visitor"), "addresses/%s/power",
                                          rig_address(scene.rig));
    assert_int_equal(count_at(power, "workers"), 1);
    assert_string_equal(text_at(power, "workers.0.name"), "garage");
    assert_true(number_at(power, "workers.0.watts") == 17.5);
    assert_true(number_at(power, "workers.0.temperature_c") == 58.25);
    assert_true(number_at(power, "workers.0.cost_per_day") == 0.126);
    assert_int_equal(garage->requests, 1);
    world_advance(world, MINUTE);
    assert_int_equal(garage->requests, 2);
    assert_int_equal(remote->requests, 0);
}

WORLD_TEST(temperatures_and_prices_are_hidden_from_the_public_once_there_is_an_admin)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "devices = 1\ncoin-price = 60000\ncurrency = EUR");
    scene_start(&scene);
    start_device(scene.node, world_home_host(world, "garage"), "garage");
    world_advance(world, 20 * SECOND);
    struct client *visitor = client_new(scene.node, "visitor");
    struct json_value activity = client_read(visitor, "activity");
    assert_string_equal(text_at(activity, "workers.0.worker.name"), "garage");
    assert_true(number_at(activity, "workers.0.temperature_c") == 58.25);
    assert_true(json_is_null(value_at(activity, "workers.1.temperature_c")));
    assert_true(number_at(client_read(visitor, "status"), "prices.coin") == 60000);

    struct client *admin = client_with_role(scene.node, "admin");
    shoal_run(scene.node, "account add ada --role admin <a long password");
    world_advance(world, 2 * SECOND);
    assert_true(number_at(client_read(admin, "activity"), "workers.0.temperature_c") == 58.25);
    assert_string_equal(text_at(client_read(admin, "status"), "prices.currency"), "EUR");
    activity = client_read(visitor, "activity");
    assert_true(truth_at(activity, "hides_temperatures"));
    assert_true(json_is_null(value_at(activity, "workers.0.temperature_c")));
    assert_true(json_is_null(value_at(client_read(visitor, "status"), "prices")));
}

WORLD_TEST(device_of_a_guest_is_not_asked)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "devices = 1\nstratum-public = 1");
    scene_start(&scene);
    struct device *device = start_device(scene.node, world_home_host(world, "garage"), "garage");
    rig_disconnect(device->rig);
    const struct rig_options guest = {
        .name = "ben.garage", .agent = "bitaxe/1", .host = "garage", .port = SHOAL_PEER_PORT};
    assert_true(rig_connect(rig_new(scene.node, &guest)));
    world_advance(world, 2 * MINUTE);
    assert_int_equal(device->requests, 0);
}

WORLD_TEST(miner_on_the_machine_of_the_node_is_not_asked)
{
    struct host *host = world_home_host(world, "node");
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "devices = 1");
    scene_start(&scene);
    struct device *proxy = start_device(scene.node, host, "node");
    world_advance(world, 20 * SECOND);
    assert_int_equal(proxy->requests, 0);
}

WORLD_TEST(margin_values_each_coin_at_its_own_price)
{
    struct scene scene = scene_prepare_merged(world);
    shoal_configure(scene.node, "devices = 1\npower-price = 0.3\ncoin-price = 90");
    scene_start(&scene);
    struct rig *rig = start_device(scene.node, world_home_host(world, "garage"), "garage")->rig;
    world_until(world, rig_has_job(rig), SECOND);
    rig_submit(rig, SHARE_LINK);
    world_advance(world, 20 * SECOND);
    struct client *visitor = client_new(scene.node, "visitor");
    const char *address = rig_address(rig);
    assert_true(json_is_null(
        value_at(client_read(visitor, "addresses/%s/power", address), "workers.0.income_per_day")));

    shoal_configure(scene.node, "aux-coin-price = 0.2");
    shoal_reload(scene.node);
    world_advance(world, 10 * SECOND);
    double income =
        number_at(client_read(visitor, "addresses/%s/power", address), "income_per_day");
    struct json_value earnings =
        value_at(client_read(visitor, "addresses/%s", address), "earnings");
    double wanted =
        (number_at(earnings, "sats_per_day") * 90 + number_at(earnings, "aux_sats_per_day") * 0.2) /
        1e8;
    assert_true(wanted > 0 && fabs(income / wanted - 1) < 0.01);
}

WORLD_TEST(address_that_declines_the_second_coin_needs_no_price_for_it)
{
    struct scene scene = scene_prepare_merged(world);
    shoal_configure(scene.node, "devices = 1\npower-price = 0.3\ncoin-price = 90");
    scene_start(&scene);
    start_device(scene.node, world_home_host(world, "garage"), "garage");
    struct rig *rig =
        rig_new(scene.node, &(struct rig_options){.name = "ana.l7", .has_no_aux_address = true});
    assert_true(rig_connect(rig));
    world_until(world, rig_has_job(rig), SECOND);
    rig_submit(rig, SHARE_LINK);
    world_advance(world, 20 * SECOND);
    struct json_value power =
        client_read(client_new(scene.node, "visitor"), "addresses/%s/power", rig_address(rig));
    assert_true(number_at(power, "margin_per_day") == -0.126);
}

WORLD_TEST(program_learns_when_to_pause_a_machine_and_when_to_resume_it)
{
    struct inbox *program = inbox_new(world, "true");
    struct host *garage = world_home_host(world, "garage");
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "devices = 1\npower-price = 1e9\ncoin-price = 1e-6\n"
                                "notify-away = 1\nnotify-program = /usr/bin/true");
    assert_int_equal(mkdir(shoal_data(scene.node), 0700), 0);
    shoal_run(scene.node, "account add ada --role admin <a long password");
    scene_start(&scene);
    struct rig *rig = start_device(scene.node, garage, "garage")->rig;
    world_until(world, rig_has_job(rig), SECOND);
    for (int minute = 0; minute < 62; minute++) {
        rig_submit(rig, SHARE_PLAIN);
        world_advance(world, MINUTE);
    }
    struct json_value event = value_at(inbox_messages(program, "worker_unprofitable"), "0.body");
    assert_string_equal(text_at(event, "workers.0"), "garage");
    assert_string_equal(text_at(event, "address"), rig_address(rig));
    assert_string_equal(text_at(event, "device"), host_ip(garage));
    assert_true(json_is_null(value_at(event, "until")));
    char wait[UNITS_TEXT_SIZE];
    units_average(number_at(shoal_ask(scene.node, "status"), "income.own.payment.interval_s"),
                  wait);
    assert_contains(text_at(event, "text"), wait);

    rig_disconnect(rig);
    shoal_kill(scene.node);
    shoal_configure(scene.node, "power-price = 1e-6\ncoin-price = 1e9");
    shoal_start(scene.node);
    world_until(world, inbox_count(program, "worker_profitable") == 1, 5 * MINUTE);
    struct json_value end = value_at(inbox_messages(program, "worker_profitable"), "0.body");
    assert_string_equal(text_at(end, "device"), host_ip(garage));
    assert_int_equal(integer_at(end, "since"), integer_at(event, "since"));
    assert_true(integer_at(end, "until") > integer_at(end, "since"));

    struct client *admin = client_with_role(scene.node, "admin");
    assert_contains(client_get(admin, "notified").text, "garage is profitable again");
    assert_null(
        strstr(client_get(client_new(scene.node, "visitor"), "notified").text, "profitable"));
}

WORLD_TEST(device_that_gives_work_to_another_pool_is_not_judged)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node,
                    "devices = 1\npower-price = 1e9\ncoin-price = 1e-6\nnotify-away = 1");
    scene_start(&scene);
    struct device *device = start_device(scene.node, world_home_host(world, "garage"), "garage");
    device->gigahashes = 1200.5;
    world_until(world, rig_has_job(device->rig), SECOND);
    for (int minute = 0; minute < 63; minute++) {
        rig_submit(device->rig, SHARE_PLAIN);
        world_advance(world, MINUTE);
    }
    assert_int_equal(shoal_logged(scene.node, "worker_unprofitable"), 0);
    struct json_value power = client_read(client_new(scene.node, "visitor"), "addresses/%s/power",
                                          rig_address(device->rig));
    assert_true(json_is_null(value_at(power, "workers.0.margin_per_day")));
}
