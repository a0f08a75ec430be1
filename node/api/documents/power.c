// The document "power": power, temperature and margin of the devices of an address.
#include <stdlib.h>
#include "node/api/accounts/access.h"
#include "node/api/documents/parts.h"
#include "node/view/miners/power.h"

static const struct column margin_columns[] = {
    COLUMN("joules_per_th", view_margin, joules_per_th, ESTIMATE,
           "Energy for 10^12 hashes, by the hashrate of the last hour; null: unknown.",
           .null = IF_UNSET),
    COLUMN(
        "income_per_day", view_margin, income, ESTIMATE,
        "Average income of all coins in the currency of `coin-price`; null unless each coin that "
        "the address earns has a price and work.",
        .null = IF_UNSET),
    COLUMN("cost_per_day", view_margin, cost, ESTIMATE,
           "Cost of the power in the same currency; null where the income is.", .null = IF_UNSET),
    COLUMN("margin_per_day", view_margin, margin, ESTIMATE,
           "Income minus cost; null where the income is.", .null = IF_UNSET),
};
static const struct schema margin_schema = SCHEMA(view_margin, margin_columns);

static const struct column device_columns[] = {
    COLUMN("name", view_device_margin, name, TEXT, "Worker name; empty: none."),
    COLUMN("temperature_c", view_device_margin, device.temperature_c, ESTIMATE,
           "Temperature of the chips or boards in degrees Celsius; null: unknown.",
           .null = IF_UNSET),
    COLUMN("watts", view_device_margin, device.watts, ESTIMATE,
           "Power drawn by the device; null: unknown.", .null = IF_UNSET),
    INLINE(view_device_margin, margin, margin_schema),
};
static const struct schema device_schema = SCHEMA(view_device_margin, device_columns);

static void put_devices(struct sink *sink, const void *parent)
{
    const struct view_power *page = parent;
    SINK_PUT_ARRAY(sink, page->devices, page->count);
}

static const struct column power_columns[] = {
    COLUMN("is_enabled", view_power, is_enabled, BOOL, "True if the node reads devices."),
    LIST("workers", put_devices, device_schema,
         "Workers whose device has answered in the last ten minutes."),
    COLUMN("watts", view_power, watts, ESTIMATE,
           "Power drawn by those that report it; null: unknown.", .null = IF_UNSET),
    INLINE(view_power, margin, margin_schema),
};
static const struct schema power_schema = SCHEMA(view_power, power_columns, .name = "Power");

// A node without an admin account shows power to all visitors, because its operator cannot sign in.
bool document_shows_power(const struct document_sources *sources, const struct document_call *call)
{
    return document_is_private(call) || sources->access == nullptr ||
           !access_has_admin(sources->access);
}

static void put_power(const struct document_sources *sources, struct document_call *call,
                      struct sink *sink)
{
    struct script payout;
    if (!document_script(sources, call, "address", &payout))
        return;
    struct view_workers *list = document_workers_state(call);
    if (document_shows_power(sources, call) &&
        !document_stepped(call, view_power_step(list, sources->view, &payout)))
        return;
    struct view_power power = view_power(sources->view, &payout, list);
    SINK_PUT(sink, &power);
    free(power.devices);
}

static const struct api_parameter power_parameters[] = {{PARAMETER_PAYEE}};

const struct document power_document = {
    .route = {.name = "power",
              .path = "addresses/{address}/power",
              .summary = "Power, temperature and margin of the devices of an address.",
              .doc = "Needs the configuration key `devices`. Income is the average at the current "
                     "difficulty. On a node with an admin account, the public gets no figures: "
                     "sign in, or send a token.",
              API_PARAMETERS(power_parameters),
              .schema = &power_schema},
    .life_ms = 5000,
    .has_private_part = true,
    .put = put_power,
};
