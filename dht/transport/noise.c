#include "dht/transport/noise.h"

#include <assert.h>
#include <sodium.h>
#include <string.h>

#define BLOCK_SIZE 128 // of BLAKE2b

// The section numbers below refer to the Noise specification.

// 4.3 HMAC-HASH (RFC 2104). libsodium does not have it; BLAKE2b's keyed mode is a different
// function.
static void hmac(const uint8_t key[NOISE_HASH_SIZE], const void *data, size_t size,
                 uint8_t out[NOISE_HASH_SIZE])
{
    uint8_t block[BLOCK_SIZE];
    uint8_t inner[NOISE_HASH_SIZE];
    crypto_generichash_state state;
    for (unsigned round = 0; round < 2; round++) {
        memset(block, round == 0 ? 0x36 : 0x5c, sizeof block);
        for (size_t i = 0; i < NOISE_HASH_SIZE; i++)
            block[i] ^= key[i];
        crypto_generichash_init(&state, nullptr, 0, NOISE_HASH_SIZE);
        crypto_generichash_update(&state, block, sizeof block);
        crypto_generichash_update(&state, round == 0 ? data : inner,
                                  round == 0 ? size : sizeof inner);
        crypto_generichash_final(&state, round == 0 ? inner : out, NOISE_HASH_SIZE);
    }
    sodium_memzero(block, sizeof block);
    sodium_memzero(inner, sizeof inner);
    sodium_memzero(&state, sizeof state);
}

// 4.3 HKDF: temp_key = HMAC(chaining_key, material), output1 = HMAC(temp_key, 0x01),
// output_n = HMAC(temp_key, output_(n-1) || n).
static void hkdf(const uint8_t chaining_key[NOISE_HASH_SIZE], const void *material, size_t size,
                 uint8_t (*outputs)[NOISE_HASH_SIZE], size_t outputs_count)
{
    uint8_t temp_key[NOISE_HASH_SIZE];
    uint8_t block[NOISE_HASH_SIZE + 1];
    size_t block_size = 0;
    hmac(chaining_key, material, size, temp_key);
    for (size_t i = 0; i < outputs_count; i++) {
        block[block_size] = (uint8_t)(i + 1);
        hmac(temp_key, block, block_size + 1, outputs[i]);
        memcpy(block, outputs[i], NOISE_HASH_SIZE);
        block_size = NOISE_HASH_SIZE;
    }
    sodium_memzero(temp_key, sizeof temp_key);
    sodium_memzero(block, sizeof block);
}

void noise_nonce(uint64_t counter, uint8_t nonce[12])
{
    memset(nonce, 0, 4);
    for (unsigned i = 0; i < 8; i++)
        nonce[4 + i] = (uint8_t)(counter >> (8 * i));
}

// 5.2 MixHash
static void mix_hash(struct noise_handshake *handshake, const void *data, size_t size)
{
    crypto_generichash_state state;
    crypto_generichash_init(&state, nullptr, 0, NOISE_HASH_SIZE);
    crypto_generichash_update(&state, handshake->hash, NOISE_HASH_SIZE);
    crypto_generichash_update(&state, data, size);
    crypto_generichash_final(&state, handshake->hash, NOISE_HASH_SIZE);
}

static void set_key(struct noise_handshake *handshake, const uint8_t key[NOISE_HASH_SIZE])
{
    memcpy(handshake->cipher.key, key, NOISE_KEY_SIZE);
    handshake->cipher.nonce = 0;
}

// 5.2 MixKey
static void mix_key(struct noise_handshake *handshake, const uint8_t material[NOISE_KEY_SIZE])
{
    uint8_t outputs[2][NOISE_HASH_SIZE];
    hkdf(handshake->chaining_key, material, NOISE_KEY_SIZE, outputs, 2);
    memcpy(handshake->chaining_key, outputs[0], NOISE_HASH_SIZE);
    set_key(handshake, outputs[1]);
    sodium_memzero(outputs, sizeof outputs);
}

// 5.2 MixKeyAndHash
static void mix_key_and_hash(struct noise_handshake *handshake,
                             const uint8_t material[NOISE_KEY_SIZE])
{
    uint8_t outputs[3][NOISE_HASH_SIZE];
    hkdf(handshake->chaining_key, material, NOISE_KEY_SIZE, outputs, 3);
    memcpy(handshake->chaining_key, outputs[0], NOISE_HASH_SIZE);
    mix_hash(handshake, outputs[1], NOISE_HASH_SIZE);
    set_key(handshake, outputs[2]);
    sodium_memzero(outputs, sizeof outputs);
}

