// A failing disk: a page of a node's real store file reads as zeros from now on.
#ifndef SHOAL_TESTS_WORLD_IO_DAMAGE_H
#define SHOAL_TESTS_WORLD_IO_DAMAGE_H

#include "tests/world/shoal.h"

enum damage_target { DAMAGE_ANY_PAGE, DAMAGE_PAYMENTS, DAMAGE_LEDGER };

// DAMAGE_LEDGER destroys all pages with payments or their blocks. Otherwise the seed chooses among
// the pages that the last commit uses. A running node is not notified. Returns a bit for each tree
// of lmdb_format.h that may have lost records, or 0 if the store has no such page.
unsigned damage_store(const struct shoal *node, enum damage_target target, uint64_t seed);

#endif
