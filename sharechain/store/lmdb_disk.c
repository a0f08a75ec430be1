#include "sharechain/store/lmdb_disk.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include "sharechain/store/lmdb_scan.h"
#include "sharechain/store/lmdb_snapshot.h"
#include "sharechain/store/lmdb_thread.h"

// A file is compacted if a third of it is free, and at least this much.
#define FREE_PART      3
#define FREE_BYTES_MIN (32u << 20)
// The disk must have room for the copy, and this much for what the node writes meanwhile.
#define SPARE_BYTES (64u << 20)
#define REST_US     UINT64_C(600000000)
// Larger than any single write of LMDB. A disk that truncated such a write has no room for this.
#define PROBE_BYTES (1 << 20)

// A read that sets the time of access writes to the file system's journal, and can wait for the
// disk in spite of RWF_NOWAIT. Only the owner of the file may prevent that.
static int open_for_reads(const char *path)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd >= 0)
        (void)fcntl(fd, F_SETFL, O_NOATIME);
    return fd;
}

static int open_snapshot(struct lmdb_disk *disk)
{
    int fd = open_for_reads(disk->folder.data_path);
    if (fd < 0)
        return errno;
    disk->snapshot = (struct lmdb_snapshot){.pages.fd = fd, .is_sealed = disk->snapshot.is_sealed};
    return lmdb_snapshot_renew(&disk->snapshot);
}

int lmdb_disk_reread(struct lmdb_disk *disk)
{
    return open_snapshot(disk);
}

// Also discards the new file of a compaction or rescue.
static void end_pass(struct lmdb_disk *disk)
{
    disk->has_pass = false;
    lmdb_env_close(&disk->copy);
    lmdb_folder_remove_new(&disk->folder);
}

static int begin_copy(struct lmdb_disk *disk)
{
    end_pass(disk);
    return lmdb_env_create(&disk->copy, disk->folder.new_path);
}

// After a crash the name refers to the old file or to the new one. Both have all commits.
static int adopt_copy(struct lmdb_disk *disk)
{
    lmdb_env_close(&disk->copy);
    lmdb_env_close(&disk->env);
    int fd = open_for_reads(disk->folder.new_path);
    if (fd < 0)
        return errno;
    int result = lmdb_folder_rename_new(&disk->folder);
    if (result != 0) {
        close(fd);
        return result;
    }
    disk->snapshot = (struct lmdb_snapshot){.pages.fd = fd, .is_sealed = true};
    disk->has_pass = disk->is_broken = disk->has_damaged_records = false;
    disk->is_name_synced = false;
    (void)lmdb_snapshot_renew(&disk->snapshot); // the next commit retries a failure
    return 0;
}

static int open_env(struct lmdb_disk *disk)
{
    if (disk->env.env != NULL)
        return 0;
    if (!disk->has_pass) // another process may have left a new file, and its number in the lock
        end_pass(disk);
    lmdb_folder_sign(&disk->folder);
    return lmdb_env_open(&disk->env, disk->folder.data_path, disk->map_size_first);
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
    return is_undone && lmdb_env_is_full(reason) ? reason : result;
}

static struct store_notice *add_notice(struct lmdb_disk *disk, enum store_notice_kind kind)
{
    disk->news |= 1u << kind;
    disk->notices[kind] =
        (struct store_notice){.kind = kind, .file_bytes = disk->snapshot.file_size};
    return &disk->notices[kind];
}

// Damage is reported when it has left the file, so the next start does not report it again. Puts
// may have replaced damaged records before a pass reached them.
static void report_loss(struct lmdb_disk *disk, struct lmdb_loss *loss, bool was_broken)
{
    uint64_t *lost = loss->records;
    bool was_damaged = was_broken;
    for (size_t i = 0; i < STORE_TABLES_COUNT; i++) {
        lost[i] = lost[i] > disk->found[i] ? lost[i] : disk->found[i];
        disk->found[i] = 0;
        was_damaged = was_damaged || lost[i] > 0;
    }
    if (was_damaged)
        lmdb_pass_describe_loss(loss, add_notice(disk, STORE_REPAIRED));
}

// Damage may have arrived since the start. A put first tries the end of its table.
static int check_paths(const struct lmdb_snapshot *snapshot, const struct store_entry *first,
                       const struct store_entry *last)
{
    struct lmdb_span spans[STORE_TABLES_COUNT] = {{.is_set = false}};
    int result = snapshot->is_damaged ? LMDB_DAMAGED : 0;
    for (const struct store_entry *entry = first; result == 0; entry = entry->next) {
        struct lmdb_span *span = &spans[entry->table];
        const struct lmdb_key key = {entry->bytes, entry->key_size};
        if (!span->is_set)
            result = lmdb_tree_check_path(snapshot, entry->table, (struct lmdb_key){NULL, 0}, span);
        if (result == 0)
            result = lmdb_tree_check_path(snapshot, entry->table, key, span);
        if (entry == last)
            break;
    }
    return result;
}

