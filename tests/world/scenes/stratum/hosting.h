// Two members of a federation on both coins, each with a port for customers and a fee.
#ifndef SHOAL_TESTS_WORLD_SCENES_STRATUM_HOSTING_H
#define SHOAL_TESTS_WORLD_SCENES_STRATUM_HOSTING_H

#include "tests/world/actors/scene.h"

#define CUSTOMER_PORT 3334

// Opens the node's port for customers, with a fee for the addresses of this name.
void hosting_configure(const struct scene *scene, struct shoal *node, const char *name,
                       unsigned percent);
// A connected miner at that port.
struct rig *hosting_connect(struct shoal *node, const char *name, const char *password);
// Each member hosts one customer for this time, and one of these reconnects every few minutes.
// Asserts that the operators get `percent` of their work, by the payouts at the other's node.
void hosting_assert_fee(struct world *world, unsigned percent, int64_t ms);

#endif
