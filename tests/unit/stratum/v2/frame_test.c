#include "stratum/v2/frame.h"

#include <sodium.h>
#include <stdlib.h>
#include "tests/support/unit.h"
#include "tests/unit/stratum/v2/support.h"

// Frames of the reference implementation: the first of each direction.
static const struct {
    const char *key;
    const char *header;
    const char *payload;
    const char *sealed;
} known[] = {
    {KEY_TO_CLIENT, "000001060000", "020000000000",
     "83c382f42b36e3440d2ba142a3b60d840fcf602c8cfaf4d808ca3340674f2bd58d696dd2f03369aacb6ec50f"},
    {KEY_TO_SERVER, "00801a180000", "000102030405060708090a0b0c0d0e0f1011121314151617",
     "22e3245d9f97d8f24d5ff4e109a40f62fe43673bf6e134fd3244b534a733bc16ceb7a2d19fe9fad318f851bd0d55"
     "cf0b563137cbc77974d38bbcc56162c5"},
};

static const uint8_t key[V2_NOISE_KEY_SIZE] = {7};

UNIT_TEST(known_frames_are_sealed_and_read)
{
    for (size_t i = 0; i < 2; i++) {
        uint8_t payload[32];
        uint8_t key_bytes[V2_NOISE_KEY_SIZE];
        uint8_t sealed[100];
        struct v2_frame_cipher cipher;
        struct v2_frame_reader reader;
        struct v2_frame frame = {.has_channel = i == 1, .type = i == 1 ? 0x1a : 1};
        frame.payload = payload;
        frame.size = (uint32_t)unhex(known[i].payload, payload, sizeof payload);
        unhex(known[i].key, key_bytes, sizeof key_bytes);
        v2_frame_cipher_init(&cipher, key_bytes);
        struct buffer out = buffer_init_fixed(sealed, sizeof sealed);
        assert_true(v2_frame_seal(&cipher, &frame, &out));
        assert_hex_equal(out.data, out.size, known[i].sealed);

        struct v2_frame read;
        struct reader input = reader_init(out.data, out.size);
        v2_frame_reader_init(&reader, key_bytes, V2_FRAME_MINER_PAYLOAD_MAX);
        assert_int_equal(v2_frame_read(&reader, &input, &read), V2_FRAME_COMPLETE);
        assert_int_equal(read.extension, 0);
        assert_int_equal(read.has_channel, frame.has_channel);
        assert_int_equal(read.type, frame.type);
        assert_hex_equal(read.payload, read.size, known[i].payload);
        v2_frame_reader_clear(&reader);
    }
}

UNIT_TEST(payloads_of_any_size_are_sealed_as_by_libsodium)
{
    const uint8_t nonce[crypto_aead_chacha20poly1305_IETF_NPUBBYTES] = {0, 0, 0, 0, 1};
    uint8_t payload[600], expected[sizeof payload + V2_NOISE_MAC_SIZE];
    for (size_t i = 0; i < sizeof payload; i++)
        payload[i] = (uint8_t)(i * 31);
    for (uint32_t size = 1; size <= sizeof payload; size++) {
        uint8_t sealed[sizeof expected + 22];
        struct v2_frame frame = {.size = size, .payload = payload};
        struct v2_frame_cipher cipher;
        struct buffer out = buffer_init_fixed(sealed, sizeof sealed);
        v2_frame_cipher_init(&cipher, key);
        assert_true(v2_frame_seal(&cipher, &frame, &out));
        crypto_aead_chacha20poly1305_ietf_encrypt(expected, nullptr, payload, size, nullptr, 0,
                                                  nullptr, nonce, key);
        assert_int_equal(out.size, 22 + size + V2_NOISE_MAC_SIZE);
        assert_memory_equal(sealed + 22, expected, size + V2_NOISE_MAC_SIZE);
    }
}

// Appends a frame whose payload is a pattern that depends on its size.
static void seal_pattern(struct v2_frame_cipher *cipher, uint32_t size, struct buffer *out)
{
    uint8_t *payload = malloc(size + 1);
    assert_non_null(payload);
    for (uint32_t i = 0; i < size; i++)
        payload[i] = (uint8_t)(i * 31 + size);
    struct v2_frame frame = {1, true, (uint8_t)size, size, payload};
    assert_true(v2_frame_seal(cipher, &frame, out));
    free(payload);
}

static void assert_pattern(const struct v2_frame *frame, uint32_t size)
{
    assert_int_equal(frame->extension, 1);
    assert_true(frame->has_channel);
    assert_int_equal(frame->type, (uint8_t)size);
    assert_int_equal(frame->size, size);
    for (uint32_t i = 0; i < size; i++)
        assert_int_equal(frame->payload[i], (uint8_t)(i * 31 + size));
}

