#include "node/cli/pool/pool_value.h"
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include "sharechain/pool_built_in.h"

// A broken link counts: its owner meant a file, and did not choose a public pool.
static bool is_file(const char *path)
{
    struct stat status;
    return stat(path, &status) == 0 ? !S_ISDIR(status.st_mode) : lstat(path, &status) == 0;
}

bool pool_value_read(const char *value, struct pool *pool, char error[POOL_FILE_ERROR_SIZE])
{
    if (strchr(value, '/') != NULL || is_file(value))
        return pool_file_read(value, pool, error);
    if (pool_built_in_find(value, pool) || pool_file_read(value, pool, error))
        return true;
    size_t size = strlen(error);
    snprintf(error + size, POOL_FILE_ERROR_SIZE - size,
             "; the built-in pools are " POOL_BUILT_IN_NAMES);
    return false;
}
