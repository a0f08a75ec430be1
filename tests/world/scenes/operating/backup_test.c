// `shoal backup` and `shoal restore`: what a restored node has, and what the commands refuse.
#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"
#include "tests/world/io/damage.h"

static const char *path_of(struct world *world, const char *name)
{
    return world_text(world, "%s/%s", world_folder(world), name);
}

static void assert_refused(struct command_output output, const char *reason)
{
    assert_int_equal(output.status, 1);
    assert_contains(output.error, reason);
}

static void assert_private(const char *path)
{
    DIR *folder = opendir(path);
    struct stat status;
    assert_non_null(folder);
    for (const struct dirent *entry; (entry = readdir(folder)) != nullptr;) {
        assert_int_equal(fstatat(dirfd(folder), entry->d_name, &status, 0), 0);
        assert_true(strcmp(entry->d_name, "..") == 0 || (status.st_mode & 077) == 0);
    }
    closedir(folder);
}

static void assert_has_share(struct shoal *node, const char *id)
{
    client_read(client_new(node, "visitor"), "shares/%s", id);
}

// Flips a bit of LMDB's magic number.
static void damage_magic(struct shoal *node)
{
    int file = open(world_text(shoal_world(node), "%s/chain/store.mdb", shoal_data(node)), O_RDWR);
    uint8_t byte;
    assert_int_equal(pread(file, &byte, 1, 16), 1);
    byte ^= 1;
    assert_int_equal(pwrite(file, &byte, 1, 16), 1);
    close(file);
}

WORLD_TEST(restored_node_has_keys_accounts_shares_blocks_and_configuration)
{
    struct scene scene = scene_prepare(world);
    const char *saved = path_of(world, "saved");
    shoal_configure(scene.node, "stratum-shares-per-minute = 33");
    scene_start(&scene);
    shoal_run(scene.node, "account add ada --role admin <correct horse battery");
    rig_submit(scene.rig, SHARE_BLOCK);
    const char *grain = rig_submit(scene.rig, SHARE_GRAIN);
    const char *identity = text_at(shoal_ask(scene.node, "dht"), "own.node_id");
    const char *authority = text_at(shoal_ask(scene.node, "status"), "stratum.authority_key");
    const char *made = shoal_run(scene.node, "backup %s --json", saved);
    assert_string_equal(text_at(document_parse(world, made, strlen(made)), "directory"), saved);
    assert_private(saved);
    rig_submit(scene.rig, SHARE_PLAIN); // the node serves on
    shoal_kill(scene.node);

    // Its configuration file has neither a pool nor a daemon.
    struct shoal *restored = shoal_new(world, "restored", &scene.pool);
    shoal_configure(restored, "pool =\nfirst-node =\nstratum-listen =");
    struct command_output output = shoal_try(restored, "restore %s", saved);
    assert_string_equal(output.error, "");
    assert_int_equal(output.status, 0);
    shoal_start(restored);
    assert_string_not_equal(text_at(shoal_ask(restored, "audit"), "entries.0.action"), "restore");
    scene_resume_alone(restored);
    assert_string_equal(text_at(shoal_ask(restored, "dht"), "own.node_id"), identity);
    assert_string_equal(text_at(shoal_ask(restored, "status"), "stratum.authority_key"), authority);
    assert_string_equal(text_at(shoal_ask(restored, "blocks"), "blocks.0.id"),
                        coin_daemon_tip(scene.daemon).id);
    assert_has_share(restored, grain);
    struct client *ada = client_new(restored, "ada");
    assert_int_equal(client_sign_in(ada, "ada", "correct horse battery", nullptr).status, 200);
    assert_contains(client_get(ada, "config").text,
                    "\"stratum-shares-per-minute\",\"value\":\"33\"");
    rig_submit(rig_start(restored, "ben"), SHARE_LINK);
}

WORLD_TEST(backup_has_the_links_blocks_and_books_that_wait_for_a_full_disk)
{
    struct scene scene = scene_begin(world);
    const char *saved = path_of(world, "saved"), *ana = owner_address(world, "devchain", "ana");
    struct shoal *moved = scene_add_node(&scene, "moved");
    shoal_fill_disk(scene.node, true);
    rig_submit(scene.rig, SHARE_BLOCK);
    const char *link = rig_submit(scene.rig, SHARE_LINK);
    shoal_run(scene.node, "backup %s", saved);
    shoal_stop(scene.node);
    shoal_run(moved, "restore %s", saved);
    shoal_start(moved);
    assert_has_share(moved, link);
    assert_int_equal(count_at(shoal_ask(moved, "blocks"), "blocks"), 1);
    struct json_value page = client_read(client_new(moved, "visitor"), "workers/%s?name=rig", ana);
    assert_int_equal(integer_at(page, "worker.shares.accepted"), 2);
}

