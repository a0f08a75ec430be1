#include <stdlib.h>
#include <string.h>
#include "node/coin/pow/sha256.h"
#include "sharechain/rules/payout.h"
#include "tests/support/seeded.h"
#include "tests/support/unit.h"

#define PAYEES_MAX  200
#define OUTPUTS_MAX 64
#define COIN        100000000u

static struct script script_number(uint64_t i)
{
    uint8_t bytes[22] = {0x00, 0x14};
    struct script script;
    struct hash256 hash = sha256_once(&i, sizeof(i));
    memcpy(bytes + 2, hash.bytes, 20);
    assert_true(script_from_bytes(&script, bytes, sizeof(bytes)));
    return script;
}

static struct payout_weight weight_of(uint64_t script, uint64_t weight)
{
    return (struct payout_weight){.script = script_number(script), .weight = u256_from_u64(weight)};
}

static struct payout_spec spec_of(uint32_t outputs_max, uint64_t min_payout)
{
    return (struct payout_spec){
        .outputs_max = outputs_max, .min_payout = min_payout, .subsidy = 50 * (uint64_t)COIN};
}

// A literal implementation of the split in section 8: sorts everything, searches all ranges for
// each tick, uses 256-bit numbers throughout. Slow, and shares only hashes and numbers with the
// code under test.

struct naive_output {
    struct script script;
    struct u256 weight;
};

struct naive {
    struct payout_weight all[PAYEES_MAX];
    size_t count;
    struct naive_output list[OUTPUTS_MAX];
    size_t listed;
    bool is_hit; // the last output receives R * min_payout / R0
};

static struct u256 times(const struct u256 *a, uint64_t b)
{
    bool overflowed = false;
    struct u256 product = u256_multiply_u64(a, b, &overflowed);
    assert_false(overflowed);
    return product;
}

static struct u256 sum_of(const struct payout_weight *weights, size_t count)
{
    struct u256 sum = u256_from_u64(0);
    for (size_t i = 0; i < count; i++)
        sum = u256_add(&sum, &weights[i].weight);
    return sum;
}

static int naive_by_weight(const void *a, const void *b)
{
    const struct payout_weight *left = a;
    const struct payout_weight *right = b;
    int order = u256_compare(&right->weight, &left->weight);
    return order != 0 ? order : script_compare(&left->script, &right->script);
}

static struct hash256 order_hash(const struct hash256 *seed, const struct script *script)
{
    uint8_t message[32 + SCRIPT_SIZE_MAX];
    memcpy(message, seed->bytes, 32);
    memcpy(message + 32, script->bytes, script->size);
    struct hash256 hash = sha256_tagged("shoal/order", message, 32u + script->size);
    return hash;
}

static void naive_normalise(struct naive *naive, const struct payout_weight *weights, size_t count)
{
    struct u256 sum = sum_of(weights, count);
    unsigned bits = u256_bit_length(&sum);
    naive->count = 0;
    for (size_t i = 0; i < count; i++) {
        struct payout_weight one = weights[i];
        if (bits > 56)
            one.weight = u256_shift_right(&one.weight, bits - 56);
        if (!u256_is_zero(&one.weight))
            naive->all[naive->count++] = one;
    }
}

static void naive_order(struct payout_weight *remainder, size_t count, const struct hash256 *seed)
{
    for (size_t i = 1; i < count; i++) {
        for (size_t j = i; j > 0; j--) {
            struct hash256 left = order_hash(seed, &remainder[j - 1].script);
            struct hash256 right = order_hash(seed, &remainder[j].script);
            if (hash_compare(&left, &right) < 0)
                break;
            struct payout_weight kept = remainder[j];
            remainder[j] = remainder[j - 1];
            remainder[j - 1] = kept;
        }
    }
}

static void naive_ticks(struct naive *naive, const struct payout_weight *remainder, size_t count,
                        uint64_t m, uint64_t x)
{
    struct u256 s = sum_of(remainder, count);
    struct u256 o = times(&s, x);
    o = u256_shift_right(&o, 64);
    for (uint64_t j = 0; j < m; j++) {
        struct u256 tick = times(&s, j);
        tick = u256_add(&tick, &o);
        struct u256 a = u256_from_u64(0);
        for (size_t i = 0; i < count; i++) {
            struct u256 b = u256_add(&a, &remainder[i].weight);
            struct u256 am = times(&a, m);
            struct u256 bm = times(&b, m);
            if (u256_compare(&am, &tick) <= 0 && u256_compare(&tick, &bm) < 0)
                naive->list[naive->listed++] = (struct naive_output){remainder[i].script, s};
            a = b;
        }
    }
}

