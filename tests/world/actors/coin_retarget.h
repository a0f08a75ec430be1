// Gives a devchain a retarget. Its bits are otherwise constant, and the main chains need real work.
// The linker hands each node's header chain the rule of Bitcoin, with a given result. For the rest
// of the node, the coin stays a test chain.
#ifndef SHOAL_TESTS_WORLD_ACTORS_COIN_RETARGET_H
#define SHOAL_TESTS_WORLD_ACTORS_COIN_RETARGET_H

#include "tests/world/world.h"

#define COIN_RETARGET_HEIGHT 2016

// Before the first node: headers from that height on need these bits. Each daemon needs
// coin_daemon_set_retarget, too. On a regtest, all headers need these bits. Use
// coin_daemon_new_bits there.
void coin_retarget_set(struct world *world, uint32_t bits);

#endif
