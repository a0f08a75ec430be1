// Seals and opens the frames of one direction of a connection (docs/protocol/wire.md, Frames) after
// the handshake. A frame is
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
#ifndef SHOAL_DHT_TRANSPORT_FRAME_H
#define SHOAL_DHT_TRANSPORT_FRAME_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"

#define FRAME_PAYLOAD_MAX 16384
#define FRAME_LENGTH_SIZE 3
#define FRAME_TAG_SIZE    16
#define FRAME_OVERHEAD    (FRAME_LENGTH_SIZE + 1 + FRAME_TAG_SIZE)
#define FRAME_SIZE_MAX    (FRAME_PAYLOAD_MAX + FRAME_OVERHEAD)
#define FRAME_REKEY       256
#define FRAME_COUNT_MAX   ((uint64_t)1 << 40) // the connection ends after this many frames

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
// Opens the frame after its length, payload_size + 1 + FRAME_TAG_SIZE bytes. Writes type and
// payload, payload_size + 1 bytes, to `plain`, which may equal `sealed`. False if the tag is wrong;
// then the cipher is unchanged, and `plain` is zeros or untouched.
bool frame_open(struct frame_cipher *cipher, const uint8_t *sealed, size_t payload_size,
                uint8_t *plain);

#endif
