// Each kind of record, file and setting in the program's own tables has a side in a restore. The
// test marks all of them differently in an older and a newer copy of one node, and restores the
// backup of each copy over the other.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/backup/records.h"
#include "node/base/memory.h"
#include "node/config/setup.h"
#include "node/config/table.h"
#include "stratum/v2/certificate_text.h"
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

enum copy { OLDER, NEWER };

struct copies {
    struct world *world;
    struct shoal *nodes[2], *stranger; // the stranger lends valid keys
    const char *first_store;           // its name while the node is in another pool
    bool has_changed_pool;
};

// NOLINTNEXTLINE(cert-env33-c): the test moves files as an owner would
#define SHELL(world, ...) assert_int_equal(system(world_text(world, __VA_ARGS__)), 0)

static const char *data_of(const struct copies *copies, enum copy copy)
{
    return shoal_data(copies->nodes[copy]);
}

static struct store *open_store(struct world *world, const char *data, const char *name)
{
    struct error error;
    SHELL(world, "mkdir -p '%s.open' && mv '%s/chain/%s' '%s.open/store.mdb'", data, data, name,
          data);
    struct store *store = store_lmdb_open(
        &(struct store_lmdb_options){.path = world_text(world, "%s.open", data)}, &error);
    assert_non_null(store);
    return store;
}

static void close_store(struct world *world, struct store *store, const char *data,
                        const char *name)
{
    assert_true(store_close(store));
    SHELL(world, "mv '%s.open/store.mdb' '%s/chain/%s'", data, data, name);
}

// As the number of a notification, the newer mark is the higher one.
static struct bytes_view mark_of(enum copy copy)
{
    return (struct bytes_view){(const uint8_t *)(copy == OLDER ? "~~mark-1" : "~~mark-2"), 8};
}

static void mark_records(const struct copies *copies, enum copy copy, const char *name)
{
    struct store *store = open_store(copies->world, data_of(copies, copy), name);
    for (enum record_kind kind = 0; kind < RECORD_KINDS_COUNT; kind++)
        record_put(store, kind, mark_of(copy), RECORD_NO_KEY);
    close_store(copies->world, store, data_of(copies, copy), name);
}

// `books` is the copy from which the records of SIDE_BACKUP must be.
static void assert_records(const struct copies *copies, enum copy target, const char *name,
                           enum copy books)
{
    struct store *store = open_store(copies->world, data_of(copies, target), name);
    for (enum record_kind kind = 0; kind < RECORD_KINDS_COUNT; kind++) {
        enum record_side side = backup_record_side(kind);
        enum copy wanted = side == SIDE_BACKUP ? books : NEWER;
        if (side == SIDE_UNKNOWN)
            fail_msg("record kind %d needs a side in node/api/backup/records.c", kind);
        if (record_any(store, kind, mark_of(wanted)) != FOUND_YES ||
            record_any(store, kind, mark_of(!wanted)) != FOUND_NO)
            fail_msg("record kind %d in %s is not whole from copy %d", kind, name, wanted);
    }
    close_store(copies->world, store, data_of(copies, target), name);
}

// These are in no backup, or have a rule and a test of their own.
static bool is_marked(const struct config_row *row)
{
    char word[64];
    snprintf(word, sizeof(word), " %s ", row->name);
    return !row->is_program && strstr(" config data pool leave-pool proxy ", word) == nullptr;
}

static void set_any_value(struct config *setup, const struct config_row *row)
{
    static const char *const values[] = {
        "127.0.0.1:7",
        "http://host",
        "stratum+tcp://host:7",
        "7",
        "1",
        "60",
        "3600",
        "all",
        "EUR",
        "5ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2e75ec2"};
    struct error wrong = {};
    for (size_t i = 0; i < sizeof(values) / sizeof(values[0]); i++) {
        if (config_setup_set(setup, row->name, values[i], &wrong))
            return;
    }
    if (!config_setup_set(setup, row->name, row->default_text, &wrong))
        fail_msg("%s needs a value in this test", row->name);
}

