#include "node/mining/daemons/block_delay.h"
#include <math.h>
#include "sharechain/headers/chain.h"

// A full list keeps the lowest blocks: the source adopts them first, and a share can name any
// auxiliary height.
void block_delay_note(struct block_delay *block_delay, const struct seen_block *block, double total)
{
    struct awaited_block *awaited = block_delay->awaited, *highest = awaited;
    if (hash_is_zero(&block_delay->tip.id) || block->height <= block_delay->tip.height)
        return;
    for (size_t i = 0; i < block_delay->count; i++) {
        if (awaited[i].place.height == block->height &&
            hash_equal(&awaited[i].place.id, &block->id))
            return;
        if (awaited[i].place.height > highest->place.height)
            highest = &awaited[i];
    }
    if (block_delay->count < BLOCK_DELAY_AWAITED_MAX)
        awaited[block_delay->count++] = (struct awaited_block){*block, total};
    else if (block->height < highest->place.height)
        *highest = (struct awaited_block){*block, total};
}

double block_delay_follow(struct block_delay *block_delay, const struct seen_block *tip,
                          const struct header_chain *headers, double total)
{
    if (hash_equal(&block_delay->tip.id, &tip->id))
        return 0;
    const struct header_node *header =
        headers == nullptr ? nullptr : header_chain_find(headers, &tip->id);
    if (headers != nullptr && header == nullptr)
        return 0; // it is still being fetched
    double since = total;
    size_t kept = 0;
    for (size_t i = 0; i < block_delay->count; i++) {
        const struct seen_block *block = &block_delay->awaited[i].place;
        if (block->height > tip->height)
            block_delay->awaited[kept++] = block_delay->awaited[i];
        else if (header == nullptr ? hash_equal(&block->id, &tip->id)
                                   : header_chain_is_on_branch(headers, header, block->height,
                                                               &block->id) == FOUND_YES)
            since = fmin(since, block_delay->awaited[i].total);
    }
    block_delay->count = kept;
    block_delay->tip = *tip;
    double late = total - fmax(since, block_delay->settled);
    if (late > 0)
        block_delay->settled = total;
    return late;
}

void block_delay_interrupt(struct block_delay *block_delay)
{
    block_delay->count = 0;
    block_delay->tip = (struct seen_block){.height = 0};
}
