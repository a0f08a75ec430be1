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
//   back (settle_old_file).
// - The directory is synced before the first commit to a file, so that a crash cannot bring back an
//   earlier file that lacks this commit.
// - A chore writes the mark of a loss (STORE_DAMAGE_KEY) no later than it removes the damage.
// - A call makes at most one commit to the file that the readers use, and then publishes it.
//   lmdb_view.h explains why the readers depend on this.
#include "sharechain/store/lmdb_committer.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>
#include "node/base/memory.h"
#include "node/base/thread.h"
#include "sharechain/store/copy.h"
#include "sharechain/store/lmdb_damage.h"
#include "sharechain/store/lmdb_lock.h"
#include "sharechain/store/lmdb_read_ahead.h"
#include "sharechain/store/lmdb_snapshot.h"
#include "sharechain/store/sorted_map.h"

#define DATA_NAME "store.mdb"
#define NEW_NAME  "store.new" // while the file is created, compacted or rescued

#define MAP_SIZE_FIRST (64u << 20)
#define STEP_BYTES     (1u << 20)
// A file is compacted if a third of it is free, and at least this much.
#define FREE_PART      3
#define FREE_BYTES_MIN (32u << 20)
// The disk must have room for the new file, and this much for what the node writes meanwhile.
#define SPARE_BYTES (64u << 20)
#define PAUSE_US    UINT64_C(600000000)
#define RETRY_US    UINT64_C(60000000)
// Larger than any single write of LMDB. A disk that truncated such a write has no room for this.
#define PROBE_BYTES (1 << 20)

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

// A file system that reports no size is assumed to have room. If it has none, the write fails.
static bool has_room(const struct lmdb_committer *committer, uint64_t bytes)
{
    struct statvfs system;
    return fstatvfs(committer->lock.directory, &system) != 0 || system.f_blocks == 0 ||
           (uint64_t)system.f_bavail * system.f_frsize >= bytes;
}

// LMDB reports a write truncated by a full disk as EIO. To tell the two apart, write past the end
// of the file, where no data is read. Only a write shows it: a file system may reserve blocks that
// it does not have.
static int find_real_reason(const char *path, int result)
{
    static const uint8_t zeros[PROBE_BYTES / 16];
    int fd = result == EIO ? open(path, O_WRONLY | O_CLOEXEC) : -1;
    if (fd < 0)
        return result;
    off_t size = lseek(fd, 0, SEEK_END);
    int reason = size < 0 ? errno : 0;
    for (off_t done = 0; done < PROBE_BYTES && reason == 0;) {
        ssize_t written = pwrite(fd, zeros, sizeof zeros, size + done);
        if (written > 0)
            done += written;
        else
            reason = written == 0 ? ENOSPC : errno;
    }
    bool is_undone = size >= 0 && ftruncate(fd, size) == 0;
    close(fd);
    return is_undone && lmdb_result_is_full(reason) ? reason : result;
}

// A read that sets the time of access writes to the file system's journal, and can wait for the
// disk in spite of RWF_NOWAIT. Only the owner of the file may prevent that.
static int open_for_reads(const char *path)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd >= 0)
        (void)fcntl(fd, F_SETFL, O_NOATIME);
    return fd;
}

// The descriptor of the previous snapshot stays open for the readers, until `publish`.
static int take_snapshot(struct lmdb_committer *committer, int fd, bool is_sealed)
{
    committer->unreadable.count = 0;
    committer->snapshot = (struct lmdb_snapshot){
        .pages = {.fd = fd, .unreadable = &committer->unreadable}, .is_sealed = is_sealed};
    return lmdb_snapshot_renew(&committer->snapshot);
}

static int open_snapshot(struct lmdb_committer *committer)
{
    int fd = open_for_reads(committer->data_path);
    if (fd < 0)
        return errno;
    return take_snapshot(committer, fd, committer->snapshot.is_sealed);
}

static struct store_notice *add_notice(struct lmdb_committer *committer,
                                       enum store_notice_kind kind)
{
    committer->unpublished.has[kind] = true;
    committer->unpublished.latest[kind] =
        (struct store_notice){.kind = kind, .file_bytes = committer->snapshot.file_size};
    return &committer->unpublished.latest[kind];
}

