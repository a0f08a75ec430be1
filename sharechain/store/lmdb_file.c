// The files in the directory of a store: writes to store.mdb, replaces it by store.new, and keeps
// the old file after a rescue. lmdb_committer_state.h has the rules that make this safe in a crash.
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>
#include "node/base/private.h"
#include "sharechain/store/copy.h"
#include "sharechain/store/lmdb_committer_state.h"

// Larger than any single write of LMDB. A disk that truncated such a write has no room for this.
#define PROBE_BYTES (1 << 20)

// A file system that reports no size is assumed to have room. If it has none, the write fails.
bool lmdb_file_has_room(const struct lmdb_committer *committer, uint64_t bytes)
{
    struct statvfs system;
    return fstatvfs(committer->lock.directory, &system) != 0 || system.f_blocks == 0 ||
           (uint64_t)system.f_bavail * system.f_frsize >= bytes;
}

// LMDB reports a write truncated by a full disk as EIO. To tell the two apart, write past the end
// of the file, where no data is read. Only a write shows it: a file system may reserve blocks that
// it does not have.
int lmdb_file_real_reason(const char *path, int result)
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

// The descriptor of the previous snapshot stays open for the readers, until the new one is
// published.
static int take_snapshot(struct lmdb_committer *committer, int fd, bool is_sealed)
{
    committer->unreadable.count = 0;
    committer->snapshot = (struct lmdb_snapshot){
        .pages = {.fd = fd, .unreadable = &committer->unreadable}, .is_sealed = is_sealed};
    return lmdb_snapshot_renew(&committer->snapshot);
}

int lmdb_file_open_snapshot(struct lmdb_committer *committer)
{
    int fd = open_for_reads(committer->data_path);
    if (fd < 0)
        return errno;
    return take_snapshot(committer, fd, committer->snapshot.is_sealed);
}

// Ends any pass, and removes store.new, whichever process has left it.
void lmdb_file_discard_chore(struct lmdb_committer *committer)
{
    committer->pass.kind = PASS_NONE;
    lmdb_library_close(&committer->new_env);
    (void)unlinkat(committer->lock.directory, NEW_NAME, 0);
}

// Returns the schema that a chore writes. Adding checksums raises schema 1 to 2. A later schema
// stays as it is, because a chore adds only damage marks, which earlier releases ignore.
uint32_t lmdb_file_schema_of_chore(const struct lmdb_committer *committer)
{
    const struct lmdb_snapshot *snapshot = &committer->snapshot;
    if (snapshot->has_schema && snapshot->schema == 1 && !snapshot->is_sealed)
        return LMDB_SEALED_SCHEMA;
    bool is_valid = snapshot->has_schema && snapshot->schema >= LMDB_SEALED_SCHEMA &&
                    snapshot->schema <= STORE_SCHEMA;
    return is_valid ? snapshot->schema : committer->schema;
}

int lmdb_file_create_new(struct lmdb_committer *committer)
{
    lmdb_file_discard_chore(committer);
    return lmdb_library_create(&committer->new_env, committer->new_path,
                               lmdb_file_schema_of_chore(committer));
}

// The new file is opened before the rename, so that no failure can leave the readers with a file
// that the commits no longer reach.
int lmdb_file_adopt_new(struct lmdb_committer *committer)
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

int lmdb_file_sync_name(struct lmdb_committer *committer)
{
    if (!committer->is_name_synced && fsync(committer->lock.directory) != 0)
        return errno;
    committer->is_name_synced = true;
    return 0;
}

// Finds a free name, because each earlier file may hold the only copy of a record.
const char *lmdb_file_kept_name(int directory, char name[STORE_KEPT_SIZE])
{
    snprintf(name, STORE_KEPT_SIZE, STORE_KEPT_NAME);
    for (unsigned i = 2; faccessat(directory, name, F_OK, AT_SYMLINK_NOFOLLOW) == 0; i++)
        snprintf(name, STORE_KEPT_SIZE, STORE_KEPT_NAME ".%u", i);
    return name;
}

// Completes or undoes lmdb_file_set_aside, also after a crash. The old file is kept if a new one
// has replaced it, and otherwise remains the store.
int lmdb_file_settle_old(int directory)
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
        result =
            renameat(directory, STORE_OLD_NAME, directory, lmdb_file_kept_name(directory, kept));
    return result == 0 ? 0 : errno;
}

// After a hand-over, this is the first write of the new process. The process before may have left
// a store.new, and its own number in the lock. A failed commit closes the environment too, and a
// sweep then continues where it was.
int lmdb_file_open_env(struct lmdb_committer *committer)
{
    if (committer->env.env != nullptr)
        return 0;
    if (committer->pass.kind == PASS_NONE)
        lmdb_file_discard_chore(committer);
    lmdb_lock_sign(&committer->lock);
    int result = lmdb_file_settle_old(committer->lock.directory);
    if (result != 0)
        return result;
    return lmdb_library_open(&committer->env, committer->data_path, committer->map_size_first);
}

// Makes one commit. After a failure it does not matter whether the commit reached the disk, because
// writing the same entries again gives the same records.
int lmdb_file_write(struct lmdb_committer *committer, const struct store_entry *first,
                    const struct store_entry *last, uint32_t schema)
{
    int result = lmdb_snapshot_renew(&committer->snapshot);
    if (result == 0)
        result = lmdb_tree_check_paths(&committer->snapshot, first, last);
    if (result == 0)
        result = lmdb_file_open_env(committer);
    if (result == 0)
        result = lmdb_file_sync_name(committer);
    if (result != 0)
        return result;
    committer->env.new_schema = committer->snapshot.schema < schema ? schema : 0;
    result = lmdb_library_write(&committer->env, first, last);
    if (result != 0)
        return lmdb_file_real_reason(committer->data_path, result);
    (void)lmdb_snapshot_renew(&committer->snapshot); // the next commit repeats a failed read
    return 0;
}

// Gives the file a second name. A file system without hard links moves it to that name instead.
int lmdb_file_set_aside(int directory)
{
    bool is_aside = linkat(directory, DATA_NAME, directory, STORE_OLD_NAME, 0) == 0 ||
                    ((errno == EPERM || errno == EOPNOTSUPP || errno == ENOSYS) &&
                     renameat(directory, DATA_NAME, directory, STORE_OLD_NAME) == 0);
    return is_aside && fsync(directory) == 0 ? 0 : errno;
}

// Lists the files that repairs, restores and changes of pool have left in the store's directory.
void lmdb_file_list_old(struct lmdb_committer *committer)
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

bool lmdb_committer_describe_full(struct lmdb_committer *committer, int result, struct error *error)
{
    const struct error marked = private_value("%s", committer->lock.path);
    const char *folder = marked.text;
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
