// Streams: ordered pipes that open in one round trip. They start slowly, with ten segments,
// doubling each round trip, and again after a pause. Losses appear as delay. A partition stops
// them; they continue if it ends before an engine closes them.
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "tests/sim/sim_state.h"

#define SEGMENT         1448
#define SEGMENT_HEADERS 52 // of IP and TCP
#define CHUNK_MAX       (10 * SEGMENT)
#define WINDOW_MIN      (10 * SEGMENT)
#define WINDOW_MAX      (512u << 10)
#define ACKS_MAX        64
#define IDLE_US         1000000 // after a longer pause, the window is small again
#define RESEND_LEAST_US 200000
#define CUT_RETRY_US    1000000

struct chunk {
    struct chunk *next;
    size_t size;
    uint8_t data[];
};

struct queue {
    struct chunk *first;
    struct chunk **end;
};

struct ack {
    int64_t at_us;
    size_t size;
};

// One direction of a stream.
struct way {
    struct queue unsent;
    struct queue travelling;
    size_t unsent_size;
    size_t in_flight;
    size_t window;
    int64_t arrival_us; // of the last byte sent
    int64_t sent_us;
    struct ack acks[ACKS_MAX];
    unsigned acks_first;
    unsigned acks_count;
    bool is_waiting; // an EVENT_WINDOW is pending
    bool was_full;   // `drained` must be called
    bool is_ending;  // a FIN follows the last byte
    bool has_ended;
};

struct pipe {
    unsigned references; // pending events and open ends
    struct host *hosts[2];
    uint32_t streams[2];
    bool is_open[2];
    uint16_t port;      // the dialled one
    bool is_punch;      // its SYN has the caller's listening port, and is still unanswered
    bool is_up;         // the connection was accepted
    struct way ways[2]; // indexed by the sending side
};

static void queue_add(struct queue *queue, struct chunk *chunk)
{
    chunk->next = nullptr;
    *queue->end = chunk;
    queue->end = &chunk->next;
}

static struct chunk *queue_take(struct queue *queue)
{
    struct chunk *chunk = queue->first;
    if (chunk == nullptr)
        return nullptr;
    queue->first = chunk->next;
    if (queue->first == nullptr)
        queue->end = &queue->first;
    return chunk;
}

static void queue_clear(struct queue *queue)
{
    struct chunk *chunk;
    while ((chunk = queue_take(queue)) != nullptr)
        free(chunk);
}

static void release(struct pipe *pipe)
{
    assert(pipe->references > 0);
    if (--pipe->references > 0)
        return;
    for (unsigned side = 0; side < 2; side++) {
        queue_clear(&pipe->ways[side].unsent);
        queue_clear(&pipe->ways[side].travelling);
    }
    free(pipe);
}

// `side` is the end that the event concerns.
static void push(struct pipe *pipe, enum event_kind kind, unsigned side, int64_t at_us)
{
    const struct host *host = pipe->hosts[side];
    pipe->references++;
    events_push(&host->sim->events, (struct event){.at_us = at_us,
                                                   .what = pipe,
                                                   .host = host->index,
                                                   .kind = kind,
                                                   .side = (uint8_t)side});
}

static struct host_stream *find(const struct host *host, uint32_t number)
{
    for (size_t i = 0; i < host->streams_count; i++) {
        if (host->streams[i].number == number)
            return &host->streams[i];
    }
    return nullptr;
}

static void open_end(struct pipe *pipe, unsigned side, uint32_t number)
{
    struct host *host = pipe->hosts[side];
    assert(find(host, number) == nullptr);
    if (host->streams_count == host->streams_capacity) {
        host->streams_capacity = host->streams_capacity == 0 ? 8 : 2 * host->streams_capacity;
        host->streams = realloc(host->streams, host->streams_capacity * sizeof host->streams[0]);
        if (host->streams == nullptr)
            abort();
    }
    host->streams[host->streams_count++] = (struct host_stream){number, (uint8_t)side, pipe};
    pipe->streams[side] = number;
    pipe->is_open[side] = true;
    pipe->references++;
}

