#include "node/io/net/uv_state.h"
#include <assert.h>
#include <errno.h>
#include <signal.h>
#include <sodium.h>
#include <stdlib.h>
#include <sys/resource.h>
#include "node/base/memory.h"

struct net_timer {
    uv_timer_t handle;
    struct net_loop *loop;
    net_timer_fired *fired;
    void *context;
    struct net_timer *next; // in loop->overdue
};

struct net_wake {
    uv_async_t handle;
    net_wake_woken *woken;
    void *context;
};

struct wall_time net_wall_clock(void *)
{
    uv_timeval64_t time = {};
    uv_gettimeofday(&time);
    return (struct wall_time){.ms = time.tv_sec * 1000 + time.tv_usec / 1000};
}

// libuv reads the monotonic clock at the start of a turn. The wall clock is read when that value
// has changed.
struct now net_loop_now(struct net_loop *loop)
{
    int64_t mono_ms = (int64_t)uv_now(&loop->uv);
    if (loop->now.mono.ms != mono_ms) {
        loop->now.mono.ms = mono_ms;
        loop->now.wall = net_wall_clock(nullptr);
    }
    return loop->now;
}

void net_loop_renew_now(struct net_loop *loop)
{
    uv_update_time(&loop->uv);
    (void)net_loop_now(loop); // saved times are converted by the difference of the two clocks
}

struct net_proxy *net_loop_proxy(struct net_loop *loop)
{
    return &loop->proxy;
}

uint64_t net_clock_ns(void)
{
    return uv_hrtime();
}

uint64_t net_loop_idle_ns(const struct net_loop *loop)
{
    return uv_metrics_idle_time((uv_loop_t *)(uintptr_t)&loop->uv);
}

static void on_turn_end(uv_prepare_t *handle);

struct net_loop *net_loop_new(void)
{
    struct net_loop *loop = memory_new(1, sizeof(*loop));
    int result = uv_loop_init(&loop->uv);
    if (result != 0) {
        free(loop);
        errno = -result;
        return nullptr;
    }
    uv_loop_configure(&loop->uv, UV_METRICS_IDLE_TIME);
    // Writing to a closed connection returns an error instead of ending the process
    signal(SIGPIPE, SIG_IGN);
    loop->now.mono.ms = -1;
    uv_prepare_init(&loop->uv, &loop->turn_end);
    loop->turn_end.data = loop;
    uv_prepare_start(&loop->turn_end, on_turn_end);
    uv_unref((uv_handle_t *)&loop->turn_end);
    uv_idle_init(&loop->uv, &loop->next_turn);
    loop->next_turn.data = loop;
    result = net_turn_open(loop);
    if (result != 0) {
        net_loop_free(loop);
        errno = -result;
        return nullptr;
    }
    return loop;
}

void net_loop_run(struct net_loop *loop)
{
    loop->is_running = true;
    uv_run(&loop->uv, UV_RUN_DEFAULT);
    loop->is_running = false;
}

void net_loop_stop(struct net_loop *loop)
{
    uv_stop(&loop->uv);
}

void net_loop_free(struct net_loop *loop)
{
    if (loop == nullptr)
        return;
    uv_close((uv_handle_t *)&loop->turn_end, nullptr);
    for (size_t i = 0; loop->has_signals && i < 3; i++)
        uv_close((uv_handle_t *)&loop->signals.handles[i], nullptr);
    struct net_connection *at;
    LIST_FOREACH(at, &loop->connections, list_entry)
        net_connection_fail(at, "shutting down");
    // Runs until all handles are closed and all requests are completed.
    while (uv_run(&loop->uv, UV_RUN_DEFAULT) != 0) {
    }
    // Kept until here because timers were still freed and started
    uv_close((uv_handle_t *)&loop->next_turn, nullptr);
    net_turn_close(loop);
    net_writers_free(loop->writers);
    uv_run(&loop->uv, UV_RUN_DEFAULT);
    int result = uv_loop_close(&loop->uv);
    assert(result == 0 && "an object on the loop was not freed before it");
    sodium_memzero(&loop->proxy, sizeof(loop->proxy));
    free(loop);
}

void net_loop_each_turn(struct net_loop *loop, net_turn_ended *turn_ended, void *context)
{
    loop->turn_ended = turn_ended;
    loop->turn_context = context;
}

size_t net_open_files_max(void)
{
    struct rlimit limit;
    if (getrlimit(RLIMIT_NOFILE, &limit) != 0)
        return 1024;
    if (limit.rlim_cur < limit.rlim_max) {
        struct rlimit raised = {.rlim_cur = limit.rlim_max, .rlim_max = limit.rlim_max};
        if (setrlimit(RLIMIT_NOFILE, &raised) == 0)
            limit = raised;
    }
    return (size_t)limit.rlim_cur;
}

struct net_timer *net_timer_new(struct net_loop *loop, net_timer_fired *fired, void *context)
{
    struct net_timer *timer = memory_new(1, sizeof(*timer));
    uv_timer_init(&loop->uv, &timer->handle);
    timer->handle.data = timer;
    timer->loop = loop;
    timer->fired = fired;
    timer->context = context;
    return timer;
}

