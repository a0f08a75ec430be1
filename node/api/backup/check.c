#include "node/api/backup/check.h"
#include <inttypes.h>
#include <sodium.h>
#include <unistd.h>
#include "node/api/accounts/access.h"
#include "node/base/memory.h"
#include "node/base/secret.h"
#include "node/config/setup.h"
#include "node/io/net/loop.h"
#include "node/io/net/tls.h"
#include "node/mining/miners/v2_keys.h"
#include "node/mining/miners/tls.h"
#include "node/mining/swarm/identity_file.h"
#include "sharechain/sharechain.h"
#include "sharechain/store/store.h"

#define AUDIT_LINE_BEGIN "{\"number\":"

static bool refuse(const char *folder, const char *name, const char *fault, struct error *error)
{
    return error_set(error, "\"%.400s/%.250s\" %.200s; copy the backup again, or use another one",
                     folder, name, fault);
}

static bool check_size(const char *folder, const struct backup_file *found, uint64_t bytes,
                       struct error *error)
{
    struct error fault = error_make("has %" PRIu64 " bytes, but " BACKUP_DOCUMENT " lists %" PRIu64,
                                    found->bytes, bytes);
    return found->bytes == bytes || refuse(folder, found->name, fault.text, error);
}

bool backup_check_same(const char *folder, const struct backup_file *expected,
                       const struct backup_file *found, struct error *error)
{
    return check_size(folder, found, expected->bytes, error) &&
           (hash_equal(&found->sha256, &expected->sha256) ||
            refuse(folder, found->name, "is damaged: " BACKUP_DOCUMENT " lists another hash",
                   error));
}

static bool measure(const char *folder, struct backup_file *file, struct error *error)
{
    if (backup_measure(folder, file, error))
        return true;
    return !backup_has(folder, file->name) && refuse(folder, file->name, "is missing", error);
}

static bool check_listed(const char *folder, const struct backup_files *files, struct error *error)
{
    for (size_t i = 0; i < files->count; i++) {
        struct backup_file found = files->items[i];
        if (!measure(folder, &found, error) ||
            !backup_check_same(folder, &files->items[i], &found, error))
            return false;
    }
    return true;
}

// A backup that is checked by parsing its files. Earlier releases wrote no list of files, so the
// files that are present must show which others are required.
struct unlisted_backup {
    const char *folder;
    struct backup_document *document;
    struct pool *pool; // set once its file is checked
};

static bool is_pool(const struct unlisted_backup *backup, const struct buffer *text)
{
    struct pool_error wrong;
    return pool_parse((const char *)text->data, text->size, backup->pool, &wrong) &&
           hash_equal(&backup->pool->id, &backup->document->pool_id);
}

bool backup_check_identity(const char *folder, struct sign_key *key)
{
    struct buffer text;
    struct error ignored;
    struct identity identity = {.pow_nonce = 0};
    bool is_good = backup_read(folder, IDENTITY_FILE_NAME, &text, &ignored) &&
                   identity_decode(text.data, text.size, 0, &identity) == IDENTITY_OK;
    *key = identity.sign_key;
    identity_clear(&identity);
    secret_clear(&text);
    return is_good;
}

static bool is_identity(const struct unlisted_backup *backup, const struct buffer *)
{
    return backup_check_identity(backup->folder, &(struct sign_key){});
}

static bool is_authority(const struct unlisted_backup *, const struct buffer *text)
{
    uint8_t secret[CURVE_SECRET_SIZE];
    struct error ignored;
    bool is_good = v2_keys_decode_secret(text, secret, &ignored);
    sodium_memzero(secret, sizeof(secret));
    return is_good;
}

bool backup_check_certificate(const char *folder)
{
    struct buffer text;
    struct error ignored;
    struct tls_identity *identity = backup_read(folder, MINERS_TLS_FILE_NAME, &text, &ignored)
                                        ? tls_identity_parse(&text)
                                        : nullptr;
    bool is_good = identity != nullptr;
    tls_identity_unref(identity);
    secret_clear(&text);
    return is_good;
}

