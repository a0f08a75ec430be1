#include "node/books/miners/worker_order.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/collections/sorted.h"
#include "node/books/miners/miner_book_parts.h"

struct order_key {
    const struct script *payout;
    const char *name;
};

static bool is_worker_up_to(const void *item, const void *context)
{
    const struct worker *worker = *(struct worker *const *)item;
    const struct order_key *key = context;
    int order = strverscmp(worker->entry->name, key->name);
    return (order != 0 ? order : script_compare(&worker->group->payout, key->payout)) <= 0;
}

static bool is_block_up_to(const void *item, const void *key)
{
    const struct worker_block *block = item;
    return is_worker_up_to(block->items, key);
}

// The returned walk points into the block of the last worker at or before this name, if there is
// one. Adding and removing rely on that.
struct worker_walk worker_order_walk_after(const struct worker_order *order,
                                           const struct script *payout, const char *name)
{
    const struct order_key key = {payout, name};
    size_t blocks = sorted_index(&key, order->blocks, order->blocks_count, sizeof(*order->blocks),
                                 is_block_up_to);
    if (blocks == 0)
        return (struct worker_walk){order, 0, 0};
    const struct worker_block *block = &order->blocks[blocks - 1];
    return (struct worker_walk){
        order, blocks - 1,
        sorted_index(&key, block->items, block->count, sizeof(struct worker *), is_worker_up_to)};
}

struct worker_walk worker_order_walk(const struct worker_order *order, size_t skipped)
{
    struct worker_walk walk = {order, 0, skipped};
    while (walk.block < order->blocks_count && walk.at >= order->blocks[walk.block].count)
        walk.at -= order->blocks[walk.block++].count;
    return walk;
}

struct worker *worker_order_next(struct worker_walk *walk)
{
    const struct worker_order *order = walk->order;
    if (walk->block < order->blocks_count && walk->at == order->blocks[walk->block].count)
        *walk = (struct worker_walk){order, walk->block + 1, 0};
    if (walk->block == order->blocks_count)
        return nullptr;
    const struct worker_block *block = &order->blocks[walk->block];
    if (walk->at + WORKERS_AHEAD < block->count) {
        const struct worker *ahead = block->items[walk->at + WORKERS_AHEAD];
        memory_prefetch(ahead, offsetof(struct worker, tally));
        memory_prefetch(&ahead->pace.is_low, 1);
    }
    return block->items[walk->at++];
}

static void insert_block(struct worker_order *order, size_t index, struct worker_block block)
{
    order->blocks = memory_resize(order->blocks, order->blocks_count + 1, sizeof(block));
    memmove(&order->blocks[index + 1], &order->blocks[index],
            (order->blocks_count++ - index) * sizeof(block));
    order->blocks[index] = block;
}

static void split_block(struct worker_order *order, size_t index)
{
    struct worker_block *block = &order->blocks[index];
    size_t moved = block->count / 2;
    block->count -= moved;
    struct worker **items =
        memory_copy(block->items + block->count, moved * sizeof(struct worker *));
    insert_block(order, index + 1, (struct worker_block){items, moved, moved});
}

void worker_order_add(struct worker_order *order, struct worker *worker)
{
    struct worker_walk place =
        worker_order_walk_after(order, &worker->group->payout, worker->entry->name);
    if (order->blocks_count == 0)
        insert_block(order, 0, (struct worker_block){.items = nullptr});
    struct worker_block *block = &order->blocks[place.block];
    block->items =
        memory_grow(block->items, block->count, &block->capacity, sizeof(struct worker *));
    struct worker **at = block->items + place.at;
    memmove(at + 1, at, (block->count++ - place.at) * sizeof(struct worker *));
    *at = worker;
    order->count++;
    if (block->count == WORKER_BLOCK_MAX)
        split_block(order, place.block);
}

void worker_order_remove(struct worker_order *order, const struct worker *worker)
{
    struct worker_walk after =
        worker_order_walk_after(order, &worker->group->payout, worker->entry->name);
    struct worker_block *block = &order->blocks[after.block];
    struct worker **at = block->items + after.at;
    memmove(at - 1, at, (block->count-- - after.at) * sizeof(struct worker *));
    order->count--;
    // Shrink sparse blocks: strangers choose names, and could leave one worker in each large block.
    if (block->count > 0 && block->count <= block->capacity / 8) {
        block->capacity /= 2;
        block->items = memory_resize(block->items, block->capacity, sizeof(struct worker *));
    }
    if (block->count > 0)
        return;
    free(block->items);
    memmove(block, block + 1, (--order->blocks_count - after.block) * sizeof(*block));
}

void worker_order_clear(struct worker_order *order)
{
    for (size_t i = 0; i < order->blocks_count; i++)
        free(order->blocks[i].items);
    free(order->blocks);
    *order = (struct worker_order){.blocks = nullptr};
}
