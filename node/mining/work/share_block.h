// Builds the block of a share, on either chain. Found blocks (own_shares.c) and the blocks of the
// self-check (self_check.c) both come from here, so the check covers the bytes that a found block
// would have.
#ifndef SHOAL_NODE_MINING_WORK_SHARE_BLOCK_H
#define SHOAL_NODE_MINING_WORK_SHARE_BLOCK_H

#include "node/base/coin.h"
#include "stratum/stratum.h"

// Appends the block; false if it does not fit. The owner of the share is a struct node_workbase,
// with a template of this coin. Reads only data that never changes, so it may run on any thread.
bool share_block_write(const struct stratum_share *share, enum coin coin, struct buffer *out);

#endif
