#include "node/view/money/earnings.h"
#include <math.h>
#include "node/coin/pow/target.h"
#include "node/coin/test_networks.h"
#include "node/view/work/chain.h"
#include "node/view/work/hashrate.h"
#include "node/view/work/work.h"
#include "node/view/money/fee.h"
#include "node/view/state.h"

#define GAIN_MIN      1.1 // a smaller gain by a pool is within the noise of the hashrates
#define ADDRESSES_MAX 16  // looked up for a status, which bounds its cost at a large site

// The block that miners work on.
static struct odds_block mined_block(const struct view *view, enum coin coin)
{
    const struct mint *mint = view->mining->work.mint;
    if (mint == nullptr)
        return (struct odds_block){0, 0};
    bool is_aux = coin == COIN_AUX;
    uint32_t bits =
        is_aux ? mint->aux_work.bits : view_usual_bits(view, &mint->prev, mint->header_bits);
    return (struct odds_block){ledger_block_work(bits),
                               (double)(is_aux ? mint->aux_work.value : mint->coinbase_value)};
}

double view_network_difficulty(const struct view *view)
{
    const struct mint *mint = view->mining->work.mint;
    struct u256 target;
    if (mint == nullptr ||
        !target_expand(view_usual_bits(view, &mint->prev, mint->header_bits), &target))
        return 0;
    return target_to_difficulty(&target, pow_algorithm(view->pool->chain->pow));
}

double view_sats_per_day(const struct view *view, enum coin coin, double hashrate)
{
    return odds_sats_per_day(mined_block(view, coin), hashrate);
}

// The part of an address's connections that name an auxiliary address; NaN without any. It stands
// for the part of its work where no recorded share tells that, as in solo mining.
static double aux_login_part(const struct miner_view *miner)
{
    return (double)miner->aux_connections / miner->connections;
}

double view_aux_part(const struct view *view, const struct script *payout)
{
    struct miner_view miner;
    double part =
        view->pool->aux_chain == nullptr ? 0 : aux_book_paid_part(view->books->aux_book, payout);
    if (isnan(part) && miner_book_find(view->books->miner_book, payout, view_now(view), &miner))
        part = aux_login_part(&miner);
    return isnan(part) ? 1 : part;
}

// A node without work for the coin has its difficulty from the share-chain, and assumes no fees.
static struct odds_block estimate_block(const struct view *view, enum coin coin)
{
    struct odds_block mined = mined_block(view, coin);
    if (mined.work > 0)
        return mined;
    if (coin == COIN_AUX)
        return (struct odds_block){ledger_block_work(aux_book_bits(view->books->aux_book)),
                                   (double)view->pool->aux_chain->nominal_value};
    const struct header_chain *headers = sharechain_headers(view->core->sharechain);
    const struct header_node *best = header_chain_best(headers);
    bool is_fast = pace_is_fast(best->pace, best->height + 1);
    // The bits of the period may be those of a slow block, which has ten times the subsidy.
    uint32_t bits =
        is_fast ? header_chain_usual_bits(headers, best) : header_chain_plain_bits(headers, best);
    // A new node has only the pool's anchor, which can be older than the fast blocks.
    uint32_t fast_time = view->pool->chain->fast_time;
    bool is_outdated = !pace_is_set(best->pace) && fast_time != 0 &&
                       wall_seconds(view_now(view).wall) >= fast_time;
    double scale = is_outdated ? 1.0 / FAST_BLOCKS_PER_LEVEL : 1;
    return (struct odds_block){ledger_block_work(bits) * scale,
                               (double)best->child_subsidy * scale};
}

struct view_prices view_prices(const struct view *view)
{
    const struct config *config = view->config;
    return (struct view_prices){
        .coin = chain_has_price(view->pool->chain) ? config->coin_price : 0,
        .aux_coin = config->aux_coin_price,
        .has_aux = view->pool->aux_chain != nullptr,
        .currency = config->currency,
    };
}

static void add_payee(void *context, const struct script *, const struct u256 *weight)
{
    odds_add_payee(context, u256_to_double(weight));
}

