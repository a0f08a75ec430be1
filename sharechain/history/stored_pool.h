// The id of the pool that a store belongs to. The node reads it before it loads the share-chain.
#ifndef SHOAL_SHARECHAIN_HISTORY_STORED_POOL_H
#define SHOAL_SHARECHAIN_HISTORY_STORED_POOL_H

#include "node/base/encoding/hash.h"
#include "sharechain/store/record.h"

// FOUND_NO if no share-chain was loaded from this store yet.
enum found stored_pool_read(struct store *store, struct hash256 *id);
// Returns the put's sequence number.
uint64_t stored_pool_save(struct store *store, const struct hash256 *id);

#endif