static void naive_seeds(const struct payout_spec *spec, struct hash256 *seed, uint64_t *x,
                        uint64_t *y)
{
    uint8_t message[64];
    memcpy(message, spec->pool_id.bytes, 32);
    memcpy(message + 32, spec->prev.bytes, 32);
    *seed = sha256_tagged("shoal/seed", message, sizeof(message));
    struct hash256 numbers = sha256_tagged("shoal/seed", seed->bytes, 32);
    *x = 0;
    *y = 0;
    for (unsigned i = 8; i-- > 0;) {
        *x = *x << 8 | numbers.bytes[i];
        *y = *y << 8 | numbers.bytes[8 + i];
    }
}

static void naive_rest(struct naive *naive, const struct payout_spec *spec, size_t exact,
                       uint64_t m)
{
    struct payout_weight *remainder = naive->all + exact;
    size_t count = naive->count - exact;
    struct u256 c = sum_of(naive->all, naive->count);
    struct u256 s = sum_of(remainder, count);
    struct hash256 seed;
    uint64_t x;
    uint64_t y;
    naive_seeds(spec, &seed, &x, &y);
    naive_order(remainder, count, &seed);
    if (m >= 1) {
        for (size_t i = 0; i < exact; i++)
            naive->list[i].weight = times(&naive->list[i].weight, m);
        naive_ticks(naive, remainder, count, m, x);
        return;
    }
    struct u256 q = times(&c, spec->min_payout);
    q = times(&q, y);
    q = u256_shift_right(&q, 64);
    struct u256 bound = times(&s, spec->subsidy);
    naive->is_hit = exact > 0 && u256_compare(&q, &bound) < 0;
    if (exact == 0 || naive->is_hit)
        naive_ticks(naive, remainder, count, 1, x);
}

static void naive_plan(struct naive *naive, const struct payout_spec *spec,
                       const struct payout_weight *weights, size_t count)
{
    naive_normalise(naive, weights, count);
    naive->listed = 0;
    naive->is_hit = false;
    qsort(naive->all, naive->count, sizeof(naive->all[0]), naive_by_weight);
    struct u256 c = sum_of(naive->all, naive->count);
    struct u256 s = c;
    uint64_t m = 0;
    while (naive->listed < naive->count) {
        struct u256 above = times(&s, spec->subsidy);
        struct u256 below = times(&c, spec->min_payout);
        struct u256 planned = u256_divide(&above, &below, nullptr);
        m = u256_low_u64(&planned);
        if (u256_bit_length(&planned) > 64 || m > spec->outputs_max - naive->listed)
            m = spec->outputs_max - naive->listed;
        const struct payout_weight *next = &naive->all[naive->listed];
        struct u256 wm = times(&next->weight, m);
        if (m < 1 || u256_compare(&wm, &s) < 0)
            break;
        naive->list[naive->listed++] = (struct naive_output){next->script, next->weight};
        s = u256_subtract(&s, &next->weight);
    }
    if (naive->listed < naive->count)
        naive_rest(naive, spec, naive->listed, m);
}

static void naive_share(const struct naive *naive, size_t count, uint64_t value,
                        struct coinbase_output *outputs)
{
    struct u256 total = u256_from_u64(0);
    for (size_t i = 0; i < count; i++)
        total = u256_add(&total, &naive->list[i].weight);
    struct u256 sum = u256_from_u64(0);
    uint64_t paid = 0;
    for (size_t i = 0; i < count; i++) {
        sum = u256_add(&sum, &naive->list[i].weight);
        struct u256 product = times(&sum, value);
        struct u256 due = u256_divide(&product, &total, nullptr);
        outputs[i].script = naive->list[i].script;
        outputs[i].amount = u256_low_u64(&due) - paid;
        paid = u256_low_u64(&due);
    }
}

