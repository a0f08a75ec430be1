// The library that tests/support/at_date preloads: it adds CLOCK_SHIFT_S seconds to the wall clock.
// Monotonic clocks and the times of files stay, so timers and build tools work as usual.
//
// With CLOCK_SPEED, both kinds of clocks run that many times faster from the monotonic second
// CLOCK_SPEED_SINCE_S on. Only waits with epoll and on monotonic conditions follow that speed.
//
// CLOCK_SKIP_FILE names a file with one int64_t: seconds that both kinds of clocks have skipped. A
// test may raise it at any time. A wait that has begun does not end earlier.
//
// libfaketime 0.9.10 does not serve: it hangs in the allocator of AddressSanitizer, leaves the
// deadline of pthread_mutex_timedlock shifted, and with real monotonic clocks Python cannot sleep.
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdckdint.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

// Lies between all times since a boot and all dates of interest: 32 years, or 2001.
#define WALL_MIN_S 1000000000
#define NS_PER_S   INT64_C(1000000000)

struct clock_shift {
    time_t seconds;
    int speed; // 0 or 1: that of the real clocks
    int64_t speed_since_ns;
    const volatile int64_t *skipped_s; // nullptr without the file
    int (*read_real)(clockid_t clock, struct timespec *now);
};

static struct clock_shift *shift(void)
{
    static struct clock_shift of_process;
    return &of_process;
}

static long number_of(const char *variable)
{
    const char *text = getenv(variable);
    return text != nullptr ? strtol(text, nullptr, 10) : 0;
}

static const volatile int64_t *map_skip(const char *path)
{
    int file = path != nullptr ? open(path, O_RDONLY | O_CLOEXEC) : -1;
    if (file < 0)
        return nullptr;
    void *mapped = mmap(nullptr, sizeof(int64_t), PROT_READ, MAP_SHARED, file, 0);
    close(file);
    return mapped != MAP_FAILED ? mapped : nullptr;
}

static time_t skipped(void)
{
    return shift()->skipped_s != nullptr ? *shift()->skipped_s : 0;
}

__attribute__((constructor)) static void load_shift(void)
{
    void *function = dlsym(RTLD_NEXT, "clock_gettime");
    shift()->seconds = number_of("CLOCK_SHIFT_S");
    memcpy(&shift()->read_real, &function, sizeof(function));
    shift()->speed = (int)number_of("CLOCK_SPEED");
    shift()->speed_since_ns = number_of("CLOCK_SPEED_SINCE_S") * NS_PER_S;
    shift()->skipped_s = map_skip(getenv("CLOCK_SKIP_FILE"));
}

static int64_t ns_of(const struct timespec *moment)
{
    return moment->tv_sec * NS_PER_S + moment->tv_nsec;
}

static struct timespec moment_of(int64_t ns)
{
    return (struct timespec){.tv_sec = ns / NS_PER_S, .tv_nsec = ns % NS_PER_S};
}

static struct timespec sped_up(const struct timespec *now)
{
    struct timespec real;
    if (shift()->speed <= 1 || shift()->read_real(CLOCK_MONOTONIC, &real) != 0)
        return *now;
    return moment_of(ns_of(now) + (ns_of(&real) - shift()->speed_since_ns) * (shift()->speed - 1));
}

// The real time of a monotonic deadline.
static struct timespec slowed_down(const struct timespec *until)
{
    int64_t since_ns = shift()->speed_since_ns;
    const struct timespec unskipped = {until->tv_sec - skipped(), until->tv_nsec};
    if (shift()->speed <= 1)
        return unskipped;
    return moment_of(since_ns + (ns_of(&unskipped) - since_ns) / shift()->speed);
}

static int read_shifted(clockid_t clock, struct timespec *now)
{
    // Allocators read a clock before any constructor runs, and dlsym may allocate.
    int status = shift()->read_real != nullptr ? shift()->read_real(clock, now)
                                               : (int)syscall(SYS_clock_gettime, clock, now);
    bool is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
    if (status == 0 && (is_wall || clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_COARSE)) {
        *now = sped_up(now);
        now->tv_sec += skipped();
    }
    if (status == 0 && is_wall)
        now->tv_sec += shift()->seconds;
    return status;
}

// The kernel compares a deadline with the real clock.
static struct timespec unshifted(const struct timespec *until)
{
    struct timespec real = *until;
    return ckd_sub(&real.tv_sec, until->tv_sec, shift()->seconds + skipped()) ? *until : real;
}

// The parameters of the C library have reserved names.
// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name)
int clock_gettime(clockid_t clock, struct timespec *now)
{
    return read_shifted(clock, now);
}

int timespec_get(struct timespec *now, int base)
{
    return base == TIME_UTC && read_shifted(CLOCK_REALTIME, now) == 0 ? base : 0;
}

int gettimeofday(struct timeval *out, void *zone)
{
    struct timespec now;
    int status = read_shifted(CLOCK_REALTIME, &now);
    TIMESPEC_TO_TIMEVAL(out, &now);
    if (zone != nullptr)
        memset(zone, 0, sizeof(struct timezone));
    return status;
}

time_t time(time_t *out)
{
    struct timespec now;
    read_shifted(CLOCK_REALTIME, &now);
    if (out != nullptr)
        *out = now.tv_sec;
    return now.tv_sec;
}

// No function returns the clock of a condition, but the deadline shows it.
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex,
                           const struct timespec *until)
{
    bool is_wall = until->tv_sec >= WALL_MIN_S;
    const struct timespec real = is_wall ? unshifted(until) : slowed_down(until);
    return pthread_cond_clockwait(condition, mutex, is_wall ? CLOCK_REALTIME : CLOCK_MONOTONIC,
                                  &real);
}

int epoll_pwait(int poller, struct epoll_event *events, int events_max, int timeout_ms,
                const sigset_t *blocked)
{
    if (shift()->speed > 1 && timeout_ms > 0)
        timeout_ms = (timeout_ms - 1) / shift()->speed + 1;
    return (int)syscall(SYS_epoll_pwait, poller, events, events_max, timeout_ms, blocked,
                        (size_t)NSIG / 8);
}

int epoll_wait(int poller, struct epoll_event *events, int events_max, int timeout_ms)
{
    return epoll_pwait(poller, events, events_max, timeout_ms, nullptr);
}

int pthread_mutex_timedlock(pthread_mutex_t *mutex, const struct timespec *until)
{
    const struct timespec real = unshifted(until);
    return pthread_mutex_clocklock(mutex, CLOCK_REALTIME, &real);
}

int sem_timedwait(sem_t *semaphore, const struct timespec *until)
{
    const struct timespec real = unshifted(until);
    return sem_clockwait(semaphore, CLOCK_REALTIME, &real);
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
