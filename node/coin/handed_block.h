// A block as a borrower hands it over to its lender (docs/protocol/wire.md): the bytes before the
// number of transactions, then the coinbase without a witness. The lender has the other
// transactions.
#ifndef SHOAL_NODE_COIN_HANDED_BLOCK_H
#define SHOAL_NODE_COIN_HANDED_BLOCK_H

#include "node/base/coin.h"
#include "node/coin/block_template.h"

// The pointers are views into the decoded bytes.
struct handed_block {
    const uint8_t *head; // the header, and on the auxiliary chain its AuxPoW
    size_t head_size;
    // The header with the proof of work: that of the block, or the parent's in the AuxPoW
    const uint8_t *proof;
    const uint8_t *coinbase;
    size_t coinbase_size;
    struct header header;
    struct hash256 id, coinbase_txid;
};

// False if the bytes are malformed. It checks neither the proof of work nor the coinbase's content.
bool handed_block_decode(const uint8_t *bytes, size_t size, enum coin coin,
                         struct handed_block *block);
// Like handed_block_decode, for a complete empty block of the pool's own coin. False unless its
// merkle root is that of its coinbase alone.
bool handed_block_decode_empty(const uint8_t *bytes, size_t size, struct handed_block *block);
// Appends the whole block; false if it does not fit.
bool handed_block_complete(const struct handed_block *block,
                           const struct block_template *block_template, struct buffer *out);

#endif
