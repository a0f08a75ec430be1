#include "tests/sim/sim.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/telemetry/log.h"
#include "tests/sim/mix.h"
#include "tests/sim/sim_state.h"

#define UPLINK_BITS  20000000
#define WIDE_COUNT   20480 // number of /16 networks: 20.0 to 99.255
#define JITTER_PARTS 32    // jitter is at most this part of a path's delay
#define POLL_US      10000
#define SIM_STREAMS  1u // random sequence of the simulation; hosts begin at 2

struct timer {
    void (*run)(void *context);
    void *context;
    struct host *host; // nullptr: an event of the simulation
    unsigned life;
};

static void *or_abort(void *memory)
{
    if (memory == nullptr)
        abort();
    return memory;
}

struct sim *sim_new(const struct sim_options *options)
{
    struct sim *sim = or_abort(calloc(1, sizeof *sim));
    sim->options = *options;
    if (sim->options.uplink_bits == 0)
        sim->options.uplink_bits = UPLINK_BITS;
    random_init(&sim->random, options->seed, SIM_STREAMS);
    sim->log = log_new_silent();
    sim->by_address_size = 1024;
    sim->by_address = or_abort(calloc(sim->by_address_size, sizeof sim->by_address[0]));
    return sim;
}

static void drop(const struct event *event)
{
    switch (event->kind) {
    case EVENT_TICK:
        return;
    case EVENT_DATAGRAM:
        datagram_drop(event);
        return;
    case EVENT_SYN:
    case EVENT_CONNECTED:
    case EVENT_CHUNK:
    case EVENT_WINDOW:
    case EVENT_FIN:
        pipe_drop(event);
        return;
    case EVENT_TIMER:
        free(event->what);
        return;
    }
}

void sim_free(struct sim *sim)
{
    for (size_t i = 0; i < sim->hosts_count; i++) {
        if (sim->hosts[i]->is_up)
            host_stop(sim->hosts[i], HOST_VANISHES);
    }
    while (events_first(&sim->events) != nullptr) {
        struct event event = events_pop(&sim->events);
        drop(&event);
    }
    events_clear(&sim->events);
    for (size_t i = 0; i < sim->hosts_count; i++) {
        if (sim->options.has_log)
            log_free(sim->hosts[i]->env.log);
        free(sim->hosts[i]->streams);
        free(sim->hosts[i]->nat_entries);
        free(sim->hosts[i]);
    }
    free(sim->hosts);
    free(sim->by_address);
    log_free(sim->log);
    free(sim);
}

static size_t slot_of(const struct sim *sim, const struct endpoint *endpoint)
{
    uint64_t value = endpoint->port;
    for (unsigned i = 0; i < 4; i++)
        value = value << 8 | endpoint->address.bytes[i];
    return (size_t)((value * 0x9e3779b97f4a7c15u) >> 24) % sim->by_address_size;
}

static void index_host(struct sim *sim, const struct host *host)
{
    size_t slot = slot_of(sim, &host->endpoint);
    while (sim->by_address[slot] != 0)
        slot = (slot + 1) % sim->by_address_size;
    sim->by_address[slot] = host->index + 1;
}

static void grow(struct sim *sim)
{
    if (sim->hosts_count == sim->hosts_capacity) {
        sim->hosts_capacity = sim->hosts_capacity == 0 ? 64 : 2 * sim->hosts_capacity;
        sim->hosts = or_abort(realloc(sim->hosts, sim->hosts_capacity * sizeof sim->hosts[0]));
    }
    assert(sim->by_address_size > 0);
    if (3 * sim->hosts_count < sim->by_address_size)
        return;
    free(sim->by_address);
    sim->by_address_size *= 4;
    sim->by_address = or_abort(calloc(sim->by_address_size, sizeof sim->by_address[0]));
    for (size_t i = 0; i < sim->hosts_count; i++)
        index_host(sim, sim->hosts[i]);
}

struct endpoint host_outside(const struct host *host)
{
    struct endpoint outside = host->endpoint;
    outside.port += habit_traits(host->habit)->port_offset;
    return outside;
}

bool host_is_reachable(const struct host *host)
{
    return host->habit == HABIT_OPEN ? host->nat == NAT_NONE : habit_is_reachable(host->habit);
}

bool host_admits(const struct host *host, uint16_t port)
{
    return host_is_reachable(host) && port == host_outside(host).port;
}

static bool is_at(const struct host *host, const struct endpoint *endpoint)
{
    // All ports of a symmetric NAT belong to the host behind it.
    bool is_any_port = host->nat == NAT_SYMMETRIC;
    return ip_equal(&host->endpoint.address, &endpoint->address) &&
           (is_any_port || host->endpoint.port == endpoint->port ||
            host_outside(host).port == endpoint->port);
}

