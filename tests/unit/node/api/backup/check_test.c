// The check of a backup that lists no hashes, made of the files of a release.
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include "node/api/backup/check.h"
#include "node/base/telemetry/log.h"
#include "node/config/config.h"
#include "node/mining/swarm/identity_file.h"
#include "sharechain/sharechain.h"
#include "sharechain/store/record.h"
#include "tests/support/test_folder.h"
#include "tests/support/unit.h"

#define RELEASE TEST_DATA "/tests/released/7abf79fc/data"

struct sharechain *real_new(
    const struct env *env, const struct pool *pool, struct store *store,
    const struct sharechain_events *events) __asm__("__real_sharechain_new");
struct sharechain *warning_new(
    const struct env *env, const struct pool *pool, struct store *store,
    const struct sharechain_events *events) __asm__("__wrap_sharechain_new");

struct sharechain *warning_new(const struct env *env, const struct pool *pool, struct store *store,
                               const struct sharechain_events *events)
{
    function_called();
    log_plain(env->log, LOG_WARN, "sharechain", "a warning that is not about damage");
    return real_new(env, pool, store, events);
}

struct old_backup {
    struct test_folder folder;
    struct pool pool;
    struct buffer store; // its file, which the check writes
};

static struct buffer read_released(const char *folder, const char *name)
{
    struct buffer bytes;
    struct error error;
    assert_true(backup_read(folder, name, &bytes, &error));
    return bytes;
}

// Clears the buffer.
static void put(const struct old_backup *backup, const char *name, struct buffer bytes)
{
    char path[TEST_PATH_SIZE];
    FILE *file = fopen(test_folder_file(&backup->folder, name, path), "wb");
    assert_non_null(file);
    assert_int_equal(fwrite(bytes.data, 1, bytes.size, file), bytes.size);
    assert_int_equal(fclose(file), 0);
    buffer_clear(&bytes);
}

static void make_backup(struct old_backup *backup)
{
    static const char *const names[] = {IDENTITY_FILE_NAME, BACKUP_ACCOUNTS, BACKUP_AUDIT,
                                        BACKUP_STORE};
    char path[TEST_PATH_SIZE];
    struct pool_error wrong;
    backup->folder = test_folder_new_in_memory();
    assert_int_equal(mkdir(test_folder_file(&backup->folder, BACKUP_CHAIN, path), 0700), 0);
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
        put(backup, names[i], read_released(RELEASE "/node", names[i]));
    struct buffer text = read_released(RELEASE, BACKUP_POOL);
    assert_true(pool_parse((const char *)text.data, text.size, &backup->pool, &wrong));
    put(backup, BACKUP_POOL, text);
    text = buffer_init(SIZE_MAX);
    write_text(&text, "upnp = 0\n");
    put(backup, CONFIG_SETUP_FILE, text);
    backup->store = read_released(RELEASE "/node", BACKUP_STORE);
}

static bool check_and_remove(struct old_backup *backup, struct error *error)
{
    struct backup_document document = {.pool_id = backup->pool.id,
                                       .store_bytes = backup->store.size};
    put(backup, BACKUP_STORE, backup->store);
    expect_function_call(warning_new); // no earlier step refuses the backup
    bool is_good = backup_check(backup->folder.path, &document, error);
    backup_files_clear(&document.files);
    test_folder_remove(&backup->folder);
    return is_good;
}

UNIT_TEST(warning_during_the_load_is_no_damage)
{
    struct old_backup backup;
    struct error error;
    make_backup(&backup);
    assert_true(check_and_remove(&backup, &error));
}

// Freed pages of the file may hold further copies of the record.
static bool spoil(void *context, struct bytes_view, struct bytes_view value)
{
    struct buffer *file = context;
    for (uint8_t *at; (at = memmem(file->data, file->size, value.data, value.size)) != nullptr;)
        memset(at, 0xff, value.size);
    return false;
}

UNIT_TEST(wrong_record_in_an_intact_file_is_damage)
{
    static const enum record_kind kinds[] = {RECORD_SHARE, RECORD_HEADER};
    for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
        struct old_backup backup;
        struct error error;
        char path[TEST_PATH_SIZE];
        make_backup(&backup);
        test_folder_file(&backup.folder, BACKUP_CHAIN, path);
        struct store *store = store_lmdb_open(
            &(struct store_lmdb_options){.path = path, .lock = STORE_READ_ONLY}, &error);
        assert_non_null(store);
        const struct record_walk walk = {
            .kind = kinds[i], .visitor = spoil, .context = &backup.store};
        assert_int_equal(record_each(store, &walk), FOUND_YES);
        store_close(store);
        assert_false(check_and_remove(&backup, &error));
        assert_non_null(strstr(error.text, BACKUP_STORE "\" is damaged"));
    }
}
