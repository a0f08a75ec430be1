#include "dht/gossip/relay_queue.h"

#include <stdlib.h>
#include <string.h>
#include "dht/gossip/peer_message.h"
#include "node/base/memory.h"

// All ranks use one bucket. A higher rank may use more of it, so a flood of a lower rank leaves it
// a reserve.
static const struct token_limit limits[RELAY_BLOCK] = {
    [RELAY_GRAIN] = {.count = RELAY_RATE, .per_ms = 1000, .burst = 300},
    [RELAY_LINK] = {.count = RELAY_RATE, .per_ms = 1000, .burst = 400},
    [RELAY_OWN] = {.count = RELAY_RATE, .per_ms = 1000, .burst = 500},
};

static struct relay_item *remove_first(struct relay_queue *queue, struct relay_list *list)
{
    struct relay_item *first = list->first;
    list->first = first->next;
    if (list->first == nullptr)
        list->last = nullptr;
    list->bytes -= first->size;
    queue->bytes -= first->size;
    return first;
}

void relay_queue_clear(struct relay_queue *queue)
{
    for (unsigned rank = 0; rank < RELAY_RANKS_COUNT; rank++) {
        while (queue->lists[rank].first != nullptr)
            free(remove_first(queue, &queue->lists[rank]));
    }
}

static const uint8_t *copy(uint8_t **at, const uint8_t *bytes, size_t size)
{
    uint8_t *start = *at;
    if (bytes == nullptr)
        return nullptr;
    memcpy(start, bytes, size);
    *at += size;
    return start;
}

static enum relay_rank rank_of(const struct relay_item *item)
{
    if (item->block.data != nullptr)
        return RELAY_BLOCK;
    if (item->share.is_own)
        return RELAY_OWN;
    return item->share.body != nullptr ? RELAY_LINK : RELAY_GRAIN;
}

static struct relay_item *item_new(const struct new_share *share, const struct chain_block *block)
{
    size_t size = sizeof(struct relay_item) + share->size + share->body_size + block->size;
    struct relay_item *item = memory_resize(nullptr, 1, size);
    *item = (struct relay_item){.share = *share, .block = *block, .size = size};
    uint8_t *at = item->data;
    item->share.share = nullptr; // borrowed for the call only
    item->share.bytes = copy(&at, share->bytes, share->size);
    item->share.body = copy(&at, share->body, share->body_size);
    item->block.data = copy(&at, block->data, block->size);
    return item;
}

void relay_queue_add(struct relay_queue *queue, const struct new_share *share,
                     const struct chain_block *block)
{
    const struct chain_block none = {.data = nullptr};
    struct relay_item *item = item_new(share, block == nullptr ? &none : block);
    enum relay_rank rank = rank_of(item);
    struct relay_list *list = &queue->lists[rank];
    size_t bytes_max = rank == RELAY_BLOCK ? RELAY_BLOCK_BYTES : RELAY_SHARE_BYTES;
    while (list->first != nullptr && list->bytes + item->size > bytes_max)
        free(remove_first(queue, list));
    item->number = ++queue->items_count;
    if (list->last == nullptr)
        list->first = item;
    else
        list->last->next = item;
    list->last = item;
    list->bytes += item->size;
    queue->bytes += item->size;
}

// When the first item of a rank may leave. Its tokens are taken afterwards, so that a large link is
// not starved by a steady flow of small shares.
static struct mono_time ready_at(const struct relay_queue *queue, unsigned rank, struct now now)
{
    struct token_bucket tokens = queue->tokens;
    struct mono_time when = now.mono;
    if (queue->lists[rank].first == nullptr)
        return MONO_NEVER;
    if (rank != RELAY_BLOCK)
        (void)token_bucket_is_ready(&tokens, &limits[rank], now.mono, &when);
    return when;
}

struct relay_item *relay_queue_take(struct relay_queue *queue, struct now now)
{
    struct relay_list *oldest = nullptr;
    for (unsigned rank = 0; rank < RELAY_RANKS_COUNT && queue->bytes > 0; rank++) {
        struct relay_list *list = &queue->lists[rank];
        if (mono_is_due(ready_at(queue, rank, now), now) &&
            (oldest == nullptr || list->first->number < oldest->first->number))
            oldest = list;
    }
    if (oldest == nullptr)
        return nullptr;
    struct relay_item *item = remove_first(queue, oldest);
    size_t tokens = peer_message_tokens(PEER_LINK, item->share.size + item->share.body_size);
    (void)token_bucket_fill(&queue->tokens, &limits[RELAY_OWN], now.mono);
    token_bucket_charge(&queue->tokens, &limits[RELAY_OWN], (double)tokens);
    return item;
}

struct mono_time relay_queue_deadline(const struct relay_queue *queue, struct now now)
{
    struct mono_time deadline = MONO_NEVER;
    for (unsigned rank = 0; rank < RELAY_RANKS_COUNT && queue->bytes > 0; rank++)
        deadline = mono_min(deadline, ready_at(queue, rank, now));
    return deadline;
}
