// Reads BACKUP_DOCUMENT, the manifest of a backup. It has the pool id, and the size and SHA-256 of
// each file.
#ifndef SHOAL_NODE_API_BACKUP_DOCUMENT_H
#define SHOAL_NODE_API_BACKUP_DOCUMENT_H

#include "node/base/error.h"
#include "node/api/backup/folder.h"

struct backup_document {
    struct hash256 pool_id;
    uint64_t store_bytes;
    bool has_files; // false for backups of earlier releases, which list no files
    struct backup_files files;
};

// False with an error. The caller clears document->files in any case.
bool backup_document_read(const char *folder, struct backup_document *document,
                          struct error *error);

#endif
