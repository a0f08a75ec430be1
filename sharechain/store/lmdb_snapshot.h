// Finds the last commit of an LMDB file, from its two meta pages (lmdb_format.h). LMDB takes the
// page with the higher number without a check; this code also copes with a torn or damaged one.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_SNAPSHOT_H
#define SHOAL_SHARECHAIN_STORE_LMDB_SNAPSHOT_H

#include "sharechain/store/lmdb_format.h"

// Finds the last commit in the file snapshot->pages.fd, and reads only the few pages that this
// needs. Returns 0 or an errno, which is also snapshot->error. Damage is no error: the snapshot
// then describes the intact part. A file that has lost its seal or a commit since the last call is
// damaged.
int lmdb_snapshot_renew(struct lmdb_snapshot *snapshot);
// True, with an error, if an LMDB with another file format has written the file at this path.
bool lmdb_snapshot_has_other_format(const struct lmdb_snapshot *snapshot, const char *path,
                                    struct error *error);
// The part of the file that the trees occupy.
uint64_t lmdb_snapshot_used_bytes(const struct lmdb_snapshot *snapshot);

#endif
