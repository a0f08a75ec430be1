// The lender of one coin: lends the templates of this node's daemons to peers without one, and
// completes the blocks that their miners find (docs/protocol/p2p.md, Borrowed templates).
//
// A block that is handed over passes these steps, the cheapest first:
//
//   decoded    It is malformed, or known, or a lent template gives its merkle root.
//   proven     Its header meets the bits of that template. This may cost one scrypt hash.
//   submitted  The whole block is on its way to the daemons and to the disk (blocks_handed.h).
//   safe       One of them has it. Only now does the borrower get its receipt.
//   relayed    The peers have it, once its share is valid here. A solo block has no share.
//
// Invariants:
// - Only the templates of a working own daemon are lent, and none while the self-check stops their
//   work. The header of their prev can be served. An offer outlasts its tip by seconds at most.
// - A block is completed once. Each tip takes at most LENDER_BLOCKS_PER_TIP blocks.
// - The lender does not judge a coinbase: its daemon does. The block is not this node's find, and
//   it is relayed only if peers will accept it as the block of its share.
#ifndef SHOAL_NODE_MINING_LOANS_LENDER_H
#define SHOAL_NODE_MINING_LOANS_LENDER_H

#include "dht/loans/loan.h"
#include "node/mining/core.h"

// One valid block is enough. Each further one costs a block's work, except on test chains.
#define LENDER_BLOCKS_PER_TIP 4

struct block_template;
struct ledger;
struct lender;
struct node_blocks;
struct swarm;

struct lender_view {
    bool is_on;       // the setting lend-templates
    bool has_refused; // see struct loan_stats
    size_t borrowers;
    uint64_t blocks_completed; // since the start
};

// Borrows its arguments, and lends for the coin of the blocks.
struct lender *lender_new(const struct node_core *core, struct swarm *swarm,
                          struct node_blocks *blocks);
void lender_free(struct lender *lender);
// Call at the end of each turn of the loop with the node's newest template of this coin; nullptr if
// there is none, or if the daemon refuses its blocks.
void lender_turn_ended(struct lender *lender, struct block_template *newest, struct now now);
// All zero for nullptr.
struct lender_view lender_view(const struct lender *lender);

// The events of struct loan_lender_events.
void lender_template_lent(struct lender *lender);
enum loan_receipt lender_complete(struct lender *lender, const struct bytes_view *bytes);
// The ledger is nullptr until the books are open.
bool lender_place_aux_ids(const struct ledger *ledger, const struct hash256 *ids,
                          enum loan_place *places, size_t count);

#endif
