// The forecast of a payment, compared with the split of consensus.
#include "node/view/money/odds.h"
#include <math.h>
#include <stdlib.h>
#include "sharechain/rules/payout.h"
#include "tests/support/seeded.h"
#include "tests/support/share_maker.h"
#include "tests/support/unit.h"

#define PAYEES_MAX 200
#define WEEK_S     (7 * ODDS_DAY_S)

// Bitcoin Cash at 3,400 PH/s.
static const struct odds_block block = {3400e15 * 600, 312500000};
static const struct payout_spec spec = {
    .outputs_max = 60, .min_payout = 50000, .subsidy = 312500000};

static struct odds_pool make_pool(const double *rates, size_t count)
{
    struct odds_pool pool = {block, .window_s = WEEK_S, .min_part = 50000 / block.sats,
                             .outputs = 60};
    for (size_t i = 0; i < count; i++)
        odds_add_payee(&pool, rates[i]);
    pool.hashrate = pool.sum;
    return pool;
}

// The chance that a block pays the first address.
static double true_chance(const double *rates, size_t count)
{
    struct payout_weight weights[PAYEES_MAX];
    for (uint32_t i = 0; i < count; i++)
        weights[i] = (struct payout_weight){maker_script(i), u256_from_u64((uint64_t)rates[i])};
    struct payout_line *lines = payout_explain(&spec, weights, count, spec.subsidy);
    double chance = lines[0].chance;
    free(lines);
    return chance;
}

static void assert_ratio(double value, double wanted, double error)
{
    if (!(fabs(value / wanted - 1) <= error))
        fail_msg("%g is not %g", value, wanted);
}

// From equal miners to some that are a million times larger than others.
UNIT_TEST(chance_is_that_of_the_split_for_members_and_newcomers)
{
    uint64_t seed = 1;
    for (size_t round = 0; round < 2000; round++) {
        double rates[PAYEES_MAX];
        size_t count = 2 + round % 101;
        for (size_t i = 0; i < count; i++) {
            uint16_t number;
            seeded_random(&seed, (uint8_t *)&number, sizeof(number));
            rates[i] = 1e10 * pow(10, (double)(round % 7) * number / UINT16_MAX);
        }
        const struct odds_pool with = make_pool(rates, count),
                               without = make_pool(rates + 1, count - 1);
        const struct odds_miner member = {rates[0], .part = rates[0] / with.sum};
        const struct odds_miner newcomer = {rates[0], .is_joining = true};
        double chance = true_chance(rates, count);
        assert_ratio(odds_payment(&with, &member).blocks_part, chance, 1e-6);
        assert_ratio(odds_payment(&without, &newcomer).blocks_part, chance, 1e-6);
    }
}

UNIT_TEST(first_payment_waits_for_the_window_to_fill)
{
    static const double newcomers[] = {1e13, 2e14, 2e15};
    double rates[PAYEES_MAX];
    for (size_t i = 0; i < PAYEES_MAX; i++)
        rates[i] = 1e14;
    const struct odds_pool pool = make_pool(rates + 1, PAYEES_MAX - 1);
    for (size_t i = 0; i < sizeof(newcomers) / sizeof(newcomers[0]); i++) {
        double unpaid = 1, wait_s = 0, chance = 0;
        for (int hour = 0; unpaid > 1e-4; hour++) {
            rates[0] = newcomers[i] * (hour + 0.5) * 3600 / WEEK_S;
            chance = rates[0] <= newcomers[i] ? true_chance(rates, PAYEES_MAX) : chance;
            wait_s += 3600 * unpaid;
            unpaid *= exp(-3600 * chance * (pool.hashrate + newcomers[i]) / block.work);
        }
        const struct odds_miner miner = {newcomers[i], .is_joining = true};
        assert_ratio(odds_payment(&pool, &miner).wait_s, wait_s, 0.05);
    }
}

// The pool finds a block a day, and a Bitaxe has one, four or ten shares in its window.
UNIT_TEST(luck_in_the_window_does_not_move_a_rare_payment)
{
    struct odds_pool pool = make_pool(nullptr, 0);
    pool.hashrate = 24e15;
    for (int shares = 1; shares <= 10; shares += 3) {
        const struct odds_miner miner = {1e12, .part = shares / 4.0 / 24000, .ceiling = 1e12};
        struct odds_payment payment = odds_payment(&pool, &miner);
        assert_ratio(payment.wait_s, block.work / 1e12 / 60, 1e-6);
        assert_true(payment.is_steady);
    }
}

UNIT_TEST(frequent_payment_follows_the_window)
{
    const struct odds_pool pool = make_pool((double[]){18e15, 6e15}, 2);
    struct odds_payment payment = odds_payment(&pool, &(struct odds_miner){12e15, .part = 0.25});
    assert_ratio(payment.sats, block.sats / 4, 1e-6);
    assert_false(payment.is_steady);
    assert_ratio(odds_times_solo(&pool, &(struct odds_miner){6e12, .part = 0.25}), 4000, 1e-6);
}

UNIT_TEST(recorded_work_of_a_new_pool_waits_only_until_it_counts)
{
    struct odds_pool pool = make_pool((double[]){18e15, 6e15}, 2);
    pool.is_unshared = true;
    pool.counting_s = 3600;
    struct odds_payment payment = odds_payment(&pool, &(struct odds_miner){6e15, .part = 0.25});
    assert_ratio(payment.wait_s, 3600 + block.work / 24e15, 1e-6);
}

UNIT_TEST(regtest_has_no_luck)
{
    assert_true(odds_luck(3, 2, 4096) == 1.5);
    assert_true(isnan(odds_luck(3, 2, 2)) && isnan(odds_luck(0, 0, 4096)));
}

UNIT_TEST(no_payment_is_expected_without_a_hashrate_or_a_difficulty)
{
    struct odds_pool pool = make_pool((const double[]){1e15, 1e12}, 2);
    const struct odds_payment idle = odds_payment(&pool, &(struct odds_miner){.hashrate = 0});
    assert_true(!idle.is_expected && idle.sats == 0);
    pool.block.work = 0;
    assert_false(odds_payment(&pool, &(struct odds_miner){1e12, .part = 0.001}).is_expected);
}
