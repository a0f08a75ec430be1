#include "node/io/data_store.h"
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/base/shortage.h"
#include "node/io/pool/carried.h"
#include "node/io/pool/earlier.h"
#include "node/io/pool/kept.h"
#include "node/io/pool/secret.h"
#include "sharechain/store/record.h"
#include "sharechain/history/stored_pool.h"

#define SETTLE_MS 5000
#define LOOK_MS   100

static void set_marker(const struct data_store *data, const char *name, bool exists)
{
    char path[CONFIG_PATH_SIZE];
    snprintf(path, sizeof(path), "%s/%s", data->folder, name);
    int file = exists ? open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600) : -1;
    if (file >= 0)
        close(file);
    if (!exists)
        (void)unlink(path);
}

static bool has_marker(const struct data_store *data, const char *name)
{
    char path[CONFIG_PATH_SIZE];
    snprintf(path, sizeof(path), "%s/%s", data->folder, name);
    return access(path, F_OK) == 0;
}

void data_store_follow_health(struct data_store *data)
{
    enum store_health health = store_health(data->store);
    if (health == data->health)
        return;
    data->health = health;
    if (health == STORE_DISK_FULL || (health == STORE_HEALTHY && data->is_marked)) {
        data->is_marked = health == STORE_DISK_FULL;
        // The event loop may use the disk here, because it has just responded to a commit.
        set_marker(data, DATA_STORE_UNSAVED_FILE, data->is_marked);
    }
    struct error trouble;
    store_health_text(data->store, &trouble);
    if (health == STORE_HEALTHY)
        log_plain(data->log, LOG_INFO, "store", "disk writes succeed again");
    else
        log_event(data->log, LOG_ERROR, "store", "disk write failed",
                  LOG_TEXT("reason", trouble.text),
                  LOG_U64("pending_bytes", store_pending_bytes(data->store)));
}

void data_store_log_notices(struct data_store *data)
{
    struct store_notice notice;
    while (store_next_notice(data->store, &notice)) {
        if (notice.kind != STORE_REPAIRED) {
            log_event(data->log, LOG_INFO, "store",
                      notice.kind == STORE_MIGRATED ? "checksums added to all records"
                                                    : "file compacted",
                      LOG_U64("file_bytes", notice.file_bytes));
            continue;
        }
        data->is_repaired = true;
        data->lost_tables |= notice.lost_tables;
        log_event(data->log, LOG_ERROR, "store", "damaged file repaired",
                  LOG_TEXT("lost", notice.lost), LOG_TEXT("old_file", notice.kept),
                  LOG_TEXT("what_to_do",
                           (notice.lost_tables & STORE_OWN_TABLES) != 0
                               ? "check the disk; the node fetches the share-chain from its peers "
                                 "and payments from its full node; only a backup has lost "
                                 "histories and found blocks"
                               : "check the disk; the node fetches lost records from its peers"));
    }
}

// The package's systemd unit makes all disks read-only for the node, except /var/lib/shoal.
static bool fail_read_only(const char *path, struct error *error)
{
    return error_set(error,
                     "data: \"%.200s\" is on a read-only file system; for a systemd service, "
                     "create the directory, run \"systemctl edit shoal\" and add "
                     "ReadWritePaths=%.150s below [Service]; otherwise mount the disk for writing",
                     path, path);
}

// After a start with sudo the files belong to root; "Permission denied" alone does not tell the
// operator that.
static bool may_use(const char *path, struct error *error)
{
    if (access(path, R_OK | W_OK | X_OK) == 0 || errno == ENOENT)
        return true;
    if (errno == EROFS)
        return fail_read_only(path, error);
    return error_set(
        error,
        "data: no write access to \"%.300s\" (%s); if the node ran with sudo before, change "
        "the owner of its files (chown -R) or use sudo again",
        path, strerror(errno));
}

bool data_store_make_folder(const char *folder, struct error *error)
{
    struct stat status;
    int reason = mkdir(folder, 0700) == 0 ? 0 : errno;
    if (stat(folder, &status) == 0 && S_ISDIR(status.st_mode))
        return may_use(folder, error);
    if (reason == EROFS)
        return fail_read_only(folder, error);
    return error_set(
        error,
        "data: cannot create the directory \"%.300s\" (%s); its parent directory must exist "
        "and be writable",
        folder, strerror(reason));
}

static void wake_loop(void *context)
{
    net_wake_send(context);
}

static bool fail_rename(const char *folder, struct error *error)
{
    return error_set(error, "data: cannot rename a store in \"%.300s/chain\": %s", folder,
                     strerror(errno));
}

static bool open_file(struct data_store *data, const struct data_store_options *options,
                      const struct store_lmdb_options *lmdb, struct error *error)
{
    bool is_taken;
    if (!pool_earlier_take_store(data->folder, &options->pool->id, &is_taken))
        return fail_rename(data->folder, error);
    data->store = store_lmdb_open(lmdb, error);
    if (data->store != nullptr)
        data_store_log_notices(data);
    else if (is_taken) // put it aside again, or the node could not return to the previous pool
        (void)pool_earlier_keep_store(data->folder, &options->pool->id);
    return data->store != nullptr;
}

// False if the store of the pool `stored` must not give way to that of `next`.
static bool check_change(struct store *store, const struct config *config,
                         const struct hash256 *stored, const struct pool *next, struct error *error)
{
    struct pool left;
    if (pool_earlier_has_store(config->data, &next->id) &&
        has_marker(&(struct data_store){.folder = config->data}, DATA_STORE_CHANGING_FILE))
        return true; // it undoes a change whose start has failed
    pool_kept_identify(store, config->data, stored, &left);
    return pool_earlier_check_change(config, &left, next, error) &&
           pool_secret_check_change(store, config, stored, next, error);
}

