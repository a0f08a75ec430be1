// The knock over TCP (docs/protocol/wire.md, Knock over TCP): where UDP is blocked, a node uses it
// to ask a seed for the record that the handshake needs. This file makes and reads the two
// messages. The caller sends them.
//
//   knock  = bytes(32) ephemeral key, bytes(16) tag
//   answer = bytes(24) nonce, sealed(records, zeros, bytes(32) proof)
//
// A knock has the size of handshake message 1.
#ifndef SHOAL_DHT_TRANSPORT_STREAM_KNOCK_H
#define SHOAL_DHT_TRANSPORT_STREAM_KNOCK_H

#include <stddef.h>
#include <stdint.h>
#include "dht/transport/identity.h"
#include "dht/transport/record.h"
#include "node/base/bytes.h"
#include "node/base/env.h"

#define STREAM_KNOCK_SIZE         48
#define STREAM_KNOCK_RECORDS_MAX  8 // in an answer, the seed's own first
#define STREAM_KNOCK_RECORDS_SIZE (STREAM_KNOCK_RECORDS_MAX * (2 + RECORD_SIZE_MAX))
#define STREAM_KNOCK_ANSWER_SIZE  (24 + STREAM_KNOCK_RECORDS_SIZE + 32 + 16)

// State of the side that knocks. Contains a secret: call stream_knock_clear.
struct stream_knock {
    uint8_t bytes[STREAM_KNOCK_SIZE]; // the knock to send
    uint8_t secret[32];
    uint8_t key[32];
    struct dht_key seed_key; // zeros: not known
    size_t received;
    uint8_t answer[STREAM_KNOCK_ANSWER_SIZE];
};

// `seed_key` is zeros if it is not known.
void stream_knock_init(struct stream_knock *knock, const struct membership *membership,
                       const struct dht_key *seed_key, const struct env *env);
void stream_knock_clear(struct stream_knock *knock);

enum stream_knock_result {
    STREAM_KNOCK_WAITING,   // more bytes are needed
    STREAM_KNOCK_INVALID,   // the bytes are not an answer from a node of this pool
    STREAM_KNOCK_OTHER_KEY, // a node of the pool has answered, and it is not the seed
    STREAM_KNOCK_ANSWERED,
};

// The views point into the knock.
struct stream_knock_answer {
    // The first record. Its node has proven the dht key; the caller verifies all records.
    struct node_record seed;
    struct bytes_view records[STREAM_KNOCK_RECORDS_MAX];
    size_t records_count;
};

// Takes received bytes, in pieces of any size, until the result is not STREAM_KNOCK_WAITING. Fills
// *answer for the last two results.
enum stream_knock_result stream_knock_receive(struct stream_knock *knock,
                                              const struct membership *membership,
                                              struct bytes_view data,
                                              struct stream_knock_answer *answer);

// The side that answers: the keys of one knock. stream_knock_answer wipes them.
struct stream_knock_keys {
    uint8_t sealing[32];
    uint8_t proving[32];
};

// False unless these first bytes of a connection are a knock for this node.
bool stream_knock_open(const uint8_t bytes[STREAM_KNOCK_SIZE], const struct identity *own,
                       const struct membership *membership, struct stream_knock_keys *keys);
// `records` has at most STREAM_KNOCK_RECORDS_SIZE bytes, each record as u16 size || bytes.
void stream_knock_answer(struct stream_knock_keys *keys, struct bytes_view records,
                         const struct env *env, uint8_t out[STREAM_KNOCK_ANSWER_SIZE]);

#endif
