// The valid shares that meet the target of a block. Part of state.h.
#ifndef SHOAL_SHARECHAIN_CHAIN_BLOCK_SHARES_H
#define SHOAL_SHARECHAIN_CHAIN_BLOCK_SHARES_H

#include "node/base/collections/ring.h"
#include "sharechain/sharechain.h"

struct copy;

// The share may be pruned already.
struct block_share_id {
    struct hash256 id;
    bool is_block[COINS_COUNT];
};

#define WHOLE_BLOCK_SHARES 8 // of each coin
struct whole_share {
    struct hash256 id, pow;
    struct share share;
};

struct block_shares {
    struct block_share_id *items;
    size_t count, capacity;
    uint64_t dropped; // items removed from the front of the list so far
    // Complete copies of the newest of these shares, or nullptr before the first. Each coin has its
    // own WHOLE_BLOCK_SHARES slots, so that auxiliary blocks cannot displace those of the own coin.
    struct whole_share *newest;
    struct ring newest_rings[COINS_COUNT];
};

// Lists a share that has become valid, if it is a block.
void block_shares_add(struct sharechain *chain, const struct copy *copy);

#endif
