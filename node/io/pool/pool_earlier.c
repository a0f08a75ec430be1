#include "node/io/pool/pool_earlier.h"
#include <dirent.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "node/base/secret.h"
#include "node/io/pool/pool_value.h"
#include "node/io/private_file.h"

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

bool pool_earlier_may_leave(const struct config *config, const struct hash256 *id)
{
    char name[POOL_EARLIER_ID_SIZE];
    pool_earlier_id(id, name);
    return strncasecmp(config->leave_pool, name, strlen(name)) == 0;
}

void pool_earlier_advise(enum config_layer layer, const struct hash256 *left, struct error *text)
{
    char id[POOL_EARLIER_ID_SIZE];
    pool_earlier_id(left, id);
    error_append(
        text, "add %s%s, remove the old pool's seed, secret and first-node, and restart the node",
        layer == CONFIG_LAYER_FLAG          ? "--leave-pool "
        : layer == CONFIG_LAYER_ENVIRONMENT ? "SHOAL_LEAVE_POOL="
                                            : "leave-pool = ",
        id);
}

bool pool_earlier_write_settings(const char *path, const struct config *setup, const char *data,
                                 struct error *error)
{
    struct buffer text;
    buffer_init(&text, SIZE_MAX);
    config_setup_write(setup, data, &text);
    bool is_written = private_file_write(path, text.data, text.size, error);
    secret_clear(&text);
    return is_written;
}

bool pool_earlier_keep_settings(const char *data, const struct pool *left, struct error *error)
{
    char path[CONFIG_PATH_SIZE], value[INVITATION_TEXT_SIZE];
    struct config *setup = memory_new(1, sizeof(*setup));
    snprintf(path, sizeof(path), "%s/" CONFIG_SETUP_FILE, data);
    bool is_kept = config_setup_read(path, setup, error);
    config_setup_remove(setup, "pool");
    config_setup_remove(setup, "leave-pool"); // after a return, it would admit any pool
    if (is_kept && left->chain != NULL) {
        pool_value_write(left, value);
        (void)config_setup_set(setup, "pool", value, error);
    }
    (void)pool_earlier_path(data, &left->id, path);
    is_kept = is_kept && pool_earlier_write_settings(path, setup, data, error);
    explicit_bzero(setup, sizeof(*setup));
    free(setup);
    return is_kept;
}

void pool_earlier_take_keys(struct config *setup, const struct config *earlier,
                            const struct pool *left, const struct pool *next)
{
    static const char *const joining[] = {"seed", "secret", "first-node", "rendezvous",
                                          "leave-pool"};
    static const char *const of_coin[] = {"upstream-url",   "upstream-user", "upstream-password",
                                          "upstream-share", "coin-price",    "aux-coin-price"};
    for (size_t i = 0; i < sizeof(joining) / sizeof(joining[0]); i++)
        config_copy_key(setup, earlier, joining[i]);
    if (left == NULL || left->aux_chain != next->aux_chain)
        config_setup_copy_daemon(setup, earlier, true);
    if (left != NULL && left->chain == next->chain)
        return;
    for (size_t i = 0; i < sizeof(of_coin) / sizeof(of_coin[0]); i++)
        config_copy_key(setup, earlier, of_coin[i]);
}

bool pool_earlier_take_settings(const char *data, const struct pool *left, const struct pool *next,
                                struct error *error)
{
    char path[CONFIG_PATH_SIZE], kept[CONFIG_PATH_SIZE];
    struct {
        struct config setup, earlier;
    } *files = memory_new(1, sizeof(*files));
    snprintf(path, sizeof(path), "%s/" CONFIG_SETUP_FILE, data);
    (void)pool_earlier_path(data, &next->id, kept);
    bool is_taken = config_setup_read(path, &files->setup, error) &&
                    config_setup_read(kept, &files->earlier, error);
    pool_earlier_take_keys(&files->setup, &files->earlier, left, next);
    if (left == NULL || left->chain != next->chain)
        config_setup_copy_daemon(&files->setup, &files->earlier, false);
    config_setup_remove(&files->setup, "pool");
    is_taken = is_taken && pool_earlier_write_settings(path, &files->setup, data, error);
    explicit_bzero(files, sizeof(*files));
    free(files);
    return is_taken;
}

void pool_earlier_drop_settings(const char *data, const struct hash256 *id)
{
    char path[CONFIG_PATH_SIZE];
    if (pool_earlier_path(data, id, path))
        (void)unlink(path);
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
