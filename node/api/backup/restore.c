#include "node/api/backup/restore.h"
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "node/api/backup/check.h"
#include "node/api/backup/kept.h"
#include "node/api/backup/overrides.h"
#include "node/api/backup/parts.h"
#include "node/api/backup/settings.h"
#include "node/api/backup/replacement.h"
#include "node/config/setup.h"
#include "node/io/data_store.h"
#include "node/io/file_system.h"
#include "node/io/net/loop.h"
#include "node/mining/miners/v2_keys.h"
#include "node/mining/miners/tls.h"
#include "node/mining/swarm/identity_file.h"

struct restoration {
    const char *from, *data;
    const struct backup_document *document;
    const struct config *own;
    struct replacement *replacement;
    struct error *error;
};

// Writes the first lines of the restored settings. They set the path of the pool file, which a
// backup omits.
static bool begin_config(struct restoration *restore, int file)
{
    if (dprintf(file,
                BACKUP_OVERRIDES_DUE
                " The configuration file, "
                "environment variables and\n# flags override it.\npool = \"./%s\"\n",
                BACKUP_POOL) > 0)
        return true;
    backup_fail("write", restore->data, CONFIG_SETUP_FILE, restore->error);
    close(file);
    return false;
}

// Checks the file again: a failing disk can return other bytes at each read.
static bool stage_file(struct restoration *restore, const struct backup_file *file)
{
    struct backup_file copied = *file;
    int to = replacement_add(restore->replacement, file->name, restore->error);
    return to >= 0 && (strcmp(file->name, CONFIG_SETUP_FILE) != 0 || begin_config(restore, to)) &&
           backup_copy(restore->from, &copied, to, restore->error) &&
           backup_check_same(restore->from, file, &copied, restore->error);
}

static bool stage_parts(struct restoration *restore)
{
    int to = replacement_add(restore->replacement, BACKUP_STORE, restore->error);
    return to >= 0 && backup_parts_join(restore->from, &restore->document->files, restore->data, to,
                                        restore->error);
}

static bool stage_mark(struct restoration *restore)
{
    int file = replacement_add(restore->replacement, DATA_STORE_RESTORED_FILE, restore->error);
    if (file >= 0)
        close(file);
    return file >= 0;
}

// True if this file of the replaced node must be deleted because the backup lacks it: old accounts
// and keys must not stay valid. The Stratum V2 and TLS keys are kept if the backup has no list of
// files, since it is then unknown whether it ever had them.
static bool is_stale(const struct backup_document *document, const char *name)
{
    bool is_for_miners =
        strcmp(name, AUTHORITY_FILE_NAME) == 0 || strcmp(name, MINERS_TLS_FILE_NAME) == 0 ||
        strcmp(name, V2_SERVER_KEY_FILE_NAME) == 0 || strcmp(name, V2_CERTIFICATE_FILE_NAME) == 0;
    return backup_files_find(&document->files, name) == nullptr &&
           !backup_kept_has_file(document->kept, name) && (document->has_files || !is_for_miners);
}

static bool replace_files(struct restoration *restore)
{
    const struct backup_files *files = &restore->document->files;
    const char *name;
    restore->replacement = replacement_open(restore->data, restore->error);
    if (restore->replacement == nullptr || !file_system_check(restore->data, restore->error))
        return false;
    for (size_t i = 0; i < files->count; i++) {
        name = files->items[i].name;
        if (!backup_is_part(name) && !backup_is_left_out(name) &&
            !backup_kept_has_file(restore->document->kept, name) &&
            !stage_file(restore, &files->items[i]))
            return false;
    }
    if (backup_files_find(files, BACKUP_STORE) == nullptr && !stage_parts(restore))
        return false;
    if (restore->own != nullptr &&
        !backup_settings_keep(restore->own, restore->document->kept, restore->data, restore->error))
        return false;
    for (size_t i = 0; (name = backup_node_file(i)) != nullptr; i++) {
        if (is_stale(restore->document, name))
            replacement_remove(restore->replacement, name);
    }
    if (restore->document->wants_new_identity)
        replacement_remove(restore->replacement, IDENTITY_PROXY_FILE_NAME);
    // A failed start would put back these settings of the replaced node.
    replacement_remove(restore->replacement, CONFIG_SETUP_BEFORE);
    replacement_remove(restore->replacement, DATA_STORE_CHANGING_FILE);
    return stage_mark(restore) && replacement_commit(restore->replacement, restore->error);
}

bool backup_restore(const char *from, const struct backup_document *document, const char *data,
                    const struct config *own, struct error *error)
{
    struct restoration restore = {
        .from = from, .data = data, .document = document, .own = own, .error = error};
    bool is_restored = replace_files(&restore);
    replacement_close(restore.replacement);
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
