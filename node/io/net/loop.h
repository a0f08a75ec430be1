// The event loop of a program: time, timers, signals and wake-ups from other threads. One thread
// runs it and owns its objects; only net_wake_send may be called from other threads. Callbacks run
// in a later turn, never inside a call made by their receiver. node/io is the only layer that
// uses libuv.
#ifndef SHOAL_NODE_IO_NET_LOOP_H
#define SHOAL_NODE_IO_NET_LOOP_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/env.h"
#include "node/base/telemetry/log.h"
#include "node/base/time.h"

struct net_loop;

// nullptr if the system lacks resources; errno names them. Makes the process ignore SIGPIPE.
struct net_loop *net_loop_new(void);
// Runs until net_loop_stop, or until no event is possible any more.
void net_loop_run(struct net_loop *loop);
// Makes net_loop_run return after the current turn. Call it from the loop's thread.
void net_loop_stop(struct net_loop *loop);
// All objects on the loop must have been freed or closed before. Pending callbacks (closed
// connections, cancelled look-ups of names) run inside this call.
void net_loop_free(struct net_loop *loop);
// Both clocks, read once per turn.
struct now net_loop_now(struct net_loop *loop);
// Reads the clocks again within a turn that took long.
void net_loop_renew_now(struct net_loop *loop);

// The loop's proxy state (proxy.h); never nullptr.
struct net_proxy *net_loop_proxy(struct net_loop *loop);

// The current monotonic time in nanoseconds, for measuring durations. Its zero differs from that of
// mono_time.
uint64_t net_clock_ns(void);
// Time that the loop has slept since its start, in nanoseconds. It was busy at all other times.
uint64_t net_loop_idle_ns(const struct net_loop *loop);

// Sets the callback at the end of each turn, before the loop sleeps: used to ask engines for their
// next deadline and to start timers. One callback per loop; nullptr removes it.
typedef void net_turn_ended(void *context, struct now now);
void net_loop_each_turn(struct net_loop *loop, net_turn_ended *turn_ended, void *context);

// A one-shot timer. If `fired` is nullptr, it only causes a turn of the loop.
struct net_timer;
typedef void net_timer_fired(void *context, struct now now);
struct net_timer *net_timer_new(struct net_loop *loop, net_timer_fired *fired, void *context);
// Fires once at the deadline, or in the next turn if it has passed. Restarts a running timer.
// MONO_NEVER stops it.
void net_timer_start(struct net_timer *timer, struct mono_time deadline);
void net_timer_stop(struct net_timer *timer);
void net_timer_free(struct net_timer *timer); // may be called from its own callback

enum net_signal {
    NET_SIGNAL_INTERRUPT, // SIGINT: Ctrl-C
    NET_SIGNAL_TERMINATE, // SIGTERM
    NET_SIGNAL_HANGUP,    // SIGHUP: reload
};
typedef void net_signal_caught(void *context, enum net_signal which);
// Calls `caught` for the three signals instead of ending the process. Once per loop; false on
// failure.
bool net_loop_catch_signals(struct net_loop *loop, net_signal_caught *caught, void *context);

// Wakes the loop from any thread. Several calls in quick succession may lead to one call of
// `woken`.
struct net_wake;
typedef void net_wake_woken(void *context);
// nullptr if the system lacks resources.
struct net_wake *net_wake_new(struct net_loop *loop, net_wake_woken *woken, void *context);
void net_wake_send(struct net_wake *wake); // from any thread; never blocks
void net_wake_free(struct net_wake *wake); // only when no other thread can use it

// Raises the soft limit of open files to the hard one and returns it.
size_t net_open_files_max(void);

// Fills in random numbers (libsodium) and the given log. False if the system provides no random
// numbers.
bool net_env_init(struct env *env, struct log *log);
// The wall clock for log_new; context is not used.
log_clock net_wall_clock;

#endif
