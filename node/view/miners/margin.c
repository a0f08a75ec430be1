// Income and cost of a machine: the arithmetic of power.h, which reads nothing of the node.
#include <math.h>
#include "node/view/miners/power.h"

struct margin view_margin_of(const struct energy_use *energy_use, const struct view_market *market)
{
    const double parts[] = {[COIN_OWN] = 1, [COIN_AUX] = energy_use->aux_part};
    struct margin margin = {.cost = energy_use->watts / 1000 * 24 * market->power_price};
    for (enum coin coin = COIN_OWN; coin <= COIN_AUX; coin++) {
        double coins = energy_use->hashrate * parts[coin] * market->coins_per_day[coin];
        bool is_earned = coin == COIN_OWN || (parts[coin] > 0 && market->coins_per_day[coin] != 0);
        if (is_earned)
            margin.income +=
                market->coin_prices[coin] > 0 ? coins * market->coin_prices[coin] : NAN;
    }
    return margin.cost > 0 && !isnan(margin.income) ? margin : (struct margin){0, 0};
}

bool view_is_work_divided(double arrived, double reported)
{
    return arrived < 0.85 * reported; // luck changes an hour's shares by 3 %
}