static void close_end(struct pipe *pipe, unsigned side)
{
    struct host *host = pipe->hosts[side];
    if (!pipe->is_open[side])
        return;
    struct host_stream *stream = find(host, pipe->streams[side]);
    assert(stream != nullptr);
    *stream = host->streams[--host->streams_count];
    pipe->is_open[side] = false;
    release(pipe);
}

static void drop_acks(struct way *way, int64_t now_us)
{
    while (way->acks_count > 0 && way->acks[way->acks_first].at_us <= now_us) {
        way->in_flight -= way->acks[way->acks_first].size;
        way->acks_first = (way->acks_first + 1) % ACKS_MAX;
        way->acks_count--;
    }
}

static void send_chunk(struct pipe *pipe, unsigned side, struct chunk *chunk)
{
    struct way *way = &pipe->ways[side];
    struct host *from = pipe->hosts[side];
    struct sim *sim = from->sim;
    size_t segments = (chunk->size + SEGMENT - 1) / SEGMENT;
    size_t size = chunk->size + segments * SEGMENT_HEADERS;
    int64_t sent_us = uplink_send(from, size, INT64_MAX);
    int64_t path = path_us(sim, from, pipe->hosts[!side]);
    int64_t at_us = sent_us + path;
    way->window += chunk->size;
    for (size_t i = 0; i < segments; i++) {
        if (!random_chance(&sim->random, sim->options.loss_permille))
            continue;
        at_us += 2 * path > RESEND_LEAST_US ? 2 * path : RESEND_LEAST_US;
        way->window /= 2;
        break;
    }
    way->window = way->window > WINDOW_MAX ? WINDOW_MAX : way->window;
    way->window = way->window < WINDOW_MIN ? WINDOW_MIN : way->window;
    way->arrival_us = at_us > way->arrival_us ? at_us : way->arrival_us;
    unsigned last = (way->acks_first + way->acks_count++) % ACKS_MAX;
    way->acks[last] = (struct ack){way->arrival_us + path, chunk->size};
    way->in_flight += chunk->size;
    way->sent_us = sim->now_us;
    from->bytes_sent += size;
    queue_add(&way->travelling, chunk);
    push(pipe, EVENT_CHUNK, !side, way->arrival_us);
}

static void end_way(struct pipe *pipe, unsigned side)
{
    struct way *way = &pipe->ways[side];
    const struct sim *sim = pipe->hosts[side]->sim;
    if (way->has_ended)
        return;
    way->has_ended = true;
    int64_t at_us =
        sim->now_us + geography_delay_us(&pipe->hosts[0]->place, &pipe->hosts[1]->place);
    push(pipe, EVENT_FIN, !side, at_us > way->arrival_us ? at_us : way->arrival_us);
}

static void pump(struct pipe *pipe, unsigned side)
{
    struct way *way = &pipe->ways[side];
    int64_t now_us = pipe->hosts[side]->sim->now_us;
    drop_acks(way, now_us);
    if (way->in_flight == 0 && now_us - way->sent_us > IDLE_US)
        way->window = WINDOW_MIN;
    while (pipe->is_up && way->unsent.first != nullptr && way->in_flight < way->window &&
           way->acks_count < ACKS_MAX) {
        struct chunk *chunk = queue_take(&way->unsent);
        way->unsent_size -= chunk->size;
        send_chunk(pipe, side, chunk);
    }
    if (way->unsent.first == nullptr && way->is_ending)
        end_way(pipe, side);
    if (way->unsent.first == nullptr || way->is_waiting || !pipe->is_up)
        return;
    way->is_waiting = true;
    push(pipe, EVENT_WINDOW, side, way->acks[way->acks_first].at_us);
}

