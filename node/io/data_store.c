#include "node/io/data_store.h"
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/config/config.h"

void data_store_log_health(struct data_store *data)
{
    enum store_health health = store_health(data->store);
    if (health == data->health)
        return;
    data->health = health;
    char text[256];
    store_health_text(data->store, text, sizeof(text));
    if (health == STORE_HEALTHY)
        log_plain(data->log, LOG_INFO, "store", "disk writes succeed again");
    else
        log_event(data->log, LOG_ERROR, "store", "disk write failed", LOG_TEXT("reason", text),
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
        log_event(data->log, LOG_ERROR, "store", "damaged file repaired",
                  LOG_TEXT("lost", notice.lost),
                  LOG_TEXT("what_to_do",
                           notice.may_lack_own
                               ? "check the disk; the node fetches the share-chain from its peers, "
                                 "but only a backup has lost payments, found blocks and histories"
                               : "check the disk; the node fetches lost records from its peers"));
    }
}

static bool make_folder(const char *path, char error[NODE_ERROR_SIZE])
{
    struct stat status;
    if (mkdir(path, 0700) == 0)
        return true;
    const char *reason = strerror(errno);
    if (stat(path, &status) == 0 && S_ISDIR(status.st_mode))
        return true;
    snprintf(error, NODE_ERROR_SIZE,
             "data: cannot create the directory \"%.300s\" (%s); its parent directory must exist "
             "and be writable",
             path, reason);
    return false;
}

// After a start with sudo the files belong to root; "Permission denied" alone does not tell the
// operator that.
static bool may_use(const char *path, char error[NODE_ERROR_SIZE])
{
    if (access(path, R_OK | W_OK | X_OK) == 0 || errno == ENOENT)
        return true;
    snprintf(error, NODE_ERROR_SIZE,
             "data: no write access to \"%.300s\" (%s); if the node ran with sudo before, change "
             "the owner of its files (chown -R) or use sudo again",
             path, strerror(errno));
    return false;
}

static void wake_loop(void *context)
{
    net_wake_send(context);
}

bool data_store_open(struct data_store *data, const struct data_store_options *options,
                     char error[NODE_ERROR_SIZE])
{
    const char *folder = options->folder;
    char path[CONFIG_TEXT_SIZE + 16];
    snprintf(path, sizeof(path), "%s/chain", folder);
    data->log = options->log;
    data->wake = net_wake_new(options->loop, options->woken, options->context);
    snprintf(error, NODE_ERROR_SIZE, "too many open files: raise the limit (ulimit -n)");
    if (data->wake == NULL || !make_folder(folder, error) || !may_use(folder, error) ||
        !may_use(path, error))
        return false;
    struct store_lmdb_options lmdb = {
        .path = path, .wake = wake_loop, .context = data->wake, .lock = options->lock};
    data->store = store_lmdb_open(&lmdb, error, NODE_ERROR_SIZE);
    if (data->store != NULL)
        data_store_log_notices(data);
    return data->store != NULL;
}

void data_store_close(struct data_store *data)
{
    char reason[256];
    if (!store_close_with_reason(data->store, reason, sizeof(reason)))
        log_event(
            data->log, LOG_ERROR, "store", "stopped with unsaved data", LOG_TEXT("reason", reason),
            LOG_TEXT("what_to_do", "free disk space or repair the disk before the next start; the "
                                   "node then downloads missing shares from its peers"));
    net_wake_free(data->wake);
}
