// Decides what a restore takes from which side. The share-chain and the books come from the backup.
// What the owner controls comes whole from the newer side (api/accounts/owner_history.h), and only
// a missing or damaged part from the other. records.h applies the same rule within the store.
#ifndef SHOAL_NODE_API_BACKUP_PLAN_H
#define SHOAL_NODE_API_BACKUP_PLAN_H

#include "node/api/backup/document.h"
#include "node/config/config.h"

// The files of one part must fit each other, so all stay, or all come from the backup.
enum backup_part_kind {
    PART_SETTINGS,
    PART_POOL, // the pool file that the settings may name
    PART_ACCOUNTS,
    PART_AUDIT,
    PART_V2_KEYS,
    PART_TLS_KEY,
    PART_IDENTITY, // the owner's choice decides, not the age
    PART_HISTORY,  // the restore writes it itself
    PART_OTHER,    // any other file, such as a note of the owner; each is a part of its own
};
enum backup_part_kind backup_part_of(const char *name);

enum backup_age {
    AGE_NO_NODE,
    AGE_UNRELATED,
    AGE_NODE_NEWER, // or neither has changed
    AGE_BACKUP_NEWER,
    AGE_BOTH_CHANGED,
};

enum backup_take {
    TAKE_NEWER,
    TAKE_ALL,  // the backup counts
    TAKE_KEEP, // the node counts
};

struct backup_plan {
    // The caller sets these.
    enum backup_take take;
    bool is_by_token; // accounts and audit log stay in any case
    bool wants_new_identity;
    bool needs_settings; // the node's settings are not enough for a start

    enum backup_age age;
    unsigned kept;        // a bit for each part that stays as it is
    bool has_other_pool;  // the node is not in the pool of the backup
    struct pool pool;     // the node's pool; zero if that is unknown
    uint64_t last_change; // of the node's history, when the plan was made
};

// `from` is a checked backup, and `own` the configuration of the node that it would replace.
// `present` is that node's pool; it is zero if that is unknown.
void backup_plan_make(struct backup_plan *plan, const char *from,
                      const struct backup_document *document, const struct config *own,
                      const struct pool *present);
// False with the reason if the restore could take something away that only seems lost.
bool backup_plan_check(const struct backup_plan *plan, const struct config *own,
                       struct error *error);
// False if the owner has changed something in this data directory since backup_plan_make.
bool backup_plan_is_current(const struct backup_plan *plan, const char *data);
// True if the data directory has a store, keys or accounts.
bool backup_plan_finds_node(const char *data);

bool backup_plan_is_related(const struct backup_plan *plan);
// True if the owner must choose a side first.
bool backup_plan_is_undecided(const struct backup_plan *plan);
bool backup_plan_node_counts(const struct backup_plan *plan);
bool backup_plan_keeps(const struct backup_plan *plan, enum backup_part_kind part);
// True if the node is in the pool of the backup afterwards, and was in another one before.
bool backup_plan_changes_pool(const struct backup_plan *plan);
// True if the node stays in another pool, so that the backup becomes the store of an earlier one.
bool backup_plan_stays_away(const struct backup_plan *plan);

// Appends the OWNER_HISTORY_FILE that the data directory has after the restore. Appends nothing if
// its own one stays.
void backup_plan_write_history(const struct backup_plan *plan, const char *from, const char *data,
                               struct buffer *out);

#endif