static struct config *read_setup(const struct copies *copies, enum copy copy)
{
    struct error error;
    struct config *setup = memory_new(1, sizeof(*setup));
    if (!config_setup_read(world_text(copies->world, "%s/setup.conf", data_of(copies, copy)), setup,
                           &error))
        fail_msg("%s", error.text);
    return setup;
}

// Each setting is in just one copy, so the owner has added half of them and removed the others.
static void mark_settings(const struct copies *copies, enum copy copy)
{
    struct error error;
    struct config *setup = read_setup(copies, copy);
    struct buffer text = buffer_init(SIZE_MAX);
    for (size_t i = 0; config_row(i) != nullptr; i++) {
        if (is_marked(config_row(i)))
            config_setup_remove(setup, config_row(i)->name);
        if (is_marked(config_row(i)) && i % 2 == copy)
            set_any_value(setup, config_row(i));
    }
    config_setup_write(setup, data_of(copies, copy), &text);
    assert_true(backup_write(data_of(copies, copy), "setup.conf", &text, &error));
    buffer_clear(&text);
    free(setup);
}

static void assert_settings(const struct copies *copies, enum copy target)
{
    struct config *setup = read_setup(copies, target);
    for (size_t i = 0; config_row(i) != nullptr; i++) {
        if (is_marked(config_row(i)) && (setup->given[i] == CONFIG_LAYER_SETUP) != (i % 2 == NEWER))
            fail_msg("%s is not that of the newer side", config_row(i)->name);
    }
    free(setup);
}

// The newer copy gets another content of each file. It has moved its authority key offline.
static void mark_files(const struct copies *copies)
{
    struct world *world = copies->world;
    const char *data = data_of(copies, NEWER), *lent = shoal_data(copies->stranger);
    SHELL(world, "cd '%s' && cp miners-tls.pem '%s'", lent, data);
    SHELL(world, "cd '%s' && echo later | tee lockouts audit.log.1 >notes.txt", data);
    shoal_run(copies->nodes[NEWER], "token create --role viewer --label later");
    struct v2_whole_certificate whole = {.sent = {.valid_until = UINT32_MAX}};
    const uint8_t secret[CURVE_SECRET_SIZE] = {1};
    char text[V2_CERTIFICATE_TEXT_SIZE];
    assert_true(
        curve_public(secret, &whole.authority) &&
        v2_server_key_read(shoal_run(copies->nodes[NEWER], "certificate request"), &whole.server) &&
        v2_certificate_sign_period(&whole.sent, secret, &whole.server, world_env(world)));
    v2_certificate_text_write(&whole, text);
    SHELL(world, "rm '%s/authority.key'", data);
    shoal_run(copies->nodes[NEWER], "certificate install - <%s", text);
}

static struct hash256 hash_of(const char *folder, const char *name)
{
    struct error ignored;
    struct backup_file file = {};
    snprintf(file.name, sizeof(file.name), "%s", name);
    (void)backup_measure(folder, &file, &ignored);
    return file.sha256;
}

static void assert_files(const struct copies *copies, enum copy target)
{
    const char *name, *data = data_of(copies, target);
    const char *saved[] = {world_text(copies->world, "%s.saved", data_of(copies, OLDER)),
                           world_text(copies->world, "%s.saved", data_of(copies, NEWER))};
    for (size_t i = 0; (name = backup_node_file(i)) != nullptr; i++) {
        enum backup_part_kind part = backup_part_of(name);
        const struct hash256 found = hash_of(data, name), older = hash_of(saved[OLDER], name),
                             newer = hash_of(saved[NEWER], name);
        const struct hash256 *wanted = part == PART_IDENTITY && target == NEWER ? &older : &newer;
        if (part == PART_OTHER || (part != PART_IDENTITY && hash_equal(&older, &newer)))
            fail_msg("%s needs a part in node/api/backup/plan.c, and a change here", name);
        if (part != PART_HISTORY && !hash_equal(&found, wanted))
            fail_msg("%s is not from its side", name);
    }
    const struct hash256 notes = hash_of(data, "notes.txt"),
                         later = hash_of(saved[NEWER], "notes.txt");
    assert_true(hash_equal(&notes, &later));
}

