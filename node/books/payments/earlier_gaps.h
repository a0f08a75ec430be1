// The gaps in the payments of earlier pools. For coins that the current pool pays, the ledger takes
// over the gaps that it can close by reading blocks.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_EARLIER_GAPS_H
#define SHOAL_NODE_BOOKS_PAYMENTS_EARLIER_GAPS_H

#include "node/books/payments/gaps.h"
#include "node/io/pool/kept.h"
#include "node/io/pool/merge.h"

struct ledger;

// The parameter `lack` says why a store may lack records of earlier pools. This value says that it
// has them all.
#define EARLIER_COMPLETE GAP_CAUSES_COUNT

// How long a pool goes on paying a miner that has stopped.
int64_t earlier_gaps_window_s(const struct pool *pool);
// Copies the gaps of the earlier store: those of its own pool, and those that it has from pools
// before it. Adds one for the time in which its pool may have gone on paying. Call it after merging
// the payments, even if that failed. False if a store cannot be read.
bool earlier_gaps_merge(struct pool_merge *merge, const uint8_t id[POOL_KEPT_ID_SIZE],
                        enum gap_cause lack);
// Restores the records of gaps that a repair has lost. False if a read is pending.
bool earlier_gaps_renew(struct store *store, enum gap_cause lack);
// Records that any payment of an earlier store may be missing, with GAP_DAMAGED or GAP_NOT_TAKEN.
void earlier_gaps_add(struct store *store, const struct pool *pool, const struct pool_kept *kept,
                      enum gap_cause cause, int64_t now_s);
// Removes the gaps of GAP_NOT_TAKEN of a pool. False if the store cannot be read.
bool earlier_gaps_close(struct store *store, const uint8_t id[POOL_KEPT_ID_SIZE]);
// Passes to the ledger the gaps that it can close, and adds the others to its earlier book. Gaps
// may end in the future. False if a read is pending.
bool earlier_gaps_load(struct ledger *ledger);

#endif
