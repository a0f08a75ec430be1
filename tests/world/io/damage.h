// A failing disk: a page of a node's real store file reads as zeros from now on.
#ifndef SHOAL_TESTS_WORLD_IO_DAMAGE_H
#define SHOAL_TESTS_WORLD_IO_DAMAGE_H

#include "tests/world/shoal.h"

enum damage_target { DAMAGE_ANY_PAGE, DAMAGE_PAYMENTS, DAMAGE_LEDGER };

// DAMAGE_LEDGER takes all pages with payments or their blocks. Otherwise the seed chooses among the
// pages that the last commit uses. The node may be running, and is not told. False if the store has
// no such page.
bool damage_store(const struct shoal *node, enum damage_target target, uint64_t seed);

#endif