// is_recorded: only work that the pool has recorded is to be paid.
static void read_pools(const struct view *view, bool is_recorded,
                       struct odds_pool pools[COINS_COUNT])
{
    const struct mint *mint = view->mining->work.mint;
    const struct hash256 epoch = view_next_epoch(view);
    // A node that is alone records no work, so no block of other miners will pay for it.
    bool is_alone = mint != nullptr ? mint->is_alone : !swarm_has_peers(view->mining->swarm);
    if (is_alone && is_recorded) { // Blocks of the other nodes pay, whatever the jobs here were.
        is_alone = false;
        mint = nullptr;
    }
    pools[COIN_AUX] = (struct odds_pool){.outputs = 0};
    enum coin last = view->pool->aux_chain != nullptr ? COIN_AUX : COIN_OWN;
    for (enum coin coin = COIN_OWN; coin <= last; coin++) {
        struct payout_spec spec = payout_spec_of(
            view->pool, header_chain_best(sharechain_headers(view->core->sharechain)), coin);
        struct odds_pool *pool = &pools[coin];
        *pool = (struct odds_pool){
            .block = estimate_block(view, coin),
            .hashrate = is_alone ? 0 : view_forecast_hashrate(view, coin),
            .is_unshared =
                mint != nullptr && (coin == COIN_AUX ? mint->is_aux_solo : mint->is_solo),
            .counting_s = (double)(EPOCH_LEVELS * view_spacing(view, COIN_OWN)),
            .min_part = (double)spec.min_payout / (double)spec.subsidy,
            .outputs = spec.outputs_max};
        sharechain_window_weights(view->core->sharechain, &epoch, coin, add_payee, pool);
        pool->window_s = fmin(pools[COIN_OWN].sum / pools[COIN_OWN].hashrate,
                              (double)view->pool->window_blocks * view->pool->chain->spacing);
    }
}

// aux_part: the part of the miner's work that earns the auxiliary coin. aux_window: as in
// view_earnings.
static struct view_odds make_odds(const struct odds_pool pools[COINS_COUNT],
                                  struct odds_miner miner, double aux_part, double aux_window)
{
    const struct odds_pool *pool = &pools[COIN_OWN];
    double aux_work = miner.part * pool->sum * aux_part;
    const struct odds_miner aux = {
        .hashrate = miner.hashrate * aux_part,
        .part = aux_window > 0 ? aux_window : fmin(aux_work / fmax(pools[COIN_AUX].sum, 1), 1),
        .ceiling = miner.ceiling * aux_part,
        .is_joining = miner.is_joining};
    struct view_odds odds = {
        .hashrate = miner.hashrate,
        .sats_per_day = odds_sats_per_day(pool->block, miner.hashrate),
        .aux_sats_per_day = odds_sats_per_day(pools[COIN_AUX].block, aux.hashrate),
        .has_aux = pools[COIN_AUX].outputs > 0,
        .has_estimates = odds_apply_to(pool->block.work),
        .payment = odds_payment(pool, &miner),
        .aux_payment = odds_payment(&pools[COIN_AUX], &aux),
        .solo_wait_s = pool->block.work / miner.hashrate,
        .times_solo = odds_times_solo(pool, &miner),
    };
    // The smallest pool that gives the shortest wait. One that found more than a block in six would
    // raise the difficulty.
    double payouts = (double)odds_payouts_max(pool);
    if (odds.times_solo < fmin(GAIN_MIN, payouts) &&
        odds.solo_wait_s / payouts >= fmax(pool->counting_s, 1)) {
        struct odds_pool example = *pool;
        example.hashrate = odds.example_hashrate = miner.hashrate * payouts;
        example.largest[0] = 0; // none of the real payees
        odds.example = odds_payment(&example, &(struct odds_miner){.hashrate = miner.hashrate});
    }
    return odds;
}

// The hashrates of an address, or of several together.
struct address_rates {
    const struct view *view;
    struct odds_miner shared;
    double solo, foreign; // at this node; `foreign` goes to fall-back pools
    double aux_shared,
        aux_solo; // of `shared` and `solo`, the hashrates that earn the auxiliary coin
    size_t count, guests_count;
    struct view_parts sums; // hashrates of all the owner's addresses, only beside guests
    double all; // also of the addresses beyond ADDRESSES_MAX, which the figures above leave out
};

static double aux_part_here(const struct view *view)
{
    return mined_block(view, COIN_AUX).work > 0 ? 1 : 0;
}