static void publish_notices(struct lmdb_committer *committer)
{
    pthread_mutex_lock(&committer->notices_mutex);
    for (size_t kind = 0; kind < STORE_NOTICE_KINDS; kind++) {
        if (!committer->unpublished.has[kind])
            continue;
        if (committer->notices.has[kind]) // its loss must not be forgotten
            committer->unpublished.latest[kind].lost_tables |=
                committer->notices.latest[kind].lost_tables;
        committer->unpublished.has[kind] = false;
        committer->notices.has[kind] = true;
        committer->notices.latest[kind] = committer->unpublished.latest[kind];
    }
    pthread_mutex_unlock(&committer->notices_mutex);
}

// Shows the state of the file to the other threads. The entries are those of the node that were
// just committed; first is nullptr if there are none. Notices follow the view, so that a caller
// that learns of a repair can read the repaired file.
static void publish(struct lmdb_committer *committer, const struct store_entry *first,
                    const struct store_entry *last)
{
    const struct lmdb_snapshot *snapshot = &committer->snapshot;
    lmdb_view_publish(committer->view, snapshot, first, last);
    committer->snapshot.lost_tables = 0;
    if (committer->damage != DAMAGE_PAGES)
        committer->rescue_bytes = 0;
    else if (snapshot->error == 0)
        committer->rescue_bytes = lmdb_snapshot_used_bytes(snapshot) + 1;
    publish_notices(committer);
    committer->has_damage = committer->damage != DAMAGE_NONE;
    // Closing a replaced file frees its space, which can take seconds, so it comes last.
    if (committer->published_fd >= 0 && committer->published_fd != snapshot->pages.fd)
        close(committer->published_fd);
    committer->published_fd = snapshot->pages.fd;
}

// Damage is reported when it has left the file, so that the next start does not report it again.
// The count of the earlier check may be the higher one: puts may have replaced damaged records
// before a pass reached them.
static void report_loss(struct lmdb_committer *committer, struct lmdb_loss *loss, bool was_rescued)
{
    bool was_damaged = was_rescued;
    for (size_t i = 0; i < STORE_TABLES_COUNT; i++) {
        if (loss->records[i] < committer->found.records[i])
            loss->records[i] = committer->found.records[i];
        committer->found.records[i] = 0;
        was_damaged = was_damaged || loss->records[i] > 0;
    }
    if (was_damaged)
        lmdb_damage_describe(loss, add_notice(committer, STORE_REPAIRED));
}

static uint8_t lost_tables(const struct lmdb_committer *committer, const struct lmdb_loss *loss)
{
    return lmdb_damage_tables(loss) | lmdb_damage_tables(&committer->found);
}

static void add_mark(struct lmdb_batch *batch, uint8_t tables)
{
    uint8_t key[sizeof STORE_DAMAGE_KEY];
    const struct lmdb_item mark = lmdb_mark_of(tables, key);
    lmdb_batch_add(batch, STORE_META, &mark, false);
}

// Ends any pass, and removes store.new, whichever process has left it.
static void discard_chore(struct lmdb_committer *committer)
{
    committer->pass.kind = PASS_NONE;
    lmdb_library_close(&committer->new_env);
    (void)unlinkat(committer->lock.directory, NEW_NAME, 0);
}

static void pause_chores(struct lmdb_committer *committer)
{
    discard_chore(committer);
    committer->paused_until_us = thread_clock_us() + PAUSE_US;
}

// Returns the schema that a chore writes. Adding checksums raises schema 1 to 2. A later schema
// stays as it is, because a chore adds only damage marks, which earlier releases ignore.
static uint32_t schema_of_chore(const struct lmdb_committer *committer)
{
    const struct lmdb_snapshot *snapshot = &committer->snapshot;
    if (snapshot->has_schema && snapshot->schema == 1 && !snapshot->is_sealed)
        return LMDB_SEALED_SCHEMA;
    bool is_valid = snapshot->has_schema && snapshot->schema >= LMDB_SEALED_SCHEMA &&
                    snapshot->schema <= STORE_SCHEMA;
    return is_valid ? snapshot->schema : committer->schema;
}

static int create_new_file(struct lmdb_committer *committer)
{
    discard_chore(committer);
    return lmdb_library_create(&committer->new_env, committer->new_path,
                               schema_of_chore(committer));
}

