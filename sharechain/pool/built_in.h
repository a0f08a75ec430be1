// The public pools that every node has (docs/protocol/protocol.md, Built-in pools). Commands look
// them up by name; the node asks whether their policy applies to its pool.
#ifndef SHOAL_SHARECHAIN_POOL_BUILT_IN_H
#define SHOAL_SHARECHAIN_POOL_BUILT_IN_H

#include "sharechain/pool/pool.h"

// For help and messages.
#define POOL_BUILT_IN_NAMES                                                                        \
    "bitcoin, bitcoincash, litecoin, testnet4, chipnet, "                                          \
    "regtest, litecoin-regtest, bitcoincash-regtest"
// The notice shown to the operator before or when a node joins a built-in pool.
#define POOL_BUILT_IN_PUBLIC                                                                       \
    "Anyone can list the IP addresses of a public pool's nodes, including this one. Peers can "    \
    "link this IP address to the payout addresses and the hashrate of its miners."

// The name of built-in pool i, or nullptr after the last one.
const char *pool_built_in_name(size_t i);
// Sets *pool to the built-in pool of that name, in any letter case. False if there is none.
bool pool_built_in_find(const char *name, struct pool *pool);
// True if the pool has the id of a built-in pool, wherever it was read from. A name is not enough.
bool pool_is_built_in(const struct pool *pool);

#endif
