// Saves lock-outs beside accounts.json, so that a restart does not help an attacker. The file
// contains no names or addresses.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/accounts/access_state.h"
#include "node/base/memory.h"
#include "node/io/private_file.h"

static void locks_path(const struct access *access, char path[ACCESS_PATH_SIZE])
{
    size_t size = strlen(access->path) - strlen("accounts.json");
    snprintf(path, ACCESS_PATH_SIZE, "%.*slockouts", (int)size, access->path);
}

void access_read_locks(struct access *access)
{
    char path[ACCESS_PATH_SIZE];
    struct error error;
    struct buffer *saved = &access->saved_locks;
    locks_path(access, path);
    // A damaged file is ignored: an attacker who can damage it can also delete it.
    if (private_file_read(path, "lock-outs", access->env->log, saved, &error) !=
            PRIVATE_FILE_READ ||
        saved->failed)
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

struct locks_file {
    char path[ACCESS_PATH_SIZE];
    struct buffer bytes;
};

static void write_locks(void *data, struct net_call *call)
{
    const struct locks_file *file = data;
    struct error error;
    (void)call;
    (void)private_file_write(file->path, file->bytes.data, file->bytes.size, &error);
}

static void free_locks(void *data)
{
    struct locks_file *file = data;
    buffer_clear(&file->bytes);
    free(file);
}

void access_keep_locks(struct access *access, struct now now)
{
    struct locks_file *file = memory_new(1, sizeof(*file));
    locks_path(access, file->path);
    buffer_init(&file->bytes, LOCKOUT_SAVED_MAX);
    lockout_save(access->logins, now, &file->bytes);
    const struct net_task task = {.run = write_locks,
                                  .free_data = free_locks,
                                  .data = file,
                                  .load = sizeof(*file) + file->bytes.size};
    if (file->bytes.failed || !net_lane_submit(access->writer, &task))
        free_locks(file);
}