// The new file is opened before the rename, so that no failure can leave the readers with a file
// that the commits no longer reach.
static int adopt_new_file(struct lmdb_committer *committer)
{
    int directory = committer->lock.directory;
    lmdb_library_close(&committer->new_env);
    lmdb_library_close(&committer->env);
    int fd = open_for_reads(committer->new_path);
    if (fd < 0)
        return errno;
    if (renameat(directory, NEW_NAME, directory, DATA_NAME) != 0) {
        int result = errno;
        close(fd);
        return result;
    }
    committer->pass.kind = PASS_NONE;
    committer->damage = DAMAGE_NONE;
    committer->is_name_synced = false;
    (void)take_snapshot(committer, fd, true); // the next commit repeats a failed read
    return 0;
}

static int sync_name(struct lmdb_committer *committer)
{
    if (!committer->is_name_synced && fsync(committer->lock.directory) != 0)
        return errno;
    committer->is_name_synced = true;
    return 0;
}

// Finds a free name, because each earlier file may hold the only copy of a record.
static const char *kept_name(int directory, char name[STORE_KEPT_SIZE])
{
    snprintf(name, STORE_KEPT_SIZE, STORE_KEPT_NAME);
    for (unsigned i = 2; faccessat(directory, name, F_OK, AT_SYMLINK_NOFOLLOW) == 0; i++)
        snprintf(name, STORE_KEPT_SIZE, STORE_KEPT_NAME ".%u", i);
    return name;
}

// Completes or undoes set_aside, also after a crash. The old file is kept if a new one has replaced
// it, and otherwise remains the store.
static int settle_old_file(int directory)
{
    char kept[STORE_KEPT_SIZE];
    struct stat old, data;
    if (fstatat(directory, STORE_OLD_NAME, &old, 0) != 0)
        return errno == ENOENT ? 0 : errno;
    int result;
    if (fstatat(directory, DATA_NAME, &data, 0) != 0)
        result = errno == ENOENT ? renameat(directory, STORE_OLD_NAME, directory, DATA_NAME) : -1;
    else if (data.st_ino == old.st_ino)
        result = unlinkat(directory, STORE_OLD_NAME, 0);
    else if ((result = fsync(directory)) == 0) // the new file must have its name first
        result = renameat(directory, STORE_OLD_NAME, directory, kept_name(directory, kept));
    return result == 0 ? 0 : errno;
}

// After a hand-over, this is the first write of the new process. The process before may have left
// a store.new, and its own number in the lock. A failed commit closes the environment too, and a
// sweep then continues where it was.
static int open_env(struct lmdb_committer *committer)
{
    if (committer->env.env != nullptr)
        return 0;
    if (committer->pass.kind == PASS_NONE)
        discard_chore(committer);
    lmdb_lock_sign(&committer->lock);
    int result = settle_old_file(committer->lock.directory);
    if (result != 0)
        return result;
    return lmdb_library_open(&committer->env, committer->data_path, committer->map_size_first);
}

// Makes one commit. After a failure it does not matter whether the commit reached the disk, because
// writing the same entries again gives the same records.
static int write_checked(struct lmdb_committer *committer, const struct store_entry *first,
                         const struct store_entry *last, uint32_t schema)
{
    int result = lmdb_snapshot_renew(&committer->snapshot);
    if (result == 0)
        result = lmdb_tree_check_paths(&committer->snapshot, first, last);
    if (result == 0)
        result = open_env(committer);
    if (result == 0)
        result = sync_name(committer);
    if (result != 0)
        return result;
    committer->env.new_schema = committer->snapshot.schema < schema ? schema : 0;
    result = lmdb_library_write(&committer->env, first, last);
    if (result != 0)
        return find_real_reason(committer->data_path, result);
    (void)lmdb_snapshot_renew(&committer->snapshot); // the next commit repeats a failed read
    return 0;
}

// Gives the file a second name. A file system without hard links moves it to that name instead.
static int set_aside(int directory)
{
    bool is_aside = linkat(directory, DATA_NAME, directory, STORE_OLD_NAME, 0) == 0 ||
                    ((errno == EPERM || errno == EOPNOTSUPP || errno == ENOSYS) &&
                     renameat(directory, DATA_NAME, directory, STORE_OLD_NAME) == 0);
    return is_aside && fsync(directory) == 0 ? 0 : errno;
}

