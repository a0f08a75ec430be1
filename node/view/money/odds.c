#include "node/view/money/odds.h"
#include <math.h>

#define BLOCK_WORK_MIN 16   // hashes; a block on regtest needs two
#define SAME_PART      1e-9 // the rounding error of a part

void odds_add_payee(struct odds_pool *pool, double weight)
{
    size_t at = pool->outputs;
    for (; at > 0 && pool->largest[at - 1] < weight; at--)
        pool->largest[at] = pool->largest[at - 1];
    pool->largest[at] = weight;
    pool->sum += weight;
}

// The number of equal payouts for the `rest` of a block, after `exact` exact ones.
static double count_lots(const struct odds_pool *pool, double rest, size_t exact)
{
    return fmin((double)(pool->outputs - exact), floor(rest / pool->min_part + SAME_PART));
}

size_t odds_payouts_max(const struct odds_pool *pool)
{
    return (size_t)fmax(count_lots(pool, 1, 0), 1);
}

// The part of a block that a drawn payout gets (docs/protocol/protocol.md, section 8, step 2), once
// an address has gone from `old_part` of the window to `part`. Every block pays a part of at least
// this size. The draw of the current job cannot tell it: one more address can start a draw.
static double lot_part(const struct odds_pool *pool, double old_part, double part)
{
    double rest = 1, scale = (1 - part) / (1 - old_part);
    bool is_own_passed = false;
    for (size_t i = 0, exact = 0;; i++) {
        double lots = count_lots(pool, rest, exact);
        double next = i < pool->outputs ? pool->largest[i] / pool->sum : 0;
        if (lots < 1)
            return fmin(pool->min_part, 1);
        if (!(next * scale >= fmax(part, rest / lots)))
            return rest / lots;
        if (!is_own_passed && fabs(next - old_part) < SAME_PART) {
            is_own_passed = true;
        } else {
            rest -= next * scale;
            exact++;
        }
    }
}

// The average time until the first event, if their rate rises evenly for `rise_s`, from zero to one
// in `interval_s`.
static double rising_wait(double rise_s, double interval_s)
{
    double events = rise_s / interval_s / 2; // during the rise
    return interval_s * (sqrt(acos(-1) * events) * erf(sqrt(events)) + exp(-events));
}

static double hashrate_with(const struct odds_pool *pool, const struct odds_miner *miner)
{
    return miner->is_joining ? pool->hashrate + miner->hashrate
                             : fmax(pool->hashrate, miner->hashrate);
}

double odds_times_solo(const struct odds_pool *pool, const struct odds_miner *miner)
{
    double part = miner->hashrate / hashrate_with(pool, miner);
    return part > 0 ? 1 / fmax(part, lot_part(pool, miner->part, part)) : NAN;
}

struct odds_payment odds_payment(const struct odds_pool *pool, const struct odds_miner *miner)
{
    double own = miner->hashrate, all = hashrate_with(pool, miner);
    double block_s = pool->block.work / all, solo_s = pool->block.work / own;
    bool is_unshared = pool->is_unshared || pool->hashrate == 0;
    bool is_counted = miner->part > 0 && !is_unshared;
    double part = is_counted ? miner->part : own / all;
    if (!(pool->block.work > 0) || !(part > 0))
        return (struct odds_payment){.wait_s = INFINITY, .interval_s = INFINITY};
    // A rare payment is for the work of a later window, which the hashrate predicts. The current
    // one may hold only a few shares of a small miner, or date from a smaller pool.
    if (block_s * fmax(lot_part(pool, miner->part, part) / part, 1) > pool->window_s)
        part = fmax(fmin(part, miner->ceiling / all), own / all);
    double lot = lot_part(pool, miner->part, part), paid = fmax(part, lot);
    double wait_s = block_s * paid / part;
    // The chance of a new address grows with its work in the window. Before shared payouts start,
    // the window is too short for that to matter.
    if (miner->part == 0 && !is_unshared)
        wait_s = rising_wait(pool->window_s * lot / paid, wait_s);
    if (!is_counted)
        wait_s += pool->counting_s;
    // Until shared payouts start, a block of its own miners can come first.
    if (is_unshared && solo_s <= wait_s) {
        wait_s = solo_s;
        paid = 1;
    }
    return (struct odds_payment){.is_expected = isfinite(wait_s),
                                 .is_steady = fabs(log(part * all / own)) < log(ODDS_TREND_MIN),
                                 .wait_s = wait_s,
                                 .interval_s = block_s * paid / part,
                                 .sats = paid * pool->block.sats,
                                 .work_part = part,
                                 .blocks_part = part / paid,
                                 .chance_month = odds_chance(ODDS_YEAR_S / 12, wait_s),
                                 .chance_year = odds_chance(ODDS_YEAR_S, wait_s)};
}

double odds_sats_per_day(struct odds_block block, double hashrate)
{
    return block.work > 0 ? block.sats * hashrate * ODDS_DAY_S / block.work : NAN;
}

double odds_chance(double period_s, double average_s)
{
    return -expm1(-period_s / average_s);
}

bool odds_apply_to(double block_work)
{
    return block_work >= BLOCK_WORK_MIN;
}

double odds_luck(double found, double expected, double block_work)
{
    return expected > 0 && odds_apply_to(block_work) ? found / expected : NAN;
}
