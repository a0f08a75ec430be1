// node/io/net/loop.h on the virtual clock, and the scheduler of all loops.
#include <assert.h>
#include <stdlib.h>
#include "node/base/memory.h"
#include "tests/world/io/internal.h"

// Code that polls for the time to pass would never see it move.
#define TURNS_PER_MS 500

struct net_timer {
    TAILQ_ENTRY(net_timer) link;
    struct net_loop *loop;
    net_timer_fired *fired;
    void *context;
    int64_t deadline_ms; // on the host's monotonic clock
    uint64_t start;      // its number; 0: not running
};

struct net_wake {
    struct net_timer *timer;
    net_wake_woken *woken;
    void *context;
};

struct now host_now(const struct host *host)
{
    int64_t ms = the_world->elapsed_ms;
    return (struct now){.mono.ms = ms + host->mono_ahead_ms,
                        .wall.ms = ms + the_world->start_s * SECOND + host->wall_ahead_ms};
}

struct net_loop *host_loop(struct host *host)
{
    struct net_loop *loop = memory_new(1, sizeof(*loop));
    loop->host = host;
    TAILQ_INIT(&loop->running);
    TAILQ_INSERT_TAIL(&the_world->loops, loop, link);
    return loop;
}

struct net_proxy *net_loop_proxy(struct net_loop *loop)
{
    return &loop->proxy;
}

// For commands that a test runs, and for tasks that block.
struct net_loop *net_loop_new(void)
{
    const struct net_loop *caller = the_world->turning;
    return host_loop(caller != nullptr ? caller->host : world_host(the_world, "operator"));
}

// A task runs within a turn of its node, so that node has no further turn while the task blocks.
void net_loop_run(struct net_loop *loop)
{
    struct net_loop *caller = the_world->turning;
    int64_t until_ms = the_world->elapsed_ms + DAY;
    assert(caller != loop);
    if (caller != nullptr)
        caller->is_blocked = true;
    the_world->turning = nullptr;
    while (!loop->is_stopped && world_run_turn(the_world, until_ms))
        continue;
    loop->is_stopped = false;
    the_world->turning = caller;
    if (caller != nullptr)
        caller->is_blocked = false;
}

void net_loop_stop(struct net_loop *loop)
{
    loop->is_stopped = true;
}

static void fire(struct net_timer *timer)
{
    net_timer_stop(timer);
    if (timer->fired != nullptr)
        timer->fired(timer->context, net_loop_now(timer->loop));
}

void net_loop_free(struct net_loop *loop)
{
    if (loop == nullptr)
        return;
    connections_end(loop);
    const struct net_timer *first;
    while ((first = TAILQ_FIRST(&loop->running)) != nullptr &&
           first->deadline_ms <= net_loop_now(loop).mono.ms)
        fire(TAILQ_FIRST(&loop->running));
    assert(loop->timers_count == 0 && "an object on the loop was not freed before it");
    TAILQ_REMOVE(&the_world->loops, loop, link);
    free(loop);
}

// Timers that it starts fire in a later turn.
static void run_turn(struct world *world, struct net_loop *loop)
{
    uint64_t last_start = world->last_start;
    struct net_timer *timer;
    assert(world->turning == nullptr && "a callback must not advance the time");
    world->turning = loop;
    while (!loop->is_dead && (timer = TAILQ_FIRST(&loop->running)) != nullptr &&
           timer->start <= last_start && timer->deadline_ms <= net_loop_now(loop).mono.ms)
        fire(timer);
    assert(!loop->is_deferring && "the jobs of a slice must be out before the loop goes on");
    if (loop->turn_ended != nullptr && !loop->is_dead)
        loop->turn_ended(loop->turn_context, net_loop_now(loop));
    world->turning = nullptr;
    if (loop->is_stopped && loop->owner.stopped != nullptr)
        loop->owner.stopped(loop->owner.context);
}

bool world_run_turn(struct world *world, int64_t until_ms)
{
    struct net_loop *loop, *next = nullptr;
    int64_t next_ms = WORLD_NEVER;
    uint64_t next_start = 0;
    LIST_FOREACH(loop, &world->active_loops, active_link) {
        const struct net_timer *timer = TAILQ_FIRST(&loop->running);
        if (loop->is_starting || loop->is_blocked)
            continue;
        int64_t due_ms = timer->deadline_ms - loop->host->mono_ahead_ms;
        if (due_ms < next_ms || (due_ms == next_ms && timer->start < next_start)) {
            next = loop;
            next_ms = due_ms;
            next_start = timer->start;
        }
    }
    if (next == nullptr || next_ms > until_ms)
        return false;
    if (next_ms > world->elapsed_ms || ++world->turns_at_once == TURNS_PER_MS) {
        world->elapsed_ms = next_ms > world->elapsed_ms ? next_ms : world->elapsed_ms + 1;
        world->turns_at_once = 0;
    }
    run_turn(world, next);
    return true;
}