static int finish_rescue(struct lmdb_committer *committer, struct lmdb_loss *loss)
{
    struct lmdb_batch batch = {.first = nullptr};
    int directory = committer->lock.directory;
    uint8_t tables = lost_tables(committer, loss);
    add_mark(&batch, tables);
    int result = lmdb_batch_write(&batch, &committer->new_env);
    if (result == 0)
        result = settle_old_file(directory);
    if (result == 0 && committer->unreadable.count > 0) {
        kept_name(directory, loss->kept);
        result = set_aside(directory);
    }
    if (result == 0)
        result = adopt_new_file(committer);
    (void)settle_old_file(directory); // open_env repeats it after a failure
    if (result != 0)
        return result;
    committer->snapshot.lost_tables = tables;
    report_loss(committer, loss, true);
    return 0;
}

// A rescue or a check reads the whole file, which strains the disk. So a pause follows a failed
// attempt. Commits wait for the next attempt, so the pause is long only if the failure is likely to
// last.
static uint64_t end_of_pause(const struct lmdb_committer *committer)
{
    bool is_lasting = committer->unreadable.count == LMDB_UNREADABLE_MAX;
    return thread_clock_us() + (is_lasting ? PAUSE_US : RETRY_US);
}

// If the rescue fails, the damaged file stays in use, and reads of its intact pages succeed.
static int rescue(struct lmdb_committer *committer)
{
    struct lmdb_loss loss = {.may_include_commit = false};
    committer->damage = DAMAGE_PAGES;
    if (thread_clock_us() < committer->next_rescue_us)
        return committer->rescue_result;
    committer->unreadable.count = 0;
    discard_chore(committer);
    int result = lmdb_snapshot_renew(&committer->snapshot);
    if (result == 0 && !has_room(committer, lmdb_snapshot_used_bytes(&committer->snapshot)))
        result = ENOSPC;
    if (result == 0)
        result = create_new_file(committer);
    bool is_copying = result == 0;
    if (result == 0)
        result = lmdb_damage_rescue(&committer->snapshot, &committer->new_env, &loss);
    if (result == 0)
        result = finish_rescue(committer, &loss);
    if (result != 0)
        result = find_real_reason(committer->new_path, result);
    if (is_copying) {
        committer->rescue_result = result;
        committer->next_rescue_us = result == 0 ? 0 : end_of_pause(committer);
    }
    discard_chore(committer);
    return result;
}

// Takes over the damage that reads have found. A pass in progress may be beyond a damaged record
// already, so such a report waits for the end of the pass, and then starts another one.
static void take_found_damage(struct lmdb_committer *committer)
{
    if (!lmdb_view_has_new_damage(committer->view))
        return;
    committer->has_damage = true;
    if (lmdb_view_take_damaged_page(committer->view)) {
        committer->damage = DAMAGE_PAGES;
        publish(committer, nullptr, nullptr); // the health text then names the repair while it runs
    }
    if (committer->pass.kind == PASS_NONE && lmdb_view_take_damaged_record(committer->view) &&
        committer->damage == DAMAGE_NONE)
        committer->damage = DAMAGE_RECORDS;
}

static bool has_passed(const struct pass *pass, const struct store_entry *entry)
{
    if (entry->table != pass->table)
        return entry->table < pass->table;
    return sorted_map_compare(entry->bytes, entry->key_size, pass->key, pass->key_size) < 0;
}

// A compaction does not return to keys that it has copied, so a commit repeats their changes in the
// new file.
static int repeat_in_new_file(struct lmdb_committer *committer, const struct store_entry *first,
                              const struct store_entry *last)
{
    struct lmdb_batch batch = {.first = nullptr};
    for (const struct store_entry *entry = first;; entry = entry->next) {
        const struct lmdb_item item = lmdb_item_of(entry);
        if (has_passed(&committer->pass, entry))
            lmdb_batch_add(&batch, entry->table, &item, entry->is_removal);
        if (entry == last)
            return lmdb_batch_write(&batch, &committer->new_env);
    }
}

// The new file of a compaction does not count, because it is removed when a commit needs its room.
static bool is_nearly_full(const struct lmdb_committer *committer)
{
    const struct lmdb_snapshot *snapshot = &committer->snapshot;
    if (snapshot->error != 0 || committer->pass.kind == PASS_COMPACTION)
        return false;
    uint64_t unused = snapshot->file_size - lmdb_snapshot_used_bytes(snapshot);
    return unused < STORE_ROOM_MIN && !has_room(committer, STORE_ROOM_MIN - unused);
}

