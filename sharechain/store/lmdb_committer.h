// Changes the data file of an LMDB store: it opens or creates the file, commits puts, and does the
// chores between commits (sweep, compaction, rescue). lmdb_committer_state.h describes them.
//
// It has no thread and no timer: lmdb_writer.c decides when to call it. Every call that may change
// the file ends by publishing the result to the readers (lmdb_view.h). Results are as in
// lmdb_library.h.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_COMMITTER_H
#define SHOAL_SHARECHAIN_STORE_LMDB_COMMITTER_H

#include "sharechain/store/lmdb_view.h"

struct lmdb_committer;

// Opens or creates the file, checks all of it, and repairs it unless another process uses it. Of
// the options it uses path, map_size_first, schema and lock. Returns nullptr with an error.
struct lmdb_committer *lmdb_committer_open(const struct store_lmdb_options *options,
                                           struct error *error);
// No commit or read may be in progress, except a read of a copy.
void lmdb_committer_close(struct lmdb_committer *committer);
// See store_reread. The writer thread must be held.
bool lmdb_committer_reread(struct lmdb_committer *committer);

// The next three functions belong to the writer thread, and wait for the disk.
//
// Writes the entries from first to last, linked by next, in one synced transaction. A file with
// damaged pages is rescued first. After a failure, repeat the call with at least these entries.
int lmdb_committer_commit(struct lmdb_committer *committer, const struct store_entry *first,
                          const struct store_entry *last);
bool lmdb_committer_has_chore(struct lmdb_committer *committer);
// Does one step of the most urgent chore: a megabyte of a sweep or compaction, or a whole rescue.
void lmdb_committer_do_chore(struct lmdb_committer *committer);

// Any thread may call the remaining functions. They do not wait for the disk.
struct lmdb_view *lmdb_committer_view(const struct lmdb_committer *committer);
const char *lmdb_committer_directory(const struct lmdb_committer *committer);
// See store_lmdb_lock.
int lmdb_committer_lock(const struct lmdb_committer *committer);
// The free space that the rescue of a damaged file needs; 0 if no rescue is due.
uint64_t lmdb_committer_rescue_bytes(const struct lmdb_committer *committer);
// Sets the error for a result of a full disk, and names the old files that take space. Returns
// false.
bool lmdb_committer_describe_full(struct lmdb_committer *committer, int result,
                                  struct error *error);
// See store_is_nearly_full.
bool lmdb_committer_is_nearly_full(const struct lmdb_committer *committer);
// See store_has_damage and store_next_notice.
bool lmdb_committer_has_damage(struct lmdb_committer *committer);
bool lmdb_committer_next_notice(struct lmdb_committer *committer, struct store_notice *notice);

#endif