static void on_timer(uv_timer_t *handle)
{
    struct net_timer *timer = handle->data;
    struct net_loop *loop = timer->loop;
    loop->is_firing = true;
    if (timer->fired != nullptr)
        timer->fired(timer->context, net_loop_now(loop)); // may free the timer
    loop->is_firing = false;
}

static void on_next_turn(uv_idle_t *handle)
{
    struct net_loop *loop = handle->data;
    uv_idle_stop(handle);
    while (loop->overdue != nullptr) {
        struct net_timer *timer = loop->overdue;
        loop->overdue = timer->next;
        uv_timer_start(&timer->handle, on_timer, 0, 0);
    }
}

static void on_turn_end(uv_prepare_t *handle)
{
    struct net_loop *loop = handle->data;
    net_turn_end(loop);
    if (loop->turn_ended != nullptr)
        loop->turn_ended(loop->turn_context, net_loop_now(loop));
}

void net_timer_stop(struct net_timer *timer)
{
    struct net_timer **at = &timer->loop->overdue;
    while (*at != nullptr && *at != timer)
        at = &(*at)->next;
    if (*at != nullptr)
        *at = timer->next;
    uv_timer_stop(&timer->handle);
}

void net_timer_start(struct net_timer *timer, struct mono_time deadline)
{
    struct net_loop *loop = timer->loop;
    net_timer_stop(timer);
    if (deadline.ms == MONO_NEVER.ms)
        return;
    // Compare first: the difference alone would overflow for very early deadlines.
    int64_t now_ms = (int64_t)uv_now(&loop->uv);
    uint64_t left_ms = deadline.ms > now_ms ? (uint64_t)(deadline.ms - now_ms) : 0;
    if (left_ms > 0 || !loop->is_firing) {
        uv_timer_start(&timer->handle, on_timer, left_ms, 0);
        return;
    }
    // libuv 1.44 fires a timer that another timer starts for the current time in the same turn.
    // Work split into pieces would then run without giving other events a turn.
    struct net_timer **end = &loop->overdue;
    while (*end != nullptr)
        end = &(*end)->next;
    timer->next = nullptr;
    *end = timer;
    uv_idle_start(&loop->next_turn, on_next_turn);
}

void net_handle_free(uv_handle_t *handle)
{
    free(handle->data);
}

void net_timer_free(struct net_timer *timer)
{
    if (timer != nullptr) {
        net_timer_stop(timer);
        uv_close((uv_handle_t *)&timer->handle, net_handle_free);
    }
}

static void on_signal(uv_signal_t *handle, int number)
{
    struct net_loop *loop = handle->data;
    enum net_signal which = number == SIGINT    ? NET_SIGNAL_INTERRUPT
                            : number == SIGTERM ? NET_SIGNAL_TERMINATE
                                                : NET_SIGNAL_HANGUP;
    loop->signals.caught(loop->signals.context, which);
}

bool net_loop_catch_signals(struct net_loop *loop, net_signal_caught *caught, void *context)
{
    static const int numbers[3] = {SIGINT, SIGTERM, SIGHUP};
    assert(!loop->has_signals);
    loop->signals.caught = caught;
    loop->signals.context = context;
    loop->has_signals = true;
    bool is_ok = true;
    for (size_t i = 0; i < 3; i++) {
        uv_signal_t *handle = &loop->signals.handles[i];
        uv_signal_init(&loop->uv, handle);
        handle->data = loop;
        is_ok = uv_signal_start(handle, on_signal, numbers[i]) == 0 && is_ok;
        uv_unref((uv_handle_t *)handle);
    }
    return is_ok;
}

static void on_wake(uv_async_t *handle)
{
    struct net_wake *wake = handle->data;
    wake->woken(wake->context);
}

struct net_wake *net_wake_new(struct net_loop *loop, net_wake_woken *woken, void *context)
{
    struct net_wake *wake = memory_new(1, sizeof(*wake));
    if (uv_async_init(&loop->uv, &wake->handle, on_wake) != 0) {
        free(wake);
        return nullptr;
    }
    wake->handle.data = wake;
    wake->woken = woken;
    wake->context = context;
    return wake;
}

void net_wake_send(struct net_wake *wake)
{
    uv_async_send(&wake->handle);
}

void net_wake_keep_loop(struct net_wake *wake, bool keeps)
{
    if (keeps)
        uv_ref((uv_handle_t *)&wake->handle);
    else
        uv_unref((uv_handle_t *)&wake->handle);
}

void net_wake_free(struct net_wake *wake)
{
    if (wake != nullptr)
        uv_close((uv_handle_t *)&wake->handle, net_handle_free);
}

static void system_random(void *, void *out, size_t size)
{
    randombytes_buf(out, size);
}

bool net_env_init(struct env *env, struct log *log)
{
    if (sodium_init() < 0)
        return false;
    *env = (struct env){.random = system_random, .log = log};
    return true;
}
