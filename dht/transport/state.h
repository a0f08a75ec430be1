// State of a connection, shared by transport.c (life cycle, output, time) and receive.c (input).
// For these two files only.
#ifndef SHOAL_DHT_TRANSPORT_STATE_H
#define SHOAL_DHT_TRANSPORT_STATE_H

#include "dht/transport/transport.h"

// Frame types of the connection itself, besides SEND_TYPE_FIRST and SEND_TYPE_NEXT.
#define TYPE_PING 0
#define TYPE_PONG 1

#define SEND_HEAD_MAX 6 // of a FIRST frame: lane, type, size

// Frame types of large messages.
#define SEND_TYPE_FIRST 2
#define SEND_TYPE_NEXT  3

struct queued_message;

struct send_lane {
    struct queued_message *first; // owned, linked list
    struct queued_message *last;
    size_t sent; // bytes of the first message already sent
};

struct send_queue {
    size_t messages_count;
    size_t bytes; // copied bytes, plus TRANSPORT_QUEUED_OVERHEAD per message
    size_t bytes_max;
    struct send_lane lanes[TRANSPORT_LANES_COUNT];
};

#define PING_SIZE           8
#define RECORD_PAYLOAD_SIZE 256

// Exists only during the handshake.
struct transport_handshake {
    struct noise_handshake noise;
    uint8_t payload[RECORD_PAYLOAD_SIZE]; // of message 3
};

// A large message being received; size 0: none.
struct transport_assembly {
    struct buffer bytes;
    size_t size;
    size_t received;
    uint8_t type;
    bool is_skipped; // its bytes are counted, but not stored
};

// Fields needed for every frame come first: the data of thousands of connections does not fit into
// the cache.
struct transport {
    enum transport_close reason; // TRANSPORT_OPEN until it is closed
    bool is_reported;            // `closed` was called, or is not needed
    bool is_receiving;           // the buffer being read must not move
    bool has_peer;
    bool owes_pong;
    bool owes_ping;
    bool awaits_pong;
    struct transport_handshake *handshake; // nullptr after the handshake
    const struct transport_events *events;
    void *context;
    uint64_t bytes_received;
    uint64_t bytes_sent;
    struct mono_time frame_seen;
    struct mono_time ping_due;
    struct mono_time unanswered_since; // time of the oldest unanswered ping
    double round_trip_ms;              // smoothed as in RFC 6298; 0: not known
    struct buffer in;                  // an incomplete message or frame
    struct buffer pending;             // handshake messages to send
    struct frame_cipher receiver;
    struct frame_cipher sender;
    struct send_queue queue;

    int64_t last_ms;         // round trip of the last ping
    double least_ms;         // fastest recent ping
    uint8_t ping[PING_SIZE]; // contents of our last PING, expected back
    uint8_t pong[PING_SIZE]; // contents of the PONG to send
    struct mono_time ping_sent;
    struct transport_assembly assemblies[TRANSPORT_LANES_COUNT];

    const struct env *env;
    const struct membership *membership;
    const struct identity *identity;
    struct transport_key peer;
    struct mono_time started;
};

// Closes the connection and frees its memory. The caller learns of it in the next transport_finish,
// as this may run inside transport_new or transport_pull.
void transport_fail(struct transport *transport, enum transport_close reason);
// Reports a failure through `closed`, once.
void transport_finish(struct transport *transport, struct now now);
bool transport_is_closed(const struct transport *transport);
// Writes our next handshake message.
void transport_write_handshake(struct transport *transport, const void *payload, size_t size);

#endif