WORLD_TEST(backup_that_lacks_damaged_records_says_so_until_its_restore)
{
    struct scene scene = scene_begin(world);
    struct shoal *moved = scene_add_node(&scene, "moved");
    struct client *admin = client_with_role(scene.node, "admin");
    const char *saved = path_of(world, "saved"), *member = "\"lost\":\"payments";
    rig_submit(scene.rig, SHARE_BLOCK);
    world_advance(world, 2 * MINUTE);
    rig_submit(scene.rig, SHARE_GRAIN); // its commit empties the cache of pages
    world_advance(world, 100);
    shoal_fill_disk(scene.node, true);
    assert_true(damage_store(scene.node, DAMAGE_PAYMENTS, 1));
    assert_int_equal(shoal_try(scene.node, "backup %s", saved).status, 1);
    struct command_output output = shoal_try(scene.node, "backup %s --json", saved);
    assert_int_equal(output.status, 0);
    const char *lost = text_at(document_parse(world, output.out, strlen(output.out)), "lost");
    assert_contains(output.error, lost);
    assert_contains(shoal_try(moved, "restore %s", saved).error, lost);
    struct answer file = client_get(admin, "backup.tar");
    assert_non_null(memmem(file.text, file.size, member, strlen(member)));
    assert_int_equal(shoal_logged(scene.node, "backup lacks damaged records"), 3);
}

WORLD_TEST(backup_overwrites_nothing_and_leaves_nothing_when_it_fails)
{
    struct scene scene = scene_begin(world);
    const char *saved = path_of(world, "saved"), *failed = path_of(world, "failed");
    shoal_run(scene.node, "backup %s", saved);
    assert_refused(shoal_try(scene.node, "backup %s", saved), "already has a backup");
    assert_refused(shoal_try(scene.node, "backup %s/none/of/these", saved),
                   "parent directory must exist");
    assert_refused(shoal_try(scene_add_node(&scene, "unused"), "backup %s", failed),
                   "has no store");
    assert_int_not_equal(access(failed, F_OK), 0);
}

WORLD_TEST(restored_node_keeps_the_newest_days_of_its_backup_for_databases)
{
    struct scene scene = scene_begin(world);
    assert_true(json_is_null(value_at(shoal_ask(scene.node, "work_scope"), "restored_at_ms")));
    rig_submit(scene.rig, SHARE_PLAIN);
    for (int day = 1; day <= 4; day++) {
        const char *saved = path_of(world, world_text(world, "day-%d", day));
        const char *from = day == 4 ? "2027-01-02" : "1970-01-01";
        const char *work = shoal_run(scene.node, "work --from %s", from);
        shoal_run(scene.node, "backup %s", saved);
        shoal_stop(scene.node);
        shoal_run(scene.node, "restore %s --replace", saved);
        for (int start = 0; start < 2; start++) {
            shoal_start(scene.node);
            scene_resume_alone(scene.node);
            rig_submit(rig_start(scene.node, "ana.rig"), SHARE_PLAIN);
            assert_string_equal(shoal_run(scene.node, "work --restored"), work);
            if (start > 0)
                break;
            shoal_stop(scene.node);
            world_advance(world, DAY);
            coin_daemon_mine(scene.daemon, 1);
        }
    }
    assert_string_equal(text_at(shoal_ask(scene.node, "work_scope"), "restored_from"),
                        "2027-01-02");
}

WORLD_TEST(restore_refuses_an_existing_node_and_an_unfinished_or_newer_backup)
{
    struct scene scene = scene_begin(world);
    struct shoal *fresh = scene_add_node(&scene, "fresh");
    const char *saved = path_of(world, "saved"), *document = path_of(world, "saved/backup.json");
    shoal_run(scene.node, "backup %s", saved);
    assert_refused(shoal_try(scene.node, "restore %s", saved), "already has a node. --replace");
    assert_refused(shoal_try(scene.node, "restore %s --replace", saved), "in use by another");
    rig_submit(scene.rig, SHARE_GRAIN);

    FILE *file = fopen(document, "w");
    fputs("{\"schema\":1000}", file);
    fclose(file);
    assert_refused(shoal_try(fresh, "restore %s", saved), "written by a newer shoal");
    assert_int_equal(unlink(document), 0);
    assert_refused(shoal_try(fresh, "restore %s", saved), "no complete backup");
    assert_int_not_equal(access(shoal_data(fresh), F_OK), 0);
}

WORLD_TEST(stopped_node_with_a_damaged_store_is_saved_and_restored_in_place)
{
    struct scene scene = scene_begin(world);
    const char *saved = path_of(world, "saved"), *grain = rig_submit(scene.rig, SHARE_GRAIN);
    shoal_stop(scene.node);
    damage_magic(scene.node);
    struct command_output output =
        shoal_try(scene.node, "backup %s --config %s.conf", saved, shoal_data(scene.node));
    assert_contains(output.error, "damaged and is repaired");
    assert_int_equal(output.status, 0);
    scene_start(&scene);
    const char *later = rig_submit(scene.rig, SHARE_GRAIN);
    shoal_stop(scene.node);

    shoal_run(scene.node, "restore %s --replace", saved);
    shoal_start(scene.node);
    assert_has_share(scene.node, grain);
    const char *path = world_text(world, "shares/%s", later);
    assert_int_equal(client_get(client_new(scene.node, "visitor"), path).status, 404);
}

WORLD_TEST(node_repairs_its_store_at_the_start)
{
    struct scene scene = scene_begin(world);
    const char *grain = rig_submit(scene.rig, SHARE_GRAIN);
    shoal_stop(scene.node);
    damage_magic(scene.node);
    shoal_start(scene.node);
    assert_has_share(scene.node, grain);
    assert_int_equal(shoal_logged(scene.node, "damaged file repaired"), 1);
    assert_int_equal(shoal_logged(scene.node, "no known record"), 1);
}
