// Encodes and decodes datagrams of the DHT (docs/protocol/wire.md, Datagrams): a clear head, which
// decides whether a datagram is worth a key exchange, and a sealed message. At most 1,200 bytes.
// The caller sends.
//
//   request = u8 1, u64 token or 0, bytes(24) nonce, bytes(32) sign key, u64 pow_nonce,
//             bytes(32) dht key, sealed message
//   answer  = u8 2, bytes(24) nonce, sealed message
//   retry   = u8 3, bytes(8) transaction, u64 token
//   knock   = u8 4, then as a request
//
// The message is sealed by XChaCha20-Poly1305 with the pair's key and all bytes before it as
// associated data. The first 8 bytes of a nonce are the transaction: random, chosen by the
// requester. The other 16 are random. A busy node answers strangers by a retry: repeat the request
// with this token.
//
// There is one key per pair of nodes, derived from their X25519 keys, the pool id and the pool's
// secret. Only these two nodes can read or make such a datagram. Keys are cached: deriving one
// costs a hundred times as much as sealing.
//
//   pair key = BLAKE2b-256("shoal datagram" || u8 1 if the pool is private else 0 || pool_id ||
//              BLAKE2b-256(secret) if private || X25519 || the lower dht key || the higher)
//
// A knock goes to a node whose key is not known. It and its answer are sealed with a key that all
// members of the pool have, so they prove nothing about their senders.
#ifndef SHOAL_DHT_KADEMLIA_DATAGRAM_H
#define SHOAL_DHT_KADEMLIA_DATAGRAM_H

#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include "dht/kademlia/message.h"
#include "dht/transport/identity.h"
#include "node/base/env.h"

#define DATAGRAM_SIZE_MAX         1200
#define DATAGRAM_REQUEST_OVERHEAD 121
#define DATAGRAM_ANSWER_OVERHEAD  41
#define DATAGRAM_RETRY_SIZE       17
#define DATAGRAM_KNOCK_SIZE       400 // leaves room for an answer with the largest record

struct pair_key {
    uint8_t bytes[32];
};

// False if the peer's key is invalid (of low order).
bool pair_key_derive(const struct identity *own, const struct membership *membership,
                     const struct dht_key *peer, struct pair_key *key);

// The key of the same pair without a pool. It seals the answer "another pool".
bool pair_key_derive_poolless(const struct identity *own, const struct dht_key *peer,
                              struct pair_key *key);

// The key that seals knocks and their answers (docs/protocol/wire.md, Knock).
void knock_key_derive(const struct membership *membership, struct pair_key *key);

struct pair_keys;

// identity and membership are borrowed. Uses env only during the call.
struct pair_keys *pair_keys_new(const struct identity *own, const struct membership *membership,
                                const struct env *env);
// Wipes the keys.
void pair_keys_free(struct pair_keys *keys);
// Copies a cached key; never derives one.
bool pair_keys_find(struct pair_keys *keys, const struct dht_key *peer, struct pair_key *key);
// Derives the key unless it is cached. False as in pair_key_derive.
bool pair_keys_get(struct pair_keys *keys, const struct dht_key *peer, struct pair_key *key);

enum datagram_kind {
    DATAGRAM_REQUEST = 1,
    DATAGRAM_ANSWER = 2,
    DATAGRAM_RETRY = 3,
    DATAGRAM_KNOCK = 4
};

struct transaction {
    uint8_t bytes[8];
};

struct datagram_head {
    enum datagram_kind kind;
    struct transaction transaction;
    uint64_t token; // 0 in answers
    // Only in requests and knocks:
    struct sign_key sign_key;
    uint64_t pow_nonce;
    struct dht_key dht_key;
};

static inline bool transaction_equal(const struct transaction *a, const struct transaction *b)
{
    return memcmp(a->bytes, b->bytes, sizeof a->bytes) == 0;
}

// False if the bytes cannot be a datagram of ours. True proves nothing yet.
bool datagram_head_decode(const void *data, size_t size, struct datagram_head *head);

struct datagram_sealing {
    const struct pair_key *key;
    const struct env *env; // randomness of the nonce
    size_t size_min;       // pads the datagram with zeros to this size
};

// Appends any datagram but a retry. False if it would exceed DATAGRAM_SIZE_MAX.
bool datagram_seal(const struct datagram_head *head, const struct datagram_sealing *sealing,
                   const void *message, size_t message_size, struct buffer *out);
void datagram_retry(const struct transaction *transaction, uint64_t token, struct buffer *out);
// Decrypts the sealed message into up to DATAGRAM_SIZE_MAX bytes. False if it was not sealed with
// this key.
bool datagram_open(const void *data, size_t size, const struct pair_key *key,
                   uint8_t message[DATAGRAM_SIZE_MAX], size_t *message_size);

#endif
