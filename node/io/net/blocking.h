// Runs calls that may block without limit, such as reading a file on a network mount. Each call has
// a thread of its own, so that a blocked one delays neither the loop, nor other work, nor the end
// of the process. net_worker is for work that always ends; net_writer for frequent writes.
#ifndef SHOAL_NODE_IO_NET_BLOCKING_H
#define SHOAL_NODE_IO_NET_BLOCKING_H

#include <stdbool.h>
#include <stdint.h>
#include "node/io/net/loop.h"

struct net_blocking;      // makes one call at a time
struct net_blocking_call; // the call that `run` belongs to

// Runs on the thread, which owns the data until it returns.
typedef void net_blocking_run(void *data, struct net_blocking_call *call);

struct net_blocking_job {
    net_blocking_run *run;
    // Called once on the loop, which then owns the data; with NULL if the call was given up,
    // because it did not end within wait_ms.
    void (*done)(void *context, void *data);
    void (*free_data)(void *data); // runs on the thread at the end of a call that was given up
    void *context;
    void *data;
    int64_t wait_ms;
};

// NULL if the system lacks resources.
struct net_blocking *net_blocking_new(struct net_loop *loop);
// False while the last call still runs, even if it was given up, or if the system lacks resources.
// The caller then keeps the data, and no callback follows.
bool net_blocking_start(struct net_blocking *blocking, const struct net_blocking_job *job);
// For `run`, before a step that cannot be undone. False if the call was given up; after true it is
// not given up any more.
bool net_blocking_commit(struct net_blocking_call *call);
// Waits for the call, at most wait_ms: for rare and short calls whose result is needed at once.
// `done` is not used. False if the call did not end in time or could not be started: free_data then
// frees the data.
bool net_blocking_wait(const struct net_blocking_job *job);
// Waits at most wait_ms for a running call and reports its end. False if its thread is still
// blocked: all that it uses except its data must then stay until the process ends. Accepts NULL.
bool net_blocking_free(struct net_blocking *blocking, int64_t wait_ms);

#endif
