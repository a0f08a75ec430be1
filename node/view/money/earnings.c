#include "node/view/money/earnings.h"
#include <math.h>
#include "node/coin/pow/target.h"
#include "node/view/work/chain.h"
#include "node/view/work/hashrate.h"
#include "node/view/state.h"

#define DAY_S   86400.0
#define YEAR_S  (365.25 * DAY_S)
#define MONTH_S (YEAR_S / 12)

#define NOT_COUNTED(blocks)                                                                        \
    "Work of this address is recorded, and counts after about " blocks " blocks of the coin."
#define BY_LOT(verb)                                                                               \
    "This part is too small for a payout from every block, so payouts are drawn by lot. On "       \
    "average they equal the part. The next block " verb " this address."

// The average number of hashes for the block of a coin; 0 if there is no work for it.
static double block_work(const struct view *view, enum coin coin)
{
    const struct mint *mint = view->mining->work.mint;
    return ledger_block_work(mint == NULL       ? 0
                             : coin == COIN_AUX ? mint->aux_work.bits
                                                : mint->header_bits);
}

static double block_value(const struct mint *mint, enum coin coin)
{
    return (double)(coin == COIN_AUX ? mint->aux_work.value : mint->coinbase_value);
}

// True while a block pays only the miner that finds it.
static bool is_unshared(const struct mint *mint, enum coin coin)
{
    return coin == COIN_AUX ? mint->is_aux_solo : mint->is_solo;
}

double view_network_difficulty(const struct view *view)
{
    const struct mint *mint = view->mining->work.mint;
    struct u256 target;
    if (mint == NULL || !target_expand(mint->header_bits, &target))
        return 0;
    return target_to_difficulty(&target, pow_algorithm(view->pool->chain->pow));
}

// The part of an address in the pool's hashrate.
static double hashrate_part(const struct view *view, const struct script *script)
{
    struct now now = view_now(view);
    struct miner_view miner;
    if (!miner_book_find(view->books->miner_book, script, now, &miner))
        return 0;
    double own = miner.figures.hashrates[RATE_10M] * view_parts(view, script, RATE_10M).pool;
    return own > 0 ? own / fmax(own, view_forecast_hashrate(view)) : 0;
}

double view_sats_per_day(const struct view *view, enum coin coin, double hashrate)
{
    const struct mint *mint = view->mining->work.mint;
    double work = block_work(view, coin);
    if (!(work > 0))
        return NAN;
    return block_value(mint, coin) * hashrate * DAY_S / work;
}

double view_aux_part(const struct view *view, const struct script *payout)
{
    return view->pool->aux_chain == NULL ? 0 : aux_book_paid_part(view->books->aux_book, payout);
}

// Time until new work counts for payouts.
static double counting_s(const struct view *view)
{
    return (double)(EPOCH_LEVELS * view_spacing(view, COIN_OWN));
}

// The hashrate of a small device.
static double usual_hashrate(const struct chain_params *chain)
{
    return chain_is_toy(chain) ? 1e6 : chain->pow == POW_SCRYPT ? 1e9 : 1e12;
}

// A node without work for the coin has its difficulty from the share-chain, and assumes no fees.
static struct view_block estimate_block(const struct view *view, enum coin coin)
{
    if (block_work(view, coin) > 0)
        return (struct view_block){block_work(view, coin),
                                   block_value(view->mining->work.mint, coin)};
    if (coin == COIN_AUX)
        return (struct view_block){ledger_block_work(aux_book_bits(view->books->aux_book)),
                                   (double)view->pool->aux_chain->nominal_value};
    const struct header_chain *headers = sharechain_headers(view->core->sharechain);
    const struct header_node *best = header_chain_best(headers);
    bool is_fast = pace_is_fast(best->pace, best->height + 1);
    // The bits of the period may be those of a slow block, which has ten times the subsidy.
    uint32_t bits = is_fast ? header_chain_required_bits(headers, best, best->time)
                            : header_chain_plain_bits(headers, best);
    // A new node has only the pool's anchor, which can be older than the fast blocks.
    uint32_t fast_time = view->pool->chain->fast_time;
    bool is_outdated = !is_fast && fast_time != 0 && wall_seconds(view_now(view).wall) >= fast_time;
    double scale = is_outdated ? 1.0 / FAST_BLOCKS_PER_LEVEL : 1;
    return (struct view_block){ledger_block_work(bits) * scale,
                               (double)best->child_subsidy * scale};
}

