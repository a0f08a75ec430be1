// The document "template": the block that miners work on.
#include "node/api/documents/parts.h"
#include "node/view/work/work.h"

static const struct column device_columns[] = {
    COLUMN("device", view_device_limit, kind, TEXT, "Kind of device.", .head = "device"),
    COLUMN("connections", view_device_limit, connections, COUNT, nullptr, .head = "connections"),
    COLUMN("coinbase_max", view_device_limit, coinbase_max, COUNT,
           "Largest coinbase for them, in bytes; null: unknown or unlimited.", .null = IF_ZERO,
           .head = "largest coinbase"),
};
static const struct schema device_schema = SCHEMA(view_device_limit, device_columns);

static void put_devices(struct sink *sink, const void *parent)
{
    const struct view_coinbase *coinbase = parent;
    SINK_PUT_ARRAY(sink, coinbase->limits, coinbase->limits_count);
}

static const struct column coinbase_columns[] = {
    COLUMN("size", view_coinbase, size, COUNT, "Bytes of the coinbase without witness data."),
    COLUMN("outputs", view_coinbase, outputs_count, COUNT, "Payouts in the coinbase."),
    LIST("devices", put_devices, device_schema, "Connected devices by kind and largest coinbase."),
};
static const struct schema coinbase_schema = SCHEMA(view_coinbase, coinbase_columns);

static const struct column job_columns[] = {
    COLUMN("link_height", mint, info.link_height, COUNT,
           "Height of the link that the work can become."),
    COLUMN("grains", mint, grains_count, COUNT, "Shares that this link would credit."),
    COLUMN("is_solo", mint, is_solo, BOOL, "True while a block pays only the miner that finds it."),
};
static const struct schema job_schema = SCHEMA(mint, job_columns);

static const struct column block_columns[] = {
    COLUMN("height", view_template, block.height, COUNT, "Height of the block."),
    COLUMN("prev", view_template, block.prev, BLOCK_ID, "Hash of the block before it."),
    COLUMN("value_sats", view_template, block.coinbase_value, SATS,
           "Value of the coinbase: subsidy and fees."),
    COLUMN("is_borrowed", view_template, is_borrowed, BOOL,
           "True if a peer has lent it. Its transactions are then unknown, and their figures 0."),
    COLUMN("fees_sats", view_template, fees_sats, SATS, "Fees of its transactions."),
    COLUMN("transactions", view_template, block.txs_count, COUNT,
           "Transactions without the coinbase."),
    COLUMN("transactions_dropped", view_template, block.txs_dropped, COUNT,
           "Transactions of the daemon left out to make room for the coinbase. On Bitcoin Cash: "
           "all of a template that is too large."),
    COLUMN("size", view_template, size, COUNT, "Bytes of its transactions."),
    COLUMN("has_weight_limit", view_template, has_weight_limit, BOOL,
           "False on a coin whose blocks are limited by their size alone, such as Bitcoin Cash."),
    COLUMN("weight", view_template, weight, COUNT, "Weight units of its transactions (BIP 141)."),
    COLUMN("sigops", view_template, sigops, COUNT,
           "Signature operations of its transactions; 0 on Bitcoin Cash."),
    COLUMN("has_witness", view_template, block.has_witness, BOOL,
           "True if the block has a witness commitment."),
    COLUMN("age_ms", view_template, age_ms, INTEGER, "Time since the template was requested."),
    INLINE_AT(view_template, mint, job_schema),
    NESTED("coinbase", view_template, coinbase, coinbase_schema, nullptr),
};
static const struct schema block_schema = SCHEMA(view_template, block_columns);

static void put_block(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    struct view_template row;
    if (view_template(sources->view, parent, &row))
        SINK_PUT(sink, &row);
}

static const struct column template_columns[] = {
    NESTED_BY("template", put_block, block_schema,
              "The block that miners work on; null: no work yet.", .null = IF_UNSET),
};
static const struct schema template_schema =
    SCHEMA(view_coinbase, template_columns, .name = "Template");

static void put_template(const struct document_sources *sources, struct document_call *call,
                         struct sink *sink)
{
    struct view_coinbase *counted = document_state(call, sizeof(*counted), nullptr);
    if (document_stepped(call, view_coinbase_step(counted, sources->view)))
        SINK_PUT(sink, counted);
}

const struct document template_document = {
    .route = {.name = "template",
              .path = "template",
              .summary = "The block that miners work on.",
              .schema = &template_schema},
    .life_ms = 500,
    .put = put_template,
};
