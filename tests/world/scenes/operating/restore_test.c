// `shoal restore` takes a backup whole or not at all, and a backup is as current as its node.
#include <fcntl.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>
#include "tests/world/actors/scene.h"
#include "tests/world/client.h"
#include "tests/world/command.h"

static const char *const names[] = {
    "backup.json",   "chain/store.mdb", "pool",          "setup.conf", "identity.key",
    "authority.key", "miners-tls.pem",  "accounts.json", "audit.log",
};
#define NAMES_COUNT (sizeof(names) / sizeof(names[0]))

enum damage { CUT, EMPTY, MISSING, PLACEHOLDER, ZEROS, FLIPPED, DAMAGES_COUNT };

static const char *path_of(struct world *world, const char *folder, const char *name)
{
    return world_text(world, "%s/%s", folder, name);
}

// The caller clears the buffer, which ends with a zero that does not count.
static struct buffer read_file(const char *path)
{
    int file = open(path, O_RDONLY | O_CLOEXEC);
    assert_true(file >= 0);
    size_t size = (size_t)lseek(file, 0, SEEK_END);
    struct buffer content = buffer_init(size + 1);
    assert_true(buffer_reserve(&content, size + 1));
    assert_int_equal(pread(file, content.data, size, 0), size);
    content.data[content.size = size] = 0;
    close(file);
    return content;
}

static void write_file(const char *path, const void *data, size_t size)
{
    int file = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    assert_int_equal(write(file, data, size), size);
    close(file);
}

// In the document, the flipped bit hides the list of files.
static void flip(struct buffer *content)
{
    uint8_t *list = memmem(content->data, content->size, "\"files\"", strlen("\"files\""));
    *(list != nullptr ? list + 1 : content->data + content->size / 2) ^= 1;
}

static void damage_file(const char *path, enum damage damage)
{
    static const char placeholder[] = "This file is in the cloud\n";
    struct buffer content = read_file(path);
    size_t half = content.size / 2;
    while (content.data[half - 1] == '\n') // without a hash, a cut between lines leaves no trace
        half++;
    if (damage == ZEROS) // space that was reserved, but never written
        memset(content.data + content.size / 8, 0, content.size - content.size / 8);
    if (damage == FLIPPED)
        flip(&content);
    write_file(path, content.data, damage == CUT ? half : damage == EMPTY ? 0 : content.size);
    if (damage == PLACEHOLDER)
        write_file(path, placeholder, strlen(placeholder));
    if (damage == MISSING)
        unlink(path);
    buffer_clear(&content);
}

// Changes if a file of the data directory is written, renamed or added.
static const char *fingerprint(struct shoal *node)
{
    static const char *const watched[] = {".", "chain", "chain/store.mdb", "identity.key"};
    struct world *world = shoal_world(node);
    const char *text = "";
    for (size_t i = 0; i < 4; i++) {
        struct stat status;
        assert_int_equal(stat(path_of(world, shoal_data(node), watched[i]), &status), 0);
        text = world_text(world, "%s %llu %lld.%ld", text, (unsigned long long)status.st_ino,
                          (long long)status.st_ctim.tv_sec, status.st_ctim.tv_nsec);
    }
    return text;
}

// Returns the backup of a node that has all files. The node is stopped afterwards.
static const char *save_and_stop(struct scene *scene)
{
    struct world *world = shoal_world(scene->node);
    const char *saved = path_of(world, world_folder(world), "saved");
    shoal_run(scene->node, "account add ada --role admin <correct horse battery");
    rig_submit(scene->rig, SHARE_LINK);
    shoal_run(scene->node, "backup %s", saved);
    shoal_stop(scene->node);
    return saved;
}

static void assert_damage_is_refused(struct shoal *node, const char *saved, const char *name,
                                     enum damage damage)
{
    const char *path = path_of(shoal_world(node), saved, name), *before = fingerprint(node);
    struct buffer intact = read_file(path);
    damage_file(path, damage);
    struct command_output output = shoal_try(node, "restore %s --replace", saved);
    write_file(path, intact.data, intact.size);
    buffer_clear(&intact);
    if (output.status != 1 || strstr(output.error, path) == nullptr)
        fail_msg("%s with damage %d: status %d: %s", name, damage, output.status, output.error);
    assert_string_equal(fingerprint(node), before);
}

