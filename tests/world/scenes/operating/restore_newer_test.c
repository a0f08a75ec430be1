// A restore takes away nothing that the owner has done since the backup.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "tests/world/actors/inbox.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

static struct scene begin(struct world *world)
{
    struct scene scene = scene_prepare(world);
    scene_use_setup(&scene);
    scene_start(&scene);
    return scene;
}

static struct answer act(struct shoal *node, const char *path, const char *body)
{
    struct answer answer = client_post(client_with_role(node, "admin"), path, body);
    if (answer.status != 200)
        fail_msg("%s", answer.text);
    world_advance(shoal_world(node), 10 * SECOND);
    return answer;
}

static const char *back_up(struct shoal *node, const char *name)
{
    const char *path =
        world_text(shoal_world(node), "%s/%s", world_folder(shoal_world(node)), name);
    shoal_run(node, "backup %s", path);
    return path;
}

// Returns the side that has counted. The node is stopped afterwards.
static const char *restore(struct shoal *node, const char *saved, const char *flags)
{
    if (shoal_is_running(node))
        shoal_stop(node);
    const char *out = shoal_run(node, "restore %s --replace --json%s", saved, flags);
    return text_at(document_parse(shoal_world(node), out, strlen(out)), "side");
}

// A machine whose node has no settings but those of a backup.
static struct shoal *add_machine(const struct scene *scene, const char *saved)
{
    struct shoal *node = scene_add_node(scene, "moved");
    shoal_configure(node, "pool =\nfirst-node =\ndaemon =");
    shoal_run(node, "restore %s", saved);
    return node;
}

static const char *pool_of(struct shoal *node)
{
    return text_at(shoal_ask(node, "status"), "pool.name");
}

static const char *invitation_of(struct shoal *node)
{
    return shoal_run(node, "invite --address %s:8400", host_ip(shoal_host(node)));
}

static void add_receiver(struct shoal *node, const char *host)
{
    shoal_ask(node, "{\"command\":\"notifications/add\",\"url\":\"http://%s/\"}", host);
}

static size_t count_receivers(struct shoal *node)
{
    return count_at(shoal_ask(node, "notifications"), "receivers");
}

static void remove_receiver(struct shoal *node)
{
    shoal_ask(node, "{\"command\":\"notifications/remove\",\"id\":\"%s\"}",
              text_at(shoal_ask(node, "notifications"), "receivers.0.id"));
}

WORLD_TEST(removed_receiver_stays_removed_and_a_new_one_gets_the_news)
{
    struct inbox *former = inbox_new(world, "former"), *present = inbox_new(world, "present");
    struct scene scene = begin(world);
    add_receiver(scene.node, "former");
    const char *saved = back_up(scene.node, "saved");
    remove_receiver(scene.node);
    assert_string_equal(restore(scene.node, saved, ""), "node");
    shoal_start(scene.node);
    assert_int_equal(count_receivers(scene.node), 0);
    add_receiver(scene.node, "present");
    restore(scene.node, saved, "");
    coin_daemon_stop(scene.daemon);
    shoal_start(scene.node);
    size_t count = inbox_count(former, nullptr);
    world_until(world, inbox_count(present, "\"code\":\"daemon\"") > 0, HOUR);
    assert_int_equal(inbox_count(former, nullptr), count);
}

WORLD_TEST(receivers_of_a_lost_store_come_from_the_backup)
{
    for (int has_run = 0; has_run < 2; has_run++) {
        world = world_begin_again(world);
        struct scene scene = begin(world);
        add_receiver(scene.node, "hook");
        const char *saved = back_up(scene.node, "saved");
        shoal_stop(scene.node);
        assert_int_equal(unlink(world_text(world, "%s/chain/store.mdb", shoal_data(scene.node))),
                         0);
        if (has_run)
            shoal_start(scene.node);
        assert_string_equal(restore(scene.node, saved, ""), "node");
        shoal_start(scene.node);
        assert_int_equal(count_receivers(scene.node), 1);
    }
}

