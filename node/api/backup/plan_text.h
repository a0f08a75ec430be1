// Tells the owner what a restore will do. The command and the browser show the same sentences.
#ifndef SHOAL_NODE_API_BACKUP_PLAN_TEXT_H
#define SHOAL_NODE_API_BACKUP_PLAN_TEXT_H

#include "node/api/backup/plan.h"

#define BACKUP_UNDECIDED_TEXT                                                                      \
    "the node and the backup have each changed since they parted, so choose whose settings, "      \
    "accounts, keys, bans and receivers count"

// Call it before the restore over `own`. Appends sentences, each after a space. `pool` is that of
// the backup in `from`.
void backup_plan_describe(const struct backup_plan *plan, const char *from, const struct pool *pool,
                          const struct config *own, struct error *note);

#endif
