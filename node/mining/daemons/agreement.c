#include "node/mining/daemons/agreement.h"
#include "node/io/net/loop.h"
#include "node/mining/daemons/chain_behind.h"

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
static bool trails_other_pace(const struct header_node *best, const struct header_node *prev)
{
    return pace_is_set(prev->pace) && prev->pace.stays_slow != best->pace.stays_slow &&
           header_node_leads(best, prev, BEHIND_LEVELS);
}

void agreement_judge(struct agreement *agreement, const struct node_core *core,
                     struct backend *backend, const struct block_template *newest)
{
    const struct chain_params *chain = core->pool->chain;
    if (chain->fast_time == 0 || newest->is_provisional)
        return;
    const struct header_chain *headers = sharechain_headers(core->sharechain);
    const struct header_node *prev = header_chain_find(headers, &newest->prev);
    if (prev == nullptr && !hash_equal(&newest->prev, &agreement->refused_tip))
        return;
    const struct header_node *best = header_chain_best(headers);
    bool has_rules = prev != nullptr && follows(headers, prev, newest);
    bool is_same = has_rules && !trails_other_pace(best, prev);
    agreement->is_slow_on_u = prev != nullptr && !has_rules && header_is_last_slow(prev);
    // The header of the next block may come before its template, so the lag must last a minute.
    bool is_left =
        agreement->is_slow_on_u && best->pace.stays_slow &&
        header_node_ancestor(best, prev->height) == prev &&
        (best->parent != prev || wall_seconds(net_loop_now(core->loop).wall) - best->time >= 60);
    agreement->slow_height = is_left ? best->height : 0;
    bool is_fast_for_pool = newest->min_time > chain->fast_time; // prev's median time plus one
    bool differs =
        !is_same && (is_fast_for_pool || !block_template_has_pace(newest, chain, PACE_USUAL));
    agreement->state = differs ? AGREEMENT_DIFFERS : is_same ? AGREEMENT_SAME : AGREEMENT_UNKNOWN;
    if (backend != nullptr)
        backend_set_disagreement(backend, newest, differs);
}