size_t host_write(struct host *host, uint32_t stream, const uint8_t *data, size_t size)
{
    const struct host_stream *end = find(host, stream);
    assert(end != nullptr);
    struct pipe *pipe = end->pipe;
    unsigned side = end->side;
    struct way *way = &pipe->ways[side];
    for (size_t at = 0; at < size; at += CHUNK_MAX) {
        size_t part = size - at < CHUNK_MAX ? size - at : CHUNK_MAX;
        struct chunk *chunk = malloc(sizeof *chunk + part);
        if (chunk == nullptr)
            abort();
        chunk->size = part;
        memcpy(chunk->data, data + at, part);
        way->unsent_size += part;
        queue_add(&way->unsent, chunk);
    }
    pump(pipe, side);
    way->was_full = way->was_full || way->unsent_size > 0;
    return way->unsent_size;
}

void host_connect(struct host *host, uint32_t stream, const struct endpoint *to,
                  bool is_from_listener)
{
    struct sim *sim = host->sim;
    struct host *target = sim_find(sim, to);
    struct pipe *pipe = calloc(1, sizeof *pipe);
    if (pipe == nullptr)
        abort();
    pipe->hosts[0] = host;
    pipe->hosts[1] = target == nullptr ? host : target;
    for (unsigned side = 0; side < 2; side++) {
        struct way *way = &pipe->ways[side];
        way->unsent.end = &way->unsent.first;
        way->travelling.end = &way->travelling.first;
        way->window = WINDOW_MIN;
    }
    open_end(pipe, 0, stream);
    pipe->port = to->port;
    pipe->is_punch = is_from_listener && host->nat != NAT_SYMMETRIC;
    if (target != nullptr && target != host &&
        (host_admits(target, to->port) || pipe->is_punch || habit_traits(target->habit)->resets))
        push(pipe, EVENT_SYN, 1, sim->now_us + path_us(sim, host, target));
    else
        push(pipe, EVENT_FIN, 0, sim->now_us + SIM_SYN_WAIT_US);
}

void host_close(struct host *host, uint32_t stream, bool is_graceful)
{
    const struct host_stream *end = find(host, stream);
    if (end == nullptr)
        return;
    struct pipe *pipe = end->pipe;
    unsigned side = end->side;
    struct way *way = &pipe->ways[side];
    pipe->references++;
    if (!is_graceful) {
        queue_clear(&way->unsent);
        way->unsent_size = 0;
    }
    way->is_ending = true;
    close_end(pipe, side);
    if (pipe->is_up)
        pump(pipe, side);
    release(pipe);
}

void pipes_stop(struct host *host, bool is_silent)
{
    while (host->streams_count > 0) {
        struct pipe *pipe = host->streams[0].pipe;
        unsigned side = host->streams[0].side;
        pipe->references++;
        queue_clear(&pipe->ways[side].unsent);
        pipe->ways[side].unsent_size = 0;
        close_end(pipe, side);
        if (!is_silent && pipe->is_up)
            end_way(pipe, side);
        release(pipe);
    }
}

static bool is_between_listeners(const struct pipe *pipe)
{
    return pipe->is_punch && pipe->port == pipe->hosts[1]->endpoint.port;
}

// Simultaneous open: a dial in the other direction becomes the second end of this pipe.
static bool join_opposite(struct pipe *pipe)
{
    struct host *host = pipe->hosts[1];
    for (size_t i = 0; i < host->streams_count && is_between_listeners(pipe); i++) {
        const struct host_stream other = host->streams[i];
        if (!is_between_listeners(other.pipe) || other.pipe->hosts[1] != pipe->hosts[0])
            continue;
        int64_t back_us = host->sim->now_us + path_us(host->sim, host, pipe->hosts[0]);
        close_end(other.pipe, 0);
        open_end(pipe, 1, other.number);
        pipe->is_punch = false;
        pipe->is_up = true;
        pipe->ways[1].arrival_us = back_us + 1;
        push(pipe, EVENT_CONNECTED, 0, back_us);
        host->engine->connected(host->context, other.number, sim_now(host));
        host_wake(host);
        return true;
    }
    return false;
}

