// One encrypted connection between two nodes (docs/protocol/wire.md, Stream), as an engine: the
// caller passes received bytes in and sends the bytes it returns. It does the Noise handshake,
// frames, priorities, large messages, pings and time-outs. It opens no socket and does not
// interpret messages.
//
// Handshake: three messages of constant size, 48, 48 and TRANSPORT_HANDSHAKE_3 bytes. The payload
// of the third is u8 size || the initiator's record || zeros up to 256 bytes. A peer that fails
// gets no answer; `closed` tells the caller to close the socket.
//
// Frame types 0..15 belong to the connection, types 16..255 to the caller, one frame per message of
// at most FRAME_PAYLOAD_MAX bytes. Type 0 PING and 1 PONG carry 8 bytes, a PONG those of the PING.
// Larger messages: type 2 FIRST (u8 lane, u8 type, u32 size, data), then type 3 NEXT (u8 lane,
// data). All but the last are full, and each lane carries one at a time. Types 4..15 are ignored.
#ifndef SHOAL_DHT_TRANSPORT_TRANSPORT_H
#define SHOAL_DHT_TRANSPORT_TRANSPORT_H

#include <stddef.h>
#include <stdint.h>
#include "dht/transport/frame.h"
#include "dht/transport/identity.h"
#include "dht/transport/noise.h"
#include "dht/transport/record.h"
#include "node/base/bytes.h"
#include "node/base/env.h"
#include "node/base/time.h"

#define TRANSPORT_HANDSHAKE_1     NOISE_OVERHEAD_1
#define TRANSPORT_HANDSHAKE_2     NOISE_OVERHEAD_2
#define TRANSPORT_HANDSHAKE_3     (NOISE_OVERHEAD_3 + 256)
#define TRANSPORT_TYPE_MIN        16 // first message type of the caller
#define TRANSPORT_MESSAGE_MAX     (8u << 20)
#define TRANSPORT_QUEUE_BYTES     (256u << 10) // default of queue_bytes_max
#define TRANSPORT_QUEUED_OVERHEAD 48           // memory per queued message, besides its bytes
#define TRANSPORT_HANDSHAKE_MS    6000
#define TRANSPORT_PING_MS         60000
#define TRANSPORT_PING_ANSWER_MS  30000

// Priorities. Lanes are listed from the most urgent to the least. An urgent frame can be sent
// between the frames of a less urgent message; within a lane, messages keep their order. The lanes
// accept messages until the whole queue is 8/8, 7/8, 3/4 and 1/2 full, so bulk data cannot keep
// shares out. An empty queue accepts any one message that fits into queue_bytes_max.
enum transport_lane {
    TRANSPORT_LANE_URGENT, // blocks, own shares, keep-alive
    TRANSPORT_LANE_SHARE,  // shares of others, announcements, requests
    TRANSPORT_LANE_ANSWER, // single requested objects
    TRANSPORT_LANE_BULK,   // answers for nodes that sync
    TRANSPORT_LANES_COUNT
};

enum transport_close {
    TRANSPORT_OPEN, // not closed
    TRANSPORT_CLOSE_OWNER,
    TRANSPORT_CLOSE_HANDSHAKE_TIMEOUT,
    TRANSPORT_CLOSE_STRANGER,         // message 1: wrong pool, secret or responder, or not Noise
    TRANSPORT_CLOSE_HANDSHAKE_FAILED, // message 2 or 3 is invalid
    TRANSPORT_CLOSE_RECORD_REFUSED,   // the initiator's record was refused
    TRANSPORT_CLOSE_SELF,             // connected to itself
    TRANSPORT_CLOSE_OVERSIZE,         // frame longer than allowed, or altered
    TRANSPORT_CLOSE_TAMPERED,         // wrong tag of a frame
    TRANSPORT_CLOSE_MALFORMED,        // authentic, but breaks the rules for large messages or pings
    TRANSPORT_CLOSE_MESSAGE_REFUSED,  // refused by `admits`, or larger than TRANSPORT_MESSAGE_MAX
    TRANSPORT_CLOSE_SILENT,  // no complete frame within TRANSPORT_PING_ANSWER_MS after a ping
    TRANSPORT_CLOSE_USED_UP, // FRAME_COUNT_MAX reached
    TRANSPORT_CLOSES_COUNT
};
// Text for logs and `shoal peers`.
const char *transport_close_text(enum transport_close reason);

// The beginning of a large message, before memory is allocated for it.
struct transport_announcement {
    uint8_t type;
    enum transport_lane lane;
    size_t size;          // of the whole message
    const uint8_t *start; // its first bytes, about 16 KiB
    size_t start_size;
};

