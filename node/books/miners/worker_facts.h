// Internal to miner_book*.c: workers with equal worker_facts share one copy. The machines of a farm
// have only a few different ones.
#ifndef SHOAL_NODE_BOOKS_MINERS_WORKER_FACTS_H
#define SHOAL_NODE_BOOKS_MINERS_WORKER_FACTS_H

#include "node/base/collections/map.h"
#include "node/books/miners/miner_book.h"

// Sets *shared, which may be nullptr, to the shared copy of `facts`, or to nullptr if `facts` is
// nullptr. The last user of a copy frees it. copies: from map_new_of_numbered.
void worker_facts_set(struct map *copies, const struct worker_facts **shared,
                      const struct worker_facts *facts);

#endif
