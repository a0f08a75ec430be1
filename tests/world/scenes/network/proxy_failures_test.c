// No failure returns a node with a saved proxy to direct connections (docs/reference/proxy.md).
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/io/private_file.h"
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/socks_proxy.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/scenes/network/cluster.h"
#include "tests/world/scenes/notifications/lasting.h"

#define TOR    "{'proxy':'tor:9050'}"
#define LOST   "The proxy is missing in the settings."
#define UNUSED "The configured proxy is not in use yet."

static const char *path_of(struct shoal *node, const char *name)
{
    return world_text(shoal_world(node), "%s/%s", shoal_data(node), name);
}

static void put_file(struct shoal *node, const char *name, const char *text)
{
    struct error error;
    assert_true(private_file_write(path_of(node, name), text, strlen(text), &error));
}

static const char *post(struct shoal *node, const char *path, const char *body)
{
    world_advance(shoal_world(node), 2 * SECOND); // for the rate limit
    return client_post(client_with_role(node, "admin"), path, body).text;
}

static void save_for_restart(struct shoal *node, const char *path, const char *body)
{
    assert_contains(post(node, path, body), "\"restarts\":true");
}

static const char *banner_of(struct shoal *node)
{
    struct json_value banner = value_at(shoal_ask(node, "status"), "banner");
    return json_is_object(banner) ? text_at(banner, "text") : "";
}

static struct shoal *start_member(struct world *world)
{
    struct scene scene = scene_begin(world);
    struct shoal *node = scene_add_node(&scene, "member");
    socks_proxy_new(world, "tor");
    shoal_seed(node, scene.node);
    shoal_start(node);
    scene_await_work(node);
    return node;
}

static struct shoal *start_hidden(struct world *world)
{
    struct shoal *node = start_member(world);
    save_for_restart(node, "settings/proxy", TOR);
    world_advance(world, 5 * SECOND);
    host_forget_contacts(shoal_host(node));
    return node;
}

static void assert_is_hidden(struct shoal *node)
{
    world_advance(shoal_world(node), 20 * SECOND);
    world_until(shoal_world(node), node_peers(node) == 1, 2 * MINUTE);
    assert_string_equal(host_contacts(shoal_host(node)), "daemon tor");
}

static void assert_stays_direct(struct shoal *node)
{
    world_advance(shoal_world(node), 5 * SECOND);
    shoal_stop(node);
    shoal_start(node);
    assert_true(json_is_null(value_at(shoal_ask(node, "status"), "proxy")));
}

// The folder stands for a disk that has no room for the copy.
WORLD_TEST(failed_restart_with_a_new_proxy_leaves_the_node_stopped)
{
    struct shoal *node = start_member(world);
    assert_int_equal(mkdir(path_of(node, "setup.conf.proxy.new"), 0700), 0);
    save_for_restart(node, "settings/proxy", TOR);
    put_file(node, "identity-proxy.key", "damaged");
    world_advance(world, 5 * SECOND);
    assert_false(shoal_is_running(node));
    assert_int_equal(shoal_logged(node, "identity-proxy.key"), 1);

    host_forget_contacts(shoal_host(node));
    assert_int_equal(unlink(path_of(node, "identity-proxy.key")), 0);
    shoal_start(node);
    assert_is_hidden(node);
    assert_int_equal(shoal_logged(node, "copy of the proxy not updated"), 1);
}

WORLD_TEST(proxy_that_cannot_be_saved_or_started_is_refused)
{
    struct shoal *node = start_member(world);
    assert_int_equal(mkdir(path_of(node, "setup.conf.new"), 0700), 0);
    assert_contains(post(node, "settings/proxy", TOR), "Nothing was changed: cannot make");
    assert_int_equal(rmdir(path_of(node, "setup.conf.new")), 0);
    put_file(node, "identity-proxy.key", "damaged");
    assert_contains(post(node, "settings/proxy", TOR), "Nothing was changed: identity");
    assert_stays_direct(node);
}

WORLD_TEST(change_that_is_rolled_back_keeps_the_proxy)
{
    struct shoal *node = start_hidden(world);
    put_file(node, "setup.conf", "");
    save_for_restart(node, "settings/proxy", "{'use':'0'}");
    put_file(node, "identity.key", "damaged");
    assert_is_hidden(node);
    assert_int_equal(shoal_logged(node, "cannot start"), 1);
    assert_string_equal(banner_of(node), "");
}