// Called only from transport_receive and transport_tick. Pointers are valid during the call. A
// handler may send and close, but not free.
struct transport_events {
    // The handshake is done. The responder gets the initiator's verified record, which names the
    // proven transport key; the initiator gets nullptr. The initiator's event comes when message 3
    // is sent: only the first received frame proves that the responder accepted it.
    void (*opened)(void *context, const struct node_record *record, struct now now);
    void (*received)(void *context, uint8_t type, const uint8_t *data, size_t size, struct now now);
    // Whether to accept a message of more than FRAME_PAYLOAD_MAX bytes. False closes the
    // connection.
    bool (*admits)(void *context, const struct transport_announcement *announcement);
    // Called at most once, and not after transport_close.
    void (*closed)(void *context, enum transport_close reason, struct now now);
};

struct transport_config {
    const struct env *env; // borrowed, like the next two; all must outlive the connection
    const struct membership *membership;
    const struct identity *identity;
    const struct transport_key *peer; // the peer we dial; nullptr for an inbound connection
    const uint8_t *record;            // our signed record; only for the initiator; copied
    size_t record_size;
    size_t queue_bytes_max;                // 0: TRANSPORT_QUEUE_BYTES
    const struct transport_events *events; // borrowed, must outlive the connection
    void *context;
};

struct transport;

// Reference-counted, immutable bytes that several connections send. So a block of some megabytes
// for 60 peers is in memory once.
struct shared_bytes {
    size_t references_count;
    size_t size;
    uint8_t data[] __attribute__((counted_by(size)));
};

// Copies the data. The caller gets one reference.
struct shared_bytes *shared_bytes_new(const void *data, size_t size);
struct shared_bytes *shared_bytes_hold(struct shared_bytes *bytes);
// Releases one reference; the last one frees the bytes. nullptr is allowed.
void shared_bytes_release(struct shared_bytes *bytes);

struct transport *transport_new(const struct transport_config *config, struct now now);
void transport_free(struct transport *transport);

// Processes received bytes, in pieces of any size.
void transport_receive(struct transport *transport, const void *data, size_t size, struct now now);
// Appends data to be sent, for which *out must have room: whole frames, until at least `size` bytes
// were appended or the queue is empty. Ask for little at a time, when the socket can take it:
// urgent messages can overtake others here, but not in the socket.
void transport_pull(struct transport *transport, struct buffer *out, size_t size, struct now now);
bool transport_has_output(const struct transport *transport);
void transport_tick(struct transport *transport, struct now now);
// Sends a ping, unless one is unanswered.
void transport_ping(struct transport *transport, struct now now);
// MONO_NEVER once closed.
struct mono_time transport_next_deadline(const struct transport *transport);

// Queues a message; type >= TRANSPORT_TYPE_MIN, size <= TRANSPORT_MESSAGE_MAX. Also possible before
// the handshake is done. False if the lane is full or the connection is closed.
bool transport_send(struct transport *transport, enum transport_lane lane, uint8_t type,
                    const void *data, size_t size);
// Like transport_send, without copying: holds a reference until the message is sent. It counts in
// the queue like a copy, except for messages of more than one frame on the urgent lane: these are
// few, and all connections share one copy.
bool transport_send_shared(struct transport *transport, enum transport_lane lane, uint8_t type,
                           struct shared_bytes *bytes);
// Drops the large message arriving on this lane without storing or reporting it. When called from
// `admits`, which then returns true, it applies to the announced message.
void transport_skip(struct transport *transport, enum transport_lane lane);
// Memory of the large message arriving on this lane; it grows as the message arrives.
size_t transport_arriving_memory(const struct transport *transport, enum transport_lane lane);
// Ends input and output and drops the queue. To send a last message: send, pull, then close.
void transport_close(struct transport *transport);

bool transport_is_open(const struct transport *transport); // handshake done and not closed
// The peer's transport key. nullptr for the responder until the handshake is done.
const struct transport_key *transport_peer(const struct transport *transport);

struct transport_stats {
    uint64_t bytes_received;
    uint64_t bytes_sent;
    size_t queued_bytes;    // waiting to be sent
    size_t memory;          // memory in use, without shared bytes
    uint32_t round_trip_ms; // smoothed; 0 before the first PONG
};
struct transport_stats transport_stats(const struct transport *transport);
// Single values of these statistics, for frequent use.
uint64_t transport_bytes_received(const struct transport *transport);
uint64_t transport_frames_received(const struct transport *transport);
uint32_t transport_round_trip_ms(const struct transport *transport);
bool transport_awaits_pong(const struct transport *transport);
// How much slower the last ping was than the fastest recent one. If it is still unanswered, its age
// counts, so the result may be negative.
int64_t transport_delay_ms(const struct transport *transport, struct now now);

#endif
