// A node's identity (docs/protocol/wire.md, Node identity): an Ed25519 key pair whose public key,
// with a nonce that proves work, gives the node id; and two X25519 key pairs, one for connections
// (Noise's static key) and one for DHT datagrams.
//
// Created once at the first start; the caller stores the encoded form in a file of mode 0600.
// Contains secrets: call identity_clear. Call sodium_init before any function of dht/.
#ifndef SHOAL_DHT_TRANSPORT_IDENTITY_H
#define SHOAL_DHT_TRANSPORT_IDENTITY_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/env.h"
#include "node/base/encoding/hash.h"

#define IDENTITY_PUZZLE_BITS      24 // about four seconds on one core
#define IDENTITY_PUZZLE_BITS_TEST 8  // for pools on devchain and regtest
#define IDENTITY_KEY_FILE_SIZE    121
#define SIGNATURE_SIZE            64
#define MEMBERSHIP_SECRET_SIZE    32

// BLAKE2b-256("shoal node" || sign_key || pow_nonce). The distance in the DHT is the XOR of two
// ids.
struct node_id {
    struct hash256 hash;
};

// Public keys.
struct sign_key {
    uint8_t bytes[32]; // Ed25519
};
struct transport_key {
    uint8_t bytes[32]; // X25519, for connections
};
struct dht_key {
    uint8_t bytes[32]; // X25519, for datagrams
};

struct identity {
    struct node_id id;
    uint64_t pow_nonce;
    struct sign_key sign_key;
    struct transport_key transport_key;
    struct dht_key dht_key;
    uint8_t sign_secret[64]; // libsodium's format: seed, then public key
    uint8_t transport_secret[32];
    uint8_t dht_secret[32];
};

// What membership needs: the pool id, the proof of work required of identities, and the secret of a
// private pool (docs/protocol/p2p.md, Membership). Created once at the start from the pool file.
struct membership {
    struct hash256 pool_id;
    unsigned puzzle_bits; // IDENTITY_PUZZLE_BITS, or _TEST on devchain and regtest
    bool is_private;
    uint8_t secret[MEMBERSHIP_SECRET_SIZE]; // of a private pool, otherwise zeros
};

// Wipes the secret.
void membership_clear(struct membership *membership);

enum identity_result {
    IDENTITY_OK,
    IDENTITY_NOT_A_KEY_FILE, // wrong size or magic
    IDENTITY_VERSION_UNKNOWN,
    IDENTITY_DAMAGED,      // checksum mismatch
    IDENTITY_PUZZLE_WRONG, // made for a pool with less proof of work
};
const char *identity_result_text(enum identity_result result);

// Creates new keys and the nonce at which the search begins. The identity is not valid until
// identity_search returns true.
void identity_begin(struct identity *identity, const struct env *env);
// Tries the next `tries` nonces. True as soon as one solves the puzzle; then the identity is
// complete. Expect 2^bits tries in total. Uses nothing but *identity, so it may run on any thread.
bool identity_search(struct identity *identity, unsigned puzzle_bits, uint64_t tries);
void identity_clear(struct identity *identity);

// Content of the key file with unencrypted secrets; the caller wipes `out`.
void identity_encode(const struct identity *identity, uint8_t out[IDENTITY_KEY_FILE_SIZE]);
// On failure, *identity is zeros.
enum identity_result identity_decode(const void *data, size_t size, unsigned puzzle_bits,
                                     struct identity *identity);

void node_id_of(const struct sign_key *key, uint64_t pow_nonce, struct node_id *id);
// Costs one hash, so check it before anything else about a node. puzzle_bits <= 64.
bool node_puzzle_is_solved(const struct sign_key *key, uint64_t pow_nonce, unsigned puzzle_bits);

// Ed25519 signature of `label` and the message. The label (ASCII) names the purpose, so that a
// signature cannot be reused for another one. At most IDENTITY_SIGNED_MAX bytes together.
#define IDENTITY_SIGNED_MAX 512
void identity_sign(const struct identity *identity, const char *label, const void *message,
                   size_t size, uint8_t signature[SIGNATURE_SIZE]);
bool signature_is_valid(const struct sign_key *key, const char *label, const void *message,
                        size_t size, const uint8_t signature[SIGNATURE_SIZE]);

#endif
