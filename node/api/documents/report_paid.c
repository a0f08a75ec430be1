// The newest payments to an address. Blocks of the pool come from the books. The share-chain does
// not know solo blocks, so these come from the blocks found here.
#include "node/api/documents/report_parts.h"

#define SHOWN_MAX 100

static const struct column block_columns[] = {
    COLUMN("height", report_payment, height, COUNT, "Height of the block.", .head = "block"),
    COLUMN("id", report_payment, id, BLOCK_ID, "Hash of the block."),
};
static const struct schema block_schema = SCHEMA(report_payment, block_columns);

static const struct column amount_columns[] = {
    COLUMN("amount_sats", report_payment, amount_sats, SATS, "What this block paid to the address.",
           .head = "COIN"),
    COLUMN("found_at", report_payment, found_at, TIME, "Time in the header of the block.",
           .head = "found"),
    COLUMN("is_solo", report_payment, is_solo, BOOL,
           "True if the block pays this miner alone, because it mines solo by choice."),
    INLINE(report_payment, maturity, report_maturity_schema),
};
static const struct schema amount_schema = SCHEMA(report_payment, amount_columns);

static const struct column payment_columns[] = {
    INLINE_SELF(report_payment, block_schema),
    INLINE_SELF(report_payment, amount_schema),
};
const struct schema report_payment_schema = SCHEMA(report_payment, payment_columns);

static const struct column aux_payment_columns[] = {
    INLINE_SELF(report_payment, block_schema),
    INLINE_AT(report_payment, aux_script, report_aux_payee_schema),
    INLINE_SELF(report_payment, amount_schema),
};
const struct schema report_aux_payment_schema = SCHEMA(report_payment, aux_payment_columns);

// A list that merges both kinds of blocks, the highest first.
struct paid_list {
    struct sink *sink;
    enum coin coin;
    const struct script *payout; // of the miner
    size_t solo_seen, shown;
};

static void put_payment(struct paid_list *list, const struct report_payment *payment)
{
    SINK_PUT(list->sink, payment);
    list->shown++;
}

// Puts the solo blocks above this height that are not in the list yet.
static void put_solo_above(struct paid_list *list, int64_t height)
{
    const struct report_sources *sources = list->sink->context;
    const struct node_blocks *blocks = report_blocks_of(sources, list->coin);
    for (; list->solo_seen < blocks->count; list->solo_seen++) {
        const struct found_block *block = &blocks->items[blocks->count - 1 - list->solo_seen];
        if (block->height <= height || list->shown >= SHOWN_MAX)
            return;
        if (report_is_paid(sources, block) && script_equal(&block->payout_script, list->payout))
            put_payment(list, &(struct report_payment){
                                  .height = block->height,
                                  .id = block->id,
                                  .aux_script = &block->aux_script,
                                  .amount_sats = block->coinbase_value,
                                  .found_at = block->found_at,
                                  .is_solo = true,
                                  .maturity = report_found_maturity(sources, block),
                              });
    }
}

void report_put_paid(struct sink *sink, const struct script *payout)
{
    const struct report_sources *sources = sink->context;
    struct paid_list list = {.sink = sink, .coin = COIN_OWN, .payout = payout};
    for (size_t i = payout_book_count(sources->payout_book); i > 0 && list.shown < SHOWN_MAX; i--) {
        const struct paid_block *block = payout_book_get(sources->payout_book, i - 1);
        put_solo_above(&list, block->height);
        for (size_t j = 0; j < block->outputs_count; j++) {
            if (script_equal(&block->outputs[j].script, payout))
                put_payment(&list, &(struct report_payment){
                                       .height = block->height,
                                       .id = block->id,
                                       .amount_sats = block->outputs[j].amount,
                                       .found_at = block->time,
                                       .maturity = report_paid_maturity(sources, block),
                                   });
        }
    }
    put_solo_above(&list, -1);
}

static bool is_among(const struct aux_pair *pairs, size_t count, const struct script *aux)
{
    for (size_t i = 0; i < count; i++) {
        if (script_equal(&pairs[i].aux, aux))
            return true;
    }
    return false;
}

void report_put_aux_paid(struct sink *sink, const struct script *payout,
                         const struct aux_pair *pairs, size_t count)
{
    const struct report_sources *sources = sink->context;
    struct paid_list list = {.sink = sink, .coin = COIN_AUX, .payout = payout};
    for (size_t i = sources->aux_paid->count; i > 0 && list.shown < SHOWN_MAX; i--) {
        const struct aux_paid_block *block = &sources->aux_paid->blocks[i - 1];
        put_solo_above(&list, block->height);
        for (size_t j = 0; j < block->outputs_count && !aux_paid_is_unseen(block); j++) {
            if (is_among(pairs, count, &block->outputs[j].script))
                put_payment(&list, &(struct report_payment){
                                       .height = block->height,
                                       .id = block->id,
                                       .aux_script = &block->outputs[j].script,
                                       .amount_sats = block->outputs[j].amount,
                                       .found_at = block->time,
                                       .maturity = report_aux_maturity(sources, block),
                                   });
        }
    }
    put_solo_above(&list, -1);
}
