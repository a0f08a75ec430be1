// Saves the lines of this node's own addresses in the breakdown of each block of the pool
// (payments/breakdowns.h), so that they outlast the block's links. Guests are left out.
#ifndef SHOAL_NODE_BOOKS_OWN_BREAKDOWNS_H
#define SHOAL_NODE_BOOKS_OWN_BREAKDOWNS_H

#include "node/books/miners/miner_book.h"
#include "node/books/payments/ledger.h"
#include "sharechain/chain/breakdown.h"

struct own_breakdowns;

// The arguments are borrowed.
struct own_breakdowns *own_breakdowns_new(const struct env *env, const struct sharechain *chain,
                                          struct store *store, const struct miner_book *miners);
void own_breakdowns_free(struct own_breakdowns *book); // nullptr is allowed
// Takes one short step. Call it at every turn of the event loop; it is cheap if there is nothing
// new. True if the next call should follow soon.
bool own_breakdowns_follow(struct own_breakdowns *book, const struct ledger *ledger,
                           struct now now);
// The breakdown of one of the highest blocks of a coin, with the lines of all addresses;
// nullptr if it is not in memory. It is valid until the next own_breakdowns_follow.
const struct breakdown *own_breakdowns_newest(const struct own_breakdowns *book, enum coin coin,
                                              const struct hash256 *block);

#endif
