// The breakdowns of blocks (sharechain/chain/breakdown.h) that a node keeps. The last few requested
// ones are cached in memory. The lines of the node's own addresses are stored permanently.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_BREAKDOWNS_H
#define SHOAL_NODE_BOOKS_PAYMENTS_BREAKDOWNS_H

#include "sharechain/chain/breakdown.h"

#define BREAKDOWN_SAVED_MAX 8192 // lines of one block

struct breakdowns;

struct breakdowns *breakdowns_new(void);
void breakdowns_free(struct breakdowns *recent); // nullptr is allowed
// nullptr if it is not in memory. The result is valid until the next breakdowns_add.
const struct breakdown *breakdowns_find(const struct breakdowns *recent, enum coin coin,
                                        const struct hash256 *share);
// Takes ownership of the lines, and displaces the oldest breakdown.
const struct breakdown *breakdowns_add(struct breakdowns *recent, const struct breakdown *made);

// All visitors share one budget. Each step of a tally costs 1, as does each thousand lines.
bool breakdowns_admit_visitor(struct breakdowns *recent, struct mono_time now);
void breakdowns_charge_visitor(struct breakdowns *recent, size_t lines_count);

void breakdowns_save(struct store *store, const struct hash256 *block, struct breakdown *own);
// After FOUND_YES, the caller clears the breakdown; otherwise it is empty.
enum found breakdowns_read(struct store *store, enum coin coin, const struct hash256 *block,
                           struct breakdown *own);

#endif