// After a failure it does not matter whether the commit reached the disk: the same entries are
// written again.
static int write_checked(struct lmdb_disk *disk, const struct store_entry *first,
                         const struct store_entry *last)
{
    int result = lmdb_snapshot_renew(&disk->snapshot);
    if (result == 0)
        result = check_paths(&disk->snapshot, first, last);
    if (result == 0)
        result = open_env(disk);
    if (result == 0 && !disk->is_name_synced)
        result = lmdb_folder_sync(&disk->folder);
    if (result != 0)
        return result;
    disk->is_name_synced = true;
    disk->env.has_old_schema = disk->snapshot.schema < STORE_SCHEMA;
    result = lmdb_env_write(&disk->env, first, last);
    if (result != 0)
        return find_real_reason(disk->folder.data_path, result);
    (void)lmdb_snapshot_renew(&disk->snapshot); // the next commit retries a failure
    return 0;
}

static int rescue(struct lmdb_disk *disk)
{
    struct lmdb_loss loss = {.may_include_commit = false};
    end_pass(disk);
    int result = lmdb_snapshot_renew(&disk->snapshot);
    if (result == 0 &&
        !lmdb_folder_has_room(&disk->folder, lmdb_snapshot_used_bytes(&disk->snapshot)))
        result = ENOSPC;
    if (result == 0)
        result = begin_copy(disk);
    if (result == 0)
        result = lmdb_pass_rescue(&disk->snapshot, &disk->copy, &loss);
    if (result == 0)
        result = adopt_copy(disk);
    if (result == 0)
        report_loss(disk, &loss, true);
    else
        result = find_real_reason(disk->folder.new_path, result);
    end_pass(disk);
    return result;
}

static void give_up_pass(struct lmdb_disk *disk)
{
    end_pass(disk);
    disk->resting_until_us = thread_clock_us() + REST_US;
}

// Keeps the part that a compaction has copied up to date.
static int write_to_copy(struct lmdb_disk *disk, const struct store_entry *first,
                         const struct store_entry *last)
{
    struct lmdb_batch batch = {.first = NULL};
    lmdb_pass_select(&disk->pass, first, last, &batch);
    int result = batch.first == NULL ? 0 : lmdb_env_write(&disk->copy, batch.first, batch.last);
    lmdb_batch_clear(&batch);
    return result;
}

int lmdb_disk_commit(struct lmdb_disk *disk, const struct store_entry *first,
                     const struct store_entry *last)
{
    int result = disk->is_broken ? LMDB_DAMAGED : write_checked(disk, first, last);
    if (lmdb_env_is_damage(result)) {
        disk->is_broken = true;
        result = rescue(disk);
        if (result == 0)
            result = write_checked(disk, first, last);
    }
    if (disk->copy.env != NULL && (result != 0 || write_to_copy(disk, first, last) != 0))
        give_up_pass(disk); // the commits of the node need the space more
    disk->has_committed = disk->has_committed || result == 0;
    return result;
}

// The copy of a compaction takes room only until a commit needs it.
bool lmdb_disk_is_nearly_full(const struct lmdb_disk *disk)
{
    if (disk->snapshot.error != 0 || disk->copy.env != NULL)
        return false;
    uint64_t unused = disk->snapshot.file_size - lmdb_snapshot_used_bytes(&disk->snapshot);
    return unused < STORE_ROOM_MIN && !lmdb_folder_has_room(&disk->folder, STORE_ROOM_MIN - unused);
}

static bool needs_compaction(const struct lmdb_disk *disk)
{
    if (!disk->has_committed || disk->snapshot.error != 0)
        return false;
    uint64_t size = disk->snapshot.file_size, used = lmdb_snapshot_used_bytes(&disk->snapshot);
    return size - used >= FREE_BYTES_MIN && size - used >= size / FREE_PART &&
           lmdb_folder_has_room(&disk->folder, used + SPARE_BYTES);
}

bool lmdb_disk_has_chore(const struct lmdb_disk *disk)
{
    if (thread_clock_us() < disk->resting_until_us)
        return false;
    return disk->is_broken || disk->has_pass || disk->has_damaged_records ||
           (disk->has_committed && !disk->snapshot.is_sealed) || needs_compaction(disk);
}

static int check_data(struct lmdb_disk *disk)
{
    struct lmdb_scan scan = {.rescue = NULL};
    int result = lmdb_scan_first(&disk->snapshot, &scan);
    if (result != 0)
        return result;
    disk->is_broken = scan.is_broken;
    for (size_t i = 0; i < STORE_TABLES_COUNT && !scan.is_broken; i++) {
        disk->found[i] = scan.damaged[i] > disk->found[i] ? scan.damaged[i] : disk->found[i];
        disk->has_damaged_records = disk->has_damaged_records || scan.damaged[i] > 0;
    }
    return 0;
}

