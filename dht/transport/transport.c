#include "dht/transport/transport.h"

#include <assert.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include "dht/transport/state.h"
#include "node/base/memory.h"

#define PROLOGUE "shoal/1"

static_assert(RECORD_SIZE_MAX <= RECORD_PAYLOAD_SIZE, "a record fits in message 3");

const char *transport_close_text(enum transport_close reason)
{
    static const char *const texts[TRANSPORT_CLOSES_COUNT] = {
        [TRANSPORT_OPEN] = "connection is open",
        [TRANSPORT_CLOSE_OWNER] = "closed by this node",
        [TRANSPORT_CLOSE_HANDSHAKE_TIMEOUT] = "handshake timed out",
        [TRANSPORT_CLOSE_STRANGER] = "belongs to another pool, or dialled another node",
        [TRANSPORT_CLOSE_HANDSHAKE_FAILED] = "handshake failed",
        [TRANSPORT_CLOSE_RECORD_REFUSED] = "node record rejected",
        [TRANSPORT_CLOSE_SELF] = "node connected to itself",
        [TRANSPORT_CLOSE_OVERSIZE] = "frame too long or altered",
        [TRANSPORT_CLOSE_TAMPERED] = "frame altered on its way",
        [TRANSPORT_CLOSE_MALFORMED] = "sent a malformed frame",
        [TRANSPORT_CLOSE_MESSAGE_REFUSED] = "sent a large message that was not requested",
        [TRANSPORT_CLOSE_SILENT] = "no answer to pings",
        [TRANSPORT_CLOSE_USED_UP] = "session keys reached their limit",
    };
    assert((unsigned)reason < TRANSPORT_CLOSES_COUNT);
    return texts[reason];
}

struct shared_bytes *shared_bytes_new(const void *data, size_t size)
{
    struct shared_bytes *bytes = memory_resize(nullptr, 1, sizeof *bytes + size);
    bytes->references_count = 1;
    bytes->size = size;
    if (size > 0)
        memcpy(bytes->data, data, size);
    return bytes;
}

struct shared_bytes *shared_bytes_hold(struct shared_bytes *bytes)
{
    bytes->references_count++;
    return bytes;
}

void shared_bytes_release(struct shared_bytes *bytes)
{
    if (bytes == nullptr)
        return;
    assert(bytes->references_count > 0);
    if (--bytes->references_count == 0)
        free(bytes);
}

// Send queue.
//
// Messages wait here unencrypted and become frames only when the socket can take them, so that
// urgent messages can overtake large ones.

// One frame to be sealed; the parts point into the queue and into `head`.
struct send_frame {
    enum transport_lane lane;
    uint8_t type;
    uint8_t head[SEND_HEAD_MAX];
    struct frame_payload payload;
};

// A message to queue: `data` is copied, or a reference to `shared` is held.
struct send_message {
    uint8_t type;
    size_t size;
    const void *data;
    struct shared_bytes *shared;
};

struct queued_message {
    struct queued_message *next;
    struct shared_bytes *shared; // nullptr: the bytes follow this struct
    size_t size;
    uint8_t type;
    uint8_t data[];
};

static_assert(sizeof(struct queued_message) <= TRANSPORT_QUEUED_OVERHEAD, "what a message costs");

// How full the queue may be, in eighths over all lanes, for a message of this lane to be added.
static const size_t lane_eighths[TRANSPORT_LANES_COUNT] = {8, 7, 6, 4};

// Shared bytes count like a copy: a slow peer may be the last holder. Exception: large urgent
// messages are blocks, which are few and exist once for all connections.
static size_t cost_of(enum transport_lane lane, size_t size, bool is_shared)
{
    bool is_block = is_shared && lane == TRANSPORT_LANE_URGENT && size > FRAME_PAYLOAD_MAX;
    return TRANSPORT_QUEUED_OVERHEAD + (is_block ? 0 : size);
}

static void remove_first(struct send_queue *queue, enum transport_lane number)
{
    struct send_lane *lane = &queue->lanes[number];
    struct queued_message *message = lane->first;
    lane->first = message->next;
    lane->sent = 0;
    if (lane->first == nullptr)
        lane->last = nullptr;
    queue->bytes -= cost_of(number, message->size, message->shared != nullptr);
    queue->messages_count--;
    shared_bytes_release(message->shared);
    free(message);
}

static bool has_room(const struct send_queue *queue, enum transport_lane lane, size_t cost)
{
    if (queue->messages_count == 0 && cost <= queue->bytes_max)
        return true;
    size_t most = queue->bytes_max / 8 * lane_eighths[lane];
    return cost <= most && queue->bytes <= most - cost;
}

