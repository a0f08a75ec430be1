// Test networks, whose coins are worthless. A public one, such as chipnet, is a trial for the owner
// of a real device. A local one (chain_is_toy) stands in for a real coin during development, and
// therefore accepts prices.
#ifndef SHOAL_NODE_COIN_TEST_NETWORKS_H
#define SHOAL_NODE_COIN_TEST_NETWORKS_H

struct chain_params;

// True for public and local test networks.
bool chain_is_test(const struct chain_params *chain);
// The main network of a public test network: bitcoincash for chipnet. nullptr for other chains.
const struct chain_params *chain_real_network(const struct chain_params *chain);
// False for public test networks.
bool chain_has_price(const struct chain_params *chain);

// The unit of amounts on a public test network.
#define TEST_COINS_UNIT "test coins"

#endif
