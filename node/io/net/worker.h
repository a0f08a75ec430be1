// Runs slow work (scrypt, parsing large replies) on other threads and reports the end on the loop.
// The request owns its data while it runs; other threads must not use it.
#ifndef SHOAL_NODE_IO_NET_WORKER_H
#define SHOAL_NODE_IO_NET_WORKER_H

#include <stdbool.h>
#include <stddef.h>
#include "node/io/net/loop.h"

struct net_worker;

// Runs on another thread and must not use state of the loop.
typedef void net_work_run(void *request);
// Called on the loop's thread, exactly once per accepted request. was_run is false if the request
// was cancelled before it started.
typedef void net_work_done(void *request, bool was_run);

// requests_max limits waiting and running requests together.
struct net_worker *net_worker_new(struct net_loop *loop, size_t requests_max);
// False if the queue is full; no callback follows then. Requests start in order.
bool net_worker_submit(struct net_worker *worker, net_work_run *run, net_work_done *done,
                       void *request);
// Cancels requests that have not started; may be called from a `done`. `done` still follows for
// every request, at the latest from inside net_loop_free.
void net_worker_free(struct net_worker *worker);

#endif