// A file that a new feature writes must be in the table, too.
static void assert_files_are_known(const char *data)
{
    struct error error;
    struct backup_files files = {.count = 0};
    assert_true(backup_list(data, &files, &error));
    for (size_t i = 0; i < files.count; i++) {
        if (backup_part_of(files.items[i].name) == PART_OTHER)
            fail_msg("%s needs a part in node/api/backup/plan.c", files.items[i].name);
    }
    backup_files_clear(&files);
}

static void change_pool(struct scene *scene)
{
    const char *body = "{'pool':'new','pool_name':'second','hashrate':'1 kH/s'}";
    scene_start(scene);
    assert_contains(client_post(client_with_role(scene->node, "admin"), "settings/pool", body).text,
                    "\"is_saved\":true");
    world_advance(scene->world, 10 * SECOND);
    shoal_stop(scene->node);
}

static struct copies begin(struct world *world, bool changes_pool)
{
    struct scene scene = scene_prepare(world);
    struct copies copies = {.world = world,
                            .nodes = {scene_add_node(&scene, "older"), scene.node},
                            .stranger = scene_add_node(&scene, "stranger"),
                            .has_changed_pool = changes_pool};
    const char *older = data_of(&copies, OLDER), *newer = data_of(&copies, NEWER);
    scene_use_setup(&scene);
    shoal_start(scene.node);
    shoal_start(copies.stranger);
    shoal_run(scene.node, "token create --role viewer --label first");
    copies.first_store =
        world_text(world, "%.16s.mdb", text_at(shoal_ask(scene.node, "status"), "pool.id"));
    shoal_stop(copies.stranger);
    shoal_stop(scene.node);
    assert_files_are_known(newer);
    SHELL(world, "cp -a '%s' '%s' && echo first >'%s/notes.txt'", newer, older, older);
    if (changes_pool)
        change_pool(&scene);
    return copies;
}

static void restore_and_compare(struct world *world, enum copy target, bool has_new_identity,
                                bool changes_pool)
{
    const struct copies copies = begin(world, changes_pool);
    const char *older = data_of(&copies, OLDER), *newer = data_of(&copies, NEWER);
    for (enum copy copy = OLDER; copy <= NEWER; copy++) {
        if (copy == NEWER) { // it has had the marks of the older copy, too
            SHELL(world, "cp '%s/changes.json' '%s'", older, newer);
            mark_files(&copies);
        }
        if (copy == NEWER && has_new_identity)
            SHELL(world, "cp '%s/identity.key' '%s'", shoal_data(copies.stranger), newer);
        if (copy == NEWER && changes_pool)
            mark_records(&copies, copy, copies.first_store);
        mark_records(&copies, copy, "store.mdb");
        mark_settings(&copies, copy);
        shoal_run(copies.nodes[copy], "backup %s.saved", data_of(&copies, copy));
    }
    const char *out = shoal_run(copies.nodes[target], "restore %s.saved --replace --json",
                                data_of(&copies, !target));
    struct json_value result = document_parse(world, out, strlen(out));
    assert_string_equal(text_at(result, "side"), target == NEWER ? "node" : "backup");
    assert_int_equal(truth_at(result, "changes_pool"), changes_pool && target == OLDER);
    assert_files(&copies, target);
    assert_settings(&copies, target);
    bool stays_away = changes_pool && target == NEWER;
    assert_records(&copies, target, stays_away ? copies.first_store : "store.mdb", !target);
    if (stays_away)
        assert_records(&copies, target, "store.mdb", NEWER);
    if (changes_pool) // the other store of the first pool is still there
        assert_true(
            backup_has(data_of(&copies, target), world_text(world, "chain/%s%s", copies.first_store,
                                                            stays_away ? ".1" : "")));
}

WORLD_TEST(each_record_file_and_setting_comes_from_its_side)
{
    for (unsigned i = 0; i < 8; i++) {
        world = world_begin_again(world);
        restore_and_compare(world, i % 2, (i & 2) != 0, (i & 4) != 0);
    }
}
