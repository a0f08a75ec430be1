// The records of the pair book. Each key has two scripts, each after its size. A pair that stays
// for good has two records, so that it is found from either script:
//   RECORD_PAIR                   payout || aux -> version
//   RECORD_REVERSE_PAIR           aux || payout -> version
//   RECORD_FOREIGN_PAIR           payout || aux -> version
//   RECORD_REVERSE_FOREIGN        aux || payout -> version
// An own miner without an auxiliary address has only a RECORD_PAIR, with an empty script. The book
// has the next two kinds in memory. A login waits with an empty payout script.
//   RECORD_WAITING_PAIR           payout || aux -> version || number of its arrival
//   RECORD_PAIR_CHOICE            payout || aux -> version || whether it counts
// A login that stays for good has no sizes in its key:
//   RECORD_AUX_LOGIN              aux -> nothing
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_PAIR_RECORDS_H
#define SHOAL_NODE_BOOKS_PAYMENTS_PAIR_RECORDS_H

#include "node/base/coin.h"
#include "node/coin/script.h"
#include "sharechain/store/record.h"

// Each function takes the kind whose keys begin with the payout script.

// Writes the pair's one or two records. `number` is for the kinds that have one.
void pair_records_put(struct store *store, enum record_kind kind, const struct payee *pair,
                      uint64_t number);
// For the kinds that the book has in memory.
void pair_records_remove(struct store *store, enum record_kind kind, const struct payee *pair);
enum found pair_records_find(struct store *store, enum record_kind kind, const struct payee *pair);
// Finds whether any record has this payout script, also one without an auxiliary script.
enum found pair_records_find_payout(struct store *store, enum record_kind kind,
                                    const struct script *payout);

// The pairs of a kind in which `script` is that of `coin`, or with nullptr all of them.
struct pair_range {
    enum record_kind kind;
    enum coin coin;
    const struct script *script;
};
// May read the store. Returns false to end the walk.
typedef bool pair_record_visitor(void *context, const struct payee *pair, uint64_t number);
// Leaves out the pairs without an auxiliary address. False if a read is pending.
bool pair_records_each(struct store *store, struct pair_range range, pair_record_visitor *visitor,
                       void *context);

#endif
