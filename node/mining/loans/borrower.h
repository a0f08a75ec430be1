// Borrowed templates (docs/protocol/borrowing.md): a source of templates beside the daemons. plan.h
// decides when a coin needs it, and the network chooses the lenders (dht/loans/loan.h). This part
// applies the trust settings, and keeps the newest template: that of a lender (borrower_check.h),
// or else an empty block (borrower_empty.h). Found blocks go to their lender (borrower_handed.h),
// empty ones to all peers (borrower_offers.h). borrower_vouch.h gets payments confirmed.
//
// The states of a coin (enum borrow_state):
//
//   OFF -> STANDBY              borrow-templates is set
//   STANDBY -> SEEKING          borrower_want
//   SEEKING -> ACTIVE           a lender's template has passed borrower_check, or there is a header
//                               for an empty block
//   ACTIVE -> SEEKING           the lender is lost. Its template serves as long as that of a
//                               failed daemon, because shares on it still earn credit. After a
//                               spoiled block, or on an old tip, it ends within seconds
//   SEEKING, ACTIVE -> STANDBY  borrower_want
//   any -> OFF                  the key is cleared; a borrowed template ends at once
//
// Invariants:
// - A new template takes effect in borrower_turn_ended only.
// - There is a template only in SEEKING and ACTIVE, and it has an expiry in SEEKING.
#ifndef SHOAL_NODE_MINING_LOANS_BORROWER_H
#define SHOAL_NODE_MINING_LOANS_BORROWER_H

#include "dht/loans/loan.h"
#include "node/coin/block_template.h"
#include "node/mining/loans/borrow_status.h"
#include "node/mining/core.h"

struct node_borrower;
struct node_blocks;
struct swarm;

// The parts that belong to one coin; all are borrowed.
struct borrower_coin {
    struct node_blocks *blocks;
    struct borrow_status *status; // the borrower keeps it up to date
};

struct node_borrower *borrower_new(const struct node_core *core,
                                   const struct borrower_coin coins[COINS_COUNT]);
// The swarm needs these events when it is made. Pass it to borrower_connect right afterwards.
struct loan_borrower_events borrower_events(struct node_borrower *borrower);
void borrower_connect(struct node_borrower *borrower, struct swarm *swarm);
void borrower_free(struct node_borrower *borrower);

// True if the owner allows borrowing, and the pool has this coin.
bool borrower_is_allowed(const struct node_borrower *borrower, enum coin coin);
// Begins or ends the search for templates. Call it at each turn of the loop.
void borrower_want(struct node_borrower *borrower, enum coin coin, bool is_wanted);
// The template to mine on, which the borrower owns; nullptr if there is none.
struct block_template *borrower_template(const struct node_borrower *borrower, enum coin coin);
// Restores a borrowed template of the previous process in a live upgrade.
void borrower_continue(struct node_borrower *borrower, enum coin coin,
                       struct block_template *block_template);

// A block on a borrowed template, as share_block_write makes it.
struct borrowed_block {
    enum coin coin;
    const struct block_template *block_template;
    struct hash256 id;
    struct bytes_view bytes;
};
// Sends the block to the lender of its template, or an empty block to all peers, and later reports
// its fate. The caller adds it to the ledger in the same turn, with the bytes of an empty block.
void borrower_hand_over(struct node_borrower *borrower, const struct borrowed_block *block);

// Call after each configuration change: even one that is soon undone may end a lender's bar.
void borrower_configure(struct node_borrower *borrower);
// Call at the end of each turn of the loop, before work is made.
void borrower_turn_ended(struct node_borrower *borrower, struct now now);

#endif
