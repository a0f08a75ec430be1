// The 80-byte block header, and the merkle tree whose root it has.
#ifndef SHOAL_NODE_COIN_HEADER_H
#define SHOAL_NODE_COIN_HEADER_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/encoding/hash.h"

#define HEADER_SIZE 80

struct header {
    uint32_t version; // as written; miners change some of its bits
    struct hash256 prev;
    struct hash256 merkle_root;
    uint32_t time;
    uint32_t bits;
    uint32_t nonce;
};

struct header header_decode(const uint8_t bytes[HEADER_SIZE]);
void header_encode(const struct header *header, uint8_t bytes[HEADER_SIZE]);
// id(header) = SHA256d on every chain.
struct hash256 header_id(const uint8_t bytes[HEADER_SIZE]);

// Merkle branch of the coinbase, which is always leaf 0.
#define MERKLE_BRANCH_MAX 16
struct merkle_branch {
    size_t count;
    struct hash256 hashes[MERKLE_BRANCH_MAX];
};

// Builds the branch of leaf 0 over leaves 1..count (count may be 0); the hash of leaf 0 is not
// needed. False if it is deeper than MERKLE_BRANCH_MAX.
bool merkle_branch_build(const struct hash256 *leaves, size_t count, struct merkle_branch *branch);
bool merkle_branch_equal(const struct merkle_branch *a, const struct merkle_branch *b);
// Computes the root from leaf 0 and its branch.
struct hash256 merkle_branch_root(const struct merkle_branch *branch, const struct hash256 *leaf);
// Computes the root of all leaves (count >= 1), for blocks and witness commitments.
struct hash256 merkle_root(const struct hash256 *leaves, size_t count);

#endif
