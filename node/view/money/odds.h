// The formulas for the wait, the size of a payment, the income and the luck. Pages, commands and
// notifications only format their results. All are averages at the current difficulty. Unknown
// figures are NaN, hashrates are hashes per second, and parts go from 0 to 1.
#ifndef SHOAL_NODE_VIEW_MONEY_ODDS_H
#define SHOAL_NODE_VIEW_MONEY_ODDS_H

#include "node/coin/coinbase.h"

#define ODDS_DAY_S  86400.0
#define ODDS_YEAR_S (365.25 * ODDS_DAY_S)
// Luck explains a smaller ratio between two measurements of one hashrate.
#define ODDS_TREND_MIN 1.25

// The average hashes that a block needs, and its value. Work 0: unknown.
struct odds_block {
    double work, sats;
};

// How a pool pays in one coin.
struct odds_pool {
    struct odds_block block;
    double hashrate;   // 0: there is no pool, so each miner is paid by its own blocks
    bool is_unshared;  // shared payouts have yet to start
    double counting_s; // until new work enters the payout window
    double window_s;   // in which the pool does the work of that window
    double min_part;   // the smallest planned payout, as a part of the block
    size_t outputs;
    // Filled by odds_add_payee: the work of the window, and its largest weights in falling order.
    double sum, largest[COINBASE_OUTPUTS_MAX + 1];
};
void odds_add_payee(struct odds_pool *pool, double weight);

// What an address gives to the pool.
struct odds_miner {
    double hashrate;
    double part;     // of the window
    double ceiling;  // the highest hashrate that can be behind `part` in future
    bool is_joining; // the pool's hashrate does not include it yet
};

// The next payment to an address.
struct odds_payment {
    bool is_expected;
    bool is_steady; // such payments add up to the income of its hashrate
    double wait_s;  // infinite unless it is expected
    double interval_s, sats, work_part, blocks_part;
    double chance_month, chance_year;
};
struct odds_payment odds_payment(const struct odds_pool *pool, const struct odds_miner *miner);
// How many times as often the pool pays its hashrate as solo mining would, in the long run.
double odds_times_solo(const struct odds_pool *pool, const struct odds_miner *miner);
// The most addresses that a block can pay.
size_t odds_payouts_max(const struct odds_pool *pool);

double odds_sats_per_day(struct odds_block block, double hashrate);
// The chance of at least one event in a period.
double odds_chance(double period_s, double average_s);
// False on regtest. A block is easier than a share there, so miners find far fewer blocks than
// their hashrate suggests.
bool odds_apply_to(double block_work);
// Found blocks divided by expected ones.
double odds_luck(double found, double expected, double block_work);

#endif
