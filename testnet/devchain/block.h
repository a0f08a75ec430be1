// Decodes a block from submitblock and runs the checks that depend on the block alone (bitcoind's
// CheckBlock). Checks that depend on its position in the chain are in chain.c.
#ifndef SHOAL_TESTNET_DEVCHAIN_BLOCK_H
#define SHOAL_TESTNET_DEVCHAIN_BLOCK_H

#include <stddef.h>
#include <stdint.h>
#include "node/coin/header.h"
#include "node/coin/pow/pow.h"
#include "testnet/devchain/auxpow.h"
#include "testnet/devchain/tx_view.h"

#define BLOCK_WEIGHT_MAX     4000000
#define BLOCK_SIZE_MAX       4000000
#define BLOCK_SIGOP_COST_MAX 80000
#define BLOCK_AUX_SIZE_MAX   1000000 // of an auxiliary block, including its AuxPoW

enum block_kind {
    BLOCK_SEGWIT,
    BLOCK_AUX,  // of an auxiliary chain, without segwit
    BLOCK_CASH, // with the rules of cash.h, without segwit
};

struct block {
    enum block_kind kind;
    const uint8_t *bytes; // borrowed
    size_t size;
    struct header header;
    struct hash256 id;
    bool has_auxpow;
    struct auxpow auxpow;
    struct tx_view *txs;
    size_t txs_count;
    size_t *by_ancestry; // for block_tx_to_connect; nullptr if that is the order of `txs`
};

// False if the bytes are not exactly one block; nothing needs to be cleared then.
bool block_decode(struct block *block, enum block_kind kind, const uint8_t *bytes, size_t size);
void block_clear(struct block *block);

// Returns transaction i in connection order: the coinbase first, parents before children. Only
// Bitcoin Cash blocks may list their transactions in a different order.
const struct tx_view *block_tx_to_connect(const struct block *block, size_t i);
uint64_t block_weight(const struct block *block);
// Checks the proof of work against the bits in the header.
enum block_verdict block_check_work(const struct block *block, struct pow_memory *memory);
// Checks merkle root, a single coinbase at the start, size or weight, sigops, and each transaction
// on its own. The size limit of Bitcoin Cash is checked by the chain instead.
enum block_verdict block_check(const struct block *block);
// BIP 141: checks the commitment; without one, and without segwit, no witness is allowed.
enum block_verdict block_check_witness(const struct block *block);
// The BIP 141 commitment for the coinbase (whose wtxid counts as zero) and `count` wtxids, with a
// nonce of 32 zero bytes.
void block_witness_commitment(const struct hash256 *wtxids, size_t count,
                              struct hash256 *commitment);

#endif
