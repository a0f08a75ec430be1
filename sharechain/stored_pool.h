// The pool to which a store belongs, for the node before it loads the share-chain.
#ifndef SHOAL_SHARECHAIN_STORED_POOL_H
#define SHOAL_SHARECHAIN_STORED_POOL_H

#include "node/base/hash.h"
#include "sharechain/store/store.h"

// False if no share-chain was loaded from this store yet.
bool stored_pool_read(struct store *store, struct hash256 *id);

#endif
