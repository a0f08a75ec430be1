// The rules of consensus that a miner can break. The judge shares only SHA-256, wide integers and
// byte readers with the node.
#ifndef SHOAL_TESTS_WORLD_SCENES_MAINNET_JUDGE_H
#define SHOAL_TESTS_WORLD_SCENES_MAINNET_JUDGE_H

#include "tests/world/scenes/mainnet/mempool.h"

struct mainnet_judged {
    struct mainnet_tx coinbase; // borrows the block
    size_t txs;                 // without the coinbase
    size_t txs_dropped;
    uint64_t subsidy, weight, sigops;
    bool has_work; // false for a proposal
};

// Fails the test unless the block is valid on the tip at this Unix time, apart from its proof of
// work, and claims its whole subsidy and all its fees.
struct mainnet_judged mainnet_judge(const struct mainnet_chain *chain,
                                    const struct mainnet_mempool *mempool, struct bytes_view block,
                                    int64_t now);

#endif
