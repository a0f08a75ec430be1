// Power and margin of miners: the document "power" of an address, and the market for
// notifications. Income is the average at the current difficulty, luck aside.
#include <math.h>
#include <stdlib.h>
#include "node/api/accounts/access.h"
#include "node/mining/devices/devices.h"
#include "node/api/documents/report_parts.h"
#include "node/api/documents/report_notify.h"
#include "node/notify/margin.h"
#include "node/base/memory.h"

struct notify_market report_market(const struct report_sources *sources)
{
    const struct config *config = sources->config;
    struct backend_view aux = {.daemons_count = 0};
    if (sources->pool->aux_chain != NULL)
        backend_get_view(sources->aux_daemons->backend, &aux);
    double aux_sats = aux.daemons_count > 0 ? report_sats_per_day(sources, COIN_AUX, 1) : 0;
    return (struct notify_market){
        .coins_per_day = {report_sats_per_day(sources, COIN_OWN, 1) / 1e8, aux_sats / 1e8},
        .coin_prices = {config->coin_price, config->aux_coin_price},
        .power_price = config->power_price,
    };
}

double report_aux_part(const struct report_sources *sources, const struct script *payout)
{
    return sources->pool->aux_chain == NULL ? 0 : aux_book_paid_part(sources->aux_book, payout);
}

// Of a day. Unknown values are NaN.
struct power_figures {
    double watts, hashrate;
    double income, cost; // in the currency of coin-price
};

struct margin_row {
    double joules_per_th, income, cost, margin;
};

static const struct column margin_columns[] = {
    COLUMN("joules_per_th", margin_row, joules_per_th, ESTIMATE,
           "Energy for 10^12 hashes, by the hashrate of the last hour; null: unknown.",
           .null = IF_UNSET),
    COLUMN(
        "income_per_day", margin_row, income, ESTIMATE,
        "Average income of all coins in the currency of `coin-price`; null unless each coin that "
        "the address earns has a price and work.",
        .null = IF_UNSET),
    COLUMN("cost_per_day", margin_row, cost, ESTIMATE,
           "Cost of the power in the same currency; null where the income is.", .null = IF_UNSET),
    COLUMN("margin_per_day", margin_row, margin, ESTIMATE,
           "Income minus cost; null where the income is.", .null = IF_UNSET),
};
static const struct schema margin_schema = SCHEMA(margin_row, margin_columns);

static struct margin_row make_margin(const struct power_figures *power)
{
    return (struct margin_row){
        .joules_per_th = power->watts / (power->hashrate / 1e12),
        .income = power->income,
        .cost = isnan(power->income) ? NAN : power->cost,
        .margin = power->income - power->cost,
    };
}

struct device_row {
    const char *name;
    struct device_figures figures;
    struct margin_row margin;
};

static const struct column device_columns[] = {
    COLUMN("name", device_row, name, TEXT, "Worker name; empty: none."),
    COLUMN("temperature_c", device_row, figures.temperature_c, ESTIMATE,
           "Temperature of the chips or boards in degrees Celsius; null: unknown.",
           .null = IF_UNSET),
    COLUMN("watts", device_row, figures.watts, ESTIMATE,
           "Power drawn by the device; null: unknown.", .null = IF_UNSET),
    INLINE(device_row, margin, margin_schema),
};
static const struct schema device_schema = SCHEMA(device_row, device_columns);

struct power_page {
    const struct report_sources *sources;
    struct script payout;
    bool is_enabled;
    struct device_row *devices;
    size_t count, capacity;
    struct notify_market market;
    double aux_part;
    struct power_figures sum;
    struct margin_row margin;
};

static void add_device(void *context, const struct worker_view *worker)
{
    struct power_page *page = context;
    const struct report_sources *sources = page->sources;
    struct device_figures device;
    if (worker->connections == 0 ||
        !devices_find(sources->miners->devices, &page->payout, worker->name,
                      net_loop_now(sources->loop), &device))
        return;
    struct efficiency now = {worker->figures.hashrates[RATE_1H], device.watts, page->aux_part};
    struct margin margin = margin_now(&now, &page->market);
    struct power_figures power = {device.watts, now.hashrate, margin.cost > 0 ? margin.income : NAN,
                                  margin.cost};
    page->devices =
        memory_grow(page->devices, page->count, &page->capacity, sizeof(*page->devices));
    page->devices[page->count++] = (struct device_row){worker->name, device, make_margin(&power)};
    if (isnan(device.watts))
        return;
    page->sum.watts += power.watts;
    page->sum.hashrate += power.hashrate;
    page->sum.income += power.income;
    page->sum.cost += power.cost;
}

static void put_devices(struct sink *sink, const void *parent)
{
    const struct power_page *page = parent;
    for (size_t i = 0; i < page->count; i++)
        SINK_PUT(sink, &page->devices[i]);
}

static const struct column power_columns[] = {
    COLUMN("is_enabled", power_page, is_enabled, BOOL, "True if the node reads devices."),
    LIST("workers", put_devices, device_schema,
         "Workers whose device has answered in the last ten minutes."),
    COLUMN("watts", power_page, sum.watts, ESTIMATE,
           "Power drawn by those that report it; null: unknown.", .null = IF_UNSET),
    INLINE(power_page, margin, margin_schema),
};
static const struct schema power_schema = SCHEMA(power_page, power_columns, .name = "Power");

// An operator without accounts cannot sign in.
bool report_shows_power(const struct report_sources *sources, const struct report_call *call)
{
    return report_is_private(call) || sources->access == NULL || !access_has_admin(sources->access);
}

static void put_power(const struct report_sources *sources, struct report_call *call,
                      struct sink *sink)
{
    struct power_page page = {.sources = sources, .is_enabled = sources->miners->devices != NULL};
    if (!report_script(sources, call, "address", &page.payout))
        return;
    page.market = report_market(sources);
    page.aux_part = report_aux_part(sources, &page.payout);
    if (report_shows_power(sources, call))
        miner_book_each_worker(sources->miner_book, &page.payout, net_loop_now(sources->loop),
                               add_device, &page);
    if (page.sum.watts == 0)
        page.sum.watts = page.sum.income = NAN;
    page.margin = make_margin(&page.sum);
    SINK_PUT(sink, &page);
    free(page.devices);
}

static const struct api_parameter power_parameters[] = {{PARAMETER_PAYEE}};

const struct report_document report_power_document = {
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
