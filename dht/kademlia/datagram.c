#include "dht/kademlia/datagram.h"

#include <assert.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include "dht/transport/pool_hash.h"
#include "node/base/memory.h"

#define NONCE_SIZE        crypto_aead_xchacha20poly1305_ietf_NPUBBYTES
#define TAG_SIZE          crypto_aead_xchacha20poly1305_ietf_ABYTES
#define REQUEST_HEAD_SIZE (1 + 8 + NONCE_SIZE + 32 + 8 + 32)
#define ANSWER_HEAD_SIZE  (1 + NONCE_SIZE)

#define SETS 128
#define WAYS 4
#define LINE 64 // size of a cache line

static_assert(REQUEST_HEAD_SIZE + TAG_SIZE == DATAGRAM_REQUEST_OVERHEAD, "as the header says");
static_assert(ANSWER_HEAD_SIZE + TAG_SIZE == DATAGRAM_ANSWER_OVERHEAD, "as the header says");

static bool has_request_head(unsigned kind)
{
    return kind == DATAGRAM_REQUEST || kind == DATAGRAM_KNOCK;
}

bool datagram_head_decode(const void *data, size_t size, struct datagram_head *head)
{
    struct reader reader = reader_init(data, size);
    uint8_t kind = read_u8(&reader);
    memset(head, 0, sizeof *head);
    if (size > DATAGRAM_SIZE_MAX || kind < DATAGRAM_REQUEST || kind > DATAGRAM_KNOCK)
        return false;
    head->kind = (enum datagram_kind)kind;
    if (has_request_head(head->kind))
        head->token = read_u64(&reader);
    read_bytes(&reader, head->transaction.bytes, sizeof head->transaction.bytes);
    if (head->kind == DATAGRAM_RETRY) {
        head->token = read_u64(&reader);
        return reader_is_done(&reader);
    }
    read_view(&reader, NONCE_SIZE - sizeof head->transaction.bytes);
    if (has_request_head(head->kind)) {
        read_bytes(&reader, head->sign_key.bytes, sizeof head->sign_key.bytes);
        head->pow_nonce = read_u64(&reader);
        read_bytes(&reader, head->dht_key.bytes, sizeof head->dht_key.bytes);
    }
    return !reader.failed && reader.left > TAG_SIZE;
}

static void write_head(const struct datagram_head *head, const uint8_t nonce[NONCE_SIZE],
                       struct buffer *out)
{
    write_u8(out, (uint8_t)head->kind);
    if (has_request_head(head->kind))
        write_u64(out, head->token);
    write_bytes(out, nonce, NONCE_SIZE);
    if (has_request_head(head->kind)) {
        write_bytes(out, head->sign_key.bytes, sizeof head->sign_key.bytes);
        write_u64(out, head->pow_nonce);
        write_bytes(out, head->dht_key.bytes, sizeof head->dht_key.bytes);
    }
}

bool datagram_seal(const struct datagram_head *head, const struct datagram_sealing *sealing,
                   const void *message, size_t message_size, struct buffer *out)
{
    uint8_t nonce[NONCE_SIZE];
    size_t head_size = has_request_head(head->kind) ? REQUEST_HEAD_SIZE : ANSWER_HEAD_SIZE;
    size_t size = head_size + message_size + TAG_SIZE;
    size_t padding = size < sealing->size_min ? sealing->size_min - size : 0;
    assert(head->kind != DATAGRAM_RETRY && sealing->size_min <= DATAGRAM_SIZE_MAX);
    memcpy(nonce, head->transaction.bytes, sizeof head->transaction.bytes);
    env_random_bytes(sealing->env, nonce + 8, NONCE_SIZE - 8);
    if (size > DATAGRAM_SIZE_MAX || !buffer_reserve(out, size + padding))
        return false;
    const uint8_t *start = out->data + out->size;
    write_head(head, nonce, out);
    // Encrypts in place.
    uint8_t *plain = out->data + out->size;
    memcpy(plain, message, message_size);
    memset(plain + message_size, 0, padding);
    crypto_aead_xchacha20poly1305_ietf_encrypt(plain, nullptr, plain, message_size + padding, start,
                                               head_size, nullptr, nonce, sealing->key->bytes);
    out->size += message_size + padding + TAG_SIZE;
    return true;
}

void datagram_retry(const struct transaction *transaction, uint64_t token, struct buffer *out)
{
    write_u8(out, DATAGRAM_RETRY);
    write_bytes(out, transaction->bytes, sizeof transaction->bytes);
    write_u64(out, token);
}

bool datagram_open(const void *data, size_t size, const struct pair_key *key,
                   uint8_t message[DATAGRAM_SIZE_MAX], size_t *message_size)
{
    const uint8_t *bytes = data;
    bool is_request = size > 0 && has_request_head(bytes[0]);
    size_t head_size = is_request ? REQUEST_HEAD_SIZE : ANSWER_HEAD_SIZE;
    if (size > DATAGRAM_SIZE_MAX || size < head_size + TAG_SIZE)
        return false;
    unsigned long long opened;
    if (crypto_aead_xchacha20poly1305_ietf_decrypt(message, &opened, nullptr, bytes + head_size,
                                                   size - head_size, bytes, head_size,
                                                   bytes + (is_request ? 9 : 1), key->bytes) != 0)
        return false;
    *message_size = (size_t)opened;
    return true;
}

