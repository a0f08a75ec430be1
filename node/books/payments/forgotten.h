// The times in which blocks may have paid miners that the node has forgotten, by a restore, a
// repair or a stop on a full disk. The ledger records these payments, but only a new share shows
// that an address mines at this node.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_FORGOTTEN_H
#define SHOAL_NODE_BOOKS_PAYMENTS_FORGOTTEN_H

#include "node/books/payments/gaps.h"
#include "sharechain/store/record.h"

void forgotten_add(struct store *store, int64_t since_s, int64_t until_s);
// Saves this period if a restore or a stop has just lost records; otherwise returns FOUND_NO.
enum found forgotten_date(struct store *store, int64_t since_s, int64_t until_s);
// Adds all saved periods to `times`. They may end in the future; their `cause` is unused.
enum found forgotten_read(struct store *store, struct gaps *times);

#endif
