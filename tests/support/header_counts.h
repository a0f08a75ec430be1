// Counts what a header chain holds in memory, for tests of its limits.
#ifndef SHOAL_TESTS_SUPPORT_HEADER_COUNTS_H
#define SHOAL_TESTS_SUPPORT_HEADER_COUNTS_H

#include "sharechain/headers/state.h"

// The good headers that are in memory.
static inline size_t header_chain_memory_count(const struct header_chain *chain)
{
    return map_count(chain->cache->nodes);
}

// The headers that wait for their parent.
static inline size_t header_chain_waiting_count(const struct header_chain *chain)
{
    return map_count(chain->waiting);
}

#endif
