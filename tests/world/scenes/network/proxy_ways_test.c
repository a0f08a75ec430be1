// The connections of a node that use its proxy, and the effect of a change of the key.
#include "tests/world/actors/foreign_pool.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/actors/socks_proxy.h"
#include "tests/world/client.h"

static struct socks_proxy *add_proxy(const struct scene *scene)
{
    struct socks_proxy *tor = socks_proxy_new(scene->world, "tor");
    shoal_configure(scene->node, "proxy = %s", socks_proxy_url(tor));
    return tor;
}

// The miner then works for the pool "other", because the daemon is down.
static struct foreign_pool *start_at_fall_back(struct scene *scene)
{
    struct foreign_pool *other = foreign_pool_new(scene->world, "other");
    shoal_configure(scene->node, "upstream-url = %s", foreign_pool_url(other));
    scene_start(scene);
    coin_daemon_stop(scene->daemon);
    world_until(scene->world, rig_works_on(scene->rig, foreign_pool_tip(other)), 2 * MINUTE);
    return other;
}

static void assert_is_hidden(const struct scene *scene)
{
    assert_string_equal(host_contacts(shoal_host(scene->node)), "daemon tor");
}

WORLD_TEST(a_fall_back_pool_is_reached_only_through_the_proxy_also_while_that_is_down)
{
    struct scene scene = scene_prepare(world);
    struct socks_proxy *tor = add_proxy(&scene);
    socks_proxy_settings(tor)->delay_ms = 15 * SECOND; // more than a direct connection may take
    struct foreign_pool *other = start_at_fall_back(&scene);
    rig_submit(scene.rig, SHARE_FOREIGN);
    world_until(world, foreign_pool_credited(other, rig_user(scene.rig)) == 1, SECOND);
    assert_true(socks_proxy_requests(tor, "other:") > 0);

    socks_proxy_stop(tor);
    world_advance(world, 5 * MINUTE);
    assert_int_equal(foreign_pool_counts(other).open, 0);
    assert_int_equal(shoal_logged(scene.node, "proxy not usable"), 1);
    assert_contains(shoal_log(scene.node), ":9050 is not usable: connection refused");

    socks_proxy_start(tor);
    world_until(world, rig_connect(scene.rig) && rig_works_on(scene.rig, foreign_pool_tip(other)),
                10 * MINUTE);
    assert_is_hidden(&scene);
}

WORLD_TEST(a_pool_that_sends_miners_to_another_port_is_followed_through_the_proxy)
{
    struct scene scene = scene_prepare(world);
    struct socks_proxy *tor = add_proxy(&scene);
    struct foreign_pool *other = start_at_fall_back(&scene);
    foreign_pool_send_reconnect(other, "[\"other\",3334,0]");
    world_until(world, foreign_pool_counts(other).side_logins == 1, MINUTE);
    assert_int_equal(socks_proxy_requests(tor, "other:3334"), 1);
    assert_is_hidden(&scene);
}

WORLD_TEST(the_state_of_the_proxy_is_known_without_any_connection)
{
    static const struct {
        enum socks_fault fault;
        const char *login, *reason;
    } faults[] = {{SOCKS_PROXY_HANGS, nullptr, "no answer in time"},
                  {SOCKS_PROXY_IS_HTTP, nullptr, "its answer is not SOCKS5"},
                  {SOCKS_PROXY_WORKS, "ana:secret", "it needs a user and password"}};
    struct scene scene = scene_prepare(world);
    struct socks_proxy *tor = add_proxy(&scene);
    scene_start(&scene);
    world_advance(world, MINUTE);
    for (size_t i = 0; i < sizeof(faults) / sizeof(faults[0]); i++) {
        assert_int_equal(shoal_logged(scene.node, "proxy reachable"), i + 1);
        *socks_proxy_settings(tor) = (struct socks_settings){faults[i].fault, faults[i].login, 0};
        world_until(world, shoal_logged(scene.node, faults[i].reason) == 1, 25 * SECOND);
        *socks_proxy_settings(tor) = (struct socks_settings){.fault = SOCKS_PROXY_WORKS};
        world_advance(world, 25 * SECOND);
    }
    assert_int_equal(socks_proxy_requests(tor, ""), 0);
}

