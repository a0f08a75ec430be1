// Input of a connection: handshake messages, frames and their contents.
#include <assert.h>
#include <sodium.h>
#include <string.h>
#include "dht/transport/state.h"
#include "node/base/memory.h"

#define LENGTH_KEYS_LABEL "shoal length"
// least_ms adapts to a slower network path over about this many round trips.
#define LEAST_MEMORY 64

// Returns the next `size` bytes in one piece without consuming them: directly from the input if
// complete, else collected in transport->in. nullptr if there are fewer, which are then stored.
static const uint8_t *gather(struct transport *transport, struct bytes_view *input, size_t size)
{
    if (transport->in.size == 0 && input->size >= size)
        return input->data;
    if (transport->in.size < size) {
        size_t missing = size - transport->in.size;
        size_t moved = missing < input->size ? missing : input->size;
        write_bytes(&transport->in, input->data, moved);
        input->data += moved;
        input->size -= moved;
    }
    return transport->in.size >= size ? transport->in.data : nullptr;
}

static void use_up(struct transport *transport, struct bytes_view *input, size_t size)
{
    if (transport->in.size > 0) {
        assert(transport->in.size == size);
        buffer_reset(&transport->in);
        return;
    }
    input->data += size;
    input->size -= size;
}

static void report_open(struct transport *transport, const struct node_record *record,
                        struct now now)
{
    struct noise_keys keys;
    uint8_t lengths[2][NOISE_KEY_SIZE]; // keys of the initiator's and the responder's lengths
    struct noise_handshake *noise = &transport->handshake->noise;
    bool is_initiator = noise->role == NOISE_INITIATOR;
    noise_split(noise, &keys);
    noise_derive(noise, LENGTH_KEYS_LABEL, lengths[0], lengths[1]);
    frame_cipher_init(&transport->sender, keys.send, lengths[is_initiator ? 0 : 1]);
    frame_cipher_init(&transport->receiver, keys.receive, lengths[is_initiator ? 1 : 0]);
    sodium_memzero(&keys, sizeof keys);
    sodium_memzero(lengths, sizeof lengths);
    memory_free_secret(transport->handshake, sizeof *transport->handshake);
    transport->handshake = nullptr;
    // The first ping measures the round-trip time. For the initiator, its answer also proves that
    // the responder accepted the handshake.
    transport->owes_ping = true;
    transport->ping_due = now.mono;
    transport->unanswered_since = now.mono;
    transport->frame_seen = now.mono;
    transport->events->opened(transport->context, record, now);
}

// Checks the initiator's record in message 3. Closes the connection if it is invalid.
static bool check_initiator(struct transport *transport, const uint8_t payload[RECORD_PAYLOAD_SIZE],
                            struct node_record *record, struct now now)
{
    size_t size = payload[0];
    const struct noise_handshake *noise = &transport->handshake->noise;
    if (!sodium_is_zero(payload + 1 + size, RECORD_PAYLOAD_SIZE - 1 - size)) {
        transport_fail(transport, TRANSPORT_CLOSE_HANDSHAKE_FAILED);
        return false;
    }
    if (record_verify(payload + 1, size, transport->membership, now.wall, record) != RECORD_VALID) {
        transport_fail(transport, TRANSPORT_CLOSE_RECORD_REFUSED);
        return false;
    }
    // The record must belong to the key that was proven in the handshake.
    if (memcmp(record->transport_key.bytes, noise->remote_static, NOISE_KEY_SIZE) != 0) {
        transport_fail(transport, TRANSPORT_CLOSE_HANDSHAKE_FAILED);
        return false;
    }
    if (memcmp(record->sign_key.bytes, transport->identity->sign_key.bytes, 32) == 0) {
        transport_fail(transport, TRANSPORT_CLOSE_SELF);
        return false;
    }
    transport->peer = record->transport_key;
    transport->has_peer = true;
    return true;
}

