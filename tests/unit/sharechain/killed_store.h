// A store whose last puts have not reached the disk, as after kill -9.
#ifndef SHOAL_TESTS_UNIT_SHARECHAIN_KILLED_STORE_H
#define SHOAL_TESTS_UNIT_SHARECHAIN_KILLED_STORE_H

#include <stddef.h>
#include "sharechain/store/store.h"
#include "tests/support/test_folder.h"

#define KILLED_LOST_MAX 20000

// The disk is an LMDB store in this directory or, with nullptr, in memory.
struct store *killed_store_new(const struct test_folder *folder);
// Simulates the kill: the store loses its last `lost` puts (fewer than KILLED_LOST_MAX).
void killed_store_kill(struct store *store, size_t lost);

#endif