struct view_income view_income(const struct view *view)
{
    struct view_block block = estimate_block(view, COIN_OWN);
    double hashrate = usual_hashrate(view->pool->chain), pool = view_forecast_hashrate(view);
    double pool_s = block_work(view, COIN_OWN) / pool;
    return (struct view_income){
        .hashrate = hashrate,
        .sats_per_day = view_sats_per_day(view, COIN_OWN, hashrate),
        .aux_sats_per_day = view_sats_per_day(view, COIN_AUX, hashrate),
        .has_aux = view->pool->aux_chain != NULL,
        .pool_hashrate = pool,
        .counts_after_s = counting_s(view),
        .first_payment_s = pool_s > 0 ? counting_s(view) + pool_s : NAN,
        .block = block,
        .payouts_max =
            (size_t)fmin(view->pool->outputs, fmax(block.sats / (double)view->pool->min_payout, 1)),
    };
}

struct view_prices view_prices(const struct view *view)
{
    const struct config *config = view->config;
    return (struct view_prices){
        .coin = config->coin_price,
        .aux_coin = config->aux_coin_price,
        .has_aux = view->pool->aux_chain != NULL,
        .currency = config->currency,
    };
}

// The part of the address in the newest credited work: its chance to find the next block.
static double part_of_newest(const struct view *view, const struct script *script)
{
    struct link_view tip;
    struct script_weights weights;
    sharechain_tip(view->core->sharechain, &tip);
    struct window_view window = {.epoch = tip.id};
    sharechain_window(view->core->sharechain, &tip.id, &window);
    sharechain_script_weights(view->core->sharechain, script, &tip.id, &weights);
    double sum = u256_to_double(&window.sum);
    return sum > 0 ? u256_to_double(&weights.window) / sum : hashrate_part(view, script);
}

static struct view_outlook make_outlook(const struct view *view, const struct script *script,
                                        double part, bool is_pending)
{
    const struct mint *mint = view->mining->work.mint;
    if (mint == NULL)
        return (struct view_outlook){
            .explanation =
                "No work yet: the node waits for a block template, or is still syncing."};
    double value = (double)mint->coinbase_value;
    struct view_outlook outlook = {.expected_sats = (uint64_t)(part * value)};
    if (mint->is_alone) {
        outlook.explanation =
            "Miners mine solo for now: a block found here pays only the miner that finds it.";
        return outlook;
    }
    if (mint->is_solo) {
        outlook.expected_sats = (uint64_t)(part_of_newest(view, script) * value);
        outlook.explanation =
            mint->is_detached
                ? "The pool records no work at the moment: a block pays only the miner that finds "
                  "it."
                : "Shared payouts have not started: a block pays only the miner that finds it.";
        return outlook;
    }
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    size_t count = mint_outputs(mint, COIN_OWN, NULL, outputs), index = 0;
    while (index < count && !script_equal(&outputs[index].script, script))
        index++;
    bool is_paid = index < count;
    outlook.drawn_sats = is_paid ? outputs[index].amount : 0;
    outlook.is_exact = is_paid && index < payout_plan_exact(mint->plan);
    outlook.is_decided = part > 0;
    struct view_parts parts = view_parts(view, script, RATE_1H);
    if (part <= 0 && parts.foreign >= 1)
        outlook.explanation =
            "All work of this address goes to a fall-back pool, which pays for it.";
    else if (part <= 0 && parts.solo >= 1)
        outlook.explanation = "All miners of this address mine solo: only a block that they find "
                              "pays it, and pays it alone.";
    else if (part <= 0 && !is_pending)
        outlook.explanation = "This address has no recent recorded share, so the pool's blocks do "
                              "not pay it. A small miner can need hours to find one.";
    else if (part <= 0)
        outlook.explanation =
            view_blocks_per_level(view) > 1 ? NOT_COUNTED("sixty") : NOT_COUNTED("six");
    else if (outlook.is_exact)
        outlook.explanation = "Every block of the pool pays exactly this part.";
    else
        outlook.explanation = is_paid ? BY_LOT("pays") : BY_LOT("does not pay");
    return outlook;
}

