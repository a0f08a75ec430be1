#include "stratum/v2_noise.h"

#include <assert.h>
#include <sodium.h>
#include "node/base/bytes.h"
#include "node/coin/pow/sha256.h"

bool v2_key_from_secret(struct v2_key *key, const uint8_t secret[CURVE_SECRET_SIZE],
                        const struct env *env)
{
    struct curve_x x;
    if (!curve_public(secret, &x))
        return false;
    memcpy(key->secret, secret, sizeof key->secret);
    ellswift_encode(&x, env, &key->encoded);
    return true;
}

void v2_key_init(struct v2_key *key, const struct env *env)
{
    uint8_t secret[CURVE_SECRET_SIZE];
    do // one in 2^127 numbers is invalid
        env_random_bytes(env, secret, sizeof secret);
    while (!v2_key_from_secret(key, secret, env));
    sodium_memzero(secret, sizeof secret);
}

void v2_key_clear(struct v2_key *key)
{
    sodium_memzero(key, sizeof *key);
}

bool v2_key_stock_add(struct v2_key_stock *stock, const struct env *env)
{
    if (stock->count == V2_KEY_STOCK_MAX)
        return false;
    v2_key_init(&stock->keys[stock->count++], env);
    return true;
}

void v2_key_stock_take(struct v2_key_stock *stock, const struct env *env, struct v2_key *key)
{
    if (stock->count == 0)
        v2_key_stock_add(stock, env);
    struct v2_key *last = &stock->keys[--stock->count];
    *key = *last;
    v2_key_clear(last);
}

#define DAY_S       86400
#define LIFETIME_S  (30 * DAY_S)
#define TOLERANCE_S 10
#define SIGNED_SIZE (V2_CERTIFICATE_SIZE - CURVE_SIGNATURE_SIZE) // all fields but the signature

static void certificate_encode(const struct v2_certificate *certificate,
                               uint8_t bytes[V2_CERTIFICATE_SIZE])
{
    struct buffer buffer;
    buffer_init_fixed(&buffer, bytes, V2_CERTIFICATE_SIZE);
    write_u16(&buffer, certificate->version);
    write_u32(&buffer, certificate->valid_from);
    write_u32(&buffer, certificate->valid_until);
    write_bytes(&buffer, certificate->signature, sizeof certificate->signature);
}

void v2_certificate_decode(struct v2_certificate *certificate,
                           const uint8_t bytes[V2_CERTIFICATE_SIZE])
{
    struct reader reader = reader_init(bytes, V2_CERTIFICATE_SIZE);
    certificate->version = read_u16(&reader);
    certificate->valid_from = read_u32(&reader);
    certificate->valid_until = read_u32(&reader);
    read_bytes(&reader, certificate->signature, sizeof certificate->signature);
}

static struct hash256 hash_to_sign(const struct v2_certificate *certificate,
                                   const struct curve_x *key)
{
    struct hash256 hash;
    struct sha256 sha;
    uint8_t bytes[V2_CERTIFICATE_SIZE];
    certificate_encode(certificate, bytes);
    sha256_init(&sha);
    sha256_update(&sha, bytes, SIGNED_SIZE);
    sha256_update(&sha, key->bytes, sizeof key->bytes);
    sha256_final(&sha, &hash);
    return hash;
}

bool v2_certificate_sign(struct v2_certificate *certificate,
                         const uint8_t authority_secret[CURVE_SECRET_SIZE],
                         const struct curve_x *key, struct wall_time now, const struct env *env)
{
    uint8_t random[32];
    env_random_bytes(env, random, sizeof random);
    certificate->version = 0;
    certificate->valid_from = (uint32_t)(wall_seconds(now) - DAY_S);
    certificate->valid_until = certificate->valid_from + LIFETIME_S;
    struct hash256 hash = hash_to_sign(certificate, key);
    return curve_sign(authority_secret, &hash, random, certificate->signature);
}

bool v2_certificate_is_due(const struct v2_certificate *certificate, struct wall_time now)
{
    int64_t age_s = wall_seconds(now) - certificate->valid_from; // a day when it was signed
    return age_s < 0 || age_s >= 2 * DAY_S;
}

