// Encrypted frames of Stratum V2. Each direction of a connection has a cipher with a key of the
// handshake (noise.h). A frame is a header of 6 bytes, sealed separately, and a payload in
// blocks of at most 65519 bytes. The payload is a message of message.h or of an extension.
#ifndef SHOAL_STRATUM_V2_FRAME_H
#define SHOAL_STRATUM_V2_FRAME_H

#include "node/base/bytes.h"
#include "stratum/v2/noise.h"

#define V2_FRAME_PAYLOAD_MAX 0xffffff
// The longest message of a miner, SetupConnection, has about 1300 bytes.
#define V2_FRAME_MINER_PAYLOAD_MAX 2048

struct v2_frame {
    uint16_t extension; // 0: the core protocol
    bool has_channel;   // the payload begins with the id of a channel
    uint8_t type;
    uint32_t size; // of the payload
    const uint8_t *payload;
};

// Contains a secret.
struct v2_frame_cipher {
    uint8_t key[V2_NOISE_KEY_SIZE];
    uint64_t count; // pieces sealed or opened: the next nonce
};

void v2_frame_cipher_init(struct v2_frame_cipher *cipher, const uint8_t key[V2_NOISE_KEY_SIZE]);
void v2_frame_cipher_clear(struct v2_frame_cipher *cipher);
// Appends a frame. False if the buffer has no room; then nothing has changed.
bool v2_frame_seal(struct v2_frame_cipher *cipher, const struct v2_frame *frame,
                   struct buffer *out);

enum v2_frame_result {
    V2_FRAME_COMPLETE,
    V2_FRAME_INCOMPLETE, // all input is used
    V2_FRAME_FORGED,     // wrong MAC
    V2_FRAME_TOO_LONG,   // payload longer than payload_max
};

// Splits a stream of bytes into frames. Uses heap memory only for a frame that is incomplete or
// was returned last.
struct v2_frame_reader {
    struct v2_frame_cipher cipher;
    uint32_t payload_max;
    enum v2_frame_result failure; // V2_FRAME_COMPLETE: none
    bool has_header;
    struct v2_frame frame; // its header, if has_header
    struct buffer sealed;  // the part of the frame that is being received
};

void v2_frame_reader_init(struct v2_frame_reader *reader, const uint8_t key[V2_NOISE_KEY_SIZE],
                          uint32_t payload_max);
void v2_frame_reader_clear(struct v2_frame_reader *reader);
// Takes the next frame from the input. Its payload is valid until the next call. After a failure
// the connection must be closed: every further call returns the same.
enum v2_frame_result v2_frame_read(struct v2_frame_reader *reader, struct reader *input,
                                   struct v2_frame *frame);

#endif
