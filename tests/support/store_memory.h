// A store without a disk, for tests and the simulator. Each put is durable at once.
#ifndef SHOAL_TESTS_SUPPORT_STORE_MEMORY_H
#define SHOAL_TESTS_SUPPORT_STORE_MEMORY_H

#include "sharechain/store/store.h"

struct store *store_memory_new(void);

#endif