static void arrive_syn(struct pipe *pipe)
{
    struct host *host = pipe->hosts[1];
    struct host *from = pipe->hosts[0];
    struct sim *sim = host->sim;
    if (!host->is_up || host->partition != from->partition || host->engine->accepted == nullptr) {
        push(pipe, EVENT_FIN, 0, sim->now_us + SIM_SYN_WAIT_US);
        return;
    }
    if (pipe->is_punch && (!pipe->is_open[0] || join_opposite(pipe)))
        return;
    if (!host_admits(host, pipe->port)) {
        bool resets = habit_traits(host->habit)->resets;
        pipe->is_punch &= !resets;
        push(pipe, EVENT_FIN, 0,
             sim->now_us + (resets ? path_us(sim, host, from) : SIM_SYN_WAIT_US));
        return;
    }
    // An ordinary dial comes from a random port of the caller's system.
    struct endpoint seen = {from->endpoint.address, (uint16_t)(32768 + pipe->streams[0] % 28000)};
    if (pipe->is_punch)
        seen = from->endpoint;
    pipe->is_punch = false;
    uint32_t number = host->engine->accepted(host->context, &seen, sim_now(host));
    int64_t back_us = sim->now_us + path_us(sim, host, from);
    pipe->is_up = number != 0;
    if (number != 0)
        open_end(pipe, 1, number);
    push(pipe, number != 0 ? EVENT_CONNECTED : EVENT_FIN, 0, back_us);
    host_wake(host);
}

static void arrive_connected(struct pipe *pipe)
{
    struct host *host = pipe->hosts[0];
    if (!pipe->is_open[0]) {
        end_way(pipe, 0); // closed in the meantime
        return;
    }
    host->engine->connected(host->context, pipe->streams[0], sim_now(host));
    host_wake(host);
}

static void arrive_chunk(struct pipe *pipe, const struct event *event)
{
    struct host *host = pipe->hosts[event->side];
    struct way *way = &pipe->ways[!event->side];
    struct chunk *chunk = queue_take(&way->travelling);
    assert(chunk != nullptr);
    if (pipe->is_open[event->side]) {
        sim_trace(host->sim, event, chunk->data, chunk->size);
        host->bytes_received += chunk->size;
        host->engine->received(host->context, pipe->streams[event->side], chunk->data, chunk->size,
                               sim_now(host));
        host_wake(host);
    } else if (host->is_up) {
        end_way(pipe, event->side); // the receiver is gone: reset
    }
    free(chunk);
}

static void arrive_window(struct pipe *pipe, unsigned side)
{
    struct way *way = &pipe->ways[side];
    struct host *host = pipe->hosts[side];
    way->is_waiting = false;
    pump(pipe, side);
    if (!pipe->is_open[side] || way->unsent_size > 0 || !way->was_full)
        return;
    way->was_full = false;
    if (host->engine->drained != nullptr)
        host->engine->drained(host->context, pipe->streams[side], sim_now(host));
    host_wake(host);
}

static void arrive_fin(struct pipe *pipe, unsigned side)
{
    struct host *host = pipe->hosts[side];
    if (!pipe->is_open[side])
        return;
    uint32_t number = pipe->streams[side];
    close_end(pipe, side);
    host->engine->closed(host->context, number, sim_now(host));
    host_wake(host);
}

void pipe_event(struct sim *sim, const struct event *event)
{
    struct pipe *pipe = event->what;
    enum event_kind kind = event->kind;
    bool is_cut = pipe->hosts[0]->partition != pipe->hosts[1]->partition;
    if (is_cut && (kind == EVENT_CHUNK || (kind == EVENT_FIN && pipe->is_up))) {
        push(pipe, kind, event->side, sim->now_us + CUT_RETRY_US);
        release(pipe);
        return;
    }
    if (kind == EVENT_SYN)
        arrive_syn(pipe);
    else if (kind == EVENT_CONNECTED)
        arrive_connected(pipe);
    else if (kind == EVENT_CHUNK)
        arrive_chunk(pipe, event);
    else if (kind == EVENT_WINDOW)
        arrive_window(pipe, event->side);
    else if (kind == EVENT_FIN)
        arrive_fin(pipe, event->side);
    release(pipe);
}

void pipe_drop(const struct event *event)
{
    release(event->what);
}
