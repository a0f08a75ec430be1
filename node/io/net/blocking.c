#include "node/io/net/blocking.h"
#include <errno.h>
#include <stdlib.h>
#include "node/io/net/thread.h"
#include "node/base/memory.h"

// Shared by the loop and the thread. The last of them to use it frees it.
struct net_blocking_call {
    struct net_blocking_job job;
    pthread_t thread;
    pthread_mutex_t mutex; // guards the rest; never held during `run`
    pthread_cond_t ended;
    struct net_wake *wake; // NULL once the loop no longer waits
    bool has_ended;
    bool is_committed;
    bool is_given_up;
    bool is_left; // by the loop: the thread frees the call
};

struct net_blocking {
    struct net_loop *loop;
    struct net_wake *wake;
    struct net_timer *timer;
    struct net_blocking_call *call; // the last one; NULL if it has ended
};

static void free_call(struct net_blocking_call *call)
{
    pthread_cond_destroy(&call->ended);
    pthread_mutex_destroy(&call->mutex);
    free(call);
}

static void *run(void *context)
{
    struct net_blocking_call *call = context;
    call->job.run(call->job.data, call);
    pthread_mutex_lock(&call->mutex);
    if (call->is_given_up)
        call->job.free_data(call->job.data);
    call->has_ended = true;
    bool is_left = call->is_left;
    if (call->wake != NULL)
        net_wake_send(call->wake);
    pthread_cond_signal(&call->ended);
    pthread_mutex_unlock(&call->mutex);
    if (is_left)
        free_call(call);
    return NULL;
}

bool net_blocking_commit(struct net_blocking_call *call)
{
    pthread_mutex_lock(&call->mutex);
    call->is_committed = !call->is_given_up;
    bool is_committed = call->is_committed;
    pthread_mutex_unlock(&call->mutex);
    return is_committed;
}

// Frees the call if its thread has ended. Returns whether it has.
static bool reap(struct net_blocking_call *call)
{
    pthread_mutex_lock(&call->mutex);
    bool has_ended = call->has_ended;
    pthread_mutex_unlock(&call->mutex);
    if (!has_ended)
        return false;
    pthread_join(call->thread, NULL);
    free_call(call);
    return true;
}

static void on_wake(void *context)
{
    struct net_blocking *blocking = context;
    if (blocking->call == NULL)
        return;
    const struct net_blocking_job job = blocking->call->job;
    bool is_given_up = blocking->call->is_given_up; // set on this thread only
    if (!reap(blocking->call))
        return;
    blocking->call = NULL;
    if (is_given_up)
        return;
    net_timer_stop(blocking->timer);
    job.done(job.context, job.data); // may start the next call
}

// False if it is too late to give up.
static bool give_up(struct net_blocking_call *call)
{
    pthread_mutex_lock(&call->mutex);
    bool is_given_up = !call->has_ended && !call->is_committed && !call->is_given_up;
    call->is_given_up = call->is_given_up || is_given_up;
    pthread_mutex_unlock(&call->mutex);
    return is_given_up;
}

static void on_timer(void *context, struct now now)
{
    struct net_blocking *blocking = context;
    (void)now;
    if (blocking->call != NULL && give_up(blocking->call))
        blocking->call->job.done(blocking->call->job.context, NULL);
}

struct net_blocking *net_blocking_new(struct net_loop *loop)
{
    struct net_blocking *blocking = memory_new(1, sizeof(*blocking));
    blocking->loop = loop;
    blocking->wake = net_wake_new(loop, on_wake, blocking);
    blocking->timer = net_timer_new(loop, on_timer, blocking);
    if (blocking->wake != NULL)
        return blocking;
    net_blocking_free(blocking, 0);
    return NULL;
}

// NULL if the system lacks resources.
static struct net_blocking_call *start_call(const struct net_blocking_job *job,
                                            struct net_wake *wake)
{
    struct net_blocking_call *call = memory_new(1, sizeof(*call));
    call->job = *job;
    call->wake = wake;
    pthread_mutex_init(&call->mutex, NULL);
    net_thread_condition_init(&call->ended);
    if (net_thread_start(&call->thread, run, call))
        return call;
    free_call(call);
    return NULL;
}

bool net_blocking_start(struct net_blocking *blocking, const struct net_blocking_job *job)
{
    // The end of a call that was not given up is reported before the next one starts.
    if (blocking->call != NULL && (!blocking->call->is_given_up || !reap(blocking->call)))
        return false;
    blocking->call = start_call(job, blocking->wake);
    if (blocking->call == NULL)
        return false;
    struct mono_time now = net_loop_now(blocking->loop).mono;
    net_timer_start(blocking->timer, mono_after(now, job->wait_ms));
    return true;
}

static void await_end(struct net_blocking_call *call, int64_t wait_ms)
{
    struct timespec until = net_thread_after(wait_ms);
    int result = 0;
    pthread_mutex_lock(&call->mutex);
    while (!call->has_ended && result != ETIMEDOUT)
        result = pthread_cond_timedwait(&call->ended, &call->mutex, &until);
    pthread_mutex_unlock(&call->mutex);
}

// The thread frees the call at its end, unless it has just ended. Returns whether it still runs.
static bool leave(struct net_blocking_call *call)
{
    pthread_mutex_lock(&call->mutex);
    call->wake = NULL;
    call->is_left = !call->has_ended;
    bool is_left = call->is_left;
    if (is_left)
        pthread_detach(call->thread);
    pthread_mutex_unlock(&call->mutex);
    return is_left || !reap(call);
}

bool net_blocking_wait(const struct net_blocking_job *job)
{
    struct net_blocking_call *call = start_call(job, NULL);
    if (call == NULL) {
        job->free_data(job->data);
        return false;
    }
    await_end(call, job->wait_ms);
    bool is_late = give_up(call);
    (void)leave(call);
    return !is_late;
}

bool net_blocking_free(struct net_blocking *blocking, int64_t wait_ms)
{
    bool is_blocked = false;
    if (blocking == NULL)
        return true;
    if (blocking->call != NULL) {
        await_end(blocking->call, wait_ms);
        on_wake(blocking);
    }
    if (blocking->call != NULL) {
        on_timer(blocking, net_loop_now(blocking->loop));
        is_blocked = leave(blocking->call);
    }
    net_timer_free(blocking->timer);
    net_wake_free(blocking->wake);
    free(blocking);
    return !is_blocked;
}