struct view_outlook view_outlook(const struct view *view, const struct script *payout)
{
    struct hash256 epoch = view_epoch(view);
    struct window_view window = {.epoch = epoch};
    struct script_weights weights;
    sharechain_window(view->core->sharechain, &epoch, &window);
    sharechain_script_weights(view->core->sharechain, payout, &epoch, &weights);
    double sum = u256_to_double(&window.sum);
    double part = sum > 0 ? u256_to_double(&weights.window) / sum : 0;
    bool is_pending = weights.loose_count > 0 || !u256_is_zero(&weights.credited_after);
    struct view_outlook outlook = make_outlook(view, payout, part, is_pending);
    outlook.weights = weights;
    outlook.part = part;
    return outlook;
}

// The part of a block that a payout drawn by lot receives (docs/protocol/protocol.md, section 8).
// Every block pays addresses with a larger part of the work.
static double lot_part(const struct view *view, enum coin coin)
{
    const struct mint *mint = view->mining->work.mint;
    const struct pool *pool = view->pool;
    bool is_aux = coin == COIN_AUX;
    double part = is_aux
                      ? (double)pool->aux_chain->min_payout / (double)pool->aux_chain->nominal_value
                      : (double)pool->min_payout /
                            (double)chain_subsidy(pool->chain, mint->pace, mint->height);
    const struct payout_plan *plan = is_aux ? mint->aux_plan : mint->plan;
    if (is_unshared(mint, coin) || payout_plan_count(plan) == payout_plan_exact(plan))
        return fmin(part, 1);
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    size_t exact = payout_plan_exact(plan);
    if (mint_outputs(mint, coin, NULL, outputs) > exact)
        part = (double)outputs[exact].amount / block_value(mint, coin);
    return fmin(part, 1);
}

// The chance of at least one event in a period.
static double chance(double period_s, double average_s)
{
    return -expm1(-period_s / average_s);
}

// `part` is the address's fraction of the payout window, and `hashrate` is what its miners give to
// the pool. If a block of the pool takes longer than a window, `part` is capped at the fraction
// that the hashrate `ceiling` would earn.
static struct view_prospect make_prospect(const struct view *view, enum coin coin, double part,
                                          double hashrate, double ceiling)
{
    const struct mint *mint = view->mining->work.mint;
    double work = block_work(view, coin);
    // A node that is alone records no work, so no block of other miners will pay for it.
    bool is_alone = mint != NULL && mint->is_alone;
    double pool = is_alone ? hashrate : fmax(view_lasting_hashrate(view), hashrate);
    if (!(work > 0) || !(pool > 0))
        return (struct view_prospect){.wait_s = INFINITY};
    bool is_counted = part > 0 && !is_unshared(mint, coin);
    // By the time that a slow pool finds a block, the window has only work of the current hashrate.
    double window_s = (double)view->pool->window_blocks * view->pool->chain->spacing;
    if (!is_counted || work / pool > window_s)
        part = fmax(is_counted ? fmin(part, ceiling / pool) : 0, hashrate / pool);
    double lot = lot_part(view, coin);
    struct view_prospect prospect = {.sats = fmax(part, lot) * block_value(mint, coin),
                                     .work_part = part,
                                     .blocks_part = fmin(part / lot, 1)};
    prospect.interval_s = work / pool / prospect.blocks_part;
    prospect.wait_s = (is_counted ? 0 : counting_s(view)) + prospect.interval_s;
    // Until shared payouts start, a block of its own miners can come first.
    if (is_unshared(mint, coin) && work / hashrate < prospect.wait_s) {
        prospect.wait_s = prospect.interval_s = work / hashrate;
        prospect.sats = block_value(mint, coin);
        prospect.blocks_part = part;
    }
    prospect.is_expected = isfinite(prospect.wait_s);
    prospect.chance_month = chance(MONTH_S, prospect.wait_s);
    prospect.chance_year = chance(YEAR_S, prospect.wait_s);
    return prospect;
}

struct address_rates {
    struct view_credited credited;
    double shared; // for the pool, at all nodes
    double solo;   // at this node
    // The hashrate that this node passes to fall-back pools.
    double foreign;
    double ceiling; // as in make_prospect
};

