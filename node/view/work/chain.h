// The chains as miners see them: the pace of blocks and links, when coins can be spent, and the
// payout window of the next block.
#ifndef SHOAL_NODE_VIEW_WORK_CHAIN_H
#define SHOAL_NODE_VIEW_WORK_CHAIN_H

#include "node/books/payments/ledger.h"
#include "node/view/view.h"
#include "sharechain/sharechain.h"

// Blocks per level (k) at the block that miners work on: 10 if it is fast, else 1.
uint32_t view_blocks_per_level(const struct view *view);
// Duration of a coin's level in seconds. On development chains it is measured from recent blocks.
int64_t view_spacing(const struct view *view, enum coin coin);
// The hashrate of the whole pool in hashes per second, from the credits of the newest links and
// the time up to now; 0 while there are too few.
double view_pool_hashrate(const struct view *view, const struct link_view *tip);
// The pool's hashrate on a coin, for all forecasts. It is at least that of this node's miners,
// because a new pool has too few links. A pause of a few minutes does not lower it.
double view_forecast_hashrate(const struct view *view, enum coin coin);

// Where a block stands in its coin's chain.
struct view_maturity {
    const char *state; // "in_chain", "mature" or "orphaned"; nullptr while unknown
    int64_t confirmations;
    int64_t spendable_in_s; // -1 unless the block is in the chain
    // No daemon of the coin works, or the block is disputed. It may be invalid, withheld or stale.
    bool is_unconfirmed;
    const char *loss; // block_loss_text; nullptr unless the block is lost
};
struct view_maturity view_maturity(const struct view *view, const struct ledger_block *block);
// As view_maturity, for a block of the coin's chain that the ledger no longer has.
struct view_maturity view_paid_maturity(const struct view *view, enum coin coin, int64_t height,
                                        uint32_t time);
bool view_is_mature(struct view_maturity maturity);
// The cause of a loss as a sentence about the block; nullptr for LOSS_NONE.
const char *view_loss_sentence(enum block_loss loss);

// The link whose window the next block pays (E in docs/protocol/protocol.md); the pool's id without
// work.
struct hash256 view_epoch(const struct view *view);
// Payees of the payout window that ends with this link, those with most work first. The caller
// frees the items.
struct view_payees {
    struct payout_weight *items;
    size_t count, capacity;
};
void view_payees_read(const struct view *view, const struct hash256 *epoch, enum coin coin,
                      struct view_payees *payees);

#endif
