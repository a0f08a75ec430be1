// The writer's side of an LMDB store: commits, and the chores between them. No threads. Results as
// in lmdb_env.h.
//
// - A sweep removes records with a wrong checksum, and adds checksums to those of schema 1. It
//   changes the file in place, in small commits, so it needs almost no free space.
// - A compaction copies the records to a new file, in small commits, which then replaces the old.
// - A rescue does the same at once, if LMDB's own structures are damaged.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_DISK_H
#define SHOAL_SHARECHAIN_STORE_LMDB_DISK_H

#include "node/base/error.h"
#include "sharechain/store/lmdb_env.h"
#include "sharechain/store/lmdb_folder.h"
#include "sharechain/store/lmdb_pass.h"

struct lmdb_disk {
    struct lmdb_folder folder;
    // Each call below makes one commit at most. If a new file replaces the old one, the caller
    // closes the descriptor of the previous snapshot.
    struct lmdb_snapshot snapshot;
    struct lmdb_env env; // closed while the file belongs to another process, and after an error
    uint64_t map_size_first;
    bool is_name_synced;       // this process or the one before it may have replaced the file
    bool is_broken;            // needs a rescue before the next commit
    bool has_damaged_records;  // needs a sweep
    bool has_committed;        // migration and compaction leave a store alone that is only read
    uint64_t resting_until_us; // after a chore has failed
    bool has_pass;
    struct lmdb_pass pass;
    struct lmdb_env copy;               // of a compaction
    uint64_t found[STORE_TABLES_COUNT]; // damaged records at the start, not reported yet
    unsigned news; // one bit for each kind of `notices` that the caller must take
    struct store_notice notices[STORE_NOTICE_KINDS];
};

// Opens or creates the file and checks all of it. `lock` is as in store_lmdb_options. Returns false
// with an error message. Close the disk in any case.
bool lmdb_disk_open(struct lmdb_disk *disk, const char *path, int lock, struct error *error);
void lmdb_disk_close(struct lmdb_disk *disk);
// Opens the file by its name again, after another process has written it.
int lmdb_disk_reread(struct lmdb_disk *disk);
// See lmdb_file_commit.
int lmdb_disk_commit(struct lmdb_disk *disk, const struct store_entry *first,
                     const struct store_entry *last);
// See store_is_nearly_full.
bool lmdb_disk_is_nearly_full(const struct lmdb_disk *disk);
bool lmdb_disk_has_chore(const struct lmdb_disk *disk);
// Does one step of the most urgent chore.
int lmdb_disk_tend(struct lmdb_disk *disk);

#endif
