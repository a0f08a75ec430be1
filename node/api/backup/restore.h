// Puts the files of a backup into a data directory, all or none (replacement.h). The command line,
// the setup page and Settings all restore by this function.
#ifndef SHOAL_NODE_API_BACKUP_RESTORE_H
#define SHOAL_NODE_API_BACKUP_RESTORE_H

#include "node/api/accounts/audit.h"
#include "node/api/backup/plan.h"
#include "node/api/backup/replacement.h"

struct restoration {
    const char *from; // a folder that backup_check has accepted with this document
    const struct backup_document *document;
    const struct backup_plan *plan;  // with a side that counts
    struct replacement *replacement; // of the data directory; the caller closes it
    // The configuration of this machine, for backup_settings_keep; nullptr after
    // backup_settings_fit.
    const struct config *own;
    const char *proxy; // for the node's own settings, if they stay; nullptr: no other one
};

bool backup_restore(const struct restoration *restore, struct error *error);
// Adds the restore to the audit log that the directory has now. `result` is "done", or why it has
// failed. A line that cannot be written is left out: the restore has happened anyway.
void backup_restore_audit(const char *data, const struct api_identity *who, const char *result);

#endif