struct cached {
    struct dht_key peer;
    struct pair_key key;
};

// The fields that identify the entries of a set, so that a search touches only them.
struct set {
    alignas(LINE) uint64_t used[WAYS]; // last use; 0: free
    uint32_t hashes[WAYS];
};

struct pair_keys {
    const struct identity *own;
    const struct membership *membership;
    uint8_t hash_key[crypto_shorthash_KEYBYTES];
    uint64_t uses;
    struct set sets[SETS];
    struct cached cached[SETS][WAYS];
};

static_assert(sizeof(struct cached) == LINE, "a search touches two lines");

void knock_key_derive(const struct membership *membership, struct pair_key *key)
{
    crypto_generichash_state state;
    pool_hash_begin(&state, "shoal knock", membership);
    crypto_generichash_final(&state, key->bytes, sizeof key->bytes);
    sodium_memzero(&state, sizeof state);
}

static void hash_pair(const struct identity *own, const struct membership *membership,
                      const struct dht_key *peer, const uint8_t shared[32], struct pair_key *key)
{
    crypto_generichash_state state;
    bool is_lower = memcmp(own->dht_key.bytes, peer->bytes, sizeof peer->bytes) < 0;
    const struct dht_key *lower = is_lower ? &own->dht_key : peer;
    const struct dht_key *higher = is_lower ? peer : &own->dht_key;
    pool_hash_begin(&state, "shoal datagram", membership);
    crypto_generichash_update(&state, shared, 32);
    crypto_generichash_update(&state, lower->bytes, sizeof lower->bytes);
    crypto_generichash_update(&state, higher->bytes, sizeof higher->bytes);
    crypto_generichash_final(&state, key->bytes, sizeof key->bytes);
    sodium_memzero(&state, sizeof state);
}

bool pair_key_derive(const struct identity *own, const struct membership *membership,
                     const struct dht_key *peer, struct pair_key *key)
{
    uint8_t shared[crypto_scalarmult_BYTES];
    if (crypto_scalarmult(shared, own->dht_secret, peer->bytes) != 0)
        return false;
    hash_pair(own, membership, peer, shared, key);
    sodium_memzero(shared, sizeof shared);
    return true;
}

bool pair_key_derive_poolless(const struct identity *own, const struct dht_key *peer,
                              struct pair_key *key)
{
    static const struct membership none; // no pool has the id zero
    return pair_key_derive(own, &none, peer, key);
}

struct pair_keys *pair_keys_new(const struct identity *own, const struct membership *membership,
                                const struct env *env)
{
    struct pair_keys *keys = aligned_alloc(LINE, sizeof *keys);
    assert(keys != nullptr); // memory ran out
    memset(keys, 0, sizeof *keys);
    keys->own = own;
    keys->membership = membership;
    env_random_bytes(env, keys->hash_key, sizeof keys->hash_key);
    return keys;
}

void pair_keys_free(struct pair_keys *keys)
{
    memory_free_secret(keys, sizeof *keys);
}

static uint32_t hash_of(const struct pair_keys *keys, const struct dht_key *peer)
{
    uint32_t hash[crypto_shorthash_BYTES / sizeof(uint32_t)];
    crypto_shorthash((uint8_t *)hash, peer->bytes, sizeof peer->bytes, keys->hash_key);
    return hash[0];
}

static bool find(struct pair_keys *keys, uint32_t hash, const struct dht_key *peer,
                 struct pair_key *key)
{
    struct set *set = &keys->sets[hash % SETS];
    const struct cached *cached = keys->cached[hash % SETS];
    for (size_t i = 0; i < WAYS; i++) {
        if (set->hashes[i] != hash || set->used[i] == 0 || !dht_key_equal(&cached[i].peer, peer))
            continue;
        set->used[i] = ++keys->uses;
        *key = cached[i].key;
        return true;
    }
    return false;
}

bool pair_keys_find(struct pair_keys *keys, const struct dht_key *peer, struct pair_key *key)
{
    return find(keys, hash_of(keys, peer), peer, key);
}

bool pair_keys_get(struct pair_keys *keys, const struct dht_key *peer, struct pair_key *key)
{
    uint32_t hash = hash_of(keys, peer);
    if (find(keys, hash, peer, key))
        return true;
    if (!pair_key_derive(keys->own, keys->membership, peer, key))
        return false;
    struct set *set = &keys->sets[hash % SETS];
    size_t oldest = 0;
    for (size_t i = 1; i < WAYS; i++) {
        if (set->used[i] < set->used[oldest])
            oldest = i;
    }
    set->used[oldest] = ++keys->uses;
    set->hashes[oldest] = hash;
    keys->cached[hash % SETS][oldest] = (struct cached){*peer, *key};
    return true;
}