// False if the input has no complete message.
static bool receive_handshake(struct transport *transport, struct bytes_view *input, struct now now)
{
    static const size_t sizes[NOISE_MESSAGES] = {TRANSPORT_HANDSHAKE_1, TRANSPORT_HANDSHAKE_2,
                                                 TRANSPORT_HANDSHAKE_3};
    struct noise_handshake *noise = &transport->handshake->noise;
    unsigned number = noise->messages_done;
    // An initiator never waits for message 1 or 3. Early data from the responder is not Noise.
    assert(number < NOISE_MESSAGES && !noise_is_our_turn(noise));
    const uint8_t *message = gather(transport, input, sizes[number]);
    if (message == nullptr)
        return false;
    uint8_t payload[RECORD_PAYLOAD_SIZE];
    size_t size;
    struct node_record record;
    if (!noise_read(noise, message, sizes[number], payload, &size))
        transport_fail(transport,
                       number == 0 ? TRANSPORT_CLOSE_STRANGER : TRANSPORT_CLOSE_HANDSHAKE_FAILED);
    else if (number == 0)
        transport_write_handshake(transport, nullptr, 0);
    else if (number == 1)
        transport_write_handshake(transport, transport->handshake->payload, RECORD_PAYLOAD_SIZE);
    if (number == 1 && !transport_is_closed(transport))
        report_open(transport, nullptr, now);
    if (number == 2 && !transport_is_closed(transport) &&
        check_initiator(transport, payload, &record, now))
        report_open(transport, &record, now);
    use_up(transport, input, sizes[number]);
    return true;
}

static void handle_pong(struct transport *transport, const uint8_t *payload, struct now now)
{
    if (!transport->awaits_pong || memcmp(payload, transport->ping, PING_SIZE) != 0)
        return;
    transport->awaits_pong = false;
    transport->last_ms = now.mono.ms - transport->ping_sent.ms;
    double last_ms = (double)transport->last_ms;
    bool is_first = transport->round_trip_ms == 0;
    // The network path may become slower, so the minimum rises slowly.
    transport->least_ms += (last_ms - transport->least_ms) / LEAST_MEMORY;
    if (is_first || last_ms < transport->least_ms)
        transport->least_ms = last_ms;
    double sample_ms = last_ms < 1 ? 1 : last_ms;
    transport->round_trip_ms += (sample_ms - transport->round_trip_ms) / (is_first ? 1 : 8);
}

static void assemble(struct transport_assembly *assembly, const uint8_t *data, size_t size)
{
    assembly->received += size;
    if (!assembly->is_skipped)
        write_bytes(&assembly->bytes, data, size);
}

static void handle_first(struct transport *transport, const uint8_t *payload, size_t payload_size)
{
    struct reader reader = reader_init(payload, payload_size);
    uint8_t lane = read_u8(&reader);
    uint8_t type = read_u8(&reader);
    uint32_t size = read_u32(&reader);
    if (reader.failed || payload_size != FRAME_PAYLOAD_MAX || lane >= TRANSPORT_LANES_COUNT ||
        type < TRANSPORT_TYPE_MIN || size <= FRAME_PAYLOAD_MAX ||
        transport->assemblies[lane].size != 0) {
        transport_fail(transport, TRANSPORT_CLOSE_MALFORMED);
        return;
    }
    const struct transport_announcement announcement = {type, (enum transport_lane)lane, size,
                                                        reader.at, reader.left};
    bool is_admitted = size <= TRANSPORT_MESSAGE_MAX &&
                       transport->events->admits(transport->context, &announcement);
    if (transport_is_closed(transport))
        return;
    if (!is_admitted) {
        transport_fail(transport, TRANSPORT_CLOSE_MESSAGE_REFUSED);
        return;
    }
    struct transport_assembly *assembly = &transport->assemblies[lane];
    assembly->bytes = buffer_init(size);
    assembly->size = size;
    assembly->type = type;
    assemble(assembly, reader.at, reader.left);
}

