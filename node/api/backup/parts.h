// Joins the parts of a downloaded backup's store (api/actions/backup_archive.h), for a restore.
#ifndef SHOAL_NODE_API_BACKUP_PARTS_H
#define SHOAL_NODE_API_BACKUP_PARTS_H

#include "node/base/error.h"
#include "node/api/backup/folder.h"

// Makes BACKUP_STORE in `folder` from the parts among `files` of the backup `from`.
bool backup_parts_build(const char *from, const struct backup_files *files, const char *folder,
                        struct error *error);

#endif