struct host *sim_find(const struct sim *sim, const struct endpoint *endpoint)
{
    struct endpoint own_port = {endpoint->address, SIM_PORT};
    const struct endpoint *tries[] = {endpoint, &own_port};
    for (unsigned i = 0; i < 2 && endpoint->address.family == IP_V4; i++) {
        size_t slot = slot_of(sim, tries[i]);
        for (; sim->by_address[slot] != 0; slot = (slot + 1) % sim->by_address_size) {
            struct host *host = sim->hosts[sim->by_address[slot] - 1];
            if (is_at(host, endpoint))
                return host;
        }
    }
    return nullptr;
}

static struct ip address_of(size_t index)
{
    size_t wide = index % WIDE_COUNT;
    uint8_t bytes[4] = {(uint8_t)(20 + wide / 256), (uint8_t)(wide % 256),
                        (uint8_t)(1 + index / WIDE_COUNT), 1};
    return ip_v4(bytes);
}

static void print_line(void *context, enum log_level, const char *line, size_t size)
{
    const struct host *host = context;
    fprintf(stderr, "%u %.*s", host->index, (int)size, line);
}

static struct wall_time wall_of(void *context)
{
    return sim_now(context).wall;
}

struct host *sim_add_host(struct sim *sim, const struct host_options *options)
{
    struct host *host = or_abort(calloc(1, sizeof *host));
    bool has_address = options->address.family != IP_NONE;
    host->sim = sim;
    host->index = (uint32_t)sim->hosts_count;
    host->endpoint.address = has_address ? options->address : address_of(host->index);
    host->endpoint.port = options->port == 0 ? SIM_PORT : options->port;
    host->nat = options->nat;
    host->habit = options->habit;
    if (host->habit != HABIT_OPEN)
        host->nat = host->habit == HABIT_CARRIER ? NAT_SYMMETRIC : NAT_PORT_RESTRICTED;
    host->clock_error_ms = options->clock_error_ms;
    host->tick_us = INT64_MAX;
    random_init(&host->random, sim->options.seed, SIM_STREAMS + 1 + host->index);
    host->place = geography_place(&host->random);
    host->env = (struct env){random_fill, &host->random, sim->log};
    if (sim->options.has_log)
        host->env.log = log_new(LOG_DEBUG, LOG_FORM_TEXT, print_line, wall_of, host);
    grow(sim);
    sim->hosts[sim->hosts_count++] = host;
    index_host(sim, host);
    return host;
}

struct now sim_now(const struct host *host)
{
    int64_t ms = host->sim->now_us / 1000;
    int64_t wall_ms = (int64_t)SIM_START_SECS * 1000 + ms + host->clock_error_ms;
    return (struct now){{SIM_MONO_MS + ms}, {wall_ms}};
}

void host_start(struct host *host, const struct engine *engine, void *context)
{
    assert(!host->is_up);
    host->life++;
    host->is_up = true;
    host->engine = engine;
    host->context = context;
    host->busy_us = host->sim->now_us;
    host_wake(host);
}

void host_stop(struct host *host, enum host_stop how)
{
    assert(host->is_up);
    pipes_stop(host, how == HOST_VANISHES);
    host->is_up = false;
    host->context = nullptr;
    host->tick_us = INT64_MAX;
    host->life++;
}

void host_wake(struct host *host)
{
    struct sim *sim = host->sim;
    if (!host->is_up)
        return;
    struct mono_time deadline = host->engine->next_deadline(host->context);
    if (deadline.ms == MONO_NEVER.ms)
        return;
    // An overdue deadline is due now.
    bool is_due = deadline.ms <= sim_now(host).mono.ms;
    int64_t at_us = is_due ? sim->now_us : (deadline.ms - SIM_MONO_MS) * 1000;
    if (at_us >= host->tick_us)
        return;
    host->tick_us = at_us;
    events_push(&sim->events,
                (struct event){.at_us = at_us, .host = host->index, .kind = EVENT_TICK});
}

int64_t host_work(struct host *host, int64_t us)
{
    if (host->busy_us < host->sim->now_us)
        host->busy_us = host->sim->now_us;
    host->busy_us += us;
    return host->busy_us;
}

void sim_at(struct sim *sim, int64_t at_us, void (*run)(void *context), void *context)
{
    struct timer *timer = or_abort(malloc(sizeof *timer));
    *timer = (struct timer){run, context, nullptr, 0};
    events_push(&sim->events, (struct event){.at_us = at_us, .what = timer, .kind = EVENT_TIMER});
}

void host_at(struct host *host, int64_t at_us, void (*run)(void *context), void *context)
{
    struct timer *timer = or_abort(malloc(sizeof *timer));
    *timer = (struct timer){run, context, host, host->life};
    events_push(
        &host->sim->events,
        (struct event){.at_us = at_us, .what = timer, .host = host->index, .kind = EVENT_TIMER});
}

