// A knock has two keys. Each member of the pool can derive the pool key. The seed key also needs
// the secret of the seed's dht key, so the answer's proof is made with it: a record alone can name
// any dht key. In a private pool, the seed key also seals a knock at a known seed, so that a
// recorded knock cannot be replayed to other addresses to discover further members.
#include "dht/transport/stream_knock.h"

#include <assert.h>
#include <sodium.h>
#include <string.h>
#include "dht/transport/pool_hash.h"

#define KEY_SIZE   32
#define TAG_SIZE   (STREAM_KNOCK_SIZE - KEY_SIZE)
#define NONCE_SIZE crypto_aead_xchacha20poly1305_ietf_NPUBBYTES
#define PROOF_SIZE 32
#define PLAIN_SIZE (STREAM_KNOCK_RECORDS_SIZE + PROOF_SIZE)

static_assert(NONCE_SIZE + PLAIN_SIZE + crypto_aead_xchacha20poly1305_ietf_ABYTES ==
                  STREAM_KNOCK_ANSWER_SIZE,
              "as the header says");

// `shared` is nullptr for the pool key.
static void derive(const struct membership *membership, const uint8_t ephemeral[KEY_SIZE],
                   const uint8_t *shared, uint8_t key[KEY_SIZE])
{
    crypto_generichash_state state;
    pool_hash_begin(&state, "shoal stream knock", membership);
    crypto_generichash_update(&state, ephemeral, KEY_SIZE);
    if (shared != nullptr)
        crypto_generichash_update(&state, shared, KEY_SIZE);
    crypto_generichash_final(&state, key, KEY_SIZE);
    sodium_memzero(&state, sizeof state);
}

// False if the other side's key is of low order; `key` is unchanged then.
static bool derive_seed_key(const struct membership *membership, const uint8_t ephemeral[KEY_SIZE],
                            const uint8_t secret[KEY_SIZE], const uint8_t other[KEY_SIZE],
                            uint8_t key[KEY_SIZE])
{
    uint8_t shared[KEY_SIZE];
    if (crypto_scalarmult(shared, secret, other) != 0)
        return false;
    derive(membership, ephemeral, shared, key);
    sodium_memzero(shared, sizeof shared);
    return true;
}

static void make_tag(const uint8_t key[KEY_SIZE], uint8_t tag[TAG_SIZE])
{
    static const char label[] = "knock";
    crypto_generichash(tag, TAG_SIZE, (const uint8_t *)label, sizeof label - 1, key, KEY_SIZE);
}

static bool has_tag(const uint8_t bytes[STREAM_KNOCK_SIZE], const uint8_t key[KEY_SIZE])
{
    uint8_t tag[TAG_SIZE];
    make_tag(key, tag);
    return sodium_memcmp(tag, bytes + KEY_SIZE, TAG_SIZE) == 0;
}

static void make_proof(const uint8_t key[KEY_SIZE], const uint8_t *records,
                       uint8_t proof[PROOF_SIZE])
{
    crypto_generichash(proof, PROOF_SIZE, records, STREAM_KNOCK_RECORDS_SIZE, key, KEY_SIZE);
}

static bool knows_key(const struct stream_knock *knock)
{
    return !sodium_is_zero(knock->seed_key.bytes, sizeof knock->seed_key.bytes);
}

void stream_knock_init(struct stream_knock *knock, const struct membership *membership,
                       const struct dht_key *seed_key, const struct env *env)
{
    *knock = (struct stream_knock){.seed_key = *seed_key};
    env_random_bytes(env, knock->secret, sizeof knock->secret);
    crypto_scalarmult_base(knock->bytes, knock->secret);
    if (!membership->is_private || !knows_key(knock))
        derive(membership, knock->bytes, nullptr, knock->key);
    else if (!derive_seed_key(membership, knock->bytes, knock->secret, seed_key->bytes, knock->key))
        env_random_bytes(env, knock->key, sizeof knock->key); // no node has such a key
    make_tag(knock->key, knock->bytes + KEY_SIZE);
}

void stream_knock_clear(struct stream_knock *knock)
{
    sodium_memzero(knock, sizeof *knock);
}