// 5.2 EncryptAndHash. In these two patterns there always is a key.
static void seal_and_hash(struct noise_handshake *handshake, const void *plain, size_t size,
                          uint8_t *out)
{
    uint8_t nonce[12];
    noise_nonce(handshake->cipher.nonce++, nonce);
    crypto_aead_chacha20poly1305_ietf_encrypt(out, nullptr, plain, size, handshake->hash,
                                              NOISE_HASH_SIZE, nullptr, nonce,
                                              handshake->cipher.key);
    mix_hash(handshake, out, size + NOISE_TAG_SIZE);
}

// 5.2 DecryptAndHash; size includes the tag.
static bool open_and_hash(struct noise_handshake *handshake, const uint8_t *sealed, size_t size,
                          uint8_t *plain)
{
    uint8_t nonce[12];
    noise_nonce(handshake->cipher.nonce++, nonce);
    if (crypto_aead_chacha20poly1305_ietf_decrypt(plain, nullptr, nullptr, sealed, size,
                                                  handshake->hash, NOISE_HASH_SIZE, nonce,
                                                  handshake->cipher.key) != 0)
        return false;
    mix_hash(handshake, sealed, size);
    return true;
}

void noise_init(struct noise_handshake *handshake, const struct noise_config *config)
{
    const char *name = config->psk == nullptr ? "Noise_XK_25519_ChaChaPoly_BLAKE2b"
                                              : "Noise_XKpsk0_25519_ChaChaPoly_BLAKE2b";
    memset(handshake, 0, sizeof *handshake);
    handshake->role = config->role;
    handshake->has_psk = config->psk != nullptr;
    if (config->psk != nullptr)
        memcpy(handshake->psk, config->psk, NOISE_KEY_SIZE);
    memcpy(handshake->static_secret, config->static_secret, NOISE_KEY_SIZE);
    memcpy(handshake->ephemeral_secret, config->ephemeral_secret, NOISE_KEY_SIZE);
    memcpy(handshake->static_key, config->static_key, NOISE_KEY_SIZE);
    // 5.2: a protocol name shorter than a hash is padded with zeros and becomes the first h and ck.
    memcpy(handshake->hash, name, strlen(name));
    memcpy(handshake->chaining_key, handshake->hash, NOISE_HASH_SIZE);
    mix_hash(handshake, config->prologue, config->prologue_size);
    // Pre-message: the responder's static key.
    if (config->role == NOISE_INITIATOR)
        memcpy(handshake->remote_static, config->remote_static, NOISE_KEY_SIZE);
    mix_hash(handshake,
             config->role == NOISE_INITIATOR ? handshake->remote_static : handshake->static_key,
             NOISE_KEY_SIZE);
}

bool noise_is_done(const struct noise_handshake *handshake)
{
    return !handshake->has_failed && handshake->messages_done == NOISE_MESSAGES;
}

bool noise_is_our_turn(const struct noise_handshake *handshake)
{
    bool is_initiators = handshake->messages_done % 2 == 0;
    return !handshake->has_failed && handshake->messages_done < NOISE_MESSAGES &&
           is_initiators == (handshake->role == NOISE_INITIATOR);
}

static size_t overhead(const struct noise_handshake *handshake)
{
    return handshake->messages_done == 2 ? NOISE_OVERHEAD_3 : NOISE_OVERHEAD_1;
}

// Token e, for both directions. With a psk it is also mixed into the key (9.2).
static void mix_ephemeral(struct noise_handshake *handshake, const uint8_t key[NOISE_KEY_SIZE])
{
    mix_hash(handshake, key, NOISE_KEY_SIZE);
    if (handshake->has_psk)
        mix_key(handshake, key);
}

// The shared secret that follows the key of each message. es and se name the initiator's key first:
// ephemeral and static, or static and ephemeral.
static bool mix_message_secret(struct noise_handshake *handshake)
{
    bool is_static = handshake->messages_done == (handshake->role == NOISE_INITIATOR ? 2 : 0);
    bool is_remote_static =
        handshake->messages_done == (handshake->role == NOISE_INITIATOR ? 0 : 2);
    const uint8_t *secret = is_static ? handshake->static_secret : handshake->ephemeral_secret;
    const uint8_t *key = is_remote_static ? handshake->remote_static : handshake->remote_ephemeral;
    uint8_t shared[NOISE_KEY_SIZE];
    // Fails for the few public keys that make every shared secret zero (allowed by section 12.1).
    bool is_right = crypto_scalarmult(shared, secret, key) == 0;
    if (is_right)
        mix_key(handshake, shared);
    sodium_memzero(shared, sizeof shared);
    return is_right;
}

