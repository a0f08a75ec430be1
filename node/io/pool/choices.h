// Keys of a new pool that follow from its expected hashrate. Used by `shoal pool` and
// by the first start.
#ifndef SHOAL_NODE_IO_POOL_CHOICES_H
#define SHOAL_NODE_IO_POOL_CHOICES_H

#include "sharechain/pool/pool.h"

// The easiest link target for a pool of this expected hashrate (hashes a second).
uint32_t pool_easiest_bits(double hashrate, uint32_t link_spacing);
// The inverse of pool_easiest_bits, for links of 2 to 1e19 hashes. 0 if easiest_bits is not valid.
double pool_expected_hashrate(const struct pool *pool);

#endif
