// Saves lock-outs beside accounts.json, so that a restart does not help an attacker. The file
// contains no names or addresses.
#include <stdio.h>
#include <string.h>
#include "node/api/accounts/access_state.h"
#include "node/io/private_file.h"

static void locks_path(const struct access *access, char path[ACCESS_PATH_SIZE])
{
    size_t size = strlen(access->path) - strlen("accounts.json");
    snprintf(path, ACCESS_PATH_SIZE, "%.*slockouts", (int)size, access->path);
}

void access_read_locks(struct access *access)
{
    char path[ACCESS_PATH_SIZE], error[PRIVATE_FILE_ERROR_SIZE];
    struct buffer *saved = &access->saved_locks;
    locks_path(access, path);
    // A damaged file is ignored: an attacker who can damage it can also delete it.
    if (private_file_read(path, "lock-outs", saved, error) != PRIVATE_FILE_READ || saved->failed)
        buffer_clear(saved);
}

struct lockout *access_logins(struct access *access, struct now now)
{
    struct buffer *saved = &access->saved_locks;
    if (saved->size > 0)
        (void)lockout_load(access->logins, saved->data, saved->size, now);
    buffer_clear(saved);
    return access->logins;
}

// Runs on the writer's thread.
static bool write_locks(void *context, const void *data, size_t size)
{
    const struct access *access = context;
    char path[ACCESS_PATH_SIZE], error[PRIVATE_FILE_ERROR_SIZE];
    locks_path(access, path);
    return private_file_write(path, data, size, error);
}

void access_keep_locks(struct access *access, struct now now)
{
    struct buffer saved;
    buffer_init(&saved, LOCKOUT_SAVED_MAX);
    lockout_save(access->logins, now, &saved);
    if (!saved.failed)
        (void)net_writer_put(access->writer, write_locks, access, saved.data, saved.size);
    buffer_clear(&saved);
}
