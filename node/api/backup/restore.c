#include "node/api/backup/restore.h"
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "node/api/accounts/owner_history.h"
#include "node/api/backup/check.h"
#include "node/api/backup/overrides.h"
#include "node/api/backup/settings.h"
#include "node/api/backup/stores.h"
#include "node/base/secret.h"
#include "node/config/setup.h"
#include "node/io/data_store.h"
#include "node/io/file_system.h"
#include "node/io/net/loop.h"
#include "node/mining/swarm/identity_file.h"

// Writes the first lines of the restored settings. They set the path of the pool file, which a
// backup omits.
static bool begin_config(const struct restoration *restore, int file, struct error *error)
{
    if (dprintf(file,
                BACKUP_OVERRIDES_DUE
                " The configuration file, "
                "environment variables and\n# flags override it.\npool = \"./%s\"\n",
                BACKUP_POOL) > 0)
        return true;
    backup_fail("write", replacement_folder(restore->replacement), CONFIG_SETUP_FILE, error);
    close(file);
    return false;
}

// Checks the file again: a failing disk can return other bytes at each read.
static bool stage_file(const struct restoration *restore, const struct backup_file *file,
                       struct error *error)
{
    struct backup_file copied = *file;
    int to = replacement_add(restore->replacement, file->name, error);
    return to >= 0 &&
           (strcmp(file->name, CONFIG_SETUP_FILE) != 0 || begin_config(restore, to, error)) &&
           backup_copy(restore->from, &copied, to, error) &&
           backup_check_same(restore->from, file, &copied, error);
}

static bool is_taken(const struct restoration *restore, const char *name)
{
    enum backup_part_kind part = backup_part_of(name);
    // The configuration file belongs to this machine. It can name a program, which no upload may.
    if (strcmp(name, CONFIG_DEFAULT_FILE) == 0)
        return false;
    if (backup_is_part(name) || strcmp(name, BACKUP_STORE) == 0 || backup_is_left_out(name) ||
        part == PART_HISTORY || replacement_has(restore->replacement, name))
        return false;
    return !backup_plan_keeps(restore->plan, part) ||
           (part == PART_OTHER && !backup_has(replacement_folder(restore->replacement), name));
}

// True if this file of the replaced node must be deleted because the backup lacks it: old accounts
// and keys must not stay valid. The Stratum V2 and TLS keys are kept if the backup has no list of
// files, since it is then unknown whether it ever had them.
static bool is_stale(const struct restoration *restore, const char *name)
{
    enum backup_part_kind part = backup_part_of(name);
    return backup_files_find(&restore->document->files, name) == nullptr && part != PART_HISTORY &&
           !backup_plan_keeps(restore->plan, part) &&
           (restore->document->has_files || (part != PART_V2_KEYS && part != PART_TLS_KEY));
}

static bool stage_files(const struct restoration *restore, struct error *error)
{
    const struct backup_files *files = &restore->document->files;
    const char *name;
    for (size_t i = 0; i < files->count; i++) {
        if (is_taken(restore, files->items[i].name) &&
            !stage_file(restore, &files->items[i], error))
            return false;
    }
    for (size_t i = 0; (name = backup_node_file(i)) != nullptr; i++) {
        if (is_stale(restore, name))
            replacement_remove(restore->replacement, name);
    }
    if (restore->plan->wants_new_identity)
        replacement_remove(restore->replacement, IDENTITY_PROXY_FILE_NAME);
    return true;
}

static bool stage_settings(const struct restoration *restore, struct error *error)
{
    struct replacement *replacement = restore->replacement;
    if (backup_plan_keeps(restore->plan, PART_SETTINGS))
        return restore->proxy == nullptr ||
               backup_settings_stage_proxy(replacement, restore->proxy, error);
    // A failed start would put back these settings of the replaced node.
    replacement_remove(replacement, CONFIG_SETUP_BEFORE);
    replacement_remove(replacement, DATA_STORE_CHANGING_FILE);
    return restore->own == nullptr ||
           backup_settings_keep(restore->own, restore->plan, &restore->document->pool_id,
                                replacement_folder(replacement), error);
}

