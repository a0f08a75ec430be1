#include "tests/unit/sharechain/store/fake_system.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

struct fake_system *fake_system(void)
{
    static struct fake_system shared;
    return &shared;
}

bool *fake_system_is_impatient(void)
{
    static thread_local bool value;
    return &value;
}

bool *fake_system_skips_one_wait(void)
{
    static thread_local bool value;
    return &value;
}

void fake_system_reset(void)
{
    *fake_system() = (struct fake_system){.threads_until_failure = 0};
    sem_init(&fake_system()->hanging, 0, 0);
    sem_init(&fake_system()->released, 0, 0);
    *fake_system_is_impatient() = false;
}

// The descriptor that this thread has last opened, if that was with O_DIRECT. Not every file system
// has that flag, so the kernel does not get it.
static int *direct_fd(void)
{
    static thread_local int fd = -1;
    return &fd;
}

static int fail_with(int error)
{
    errno = error;
    return -1;
}

static void hang_if(atomic_bool *flag)
{
    if (!atomic_exchange(flag, false))
        return;
    sem_post(&fake_system()->hanging);
    sem_wait(&fake_system()->released);
}

bool fake_system_read_shares(struct lmdb_view *view)
{
    struct lmdb_range range = {.table = STORE_SHARES};
    range.entries = buffer_init(SIZE_MAX);
    bool is_read = lmdb_view_read(view, &range);
    buffer_clear(&range.entries);
    return is_read;
}

static bool is_bad(int fd, off_t offset, size_t size)
{
    struct fake_system *system = fake_system();
    struct stat file;
    uint64_t end = (uint64_t)offset + size;
    if ((uint64_t)offset >= system->bad_end || end <= system->bad_from || fstat(fd, &file) != 0 ||
        file.st_ino != system->bad_inode)
        return false;
    system->bad_reads++;
    return end > system->cached_end || fd == *direct_fd();
}

// The parameters' names in the system headers are reserved.
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)
int fdatasync(int)
{
    hang_if(&fake_system()->hangs_in_sync);
    if (fake_system()->read_in_sync != nullptr)
        (void)fake_system_read_shares(fake_system()->read_in_sync);
    if (fake_system()->syncs_until_error > 0 && --fake_system()->syncs_until_error == 0)
        return fail_with(EIO);
    return fake_system()->sync_error != 0 ? fail_with(fake_system()->sync_error) : 0;
}

int fsync(int fd)
{
    fake_system()->directory_syncs++;
    return fd < 0 ? -1 : 0;
}

ssize_t pread(int fd, void *data, size_t size, off_t offset)
{
    hang_if(&fake_system()->hangs_in_read);
    if (is_bad(fd, offset, size))
        return fail_with(EIO);
    int error = fake_system()->read_error;
    if (error == 0 ||
        (fake_system()->reads_until_error > 0 && --fake_system()->reads_until_error > 0))
        return syscall(SYS_pread64, fd, data, size, offset);
    fake_system()->read_error = 0;
    return fail_with(error);
}

ssize_t preadv2(int fd, const struct iovec *parts, int count, off_t offset, int flags)
{
    if (fake_system()->has_no_cache || is_bad(fd, offset, parts->iov_len))
        return fail_with(EAGAIN);
    return syscall(SYS_preadv2, fd, parts, count, (long)offset, 0L, flags);
}

int fstatvfs(int, struct statvfs *system)
{
    *system = (struct statvfs){.f_frsize = 4096,
                               .f_blocks = fake_system()->has_no_size ? 0 : 1 << 20,
                               .f_bavail = fake_system()->is_small ? 0 : 1 << 20};
    return fake_system()->statvfs_error != 0 ? fail_with(fake_system()->statvfs_error) : 0;
}

ssize_t pwrite(int fd, const void *data, size_t size, off_t offset)
{
    static const uint8_t zeros[64]; // no page of LMDB begins with them
    int error = fake_system()->probe_error;
    if (error == 0 || size < sizeof zeros || memcmp(data, zeros, sizeof zeros) != 0)
        return syscall(SYS_pwrite64, fd, data, size, offset);
    return error < 0 ? 0 : fail_with(error);
}