// The node measures its own miners by many small shares, so the few credited ones are the better
// source only if the address also mines elsewhere.
static struct address_rates read_rates(const struct view *view, const struct miner_view *miner)
{
    double all = miner->figures.hashrates[RATE_1H];
    struct view_parts parts = view_parts(view, &miner->payout, RATE_1H);
    // Hashes that go to a fall-back pool now may have been this pool's a moment ago.
    struct address_rates rates = {.credited =
                                      view_credited(view, miner, parts.pool + parts.foreign),
                                  .shared = all * parts.pool,
                                  .solo = all * parts.solo,
                                  .foreign = all * parts.foreign};
    if (rates.credited.is_elsewhere)
        rates.shared = fmax(rates.shared, rates.credited.pace.hashrate);
    // After a pause, the hour's average is too low. A stopped miner is paid for its recorded work.
    double recent = fmax(rates.shared, miner->figures.hashrates[RATE_10M] * parts.pool);
    bool is_mining = recent > 0 && (miner->connections > 0 || rates.credited.is_elsewhere);
    rates.ceiling = is_mining ? recent : HUGE_VAL;
    return rates;
}

// As view_sats_per_day, but also while the node has no work for the coin.
static double address_sats_per_day(const struct view *view, enum coin coin, double hashrate)
{
    if (!(hashrate > 0) || (coin == COIN_AUX && view->pool->aux_chain == NULL))
        return view_sats_per_day(view, coin, hashrate);
    struct view_block block = estimate_block(view, coin);
    return block.work > 0 ? block.sats * hashrate * DAY_S / block.work : NAN;
}

struct view_prospect view_aux_prospect(const struct view *view, const struct miner_view *miner,
                                       double part)
{
    struct address_rates rates = read_rates(view, miner);
    double hashrate = rates.shared * view_aux_part(view, &miner->payout);
    return make_prospect(view, COIN_AUX, part, hashrate, rates.ceiling);
}

static struct view_solo make_solo(const struct view *view, double hashrate)
{
    const struct mint *mint = view->mining->work.mint;
    double block_s = block_work(view, COIN_OWN) / hashrate;
    return (struct view_solo){
        .hashrate = hashrate,
        .value_sats = mint->coinbase_value,
        .aux_value_sats = mint->aux_work.value,
        .has_aux = view->pool->aux_chain != NULL,
        .block_s = block_s,
        .block_chance_day = chance(DAY_S, block_s),
        .block_chance_year = chance(YEAR_S, block_s),
    };
}

// A large miner is paid by every block of the pool, and a small one by the lots that it wins.
static double times_solo(const struct view *view, double hashrate)
{
    if (view->mining->work.mint->is_alone)
        return 1;
    return fmin(fmax(view_forecast_hashrate(view) / hashrate, 1), 1 / lot_part(view, COIN_OWN));
}

struct view_earnings view_earnings(const struct view *view, const struct miner_view *miner,
                                   double part)
{
    struct address_rates rates = read_rates(view, miner);
    double hashrate = rates.shared, all = rates.shared + rates.solo;
    double best = miner->figures.best_difficulty;
    double aux_hashrate = hashrate * view_aux_part(view, &miner->payout);
    double work = block_work(view, COIN_OWN), difficulty = view_network_difficulty(view);
    struct view_prospect payment = make_prospect(view, COIN_OWN, part, hashrate, rates.ceiling);
    struct view_earnings earnings = {
        .credited = rates.credited,
        .hashrate = hashrate,
        .sats_per_day = address_sats_per_day(view, COIN_OWN, hashrate),
        .aux_sats_per_day = address_sats_per_day(view, COIN_AUX, aux_hashrate),
        .has_aux = view->pool->aux_chain != NULL,
        .has_solo = view->mining->work.mint != NULL && rates.solo > 0,
        .split_hashrate = rates.foreign,
        .split_sats_per_day =
            rates.foreign > 0 ? address_sats_per_day(view, COIN_OWN, rates.foreign) : NAN,
        .payment = payment,
        .payment_chance_day = work > 0 ? chance(DAY_S, payment.wait_s) : NAN,
        .block_chance_year = work > 0 ? chance(YEAR_S, work / all) : NAN,
        .best_part = difficulty > 0 && best > 0 ? best / difficulty : NAN,
        .solo_wait_s = work > 0 && hashrate > 0 ? work / hashrate : NAN,
        .times_solo = work > 0 && hashrate > 0 ? times_solo(view, hashrate) : NAN,
    };
    if (earnings.has_solo)
        earnings.solo = make_solo(view, rates.solo);
    return earnings;
}
