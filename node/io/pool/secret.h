// Keeps the secret of a private pool out of the next pool, and keeps that pool private. A flag,
// variable or file that has changed no longer tells what the secret was, so the store remembers it.
#ifndef SHOAL_NODE_IO_POOL_SECRET_H
#define SHOAL_NODE_IO_POOL_SECRET_H

#include "node/config/config.h"
#include "sharechain/pool/pool.h"
#include "sharechain/store/store.h"

// Notes the secret with which the node runs, or that it has none.
void pool_secret_save(struct store *store, const struct config *config);
// False if the pool `next` would get the secret of the pool `left`, whose store is given, or would
// be used without one although `left` is private.
bool pool_secret_check_change(struct store *store, const struct config *config,
                              const struct hash256 *left, const struct pool *next,
                              struct error *error);

#endif
