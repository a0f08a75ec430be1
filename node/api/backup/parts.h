// Joins the parts of a downloaded backup's store (api/actions/backup_archive.h), for a restore.
#ifndef SHOAL_NODE_API_BACKUP_PARTS_H
#define SHOAL_NODE_API_BACKUP_PARTS_H

#include "node/base/error.h"
#include "node/api/backup/folder.h"

// Makes BACKUP_STORE in `folder` from the parts among `files` of the backup `from`.
bool backup_parts_build(const char *from, const struct backup_files *files, const char *folder,
                        struct error *error);
// Like backup_parts_build, but copies the store to the descriptor `to`, which it closes. Works in a
// folder below `data`, which it removes again.
bool backup_parts_join(const char *from, const struct backup_files *files, const char *data, int to,
                       struct error *error);

#endif
