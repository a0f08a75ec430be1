// News about a guest reaches the receivers of its address, and never gets in the owner's way.
#include <string.h>
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"

WORLD_TEST(guest_is_in_no_payment_and_the_summary_names_the_work_done_here)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = scene_prepare(world);
    foreign_pool_settings(foreign_pool_new(world, "old"))->difficulty = 1e-9;
    shoal_configure(scene.node, "stratum-public = 1\nnotify = http://hook/\n"
                                "upstream-url = old:3333\nupstream-share = 90");
    scene_start(&scene);
    struct rig *guest =
        rig_new(scene.node, &(struct rig_options){.name = "ben.rig", .port = SHOAL_PEER_PORT});
    assert_true(rig_connect(guest));
    world_advance(world, MINUTE);
    struct rig_share share = rig_find_difficulty(scene.rig, 1.001 * rig_difficulty(scene.rig));
    assert_string_equal(rig_send(scene.rig, &share), "accepted");
    rig_submit(guest, SHARE_BLOCK);
    coin_daemon_mine(scene.daemon, 6);
    world_advance(world, 9 * HOUR);
    assert_int_equal(inbox_count(hook, " of 1 worker"), 1);
    assert_int_equal(inbox_count(hook, "worked here, no payment"), 1);
    assert_int_equal(inbox_count(hook, "payment"), 1); // that summary
}

#define PAYMENT "\"event\":\"payment\""

struct public_node {
    struct scene scene;
    struct inbox *hook, *topics, *of_ben;
};

static struct public_node begin(struct scene scene, const char *ntfy)
{
    struct world *world = scene.world;
    struct public_node site = {scene, inbox_new(world, "hook"), inbox_new(world, ntfy),
                               inbox_new(world, "of-ben")};
    const char *chain = scene.aux_daemon == nullptr ? "devchain" : "devchain-scrypt";
    shoal_configure(scene.node,
                    "stratum-public = 1\nnotify-away = 1\n"
                    "notify = http://hook/, owners ntfy://%s, %s http://of-ben/",
                    ntfy, owner_address(world, chain, "ben"));
    scene_start(&site.scene);
    world_advance(world, MINUTE);
    rig_submit(site.scene.rig, SHARE_PLAIN);
    return site;
}

static struct rig *start_guest(const struct public_node *site, const char *name)
{
    struct rig *guest =
        rig_new(site->scene.node,
                &(struct rig_options){.name = name, .aux_name = "ana", .port = SHOAL_PEER_PORT});
    assert_true(rig_connect(guest));
    world_until(site->scene.world, rig_has_job(guest), SECOND);
    rig_submit(guest, SHARE_PLAIN);
    return guest;
}

static void stop_guests(const struct public_node *site, int count)
{
    for (int i = 0; i < count; i++)
        rig_disconnect(start_guest(site, world_text(site->scene.world, "guest%d.visitor", i)));
    world_advance(site->scene.world, 2 * MINUTE);
}

WORLD_TEST(news_of_a_guest_reaches_its_topic_and_its_receiver_also_over_a_restart)
{
    struct public_node site = begin(scene_prepare(world), "ntfy");
    struct rig *guest = start_guest(&site, "ben.visitor");
    rig_disconnect(guest);
    world_until(world, inbox_count(site.of_ben, "worker_away") == 1, 2 * MINUTE);
    world_advance(world, 10 * SECOND);
    assert_true(shoal_upgrade(site.scene.node));
    guest = start_guest(&site, "ben.visitor");
    world_until(world, inbox_count(site.of_ben, "worker_back") == 1, MINUTE);
    assert_int_equal(inbox_count(site.hook, "visitor"), 0);
    rig_submit(guest, SHARE_BLOCK);
    coin_daemon_mine(site.scene.daemon, 6);
    world_until(world, inbox_count(site.of_ben, PAYMENT) == 1, MINUTE);
    world_until(world, inbox_count(site.of_ben, "summary") == 1, 9 * HOUR);
    world_advance(world, 10 * SECOND);
    struct json_value page =
        client_read(client_new(site.scene.node, "ben"), "addresses/%s", rig_address(guest));
    const char *topic = strrchr(text_at(page, "notifications_url"), '/') + 1;
    assert_int_equal(inbox_count(site.topics, topic), inbox_attempts(site.of_ben));
    assert_int_equal(inbox_count(site.hook, PAYMENT), 0);
}

