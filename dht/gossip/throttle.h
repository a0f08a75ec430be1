// Keeps what one connection sends below the limits of its receiver (docs/protocol/p2p.md, Limits).
// The receiver drops each message above these limits, and penalises a flood.
//
// A rate alone is not enough: a connection can stall for a minute and then deliver everything at
// once. So tokens come back only after the peer is known to have read their messages, which it
// shows by answering a later ping. Used by network/streams.c only.
#ifndef SHOAL_DHT_GOSSIP_THROTTLE_H
#define SHOAL_DHT_GOSSIP_THROTTLE_H

#include <stdint.h>
#include "dht/gossip/peer_message.h"
#include "dht/transport/transport.h"
#include "node/base/time.h"
#include "node/base/pacing/token_bucket.h"

// A zeroed throttle is that of a new connection.
struct throttle {
    uint32_t unread;          // tokens of messages that the peer may not have read
    uint32_t pinged;          // the part of `unread` that was sent before the ping in flight
    struct token_bucket read; // tokens of messages that the peer has read
    struct token_bucket records;
    struct token_bucket blocks[COINS_COUNT];
};

struct throttle_message {
    enum transport_lane lane;
    enum peer_message_type type;
    struct shared_bytes *bytes;
};

// Queues a message like transport_send_shared. False also if the peer would not accept it now.
bool throttle_send(struct throttle *throttle, struct transport *transport,
                   const struct throttle_message *message, struct now now);
// Call when the connection has taken all output of the transport. May queue a ping.
void throttle_written(struct throttle *throttle, struct transport *transport, struct now now);
// Call after the transport has received data.
void throttle_received(struct throttle *throttle, const struct transport *transport,
                       struct now now);

#endif
