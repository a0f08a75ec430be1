// node/io/net/lane.h without threads: a task runs in the loop's next turn, unless tasks are held.
// In a lane without a loop it runs at once.
#include "node/io/net/lane.h"
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/io/net/cores.h"
#include "tests/world/io/internal.h"

struct net_call {
    TAILQ_ENTRY(net_call) link;
    struct net_task task;
    int64_t give_up_ms;
    bool has_run;
};

struct net_lane {
    LIST_ENTRY(net_lane) link;
    struct net_lane_options options;
    struct net_timer *timer; // nullptr without a loop
    TAILQ_HEAD(, net_call) calls;
    size_t load;
    unsigned callbacks; // in progress; they may free the lane
    bool is_freed;
};

static LIST_HEAD(, net_lane) lanes;

static bool is_held(const struct net_lane *lane)
{
    const struct net_loop *loop = lane->options.loop;
    return loop != nullptr && (loop->are_tasks_held || loop->is_dead);
}

// Returns the task, which has left the lane.
static struct net_task take(struct net_lane *lane, struct net_call *call)
{
    struct net_task task = call->task;
    TAILQ_REMOVE(&lane->calls, call, link);
    lane->load -= task.load;
    free(call);
    return task;
}

static void free_data(struct net_task task)
{
    if (task.free_data != nullptr)
        task.free_data(task.data);
}

// True if no task is left to run.
static bool run_all(struct net_lane *lane)
{
    for (struct net_call *call = TAILQ_FIRST(&lane->calls), *next; call != nullptr; call = next) {
        if (!call->has_run && is_held(lane))
            return false;
        if (!call->has_run)
            call->task.run(call->task.data, call);
        call->has_run = true;
        next = TAILQ_NEXT(call, link);
        if (call->task.done == nullptr)
            free_data(take(lane, call));
    }
    return true;
}

static struct net_call *find_ended(const struct net_lane *lane, int64_t now_ms)
{
    struct net_call *call = TAILQ_FIRST(&lane->calls);
    while (call != nullptr && !call->has_run &&
           (call->give_up_ms > now_ms || call->task.done == nullptr))
        call = TAILQ_NEXT(call, link);
    return call;
}

// Reports the tasks that have run, and gives up those whose limit has come by this time. Tasks that
// the callbacks submit wait for a later turn.
static void report(struct net_lane *lane, int64_t now_ms)
{
    size_t count = 0;
    struct net_call *call;
    TAILQ_FOREACH(call, &lane->calls, link)
    count++;
    lane->callbacks++;
    for (; count > 0 && (call = find_ended(lane, now_ms)) != nullptr; count--) {
        bool has_run = call->has_run;
        struct net_task task = take(lane, call);
        if (!has_run)
            free_data(task);
        task.done(task.context, has_run ? task.data : nullptr);
    }
    if (--lane->callbacks == 0 && lane->is_freed)
        free(lane);
}

static void on_timer(void *context, struct now)
{
    struct net_lane *lane = context;
    const struct net_call *call;
    run_all(lane);
    TAILQ_FOREACH(call, &lane->calls, link)
    {
        if (!call->has_run && call->give_up_ms != WORLD_NEVER &&
            call->give_up_ms > the_world->elapsed_ms)
            timer_hasten(lane->timer, call->give_up_ms - the_world->elapsed_ms);
    }
    report(lane, the_world->elapsed_ms);
}

void lanes_resume(struct net_loop *loop)
{
    struct net_lane *lane;
    LIST_FOREACH(lane, &lanes, link) {
        if (lane->options.loop == loop)
            timer_hasten(lane->timer, 0);
    }
}

struct net_lane *net_lane_new(const struct net_lane_options *options)
{
    struct net_lane *lane = memory_new(1, sizeof(*lane));
    lane->options = *options;
    if (options->loop != nullptr)
        lane->timer = net_timer_new(options->loop, on_timer, lane);
    TAILQ_INIT(&lane->calls);
    LIST_INSERT_HEAD(&lanes, lane, link);
    return lane;
}

bool net_lane_submit(struct net_lane *lane, const struct net_task *task)
{
    size_t load = task->load > 0 ? task->load : 1;
    const struct net_loop *loop = lane->options.loop;
    if (lane->load + load > lane->options.load_max || (loop != nullptr && loop->lacks_threads))
        return false;
    struct net_call *call = memory_new(1, sizeof(*call));
    call->task = *task;
    call->task.load = load;
    call->give_up_ms = task->limit_ms > 0 ? the_world->elapsed_ms + task->limit_ms : WORLD_NEVER;
    lane->load += load;
    TAILQ_INSERT_TAIL(&lane->calls, call, link);
    if (lane->timer != nullptr)
        timer_hasten(lane->timer, 0);
    else
        run_all(lane);
    return true;
}

bool net_lane_wait(struct net_lane *lane, int64_t)
{
    return run_all(lane);
}

void net_lane_settle(struct net_lane *lane)
{
    report(lane, WORLD_NEVER);
}

bool net_lane_free(struct net_lane *lane, int64_t wait_ms)
{
    if (lane == nullptr)
        return true;
    // On a thread, the first task would have begun.
    struct net_call *first = TAILQ_FIRST(&lane->calls);
    if (first != nullptr && !first->has_run && wait_ms != 0 && !is_held(lane))
        first->task.run(first->task.data, first);
    while (!TAILQ_EMPTY(&lane->calls))
        free_data(take(lane, TAILQ_FIRST(&lane->calls)));
    net_timer_free(lane->timer);
    LIST_REMOVE(lane, link);
    lane->is_freed = true;
    if (lane->callbacks == 0)
        free(lane);
    return true;
}

bool net_call_commit(struct net_call *)
{
    return true;
}

size_t net_loop_cores(struct net_loop *)
{
    return the_world->has_one_core ? 1 : 2;
}

size_t net_call_thread(const struct net_call *)
{
    return 0;
}
