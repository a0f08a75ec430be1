// Starts threads for work beside an event loop.
#ifndef SHOAL_NODE_IO_NET_THREAD_H
#define SHOAL_NODE_IO_NET_THREAD_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <time.h>

// Starts a thread with all signals blocked except those of its own faults: the loop handles
// signals, and with SIGPIPE and SIGXFSZ blocked, a closed pipe and a file at its size limit are
// reported as errors of write(2). False if the system lacks resources.
bool net_thread_start(pthread_t *thread, void *(*run)(void *), void *context);

// A condition for waits until net_thread_after.
void net_thread_condition_init(pthread_cond_t *condition);
struct timespec net_thread_after(int64_t ms);

#endif
