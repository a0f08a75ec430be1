// Turns the name that an operator types for a new pool into one that the protocol allows. The
// command, the API and the dashboard all use this rule; a pool file must have the final name.
#ifndef SHOAL_NODE_IO_POOL_NAME_H
#define SHOAL_NODE_IO_POOL_NAME_H

#include "sharechain/pool/pool.h"

// As pool_set for the key "name". "Anna's Gärten" becomes "annas-garten", and a valid name stays as
// it is. Letters of other scripts than Latin are refused.
bool pool_name_set_typed(struct pool *pool, const char *typed, struct pool_error *error);

#endif
