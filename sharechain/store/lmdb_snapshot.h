// Finds the last commit of an LMDB file: its meta page, the trees of its tables, and the schema. It
// reads a few pages only; lmdb_scan.h checks the rest.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_SNAPSHOT_H
#define SHOAL_SHARECHAIN_STORE_LMDB_SNAPSHOT_H

#include "node/base/error.h"
#include "sharechain/store/lmdb_tree.h"

// Reads the file snapshot->pages.fd. Returns 0 or an errno, which is also snapshot->error. Damage
// is no error: the snapshot then describes what is left. A file that has lost its seal or a commit
// since the last call is damaged.
int lmdb_snapshot_renew(struct lmdb_snapshot *snapshot);
// True, with a message, if an LMDB with another file format has written the file at this path.
bool lmdb_snapshot_has_other_format(const struct lmdb_snapshot *snapshot, const char *path,
                                    struct error *error);
// The part of the file that the trees occupy.
uint64_t lmdb_snapshot_used_bytes(const struct lmdb_snapshot *snapshot);
// The name of a table in the file.
const char *lmdb_table_name(enum store_table table);

#endif
