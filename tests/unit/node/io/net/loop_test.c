// The loop: timers, wake-ups from threads, signals, clocks, random numbers.
#include "node/io/net/loop.h"
#include <pthread.h>
#include <signal.h>
#include <string.h>
#include "tests/support/unit.h"

struct trace {
    struct net_loop *loop;
    struct net_timer *timers[3];
    char text[32];
    int turns;
};

static void note(struct trace *trace, char letter)
{
    size_t size = strlen(trace->text);
    assert_true(size + 1 < sizeof(trace->text));
    trace->text[size] = letter;
}

static void fire_a(void *context, struct now)
{
    note(context, 'a');
}

static void fire_b(void *context, struct now)
{
    note(context, 'b');
}

static void fire_last(void *context, struct now)
{
    struct trace *trace = context;
    note(trace, '.');
    net_loop_stop(trace->loop);
}

static struct mono_time after(struct net_loop *loop, int64_t ms)
{
    return (struct mono_time){net_loop_now(loop).mono.ms + ms};
}

UNIT_TEST(timers_fire_in_the_order_of_their_deadlines)
{
    struct trace trace = {.loop = net_loop_new()};
    trace.timers[0] = net_timer_new(trace.loop, fire_a, &trace);
    trace.timers[1] = net_timer_new(trace.loop, fire_b, &trace);
    trace.timers[2] = net_timer_new(trace.loop, fire_last, &trace);
    net_timer_start(trace.timers[2], after(trace.loop, 30));
    net_timer_start(trace.timers[0], after(trace.loop, 20));
    net_timer_start(trace.timers[1], after(trace.loop, 1));
    net_loop_run(trace.loop);
    assert_string_equal(trace.text, "ba.");
    for (size_t i = 0; i < 3; i++)
        net_timer_free(trace.timers[i]);
    net_loop_free(trace.loop);
}

UNIT_TEST(deadline_at_the_beginning_of_time_is_due_at_once)
{
    struct trace trace = {.loop = net_loop_new()};
    trace.timers[0] = net_timer_new(trace.loop, fire_a, &trace);
    trace.timers[2] = net_timer_new(trace.loop, fire_last, &trace);
    net_timer_start(trace.timers[0], (struct mono_time){INT64_MIN});
    net_timer_start(trace.timers[2], after(trace.loop, 20));
    net_loop_run(trace.loop);
    assert_string_equal(trace.text, "a.");
    net_timer_free(trace.timers[0]);
    net_timer_free(trace.timers[2]);
    net_loop_free(trace.loop);
}

UNIT_TEST(timer_that_is_moved_fires_once_and_a_stopped_one_never)
{
    struct trace trace = {.loop = net_loop_new()};
    trace.timers[0] = net_timer_new(trace.loop, fire_a, &trace);
    trace.timers[1] = net_timer_new(trace.loop, fire_b, &trace);
    trace.timers[2] = net_timer_new(trace.loop, fire_last, &trace);
    net_timer_start(trace.timers[0], after(trace.loop, 0));
    net_timer_start(trace.timers[0], after(trace.loop, 5));
    net_timer_start(trace.timers[1], after(trace.loop, 2));
    net_timer_start(trace.timers[1], MONO_NEVER);
    net_timer_start(trace.timers[2], after(trace.loop, 20));
    net_loop_run(trace.loop);
    assert_string_equal(trace.text, "a.");
    for (size_t i = 0; i < 3; i++)
        net_timer_free(trace.timers[i]);
    net_loop_free(trace.loop);
}

static void fire_and_free(void *context, struct now)
{
    struct trace *trace = context;
    net_timer_free(trace->timers[0]);
    note(trace, 'f');
}

UNIT_TEST(timer_may_be_freed_by_its_own_callback)
{
    struct trace trace = {.loop = net_loop_new()};
    trace.timers[0] = net_timer_new(trace.loop, fire_and_free, &trace);
    net_timer_start(trace.timers[0], (struct mono_time){}); // long past
    net_loop_run(trace.loop);                               // ends: nothing is left
    assert_string_equal(trace.text, "f");
    net_loop_free(trace.loop);
}

