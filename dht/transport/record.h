// The node record (docs/protocol/wire.md, Node record): the signed description that a node
// publishes about itself, at most 256 bytes. It is sent in connections (message 3 of the handshake,
// PEERS) and in the DHT, and stored as bytes. Decoding and verifying depend only on bytes, pool and
// time.
//
//   record = u8 version=1, bytes(8) first bytes of pool_id, u64 seq, bytes(32) sign key,
//            u64 pow_nonce, bytes(32) transport key, bytes(32) dht key, u8 flags,
//            [bytes(4) ipv4, u16 port], [bytes(16) ipv6, u16 port],
//            [bytes(32) work share id, bytes(8) salt], u32 expiry, bytes(64) signature
//
// Flags: 1 ipv4, 2 ipv6, 4 work, 8 entry point, 16 miners; the others are reserved and kept. The
// signature covers "shoal record" || all bytes before it. Ports are not 0; ipv6 is not IPv4-mapped.
#ifndef SHOAL_DHT_TRANSPORT_RECORD_H
#define SHOAL_DHT_TRANSPORT_RECORD_H

#include <stddef.h>
#include <stdint.h>
#include "dht/transport/endpoint.h"
#include "dht/transport/identity.h"
#include "node/base/bytes.h"
#include "node/base/encoding/hash.h"
#include "node/base/time.h"

#define RECORD_SIZE_MAX         256
#define RECORD_LIFETIME_SECONDS 7200 // a new record expires after this time
#define RECORD_SLACK_SECONDS    3600 // allowed difference between the clocks of writer and reader
#define RECORD_SALT_SIZE        8

// Bits of the flags byte, see the format above.
enum record_flag {
    RECORD_HAS_IPV4 = 1,
    RECORD_HAS_IPV6 = 2,
    RECORD_HAS_WORK = 4,
    RECORD_ENTRY_POINT = 8, // wants connections from joining nodes
    RECORD_MINERS = 16,     // serves miners of nodes without work
};

struct node_record {
    uint8_t pool_prefix[8];
    uint64_t seq; // of two records of one node, the higher one is current
    struct sign_key sign_key;
    uint64_t pow_nonce;
    struct transport_key transport_key;
    struct dht_key dht_key;
    uint8_t flags;
    struct endpoint ipv4; // zeros unless flagged, like the next three
    struct endpoint ipv6;
    struct hash256 work_share; // a recently credited share of this node, see record_node_tag
    uint8_t work_salt[RECORD_SALT_SIZE];
    uint32_t expiry; // seconds since 1970
    uint8_t signature[SIGNATURE_SIZE];
};

// Checked in this order, cheapest first.
enum record_verdict {
    RECORD_VALID,
    RECORD_MALFORMED,
    RECORD_OTHER_POOL,
    RECORD_EXPIRED,
    RECORD_EXPIRY_TOO_FAR, // beyond lifetime + slack; records cannot be signed in advance
    RECORD_PUZZLE_WRONG,
    RECORD_SIGNATURE_WRONG,
};

// Initializes a record with the keys of this identity, seq and expiry (wall + lifetime). Then add
// endpoints, work and flags, and sign it.
void record_init(struct node_record *record, const struct identity *identity,
                 const struct membership *membership, uint64_t seq, struct wall_time wall);
// Sets endpoint and flag for the family of the address. Without a family, nothing changes. The port
// must not be 0.
void record_set_endpoint(struct node_record *record, const struct endpoint *endpoint);
void record_set_work(struct node_record *record, const struct hash256 *share_id,
                     const uint8_t salt[RECORD_SALT_SIZE]);
void record_sign(struct node_record *record, const struct identity *identity);

// Appends at most RECORD_SIZE_MAX bytes.
void record_encode(const struct node_record *record, struct buffer *out);
// Checks the format only; rejects trailing bytes. Encoding the result gives the same bytes.
bool record_decode(const void *data, size_t size, struct node_record *record);
// Decodes and verifies. *record is filled unless the verdict is RECORD_MALFORMED.
enum record_verdict record_verify(const void *data, size_t size,
                                  const struct membership *membership, struct wall_time wall,
                                  struct node_record *record);
bool record_has_expired(const struct node_record *record, struct wall_time wall);
struct node_id record_node_id(const struct node_record *record);

// The node_tag that proves this identity's work in a share: the first 16 bytes of H("shoal/worker",
// sign_key || salt), with H of docs/protocol/protocol.md, section 0.
void record_node_tag(const struct sign_key *key, const uint8_t salt[RECORD_SALT_SIZE],
                     uint8_t node_tag[16]);

#endif
