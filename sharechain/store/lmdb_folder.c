#include "sharechain/store/lmdb_folder.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>
#include "node/base/memory.h"

#define DATA_NAME "store.mdb"
#define NEW_NAME  "store.new"
#define LOCK_NAME "store.lock"
static char *join(const char *folder, const char *name)
{
    size_t capacity = strlen(folder) + strlen(name) + 2;
    char *path = memory_new(capacity, 1);
    snprintf(path, capacity, "%s/%s", folder, name);
    return path;
}

// Syncs the parent directory, which makes a new directory durable. If access is denied (another
// user may own the parent), the system writes it later.
static void sync_parent(int folder_fd)
{
    int fd = openat(folder_fd, "..", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd < 0)
        return;
    (void)fsync(fd);
    close(fd);
}

static bool open_folder(struct lmdb_folder *folder, struct error *error)
{
    bool is_new = mkdir(folder->path, 0700) == 0;
    if (!is_new && errno != EEXIST)
        return error_set(
            error, "cannot create the directory %s (%s): create it manually or use another one",
            folder->path, strerror(errno));
    folder->fd = open(folder->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (folder->fd < 0)
        return error_set(
            error, "cannot open %s (%s): it must be a directory that this user can read and write",
            folder->path, strerror(errno));
    if (is_new)
        sync_parent(folder->fd);
    return true;
}

static void describe_holder(const struct lmdb_folder *folder, struct error *error)
{
    char holder[24] = "";
    ssize_t size = pread(folder->lock_fd, holder, sizeof holder - 1, 0);
    holder[size > 0 ? size : 0] = '\0';
    holder[strcspn(holder, "\n")] = '\0';
    error_set(
        error,
        "the directory %s is in use by another program%s%s: stop that program, or use another "
        "directory",
        folder->path, holder[0] != '\0' ? ", process " : "", holder);
}

void lmdb_folder_sign(const struct lmdb_folder *folder)
{
    // The process number is only for messages. The lock works even if the disk is too full to write
    // it.
    if (ftruncate(folder->lock_fd, 0) == 0 && lseek(folder->lock_fd, 0, SEEK_SET) == 0)
        dprintf(folder->lock_fd, "%ld\n", (long)getpid());
}

// The other process may have used another directory: its lock does not protect this one.
static bool check_lock(const struct lmdb_folder *folder, struct error *error)
{
    struct stat lock, file;
    if (fstat(folder->lock_fd, &lock) == 0 && fstatat(folder->fd, LOCK_NAME, &file, 0) == 0 &&
        lock.st_dev == file.st_dev && lock.st_ino == file.st_ino)
        return true;
    return error_set(
        error,
        "the running node uses another directory than %s: restart it to change the directory",
        folder->path);
}

static bool take_lock(struct lmdb_folder *folder, struct error *error)
{
    folder->lock_fd = openat(folder->fd, LOCK_NAME, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (folder->lock_fd < 0)
        return error_set(error,
                         "cannot open %s/" LOCK_NAME
                         " (%s): this user must be able to write to the "
                         "directory, and the disk must not be full",
                         folder->path, strerror(errno));
    if (flock(folder->lock_fd, LOCK_EX | LOCK_NB) != 0) {
        if (errno == EWOULDBLOCK)
            describe_holder(folder, error);
        else
            error_set(error, "cannot lock %s/" LOCK_NAME " (%s): use a directory on a local disk",
                      folder->path, strerror(errno));
        return false;
    }
    lmdb_folder_sign(folder);
    return true;
}

bool lmdb_folder_open(struct lmdb_folder *folder, const char *path, int lock, struct error *error)
{
    *folder = (struct lmdb_folder){.path = memory_copy(path, strlen(path) + 1),
                                   .data_path = join(path, DATA_NAME),
                                   .new_path = join(path, NEW_NAME),
                                   .fd = -1,
                                   .lock_fd = lock > 0 ? lock : -1};
    if (open_folder(folder, error) &&
        (lock < 0 || (lock > 0 ? check_lock(folder, error) : take_lock(folder, error))))
        return true;
    lmdb_folder_close(folder);
    return false;
}

bool lmdb_folder_has_data(const struct lmdb_folder *folder)
{
    return faccessat(folder->fd, DATA_NAME, F_OK, 0) == 0;
}

void lmdb_folder_remove_new(const struct lmdb_folder *folder)
{
    (void)unlinkat(folder->fd, NEW_NAME, 0);
}

int lmdb_folder_rename_new(const struct lmdb_folder *folder)
{
    return renameat(folder->fd, NEW_NAME, folder->fd, DATA_NAME) == 0 ? 0 : errno;
}

int lmdb_folder_sync(const struct lmdb_folder *folder)
{
    return fsync(folder->fd) == 0 ? 0 : errno;
}

bool lmdb_folder_has_room(const struct lmdb_folder *folder, uint64_t bytes)
{
    struct statvfs system;
    return fstatvfs(folder->fd, &system) != 0 || system.f_blocks == 0 ||
           (uint64_t)system.f_bavail * system.f_frsize >= bytes;
}

void lmdb_folder_close(struct lmdb_folder *folder)
{
    if (folder->path == NULL)
        return;
    if (folder->lock_fd >= 0)
        close(folder->lock_fd);
    if (folder->fd >= 0)
        close(folder->fd);
    free(folder->path);
    free(folder->data_path);
    free(folder->new_path);
    *folder = (struct lmdb_folder){.fd = -1, .lock_fd = -1};
}
