// The latest anchor that a node accepts (protocol section 9). A pool must see in its own headers
// where blocks become fast. This is policy: a pool file with a later anchor is still valid.
#ifndef SHOAL_SHARECHAIN_POOL_POOL_ANCHOR_H
#define SHOAL_SHARECHAIN_POOL_POOL_ANCHOR_H

#include "sharechain/pool/pool.h"

bool pool_anchor_is_late(const struct pool *pool);
// Returns false if the anchor is late, with the reason and what to do.
bool pool_anchor_check(const struct pool *pool, struct error *error);

#endif
