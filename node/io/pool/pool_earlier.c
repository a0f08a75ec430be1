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
#include "sharechain/pool/pool_built_in.h"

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

static void free_config(struct config *config)
{
    explicit_bzero(config, sizeof(*config));
    free(config);
}

static bool read_file(const char *path, struct pool *pool)
{
    struct error wrong;
    struct error error;
    struct config *setup = memory_new(1, sizeof(*setup));
    bool is_read =
        config_setup_read(path, setup, &error) && pool_value_read(setup->pool, pool, &wrong);
    free_config(setup);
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
    // The note of an unfinished change does not confirm another one.
    return (config_layer_of(config, "leave-pool") != CONFIG_LAYER_SETUP ||
            config_layer_of(config, "pool") == CONFIG_LAYER_SETUP) &&
           strncasecmp(config->leave_pool, name, strlen(name)) == 0;
}

void pool_earlier_advise(const struct config *config, const struct hash256 *left,
                         struct error *text)
{
    char id[POOL_EARLIER_ID_SIZE];
    enum config_layer layer = config_layer_of(config, "pool");
    pool_earlier_id(left, id);
    error_append(text,
                 "set %s%s, remove the old pool's seed, first-node and secret (keep a copy of it), "
                 "and restart the node",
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

static bool read_setup(const char *data, char path[CONFIG_PATH_SIZE], struct config *setup,
                       struct error *error)
{
    snprintf(path, CONFIG_PATH_SIZE, "%s/" CONFIG_SETUP_FILE, data);
    return config_setup_read(path, setup, error);
}

// Saves the pool as Settings does. If `given` is an invitation to it, the secret is saved, too.
static void set_pool(struct config *setup, const struct pool *pool, const char *given)
{
    char value[INVITATION_TEXT_SIZE];
    struct error ignored;
    struct invitation invitation;
    struct pool invited;
    if (invitation_text_read_value(given, &invitation, &ignored) == INVITATION_OK &&
        invitation.secret[0] != '\0' && pool_value_of_invitation(&invitation, &invited, &ignored) &&
        hash_equal(&invited.id, &pool->id))
        (void)config_setup_set(setup, "secret", invitation.secret, &ignored);
    invitation_clear(&invitation);
    pool_value_write(pool, value);
    (void)config_setup_set(setup, "pool", value, &ignored);
}

bool pool_earlier_keep_settings(const char *data, const struct pool *left, struct error *error)
{
    char path[CONFIG_PATH_SIZE];
    struct config *setup = memory_new(1, sizeof(*setup));
    bool is_kept = read_setup(data, path, setup, error);
    if (left->chain != NULL)
        set_pool(setup, left, setup->pool);
    else
        config_setup_remove(setup, "pool");
    (void)pool_earlier_path(data, &left->id, path);
    is_kept = is_kept && pool_earlier_write_settings(path, setup, data, error);
    free_config(setup);
    return is_kept;
}

void pool_earlier_take_keys(struct config *setup, const struct config *earlier,
                            const struct pool *left, const struct pool *next)
{
    static const char *const joining[] = {"seed", "secret", "first-node", "rendezvous"};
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

static void take_with_daemon(struct config *setup, const struct config *earlier,
                             const struct pool *left, const struct pool *next)
{
    pool_earlier_take_keys(setup, earlier, left, next);
    if (left == NULL || left->chain != next->chain)
        config_setup_copy_daemon(setup, earlier, false);
}

// Other nodes would not accept the saved secret. Any other pool gets it, so that the successor of a
// private pool is private, too.
static bool joins_others(const struct config *config, const struct pool *next)
{
    struct error ignored;
    struct invitation invitation;
    bool is_founder =
        config->is_first_node && config_layer_of(config, "first-node") > CONFIG_LAYER_SETUP;
    bool has_others =
        invitation_text_read_value(config->pool, &invitation, &ignored) == INVITATION_OK ||
        pool_is_built_in(next) ||
        (config->seed.count > 0 && config_layer_of(config, "seed") > CONFIG_LAYER_SETUP);
    invitation_clear(&invitation);
    return has_others && !is_founder;
}

bool pool_earlier_take_settings(const struct config *config, const struct hash256 *left_id,
                                const struct pool *next, struct error *error)
{
    char path[CONFIG_PATH_SIZE], left_path[CONFIG_PATH_SIZE], next_path[CONFIG_PATH_SIZE], id[65];
    struct pool left;
    struct {
        struct config setup, left, next;
    } *files = memory_new(1, sizeof(*files));
    (void)pool_earlier_path(config->data, left_id, left_path);
    bool is_return = pool_earlier_path(config->data, &next->id, next_path);
    bool is_taken = read_setup(config->data, path, &files->setup, error) &&
                    config_setup_read(left_path, &files->left, error) &&
                    config_setup_read(next_path, &files->next, error);
    take_with_daemon(&files->setup, &files->left, NULL, NULL); // undoes an unfinished change
    if (!is_return && !joins_others(config, next))
        config_copy_key(&files->next, &files->left, "secret");
    if (files->left.rendezvous == CONFIG_OFF) // the node must not begin to announce itself
        config_copy_key(&files->next, &files->left, "rendezvous");
    // If the pool that is left is unknown, a new one is assumed to mine the same coins.
    const struct pool *coins = read_file(left_path, &left) ? &left : is_return ? NULL : next;
    // A new pool that was written into the file by hand has its keys beside it.
    if (is_return || config_layer_of(config, "pool") != CONFIG_LAYER_SETUP)
        take_with_daemon(&files->setup, &files->next, coins, next);
    hash_to_hex(left_id, id);
    is_taken = is_taken && config_setup_set(&files->setup, "leave-pool", id, error) &&
               pool_earlier_write_settings(path, &files->setup, config->data, error);
    explicit_bzero(files, sizeof(*files));
    free(files);
    return is_taken;
}

bool pool_earlier_find_unfinished(const char *data, struct hash256 *left)
{
    char path[CONFIG_PATH_SIZE];
    struct error ignored;
    struct config *setup = memory_new(1, sizeof(*setup));
    struct hash256 id;
    bool is_found = read_setup(data, path, setup, &ignored) &&
                    hash_from_hex(&id, setup->leave_pool) && pool_earlier_path(data, &id, path);
    if (is_found)
        *left = id;
    free_config(setup);
    return is_found;
}

void pool_earlier_finish(const struct config *config, const struct pool *pool)
{
    char path[CONFIG_PATH_SIZE];
    struct error ignored;
    struct config *file = memory_new(1, sizeof(*file));
    bool is_finished = read_setup(config->data, path, file, &ignored);
    if (is_finished && file->leave_pool[0] != '\0') {
        config_setup_remove(file, "leave-pool");
        if (file->pool[0] != '\0' && config_layer_of(config, "pool") != CONFIG_LAYER_SETUP)
            set_pool(file, pool, config->pool);
        is_finished = pool_earlier_write_settings(path, file, config->data, &ignored);
    }
    // The kept settings would pass for a change in Settings, but may have the only copy of a
    // secret.
    if (is_finished && pool_earlier_path(config->data, &pool->id, path) &&
        config_setup_read(path, file, &ignored) &&
        (file->secret[0] == '\0' || strcasecmp(file->secret, config->secret) == 0))
        (void)unlink(path);
    free_config(file);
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
