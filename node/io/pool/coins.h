// The numbers of coins in the records of a node. COIN_OWN and COIN_AUX are those of its pool. Any
// other coin, which only an earlier pool has paid, has the record_number of its chain.
#ifndef SHOAL_NODE_IO_POOL_COINS_H
#define SHOAL_NODE_IO_POOL_COINS_H

#include "node/base/coin.h"
#include "sharechain/pool/pool.h"

// nullptr if no coin has this number in the pool's records.
const struct chain_params *pool_coins_chain(const struct pool *pool, enum coin coin);
enum coin pool_coins_number(const struct pool *pool, const struct chain_params *chain);

#endif
