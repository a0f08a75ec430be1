// The state of a header chain, shared by its files: header_chain.c checks headers, header_store.c
// writes and reads them. No other file includes this one.
#ifndef SHOAL_SHARECHAIN_HEADER_STATE_H
#define SHOAL_SHARECHAIN_HEADER_STATE_H

#include "node/base/map.h"
#include "sharechain/header_chain.h"

struct header_chain {
    const struct env *env;
    const struct pool *pool;
    struct store *store; // NULL: none
    bool is_loading;
    struct header_chain_events events;
    struct pow_memory *pow_memory;
    struct map *good;     // id -> struct header_node
    struct map *waiting;  // id -> struct waiting_header
    struct map *children; // parent's id -> first struct waiting_header in its ring
    struct hash_set invalid;
    struct waiting_header *oldest;
    struct waiting_header *newest;
    struct header_node *anchor;
    const struct header_node *best;
};

// header_store.c
void header_store_put(struct header_chain *chain, const struct header_node *node);

#endif