WORLD_TEST(setting_that_was_deleted_from_the_file_does_not_return)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "notify = http://former/");
    scene_start(&scene);
    const char *saved = back_up(scene.node, "saved");
    shoal_configure(scene.node, "notify =");
    restore(scene.node, saved, "");
    shoal_start(scene.node);
    assert_int_equal(count_receivers(scene.node), 0);
    restore(scene.node, saved, " --all");
    shoal_start(scene.node);
    assert_int_equal(count_receivers(scene.node), 1);
}

enum change { BY_TOKEN, BY_BAN, BY_RECEIVER, BY_SETTINGS, BY_RELOAD, BY_RESTART, BY_HAND, CHANGES };

static void edit_by_hand(struct shoal *node)
{
    const char *line = world_text(shoal_world(node), "sed -i '2a coin-price = 7' '%s/setup.conf'",
                                  shoal_data(node));
    assert_int_equal(system(line), 0); // NOLINT(cert-env33-c): as an owner does it
}

static void make_change(struct shoal *node, enum change change, struct client *admin)
{
    if (change == BY_TOKEN)
        shoal_run(node, "token create --role viewer --label later");
    if (change == BY_BAN)
        shoal_ask(node, "{\"command\":\"miners/ban\",\"address\":\"192.0.2.7\"}");
    if (change == BY_RECEIVER)
        add_receiver(node, "hook");
    if (change == BY_SETTINGS)
        assert_int_equal(client_post(admin, "settings/prices", "{'coin_price':'7'}").status, 200);
    if (change == BY_RELOAD || change == BY_RESTART)
        shoal_configure(node, "coin-price = 7");
    if (change == BY_RELOAD)
        shoal_run(node, "reload");
    shoal_stop(node);
    if (change == BY_RESTART)
        shoal_start(node);
    if (change == BY_HAND)
        edit_by_hand(node);
}

WORLD_TEST(last_backup_of_a_move_wins_over_the_trial_after_each_kind_of_change)
{
    for (enum change change = 0; change < CHANGES; change++) {
        world = world_begin_again(world);
        struct scene scene = begin(world);
        struct client *admin = client_with_role(scene.node, "admin");
        struct shoal *moved = add_machine(&scene, back_up(scene.node, "first"));
        make_change(scene.node, change, admin);
        const char *last = back_up(scene.node, "last");
        for (int i = 0; i < 2; i++) { // neither a start nor a refused request is a change
            shoal_start(moved);
            assert_int_equal(client_get(client_new(moved, "visitor"), "audit").status, 401);
            shoal_run(moved, "reload");
            world_advance(world, MINUTE);
            shoal_stop(moved);
        }
        if (strcmp(restore(moved, last, ""), "backup") != 0)
            fail_msg("change %d was not seen", change);
        assert_string_equal(restore(moved, last, ""), "node");
    }
}

WORLD_TEST(sign_in_is_no_change)
{
    struct scene scene = begin(world);
    shoal_run(scene.node, "account add ada --role admin <correct horse battery");
    struct shoal *moved = add_machine(&scene, back_up(scene.node, "first"));
    add_receiver(scene.node, "hook");
    shoal_start(moved);
    assert_int_equal(
        client_sign_in(client_new(moved, "ada"), "ada", "correct horse battery", nullptr).status,
        200);
    assert_string_equal(restore(moved, back_up(scene.node, "last"), ""), "backup");
}

WORLD_TEST(owner_chooses_once_if_both_have_changed)
{
    for (int keeps = 0; keeps < 2; keeps++) {
        world = world_begin_again(world);
        struct scene scene = begin(world);
        struct shoal *moved = add_machine(&scene, back_up(scene.node, "first"));
        add_receiver(scene.node, "hook");
        const char *last = back_up(scene.node, "last");
        shoal_run(moved, "token create --role viewer --label here");
        assert_int_equal(shoal_try(moved, "restore %s --replace", last).status, 1);
        assert_int_equal(shoal_try(moved, "restore %s --replace --keep --all", last).status, 2);
        assert_string_equal(restore(moved, last, keeps ? " --keep" : " --all"),
                            keeps ? "node" : "backup");
        assert_string_equal(restore(moved, last, ""), "node");
        shoal_start(moved);
        assert_int_equal(count_receivers(moved), !keeps);
        assert_int_equal(count_at(shoal_ask(moved, "tokens"), "tokens"), keeps);
    }
}