WORLD_TEST(each_damage_of_each_file_is_named_and_changes_nothing)
{
    struct scene scene = scene_begin(world);
    const char *saved = save_and_stop(&scene);
    for (size_t i = 0; i < NAMES_COUNT; i++) {
        for (enum damage damage = 0; damage < DAMAGES_COUNT; damage++)
            assert_damage_is_refused(scene.node, saved, names[i], damage);
    }
    shoal_run(scene.node, "restore %s --replace", saved);
}

WORLD_TEST(backup_without_hashes_is_checked_by_the_structure_of_its_files)
{
    struct scene scene = scene_begin(world);
    const char *saved = save_and_stop(&scene), *path = path_of(world, saved, "backup.json");
    struct buffer document = read_file(path);
    char *files = strstr((char *)document.data, ",\"files\"");
    *files = '}';
    write_file(path, document.data, (size_t)(files + 1 - (char *)document.data));
    buffer_clear(&document);
    for (size_t i = 0; i < NAMES_COUNT; i++) {
        for (enum damage damage = 0; damage < FLIPPED; damage++)
            assert_damage_is_refused(scene.node, saved, names[i], damage);
    }
    assert_damage_is_refused(scene.node, saved, "identity.key", FLIPPED);
    assert_damage_is_refused(scene.node, saved, "authority.key", FLIPPED);
    struct command_output output = shoal_try(scene.node, "restore %s --replace", saved);
    assert_contains(output.error, "has no hashes");
    assert_int_equal(output.status, 0);
}

WORLD_TEST(restore_of_all_removes_later_accounts_and_keeps_files_of_the_operator)
{
    struct scene scene = scene_begin(world);
    const char *saved = path_of(world, world_folder(world), "saved");
    const char *notes = path_of(world, shoal_data(scene.node), "notes.txt");
    shoal_run(scene.node, "backup %s", saved);
    shoal_run(scene.node, "account add ada --role admin <correct horse battery");
    shoal_stop(scene.node);
    write_file(notes, "mine", 4);
    shoal_run(scene.node, "restore %s --replace --all", saved);
    shoal_start(scene.node);
    assert_int_equal(count_at(shoal_ask(scene.node, "accounts"), "accounts"), 0);
    assert_int_equal(access(notes, F_OK), 0);
}

static const char *text_of(struct world *world, const char *folder, const char *name)
{
    struct buffer content = read_file(path_of(world, folder, name));
    const char *text = world_text(world, "%s", (const char *)content.data);
    buffer_clear(&content);
    return text;
}

static void save_seeds(struct shoal *node, const char *members)
{
    const char *body = world_text(shoal_world(node), "{'mode':'save',%s}", members);
    assert_int_equal(client_post(client_with_role(node, "admin"), "settings/seeds", body).status,
                     200);
    world_advance(shoal_world(node), 15 * SECOND);
}

// The value in setup.conf, or "".
static const char *secret_of(struct world *world, const char *folder)
{
    const char *line = strstr(text_of(world, folder, "setup.conf"), "\nsecret = ");
    return line == nullptr
               ? ""
               : world_text(world, "%.64s", strchr(line, '=') + strspn(strchr(line, '='), "= \""));
}

// Makes a backup of a private pool's node. Its secret, tokens and audit log change afterwards.
static const char *save_and_withdraw(struct scene *scene, const char *members)
{
    const char *saved = path_of(scene->world, world_folder(scene->world), "saved");
    scene_use_setup(scene);
    scene_start(scene);
    save_seeds(scene->node, "'private':'1'");
    shoal_run(scene->node, "backup %s", saved);
    save_seeds(scene->node, members);
    shoal_stop(scene->node);
    return saved;
}

WORLD_TEST(restore_over_the_same_node_keeps_its_access_unless_all_is_asked_for)
{
    static const char *const changes[] = {"'new_secret':'1'", "'private':'0'"};
    for (size_t i = 0; i < 2; i++) {
        world = world_begin_again(world);
        struct scene scene = scene_prepare(world);
        const char *saved = save_and_withdraw(&scene, changes[i]), *data = shoal_data(scene.node);
        const char *accounts = text_of(world, data, "accounts.json");
        const char *audit = text_of(world, data, "audit.log"), *secret = secret_of(world, data);
        assert_string_not_equal(secret, secret_of(world, saved));
        assert_string_not_equal(accounts, text_of(world, saved, "accounts.json"));
        assert_contains(shoal_run(scene.node, "restore %s --replace --json", saved),
                        "\"side\":\"node\"");
        assert_string_equal(text_of(world, data, "accounts.json"), accounts);
        assert_string_equal(text_of(world, data, "audit.log"), audit);
        assert_string_equal(secret_of(world, data), secret);
        shoal_start(scene.node);
        assert_string_equal(secret_of(world, data), secret);
        shoal_stop(scene.node);

        shoal_run(scene.node, "restore %s --replace --all", saved);
        assert_string_equal(text_of(world, data, "accounts.json"),
                            text_of(world, saved, "accounts.json"));
        assert_string_equal(text_of(world, data, "audit.log"), text_of(world, saved, "audit.log"));
        assert_string_equal(secret_of(world, data), secret_of(world, saved));
    }
}