// Sizes around the limit of a block, and an empty payload, in pieces of every kind.
UNIT_TEST(frames_are_read_from_pieces_of_any_size)
{
    static const uint32_t sizes[] = {0, 1, 65518, 65519, 65520, 0, 200000, 24};
    static const size_t pieces[] = {1, 21, 22, 23, 4096, 1000000};
    const size_t frames = sizeof sizes / sizeof sizes[0];
    struct v2_frame_cipher cipher;
    struct buffer out = buffer_init(1000000);
    v2_frame_cipher_init(&cipher, key);
    for (size_t i = 0; i < frames; i++)
        seal_pattern(&cipher, sizes[i], &out);
    assert_int_equal(out.size, 8 * 22 + 16 * (0 + 1 + 1 + 1 + 2 + 0 + 4 + 1) + 396582);
    for (size_t p = 0; p < sizeof pieces / sizeof pieces[0]; p++) {
        struct v2_frame_reader reader;
        struct v2_frame frame;
        size_t count = 0;
        v2_frame_reader_init(&reader, key, 200000);
        for (size_t at = 0; at < out.size; at += pieces[p]) {
            size_t size = out.size - at < pieces[p] ? out.size - at : pieces[p];
            struct reader input = reader_init(out.data + at, size);
            while (v2_frame_read(&reader, &input, &frame) == V2_FRAME_COMPLETE)
                assert_pattern(&frame, sizes[count++]);
            assert_int_equal(reader.failure, V2_FRAME_COMPLETE);
            assert_int_equal(input.left, 0);
        }
        assert_int_equal(count, frames);
        assert_null(reader.sealed.data); // an idle connection uses no memory
        v2_frame_reader_clear(&reader);
    }
    buffer_clear(&out);
}

static enum v2_frame_result read_all(const struct buffer *bytes, uint32_t payload_max)
{
    struct v2_frame_reader reader;
    struct v2_frame frame;
    struct reader input = reader_init(bytes->data, bytes->size);
    enum v2_frame_result result;
    v2_frame_reader_init(&reader, key, payload_max);
    do
        result = v2_frame_read(&reader, &input, &frame);
    while (result == V2_FRAME_COMPLETE);
    // A failure is final.
    struct v2_frame_cipher cipher = reader.cipher;
    uint8_t more[100];
    struct buffer out = buffer_init_fixed(more, sizeof more);
    seal_pattern(&cipher, 5, &out);
    input = reader_init(out.data, out.size);
    if (result != V2_FRAME_INCOMPLETE)
        assert_int_equal(v2_frame_read(&reader, &input, &frame), result);
    v2_frame_reader_clear(&reader);
    return result;
}

UNIT_TEST(damaged_frames_are_forged)
{
    uint8_t bytes[100];
    struct v2_frame_cipher cipher;
    struct buffer out = buffer_init_fixed(bytes, sizeof bytes);
    v2_frame_cipher_init(&cipher, key);
    seal_pattern(&cipher, 24, &out);
    assert_int_equal(read_all(&out, 24), V2_FRAME_INCOMPLETE);
    for (size_t i = 0; i < out.size; i++) {
        bytes[i] ^= 0x80;
        assert_int_equal(read_all(&out, 24), V2_FRAME_FORGED);
        bytes[i] ^= 0x80;
    }
}

UNIT_TEST(repeated_and_reordered_frames_are_forged)
{
    uint8_t bytes[2][50];
    struct buffer out[2];
    struct v2_frame_cipher cipher;
    v2_frame_cipher_init(&cipher, key);
    for (size_t i = 0; i < 2; i++) {
        out[i] = buffer_init_fixed(bytes[i], sizeof bytes[i]);
        seal_pattern(&cipher, 5, &out[i]);
    }
    assert_int_equal(read_all(&out[1], 5), V2_FRAME_FORGED);
    struct buffer twice = buffer_init(100);
    write_bytes(&twice, out[0].data, out[0].size);
    write_bytes(&twice, out[0].data, out[0].size);
    assert_int_equal(read_all(&twice, 5), V2_FRAME_FORGED);
    buffer_clear(&twice);
}

UNIT_TEST(long_frames_are_refused_by_their_header)
{
    struct v2_frame_cipher cipher;
    struct buffer out = buffer_init(5000);
    v2_frame_cipher_init(&cipher, key);
    seal_pattern(&cipher, V2_FRAME_MINER_PAYLOAD_MAX, &out);
    assert_int_equal(read_all(&out, V2_FRAME_MINER_PAYLOAD_MAX), V2_FRAME_INCOMPLETE);
    buffer_reset(&out);
    v2_frame_cipher_init(&cipher, key);
    seal_pattern(&cipher, V2_FRAME_MINER_PAYLOAD_MAX + 1, &out);
    out.size = 22;
    assert_int_equal(read_all(&out, V2_FRAME_MINER_PAYLOAD_MAX), V2_FRAME_TOO_LONG);
    buffer_clear(&out);
}

UNIT_TEST(full_buffer_leaves_the_cipher_unchanged)
{
    uint8_t bytes[22 + 5 + 15];
    struct v2_frame_cipher cipher;
    struct v2_frame frame = {.size = 5, .payload = key};
    struct buffer out = buffer_init_fixed(bytes, sizeof bytes);
    v2_frame_cipher_init(&cipher, key);
    assert_false(v2_frame_seal(&cipher, &frame, &out));
    assert_int_equal(cipher.count, 0);
    assert_int_equal(out.size, 0);
}
