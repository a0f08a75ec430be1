#include "node/io/net/lane.h"
#include <assert.h>
#include <errno.h>
#include <sched.h>
#include <stdlib.h>
#include <sys/queue.h>
#include <sys/resource.h>
#include "node/base/memory.h"
#include "node/io/net/uv_state.h"
#include "node/base/thread.h"

#define NICENESS 4 // for low-priority lanes: below the event loop, above http/server.c

enum call_state { CALL_WAITING, CALL_RUNNING, CALL_ENDED, CALL_STATES_COUNT };

struct net_call {
    struct net_task task;
    struct net_lane *lane;
    struct net_timer *timer; // of the task's limit; used by the loop only
    size_t thread;
    // Guarded by the lane's mutex.
    TAILQ_ENTRY(net_call) entry;
    enum call_state state;
    bool is_committed;
    bool is_given_up; // if set while the task runs, its thread frees the call
};

struct lane_thread {
    struct net_lane *lane;
    pthread_t id;
};

struct net_lane {
    struct net_lane_options options;
    struct lane_thread *threads;
    size_t awaited_count; // tasks whose `done` is to come; used by the loop only
    // Points to a flag of report_calls while that runs, because a `done` callback may free the
    // lane.
    bool *is_freed;
    pthread_mutex_t mutex; // guards the rest; never held during a callback
    pthread_cond_t has_work, has_ended;
    struct net_wake *wake;
    TAILQ_HEAD(, net_call) calls[CALL_STATES_COUNT];
    size_t counts[CALL_STATES_COUNT];
    size_t load;
    size_t threads_count;
    size_t users_count; // the owner and the threads; the last one frees the memory
    bool is_closed;
};

// The functions down to `end_use` need the mutex.

static void enter(struct net_call *call, enum call_state state)
{
    call->state = state;
    TAILQ_INSERT_TAIL(&call->lane->calls[state], call, entry);
    call->lane->counts[state]++;
    call->lane->load += call->task.load;
}

static void leave(struct net_call *call)
{
    TAILQ_REMOVE(&call->lane->calls[call->state], call, entry);
    call->lane->counts[call->state]--;
    call->lane->load -= call->task.load;
}

static size_t count_unfinished(const struct net_lane *lane)
{
    return lane->counts[CALL_WAITING] + lane->counts[CALL_RUNNING];
}

// Releases the mutex.
static void end_use(struct net_lane *lane)
{
    lane->users_count--;
    bool is_last = lane->users_count == 0;
    pthread_mutex_unlock(&lane->mutex);
    if (!is_last)
        return;
    pthread_cond_destroy(&lane->has_work);
    pthread_cond_destroy(&lane->has_ended);
    pthread_mutex_destroy(&lane->mutex);
    free(lane->threads);
    free(lane);
}

static void free_data(const struct net_task *task)
{
    if (task->free_data != nullptr)
        task->free_data(task->data);
}

// Needs the mutex, and releases it during the callbacks.
static void run_call(struct net_lane *lane, struct net_call *call)
{
    leave(call);
    enter(call, CALL_RUNNING);
    pthread_mutex_unlock(&lane->mutex);
    call->task.run(call->task.data, call);
    pthread_mutex_lock(&lane->mutex);
    if (call->task.done != nullptr && !call->is_given_up) {
        leave(call);
        enter(call, CALL_ENDED);
        if (lane->wake != nullptr)
            net_wake_send(lane->wake);
    } else {
        pthread_mutex_unlock(&lane->mutex);
        free_data(&call->task);
        pthread_mutex_lock(&lane->mutex);
        leave(call);
        free(call);
    }
    pthread_cond_broadcast(&lane->has_ended);
}

static void *run_thread(void *context)
{
    const struct lane_thread *thread = context;
    struct net_lane *lane = thread->lane;
    if (lane->options.is_low_priority)
        setpriority(PRIO_PROCESS, 0, NICENESS); // on Linux this applies to the calling thread only
    if (lane->options.is_batched)
        pthread_setschedparam(pthread_self(), SCHED_BATCH, &(struct sched_param){});
    pthread_mutex_lock(&lane->mutex);
    while (!lane->is_closed) {
        struct net_call *call = TAILQ_FIRST(&lane->calls[CALL_WAITING]);
        if (call == nullptr) {
            pthread_cond_wait(&lane->has_work, &lane->mutex);
            continue;
        }
        call->thread = (size_t)(thread - lane->threads);
        run_call(lane, call);
    }
    end_use(lane);
    return nullptr;
}

