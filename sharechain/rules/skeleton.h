// Skeletons: the part of an old link that proves its work, commitment, ancestry and tip (protocol
// section 9).
#ifndef SHOAL_SHARECHAIN_RULES_SKELETON_H
#define SHOAL_SHARECHAIN_RULES_SKELETON_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "sharechain/headers/chain.h"
#include "sharechain/pool/pool.h"
#include "sharechain/rules/share.h"

#define SKELETON_REMAINDER_MAX 126
#define SKELETON_SIZE_MAX      1024 // upper bound for every skeleton

struct skeleton {
    uint8_t header[HEADER_SIZE];
    struct merkle_branch branch;
    struct share_info info;
    struct sha256_midstate state;
    uint16_t blocks;
    uint8_t remainder_size;
    uint8_t remainder[SKELETON_REMAINDER_MAX];
};

// Builds a skeleton from a share (only header, branch and info are used) and its whole coinbase
// without witness data. At least one 64-byte block must precede the coinbase's last 63 bytes.
void skeleton_make(const struct share *share, const uint8_t *coinbase, size_t coinbase_size,
                   struct skeleton *skeleton);
void skeleton_encode(const struct skeleton *skeleton, struct buffer *out);
// Checks form, commitment and merkle root.
bool skeleton_decode(const struct pool *pool, const uint8_t *bytes, size_t size,
                     struct skeleton *skeleton);
// The number of skeletons in a list, where each is u16 size || bytes.
size_t skeletons_count(const struct buffer *list);
// Block height: locktime + 1.
int64_t skeleton_height(const struct skeleton *skeleton);

// State of a walk along a chain of skeletons.
struct skeleton_walk {
    const struct pool *pool;
    struct header_chain *headers;
    struct hash256 id; // of the last link; pool_id before link 1
    uint32_t height;
    uint32_t link_bits;
    uint32_t time;
    uint32_t anchor_time; // of the last link's anchor
    const struct header_node *tip;
    struct u256 work;       // of the links walked
    uint8_t unchecked_bits; // number of next links whose link_bits depend on links not walked
};
// Begins before link 1.
void skeleton_walk_init(struct skeleton_walk *walk, const struct pool *pool,
                        struct header_chain *headers);
// Begins before any link (section 9, A new node); in versions 1 and 2, before link 1.
void skeleton_walk_init_anywhere(struct skeleton_walk *walk, const struct pool *pool,
                                 struct header_chain *headers);
// Checks the next skeleton and advances. Returns false and leaves the walk unchanged if it does not
// follow the last one. pow is pow(header). Its prev must be in memory (header_chain_recall).
bool skeleton_walk_step(struct skeleton_walk *walk, const struct skeleton *skeleton,
                        const struct hash256 *pow);

#endif
