// Decides what a restore over the same node leaves as it is, so that it brings back no access that
// the owner has withdrawn since the backup.
#ifndef SHOAL_NODE_API_BACKUP_KEPT_H
#define SHOAL_NODE_API_BACKUP_KEPT_H

#include "node/api/backup/document.h"
#include "node/config/config.h"

// The files of one part must fit each other, so all stay, or all come from the backup.
enum backup_kept {
    KEPT_ACCOUNTS = 1,
    KEPT_AUDIT = 2,
    KEPT_V2_KEYS = 4,
    KEPT_SECRET = 8,      // only one that exists: a lost one must not open the pool
    KEPT_FIRST_NODE = 16, // its end at a sync: it would let the node mint on an outdated chain
};

// The intact parts of the node with the configuration `own`, if it has made the backup `from`.
unsigned backup_kept_find(const char *from, const struct backup_document *document,
                          const struct config *own);
bool backup_kept_has_file(unsigned kept, const char *name);
// Call it before the restore. Appends sentences that name these parts and the replaced store.
void backup_kept_describe(unsigned kept, const struct config *own, struct error *note);

#endif
