#include "node/mining/loans/lent_templates.h"
#include <string.h>
#include "dht/loans/loan.h"

static void drop(struct lent_templates *lent, size_t index)
{
    struct lent_template *item = &lent->items[index];
    lent->size -= item->size;
    block_template_release(item->block_template);
    lent->count--;
    memmove(item, item + 1, (lent->count - index) * sizeof(*item));
}

void lent_templates_clear(struct lent_templates *lent)
{
    while (lent->count > 0)
        drop(lent, 0);
}

void lent_templates_expire(struct lent_templates *lent, struct mono_time now)
{
    for (size_t i = lent->count; i-- > 0;) {
        if (lent->items[i].until.ms <= now.ms)
            drop(lent, i);
    }
}

static void end_by(struct lent_template *item, struct mono_time until)
{
    item->until = mono_min(item->until, until);
}

void lent_templates_mark(struct lent_templates *lent)
{
    if (lent->count > 0)
        lent->items[lent->count - 1].is_lent = true;
}

void lent_templates_retire(struct lent_templates *lent, struct mono_time now)
{
    if (lent->count > 0) {
        struct lent_template *last = &lent->items[lent->count - 1];
        end_by(last, last->is_lent ? mono_after(now, LOAN_KEPT_MS) : now);
    }
    lent_templates_expire(lent, now);
}

// The bits change with the time if the next block becomes an easy one.
static bool is_same_block(const struct block_template *a, const struct block_template *b)
{
    return hash_equal(&a->prev, &b->prev) && a->bits == b->bits;
}

static bool has_same_txs(const struct block_template *a, const struct block_template *b)
{
    return merkle_branch_equal(&a->branch, &b->branch) && a->has_witness == b->has_witness &&
           hash_equal(&a->witness_commitment, &b->witness_commitment);
}

static bool has_room(const struct lent_templates *lent, size_t size)
{
    return lent->count == 0 ||
           (lent->count < LENT_TEMPLATES_MAX && lent->size + size <= LENT_SIZE_MAX);
}

const struct block_template *lent_templates_add(struct lent_templates *lent,
                                                struct block_template *block_template,
                                                struct mono_time now)
{
    size_t size = block_template_memory_size(block_template) + block_template->mweb_size;
    lent_templates_retire(lent, now);
    struct block_template *last =
        lent->count == 0 ? nullptr : lent->items[lent->count - 1].block_template;
    bool follows = last != nullptr && is_same_block(last, block_template);
    bool is_repeated = follows && has_same_txs(last, block_template);
    while (!is_repeated && !has_room(lent, size) &&
           !(follows && is_same_block(lent->items[0].block_template, block_template)))
        drop(lent, 0);
    if (is_repeated || !has_room(lent, size)) {
        lent->items[lent->count - 1].until = MONO_NEVER;
        return last;
    }
    for (size_t i = 0; i < lent->count; i++) {
        if (!hash_equal(&lent->items[i].block_template->prev, &block_template->prev))
            end_by(&lent->items[i], mono_after(now, LENT_STALE_MS));
    }
    lent->items[lent->count++] =
        (struct lent_template){block_template_hold(block_template), size, MONO_NEVER, false};
    lent->size += size;
    return block_template;
}

// A provisional template has no witness commitment, and the same branch as the daemon's if that has
// no transactions. Daemons refuse a witness without its commitment.
static bool has_commitment_of(const struct handed_block *block,
                              const struct block_template *block_template)
{
    const struct hash256 *commitment = &block_template->witness_commitment;
    return !block_template->has_witness ||
           memmem(block->coinbase, block->coinbase_size, commitment->bytes, sizeof(*commitment)) !=
               nullptr;
}

struct block_template *lent_templates_find(const struct lent_templates *lent,
                                           const struct handed_block *block)
{
    const struct header *header = &block->header;
    struct block_template *found = nullptr;
    for (size_t i = lent->count; i-- > 0;) {
        struct block_template *block_template = lent->items[i].block_template;
        if (!hash_equal(&block_template->prev, &header->prev) ||
            block_template->bits != header->bits)
            continue;
        struct hash256 root = merkle_branch_root(&block_template->branch, &block->coinbase_txid);
        if (!hash_equal(&root, &header->merkle_root))
            continue;
        found = block_template;
        if (has_commitment_of(block, block_template))
            break;
    }
    return found;
}
