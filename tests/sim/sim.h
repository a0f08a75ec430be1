// A simulated network with a virtual clock, for engines without I/O: regions, queued up-links,
// lost, delayed and duplicated datagrams, ordered streams, NAT, partitions, crashes, wrong clocks.
//
// A run depends on its seed only; a trace hash covers every delivery. The simulation does not
// interpret the bytes.
#ifndef SHOAL_TESTS_SIM_SIM_H
#define SHOAL_TESTS_SIM_SIM_H

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include "dht/transport/endpoint.h"
#include "node/base/env.h"
#include "node/base/time.h"
#include "tests/sim/events.h"
#include "tests/sim/geography.h"
#include "tests/sim/random.h"
#include "tests/sim/router_habit.h"

#define SIM_PORT        8400
#define SIM_START_SECS  1700000000
#define SIM_MONO_MS     1000 // monotonic clock at the start
#define SIM_SYN_WAIT_US 6000000

struct sim;
struct host;
struct pipe;

// Reachability of a host. A full cone accepts datagrams once the host has sent any; a
// port-restricted one only from endpoints the host has sent to; a symmetric one also shows every
// peer another port. A stream passes a NAT only at a mapping, or by a punch between two hosts that
// keep their ports.
enum nat { NAT_NONE, NAT_FULL_CONE, NAT_PORT_RESTRICTED, NAT_SYMMETRIC };

// Interface between the simulation and an engine. Functions that are never needed may be nullptr.
// The engine assigns the numbers of streams.
struct engine {
    void (*datagram)(void *context, const struct endpoint *from, const uint8_t *data, size_t size,
                     struct now now);
    uint32_t (*accepted)(void *context, const struct endpoint *from, struct now now); // 0: refused
    void (*connected)(void *context, uint32_t stream, struct now now);
    void (*received)(void *context, uint32_t stream, const uint8_t *data, size_t size,
                     struct now now);
    void (*drained)(void *context, uint32_t stream, struct now now);
    void (*closed)(void *context, uint32_t stream, struct now now);
    void (*tick)(void *context, struct now now);
    struct mono_time (*next_deadline)(const void *context);
    // Prefetches the memory that the next call will read. nullptr if it is small.
    void (*fetch)(const void *context);
};

// Prefetches memory into the cache.
static inline void sim_fetch(const void *memory, size_t size)
{
    for (size_t at = 0; at < size; at += 64)
        __builtin_prefetch((const char *)memory + at);
}

struct host_stream {
    uint32_t number;
    uint8_t side;
    struct pipe *pipe;
};

// An endpoint to which a host behind a NAT has recently sent datagrams.
struct nat_entry {
    struct endpoint to;
    int64_t sent_us;
    int64_t mapped_until_us; // it uses the mapped port, so answers leave from there
};

struct host {
    struct sim *sim;
    uint32_t index;
    struct endpoint endpoint; // as seen by others
    struct place place;
    enum nat nat;
    enum router_habit habit;
    unsigned partition;     // hosts of different partitions cannot reach each other
    int64_t clock_error_ms; // of the wall clock
    unsigned life;          // number of starts
    bool is_up;
    const struct engine *engine;
    void *context;
    struct random random;
    struct env env;
    int64_t tick_us;   // of its pending tick; INT64_MAX: none
    int64_t uplink_us; // when the up-link is free again
    int64_t busy_us;   // when its processor is free again
    struct host_stream *streams;
    size_t streams_count;
    size_t streams_capacity;
    struct nat_entry *nat_entries;
    int64_t nat_sent_us; // last datagram to any host
    uint64_t datagrams_sent;
    uint64_t bytes_sent;
    uint64_t bytes_received;
    uint64_t proofs_checked; // proof-of-work hashes that its engine has computed
};

struct sim_options {
    uint64_t seed;
    unsigned loss_permille; // for datagrams and for the segments of streams
    unsigned reorder_permille;
    unsigned duplicate_permille;
    int64_t uplink_bits; // per second; 0: 20 Mbit/s
    bool has_log;        // the hosts log to standard error
    FILE *trace;         // one line per delivery, or nullptr
};

struct sim {
    struct sim_options options;
    struct random random;
    struct events events;
    int64_t now_us;
    struct host **hosts;
    size_t hosts_count;
    size_t hosts_capacity;
    uint32_t *by_address; // hash table of host indexes + 1
    size_t by_address_size;
    struct log *log;
    uint64_t (*count_proofs)(
        void);        // proof-of-work hashes of all hosts so far; nullptr: not counted
    uint64_t trace;   // hash of all deliveries so far
    uint64_t handled; // events that had an effect
    uint64_t delivered;
    uint64_t dropped_queue; // dropped because the queue of the up-link was full
    uint64_t dropped_loss;
    uint64_t dropped_nat;
};

struct sim *sim_new(const struct sim_options *options);
void sim_free(struct sim *sim);

struct host_options {
    enum nat nat;
    enum router_habit habit; // any but HABIT_OPEN replaces `nat`
    struct ip address;       // no family: an address in a /16 of its own
    uint16_t port;           // 0: SIM_PORT
    int64_t clock_error_ms;
};
struct host *sim_add_host(struct sim *sim, const struct host_options *options);
// The host at this endpoint, or nullptr.
struct host *sim_find(const struct sim *sim, const struct endpoint *endpoint);
// Its address with the mapped port, or else with the listening one.
struct endpoint host_outside(const struct host *host);
// Whether unsolicited streams to that endpoint arrive.
bool host_is_reachable(const struct host *host);

struct now sim_now(const struct host *host);
// Handles all events up to this time.
void sim_run_until(struct sim *sim, int64_t at_us);
void sim_run_ms(struct sim *sim, int64_t ms);
// Runs for at most `ms` while `is_waiting`, checked every 10 ms, is true. False on time-out.
bool sim_run_while(struct sim *sim, int64_t ms, bool (*is_waiting)(void *context), void *context);
// Calls `run` once at this time. For a host: only if it has not been stopped or restarted by then.
void sim_at(struct sim *sim, int64_t at_us, void (*run)(void *context), void *context);
void host_at(struct host *host, int64_t at_us, void (*run)(void *context), void *context);

// Starts an engine on the host; context is borrowed until host_stop.
void host_start(struct host *host, const struct engine *engine, void *context);
enum host_stop { HOST_CRASHES, HOST_VANISHES }; // peers see their streams close, or go silent
void host_stop(struct host *host, enum host_stop how);
// Call after using the engine from outside the simulation: reads its next deadline.
void host_wake(struct host *host);
// Keeps the processor busy for this time. Returns when it will be done.
int64_t host_work(struct host *host, int64_t us);

// Output of engines.
void host_send(struct host *host, const struct endpoint *to, const uint8_t *data, size_t size);
void host_connect(struct host *host, uint32_t stream, const struct endpoint *to,
                  bool is_from_listener);
// Returns the number of bytes waiting for the stream's window.
size_t host_write(struct host *host, uint32_t stream, const uint8_t *data, size_t size);
void host_close(struct host *host, uint32_t stream, bool is_graceful);

#endif
