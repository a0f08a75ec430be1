// Uploads that must be refused, and settings that do not fit this machine.
#include "node/api/backup/upload.h"
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/api/actions/backup_archive.h"
#include "node/api/backup/folder.h"
#include "node/base/memory.h"
#include "node/config/setup.h"
#include "node/io/net/tcp.h"
#include "node/mining/swarm/identity_file.h"
#include "sharechain/pool/built_in.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"

// No node starts with these; the addresses are only bound for a moment.
#define LOCAL "upnp = 0\nrendezvous = 0\npeer-listen =\n"

struct fixture {
    struct test_folder folder;
    const char *argv[6];
    struct backup_machine machine;
    struct buffer archive;
    struct backup_files files;
    struct error note, error;
    struct config restored;
    const char *prefix; // of the names in the archive
};

static int set_up(void **state)
{
    struct fixture *fixture = *state = memory_new(1, sizeof(*fixture));
    fixture->folder = test_folder_new();
    fixture->prefix = "";
    fixture->argv[0] = "--data";
    fixture->argv[1] = fixture->folder.path;
    fixture->machine.argc = 2;
    fixture->machine.argv = fixture->argv;
    fixture->archive = buffer_init(SIZE_MAX);
    return !config_read_partly(2, fixture->argv, &fixture->machine.config, &fixture->error);
}

static int tear_down(void **state)
{
    struct fixture *fixture = *state;
    test_folder_remove(&fixture->folder);
    buffer_clear(&fixture->archive);
    backup_files_clear(&fixture->files);
    free(fixture);
    return 0;
}

static void add_flag(struct fixture *fixture, const char *flag)
{
    struct backup_machine *machine = &fixture->machine;
    fixture->argv[machine->argc++] = flag;
    assert_true(
        config_read_partly(machine->argc, machine->argv, &machine->config, &fixture->error));
}

static void add_zeros(struct fixture *fixture, size_t size)
{
    while (size-- > 0)
        write_u8(&fixture->archive, 0);
}

static void add_header(struct fixture *fixture, const char *path, char type, size_t size)
{
    struct tar_header header = {.type = type, .magic = "ustar"};
    snprintf(header.name, sizeof(header.name), "%s%s", fixture->prefix, path);
    snprintf(header.size, sizeof(header.size), "%011o", (unsigned)size);
    snprintf(header.checksum, sizeof(header.checksum), "%06o",
             backup_archive_checksum(&header) & 0777777);
    write_bytes(&fixture->archive, &header, sizeof(header));
}

static void add_file(struct fixture *fixture, const char *name, const void *data, size_t size)
{
    struct backup_file *file = backup_files_add(&fixture->files, name);
    file->bytes = size;
    crypto_hash_sha256(file->sha256.bytes, data, size);
    add_header(fixture, name, '0', size);
    write_bytes(&fixture->archive, data, size);
    add_zeros(fixture, (TAR_BLOCK_SIZE - size % TAR_BLOCK_SIZE) % TAR_BLOCK_SIZE);
}

// Completes a backup of the pool testnet4 with an empty store.
static void end_backup(struct fixture *fixture, const char *settings)
{
    struct pool pool;
    assert_true(pool_built_in_find("testnet4", &pool));
    struct buffer text = buffer_init(SIZE_MAX);
    pool_write_text(&pool, &text);
    add_file(fixture, BACKUP_POOL, text.data, text.size);
    add_file(fixture, CONFIG_SETUP_FILE, settings, strlen(settings));
    add_file(fixture, "store-000001.part", "", 0);
    buffer_reset(&text);
    backup_files_write("b", &pool, STORE_SCHEMA, &fixture->files, &text);
    add_file(fixture, BACKUP_DOCUMENT, text.data, text.size);
    add_zeros(fixture, TAR_BLOCK_SIZE);
    buffer_clear(&text);
}

// Sends the archive in pieces that end inside headers, and empties it.
static bool commit(struct fixture *fixture)
{
    const struct buffer *archive = &fixture->archive;
    struct error *error = &fixture->error;
    struct backup_upload *upload = backup_upload_new(&fixture->machine);
    bool is_good = backup_upload_begin(upload, archive->size, error);
    for (size_t at = 0; is_good && at < archive->size; at += 300)
        is_good = backup_upload_add(upload, archive->data + at,
                                    archive->size - at < 300 ? archive->size - at : 300, error);
    is_good = is_good && backup_upload_check(upload, &fixture->note, error) &&
              backup_upload_commit(upload, &(struct api_identity){.name = "ada"}, error);
    backup_upload_free(upload);
    buffer_reset(&fixture->archive);
    backup_files_clear(&fixture->files);
    return is_good;
}

