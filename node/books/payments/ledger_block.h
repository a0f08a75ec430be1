// The record of a block of either coin: one of a shoal pool, or a solo block.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_LEDGER_BLOCK_H
#define SHOAL_NODE_BOOKS_PAYMENTS_LEDGER_BLOCK_H

#include "node/base/coin.h"
#include "node/coin/coinbase.h"
#include "node/io/daemon/backend.h"

// Where a block stands in the chain of the node's own daemon; ledger.h has the transitions. The
// numbers are stored.
enum block_state {
    BLOCK_IN_CHAIN,
    BLOCK_ORPHANED,
    BLOCK_MATURE,
    BLOCK_PENDING, // that chain has not reached its height, or the daemon has not answered
    BLOCK_VOUCHED, // mature by the best headers or a trusted lender; no daemon has checked that
};

// Whether a kept block is being submitted again (node/mining/daemons/blocks.c).
enum block_offer {
    OFFER_NONE,
    OFFER_DUE_UNACCEPTED, // no daemon has accepted it; it waits for its bytes from the disk
    OFFER_DUE_MISSING,    // the daemon's chain lacks it; it also waits for its bytes
    OFFER_SENT,           // no daemon has reported a result since
};

// Additional data that only the finder's node has.
struct block_find {
    uint64_t number;  // 1, 2, ... among the coin's blocks found here; 0: found elsewhere
    int64_t found_at; // Unix time
    char user[128];
    struct script aux_script; // with COIN_AUX and is_solo: receives the coins
    bool has_fate;            // a daemon has reported a final result
    enum block_fate fate;
    char reason[128];
    uint64_t found_ns;     // by net_clock_ns; 0: found before this start
    const char *solo_text; // why all jobs were solo; static, not stored, and may be nullptr
    bool is_carried;       // it comes from the store of an earlier pool
    bool is_kept;          // the whole block is in the store, to be submitted again
    enum block_offer offer;
};

// Whether the records of payments.h agree with the state of a block.
enum payments_state {
    PAYMENTS_UNCHECKED,   // not compared since the block was added, loaded or changed
    PAYMENTS_CURRENT,     // they agree; for an orphan this means that there are none
    PAYMENTS_LATE,        // the read for the comparison returned FOUND_LATER
    PAYMENTS_LATE_LOOKUP, // a read for payments older than this record returned FOUND_LATER
};

// The block that the best headers have at the height of a block of the pool's own coin.
enum header_evidence {
    HEADERS_UNKNOWN, // it is not among them and they end below it, or they were not compared
    HEADERS_HAVE_IT,
    HEADERS_HAVE_OTHER, // or they end below it, and its branch has lost
};

// Private to the ledger.
struct block_upkeep {
    enum payments_state payments;
    enum header_evidence headers;
    bool is_stored;        // the store has a record of the block with its outputs
    bool is_settled;       // it is not in the chain, and too deep to return
    bool is_doubted;       // it is mature, but needs a check even if a higher one is mature, too
    bool may_lack_records; // a repair may have lost its records, so all are written again
    uint64_t arrival;      // order in which the blocks were added
    // The serial numbers of the daemon's tips at the open question and at the last answered one.
    uint64_t asked, checked; // 0: none
    // For ledger_is_unseen
    bool is_received;   // the daemon has it, on any branch
    unsigned misses;    // tips at which the daemon lacked it
    uint64_t missed_at; // serial number of the last of them
};

// Why a block pays nothing; ledger_losses.c has the rules. The numbers are stored.
enum block_loss {
    LOSS_NONE,
    LOSS_FALSE_CLAIM, // its share lacks the work of an auxiliary block, so nothing was lost
    LOSS_UNKNOWN,
    LOSS_RACE,
    // Faults
    LOSS_REJECTED,
    LOSS_UNDELIVERED,
    LOSS_STALE,
};
// The name of a loss, such as "race"; nullptr for LOSS_NONE and LOSS_FALSE_CLAIM.
const char *block_loss_text(enum block_loss loss);

// What this node has observed of a block: the flags of the bit set loss_record.signs. The numbers
// are stored.
enum loss_sign {
    SIGN_WORK = 1 << 0,     // its hash meets the bits of the node's daemon
    SIGN_HANDED = 1 << 1,   // a borrower has found it on a template of this node
    SIGN_TAKEN = 1 << 2,    // a daemon of this node has accepted a peer's copy
    SIGN_REJECTED = 1 << 3, // a daemon of this node has rejected a peer's copy
    SIGN_WAS_IN_CHAIN = 1 << 4,
    SIGN_REPLACED = 1 << 5,    // the chain has gone on without it
    SIGN_CONTESTED = 1 << 6,   // its rival came at about the same time
    SIGN_OVERDUE = 1 << 7,     // it had no rival, and still did not arrive
    SIGN_STALE = 1 << 8,       // it builds on a block that the chain had long left
    SIGN_DEAD_TIP = 1 << 9,    // it was found here while the node's daemon was behind
    SIGN_FALSE_BITS = 1 << 10, // its share claims other bits than the chain requires
    SIGN_GIVEN_UP = 1 << 11,   // it was found here, and this node can no longer deliver it
    SIGN_DOUBTED = 1 << 12,    // a lender has taken it, but the lent tips do not confirm that
    SIGN_DISPUTED = 1 << 13,   // the node's daemon has it, but the coin may have left its branch
    SIGN_CUT_OFF = 1 << 14,    // it was replaced while the daemon of its template was behind
};

