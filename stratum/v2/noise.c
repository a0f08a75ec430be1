#include "stratum/v2/noise.h"

#include <assert.h>
#include <sodium.h>
#include "node/coin/pow/sha256.h"

#define SEALED_KEY_SIZE         (sizeof(struct ellswift) + V2_NOISE_MAC_SIZE)
#define SEALED_CERTIFICATE_SIZE (V2_CERTIFICATE_SIZE + V2_NOISE_MAC_SIZE)

static_assert(sizeof(struct ellswift) == V2_NOISE_HELLO_SIZE, "the hello is a public key");
static_assert(V2_NOISE_HELLO_SIZE + SEALED_KEY_SIZE + SEALED_CERTIFICATE_SIZE ==
                  V2_NOISE_ANSWER_SIZE,
              "the answer has three parts");

// The symmetric state of Noise: names as in its specification.
struct symmetric {
    struct hash256 h;
    uint8_t ck[V2_NOISE_KEY_SIZE];
    uint8_t k[V2_NOISE_KEY_SIZE];
};

static void mix_hash(struct symmetric *state, const void *data, size_t size)
{
    struct sha256 sha = sha256_init();
    sha256_update(&sha, state->h.bytes, sizeof state->h.bytes);
    sha256_update(&sha, data, size);
    state->h = sha256_final(&sha);
}

// Noise's HKDF with two outputs. An output may overwrite the chaining key.
static void derive(const uint8_t ck[V2_NOISE_KEY_SIZE], const void *material, size_t size,
                   uint8_t first[V2_NOISE_KEY_SIZE], uint8_t second[V2_NOISE_KEY_SIZE])
{
    uint8_t temporary[V2_NOISE_KEY_SIZE];
    uint8_t input[V2_NOISE_KEY_SIZE + 1];
    crypto_auth_hmacsha256(temporary, material, size, ck);
    crypto_auth_hmacsha256(first, (uint8_t[]){1}, 1, temporary);
    memcpy(input, first, V2_NOISE_KEY_SIZE);
    input[V2_NOISE_KEY_SIZE] = 2;
    crypto_auth_hmacsha256(second, input, sizeof input, temporary);
    sodium_memzero(temporary, sizeof temporary);
    sodium_memzero(input, sizeof input);
}

// Everything up to the first message.
static void begin(struct symmetric *state, const struct ellswift *client)
{
    static const char name[] = "Noise_NX_Secp256k1+EllSwift_ChaChaPoly_SHA256";
    state->h = sha256_once(name, sizeof name - 1);
    memcpy(state->ck, state->h.bytes, sizeof state->ck);
    mix_hash(state, "", 0); // the prologue
    mix_hash(state, client->bytes, sizeof client->bytes);
    mix_hash(state, "", 0); // the payload of the first message
}

// Mixes the secret that our `secret` and the peer's key give. Cannot fail: our secret is valid, and
// each encoded key decodes to a point.
static void mix_shared(struct symmetric *state, const uint8_t secret[CURVE_SECRET_SIZE],
                       const struct curve_x *peer, const struct ellswift_sides *sides)
{
    struct hash256 shared;
    bool is_valid = ellswift_shared(secret, peer, sides, &shared);
    assert(is_valid);
    derive(state->ck, shared.bytes, sizeof shared.bytes, state->ck, state->k);
    sodium_memzero(&shared, sizeof shared);
}

// Each key seals once, so all nonces are 0.
static const uint8_t nonce[crypto_aead_chacha20poly1305_IETF_NPUBBYTES] = {};

static void seal(struct symmetric *state, const void *plain, size_t size, uint8_t *out)
{
    crypto_aead_chacha20poly1305_ietf_encrypt(out, nullptr, plain, size, state->h.bytes,
                                              sizeof state->h.bytes, nullptr, nonce, state->k);
    mix_hash(state, out, size + V2_NOISE_MAC_SIZE);
}

static bool open_sealed(struct symmetric *state, const uint8_t *sealed, size_t size, uint8_t *plain)
{
    if (crypto_aead_chacha20poly1305_ietf_decrypt(plain, nullptr, nullptr, sealed, size,
                                                  state->h.bytes, sizeof state->h.bytes, nonce,
                                                  state->k) != 0)
        return false;
    mix_hash(state, sealed, size);
    return true;
}

void v2_noise_answer(const struct v2_noise_server *server, struct v2_key *fresh,
                     const uint8_t hello[V2_NOISE_HELLO_SIZE], uint8_t answer[V2_NOISE_ANSWER_SIZE],
                     struct v2_noise_keys *keys)
{
    struct symmetric state;
    struct ellswift client;
    struct curve_x client_x;
    uint8_t certificate[V2_CERTIFICATE_SIZE];
    memcpy(client.bytes, hello, sizeof client.bytes);
    ellswift_decode(&client, &client_x);
    begin(&state, &client);

    memcpy(answer, fresh->encoded.bytes, sizeof fresh->encoded.bytes);
    mix_hash(&state, answer, sizeof fresh->encoded.bytes);
    answer += sizeof fresh->encoded.bytes;
    struct ellswift_sides sides = {&client, &fresh->encoded};
    mix_shared(&state, fresh->secret, &client_x, &sides);
    seal(&state, server->key.encoded.bytes, sizeof server->key.encoded.bytes, answer);
    answer += SEALED_KEY_SIZE;

    sides.responder = &server->key.encoded;
    mix_shared(&state, server->key.secret, &client_x, &sides);
    v2_certificate_encode(&server->certificate, certificate);
    seal(&state, certificate, sizeof certificate, answer);
    derive(state.ck, "", 0, keys->to_server, keys->to_client);
    sodium_memzero(&state, sizeof state);
    v2_key_clear(fresh);
}

// The client's steps after its hello. On failure the caller wipes the state.
static bool finish(struct symmetric *state, const struct v2_key *fresh, const uint8_t *answer,
                   struct v2_certificate *certificate, struct curve_x *key)
{
    struct ellswift server;
    struct ellswift_sides sides = {&fresh->encoded, &server};
    uint8_t encoded[V2_CERTIFICATE_SIZE];
    memcpy(server.bytes, answer, sizeof server.bytes);
    answer += sizeof server.bytes;
    mix_hash(state, server.bytes, sizeof server.bytes);
    ellswift_decode(&server, key);
    mix_shared(state, fresh->secret, key, &sides);
    if (!open_sealed(state, answer, SEALED_KEY_SIZE, server.bytes))
        return false;
    answer += SEALED_KEY_SIZE;
    ellswift_decode(&server, key);
    mix_shared(state, fresh->secret, key, &sides);
    if (!open_sealed(state, answer, SEALED_CERTIFICATE_SIZE, encoded))
        return false;
    v2_certificate_decode(certificate, encoded);
    return true;
}

bool v2_noise_finish(struct v2_key *fresh, const uint8_t answer[V2_NOISE_ANSWER_SIZE],
                     struct v2_certificate *certificate, struct curve_x *key,
                     struct v2_noise_keys *keys)
{
    struct symmetric state;
    begin(&state, &fresh->encoded);
    bool is_valid = finish(&state, fresh, answer, certificate, key);
    if (is_valid)
        derive(state.ck, "", 0, keys->to_server, keys->to_client);
    sodium_memzero(&state, sizeof state);
    v2_key_clear(fresh);
    return is_valid;
}
