// Limits how recent a pool's anchor header may be (protocol section 9). The pool's headers must
// include the change to fast blocks. This is policy: a file with a later anchor is still valid.
#ifndef SHOAL_SHARECHAIN_POOL_ANCHOR_H
#define SHOAL_SHARECHAIN_POOL_ANCHOR_H

#include "sharechain/pool/pool.h"

bool pool_anchor_is_late(const struct pool *pool);
// Returns false if the anchor is too recent, with the reason and what to do.
bool pool_anchor_check(const struct pool *pool, struct error *error);

#endif
