// ledger_merge.c writes the records, and describes their keys.
#include "node/books/payments/earlier_blocks.h"
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/books/payments/ledger_state.h"
#include "node/io/pool/coins.h"

struct blocks_load {
    struct store *store;
    enum coin coin;
    enum coin role; // decides the format of the records
    struct block_array *blocks;
    bool has_failed;
};

static void drop_last(struct block_array *blocks)
{
    struct ledger_block *last = blocks->items[--blocks->count];
    free(last->outputs);
    free(last);
}

static bool has_block(const struct block_array *blocks, const struct hash256 *id)
{
    for (size_t i = 0; i < blocks->count; i++) {
        if (hash_equal(&blocks->items[i]->id, id))
            return true;
    }
    return false;
}

// Adds a copy, unless the block has payments: a crash can come between them and its state.
static void add(struct blocks_load *load, struct ledger_block block)
{
    struct block_array *blocks = load->blocks;
    uint32_t time;
    block.coin = load->coin;
    if (block.outputs_count == 0 || has_block(blocks, &block.id))
        return;
    const enum found paid = payments_find(load->store, &block, &time);
    load->has_failed |= paid == FOUND_LATER;
    if (paid != FOUND_NO)
        return;
    block.outputs = memory_copy(block.outputs, block.outputs_count * sizeof(*block.outputs));
    blocks->items = memory_grow((void *)blocks->items, blocks->count, &blocks->capacity,
                                sizeof(struct ledger_block *));
    blocks->items[blocks->count++] = memory_copy(&block, sizeof(block));
}

static bool load_block(void *context, struct bytes_view key, struct bytes_view value)
{
    struct blocks_load *load = context;
    struct block_array *blocks = load->blocks;
    struct reader name = reader_init(key.data + 1, key.size - 1);
    struct ledger_block block = {.coin = load->role, .height = read_u32_be(&name)};
    read_bytes(&name, block.id.bytes, sizeof(block.id.bytes));
    // The longer key is that of the state of the block before it. A pending block has none.
    if (!reader_is_done(&name)) {
        if (blocks->count > 0 && hash_equal(&blocks->items[blocks->count - 1]->id, &block.id))
            drop_last(blocks);
        return true;
    }
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    ledger_block_fields(&codec, &block);
    if (codec_is_done(&codec))
        add(load, block);
    free(block.outputs);
    return true;
}

// A solo block may have only the record of its find.
static bool load_find(void *context, struct bytes_view, struct bytes_view value)
{
    struct blocks_load *load = context;
    struct ledger_block block = {.coin = load->role};
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    ledger_find_fields(&codec, &block);
    if (!codec_is_done(&codec) || !block.is_solo || block.state != BLOCK_PENDING ||
        block_is_refused(&block))
        return true;
    struct coinbase_output output = block_solo_output(&block);
    block.time = (uint32_t)block.find.found_at;
    block.outputs = &output;
    block.outputs_count = 1;
    add(load, block);
    return true;
}

static int compare_blocks(const void *a, const void *b)
{
    const struct ledger_block *left = *(const void *const *)a, *right = *(const void *const *)b;
    return left->height != right->height ? (left->height < right->height ? -1 : 1)
                                         : hash_compare(&left->id, &right->id);
}

static bool load_coin(struct ledger *ledger, uint8_t coin, const struct chain_params *chain)
{
    struct block_array *blocks = &ledger->earlier_blocks[coin];
    struct blocks_load load = {ledger->store, coin,
                               chain_params_is_aux(chain) ? COIN_AUX : COIN_OWN, .blocks = blocks};
    const struct record_walk walks[] = {{.kind = RECORD_EARLIER_BLOCK,
                                         .prefix = {&coin, 1},
                                         .visitor = load_block,
                                         .context = &load},
                                        {.kind = RECORD_EARLIER_FIND,
                                         .prefix = {&coin, 1},
                                         .visitor = load_find,
                                         .context = &load}};
    if (record_each(ledger->store, &walks[0]) == FOUND_LATER ||
        record_each(ledger->store, &walks[1]) == FOUND_LATER)
        return false;
    if (blocks->count > 0)
        qsort((void *)blocks->items, blocks->count, sizeof(struct ledger_block *), compare_blocks);
    return !load.has_failed;
}

bool earlier_blocks_load(struct ledger *ledger)
{
    for (uint8_t coin = COINS_COUNT; coin < COINS_RECORDED_MAX; coin++) {
        const struct chain_params *chain = pool_coins_chain(sharechain_pool(ledger->chain), coin);
        if (chain != nullptr && !load_coin(ledger, coin, chain))
            return false;
    }
    return true;
}

void earlier_blocks_clear(struct ledger *ledger)
{
    for (size_t coin = 0; coin < COINS_RECORDED_MAX; coin++) {
        struct block_array *blocks = &ledger->earlier_blocks[coin];
        while (blocks->count > 0)
            drop_last(blocks);
        free((void *)blocks->items);
    }
}

struct ledger_list earlier_blocks_get(const struct ledger *ledger, enum coin coin)
{
    const struct block_array *blocks = &ledger->earlier_blocks[coin];
    return (struct ledger_list){blocks->items, blocks->count};
}
