// The transaction id of each block's payments. It is kept once for a block, not for each payment:
//   RECORD_COINBASE   coin || be32 ~height || block id -> version || txid || time
// The newest block comes first. A block may lack its record if an earlier release saved its
// payments.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_COINBASES_H
#define SHOAL_NODE_BOOKS_PAYMENTS_COINBASES_H

#include "node/books/payments/payments.h"

struct block_coinbase {
    enum coin coin;
    int64_t height;
    struct hash256 id;   // of the block
    struct hash256 txid; // zero: still to be read from a daemon
    uint32_t time;       // in the header of a solo block, which has no other record of it; else 0
};

// Saves the block's txid, if it has one.
void coinbases_save(struct store *store, const struct ledger_block *block);
void coinbases_put(struct store *store, const struct block_coinbase *coinbase);
// Completes a record of which coin, height and id are set.
MUST_USE enum found coinbases_get(struct store *store, struct block_coinbase *coinbase);
// Sets the txid of those payments for which it is known. They must be ordered by height, the lowest
// first. FOUND_NO: the store has no record from the highest one down.
MUST_USE enum found coinbases_complete(struct store *store, enum coin coin,
                                       struct payment *payments, size_t count);

#endif
