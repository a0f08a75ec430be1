#include "tests/support/simulated_time.h"
#include <dirent.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

// The kernel may deliver bytes to a local socket shortly after `write` has returned.
#define DELIVERY_MS 1
// What the work of one turn of the loop takes.
#define TURN_NS 100000

// Other threads read it, such as those that resolve names.
struct simulated_clock {
    _Atomic bool is_running;
    _Atomic int64_t ns;
};

static struct simulated_clock *simulated(void)
{
    static struct simulated_clock clock;
    return &clock;
}

void simulated_time_start(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    simulated()->ns = (int64_t)now.tv_sec * 1000000000 + now.tv_nsec;
    simulated()->is_running = true;
}

// Libraries find the functions of this file before those of the C library, whose parameters have
// reserved names. NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)
int clock_gettime(clockid_t clock, struct timespec *now)
{
    if (clock == CLOCK_REALTIME) // the system call would miss the shift of at_date
        return timespec_get(now, TIME_UTC) == TIME_UTC ? 0 : -1;
    // libcurl 8 reads the raw one.
    bool is_monotonic =
        clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_COARSE || clock == CLOCK_MONOTONIC_RAW;
    if (!simulated()->is_running || !is_monotonic)
        return (int)syscall(SYS_clock_gettime, clock, now);
    int64_t ns = simulated()->ns;
    now->tv_sec = ns / 1000000000;
    now->tv_nsec = ns % 1000000000;
    return 0;
}

static bool is_asleep(const char *thread)
{
    char path[64];
    char stat[256] = "";
    snprintf(path, sizeof(path), "/proc/self/task/%.20s/stat", thread);
    FILE *file = fopen(path, "re");
    if (file == nullptr)
        return true; // it has ended
    size_t size = fread(stat, 1, sizeof(stat) - 1, file);
    stat[size] = 0;
    fclose(file);
    const char *name_end = strrchr(stat, ')');
    return name_end == nullptr || name_end[2] == 'S';
}

static bool others_are_asleep(void)
{
    DIR *threads = opendir("/proc/self/task");
    bool are_asleep = true;
    const struct dirent *thread = nullptr;
    while (are_asleep && (thread = readdir(threads)) != nullptr) {
        bool is_other =
            thread->d_name[0] != '.' && strtol(thread->d_name, nullptr, 10) != syscall(SYS_gettid);
        are_asleep = !is_other || is_asleep(thread->d_name);
    }
    closedir(threads);
    return are_asleep;
}

static int poll_really(int file, struct epoll_event *events, int events_max, int timeout_ms,
                       const sigset_t *signals)
{
    size_t signals_size = NSIG / 8;
    return (int)syscall(SYS_epoll_pwait, file, events, events_max, timeout_ms, signals,
                        signals_size);
}

// libuv waits here or in epoll_wait, and nowhere else.
int epoll_pwait(int file, struct epoll_event *events, int events_max, int timeout_ms,
                const sigset_t *signals)
{
    if (simulated()->is_running)
        simulated()->ns += TURN_NS;
    if (!simulated()->is_running || timeout_ms <= 0)
        return poll_really(file, events, events_max, timeout_ms, signals);
    bool is_quiet = false;
    while (!is_quiet) {
        int count = poll_really(file, events, events_max, DELIVERY_MS, signals);
        if (count != 0)
            return count;
        is_quiet = others_are_asleep();
    }
    // A thread may have sent its result just before it fell asleep.
    int count = poll_really(file, events, events_max, 0, signals);
    if (count == 0)
        simulated()->ns += (int64_t)timeout_ms * 1000000;
    return count;
}

int epoll_wait(int file, struct epoll_event *events, int events_max, int timeout_ms)
{
    return epoll_pwait(file, events, events_max, timeout_ms, nullptr);
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