struct now net_loop_now(struct net_loop *loop)
{
    return host_now(loop->host);
}

void net_loop_renew_now(struct net_loop *loop)
{
    host_skip_time(loop->host, loop->host->long_turn_ms);
    loop->host->long_turn_ms = 0;
}

uint64_t net_clock_ns(void)
{
    return (uint64_t)(the_world->elapsed_ms + SECOND) * 1000000;
}

uint64_t net_loop_idle_ns(const struct net_loop *)
{
    return (uint64_t)the_world->elapsed_ms * 1000000;
}

struct wall_time net_wall_clock(void *)
{
    const struct net_loop *loop = the_world->turning;
    return host_now(loop != nullptr ? loop->host : &(struct host){.name = nullptr}).wall;
}

void net_loop_each_turn(struct net_loop *loop, net_turn_ended *turn_ended, void *context)
{
    loop->turn_ended = turn_ended;
    loop->turn_context = context;
}

bool net_loop_catch_signals(struct net_loop *, net_signal_caught *, void *)
{
    return true;
}

size_t net_open_files_max(void)
{
    return 1 << 20;
}

bool net_env_init(struct env *env, struct log *log)
{
    *env = the_world->env;
    env->log = log;
    return true;
}

struct net_timer *net_timer_new(struct net_loop *loop, net_timer_fired *fired, void *context)
{
    struct net_timer *timer = memory_new(1, sizeof(*timer));
    *timer = (struct net_timer){.loop = loop, .fired = fired, .context = context};
    loop->timers_count++;
    return timer;
}

void net_timer_stop(struct net_timer *timer)
{
    if (timer->start == 0)
        return;
    TAILQ_REMOVE(&timer->loop->running, timer, link);
    if (TAILQ_EMPTY(&timer->loop->running))
        LIST_REMOVE(timer->loop, active_link);
    timer->start = 0;
}

void net_timer_start(struct net_timer *timer, struct mono_time deadline)
{
    struct net_loop *loop = timer->loop;
    int64_t now_ms = net_loop_now(loop).mono.ms;
    net_timer_stop(timer);
    if (deadline.ms == MONO_NEVER.ms)
        return;
    timer->deadline_ms = deadline.ms > now_ms ? deadline.ms : now_ms;
    timer->start = ++the_world->last_start;
    struct net_timer *later = TAILQ_FIRST(&loop->running);
    if (later == nullptr)
        LIST_INSERT_HEAD(&the_world->active_loops, loop, active_link);
    while (later != nullptr && later->deadline_ms <= timer->deadline_ms)
        later = TAILQ_NEXT(later, link);
    if (later != nullptr)
        TAILQ_INSERT_BEFORE(later, timer, link);
    else
        TAILQ_INSERT_TAIL(&loop->running, timer, link);
}

void timer_start_in(struct net_timer *timer, int64_t ms)
{
    net_timer_start(timer, mono_after(net_loop_now(timer->loop).mono, ms));
}

void timer_hasten(struct net_timer *timer, int64_t ms)
{
    if (timer->start == 0 || timer->deadline_ms > net_loop_now(timer->loop).mono.ms + ms)
        timer_start_in(timer, ms);
}

void net_timer_free(struct net_timer *timer)
{
    if (timer == nullptr)
        return;
    net_timer_stop(timer);
    timer->loop->timers_count--;
    free(timer);
}

static void on_wake(void *context, struct now)
{
    struct net_wake *wake = context;
    wake->woken(wake->context);
}

struct net_wake *net_wake_new(struct net_loop *loop, net_wake_woken *woken, void *context)
{
    struct net_wake *wake = memory_new(1, sizeof(*wake));
    *wake = (struct net_wake){net_timer_new(loop, on_wake, wake), woken, context};
    return wake;
}

void net_wake_send(struct net_wake *wake)
{
    timer_hasten(wake->timer, 0);
}

void net_wake_free(struct net_wake *wake)
{
    if (wake != nullptr)
        net_timer_free(wake->timer);
    free(wake);
}
