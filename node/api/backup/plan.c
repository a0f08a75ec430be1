#include "node/api/backup/plan.h"
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/api/accounts/owner_history.h"
#include "node/api/backup/check.h"
#include "node/base/memory.h"
#include "node/config/setup.h"
#include "node/io/pool/earlier.h"
#include "node/io/pool/value.h"
#include "node/mining/miners/tls.h"
#include "node/mining/miners/v2_keys.h"
#include "node/mining/swarm/identity_file.h"

static const struct {
    const char *name;
    enum backup_part_kind part;
} files[] = {
    {CONFIG_SETUP_FILE, PART_SETTINGS},
    {BACKUP_POOL, PART_POOL},
    {BACKUP_ACCOUNTS, PART_ACCOUNTS},
    {BACKUP_LOCKOUTS, PART_ACCOUNTS},
    {BACKUP_AUDIT, PART_AUDIT},
    {BACKUP_AUDIT_OLD, PART_AUDIT},
    {AUTHORITY_FILE_NAME, PART_V2_KEYS},
    {V2_SERVER_KEY_FILE_NAME, PART_V2_KEYS},
    {V2_CERTIFICATE_FILE_NAME, PART_V2_KEYS},
    {MINERS_TLS_FILE_NAME, PART_TLS_KEY},
    {IDENTITY_FILE_NAME, PART_IDENTITY},
    {OWNER_HISTORY_FILE, PART_HISTORY},
};

enum backup_part_kind backup_part_of(const char *name)
{
    for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
        if (strcmp(files[i].name, name) == 0)
            return files[i].part;
    }
    return PART_OTHER;
}

bool backup_plan_finds_node(const char *data)
{
    return backup_has(data, BACKUP_STORE) || backup_has(data, IDENTITY_FILE_NAME) ||
           backup_has(data, AUTHORITY_FILE_NAME) || backup_has(data, V2_SERVER_KEY_FILE_NAME) ||
           backup_has(data, BACKUP_ACCOUNTS);
}

struct histories {
    struct owner_history node, backup;
};

static void read_history(const char *folder, struct owner_history *history)
{
    char path[BACKUP_PATH_SIZE];
    int entered = backup_enter(folder, ".", path);
    owner_history_read(path, history);
    backup_leave(entered);
}

static uint64_t last_change(const struct owner_history *history)
{
    return history->count == 0 ? 0 : history->ids[history->count - 1];
}

// For a side without a history. The identity may be new or damaged, and that for a proxy is not in
// a backup. Each node also creates a TLS key at its first start.
static bool has_same_keys(const char *from, const char *data)
{
    struct error ignored;
    struct sign_key saved, own;
    struct backup_file saved_tls = {.name = MINERS_TLS_FILE_NAME}, own_tls = saved_tls;
    if (backup_check_identity(from, &saved) && backup_check_identity(data, &own) &&
        memcmp(&saved, &own, sizeof(own)) == 0)
        return true;
    return backup_measure(from, &saved_tls, &ignored) && backup_measure(data, &own_tls, &ignored) &&
           hash_equal(&saved_tls.sha256, &own_tls.sha256);
}

static enum backup_age find_age(const struct histories *of, const char *from, const char *data)
{
    if (!backup_plan_finds_node(data))
        return AGE_NO_NODE;
    if (!owner_history_is_related(&of->node, &of->backup) && !has_same_keys(from, data))
        return AGE_UNRELATED;
    if (of->backup.count == 0) // a copy has not made it, and the original may have changed since
        return of->node.is_copy ? AGE_BOTH_CHANGED : AGE_NODE_NEWER;
    if (owner_history_covers(&of->node, &of->backup))
        return AGE_NODE_NEWER;
    backup_use_rights_of(data);
    bool has_edit = owner_history_is_outdated(&of->node, data);
    backup_use_own_rights();
    return !has_edit && owner_history_covers(&of->backup, &of->node) ? AGE_BACKUP_NEWER
                                                                     : AGE_BOTH_CHANGED;
}

static unsigned bit_if(bool is_set, enum backup_part_kind part)
{
    return is_set ? 1u << part : 0;
}

