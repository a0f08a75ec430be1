// A pool's auxiliary chain: which of its addresses are paired with each payout address, and what a
// miner earns there.
#ifndef SHOAL_NODE_VIEW_MONEY_AUX_CHAIN_H
#define SHOAL_NODE_VIEW_MONEY_AUX_CHAIN_H

#include "node/base/error.h"
#include "node/books/payments/aux_book.h"
#include "node/view/money/earnings.h"

// The address pairs named by shares in the payout window, newer shares and loose shares.
struct view_beside {
    enum coin coin; // the pairs are sorted by this coin's addresses
    struct aux_pair *pairs;
    size_t count, capacity;
};
void view_beside_init(struct view_beside *beside, const struct view *view, enum coin coin);
void view_beside_clear(struct view_beside *beside);

// An address that appears in shares together with a given address of the other chain.
struct view_pair {
    struct view_payee payee;
    double part; // fraction of the other address's work
    uint64_t shares;
};
// Visits the addresses paired with a script of beside->coin.
typedef void view_pair_visit(void *context, const struct view_pair *pair);
void view_beside_each(const struct view_beside *beside, const struct script *script,
                      view_pair_visit *visit, void *context);

// An auxiliary address of a miner, and what the next block of that chain pays to it.
struct view_aux_address {
    struct view_pair pair;
    uint64_t expected_sats, next_block_sats;
};

// The connected miners of a payout address.
struct view_aux_miners {
    unsigned paid, unpaid; // with and without an auxiliary address
    // Private
    struct script payout;
    struct stratum_walk walk;
};
// Counts none in a pool without an auxiliary chain.
bool view_aux_miners_step(struct view_aux_miners *miners, const struct view *view,
                          const struct script *payout);

struct view_aux_earnings {
    const struct script *payout;
    struct view_aux_address *addresses;
    size_t addresses_count;
    const struct aux_pair *pairs; // of the payout address, also one without an auxiliary address
    size_t pairs_count;
    double part;                 // of the window, for those addresses whose pairs count
    struct odds_payment payment; // the caller copies it from view_earnings
    struct error advice;         // what to do if the miner earns nothing there; else clear
    struct view_beside beside;   // owns the pairs
};
// Only for a pool with an auxiliary chain.
void view_aux_earnings_init(struct view_aux_earnings *earnings, const struct view *view,
                            const struct miner_view *miner, const struct view_aux_miners *miners);
void view_aux_earnings_clear(struct view_aux_earnings *earnings);

#endif
