// Puts the files of a backup into a data directory, all or none (replacement.h). The command line,
// the setup page and Settings all restore by this function.
#ifndef SHOAL_NODE_API_BACKUP_RESTORE_H
#define SHOAL_NODE_API_BACKUP_RESTORE_H

#include "node/api/accounts/audit.h"
#include "node/api/backup/document.h"
#include "node/config/config.h"

// `from` is a folder that backup_check has accepted with this document. Fails if a node runs.
// `own` is the configuration of this machine, for backup_settings_keep; nullptr after
// backup_settings_fit.
bool backup_restore(const char *from, const struct backup_document *document, const char *data,
                    const struct config *own, struct error *error);
// Adds the restore to the audit log that the directory has now. `result` is "done", or why it has
// failed. A line that cannot be written is left out: the restore has happened anyway.
void backup_restore_audit(const char *data, const struct api_identity *who, const char *result);

#endif
