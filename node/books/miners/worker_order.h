// Internal to miner_book*.c: workers in the order of their names, and of their addresses for equal
// names. Numbers in names are compared as numbers: "s19-9" comes before "s19-10".
//
// The list consists of blocks, none of them empty, so that a new name moves the pointers of one
// block and not those of a whole site.
#ifndef SHOAL_NODE_BOOKS_MINERS_WORKER_ORDER_H
#define SHOAL_NODE_BOOKS_MINERS_WORKER_ORDER_H

#include "node/coin/script.h"

#define WORKER_BLOCK_MAX 1024

struct worker;

// A zeroed struct is an empty list. It does not own the workers.
struct worker_order {
    struct worker_block {
        struct worker **items;
        size_t count, capacity;
    } *blocks;
    size_t blocks_count;
    size_t count;
};

void worker_order_clear(struct worker_order *order);
void worker_order_add(struct worker_order *order, struct worker *worker);
// The worker must be in the list.
void worker_order_remove(struct worker_order *order, const struct worker *worker);

// A walk through the list, which must not change meanwhile.
struct worker_walk {
    const struct worker_order *order;
    size_t block, at;
};
// Starts a walk after the first `skipped` workers.
struct worker_walk worker_order_walk(const struct worker_order *order, size_t skipped);
// Begins after the place of this worker, which need not be in the list.
struct worker_walk worker_order_walk_after(const struct worker_order *order,
                                           const struct script *payout, const char *name);
// Returns nullptr at the end. Prefetches the state of a later worker.
struct worker *worker_order_next(struct worker_walk *walk);

#endif
