#include "node/books/payments/aux_paid.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/limits.h"
#include "node/books/payments/payments.h"

// The daemon's list of watched blocks must have room for those of our miners.
#define WATCHED_MAX 128

void aux_paid_clear(struct aux_paid *paid)
{
    for (size_t i = 0; i < paid->count; i++)
        free(paid->blocks[i].outputs);
    free(paid->blocks);
    *paid = (struct aux_paid){0};
}

static struct aux_paid_block *find(const struct aux_paid *paid, const struct hash256 *id)
{
    for (size_t i = paid->count; i > 0; i--) {
        if (hash_equal(&paid->blocks[i - 1].id, id))
            return &paid->blocks[i - 1];
    }
    return NULL;
}

const struct aux_paid_block *aux_paid_find(const struct aux_paid *paid, const struct hash256 *id)
{
    return find(paid, id);
}

// The id does not depend on the transactions behind the coinbase.
static bool make_id(struct sharechain *chain, const struct hash256 *share, struct hash256 *id)
{
    const struct aux_txs none = {0};
    struct buffer block;
    buffer_init(&block, LIMIT_RPC_REPLY_SIZE);
    bool is_made = sharechain_aux_block(chain, share, &none, &block);
    if (is_made)
        header_id(block.data, id);
    buffer_clear(&block);
    return is_made;
}

// Makes room for a block at this height; NULL if it is older than all others.
static struct aux_paid_block *make_room(struct aux_paid *paid, int64_t height)
{
    if (paid->blocks == NULL)
        paid->blocks = memory_new(AUX_PAID_MAX, sizeof(*paid->blocks));
    bool is_full = paid->count == AUX_PAID_MAX;
    if (is_full && paid->blocks[0].height >= height)
        return NULL;
    if (is_full) {
        free(paid->blocks[0].outputs);
        paid->count--;
        memmove(&paid->blocks[0], &paid->blocks[1], paid->count * sizeof(paid->blocks[0]));
    }
    size_t index = paid->count;
    while (index > 0 && paid->blocks[index - 1].height > height)
        index--;
    memmove(&paid->blocks[index + 1], &paid->blocks[index],
            (paid->count - index) * sizeof(paid->blocks[0]));
    paid->count++;
    return &paid->blocks[index];
}

void aux_paid_add(struct aux_paid *paid, struct sharechain *chain,
                  const struct credited_share *share, uint32_t time)
{
    struct hash256 id;
    // Several shares can prove the same block.
    if (!make_id(chain, &share->id, &id) || find(paid, &id) != NULL)
        return;
    struct aux_paid_block *block = make_room(paid, share->aux_height);
    if (block == NULL)
        return;
    *block = (struct aux_paid_block){.id = id,
                                     .share = share->id,
                                     .height = share->aux_height,
                                     .time = time,
                                     .payout_script = share->payout_script,
                                     .link_height = share->link_height,
                                     .is_link = share->is_link};
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    if (sharechain_share_outputs(chain, &share->id, COIN_AUX, outputs, &block->outputs_count) &&
        block->outputs_count > 0)
        block->outputs = memory_copy(outputs, block->outputs_count * sizeof(outputs[0]));
}

void aux_paid_record(struct aux_paid *paid, struct store *store)
{
    for (size_t i = 0; i < paid->count; i++) {
        struct aux_paid_block *block = &paid->blocks[i];
        bool is_in_chain = block->has_state && block->state != BLOCK_ORPHANED;
        if (!block->has_state || (block->is_checked && block->is_recorded == is_in_chain))
            continue;
        payments_set(store,
                     &(struct paying_block){.coin = COIN_AUX,
                                            .id = block->id,
                                            .height = block->height,
                                            .time = block->time,
                                            .outputs = block->outputs,
                                            .outputs_count = block->outputs_count},
                     is_in_chain);
        block->is_checked = true;
        block->is_recorded = is_in_chain;
    }
}

void aux_paid_watch(const struct aux_paid *paid, struct backend *backend)
{
    size_t first = paid->count > WATCHED_MAX ? paid->count - WATCHED_MAX : 0;
    for (size_t i = first; i < paid->count && backend != NULL; i++) {
        const struct aux_paid_block *block = &paid->blocks[i];
        if (!block->has_state || block->state == BLOCK_IN_CHAIN)
            backend_watch_block(backend, &block->id);
    }
}

void aux_paid_moved(struct aux_paid *paid, const struct hash256 *id, enum block_state state,
                    int64_t confirmations)
{
    struct aux_paid_block *block = find(paid, id);
    if (block == NULL)
        return;
    block->has_state = true;
    block->state = state;
    block->confirmations = confirmations;
}

void aux_paid_missing(struct aux_paid *paid, const struct hash256 *id)
{
    struct aux_paid_block *block = find(paid, id);
    if (block != NULL && !block->has_state)
        block->is_missing = true;
}

bool aux_paid_is_unseen(const struct aux_paid_block *block)
{
    return block->is_missing && block->has_state && block->state == BLOCK_ORPHANED;
}
