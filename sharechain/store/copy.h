// Copies a store while it stays in use, for backups (node/api/actions/backup.c).
//
// A copy is read in parts. Each part has the next entries of the tables, followed by the puts and
// removals that were committed meanwhile. Applied in order to an empty store, the parts give the
// state of the last commit before the last part. A copy cannot simply read one snapshot to its end,
// because commits would have to wait for all of it (lmdb_view.h). Its reads are short instead.
//
// A put from before the copy began may still be uncommitted when the copy ends, for example on a
// full disk. Such puts are copied from memory. So a copy has exactly the puts up to some sequence
// number, which covers all puts from before it began. A copy that lacks damaged records or pages
// ends with the mark of that loss (STORE_DAMAGE_KEY).
#ifndef SHOAL_SHARECHAIN_STORE_COPY_H
#define SHOAL_SHARECHAIN_STORE_COPY_H

#include "sharechain/store/store.h"

// A restore keeps the store that it replaces under this name, numbered like STORE_KEPT_NAME.
#define STORE_REPLACED_NAME "store.replaced"

struct store_copy;

enum store_copy_part {
    STORE_COPY_MORE,   // parts follow
    STORE_COPY_LAST,   // the copy is complete
    STORE_COPY_SLOW,   // too much was committed between two parts
    STORE_COPY_FAILED, // the disk cannot be read
};

struct store_copy_loss {
    uint64_t records; // records with a wrong checksum
    uint64_t pages;   // damaged or unreadable, each with an unknown number of records
    // The missing records as in store_notice, such as "shares: 70"; empty: none. For a damaged
    // page, the number is "unknown" if the store changed while the table was read.
    char text[STORE_LOST_SIZE];
};

// The copy includes all puts so far, even if the store is held or its disk does not accept them.
// Returns nullptr if another copy is in progress or the store is in memory. If the store is closed
// before the copy ends, no more parts can be read.
struct store_copy *store_copy_begin(struct store *store);
// Appends the next part, usually one or two megabytes. Any thread may call this, one at a time.
enum store_copy_part store_copy_next(struct store_copy *copy, struct buffer *out);
// What the parts so far have left out. The text covers the tables that are finished.
struct store_copy_loss store_copy_loss(const struct store_copy *copy);
void store_copy_end(struct store_copy *copy); // accepts nullptr

// Puts and removes the entries of a part. Returns false if it is damaged.
bool store_copy_apply(struct store *store, const void *part, size_t size);

// For lmdb.c: begins a copy whose first part waits for the put with this sequence number. `first`
// and `last` are as in lmdb_view_begin_log.
struct lmdb_view;
struct store_copy *store_copy_of_view(struct lmdb_view *view, uint64_t sequence,
                                      const struct store_entry *first,
                                      const struct store_entry *last);

#endif
