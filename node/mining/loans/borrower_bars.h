// The lasting *bars* (bans) of one coin, for trusted lenders that have spoiled a block. Blocks are
// days apart, so the network engine's short bar would not protect the next block. A bar is stored,
// and ends when:
//
//   - the owner turns borrowing off, or no longer trusts the lender;
//   - the best headers build on the block, or an own daemon's chain has it;
//   - a week has passed, on the auxiliary chain: it has no headers that could clear the lender.
#ifndef SHOAL_NODE_MINING_LOANS_BORROWER_BARS_H
#define SHOAL_NODE_MINING_LOANS_BORROWER_BARS_H

#include "dht/loans/loan.h"
#include "node/mining/daemons/blocks.h"
#include "node/mining/loans/borrow_status.h"

struct lasting_bar {
    struct node_id lender;
    struct hash256 block;
    int64_t height;
    struct wall_time since;
};

struct borrower_bars {
    struct node_blocks *blocks; // borrowed, as is `swarm`
    struct swarm *swarm;
    bool is_loaded;
    struct lasting_bar items[LOAN_BARRED_MAX]; // when full, a new bar replaces the first
    size_t count;
};

// The bar of a lender that is not trusted ends at the next review.
void borrower_bars_add(struct borrower_bars *bars, struct lasting_bar bar);
// Ends the bars that are over, and enters the others in `trust`, which has the owner's settings.
void borrower_bars_review(struct borrower_bars *bars, struct loan_trust *trust, struct now now);
// A lasting bar takes the place of a short one in the status.
void borrower_bars_report(const struct borrower_bars *bars, struct borrow_status *status,
                          struct now now);

#endif
