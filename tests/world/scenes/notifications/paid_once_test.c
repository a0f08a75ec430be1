// Each payment is announced once, to the operator and to the receiver of a guest, whatever happens
// to the node's store.
#include <stdlib.h>
#include "tests/world/actors/inbox.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/loans/loans.h"

#define PAYMENT "\"event\":\"payment\""
#define SUMMARY "\"event\":\"restored_payments\""
#define PAUSE   (11 * MINUTE) // between two messages about payments

struct site {
    struct scene scene;
    struct inbox *hook, *of_guest;
    struct rig *guest;
};

static struct site begin(struct scene scene)
{
    struct world *world = scene.world;
    struct site site = {scene, inbox_new(world, "hook"), inbox_new(world, "of-guest"), nullptr};
    scene_use_setup(&scene);
    shoal_configure(scene.node, "stratum-public = 1\nnotify = http://hook/, %s http://of-guest/",
                    owner_address(world, scene.pool.chain->name, "ben"));
    scene_start(&site.scene);
    site.guest = rig_new(scene.node, &(struct rig_options){.name = "ben", .port = SHOAL_PEER_PORT});
    world_advance(world, MINUTE);
    return site;
}

// The miner finds a block of the last coin, which pays it alone, and leaves. Returns the amount.
static int64_t pay(const struct site *site, struct rig *rig)
{
    const struct scene *scene = &site->scene;
    assert_true(rig_is_connected(rig) || rig_connect(rig));
    world_until(scene->world, rig_has_job(rig), MINUTE);
    rig_submit(rig, scene->aux_daemon != nullptr ? SHARE_AUX_BLOCK : SHARE_BLOCK);
    rig_disconnect(rig);
    return coin_daemon_tip(scene->aux_daemon != nullptr ? scene->aux_daemon : scene->daemon)
        .value_sats;
}

static void confirm(const struct site *site)
{
    const struct scene *scene = &site->scene;
    coin_daemon_mine(scene->aux_daemon != nullptr ? scene->aux_daemon : scene->daemon, 7);
    world_advance(scene->world, PAUSE);
}

static int64_t announced(const struct inbox *inbox, const char *kind)
{
    int64_t sats = 0;
    for (struct json_value message = json_first(inbox_messages(inbox, kind)); json_exists(message);
         message = json_next(message))
        sats += strtoll(text_at(message, "body.amount_sats"), nullptr, 10);
    return sats;
}

// The node joins another pool of the same coins, and may borrow from its first node.
static void change_pool(const struct site *site)
{
    struct pool_error error;
    struct scene other = site->scene;
    assert_true(pool_set(&other.pool, "name", "other", &error) && pool_finish(&other.pool, &error));
    struct shoal *first = scene_add_node(&other, "other");
    shoal_configure(first, "lend-templates = 1");
    shoal_start(first);
    scene_await_work(first);
    shoal_configure(site->scene.node, "borrow-templates = 1\nlender = %s", loans_key(first));
    struct json_value invitation = shoal_ask(
        first, "{\"command\":\"invitation\",\"address\":\"%s\"}", host_ip(shoal_host(first)));
    const char *body = world_text(other.world, "{'pool':'%s'}", text_at(invitation, "invitation"));
    assert_contains(
        client_post(client_with_role(site->scene.node, "admin"), "settings/pool", body).text,
        "\"is_saved\":true");
}

WORLD_TEST(change_of_pool_while_dogecoin_is_borrowed_repeats_nothing)
{
    struct site site = begin(scene_prepare_merged(world));
    struct coin_daemon *own = coin_daemon_new(world, "own", "devchain-aux");
    int64_t sats = pay(&site, site.scene.rig);
    confirm(&site);
    assert_int_equal(announced(site.hook, PAYMENT), sats);
    coin_daemon_connect(own, site.scene.aux_daemon);
    shoal_configure(site.scene.node, "aux-daemon = %s", coin_daemon_url(own));
    change_pool(&site);
    coin_daemon_stop(own);
    world_advance(world, 4 * MINUTE);
    sats += pay(&site, site.scene.rig);
    coin_daemon_start(own);
    confirm(&site);
    assert_int_equal(announced(site.hook, PAYMENT), sats);
}

// The new pool knows neither the miners nor their pairs of addresses.
WORLD_TEST(last_dogecoin_payments_of_an_earlier_pool_reach_their_receivers)
{
    struct site site = begin(scene_prepare_merged(world));
    int64_t sats = pay(&site, site.scene.rig), guest_sats = pay(&site, site.guest);
    world_advance(world, MINUTE);
    change_pool(&site);
    confirm(&site);
    assert_int_equal(announced(site.hook, PAYMENT), sats);
    assert_int_equal(announced(site.of_guest, PAYMENT), guest_sats);
}

WORLD_TEST(waiting_message_follows_the_node_into_another_pool)
{
    struct site site = begin(scene_prepare(world));
    inbox_set(site.hook, INBOX_FAILS);
    int64_t sats = pay(&site, site.scene.rig);
    confirm(&site);
    change_pool(&site);
    world_advance(world, 2 * SECOND);
    inbox_set(site.hook, INBOX_ACCEPTS);
    world_advance(world, PAUSE);
    assert_int_equal(announced(site.hook, PAYMENT), sats);
}

// On a new machine, the node cannot know what it has reported since the backup.
static void restore(const struct site *site)
{
    struct shoal *node = site->scene.node;
    shoal_stop(node);
    shoal_lose_data(node);
    shoal_run(node, "restore %s.backup", shoal_data(node));
    shoal_start(node);
    shoal_run(node, "first-node on");
}