struct pieces {
    struct trace trace;
    struct net_wake *wake;
    int left;
};

static void do_piece(void *context, struct now now)
{
    struct pieces *pieces = context;
    note(&pieces->trace, 'a');
    if (pieces->left == 4)
        net_wake_send(pieces->wake);
    pieces->left--;
    if (pieces->left > 0)
        net_timer_start(pieces->trace.timers[0], now.mono);
    else
        net_loop_stop(pieces->trace.loop);
}

static void hear(void *context)
{
    struct pieces *pieces = context;
    note(&pieces->trace, '!');
}

UNIT_TEST(who_calls_is_heard_between_the_pieces_of_a_timers_work)
{
    struct pieces pieces = {.trace.loop = net_loop_new(), .left = 4};
    pieces.wake = net_wake_new(pieces.trace.loop, hear, &pieces);
    pieces.trace.timers[0] = net_timer_new(pieces.trace.loop, do_piece, &pieces);
    net_timer_start(pieces.trace.timers[0], after(pieces.trace.loop, 1));
    net_loop_run(pieces.trace.loop);
    assert_string_equal(pieces.trace.text, "a!aaa");
    net_timer_free(pieces.trace.timers[0]);
    net_wake_free(pieces.wake);
    net_loop_free(pieces.trace.loop);
}

static void start_others(void *context, struct now now)
{
    struct trace *trace = context;
    for (size_t i = 0; i < 3; i++)
        net_timer_start(trace->timers[i], now.mono);
    net_timer_stop(trace->timers[0]);
    net_timer_free(trace->timers[1]);
    trace->timers[1] = nullptr;
}

UNIT_TEST(timers_started_for_now_can_be_stopped_and_freed)
{
    struct trace trace = {.loop = net_loop_new()};
    struct net_timer *first = net_timer_new(trace.loop, start_others, &trace);
    trace.timers[0] = net_timer_new(trace.loop, fire_a, &trace);
    trace.timers[1] = net_timer_new(trace.loop, fire_b, &trace);
    trace.timers[2] = net_timer_new(trace.loop, fire_last, &trace);
    net_timer_start(first, after(trace.loop, 1));
    net_loop_run(trace.loop);
    assert_string_equal(trace.text, ".");
    net_timer_free(first);
    net_timer_free(trace.timers[0]);
    net_timer_free(trace.timers[2]);
    net_loop_free(trace.loop);
}

static void count_turn(void *context, struct now)
{
    struct trace *trace = context;
    trace->turns++;
}

UNIT_TEST(end_of_turn_is_called_before_the_loop_sleeps)
{
    struct trace trace = {.loop = net_loop_new()};
    struct net_timer *timer = net_timer_new(trace.loop, fire_last, &trace);
    net_loop_each_turn(trace.loop, count_turn, &trace);
    net_timer_start(timer, after(trace.loop, 10));
    net_loop_run(trace.loop);
    assert_true(trace.turns >= 1 && trace.turns < 20);
    net_timer_free(timer);
    net_loop_free(trace.loop);
}

struct bell {
    struct net_loop *loop;
    struct net_wake *wake;
    int rung;
};

static void *ring_from_thread(void *context)
{
    struct bell *bell = context;
    for (int i = 0; i < 100; i++)
        net_wake_send(bell->wake);
    return nullptr;
}

static void on_bell(void *context)
{
    struct bell *bell = context;
    bell->rung++;
    net_loop_stop(bell->loop);
}

