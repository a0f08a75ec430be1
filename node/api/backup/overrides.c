#include "node/api/backup/overrides.h"
#include <fcntl.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>
#include "node/api/accounts/owner_history.h"
#include "node/api/backup/folder.h"
#include "node/api/settings/settings.h"
#include "node/config/replaced.h"
#include "node/config/table.h"
#include "node/config/values/invitation_text.h"

// Comma-separated names of settings, for the log. `struct error` serves only as a text buffer.
struct sorted_keys {
    struct error kept, removed;
    const struct config *config;
};

static bool is_due(const char *path)
{
    char first[sizeof(BACKUP_OVERRIDES_DUE)] = "";
    int file = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    if (file < 0)
        return false;
    bool is_read = read(file, first, sizeof(first) - 1) > 0;
    close(file);
    return is_read && strcmp(first, BACKUP_OVERRIDES_DUE) == 0;
}

static void remove_seed(struct config *setup, const char *seed)
{
    struct config_list *seeds = &setup->seed;
    size_t kept = 0;
    for (size_t i = 0; i < seeds->count; i++) {
        if (strcasecmp(seeds->items[i], seed) != 0)
            memmove(seeds->items[kept++], seeds->items[i], CONFIG_TEXT_SIZE);
    }
    seeds->count = kept;
    if (kept == 0)
        config_setup_remove(setup, "seed");
}

// Removes the restored settings that repeat the invitation in `pool`. A backup has them as separate
// keys, which would stay in force after the owner has removed the invitation.
static void remove_invited(struct config *setup, const char *pool)
{
    struct invitation invitation;
    struct error ignored;
    if (invitation_text_read_value(pool, &invitation, &ignored) == INVITATION_OK) {
        for (size_t i = 0; i < invitation.seeds_count; i++)
            remove_seed(setup, invitation.seeds[i]);
        if (invitation.secret[0] != '\0') {
            if (!config_has_replaced(setup, invitation.secret))
                config_setup_remove(setup, "secret");
            config_setup_remove(setup, "pool"); // without its secret, it would be another network
        }
        if (invitation.has_rendezvous && setup->rendezvous == CONFIG_ON)
            config_setup_remove(setup, "rendezvous");
    }
    invitation_clear(&invitation);
}

static bool is_replaced(const struct config_row *row, const struct config *setup,
                        const struct config *config)
{
    enum config_layer layer = config->given[config_row_index(row)];
    if (row->kind == CONFIG_PROXY)
        return layer == CONFIG_LAYER_FILE && config->proxy[0] != '\0';
    if (layer != CONFIG_LAYER_FLAG)
        return layer > CONFIG_LAYER_SETUP;
    return memcmp((const uint8_t *)setup + row->offset, (const uint8_t *)config + row->offset,
                  row->size) == 0;
}

static void remove_overridden(void *context, struct config *setup)
{
    struct sorted_keys *keys = context;
    const struct config *config = keys->config;
    const struct config_row *row;
    enum config_layer restored[sizeof(setup->given) / sizeof(setup->given[0])];
    memcpy(restored, setup->given, sizeof(restored));
    for (size_t i = 0; (row = config_row(i)) != nullptr; i++) {
        if (is_replaced(row, setup, config))
            config_setup_remove(setup, row->name);
    }
    if (config->given[config_row_index(config_row_find("pool"))] > CONFIG_LAYER_SETUP)
        remove_invited(setup, config->pool);
    for (size_t i = 0; (row = config_row(i)) != nullptr; i++) {
        struct error *list = setup->given[i] == CONFIG_LAYER_SETUP ? &keys->kept : &keys->removed;
        if (restored[i] == CONFIG_LAYER_SETUP)
            error_append(list, "%s%s", error_is_set(list) ? ", " : "", row->name);
    }
}

void backup_overrides_remove(const struct config *config, struct log *log)
{
    char path[BACKUP_PATH_SIZE];
    struct sorted_keys keys = {.config = config};
    struct error error;
    backup_path(config->data, CONFIG_SETUP_FILE, path);
    if (!is_due(path))
        return;
    (void)owner_history_follow(config->data, nullptr, &error); // an edit since the restore
    if (!settings_rewrite(config->data, remove_overridden, &keys, nullptr, &error)) {
        log_event(log, LOG_WARN, "config", "overridden settings of the backup not removed",
                  LOG_TEXT("reason", error.text));
        return;
    }
    (void)owner_history_accept(config->data, &error); // or the owner is asked once too often
    if (error_is_set(&keys.removed))
        log_event(log, LOG_INFO, "config", "overridden settings of the backup removed",
                  LOG_TEXT("keys", keys.removed.text), LOG_TEXT("file", path));
    if (error_is_set(&keys.kept))
        log_event(log, LOG_INFO, "config", "keeping settings of the backup",
                  LOG_TEXT("keys", keys.kept.text), LOG_TEXT("file", path));
}
