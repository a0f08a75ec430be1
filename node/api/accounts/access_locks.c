// Two files beside accounts.json, without names or addresses: the lock-outs, so that a restart does
// not help an attacker, and the last use of each token, which earlier releases would refuse in
// accounts.json.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/api/accounts/access_state.h"
#include "node/base/memory.h"
#include "node/io/private_file.h"

static void path_of(const struct access *access, const char *name, char path[ACCESS_PATH_SIZE])
{
    size_t size = strlen(access->path) - strlen("accounts.json");
    snprintf(path, ACCESS_PATH_SIZE, "%.*s%s", (int)size, access->path, name);
}

static void read_file(const struct access *access, const char *name, struct buffer *saved)
{
    char path[ACCESS_PATH_SIZE];
    struct error error;
    path_of(access, name, path);
    // A damaged file is ignored: an attacker who can damage it can also delete it.
    if (private_file_read(path, name, access->env->log, saved, &error) != PRIVATE_FILE_READ ||
        saved->failed)
        buffer_clear(saved);
}

void access_read_locks_and_uses(struct access *access)
{
    struct buffer uses = buffer_init(LOCKOUT_SAVED_MAX);
    read_file(access, "lockouts", &access->saved_locks);
    read_file(access, ACCESS_USES_FILE, &uses);
    for (struct reader in = reader_init(uses.data, uses.size); !in.failed;) {
        char id[ACCESS_TOKEN_ID_SIZE] = "";
        read_bytes(&in, id, sizeof(id) - 1);
        struct access_token *token = access_token_find(access->book, id);
        int64_t used_at = (int64_t)read_u64(&in);
        if (token != nullptr && used_at > 0 && used_at <= UINT32_MAX)
            token->used_at = used_at;
    }
    buffer_clear(&uses);
}

struct lockout *access_logins(struct access *access, struct now now)
{
    struct buffer *saved = &access->saved_locks;
    if (saved->size > 0)
        (void)lockout_load(access->logins, saved->data, saved->size, now);
    buffer_clear(saved);
    return access->logins;
}

struct side_file {
    char path[ACCESS_PATH_SIZE];
    struct buffer bytes;
};

static void write_file(void *data, struct net_call *)
{
    const struct side_file *file = data;
    struct error error;
    (void)private_file_write(file->path, file->bytes.data, file->bytes.size, &error);
}

static void free_file(void *data)
{
    struct side_file *file = data;
    buffer_clear(&file->bytes);
    free(file);
}

// Takes over `bytes`.
static void keep(struct access *access, const char *name, const struct buffer *bytes)
{
    struct side_file *file = memory_new(1, sizeof(*file));
    path_of(access, name, file->path);
    file->bytes = *bytes;
    const struct net_task task = {.run = write_file,
                                  .free_data = free_file,
                                  .data = file,
                                  .load = sizeof(*file) + file->bytes.size};
    if (file->bytes.failed || !net_lane_submit(access->writer, &task))
        free_file(file);
}

void access_keep_locks(struct access *access, struct now now)
{
    struct buffer bytes = buffer_init(LOCKOUT_SAVED_MAX);
    lockout_save(access->logins, now, &bytes);
    keep(access, "lockouts", &bytes);
}

void access_keep_uses(struct access *access)
{
    struct buffer bytes = buffer_init(LOCKOUT_SAVED_MAX);
    for (size_t i = 0; i < access->book->tokens_count; i++) {
        write_bytes(&bytes, access->book->tokens[i].id, ACCESS_TOKEN_ID_SIZE - 1);
        write_u64(&bytes, (uint64_t)access->book->tokens[i].used_at);
    }
    keep(access, ACCESS_USES_FILE, &bytes);
}