int ftruncate(int fd, off_t size)
{
    if (fake_system()->truncate_error != 0)
        return fail_with(fake_system()->truncate_error);
    return (int)syscall(SYS_ftruncate, fd, size);
}

int open(const char *path, int flags, ...)
{
    va_list arguments;
    va_start(arguments, flags);
    unsigned mode = (flags & O_CREAT) != 0 ? va_arg(arguments, unsigned) : 0;
    va_end(arguments);
    if (fake_system()->adopt_error != 0 && (flags & O_ACCMODE) == O_RDONLY &&
        strstr(path, "store.new") != nullptr)
        return fail_with(fake_system()->adopt_error);
    int fd = (int)syscall(SYS_openat, AT_FDCWD, path, flags & ~O_DIRECT, mode);
    *direct_fd() = (flags & O_DIRECT) != 0 ? fd : -1;
    return fd;
}

int linkat(int from_directory, const char *from, int to_directory, const char *to, int flags)
{
    if (fake_system()->link_error != 0)
        return fail_with(fake_system()->link_error);
    return (int)syscall(SYS_linkat, from_directory, from, to_directory, to, flags);
}

int renameat(int from_directory, const char *from, int to_directory, const char *to)
{
    if (fake_system()->rename_error != 0 && fake_system()->good_renames-- <= 0)
        return fail_with(fake_system()->rename_error);
    return (int)syscall(SYS_renameat2, from_directory, from, to_directory, to, 0);
}

int flock(int fd, int operation)
{
    if (fake_system()->lock_error != 0)
        return fail_with(fake_system()->lock_error);
    return (int)syscall(SYS_flock, fd, operation);
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name)

// NOLINTBEGIN(bugprone-reserved-identifier, readability-identifier-naming): the linker's names
uint64_t __real_thread_clock_us(void);
uint64_t __wrap_thread_clock_us(void);
bool __real_thread_start(pthread_t *thread, void *(*run)(void *), void *context);
bool __wrap_thread_start(pthread_t *thread, void *(*run)(void *), void *context);
int __real_pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex,
                                  const struct timespec *until);
int __wrap_pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex,
                                  const struct timespec *until);
int __real_pthread_cond_wait(pthread_cond_t *condition, pthread_mutex_t *mutex);
int __wrap_pthread_cond_wait(pthread_cond_t *condition, pthread_mutex_t *mutex);
int __real_pthread_mutex_timedlock(pthread_mutex_t *mutex, const struct timespec *until);
int __wrap_pthread_mutex_timedlock(pthread_mutex_t *mutex, const struct timespec *until);
// NOLINTEND(bugprone-reserved-identifier, readability-identifier-naming)

uint64_t __wrap_thread_clock_us(void)
{
    return __real_thread_clock_us() + fake_system()->skipped_us;
}

bool __wrap_thread_start(pthread_t *thread, void *(*run)(void *), void *context)
{
    if (fake_system()->threads_until_failure > 0 && --fake_system()->threads_until_failure == 0)
        return false;
    return __real_thread_start(thread, run, context);
}

int __wrap_pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex,
                                  const struct timespec *until)
{
    bool is_over = *fake_system_is_impatient() || *fake_system_skips_one_wait();
    *fake_system_skips_one_wait() = false;
    return is_over ? ETIMEDOUT : __real_pthread_cond_timedwait(condition, mutex, until);
}

int __wrap_pthread_mutex_timedlock(pthread_mutex_t *mutex, const struct timespec *until)
{
    fake_system()->timed_locks++;
    return *fake_system_is_impatient() ? pthread_mutex_trylock(mutex)
                                       : __real_pthread_mutex_timedlock(mutex, until);
}

int __wrap_pthread_cond_wait(pthread_cond_t *condition, pthread_mutex_t *mutex)
{
    fake_system()->idle_waits++;
    return __real_pthread_cond_wait(condition, mutex);
}
