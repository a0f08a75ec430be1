// The blocks that were not yet mature when the node left the last pool of their coin. Nothing
// decides them until the node joins a pool of that coin again, and a reorganisation may replace
// them meanwhile. So they are unconfirmed: they have no recorded payments, and their time is a gap.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_EARLIER_BLOCKS_H
#define SHOAL_NODE_BOOKS_PAYMENTS_EARLIER_BLOCKS_H

#include "node/books/payments/ledger.h"

// Also removes the payments that they have. False if the store cannot be read. Clear them in any
// case.
bool earlier_blocks_load(struct ledger *ledger);
void earlier_blocks_clear(struct ledger *ledger);
// For a coin that the pool does not pay; the lowest first. Each block has its outputs.
struct ledger_list earlier_blocks_get(const struct ledger *ledger, enum coin coin);

#endif