static void handle_next(struct transport *transport, const uint8_t *payload, size_t size,
                        struct now now)
{
    if (size == 0 || payload[0] >= TRANSPORT_LANES_COUNT ||
        transport->assemblies[payload[0]].size == 0) {
        transport_fail(transport, TRANSPORT_CLOSE_MALFORMED);
        return;
    }
    struct transport_assembly *assembly = &transport->assemblies[payload[0]];
    size_t left = assembly->size - assembly->received;
    size_t expected = left < FRAME_PAYLOAD_MAX - 1 ? left : FRAME_PAYLOAD_MAX - 1;
    if (size - 1 != expected) {
        transport_fail(transport, TRANSPORT_CLOSE_MALFORMED);
        return;
    }
    assemble(assembly, payload + 1, expected);
    if (assembly->received < assembly->size)
        return;
    // The handler may close the connection, so detach the buffer first.
    struct transport_assembly whole = *assembly;
    memset(assembly, 0, sizeof *assembly);
    if (!whole.is_skipped)
        transport->events->received(transport->context, whole.type, whole.bytes.data, whole.size,
                                    now);
    buffer_clear(&whole.bytes);
}

static void handle_frame(struct transport *transport, const uint8_t *plain, size_t size,
                         struct now now)
{
    uint8_t type = plain[0];
    const uint8_t *payload = plain + 1;
    transport->frame_seen = now.mono;
    if (type >= TRANSPORT_TYPE_MIN)
        transport->events->received(transport->context, type, payload, size, now);
    else if (type == SEND_TYPE_FIRST)
        handle_first(transport, payload, size);
    else if (type == SEND_TYPE_NEXT)
        handle_next(transport, payload, size, now);
    else if (type <= TYPE_PONG && size != PING_SIZE)
        transport_fail(transport, TRANSPORT_CLOSE_MALFORMED);
    else if (type == TYPE_PONG)
        handle_pong(transport, payload, now);
    else if (type == TYPE_PING) {
        // At most one PONG waits, however fast pings arrive.
        memcpy(transport->pong, payload, PING_SIZE);
        transport->owes_pong = true;
    }
}

// False if the input has no complete frame.
static bool receive_frame(struct transport *transport, struct bytes_view *input, struct now now)
{
    uint8_t room[FRAME_SIZE_MAX];
    if (frame_cipher_is_used_up(&transport->receiver)) {
        transport_fail(transport, TRANSPORT_CLOSE_USED_UP);
        return false;
    }
    const uint8_t *frame = gather(transport, input, FRAME_LENGTH_SIZE);
    if (frame == nullptr)
        return false;
    size_t size = frame_peek_length(&transport->receiver, frame);
    if (size > FRAME_PAYLOAD_MAX) {
        transport_fail(transport, TRANSPORT_CLOSE_OVERSIZE);
        return false;
    }
    frame = gather(transport, input, size + FRAME_OVERHEAD);
    if (frame == nullptr)
        return false;
    // Decrypt in place if the frame was collected; the caller's input must not be changed.
    uint8_t *plain = transport->in.size > 0 ? transport->in.data + FRAME_LENGTH_SIZE : room;
    if (!frame_open(&transport->receiver, frame + FRAME_LENGTH_SIZE, size, plain)) {
        transport_fail(transport, TRANSPORT_CLOSE_TAMPERED);
        return false;
    }
    use_up(transport, input, size + FRAME_OVERHEAD);
    handle_frame(transport, plain, size, now);
    return true;
}

void transport_receive(struct transport *transport, const void *data, size_t size, struct now now)
{
    struct bytes_view input = {data, size}; // the unread part
    bool goes_on = !transport_is_closed(transport) && size > 0;
    assert(!transport->is_receiving);
    transport->is_receiving = true;
    if (goes_on)
        transport->bytes_received += size;
    while (goes_on && !transport_is_closed(transport))
        goes_on = transport->handshake != nullptr ? receive_handshake(transport, &input, now)
                                                  : receive_frame(transport, &input, now);
    transport->is_receiving = false;
    // An idle connection keeps no frame buffer.
    if (transport_is_closed(transport) || transport->in.size == 0)
        buffer_clear(&transport->in);
    transport_finish(transport, now);
}