// A wrong page number can lead to intact records of another table, which a sweep must not remove.
// Only a check of the whole file tells that from damaged records.
static int begin_pass(struct lmdb_disk *disk)
{
    int result = disk->has_damaged_records ? check_data(disk) : 0;
    if (result != 0 || disk->is_broken)
        return result != 0 ? result : LMDB_DAMAGED;
    disk->pass = (struct lmdb_pass){.is_copy = needs_compaction(disk)};
    result = disk->pass.is_copy ? begin_copy(disk) : 0;
    disk->has_pass = result == 0;
    return result;
}

static int finish_pass(struct lmdb_disk *disk, bool was_sealed)
{
    int result = disk->pass.is_copy ? adopt_copy(disk) : 0;
    if (result != 0)
        return result;
    disk->has_pass = disk->has_damaged_records = false;
    report_loss(disk, &disk->pass.loss, false);
    if (!was_sealed)
        add_notice(disk, STORE_MIGRATED);
    if (disk->pass.is_copy)
        add_notice(disk, STORE_COMPACTED);
    return 0;
}

static int continue_pass(struct lmdb_disk *disk)
{
    struct lmdb_batch batch = {.first = NULL};
    int result = lmdb_snapshot_renew(&disk->snapshot);
    bool was_sealed = disk->snapshot.is_sealed;
    if (result == 0 && disk->snapshot.is_damaged)
        result = LMDB_DAMAGED;
    if (result == 0 && !disk->has_pass)
        result = begin_pass(disk);
    if (result == 0)
        result = lmdb_pass_step(&disk->pass, &disk->snapshot, &batch);
    if (result == 0 && batch.first != NULL)
        result = disk->pass.is_copy ? lmdb_env_write(&disk->copy, batch.first, batch.last)
                                    : write_checked(disk, batch.first, batch.last);
    lmdb_batch_clear(&batch);
    if (result == 0 && disk->pass.table == STORE_TABLES_COUNT)
        result = finish_pass(disk, was_sealed);
    return result;
}

int lmdb_disk_tend(struct lmdb_disk *disk)
{
    int result = disk->is_broken ? LMDB_DAMAGED : continue_pass(disk);
    if (lmdb_env_is_damage(result)) {
        disk->is_broken = true;
        result = rescue(disk);
    }
    if (result != 0)
        give_up_pass(disk);
    return result;
}

static int create_data(struct lmdb_disk *disk)
{
    int result = begin_copy(disk);
    if (result == 0)
        result = adopt_copy(disk);
    if (result == 0)
        result = lmdb_folder_sync(&disk->folder);
    disk->is_name_synced = result == 0;
    end_pass(disk);
    return result != 0 ? result : disk->snapshot.error;
}

static bool is_supported(const struct lmdb_disk *disk, struct error *error)
{
    const struct lmdb_snapshot *snapshot = &disk->snapshot;
    if (lmdb_snapshot_has_other_format(snapshot, disk->folder.data_path, error))
        return false;
    if (!snapshot->has_schema)
        return true;
    if (snapshot->schema > STORE_SCHEMA)
        error_set(error,
                  "%s has schema %u of a newer shoal; this version supports schemas up to %u: "
                  "install the newer version, or use another data directory",
                  disk->folder.data_path, snapshot->schema, (unsigned)STORE_SCHEMA);
    else if (snapshot->schema == 0 && !snapshot->is_sealed)
        error_set(error,
                  "%s has a format that this version does not support: move it away, or install "
                  "the version that created it",
                  disk->folder.data_path);
    else
        return true;
    return false;
}

bool lmdb_disk_open(struct lmdb_disk *disk, const char *path, int lock, struct error *error)
{
    disk->snapshot.pages.fd = -1;
    if (!lmdb_env_check_library(error) || !lmdb_folder_open(&disk->folder, path, lock, error))
        return false;
    int result = lmdb_folder_has_data(&disk->folder) ? open_snapshot(disk) : create_data(disk);
    if (result == 0)
        result = check_data(disk);
    if (result == 0 && !is_supported(disk, error))
        return false;
    if (result == 0 && lock == 0 && !disk->is_broken)
        result = open_env(disk);
    if (result != 0)
        lmdb_env_describe_failure(result, disk->folder.data_path, error);
    return result == 0;
}

void lmdb_disk_close(struct lmdb_disk *disk)
{
    if (disk->copy.env != NULL)
        end_pass(disk);
    lmdb_env_close(&disk->env);
    if (disk->snapshot.pages.fd >= 0)
        close(disk->snapshot.pages.fd);
    lmdb_folder_close(&disk->folder);
}