static int check_whole_file(struct lmdb_committer *committer)
{
    struct lmdb_damage damage;
    int result = lmdb_damage_find(&committer->snapshot, &damage);
    if (result != 0)
        return result;
    if (damage.is_in_pages) { // the rescue counts the lost records itself
        committer->damage = DAMAGE_PAGES;
        return 0;
    }
    for (size_t i = 0; i < STORE_TABLES_COUNT; i++) {
        if (damage.records[i] > committer->found.records[i])
            committer->found.records[i] = damage.records[i];
        if (damage.records[i] > 0)
            committer->damage = DAMAGE_RECORDS;
    }
    return 0;
}

static bool is_rescue_blocked(const struct lmdb_committer *committer)
{
    const struct lmdb_snapshot *snapshot = &committer->snapshot;
    return lmdb_result_is_full(committer->rescue_result) ||
           (snapshot->error == 0 && !has_room(committer, lmdb_snapshot_used_bytes(snapshot)));
}

// Checks the whole file again. A read error may have been temporary, and then no rescue is needed.
static void check_again(struct lmdb_committer *committer)
{
    if (thread_clock_us() < committer->next_check_us)
        return;
    discard_chore(committer);
    committer->unreadable.count = 0;
    committer->damage = DAMAGE_NONE;
    if (lmdb_snapshot_renew(&committer->snapshot) != 0 || check_whole_file(committer) != 0)
        committer->damage = DAMAGE_PAGES;
    committer->next_check_us = end_of_pause(committer);
}

// Lists the files that repairs, restores and changes of pool have left in the store's directory.
static void find_old_files(struct lmdb_committer *committer)
{
    struct dirent **entries = nullptr;
    int count = scandir(committer->lock.path, &entries, nullptr, alphasort);
    struct error *names = &committer->old_files;
    pthread_mutex_lock(&committer->notices_mutex);
    error_clear(names);
    for (int i = 0; i < count; i++) {
        const char *name = entries[i]->d_name;
        if (fnmatch(STORE_KEPT_NAME "*", name, 0) == 0 ||
            fnmatch(STORE_REPLACED_NAME "*", name, 0) == 0 ||
            fnmatch("[0-9a-f]*.mdb*", name, 0) == 0)
            error_append(names, "%s%s", error_is_set(names) ? ", " : "", name);
        free(entries[i]);
    }
    pthread_mutex_unlock(&committer->notices_mutex);
    free((void *)entries);
}

int lmdb_committer_commit(struct lmdb_committer *committer, const struct store_entry *first,
                          const struct store_entry *last)
{
    take_found_damage(committer);
    if (committer->damage == DAMAGE_PAGES && is_rescue_blocked(committer))
        check_again(committer);
    int result = committer->damage == DAMAGE_PAGES
                     ? LMDB_DAMAGED
                     : write_checked(committer, first, last, committer->schema);
    if (lmdb_result_is_damage(result)) {
        result = rescue(committer);
        if (result == 0)
            result = write_checked(committer, first, last, committer->schema);
    }
    // A failed commit may need the space of the new file, and a new file that lacks a commit must
    // never replace the old one.
    if (committer->pass.kind == PASS_COMPACTION &&
        (result != 0 || repeat_in_new_file(committer, first, last) != 0))
        pause_chores(committer);
    committer->has_committed = committer->has_committed || result == 0;
    committer->is_nearly_full = lmdb_result_is_full(result) || is_nearly_full(committer);
    if (lmdb_result_is_full(result))
        find_old_files(committer);
    publish(committer, result == 0 ? first : nullptr, last);
    return result;
}

static bool needs_compaction(const struct lmdb_committer *committer)
{
    const struct lmdb_snapshot *snapshot = &committer->snapshot;
    if (!committer->has_committed || snapshot->error != 0)
        return false;
    uint64_t size = snapshot->file_size, used = lmdb_snapshot_used_bytes(snapshot);
    return size - used >= FREE_BYTES_MIN && size - used >= size / FREE_PART &&
           has_room(committer, used + SPARE_BYTES);
}

bool lmdb_committer_has_chore(struct lmdb_committer *committer)
{
    take_found_damage(committer);
    if (thread_clock_us() < committer->paused_until_us)
        return false;
    bool needs_migration = committer->has_committed && !committer->snapshot.is_sealed;
    return committer->damage != DAMAGE_NONE || committer->pass.kind != PASS_NONE ||
           needs_migration || needs_compaction(committer);
}

