// A lane runs tasks beside the event loop: a bounded queue with threads of its own. It serves work
// that is slow (hashing, parsing a large reply) and calls that may block without limit (a file on a
// network mount, a paused terminal). A blocked task delays only its own lane: neither the loop, nor
// other lanes, nor the end of the process.
//
// A task's data has one owner at a time: the lane from net_lane_submit, then `done`. If `done` does
// not get the data, `free_data` does.
#ifndef SHOAL_NODE_IO_NET_LANE_H
#define SHOAL_NODE_IO_NET_LANE_H

#include <stddef.h>
#include <stdint.h>
#include "node/io/net/loop.h"

#define NET_LANE_FOREVER (-1) // as wait_ms: only for tasks that always end

struct net_lane;
struct net_call; // a task while it runs

// Runs on a thread of the lane, and must not use state of the loop.
typedef void net_task_run(void *data, struct net_call *call);

struct net_task {
    net_task_run *run;
    // Called once on the loop, in a later turn; may submit tasks and free the lane. `data` is
    // nullptr if the task was given up. Without this callback, free_data follows `run` on its
    // thread.
    void (*done)(void *context, void *data);
    // Runs on the lane's thread if the task was given up while it ran. May be nullptr.
    void (*free_data)(void *data);
    void *context;
    void *data;       // not nullptr
    int64_t limit_ms; // the task is given up this long after its submission; 0: never
    size_t load;      // counts against load_max, for example in bytes; 0 counts as 1
};

struct net_lane_options {
    // Calls `done` and gives up tasks past limit_ms. Without a loop, only net_lane_settle does so.
    struct net_loop *loop;
    size_t load_max;      // total for tasks that wait, run (even if given up) or await their `done`
    size_t threads_max;   // 0 counts as 1. Tasks start in the order of their submission
    bool is_low_priority; // for computations: the loop gets the processor first
    bool reserves_cores;  // miners wait for its tasks, so the writers of jobs leave them a core
    bool is_batched;      // for many tiny tasks: a new one does not interrupt a running thread
};

// Threads start when tasks need them.
struct net_lane *net_lane_new(const struct net_lane_options *options);
// Copies the task into the queue; never blocks. False if the lane is full or the system provides no
// thread: the caller then keeps the data, and no callback follows. Any thread may submit a task
// that has neither `done` nor a limit.
bool net_lane_submit(struct net_lane *lane, const struct net_task *task);
// Waits until no task waits or runs, at most wait_ms; false if one still does. From any thread.
bool net_lane_wait(struct net_lane *lane, int64_t wait_ms);
// Calls `done` now for all tasks that have this callback. Finished tasks pass their data; the
// others are given up.
void net_lane_settle(struct net_lane *lane);
// Drops waiting tasks and waits at most wait_ms for running ones. Calls free_data, never `done`.
// False if a task still runs: all that it uses except its data must then stay until the process
// ends. Accepts nullptr.
bool net_lane_free(struct net_lane *lane, int64_t wait_ms);

// For `run`, before a step that cannot be undone. False if the task was given up; after true it is
// not given up any more.
bool net_call_commit(struct net_call *call);
// The number of the thread, below threads_max: selects memory that `run` may use without a lock.
size_t net_call_thread(const struct net_call *call);

#endif
