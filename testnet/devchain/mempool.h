// Unconfirmed transactions, parents before children. Checked against the unspent outputs of the tip
// and of the mempool; replacement is not supported. daemon.c calls mempool_follow when the tip
// changes.
#ifndef SHOAL_TESTNET_DEVCHAIN_MEMPOOL_H
#define SHOAL_TESTNET_DEVCHAIN_MEMPOOL_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/env.h"
#include "testnet/devchain/chain.h"

#define MEMPOOL_TXS_MAX   100000
#define MEMPOOL_BYTES_MAX (64u << 20)
// Including the transaction itself; a common ancestor counts several times. Bitcoin Cash has no
// such limit.
#define MEMPOOL_ANCESTORS_MAX 25

struct pool_tx {
    struct tx_view tx; // owns a copy of the bytes
    uint64_t fee;
    uint64_t sigop_cost;
    uint64_t ancestors;
    size_t position; // index in the mempool
};

struct mempool;

struct mempool *mempool_new(const struct env *env);
void mempool_free(struct mempool *mempool);

size_t mempool_count(const struct mempool *mempool);
uint64_t mempool_size(const struct mempool *mempool); // in bytes
const struct pool_tx *mempool_at(const struct mempool *mempool, size_t position);
const struct pool_tx *mempool_find(const struct mempool *mempool, const struct hash256 *txid);
// True if a transaction in the mempool spends the output.
bool mempool_spends(const struct mempool *mempool, const struct hash256 *txid, uint32_t index);
// A counter that increases with every change.
uint64_t mempool_changes(const struct mempool *mempool);

// Adds a copy of the transaction if it is valid for the next block.
enum block_verdict mempool_accept(struct mempool *mempool, const struct chain *chain,
                                  const uint8_t *bytes, size_t size);
// Updates the mempool after a change of the tip: removes confirmed transactions and those that are
// no longer valid, and restores the transactions of blocks from `old_tip` back to the fork.
void mempool_follow(struct mempool *mempool, const struct chain *chain,
                    const struct block_entry *old_tip);

#endif
