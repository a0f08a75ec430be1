// Blocks of an auxiliary chain (protocol section 3): coinbase, header, the commitment to it in the
// coinbase of the pool's own chain, and the AuxPoW that proves the work.
#ifndef SHOAL_NODE_COIN_AUX_BLOCK_H
#define SHOAL_NODE_COIN_AUX_BLOCK_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/encoding/hash.h"
#include "node/coin/coinbase.h"
#include "node/coin/header.h"

#define AUX_BRANCH_MAX 14
// This bit is set in the version of a block with an AuxPoW (Dogecoin Core,
// src/primitives/pureheader.h).
#define AUX_VERSION_AUXPOW 0x100u

// The fields of an auxiliary block that a share carries. The payout list completes the block.
struct aux_work {
    uint32_t version;
    struct hash256 prev;
    uint32_t time;
    uint32_t bits;
    uint32_t height;
    uint64_t value;              // coinbase value
    struct merkle_branch branch; // at most AUX_BRANCH_MAX hashes
};

bool aux_work_equal(const struct aux_work *a, const struct aux_work *b);
// Appends the coinbase of the auxiliary block and makes its header.
void aux_block_make(const struct aux_work *aux, const struct coinbase_output *outputs,
                    size_t outputs_count, struct buffer *coinbase, uint8_t header[HEADER_SIZE]);
// Like aux_block_make, for a block that pays only this script and does not name the pool.
void aux_block_make_solo(const struct aux_work *aux, const struct script *script,
                         struct buffer *coinbase, uint8_t header[HEADER_SIZE]);
// Writes the commitment that goes into the scriptSig of the parent's coinbase.
void aux_commitment(const uint8_t header[HEADER_SIZE], uint8_t commitment[COINBASE_AUX_SIZE]);
// The share that proves the work of an auxiliary block.
struct aux_proof {
    const uint8_t *coinbase; // the parent block's coinbase, without witness data
    size_t coinbase_size;
    const struct merkle_branch *branch;
    const uint8_t *parent; // the parent block's header
};
// Weight that an auxiliary block must reserve for the AuxPoW of a parent with this many payouts.
uint32_t aux_proof_weight_max(size_t outputs_count);
// Appends header and AuxPoW. The transactions follow in a whole block: their number, the coinbase
// and the others.
void aux_block_write_begin(const uint8_t header[HEADER_SIZE], const struct aux_proof *proof,
                           struct buffer *out);

#endif
