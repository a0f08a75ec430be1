// The reader thread of an LMDB store, and the ranges of tables that were read last. Reading a page
// that is not in memory takes as long as the disk: the event loop waits for it only for a limited
// time. What arrives later is kept for the next attempt. Only the event loop's thread calls these
// functions.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_READER_H
#define SHOAL_SHARECHAIN_STORE_LMDB_READER_H

#include "sharechain/store/lmdb_file.h"

struct lmdb_reader;

// The file is borrowed. Returns NULL if no thread can be created.
struct lmdb_reader *lmdb_reader_start(struct lmdb_file *file);
// False if the disk does not respond within timeout_ms: the thread then still uses the reader and
// its file. Accepts NULL.
bool lmdb_reader_stop(struct lmdb_reader *reader, unsigned timeout_ms);

// See store_limit_reads and store_reads_refused.
void lmdb_reader_limit(struct lmdb_reader *reader);
uint64_t lmdb_reader_refused(const struct lmdb_reader *reader);

// Appends the committed value to out. Returns false if the key does not exist, or if it cannot be
// read or not in time.
bool lmdb_reader_get(struct lmdb_reader *reader, enum store_table table, const void *key,
                     size_t key_size, struct buffer *out);
// Reads the next entries of a table, from this key on. The caller frees them with lmdb_range_free.
// Returns NULL if they cannot be read or not in time.
struct lmdb_range *lmdb_reader_walk(struct lmdb_reader *reader, enum store_table table,
                                    const void *from, size_t from_size);
void lmdb_range_free(struct lmdb_range *range); // accepts NULL

// Whether a read is in progress. Its result may lack the latest commits.
bool lmdb_reader_is_busy(struct lmdb_reader *reader);
// Drops what was read about this key, because a newer value is on disk.
void lmdb_reader_forget(struct lmdb_reader *reader, enum store_table table, const void *key,
                        size_t key_size);

#endif