// False if the lane is full or the connection closed.
static bool queue_message(struct transport *transport, enum transport_lane lane,
                          const struct send_message *message)
{
    struct send_queue *queue = &transport->queue;
    assert((unsigned)lane < TRANSPORT_LANES_COUNT && message->type >= TRANSPORT_TYPE_MIN &&
           message->size <= TRANSPORT_MESSAGE_MAX);
    size_t copied = message->shared == nullptr ? message->size : 0;
    size_t cost = cost_of(lane, message->size, message->shared != nullptr);
    if (transport_is_closed(transport) || !has_room(queue, lane, cost))
        return false;
    struct queued_message *queued = memory_resize(nullptr, 1, sizeof *queued + copied);
    queued->next = nullptr;
    queued->shared = message->shared == nullptr ? nullptr : shared_bytes_hold(message->shared);
    queued->size = message->size;
    queued->type = message->type;
    if (copied > 0)
        memcpy(queued->data, message->data, copied);
    struct send_lane *to = &queue->lanes[lane];
    if (to->last == nullptr)
        to->first = queued;
    else
        to->last->next = queued;
    to->last = queued;
    queue->bytes += cost;
    queue->messages_count++;
    return true;
}

// Makes a frame of a large message, beginning at offset `sent`.
static void make_chunk(const struct queued_message *message, size_t sent, struct send_frame *frame)
{
    struct buffer head = buffer_init_fixed(frame->head, sizeof frame->head);
    write_u8(&head, (uint8_t)frame->lane);
    frame->type = SEND_TYPE_NEXT;
    if (sent == 0) {
        frame->type = SEND_TYPE_FIRST;
        write_u8(&head, message->type);
        write_u32(&head, (uint32_t)message->size);
    }
    assert(!head.failed);
    size_t room = FRAME_PAYLOAD_MAX - head.size;
    size_t left = message->size - sent;
    frame->payload.head_size = head.size;
    frame->payload.body_size = left < room ? left : room;
}

// The next frame; false if the queue is empty.
static bool next_frame(const struct send_queue *queue, struct send_frame *frame)
{
    for (unsigned i = 0; i < TRANSPORT_LANES_COUNT; i++) {
        const struct send_lane *lane = &queue->lanes[i];
        if (lane->first == nullptr)
            continue;
        const struct shared_bytes *shared = lane->first->shared;
        const uint8_t *data = shared == nullptr ? lane->first->data : shared->data;
        frame->lane = (enum transport_lane)i;
        frame->type = lane->first->type;
        frame->payload = (struct frame_payload){
            .head = frame->head,
            .body = data + lane->sent,
            .body_size = lane->first->size,
        };
        if (lane->first->size > FRAME_PAYLOAD_MAX)
            make_chunk(lane->first, lane->sent, frame);
        return true;
    }
    return false;
}

static void drop_memory(struct transport *transport)
{
    memory_free_secret(transport->handshake, sizeof *transport->handshake);
    transport->handshake = nullptr;
    frame_cipher_clear(&transport->sender);
    frame_cipher_clear(&transport->receiver);
    buffer_clear(&transport->pending);
    for (size_t i = 0; i < TRANSPORT_LANES_COUNT; i++) {
        while (transport->queue.lanes[i].first != nullptr)
            remove_first(&transport->queue, (enum transport_lane)i);
        buffer_clear(&transport->assemblies[i].bytes);
    }
    assert(transport->queue.bytes == 0 && transport->queue.messages_count == 0);
    if (!transport->is_receiving)
        buffer_clear(&transport->in);
}

void transport_fail(struct transport *transport, enum transport_close reason)
{
    if (transport->reason != TRANSPORT_OPEN)
        return;
    transport->reason = reason;
    drop_memory(transport);
}

void transport_finish(struct transport *transport, struct now now)
{
    if (transport->reason == TRANSPORT_OPEN || transport->is_reported)
        return;
    transport->is_reported = true;
    transport->events->closed(transport->context, transport->reason, now);
}

bool transport_is_closed(const struct transport *transport)
{
    return transport->reason != TRANSPORT_OPEN;
}

static void begin_noise(struct transport *transport, const struct transport_config *config)
{
    uint8_t prologue[sizeof PROLOGUE - 1 + 32];
    uint8_t ephemeral_secret[NOISE_KEY_SIZE];
    memcpy(prologue, PROLOGUE, sizeof PROLOGUE - 1);
    memcpy(prologue + sizeof PROLOGUE - 1, config->membership->pool_id.bytes, 32);
    env_random_bytes(config->env, ephemeral_secret, sizeof ephemeral_secret);
    const struct noise_config noise = {
        .role = config->peer != nullptr ? NOISE_INITIATOR : NOISE_RESPONDER,
        .prologue = prologue,
        .prologue_size = sizeof prologue,
        .psk = config->membership->is_private ? config->membership->secret : nullptr,
        .static_secret = config->identity->transport_secret,
        .static_key = config->identity->transport_key.bytes,
        .ephemeral_secret = ephemeral_secret,
        .remote_static = config->peer != nullptr ? config->peer->bytes : nullptr,
    };
    noise_init(&transport->handshake->noise, &noise);
    sodium_memzero(ephemeral_secret, sizeof ephemeral_secret);
}

