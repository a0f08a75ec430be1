// Reads the payouts of a block of the coin's chain, if its coinbase has the tag of shoal pools
// (protocol section 3) or that of solo blocks. A tag names no pool or node, and any miner can copy
// it.
#ifndef SHOAL_NODE_COIN_BLOCK_PAYOUTS_H
#define SHOAL_NODE_COIN_BLOCK_PAYOUTS_H

#include "node/coin/coinbase.h"

// This many leading bytes of any pool block contain its header, AuxPoW and coinbase.
#define BLOCK_PAYOUTS_SIZE_MAX (128u << 10)

// `block` may be cut off behind the coinbase. is_aux: its header can be followed by an AuxPoW.
// outputs must hold COINBASE_OUTPUTS_MAX entries. Returns the length of the payout list; 0 for any
// other block, solo blocks included.
size_t block_payouts_read(const uint8_t *block, size_t size, bool is_aux,
                          struct coinbase_output *outputs);

struct solo_payout {
    struct coinbase_output output;
    // The finder's script on the pool's own chain. For an auxiliary block, it is read from the
    // parent's coinbase in the AuxPoW.
    struct script miner;
};
// Like block_payouts_read, for a solo block. False for any other block, and for one that pays no
// address.
bool block_payouts_read_solo(const uint8_t *block, size_t size, bool is_aux,
                             struct solo_payout *solo);

// The transaction id of the coinbase of any block. False if the bytes do not hold all of it.
bool block_payouts_txid(const uint8_t *block, size_t size, bool is_aux, struct hash256 *txid);

#endif