// The loop goes on running while it awaits a task.
static void count_awaited(struct net_lane *lane, bool is_added)
{
    struct net_loop *loop = lane->options.loop;
    size_t others = is_added ? lane->awaited_count++ : --lane->awaited_count;
    if (loop != nullptr && lane->options.reserves_cores && others < lane->options.threads_max)
        loop->cores_reserved = is_added ? loop->cores_reserved + 1 : loop->cores_reserved - 1;
    if (lane->wake != nullptr)
        net_wake_keep_loop(lane->wake, lane->awaited_count > 0);
}

// What the loop does for a task, after it has released the mutex.
struct call_report {
    struct net_task task;
    bool has_result;
    bool has_data; // false: the task's thread frees the data
};

// Ends the loop's tracking of a call. The call is freed here, or by its thread if it is still
// running. Needs the mutex.
static struct call_report withdraw(struct net_call *call)
{
    struct call_report report = {.task = call->task,
                                 .has_result = call->state == CALL_ENDED,
                                 .has_data = call->state != CALL_RUNNING};
    net_timer_free(call->timer);
    call->timer = nullptr;
    if (call->task.done != nullptr && !call->is_given_up)
        count_awaited(call->lane, false);
    call->is_given_up = true;
    if (report.has_data) {
        leave(call);
        pthread_cond_broadcast(&call->lane->has_ended);
        free(call);
    }
    return report;
}

static void deliver(const struct call_report *report)
{
    if (report->has_data && !report->has_result)
        free_data(&report->task);
    report->task.done(report->task.context, report->has_result ? report->task.data : nullptr);
}

// The first call of this state whose `done` may be called now. Needs the mutex.
static struct net_call *find_reportable(const struct net_lane *lane, enum call_state state)
{
    struct net_call *call;
    TAILQ_FOREACH(call, &lane->calls[state], entry)
    if (call->task.done != nullptr && !call->is_given_up &&
        (state == CALL_ENDED || !call->is_committed))
        return call;
    return nullptr;
}

// Reports the calls that are in `last` or a later state, oldest first. Their number is fixed at the
// start, so that tasks that `done` submits cannot keep the loop here.
static void report_calls(struct net_lane *lane, enum call_state last)
{
    bool is_freed = false;
    assert(lane->is_freed == nullptr);
    lane->is_freed = &is_freed;
    pthread_mutex_lock(&lane->mutex);
    size_t left = lane->counts[CALL_ENDED] + (last == CALL_ENDED ? 0 : count_unfinished(lane));
    for (; left > 0; left--) {
        struct net_call *call = nullptr;
        for (int state = CALL_ENDED; call == nullptr && state >= (int)last; state--)
            call = find_reportable(lane, (enum call_state)state);
        if (call == nullptr)
            break;
        struct call_report report = withdraw(call);
        pthread_mutex_unlock(&lane->mutex);
        deliver(&report);
        if (is_freed)
            return;
        pthread_mutex_lock(&lane->mutex);
    }
    pthread_mutex_unlock(&lane->mutex);
    lane->is_freed = nullptr;
}

static void on_wake(void *context)
{
    report_calls(context, CALL_ENDED);
}

static void on_limit(void *context, struct now)
{
    struct net_call *call = context;
    struct net_lane *lane = call->lane;
    pthread_mutex_lock(&lane->mutex);
    if (call->state == CALL_ENDED || call->is_committed) {
        pthread_mutex_unlock(&lane->mutex);
        return;
    }
    struct call_report report = withdraw(call);
    pthread_mutex_unlock(&lane->mutex);
    deliver(&report);
}

struct net_lane *net_lane_new(const struct net_lane_options *options)
{
    struct net_lane *lane = memory_new(1, sizeof(*lane));
    lane->options = *options;
    lane->options.threads_max = options->threads_max > 0 ? options->threads_max : 1;
    lane->threads = memory_new(lane->options.threads_max, sizeof(*lane->threads));
    lane->users_count = 1;
    pthread_mutex_init(&lane->mutex, nullptr);
    pthread_cond_init(&lane->has_work, nullptr);
    thread_condition_init(&lane->has_ended);
    for (size_t i = 0; i < CALL_STATES_COUNT; i++)
        TAILQ_INIT(&lane->calls[i]);
    if (options->loop != nullptr)
        lane->wake = net_wake_new(options->loop, on_wake, lane);
    if (lane->wake != nullptr)
        net_wake_keep_loop(lane->wake, false);
    return lane;
}

