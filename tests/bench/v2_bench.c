// What Stratum V2 costs the server without its engine: a handshake, next to the two multiplications
// on the curve that it cannot do without; the keys that it prepares in advance; and the messages of
// a new block and of a share, next to the encryption of as many bytes.
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include "stratum/v2/message.h"
#include "tests/bench/bench.h"
#include "tests/support/seeded.h"

enum { ROUNDS = 101, BATCH = 4, HELLOS = 256, MESSAGES = 500 };

struct fixture {
    uint64_t seed;
    struct env env;
    struct v2_noise_server server;
    struct v2_key fresh;
    struct ellswift hellos[HELLOS]; // any bytes are a valid one
    size_t next;
    struct curve_x point;
    struct v2_frame_cipher cipher;
    struct buffer payload;
    struct buffer sent;
    struct buffer share; // of a miner, sealed with the first nonces
};

static bool answer(void *context)
{
    struct fixture *fixture = context;
    for (size_t i = 0; i < BATCH; i++) {
        uint8_t bytes[V2_NOISE_ANSWER_SIZE];
        struct v2_noise_keys keys;
        struct v2_key fresh = fixture->fresh;
        const struct ellswift *hello = &fixture->hellos[fixture->next++ % HELLOS];
        v2_noise_answer(&fixture->server, &fresh, hello->bytes, bytes, &keys);
    }
    return true;
}

static bool multiply_twice(void *context)
{
    struct fixture *fixture = context;
    for (size_t i = 0; i < 2 * BATCH; i++) {
        if (!curve_shared(fixture->server.key.secret, &fixture->point, &fixture->point))
            return false;
    }
    return true;
}

static bool make_keys(void *context)
{
    struct fixture *fixture = context;
    for (size_t i = 0; i < BATCH; i++)
        v2_key_init(&fixture->fresh, &fixture->env);
    return true;
}

static bool send_message(struct fixture *fixture, const struct v2_message *message)
{
    struct v2_frame frame;
    return v2_message_encode(message, &fixture->payload, &frame) &&
           v2_frame_seal(&fixture->cipher, &frame, &fixture->sent);
}

// The two messages that a standard channel gets for a new block.
static bool send_block(void *context)
{
    struct fixture *fixture = context;
    for (uint32_t i = 0; i < MESSAGES; i++) {
        const struct v2_message job = {.type = V2_NEW_JOB,
                                       .new_job = {.channel_id = i, .job_id = i}};
        const struct v2_message prev = {
            .type = V2_SET_NEW_PREV_HASH,
            .set_new_prev_hash = {.channel_id = i, .job_id = i, .nbits = 0x1d00ffff}};
        buffer_reset(&fixture->sent);
        if (!send_message(fixture, &job) || !send_message(fixture, &prev))
            return false;
    }
    return true;
}

// Headers and payloads of the same sizes.
static bool seal_block(void *context)
{
    static const uint8_t plain[48];
    static const uint8_t nonce[crypto_aead_chacha20poly1305_IETF_NPUBBYTES];
    static const size_t sizes[] = {6, 45, 6, 48};
    struct fixture *fixture = context;
    uint8_t out[64];
    for (size_t i = 0; i < 4 * MESSAGES; i++)
        crypto_aead_chacha20poly1305_ietf_encrypt(out, NULL, plain, sizes[i % 4], NULL, 0, NULL,
                                                  nonce, fixture->cipher.key);
    return true;
}

static void seal_share(struct fixture *fixture)
{
    const struct v2_message share = {.type = V2_SUBMIT_STANDARD, .submit = {.nonce = 1}};
    send_message(fixture, &share);
    write_bytes(&fixture->share, fixture->sent.data, fixture->sent.size);
    fixture->cipher.count = 0;
}

static bool receive_share(void *context)
{
    struct fixture *fixture = context;
    for (size_t i = 0; i < MESSAGES; i++) {
        struct v2_frame_reader reader;
        struct reader input = reader_init(fixture->share.data, fixture->share.size);
        struct v2_message message;
        struct v2_frame frame;
        v2_frame_reader_init(&reader, fixture->cipher.key, V2_FRAME_MINER_PAYLOAD_MAX);
        if (v2_frame_read(&reader, &input, &frame) != V2_FRAME_COMPLETE ||
            v2_message_decode(&frame, &message) != V2_MESSAGE_OK || message.submit.nonce != 1)
            return false;
        v2_frame_reader_clear(&reader);
    }
    return true;
}

static bool seal_as_much(void *context)
{
    static const uint8_t plain[24];
    static const uint8_t nonce[crypto_aead_chacha20poly1305_IETF_NPUBBYTES];
    struct fixture *fixture = context;
    uint8_t out[64];
    for (size_t i = 0; i < 2 * MESSAGES; i++)
        crypto_aead_chacha20poly1305_ietf_encrypt(out, NULL, plain, i % 2 == 0 ? 6 : 24, NULL, 0,
                                                  NULL, nonce, fixture->cipher.key);
    return true;
}

int main(int argc, char **argv)
{
    static const struct bench_contest contests[] = {
        {.what = "Stratum V2 handshake, server",
         .ours = {"ours", BATCH, answer},
         .baseline = {"two multiplications on the curve", BATCH, multiply_twice},
         .most_ns = 110e3},
        {.what = "Stratum V2: a key pair in advance",
         .ours = {"ours", BATCH, make_keys},
         .baseline = {"two multiplications on the curve", BATCH, multiply_twice}},
        {.what = "Stratum V2: messages of a new block for a channel",
         .ours = {"ours", MESSAGES, send_block},
         .baseline = {"encryption alone", MESSAGES, seal_block},
         .least_speed = 0.8},
        {.what = "Stratum V2: a share received",
         .ours = {"ours", MESSAGES, receive_share},
         .baseline = {"encryption alone", MESSAGES, seal_as_much}},
    };
    struct fixture fixture = {.seed = 1};
    struct bench bench;
    if (!bench_init(&bench, ROUNDS, argc, argv) || sodium_init() < 0)
        return 2;
    fixture.env = (struct env){.random = seeded_random, .context = &fixture.seed};
    seeded_random(&fixture.seed, fixture.hellos, sizeof fixture.hellos);
    v2_key_init(&fixture.server.key, &fixture.env);
    v2_key_init(&fixture.fresh, &fixture.env);
    ellswift_decode(&fixture.hellos[0], &fixture.point);
    buffer_init(&fixture.payload, 256);
    buffer_init(&fixture.sent, 256);
    buffer_init(&fixture.share, 256);
    seal_share(&fixture);
    for (size_t i = 0; i < sizeof contests / sizeof contests[0]; i++)
        bench_contest_run(&bench, &contests[i], &fixture);
    buffer_clear(&fixture.payload);
    buffer_clear(&fixture.sent);
    buffer_clear(&fixture.share);
    return bench_finish(&bench);
}
