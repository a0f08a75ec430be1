// The examples of docs/farms/pausing.md, driven by a node whose price of power changes.
#include <string.h>
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/machine_room.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

#define CHEAP "0.000001"
#define DEAR  "1000000"

struct paused_site {
    struct scene scene;
    struct machine_room *room;
    struct inbox *assistant;
};

static struct paused_site begin(struct world *world)
{
    struct paused_site site = {.scene = scene_prepare(world),
                               .assistant = inbox_new(world, "assistant")};
    site.room = machine_room_new(site.scene.node);
    shoal_configure(site.scene.node, "coin-price = 1\npower-price = " CHEAP "\n"
                                     "notify = http://assistant/api/webhook/shoal-k3v9x2");
    scene_start(&site.scene);
    return site;
}

// Returns the number of paused machines after these minutes.
static size_t mine_at(const struct paused_site *site, const char *price, int minutes)
{
    coin_daemon_mine(site->scene.daemon, 1);
    shoal_configure(site->scene.node, "power-price = %s", price);
    shoal_reload(site->scene.node);
    world_advance(site->scene.world, 5 * SECOND);
    machine_room_mine(site->room, minutes);
    return machine_room_paused(site->room);
}

static const char *status_of(const struct paused_site *site)
{
    return client_get(client_with_role(site->scene.node, "admin"), "status").text;
}

WORLD_TEST(script_pauses_and_resumes_each_firmware_when_the_price_of_power_changes)
{
    struct paused_site site = begin(world);
    machine_room_add(site.room, "axeos", "garage");
    machine_room_add(site.room, "nerdqaxe", "矿机");
    machine_room_add(site.room, "avalon", "$(exit)`exit`{{7}}");
    machine_room_add(site.room, "braiins", "../192.0.2.1");
    assert_int_equal(mine_at(&site, CHEAP, 67), 0);
    assert_int_equal(mine_at(&site, DEAR, 6), 4);
    // Low power without shares is no new measurement, however long it lasts.
    assert_int_equal(mine_at(&site, DEAR, 70), 4);
    assert_int_equal(mine_at(&site, CHEAP, 3), 0);

    // What the automation for Home Assistant reads
    static const char *const events[] = {"worker_unprofitable", "worker_profitable"};
    for (size_t i = 0; i < 2; i++) {
        struct json_value body = value_at(inbox_messages(site.assistant, events[i]), "0.body");
        size_t found = 0;
        assert_string_equal(text_at(body, "event"), events[i]);
        for (size_t k = 0; k < count_at(body, "workers"); k++)
            found += strcmp(text_at(body, world_text(world, "workers.%zu", k)), "garage") == 0;
        assert_int_equal(found, 1);
    }

    assert_int_equal(mine_at(&site, DEAR, 78), 4);
    shoal_kill(site.scene.node);
    shoal_start(site.scene.node);
    assert_int_equal(mine_at(&site, CHEAP, 25), 0);
    assert_int_equal(inbox_count(site.assistant, "exit status"), 0);
}

WORLD_TEST(unreachable_machines_are_reported_and_resumed_later_while_others_go_on)
{
    struct paused_site site = begin(world);
    struct room_machine *first = machine_room_add(site.room, "axeos", "a");
    struct room_machine *second = machine_room_add(site.room, "avalon-1466", "b");
    machine_room_add(site.room, "braiins", "c");
    assert_int_equal(mine_at(&site, DEAR, 68), 3);
    first->is_unreachable = second->is_unreachable = true;
    assert_int_equal(mine_at(&site, CHEAP, 9), 2);
    machine_room_mine(site.room, 10);
    assert_int_equal(inbox_count(site.assistant, "cannot resume"), 1);
    assert_contains(status_of(&site), world_text(world, "cannot resume %s: timed out", first->ip));
    assert_contains(status_of(&site), world_text(world, "cannot resume %s: timed out", second->ip));

    first->is_unreachable = false;
    assert_contains(shoal_try(site.scene.node, "notify-test").out, second->ip);
    assert_false(first->is_paused);
    second->is_unreachable = false;
    world_until(world, !second->is_paused, DAY);
    world_advance(world, MINUTE);
    assert_null(strstr(status_of(&site), "cannot resume"));
}

WORLD_TEST(firmware_without_the_command_is_reported)
{
    struct paused_site site = begin(world);
    machine_room_add(site.room, "axeos-2.13", "a");
    machine_room_add(site.room, "avalon-nano", "b");
    machine_room_add(site.room, "nerdqaxe-otp", "c");
    assert_int_equal(mine_at(&site, DEAR, 75), 0);
    assert_contains(status_of(&site), "HTTP status 405");
    assert_contains(status_of(&site), "Unknown option");
}