static bool stage_marks(const struct restoration *restore, struct error *error)
{
    struct replacement *replacement = restore->replacement;
    const struct buffer empty = {.size = 0};
    struct buffer history = buffer_init(BACKUP_SMALL_MAX);
    backup_plan_write_history(restore->plan, restore->from, replacement_folder(replacement),
                              &history);
    bool is_staged = (history.size == 0 ||
                      replacement_write(replacement, OWNER_HISTORY_FILE, &history, error)) &&
                     (backup_plan_stays_away(restore->plan) ||
                      replacement_write(replacement, DATA_STORE_RESTORED_FILE, &empty, error));
    buffer_clear(&history);
    return is_staged;
}

// They may have the only copy of a secret, on a line beside the damaged one.
static bool stage_damaged_settings(const struct restoration *restore, struct error *error)
{
    struct buffer text;
    struct error ignored;
    const struct backup_plan *plan = restore->plan;
    bool is_due =
        backup_read(replacement_folder(restore->replacement), CONFIG_SETUP_FILE, &text, &ignored) &&
        backup_plan_node_counts(plan) && !backup_plan_keeps(plan, PART_SETTINGS);
    bool is_staged =
        !is_due || replacement_write(restore->replacement, BACKUP_DAMAGED_SETUP, &text, error);
    secret_clear(&text);
    return is_staged;
}

// The node's settings of the pool that it leaves win over those in the backup, unless that is
// newer.
static bool stage_left(const struct restoration *restore, struct error *error)
{
    char name[BACKUP_NAME_SIZE];
    const struct backup_plan *plan = restore->plan;
    backup_settings_name_earlier(&plan->pool.id, name);
    return !backup_plan_changes_pool(plan) ||
           (plan->age == AGE_BACKUP_NEWER &&
            backup_files_find(&restore->document->files, name) != nullptr) ||
           backup_settings_stage_left(restore->replacement, &plan->pool.id, error);
}

// A failure hides only an edit of the files before the next start.
static void accept_files(const struct restoration *restore)
{
    struct error ignored;
    const char *data = replacement_folder(restore->replacement);
    backup_use_rights_of(data);
    if (!backup_plan_node_counts(restore->plan))
        (void)owner_history_accept(data, &ignored);
    backup_use_own_rights();
}

bool backup_restore(const struct restoration *restore, struct error *error)
{
    const struct backup_plan *plan = restore->plan;
    struct replacement *replacement = restore->replacement;
    bool is_restored =
        file_system_check(replacement_folder(replacement), error) && stage_left(restore, error) &&
        stage_damaged_settings(restore, error) && stage_files(restore, error) &&
        stage_settings(restore, error) &&
        backup_stores_stage(restore->from, restore->document, plan, replacement, error) &&
        stage_marks(restore, error) && replacement_commit(replacement, error);
    if (is_restored)
        accept_files(restore);
    return is_restored;
}

void backup_restore_audit(const char *data, const struct api_identity *who, const char *result)
{
    char path[BACKUP_PATH_SIZE];
    struct error ignored;
    struct api_problem problem;
    const struct audit_entry entry = {who, "restore", "", result};
    struct net_lane *writer = net_lane_new(&(struct net_lane_options){.load_max = 1});
    int entered = backup_enter(data, BACKUP_AUDIT, path);
    struct audit *audit = audit_open(path, AUDIT_SIZE_MAX, writer, &ignored);
    if (audit != nullptr)
        (void)audit_write(audit, &entry, (struct now){.wall = net_wall_clock(nullptr)}, &problem);
    backup_leave(entered);
    (void)net_lane_free(writer, 0);
    audit_close(audit);
}
