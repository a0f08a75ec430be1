// The documents "template" (the block that miners work on) and "config" (the configuration).
#include <string.h>
#include "node/config/config_table.h"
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

static void write_coinbase(const struct report_sources *sources, struct json_writer *writer)
{
    const struct mint *mint = sources->work->mint;
    struct device_limits devices = {.count = 0};
    // If each miner's own script receives everything: assume the largest kind of script.
    const struct payee own = {.payout = {.size = 34, .bytes = {0x51, 0x20}}};
    struct buffer prefix;
    buffer_init(&prefix, coinbase_prefix_size_max(COINBASE_OUTPUTS_MAX));
    mint_write_prefix(mint, &own, &prefix);
    stratum_each_session(sources->stratum, net_loop_now(sources->loop), add_device, &devices);
    json_begin_object(writer, "coinbase");
    // In bytes, without witness data.
    json_write_u64(writer, "size", prefix.failed ? 0 : coinbase_size(prefix.size));
    json_write_u64(writer, "outputs", mint->is_solo ? 1 : payout_plan_count(mint->plan));
    buffer_clear(&prefix);
    json_begin_array(writer, "devices");
    for (size_t i = 0; i < devices.count; i++) {
        const struct device_limit *device = &devices.items[i];
        json_begin_object(writer, NULL);
        json_write_text(writer, "device", device->kind);
        json_write_u64(writer, "connections", device->connections);
        report_write_nonzero(writer, "coinbase_max", device->coinbase_max);
        json_end_object(writer);
    }
    json_end_array(writer);
    json_end_object(writer);
}

static void write_transactions(const struct block_template *block_template,
                               struct json_writer *writer)
{
    uint64_t fees = 0, weight = 0, sigops = 0;
    for (size_t i = 0; i < block_template->txs_count; i++) {
        fees += block_template->txs[i].fee;
        weight += block_template->txs[i].weight;
        sigops += block_template->txs[i].sigops;
    }
    report_write_sats(writer, "fees_sats", fees);
    json_write_u64(writer, "transactions", block_template->txs_count);
    json_write_u64(writer, "transactions_dropped", block_template->txs_dropped);
    json_write_u64(writer, "weight", weight);
    json_write_u64(writer, "sigops", sigops);
}

static void report_template(const struct report_sources *sources, struct report_call *call,
                            struct json_writer *writer)
{
    const struct block_template *block_template = sources->work->block_template;
    struct backend_view view;
    (void)call;
    if (block_template == NULL || sources->work->mint == NULL) {
        json_write_null(writer, "template");
        return;
    }
    backend_get_view(sources->daemons->backend, &view);
    json_begin_object(writer, "template");
    json_write_i64(writer, "height", block_template->height);
    report_write_block_id(writer, "prev", &block_template->prev);
    report_write_sats(writer, "value_sats", block_template->coinbase_value);
    write_transactions(block_template, writer);
    json_write_bool(writer, "has_witness", block_template->has_witness);
    json_write_i64(writer, "age_ms", view.template_age_ms);
    json_write_u64(writer, "link_height", sources->work->mint->info.link_height);
    json_write_u64(writer, "grains", sources->work->mint->grains_count);
    json_write_bool(writer, "is_solo", sources->work->mint->is_solo);
    write_coinbase(sources, writer);
    json_end_object(writer);
}

const struct report_document report_template_document = {
    .route = {.name = "template", .path = "template", .summary = "The block that miners work on."},
    .life_ms = 500,
    .write = report_template,
};

static void report_config(const struct report_sources *sources, struct report_call *call,
                          struct json_writer *writer)
{
    static const char *const layers[] = {[CONFIG_LAYER_DEFAULT] = "default",
                                         [CONFIG_LAYER_SETUP] = "setup",
                                         [CONFIG_LAYER_FILE] = "file",
                                         [CONFIG_LAYER_ENVIRONMENT] = "environment",
                                         [CONFIG_LAYER_FLAG] = "flag"};
    const struct config_row *row;
    (void)call;
    json_begin_array(writer, "values");
    for (size_t i = 0; (row = config_row(i)) != NULL; i++) {
        struct buffer value;
        buffer_init(&value, CONFIG_LIST_MAX * (CONFIG_TEXT_SIZE + 2));
        config_row_write(row, sources->config, &value);
        json_begin_object(writer, NULL);
        json_write_text(writer, "key", config_row_key(row));
        json_write_text(writer, "name", row->name);
        json_write_text_sized(writer, "value", (const char *)value.data, value.size);
        json_write_text(writer, "source", layers[sources->config->given[i]]);
        json_write_bool(writer, "can_reload", row->reload != CONFIG_RESTART);
        json_write_text(writer, "meaning", row->help);
        json_write_text(writer, "right", row->range);
        json_end_object(writer);
        buffer_clear(&value);
    }
    json_end_array(writer);
}

const struct report_document report_config_document = {
    .route = {.name = "config",
              .path = "config",
              .role = API_VIEWER,
              .summary = "Configuration in force."},
    .life_ms = 1000,
    .write = report_config,
};
