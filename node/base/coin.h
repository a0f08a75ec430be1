// The coins that a pool pays: that of its own chain and that of its auxiliary chain, if it has one.
#ifndef SHOAL_NODE_BASE_COIN_H
#define SHOAL_NODE_BASE_COIN_H

enum coin { COIN_OWN, COIN_AUX, COINS_COUNT };

// The records also have coins that only earlier pools paid. Each has the record_number of its
// chain, from COINS_COUNT to below this limit (node/io/pool/coins.h).
#define COINS_RECORDED_MAX 15

#endif
