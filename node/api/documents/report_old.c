// Writers that the documents without a schema still use.
#include <string.h>
#include "node/api/documents/report_parts.h"

void report_write_place(struct json_writer *writer, const struct report_sources *sources,
                        enum coin coin, const char *place, int64_t confirmations)
{
    int64_t needed = blocks_maturity(sources->pool, coin);
    int64_t missing = needed > confirmations ? needed - confirmations : 0;
    json_write_text(writer, "place", place);
    json_write_i64(writer, "confirmations", confirmations);
    if (place != NULL && strcmp(place, "mature") == 0)
        json_write_i64(writer, "spendable_in_s", 0);
    else if (place != NULL && strcmp(place, "in_chain") == 0)
        json_write_i64(writer, "spendable_in_s", missing * report_spacing(sources, coin));
    else
        json_write_null(writer, "spendable_in_s");
}

// The members of report_write_place for a block found here.
static void write_block_place(const struct report_sources *sources, const struct found_block *block,
                              struct json_writer *writer)
{
    struct report_maturity maturity = report_found_maturity(sources, block);
    report_write_place(writer, sources, block->coin, maturity.state, maturity.confirmations);
}

static void write_solo_payment(const struct report_sources *sources,
                               const struct found_block *block, struct json_writer *writer)
{
    json_begin_object(writer, NULL);
    json_write_i64(writer, "height", block->height);
    report_write_block_id(writer, "id", &block->id);
    if (block->coin == COIN_AUX)
        report_write_payee_of(writer, sources, COIN_AUX, &block->aux_script);
    report_write_sats(writer, "amount_sats", block->coinbase_value);
    json_write_i64(writer, "found_at", block->found_at);
    json_write_bool(writer, "is_solo", true);
    write_block_place(sources, block, writer);
    json_end_object(writer);
}

void report_write_solo_paid(struct report_solo_paid *paid, int64_t above,
                            struct json_writer *writer)
{
    const struct node_blocks *blocks = report_blocks_of(paid->sources, paid->coin);
    for (; paid->next < blocks->count; paid->next++) {
        const struct found_block *block = &blocks->items[blocks->count - 1 - paid->next];
        if (block->height <= above || paid->shown >= REPORT_PAID_SHOWN)
            return;
        if (!report_is_paid(paid->sources, block) ||
            !script_equal(&block->payout_script, paid->payout))
            continue;
        write_solo_payment(paid->sources, block, writer);
        paid->shown++;
    }
}

void report_write_aux_address(const struct report_sources *sources, const struct script *script,
                              struct json_writer *writer)
{
    struct sink sink = sink_make(&sink_json, writer, &report_aux_earnings_schema, sources);
    if (sources->pool->aux_chain == NULL)
        return;
    json_begin_object(writer, "aux");
    report_put_aux_earnings(&sink, script);
    json_end_object(writer);
}