WORLD_TEST(backup_without_a_history_is_the_older_side)
{
    struct scene scene = begin(world);
    shoal_stop(scene.node);
    assert_int_equal(unlink(world_text(world, "%s/changes.json", shoal_data(scene.node))), 0);
    const char *saved = back_up(scene.node, "saved");
    shoal_run(scene.node, "token create --role viewer --label later");
    assert_int_equal(unlink(world_text(world, "%s/identity.key", shoal_data(scene.node))), 0);
    shoal_start(scene.node);
    assert_string_equal(restore(scene.node, saved, ""), "node");

    struct shoal *moved = add_machine(&scene, saved); // it has not made that backup
    assert_int_equal(shoal_try(moved, "restore %s --replace", saved).status, 1);
}

WORLD_TEST(edit_between_a_restore_and_its_first_start_is_a_change)
{
    for (int starts = 0; starts < 2; starts++) {
        world = world_begin_again(world);
        struct scene scene = begin(world);
        struct shoal *moved = add_machine(&scene, back_up(scene.node, "first"));
        add_receiver(scene.node, "hook");
        edit_by_hand(moved);
        if (starts) {
            shoal_start(moved);
            shoal_stop(moved);
        }
        assert_int_equal(
            shoal_try(moved, "restore %s --replace", back_up(scene.node, "last")).status, 1);
    }
}

WORLD_TEST(lost_settings_return_although_the_node_has_run_without_them)
{
    struct scene scene = scene_begin(world);
    act(scene.node, "settings/seeds", "{'private':'1'}");
    const char *saved = back_up(scene.node, "saved");
    shoal_stop(scene.node);
    assert_int_equal(unlink(world_text(world, "%s/setup.conf", shoal_data(scene.node))), 0);
    shoal_start(scene.node);
    restore(scene.node, saved, "");
    shoal_start(scene.node);
    assert_true(truth_at(shoal_ask(scene.node, "dht"), "is_private"));
}

WORLD_TEST(restore_that_would_replace_what_is_not_lost_is_refused)
{
    struct scene scene = begin(world);
    struct shoal *other = scene_add_node(&scene, "other");
    const char *saved = back_up(scene.node, "saved");
    shoal_start(other);
    shoal_stop(other);
    assert_int_equal(shoal_try(other, "restore %s --replace --keep", saved).status, 1);
    shoal_stop(scene.node);
    assert_int_equal(chmod(world_text(world, "%s/authority.key", shoal_data(scene.node)), 0644), 0);
    assert_contains(shoal_try(scene.node, "restore %s --replace", saved).error, "authority.key");
}

#define NEW_POOL "{'pool':'new','pool_name':'second','hashrate':'1 kH/s'}"

WORLD_TEST(backup_of_an_earlier_pool_changes_neither_pool_nor_secret)
{
    struct scene scene = begin(world);
    struct shoal *node = scene.node;
    const char *first =
        world_text(world, "{'pool':'%.16s'}", text_at(shoal_ask(node, "status"), "pool.id"));
    rig_submit(scene.rig, SHARE_BLOCK);
    const char *block = world_text(world, "%s", coin_daemon_tip(scene.daemon).id);
    coin_daemon_mine(scene.daemon, 400); // too long ago for the scan of a new store
    act(node, "settings/seeds", "{'private':'1'}");
    const char *saved = back_up(node, "saved");
    act(node, "settings/seeds", "{'new_secret':'1'}");
    const char *invitation = invitation_of(node);
    shoal_stop(node);
    assert_int_equal(unlink(world_text(world, "%s/chain/store.mdb", shoal_data(node))), 0);
    shoal_start(node);
    act(node, "settings/pool", NEW_POOL);
    assert_null(strstr(shoal_run(node, "payouts --csv --all"), block));

    assert_string_equal(restore(node, saved, ""), "node");
    shoal_start(node);
    scene_await_work(node);
    assert_string_equal(pool_of(node), "second");
    assert_true(truth_at(shoal_ask(node, "dht"), "is_found"));
    assert_contains(shoal_run(node, "address %s --json", rig_address(scene.rig)), block);
    act(node, "settings/pool", first);
    assert_string_equal(invitation_of(node), invitation);
    assert_false(truth_at(shoal_ask(node, "dht"), "is_found"));
}