WORLD_TEST(settings_that_have_lost_the_proxy_leave_the_node_hidden)
{
    struct shoal *node = start_hidden(world);
    put_file(node, "setup.conf", "proxy = ");
    assert_true(shoal_upgrade(node));
    assert_is_hidden(node);
    assert_string_equal(banner_of(node), LOST);
    assert_contains(post(node, "settings/prices", "{'currency':'EUR'}"), "\"restarts\":false");
    assert_string_equal(banner_of(node), "");

    struct inbox *inbox = inbox_new(world, "hook.example");
    shoal_configure(node, "notify = http://hook.example/shoal");
    shoal_kill(node);
    assert_int_equal(unlink(path_of(node, "setup.conf")), 0);
    shoal_start(node);
    world_until(world, inbox_count(inbox, "The proxy is missing") == 1, 20 * MINUTE);
    const struct lasting lasting = {.node = node, .hook = inbox, .span_ms = 3 * MINUTE};
    lasting_keep("proxy_setting", &lasting);
    assert_is_hidden(node);
    save_for_restart(node, "settings/proxy", "{'use':'0'}");
    assert_stays_direct(node);
    lasting_end("proxy_setting", &lasting);
}

WORLD_TEST(node_does_not_start_with_unusable_settings_or_an_unusable_copy)
{
    struct shoal *node = start_hidden(world);
    put_file(node, "setup.conf", "prox");
    assert_false(shoal_upgrade(node));
    shoal_stop(node);
    assert_false(shoal_try_start(node));
    put_file(node, "setup.conf", "");
    put_file(node, "setup.conf.proxy", "");
    assert_false(shoal_try_start(node));
    assert_contains(shoal_try(node, "status").error, "(it is damaged); set proxy again");
    shoal_configure(node, "proxy = tor:9050");
    shoal_start(node);
    assert_is_hidden(node);
}

static void back_up(struct shoal *node)
{
    shoal_run(node, "backup %s.saved", shoal_data(node));
}

static void restore(struct shoal *node, const char *flags)
{
    shoal_stop(node);
    assert_int_equal(
        shoal_try(node, "restore %s.saved --replace%s", shoal_data(node), flags).status, 0);
    host_forget_contacts(shoal_host(node));
    shoal_start(node);
}

WORLD_TEST(proxy_of_the_configuration_file_ends_with_its_line_also_after_a_restore)
{
    struct shoal *node = start_hidden(world);
    back_up(node);
    shoal_configure(node, "proxy = tor:9050");
    restore(node, " --all");
    assert_is_hidden(node);
    shoal_configure(node, "proxy ="); // deletes the line
    assert_stays_direct(node);
}

WORLD_TEST(backup_has_the_proxy_of_the_copy_as_a_setting)
{
    struct shoal *node = start_hidden(world);
    put_file(node, "setup.conf", "");
    assert_true(shoal_upgrade(node));
    back_up(node);
    assert_int_equal(access(world_text(world, "%s.saved/setup.conf.proxy", shoal_data(node)), F_OK),
                     -1);
    assert_int_equal(unlink(path_of(node, "setup.conf.proxy")), 0);
    restore(node, "");
    assert_is_hidden(node);
    assert_int_equal(access(path_of(node, "setup.conf.proxy"), F_OK), 0);
}

WORLD_TEST(restore_keeps_a_proxy_that_only_one_of_its_two_files_has)
{
    struct shoal *node = start_member(world);
    back_up(node);
    put_file(node, "setup.conf", "proxy = tor:9050");
    restore(node, " --proxy elsewhere:9050");
    assert_is_hidden(node);
    put_file(node, "setup.conf", "");
    restore(node, "");
    assert_is_hidden(node);
    assert_string_equal(banner_of(node), "");
}

WORLD_TEST(new_proxy_is_a_problem_after_a_reload_or_a_failed_upgrade)
{
    struct shoal *node = start_member(world);
    shoal_configure(node, "proxy = tor:9050");
    shoal_reload(node);
    world_until(world, strcmp(banner_of(node), UNUSED) == 0, SECOND);
    shoal_configure(node, "proxy =");
    shoal_reload(node);
    world_until(world, strcmp(banner_of(node), "") == 0, SECOND);
    shoal_configure(node, "proxy = tor:9050\nmisspelt = 1");
    assert_false(shoal_upgrade(node));
    assert_string_equal(banner_of(node), UNUSED);
}