static void assert_has(const struct error *error, const char *words)
{
    if (strstr(error->text, words) == nullptr)
        fail_msg("\"%s\" lacks \"%s\"", error->text, words);
}

static void assert_refused(struct fixture *fixture, const char *words)
{
    assert_false(commit(fixture));
    assert_has(&fixture->error, words);
    assert_true(backup_is_empty(fixture->folder.path));
}

static const struct config *restore(struct fixture *fixture, const char *settings)
{
    const struct backup_machine *machine = &fixture->machine;
    end_backup(fixture, settings);
    if (!commit(fixture) || !backup_upload_restore(fixture->folder.path, &fixture->error) ||
        !config_read(machine->argc, machine->argv, &fixture->restored, &fixture->error))
        fail_msg("%s", fixture->error.text);
    assert_false(backup_has(fixture->folder.path, "restore.ready") ||
                 backup_has(fixture->folder.path, "restore.upload"));
    return &fixture->restored;
}

UNIT_TEST(entries_that_no_backup_has_are_refused, set_up, tear_down)
{
    struct fixture *fixture = *state;
    static const char *const paths[] = {"/pool",
                                        "../pool",
                                        "b/../pool",
                                        "b/",
                                        "b/chain",
                                        "b/..",
                                        "b/restore.journal",
                                        "b/accounts.lock",
                                        "b/pool.new",
                                        "b/pool.shoal-new",
                                        "b/pool.shoal-old",
                                        "b/\x1b"};
    for (size_t i = 0; i < sizeof(paths) / sizeof(paths[0]); i++) {
        add_header(fixture, paths[i], '0', 0);
        assert_refused(fixture, "has a name that no backup has");
    }
    assert_has(&fixture->error, "\"?\"");
    for (const char *type = "12346L"; *type != '\0'; type++) {
        add_header(fixture, "b/pool", *type, 0);
        assert_refused(fixture, "is a link or a special file");
    }
    add_header(fixture, "b/pool", '0', BACKUP_ARCHIVE_PIECE_MAX + 1);
    assert_refused(fixture, "is too large");
    add_header(fixture, "b/pool", '0', 0);
    add_header(fixture, "./c/pool", '0', 0);
    assert_refused(fixture, "appears twice");
    for (size_t i = 0; i <= 100000; i++)
        add_header(fixture, "b", '5', 0);
    assert_refused(fixture, "is one too many");
}

UNIT_TEST(other_and_damaged_files_are_refused, set_up, tear_down)
{
    struct fixture *fixture = *state;
    assert_refused(fixture, "not a backup of shoal");
    add_zeros(fixture, 2 * (size_t)TAR_BLOCK_SIZE);
    assert_refused(fixture, "not a backup of shoal");
    static const char *const packed[] = {"\x1f\x8b", "PK\3\4",           "BZh9",
                                         "\3757zXZ", "\x28\xb5\x2f\xfd", "7z\xbc\xaf"};
    for (size_t i = 0; i < sizeof(packed) / sizeof(packed[0]); i++) {
        write_text(&fixture->archive, packed[i]);
        assert_refused(fixture, "is compressed");
    }
    add_file(fixture, "photo.jpg", "x", 1);
    add_zeros(fixture, TAR_BLOCK_SIZE);
    assert_refused(fixture, "not a backup of shoal");
    end_backup(fixture, LOCAL);
    fixture->archive.size--;
    assert_refused(fixture, "is incomplete");
    add_header(fixture, "b", '5', 0);
    end_backup(fixture, LOCAL);
    fixture->archive.data[TAR_BLOCK_SIZE] ^= 1;
    assert_refused(fixture, "the file is damaged");
    // With the right hash, but no node would start.
    add_file(fixture, BACKUP_ACCOUNTS, "x", 1);
    end_backup(fixture, LOCAL);
    assert_refused(fixture, "accounts.json\" is damaged");
    end_backup(fixture, "notify-program = /bin/true\n");
    assert_refused(fixture, "cannot be read: notify-program");
    end_backup(fixture, LOCAL "stratum-public = 1\n");
    assert_refused(fixture, "do not fit this machine");
    add_flag(fixture, "--proxy=");
    end_backup(fixture, LOCAL "proxy = socks5://127.0.0.1:1\n");
    assert_refused(fixture, "turns off the proxy");
    add_flag(fixture, "--pool=bitcoin");
    end_backup(fixture, LOCAL);
    assert_refused(fixture, "sets another pool, bitcoin");
    struct pool pool;
    assert_true(pool_built_in_find("bitcoincash", &pool));
    header_encode(&(struct header){.time = pool.chain->fast_time, .bits = 0x1804dafe},
                  pool.anchor_header);
    assert_false(backup_settings_fit(fixture->folder.path, &pool, &fixture->machine, &fixture->note,
                                     &fixture->error));
    assert_non_null(strstr(fixture->error.text, "anchor is too late"));
}

