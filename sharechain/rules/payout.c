// The steps and the single letters in these comments are those of protocol section 8, Split. An
// *exact* script has enough weight to be paid by every block. The remaining scripts take part in a
// draw for the outputs that are left.
#include "sharechain/rules/payout.h"
#include <assert.h>
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/coin/pow/sha256.h"

// One output. `cumulative` is the sum of the weights up to and including this row. Amounts are
// differences of rounded sums, so they always add up to the coinbase value.
struct plan_row {
    struct script script;
    u128 cumulative;
};

struct payout_plan {
    size_t references;
    enum payout_branch branch;
    // For PAYOUT_REMAINDER_HIT: the last output receives min_payout / subsidy of the value, and the
    // others share the remainder.
    uint64_t min_payout;
    uint64_t subsidy;
    size_t exact_count;
    size_t count;
    struct plan_row rows[]; // in list order
};

// A script of the window, its normalised weight, and its sort key among the remaining scripts.
struct payout_candidate {
    uint64_t weight;
    struct hash256 order;
    const struct script *script;
};

// Working state of the split. Candidates form a heap by weight until the exact ones are removed.
struct split {
    const struct payout_spec *spec;
    struct payout_candidate *candidates;
    size_t remainder_count; // candidates[0 .. remainder_count) are not exact
    unsigned shift;         // of step 1
    uint64_t total;         // C
    uint64_t remainder;     // S
    uint64_t slots;         // m
    struct payout_plan *plan;
    uint64_t tick_seed;      // x
    uint64_t remainder_seed; // y
};

struct payout_spec payout_spec_of(const struct pool *pool, const struct header_node *prev,
                                  enum coin coin)
{
    const struct aux_chain *aux = coin == COIN_AUX ? pool->aux_chain : nullptr;
    return (struct payout_spec){
        .outputs_max = aux != nullptr ? aux->outputs : pool->outputs,
        .min_payout = aux != nullptr ? aux->min_payout : pool->min_payout,
        .subsidy = aux != nullptr ? aux->nominal_value : prev->child_subsidy,
        .pool_id = pool->id,
        .prev = prev->id,
    };
}

// Section 8, Split, step 1: normalise to 56 bits.
static void normalise(struct split *split, const struct payout_weight *weights, size_t count)
{
    struct u256 sum = u256_from_u64(0);
    for (size_t i = 0; i < count; i++)
        sum = u256_add(&sum, &weights[i].weight);
    unsigned bits = u256_bit_length(&sum);
    split->shift = bits > 56 ? bits - 56 : 0;
    for (size_t i = 0; i < count; i++) {
        struct u256 shifted = u256_shift_right(&weights[i].weight, split->shift);
        uint64_t weight = u256_low_u64(&shifted);
        if (weight == 0)
            continue;
        struct payout_candidate *candidate = &split->candidates[split->remainder_count++];
        candidate->weight = weight;
        candidate->script = &weights[i].script;
        split->total += weight;
    }
    split->remainder = split->total;
}

// Step 2, order: weight descending, then script ascending.
static bool comes_first(const struct payout_candidate *a, const struct payout_candidate *b)
{
    if (a->weight != b->weight)
        return a->weight > b->weight;
    return script_compare(a->script, b->script) < 0;
}

static void sift_down(struct payout_candidate *heap, size_t count, size_t at)
{
    for (;;) {
        size_t child = 2 * at + 1;
        if (child >= count)
            return;
        if (child + 1 < count && comes_first(&heap[child + 1], &heap[child]))
            child++;
        if (!comes_first(&heap[child], &heap[at]))
            return;
        struct payout_candidate kept = heap[at];
        heap[at] = heap[child];
        heap[child] = kept;
        at = child;
    }
}

// Step 2: m = min(K - d, floor(S * R0 / (C * min_payout)))
static uint64_t slots_left(const struct split *split)
{
    const struct payout_spec *spec = split->spec;
    u128 planned = (u128)split->remainder * spec->subsidy / ((u128)split->total * spec->min_payout);
    uint64_t free_count = spec->outputs_max - split->plan->count;
    return planned < free_count ? (uint64_t)planned : free_count;
}

static void append(struct payout_plan *plan, const struct script *script, u128 weight)
{
    u128 before = plan->count == 0 ? 0 : plan->rows[plan->count - 1].cumulative;
    plan->rows[plan->count++] = (struct plan_row){.script = *script, .cumulative = before + weight};
}

// Moves the exact scripts from the heap to the plan. They keep their own weights, which fill_plan
// may scale afterwards.
static void append_exact(struct split *split)
{
    for (size_t at = split->remainder_count / 2; at > 0; at--)
        sift_down(split->candidates, split->remainder_count, at - 1);
    while (split->remainder_count > 0) {
        split->slots = slots_left(split);
        struct payout_candidate next = split->candidates[0];
        if (split->slots < 1 || (u128)next.weight * split->slots < split->remainder)
            return;
        append(split->plan, next.script, next.weight);
        split->remainder -= next.weight;
        split->candidates[0] = split->candidates[--split->remainder_count];
        sift_down(split->candidates, split->remainder_count, 0);
    }
}