static bool is_certificate(const struct unlisted_backup *backup, const struct buffer *)
{
    return backup_check_certificate(backup->folder);
}

bool backup_check_accounts(const char *folder, size_t *accounts_count)
{
    struct buffer text;
    struct error ignored;
    bool is_good = backup_read(folder, BACKUP_ACCOUNTS, &text, &ignored) &&
                   access_file_check(&text, accounts_count);
    secret_clear(&text);
    return is_good;
}

static bool is_accounts(const struct unlisted_backup *, const struct buffer *text)
{
    size_t count;
    return access_file_check(text, &count);
}

static bool has_whole_lines(const struct buffer *text)
{
    return text->data[text->size - 1] == '\n' && memchr(text->data, 0, text->size) == nullptr;
}

// The log is empty until the first action, such as the creation of an account.
static bool is_audit(const struct unlisted_backup *backup, const struct buffer *text)
{
    size_t size = strlen(AUDIT_LINE_BEGIN);
    if (text->size == 0)
        return !backup_has(backup->folder, BACKUP_ACCOUNTS);
    return text->size > size && memcmp(text->data, AUDIT_LINE_BEGIN, size) == 0 &&
           has_whole_lines(text);
}

bool backup_check_logged(const char *folder, const char *words)
{
    static const char *const logs[] = {BACKUP_AUDIT, BACKUP_AUDIT_OLD};
    struct error ignored;
    bool is_found = false;
    for (size_t i = 0; i < 2 && !is_found; i++) {
        struct buffer text;
        is_found = backup_read(folder, logs[i], &text, &ignored) && text.size > 0 &&
                   memmem(text.data, text.size, words, strlen(words)) != nullptr;
        buffer_clear(&text);
    }
    return is_found;
}

// The file is empty if the backup of a stopped node got no flags except the pool file. If the audit
// log records a backup, the node was running. It then had at least a daemon configured, so an empty
// file is damaged.
static bool is_config(const struct unlisted_backup *backup, const struct buffer *text)
{
    if (text->size == 0)
        return !backup_check_logged(backup->folder, "\"action\":\"backup\"");
    struct config *config = memory_new(1, sizeof(*config));
    struct error wrong;
    char path[BACKUP_PATH_SIZE];
    int entered = backup_enter(backup->folder, CONFIG_SETUP_FILE, path);
    bool is_good = has_whole_lines(text) && config_setup_read(path, config, &wrong);
    backup_leave(entered);
    memory_free_secret(config, sizeof(*config));
    return is_good;
}

static const struct {
    const char *name;
    bool (*is_intact)(const struct unlisted_backup *backup, const struct buffer *text);
    bool is_guess; // the check infers from other files; skipped if the backup has hashes
} parsers[] = {
    {BACKUP_POOL, is_pool, false},
    {IDENTITY_FILE_NAME, is_identity, false},
    {AUTHORITY_FILE_NAME, is_authority, false},
    {MINERS_TLS_FILE_NAME, is_certificate, false},
    {BACKUP_ACCOUNTS, is_accounts, false},
    {BACKUP_AUDIT, is_audit, true},
    {CONFIG_SETUP_FILE, is_config, true},
};

static bool check_contents(const struct unlisted_backup *backup, struct error *error)
{
    bool is_good = true;
    for (size_t i = 0; i < sizeof(parsers) / sizeof(parsers[0]) && is_good; i++) {
        const char *name = parsers[i].name;
        struct buffer text;
        if (backup_files_find(&backup->document->files, name) == nullptr ||
            (parsers[i].is_guess && backup->document->has_files))
            continue;
        is_good = backup_read(backup->folder, name, &text, error) &&
                  (parsers[i].is_intact(backup, &text) ||
                   refuse(backup->folder, name, "is damaged", error));
        secret_clear(&text);
    }
    return is_good;
}

