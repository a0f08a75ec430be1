#include "node/api/accounts/access.h"
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>
#include "node/api/accounts/access_state.h"
#include "node/io/net/inherited.h"
#include "node/base/memory.h"

#define QUEUE_SIZE_MAX (8 * LOCKOUT_SAVED_MAX)
#define LAST_WAIT_MS   3000

int access_lock(const struct access *access)
{
    return access->lock;
}

static bool take_lock(struct access *access, const char *data, struct error *error)
{
    char path[ACCESS_PATH_SIZE];
    snprintf(path, sizeof(path), "%s/accounts.lock", data);
    access->lock = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    int inherited = access->lock < 0 ? -1 : net_inherited_file(access->lock);
    if (inherited >= 0) { // in a live upgrade, the old process passes on its lock
        close(access->lock);
        access->lock = inherited;
    }
    if (access->lock >= 0 && flock(access->lock, LOCK_EX | LOCK_NB) == 0)
        return true;
    if (access->lock >= 0 && errno == EWOULDBLOCK)
        error_set(
            error,
            "accounts: \"%.300s\" is in use by another command, or by a node that is starting "
            "or stopping; try again in a few seconds",
            path);
    else
        error_set(error, "accounts: cannot lock \"%.300s\": %s", path, strerror(errno));
    return false;
}

static bool open_parts(struct access *access, const char *data, struct error *error)
{
    char path[AUDIT_PATH_SIZE];
    if (!take_lock(access, data, error))
        return false;
    snprintf(access->data, sizeof(access->data), "%s", data);
    snprintf(access->path, sizeof(access->path), "%s/accounts.json", data);
    access->book = access_book_read(access->path, access->env->log, error);
    if (access->book == nullptr)
        return false;
    access->writer = net_lane_new(&(struct net_lane_options){.load_max = QUEUE_SIZE_MAX});
    snprintf(path, sizeof(path), "%s/audit.log", data);
    access->audit = audit_open(path, AUDIT_SIZE_MAX, access->writer, error);
    if (access->audit == nullptr)
        return false;
    access->logins = lockout_new(access->env);
    access->tokens = lockout_new(access->env);
    access_read_locks_and_uses(access);
    return true;
}

struct access *access_open(const char *data, const struct env *env, struct error *error)
{
    struct access *access = memory_new(1, sizeof(*access));
    access->env = env;
    access->lock = -1;
    access->next_session = 1;
    access->saved_locks = buffer_init(LOCKOUT_SAVED_MAX);
    if (open_parts(access, data, error))
        return access;
    access_close(access);
    return nullptr;
}

void access_close(struct access *access)
{
    if (access == nullptr)
        return;
    bool is_idle = access_tasks_close(access, LAST_WAIT_MS);
    if (access->has_uses)
        access_keep_uses(access);
    if (access->writer != nullptr && is_idle)
        (void)net_lane_wait(access->writer, LAST_WAIT_MS);
    // Leak `access` if a thread that hangs on the disk still uses it. The process is about to end.
    if (!is_idle || !net_lane_free(access->writer, 0))
        return;
    access_book_free(access->book);
    buffer_clear(&access->saved_locks);
    audit_close(access->audit);
    lockout_free(access->logins);
    lockout_free(access->tokens);
    if (access->lock >= 0)
        close(access->lock);
    memory_free_secret(access, sizeof(*access));
}

bool access_has_account(const struct access *access)
{
    return access->book->accounts_count > 0;
}

bool access_has_admin(const struct access *access)
{
    for (size_t i = 0; i < access->book->accounts_count; i++) {
        if (access->book->accounts[i].role == API_ADMIN)
            return true;
    }
    return false;
}

struct audit *access_audit(struct access *access)
{
    return access->audit;
}

struct api_identity access_local(void)
{
    return (struct api_identity){
        .role = API_ADMIN, .name = ACCESS_LOCAL_NAME, .address = "this machine"};
}
