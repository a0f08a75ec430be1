// Imports from an earlier store the miner data that payments need: which addresses have mined at
// this node, and the work per day for statements. Other statistics stay with their pool.
#ifndef SHOAL_NODE_BOOKS_MINERS_MERGE_H
#define SHOAL_NODE_BOOKS_MINERS_MERGE_H

#include "node/base/env.h"
#include "node/io/pool/merge.h"

// The value of RECORD_MINED_HERE. MINED_NOTHING: the address has only logged in.
enum mined_mark { MINED_AS_GUEST, MINED_AS_OWNER, MINED_NOTHING };

// is_separate: the earlier store has never imported the work of another one.
void miners_merge(struct pool_merge *merge, const struct env *env, bool is_separate);
// The Unix time of the last share that the earlier store has of any miner; 0: none.
int64_t miners_merge_last_share_s(struct pool_merge *merge);

#endif