WORLD_TEST(absent_guest_does_not_hasten_the_alarm_for_a_worker_of_the_owner)
{
    struct public_node site = begin(scene_prepare(world), "ntfy");
    rig_disconnect(start_guest(&site, "ben.visitor"));
    world_advance(world, 20 * SECOND);
    rig_disconnect(site.scene.rig);
    world_advance(world, 50 * SECOND);
    assert_int_equal(inbox_count(site.of_ben, "worker_away"), 1);
    assert_int_equal(inbox_count(site.hook, "worker_away"), 0);
    world_until(world, inbox_count(site.hook, "worker_away") == 1, 20 * SECOND);
}

WORLD_TEST(worker_of_the_owner_inherits_no_trouble_from_a_guest_of_its_name)
{
    struct public_node site = begin(scene_prepare(world), "ntfy");
    stop_guests(&site, 1);
    rig_submit(rig_start(site.scene.node, "guest0.visitor"), SHARE_PLAIN);
    world_advance(world, MINUTE);
    assert_int_equal(inbox_count(site.hook, "visitor"), 0);
}

WORLD_TEST(payment_of_a_guest_does_not_delay_that_of_the_owner)
{
    struct public_node site = begin(scene_prepare(world), "ntfy");
    rig_submit(start_guest(&site, "ben.visitor"), SHARE_BLOCK);
    coin_daemon_mine(site.scene.daemon, 6);
    world_until(world, inbox_count(site.of_ben, PAYMENT) == 1, MINUTE);
    rig_submit(site.scene.rig, SHARE_BLOCK);
    coin_daemon_mine(site.scene.daemon, 6);
    world_until(world, inbox_count(site.hook, PAYMENT) == 1, MINUTE);
}

WORLD_TEST(guests_with_the_auxiliary_address_of_the_owner_do_not_hide_its_payment)
{
    struct public_node site = begin(scene_prepare_merged(world), "ntfy");
    for (int i = 0; i < 6; i++) // some of these addresses are sorted before the owner's
        rig_submit(start_guest(&site, world_text(world, "guest%d", i)), SHARE_LINK);
    world_advance(world, MINUTE);
    rig_submit(site.scene.rig, SHARE_AUX_BLOCK);
    coin_daemon_mine(site.scene.aux_daemon, 8);
    world_until(world, inbox_count(site.hook, PAYMENT) == 1, MINUTE);
}

WORLD_TEST(message_of_the_owner_overtakes_those_of_guests_and_ends_their_pause)
{
    struct public_node site = begin(scene_prepare(world), "ntfy");
    inbox_set(site.topics, INBOX_FAILS);
    stop_guests(&site, 3);
    assert_true(shoal_upgrade(site.scene.node));
    for (int i = 0; i < 12; i++) {
        world_advance(world, MINUTE);
        rig_submit(site.scene.rig, SHARE_PLAIN);
    }
    inbox_set(site.topics, INBOX_ACCEPTS);
    rig_disconnect(site.scene.rig);
    world_until(world, inbox_count(site.topics, "has stopped") == 4, 2 * MINUTE);
    assert_string_equal(text_at(inbox_messages(site.topics, "has stopped"), "0.body.title"),
                        "rig has stopped mining");
}

// The name is that of a host of this world.
WORLD_TEST(guests_get_half_of_what_the_public_ntfy_server_accepts)
{
    struct public_node site = begin(scene_prepare(world), "ntfy.sh");
    stop_guests(&site, 35);
    assert_int_equal(inbox_count(site.topics, "visitor"), 30);
    rig_disconnect(site.scene.rig);
    world_until(world, inbox_count(site.topics, "rig has stopped") == 1, 2 * MINUTE);
}