// A wrong page number can lead to intact records of another table, which a sweep must not remove.
// Only a check of the whole file tells that from damaged records.
static int begin_pass(struct lmdb_committer *committer)
{
    int result = committer->damage == DAMAGE_RECORDS ? check_whole_file(committer) : 0;
    if (result != 0)
        return result;
    if (committer->damage == DAMAGE_PAGES)
        return LMDB_DAMAGED;
    bool is_compaction = needs_compaction(committer);
    result = is_compaction ? create_new_file(committer) : 0;
    if (result == 0)
        committer->pass = (struct pass){.kind = is_compaction ? PASS_COMPACTION : PASS_SWEEP};
    return result;
}

struct pass_step {
    struct pass *pass;
    bool is_sealed;
    struct lmdb_batch batch;
    size_t bytes;
    bool is_full;
};

// A compaction puts all good records into the new file. A sweep removes the damaged ones, and puts
// those of schema 1 again, which gives them a checksum.
static bool add_to_step(void *context, struct lmdb_item *item)
{
    struct pass_step *step = context;
    struct pass *pass = step->pass;
    step->is_full = step->bytes >= STEP_BYTES;
    if (step->is_full) {
        memcpy(pass->key, item->key, item->key_size);
        pass->key_size = item->key_size;
        return false;
    }
    step->bytes += sizeof(struct store_entry) + item->key_size + item->value_size;
    enum lmdb_record record = lmdb_checksum_check(pass->table, step->is_sealed, item);
    if (record == LMDB_RECORD_DAMAGED) {
        pass->loss.records[pass->table]++;
        lmdb_batch_add(&step->batch, pass->table, item, true); // has no effect on a new file
    }
    if (record == LMDB_RECORD_OLD ||
        (record == LMDB_RECORD_INTACT && pass->kind == PASS_COMPACTION))
        lmdb_batch_add(&step->batch, pass->table, item, false);
    return true;
}

// The seal is in the last commit of a sweep: from then on, a record without a checksum is damaged.
static int read_step(const struct lmdb_snapshot *snapshot, struct pass_step *step)
{
    struct pass *pass = step->pass;
    for (; pass->table < STORE_TABLES_COUNT; pass->table++, pass->key_size = 0) {
        const struct lmdb_walk walk = {.tree = pass->table,
                                       .from = {pass->key, pass->key_size},
                                       .visitor = add_to_step,
                                       .context = step};
        int result = lmdb_tree_walk(snapshot, &walk);
        if (result != 0 || step->is_full)
            return result;
    }
    const struct lmdb_item seal = LMDB_SEAL;
    if (pass->kind == PASS_SWEEP && !snapshot->is_sealed)
        lmdb_batch_add(&step->batch, STORE_META, &seal, false);
    return 0;
}

static int finish_pass(struct lmdb_committer *committer, bool was_sealed)
{
    bool is_compaction = committer->pass.kind == PASS_COMPACTION;
    int result = is_compaction ? adopt_new_file(committer) : 0;
    if (result != 0)
        return result;
    committer->pass.kind = PASS_NONE;
    committer->damage = DAMAGE_NONE;
    report_loss(committer, &committer->pass.loss, false);
    if (!was_sealed)
        add_notice(committer, STORE_MIGRATED);
    if (is_compaction)
        add_notice(committer, STORE_COMPACTED);
    return 0;
}

static int continue_pass(struct lmdb_committer *committer)
{
    struct pass *pass = &committer->pass;
    int result = lmdb_snapshot_renew(&committer->snapshot);
    bool was_sealed = committer->snapshot.is_sealed;
    if (result == 0 && committer->snapshot.is_damaged)
        result = LMDB_DAMAGED;
    if (result == 0 && pass->kind == PASS_NONE)
        result = begin_pass(committer);
    struct pass_step step = {.pass = pass, .is_sealed = committer->snapshot.is_sealed};
    if (result == 0)
        result = read_step(&committer->snapshot, &step);
    uint8_t tables = lost_tables(committer, &pass->loss);
    if (result == 0 && tables != pass->marked) {
        add_mark(&step.batch, tables);
        pass->marked = tables;
    }
    if (result == 0 && step.batch.first != nullptr)
        result = pass->kind == PASS_COMPACTION
                     ? lmdb_batch_write(&step.batch, &committer->new_env)
                     : write_checked(committer, step.batch.first, step.batch.last,
                                     schema_of_chore(committer));
    lmdb_batch_clear(&step.batch);
    if (result == 0 && pass->table == STORE_TABLES_COUNT)
        result = finish_pass(committer, was_sealed);
    committer->snapshot.lost_tables |= tables;
    return result;
}

