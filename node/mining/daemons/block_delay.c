#include "node/mining/daemons/block_delay.h"
#include <math.h>
#include "sharechain/headers/chain.h"

// A full list keeps the lowest blocks: the source adopts them first, and a share can name any
// auxiliary height.
void lateness_note(struct lateness *lateness, const struct seen_block *block, double total)
{
    struct awaited_block *awaited = lateness->awaited, *highest = awaited;
    if (hash_is_zero(&lateness->tip.id) || block->height <= lateness->tip.height)
        return;
    for (size_t i = 0; i < lateness->count; i++) {
        if (awaited[i].place.height == block->height &&
            hash_equal(&awaited[i].place.id, &block->id))
            return;
        if (awaited[i].place.height > highest->place.height)
            highest = &awaited[i];
    }
    if (lateness->count < LATENESS_AWAITED_MAX)
        awaited[lateness->count++] = (struct awaited_block){*block, total};
    else if (block->height < highest->place.height)
        *highest = (struct awaited_block){*block, total};
}

double lateness_follow(struct lateness *lateness, const struct seen_block *tip,
                       const struct header_chain *headers, double total)
{
    if (hash_equal(&lateness->tip.id, &tip->id))
        return 0;
    const struct header_node *header =
        headers == NULL ? NULL : header_chain_find(headers, &tip->id);
    if (headers != NULL && header == NULL)
        return 0; // it is still being fetched
    double since = total;
    size_t kept = 0;
    for (size_t i = 0; i < lateness->count; i++) {
        const struct seen_block *block = &lateness->awaited[i].place;
        if (block->height > tip->height)
            lateness->awaited[kept++] = lateness->awaited[i];
        else if (header == NULL ? hash_equal(&block->id, &tip->id)
                                : header_chain_is_on_branch(headers, header, block->height,
                                                            &block->id) == FOUND_YES)
            since = fmin(since, lateness->awaited[i].total);
    }
    lateness->count = kept;
    lateness->tip = *tip;
    double late = total - fmax(since, lateness->settled);
    if (late > 0)
        lateness->settled = total;
    return late;
}

void lateness_interrupt(struct lateness *lateness)
{
    lateness->count = 0;
    lateness->tip = (struct seen_block){.height = 0};
}
