// What mining earns: member "income" of the document "status", for any miner, and "earnings" of
// the document "address". All figures are averages at the current difficulty: luck decides about
// each block.
#include <math.h>
#include "node/coin/pow/target.h"
#include "node/api/documents/report_parts.h"

#define DAY_S  86400.0
#define YEAR_S (365.25 * DAY_S)
// Links over which the pool's hashrate is measured.
#define RATE_LINKS 60

// The average number of hashes for the block of a coin; 0 if there is no work for it.
static double block_work(const struct report_sources *sources, enum coin coin)
{
    const struct mint *mint = sources->work->mint;
    return ledger_block_work(mint == NULL       ? 0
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

double report_pool_hashrate(const struct report_sources *sources, const struct link_view *tip)
{
    // The links after this one took the time since it. The duration of link 1 is unknown, because
    // link 0 has the time of the pool file.
    uint32_t first = tip->height > RATE_LINKS ? tip->height - RATE_LINKS : 1;
    struct link_view link;
    double work = 0;
    for (uint32_t height = tip->height; height > first; height--) {
        if (sharechain_link_at(sources->sharechain, height, &link))
            work += u256_to_double(&link.credits);
    }
    bool has_first = sharechain_link_at(sources->sharechain, first, &link);
    return has_first && tip->time > link.time ? work / (tip->time - link.time) : 0;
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

double report_aux_sats_per_day(const struct report_sources *sources, const struct script *payout,
                               double hashrate)
{
    const struct aux_pair *pair;
    size_t cursor = 0;
    double all = 0, paid = 0;
    if (sources->pool->aux_chain == NULL)
        return NAN;
    while ((pair = aux_book_next(sources->aux_book, &cursor)) != NULL) {
        double work = script_equal(&pair->payout, payout) ? u256_to_double(&pair->work) : 0;
        all += work;
        paid += pair->aux.size > 0 ? work : 0;
    }
    return report_sats_per_day(sources, COIN_AUX, all > 0 ? hashrate * paid / all : hashrate);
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

struct income_row {
    double hashrate, sats_per_day, aux_sats_per_day;
    bool has_aux;
    double counts_after_s, first_payment_s;
};

static const struct column income_columns[] = {
    COLUMN("hashrate", income_row, hashrate, ESTIMATE,
           "Hashes per second that the income is for: 1 TH/s; 1 GH/s for scrypt; 1 MH/s on test "
           "chains whose blocks a CPU finds.",
           .unit = UNIT_HASHRATE),
    COLUMN("sats_per_day", income_row, sats_per_day, ESTIMATE,
           "Income of this hashrate in a day; null: no work yet.", .null = IF_UNSET),
    COLUMN("aux_sats_per_day", income_row, aux_sats_per_day, ESTIMATE,
           "The same on the auxiliary chain; only in pools that have one.", .null = IF_UNSET,
           .omit = UNLESS(income_row, has_aux)),
    COLUMN("counts_after_s", income_row, counts_after_s, ESTIMATE,
           "Average time until blocks pay for new work, in seconds."),
    COLUMN("first_payment_s", income_row, first_payment_s, ESTIMATE,
           "Average time from the start of a new miner to its first payment, in seconds; small "
           "miners can wait longer; null: unknown.",
           .null = IF_UNSET),
};
const struct schema report_income_schema = SCHEMA(income_row, income_columns);

void report_put_income(struct sink *sink, const void *parent)
{
    (void)parent;
    const struct report_sources *sources = sink->context;
    double hashrate = usual_hashrate(sources->pool->chain);
    double pool_s = block_work(sources, COIN_OWN) / report_forecast_hashrate(sources);
    struct income_row row = {
        .hashrate = hashrate,
        .sats_per_day = report_sats_per_day(sources, COIN_OWN, hashrate),
        .aux_sats_per_day = report_sats_per_day(sources, COIN_AUX, hashrate),
        .has_aux = sources->pool->aux_chain != NULL,
        .counts_after_s = counting_s(sources),
        .first_payment_s = pool_s > 0 ? counting_s(sources) + pool_s : NAN,
    };
    SINK_PUT(sink, &row);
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

struct solo_row {
    double hashrate;
    uint64_t value_sats, aux_value_sats;
    bool has_aux;
    double block_s, block_chance_day, block_chance_year;
};

static const struct column solo_columns[] = {
    COLUMN("hashrate", solo_row, hashrate, ESTIMATE,
           "Hashes per second for solo blocks, averaged over an hour.", .unit = UNIT_HASHRATE),
    COLUMN("value_sats", solo_row, value_sats, SATS, "What a solo block pays now."),
    COLUMN("aux_value_sats", solo_row, aux_value_sats, SATS,
           "The same on the auxiliary chain; only in pools that have one; null: no work for it.",
           .null = IF_ZERO, .omit = UNLESS(solo_row, has_aux)),
    COLUMN("block_s", solo_row, block_s, ESTIMATE,
           "Average time until they find a block, in seconds.", .null = IF_UNSET),
    COLUMN("block_chance_day", solo_row, block_chance_day, ESTIMATE,
           "Chance of a solo block within a day, from 0 to 1.", .null = IF_UNSET,
           .unit = UNIT_PART),
    COLUMN("block_chance_year", solo_row, block_chance_year, ESTIMATE,
           "Chance of a solo block within a year, from 0 to 1.", .null = IF_UNSET,
           .unit = UNIT_PART),
};
static const struct schema solo_schema = SCHEMA(solo_row, solo_columns);

struct earnings_row {
    double hashrate, solo_hashrate;
    double sats_per_day, aux_sats_per_day;
    bool has_aux;
    double next_payment_s, payment_chance_day, block_chance_year, best_part;
};

static void put_solo(struct sink *sink, const void *parent)
{
    const struct report_sources *sources = sink->context;
    const struct earnings_row *earnings = parent;
    const struct mint *mint = sources->work->mint;
    if (mint == NULL || !(earnings->solo_hashrate > 0))
        return;
    double block_s = block_work(sources, COIN_OWN) / earnings->solo_hashrate;
    struct solo_row row = {
        .hashrate = earnings->solo_hashrate,
        .value_sats = mint->coinbase_value,
        .aux_value_sats = mint->aux_work.value,
        .has_aux = earnings->has_aux,
        .block_s = block_s,
        .block_chance_day = chance(DAY_S, block_s),
        .block_chance_year = chance(YEAR_S, block_s),
    };
    SINK_PUT(sink, &row);
}

static const struct column earnings_columns[] = {
    COLUMN("hashrate", earnings_row, hashrate, ESTIMATE,
           "Hashes per second for the pool, averaged over an hour. The figures apply to this "
           "hashrate.",
           .unit = UNIT_HASHRATE),
    COLUMN("sats_per_day", earnings_row, sats_per_day, ESTIMATE,
           "Income in a day; null: no work yet.", .null = IF_UNSET),
    COLUMN("aux_sats_per_day", earnings_row, aux_sats_per_day, ESTIMATE,
           "The same on the auxiliary chain; only in pools that have one.", .null = IF_UNSET,
           .omit = UNLESS(earnings_row, has_aux)),
    COLUMN("next_payment_s", earnings_row, next_payment_s, ESTIMATE,
           "Average time until a block pays it, in seconds; a new small miner can wait longer; "
           "null: not to be expected.",
           .null = IF_UNSET),
    COLUMN("payment_chance_day", earnings_row, payment_chance_day, ESTIMATE,
           "Chance of a payment within a day, from 0 to 1; null: no work yet.", .null = IF_UNSET,
           .unit = UNIT_PART),
    COLUMN("block_chance_year", earnings_row, block_chance_year, ESTIMATE,
           "Chance that its own miners find a block within a year; null: no work yet.",
           .null = IF_UNSET, .unit = UNIT_PART),
    COLUMN(
        "best_part", earnings_row, best_part, ESTIMATE,
        "Best difficulty divided by that of the block being mined; null: no share or no work yet.",
        .null = IF_UNSET, .unit = UNIT_PART),
    NESTED_BY("solo", put_solo, solo_schema,
              "Chances of its solo miners; null: there are none, or no work yet.",
              .null = IF_UNSET),
};
const struct schema report_earnings_schema = SCHEMA(earnings_row, earnings_columns);

void report_put_earnings(struct sink *sink, const struct miner_view *miner, double part)
{
    const struct report_sources *sources = sink->context;
    double all = miner->figures.hashrates[RATE_1H], best = miner->figures.best_difficulty;
    double solo = all * miner_book_solo_part(sources->miner_book, &miner->payout,
                                             net_loop_now(sources->loop));
    double hashrate = all - solo;
    double work = block_work(sources, COIN_OWN), difficulty = report_network_difficulty(sources);
    double payment_s = next_payment_s(sources, part, hashrate);
    struct earnings_row row = {
        .hashrate = hashrate,
        .solo_hashrate = solo,
        .sats_per_day = report_sats_per_day(sources, COIN_OWN, hashrate),
        .aux_sats_per_day = report_aux_sats_per_day(sources, &miner->payout, hashrate),
        .has_aux = sources->pool->aux_chain != NULL,
        .next_payment_s = payment_s,
        .payment_chance_day = work > 0 ? chance(DAY_S, payment_s) : NAN,
        .block_chance_year = work > 0 ? chance(YEAR_S, work / all) : NAN,
        .best_part = difficulty > 0 && best > 0 ? best / difficulty : NAN,
    };
    SINK_PUT(sink, &row);
}
