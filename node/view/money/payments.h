// The payments of blocks to an address. The ledger decides them, and has them in two places:
//
//   in memory  the newest blocks with their outputs, also pending and orphaned ones. The page of a
//              miner and notifications use these, so they never wait for the disk. Unconfirmed
//              payments are only here.
//   recorded   blocks of any age, but only those in the coin's chain. A read may be pending.
//
// The records are a copy of the outputs and have no rules of their own. One function makes a struct
// view_payment of either, and takes the state from the block in memory whenever there is one.
#ifndef SHOAL_NODE_VIEW_MONEY_PAYMENTS_H
#define SHOAL_NODE_VIEW_MONEY_PAYMENTS_H

#include "node/books/payments/aux_book.h"
#include "node/books/payments/payment_walk.h"
#include "node/view/work/chain.h"

// One output of a block's coinbase.
struct view_payment {
    struct script script;
    uint64_t amount_sats;
    const struct script *payout; // of its miner; nullptr for a recorded payment
    bool is_repeated;            // the previous output again, for another miner that has named it
    // The payment's block
    enum coin coin; // also one of an earlier pool
    bool is_aux;    // that coin is an auxiliary one
    struct hash256 id;
    struct hash256 txid; // zero: unknown
    int64_t height, time_s;
    bool is_solo;
    struct view_maturity maturity;
};
typedef void view_payment_visit(void *context, const struct view_payment *payment);

// The payments of miners in one coin: their solo blocks, and the outputs to their payout scripts
// or, with COIN_AUX, to the auxiliary scripts of the pairs.
struct view_payment_filter {
    enum coin coin;
    const struct script *payout;  // nullptr: all that mine at this node
    const struct aux_pair *pairs; // of these miners, sorted by the auxiliary script
    size_t pairs_count;
};
// True if the book of this node's miners has the address, or had it in an earlier pool.
bool view_mines_here(const struct view *view, const struct script *payout);
// Finds whether the block's output to pair->aux counts for the miner pair->payout (pair_book.h).
enum found view_pair_counts(const struct view *view, const struct ledger_block *block,
                            const struct payee *pair);
// Visits the payments of a block in memory, whatever its state is, and returns their number. It
// leaves out a pair that does not count, but does not wait for the disk to learn that.
size_t view_each_block_payment(const struct view *view, const struct ledger_block *block,
                               const struct view_payment_filter *filter, view_payment_visit *visit,
                               void *context);
// Visits the payments of the newest blocks, highest first, until a block brings the count to 100.
void view_each_recent_payment(const struct view *view, const struct view_payment_filter *filter,
                              view_payment_visit *visit, void *context);
// All that a block in memory pays to a script, which may be nothing.
struct view_payment view_block_payment(const struct view *view, const struct ledger_block *block,
                                       const struct script *script);

// An address, and the walk over its recorded payments in a period.
struct view_paid {
    enum coin coin; // also one of an earlier pool
    struct script script;
    struct payment_walk walk;
    struct payment_list list; // read, but not yet passed; the oldest first
    size_t ready;             // the first ones of `list` that are in the present batch
    size_t total;             // read so far
    int64_t read_until_s;     // the walk has no older payment left
    bool is_read;             // its payments are wanted
    bool is_shared;           // an auxiliary address that was named with several payout addresses
};

// The recorded payments of a miner in both coins. The caller sets the first group of members, and
// coin and script of the first payee.
struct view_payments {
    int64_t since_s, end_s;
    bool is_aux;    // the first payee is on the auxiliary chain
    bool has_other; // its coin was mined together with another one
    enum coin other;
    bool omits_txids;

    // The requested address, then those of the other chain whose pair with it counts.
    struct view_paid payees[1 + PAYMENTS_SCRIPTS_MAX];
    size_t count;
    bool has_more;
    int64_t unpaired_until_s; // as from payments_read_unpaired
    bool is_done;             // the present batch is the last
};
// Finds the payees. FOUND_YES or FOUND_LATER.
enum found view_payments_begin(const struct view *view, struct view_payments *payments);
// Moves to the next batch, which may be empty: about 200 payments, later than those of the
// batches before. Only a payment whose time is wrong by days can come out of order. FOUND_YES, or
// FOUND_LATER with an empty batch.
enum found view_payments_next(const struct view *view, struct view_payments *payments);
void view_payments_clear(struct view_payments *payments);
// A recorded payment to this script, with the state of its block.
struct view_payment view_recorded_payment(const struct view *view, enum coin coin,
                                          const struct script *script,
                                          const struct payment *payment);
// The payments that no record has: the unconfirmed or the orphaned ones of a coin. The coin of an
// earlier pool has only unconfirmed ones.
struct view_unrecorded {
    enum coin coin;
    int64_t since_s, end_s;
    bool is_orphaned;
};
// Offers them in the order of view_each_recent_payment, whose limit counts those that are taken.
typedef bool view_payment_take(void *context, const struct view_payment *payment);
void view_offer_unrecorded(const struct view *view, const struct view_unrecorded *wanted,
                           view_payment_take *take, void *context);
// Visits the unconfirmed or the orphaned payments to the addresses of `payments` in its period, for
// each coin. Order and limit are those of view_each_recent_payment. No record has them.
void view_each_unrecorded_payment(const struct view *view, const struct view_payments *payments,
                                  bool is_orphaned, view_payment_visit *visit, void *context);

#endif
