// The columns that show a payout script: its address on one of the pool's chains, and its bytes.
#include "node/api/documents/parts.h"

struct payee_row {
    char address[ADDRESS_SIZE_MAX]; // "" if the script has none
    struct column_bytes script;
};

static const struct column payee_columns[] = {
    COLUMN("address", payee_row, address, TEXT, "Payout address; null: the script has none.",
           .null = IF_ZERO),
    COLUMN("script", payee_row, script, HEX, "Payout script (scriptPubKey)."),
};
static const struct schema payee_schema = SCHEMA(payee_row, payee_columns);

static void put_payee(struct sink *sink, enum coin coin, const struct script *script)
{
    struct payee_row row = {.script = {script->bytes, script->size}};
    if (script->size == 0 ||
        !address_encode(document_chain_params(sink->context, coin), script, row.address))
        row.address[0] = '\0';
    SINK_PUT(sink, &row);
}

static void put_own_payee(struct sink *sink, const void *script)
{
    put_payee(sink, COIN_OWN, script);
}

static const struct column own_columns[] = {INLINE_BY(put_own_payee, payee_schema)};
const struct schema document_payee_schema = SCHEMA(script, own_columns);

static void put_aux_payee(struct sink *sink, const void *script)
{
    put_payee(sink, COIN_AUX, script);
}

static const struct column aux_columns[] = {INLINE_BY(put_aux_payee, payee_schema)};
const struct schema document_aux_payee_schema = SCHEMA(script, aux_columns);

static void put_coin_payee(struct sink *sink, const void *parent)
{
    const struct view_payee *payee = parent;
    put_payee(sink, payee->coin, payee->script);
}

static const struct column coin_columns[] = {INLINE_BY(put_coin_payee, payee_schema)};
const struct schema document_coin_payee_schema = SCHEMA(view_payee, coin_columns);

static const struct column aux_text_columns[] = {
    COLUMN("aux_address", payee_row, address, TEXT,
           "Auxiliary address; null: none; missing without an auxiliary chain.", .null = IF_ZERO,
           .head = "Dogecoin address"),
};
static const struct schema aux_text_schema = SCHEMA(payee_row, aux_text_columns);

static void put_aux_address(struct sink *sink, const void *script)
{
    const struct document_sources *sources = sink->context;
    if (sources->pool->aux_chain != nullptr)
        put_payee(sink, COIN_AUX, script);
}

static const struct column aux_address_columns[] = {
    INLINE_BY(put_aux_address, aux_text_schema, .omit = IF_UNSET),
};
const struct schema document_aux_address_schema = SCHEMA(script, aux_address_columns);