static int compare_order(const void *a, const void *b)
{
    const struct payout_candidate *left = a;
    const struct payout_candidate *right = b;
    return hash_compare(&left->order, &right->order);
}

// Step 4: order of the remaining scripts, and the random values x and y.
static void draw(struct split *split)
{
    struct sha256 sha = sha256_init_tagged("shoal/seed");
    sha256_update(&sha, split->spec->pool_id.bytes, sizeof(split->spec->pool_id.bytes));
    sha256_update(&sha, split->spec->prev.bytes, sizeof(split->spec->prev.bytes));
    struct hash256 seed = sha256_final(&sha);
    struct hash256 numbers = sha256_tagged("shoal/seed", seed.bytes, sizeof(seed.bytes));
    struct reader reader = reader_init(numbers.bytes, sizeof(numbers.bytes));
    split->tick_seed = read_u64(&reader);
    split->remainder_seed = read_u64(&reader);
    struct sha256 order = sha256_init_tagged("shoal/order");
    sha256_update(&order, seed.bytes, sizeof(seed.bytes));
    for (size_t i = 0; i < split->remainder_count; i++) {
        struct payout_candidate *candidate = &split->candidates[i];
        sha = order;
        sha256_update(&sha, candidate->script->bytes, candidate->script->size);
        candidate->order = sha256_final(&sha);
    }
    qsort(split->candidates, split->remainder_count, sizeof(split->candidates[0]), compare_order);
}

// Step 4, ticks: the script whose range contains a tick wins it and receives this weight in the
// list.
static void append_winners(struct split *split, uint64_t slots, u128 weight)
{
    u128 tick = (u128)split->tick_seed * split->remainder >> 64;
    u128 range_end = 0;
    uint64_t won = 0;
    for (size_t i = 0; i < split->remainder_count && won < slots; i++) {
        range_end += (u128)split->candidates[i].weight * slots;
        if (tick >= range_end)
            continue;
        append(split->plan, split->candidates[i].script, weight);
        tick += split->remainder;
        won++;
    }
    assert(won == slots); // no remaining weight reaches the distance between two ticks
}

// Step 4, m = 0: is q = floor(y * C * min_payout / 2^64) < S * R0? The product has up to 192 bits.
static bool remainder_is_drawn(const struct split *split)
{
    const struct payout_spec *spec = split->spec;
    struct u256 product = u256_from_u128((u128)split->total * spec->min_payout);
    product = u256_multiply_u64(&product, split->remainder_seed, nullptr);
    struct u256 q = u256_shift_right(&product, 64);
    struct u256 bound = u256_from_u128((u128)split->remainder * spec->subsidy);
    return u256_compare(&q, &bound) < 0;
}

static enum payout_branch fill_plan(struct split *split)
{
    if (split->total == 0)
        return PAYOUT_EMPTY;
    append_exact(split);
    split->plan->exact_count = split->plan->count;
    if (split->remainder_count == 0)
        return PAYOUT_ALL_EXACT;
    draw(split);
    if (split->slots >= 1) {
        // Exact scripts with weight w*m, then the winners in tick order with weight S.
        for (size_t i = 0; i < split->plan->count; i++)
            split->plan->rows[i].cumulative *= split->slots;
        append_winners(split, split->slots, split->remainder);
        return PAYOUT_SAMPLED;
    }
    if (split->plan->count == 0) {
        append_winners(split, 1, 1);
        return PAYOUT_ONE_WINNER;
    }
    if (!remainder_is_drawn(split))
        return PAYOUT_REMAINDER_MISS;
    append_winners(split, 1, 0);
    return PAYOUT_REMAINDER_HIT;
}

static struct split make_split(const struct payout_spec *spec, const struct payout_weight *weights,
                               size_t weights_count)
{
    assert(spec->outputs_max >= 1 && spec->min_payout >= 1);
    struct split split = {.spec = spec};
    // The list has at least one output and at most one per script and K in total.
    size_t room = weights_count < spec->outputs_max ? weights_count : spec->outputs_max;
    split.plan = memory_new(1, sizeof(*split.plan) + (room + 1) * sizeof(split.plan->rows[0]));
    split.plan->references = 1;
    split.plan->min_payout = spec->min_payout;
    split.plan->subsidy = spec->subsidy;
    split.candidates = memory_new(weights_count, sizeof(split.candidates[0]));
    normalise(&split, weights, weights_count);
    split.plan->branch = fill_plan(&split);
    free(split.candidates);
    split.candidates = nullptr;
    return split;
}

struct payout_plan *payout_plan_new(const struct payout_spec *spec,
                                    const struct payout_weight *weights, size_t weights_count)
{
    return make_split(spec, weights, weights_count).plan;
}

struct payout_plan *payout_plan_hold(struct payout_plan *plan)
{
    plan->references++;
    return plan;
}

void payout_plan_release(struct payout_plan *plan)
{
    if (plan != nullptr && --plan->references == 0)
        free(plan);
}

