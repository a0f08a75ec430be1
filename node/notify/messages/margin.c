#include "node/notify/messages/margin.h"
#include <math.h>

// With the usual 900 shares in this time, luck changes the hashrate by 3 %.
#define STRETCH_MS_MIN (INT64_C(3600) * 1000)
// A longer time between two looks is an outage of the node.
#define GAP_MS_MAX (INT64_C(5) * 60 * 1000)
// A larger change of the power is a pause or another mode of the machine.
#define POWER_CHANGE_MAX 0.2
#define ENERGY_FADE_S    (6 * 3600.0)
#define MARKET_FADE_S    (3 * 3600.0)

static bool is_steady(const struct energy_meter *meter, const struct energy_sample *worker,
                      struct mono_time now)
{
    double watts = meter->seconds > 0 ? meter->joules / meter->seconds : worker->watts;
    return meter->is_running && now.ms - meter->at.ms <= GAP_MS_MAX &&
           worker->work >= meter->work && fabs(worker->watts - watts) <= POWER_CHANGE_MAX * watts;
}

bool energy_meter_add(struct energy_meter *meter, const struct energy_sample *worker,
                      struct mono_time now, struct energy_use *result)
{
    bool is_measurable = worker->is_mining && worker->watts > 0;
    if (!is_measurable || !is_steady(meter, worker, now)) {
        *meter = (struct energy_meter){
            .is_running = is_measurable, .began = now, .at = now, .work = worker->work};
        return false;
    }
    double seconds = (double)(now.ms - meter->at.ms) / 1000;
    double kept = exp(-seconds / ENERGY_FADE_S);
    meter->seconds = meter->seconds * kept + seconds;
    meter->hashes = meter->hashes * kept + (worker->work - meter->work);
    meter->joules = meter->joules * kept + worker->watts * seconds;
    meter->reported_hashes = meter->reported_hashes * kept + worker->reported_hashrate * seconds;
    meter->work = worker->work;
    meter->at = now;
    if (now.ms - meter->began.ms < STRETCH_MS_MIN || !(meter->hashes > 0) ||
        view_is_work_divided(meter->hashes, meter->reported_hashes))
        return false;
    *result = (struct energy_use){meter->hashes / meter->seconds, meter->joules / meter->seconds,
                                  worker->aux_part};
    return true;
}

void market_average_add(struct market_average *average, const struct view_market *market,
                        struct mono_time now)
{
    struct view_market *sums = &average->sums;
    bool is_gap = average->at.ms == 0 || now.ms - average->at.ms > GAP_MS_MAX;
    double seconds = is_gap ? 0 : (double)(now.ms - average->at.ms) / 1000;
    average->at = now;
    sums->power_price = market->power_price;
    for (enum coin coin = COIN_OWN; coin <= COIN_AUX; coin++) {
        sums->coin_prices[coin] = market->coin_prices[coin];
        if (isnan(market->coins_per_day[coin]))
            seconds = 0;
    }
    if (seconds == 0)
        return;
    double kept = exp(-seconds / MARKET_FADE_S);
    average->seconds = average->seconds * kept + seconds;
    average->covered_ms += (int64_t)(seconds * 1000);
    for (enum coin coin = COIN_OWN; coin <= COIN_AUX; coin++)
        sums->coins_per_day[coin] =
            sums->coins_per_day[coin] * kept + market->coins_per_day[coin] * seconds;
}

struct margin margin_of(const struct energy_use *energy_use, const struct market_average *average,
                        int64_t span_ms)
{
    struct view_market market = average->sums;
    if (average->covered_ms == 0 || average->covered_ms < span_ms)
        return (struct margin){0, 0};
    for (enum coin coin = COIN_OWN; coin <= COIN_AUX; coin++)
        market.coins_per_day[coin] /= average->seconds;
    return view_margin_of(energy_use, &market);
}