// As "tar cf saved.tar /var/backups/shoal" writes it; that of macOS adds a file for each file.
UNIT_TEST(backup_may_lie_in_any_folder_of_the_archive, set_up, tear_down)
{
    struct fixture *fixture = *state;
    fixture->prefix = "var/backups/shoal/";
    add_header(fixture, "chain/._store.mdb", '0', 0);
    restore(fixture, LOCAL "stratum-listen =\ndaemon = http://127.0.0.1:1\n");
    assert_false(backup_has(fixture->folder.path, "._store.mdb"));
    add_header(fixture, BACKUP_STORE, '0',
               BACKUP_ARCHIVE_PIECE_MAX + 1); // only a store is so large
    assert_false(commit(fixture));
    assert_has(&fixture->error, "is incomplete");
}

UNIT_TEST(restore_leaves_its_mark_and_no_settings_for_a_failed_start, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const char *data = fixture->folder.path;
    close(backup_create(data, CONFIG_SETUP_BEFORE, &fixture->error));
    add_file(fixture, CONFIG_SETUP_BEFORE, "", 0);
    restore(fixture, LOCAL "stratum-listen =\n");
    assert_false(backup_has(data, CONFIG_SETUP_BEFORE));
    assert_true(backup_has(data, "restored"));
}

UNIT_TEST(identity_for_a_proxy_in_a_backup_of_an_earlier_release_is_left_out, set_up, tear_down)
{
    struct fixture *fixture = *state;
    add_file(fixture, IDENTITY_PROXY_FILE_NAME, "key", 3);
    restore(fixture, LOCAL "stratum-listen =\n");
    assert_false(backup_has(fixture->folder.path, IDENTITY_PROXY_FILE_NAME));
}

UNIT_TEST(own_identity_for_a_proxy_stays_unless_a_new_one_is_wanted, set_up, tear_down)
{
    struct fixture *fixture = *state;
    const char *data = fixture->folder.path;
    close(backup_create(data, IDENTITY_PROXY_FILE_NAME, &fixture->error));
    restore(fixture, LOCAL "stratum-listen =\n");
    assert_true(backup_has(data, IDENTITY_PROXY_FILE_NAME));
    fixture->machine.plan.wants_new_identity = true;
    restore(fixture, LOCAL "stratum-listen =\n");
    assert_false(backup_has(data, IDENTITY_PROXY_FILE_NAME));
}

// A found block of Bitcoin Cash makes such a part.
UNIT_TEST(part_may_be_larger_than_a_small_file, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct buffer part;
    int file = backup_create(fixture->folder.path, "store-000001.part", &fixture->error);
    assert_int_equal(ftruncate(file, BACKUP_SMALL_MAX + 1), 0);
    close(file);
    assert_true(backup_read(fixture->folder.path, "store-000001.part", &part, &fixture->error));
    buffer_clear(&part);
}

UNIT_TEST(file_without_room_on_the_disk_is_refused_before_its_first_byte, set_up, tear_down)
{
    struct fixture *fixture = *state;
    struct backup_upload *upload = backup_upload_new(&fixture->machine);
    assert_false(backup_upload_begin(upload, UINT64_C(1) << 53, &fixture->error));
    assert_has(&fixture->error, "MB are free");
    backup_upload_free(upload);
    assert_true(backup_is_empty(fixture->folder.path));
}

UNIT_TEST(page_stays_and_a_taken_port_gives_way, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char taken[32], settings[256];
    struct config *own = &fixture->machine.config;
    struct net_loop *loop = net_loop_new();
    struct net_listener *other = net_listener_open(
        loop, &(struct net_listen_options){.address = "127.0.0.1:0"}, &fixture->error);
    snprintf(taken, sizeof(taken), "127.0.0.1:%u", (unsigned)net_listener_port(other));
    snprintf(settings, sizeof(settings),
             LOCAL "stratum-listen = %s\nhttp-listen = 127.0.0.1:1\nhttp-host = old, nas\n"
                   "http-tls-cert = /nowhere/a\nhttp-tls-key = /nowhere/b\nlog-level = warn\n",
             taken);
    add_flag(fixture, "--setup=1");
    add_flag(fixture, "--log-level=debug");
    assert_true(config_setup_set(own, "stratum-listen", taken, &fixture->error) &&
                config_setup_set(own, "http-listen", "127.0.0.1:8081", &fixture->error) &&
                config_setup_set(own, "http-host", "nas", &fixture->error));
    const struct config *config = restore(fixture, settings);
    assert_string_equal(config->http_listen, "127.0.0.1:8081");
    assert_string_equal(config->http_tls_cert, "");
    assert_int_equal(config->http_host.count, 2);
    assert_true(config_is_complete(config)); // though the backup names no daemon
    assert_string_not_equal(config->stratum_listen.items[0], taken);
    assert_has(&fixture->note, config->stratum_listen.items[0]);
    assert_has(&fixture->note, "overrides: log-level.");

    fixture->machine.has_node = true; // which holds that port
    assert_string_equal(restore(fixture, settings)->stratum_listen.items[0], taken);
    net_listener_close(other);
    net_loop_free(loop);
}

