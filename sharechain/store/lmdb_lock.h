// Creates the directory of an LMDB store, and locks it against other programs. The lock is an flock
// on the file store.lock, so it ends with the last process that has its descriptor: a crash leaves
// no stale lock, and a live upgrade passes it on without a gap.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_LOCK_H
#define SHOAL_SHARECHAIN_STORE_LMDB_LOCK_H

#include "node/base/error.h"

struct lmdb_lock {
    char *path;    // of the directory
    int directory; // its descriptor
    int fd;        // of store.lock; -1: nothing is locked
};

// Creates the directory (mode 0700) if needed and locks it. `shared` is as the `lock` of
// store_lmdb_options: 0 takes the lock, a descriptor adopts it, and a negative value locks nothing.
bool lmdb_lock_open(struct lmdb_lock *lock, const char *path, int shared, struct error *error);
// Writes this process's id to the lock file, for the error messages of other programs.
void lmdb_lock_sign(const struct lmdb_lock *lock);
// Releases the lock. Accepts a zeroed struct.
void lmdb_lock_close(struct lmdb_lock *lock);

#endif
