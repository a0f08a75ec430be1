// Unpacks the tar file of a backup (api/actions/backup_archive.h) into a folder, piece by piece and
// with constant memory. The file is foreign input: only regular files with the names of a backup
// are written, and none outside the folder. check.h judges their content.
#ifndef SHOAL_NODE_API_BACKUP_UNPACK_H
#define SHOAL_NODE_API_BACKUP_UNPACK_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/error.h"

struct backup_unpack;

// Borrows the path of an empty folder.
struct backup_unpack *backup_unpack_new(const char *folder);
void backup_unpack_free(struct backup_unpack *unpack); // accepts nullptr; the files stay
// Takes the next bytes. After an error, only backup_unpack_free may follow.
bool backup_unpack_add(struct backup_unpack *unpack, const uint8_t *bytes, size_t size,
                       struct error *error);
// False unless the bytes so far are a whole archive with BACKUP_DOCUMENT.
bool backup_unpack_end(const struct backup_unpack *unpack, struct error *error);

#endif