WORLD_TEST(pool_that_a_backup_replaces_keeps_its_chain_for_a_return)
{
    struct scene scene = begin(world);
    struct shoal *node = scene.node;
    const char *saved = back_up(node, "saved"), *name = pool_of(node);
    struct shoal *stranger = scene_add_stranger(&scene);
    shoal_start(stranger);
    act(node, "settings/pool",
        world_text(world, "{'pool':'%.*s'}", (int)strcspn(invitation_of(stranger), "\n"),
                   invitation_of(stranger)));
    scene_await_work(node);
    const char *second =
        world_text(world, "{'pool':'%.16s'}", text_at(shoal_ask(node, "status"), "pool.id"));
    const char *link = rig_submit(rig_start(node, "ben"), SHARE_LINK);
    shoal_stop(stranger); // no peer can supply the chain again
    assert_string_equal(restore(node, saved, " --all"), "backup");
    shoal_start(node);
    assert_string_equal(pool_of(node), name);
    act(node, "settings/pool", second);
    assert_string_equal(text_at(shoal_ask(node, "status"), "tip.id"), link);
}

WORLD_TEST(newer_backup_of_another_pool_has_the_newer_secret_of_the_first_one)
{
    struct scene scene = begin(world);
    const char *first =
        world_text(world, "{'pool':'%.16s'}", text_at(shoal_ask(scene.node, "status"), "pool.id"));
    act(scene.node, "settings/seeds", "{'private':'1'}");
    struct shoal *moved = add_machine(&scene, back_up(scene.node, "first"));
    act(scene.node, "settings/seeds", "{'new_secret':'1'}");
    const char *invitation = shoal_run(scene.node, "invite --address node:8400");
    act(scene.node, "settings/pool", NEW_POOL);
    assert_string_equal(restore(moved, back_up(scene.node, "last"), ""), "backup");
    shoal_stop(scene.node);
    shoal_start(moved);
    act(moved, "settings/pool", first);
    assert_string_equal(shoal_run(moved, "invite --address node:8400"), invitation);
}

WORLD_TEST(replaced_secret_survives_a_move_with_the_old_invitation)
{
    struct scene scene = begin(world);
    act(scene.node, "settings/seeds", "{'private':'1'}");
    const char *old = invitation_of(scene.node);
    act(scene.node, "settings/seeds", "{'new_secret':'1'}");
    const char *invitation = shoal_run(scene.node, "invite --address node:8400");
    struct shoal *moved = scene_add_node(&scene, "moved");
    shoal_configure(moved, "pool = %s\nfirst-node =", old);
    shoal_run(moved, "restore %s", back_up(scene.node, "saved"));
    shoal_stop(scene.node);
    for (int start = 0; start < 2; start++) { // the first one tidies the restored settings
        shoal_start(moved);
        assert_string_equal(shoal_run(moved, "invite --address node:8400"), invitation);
        shoal_stop(moved);
    }
}

WORLD_TEST(backup_brings_no_configuration_file)
{
    struct scene scene = begin(world);
    FILE *file = fopen(world_text(world, "%s/shoal.conf", shoal_data(scene.node)), "w");
    assert_non_null(file);
    fputs("notify-program = /bin/true\n", file);
    fclose(file);
    const char *saved = back_up(scene.node, "saved");
    assert_int_equal(access(world_text(world, "%s/shoal.conf", saved), F_OK), 0);
    struct shoal *moved = add_machine(&scene, saved);
    assert_int_equal(access(world_text(world, "%s/shoal.conf", shoal_data(moved)), F_OK), -1);
}

