#include "node/io/pool/pool_earlier.h"
#include <dirent.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "node/io/pool/pool_value.h"

void pool_earlier_id(const struct hash256 *id, char out[POOL_EARLIER_ID_SIZE])
{
    char whole[65];
    hash_to_hex(id, whole);
    snprintf(out, POOL_EARLIER_ID_SIZE, "%.16s", whole);
}

bool pool_earlier_path(const char *data, const struct hash256 *id, char out[CONFIG_PATH_SIZE])
{
    char name[POOL_EARLIER_ID_SIZE];
    pool_earlier_id(id, name);
    snprintf(out, CONFIG_PATH_SIZE, "%s/pool-%s.conf", data, name);
    return access(out, F_OK) == 0;
}

static int compare_names(const void *a, const void *b)
{
    return strcmp(((const struct pool *)a)->name, ((const struct pool *)b)->name);
}

static bool read_file(const char *path, struct pool *pool)
{
    struct error wrong;
    struct error error;
    struct config *setup = memory_new(1, sizeof(*setup));
    bool is_read =
        config_setup_read(path, setup, &error) && pool_value_read(setup->pool, pool, &wrong);
    explicit_bzero(setup, sizeof(*setup));
    free(setup);
    return is_read;
}

bool pool_earlier_read(const char *data, const struct hash256 *id, struct pool *pool)
{
    char path[CONFIG_PATH_SIZE];
    return pool_earlier_path(data, id, path) && read_file(path, pool);
}

void pool_earlier_list(const char *data, struct pool_earlier_list *list)
{
    char path[CONFIG_PATH_SIZE];
    DIR *folder = opendir(data);
    const struct dirent *entry;
    list->count = 0;
    while (folder != NULL && list->count < POOL_EARLIER_MAX && (entry = readdir(folder)) != NULL) {
        snprintf(path, sizeof(path), "%s/%.32s", data, entry->d_name);
        if (fnmatch("pool-????????????????.conf", entry->d_name, 0) == 0 &&
            read_file(path, &list->pools[list->count]))
            list->count++;
    }
    if (folder != NULL)
        closedir(folder);
    qsort(list->pools, list->count, sizeof(list->pools[0]), compare_names);
}

struct store_paths {
    char used[CONFIG_PATH_SIZE], kept[CONFIG_PATH_SIZE];
};

static void find_paths(const char *data, const struct hash256 *id, struct store_paths *paths)
{
    char name[POOL_EARLIER_ID_SIZE];
    pool_earlier_id(id, name);
    snprintf(paths->used, sizeof(paths->used), "%s/chain/store.mdb", data);
    snprintf(paths->kept, sizeof(paths->kept), "%s/chain/%s.mdb", data, name);
}

bool pool_earlier_has_store(const char *data, const struct hash256 *id)
{
    struct store_paths paths;
    find_paths(data, id, &paths);
    return access(paths.kept, F_OK) == 0;
}

bool pool_earlier_keep_store(const char *data, const struct hash256 *id)
{
    struct store_paths paths;
    char older[CONFIG_PATH_SIZE + 16];
    find_paths(data, id, &paths);
    // After a restore, the pool may have two stores. Neither is overwritten.
    for (unsigned i = 1; access(paths.kept, F_OK) == 0; i++) {
        snprintf(older, sizeof(older), "%s.%u", paths.kept, i);
        if (access(older, F_OK) != 0 && rename(paths.kept, older) != 0)
            return false;
    }
    return rename(paths.used, paths.kept) == 0;
}

bool pool_earlier_take_store(const char *data, const struct hash256 *id, bool *is_taken)
{
    struct store_paths paths;
    find_paths(data, id, &paths);
    *is_taken = access(paths.used, F_OK) != 0 && access(paths.kept, F_OK) == 0;
    return !*is_taken || rename(paths.kept, paths.used) == 0;
}