UNIT_TEST(sleep_is_no_work)
{
    struct trace trace = {.loop = net_loop_new()};
    trace.timers[2] = net_timer_new(trace.loop, fire_last, &trace);
    assert_int_equal(net_loop_idle_ns(trace.loop), 0);
    // Not all 50 ms: libuv 1.50 does not count the time that it slept before a signal.
    const uint64_t least_ns = 20000000;
    uint64_t idle_ns = 0;
    // A busy machine can withhold the processor for most of a round, before the loop sleeps.
    for (int round = 0; round < 10 && idle_ns < least_ns; round++) {
        uint64_t begin_ns = net_clock_ns(), before_ns = net_loop_idle_ns(trace.loop);
        net_timer_start(trace.timers[2], after(trace.loop, 50));
        net_loop_run(trace.loop);
        idle_ns = net_loop_idle_ns(trace.loop) - before_ns;
        assert_in_range(idle_ns, 0, net_clock_ns() - begin_ns);
    }
    assert_true(idle_ns >= least_ns);
    net_timer_free(trace.timers[2]);
    net_loop_free(trace.loop);
}

UNIT_TEST(another_thread_wakes_the_loop)
{
    struct bell bell = {.loop = net_loop_new()};
    pthread_t thread;
    bell.wake = net_wake_new(bell.loop, on_bell, &bell);
    assert_int_equal(pthread_create(&thread, nullptr, ring_from_thread, &bell), 0);
    net_loop_run(bell.loop);
    pthread_join(thread, nullptr);
    assert_true(bell.rung >= 1 && bell.rung <= 100);
    net_wake_free(bell.wake);
    net_loop_free(bell.loop);
}

struct caught {
    struct net_loop *loop;
    enum net_signal signals[3];
    size_t count;
};

static void on_signal(void *context, enum net_signal which)
{
    struct caught *caught = context;
    static const int next[3] = {SIGTERM, SIGHUP, 0};
    caught->signals[caught->count] = which;
    int number = next[caught->count++];
    if (number == 0) {
        net_loop_stop(caught->loop);
        return;
    }
    raise(number);
}

static void raise_first(void *, struct now)
{
    raise(SIGINT);
}

UNIT_TEST(signals_come_as_calls_on_the_loop)
{
    struct caught caught = {.loop = net_loop_new()};
    struct net_timer *timer = net_timer_new(caught.loop, raise_first, nullptr);
    struct net_timer *keep = net_timer_new(caught.loop, fire_last, nullptr);
    net_timer_start(keep, after(caught.loop, 60000));
    assert_true(net_loop_catch_signals(caught.loop, on_signal, &caught));
    net_timer_start(timer, after(caught.loop, 0));
    net_loop_run(caught.loop);
    assert_int_equal(caught.count, 3);
    assert_int_equal(caught.signals[0], NET_SIGNAL_INTERRUPT);
    assert_int_equal(caught.signals[1], NET_SIGNAL_TERMINATE);
    assert_int_equal(caught.signals[2], NET_SIGNAL_HANGUP);
    net_timer_free(timer);
    net_timer_free(keep);
    net_loop_free(caught.loop);
}

UNIT_TEST(system_randomness_differs_from_call_to_call)
{
    struct env env;
    struct log *log = log_new_silent();
    uint8_t a[32] = {};
    uint8_t b[32] = {};
    assert_true(net_env_init(&env, log));
    env_random_bytes(&env, a, sizeof(a));
    env_random_bytes(&env, b, sizeof(b));
    assert_memory_not_equal(a, b, sizeof(a));
    assert_ptr_equal(env.log, log);
    log_free(log);
}

UNIT_TEST(wall_clock_is_after_2020_and_now_agrees_with_it)
{
    struct net_loop *loop = net_loop_new();
    int64_t wall_ms = net_wall_clock(nullptr).ms;
    int64_t now_ms = net_loop_now(loop).wall.ms;
    assert_true(wall_ms > 1577836800000);
    assert_true(now_ms - wall_ms < 1000 && wall_ms - now_ms < 1000);
    net_loop_free(loop);
}

UNIT_TEST(renewed_clocks_are_of_the_same_moment)
{
    struct net_loop *loop = net_loop_new();
    net_loop_renew_now(loop);
    int64_t renewed_ms = net_wall_clock(nullptr).ms;
    while (net_wall_clock(nullptr).ms == renewed_ms)
        continue; // work of at most a millisecond
    assert_true(net_loop_now(loop).wall.ms <= renewed_ms);
    net_loop_free(loop);
}
