// Power, temperature and margin of mining devices. Income is the average at the current difficulty.
#ifndef SHOAL_NODE_VIEW_MINERS_POWER_H
#define SHOAL_NODE_VIEW_MINERS_POWER_H

#include "node/base/addresses/ip.h"
#include "node/view/miners/workers.h"

// The machine behind a worker.
struct view_device {
    struct ip address;           // where the node polls it; IP_NONE: not polled
    bool is_known;               // it has answered in the last ten minutes
    double watts, temperature_c; // NaN: unknown
    double hashrate;             // as the device reports it; 0: unknown
};
struct view_device view_device(const struct view *view, const struct view_worker *worker,
                               struct now now);

// The arrays have an item for each enum coin.
struct view_market {
    double coins_per_day[2]; // for one hash a second; 0: not mined here; NaN: unknown for now
    double coin_prices[2];   // 0: unknown
    double power_price;      // of a kilowatt-hour
};
struct view_market view_market(const struct view *view);

// The figures of a machine while it mines. All 0: unknown.
struct energy_use {
    double hashrate, watts;
    double aux_part; // fraction of the hashrate that also earns the auxiliary coin
};

// Per day, in the currency of the prices. Both 0: unknown.
struct margin {
    double income, cost;
};
// Unknown without the price of power, or of a coin that the machine earns.
struct margin view_margin_of(const struct energy_use *energy_use, const struct view_market *market);

// True if far fewer hashes arrive than the device reports. Its firmware may give the remainder to
// another pool, so its income is unknown.
bool view_is_work_divided(double arrived, double reported);

// A device's figures at the hashrate of the last hour, with NaN for unknown values.
struct view_margin {
    double joules_per_th, income, cost, margin;
};

struct view_device_margin {
    const char *name; // of the worker
    struct view_device device;
    struct view_margin margin;
};

// The connected workers of an address whose devices are known. The caller frees `devices`.
struct view_power {
    bool is_enabled; // the node reads devices
    struct view_device_margin *devices;
    size_t count;
    double watts; // sum over the devices that report their power, as is `margin`
    struct view_margin margin;
};
// Selects the workers for view_power.
bool view_power_step(struct view_workers *list, const struct view *view,
                     const struct script *payout);
// A zeroed list gives an answer without devices.
struct view_power view_power(const struct view *view, const struct script *payout,
                             const struct view_workers *list);

#endif
