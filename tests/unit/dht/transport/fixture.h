// Two connections with a pipe between them and a record of their events, and a raw end that speaks
// the protocol by hand and can therefore break its rules.
#ifndef SHOAL_TESTS_UNIT_DHT_TRANSPORT_FIXTURE_H
#define SHOAL_TESTS_UNIT_DHT_TRANSPORT_FIXTURE_H

#include "dht/transport/transport.h"
#include "tests/unit/dht/node_fixture.h"

#define END_MESSAGES_MAX 5000

// One end of a connection, with its events.
struct end {
    struct transport *transport;
    struct seeded seeded; // randomness of env
    struct seeded cutter; // chooses where the bytes are cut
    struct env env;
    struct membership membership;
    struct identity identity;
    unsigned opened;
    bool has_record;
    struct node_record record;
    unsigned closed;
    enum transport_close reason;
    size_t messages_count;
    uint8_t types[END_MESSAGES_MAX];
    size_t sizes[END_MESSAGES_MAX];
    struct buffer last;   // content of the last message
    uint64_t bytes_count; // over all messages
    bool refuses_large;   // `admits` returns false
    bool skips_large;
    unsigned large_asked;
    struct transport_announcement large; // the last one; start is not stored
    uint8_t large_first_byte;
    bool closes_on_message;
};

static inline struct now end_now(int64_t ms)
{
    struct now now = {.mono = {1000000 + ms}, .wall = node_wall(0)};
    now.wall.ms += ms;
    return now;
}

static inline void end_opened(void *context, const struct node_record *record, struct now)
{
    struct end *end = context;
    end->opened++;
    end->has_record = record != nullptr;
    if (record != nullptr)
        end->record = *record;
}

static inline void end_received(void *context, uint8_t type, const uint8_t *data, size_t size,
                                struct now)
{
    struct end *end = context;
    if (end->messages_count == END_MESSAGES_MAX)
        abort();
    end->types[end->messages_count] = type;
    end->sizes[end->messages_count++] = size;
    end->bytes_count += size;
    if (end->closes_on_message)
        transport_close(end->transport);
    buffer_reset(&end->last);
    write_bytes(&end->last, data, size);
}

static inline bool end_admits(void *context, const struct transport_announcement *announcement)
{
    struct end *end = context;
    end->large_asked++;
    end->large = *announcement;
    end->large_first_byte = announcement->start[0];
    if (end->skips_large)
        transport_skip(end->transport, announcement->lane);
    return !end->refuses_large;
}

static inline void end_closed(void *context, enum transport_close reason, struct now)
{
    struct end *end = context;
    end->closed++;
    end->reason = reason;
}

static const struct transport_events end_events = {end_opened, end_received, end_admits,
                                                   end_closed};

// Creates an end with identity and randomness from the seed, without a connection. On the heap, as
// it is large.
static inline struct end *end_new(uint64_t seed)
{
    struct end *end = calloc(1, sizeof *end);
    if (end == nullptr)
        abort();
    end->seeded.state = seed + 10;
    end->env = seeded_env(&end->seeded);
    end->membership = node_membership();
    node_identity(&end->identity, seed);
    end->last = buffer_init(TRANSPORT_MESSAGE_MAX);
    return end;
}

static inline void end_free(struct end *end)
{
    transport_free(end->transport);
    seeded_env_clear(&end->env);
    buffer_clear(&end->last);
    free(end);
}

static inline void end_listen(struct end *end)
{
    const struct transport_config config = {
        .env = &end->env,
        .membership = &end->membership,
        .identity = &end->identity,
        .events = &end_events,
        .context = end,
    };
    end->transport = transport_new(&config, end_now(0));
}

static inline void end_call_with(struct end *end, const struct transport_key *peer,
                                 const uint8_t *record, size_t record_size)
{
    const struct transport_config config = {
        .env = &end->env,
        .membership = &end->membership,
        .identity = &end->identity,
        .peer = peer,
        .record = record,
        .record_size = record_size,
        .events = &end_events,
        .context = end,
    };
    end->transport = transport_new(&config, end_now(0));
}

static inline void end_call(struct end *end, const struct transport_key *peer)
{
    uint8_t record[RECORD_SIZE_MAX];
    size_t size = node_record_bytes(&end->identity, &end->membership, 1, record);
    end_call_with(end, peer, record, size);
}

// All data that one end has to send.
static inline struct buffer end_pull(struct end *end, struct now now)
{
    struct buffer out = buffer_init(64u << 20);
    transport_pull(end->transport, &out, SIZE_MAX, now);
    return out;
}