// The records have no checksums, but shares and headers refer to each other by hash. A load of the
// share-chain finds those that do not fit.
static bool has_whole_chain(const struct unlisted_backup *backup)
{
    char path[BACKUP_PATH_SIZE];
    struct error ignored;
    struct env env;
    int entered = backup_enter(backup->folder, BACKUP_CHAIN, path);
    struct store *store = store_lmdb_open(
        &(struct store_lmdb_options){.path = path, .lock = STORE_READ_ONLY}, &ignored);
    backup_use_own_rights();
    struct log *log = log_new_silent();
    bool is_whole = store != nullptr && net_env_init(&env, log);
    if (is_whole) {
        struct sharechain *chain = sharechain_new(&env, backup->pool, store,
                                                  &(struct sharechain_events){.context = nullptr});
        is_whole = sharechain_load(chain, &ignored) && !sharechain_load_found_damage(chain);
        sharechain_free(chain);
    }
    store_close(store);
    backup_leave(entered);
    log_free(log);
    return is_whole;
}

static bool check_store(const struct unlisted_backup *backup, struct error *error)
{
    const struct backup_document *document = backup->document;
    if (!check_size(backup->folder, backup_files_find(&document->files, BACKUP_STORE),
                    document->store_bytes, error))
        return false;
    int file = backup_open(backup->folder, BACKUP_STORE, error);
    if (file < 0)
        return false;
    bool is_intact = store_lmdb_is_intact(file);
    close(file);
    return (is_intact && has_whole_chain(backup)) ||
           refuse(backup->folder, BACKUP_STORE, "is damaged", error);
}

static void expect(struct backup_files *files, const char *name)
{
    if (backup_files_find(files, name) == nullptr)
        backup_files_add(files, name);
}

static void add_expected(const struct unlisted_backup *backup)
{
    static const char *const always[] = {BACKUP_STORE, BACKUP_POOL, CONFIG_SETUP_FILE,
                                         IDENTITY_FILE_NAME, BACKUP_AUDIT};
    struct backup_files *files = &backup->document->files;
    for (size_t i = 0; i < sizeof(always) / sizeof(always[0]); i++)
        expect(files, always[i]);
    // A node creates its Stratum V2 key and its TLS key at its start. The first release had
    // neither.
    if (backup_has(backup->folder, AUTHORITY_FILE_NAME) ||
        backup_has(backup->folder, MINERS_TLS_FILE_NAME)) {
        expect(files, AUTHORITY_FILE_NAME);
        expect(files, MINERS_TLS_FILE_NAME);
    }
    if (backup_check_logged(backup->folder, "\"action\":\"accounts/") ||
        backup_check_logged(backup->folder, "\"action\":\"tokens/"))
        expect(files, BACKUP_ACCOUNTS);
}

static bool check_unlisted(const struct unlisted_backup *backup, struct error *error)
{
    struct backup_files *files = &backup->document->files;
    if (!backup_list(backup->folder, files, error))
        return false;
    add_expected(backup);
    for (size_t i = 0; i < files->count; i++) {
        if (!measure(backup->folder, &files->items[i], error))
            return false;
    }
    return check_contents(backup, error) && check_store(backup, error);
}

bool backup_check(const char *folder, struct backup_document *document, struct error *error)
{
    struct pool pool;
    const struct unlisted_backup unlisted = {folder, document, &pool};
    return document->has_files ? check_listed(folder, &document->files, error)
                               : check_unlisted(&unlisted, error);
}

bool backup_check_pool(const char *folder, struct backup_document *document, struct pool *pool,
                       struct error *error)
{
    struct buffer text;
    bool is_good = backup_read(folder, BACKUP_POOL, &text, error) &&
                   (is_pool(&(struct unlisted_backup){folder, document, pool}, &text) ||
                    refuse(folder, BACKUP_POOL, "is damaged", error));
    buffer_clear(&text);
    return is_good;
}

bool backup_check_usable(const char *folder, struct backup_document *document, struct pool *pool,
                         struct error *error)
{
    return check_contents(&(struct unlisted_backup){folder, document, pool}, error) &&
           (v2_keys_are_usable(folder) ||
            refuse(folder, V2_CERTIFICATE_FILE_NAME,
                   "is missing or damaged, or does not fit the server key", error));
}
