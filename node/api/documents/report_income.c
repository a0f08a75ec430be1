// What mining earns: member "income" of the document "status", for any miner, and "earnings" of
// the document "address". All figures are averages at the current difficulty: luck decides about
// each block.
#include <math.h>
#include "node/coin/pow/target.h"
#include "node/api/documents/report_parts.h"

#define DAY_S  86400.0
#define YEAR_S (365.25 * DAY_S)

// The average number of hashes for the block of a coin; 0 if there is no work for it.
static double block_work(const struct report_sources *sources, enum coin coin)
{
    const struct mint *mint = sources->work->mint;
    return payout_block_work(mint == NULL       ? 0
                             : coin == COIN_AUX ? mint->aux_work.bits
                                                : mint->header_bits);
}

double report_network_difficulty(const struct report_sources *sources)
{
    const struct mint *mint = sources->work->mint;
    struct u256 target;
    if (mint == NULL || !target_expand(mint->header_bits, &target))
        return 0;
    return target_to_difficulty(&target, pow_algorithm(sources->pool->chain->pow));
}

double report_forecast_hashrate(const struct report_sources *sources)
{
    struct link_view tip;
    struct stratum_totals totals;
    sharechain_tip(sources->sharechain, &tip);
    stratum_totals(sources->stratum, net_loop_now(sources->loop), &totals);
    return fmax(report_pool_hashrate(sources, &tip), totals.pool_hashrate_10m);
}

double report_hashrate_part(const struct report_sources *sources, const struct script *script)
{
    struct now now = net_loop_now(sources->loop);
    struct miner_view view;
    if (!miner_book_find(sources->miner_book, script, now, &view))
        return 0;
    double own = view.figures.hashrates[RATE_10M] *
                 (1 - miner_book_solo_part(sources->miner_book, script, now));
    return own > 0 ? own / fmax(own, report_forecast_hashrate(sources)) : 0;
}

double report_sats_per_day(const struct report_sources *sources, enum coin coin, double hashrate)
{
    const struct mint *mint = sources->work->mint;
    double work = block_work(sources, coin);
    if (!(work > 0))
        return NAN;
    uint64_t value = coin == COIN_AUX ? mint->aux_work.value : mint->coinbase_value;
    return (double)value * hashrate * DAY_S / work;
}

static void write_income(const struct report_sources *sources, double hashrate,
                         struct json_writer *writer)
{
    json_write_estimate(writer, "hashrate", hashrate);
    json_write_estimate(writer, "sats_per_day", report_sats_per_day(sources, COIN_OWN, hashrate));
    if (sources->pool->aux_chain != NULL)
        json_write_estimate(writer, "aux_sats_per_day",
                            report_sats_per_day(sources, COIN_AUX, hashrate));
}

// Time until new work counts for payouts.
static double counting_s(const struct report_sources *sources)
{
    return (double)(REPORT_EPOCH_BLOCKS * report_spacing(sources, COIN_OWN));
}

// What a small device computes.
static double usual_hashrate(const struct chain_params *chain)
{
    return chain_is_toy(chain) ? 1e6 : chain->pow == POW_SCRYPT ? 1e9 : 1e12;
}

void report_write_income(const struct report_sources *sources, struct json_writer *writer)
{
    double pool_s = block_work(sources, COIN_OWN) / report_forecast_hashrate(sources);
    json_begin_object(writer, "income");
    write_income(sources, usual_hashrate(sources->pool->chain), writer);
    json_write_estimate(writer, "counts_after_s", counting_s(sources));
    json_write_estimate(writer, "first_payment_s", pool_s > 0 ? counting_s(sources) + pool_s : NAN);
    json_end_object(writer);
}

// The part of a block that a payout drawn by lot receives (docs/protocol.md, section 8). Every
// block pays addresses with a larger part of the work.
static double lot_part(const struct report_sources *sources)
{
    const struct mint *mint = sources->work->mint;
    double part = (double)sources->pool->min_payout /
                  (double)chain_subsidy(sources->pool->chain, mint->height);
    size_t exact = mint->is_solo ? 0 : payout_plan_exact(mint->plan);
    if (mint->is_solo || payout_plan_count(mint->plan) == exact)
        return part;
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    if (mint_outputs(mint, COIN_OWN, NULL, outputs) > exact)
        part = (double)outputs[exact].amount / (double)mint->coinbase_value;
    return part;
}

// The average time until a block pays an address with this part of the work in the payout window;
// infinite without any work.
static double next_payment_s(const struct report_sources *sources, double part, double hashrate)
{
    double work = block_work(sources, COIN_OWN);
    double pool = fmax(report_forecast_hashrate(sources), hashrate);
    if (!(work > 0) || !(pool > 0))
        return INFINITY;
    double lot = lot_part(sources);
    if (part > 0 && !sources->work->mint->is_solo)
        return work / pool / fmin(part / lot, 1);
    double shared_s = counting_s(sources) + work / pool / fmin(hashrate / pool / lot, 1);
    return sources->work->mint->is_solo ? fmin(shared_s, work / hashrate) : shared_s;
}

// The chance of at least one event in a period.
static double chance(double period_s, double average_s)
{
    return -expm1(-period_s / average_s);
}

// Member "solo": what the hashrate that mines solo can find; null if there is none.
static void write_solo(const struct report_sources *sources, double hashrate,
                       struct json_writer *writer)
{
    const struct mint *mint = sources->work->mint;
    if (mint == NULL || !(hashrate > 0)) {
        json_write_null(writer, "solo");
        return;
    }
    double block_s = block_work(sources, COIN_OWN) / hashrate;
    json_begin_object(writer, "solo");
    json_write_estimate(writer, "hashrate", hashrate);
    report_write_sats(writer, "value_sats", mint->coinbase_value);
    json_write_estimate(writer, "block_s", block_s);
    json_write_estimate(writer, "block_chance_day", chance(DAY_S, block_s));
    json_write_estimate(writer, "block_chance_year", chance(YEAR_S, block_s));
    json_end_object(writer);
}

void report_write_earnings(const struct report_sources *sources, const struct miner_view *miner,
                           double part, struct json_writer *writer)
{
    const struct miner_figures *figures = &miner->figures;
    double all = figures->hashrates[RATE_1H];
    double solo = all * miner_book_solo_part(sources->miner_book, &miner->payout,
                                             net_loop_now(sources->loop));
    double hashrate = all - solo;
    double work = block_work(sources, COIN_OWN), difficulty = report_network_difficulty(sources);
    double payment_s = next_payment_s(sources, part, hashrate);
    json_begin_object(writer, "earnings");
    write_income(sources, hashrate, writer);
    json_write_estimate(writer, "next_payment_s", payment_s);
    json_write_estimate(writer, "payment_chance_day", work > 0 ? chance(DAY_S, payment_s) : NAN);
    json_write_estimate(writer, "block_chance_year", work > 0 ? chance(YEAR_S, work / all) : NAN);
    json_write_estimate(writer, "best_part",
                        difficulty > 0 && figures->best_difficulty > 0
                            ? figures->best_difficulty / difficulty
                            : NAN);
    write_solo(sources, solo, writer);
    json_end_object(writer);
}
