// The names of the files of a backup and of a data directory. A backup has those of a data
// directory and BACKUP_DOCUMENT, which is written last: without it, the backup is incomplete.
#ifndef SHOAL_NODE_API_ACTIONS_BACKUP_FILES_H
#define SHOAL_NODE_API_ACTIONS_BACKUP_FILES_H

#include <dirent.h>
#include "node/base/bytes.h"
#include "node/base/encoding/hash.h"
#include "sharechain/pool/pool.h"
#include "sharechain/store/store.h"

#define BACKUP_DOCUMENT      "backup.json"
#define BACKUP_POOL          "pool" // the pool file
#define BACKUP_CHAIN         "chain"
#define BACKUP_STORE         BACKUP_CHAIN "/store.mdb"
#define BACKUP_ACCOUNTS      "accounts.json"
#define BACKUP_LOCKOUTS      "lockouts"
#define BACKUP_AUDIT         "audit.log"
#define BACKUP_AUDIT_OLD     "audit.log.1"
#define BACKUP_DAMAGED_SETUP "setup.conf.damaged" // what a restore has replaced as damaged
// Only during a restore (replacement.h): its journal, and the suffixes of new and old files.
#define BACKUP_JOURNAL  "restore.journal"
#define BACKUP_WORK     BACKUP_CHAIN "/restore.work" // a folder; the stores may have their own disk
#define BACKUP_STAGED   ".shoal-new"
#define BACKUP_REPLACED ".shoal-old"

#define BACKUP_PATH_SIZE 2048
#define BACKUP_NAME_SIZE 224 // leaves room for a suffix
// Larger files in a data directory are the store, or not the node's, for example its log.
#define BACKUP_SMALL_MAX (16u << 20)

struct backup_file {
    char name[BACKUP_NAME_SIZE]; // relative to the folder
    uint64_t bytes;
    struct hash256 sha256;
};

// A zeroed struct is empty.
struct backup_files {
    struct backup_file *items;
    size_t count, capacity;
    char lost[STORE_LOST_SIZE]; // records missing from the store, as in store_copy_loss
};

struct backup_file *backup_files_add(struct backup_files *files, const char *name);
const struct backup_file *backup_files_find(const struct backup_files *files, const char *name);
void backup_files_clear(struct backup_files *files);

// The small files that a node writes to its data directory. nullptr after the last one.
const char *backup_node_file(size_t index);
// True if a backup may have a file of this name.
bool backup_is_file_name(const char *name);
// True for a file that belongs to one data directory: those about its last or next start, and the
// identity for a proxy. It is neither saved nor restored, even if an earlier release has saved it.
bool backup_is_left_out(const char *name);

// A downloaded backup has parts, numbered from 1, in place of BACKUP_STORE (backup_archive.h).
void backup_part_name(size_t number, char out[BACKUP_NAME_SIZE]);
bool backup_is_part(const char *name);

// Adds the names of keys, accounts and all other small files of a data directory, except
// configuration and pool file. False with errno.
bool backup_files_list(DIR *folder, struct backup_files *files);
// Appends BACKUP_DOCUMENT of a backup in `folder` with these files, and a store of this schema.
void backup_files_write(const char *folder, const struct pool *pool, uint32_t schema,
                        const struct backup_files *files, struct buffer *out);

#endif
