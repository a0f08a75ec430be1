// The payout split of protocol section 8: from the weights of a window to the list of coinbase
// outputs. A plan holds all decisions: payees, order and shares. The amounts for any coinbase value
// follow from it.
#ifndef SHOAL_SHARECHAIN_RULES_PAYOUT_H
#define SHOAL_SHARECHAIN_RULES_PAYOUT_H

#include <stddef.h>
#include <stdint.h>
#include "node/base/coin.h"
#include "node/base/encoding/hash.h"
#include "node/base/encoding/u256.h"
#include "node/coin/coinbase.h"
#include "node/coin/script.h"
#include "sharechain/headers/chain.h"
#include "sharechain/pool/pool.h"

struct payout_weight {
    struct script script;
    struct u256 weight;
};

struct payout_spec {
    uint32_t outputs_max; // K in section 8
    uint64_t min_payout;
    uint64_t subsidy; // R0 in section 8
    struct hash256 pool_id;
    struct hash256 prev;
};

enum payout_branch {
    PAYOUT_EMPTY,          // the window's sum is 0: the share's own script receives everything
    PAYOUT_ALL_EXACT,      // "all exact"
    PAYOUT_SAMPLED,        // "m>=1"
    PAYOUT_REMAINDER_HIT,  // "m0 hit"
    PAYOUT_REMAINDER_MISS, // "m0 miss"
    PAYOUT_ONE_WINNER      // "m0 d0"
};

// The spec for shares on prev. The auxiliary list has its own rules, but the same random seed.
struct payout_spec payout_spec_of(const struct pool *pool, const struct header_node *prev,
                                  enum coin coin);

struct payout_plan; // immutable; reference counted

// weights in any order; scripts must be distinct; zeros are allowed.
struct payout_plan *payout_plan_new(const struct payout_spec *spec,
                                    const struct payout_weight *weights, size_t weights_count);
struct payout_plan *payout_plan_hold(struct payout_plan *plan);
void payout_plan_release(struct payout_plan *plan);
enum payout_branch payout_plan_branch(const struct payout_plan *plan);
// Number of outputs; 1 for PAYOUT_EMPTY.
size_t payout_plan_count(const struct payout_plan *plan);
// Number of exact outputs. They come first and are paid by every block.
size_t payout_plan_exact(const struct payout_plan *plan);
// The outputs for a coinbase value; returns their number. outputs must hold payout_plan_count
// entries. plan is nullptr for a detached share. If the plan has no payee, own_script receives
// everything; otherwise it may be nullptr.
size_t payout_plan_outputs(const struct payout_plan *plan, uint64_t coinbase_value,
                           const struct script *own_script, struct coinbase_output *outputs);
// Like payout_plan_outputs, for the auxiliary chain. If own_script would be paid and is empty, the
// output cannot be spent.
size_t payout_aux_outputs(const struct payout_plan *plan, uint64_t value,
                          const struct script *own_script, struct coinbase_output *outputs);

// These values are stored on disk, so they must not change.
enum payout_outcome { PAYOUT_NOT_DRAWN, PAYOUT_DRAWN, PAYOUT_EXACT, PAYOUT_OUTCOMES_COUNT };

// The result of the split for one script.
struct payout_line {
    struct script script;
    enum payout_outcome outcome;
    struct u256 work;
    uint64_t due_sats; // its part of the value, rounded down
    uint64_t paid_sats;
    double chance; // probability of getting an output, before the draw
};
// One line per weight, by ascending script. The weights must not sum to 0. Free the result.
struct payout_line *payout_explain(const struct payout_spec *spec,
                                   const struct payout_weight *weights, size_t weights_count,
                                   uint64_t value);

#endif