WORLD_TEST(restore_over_the_same_node_repeats_no_payment_and_drops_no_waiting_one)
{
    struct site site = begin(scene_prepare(world));
    struct shoal *node = site.scene.node;
    int64_t sats = pay(&site, site.scene.rig);
    shoal_run(node, "backup %s.backup", shoal_data(node));
    confirm(&site);
    inbox_set(site.hook, INBOX_FAILS);
    sats += pay(&site, site.scene.rig);
    confirm(&site);
    shoal_stop(node);
    inbox_set(site.hook, INBOX_ACCEPTS);
    for (int i = 0; i < 2; i++)
        shoal_run(node, "restore %s.backup --replace", shoal_data(node));
    shoal_start(node);
    world_advance(world, HOUR);
    assert_int_equal(announced(site.hook, PAYMENT), sats);
    assert_int_equal(inbox_count(site.hook, SUMMARY), 0);
}

WORLD_TEST(one_summary_replaces_the_repeats_after_a_restore)
{
    struct site site = begin(scene_prepare(world));
    struct shoal *node = site.scene.node;
    int64_t sats = pay(&site, site.scene.rig);
    confirm(&site);
    int64_t guest_sats = pay(&site, site.guest);
    shoal_run(node, "backup %s.backup", shoal_data(node));
    for (int i = 0; i < 2; i++) {
        confirm(&site);
        pay(&site, site.scene.rig);
        coin_daemon_mine(site.scene.daemon, 80); // over a day in all, so the scan goes back
    }
    world_advance(world, PAUSE);
    int64_t all = announced(site.hook, PAYMENT);
    restore(&site);
    shoal_kill(node);
    shoal_start(node);
    world_advance(world, 2 * PAUSE);
    assert_int_equal(inbox_count(site.hook, SUMMARY), 1);
    assert_int_equal(announced(site.hook, SUMMARY), all - sats);
    assert_int_equal(announced(site.of_guest, SUMMARY), guest_sats);
    assert_int_equal(announced(site.of_guest, PAYMENT), guest_sats);

    all += pay(&site, site.scene.rig);
    shoal_stop(node);
    shoal_start(node);
    confirm(&site);
    assert_int_equal(announced(site.hook, PAYMENT), all);
}

WORLD_TEST(summary_replaces_a_message_that_waited_in_the_backup)
{
    struct site site = begin(scene_prepare(world));
    inbox_set(site.hook, INBOX_FAILS);
    int64_t sats = pay(&site, site.scene.rig);
    confirm(&site);
    shoal_run(site.scene.node, "backup %s.backup", shoal_data(site.scene.node));
    inbox_set(site.hook, INBOX_ACCEPTS);
    world_until(world, inbox_count(site.hook, PAYMENT) == 1, HOUR);
    restore(&site);
    world_advance(world, PAUSE);
    assert_int_equal(inbox_count(site.hook, PAYMENT), 1);
    assert_int_equal(announced(site.hook, SUMMARY), sats);
}

WORLD_TEST(restore_beside_a_daemon_that_catches_up_later_repeats_nothing)
{
    struct site site = begin(scene_prepare(world));
    struct coin_daemon *late = coin_daemon_new(world, "late", "devchain");
    coin_daemon_connect(late, site.scene.daemon);
    int64_t first_sats = pay(&site, site.scene.rig);
    confirm(&site);
    shoal_run(site.scene.node, "backup %s.backup", shoal_data(site.scene.node));
    coin_daemon_isolate(late, true);
    int64_t sats = pay(&site, site.scene.rig);
    confirm(&site);
    shoal_configure(site.scene.node, "daemon = %s", coin_daemon_url(late));
    restore(&site);
    world_advance(world, 3 * MINUTE);
    coin_daemon_isolate(late, false);
    world_advance(world, PAUSE);
    assert_int_equal(announced(site.hook, PAYMENT), first_sats + sats);
    assert_int_equal(announced(site.hook, SUMMARY), sats);
}

WORLD_TEST(stop_on_a_full_disk_repeats_nothing)
{
    struct site site = begin(scene_prepare(world));
    int64_t sats = pay(&site, site.scene.rig);
    world_advance(world, 2 * MINUTE);
    shoal_fill_disk(site.scene.node, true);
    confirm(&site);
    assert_true(inbox_count(site.hook, "disk is full") > 0);
    shoal_stop(site.scene.node);
    shoal_start(site.scene.node);
    world_advance(world, MINUTE);
    shoal_fill_disk(site.scene.node, false);
    world_advance(world, MINUTE);
    assert_int_equal(announced(site.hook, PAYMENT), sats);
}

WORLD_TEST(payment_that_the_scan_finds_late_is_announced)
{
    struct site site = begin(scene_prepare(world));
    struct coin_daemon *daemon = site.scene.daemon;
    struct shoal *stranger = scene_add_node(&site.scene, "stranger"); // no peer of the node
    int64_t sats = pay(&site, site.scene.rig);
    shoal_stop(site.scene.node);
    shoal_start(stranger);
    scene_await_work(stranger);
    int64_t late_sats = pay(&site, rig_start(stranger, "ana.rig"));
    shoal_stop(stranger);
    coin_daemon_prune(daemon, coin_daemon_height(daemon) + 1);
    shoal_start(site.scene.node);
    confirm(&site);
    assert_int_equal(announced(site.hook, PAYMENT), sats);
    coin_daemon_prune(daemon, 0);
    world_until(world, announced(site.hook, PAYMENT) == sats + late_sats, HOUR);
}
