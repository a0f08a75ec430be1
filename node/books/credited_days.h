// The work that the share-chain has credited to each address of this node, per day of UTC. A
// statement compares it with the work accepted here (payments/coverage.h). The standings have only
// the last week, so this book copies their days to the store, and keeps them for the period that
// statements cover. Guests of a public node get no copies.
#ifndef SHOAL_NODE_BOOKS_CREDITED_DAYS_H
#define SHOAL_NODE_BOOKS_CREDITED_DAYS_H

#include "node/books/miners/miner_book.h"
#include "node/books/standings/standings.h"

struct credited_days;

// All three are borrowed.
struct credited_days *credited_days_new(struct store *store, const struct standings *standings,
                                        const struct miner_book *miners);
void credited_days_free(struct credited_days *days); // nullptr is allowed
// Takes one short step of copying and of removing old days. Call it regularly.
void credited_days_follow(struct credited_days *days, struct now now);
// *credited is zero unless the result is FOUND_YES.
enum found credited_days_read(const struct credited_days *days, const struct script *payout,
                              int64_t day, struct standings_day *credited);

#endif
