// The coinbase of protocol section 3. Its prefix, up to and including "SHL1", is the same for all
// miners of a template and hashed once. The remainder is H(share_info), the extranonce and the
// locktime. The extranonce stands in the last output ("late") or in the scriptSig ("early"), where
// it splits the prefix.
#ifndef SHOAL_NODE_COIN_COINBASE_H
#define SHOAL_NODE_COIN_COINBASE_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/bytes.h"
#include "node/base/encoding/hash.h"
#include "node/coin/script.h"
#include "node/coin/pow/sha256.h"

#define COINBASE_EXTRANONCE_SIZE 12
#define COINBASE_AUX_SIZE        44
#define COINBASE_TAIL_SIZE       (32 + COINBASE_EXTRANONCE_SIZE + 4)
#define COINBASE_EARLY_SIZE      (1 + COINBASE_EXTRANONCE_SIZE) // as a push in the scriptSig
#define COINBASE_EARLY_HEAD_MAX  144                            // bytes before an early extranonce
#define COINBASE_OUTPUTS_MAX     1000
#define COINBASE_POOL_PUSH       5, 's', 'h', 'o', 'a', 'l' // behind the height in the scriptSig
#define COINBASE_SOLO_PUSH       4, 's', 'o', 'l', 'o'

struct coinbase_output {
    uint64_t amount; // in satoshi
    struct script script;
};

struct coinbase_spec {
    int64_t height;                        // block height, at least 1
    const uint8_t *aux;                    // COINBASE_AUX_SIZE bytes or nullptr
    const struct coinbase_output *outputs; // the payout list, in list order
    size_t outputs_count;
    const struct hash256 *witness_commitment; // nullptr if the block has none
    // The block pays only the miner that finds it. Its coinbase does not name the pool, because
    // statistics would count the block as the pool's, and it is no share.
    bool is_solo;
    // The input's sequence turns the lock time off. Fast blocks need that: their coin compares the
    // lock time, which is a height here, with a level.
    bool is_final;
};

// Appends the prefix (without witness data), for a late extranonce. Its size is at most
// coinbase_prefix_size_max(outputs_count).
void coinbase_write_prefix(const struct coinbase_spec *spec, struct buffer *out);
// Appends only the bytes up to the end of the scriptSig. For blocks of the pool.
void coinbase_write_head(int64_t height, const uint8_t *aux, struct buffer *out);
size_t coinbase_prefix_size_max(size_t outputs_count);
// Size in bytes of the whole coinbase, without witness data, for a prefix of this size. An early
// extranonce adds COINBASE_EARLY_SIZE.
size_t coinbase_size(size_t prefix_size);

// Appends what follows a prefix with a late extranonce.
void coinbase_write_tail(const struct hash256 *share_info_hash,
                         const uint8_t extranonce[COINBASE_EXTRANONCE_SIZE], int64_t height,
                         struct buffer *out);

// A prefix, prepared for hashing with the extranonce in one of its two places. The parts are
// borrowed and need not be adjacent.
struct coinbase_prefix {
    const uint8_t *head; // up to the end of the scriptSig
    const uint8_t *remainder;
    uint32_t remainder_size;
    uint8_t head_size;
    bool is_early;   // the extranonce stands in the scriptSig
    uint16_t blocks; // 64-byte blocks before the extranonce that `state` has absorbed
    struct sha256_midstate state;
};
void coinbase_prefix_init(struct coinbase_prefix *prefix, const uint8_t *bytes, size_t size,
                          bool is_early);
// Like coinbase_prefix_init, but combines a new head with the remainder of an existing prefix.
void coinbase_prefix_join(struct coinbase_prefix *prefix, const uint8_t *head,
                          const struct coinbase_prefix *remainder);
// Writes the bytes before an early extranonce and returns their number.
size_t coinbase_early_head(const struct coinbase_prefix *prefix,
                           uint8_t head[COINBASE_EARLY_HEAD_MAX]);

// The values that complete a prefix to a whole coinbase.
struct coinbase_end {
    const struct hash256 *share_info_hash;
    const uint8_t *extranonce; // COINBASE_EXTRANONCE_SIZE bytes
    int64_t height;            // block height
};
// Appends the whole coinbase, without witness data.
void coinbase_write(const struct coinbase_prefix *prefix, const struct coinbase_end *end,
                    struct buffer *out);
void coinbase_txid(const struct coinbase_prefix *prefix, const struct coinbase_end *end,
                   struct hash256 *txid);
// Space that a block must reserve for a coinbase with at most this many payouts: its weight
// including the witness, and its sigop cost if every payout is P2PKH.
uint32_t coinbase_weight_max(size_t outputs_count);
uint32_t coinbase_sigops_max(size_t outputs_count);
// BIP 34: push of the height (OP_1..OP_16 up to 16). `out` has room for 9 bytes; returns the size.
size_t coinbase_height_push(int64_t height, uint8_t out[9]);

// Parts that the coinbase of an auxiliary chain has too (aux_block.c): the input without its
// sequence, and outputs. aux may be nullptr.
void coinbase_write_input(int64_t height, bool is_solo, const uint8_t *aux, struct buffer *out);
void coinbase_write_outputs(const struct coinbase_output *outputs, size_t count,
                            struct buffer *out);

#endif
