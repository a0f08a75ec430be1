// The last commit of an LMDB store, as all threads but the writer see it. The event loop, the
// reader thread and a backup read records here while the writer thread makes the next commit.
//
// LMDB does not track these readers. It leaves the pages of a commit alone during the next commit,
// and reuses them in the one after that. The writer thread therefore publishes each commit before
// it begins another, and waits there for the reads in progress. A read that hangs thus holds up the
// commits, but never the event loop, which has a snapshot and a mutex of its own.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_VIEW_H
#define SHOAL_SHARECHAIN_STORE_LMDB_VIEW_H

#include "sharechain/store/lmdb_format.h"

struct lmdb_view;

// Nothing may be read before the first lmdb_view_publish.
struct lmdb_view *lmdb_view_new(void);
// Makes all further reads fail, and frees the view, or leaves that to lmdb_view_end_log if a copy
// is in progress. Returns false and changes nothing if a read does not end within two seconds.
bool lmdb_view_close(struct lmdb_view *view);
// Replaces the snapshot that reads use; afterwards no read uses the descriptor of the previous one.
// The entries from first to last are the puts that the snapshot adds; first is nullptr for none.
void lmdb_view_publish(struct lmdb_view *view, const struct lmdb_snapshot *snapshot,
                       const struct store_entry *first, const struct store_entry *last);

// A range of a table, and its committed entries.
struct lmdb_range {
    enum store_table table;
    uint8_t first[STORE_KEY_SIZE_MAX + 1]; // the lowest key; size 0: from the table's start
    size_t first_size;
    uint8_t end[STORE_KEY_SIZE_MAX + 1]; // all keys are below it; size 0: no limit
    size_t end_size;
    size_t bytes_max;  // the range ends with the entry that reaches this size; 0: no limit
    size_t count_max;  // 0: no limit
    bool skips_damage; // a damaged page does not fail the read
    // The result:
    struct buffer entries; // for lmdb_range_next
    bool has_more;         // a maximum was reached, so further entries may follow
    uint64_t sequence;     // the entries include all puts up to this one
    size_t visited;        // records that were read, also those that were left out
    size_t damaged;        // entries that were left out for a wrong checksum
    size_t skipped;        // damaged pages that were skipped, each with its subtree
    uint64_t table_count;  // all records of the table, as its tree states them
};

// Appends the entries of the range, all from the same commit, and leaves out those with a wrong
// checksum. Waits for the disk. Returns false if the disk fails or a page is damaged. A page
// that stays unreadable is damaged (lmdb_pages_read).
bool lmdb_view_read(struct lmdb_view *view, struct lmdb_range *range);
// Like lmdb_view_read, for the event loop. It waits neither for the disk nor for a thread that
// does, and also returns false if a page is not in the kernel's cache.
bool lmdb_view_read_at_once(struct lmdb_view *view, struct lmdb_range *range);
// Reads the next entry of a range in key order. Returns false at the end.
bool lmdb_range_next(struct reader *entries, struct lmdb_item *item);
// When lmdb_view_read has last received a record, by thread_clock_us.
uint64_t lmdb_view_progress_us(const struct lmdb_view *view);

// Reads note the damage that they find, for the writer thread to repair. The first function is true
// while such a note waits. The other two remove the note that they return.
bool lmdb_view_has_new_damage(const struct lmdb_view *view);
bool lmdb_view_take_damaged_page(struct lmdb_view *view);
bool lmdb_view_take_damaged_record(struct lmdb_view *view);

// While a copy of the store is made (copy.h), a log collects the puts of all commits, because the
// copy does not return to keys that it has read. Only lmdb_view_restart_log waits for the disk.
//
// Begins an empty log. Returns false if there is one already. The entries from first to last are
// the *waiting* puts, which may not be on disk yet; first is nullptr for none. They can have
// hundreds of megabytes, so each is only borrowed, until its commit is published or
// lmdb_view_close_log.
bool lmdb_view_begin_log(struct lmdb_view *view, size_t size_max, const struct store_entry *first,
                         const struct store_entry *last);
// Waits up to two seconds for the commit of the put with this sequence number, and returns whether
// it has come. Then empties the log, whose puts all later reads find in the file.
bool lmdb_view_restart_log(struct lmdb_view *view, uint64_t sequence);

enum lmdb_log {
    LMDB_LOG_ALL,        // no waiting put is left
    LMDB_LOG_MORE,       // waiting puts follow
    LMDB_LOG_OVERFLOWED, // it has exceeded size_max, and lacks puts
    LMDB_LOG_CLOSED,     // see lmdb_view_close_log
};

// Moves the log to the end of out, and adds the next waiting puts while out has less than
// fill_size.
enum lmdb_log lmdb_view_take_log(struct lmdb_view *view, size_t fill_size, struct buffer *out);
// As store_notice.lost_tables, for repairs since the log began. The log lacks their damage marks.
uint8_t lmdb_view_lost_tables(const struct lmdb_view *view);
// Stops using the borrowed waiting puts. A closing store calls this before it frees them.
void lmdb_view_close_log(struct lmdb_view *view);
void lmdb_view_end_log(struct lmdb_view *view);
// Writes an entry of the log or of a copy: u8 table, u8 is_removal, an entry for lmdb_range_next.
void lmdb_change_encode(enum store_table table, bool is_removal, const struct lmdb_item *item,
                        struct buffer *out);

#endif
