// Internal to miner_book*.c: one copy of each struct worker_facts. The machines of a farm have only
// a few different ones.
#ifndef SHOAL_NODE_BOOKS_MINERS_WORKER_FACTS_H
#define SHOAL_NODE_BOOKS_MINERS_WORKER_FACTS_H

#include "node/base/map.h"
#include "node/books/miners/miner_book.h"

// Points *shared, which may be NULL, to the copy of the facts; with NULL to none. The last user of
// a copy frees it. copies: from map_new_of_numbered.
void worker_facts_set(struct map *copies, const struct worker_facts **shared,
                      const struct worker_facts *facts);

#endif