void transport_write_handshake(struct transport *transport, const void *payload, size_t size)
{
    if (!noise_write(&transport->handshake->noise, payload, size, &transport->pending))
        transport_fail(transport, TRANSPORT_CLOSE_HANDSHAKE_FAILED);
}

struct transport *transport_new(const struct transport_config *config, struct now now)
{
    struct transport *transport = memory_new(1, sizeof *transport);
    transport->handshake = memory_new(1, sizeof *transport->handshake);
    transport->env = config->env;
    transport->membership = config->membership;
    transport->identity = config->identity;
    transport->events = config->events;
    transport->context = config->context;
    transport->started = now.mono;
    transport->in = buffer_init(FRAME_SIZE_MAX);
    transport->pending =
        buffer_init(TRANSPORT_HANDSHAKE_1 + TRANSPORT_HANDSHAKE_2 + TRANSPORT_HANDSHAKE_3);
    transport->queue.bytes_max =
        config->queue_bytes_max == 0 ? TRANSPORT_QUEUE_BYTES : config->queue_bytes_max;
    begin_noise(transport, config);
    if (config->peer == nullptr)
        return transport;
    assert(config->record_size < RECORD_PAYLOAD_SIZE); // so that its size fits into a byte
    transport->peer = *config->peer;
    transport->has_peer = true;
    transport->handshake->payload[0] = (uint8_t)config->record_size;
    memcpy(transport->handshake->payload + 1, config->record, config->record_size);
    transport_write_handshake(transport, nullptr, 0);
    return transport;
}

void transport_free(struct transport *transport)
{
    if (transport == nullptr)
        return;
    assert(!transport->is_receiving);
    drop_memory(transport);
    memory_free_secret(transport, sizeof *transport);
}

static bool seal(struct transport *transport, uint8_t type, const struct frame_payload *payload,
                 struct buffer *out)
{
    if (frame_cipher_is_used_up(&transport->sender)) {
        transport_fail(transport, TRANSPORT_CLOSE_USED_UP);
        return false;
    }
    bool has_room = frame_seal(&transport->sender, type, payload, out);
    assert(has_room);
    return true;
}

// Appends one frame. False if nothing is queued or the connection failed.
static bool pull_frame(struct transport *transport, struct buffer *out, struct now now)
{
    struct send_frame frame;
    if (transport->owes_pong) {
        const struct frame_payload payload = {.body = transport->pong, .body_size = PING_SIZE};
        transport->owes_pong = false;
        return seal(transport, TYPE_PONG, &payload, out);
    }
    if (transport->owes_ping) {
        const struct frame_payload payload = {.body = transport->ping, .body_size = PING_SIZE};
        env_random_bytes(transport->env, transport->ping, PING_SIZE);
        transport->owes_ping = false;
        transport->awaits_pong = true;
        transport->ping_sent = now.mono;
        return seal(transport, TYPE_PING, &payload, out);
    }
    if (!next_frame(&transport->queue, &frame) || !seal(transport, frame.type, &frame.payload, out))
        return false;
    struct send_lane *lane = &transport->queue.lanes[frame.lane];
    lane->sent += frame.payload.body_size;
    if (lane->sent == lane->first->size)
        remove_first(&transport->queue, frame.lane);
    return true;
}

void transport_pull(struct transport *transport, struct buffer *out, size_t size, struct now now)
{
    size_t before = out->size;
    if (!transport_has_output(transport))
        return;
    if (transport->pending.size > 0) {
        write_bytes(out, transport->pending.data, transport->pending.size);
        buffer_clear(&transport->pending);
        assert(!out->failed);
    }
    bool goes_on = transport_is_open(transport);
    while (goes_on && out->size - before < size)
        goes_on = pull_frame(transport, out, now);
    transport->bytes_sent += out->size - before;
}

bool transport_has_output(const struct transport *transport)
{
    return !transport_is_closed(transport) &&
           (transport->pending.size > 0 ||
            (transport->handshake == nullptr && (transport->owes_ping || transport->owes_pong ||
                                                 transport->queue.messages_count > 0)));
}

bool transport_awaits_pong(const struct transport *transport)
{
    return transport->owes_ping || transport->awaits_pong;
}

