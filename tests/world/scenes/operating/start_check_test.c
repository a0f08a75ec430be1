// `shoal config` refuses what the start refuses, with the same reason.
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/io/pool/file.h"
#include "node/io/start_check.h"
#include "tests/world/actors/scene.h"
#include "tests/world/command.h"

static struct command_output check(struct shoal *node)
{
    return shoal_try(node, "config --config %s.conf", shoal_data(node));
}

static void assert_both_refuse(struct shoal *node, const char *key)
{
    struct world *world = shoal_world(node);
    struct command_output said = check(node);
    const char *reason = world_text(world, "reason=\"%s: ", key);
    size_t before = shoal_logged(node, reason);
    assert_int_equal(said.status, 1);
    assert_contains(said.error, world_text(world, "shoal: %s: ", key));
    assert_false(shoal_try_start(node));
    assert_int_equal(shoal_logged(node, reason), before + 1);
}

WORLD_TEST(settings_that_stop_the_start_fail_the_check)
{
    static const struct {
        const char *key, *lines;
    } cases[] = {
        {"first-node", "pool = litecoin"},
        {"aux-daemon", "aux-daemon = http://aux-daemon:22555"},
        {"peer-listen", "peer-listen = 0.0.0.0:8400\npeer-listen = [::]:8401"},
        {"peer-public", "peer-listen = \"\"\npeer-public = 192.0.2.1"},
        {"http-listen", "http-listen = 127.0.0.1:3333"},
        {"http-listen", "http-listen = [::]:3333"},
        {"stratum-listen", "stratum-listen = [0::1]:3333, [::1]:3333"},
        {"peer-listen", "peer-listen = 0.0.0.0:3333"},
        {"http-tls-cert", "http-tls-cert = /nowhere/cert\nhttp-tls-key = /nowhere/key"},
    };
    struct scene scene = scene_prepare(world);
    assert_int_equal(check(scene.node).status, 0);
    assert_string_equal(check(scene.node).error, "");
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct shoal *node = scene_add_node(&scene, world_text(world, "node%zu", i));
        shoal_configure(node, "%s", cases[i].lines);
        assert_both_refuse(node, cases[i].key);
    }
}

WORLD_TEST(both_families_may_share_a_port_of_one_setting)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "stratum-listen = [::]:3333, 0.0.0.0:3333");
    assert_int_equal(check(scene.node).status, 0);
}

WORLD_TEST(data_directory_that_cannot_hold_the_control_socket_fails_the_check)
{
    struct scene scene = scene_prepare(world);
    const char *data = shoal_data(scene.node), *file = world_text(world, "%s.conf", data);
    const char *const paths[] = {file, world_text(world, "%s/a", file),
                                 world_text(world, "%s%095d", data, 0)};
    for (size_t i = 0; i < sizeof(paths) / sizeof(paths[0]); i++) {
        static struct config config;
        struct error error = {};
        assert_true(config_read(4, (const char *[]){"--config", file, "--data", paths[i]}, &config,
                                &error));
        assert_false(start_check(&config, &scene.pool, &error));
        assert_contains(error.text, "data: ");
    }
}

WORLD_TEST(test_without_a_receiver_names_the_configuration_file)
{
    struct scene scene = scene_begin(world);
    assert_contains(shoal_try(scene.node, "notify-test").error, ".conf ");
}

WORLD_TEST(reload_names_a_setting_as_the_manual_does)
{
    struct scene scene = scene_begin(world);
    shoal_configure(scene.node, "first-node =");
    assert_contains(shoal_run(scene.node, "reload"), "first-node: ");
}

WORLD_TEST(missing_seed_is_only_a_warning)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "first-node = 0");
    struct command_output said = check(scene.node);
    assert_int_equal(said.status, 0);
    assert_contains(said.error, "warning: seed: ");
    shoal_configure(scene.node, "seed = 192.0.2.1:8400");
    assert_string_equal(check(scene.node).error, "");
}

WORLD_TEST(change_of_pool_is_checked_against_the_store_and_changes_nothing)
{
    struct pool_error error;
    struct scene scene = scene_begin(world);
    struct shoal *node = scene.node;
    struct pool other = scene.pool;
    const char *path = world_text(world, "%s.other", shoal_data(node));
    const char *left = text_at(shoal_ask(node, "status"), "pool.id");
    assert_true(pool_set(&other, "name", "other", &error) && pool_finish(&other, &error));
    assert_true(pool_file_write(path, &other, &(struct error){}));
    assert_int_equal(check(node).status, 0);
    shoal_configure(node, "pool = %s", path);
    assert_int_equal(check(node).status, 1); // while the node runs
    shoal_stop(node);
    assert_both_refuse(node, "pool");

    // Another check is under way, and is then killed.
    const char *folder = world_text(world, "%s/chain/checking", shoal_data(node));
    const char *linked = world_text(world, "%s/store.mdb", folder);
    assert_int_equal(mkdir(folder, 0700), 0);
    assert_int_equal(close(creat(linked, 0600)), 0);
    int lock = open(folder, O_RDONLY | O_CLOEXEC);
    assert_int_equal(flock(lock, LOCK_EX), 0);
    assert_int_equal(check(node).status, 1);
    assert_int_equal(access(linked, F_OK), 0);
    close(lock);
    assert_int_equal(check(node).status, 1);
    assert_int_equal(access(folder, F_OK), -1);

    shoal_configure(node, "leave-pool = %.16s", left);
    assert_int_equal(check(node).status, 0);
    shoal_configure(node, "leave-pool =");
    assert_both_refuse(node, "pool");
    shoal_configure(node, "leave-pool = %.16s", left);
    shoal_start(node);
}