// `fee` comes from view_fee_hashrate, which visits all customers, so callers ask for it only once.
static void add_rates(struct address_rates *rates, const struct miner_view *miner, double fee)
{
    struct view_parts parts = view_parts(rates->view, &miner->payout, RATE_1H);
    double all = miner->figures.hashrates[RATE_1H], recent = miner->figures.hashrates[RATE_10M];
    double kept = parts.pool - view_fee_part(rates->view, &miner->payout, RATE_1H);
    double shared = all * kept + fee;
    rates->shared.hashrate += shared;
    rates->shared.part += view_credit_part(rates->view, &miner->payout);
    // After a pause, the hour's average is too low.
    rates->shared.ceiling += (recent > ODDS_TREND_MIN * all ? recent : all) * kept + fee;
    rates->solo += all * parts.solo;
    rates->foreign += all * parts.foreign;
    double aux = all * aux_part_here(rates->view);
    rates->aux_shared +=
        shared * aux_part_here(rates->view) * view_aux_part(rates->view, &miner->payout);
    rates->aux_solo += aux * parts.solo * aux_login_part(miner);
}

static void add_connected(void *context, const struct miner_view *miner)
{
    struct address_rates *rates = context;
    double fee = view_fee_hashrate(rates->view, miner, RATE_1H);
    if (fee == 0 && (miner->connections == 0 || miner->figures.hashrates[RATE_1H] == 0))
        return;
    if (miner->is_guest) {
        rates->guests_count++;
        return;
    }
    double all = miner->figures.hashrates[RATE_1H];
    rates->all += all + fee;
    if (miner_book_has_guests(rates->view->books->miner_book)) {
        struct view_parts parts = view_parts(rates->view, &miner->payout, RATE_1H);
        rates->sums.pool += all * parts.pool + fee;
        rates->sums.solo += all * parts.solo;
    }
    if (++rates->count <= ADDRESSES_MAX)
        add_rates(rates, miner, fee);
}

static void add_own_odds(struct view_income *income, const struct view *view,
                         struct odds_pool pools[COINS_COUNT])
{
    struct address_rates rates = {.view = view};
    miner_book_each(view->books->miner_book, view_now(view), add_connected, &rates);
    double aux_part = rates.aux_shared / rates.shared.hashrate;
    double aux_solo_part = rates.aux_solo / rates.solo;
    if (rates.count > ADDRESSES_MAX) {
        // The parts of the whole node are cheaper, but include the guests.
        struct view_parts parts = miner_book_has_guests(view->books->miner_book)
                                      ? (struct view_parts){.pool = rates.sums.pool / rates.all,
                                                            .solo = rates.sums.solo / rates.all}
                                      : view_parts(view, nullptr, RATE_1H);
        double shared = rates.all * parts.pool;
        rates.shared =
            (struct odds_miner){shared, .part = shared / fmax(pools[COIN_OWN].hashrate, shared)};
        rates.solo = rates.all * parts.solo;
    }
    income->addresses = rates.count + rates.guests_count;
    income->guest_addresses = rates.guests_count;
    income->has_own = rates.shared.hashrate > 0;
    income->has_solo = rates.solo > 0;
    income->own = make_odds(pools, rates.shared, aux_part, 0);
    pools[COIN_OWN].hashrate = pools[COIN_AUX].hashrate = 0;
    income->solo = make_odds(pools, (struct odds_miner){.hashrate = rates.solo}, aux_solo_part, 0);
    income->solo.example.is_expected = false; // these miners have declined a real pool
}

struct view_income view_income(const struct view *view)
{
    const struct chain_params *chain = view->pool->chain;
    double small = chain_is_toy(chain) ? 1e6 : chain->pow == POW_SCRYPT ? 1e9 : 1e12;
    struct odds_pool pools[COINS_COUNT];
    read_pools(view, false, pools);
    struct view_income income = {
        .newcomer = make_odds(pools, (struct odds_miner){small, .is_joining = true},
                              aux_part_here(view), 0),
        .sats_per_day = view_sats_per_day(view, COIN_OWN, small),
        .aux_sats_per_day = view_sats_per_day(view, COIN_AUX, small),
        .pool_hashrate = view_forecast_hashrate(view, COIN_OWN),
        .counts_after_s = pools[COIN_OWN].counting_s,
        .block = pools[COIN_OWN].block,
        .payouts_max = odds_payouts_max(&pools[COIN_OWN]),
    };
    income.first_payment_s =
        view->mining->work.mint != nullptr ? income.newcomer.payment.wait_s : NAN;
    add_own_odds(&income, view, pools);
    return income;
}

