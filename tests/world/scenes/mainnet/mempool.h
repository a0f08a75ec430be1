// The transactions of a template of a main network, in the order of a block.
#ifndef SHOAL_TESTS_WORLD_SCENES_MAINNET_MEMPOOL_H
#define SHOAL_TESTS_WORLD_SCENES_MAINNET_MEMPOOL_H

#include "tests/world/scenes/mainnet/chain.h"
#include "tests/world/scenes/mainnet/tx.h"

#define MAINNET_SIGOPS_MAX 80000
// Stands for Litecoin's extension block, which a miner copies without reading it.
#define MAINNET_MWEB "an extension block"

struct mainnet_mempool {
    struct buffer bytes;
    struct mainnet_tx *txs;
    size_t count;
};

// Replaces the content of a mempool, which may be zeroed. Its transactions fill a block of this
// many virtual bytes, or a tenth of that with fast blocks. They leave the room that daemons reserve
// for a coinbase. With size 0, the mempool has a few transactions.
void mainnet_mempool_renew(struct mainnet_mempool *mempool, const struct mainnet_chain *chain,
                           uint64_t block_size);
void mainnet_mempool_clear(struct mainnet_mempool *mempool);
uint64_t mainnet_fee(const struct mainnet_tx *tx);

#endif
