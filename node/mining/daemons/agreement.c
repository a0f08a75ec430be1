#include "node/mining/daemons/agreement.h"
#include "node/mining/daemons/chain_behind.h"

// True if the next block is a fast one by the pool's rules (time) or by the daemon's (lower
// subsidy). A template's min_time follows the median time of its prev.
static bool is_fast_for_either(const struct chain_params *chain,
                               const struct block_template *newest)
{
    return newest->min_time > chain->fast_time ||
           newest->coinbase_value < chain_subsidy(chain, PACE_USUAL, newest->height);
}

// True if the template has the bits and subsidy that the pool expects. A larger coinbase value also
// passes, because the pool's blocks may have any value above the subsidy.
static bool follows(const struct header_chain *headers, const struct header_node *prev,
                    const struct block_template *newest)
{
    return newest->bits == header_chain_required_bits(headers, prev, newest->time) &&
           newest->coinbase_value >= prev->child_subsidy;
}

// A daemon never joins a branch of the other pace, so waiting does not help. The lead is measured
// in work: heights say nothing across paces, and one stray slow header is only one level.
static bool agrees(const struct header_chain *headers, const struct header_node *prev,
                   const struct block_template *newest)
{
    const struct header_node *best = header_chain_best(headers);
    if (!pace_is_set(prev->pace) || prev->pace.stays_slow == best->pace.stays_slow ||
        !header_node_leads(best, prev, BEHIND_LEVELS))
        return follows(headers, prev, newest);
    // A slow template on U has the pace of the best branch. Its daemon merely lacks blocks.
    return header_is_last_slow(prev) && !follows(headers, prev, newest);
}

void agreement_judge(struct agreement *agreement, const struct node_core *core,
                     struct backend *backend, const struct block_template *newest)
{
    const struct chain_params *chain = core->pool->chain;
    if (chain->fast_time == 0 || newest->is_provisional)
        return;
    const struct header_chain *headers = sharechain_headers(core->sharechain);
    const struct header_node *prev = header_chain_find(headers, &newest->prev);
    if (prev == NULL && !hash_equal(&newest->prev, &agreement->refused_tip))
        return;
    bool is_same = prev != NULL && agrees(headers, prev, newest);
    bool differs = !is_same && is_fast_for_either(chain, newest);
    agreement->state = differs ? AGREEMENT_DIFFERS : is_same ? AGREEMENT_SAME : AGREEMENT_UNKNOWN;
    if (backend != NULL)
        backend_set_disagreement(backend, newest, differs);
}