// The node measures its own miners by many small shares, so the few credited ones are the better
// source only if the address also mines elsewhere.
static struct address_rates read_rates(const struct view *view, const struct miner_view *miner,
                                       const struct view_credited *credited)
{
    struct address_rates rates = {.view = view};
    add_rates(&rates, miner, view_fee_hashrate(view, miner, RATE_1H));
    if (credited->is_elsewhere)
        rates.shared.hashrate = fmax(rates.shared.hashrate, credited->pace.hashrate);
    if (rates.shared.hashrate == 0)
        rates.shared.ceiling = HUGE_VAL;
    return rates;
}

static struct view_solo make_solo(const struct view *view, double hashrate, double aux_hashrate)
{
    const struct mint *mint = view->mining->work.mint;
    double block_s = mined_block(view, COIN_OWN).work / hashrate;
    return (struct view_solo){
        .hashrate = hashrate,
        .value_sats = mint->coinbase_value,
        .aux_value_sats = aux_hashrate > 0 ? mint->aux_work.value : 0,
        .aux_block_s = mined_block(view, COIN_AUX).work / aux_hashrate,
        .has_aux = view->pool->aux_chain != nullptr,
        .block_s = block_s,
        .block_chance_day = odds_chance(ODDS_DAY_S, block_s),
        .block_chance_year = odds_chance(ODDS_YEAR_S, block_s),
    };
}

struct view_earnings view_earnings(const struct view *view, const struct miner_view *miner,
                                   double aux_window)
{
    const struct view_occupation occupation = view_occupation(view, miner);
    const struct view_credited credited = occupation.credited;
    struct odds_pool pools[COINS_COUNT];
    struct address_rates rates = read_rates(view, miner, &credited);
    read_pools(view, false, pools);
    double aux_part = view_aux_part(view, &miner->payout), here = aux_part * aux_part_here(view);
    double best = miner->figures.best_difficulty, difficulty = view_network_difficulty(view);
    double work = mined_block(view, COIN_OWN).work, all = rates.shared.hashrate + rates.solo;
    // The pool's hashrate may still include the earlier work of this address.
    const struct odds_miner split = {rates.foreign, .is_joining = rates.shared.part == 0};
    struct view_odds odds =
        make_odds(pools, rates.shared, credited.is_elsewhere ? aux_part : here, aux_window);
    struct view_earnings earnings = {
        .credited = credited,
        .odds = odds,
        .split = make_odds(pools, split, here, 0),
        .has_split = rates.foreign > 0,
        .has_solo = work > 0 && rates.solo > 0,
        .block_chance_year = work > 0 ? odds_chance(ODDS_YEAR_S, work / all) : NAN,
        .best_part = difficulty > 0 && best > 0 ? best / difficulty : NAN,
    };
    if (earnings.has_solo)
        earnings.solo = make_solo(view, rates.solo, rates.aux_solo);
    // The last hour's hashrate must not predict a payment for work that is not done.
    bool has_jobs = view->mining->work.plan.jobs != WORK_JOBS_NONE;
    if (!occupation.has_forecast) {
        const struct odds_miner stopped = {.part = rates.shared.part, .ceiling = HUGE_VAL};
        if (!has_jobs)
            read_pools(view, true, pools);
        odds = make_odds(pools, stopped, aux_part, aux_window);
        earnings.odds.payment = odds.payment;
        earnings.odds.aux_payment = odds.aux_payment;
    }
    earnings.payment_chance_day = work > 0 ? odds_chance(ODDS_DAY_S, odds.payment.wait_s) : NAN;
    return earnings;
}

double view_payment_interval(const struct view *view, const struct script *payout)
{
    struct miner_view miner;
    if (!miner_book_find(view->books->miner_book, payout, view_now(view), &miner))
        return 0;
    struct view_earnings earnings = view_earnings(view, &miner, 0);
    double interval_s =
        fmin(earnings.odds.payment.interval_s, earnings.odds.aux_payment.interval_s);
    return isfinite(interval_s) ? interval_s
                                : fmin(earnings.solo.block_s, earnings.solo.aux_block_s);
}
