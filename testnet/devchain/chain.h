// The tree of blocks and its best chain. Accepts blocks from any source, keeps side branches, and
// switches to the branch with the most work; of two equal ones, the first seen stays. Bitcoin Cash
// leaves its chain only for a clear lead (cash_is_parked). All blocks have the bits of genesis and
// stay in memory. Reads no clock and no file: `now` is a parameter, the disk a callback.
#ifndef SHOAL_TESTNET_DEVCHAIN_CHAIN_H
#define SHOAL_TESTNET_DEVCHAIN_CHAIN_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/env.h"
#include "node/base/time.h"
#include "node/base/encoding/u256.h"
#include "node/coin/chain_params.h"
#include "testnet/devchain/block.h"
#include "testnet/devchain/coins.h"

#define CHAIN_BLOCK_TICKS 600 // of every block but the fast ones of Bitcoin Cash

struct block_entry {
    struct block block;         // owns a copy of the bytes
    struct block_entry *parent; // nullptr for genesis
    int64_t height;
    // Subsidy, maturity and lock times follow the sum of the ticks of all blocks up to this one.
    int64_t ticks;
    // The last slow block of this branch, which may be this one; nullptr before the activation.
    const struct block_entry *last_slow;
    struct u256 chainwork; // from genesis up to and including this block
    bool is_active;        // in the best chain
    bool is_invalid;       // this block or an ancestor cannot be connected
    bool is_parked;        // parked on arrival; see cash_is_parked
    bool was_connected;
    bool has_child;
};

// State of the soft fork "consensus cleanup".
enum bip54_state {
    BIP54_OFF,
    BIP54_STARTED, // miners signal for it
    BIP54_ACTIVE,  // the timestamp limits and the coinbase rules are enforced
};

struct chain_options {
    const struct chain_params *params;
    enum block_kind kind;
    uint32_t bits;         // canonical
    uint32_t genesis_time; // s
    // Replaces the header of block 0, to pose as a real chain; nullptr: none. Only chain_new reads
    // it.
    const uint8_t *genesis_header;
    int64_t genesis_height;   // above 0 for a real chain whose earlier blocks are left out
    uint64_t size_limit;      // of a slow block of Bitcoin Cash; 0: CASH_SIZE_LIMIT
    uint32_t activation_time; // Unix time that activates fast blocks; 0: not supported
    enum bip54_state bip54;
    // Stores a valid block before it is connected; false on failure. nullptr: blocks are not
    // stored.
    bool (*store)(void *context, const uint8_t *bytes, size_t size);
    void *store_context;
};

struct chain;

struct chain *chain_new(const struct env *env, const struct chain_options *options);
void chain_free(struct chain *chain);

// Checks a block and adds it if it is valid. VERDICT_OK: it is in the best chain.
// VERDICT_INCONCLUSIVE: it is on a side branch. With any other verdict it is not kept, except for
// blocks that could not be connected.
enum block_verdict chain_accept(struct chain *chain, const uint8_t *bytes, size_t size,
                                struct wall_time now);
// Adds a block that was stored in an earlier run. It is not stored again and not compared with the
// clock.
enum block_verdict chain_accept_stored(struct chain *chain, const uint8_t *bytes, size_t size);
// The verdict of chain_accept for a block on the tip, without checking its proof of work (BIP 23).
// Changes nothing.
enum block_verdict chain_propose(struct chain *chain, const uint8_t *bytes, size_t size,
                                 struct wall_time now);
// The next new block that would join the best chain is invalid here, as under stricter rules.
void chain_reject_next(struct chain *chain);

const struct chain_params *chain_params(const struct chain *chain);
enum block_kind chain_kind(const struct chain *chain);
// The size of the largest valid child of this block, in bytes.
uint64_t chain_size_limit(const struct chain *chain, const struct block_entry *parent);
// True for an auxiliary chain: blocks can have an AuxPoW and no segwit.
bool chain_is_aux(const struct chain *chain);
// What the coinbase of a child of this block can pay in addition to the fees, in satoshi.
uint64_t chain_reward(const struct chain *chain, const struct block_entry *parent);
enum bip54_state chain_bip54(const struct chain *chain);
// Requires these bits in all further blocks, to simulate a different difficulty rule.
void chain_set_bits(struct chain *chain, uint32_t bits);
// Requires these bits from this height on, in each branch. The work per block stays unchanged.
void chain_set_retarget(struct chain *chain, int64_t height, uint32_t bits);
// The bits of a child of this block, and of the tip.
uint32_t chain_child_bits(const struct chain *chain, const struct block_entry *parent);
uint32_t chain_bits(const struct chain *chain);
const struct coins *chain_coins(const struct chain *chain);
const struct block_entry *chain_tip(const struct chain *chain);
// The height of the tip, or that of a parked block above it.
int64_t chain_headers_height(const struct chain *chain);
const struct block_entry *chain_genesis(const struct chain *chain);
// The block of the best chain at a height; nullptr if there is none.
const struct block_entry *chain_at(const struct chain *chain, int64_t height);
// nullptr if unknown.
const struct block_entry *chain_find(const struct chain *chain, const struct hash256 *id);
// Iterates over all blocks in no order, from a cursor of 0; nullptr at the end.
const struct block_entry *chain_next(const struct chain *chain, size_t *cursor);
// Size of all blocks in bytes.
uint64_t chain_size(const struct chain *chain);
// Median time of this block and the ten before it; a child must have a later time.
int64_t chain_median_time(const struct block_entry *entry);
// The earliest valid time of a child of this block.
int64_t chain_time_min(const struct chain *chain, const struct block_entry *parent);
// The ticks (target time) of a child of this block, and the chain's total including that child.
int64_t chain_child_spacing(const struct block_entry *parent);
int64_t chain_child_ticks(const struct block_entry *parent);
// Scales an amount per slow block to the target time of a child of this block.
uint64_t chain_child_part(const struct block_entry *parent, uint64_t amount);
// True if the lock time allows the transaction in a child of this block.
bool chain_is_final(const struct block_entry *parent, const struct tx_view *tx);
// The last common block of two branches.
const struct block_entry *chain_fork(const struct block_entry *a, const struct block_entry *b);

#endif
