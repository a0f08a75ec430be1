// The script hashes (P2SH) that have done work for the pool's coin at this node, as the statements
// have it at the start: also in earlier pools, and if the book of miners has dropped them. They
// stay in memory, because a login cannot wait for the disk.
//
// RECORD_MINED_HERE would not do. It names no coin, so it also has the scripts of an earlier pool
// of Bitcoin, which are just the ones that Litecoin must refuse.
#ifndef SHOAL_NODE_BOOKS_MINERS_MINED_SCRIPTS_H
#define SHOAL_NODE_BOOKS_MINERS_MINED_SCRIPTS_H

#include "node/base/map.h"
#include "node/coin/script.h"
#include "sharechain/store/store.h"

// Call it before store_end_start. False if the store cannot be read. In any case, the caller ends
// with hash_set_clear.
bool mined_scripts_load(struct hash_set *scripts, const struct env *env, struct store *store);
bool mined_scripts_has(const struct hash_set *scripts, const struct script *script);

#endif