static void run_timer(struct sim *sim, const struct event *event)
{
    struct timer timer = *(struct timer *)event->what;
    free(event->what);
    if (timer.host != nullptr && timer.host->life != timer.life)
        return;
    sim->handled++;
    timer.run(timer.context);
    if (timer.host != nullptr)
        host_wake(timer.host);
}

// Only one tick per host counts; its deadline may have moved since.
static void run_tick(struct sim *sim, const struct event *event)
{
    struct host *host = sim->hosts[event->host];
    if (!host->is_up || event->at_us != host->tick_us)
        return;
    host->tick_us = INT64_MAX;
    struct mono_time deadline = host->engine->next_deadline(host->context);
    struct now now = sim_now(host);
    if (deadline.ms <= now.mono.ms) {
        sim->handled++;
        host->engine->tick(host->context, now);
    }
    host_wake(host);
}

static void run_event(struct sim *sim, const struct event *event)
{
    switch (event->kind) {
    case EVENT_TICK:
        run_tick(sim, event);
        return;
    case EVENT_DATAGRAM:
        sim->handled++;
        datagram_arrives(sim, event);
        return;
    case EVENT_SYN:
    case EVENT_CONNECTED:
    case EVENT_CHUNK:
    case EVENT_WINDOW:
    case EVENT_FIN:
        sim->handled++;
        pipe_event(sim, event);
        return;
    case EVENT_TIMER:
        run_timer(sim, event);
        return;
    }
}

// Prefetches the memory of the next event while one is being handled: thousands of nodes do not fit
// into the cache.
static void fetch_next(struct sim *sim)
{
    const struct event *next = events_first(&sim->events);
    if (next == nullptr || next->host >= sim->hosts_count)
        return;
    const struct host *host = sim->hosts[next->host];
    sim_fetch(next->what, 256);
    // One of these comes next.
    for (size_t i = 1; i <= 4 && i < sim->events.present.count; i++) {
        if (next[i].host < sim->hosts_count)
            sim_fetch(sim->hosts[next[i].host], sizeof *host);
    }
    if (host->is_up && host->engine->fetch != nullptr)
        host->engine->fetch(host->context);
}

static uint64_t proofs_checked(const struct sim *sim)
{
    return sim->count_proofs == nullptr ? 0 : sim->count_proofs();
}

void sim_run_until(struct sim *sim, int64_t at_us)
{
    const struct event *next;
    while ((next = events_first(&sim->events)) != nullptr && next->at_us <= at_us) {
        struct event event = events_pop(&sim->events);
        fetch_next(sim);
        sim->now_us = event.at_us;
        uint64_t checked = proofs_checked(sim);
        run_event(sim, &event);
        if (event.kind != EVENT_TIMER && proofs_checked(sim) != checked)
            sim->hosts[event.host]->proofs_checked += proofs_checked(sim) - checked;
    }
    if (at_us > sim->now_us)
        sim->now_us = at_us;
}

void sim_run_ms(struct sim *sim, int64_t ms)
{
    sim_run_until(sim, sim->now_us + 1000 * ms);
}

bool sim_run_while(struct sim *sim, int64_t ms, bool (*is_waiting)(void *context), void *context)
{
    int64_t end_us = sim->now_us + 1000 * ms;
    while (is_waiting(context)) {
        if (sim->now_us >= end_us)
            return false;
        sim_run_until(sim, sim->now_us + POLL_US);
    }
    return true;
}

int64_t uplink_send(struct host *host, size_t size, int64_t queue_us)
{
    struct sim *sim = host->sim;
    int64_t start_us = host->uplink_us > sim->now_us ? host->uplink_us : sim->now_us;
    if (start_us - sim->now_us > queue_us)
        return INT64_MAX;
    host->uplink_us = start_us + (int64_t)size * 8000000 / sim->options.uplink_bits;
    return host->uplink_us;
}

int64_t path_us(struct sim *sim, const struct host *from, const struct host *to)
{
    int64_t us = geography_delay_us(&from->place, &to->place);
    return us + (int64_t)random_below(&sim->random, (uint64_t)(us / JITTER_PARTS) + 1);
}

void sim_trace(struct sim *sim, const struct event *event, const uint8_t *data, size_t size)
{
    uint64_t content = mix_bytes(0, data, size);
    sim->delivered++;
    sim->trace = mix_number(sim->trace, (uint64_t)event->at_us);
    sim->trace = mix_number(sim->trace, (uint64_t)event->host << 8 | event->kind);
    sim->trace = mix_number(sim->trace, content);
    if (sim->options.trace != nullptr)
        fprintf(sim->options.trace, "%lld %u %u %zu %016llx\n", (long long)event->at_us,
                event->host, event->kind, size, (unsigned long long)content);
}