WORLD_TEST(node_in_another_pool_gets_the_receivers_of_its_lost_store_back)
{
    struct scene scene = begin(world);
    add_receiver(scene.node, "hook");
    const char *saved = back_up(scene.node, "saved");
    act(scene.node, "settings/pool", NEW_POOL);
    shoal_stop(scene.node);
    assert_int_equal(unlink(world_text(world, "%s/chain/store.mdb", shoal_data(scene.node))), 0);
    restore(scene.node, saved, "");
    shoal_start(scene.node);
    assert_string_equal(pool_of(scene.node), "second");
    assert_int_equal(count_receivers(scene.node), 1);
}

WORLD_TEST(pool_of_the_configuration_file_stays_also_without_a_history)
{
    struct scene scene = scene_begin(world);
    struct shoal *node = scene.node, *stranger = scene_add_stranger(&scene);
    const char *data = shoal_data(node), *history = world_text(world, "%s/changes.json", data);
    const char *id = text_at(shoal_ask(node, "status"), "pool.id");
    assert_int_equal(unlink(history), 0);
    const char *saved = back_up(node, "saved");
    shoal_stop(node);
    shoal_configure(node, "pool = %s.pool\nleave-pool = %.16s", shoal_data(stranger), id);
    shoal_start(node);
    shoal_stop(node);
    assert_int_equal(unlink(history), 0);
    assert_int_equal(
        shoal_try(node, "restore %s --replace --all --config %s.conf", saved, data).status, 1);
    restore(node, saved, world_text(world, " --config %s.conf", data));
    shoal_start(node);
    assert_string_equal(pool_of(node), "other");
}

static void assert_first_node_has_ended(struct shoal *node)
{
    shoal_start(node);
    world_advance(shoal_world(node), 5 * MINUTE);
    struct json_value status = shoal_ask(node, "status");
    assert_string_equal(text_at(status, "choice.jobs"), "solo");
    assert_contains(shoal_run(node, "status"), "shoal first-node on");
    shoal_run(node, "first-node on");
    scene_await_work(node);
    assert_string_equal(text_at(shoal_ask(node, "status"), "choice.jobs"), "pool");
    shoal_stop(node);
}

WORLD_TEST(each_restore_ends_first_node_however_it_was_set)
{
    for (int is_saved = 0; is_saved < 2; is_saved++) {
        world = world_begin_again(world);
        struct scene scene = is_saved ? begin(world) : scene_begin(world);
        const char *saved = back_up(scene.node, "saved");
        shoal_stop(scene.node);
        assert_contains(shoal_run(scene.node, "restore %s --replace", saved),
                        "shoal first-node on");
        assert_first_node_has_ended(scene.node);
        shoal_start(scene.node);
        const char *renewed = back_up(scene.node, "renewed");
        shoal_configure(scene.node, "first-node =");
        restore(scene.node, saved, "");
        assert_first_node_has_ended(scene.node);
        assert_first_node_has_ended(add_machine(&scene, is_saved ? renewed : saved));
    }
}

WORLD_TEST(site_keeps_first_node)
{
    struct scene scene = scene_prepare(world);
    shoal_configure(scene.node, "site = 1");
    scene_start(&scene);
    restore(scene.node, back_up(scene.node, "saved"), "");
    shoal_start(scene.node);
    assert_true(truth_at(shoal_ask(scene.node, "dht"), "is_found"));
}

WORLD_TEST(collected_news_of_blocks_is_not_sent_again)
{
    struct inbox *hook = inbox_new(world, "hook");
    struct scene scene = begin(world);
    add_receiver(scene.node, "hook");
    world_advance(world, MINUTE);
    for (int i = 0; i < 4; i++) {
        rig_submit(scene.rig, SHARE_BLOCK);
        world_advance(world, 20 * SECOND);
    }
    const char *saved = back_up(scene.node, "saved");
    size_t before = inbox_count(hook, "\"event\":\"block");
    world_advance(world, 2 * HOUR);
    size_t count = inbox_count(hook, "\"event\":\"block");
    assert_true(count > before);
    for (int i = 0; i < 2; i++) {
        restore(scene.node, saved, i == 0 ? "" : " --all");
        shoal_start(scene.node);
        world_advance(world, 2 * HOUR);
        assert_int_equal(inbox_count(hook, "\"event\":\"block"), count);
    }
}
