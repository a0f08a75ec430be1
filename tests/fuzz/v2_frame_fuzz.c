// Any bytes as frames and messages of Stratum V2. Sealed with the connection's key and cut into
// pieces, frames come back as they were, and messages survive a round trip. Bytes that are not
// sealed never become a frame.
#include <assert.h>
#include <string.h>
#include "stratum/v2/detect.h"
#include "stratum/v2/message.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const uint8_t key[V2_NOISE_KEY_SIZE] = {1};

static void try_message(const struct v2_frame *frame)
{
    struct v2_message message;
    struct v2_frame frames[2];
    struct buffer buffers[2];
    if (v2_message_decode(frame, &message) != V2_MESSAGE_OK)
        return;
    for (size_t i = 0; i < 2; i++) {
        buffers[i] = buffer_init(frame->size);
        assert(v2_message_encode(&message, &buffers[i], &frames[i]));
        assert(v2_message_decode(&frames[i], &message) == V2_MESSAGE_OK);
    }
    assert(frames[0].size == frames[1].size);
    assert(memcmp(frames[0].payload, frames[1].payload, frames[0].size) == 0);
    buffer_clear(&buffers[0]);
    buffer_clear(&buffers[1]);
}

// The input as a frame: two bytes for its extension, one for the type, then the payload.
static void try_frame(const uint8_t *data, size_t size, size_t piece)
{
    struct v2_frame frame = {.extension = (uint16_t)((data[0] | data[1] << 8) & 0x7fff),
                             .has_channel = data[1] >= 0x80,
                             .type = data[2],
                             .size = (uint32_t)size - 3,
                             .payload = data + 3};
    struct v2_frame_cipher cipher;
    struct v2_frame_reader reader;
    struct v2_frame read;
    struct buffer sealed = buffer_init(2 * size + 100);
    v2_frame_cipher_init(&cipher, key);
    assert(v2_frame_seal(&cipher, &frame, &sealed));
    v2_frame_reader_init(&reader, key, frame.size);
    enum v2_frame_result result = V2_FRAME_INCOMPLETE;
    for (size_t at = 0; at < sealed.size; at += piece) {
        size_t left = sealed.size - at;
        struct reader input = reader_init(sealed.data + at, left < piece ? left : piece);
        assert(result == V2_FRAME_INCOMPLETE);
        result = v2_frame_read(&reader, &input, &read);
    }
    assert(result == V2_FRAME_COMPLETE && read.size == frame.size && read.type == frame.type);
    assert(read.extension == frame.extension && read.has_channel == frame.has_channel);
    assert(read.size == 0 || memcmp(read.payload, frame.payload, read.size) == 0);
    try_message(&read);
    v2_frame_reader_clear(&reader);
    buffer_clear(&sealed);
}

static void try_stranger(const uint8_t *data, size_t size)
{
    struct v2_frame_reader reader;
    struct v2_frame frame;
    struct reader input = reader_init(data, size);
    v2_frame_reader_init(&reader, key, V2_FRAME_MINER_PAYLOAD_MAX);
    enum v2_frame_result result = v2_frame_read(&reader, &input, &frame);
    assert(result == (size < 22 ? V2_FRAME_INCOMPLETE : V2_FRAME_FORGED));
    v2_frame_reader_clear(&reader);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size < 4)
        return 0;
    v2_detect(data, size);
    try_stranger(data, size);
    try_frame(data + 1, size - 1, (size_t)data[0] + 1);
    return 0;
}
