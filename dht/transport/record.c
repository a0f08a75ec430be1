#include "dht/transport/record.h"

#include <assert.h>
#include <sodium.h>
#include <string.h>

#define VERSION 1
#define LABEL   "shoal record"

void record_init(struct node_record *record, const struct identity *identity,
                 const struct membership *membership, uint64_t seq, struct wall_time wall)
{
    memset(record, 0, sizeof *record);
    memcpy(record->pool_prefix, membership->pool_id.bytes, sizeof record->pool_prefix);
    record->seq = seq;
    record->sign_key = identity->sign_key;
    record->pow_nonce = identity->pow_nonce;
    record->transport_key = identity->transport_key;
    record->dht_key = identity->dht_key;
    record->expiry = (uint32_t)(wall_seconds(wall) + RECORD_LIFETIME_SECONDS);
}

void record_set_endpoint(struct node_record *record, const struct endpoint *endpoint)
{
    switch (endpoint->address.family) {
    case IP_NONE:
        return;
    case IP_V4:
        record->ipv4 = *endpoint;
        record->flags |= RECORD_HAS_IPV4;
        break;
    case IP_V6:
        record->ipv6 = *endpoint;
        record->flags |= RECORD_HAS_IPV6;
        break;
    }
    assert(endpoint->port != 0);
}

void record_set_work(struct node_record *record, const struct hash256 *share_id,
                     const uint8_t salt[RECORD_SALT_SIZE])
{
    record->work_share = *share_id;
    memcpy(record->work_salt, salt, RECORD_SALT_SIZE);
    record->flags |= RECORD_HAS_WORK;
}

static void write_signed_part(const struct node_record *record, struct buffer *out)
{
    write_u8(out, VERSION);
    write_bytes(out, record->pool_prefix, sizeof record->pool_prefix);
    write_u64(out, record->seq);
    write_bytes(out, record->sign_key.bytes, sizeof record->sign_key.bytes);
    write_u64(out, record->pow_nonce);
    write_bytes(out, record->transport_key.bytes, sizeof record->transport_key.bytes);
    write_bytes(out, record->dht_key.bytes, sizeof record->dht_key.bytes);
    write_u8(out, record->flags);
    if (record->flags & RECORD_HAS_IPV4)
        endpoint_write(&record->ipv4, out);
    if (record->flags & RECORD_HAS_IPV6)
        endpoint_write(&record->ipv6, out);
    if (record->flags & RECORD_HAS_WORK) {
        write_bytes(out, record->work_share.bytes, sizeof record->work_share.bytes);
        write_bytes(out, record->work_salt, sizeof record->work_salt);
    }
    write_u32(out, record->expiry);
}

void record_sign(struct node_record *record, const struct identity *identity)
{
    struct buffer out = BUFFER_ON_STACK(RECORD_SIZE_MAX);
    write_signed_part(record, &out);
    assert(!out.failed);
    identity_sign(identity, LABEL, out.data, out.size, record->signature);
}

void record_encode(const struct node_record *record, struct buffer *out)
{
    write_signed_part(record, out);
    write_bytes(out, record->signature, sizeof record->signature);
}

// False if the flagged fields are not as the format requires.
static bool read_endpoints(struct reader *reader, struct node_record *record)
{
    bool is_right = true;
    if (record->flags & RECORD_HAS_IPV4) {
        record->ipv4 = endpoint_read(reader, IP_V4);
        is_right = record->ipv4.port != 0;
    }
    if (record->flags & RECORD_HAS_IPV6) {
        record->ipv6 = endpoint_read(reader, IP_V6);
        is_right = is_right && record->ipv6.port != 0 && record->ipv6.address.family == IP_V6;
    }
    return is_right;
}

bool record_decode(const void *data, size_t size, struct node_record *record)
{
    struct reader reader = reader_init(data, size);
    memset(record, 0, sizeof *record);
    uint8_t version = read_u8(&reader);
    read_bytes(&reader, record->pool_prefix, sizeof record->pool_prefix);
    record->seq = read_u64(&reader);
    read_bytes(&reader, record->sign_key.bytes, sizeof record->sign_key.bytes);
    record->pow_nonce = read_u64(&reader);
    read_bytes(&reader, record->transport_key.bytes, sizeof record->transport_key.bytes);
    read_bytes(&reader, record->dht_key.bytes, sizeof record->dht_key.bytes);
    record->flags = read_u8(&reader);
    bool is_right = read_endpoints(&reader, record);
    if (record->flags & RECORD_HAS_WORK) {
        read_bytes(&reader, record->work_share.bytes, sizeof record->work_share.bytes);
        read_bytes(&reader, record->work_salt, sizeof record->work_salt);
    }
    record->expiry = read_u32(&reader);
    read_bytes(&reader, record->signature, sizeof record->signature);
    return reader_is_done(&reader) && is_right && version == VERSION;
}

bool record_has_expired(const struct node_record *record, struct wall_time wall)
{
    return (int64_t)record->expiry <= wall_seconds(wall);
}

enum record_verdict record_verify(const void *data, size_t size,
                                  const struct membership *membership, struct wall_time wall,
                                  struct node_record *record)
{
    const int64_t ahead_max = RECORD_LIFETIME_SECONDS + RECORD_SLACK_SECONDS;
    if (!record_decode(data, size, record))
        return RECORD_MALFORMED;
    if (memcmp(record->pool_prefix, membership->pool_id.bytes, sizeof record->pool_prefix) != 0)
        return RECORD_OTHER_POOL;
    if (record_has_expired(record, wall))
        return RECORD_EXPIRED;
    if ((int64_t)record->expiry - wall_seconds(wall) > ahead_max)
        return RECORD_EXPIRY_TOO_FAR;
    if (!node_puzzle_is_solved(&record->sign_key, record->pow_nonce, membership->puzzle_bits))
        return RECORD_PUZZLE_WRONG;
    if (!signature_is_valid(&record->sign_key, LABEL, data, size - SIGNATURE_SIZE,
                            record->signature))
        return RECORD_SIGNATURE_WRONG;
    return RECORD_VALID;
}

struct node_id record_node_id(const struct node_record *record)
{
    struct node_id id;
    node_id_of(&record->sign_key, record->pow_nonce, &id);
    return id;
}

void record_node_tag(const struct sign_key *key, const uint8_t salt[RECORD_SALT_SIZE],
                     uint8_t node_tag[16])
{
    static const char tag[] = "shoal/worker";
    uint8_t tag_hash[crypto_hash_sha256_BYTES];
    uint8_t hash[crypto_hash_sha256_BYTES];
    crypto_hash_sha256_state state;
    crypto_hash_sha256(tag_hash, (const uint8_t *)tag, sizeof tag - 1);
    crypto_hash_sha256_init(&state);
    crypto_hash_sha256_update(&state, tag_hash, sizeof tag_hash);
    crypto_hash_sha256_update(&state, tag_hash, sizeof tag_hash);
    crypto_hash_sha256_update(&state, key->bytes, sizeof key->bytes);
    crypto_hash_sha256_update(&state, salt, RECORD_SALT_SIZE);
    crypto_hash_sha256_final(&state, hash);
    memcpy(node_tag, hash, 16);
}
