// The handshakes Noise_XK_25519_ChaChaPoly_BLAKE2b and, with a secret, Noise_XKpsk0_... (Noise
// revision 34). The initiator must know the responder's static key, and hides its own from
// observers. Three messages alternate, the initiator's first; then both sides have the same keys.
//
// The caller provides the randomness (the ephemeral key), so published test vectors can be
// replayed. After a failure, every further call fails.
#ifndef SHOAL_DHT_TRANSPORT_NOISE_H
#define SHOAL_DHT_TRANSPORT_NOISE_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"

#define NOISE_KEY_SIZE    32
#define NOISE_HASH_SIZE   64
#define NOISE_TAG_SIZE    16
#define NOISE_MESSAGE_MAX 65535
#define NOISE_MESSAGES    3

// Bytes that each message adds to its payload: e and a tag; e and a tag; s, its tag and a tag.
#define NOISE_OVERHEAD_1 (NOISE_KEY_SIZE + NOISE_TAG_SIZE)
#define NOISE_OVERHEAD_2 (NOISE_KEY_SIZE + NOISE_TAG_SIZE)
#define NOISE_OVERHEAD_3 (NOISE_KEY_SIZE + 2 * NOISE_TAG_SIZE)

enum noise_role { NOISE_INITIATOR, NOISE_RESPONDER };

// All pointers are used during noise_init only.
struct noise_config {
    enum noise_role role;
    const void *prologue;
    size_t prologue_size;
    const uint8_t *psk;              // NOISE_KEY_SIZE bytes, or nullptr for XK without psk
    const uint8_t *static_secret;    // our static secret key
    const uint8_t *static_key;       // its public key
    const uint8_t *ephemeral_secret; // fresh for each handshake
    const uint8_t *remote_static;    // the responder's public key; only for the initiator
};

struct noise_cipher {
    uint8_t key[NOISE_KEY_SIZE];
    uint64_t nonce;
};

// State of one handshake; the fields are private to noise.c. Contains secrets: wipe it after use.
struct noise_handshake {
    enum noise_role role;
    bool has_psk;
    bool has_failed;
    unsigned messages_done; // 0..NOISE_MESSAGES
    uint8_t chaining_key[NOISE_HASH_SIZE];
    uint8_t hash[NOISE_HASH_SIZE];
    struct noise_cipher cipher;
    uint8_t psk[NOISE_KEY_SIZE];
    uint8_t static_secret[NOISE_KEY_SIZE];
    uint8_t static_key[NOISE_KEY_SIZE];
    uint8_t ephemeral_secret[NOISE_KEY_SIZE];
    uint8_t ephemeral_key[NOISE_KEY_SIZE];
    uint8_t remote_static[NOISE_KEY_SIZE]; // for the responder, valid after message 3
    uint8_t remote_ephemeral[NOISE_KEY_SIZE];
};

// Result of a handshake, as seen from one side.
struct noise_keys {
    uint8_t send[NOISE_KEY_SIZE];
    uint8_t receive[NOISE_KEY_SIZE];
    uint8_t hash[NOISE_HASH_SIZE]; // the same on both sides, unique for this handshake
};

void noise_init(struct noise_handshake *handshake, const struct noise_config *config);

// Whether this side writes the next message.
bool noise_is_our_turn(const struct noise_handshake *handshake);
bool noise_is_done(const struct noise_handshake *handshake);

// Appends the next message with this payload. False if it is the peer's turn, the handshake has
// failed, the message does not fit into the buffer or NOISE_MESSAGE_MAX, or the peer's key makes
// every shared secret zero.
bool noise_write(struct noise_handshake *handshake, const void *payload, size_t size,
                 struct buffer *out);
// Reads the peer's next message. payload needs room for size less the overhead of that message;
// *payload_size is set to this. False if it is our turn or a tag is wrong.
bool noise_read(struct noise_handshake *handshake, const uint8_t *message, size_t size,
                uint8_t *payload, size_t *payload_size);

// Transport keys of a finished handshake (Split).
void noise_split(const struct noise_handshake *handshake, struct noise_keys *keys);
// Two more keys of a finished handshake, independent of Split's, the first for the initiator's
// direction. label names their purpose: ASCII, not empty.
void noise_derive(const struct noise_handshake *handshake, const char *label,
                  uint8_t initiator[NOISE_KEY_SIZE], uint8_t responder[NOISE_KEY_SIZE]);

// The 12-byte nonce of ChaChaPoly: four zeros, then the counter.
void noise_nonce(uint64_t counter, uint8_t nonce[12]);

// REKEY: replaces a transport key by the next one.
void noise_rekey(uint8_t key[NOISE_KEY_SIZE]);

#endif