// The parts of a backup or a data directory that are intact, except for the settings.
static unsigned find_intact(const char *folder, bool has_keys)
{
    size_t count;
    // A log with a torn end still has entries that the other side lacks.
    return bit_if(backup_check_accounts(folder, &count), PART_ACCOUNTS) |
           bit_if(backup_check_logged(folder, "}\n"), PART_AUDIT) | bit_if(has_keys, PART_V2_KEYS) |
           bit_if(backup_check_certificate(folder), PART_TLS_KEY);
}

static bool is_pool_fixed(const struct config *own)
{
    return config_layer_of(own, "pool") > CONFIG_LAYER_SETUP;
}

// A node whose settings all come from a file, variables or flags has saved none, and lacks nothing.
// A lost pool file can come from the backup only if that is of the same pool.
static unsigned find_intact_settings(const struct backup_plan *plan, const struct config *own,
                                     const struct owner_history *history)
{
    char path[BACKUP_PATH_SIZE];
    struct pool pool;
    struct error ignored;
    struct config *setup = memory_new(1, sizeof(*setup));
    bool is_known = !hash_is_zero(&history->files);
    bool needs_none =
        !backup_has(own->data, CONFIG_SETUP_FILE) &&
        (is_known && !(plan->has_other_pool && is_pool_fixed(own)) ? !history->has_saved_settings
                                                                   : is_pool_fixed(own));
    backup_path(own->data, CONFIG_SETUP_FILE, path);
    backup_use_rights_of(own->data);
    bool is_intact = !plan->needs_settings && (needs_none || config_setup_read_intact(path, setup));
    bool has_pool = setup->pool[0] == '\0' || pool_value_read(setup->pool, &pool, &ignored);
    backup_use_own_rights();
    memory_free_secret(setup, sizeof(*setup));
    return bit_if(is_intact && (has_pool || !plan->has_other_pool), PART_SETTINGS) |
           bit_if(is_intact && has_pool, PART_POOL);
}

static unsigned find_kept(const struct backup_plan *plan, const char *from,
                          const struct config *own, const struct owner_history *history)
{
    const char *data = own->data;
    backup_use_rights_of(data);
    bool has_keys = v2_keys_find_authority(data, &(struct curve_x){}) && v2_keys_are_usable(data);
    backup_use_own_rights();
    unsigned intact = find_intact(data, has_keys);
    if (backup_plan_node_counts(plan))
        return intact | find_intact_settings(plan, own, history) | 1u << PART_OTHER;
    if (plan->age != AGE_BACKUP_NEWER || plan->take != TAKE_NEWER)
        return 0;
    // The hashes of the backup have checked its keys. Their permissions may be lost.
    has_keys = backup_has(from, AUTHORITY_FILE_NAME) || backup_has(from, V2_CERTIFICATE_FILE_NAME);
    return intact & ~find_intact(from, has_keys);
}

void backup_plan_make(struct backup_plan *plan, const char *from,
                      const struct backup_document *document, const struct config *own,
                      const struct pool *present)
{
    struct histories of;
    read_history(own->data, &of.node);
    read_history(from, &of.backup);
    plan->age = find_age(&of, from, own->data);
    if (plan->age == AGE_NODE_NEWER && of.node.lacks_accounts && !plan->is_by_token)
        plan->age = AGE_BOTH_CHANGED;
    plan->last_change = last_change(&of.node);
    plan->pool = *present;
    plan->has_other_pool =
        plan->age != AGE_NO_NODE &&
        (hash_is_zero(&present->id) ? pool_earlier_has_store(own->data, &document->pool_id)
                                    : !hash_equal(&present->id, &document->pool_id));
    plan->kept = find_kept(plan, from, own, &of.node) | bit_if(plan->is_by_token, PART_ACCOUNTS) |
                 bit_if(plan->is_by_token, PART_AUDIT);
}

