// Keeps the ranges that the reader thread has fetched, until their callers have repeated the reads.
// The kernel's cache cannot serve for this, because some file systems refuse every read that must
// not wait. One answer of the API may need hundreds of ranges at once.
//
// Invariants: the ranges do not overlap, and a range is out of date only for keys whose newer puts
// are still in memory, where reads look first. Only the event loop's thread calls these functions.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_FETCHED_H
#define SHOAL_SHARECHAIN_STORE_LMDB_FETCHED_H

#include "sharechain/store/lmdb_view.h"

struct lmdb_fetched;

struct lmdb_fetched *lmdb_fetched_new(void);
void lmdb_fetched_free(struct lmdb_fetched *fetched);

// Takes ownership of the entries. The range must have an end, and all committed entries up to it.
// The range is dropped if its table has a put that was committed after the range was read, and that
// has since left memory.
void lmdb_fetched_add(struct lmdb_fetched *fetched, const struct lmdb_range *range);
// The range that contains the key, or nullptr. It may have entries outside its first key and end,
// which the caller ignores. Valid until a call of one of the other functions.
const struct lmdb_range *lmdb_fetched_find(struct lmdb_fetched *fetched, enum store_table table,
                                           const void *key, size_t key_size);
// Call this when a committed put leaves memory. It drops the range with the put's key if that was
// read before the commit, because the put no longer hides the range's outdated value.
void lmdb_fetched_forget(struct lmdb_fetched *fetched, const struct store_entry *entry);
// Drops the ranges that were not used for a minute, and the least recently used ones above 32 MB.
void lmdb_fetched_trim(struct lmdb_fetched *fetched);

#endif
