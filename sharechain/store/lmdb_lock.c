#include "sharechain/store/lmdb_lock.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>
#include "node/base/memory.h"

#define LOCK_NAME "store.lock"

// Syncs the parent directory, which makes a new directory durable. If access is denied (another
// user may own the parent), the system writes it later.
static void sync_parent(int directory)
{
    int fd = openat(directory, "..", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd < 0)
        return;
    (void)fsync(fd);
    close(fd);
}

static bool open_directory(struct lmdb_lock *lock, struct error *error)
{
    bool is_new = mkdir(lock->path, 0700) == 0;
    if (!is_new && errno != EEXIST)
        return error_set(
            error, "cannot create the directory %s (%s): create it manually or use another one",
            lock->path, strerror(errno));
    lock->directory = open(lock->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (lock->directory < 0)
        return error_set(
            error, "cannot open %s (%s): it must be a directory that this user can read and write",
            lock->path, strerror(errno));
    if (is_new)
        sync_parent(lock->directory);
    return true;
}

static bool describe_holder(const struct lmdb_lock *lock, struct error *error)
{
    char holder[24] = "";
    ssize_t size = pread(lock->fd, holder, sizeof holder - 1, 0);
    holder[size > 0 ? size : 0] = '\0';
    holder[strcspn(holder, "\n")] = '\0';
    return error_set(error,
                     "the directory %s is in use by another program%s%s: stop that program, or use "
                     "another directory",
                     lock->path, holder[0] != '\0' ? ", process " : "", holder);
}

// A failure is ignored, because the lock must also work on a disk that is too full for the process
// id.
void lmdb_lock_sign(const struct lmdb_lock *lock)
{
    if (ftruncate(lock->fd, 0) == 0 && lseek(lock->fd, 0, SEEK_SET) == 0)
        dprintf(lock->fd, "%ld\n", (long)getpid());
}

// Checks that an inherited lock belongs to this directory. The process that passed it on may have
// used another directory.
static bool check_shared(const struct lmdb_lock *lock, struct error *error)
{
    struct stat shared, file;
    if (fstat(lock->fd, &shared) == 0 && fstatat(lock->directory, LOCK_NAME, &file, 0) == 0 &&
        shared.st_dev == file.st_dev && shared.st_ino == file.st_ino)
        return true;
    return error_set(
        error,
        "the running node uses another directory than %s: restart it to change the directory",
        lock->path);
}

static bool take(struct lmdb_lock *lock, struct error *error)
{
    lock->fd = openat(lock->directory, LOCK_NAME, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    if (lock->fd < 0)
        return error_set(error,
                         "cannot open %s/" LOCK_NAME " (%s): this user must be able to write to "
                         "the directory, and the disk must not be full",
                         lock->path, strerror(errno));
    if (flock(lock->fd, LOCK_EX | LOCK_NB) == 0) {
        lmdb_lock_sign(lock);
        return true;
    }
    if (errno == EWOULDBLOCK)
        return describe_holder(lock, error);
    return error_set(error, "cannot lock %s/" LOCK_NAME " (%s): use a directory on a local disk",
                     lock->path, strerror(errno));
}

bool lmdb_lock_open(struct lmdb_lock *lock, const char *path, int shared, struct error *error)
{
    *lock = (struct lmdb_lock){.path = memory_copy(path, strlen(path) + 1),
                               .directory = -1,
                               .fd = shared > 0 ? shared : -1};
    if (open_directory(lock, error) &&
        (shared < 0 || (shared > 0 ? check_shared(lock, error) : take(lock, error))))
        return true;
    lmdb_lock_close(lock);
    return false;
}

void lmdb_lock_close(struct lmdb_lock *lock)
{
    if (lock->path == nullptr)
        return;
    if (lock->fd >= 0)
        close(lock->fd);
    if (lock->directory >= 0)
        close(lock->directory);
    free(lock->path);
    *lock = (struct lmdb_lock){.directory = -1, .fd = -1};
}