// Carries all data from one end to the other, in pieces of 1..piece_max bytes. False if there was
// none.
static inline bool end_carry(struct end *from, struct end *to, size_t piece_max, struct now now)
{
    struct buffer out = end_pull(from, now);
    bool is_some = out.size > 0;
    for (size_t at = 0; at < out.size;) {
        size_t piece = 1 + (size_t)seeded_below(&to->cutter, piece_max);
        if (piece > out.size - at)
            piece = out.size - at;
        transport_receive(to->transport, out.data + at, piece, now);
        at += piece;
    }
    buffer_clear(&out);
    return is_some;
}

// Carries data in both directions until neither end has more.
static inline void end_settle(struct end *a, struct end *b, size_t piece_max, struct now now)
{
    bool goes_on = true;
    while (goes_on) {
        bool is_said = end_carry(a, b, piece_max, now);
        goes_on = end_carry(b, a, piece_max, now) || is_said;
    }
}

// A caller with seed 1 and a listener with seed 2, connected.
static inline void end_pair(struct end **caller, struct end **listener)
{
    *caller = end_new(1);
    *listener = end_new(2);
    end_listen(*listener);
    end_call(*caller, &(*listener)->identity.transport_key);
    end_settle(*caller, *listener, SIZE_MAX, end_now(0));
}

// The calling side of a connection, by hand. `payload` is that of message 3.
struct raw_end {
    struct noise_handshake noise;
    struct frame_cipher sender;
    struct frame_cipher receiver;
};

static inline void raw_call(struct raw_end *raw, struct end *listener,
                            const struct identity *identity, const uint8_t payload[256])
{
    uint8_t prologue[39] = "shoal/1";
    uint8_t room[TRANSPORT_HANDSHAKE_3];
    uint8_t ephemeral[32];
    size_t size;
    memcpy(prologue + 7, listener->membership.pool_id.bytes, 32);
    memset(ephemeral, 0x42, sizeof ephemeral);
    const struct noise_config config = {
        .role = NOISE_INITIATOR,
        .prologue = prologue,
        .prologue_size = sizeof prologue,
        .static_secret = identity->transport_secret,
        .static_key = identity->transport_key.bytes,
        .ephemeral_secret = ephemeral,
        .remote_static = listener->identity.transport_key.bytes,
    };
    noise_init(&raw->noise, &config);
    struct buffer out = buffer_init_fixed(room, sizeof room);
    noise_write(&raw->noise, nullptr, 0, &out);
    transport_receive(listener->transport, out.data, out.size, end_now(0));
    struct buffer answer = end_pull(listener, end_now(0));
    if (answer.size != TRANSPORT_HANDSHAKE_2 ||
        !noise_read(&raw->noise, answer.data, answer.size, room, &size))
        abort();
    buffer_clear(&answer);
    buffer_reset(&out);
    noise_write(&raw->noise, payload, 256, &out);
    transport_receive(listener->transport, out.data, out.size, end_now(0));
    struct noise_keys keys;
    uint8_t lengths[2][32];
    noise_split(&raw->noise, &keys);
    noise_derive(&raw->noise, "shoal length", lengths[0], lengths[1]);
    frame_cipher_init(&raw->sender, keys.send, lengths[0]);
    frame_cipher_init(&raw->receiver, keys.receive, lengths[1]);
}

// Calls with the record that belongs to this identity.
static inline void raw_call_well(struct raw_end *raw, struct end *listener,
                                 const struct identity *identity)
{
    uint8_t payload[1 + RECORD_SIZE_MAX] = {};
    payload[0] = (uint8_t)node_record_bytes(identity, &listener->membership, 1, payload + 1);
    raw_call(raw, listener, identity, payload);
}

// A struct would not make the calls simpler. NOLINTNEXTLINE(readability-function-size)
static inline void raw_send_at(struct raw_end *raw, struct end *listener, uint8_t type,
                               const void *payload, size_t size, struct now now)
{
    const struct frame_payload parts = {.body = payload, .body_size = size};
    struct buffer out = buffer_init(FRAME_SIZE_MAX);
    frame_seal(&raw->sender, type, &parts, &out);
    transport_receive(listener->transport, out.data, out.size, now);
    buffer_clear(&out);
}

static inline void raw_send(struct raw_end *raw, struct end *listener, uint8_t type,
                            const void *payload, size_t size)
{
    raw_send_at(raw, listener, type, payload, size, end_now(0));
}

#endif
