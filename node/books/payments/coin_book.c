// The records of the ledger in memory, and how they are read.
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/sorted.h"
#include "node/books/payments/ledger_state.h"

static bool is_lower(const void *block, const void *height)
{
    return (*(struct ledger_block *const *)block)->height < *(const int64_t *)height;
}

size_t coin_book_index(const struct coin_book *book, int64_t height)
{
    return sorted_index(&height, book->blocks.items, book->blocks.count,
                        sizeof(struct ledger_block *), is_lower);
}

static void insert(struct block_array *array, size_t i, struct ledger_block *block)
{
    const size_t size = sizeof(struct ledger_block *);
    array->items = memory_grow(array->items, array->count, &array->capacity, size);
    memmove(&array->items[i + 1], &array->items[i], (array->count++ - i) * size);
    array->items[i] = block;
}

struct ledger_block *coin_book_get(struct ledger *ledger, enum coin coin, const struct hash256 *id,
                                   int64_t height)
{
    struct coin_book *book = &ledger->books[coin];
    struct ledger_block *block = map_find(book->by_id, id);
    if (block != NULL)
        return block;
    block = memory_new(1, sizeof(*block));
    *block = (struct ledger_block){.coin = coin,
                                   .id = *id,
                                   .height = height,
                                   .state = BLOCK_PENDING,
                                   .upkeep.arrival = ++ledger->arrivals};
    map_set(book->by_id, id, block);
    insert(&book->blocks, coin_book_index(book, height + 1), block);
    book->wants_trim = true;
    book->has_questions = true;
    return block;
}

void coin_book_set_outputs(struct ledger_block *block, const struct coinbase_output *outputs,
                           size_t count)
{
    if (block->outputs != NULL || count == 0)
        return;
    block->outputs = memory_copy(outputs, count * sizeof(outputs[0]));
    block->outputs_count = count;
    block->value_sats = 0;
    for (size_t i = 0; i < count; i++)
        block->value_sats += outputs[i].amount;
}

void coin_book_add_found(struct coin_book *book, struct ledger_block *block)
{
    const struct coinbase_output output = {
        block->value_sats, block->coin == COIN_AUX ? block->find.aux_script : block->payout_script};
    insert(&book->found, book->found.count, block);
    if (block->time == 0)
        block->time = (uint32_t)block->find.found_at;
    if (block->is_solo)
        coin_book_set_outputs(block, &output, 1);
}

void coin_book_remove(struct coin_book *book, size_t i)
{
    struct ledger_block **items = book->blocks.items;
    map_remove(book->by_id, &items[i]->id);
    free(items[i]->outputs);
    free(items[i]);
    memmove(&items[i], &items[i + 1], (--book->blocks.count - i) * sizeof(struct ledger_block *));
}

void coin_book_recheck(struct coin_book *book, struct ledger_block *block)
{
    block->upkeep.asked = 0;
    block->upkeep.checked = 0;
    block->upkeep.is_settled = false;
    book->has_questions = true;
}

void coin_book_gaps(const struct coin_book *book, bool is_behind, int64_t now_s, struct gaps *gaps)
{
    const struct scan *scan = &book->scan;
    *gaps = book->gaps;
    unread_add_gaps(&book->unread, now_s, gaps);
    if (scan->has_skipped || is_behind)
        gaps_add(gaps, &(struct gap){.cause = scan->has_skipped ? scan->cause : GAP_NO_DAEMON,
                                     .since_s = scan->until_s,
                                     .until_s = now_s > scan->until_s ? now_s : scan->until_s});
}

struct ledger_block *ledger_find(const struct ledger *ledger, enum coin coin,
                                 const struct hash256 *id)
{
    return map_find(ledger->books[coin].by_id, id);
}

struct ledger_list ledger_blocks(const struct ledger *ledger, enum coin coin)
{
    const struct block_array *blocks = &ledger->books[coin].blocks;
    return (struct ledger_list){blocks->items, blocks->count};
}

struct ledger_list ledger_found(const struct ledger *ledger, enum coin coin)
{
    const struct block_array *found = &ledger->books[coin].found;
    return (struct ledger_list){found->items, found->count};
}

size_t ledger_count_found(const struct ledger *ledger, enum coin coin, bool is_solo)
{
    const struct block_array *found = &ledger->books[coin].found;
    size_t count = 0;
    for (size_t i = 0; i < found->count; i++)
        count += found->items[i]->is_solo == is_solo ? 1 : 0;
    return count;
}

bool ledger_is_pool_block(const struct ledger_block *block)
{
    return block->upkeep.is_stored && block->payout_script.size > 0 &&
           (!block->find.is_carried || block->link_height != 0);
}

int64_t ledger_maturity(const struct ledger *ledger, enum coin coin)
{
    const struct pool *pool = sharechain_pool(ledger->chain);
    const struct aux_chain *aux = pool->aux_chain;
    return coin == COIN_AUX && aux != NULL ? aux->params.maturity : pool->chain->maturity;
}

bool ledger_has_tip(const struct ledger *ledger, enum coin coin)
{
    return ledger->books[coin].has_tip;
}

int64_t ledger_tip_height(const struct ledger *ledger, enum coin coin)
{
    return ledger->books[coin].tip.height;
}