WORLD_TEST(only_a_missing_or_damaged_file_of_the_same_node_comes_from_the_backup)
{
    static const char *const files[] = {"identity.key", "authority.key", "audit.log",
                                        "accounts.json", "setup.conf"};
    struct scene scene = scene_prepare(world);
    const char *saved = save_and_withdraw(&scene, "'new_secret':'1'");
    const char *data = shoal_data(scene.node), *accounts = text_of(world, data, "accounts.json");
    const char *secret = secret_of(world, data);
    for (size_t i = 0; i < 8; i++) {
        damage_file(path_of(world, data, files[i / 2]), i % 2 == 0 ? PLACEHOLDER : MISSING);
        shoal_run(scene.node, "restore %s --replace", saved);
        assert_string_equal(text_of(world, data, files[i / 2]),
                            text_of(world, saved, files[i / 2]));
        assert_int_equal(strcmp(text_of(world, data, "accounts.json"), accounts) == 0, i < 6);
        assert_string_equal(secret_of(world, data), secret);
    }
    const char *stray = world_text(world, "oops\n%s", text_of(world, data, files[4]));
    write_file(path_of(world, data, files[4]), stray, strlen(stray));
    shoal_run(scene.node, "restore %s --replace", saved);
    assert_string_equal(secret_of(world, data), secret);
    assert_string_equal(text_of(world, data, "setup.conf.damaged"), stray);
    static const char zeros[32] = "", torn[32] = "{\"number\":1,", cut[] = "secret = 12";
    const struct text_span settings[] = {{"", 0}, {zeros, sizeof(zeros)}, text_span_of(cut)};
    for (size_t i = 0; i < sizeof(settings) / sizeof(settings[0]); i++) {
        write_file(path_of(world, data, files[4]), settings[i].at, settings[i].size);
        write_file(path_of(world, data, files[2]), torn, sizeof(torn));
        shoal_run(scene.node, "restore %s --replace", saved);
        assert_string_equal(secret_of(world, data), secret_of(world, saved));
        assert_string_equal(text_of(world, data, files[2]), text_of(world, saved, files[2]));
    }
}

WORLD_TEST(only_lost_settings_let_an_older_backup_change_the_pool_and_its_secret_stays_replaced)
{
    struct scene scene = scene_prepare(world);
    const char *saved = save_and_withdraw(&scene, "'new_secret':'1'");
    const char *data = shoal_data(scene.node), *secret = secret_of(world, data);
    scene_start(&scene);
    assert_int_equal(client_post(client_with_role(scene.node, "admin"), "settings/pool",
                                 "{'pool':'new','pool_name':'other','hashrate':'1 kH/s'}")
                         .status,
                     200);
    world_advance(world, 15 * SECOND);
    shoal_stop(scene.node);
    assert_string_not_equal(secret_of(world, data), secret);
    const char *stray = world_text(world, "oops\n%s", text_of(world, data, "setup.conf"));
    write_file(path_of(world, data, "setup.conf"), stray, strlen(stray));
    assert_int_equal(shoal_try(scene.node, "restore %s --replace", saved).status, 1);
    assert_string_equal(text_of(world, data, "setup.conf"), stray);
    damage_file(path_of(world, data, "setup.conf"), MISSING);
    assert_contains(shoal_run(scene.node, "restore %s --replace --json", saved),
                    "\"changes_pool\":true");
    assert_string_equal(secret_of(world, data), secret);
}