// A size of 0 ends the records.
static bool read_records(const uint8_t *plain, struct stream_knock_answer *answer)
{
    struct reader reader = reader_init(plain, STREAM_KNOCK_RECORDS_SIZE);
    answer->records_count = 0;
    while (answer->records_count < STREAM_KNOCK_RECORDS_MAX) {
        size_t size = read_u16(&reader);
        if (size == 0)
            break;
        if (size > RECORD_SIZE_MAX)
            return false;
        answer->records[answer->records_count++] =
            (struct bytes_view){read_view(&reader, size), size};
    }
    assert(!reader.failed); // there is room for the largest records
    return answer->records_count > 0 &&
           record_decode(answer->records[0].data, answer->records[0].size, &answer->seed);
}

static bool is_proven(const struct stream_knock *knock, const struct membership *membership,
                      const uint8_t *plain, const struct dht_key *claimed)
{
    uint8_t key[KEY_SIZE], proof[PROOF_SIZE];
    if (!derive_seed_key(membership, knock->bytes, knock->secret, claimed->bytes, key))
        return false;
    make_proof(key, plain, proof);
    sodium_memzero(key, sizeof key);
    return sodium_memcmp(proof, plain + STREAM_KNOCK_RECORDS_SIZE, PROOF_SIZE) == 0;
}

enum stream_knock_result stream_knock_receive(struct stream_knock *knock,
                                              const struct membership *membership,
                                              struct bytes_view data,
                                              struct stream_knock_answer *answer)
{
    uint8_t *plain = knock->answer + NONCE_SIZE;
    if (data.size > sizeof knock->answer - knock->received)
        return STREAM_KNOCK_INVALID;
    if (data.size > 0)
        memcpy(knock->answer + knock->received, data.data, data.size);
    knock->received += data.size;
    if (knock->received < sizeof knock->answer)
        return STREAM_KNOCK_WAITING;
    if (crypto_aead_xchacha20poly1305_ietf_decrypt(plain, nullptr, nullptr, plain,
                                                   sizeof knock->answer - NONCE_SIZE, nullptr, 0,
                                                   knock->answer, knock->key) != 0 ||
        !read_records(plain, answer) || !is_proven(knock, membership, plain, &answer->seed.dht_key))
        return STREAM_KNOCK_INVALID;
    bool is_other = knows_key(knock) &&
                    memcmp(&answer->seed.dht_key, &knock->seed_key, sizeof knock->seed_key) != 0;
    return is_other ? STREAM_KNOCK_OTHER_KEY : STREAM_KNOCK_ANSWERED;
}

// In a public pool, bytes that are an ordinary handshake are rejected without a key exchange.
bool stream_knock_open(const uint8_t bytes[STREAM_KNOCK_SIZE], const struct identity *own,
                       const struct membership *membership, struct stream_knock_keys *keys)
{
    derive(membership, bytes, nullptr, keys->sealing);
    bool is_knock = has_tag(bytes, keys->sealing);
    if ((is_knock || membership->is_private) &&
        derive_seed_key(membership, bytes, own->dht_secret, bytes, keys->proving)) {
        if (!is_knock)
            memcpy(keys->sealing, keys->proving, sizeof keys->sealing);
        if (has_tag(bytes, keys->sealing))
            return true;
    }
    sodium_memzero(keys, sizeof *keys);
    return false;
}

void stream_knock_answer(struct stream_knock_keys *keys, struct bytes_view records,
                         const struct env *env, uint8_t out[STREAM_KNOCK_ANSWER_SIZE])
{
    uint8_t *plain = out + NONCE_SIZE;
    assert(records.size <= STREAM_KNOCK_RECORDS_SIZE);
    env_random_bytes(env, out, NONCE_SIZE); // random nonce, as a knock may be replayed
    memset(plain, 0, STREAM_KNOCK_RECORDS_SIZE);
    memcpy(plain, records.data, records.size);
    make_proof(keys->proving, plain, plain + STREAM_KNOCK_RECORDS_SIZE);
    crypto_aead_xchacha20poly1305_ietf_encrypt(plain, nullptr, plain, PLAIN_SIZE, nullptr, 0,
                                               nullptr, out, keys->sealing);
    sodium_memzero(keys, sizeof *keys);
}
