// The guests of a public node never displace its owner, and never raise an alarm.
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"

static struct scene begin(struct world *world, const char *configuration)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "stratum-public = 1\nnotify = http://hook/\nnotify-away = 1\n%s",
                    configuration);
    scene_start(&scene);
    return scene;
}

static struct rig *new_guest(const struct scene *scene, const char *name)
{
    return rig_new(scene->node, &(struct rig_options){.name = name, .port = SHOAL_PEER_PORT});
}

static struct json_value banner_of(const struct scene *scene)
{
    return value_at(shoal_ask(scene->node, "status"), "banner");
}

WORLD_TEST(owner_is_refused_only_after_the_last_guest_has_left_and_is_told)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin(world, "stratum-connections = 4");
    for (int i = 0; i < 4; i++)
        assert_int_equal(rig_connect(new_guest(&scene, "ben.idle")), i < 2);
    assert_true(shoal_upgrade(scene.node));
    assert_int_equal(integer_at(shoal_ask(scene.node, "status"), "stratum.sessions_of_guests"), 2);
    for (int i = 0; i < 3; i++)
        rig_start(scene.node, "ana.more");
    assert_false(rig_connect(new_guest(&scene, "ben.idle")));
    assert_true(json_is_null(banner_of(&scene)));

    assert_false(rig_connect(rig_new(scene.node, &(struct rig_options){.name = "ana.fifth"})));
    assert_contains(text_at(banner_of(&scene), "advice"), "Raise stratum-connections in");
    world_until(world, inbox_count(hook, "miners_refused") == 1, MINUTE);
    world_until(world, inbox_count(hook, "solved") == 1, 6 * MINUTE);
}

WORLD_TEST(guest_that_stops_is_no_news_for_the_operator)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin(world, "");
    struct rig *rigs[] = {scene.rig, new_guest(&scene, "ben.visitor"),
                          new_guest(&scene, "ana.visitor")};
    world_advance(world, MINUTE);
    for (size_t i = 0; i < 3; i++) {
        assert_true(i == 0 || rig_connect(rigs[i]));
        rig_submit(rigs[i], SHARE_PLAIN);
        rig_disconnect(rigs[i]);
    }
    world_advance(world, 5 * MINUTE);
    assert_int_equal(inbox_count(hook, "worker_away"), 1);
    assert_int_equal(inbox_count(hook, "visitor"), 0);
}

WORLD_TEST(guests_cannot_fill_the_log)
{
    inbox_new(world, "hook");
    struct scene scene = begin(world, "log-level = info");
    struct rig *guest = new_guest(&scene, "ben.visitor");
    for (int i = 0; i < 120; i++) {
        assert_true(rig_connect(guest));
        rig_disconnect(guest);
        world_advance(world, SECOND);
    }
    assert_in_range(shoal_logged(scene.node, ".visitor"), 100, 180);
    rig_start(scene.node, "ana.latecomer");
    assert_int_equal(shoal_logged(scene.node, ".latecomer"), 1);
}

WORLD_TEST(share_of_a_guest_asks_only_for_a_check_of_the_nodes_own_job)
{
    inbox_new(world, "hook");
    struct scene scene = begin(world, "");
    struct rig *guest = new_guest(&scene, "ben.visitor");
    assert_true(rig_connect(guest));
    world_advance(world, MINUTE);
    uint64_t before = coin_daemon_proposals(scene.daemon);
    for (int i = 0; i < 3; i++) {
        rig_submit(guest, SHARE_PLAIN);
        world_advance(world, MINUTE);
        assert_int_equal(coin_daemon_proposals(scene.daemon), before + 1);
    }
    rig_submit(scene.rig, SHARE_PLAIN); // the guest has not used up the owner's turn
    world_advance(world, MINUTE);
    assert_int_equal(coin_daemon_proposals(scene.daemon), before + 2);
}

WORLD_TEST(rejected_shares_of_a_guest_do_not_take_the_fall_back_pool_from_the_owner)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct foreign_pool *pool = foreign_pool_new(world, "old");
    foreign_pool_settings(pool)->difficulty = 1e-9;
    foreign_pool_settings(pool)->fault = FOREIGN_REJECTS;
    struct scene scene = begin(world, "upstream-url = old:3333");
    struct rig *guest = new_guest(&scene, "ben.visitor");
    assert_true(rig_connect(guest));
    coin_daemon_stop(scene.daemon);
    world_advance(world, 3 * MINUTE);
    for (int i = 0; i < 12; i++) {
        struct rig_share share = rig_find_difficulty(guest, 1.001e-9);
        assert_string_equal(rig_send(guest, &share), "accepted");
        world_advance(world, 10 * SECOND);
    }
    assert_int_equal(foreign_pool_counts(pool).rejected, 12);
    world_advance(world, 8 * MINUTE);
    assert_false(rig_is_connected(guest));
    assert_true(rig_is_connected(scene.rig));
    assert_int_equal(inbox_count(hook, "upstream_rejects"), 0);
}

