// Reads the committed records of an LMDB store for the event loop, without waiting for the disk.
// Pages in the kernel's cache are read at once. The reader thread fetches the rest, which is kept
// for the next attempt (lmdb_kept.h). Only the event loop's thread calls these functions.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_READER_H
#define SHOAL_SHARECHAIN_STORE_LMDB_READER_H

#include "sharechain/store/lmdb_file.h"

struct lmdb_reader;

struct lmdb_reader_options {
    struct lmdb_file *file; // borrowed
    unsigned silent_ms;
    void (*wake)(void *context); // as in store_lmdb_options; may be NULL
    void *context;
};

// Reads wait for the disk until lmdb_reader_end_start. Returns NULL if no thread can be created.
struct lmdb_reader *lmdb_reader_start(const struct lmdb_reader_options *options);
// False if the disk does not respond within timeout_ms: the thread then still uses the reader and
// its file. Accepts NULL.
bool lmdb_reader_stop(struct lmdb_reader *reader, unsigned timeout_ms);

// See store_end_start and store_reading.
void lmdb_reader_end_start(struct lmdb_reader *reader);
enum store_reading lmdb_reader_state(struct lmdb_reader *reader);

// No cursor may be open during these two. The first takes what the thread has fetched. The second
// drops what is older than a put that is on disk and leaves memory.
void lmdb_reader_collect(struct lmdb_reader *reader);
void lmdb_reader_forget(struct lmdb_reader *reader, const struct store_entry *entry);

// Appends the committed value to out.
MUST_USE enum found lmdb_reader_get(struct lmdb_reader *reader, enum store_table table,
                                    const void *key, size_t key_size, struct buffer *out);

// A walk over committed entries. It reads them in parts of growing size.
struct lmdb_cursor {
    struct lmdb_reader *reader;
    struct lmdb_range rest; // from the present part on; owns the entries of a part read at once
    size_t count_max;       // that the caller expects to need; 0: unknown
    size_t count;
    bool is_get;
    const struct lmdb_range *kept; // the present part; NULL: it is in `rest`
    struct reader entries;
    struct lmdb_item item; // the last result of lmdb_cursor_next
};

// Ignores the visitor of the range.
void lmdb_cursor_init(struct lmdb_cursor *cursor, struct lmdb_reader *reader,
                      const struct store_range *range);
void lmdb_cursor_clear(struct lmdb_cursor *cursor);
// Sets `item`. No call may follow another result than FOUND_YES.
MUST_USE enum found lmdb_cursor_next(struct lmdb_cursor *cursor);
// True if the key is above all keys of the range.
bool lmdb_cursor_ends_before(const struct lmdb_cursor *cursor, const void *key, size_t key_size);

#endif
