// After a restore of all settings, a deleted setting is gone, and those that only the backup has
// stay.
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/io/private_file.h"
#include "tests/world/actors/scene.h"
#include "tests/world/actors/socks_proxy.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

#define SECRET "5ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2"

static void assert_value(struct shoal *node, const char *key, const char *value)
{
    assert_contains(client_get(client_with_role(node, "admin"), "config").text,
                    world_text(shoal_world(node), "\"%s\",\"value\":\"%s\"", key, value));
}

static void restart_with(struct shoal *node, const char *lines)
{
    shoal_stop(node);
    shoal_configure(node, "%s", lines);
    shoal_start(node);
}

// The command does not get the node's configuration file.
static struct command_output save_and_restore(struct shoal *node, const char *flags)
{
    const char *folder = world_folder(shoal_world(node));
    shoal_start(node);
    shoal_run(node, "backup %s/saved", folder);
    shoal_stop(node);
    struct command_output output =
        shoal_try(node, "restore %s/saved --replace --all%s", folder, flags);
    assert_int_equal(output.status, 0);
    return output;
}

WORLD_TEST(setting_that_is_deleted_from_the_file_after_a_restore_is_gone)
{
    struct shoal *node = scene_prepare(world).node;
    shoal_configure(node, "upstream-url = stratum+tcp://other:3333\nupstream-share = 90");
    save_and_restore(node, "");
    shoal_configure(node, "upstream-share = 50");
    shoal_start(node);
    shoal_configure(node, "upstream-url =\nupstream-share =");
    assert_contains(shoal_run(node, "reload"), "upstream-url");
    assert_value(node, "upstream-share", "0");
}

WORLD_TEST(setting_that_only_the_backup_has_is_named_and_outlasts_other_overrides)
{
    struct shoal *node = scene_prepare(world).node;
    shoal_configure(node, "coin-price = 7");
    assert_contains(save_and_restore(node, " --coin-price 8").out, "coin-price");
    shoal_configure(node, "coin-price = 9\npeer-listen = 192.0.2.1:8400");
    assert_false(shoal_try_start(node));
    shoal_configure(node, "coin-price =\npeer-listen = 0.0.0.0:8400");
    shoal_start(node);
    assert_contains(shoal_log(node), "keeping settings of the backup keys=coin-price ");
    restart_with(node, "coin-price = 10");
    restart_with(node, "coin-price =");
    assert_value(node, "coin-price", "7");
}

WORLD_TEST(secret_and_seed_of_an_invitation_leave_with_it)
{
    struct scene scene = scene_prepare(world);
    struct shoal *guest = scene_add_node(&scene, "guest");
    shoal_configure(scene.node, "secret = " SECRET);
    shoal_start(scene.node);
    const char *invitation = shoal_run(scene.node, "invite --address node:8400");
    shoal_configure(guest, "pool = %sfirst-node =", invitation);
    save_and_restore(guest, "");
    shoal_start(guest);
    assert_contains(shoal_run(guest, "reload"), "no changes");
    restart_with(guest, world_text(world, "pool = %s/pool\nfirst-node = 1", shoal_data(guest)));
    assert_value(guest, "seed", "");
    assert_null(strstr(client_get(client_with_role(guest, "admin"), "config").text, "***"));
}

WORLD_TEST(empty_override_of_the_proxy_is_reported_and_does_not_remove_it)
{
    struct shoal *node = scene_prepare(world).node;
    shoal_configure(node, "proxy = %s", socks_proxy_url(socks_proxy_new(world, "tor")));
    assert_contains(save_and_restore(node, " --proxy=").error, "turns off the proxy");
    shoal_configure(node, "proxy = \"\"");
    shoal_start(node);
    restart_with(node, "proxy =");
    assert_true(json_is_present(value_at(shoal_ask(node, "status"), "proxy")));
}

WORLD_TEST(file_that_a_release_has_restored_is_corrected_once_it_can_be_written)
{
    static const char text[] = "# Configuration of the node that was backed up. The configuration "
                               "file, environment variables and\n# flags override it.\n"
                               "coin-price = 7\n\n[stratum]\nshares-per-minute = 33\n";
    struct shoal *node = scene_begin(world).node;
    const char *path = world_text(world, "%s/setup.conf", shoal_data(node));
    const char *obstacle = world_text(world, "%s.new", path);
    struct error error;
    assert_true(private_file_write(path, text, strlen(text), &error));
    assert_int_equal(mkdir(obstacle, 0700), 0);
    restart_with(node, "coin-price = 7");
    assert_int_equal(shoal_logged(node, "settings of the backup not removed"), 1);
    assert_int_equal(rmdir(obstacle), 0);
    assert_true(shoal_upgrade(node));
    restart_with(node, "coin-price =");
    assert_value(node, "coin-price", "0");
    assert_value(node, "stratum-shares-per-minute", "33");
}
