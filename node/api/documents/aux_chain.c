// What documents show of a pool's auxiliary chain: which auxiliary addresses appear in shares
// together with each payout address, and what a miner earns there.
#include "node/api/documents/parts.h"

static const struct column beside_columns[] = {
    INLINE(view_pair, payee, document_coin_payee_schema),
    COLUMN("part", view_pair, part, ESTIMATE,
           "Fraction of the work of the other address, from 0 to 1."),
    COLUMN("shares", view_pair, shares, COUNT, "Shares that name both, from the payout window on.",
           .min = 1),
};
const struct schema document_beside_schema =
    SCHEMA(view_pair, beside_columns, .name = "Beside",
           .doc = "An address that shares name together with an address of the other chain.");

static void put_pair(void *sink, const struct view_pair *pair)
{
    SINK_PUT(sink, pair);
}

void document_put_beside(struct sink *sink, const struct view_beside *beside,
                         const struct script *script)
{
    view_beside_each(beside, script, put_pair, sink);
}

static const struct column address_columns[] = {
    INLINE(view_aux_address, pair, document_beside_schema),
    COLUMN("expected_sats", view_aux_address, expected_sats, SATS,
           "Average payout of the next block, for the work of all its miners."),
    COLUMN("next_block_sats", view_aux_address, next_block_sats, SATS,
           "Payout of the next block as it is drawn now; 0: none."),
};
static const struct schema address_schema = SCHEMA(view_aux_address, address_columns);

static void put_addresses(struct sink *sink, const void *parent)
{
    const struct view_aux_earnings *earnings = parent;
    SINK_PUT_ARRAY(sink, earnings->addresses, earnings->addresses_count);
}

static void put_paid(struct sink *sink, const void *parent)
{
    const struct view_aux_earnings *earnings = parent;
    document_put_aux_paid(sink, earnings->payout, earnings->pairs, earnings->pairs_count);
}

static const struct column earnings_columns[] = {
    LIST("addresses", put_addresses, address_schema,
         "Auxiliary addresses in its shares, from the payout window on."),
    NESTED("payment", view_aux_earnings, payment, document_prospect_schema,
           "Size and chance of the next payment to them; null: not to be expected.",
           .null = UNLESS(view_aux_earnings, payment.is_expected)),
    LIST("paid", put_paid, document_aux_payment_schema,
         "Payouts of past blocks to these addresses, the newest first."),
    COLUMN("advice", view_aux_earnings, advice.text, TEXT,
           "What to do if its work earns nothing there; null: it does.", .null = IF_ZERO),
};
const struct schema document_aux_earnings_schema = SCHEMA(view_aux_earnings, earnings_columns);
