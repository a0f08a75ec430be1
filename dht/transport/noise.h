// The handshakes Noise_XK_25519_ChaChaPoly_BLAKE2b and, with a secret, Noise_XKpsk0_... (Noise
// revision 34). The initiator must know the responder's static key, and hides its own from
// observers. Three messages alternate, the initiator's first; then both sides have the same keys.
//
// The caller provides the randomness (the ephemeral key), so published test vectors can be
// replayed. After a failure, every further call fails.
//
// The second half seals and opens the frames that follow a handshake.
#ifndef SHOAL_DHT_TRANSPORT_NOISE_H
#define SHOAL_DHT_TRANSPORT_NOISE_H

#include <stdbool.h>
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
    const uint8_t *psk;              // NOISE_KEY_SIZE bytes, or NULL for XK without psk
    const uint8_t *static_secret;    // ours
    const uint8_t *static_key;       // its public key
    const uint8_t *ephemeral_secret; // fresh for each handshake
    const uint8_t *remote_static;    // the responder's public key; only for the initiator
};

struct noise_cipher {
    uint8_t key[NOISE_KEY_SIZE];
    uint64_t nonce;
};

// State of one handshake; the fields are private to noise.c. Contains secrets: call noise_clear.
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
void noise_clear(struct noise_handshake *handshake);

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

// Frames.
//
// Seals and opens the frames of one direction of a connection (docs/wire.md, Frames) after the
// handshake. A frame is
//
//   bytes(3) length || AEAD(u8 type || payload), length = size of payload <= FRAME_PAYLOAD_MAX
//
// The AEAD is ChaCha20-Poly1305 with the key of Noise's Split and the frame number as nonce.
// Lengths are XORed with a ChaCha20 stream of their own, so that an observer cannot see where
// frames begin. A changed length makes the AEAD fail.
//
// After every FRAME_REKEY frames both keys change and the old ones are wiped: the AEAD key by
// Noise's REKEY; the length key becomes the 32 bytes of its stream after the last length. The
// stream of epoch i (of 256 frames) has nonce i.

#define FRAME_PAYLOAD_MAX 16384
#define FRAME_LENGTH_SIZE 3
#define FRAME_TAG_SIZE    16
#define FRAME_OVERHEAD    (FRAME_LENGTH_SIZE + 1 + FRAME_TAG_SIZE)
#define FRAME_SIZE_MAX    (FRAME_PAYLOAD_MAX + FRAME_OVERHEAD)
#define FRAME_REKEY       256
#define FRAME_COUNT_MAX   ((uint64_t)1 << 40) // then the connection ends

// Contains secrets: call frame_cipher_clear.
struct frame_cipher {
    uint64_t count; // frames sealed or opened
    uint8_t key[32];
    uint8_t lengths[192]; // key stream for this and up to 63 more lengths
    uint8_t length_key[32];
};

// A payload in two parts, so that a header can be added without copying.
struct frame_payload {
    const void *head;
    size_t head_size;
    const void *body;
    size_t body_size;
};

void frame_cipher_init(struct frame_cipher *cipher, const uint8_t key[32],
                       const uint8_t length_key[32]);
void frame_cipher_clear(struct frame_cipher *cipher);
bool frame_cipher_is_used_up(const struct frame_cipher *cipher);

// Appends one frame. False if the buffer has no room; then the cipher is unchanged. The two parts
// have at most FRAME_PAYLOAD_MAX bytes together.
bool frame_seal(struct frame_cipher *cipher, uint8_t type, const struct frame_payload *payload,
                struct buffer *out);

// Decrypts the length of the next frame: the size of its payload, possibly above FRAME_PAYLOAD_MAX.
// Does not change the cipher.
size_t frame_peek_length(const struct frame_cipher *cipher, const uint8_t bytes[FRAME_LENGTH_SIZE]);
// Opens the rest of the frame, payload_size + 1 + FRAME_TAG_SIZE bytes. Writes type and payload,
// payload_size + 1 bytes, to `plain`, which may equal `sealed`. False if the tag is wrong; then the
// cipher is unchanged, and `plain` is zeros or untouched.
bool frame_open(struct frame_cipher *cipher, const uint8_t *sealed, size_t payload_size,
                uint8_t *plain);

#endif
