#include "stratum/v2/frame.h"

#include <assert.h>
#include <sodium.h>

#define HEADER_SIZE        6
#define SEALED_HEADER_SIZE (HEADER_SIZE + V2_NOISE_MAC_SIZE)
#define BLOCK_SIZE         65519
#define CHANNEL_BIT        0x8000
#define STREAM_SIZE        256
#define SHORT_MAX          (STREAM_SIZE - 64) // the first 64 bytes are for the MAC

static size_t sealed_size(size_t payload_size)
{
    return payload_size + (payload_size + BLOCK_SIZE - 1) / BLOCK_SIZE * V2_NOISE_MAC_SIZE;
}

// Size of the block that begins at this offset of the payload.
static size_t block_size(const struct v2_frame *frame, size_t offset)
{
    size_t left = frame->size - offset;
    return left < BLOCK_SIZE ? left : BLOCK_SIZE;
}

// Four zeros and the counter.
static void make_nonce(uint64_t count, uint8_t nonce[12])
{
    struct buffer buffer = buffer_init_fixed(nonce, 12);
    write_u32(&buffer, 0);
    write_u64(&buffer, count);
}

// Nearly all headers and payloads are short. For these, ChaCha20-Poly1305 is composed here from its
// primitives (RFC 8439, section 2.8), with one call for the whole key stream. libsodium's combined
// function makes two calls, each as slow as that one. This saves a third of the encryption time,
// which is most of the cost of a message.
static void crypt_short(const uint8_t *in, size_t size, const uint8_t stream[STREAM_SIZE],
                        uint8_t *out)
{
    for (size_t i = 0; i < size; i++)
        out[i] = in[i] ^ stream[STREAM_SIZE - SHORT_MAX + i];
}

// The MAC covers the sealed text, padded to 16 bytes, and the sizes of additional data and text.
static void make_mac(const uint8_t *sealed, size_t size, const uint8_t stream[STREAM_SIZE],
                     uint8_t mac[V2_NOISE_MAC_SIZE])
{
    uint8_t covered[SHORT_MAX + 16] = {};
    size_t padded = (size + 15) / 16 * 16;
    memcpy(covered, sealed, size);
    covered[padded + 8] = (uint8_t)size;
    crypto_onetimeauth_poly1305(mac, covered, padded + 16, stream);
}

static void seal(struct v2_frame_cipher *cipher, const uint8_t *plain, size_t size,
                 struct buffer *out)
{
    uint8_t nonce[12], stream[STREAM_SIZE];
    uint8_t *sealed = out->data + out->size;
    out->size += size + V2_NOISE_MAC_SIZE;
    make_nonce(cipher->count++, nonce);
    if (size > SHORT_MAX) {
        crypto_aead_chacha20poly1305_ietf_encrypt(sealed, nullptr, plain, size, nullptr, 0, nullptr,
                                                  nonce, cipher->key);
        return;
    }
    crypto_stream_chacha20_ietf(stream, sizeof stream, nonce, cipher->key);
    crypt_short(plain, size, stream, sealed);
    make_mac(sealed, size, stream, sealed + size);
    sodium_memzero(stream, sizeof stream);
}

// `plain` may equal `sealed`; `size` is that of the plain text.
static bool open_sealed(struct v2_frame_cipher *cipher, const uint8_t *sealed, size_t size,
                        uint8_t *plain)
{
    uint8_t nonce[12], stream[STREAM_SIZE], mac[V2_NOISE_MAC_SIZE];
    make_nonce(cipher->count++, nonce);
    if (size > SHORT_MAX)
        return crypto_aead_chacha20poly1305_ietf_decrypt(plain, nullptr, nullptr, sealed,
                                                         size + V2_NOISE_MAC_SIZE, nullptr, 0,
                                                         nonce, cipher->key) == 0;
    crypto_stream_chacha20_ietf(stream, sizeof stream, nonce, cipher->key);
    make_mac(sealed, size, stream, mac);
    bool is_valid = crypto_verify_16(mac, sealed + size) == 0;
    if (is_valid)
        crypt_short(sealed, size, stream, plain);
    sodium_memzero(stream, sizeof stream);
    return is_valid;
}

void v2_frame_cipher_init(struct v2_frame_cipher *cipher, const uint8_t key[V2_NOISE_KEY_SIZE])
{
    memcpy(cipher->key, key, V2_NOISE_KEY_SIZE);
    cipher->count = 0;
}

void v2_frame_cipher_clear(struct v2_frame_cipher *cipher)
{
    sodium_memzero(cipher, sizeof *cipher);
}