WORLD_TEST(only_private_receivers_get_messages_while_the_proxy_is_down)
{
    struct scene scene = scene_prepare(world);
    struct socks_proxy *tor = add_proxy(&scene);
    struct host *nas = world_home_host(world, "nas");
    struct inbox *private = inbox_new(world, "nas");
    struct inbox *hook = inbox_new(world, "hook.example"), *mail = inbox_new(world, "mail.example");
    shoal_configure(scene.node,
                    "notify = http://%s/shoal\nnotify = http://hook.example/shoal\n"
                    "notify = smtp://mail.example/ana@example.org",
                    host_ip(nas));
    socks_proxy_stop(tor);
    scene_start(&scene);
    rig_submit(scene.rig, SHARE_BLOCK);
    world_until(world, inbox_count(private, "") > 0, HOUR);
    world_advance(world, 5 * MINUTE);
    assert_int_equal(inbox_attempts(hook) + inbox_attempts(mail), 0);

    socks_proxy_start(tor);
    world_until(world, inbox_count(hook, "") > 0 && inbox_count(mail, "") > 0, HOUR);
    assert_string_equal(host_contacts(shoal_host(scene.node)), "daemon tor nas");
}

WORLD_TEST(tests_of_settings_use_the_proxy_and_look_up_no_name)
{
    struct scene scene = scene_prepare(world);
    struct socks_proxy *tor = add_proxy(&scene);
    foreign_pool_new(world, "other");
    scene_use_setup(&scene);
    scene_start(&scene);
    struct client *admin = client_with_role(scene.node, "admin");
    socks_proxy_settings(tor)->delay_ms = 15 * SECOND;
    size_t lookups = host_lookups(shoal_host(scene.node));
    assert_contains(client_post(admin, "settings/fall-back", "{'urls':'other:3333'}").text,
                    "\"is_saved\":true");
    assert_contains(
        client_post(admin, "settings/daemon", "{'url':'abc.onion','user':'a','password':'b'}").text,
        "abc.onion");
    assert_int_equal(socks_proxy_requests(tor, "other:3333"), 1);
    assert_int_equal(host_lookups(shoal_host(scene.node)), lookups);
    assert_is_hidden(&scene);
}

WORLD_TEST(a_reload_with_a_new_proxy_changes_nothing)
{
    struct scene scene = scene_begin(world);
    add_proxy(&scene);
    shoal_configure(scene.node, "upstream-share = 50\nupstream-url = %s",
                    foreign_pool_url(foreign_pool_new(world, "other")));
    shoal_reload(scene.node);
    world_advance(world, 10 * MINUTE);
    assert_contains(shoal_log(scene.node), "Nothing was changed: proxy has another value");
    assert_string_equal(host_contacts(shoal_host(scene.node)), "daemon");
}

WORLD_TEST(settings_wait_for_the_restart_that_a_new_proxy_needs)
{
    struct scene scene = scene_prepare(world);
    foreign_pool_new(world, "other");
    scene_use_setup(&scene);
    scene_start(&scene);
    struct client *admin = client_with_role(scene.node, "admin");
    add_proxy(&scene);
    shoal_reload(scene.node);
    const char *answer =
        client_post(admin, "settings/fall-back", "{'urls':'other:3333','share':'50'}").text;
    world_advance(world, 10 * MINUTE);
    assert_string_equal(host_contacts(shoal_host(scene.node)), "daemon");
    assert_contains(answer, "Restart the node first");
}

WORLD_TEST(an_upgrade_with_a_new_proxy_keeps_the_miners_and_no_direct_connection)
{
    struct scene scene = scene_prepare(world);
    struct foreign_pool *other = start_at_fall_back(&scene);
    struct socks_proxy *tor = add_proxy(&scene);
    socks_proxy_settings(tor)->fault = SOCKS_PROXY_IS_OFFLINE;
    assert_true(shoal_upgrade(scene.node));
    host_forget_contacts(shoal_host(scene.node));
    world_advance(world, 5 * SECOND);
    assert_int_equal(foreign_pool_counts(other).open, 0);
    assert_int_equal(integer_at(shoal_ask(scene.node, "status"), "stratum.connections"), 1);
    assert_contains(shoal_log(scene.node), "the proxy cannot connect: general failure");
    assert_int_equal(shoal_logged(scene.node, "proxy not usable"), 0);
    assert_is_hidden(&scene);
}