static size_t naive_outputs(const struct naive *naive, const struct payout_spec *spec,
                            uint64_t value, struct coinbase_output *outputs)
{
    if (!naive->is_hit) {
        naive_share(naive, naive->listed, value, outputs);
        return naive->listed;
    }
    struct u256 product = u256_from_u64(value);
    product = times(&product, spec->min_payout);
    product = u256_divide_u64(&product, spec->subsidy);
    uint64_t amount = u256_low_u64(&product);
    naive_share(naive, naive->listed - 1, value - amount, outputs);
    outputs[naive->listed - 1].script = naive->list[naive->listed - 1].script;
    outputs[naive->listed - 1].amount = amount;
    return naive->listed;
}

// Windows of very different shapes, from a few equal payees to one large miner among many small
// ones. One random number per statement, because the compiler chooses the order of calls within an
// expression.
static size_t any_window(struct seeded *seeded, struct payout_weight *weights)
{
    bool is_small = seeded_below(seeded, 2) == 1;
    size_t count = 1 + (size_t)seeded_below(seeded, is_small ? 8 : PAYEES_MAX);
    uint64_t spread = 1 + seeded_below(seeded, 64);
    unsigned lift = (unsigned)seeded_below(seeded, 120);
    for (size_t i = 0; i < count; i++) {
        uint64_t drop = seeded_below(seeded, spread);
        uint64_t weight = 1 + (seeded_u64(seeded) >> drop);
        if (seeded_below(seeded, 10) == 0)
            weight = 0;
        weights[i] = weight_of(i, weight);
        weights[i].weight = u256_shift_left(&weights[i].weight, lift);
    }
    return count;
}

// Parameters of the same variety: from one output to more than there are payees, from no minimum to
// one above the subsidy.
static struct payout_spec any_spec(struct seeded *seeded)
{
    uint64_t outputs_max = 1 + seeded_below(seeded, OUTPUTS_MAX - 1);
    uint64_t drop_max = seeded_below(seeded, 33);
    uint64_t drop = seeded_below(seeded, drop_max + 1);
    uint64_t min_payout = 1 + (seeded_below(seeded, 300 * (uint64_t)COIN) >> drop);
    struct payout_spec spec = spec_of((uint32_t)outputs_max, min_payout);
    spec.pool_id = seeded_hash(seeded);
    spec.prev = seeded_hash(seeded);
    return spec;
}

static void assert_same_outputs(const struct coinbase_output *a, const struct coinbase_output *b,
                                size_t count)
{
    for (size_t i = 0; i < count; i++) {
        assert_true(script_equal(&a[i].script, &b[i].script));
        assert_int_equal(a[i].amount, b[i].amount);
    }
}

UNIT_TEST(split_equals_a_naive_reading_of_the_page)
{
    static struct naive naive;
    static struct payout_weight weights[PAYEES_MAX];
    struct seeded seeded = {1};
    size_t branches[6] = {};
    for (int round = 0; round < 1000; round++) {
        struct coinbase_output got[OUTPUTS_MAX];
        struct coinbase_output expected[OUTPUTS_MAX];
        size_t count = any_window(&seeded, weights);
        struct payout_spec spec = any_spec(&seeded);
        uint64_t value = seeded_below(&seeded, (uint64_t)1 << 53);
        naive_plan(&naive, &spec, weights, count);
        struct payout_plan *plan = payout_plan_new(&spec, weights, count);
        assert_non_null(plan);
        branches[payout_plan_branch(plan)]++;
        if (payout_plan_branch(plan) != PAYOUT_EMPTY) {
            size_t listed = naive_outputs(&naive, &spec, value, expected);
            assert_int_equal(payout_plan_count(plan), listed);
            payout_plan_outputs(plan, value, nullptr, got);
            assert_same_outputs(got, expected, listed);
        }
        payout_plan_release(plan);
    }
    // The test is only valid if these windows reach every branch of the split.
    for (int branch = PAYOUT_ALL_EXACT; branch <= PAYOUT_ONE_WINNER; branch++)
        assert_true(branches[branch] >= 20);
}

