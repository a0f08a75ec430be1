// Reads the committed records of an LMDB store for the event loop, without waiting for the disk.
// Only the event loop's thread calls these functions.
//
// A range whose pages are in the kernel's cache is read at once. Any other one becomes a request:
//
//   requested -> answered   the reader thread has read the range, or failed to, and wakes the loop
//   answered -> collected   the next call of the store moves a result to lmdb_fetched.h, where the
//                           repeated read finds it. After a failure, the repeated read asks again
//
// The thread answers in order, and no request is cancelled or times out. The reader is silent
// while the thread has received no record for 5 s, and for 5 s after a failure.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_READER_H
#define SHOAL_SHARECHAIN_STORE_LMDB_READER_H

#include "sharechain/store/lmdb_view.h"

struct lmdb_reader;

struct lmdb_reader_options {
    struct lmdb_view *view; // borrowed
    unsigned silent_ms;
    void (*wake)(void *context); // as in store_lmdb_options; may be nullptr
    void *context;
};

// Reads wait for the disk until lmdb_reader_end_start. Returns nullptr if no thread can be created.
struct lmdb_reader *lmdb_reader_start(const struct lmdb_reader_options *options);
// False if the disk does not respond within timeout_ms: the thread then still uses the reader and
// its view. Accepts nullptr.
bool lmdb_reader_stop(struct lmdb_reader *reader, unsigned timeout_ms);

// See store_end_start and store_reading.
void lmdb_reader_end_start(struct lmdb_reader *reader);
enum store_reading lmdb_reader_state(struct lmdb_reader *reader);

// The next two functions may free ranges that a cursor borrows, so no cursor may be open.
//
// Takes over the ranges that the thread has fetched, and drops those that are no longer used.
void lmdb_reader_collect(struct lmdb_reader *reader);
// Call this when a committed put leaves memory. See lmdb_fetched_forget.
void lmdb_reader_forget(struct lmdb_reader *reader, const struct store_entry *entry);

// Appends the committed value to out.
enum found lmdb_reader_get(struct lmdb_reader *reader, enum store_table table, const void *key,
                           size_t key_size, struct buffer *out);

// A walk over committed entries. It reads them in parts of growing size.
struct lmdb_cursor {
    struct lmdb_reader *reader;
    struct lmdb_range remainder; // the remaining range; owns the entries of a part read at once
    size_t count_max;            // the entries that the caller expects to need; 0: unknown
    size_t count;                // entries returned so far
    bool is_get;                 // the reader thread then also fetches the key's neighbours
    const struct lmdb_range *fetched; // the present part; nullptr: it is in `remainder`
    struct reader entries;
    struct lmdb_item item; // the last result of lmdb_cursor_next
};

// Ignores the visitor of the range.
void lmdb_cursor_init(struct lmdb_cursor *cursor, struct lmdb_reader *reader,
                      const struct store_range *range);
void lmdb_cursor_clear(struct lmdb_cursor *cursor);
// Sets `item`. After FOUND_NO or FOUND_LATER, the cursor can only be cleared.
enum found lmdb_cursor_next(struct lmdb_cursor *cursor);
// True if the key is above all keys of the range.
bool lmdb_cursor_ends_before(const struct lmdb_cursor *cursor, const void *key, size_t key_size);

#endif