UNIT_TEST(owner_is_told_if_the_backup_has_no_account, set_up, tear_down)
{
    static const char empty[] = "{\"version\":1,\"accounts\":[],\"tokens\":[]}\n";
    struct fixture *fixture = *state;
    restore(fixture, LOCAL "stratum-listen =\n");
    assert_has(&fixture->note, "has no account");
    add_file(fixture, BACKUP_ACCOUNTS, empty, strlen(empty));
    restore(fixture, LOCAL "stratum-listen =\n");
    assert_has(&fixture->note, "has no account");
}

UNIT_TEST(start_removes_only_an_upload_whose_process_has_ended, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char path[TEST_PATH_SIZE];
    struct backup_upload *upload = backup_upload_new(&fixture->machine);
    assert_true(backup_upload_begin(upload, 1, &fixture->error));
    backup_upload_discard(fixture->folder.path);
    struct backup_upload *second = backup_upload_new(&fixture->machine);
    assert_false(backup_upload_begin(second, 1, &fixture->error));
    assert_has(&fixture->error, "an earlier upload");
    backup_upload_free(second);
    assert_false(backup_is_empty(fixture->folder.path));
    backup_upload_free(upload);
    assert_int_equal(mkdir(test_folder_file(&fixture->folder, "restore.upload", path), 0700), 0);
    backup_upload_discard(fixture->folder.path);
    assert_true(backup_is_empty(fixture->folder.path));
}

UNIT_TEST(upload_that_a_power_failure_has_damaged_is_not_restored, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char path[TEST_PATH_SIZE];
    const char *data = fixture->folder.path;
    end_backup(fixture, LOCAL "stratum-listen =\n");
    assert_true(commit(fixture) && backup_upload_is_ready(data));
    assert_int_equal(truncate(test_folder_file(&fixture->folder, "restore.ready/pool", path), 1),
                     0);
    assert_false(backup_upload_restore(data, &fixture->error));
    assert_false(backup_has(data, BACKUP_STORE) || backup_upload_is_ready(data));
}

UNIT_TEST(upload_with_a_damaged_document_is_not_restored, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char path[TEST_PATH_SIZE];
    end_backup(fixture, LOCAL "stratum-listen =\n");
    assert_true(commit(fixture));
    test_folder_file(&fixture->folder, "restore.ready/" BACKUP_DOCUMENT, path);
    assert_int_equal(truncate(path, 1), 0);
    assert_false(backup_upload_restore(fixture->folder.path, &fixture->error));
    assert_has(&fixture->error, BACKUP_DOCUMENT);
    assert_false(backup_has(fixture->folder.path, BACKUP_STORE));
}

UNIT_TEST(audit_log_that_cannot_be_opened_does_not_hide_the_failure, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char path[TEST_PATH_SIZE];
    end_backup(fixture, LOCAL "stratum-listen =\n");
    assert_true(commit(fixture));
    assert_int_equal(mkdir(test_folder_file(&fixture->folder, BACKUP_AUDIT, path), 0700), 0);
    assert_false(backup_upload_restore(fixture->folder.path, &fixture->error));
    assert_has(&fixture->error, "cannot replace");
}

// The audit log would not name the operator who has restored the backup.
UNIT_TEST(upload_is_not_ready_if_its_client_cannot_be_saved, set_up, tear_down)
{
    struct fixture *fixture = *state;
    char path[TEST_PATH_SIZE];
    struct backup_upload *upload = backup_upload_new(&fixture->machine);
    assert_true(backup_upload_begin(upload, 1, &fixture->error));
    test_folder_file(&fixture->folder, "restore.upload/restore.client", path);
    assert_int_equal(mkdir(path, 0700), 0);
    assert_false(
        backup_upload_commit(upload, &(struct api_identity){.name = "ada"}, &fixture->error));
    assert_has(&fixture->error, "restore.client");
    backup_upload_free(upload);
    assert_true(backup_is_empty(fixture->folder.path));
}
