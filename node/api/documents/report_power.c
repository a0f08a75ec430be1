// Power and margin of miners: the document "power" of an address, and the same figures for
// notifications. Income is the average at the current difficulty, luck aside.
#include <math.h>
#include "node/api/accounts/access.h"
#include "node/mining/devices/devices.h"
#include "node/api/documents/report_parts.h"

// Of a hashrate, in the currency of coin-price. NaN if a price or the difficulty is unknown, and in
// pools that pay a second coin: its price is missing.
static double income_per_day(const struct report_sources *sources, double hashrate)
{
    const struct config *config = sources->config;
    bool is_known =
        config->coin_price > 0 && config->power_price > 0 && sources->pool->aux_chain == NULL;
    return is_known ? report_sats_per_day(sources, COIN_OWN, hashrate) / 1e8 * config->coin_price
                    : NAN;
}

bool report_worker_power(const struct report_sources *sources, const struct script *payout,
                         const struct worker_view *worker, struct report_power *power)
{
    struct device_figures device;
    if (worker->connections == 0 || !devices_find(sources->miners->devices, payout, worker->name,
                                                  net_loop_now(sources->loop), &device))
        return false;
    double hashrate = worker->figures.hashrates[RATE_1H];
    *power = (struct report_power){
        .watts = device.watts,
        .temperature_c = device.temperature_c,
        .hashrate = hashrate,
        .income = income_per_day(sources, hashrate),
        .cost = device.watts / 1000 * 24 * sources->config->power_price,
    };
    return true;
}

struct power_list {
    const struct report_sources *sources;
    const struct script *payout;
    struct json_writer *writer;
    struct report_power sum;
    size_t count;
};

static void write_figures(struct json_writer *writer, const struct report_power *power)
{
    json_write_estimate(writer, "watts", power->watts);
    json_write_estimate(writer, "joules_per_th", power->watts / (power->hashrate / 1e12));
    json_write_estimate(writer, "income_per_day", power->income);
    json_write_estimate(writer, "cost_per_day", isnan(power->income) ? NAN : power->cost);
    json_write_estimate(writer, "margin_per_day", power->income - power->cost);
}

static void write_worker(void *context, const struct worker_view *worker)
{
    struct power_list *list = context;
    struct report_power power;
    if (!report_worker_power(list->sources, list->payout, worker, &power))
        return;
    json_begin_object(list->writer, NULL);
    json_write_text(list->writer, "name", worker->name);
    json_write_estimate(list->writer, "temperature_c", power.temperature_c);
    write_figures(list->writer, &power);
    json_end_object(list->writer);
    list->sum.watts += power.watts;
    list->sum.hashrate += power.hashrate;
    list->sum.income += power.income;
    list->sum.cost += power.cost;
    list->count++;
}

// Only the operator's own devices have figures. An operator without accounts cannot sign in.
static bool may_see(const struct report_sources *sources, const struct report_call *call)
{
    return report_is_private(call) || sources->access == NULL || !access_has_admin(sources->access);
}

static void report_power(const struct report_sources *sources, struct report_call *call,
                         struct json_writer *writer)
{
    struct script payout;
    struct power_list list = {.sources = sources, .payout = &payout, .writer = writer};
    if (!report_script(sources, call, "address", &payout))
        return;
    json_write_bool(writer, "is_enabled", sources->miners->devices != NULL);
    json_begin_array(writer, "workers");
    if (may_see(sources, call))
        miner_book_each_worker(sources->miner_book, &payout, net_loop_now(sources->loop),
                               write_worker, &list);
    json_end_array(writer);
    if (list.count == 0)
        list.sum.watts = list.sum.income = NAN;
    write_figures(writer, &list.sum);
}

static const struct api_parameter power_parameters[] = {{PARAMETER_PAYEE}};

const struct report_document report_power_document = {
    .route = {.name = "power",
              .path = "addresses/{address}/power",
              .summary = "Power, temperature and margin of the devices of an address.",
              .doc = "Needs the configuration key `devices`. Income is the average at the current "
                     "difficulty. On a node with an admin account, the public gets no figures: "
                     "sign in, or send a token.",
              API_PARAMETERS(power_parameters)},
    .life_ms = 5000,
    .has_private_part = true,
    .write = report_power,
};
