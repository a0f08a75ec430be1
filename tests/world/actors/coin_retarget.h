// Gives a devchain a retarget. Its bits are otherwise constant, and the main chains need real work.
// A linker wrapper makes each node's header chain use Bitcoin's retarget rule, with a preset
// result. All other parts of the node still treat the coin as a test chain.
#ifndef SHOAL_TESTS_WORLD_ACTORS_COIN_RETARGET_H
#define SHOAL_TESTS_WORLD_ACTORS_COIN_RETARGET_H

#include "tests/world/world.h"

#define COIN_RETARGET_HEIGHT 2016

// Requires these bits from COIN_RETARGET_HEIGHT on. Call it before the first node, and call
// coin_daemon_set_retarget for each daemon. On a regtest, all headers need these bits, so use
// coin_daemon_new_bits there.
void coin_retarget_set(struct world *world, uint32_t bits);
// Requires these bits of fast blocks on the regtest of Bitcoin Cash, so that a daemon without the
// upgrade keeps its branch slow. Call it before the first node.
void coin_retarget_set_fast(struct world *world, uint32_t bits);

#endif