enum payout_branch payout_plan_branch(const struct payout_plan *plan)
{
    return plan->branch;
}

size_t payout_plan_count(const struct payout_plan *plan)
{
    return plan->branch == PAYOUT_EMPTY ? 1 : plan->count;
}

size_t payout_plan_exact(const struct payout_plan *plan)
{
    return plan->exact_count;
}

// floor(value * part / total), exact for every value. A share that claims an impossible value must
// fail by the rule on the value, not by an overflow here.
static uint64_t proportion(uint64_t value, u128 part, u128 total)
{
    if (value <= UINT64_C(1) << 53) // the product fits: end of section 8
        return (uint64_t)((u128)value * part / total);
    struct u256 product = u256_from_u128(part);
    struct u256 divisor = u256_from_u128(total);
    product = u256_multiply_u64(&product, value, nullptr);
    product = u256_divide(&product, &divisor, nullptr);
    return u256_low_u64(&product);
}

// Cumulative rounding (section 8) over the first `count` outputs.
static void share_out(const struct payout_plan *plan, size_t count, uint64_t value,
                      struct coinbase_output *outputs)
{
    u128 total = plan->rows[count - 1].cumulative;
    uint64_t paid = 0;
    for (size_t i = 0; i < count; i++) {
        uint64_t due = proportion(value, plan->rows[i].cumulative, total);
        outputs[i] = (struct coinbase_output){.amount = due - paid, .script = plan->rows[i].script};
        paid = due;
    }
}

size_t payout_plan_outputs(const struct payout_plan *plan, uint64_t coinbase_value,
                           const struct script *own_script, struct coinbase_output *outputs)
{
    if (plan == nullptr || plan->branch == PAYOUT_EMPTY) {
        assert(own_script != nullptr);
        outputs[0] = (struct coinbase_output){.amount = coinbase_value, .script = *own_script};
        return 1;
    }
    if (plan->branch != PAYOUT_REMAINDER_HIT) {
        share_out(plan, plan->count, coinbase_value, outputs);
        return plan->count;
    }
    // Step 4, m = 0: one winner is paid last in the list, and the exact scripts share the
    // remainder.
    size_t last = plan->count - 1;
    uint64_t amount = (uint64_t)((u128)coinbase_value * plan->min_payout / plan->subsidy);
    share_out(plan, last, coinbase_value - amount, outputs);
    outputs[last] = (struct coinbase_output){.amount = amount, .script = plan->rows[last].script};
    return plan->count;
}

size_t payout_aux_outputs(const struct payout_plan *plan, uint64_t value,
                          const struct script *own_script, struct coinbase_output *outputs)
{
    static const struct script unspendable = {.size = 1, .bytes = {0x6a}}; // OP_RETURN
    bool is_unpaid = own_script != nullptr && own_script->size == 0;
    return payout_plan_outputs(plan, value, is_unpaid ? &unspendable : own_script, outputs);
}

// The expected number of winners, divided by the weight that takes part in the draw.
static double chance_per_weight(const struct split *split)
{
    if (split->remainder == 0)
        return 0;
    if (split->slots >= 1)
        return (double)split->slots / (double)split->remainder;
    if (split->plan->exact_count == 0)
        return 1 / (double)split->remainder;
    return (double)split->spec->subsidy / (double)split->total / (double)split->spec->min_payout;
}

static int compare_lines(const void *a, const void *b)
{
    const struct payout_line *left = a, *right = b;
    return script_compare(&left->script, &right->script);
}

struct payout_line *payout_explain(const struct payout_spec *spec,
                                   const struct payout_weight *weights, size_t weights_count,
                                   uint64_t value)
{
    const struct split split = make_split(spec, weights, weights_count);
    struct payout_line *lines = memory_new(weights_count, sizeof(*lines));
    assert(split.total > 0);
    for (size_t i = 0; i < weights_count; i++) {
        struct u256 shifted = u256_shift_right(&weights[i].weight, split.shift);
        uint64_t weight = u256_low_u64(&shifted);
        lines[i] = (struct payout_line){.script = weights[i].script,
                                        .outcome = PAYOUT_NOT_DRAWN,
                                        .work = weights[i].weight,
                                        .due_sats = proportion(value, weight, split.total),
                                        .chance = (double)weight * chance_per_weight(&split)};
    }
    qsort(lines, weights_count, sizeof(*lines), compare_lines);
    struct coinbase_output *outputs = memory_new(split.plan->count, sizeof(*outputs));
    size_t count = payout_plan_outputs(split.plan, value, nullptr, outputs);
    for (size_t i = 0; i < count; i++) {
        struct payout_line *line = bsearch(&(struct payout_line){.script = outputs[i].script},
                                           lines, weights_count, sizeof(*lines), compare_lines);
        assert(line != nullptr);
        line->paid_sats = outputs[i].amount;
        line->outcome = i < split.plan->exact_count ? PAYOUT_EXACT : PAYOUT_DRAWN;
        if (line->outcome == PAYOUT_EXACT)
            line->chance = 1;
    }
    free(outputs);
    payout_plan_release(split.plan);
    return lines;
}
