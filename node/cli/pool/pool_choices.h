// Keys of a new pool that follow from its chain and its expected hashrate. Used by `shoal pool` and
// by the first start.
#ifndef SHOAL_NODE_CLI_POOL_POOL_CHOICES_H
#define SHOAL_NODE_CLI_POOL_POOL_CHOICES_H

#include "sharechain/pool.h"

// The aux_chain of new pools on this chain; NULL: none.
const struct aux_chain *pool_usual_aux_chain(const struct chain_params *chain);
// The easiest link target for a pool of this expected hashrate (hashes a second).
uint32_t pool_easiest_bits(double hashrate, uint32_t link_spacing);

#endif
