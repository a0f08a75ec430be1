// The columns of a payment, and the recent payments in the document "address".
#include "node/api/documents/parts.h"
#include "node/view/money/payments.h"

static const struct column block_columns[] = {
    COLUMN("height", view_payment, height, COUNT, "Height of the block.", .head = "block"),
    COLUMN("id", view_payment, id, BLOCK_ID, "Hash of the block."),
};
static const struct schema block_schema = SCHEMA(view_payment, block_columns);

static const struct column amount_columns[] = {
    COLUMN("amount_sats", view_payment, amount_sats, SATS, "What this block paid to the address.",
           .head = "COIN"),
    COLUMN("found_at", view_payment, time_s, TIME, "Time in the header of the block.",
           .head = "found"),
    COLUMN("is_solo", view_payment, is_solo, BOOL,
           "True if the block pays this miner alone, because it mines solo by choice."),
    INLINE(view_payment, maturity, document_maturity_schema),
};
static const struct schema amount_schema = SCHEMA(view_payment, amount_columns);

static const struct column payment_columns[] = {
    INLINE_SELF(view_payment, block_schema),
    INLINE_SELF(view_payment, amount_schema),
};
const struct schema document_payment_schema = SCHEMA(view_payment, payment_columns);

static const struct column aux_payment_columns[] = {
    INLINE_SELF(view_payment, block_schema),
    INLINE(view_payment, script, document_aux_payee_schema),
    INLINE_SELF(view_payment, amount_schema),
};
const struct schema document_aux_payment_schema = SCHEMA(view_payment, aux_payment_columns);

static void put_payment(void *sink, const struct view_payment *payment)
{
    SINK_PUT(sink, payment);
}

static void put_payments(struct sink *sink, const struct view_payment_filter *filter)
{
    const struct document_sources *sources = sink->context;
    view_each_recent_payment(sources->view, filter, put_payment, sink);
}

void document_put_paid(struct sink *sink, const struct script *payout)
{
    put_payments(sink, &(struct view_payment_filter){.coin = COIN_OWN, .payout = payout});
}

void document_put_aux_paid(struct sink *sink, const struct script *payout,
                           const struct aux_pair *pairs, size_t count)
{
    put_payments(sink, &(struct view_payment_filter){COIN_AUX, payout, pairs, count});
}