WORLD_TEST(each_replaced_store_is_kept_and_named_with_its_size)
{
    static const char *const kept[] = {"chain/store.replaced", "chain/store.replaced.2"};
    struct scene scene = scene_begin(world);
    const char *saved = save_and_stop(&scene), *data = shoal_data(scene.node);
    for (size_t i = 0; i < 2; i++) {
        struct stat before, after;
        assert_int_equal(stat(path_of(world, data, "chain/store.mdb"), &before), 0);
        const char *out =
            shoal_run(scene.node, "restore %s --replace%s", saved, i ? " --json" : "");
        assert_contains(out, world_text(world, "%s/%s (1 MB)", data, kept[i]));
        assert_int_equal(stat(path_of(world, data, kept[i]), &after), 0);
        assert_int_equal(after.st_ino, before.st_ino);
    }
}

WORLD_TEST(restore_leads_back_from_a_release_with_more_settings)
{
    static const char later[] = "fan-limit = \"6000\"\nnode-name = \"later\"\n";
    struct scene scene = scene_begin(world);
    const char *saved = path_of(world, world_folder(world), "saved");
    shoal_run(scene.node, "backup %s", saved);
    shoal_stop(scene.node);
    write_file(path_of(world, shoal_data(scene.node), "setup.conf"), later, strlen(later));
    assert_contains(shoal_try(scene.node, "config").error, "fan-limit");
    shoal_run(scene.node, "restore %s --replace", saved);
    shoal_start(scene.node);
    scene_resume_alone(scene.node);
}

WORLD_TEST(identity_for_a_proxy_is_not_saved)
{
    struct scene scene = scene_begin(world);
    const char *saved = path_of(world, world_folder(world), "saved");
    write_file(path_of(world, shoal_data(scene.node), "identity-proxy.key"), "key", 3);
    shoal_run(scene.node, "backup %s", saved);
    assert_int_not_equal(access(path_of(world, saved, "identity-proxy.key"), F_OK), 0);
}

WORLD_TEST(key_behind_a_symbolic_link_is_saved)
{
    struct scene scene = scene_begin(world);
    const char *saved = path_of(world, world_folder(world), "saved");
    const char *key = path_of(world, shoal_data(scene.node), "authority.key");
    const char *secret = path_of(world, world_folder(world), "secret");
    assert_int_equal(rename(key, secret), 0);
    assert_int_equal(symlink(secret, key), 0);
    shoal_run(scene.node, "backup %s", saved);
    assert_int_equal(access(path_of(world, saved, "authority.key"), F_OK), 0);
}

WORLD_TEST(backup_is_refused_during_another_one_to_its_directory_and_during_an_upgrade)
{
    struct scene scene = scene_begin(world);
    const char *saved = path_of(world, world_folder(world), "saved");
    assert_int_equal(mkdir(saved, 0700), 0);
    int other = open(saved, O_RDONLY | O_CLOEXEC);
    assert_int_equal(flock(other, LOCK_EX), 0);
    assert_contains(shoal_try(scene.node, "backup %s", saved).error, "in use by another backup");
    close(other);
    shoal_ask(scene.node, "upgrade");
    assert_contains(shoal_try(scene.node, "backup %s", saved).error, "An upgrade is in progress");
}

// The member of a document about the miner of the scene, as text.
static const char *member_of(struct shoal *node, const char *path, const char *member)
{
    struct text_span text =
        json_raw(value_at(client_read(client_new(node, "visitor"), "%s", path), member));
    return world_text(shoal_world(node), "%.*s", (int)text.size, text.at);
}

WORLD_TEST(backup_of_a_running_node_has_the_latest_shares_of_its_workers)
{
    struct scene scene = scene_begin(world);
    const char *saved = path_of(world, world_folder(world), "saved");
    const char *ana = owner_address(world, "devchain", "ana");
    const char *worker = world_text(world, "workers/%s?name=rig", ana);
    const char *statement = world_text(world, "addresses/%s/statement", ana);
    for (int i = 0; i < 5; i++) {
        world_advance(world, 2 * MINUTE);
        rig_submit(scene.rig, SHARE_PLAIN);
    }
    shoal_run(scene.node, "backup %s", saved);
    const char *history = member_of(scene.node, worker, "history");
    const char *counts = member_of(scene.node, worker, "worker.shares");
    const char *work = member_of(scene.node, statement, "workers");
    shoal_kill(scene.node);
    shoal_run(scene.node, "restore %s --replace", saved);
    shoal_start(scene.node);
    assert_string_equal(member_of(scene.node, worker, "history"), history);
    assert_string_equal(member_of(scene.node, worker, "worker.shares"), counts);
    assert_string_equal(member_of(scene.node, statement, "workers"), work);
}
