// Starts threads beside an event loop, and times their waits. Only node/io and the LMDB store may
// use this file. Higher layers use lanes (lane.h), and engines have no threads.
#ifndef SHOAL_NODE_BASE_THREAD_H
#define SHOAL_NODE_BASE_THREAD_H

#include <pthread.h>
#include <stdint.h>
#include <time.h>

// Starts a thread with all signals blocked except those of its own faults: the loop handles
// signals, and with SIGPIPE and SIGXFSZ blocked, a closed pipe and a file at its size limit are
// reported as errors of write(2). False if the system lacks resources.
bool thread_start(pthread_t *thread, void *(*run)(void *), void *context);

// Monotonic time.
uint64_t thread_clock_us(void);
// Initialises a condition variable whose pthread_cond_timedwait takes times from thread_after_us.
void thread_condition_init(pthread_cond_t *condition);
struct timespec thread_after_us(uint64_t us);

#endif