UNIT_TEST(outputs_always_add_up_to_the_coinbase_value)
{
    static struct payout_weight weights[PAYEES_MAX];
    struct seeded seeded = {2};
    for (int round = 0; round < 1000; round++) {
        struct coinbase_output outputs[OUTPUTS_MAX];
        struct script own = script_number(999);
        size_t count = any_window(&seeded, weights);
        struct payout_spec spec = any_spec(&seeded);
        struct payout_plan *plan = payout_plan_new(&spec, weights, count);
        assert_true(payout_plan_count(plan) >= 1 && payout_plan_count(plan) <= spec.outputs_max);
        for (unsigned shift = 0; shift < 64; shift += 7) {
            uint64_t value = seeded_below(&seeded, ((uint64_t)1 << 53) + 1) >> shift;
            uint64_t sum = 0;
            payout_plan_outputs(plan, value, &own, outputs);
            for (size_t i = 0; i < payout_plan_count(plan); i++)
                sum += outputs[i].amount;
            assert_int_equal(sum, value);
        }
        payout_plan_release(plan);
    }
}

UNIT_TEST(nobody_is_listed_twice)
{
    static struct payout_weight weights[PAYEES_MAX];
    struct seeded seeded = {3};
    for (int round = 0; round < 300; round++) {
        struct coinbase_output outputs[OUTPUTS_MAX];
        struct script own = script_number(999);
        size_t count = any_window(&seeded, weights);
        struct payout_spec spec = any_spec(&seeded);
        struct payout_plan *plan = payout_plan_new(&spec, weights, count);
        payout_plan_outputs(plan, COIN, &own, outputs);
        for (size_t i = 0; i < payout_plan_count(plan); i++) {
            for (size_t j = 0; j < i; j++)
                assert_false(script_equal(&outputs[i].script, &outputs[j].script));
        }
        payout_plan_release(plan);
    }
}

UNIT_TEST(no_planned_output_is_under_the_minimum)
{
    static struct payout_weight weights[PAYEES_MAX];
    struct seeded seeded = {4};
    for (int round = 0; round < 500; round++) {
        struct coinbase_output outputs[OUTPUTS_MAX];
        struct script own = script_number(999);
        size_t count = any_window(&seeded, weights);
        struct payout_spec spec = any_spec(&seeded);
        struct payout_plan *plan = payout_plan_new(&spec, weights, count);
        // Decisions use this value. Cumulative rounding can remove one satoshi. Exact scripts
        // beside drawn ones compensate for rounding of the draw only on average.
        if (payout_plan_branch(plan) == PAYOUT_ALL_EXACT ||
            payout_plan_branch(plan) == PAYOUT_SAMPLED) {
            payout_plan_outputs(plan, spec.subsidy, &own, outputs);
            for (size_t i = 0; i < payout_plan_count(plan); i++)
                assert_true(outputs[i].amount + 1 >= spec.min_payout);
        }
        payout_plan_release(plan);
    }
}

UNIT_TEST(order_of_the_window_does_not_matter)
{
    static struct payout_weight weights[PAYEES_MAX];
    struct seeded seeded = {5};
    for (int round = 0; round < 100; round++) {
        struct coinbase_output first[OUTPUTS_MAX];
        struct coinbase_output second[OUTPUTS_MAX];
        struct script own = script_number(999);
        size_t count = any_window(&seeded, weights);
        struct payout_spec spec = any_spec(&seeded);
        struct payout_plan *plan = payout_plan_new(&spec, weights, count);
        payout_plan_outputs(plan, COIN, &own, first);
        for (size_t i = count; i > 1; i--) {
            size_t j = (size_t)seeded_below(&seeded, i);
            struct payout_weight kept = weights[i - 1];
            weights[i - 1] = weights[j];
            weights[j] = kept;
        }
        struct payout_plan *again = payout_plan_new(&spec, weights, count);
        assert_int_equal(payout_plan_count(plan), payout_plan_count(again));
        payout_plan_outputs(again, COIN, &own, second);
        assert_same_outputs(first, second, payout_plan_count(plan));
        payout_plan_release(plan);
        payout_plan_release(again);
    }
}

