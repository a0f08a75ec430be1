// Makes a template without a daemon, from the headers and the clock: for provisional jobs, and for
// a borrower that has no lender.
#ifndef SHOAL_NODE_MINING_EMPTY_BLOCK_H
#define SHOAL_NODE_MINING_EMPTY_BLOCK_H

#include "node/coin/block_template.h"
#include "sharechain/sharechain.h"

// prev_since: when the node began to build on `prev`.
struct block_template *empty_block_template(const struct sharechain *chain, uint32_t version,
                                            const struct header_node *prev,
                                            struct mono_time prev_since, struct now now);

#endif