static int do_chore(struct lmdb_committer *committer)
{
    int result = committer->damage == DAMAGE_PAGES ? LMDB_DAMAGED : continue_pass(committer);
    if (lmdb_result_is_damage(result))
        result = rescue(committer);
    if (result != 0)
        pause_chores(committer);
    publish(committer, nullptr, nullptr);
    return result;
}

// A failed chore is not reported. If the disk is at fault, the next commit fails too and says so.
void lmdb_committer_do_chore(struct lmdb_committer *committer)
{
    (void)do_chore(committer);
}

// The file is made under another name, so that store.mdb appears complete or not at all.
static int create_data(struct lmdb_committer *committer)
{
    int result = create_new_file(committer);
    if (result == 0)
        result = adopt_new_file(committer);
    if (result == 0)
        result = sync_name(committer);
    discard_chore(committer);
    return result != 0 ? result : committer->snapshot.error;
}

// A missing schema is damage, which a rescue repairs. So is schema 0 in a sealed file, because only
// later schemas have the seal.
static bool is_supported(const struct lmdb_committer *committer, struct error *error)
{
    const struct lmdb_snapshot *snapshot = &committer->snapshot;
    if (lmdb_snapshot_has_other_format(snapshot, committer->data_path, error))
        return false;
    if (!snapshot->has_schema)
        return true;
    if (snapshot->schema > STORE_SCHEMA)
        return error_set(error,
                         "%s has schema %u of a newer shoal; this version supports schemas up to "
                         "%u: install the newer version, or restore a backup of this one",
                         committer->data_path, snapshot->schema, (unsigned)STORE_SCHEMA);
    if (snapshot->schema == 0 && !snapshot->is_sealed)
        return error_set(error,
                         "%s has a format that this version does not support: move it away, or "
                         "install the version that created it",
                         committer->data_path);
    return true;
}

bool lmdb_committer_describe_full(struct lmdb_committer *committer, int result, struct error *error)
{
    const char *folder = committer->lock.path;
    uint64_t bytes = committer->rescue_bytes;
    if (bytes > 0)
        error_set(error,
                  "the store in %s is damaged, and its repair needs %" PRIu64 " MB of free space",
                  folder, (bytes >> 20) + 1);
    else
        error_set(error, "the disk of %s is full (%s)", folder, lmdb_result_text(result));
    error_append(error, ": free some space");
    pthread_mutex_lock(&committer->notices_mutex);
    if (error_is_set(&committer->old_files))
        error_append(error, ", or move these old store files to another disk and keep them: %s",
                     committer->old_files.text);
    pthread_mutex_unlock(&committer->notices_mutex);
    return false;
}

static bool fail_open(struct lmdb_committer *committer, int result, struct error *error)
{
    if (!lmdb_result_is_full(result))
        return lmdb_result_describe(result, committer->data_path, error);
    find_old_files(committer);
    return lmdb_committer_describe_full(committer, result, error);
}

// A shared file belongs to another process or to a backup, so LMDB does not open it yet.
static bool open_data(struct lmdb_committer *committer, bool is_shared, struct error *error)
{
    int result = is_shared ? 0 : settle_old_file(committer->lock.directory);
    bool exists = is_shared || faccessat(committer->lock.directory, DATA_NAME, F_OK, 0) == 0;
    if (result == 0)
        result = exists ? open_snapshot(committer) : create_data(committer);
    if (result == 0) {
        lmdb_read_ahead(committer->snapshot.pages.fd);
        result = check_whole_file(committer);
    }
    if (result == 0 && !is_supported(committer, error))
        return false;
    if (result == 0 && !is_shared && committer->damage != DAMAGE_PAGES)
        result = open_env(committer);
    if (result != 0)
        return fail_open(committer, result, error);
    publish(committer, nullptr, nullptr);
    return true;
}

