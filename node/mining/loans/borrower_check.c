#include "node/mining/loans/borrower_check.h"
#include <stdlib.h>
#include "node/coin/pow/target.h"

// Shares may earn no credit if their prev is behind the best header by the work of this many
// levels. A smaller lag is tolerated, because the best header may belong to a withheld or invalid
// block.
#define BEHIND_LEVELS_MAX 3
#define VERSION_MIN       4    // BIP 65
#define AUX_TIME_OFF_S    7200 // daemons refuse later blocks
// Dogecoin's difficulty is about 0.4 times Litecoin's. With far easier bits, miners would get a
// lower difficulty, and each of their shares would be recorded and handed over as a block.
#define AUX_EASIER_BITS 6
// How far the clocks of lender and borrower may differ at the mark of easy blocks.
#define MARK_SLACK_S 60

static bool follows_own_rules(const struct sharechain *chain, const struct header_node *prev,
                              const struct block_template *lent)
{
    const struct pool *pool = sharechain_pool(chain);
    return lent->height == prev->height + 1 && lent->version >= VERSION_MIN &&
           lent->version <= INT32_MAX &&
           lent->bits == header_chain_required_bits(sharechain_headers(chain), prev, lent->time) &&
           share_value_is_valid(prev->child_subsidy, lent->coinbase_value) &&
           (!lent->has_witness || chain_has_segwit(pool->chain));
}

// True if this header is known, and too far behind the best one to mine on.
static bool borrower_check_is_old(const struct sharechain *chain, const struct hash256 *prev)
{
    const struct header_chain *headers = sharechain_headers(chain);
    const struct header_node *node = header_chain_find(headers, prev);
    if (node == nullptr)
        return header_chain_has(headers, prev); // it has left memory
    return header_node_leads(header_chain_best(headers), node, BEHIND_LEVELS_MAX);
}

// Jobs stay on the template's side of the mark of easy blocks. A time far after the clock would
// make their blocks invalid, and one far before it would leave miners no room to roll.
static bool fits_clock(const struct header_chain *headers, const struct header_node *prev,
                       const struct block_template *lent, int64_t clock)
{
    int64_t mark = header_chain_easy_mark(headers, prev);
    if (lent->time > mark)
        return clock + MARK_SLACK_S > mark;
    return clock <= mark || (clock - MARK_SLACK_S <= mark && lent->min_time <= mark);
}

static struct loan_check check_own(const struct borrower_evidence *evidence,
                                   const struct block_template *lent)
{
    const struct header_chain *headers = sharechain_headers(evidence->chain);
    const struct header_node *prev = header_chain_find(headers, &lent->prev);
    if (borrower_check_is_old(evidence->chain, &lent->prev))
        return (struct loan_check){.verdict = LOAN_UNUSABLE};
    if (prev == nullptr && header_chain_verdict(headers, &lent->prev) != VERDICT_INVALID)
        return (struct loan_check){.verdict = LOAN_LACKS_HEADER, .prev = lent->prev};
    if (prev == nullptr || !follows_own_rules(evidence->chain, prev, lent))
        return (struct loan_check){.verdict = LOAN_INVALID};
    const struct header_node *best = header_chain_best(headers);
    if (!fits_clock(headers, prev, lent, wall_seconds(evidence->now.wall)))
        return (struct loan_check){.verdict = LOAN_UNUSABLE};
    bool is_behind = u256_compare(&prev->chainwork, &best->chainwork) < 0;
    return (struct loan_check){.verdict = is_behind ? LOAN_BEHIND : LOAN_CURRENT,
                               .prev = lent->prev,
                               .rank = prev->chainwork};
}

static bool is_far_too_easy(const struct sharechain *chain, uint32_t aux_bits)
{
    struct u256 own, aux;
    if (!target_expand(header_chain_best(sharechain_headers(chain))->usual_bits, &own) ||
        !target_expand(aux_bits, &aux))
        return true;
    aux = u256_shift_right(&aux, AUX_EASIER_BITS);
    return u256_compare(&aux, &own) > 0;
}

// A new tip replaces the one that no template has named for the longest time.
static struct seen_tip *get_tip(struct lent_aux_tips *tips, const struct hash256 *prev,
                                struct now now)
{
    struct seen_tip *oldest = &tips->seen[0];
    for (size_t i = 0; i < AUX_TIPS_MAX; i++) {
        if (hash_equal(&tips->seen[i].prev, prev))
            return &tips->seen[i];
        if (tips->seen[i].last_at.ms < oldest->last_at.ms)
            oldest = &tips->seen[i];
    }
    *oldest = (struct seen_tip){.prev = *prev, .first_at = now.mono};
    return oldest;
}

bool borrower_check_is_stalled(const struct borrower_evidence *evidence, const struct hash256 *prev)
{
    struct seen_tip *tip = get_tip(evidence->aux_tips, prev, evidence->now);
    tip->last_at = evidence->now.mono;
    return !chain_is_toy(sharechain_pool(evidence->chain)->chain) &&
           mono_is_due(mono_after(tip->first_at, AUX_TIP_AGE_MAX_MS), evidence->now);
}

static enum loan_verdict check_aux(const struct borrower_evidence *evidence,
                                   const struct block_template *lent)
{
    const struct aux_chain *aux = sharechain_pool(evidence->chain)->aux_chain;
    if (aux == nullptr || lent->has_witness || lent->branch.count > AUX_BRANCH_MAX ||
        hash_is_zero(&lent->prev) ||
        !share_value_is_valid(aux->nominal_value, lent->coinbase_value))
        return LOAN_INVALID;
    if (llabs(wall_seconds(evidence->now.wall) - lent->time) > AUX_TIME_OFF_S ||
        is_far_too_easy(evidence->chain, lent->bits) ||
        borrower_check_is_stalled(evidence, &lent->prev))
        return LOAN_UNUSABLE;
    return lent->height < evidence->aux_height ? LOAN_BEHIND : LOAN_CURRENT;
}

struct loan_check borrower_check(const struct borrower_evidence *evidence, enum coin coin,
                                 const struct block_template *block_template)
{
    if (coin == COIN_OWN)
        return check_own(evidence, block_template);
    return (struct loan_check){.verdict = check_aux(evidence, block_template),
                               .rank = u256_from_u64((uint64_t)block_template->height)};
}