// Any complete frame shows that the peer is alive, not only a PONG. Part of a frame does not.
static struct mono_time silence_deadline(const struct transport *transport)
{
    struct mono_time since = transport->unanswered_since;
    if (transport->frame_seen.ms > since.ms)
        since = transport->frame_seen;
    return mono_after(since, TRANSPORT_PING_ANSWER_MS);
}

static void owe_ping(struct transport *transport, struct now now)
{
    if (!transport_awaits_pong(transport))
        transport->unanswered_since = now.mono;
    transport->owes_ping = true;
}

void transport_tick(struct transport *transport, struct now now)
{
    if (!transport_is_closed(transport) && transport->handshake != nullptr &&
        now.mono.ms >= mono_after(transport->started, TRANSPORT_HANDSHAKE_MS).ms)
        transport_fail(transport, TRANSPORT_CLOSE_HANDSHAKE_TIMEOUT);
    if (transport_is_open(transport) && transport_awaits_pong(transport) &&
        now.mono.ms >= silence_deadline(transport).ms)
        transport_fail(transport, TRANSPORT_CLOSE_SILENT);
    if (transport_is_open(transport) &&
        now.mono.ms >= mono_after(transport->ping_due, TRANSPORT_PING_MS).ms) {
        owe_ping(transport, now);
        transport->ping_due = now.mono;
    }
    transport_finish(transport, now);
}

void transport_ping(struct transport *transport, struct now now)
{
    if (transport_is_open(transport) && !transport_awaits_pong(transport))
        owe_ping(transport, now);
}

struct mono_time transport_next_deadline(const struct transport *transport)
{
    if (transport_is_closed(transport))
        return transport->is_reported ? MONO_NEVER : (struct mono_time){INT64_MIN};
    if (transport->handshake != nullptr)
        return mono_after(transport->started, TRANSPORT_HANDSHAKE_MS);
    struct mono_time ping = mono_after(transport->ping_due, TRANSPORT_PING_MS);
    return transport_awaits_pong(transport) ? mono_min(ping, silence_deadline(transport)) : ping;
}

bool transport_send(struct transport *transport, enum transport_lane lane, uint8_t type,
                    const void *data, size_t size)
{
    const struct send_message message = {.type = type, .size = size, .data = data};
    return queue_message(transport, lane, &message);
}

bool transport_send_shared(struct transport *transport, enum transport_lane lane, uint8_t type,
                           struct shared_bytes *bytes)
{
    const struct send_message message = {.type = type, .size = bytes->size, .shared = bytes};
    return queue_message(transport, lane, &message);
}

void transport_skip(struct transport *transport, enum transport_lane lane)
{
    buffer_clear(&transport->assemblies[lane].bytes);
    transport->assemblies[lane].is_skipped = true;
}

size_t transport_arriving_memory(const struct transport *transport, enum transport_lane lane)
{
    return transport->assemblies[lane].bytes.capacity;
}

void transport_close(struct transport *transport)
{
    transport_fail(transport, TRANSPORT_CLOSE_OWNER);
    transport->is_reported = true;
}

bool transport_is_open(const struct transport *transport)
{
    return !transport_is_closed(transport) && transport->handshake == nullptr;
}

const struct transport_key *transport_peer(const struct transport *transport)
{
    return transport->has_peer ? &transport->peer : nullptr;
}

uint64_t transport_bytes_received(const struct transport *transport)
{
    return transport->bytes_received;
}

uint64_t transport_frames_received(const struct transport *transport)
{
    return transport_is_open(transport) ? transport->receiver.count : 0;
}

uint32_t transport_round_trip_ms(const struct transport *transport)
{
    return (uint32_t)(transport->round_trip_ms + 0.5);
}

int64_t transport_delay_ms(const struct transport *transport, struct now now)
{
    bool is_open = transport_awaits_pong(transport);
    int64_t took_ms = is_open ? now.mono.ms - transport->unanswered_since.ms : transport->last_ms;
    return took_ms - (int64_t)transport->least_ms;
}

struct transport_stats transport_stats(const struct transport *transport)
{
    struct transport_stats stats = {
        .bytes_received = transport->bytes_received,
        .bytes_sent = transport->bytes_sent,
        .queued_bytes = transport->queue.bytes,
        .memory = sizeof *transport + transport->in.capacity + transport->pending.capacity +
                  transport->queue.bytes,
        .round_trip_ms = transport_round_trip_ms(transport),
    };
    if (transport->handshake != nullptr)
        stats.memory += sizeof *transport->handshake;
    for (size_t i = 0; i < TRANSPORT_LANES_COUNT; i++)
        stats.memory += transport->assemblies[i].bytes.capacity;
    return stats;
}
