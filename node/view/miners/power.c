#include "node/view/miners/power.h"
#include <math.h>
#include "node/base/memory.h"
#include "node/mining/devices/devices.h"
#include "node/view/work/borrowing.h"
#include "node/view/money/earnings.h"
#include "node/view/state.h"

struct view_device view_device(const struct view *view, const struct view_worker *worker,
                               struct now now)
{
    const struct devices *devices = view->mining->miners.devices;
    struct ip address = devices_address(devices, worker->payout, worker->book.name);
    struct device_figures figures;
    if (!devices_find(devices, worker->payout, worker->book.name, now, &figures))
        return (struct view_device){address, false, NAN, NAN, 0};
    return (struct view_device){address, true, figures.watts, figures.temperature_c,
                                fmax(figures.hashrate, 0)};
}

struct view_market view_market(const struct view *view)
{
    const struct config *config = view->config;
    const struct view_prices prices = view_prices(view);
    double aux_sats = view_mines_coin(view, COIN_AUX) ? view_sats_per_day(view, COIN_AUX, 1) : 0;
    return (struct view_market){
        .coins_per_day = {view_sats_per_day(view, COIN_OWN, 1) / 1e8, aux_sats / 1e8},
        .coin_prices = {prices.coin, prices.aux_coin},
        .power_price = config->power_price,
    };
}

// The result has NaN for unknown values. `day` counts as unknown if its income is NaN.
static struct view_margin make_margin(const struct energy_use *energy_use, struct margin day)
{
    return (struct view_margin){
        .joules_per_th = energy_use->watts / (energy_use->hashrate / 1e12),
        .income = day.income,
        .cost = isnan(day.income) ? NAN : day.cost,
        .margin = day.income - day.cost,
    };
}

struct power_sum {
    const struct view *view;
    struct view_market market;
    struct view_power power;
    size_t capacity;
    struct energy_use energy_use;
    struct margin day;
};

static void add_device(void *context, const struct view_worker *worker)
{
    struct power_sum *sum = context;
    struct view_power *power = &sum->power;
    struct view_device device = view_device(sum->view, worker, view_now(sum->view));
    if (!worker->is_online || !device.is_known)
        return;
    struct energy_use now = {worker->book.figures.hashrates[RATE_1H], device.watts,
                             sum->energy_use.aux_part};
    struct margin day = view_margin_of(&now, &sum->market);
    // view_margin_of returns 0 for unknown figures. From here on, an unknown income is NaN, so that
    // the sum over all devices becomes unknown, too.
    day.income =
        day.cost > 0 && !view_is_work_divided(now.hashrate, device.hashrate) ? day.income : NAN;
    MEMORY_APPEND(power->devices, power->count, sum->capacity,
                  (struct view_device_margin){worker->book.name, device, make_margin(&now, day)});
    if (isnan(device.watts))
        return;
    sum->energy_use.watts += now.watts;
    sum->energy_use.hashrate += now.hashrate;
    sum->day.income += day.income;
    sum->day.cost += day.cost;
}

bool view_power_step(struct view_workers *list, const struct view *view,
                     const struct script *payout)
{
    const struct worker_choice choice = {
        .prefix = "",
        .states = {[WORKER_SILENT] = true, [WORKER_LOW] = true, [WORKER_MINING] = true},
        .text = "",
        .order = "name",
        .page.end = DEVICES_MAX,
        .needs_device = true};
    return view_workers_step(list, view, payout, &choice);
}

struct view_power view_power(const struct view *view, const struct script *payout,
                             const struct view_workers *list)
{
    struct power_sum sum = {view, view_market(view),
                            .power.is_enabled = view->mining->miners.devices != nullptr};
    sum.energy_use.aux_part = view_aux_part(view, payout);
    view_workers_each(list, view, add_device, &sum);
    if (sum.energy_use.watts == 0)
        sum.energy_use.watts = sum.day.income = NAN;
    sum.power.watts = sum.energy_use.watts;
    sum.power.margin = make_margin(&sum.energy_use, sum.day);
    return sum.power;
}
