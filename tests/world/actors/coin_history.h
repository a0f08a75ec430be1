// The blocks that a coin has before a world begins. They hold only a coinbase, and are the same for
// all daemons that share block 0. Their proof of work is that of cheap_pow.h, and meets any target.
//
// They cost a world about 30 ms for each node. Auxiliary chains have no history.
#ifndef SHOAL_TESTS_WORLD_ACTORS_COIN_HISTORY_H
#define SHOAL_TESTS_WORLD_ACTORS_COIN_HISTORY_H

#include "testnet/devchain/chain.h"

// Adds `count` blocks at the coin's spacing. The last one has this Unix time.
void coin_history_add(struct chain *chain, uint32_t count, uint32_t last_time);
bool coin_history_has(const struct block_entry *block);

#endif