static void read_header(struct v2_frame *frame, const uint8_t header[HEADER_SIZE])
{
    struct reader reader = reader_init(header, HEADER_SIZE);
    uint16_t extension = read_u16(&reader);
    frame->extension = extension & (CHANNEL_BIT - 1);
    frame->has_channel = (extension & CHANNEL_BIT) != 0;
    frame->type = read_u8(&reader);
    frame->size = read_u16(&reader);
    frame->size |= (uint32_t)read_u8(&reader) << 16;
}

bool v2_frame_seal(struct v2_frame_cipher *cipher, const struct v2_frame *frame, struct buffer *out)
{
    uint8_t header[HEADER_SIZE];
    assert(frame->size <= V2_FRAME_PAYLOAD_MAX);
    if (!buffer_reserve(out, SEALED_HEADER_SIZE + sealed_size(frame->size)))
        return false;
    struct buffer buffer = buffer_init_fixed(header, HEADER_SIZE);
    write_u16(&buffer, (uint16_t)(frame->extension | (frame->has_channel ? CHANNEL_BIT : 0)));
    write_u8(&buffer, frame->type);
    write_u16(&buffer, (uint16_t)frame->size);
    write_u8(&buffer, (uint8_t)(frame->size >> 16));
    seal(cipher, header, sizeof header, out);
    for (size_t at = 0; at < frame->size; at += BLOCK_SIZE)
        seal(cipher, frame->payload + at, block_size(frame, at), out);
    return true;
}

void v2_frame_reader_init(struct v2_frame_reader *reader, const uint8_t key[V2_NOISE_KEY_SIZE],
                          uint32_t payload_max)
{
    *reader = (struct v2_frame_reader){.payload_max = payload_max};
    v2_frame_cipher_init(&reader->cipher, key);
    reader->sealed = buffer_init(SEALED_HEADER_SIZE + sealed_size(payload_max));
}

void v2_frame_reader_clear(struct v2_frame_reader *reader)
{
    buffer_clear(&reader->sealed);
    v2_frame_cipher_clear(&reader->cipher);
}

// Completes `sealed` to `size` bytes from the input.
static enum v2_frame_result collect(struct v2_frame_reader *reader, size_t size,
                                    struct reader *input)
{
    size_t missing = size - reader->sealed.size;
    size_t taken = missing < input->left ? missing : input->left;
    write_bytes(&reader->sealed, read_view(input, taken), taken);
    return taken == missing ? V2_FRAME_COMPLETE : V2_FRAME_INCOMPLETE;
}

static enum v2_frame_result receive_header(struct v2_frame_reader *reader, struct reader *input)
{
    uint8_t header[HEADER_SIZE];
    enum v2_frame_result result = collect(reader, SEALED_HEADER_SIZE, input);
    if (result != V2_FRAME_COMPLETE)
        return result;
    if (!open_sealed(&reader->cipher, reader->sealed.data, sizeof header, header))
        return V2_FRAME_FORGED;
    buffer_reset(&reader->sealed);
    read_header(&reader->frame, header);
    reader->has_header = true;
    return reader->frame.size > reader->payload_max ? V2_FRAME_TOO_LONG : V2_FRAME_COMPLETE;
}

// Opens all blocks of the payload in place and joins them.
static enum v2_frame_result receive_payload(struct v2_frame_reader *reader, struct reader *input)
{
    struct v2_frame *frame = &reader->frame;
    enum v2_frame_result result = collect(reader, sealed_size(frame->size), input);
    if (result != V2_FRAME_COMPLETE)
        return result;
    uint8_t *block = reader->sealed.data;
    for (size_t at = 0; at < frame->size; at += BLOCK_SIZE) {
        size_t size = block_size(frame, at);
        if (!open_sealed(&reader->cipher, block, size, block))
            return V2_FRAME_FORGED;
        memmove(reader->sealed.data + at, block, size);
        block += size + V2_NOISE_MAC_SIZE;
    }
    frame->payload = reader->sealed.data;
    return V2_FRAME_COMPLETE;
}

enum v2_frame_result v2_frame_read(struct v2_frame_reader *reader, struct reader *input,
                                   struct v2_frame *frame)
{
    enum v2_frame_result result = reader->failure;
    if (result == V2_FRAME_COMPLETE && !reader->has_header)
        result = receive_header(reader, input);
    if (result == V2_FRAME_COMPLETE)
        result = receive_payload(reader, input);
    if (result == V2_FRAME_COMPLETE) {
        *frame = reader->frame;
        reader->has_header = false;
        buffer_reset(&reader->sealed); // keeps the payload until the next call
    } else if (result != V2_FRAME_INCOMPLETE) {
        reader->failure = result;
    } else if (reader->sealed.size == 0) {
        buffer_clear(&reader->sealed);
    }
    return result;
}
