// Reads the canonical form of a pool (protocol section 1), which invitations carry.
// pool_write_canonical writes it.
#ifndef SHOAL_SHARECHAIN_POOL_CANONICAL_H
#define SHOAL_SHARECHAIN_POOL_CANONICAL_H

#include "sharechain/pool/pool.h"

// False with *error unless the bytes are exactly the canonical form of a valid pool.
bool pool_canonical_read(const uint8_t *data, size_t size, struct pool *pool,
                         struct pool_error *error);

#endif