enum v2_certificate_result v2_certificate_check(const struct v2_certificate *certificate,
                                                const struct curve_x *key,
                                                const struct curve_x *authority,
                                                struct wall_time now)
{
    int64_t seconds = wall_seconds(now);
    if (certificate->version != 0)
        return V2_CERTIFICATE_UNKNOWN_VERSION;
    if (seconds + TOLERANCE_S < certificate->valid_from ||
        seconds - TOLERANCE_S > certificate->valid_until)
        return V2_CERTIFICATE_WRONG_TIME;
    struct hash256 hash = hash_to_sign(certificate, key);
    if (authority != NULL && !curve_verify(authority, &hash, certificate->signature))
        return V2_CERTIFICATE_WRONG_SIGNATURE;
    return V2_CERTIFICATE_OK;
}

const char *v2_certificate_result_text(enum v2_certificate_result result)
{
    switch (result) {
    case V2_CERTIFICATE_OK:
        return "valid certificate";
    case V2_CERTIFICATE_UNKNOWN_VERSION:
        return "certificate of an unknown version";
    case V2_CERTIFICATE_WRONG_TIME:
        return "certificate not valid at this time: check the clocks of both machines";
    case V2_CERTIFICATE_WRONG_SIGNATURE:
        return "certificate not signed by the key in the URL";
    }
    return "invalid certificate";
}

#define SEALED_KEY_SIZE         (sizeof(struct ellswift) + V2_NOISE_MAC_SIZE)
#define SEALED_CERTIFICATE_SIZE (V2_CERTIFICATE_SIZE + V2_NOISE_MAC_SIZE)

_Static_assert(sizeof(struct ellswift) == V2_NOISE_HELLO_SIZE, "the hello is a public key");
_Static_assert(V2_NOISE_HELLO_SIZE + SEALED_KEY_SIZE + SEALED_CERTIFICATE_SIZE ==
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
    struct sha256 sha;
    sha256_init(&sha);
    sha256_update(&sha, state->h.bytes, sizeof state->h.bytes);
    sha256_update(&sha, data, size);
    sha256_final(&sha, &state->h);
}

static void hmac(const uint8_t key[V2_NOISE_KEY_SIZE], const void *data, size_t size,
                 uint8_t out[V2_NOISE_KEY_SIZE])
{
    crypto_auth_hmacsha256_state state;
    crypto_auth_hmacsha256_init(&state, key, V2_NOISE_KEY_SIZE);
    crypto_auth_hmacsha256_update(&state, data, size);
    crypto_auth_hmacsha256_final(&state, out);
    sodium_memzero(&state, sizeof state);
}

// Noise's HKDF with two outputs. An output may overwrite the chaining key.
static void derive(const uint8_t ck[V2_NOISE_KEY_SIZE], const void *material, size_t size,
                   uint8_t first[V2_NOISE_KEY_SIZE], uint8_t second[V2_NOISE_KEY_SIZE])
{
    uint8_t temporary[V2_NOISE_KEY_SIZE];
    uint8_t input[V2_NOISE_KEY_SIZE + 1];
    hmac(ck, material, size, temporary);
    hmac(temporary, (uint8_t[]){1}, 1, first);
    memcpy(input, first, V2_NOISE_KEY_SIZE);
    input[V2_NOISE_KEY_SIZE] = 2;
    hmac(temporary, input, sizeof input, second);
    sodium_memzero(temporary, sizeof temporary);
    sodium_memzero(input, sizeof input);
}

// Everything up to the first message.
static void begin(struct symmetric *state, const struct ellswift *client)
{
    static const char name[] = "Noise_NX_Secp256k1+EllSwift_ChaChaPoly_SHA256";
    sha256_once(name, sizeof name - 1, &state->h);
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
static const uint8_t nonce[crypto_aead_chacha20poly1305_IETF_NPUBBYTES] = {0};

static void seal(struct symmetric *state, const void *plain, size_t size, uint8_t *out)
{
    crypto_aead_chacha20poly1305_ietf_encrypt(out, NULL, plain, size, state->h.bytes,
                                              sizeof state->h.bytes, NULL, nonce, state->k);
    mix_hash(state, out, size + V2_NOISE_MAC_SIZE);
}

static bool open_sealed(struct symmetric *state, const uint8_t *sealed, size_t size, uint8_t *plain)
{
    if (crypto_aead_chacha20poly1305_ietf_decrypt(plain, NULL, NULL, sealed, size, state->h.bytes,
                                                  sizeof state->h.bytes, nonce, state->k) != 0)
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
    certificate_encode(&server->certificate, certificate);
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