bool noise_write(struct noise_handshake *handshake, const void *payload, size_t size,
                 struct buffer *out)
{
    size_t added = overhead(handshake);
    if (!noise_is_our_turn(handshake) || size > NOISE_MESSAGE_MAX - added ||
        !buffer_reserve(out, size + added)) {
        handshake->has_failed = true;
        return false;
    }
    uint8_t *at = out->data + out->size;
    if (handshake->messages_done == 2) {
        seal_and_hash(handshake, handshake->static_key, NOISE_KEY_SIZE, at);
        at += NOISE_KEY_SIZE + NOISE_TAG_SIZE;
    } else {
        if (handshake->messages_done == 0 && handshake->has_psk)
            mix_key_and_hash(handshake, handshake->psk);
        crypto_scalarmult_base(handshake->ephemeral_key, handshake->ephemeral_secret);
        memcpy(at, handshake->ephemeral_key, NOISE_KEY_SIZE);
        mix_ephemeral(handshake, handshake->ephemeral_key);
        at += NOISE_KEY_SIZE;
    }
    if (!mix_message_secret(handshake)) {
        handshake->has_failed = true;
        return false;
    }
    seal_and_hash(handshake, payload, size, at);
    out->size += size + added;
    handshake->messages_done++;
    return true;
}

// Reads e or s from the peer's message; *taken is the number of bytes read.
static bool read_key(struct noise_handshake *handshake, const uint8_t *message, size_t *taken)
{
    if (handshake->messages_done == 2) {
        *taken = NOISE_KEY_SIZE + NOISE_TAG_SIZE;
        return open_and_hash(handshake, message, *taken, handshake->remote_static);
    }
    if (handshake->messages_done == 0 && handshake->has_psk)
        mix_key_and_hash(handshake, handshake->psk);
    memcpy(handshake->remote_ephemeral, message, NOISE_KEY_SIZE);
    mix_ephemeral(handshake, handshake->remote_ephemeral);
    *taken = NOISE_KEY_SIZE;
    return true;
}

bool noise_read(struct noise_handshake *handshake, const uint8_t *message, size_t size,
                uint8_t *payload, size_t *payload_size)
{
    size_t taken;
    if (!handshake->has_failed && handshake->messages_done < NOISE_MESSAGES &&
        !noise_is_our_turn(handshake) && size >= overhead(handshake) && size <= NOISE_MESSAGE_MAX &&
        read_key(handshake, message, &taken) && mix_message_secret(handshake) &&
        open_and_hash(handshake, message + taken, size - taken, payload)) {
        *payload_size = size - taken - NOISE_TAG_SIZE;
        handshake->messages_done++;
        return true;
    }
    handshake->has_failed = true;
    return false;
}

static void derive(const struct noise_handshake *handshake, const char *material,
                   uint8_t initiator[NOISE_KEY_SIZE], uint8_t responder[NOISE_KEY_SIZE])
{
    assert(noise_is_done(handshake));
    uint8_t outputs[2][NOISE_HASH_SIZE];
    hkdf(handshake->chaining_key, material, strlen(material), outputs, 2);
    memcpy(initiator, outputs[0], NOISE_KEY_SIZE);
    memcpy(responder, outputs[1], NOISE_KEY_SIZE);
    sodium_memzero(outputs, sizeof outputs);
}

void noise_split(const struct noise_handshake *handshake, struct noise_keys *keys)
{
    // 5.2 Split: HKDF of the chaining key without input.
    if (handshake->role == NOISE_INITIATOR)
        derive(handshake, "", keys->send, keys->receive);
    else
        derive(handshake, "", keys->receive, keys->send);
    memcpy(keys->hash, handshake->hash, NOISE_HASH_SIZE);
}

void noise_derive(const struct noise_handshake *handshake, const char *label,
                  uint8_t initiator[NOISE_KEY_SIZE], uint8_t responder[NOISE_KEY_SIZE])
{
    assert(label[0] != '\0');
    derive(handshake, label, initiator, responder);
}

// 4.2 REKEY: the new key is the first 32 bytes of zeros encrypted with nonce 2^64 - 1.
void noise_rekey(uint8_t key[NOISE_KEY_SIZE])
{
    static const uint8_t zeros[NOISE_KEY_SIZE] = {};
    uint8_t nonce[12];
    uint8_t sealed[NOISE_KEY_SIZE + NOISE_TAG_SIZE];
    noise_nonce(UINT64_MAX, nonce);
    crypto_aead_chacha20poly1305_ietf_encrypt(sealed, nullptr, zeros, sizeof zeros, nullptr, 0,
                                              nullptr, nonce, key);
    memcpy(key, sealed, NOISE_KEY_SIZE);
    sodium_memzero(sealed, sizeof sealed);
}
