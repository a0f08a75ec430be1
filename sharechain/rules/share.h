// Encoding and decoding of shares, share_info and bodies (protocol sections 2 and 7). The form of a
// share depends on the pool's version and auxiliary chain. share_check.c checks proof of work and
// everything that depends on other objects.
#ifndef SHOAL_SHARECHAIN_RULES_SHARE_H
#define SHOAL_SHARECHAIN_RULES_SHARE_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/encoding/hash.h"
#include "node/coin/aux_block.h"
#include "node/coin/coinbase.h"
#include "node/coin/header.h"
#include "node/coin/script.h"
#include "sharechain/pool/pool.h"

#define SHARE_NODE_TAG_SIZE 16
#define SHARE_SIZE_MAX      1536 // upper bound for every valid encoding

struct share_info {
    // These two come from the pool and are not part of the encoding.
    uint8_t version;
    struct hash256 pool_id;

    struct hash256 anchor;
    uint32_t link_height;
    uint32_t time;
    uint32_t link_bits;
    uint8_t grain_shift;
    uint8_t node_tag[SHARE_NODE_TAG_SIZE];
    struct script payout_script;
    struct hash256 body_root;
    // Version 1: the miner's own commitment to other chains.
    bool has_aux;
    uint8_t aux[COINBASE_AUX_SIZE];
    // From version 2 on: the script that is paid on the auxiliary chain; size 0: none.
    struct script aux_script;
};

struct share {
    uint8_t header[HEADER_SIZE];
    uint64_t coinbase_value;
    uint8_t extranonce[COINBASE_EXTRANONCE_SIZE];
    bool is_early; // the extranonce is in the scriptSig
    bool has_witness;
    struct hash256 witness_commitment;
    struct merkle_branch branch;
    bool has_aux_work; // the pool has an auxiliary chain
    struct aux_work aux_work;
    struct share_info info;
};

// Returns false unless the bytes are exactly one share of this pool in its canonical form.
bool share_decode(const struct pool *pool, const uint8_t *bytes, size_t size, struct share *share);
void share_encode(const struct share *share, struct buffer *out);
// Offset of the block header in every encoded share of the pool.
size_t share_header_at(const struct pool *pool);
bool share_info_decode(const struct pool *pool, struct reader *reader, struct share_info *info);
void share_info_encode(const struct share_info *info, struct buffer *out);
// Merkle branch as in shares and skeletons: varint n <= 16, n x bytes(32).
bool share_branch_decode(struct reader *reader, struct merkle_branch *branch);
void share_branch_encode(const struct merkle_branch *branch, struct buffer *out);
// The commitment of section 3: H("shoal/share", share_info), in version 3 with pool_id in front.
struct hash256 share_info_hash(const struct share_info *info);
// Section 5: the value of a coinbase of either coin is at least its subsidy and at most 2^53.
bool share_value_is_valid(uint64_t subsidy, uint64_t value);

// The ids of a body, as a view into its bytes. Id i starts at ids + 32 * i; strictly ascending.
struct body {
    const uint8_t *ids;
    size_t count;
};
bool body_decode(const uint8_t *bytes, size_t size, size_t grains_max, struct body *body);
struct hash256 body_id_at(const struct body *body, size_t i);
// Binary search.
bool body_contains(const struct body *body, const struct hash256 *id);
// ids must be ascending without duplicates.
void body_encode(const struct hash256 *ids, size_t count, struct buffer *out);
// H("shoal/body", body) over the encoded bytes.
struct hash256 body_root(const uint8_t *bytes, size_t size);

#endif