WORLD_TEST(failed_connections_of_a_guest_do_not_take_the_fall_back_pool_from_the_owner)
{
    inbox_new(world, "hook");
    struct foreign_pool *first = foreign_pool_new(world, "first");
    foreign_pool_new(world, "second");
    struct scene scene = begin(world, "upstream-url = first:3333\nupstream-url = second:3333");
    coin_daemon_stop(scene.daemon);
    world_advance(world, 3 * MINUTE);
    size_t before = foreign_pool_counts(first).connections;
    foreign_pool_settings(first)->reconnect = "[\"\",1]"; // sends new logins to a closed port
    rig_connect(new_guest(&scene, "ben.visitor"));
    world_advance(world, 30 * SECOND);
    assert_true(foreign_pool_counts(first).connections > before);
    assert_true(rig_works_on(scene.rig, foreign_pool_tip(first)));
}

#define ACCOUNT "upstream-url = old:3333\nupstream-user = owner"

WORLD_TEST(guest_leaves_a_node_whose_fall_back_pool_pays_an_account)
{
    static const char *const endings[] = {"", ".{worker}", ".{address}", "\nupstream-share = 100"};
    for (size_t i = 0; i < sizeof(endings) / sizeof(endings[0]); i++) {
        inbox_new(world = world_begin_again(world), "hook");
        struct foreign_pool *pool = foreign_pool_new(world, "old");
        struct scene scene = begin(world, world_text(world, ACCOUNT "%s", endings[i]));
        struct rig *guest = new_guest(&scene, "ana.rig"); // even with the owner's own name
        assert_true(rig_connect(guest));
        coin_daemon_stop(scene.daemon);
        world_until(world, !rig_is_connected(guest), MINUTE);
        for (int second = 0; second < 200; second++) {
            if (!rig_is_connected(guest))
                rig_dial(guest);
            world_advance(world, SECOND);
            assert_false(rig_has_job(guest));
        }
        assert_true(rig_works_on(scene.rig, foreign_pool_tip(pool)));
        assert_int_equal(foreign_pool_counts(pool).connections, 1);
    }
}

WORLD_TEST(guest_of_a_node_that_is_alone_mines_solo_rather_than_for_an_account)
{
    struct foreign_pool *pool = foreign_pool_new(world, "old");
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "stratum-public = 1\nfirst-node = 0\nseed = 203.0.113.9\n"
                                "upstream-url = old:3333\nupstream-user = {address}.{worker}");
    shoal_start(scene.node);
    struct rig *guest = new_guest(&scene, "ben.visitor");
    world_advance(world, 5 * MINUTE);
    assert_true(rig_connect(guest));
    world_until(world, rig_works_on(guest, foreign_pool_tip(pool)), SECOND);
    shoal_configure(scene.node, ACCOUNT);
    shoal_reload(scene.node);
    for (int is_upgraded = 0; is_upgraded < 2; is_upgraded++) {
        world_until(world, rig_works_on(guest, coin_daemon_tip(scene.daemon).id), SECOND);
        assert_true(shoal_upgrade(scene.node));
        world_advance(world, 5 * MINUTE);
    }
    assert_int_equal(foreign_pool_counts(pool).connections, 1);
}

WORLD_TEST(guest_logs_in_without_the_payees_in_the_patterns_of_the_owner)
{
    inbox_new(world, "hook");
    struct foreign_pool *pool = foreign_pool_new(world, "old");
    struct scene scene = begin(world, "upstream-url = old:3333\nupstream-user = {address}-DOwner\n"
                                      "upstream-password = doge=DOwner");
    struct rig *guest = rig_new(
        scene.node,
        &(struct rig_options){.name = "ben.rig", .port = SHOAL_PEER_PORT, .has_vardiff = true});
    assert_true(rig_connect(guest));
    coin_daemon_stop(scene.daemon);
    world_until(world, rig_works_on(guest, foreign_pool_tip(pool)), MINUTE);
    const struct rig_share share = rig_find(guest, SHARE_FOREIGN);
    assert_string_equal(rig_send(guest, &share), "accepted");
    assert_int_equal(foreign_pool_credited(pool, rig_user(guest)), 1);
    assert_string_equal(foreign_pool_password_of(pool, &share.hit.hash), "x");
}
