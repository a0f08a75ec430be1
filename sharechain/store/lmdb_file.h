// The data file of an LMDB store. The reader thread and the event loop read while the writer thread
// writes. At the end of each commit the writer waits for the reads in progress, and then shows the
// commit to both. Results as in lmdb_env.h.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_FILE_H
#define SHOAL_SHARECHAIN_STORE_LMDB_FILE_H

#include "node/base/error.h"
#include "sharechain/store/lmdb_record.h"

struct lmdb_file;

struct lmdb_file_options {
    const char *path;
    uint64_t map_size_first; // bytes; the map doubles when full
    int lock; // as in store_lmdb_options. The file is only read before the first commit
};
// Repairs a damaged file that no other process uses. Returns NULL with an error message.
struct lmdb_file *lmdb_file_open(const struct lmdb_file_options *options, struct error *error);
// No read or commit may be in progress, except a read of a copy. Accepts NULL.
void lmdb_file_close(struct lmdb_file *file);
const char *lmdb_file_folder(const struct lmdb_file *file);
int lmdb_file_lock(const struct lmdb_file *file);
// See store_reread.
bool lmdb_file_reread(struct lmdb_file *file);

// Writer thread: writes the entries from first to last, linked by next, in one synced transaction.
// After a failure nothing is written, and the same call can be repeated.
int lmdb_file_commit(struct lmdb_file *file, const struct store_entry *first,
                     const struct store_entry *last);

// Writer thread: see lmdb_disk_has_chore and lmdb_disk_tend.
bool lmdb_file_has_chore(struct lmdb_file *file);
void lmdb_file_tend(struct lmdb_file *file);

// Any thread may call the next five functions. They do not wait for the disk.
//
// True if a read has found damage of which the writer does not know yet.
bool lmdb_file_has_new_damage(struct lmdb_file *file);
// The free space that the rescue of a damaged file needs; 0 if no rescue is due.
uint64_t lmdb_file_rescue_bytes(struct lmdb_file *file);
// See store_is_nearly_full.
bool lmdb_file_is_nearly_full(struct lmdb_file *file);
// When a read that may wait has last received a record, by thread_clock_us.
uint64_t lmdb_file_progress_us(struct lmdb_file *file);
// See store_next_notice.
bool lmdb_file_next_notice(struct lmdb_file *file, struct store_notice *notice);

// A range of a table, and its committed entries.
struct lmdb_range {
    enum store_table table;
    uint8_t first[STORE_KEY_SIZE_MAX + 1]; // the lowest key; size 0: that of the table
    size_t first_size;
    uint8_t end[STORE_KEY_SIZE_MAX + 1]; // all keys are below it; size 0: no limit
    size_t end_size;
    size_t bytes_max; // the range ends with the entry that reaches this size; 0: no limit
    size_t count_max; // 0: no limit
    // The result:
    struct buffer entries; // for lmdb_range_next
    bool has_more;         // a maximum was reached, so further entries may follow
    uint64_t sequence;     // the entries include all puts up to this one
};

// Any thread: appends the entries of the range, all from the same snapshot. Leaves out those with a
// wrong checksum. Returns false if they cannot be read, also before a rescue.
bool lmdb_file_read(struct lmdb_file *file, struct lmdb_range *range);
// The same for the event loop. It waits neither for the disk nor for a thread that does, and also
// returns false if the kernel does not have the pages at hand.
bool lmdb_file_read_at_once(struct lmdb_file *file, struct lmdb_range *range);

// Reads the next entry of a range in key order. Returns false at the end.
bool lmdb_range_next(struct reader *entries, struct lmdb_item *item);

// The log of commits, for a copy of the store that is made meanwhile (copy.h). Any thread may
// call these functions. Only lmdb_file_await waits for the disk.
//
// Begins an empty log. Returns false if there is one already.
bool lmdb_file_begin_log(struct lmdb_file *file, size_t size_max);
// Moves what was logged so far to the end of out, as lmdb_file_write_entry writes it. Returns false
// if a part was dropped because the log exceeded its size_max.
bool lmdb_file_take_log(struct lmdb_file *file, struct buffer *out);
void lmdb_file_end_log(struct lmdb_file *file);
// Waits until the put with this sequence number is committed, for two seconds at most; false if it
// is not. Empties the log, whose commits all later reads find.
bool lmdb_file_await(struct lmdb_file *file, uint64_t sequence);
// See store_copy_begin. The first part waits for the put with this sequence number.
struct store_copy *store_copy_of_file(struct lmdb_file *file, uint64_t sequence);
// Writes u8 table, u8 is_removal, and an entry for lmdb_range_next.
void lmdb_file_write_entry(enum store_table table, bool is_removal, const struct lmdb_item *item,
                           struct buffer *out);

#endif