UNIT_TEST(weights_of_any_size_split_as_their_leading_bits)
{
    struct seeded seeded = {6};
    struct payout_weight weights[50];
    struct payout_weight lifted[50];
    struct coinbase_output first[OUTPUTS_MAX];
    struct coinbase_output second[OUTPUTS_MAX];
    struct payout_spec spec = spec_of(13, 50000);
    for (uint64_t i = 0; i < 50; i++) {
        // The sum has more than 56 bits, so both windows are normalised to the same weights.
        weights[i] = weight_of(i, seeded_u64(&seeded) >> 6);
        lifted[i] = weights[i];
        lifted[i].weight = u256_shift_left(&weights[i].weight, 180);
    }
    struct payout_plan *plan = payout_plan_new(&spec, weights, 50);
    struct payout_plan *other = payout_plan_new(&spec, lifted, 50);
    assert_int_equal(payout_plan_count(plan), payout_plan_count(other));
    payout_plan_outputs(plan, 7 * (uint64_t)COIN, nullptr, first);
    payout_plan_outputs(other, 7 * (uint64_t)COIN, nullptr, second);
    assert_same_outputs(first, second, payout_plan_count(plan));
    payout_plan_release(plan);
    payout_plan_release(other);
}

UNIT_TEST(fees_change_amounts_but_no_decision)
{
    static struct payout_weight weights[PAYEES_MAX];
    struct seeded seeded = {7};
    for (int round = 0; round < 100; round++) {
        struct coinbase_output poor[OUTPUTS_MAX];
        struct coinbase_output rich[OUTPUTS_MAX];
        struct script own = script_number(999);
        size_t count = any_window(&seeded, weights);
        struct payout_spec spec = any_spec(&seeded);
        struct payout_plan *plan = payout_plan_new(&spec, weights, count);
        payout_plan_outputs(plan, spec.subsidy, &own, poor);
        payout_plan_outputs(plan, spec.subsidy * 7 / 2, &own, rich);
        for (size_t i = 0; i < payout_plan_count(plan); i++) {
            assert_true(script_equal(&poor[i].script, &rich[i].script));
            assert_true(rich[i].amount + 1 >= poor[i].amount);
        }
        payout_plan_release(plan);
    }
}

// Compares the mean pay per script over many previous blocks with its share of the window. With n
// draws of at most `most` satoshi, the mean differs by more than 5 * most / (2 * sqrt(n)) once in
// millions of runs.
static void assert_expected_pay(const struct payout_weight *weights, size_t count,
                                struct payout_spec spec, enum payout_branch branch)
{
    enum { DRAWS = 20000, ROOT = 141 };
    double total[32] = {};
    double most[32] = {};
    struct coinbase_output outputs[OUTPUTS_MAX];
    struct seeded seeded = {8};
    size_t hits = 0;
    for (int draw = 0; draw < DRAWS; draw++) {
        spec.prev = seeded_hash(&seeded);
        struct payout_plan *plan = payout_plan_new(&spec, weights, count);
        payout_plan_outputs(plan, spec.subsidy, nullptr, outputs);
        hits += payout_plan_branch(plan) == branch;
        for (size_t i = 0; i < count; i++) {
            for (size_t j = 0; j < payout_plan_count(plan); j++) {
                if (!script_equal(&weights[i].script, &outputs[j].script))
                    continue;
                double amount = (double)outputs[j].amount;
                total[i] += amount;
                most[i] = amount > most[i] ? amount : most[i];
            }
        }
        payout_plan_release(plan);
    }
    assert_true(hits > 0);
    struct u256 sum = sum_of(weights, count);
    for (size_t i = 0; i < count; i++) {
        double entitled =
            (double)spec.subsidy * u256_to_double(&weights[i].weight) / u256_to_double(&sum);
        double strayed = total[i] / (double)DRAWS - entitled;
        assert_true(most[i] > 0);
        assert_true((strayed < 0 ? -strayed : strayed) < 2.5 * most[i] / (double)ROOT + 1);
    }
}

UNIT_TEST(expected_pay_is_the_entitlement_when_outputs_are_few)
{
    struct payout_weight weights[20];
    for (uint64_t i = 0; i < 20; i++)
        weights[i] = weight_of(i, 1000 / (i + 1));
    assert_expected_pay(weights, 20, spec_of(5, 50000), PAYOUT_SAMPLED);
}

UNIT_TEST(expected_pay_is_the_entitlement_when_the_rest_is_dust)
{
    struct payout_weight weights[8] = {weight_of(0, 60000), weight_of(1, 39000)};
    for (uint64_t i = 2; i < 8; i++)
        weights[i] = weight_of(i, 100 + 20 * i);
    // The small payees together have about 1.2 % of the subsidy; the minimum is 2 %.
    assert_expected_pay(weights, 8, spec_of(48, COIN), PAYOUT_REMAINDER_HIT);
    assert_expected_pay(weights, 8, spec_of(48, COIN), PAYOUT_REMAINDER_MISS);
}