// Opening the store fails if damaged pages cannot be repaired. Damaged records are tolerated,
// because reads leave them out. If the file is shared or the disk is full, they are removed later.
static bool repair(struct lmdb_committer *committer, bool is_shared, struct error *error)
{
    const char *path = committer->data_path;
    int result = 0;
    while (!is_shared && result == 0 && committer->damage != DAMAGE_NONE)
        result = do_chore(committer);
    if (committer->damage != DAMAGE_PAGES)
        return true;
    if (is_shared)
        return error_set(error, "%s is damaged: restart the node, which repairs it", path);
    return fail_open(committer, result, error);
}

static char *join(const char *directory, const char *name)
{
    size_t capacity = strlen(directory) + strlen(name) + 2;
    char *path = memory_new(capacity, 1);
    snprintf(path, capacity, "%s/%s", directory, name);
    return path;
}

struct lmdb_committer *lmdb_committer_open(const struct store_lmdb_options *options,
                                           struct error *error)
{
    struct lmdb_committer *committer = memory_new(1, sizeof *committer);
    bool is_shared = options->lock != 0;
    committer->data_path = join(options->path, DATA_NAME);
    committer->new_path = join(options->path, NEW_NAME);
    committer->map_size_first =
        options->map_size_first > 0 ? options->map_size_first : MAP_SIZE_FIRST;
    committer->schema = options->schema > 0 ? options->schema : STORE_SCHEMA;
    if (committer->schema < LMDB_SEALED_SCHEMA) // each put gets a checksum
        committer->schema = LMDB_SEALED_SCHEMA;
    committer->view = lmdb_view_new();
    committer->snapshot.pages.fd = committer->published_fd = -1;
    pthread_mutex_init(&committer->notices_mutex, nullptr);
    if (lmdb_library_check_version(error) &&
        lmdb_lock_open(&committer->lock, options->path, options->lock, error) &&
        open_data(committer, is_shared, error) && repair(committer, is_shared, error))
        return committer;
    lmdb_committer_close(committer);
    return nullptr;
}

void lmdb_committer_close(struct lmdb_committer *committer)
{
    if (!lmdb_view_close(committer->view))
        return; // a copy still reads the file, from a disk that does not respond
    if (committer->pass.kind == PASS_COMPACTION)
        discard_chore(committer);
    lmdb_library_close(&committer->env);
    if (committer->snapshot.pages.fd >= 0)
        close(committer->snapshot.pages.fd);
    lmdb_lock_close(&committer->lock);
    pthread_mutex_destroy(&committer->notices_mutex);
    free(committer->data_path);
    free(committer->new_path);
    free(committer);
}

// The file is opened by its name again, because the other process may have replaced it.
bool lmdb_committer_reread(struct lmdb_committer *committer)
{
    int result = open_snapshot(committer);
    publish(committer, nullptr, nullptr);
    return result == 0;
}

struct lmdb_view *lmdb_committer_view(const struct lmdb_committer *committer)
{
    return committer->view;
}

const char *lmdb_committer_directory(const struct lmdb_committer *committer)
{
    return committer->lock.path;
}

int lmdb_committer_lock(const struct lmdb_committer *committer)
{
    return committer->lock.fd;
}

uint64_t lmdb_committer_rescue_bytes(const struct lmdb_committer *committer)
{
    return committer->rescue_bytes;
}

bool lmdb_committer_is_nearly_full(const struct lmdb_committer *committer)
{
    return committer->is_nearly_full;
}

// A report of damage moves from the view to has_damage, and from there to a notice. It is set in
// the next place before it is cleared in the previous one, so checking in that order misses none.
bool lmdb_committer_has_damage(struct lmdb_committer *committer)
{
    if (lmdb_view_has_new_damage(committer->view) || committer->has_damage)
        return true;
    pthread_mutex_lock(&committer->notices_mutex);
    bool has_notice = committer->notices.has[STORE_REPAIRED];
    pthread_mutex_unlock(&committer->notices_mutex);
    return has_notice;
}

bool lmdb_committer_next_notice(struct lmdb_committer *committer, struct store_notice *notice)
{
    size_t kind = 0;
    pthread_mutex_lock(&committer->notices_mutex);
    while (kind < STORE_NOTICE_KINDS && !committer->notices.has[kind])
        kind++;
    if (kind < STORE_NOTICE_KINDS) {
        *notice = committer->notices.latest[kind];
        committer->notices.has[kind] = false;
    }
    pthread_mutex_unlock(&committer->notices_mutex);
    return kind < STORE_NOTICE_KINDS;
}
