#include "node/io/pool/value.h"
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include "sharechain/pool/built_in.h"
#include "sharechain/pool/canonical.h"

// A broken symbolic link counts as a file: the operator meant a file, and did not choose a public
// pool.
static bool is_file(const char *path)
{
    struct stat status;
    return stat(path, &status) == 0 ? !S_ISDIR(status.st_mode) : lstat(path, &status) == 0;
}

static bool read_file_or_name(const char *value, struct pool *pool, struct error *error)
{
    if (strchr(value, '/') != nullptr || is_file(value))
        return pool_file_read(value, pool, error);
    if (pool_built_in_find(value, pool) || pool_file_read(value, pool, error))
        return true;
    return error_append(error, "; the built-in pools are " POOL_BUILT_IN_NAMES);
}

bool pool_value_of_invitation(const struct invitation *invitation, struct pool *pool,
                              struct error *error)
{
    struct pool_error wrong;
    if (pool_canonical_read(invitation->pool, invitation->pool_size, pool, &wrong))
        return true;
    return error_set(error, "the pool of the invitation is not valid: %s%s%s", wrong.key,
                     wrong.key[0] == '\0' ? "" : ": ", wrong.cause.text);
}

bool pool_value_read(const char *value, struct pool *pool, struct error *error)
{
    struct invitation invitation;
    struct error wrong;
    bool is_read = false;
    switch (invitation_text_read_value(value, &invitation, &wrong)) {
    case INVITATION_OK:
        is_read = pool_value_of_invitation(&invitation, pool, error);
        break;
    case INVITATION_ABSENT:
        is_read = read_file_or_name(value, pool, error);
        break;
    case INVITATION_REFUSED:
        if (is_file(value))
            error_set(error, "%.300s: %s", value, wrong.text);
        else
            *error = wrong;
        break;
    }
    if (!is_read)
        invitation_text_hide(error->text, sizeof(error->text));
    invitation_clear(&invitation);
    return is_read;
}

const char *pool_value_shown(const char *value)
{
    struct invitation invitation;
    struct error ignored;
    bool is_invitation = !is_file(value) && invitation_text_read_value(
                                                value, &invitation, &ignored) != INVITATION_ABSENT;
    invitation_clear(&invitation);
    return is_invitation ? "INVITATION" : value;
}

void pool_value_write(const struct pool *pool, char out[INVITATION_TEXT_SIZE])
{
    struct invitation invitation = {.pool_size = 0};
    struct buffer canonical = buffer_init_fixed(invitation.pool, sizeof(invitation.pool));
    pool_write_canonical(pool, &canonical);
    invitation.pool_size = canonical.size;
    if (pool_is_built_in(pool) || !invitation_encode(&invitation, out))
        snprintf(out, INVITATION_TEXT_SIZE, "%s", pool->name);
}
