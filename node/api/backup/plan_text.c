#include "node/api/backup/plan_text.h"
#include <inttypes.h>
#include <sys/stat.h>
#include "node/api/backup/check.h"
#include "node/api/backup/replacement.h"
#include "node/base/memory.h"
#include "node/config/setup.h"
#include "sharechain/pool/built_in.h"

static const char *reason_of(const struct backup_plan *plan)
{
    if (plan->age == AGE_UNRELATED)
        return "The backup is of another node";
    if (plan->take != TAKE_NEWER)
        return "You have chosen the side";
    return plan->age == AGE_NODE_NEWER ? "The backup has no change that the node lacks"
                                       : "The backup is newer than the node";
}

// Names the parts that do not come from the side that counts.
static void describe_exceptions(const struct backup_plan *plan, const char *from,
                                struct error *note)
{
    static const char *const titles[] = {[PART_SETTINGS] = "settings",
                                         [PART_ACCOUNTS] = "accounts and tokens",
                                         [PART_AUDIT] = "audit log",
                                         [PART_V2_KEYS] = "Stratum V2 keys",
                                         [PART_TLS_KEY] = "TLS key"};
    struct error list = {.text = ""};
    bool is_of_node = backup_plan_node_counts(plan);
    for (enum backup_part_kind part = 0; part < sizeof(titles) / sizeof(titles[0]); part++) {
        bool is_on_neither =
            is_of_node && ((part == PART_ACCOUNTS && !backup_has(from, BACKUP_ACCOUNTS)) ||
                           (part == PART_AUDIT && !backup_check_logged(from, "}\n")));
        if (titles[part] != nullptr && backup_plan_keeps(plan, part) != is_of_node &&
            !is_on_neither)
            error_append(&list, "%s%s", error_is_set(&list) ? ", " : "", titles[part]);
    }
    if (error_is_set(&list))
        error_append(note, " %s: %s.",
                     is_of_node ? "These are missing or damaged, and come from the backup"
                                : "These stay all the same",
                     list.text);
}

static void describe_pool(const struct backup_plan *plan, const struct pool *pool,
                          struct error *note)
{
    const char *present = plan->pool.name[0] != '\0' ? plan->pool.name : "its present pool";
    if (backup_plan_changes_pool(plan))
        error_append(note, " The pool changes to %s. The node keeps its store of %s.", pool->name,
                     present);
    else if (backup_plan_stays_away(plan))
        error_append(note,
                     " The pool does not change: the node stays in %s. The backup becomes its "
                     "store of %s, and it imports any missing payments.",
                     present, pool->name);
    else
        error_append(note, " The pool %s %s.", plan->age == AGE_NO_NODE ? "is" : "stays",
                     pool->name);
}

static bool is_site(const char *folder)
{
    char path[BACKUP_PATH_SIZE];
    struct error ignored;
    struct config *setup = memory_new(1, sizeof(*setup));
    int entered = backup_enter(folder, CONFIG_SETUP_FILE, path);
    bool is_so = config_setup_read(path, setup, &ignored) && config_is_site(setup);
    backup_leave(entered);
    memory_free_secret(setup, sizeof(*setup));
    return is_so;
}

void backup_plan_describe(const struct backup_plan *plan, const char *from, const struct pool *pool,
                          const struct config *own, struct error *note)
{
    const char *data = own->data;
    char path[BACKUP_PATH_SIZE], name[BACKUP_NAME_SIZE];
    struct stat store;
    if (plan->age != AGE_NO_NODE) {
        error_append(note, " %s, so settings, accounts, keys, bans, receivers and audit log %s.",
                     reason_of(plan),
                     backup_plan_node_counts(plan) ? "stay as they are, unless they are lost"
                                                   : "come from the backup");
        describe_exceptions(plan, from, note);
    }
    if (backup_plan_node_counts(plan) && !backup_plan_keeps(plan, PART_SETTINGS) &&
        backup_has(data, CONFIG_SETUP_FILE))
        error_append(note, " The damaged settings are kept as " BACKUP_DAMAGED_SETUP ".");
    describe_pool(plan, pool, note);
    if (!plan->has_other_pool && stat(backup_path(data, BACKUP_STORE, path), &store) == 0)
        error_append(note,
                     " The backup replaces share-chain and payments. The old store is kept as "
                     "%.200s/%s (%" PRIu64 " MB).",
                     data, replacement_kept_name(data, name), ((uint64_t)store.st_size >> 20) + 1);
    bool stays_site = backup_plan_keeps(plan, PART_SETTINGS) ? config_is_site(own) : is_site(from);
    if (!backup_plan_stays_away(plan) && !pool_is_built_in(pool) && !stays_site)
        error_append(note,
                     " The node mines for the pool again once it has met another member. If there "
                     "is no other, turn on \"First node\" in Settings (\"shoal first-node on\").");
}
