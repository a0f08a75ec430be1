// Gives the ledger what replaces a daemon's word (node/books/payments/ledger_vouch.c): whether the
// node sees the pool's blocks, and the answers of the lender of the auxiliary chain.
#ifndef SHOAL_NODE_MINING_LOANS_BORROWER_VOUCH_H
#define SHOAL_NODE_MINING_LOANS_BORROWER_VOUCH_H

#include "dht/loans/loan.h"
#include "node/mining/daemons/blocks.h"

// Of one coin.
struct borrower_vouch {
    // Borrowed
    const struct node_blocks *blocks;
    struct swarm *swarm;
    // State, with COIN_AUX
    struct mono_time ask_at;
    struct mono_time answered_until; // the last answer shows until then that a lender confirms
};

// Call about once a second. lent: the borrowed template in use, or nullptr. is_active: its source
// still works.
void borrower_vouch_look(struct borrower_vouch *vouch, const struct block_template *lent,
                         bool is_active, struct now now);
// The event aux_ids_arrived.
void borrower_vouch_receive(struct borrower_vouch *vouch, const struct hash256 *ids,
                            const enum loan_place *places, size_t count);

#endif
