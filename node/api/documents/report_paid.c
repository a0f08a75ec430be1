// The newest payments to an address, from the blocks that the ledger has in memory.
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

// What belongs to a miner in one coin.
struct paid_filter {
    enum coin coin;
    const struct script *payout;
    const struct aux_pair *pairs; // with COIN_AUX
    size_t pairs_count;
};

static bool is_listed(const struct paid_filter *filter, const struct ledger_block *block)
{
    if (block->is_solo)
        return block_is_paying(block) && script_equal(&block->payout_script, filter->payout);
    return block->coin == COIN_AUX ? !ledger_is_unseen(block)
                                   : ledger_is_pool_block(block) || block_is_paying(block);
}

static bool is_wanted(const struct paid_filter *filter, const struct script *script)
{
    for (size_t i = 0; i < filter->pairs_count; i++) {
        if (script_equal(&filter->pairs[i].aux, script))
            return true;
    }
    return filter->coin == COIN_OWN && script_equal(script, filter->payout);
}

static void put_payments(struct sink *sink, const struct paid_filter *filter)
{
    const struct report_sources *sources = sink->context;
    struct ledger_list blocks = ledger_blocks(sources->ledger, filter->coin);
    size_t shown = 0;
    for (size_t i = blocks.count; i > 0 && shown < SHOWN_MAX; i--) {
        const struct ledger_block *block = blocks.items[i - 1];
        size_t count = is_listed(filter, block) ? block->outputs_count : 0;
        for (size_t j = 0; j < count; j++) {
            const struct coinbase_output *output = &block->outputs[j];
            if (!block->is_solo && !is_wanted(filter, &output->script))
                continue;
            struct report_payment row = {.height = block->height,
                                         .id = block->id,
                                         .aux_script = &output->script,
                                         .amount_sats = output->amount,
                                         .found_at = block->time,
                                         .is_solo = block->is_solo,
                                         .maturity = view_maturity(sources->view, block)};
            SINK_PUT(sink, &row);
            shown++;
        }
    }
}

void report_put_paid(struct sink *sink, const struct script *payout)
{
    put_payments(sink, &(struct paid_filter){.coin = COIN_OWN, .payout = payout});
}

void report_put_aux_paid(struct sink *sink, const struct script *payout,
                         const struct aux_pair *pairs, size_t count)
{
    put_payments(sink, &(struct paid_filter){COIN_AUX, payout, pairs, count});
}
