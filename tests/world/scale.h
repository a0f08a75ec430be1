// Real difficulties at a small cost. In a scaled world, difficulty 1 is one hash, so a Bitaxe of
// 1 TH/s computes 233 hashes a second and gets the difficulties of a real one. A lower difficulty
// is one hash too. SHA-256d stands in for scrypt. The node shows hashrates in the world's hashes.
#ifndef SHOAL_TESTS_WORLD_SCALE_H
#define SHOAL_TESTS_WORLD_SCALE_H

#include "tests/world/world.h"

#define SCALE_HASHES 0x1p32 // real SHA-256d hashes that one hash of the world stands for

// Call it before creating the first host.
void world_scale_difficulty(struct world *world);
bool world_is_scaled(const struct world *world);

#endif
