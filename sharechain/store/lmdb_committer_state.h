// The state of the committer, shared by lmdb_committer.c and the four files that are named below.
//
// The damage that is known in the file:
//
//   NONE -> RECORDS   the check at the start, or a read, finds a wrong checksum
//   any  -> PAGES     a check, a read or LMDB finds damage in LMDB's own structures, or a page
//                     that stays unreadable (lmdb_pages_read)
//   RECORDS -> NONE   a sweep or compaction ends
//   PAGES -> NONE     a rescue has replaced the file, or cannot run and a check finds no damage
//
// The chores. A sweep and a compaction are passes over all records, in steps of a megabyte, so
// that a commit of the node waits for one step at most. One pass runs at a time.
//
//   sweep        removes records with a wrong checksum, and adds checksums to those of schema 1. It
//                changes the file in place, so it needs almost no free space.
//   compaction   copies the intact records to store.new, which then replaces the file. It begins if
//                a third of the file is free, and also does the work of a sweep.
//   rescue       ends any pass, and copies all records that it can find to store.new in one step.
//                If a page is unreadable, the old file stays as STORE_KEPT_NAME. If too many are,
//                the rescue fails.
//
// A chore that fails, also for lack of space, is discarded, and no chore begins for ten minutes. A
// commit does not wait for that pause: it tries the rescue at each attempt. Only a rescue that
// fails after it has begun to copy makes commits wait (end_of_pause).
//
// Invariants:
// - LMDB never writes to a file with known damage in its pages. Each commit first checks the pages
//   that LMDB will read, because damage may have arrived since the start.
// - store.new replaces the file by a rename, and only when it is synced and has all commits. After
//   a crash at any moment, the name store.mdb therefore refers to a complete store. Only a rescue
//   on a file system without hard links frees that name for a moment, and the next start gives it
//   back (lmdb_file_settle_old).
// - The directory is synced before the first commit to a file, so that a crash cannot bring back an
//   earlier file that lacks this commit.
// - A chore writes the mark of a loss (STORE_DAMAGE_KEY) no later than it removes the damage.
// - A call makes at most one commit to the file that the readers use, and then publishes it.
//   lmdb_view.h explains why the readers depend on this.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_COMMITTER_STATE_H
#define SHOAL_SHARECHAIN_STORE_LMDB_COMMITTER_STATE_H

#include <pthread.h>
#include <stdatomic.h>
#include "sharechain/store/lmdb_committer.h"
#include "sharechain/store/lmdb_damage.h"
#include "sharechain/store/lmdb_lock.h"
#include "sharechain/store/lmdb_snapshot.h"

#define DATA_NAME "store.mdb"
#define NEW_NAME  "store.new" // while the file is created, compacted or rescued

#define LMDB_PAUSE_US UINT64_C(600000000) // after a chore has failed

enum damage { DAMAGE_NONE, DAMAGE_RECORDS, DAMAGE_PAGES };

enum pass_kind { PASS_NONE, PASS_SWEEP, PASS_COMPACTION };

struct pass {
    enum pass_kind kind;
    // The next record. The table is STORE_TABLES_COUNT when all are done.
    enum store_table table;
    uint8_t key[STORE_KEY_SIZE_MAX];
    size_t key_size;
    struct lmdb_loss loss; // the damaged records so far
    uint8_t marked;        // bit set of the tables in the last damage mark that the pass wrote
};

// The latest notice of each kind that was not passed on yet.
struct notices {
    bool has[STORE_NOTICE_KINDS];
    struct store_notice latest[STORE_NOTICE_KINDS];
};

struct lmdb_committer {
    // These do not change after the start.
    struct lmdb_lock lock;
    char *data_path, *new_path;
    uint64_t map_size_first;
    uint32_t schema; // of the puts
    struct lmdb_view *view;

    // Only the writer thread uses these.
    struct lmdb_snapshot snapshot;
    int published_fd;        // of the snapshot that the readers use; -1: they have none yet
    struct lmdb_env env;     // closed while another process owns the file, and after an error
    struct lmdb_env new_env; // open while store.new is being filled
    enum damage damage;
    struct lmdb_unreadable unreadable; // of the snapshot, since the last rescue began
    struct lmdb_loss found;            // damaged records that a check has counted, until reported
    struct pass pass;
    uint64_t paused_until_us;
    int rescue_result; // of the last rescue that has begun to copy
    uint64_t next_rescue_us, next_check_us;
    bool is_name_synced; // false at the start too: the process before may have replaced the file
    bool has_committed;  // a store that is only read is neither migrated nor compacted
    struct notices unpublished;

    // The writer thread sets these for the event loop.
    _Atomic uint64_t rescue_bytes;
    atomic_bool is_nearly_full, has_damage;
    pthread_mutex_t notices_mutex;
    struct notices notices;
    struct error old_files; // their names when the disk was last full; under notices_mutex too
};

// lmdb_file.c: writes to store.mdb, and replaces it by store.new.
bool lmdb_file_has_room(const struct lmdb_committer *committer, uint64_t bytes);
int lmdb_file_real_reason(const char *path, int result);
int lmdb_file_open_snapshot(struct lmdb_committer *committer);
void lmdb_file_discard_chore(struct lmdb_committer *committer);
uint32_t lmdb_file_schema_of_chore(const struct lmdb_committer *committer);
int lmdb_file_create_new(struct lmdb_committer *committer);
int lmdb_file_adopt_new(struct lmdb_committer *committer);
int lmdb_file_sync_name(struct lmdb_committer *committer);
const char *lmdb_file_kept_name(int directory, char name[STORE_KEPT_SIZE]);
int lmdb_file_set_aside(int directory);
int lmdb_file_settle_old(int directory);
int lmdb_file_open_env(struct lmdb_committer *committer);
int lmdb_file_write(struct lmdb_committer *committer, const struct store_entry *first,
                    const struct store_entry *last, uint32_t schema);
void lmdb_file_list_old(struct lmdb_committer *committer);

// lmdb_report.c: passes commits, losses and notices to the other threads.
struct store_notice *lmdb_report_notice(struct lmdb_committer *committer,
                                        enum store_notice_kind kind);
void lmdb_report_publish(struct lmdb_committer *committer, const struct store_entry *first,
                         const struct store_entry *last);
void lmdb_report_loss(struct lmdb_committer *committer, struct lmdb_loss *loss, bool was_rescued);
uint8_t lmdb_report_lost_tables(const struct lmdb_committer *committer,
                                const struct lmdb_loss *loss);
void lmdb_report_add_mark(struct lmdb_batch *batch, uint8_t tables);

// lmdb_rescue.c: checks the whole file, and rescues one with damaged pages.
int lmdb_rescue_run(struct lmdb_committer *committer);
int lmdb_rescue_check_file(struct lmdb_committer *committer);
bool lmdb_rescue_is_blocked(const struct lmdb_committer *committer);
void lmdb_rescue_check_again(struct lmdb_committer *committer);

// lmdb_pass.c: the sweep and the compaction.
int lmdb_pass_repeat_commit(struct lmdb_committer *committer, const struct store_entry *first,
                            const struct store_entry *last);
bool lmdb_pass_needs_compaction(const struct lmdb_committer *committer);
int lmdb_pass_continue(struct lmdb_committer *committer);

#endif
