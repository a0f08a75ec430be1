// The times in which blocks may have paid miners that a restore has made the node forget. The
// ledger records these payments, but only a new login shows that an address is one of this node.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_RESTORES_H
#define SHOAL_NODE_BOOKS_PAYMENTS_RESTORES_H

#include "node/books/payments/gaps.h"
#include "sharechain/store/record.h"

// Saves this time if the store has just been restored. False if it cannot be read.
bool restores_note(struct store *store, int64_t since_s, int64_t until_s);
// Reads the times of all restores. They may end in the future, and their causes mean nothing.
MUST_USE enum found restores_read(struct store *store, struct gaps *times);

#endif
