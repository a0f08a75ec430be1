#include "tests/bench/life_probe.h"

#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define KERNEL_SIGSET_SIZE 8

// Runs first when the library is loaded, before there are threads.
static struct life_counts *get_counts(void)
{
    static struct life_counts *counts;
    if (counts != nullptr)
        return counts;
    const char *path = getenv(LIFE_PROBE_VARIABLE);
    int file = path != nullptr ? open(path, O_RDWR | O_CLOEXEC) : -1;
    counts = mmap(nullptr, sizeof(*counts), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (counts == MAP_FAILED)
        abort();
    close(file);
    return counts;
}

__attribute__((constructor)) static void map_counts(void)
{
    get_counts()->is_loaded = true;
}

static uint64_t thread_cpu_ns(void)
{
    struct timespec now;
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
    return (uint64_t)now.tv_sec * 1000000000u + (uint64_t)now.tv_nsec;
}

int epoll_pwait(int epfd, struct epoll_event *events, int maxevents, int timeout,
                const sigset_t *ss)
{
    static thread_local uint64_t began_ns;
    uint64_t turn_ns = began_ns > 0 ? thread_cpu_ns() - began_ns : 0;
    if (turn_ns > get_counts()->longest_turn_ns && gettid() == getpid())
        get_counts()->longest_turn_ns = turn_ns;
    long count = syscall(SYS_epoll_pwait, epfd, events, maxevents, timeout, ss, KERNEL_SIGSET_SIZE);
    began_ns = thread_cpu_ns();
    return (int)count;
}

int epoll_wait(int epfd, struct epoll_event *events, int maxevents, int timeout)
{
    return epoll_pwait(epfd, events, maxevents, timeout, nullptr);
}

int fsync(int fd)
{
    get_counts()->flushes++;
    return (int)syscall(SYS_fsync, fd);
}

int fdatasync(int fildes)
{
    get_counts()->flushes++;
    return (int)syscall(SYS_fdatasync, fildes);
}

ssize_t pwrite(int fd, const void *buf, size_t n, off_t offset)
{
    int flags = fcntl(fd, F_GETFL);
    if (flags >= 0 && (flags & O_DSYNC) != 0)
        get_counts()->flushes++;
    return syscall(SYS_pwrite64, fd, buf, n, offset);
}
