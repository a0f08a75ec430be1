#include "node/io/pool/earlier.h"
#include <dirent.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "node/config/table.h"
#include "node/io/pool/value.h"
#include "sharechain/store/store.h"

void pool_earlier_id(const struct hash256 *id, char out[POOL_EARLIER_ID_SIZE])
{
    char whole[65];
    snprintf(out, POOL_EARLIER_ID_SIZE, "%.16s", hash_to_hex(id, whole));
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
    memory_free_secret(setup, sizeof(*setup));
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
    while (folder != nullptr && list->count < POOL_EARLIER_MAX &&
           (entry = readdir(folder)) != nullptr) {
        snprintf(path, sizeof(path), "%s/%.32s", data, entry->d_name);
        if (fnmatch("pool-????????????????.conf", entry->d_name, 0) == 0 &&
            read_file(path, &list->pools[list->count]))
            list->count++;
    }
    if (folder != nullptr)
        closedir(folder);
    qsort(list->pools, list->count, sizeof(list->pools[0]), compare_names);
}

const char *pool_earlier_key(size_t i, bool has_other_coin)
{
    static const char *const keys[] = {
        "seed",           "secret",        "first-node",        "rendezvous",
        "upstream-url",   "upstream-user", "upstream-password", "upstream-share",
        "upstream-allow", "coin-price",    "aux-coin-price"};
    // The first four keys belong to one pool; the others stay valid unless the coin changes.
    const size_t joining = 4;
    return i < (has_other_coin ? sizeof(keys) / sizeof(keys[0]) : joining) ? keys[i] : nullptr;
}

bool pool_earlier_may_leave(const struct config *config, const struct hash256 *id)
{
    char name[POOL_EARLIER_ID_SIZE];
    pool_earlier_id(id, name);
    return strncasecmp(config->leave_pool, name, strlen(name)) == 0;
}

static void note_if_set(const struct config *setup, const char *key, struct error *keys)
{
    const struct config_row *row = config_row_find(key);
    if (config_layer_of(setup, key) == CONFIG_LAYER_SETUP && !config_row_is_empty(row, setup))
        error_append(keys, "%s%s", error_is_set(keys) ? ", " : "", key);
}

// Lists the keys that a browser has saved for the current pool, if a flag, variable or
// configuration file sets the next pool. `rendezvous` is not listed: if the operator deleted it, a
// node that must not announce itself would begin to do so.
static struct error find_saved_keys(const struct config *config, bool has_other_coin)
{
    char path[CONFIG_PATH_SIZE];
    struct error keys = {}, ignored;
    if (config_layer_of(config, "pool") == CONFIG_LAYER_SETUP)
        return keys;
    struct config *setup = memory_new(1, sizeof(*setup));
    snprintf(path, sizeof(path), "%s/" CONFIG_SETUP_FILE, config->data);
    (void)config_setup_read(path, setup, &ignored); // the start has read it before
    note_if_set(setup, "pool", &keys);
    const char *key;
    for (size_t i = 0; (key = pool_earlier_key(i, has_other_coin)) != nullptr; i++) {
        if (strcmp(key, "rendezvous") != 0)
            note_if_set(setup, key, &keys);
    }
    memory_free_secret(setup, sizeof(*setup));
    return keys;
}

void pool_earlier_advise(const struct config *config, const struct hash256 *left,
                         struct error *text)
{
    char id[POOL_EARLIER_ID_SIZE];
    enum config_layer layer = config_layer_of(config, "pool");
    pool_earlier_id(left, id);
    error_append(text,
                 "set %s%s, remove the previous pool's seed, first-node and secret (keep a copy "
                 "of the secret), ",
                 layer == CONFIG_LAYER_FLAG          ? "--leave-pool "
                 : layer == CONFIG_LAYER_ENVIRONMENT ? "SHOAL_LEAVE_POOL="
                                                     : "leave-pool = ",
                 id);
    if (layer != CONFIG_LAYER_SETUP)
        error_append(text,
                     "leave none of these and no pool in the data directory's " CONFIG_SETUP_FILE
                     ", ");
    error_append(text, "and restart the node");
}

// True if the pool was changed on the Settings page. That page keeps the settings of the old pool,
// and the former CONFIG_SETUP_FILE until the node has started. If that start fails, the node
// returns to the pool of those kept settings.
static bool is_changed_in_settings(const struct config *config, const struct pool *left,
                                   const struct pool *next)
{
    char path[CONFIG_PATH_SIZE], before[CONFIG_PATH_SIZE];
    snprintf(before, sizeof(before), "%s/" CONFIG_SETUP_BEFORE, config->data);
    return config_layer_of(config, "pool") <= CONFIG_LAYER_SETUP &&
           (pool_earlier_path(config->data, &next->id, path) ||
            (pool_earlier_path(config->data, &left->id, path) && access(before, F_OK) == 0));
}

bool pool_earlier_check_change(const struct config *config, const struct pool *left,
                               const struct pool *next, struct error *error)
{
    // The intake needs the pool's file, which a store of 0.1.0 or a damaged one lacks.
    if (left->chain == nullptr)
        return error_set(
            error,
            "pool: \"%.100s\" belongs to another pool, not to the configured %s. Correct the pool "
            "or the data directory. To change the pool, first start the node once in its present "
            "one, or its payments would be left behind",
            config->data, next->name);
    if (is_changed_in_settings(config, left, next))
        return true;
    if (!pool_earlier_may_leave(config, &left->id)) {
        error_set(
            error,
            "pool: \"%.100s\" belongs to another pool (%s), not to the configured %s. Correct "
            "the pool or the data directory. Or, to change the pool, ",
            config->data, left->name, next->name);
        pool_earlier_advise(config, &left->id, error);
        return false;
    }
    const struct error saved = find_saved_keys(config, left->chain != next->chain);
    return !error_is_set(&saved) ||
           error_set(
               error,
               "pool: \"%.150s/" CONFIG_SETUP_FILE
               "\" has settings that may be of the previous pool: %s. Keep a copy of that file, "
               "and delete these lines. Move any that belong to the new pool to the flags, "
               "variables or file that name it",
               config->data, saved.text);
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

bool pool_earlier_free_name(const char *data, const struct hash256 *id)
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
    return true;
}

bool pool_earlier_keep_store(const char *data, const struct hash256 *id)
{
    struct store_paths paths;
    find_paths(data, id, &paths);
    return pool_earlier_free_name(data, id) && rename(paths.used, paths.kept) == 0;
}

bool pool_earlier_take_store(const char *data, const struct hash256 *id, bool *is_taken)
{
    struct store_paths paths;
    char old[CONFIG_PATH_SIZE];
    find_paths(data, id, &paths);
    snprintf(old, sizeof(old), "%s/chain/" STORE_OLD_NAME, data);
    *is_taken =
        access(paths.used, F_OK) != 0 && access(old, F_OK) != 0 && access(paths.kept, F_OK) == 0;
    return !*is_taken || rename(paths.kept, paths.used) == 0;
}
