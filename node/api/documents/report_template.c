// The document "template": the block that miners work on.
#include <string.h>
#include "node/api/documents/report_parts.h"

#define DEVICES_MAX 64

struct device_limit {
    const char *kind;
    uint32_t coinbase_max, connections;
};

struct device_limits {
    struct device_limit items[DEVICES_MAX];
    size_t count;
};

static void add_device(void *context, const struct stratum_session_view *session)
{
    struct device_limits *devices = context;
    size_t i = 0;
    if (!session->is_authorized)
        return;
    while (i < devices->count && (strcmp(devices->items[i].kind, session->kind) != 0 ||
                                  devices->items[i].coinbase_max != session->coinbase_max))
        i++;
    if (i == DEVICES_MAX)
        return;
    if (i == devices->count) {
        devices->items[i] = (struct device_limit){session->kind, session->coinbase_max, 0};
        devices->count++;
    }
    devices->items[i].connections++;
}

static const struct column device_columns[] = {
    COLUMN("device", device_limit, kind, TEXT, "Kind of device.", .head = "device"),
    COLUMN("connections", device_limit, connections, COUNT, NULL, .head = "connections"),
    COLUMN("coinbase_max", device_limit, coinbase_max, COUNT,
           "Largest coinbase for them, in bytes; null: unknown or unlimited.", .null = IF_ZERO,
           .head = "largest coinbase"),
};
static const struct schema device_schema = SCHEMA(device_limit, device_columns);

static void put_devices(struct sink *sink, const void *parent)
{
    const struct report_sources *sources = sink->context;
    struct device_limits devices = {.count = 0};
    (void)parent;
    stratum_each_session(sources->stratum, net_loop_now(sources->loop), add_device, &devices);
    for (size_t i = 0; i < devices.count; i++)
        SINK_PUT(sink, &devices.items[i]);
}

struct coinbase_row {
    size_t size, outputs_count;
};

static const struct column coinbase_columns[] = {
    COLUMN("size", coinbase_row, size, COUNT, "Bytes of the coinbase without witness data."),
    COLUMN("outputs", coinbase_row, outputs_count, COUNT, "Payouts in the coinbase."),
    LIST("devices", put_devices, device_schema, "Connected devices by kind and largest coinbase."),
};
static const struct schema coinbase_schema = SCHEMA(coinbase_row, coinbase_columns);

static struct coinbase_row make_coinbase(const struct mint *mint)
{
    // If each miner's own script receives everything: assume the largest kind of script.
    const struct payee own = {.payout = {.size = 34, .bytes = {0x51, 0x20}}};
    struct buffer prefix;
    buffer_init(&prefix, coinbase_prefix_size_max(COINBASE_OUTPUTS_MAX));
    mint_write_prefix(mint, &own, &prefix);
    size_t size = prefix.failed ? 0 : coinbase_size(prefix.size);
    buffer_clear(&prefix);
    return (struct coinbase_row){size, mint->is_solo ? 1 : payout_plan_count(mint->plan)};
}

static const struct column job_columns[] = {
    COLUMN("link_height", mint, info.link_height, COUNT,
           "Height of the link that the work can become."),
    COLUMN("grains", mint, grains_count, COUNT, "Shares that this link would credit."),
    COLUMN("is_solo", mint, is_solo, BOOL, "True while a block pays only the miner that finds it."),
};
static const struct schema job_schema = SCHEMA(mint, job_columns);

struct template_row {
    struct block_template block;
    uint64_t fees_sats, weight, sigops;
    int64_t age_ms;
    const struct mint *mint;
    struct coinbase_row coinbase;
};

static const struct column block_columns[] = {
    COLUMN("height", template_row, block.height, COUNT, "Height of the block."),
    COLUMN("prev", template_row, block.prev, BLOCK_ID, "Hash of the block before it."),
    COLUMN("value_sats", template_row, block.coinbase_value, SATS,
           "Value of the coinbase: subsidy and fees."),
    COLUMN("fees_sats", template_row, fees_sats, SATS, "Fees of its transactions."),
    COLUMN("transactions", template_row, block.txs_count, COUNT,
           "Transactions without the coinbase."),
    COLUMN("transactions_dropped", template_row, block.txs_dropped, COUNT,
           "Transactions of the daemon left out to make room for the coinbase."),
    COLUMN("weight", template_row, weight, COUNT, "Weight units of its transactions (BIP 141)."),
    COLUMN("sigops", template_row, sigops, COUNT, "Signature operations of its transactions."),
    COLUMN("has_witness", template_row, block.has_witness, BOOL,
           "True if the block has a witness commitment."),
    COLUMN("age_ms", template_row, age_ms, INTEGER, "Time since the template was requested."),
    INLINE_AT(template_row, mint, job_schema),
    NESTED("coinbase", template_row, coinbase, coinbase_schema, NULL),
};
static const struct schema block_schema = SCHEMA(template_row, block_columns);

static void put_block(struct sink *sink, const void *parent)
{
    const struct report_sources *sources = sink->context;
    const struct node_work *work = sources->work;
    struct backend_view view;
    (void)parent;
    if (work->block_template == NULL || work->mint == NULL)
        return;
    backend_get_view(sources->daemons->backend, &view);
    struct template_row row = {
        .block = *work->block_template,
        .age_ms = view.template_age_ms,
        .mint = work->mint,
        .coinbase = make_coinbase(work->mint),
    };
    for (size_t i = 0; i < row.block.txs_count; i++) {
        row.fees_sats += row.block.txs[i].fee;
        row.weight += row.block.txs[i].weight;
        row.sigops += row.block.txs[i].sigops;
    }
    SINK_PUT(sink, &row);
}

static const struct column template_columns[] = {
    NESTED_BY("template", put_block, block_schema,
              "The block that miners work on; null: no work yet.", .null = IF_UNSET),
};
static const struct schema template_schema =
    SCHEMA(report_call, template_columns, .name = "Template");

const struct report_document report_template_document = {
    .route = {.name = "template",
              .path = "template",
              .summary = "The block that miners work on.",
              .schema = &template_schema},
    .life_ms = 500,

};
