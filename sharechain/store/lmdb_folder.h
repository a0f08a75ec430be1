// The directory of an LMDB store. Only one program can hold it at a time. Files:
//
//   store.mdb   the data; appears complete or not at all
//   store.lock  lock against a second program; contains the holder's process number
//   store.new   a store being created, compacted or rescued; remains only after an interruption
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_FOLDER_H
#define SHOAL_SHARECHAIN_STORE_LMDB_FOLDER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include "node/base/error.h"

struct lmdb_folder {
    char *path;
    char *data_path; // path/store.mdb
    char *new_path;  // path/store.new
    int fd;
    int lock_fd;
};

// Creates the directory (mode 0700) if needed and locks it. `lock` is the descriptor of a lock that
// this process shares, or 0; if it is negative, nothing is locked. Returns false with an error
// message.
bool lmdb_folder_open(struct lmdb_folder *folder, const char *path, int lock, struct error *error);
// Writes the number of this process to the lock, for messages of other programs.
void lmdb_folder_sign(const struct lmdb_folder *folder);
bool lmdb_folder_has_data(const struct lmdb_folder *folder);
// Removes files left by an interrupted creation.
void lmdb_folder_remove_new(const struct lmdb_folder *folder);
// Renames path/store.new, which must be synced, to path/store.mdb. Returns 0 or an errno.
int lmdb_folder_rename_new(const struct lmdb_folder *folder);
// Makes the new name durable. Returns 0 or an errno.
int lmdb_folder_sync(const struct lmdb_folder *folder);
// False if the file system reports less free space than this.
bool lmdb_folder_has_room(const struct lmdb_folder *folder, uint64_t bytes);
// Releases the lock. Accepts a zeroed struct.
void lmdb_folder_close(struct lmdb_folder *folder);

#endif