// Starts a thread for one more task if all are busy. False if the lane has none. Needs the mutex.
static bool provide_thread(struct net_lane *lane)
{
    if (lane->threads_count > count_unfinished(lane) ||
        lane->threads_count == lane->options.threads_max)
        return true;
    struct lane_thread *thread = &lane->threads[lane->threads_count];
    thread->lane = lane;
    if (thread_start(&thread->id, run_thread, thread)) {
        lane->threads_count++;
        lane->users_count++;
    }
    return lane->threads_count > 0;
}

bool net_lane_submit(struct net_lane *lane, const struct net_task *task)
{
    struct net_loop *loop = lane->options.loop;
    assert(task->data != nullptr &&
           (task->limit_ms == 0 || (loop != nullptr && task->done != nullptr)));
    if (loop != nullptr && lane->wake == nullptr)
        return false;
    struct net_call *call = memory_new(1, sizeof(*call));
    call->task = *task;
    call->task.load = task->load > 0 ? task->load : 1;
    call->lane = lane;
    pthread_mutex_lock(&lane->mutex);
    bool is_taken = call->task.load <= lane->options.load_max - lane->load && provide_thread(lane);
    if (is_taken)
        enter(call, CALL_WAITING);
    pthread_mutex_unlock(&lane->mutex);
    if (!is_taken) {
        free(call);
        return false;
    }
    pthread_cond_signal(&lane->has_work);
    if (task->done != nullptr)
        count_awaited(lane, true);
    if (task->limit_ms != 0) { // the call has a `done`, so only the loop can free it
        call->timer = net_timer_new(loop, on_limit, call);
        net_timer_start(call->timer, mono_after(net_loop_now(loop).mono, task->limit_ms));
    }
    return true;
}

// Needs the mutex. A closed lane starts no waiting task.
static bool await_calls(struct net_lane *lane, int64_t wait_ms)
{
    struct timespec until = thread_after_us(wait_ms > 0 ? (uint64_t)wait_ms * 1000 : 0);
    int result = wait_ms == 0 ? ETIMEDOUT : 0;
    for (;;) {
        size_t count = lane->is_closed ? lane->counts[CALL_RUNNING] : count_unfinished(lane);
        if (count == 0 || result == ETIMEDOUT)
            return count == 0;
        result = wait_ms == NET_LANE_FOREVER
                     ? pthread_cond_wait(&lane->has_ended, &lane->mutex)
                     : pthread_cond_timedwait(&lane->has_ended, &lane->mutex, &until);
    }
}

bool net_lane_wait(struct net_lane *lane, int64_t wait_ms)
{
    pthread_mutex_lock(&lane->mutex);
    bool is_idle = await_calls(lane, wait_ms);
    pthread_mutex_unlock(&lane->mutex);
    return is_idle;
}

void net_lane_settle(struct net_lane *lane)
{
    report_calls(lane, CALL_WAITING);
}

// Needs the mutex, and releases it during free_data.
static void drop_calls(struct net_lane *lane, enum call_state state)
{
    while (!TAILQ_EMPTY(&lane->calls[state])) {
        struct call_report report = withdraw(TAILQ_FIRST(&lane->calls[state]));
        pthread_mutex_unlock(&lane->mutex);
        free_data(&report.task);
        pthread_mutex_lock(&lane->mutex);
    }
}

bool net_lane_free(struct net_lane *lane, int64_t wait_ms)
{
    if (lane == nullptr)
        return true;
    if (lane->is_freed != nullptr)
        *lane->is_freed = true;
    pthread_mutex_lock(&lane->mutex);
    lane->is_closed = true;
    pthread_cond_broadcast(&lane->has_work);
    bool is_idle = await_calls(lane, wait_ms);
    struct net_call *call;
    TAILQ_FOREACH(call, &lane->calls[CALL_RUNNING], entry)
    (void)withdraw(call);
    drop_calls(lane, CALL_ENDED);
    drop_calls(lane, CALL_WAITING);
    net_wake_free(lane->wake);
    lane->wake = nullptr;
    pthread_mutex_unlock(&lane->mutex);
    for (size_t i = 0; i < lane->threads_count; i++) {
        if (is_idle)
            pthread_join(lane->threads[i].id, nullptr);
        else
            pthread_detach(lane->threads[i].id);
    }
    pthread_mutex_lock(&lane->mutex);
    end_use(lane);
    return is_idle;
}

bool net_call_commit(struct net_call *call)
{
    pthread_mutex_lock(&call->lane->mutex);
    call->is_committed = !call->is_given_up;
    bool is_committed = call->is_committed;
    pthread_mutex_unlock(&call->lane->mutex);
    return is_committed;
}

size_t net_call_thread(const struct net_call *call)
{
    return call->thread;
}