bool data_store_check_pool(const struct config *config, const struct pool *pool,
                           struct error *error)
{
    struct hash256 stored;
    struct store *store = pool_kept_open_active(config->data);
    bool is_right = store == nullptr || stored_pool_read(store, &stored) != FOUND_YES ||
                    hash_equal(&stored, &pool->id) ||
                    check_change(store, config, &stored, pool, error);
    (void)store_close(store);
    return is_right;
}

// If the open store belongs to another pool, puts it aside and opens the store of the configured
// pool. A store that lacks its pool id, because the disk was full, is put aside under the id 0.
static bool change_pool(struct data_store *data, const struct data_store_options *options,
                        const struct store_lmdb_options *lmdb, struct error *error)
{
    struct hash256 stored = {};
    enum found found = stored_pool_read(data->store, &stored);
    if (found == FOUND_LATER)
        return true; // sharechain_load reads it again, and refuses the start
    bool has_pool = found == FOUND_YES;
    bool is_return = pool_earlier_has_store(data->folder, &options->pool->id);
    if (has_pool ? hash_equal(&stored, &options->pool->id) : !is_return)
        return true;
    if (has_pool && !check_change(data->store, options->config, &stored, options->pool, error))
        return false;
    if (options->lock > 0)
        return true; // sharechain_load refuses the start
    if (has_pool && !pool_carried_save(data->store, data->folder, error))
        return false;
    if (has_marker(data, DATA_STORE_RESTORED_FILE)) // for a return to the restored share-chain
        record_put(data->store, RECORD_RESTORED, RECORD_NO_KEY, RECORD_NO_KEY);
    (void)store_close(data->store);
    data->store = nullptr;
    data->lost_tables = 0; // the intake reads the damage records of the old store
    set_marker(data, DATA_STORE_CHANGING_FILE, true);
    if (!pool_earlier_keep_store(data->folder, &stored))
        return fail_rename(data->folder, error);
    if (!open_file(data, options, lmdb, error))
        return false;
    log_plain(data->log, LOG_INFO, "store", "pool changed, the store of the earlier one is kept");
    return true;
}

// If the marker file `name` exists, records may have been lost. Replaces the file with marker
// records in the store. The ledger and the notifications remove these markers in sequence with
// their own writes, so a crash cannot hide the loss.
static void note_loss(const struct data_store *data, const char *name)
{
    if (!has_marker(data, name))
        return;
    record_put(data->store, RECORD_FORGOTTEN, RECORD_NO_KEY, RECORD_NO_KEY);
    if (strcmp(name, DATA_STORE_RESTORED_FILE) == 0)
        record_put(data->store, RECORD_RESTORED, RECORD_NO_KEY, RECORD_NO_KEY);
    if (store_settle_unless_full(data->store, SETTLE_MS))
        set_marker(data, name, false);
}

bool data_store_open(struct data_store *data, const struct data_store_options *options,
                     struct error *error)
{
    const char *folder = options->config->data;
    char path[CONFIG_TEXT_SIZE + 16];
    snprintf(path, sizeof(path), "%s/chain", folder);
    data->log = options->log;
    data->config = options->config;
    data->folder = folder;
    data->wake = net_wake_new(options->loop, options->woken, options->context);
    error_set(error, "%s", shortage_text(EMFILE));
    if (data->wake == nullptr || !data_store_make_folder(folder, error) || !may_use(path, error))
        return false;
    struct store_lmdb_options lmdb = {
        .path = path, .wake = wake_loop, .context = data->wake, .lock = options->lock};
    if (!open_file(data, options, &lmdb, error))
        return false;
    // A restored store has noted the secret of its backup, but the node may have kept a later one.
    if (has_marker(data, DATA_STORE_RESTORED_FILE) && options->config->secret[0] != '\0')
        record_remove(data->store, RECORD_SECRET, RECORD_NO_KEY);
    if (!change_pool(data, options, &lmdb, error))
        return false;
    if (pool_earlier_may_leave(options->config, &options->pool->id))
        log_event(data->log, LOG_WARN, "store", "leave-pool names the present pool",
                  LOG_TEXT("what_to_do", "remove it, or a mistyped pool would replace this one"));
    // A process that takes over shares the store with the running one.
    if (options->lock > 0)
        return true;
    if (!pool_carried_apply(data->store, folder, data->log, error))
        return false;
    // The start may still fail. It must then not have replaced what the last run has noted.
    if (record_any(data->store, RECORD_SECRET, RECORD_NO_KEY) == FOUND_NO)
        pool_secret_save(data->store, options->config);
    note_loss(data, DATA_STORE_RESTORED_FILE);
    note_loss(data, DATA_STORE_UNSAVED_FILE);
    return true;
}

void data_store_end_start(struct data_store *data)
{
    set_marker(data, DATA_STORE_CHANGING_FILE, false);
    pool_secret_save(data->store, data->config);
    store_end_start(data->store);
}

void data_store_close(struct data_store *data)
{
    struct error reason;
    // The last commit may be the first that finds the disk full, or the first that finds room.
    if (data->store != nullptr && !store_settle(data->store, LOOK_MS))
        data_store_follow_health(data);
    if (!store_close_with_reason(data->store, &reason))
        log_event(data->log, LOG_ERROR, "store", "stopped with unsaved data",
                  LOG_TEXT("reason", reason.text),
                  LOG_TEXT("what_to_do",
                           "free disk space or repair the disk before the next start; the "
                           "node then downloads missing shares from its peers"));
    else if (data->is_marked)
        set_marker(data, DATA_STORE_UNSAVED_FILE, false);
    net_wake_free(data->wake);
}