UNIT_TEST(expected_pay_is_the_entitlement_when_one_takes_all)
{
    struct payout_weight weights[4] = {weight_of(0, 10), weight_of(1, 20), weight_of(2, 30),
                                       weight_of(3, 40)};
    assert_expected_pay(weights, 4, spec_of(48, 51 * (uint64_t)COIN), PAYOUT_ONE_WINNER);
}

// The tolerance is five standard deviations at a chance of a half.
static void assert_chances(const struct payout_weight weights[4], struct payout_spec spec)
{
    enum { DRAWS = 2500, TOLERANCE = 125 };
    struct seeded seeded = {9};
    double surplus[4] = {};
    for (int draw = 0; draw < DRAWS; draw++) {
        spec.prev = seeded_hash(&seeded);
        struct payout_line *lines = payout_explain(&spec, weights, 4, COIN);
        uint64_t paid = 0, due = 0;
        for (size_t i = 0; i < 4; i++) {
            assert_int_equal(lines[i].paid_sats == 0, lines[i].outcome == PAYOUT_NOT_DRAWN);
            surplus[i] += (lines[i].paid_sats > 0 ? 1 : 0) - lines[i].chance;
            paid += lines[i].paid_sats;
            due += lines[i].due_sats;
        }
        assert_int_equal(paid, COIN);
        assert_in_range(due, COIN - 4, COIN);
        free(lines);
    }
    for (size_t i = 0; i < 4; i++)
        assert_true(surplus[i] > -(double)TOLERANCE && surplus[i] < (double)TOLERANCE);
}

UNIT_TEST(explained_chance_is_the_frequency_of_an_output_in_each_branch)
{
    struct payout_weight weights[4] = {weight_of(0, 88), weight_of(1, 5), weight_of(2, 4),
                                       weight_of(3, 3)};
    for (size_t i = 0; i < 4; i++)
        weights[i].weight = u256_shift_left(&weights[i].weight, 70);
    assert_chances(weights, spec_of(4, 1));
    assert_chances(weights, spec_of(3, 1));
    assert_chances(weights, spec_of(4, 10 * (uint64_t)COIN));
    assert_chances(weights, spec_of(4, 99 * (uint64_t)COIN));
}

UNIT_TEST(empty_window_pays_the_own_script_everything)
{
    struct payout_weight zeros[2] = {weight_of(0, 0), weight_of(1, 0)};
    struct payout_spec spec = spec_of(48, 50000);
    struct script own = script_number(7);
    for (size_t count = 0; count <= 2; count++) {
        struct coinbase_output output;
        struct payout_plan *plan = payout_plan_new(&spec, zeros, count);
        assert_int_equal(payout_plan_branch(plan), PAYOUT_EMPTY);
        assert_int_equal(payout_plan_count(plan), 1);
        payout_plan_outputs(plan, 123, &own, &output);
        assert_int_equal(output.amount, 123);
        assert_true(script_equal(&output.script, &own));
        payout_plan_release(plan);
    }
}

UNIT_TEST(held_plan_outlives_its_first_owner)
{
    struct payout_weight weights[1] = {weight_of(0, 1)};
    struct payout_spec spec = spec_of(48, 50000);
    struct coinbase_output output;
    struct payout_plan *plan = payout_plan_new(&spec, weights, 1);
    struct payout_plan *held = payout_plan_hold(plan);
    payout_plan_release(plan);
    payout_plan_outputs(held, 5, nullptr, &output);
    assert_int_equal(output.amount, 5);
    payout_plan_release(held);
    payout_plan_release(nullptr);
}

UNIT_TEST(subsidy_of_zero_draws_one_winner)
{
    struct payout_weight weights[3] = {weight_of(0, 1), weight_of(1, 1), weight_of(2, 1)};
    struct payout_spec spec = spec_of(48, 50000);
    struct coinbase_output output;
    spec.subsidy = 0;
    struct payout_plan *plan = payout_plan_new(&spec, weights, 3);
    assert_int_equal(payout_plan_branch(plan), PAYOUT_ONE_WINNER);
    payout_plan_outputs(plan, 1000, nullptr, &output);
    assert_int_equal(output.amount, 1000);
    payout_plan_release(plan);
}