// A file that merely has the wrong rights is not damaged, and may be the only copy.
static bool check_rights(const char *data, const char *name, struct error *error)
{
    char path[BACKUP_PATH_SIZE];
    struct stat status;
    bool is_key =
        strcmp(name, AUTHORITY_FILE_NAME) == 0 || strcmp(name, V2_SERVER_KEY_FILE_NAME) == 0;
    backup_path(data, name, path);
    backup_use_rights_of(data);
    bool is_right = stat(path, &status) != 0 || (faccessat(AT_FDCWD, path, R_OK, AT_EACCESS) == 0 &&
                                                 !(is_key && (status.st_mode & 077) != 0));
    backup_use_own_rights();
    return is_right ||
           error_set(error,
                     "\"%.400s\" has the wrong rights: give it to the owner of the data "
                     "directory (chown), and let no one else read it (chmod 600)",
                     path);
}

bool backup_plan_check(const struct backup_plan *plan, const struct config *own,
                       struct error *error)
{
    char path[BACKUP_PATH_SIZE];
    struct stat setup;
    for (size_t i = 0; i < sizeof(files) / sizeof(files[0]) && plan->take != TAKE_ALL; i++) {
        if (!check_rights(own->data, files[i].name, error))
            return false;
    }
    if (plan->take != TAKE_ALL && !check_rights(own->data, BACKUP_STORE, error))
        return false;
    if (plan->take == TAKE_KEEP && plan->age == AGE_UNRELATED)
        return error_set(error, "the backup is of another node, so this one cannot keep its "
                                "settings, accounts and keys");
    backup_path(own->data, CONFIG_SETUP_FILE, path);
    bool has_damaged = !plan->needs_settings && stat(path, &setup) == 0 && setup.st_size > 0;
    return !(backup_plan_node_counts(plan) && backup_plan_changes_pool(plan) && has_damaged) ||
           error_set(error,
                     "the node is in another pool than the backup, and \"%.400s\" or its pool file "
                     "is damaged; correct that first, or take everything from the backup",
                     path);
}

bool backup_plan_is_current(const struct backup_plan *plan, const char *data)
{
    struct owner_history history;
    read_history(data, &history);
    return backup_plan_node_counts(plan) || last_change(&history) == plan->last_change;
}

bool backup_plan_is_related(const struct backup_plan *plan)
{
    return plan->age > AGE_UNRELATED;
}

bool backup_plan_is_undecided(const struct backup_plan *plan)
{
    return plan->age == AGE_BOTH_CHANGED && plan->take == TAKE_NEWER;
}

bool backup_plan_node_counts(const struct backup_plan *plan)
{
    return plan->take == TAKE_KEEP ? backup_plan_is_related(plan)
                                   : plan->take == TAKE_NEWER && plan->age == AGE_NODE_NEWER;
}

bool backup_plan_keeps(const struct backup_plan *plan, enum backup_part_kind part)
{
    return (plan->kept >> part & 1) != 0;
}

bool backup_plan_changes_pool(const struct backup_plan *plan)
{
    return plan->has_other_pool && !backup_plan_keeps(plan, PART_SETTINGS);
}

bool backup_plan_stays_away(const struct backup_plan *plan)
{
    return plan->has_other_pool && backup_plan_keeps(plan, PART_SETTINGS);
}

// To overrule a side is itself a change. So the result is newer than both, and the owner is not
// asked again.
void backup_plan_write_history(const struct backup_plan *plan, const char *from, const char *data,
                               struct buffer *out)
{
    struct histories of;
    bool is_of_node = backup_plan_node_counts(plan);
    bool is_overruled = backup_plan_is_related(plan) &&
                        plan->age != (is_of_node ? AGE_NODE_NEWER : AGE_BACKUP_NEWER);
    if (is_of_node && !is_overruled)
        return;
    read_history(data, &of.node);
    read_history(from, &of.backup);
    bool is_copy = of.node.is_copy || !backup_plan_is_related(plan);
    struct owner_history *history = is_of_node ? &of.node : &of.backup;
    if (is_overruled)
        owner_history_join(history, is_of_node ? &of.backup : &of.node);
    history->lacks_accounts = plan->is_by_token;
    if (!is_of_node) {
        history->settings = history->files = (struct hash256){};
        history->has_saved_settings = true;
        history->is_copy = is_copy;
    }
    owner_history_encode(history, out);
}
