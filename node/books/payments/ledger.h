// The ledger: what blocks of both coins have paid. payments.h reads it by address.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_LEDGER_H
#define SHOAL_NODE_BOOKS_PAYMENTS_LEDGER_H

#include "node/books/payments/gaps.h"
#include "node/books/payments/payments.h"

struct ledger;

struct ledger *ledger_new(struct store *store);
void ledger_free(struct ledger *ledger); // NULL is allowed

// The times in which payments of this coin may be missing, as of `now_s`. Does not read the disk.
void ledger_gaps(const struct ledger *ledger, enum coin coin, int64_t now_s, struct gaps *gaps);
void ledger_add_gap(struct ledger *ledger, enum coin coin, const struct gap *gap);

#endif
