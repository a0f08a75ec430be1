// The library that tests/support/at_date preloads: it adds CLOCK_SHIFT_S seconds to the wall clock.
// Monotonic clocks and the times of files stay, so timers and build tools work as usual.
//
// libfaketime 0.9.10 does not serve: it hangs in the allocator of AddressSanitizer, leaves the
// deadline of pthread_mutex_timedlock shifted, and with real monotonic clocks Python cannot sleep.
#include <dlfcn.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

// Lies between all times since a boot and all dates of interest: 32 years, or 2001.
#define WALL_MIN_S 1000000000

struct clock_shift {
    time_t seconds;
    int (*read_real)(clockid_t clock, struct timespec *now);
};

static struct clock_shift *shift(void)
{
    static struct clock_shift of_process;
    return &of_process;
}

__attribute__((constructor)) static void load_shift(void)
{
    const char *seconds = getenv("CLOCK_SHIFT_S");
    void *function = dlsym(RTLD_NEXT, "clock_gettime");
    shift()->seconds = seconds != NULL ? strtol(seconds, NULL, 10) : 0;
    memcpy(&shift()->read_real, &function, sizeof(function));
}

static int read_shifted(clockid_t clock, struct timespec *now)
{
    // Allocators read a clock before any constructor runs, and dlsym may allocate.
    int status = shift()->read_real != NULL ? shift()->read_real(clock, now)
                                            : (int)syscall(SYS_clock_gettime, clock, now);
    if (status == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE))
        now->tv_sec += shift()->seconds;
    return status;
}

// The kernel compares a deadline with the real clock.
static struct timespec unshifted(const struct timespec *until)
{
    struct timespec real = *until;
    return __builtin_sub_overflow(until->tv_sec, shift()->seconds, &real.tv_sec) ? *until : real;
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
    if (zone != NULL)
        memset(zone, 0, sizeof(struct timezone));
    return status;
}

time_t time(time_t *out)
{
    struct timespec now;
    read_shifted(CLOCK_REALTIME, &now);
    if (out != NULL)
        *out = now.tv_sec;
    return now.tv_sec;
}

// No function returns the clock of a condition, but the deadline shows it.
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex,
                           const struct timespec *until)
{
    if (until->tv_sec < WALL_MIN_S)
        return pthread_cond_clockwait(condition, mutex, CLOCK_MONOTONIC, until);
    const struct timespec real = unshifted(until);
    return pthread_cond_clockwait(condition, mutex, CLOCK_REALTIME, &real);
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
