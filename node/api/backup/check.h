// Checks all files of a backup before a restore. Changes nothing.
#ifndef SHOAL_NODE_API_BACKUP_CHECK_H
#define SHOAL_NODE_API_BACKUP_CHECK_H

#include "dht/transport/identity.h"
#include "node/api/backup/document.h"

// Compares the files with their sizes and hashes in the document. If it lists none, parses the
// files of the folder instead, and adds them to the document. False with an error that names the
// file.
bool backup_check(const char *folder, struct backup_document *document, struct error *error);
// After backup_check: sets the pool.
bool backup_check_pool(const char *folder, struct backup_document *document, struct pool *pool,
                       struct error *error);
// After backup_check: parses pool file, keys and accounts even if their hashes are right, since a
// node does not start without them. Sets the pool.
bool backup_check_usable(const char *folder, struct backup_document *document, struct pool *pool,
                         struct error *error);
// False, with an error that names the file, unless `found` has the expected size and hash.
bool backup_check_same(const char *folder, const struct backup_file *expected,
                       const struct backup_file *found, struct error *error);

// These also read a data directory. False if the file is missing or damaged.
bool backup_check_identity(const char *folder, struct sign_key *key);
bool backup_check_accounts(const char *folder, size_t *accounts_count);
bool backup_check_certificate(const char *folder); // that for miners with TLS
// True if the audit log has these words.
bool backup_check_logged(const char *folder, const char *words);

#endif
