// Merges the ledger of an earlier store, before the ledger is loaded.
//
// Its blocks become blocks that pay but have no share in this pool, so the daemon's answers still
// correct their payments. Those of a coin that this pool does not pay are kept where the ledger
// does not load them, until a later pool pays that coin again.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_LEDGER_MERGE_H
#define SHOAL_NODE_BOOKS_PAYMENTS_LEDGER_MERGE_H

#include "node/books/payments/ledger_block.h"
#include "node/io/pool/merge.h"

// Call it after the payments have been merged, because it removes those of orphaned blocks.
void ledger_merge(struct pool_merge *merge);

#endif
