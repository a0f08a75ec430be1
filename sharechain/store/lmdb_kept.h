// The ranges that the reader thread has fetched, until their callers have repeated the reads. A
// document may need hundreds of them at once, and a file system may never answer without waiting.
// The ranges do not overlap. Only the event loop's thread calls these functions.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_KEPT_H
#define SHOAL_SHARECHAIN_STORE_LMDB_KEPT_H

#include "sharechain/store/lmdb_file.h"

struct lmdb_kept;

struct lmdb_kept *lmdb_kept_new(void);
void lmdb_kept_free(struct lmdb_kept *kept);

// Takes the entries of a range that has an end, and all entries between its first key and that end.
// A range that lacks a put passed to lmdb_kept_forget is dropped.
void lmdb_kept_add(struct lmdb_kept *kept, const struct lmdb_range *range);
// The range that contains the key, or NULL. It may have entries outside its first key and end,
// which the caller ignores. Valid until a call of one of the other functions.
const struct lmdb_range *lmdb_kept_find(struct lmdb_kept *kept, enum store_table table,
                                        const void *key, size_t key_size);
// Drops what is older than this put, which is on disk and leaves memory.
void lmdb_kept_forget(struct lmdb_kept *kept, const struct store_entry *entry);
// Drops the ranges that were not used for a minute, and the least recently used ones above 32 MB.
void lmdb_kept_trim(struct lmdb_kept *kept);

#endif