#define LOSS_REASON_SIZE 48

struct loss_record {
    enum block_loss verdict;
    // A bit set of enum loss_sign.
    uint32_t signs;
    int64_t fault_at;              // Unix time at which a fault became known
    char reason[LOSS_REASON_SIZE]; // the daemon's reason, with SIGN_REJECTED
    // Private to the ledger
    bool is_watched, is_stored;
    bool was_unwitnessed; // the daemon seemed cut off while the block was above its chain
    uint32_t stored_signs;
    uint32_t rival_time;      // header time of the daemon's block at this height; 0: not read
    struct mono_time seen_at; // when it was found here, or first seen by this process
};

struct ledger_block {
    enum coin coin;
    struct hash256 id;
    struct hash256 txid; // of its coinbase; zero: only the store may have it (coinbases.h)
    int64_t height;
    uint32_t time; // header time; found_at for a solo block of an earlier release
    enum block_state state;
    bool is_solo; // it pays only its finder, and is not a share
    uint64_t value_sats;
    struct coinbase_output *outputs; // nullptr: unknown
    size_t outputs_count;

    // From its share. A block that is known only from the daemon's chain has none, but a
    // solo block always has its payout_script.
    struct hash256 share;
    struct hash256 pow;          // the lowest hash that proves the block; zero: unknown
    struct script payout_script; // of the miner that found it; size 0: unknown
    uint32_t link_height;        // 0: the share has not been read
    uint32_t share_time;         // in the share's header; 0 after a restart
    bool is_link;
    uint32_t bits;        // with COIN_AUX, only the share vouches for them
    double work_expected; // hashes needed on average for such a block
    // With COIN_OWN: work credited by the pool since its previous block; 0 or less: unknown, or an
    // easy block. For a fast block, work on slow blocks counts a tenth, in proportion to its
    // chance.
    double work_done;

    struct block_find find;
    struct loss_record loss;
    struct block_upkeep upkeep;
};

// True if the coin's chain has it. Its outputs are then payments, unless it is disputed.
static inline bool block_is_paying(const struct ledger_block *block)
{
    return block->state == BLOCK_IN_CHAIN || block->state == BLOCK_MATURE ||
           block->state == BLOCK_VOUCHED;
}

// ledger_disputes.c has the rules.
static inline bool block_is_disputed(const struct ledger_block *block)
{
    return block->state == BLOCK_IN_CHAIN && (block->loss.signs & SIGN_DISPUTED) != 0;
}

static inline bool block_is_found_here(const struct ledger_block *block)
{
    return block->find.number != 0;
}

// False for a solo block, and for one that only the scan has seen: that may be of any shoal pool.
static inline bool block_has_share(const struct ledger_block *block)
{
    return !block->is_solo && block->payout_script.size > 0;
}

// Prefers the time of the find: the header has the job's time, which can be 30 s older.
static inline int64_t block_found_at(const struct ledger_block *block)
{
    return block_is_found_here(block) ? block->find.found_at : (int64_t)block->time;
}

// A block that has lost a race is stale or inconclusive, never rejected.
static inline bool block_is_rejected(const struct ledger_block *block)
{
    return block->find.has_fate && block->find.fate == BLOCK_REJECTED;
}

static inline bool block_is_lost(const struct ledger_block *block)
{
    return block->loss.verdict >= LOSS_UNKNOWN;
}

// The loss of a block that only the scan has seen concerns neither this node nor the pool.
static inline bool block_is_listed_as_lost(const struct ledger_block *block)
{
    return block_is_lost(block) && (block_has_share(block) || block_is_found_here(block) ||
                                    (block->loss.signs & SIGN_HANDED) != 0);
}

static inline bool block_is_lost_by_fault(const struct ledger_block *block)
{
    return block->loss.verdict >= LOSS_REJECTED;
}

static inline bool block_fate_is_taken(enum block_fate fate)
{
    return fate == BLOCK_ACCEPTED || fate == BLOCK_KNOWN || fate == BLOCK_INCONCLUSIVE;
}

// True if a daemon has the block found here, on its best chain or on a branch.
static inline bool block_is_taken(const struct ledger_block *block)
{
    return block->find.has_fate && block_fate_is_taken(block->find.fate);
}

static inline bool block_is_refused(const struct ledger_block *block)
{
    return block->find.has_fate &&
           (block->find.fate == BLOCK_REJECTED || block->find.fate == BLOCK_STALE);
}

// The reason given by the daemon or lender that did not accept the block; empty if there is none.
static inline const char *block_loss_reason(const struct ledger_block *block)
{
    if (!block_is_found_here(block))
        return block->loss.verdict == LOSS_REJECTED ? block->loss.reason : "";
    return block_is_taken(block) ? "" : block->find.reason;
}

#endif
