// The blocks that were still unconfirmed when the node left the last pool of their coin. They have
// no recorded payments, and nothing decides them until the node joins a pool of that coin again.
// Without a daemon, these are all blocks that were not yet mature.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_EARLIER_BLOCKS_H
#define SHOAL_NODE_BOOKS_PAYMENTS_EARLIER_BLOCKS_H

#include "node/books/payments/ledger.h"

// False if the store cannot be read. Clear them in any case.
bool earlier_blocks_load(struct ledger *ledger);
void earlier_blocks_clear(struct ledger *ledger);
// For a coin that the pool does not pay; the lowest first. Each block has its outputs.
struct ledger_list earlier_blocks_get(const struct ledger *ledger, enum coin coin);

#endif
