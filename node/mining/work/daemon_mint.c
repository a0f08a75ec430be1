#include "node/mining/work/daemon_mint.h"
#include <assert.h>

enum mint_result daemon_mint(struct sharechain *chain, struct mint_spec spec,
                             const struct block_template *block_template, struct mint **result)
{
    // The status reads the pool's targets from the mint, so they come from a good header.
    const struct header_chain *headers = sharechain_headers(chain);
    const struct header_node *good = header_chain_find(headers, &block_template->prev);
    if (good == nullptr)
        good = header_chain_best(headers);
    spec.prev = good->id;
    spec.coinbase_value = good->child_subsidy;
    assert(spec.is_alone); // the pool would refuse shares with these rules
    enum mint_result outcome = sharechain_mint(chain, &spec, result);
    if (outcome != MINT_OK)
        return outcome;
    struct mint *mint = *result;
    mint->prev = block_template->prev;
    mint->height = block_template->height;
    mint->coinbase_value = block_template->coinbase_value;
    mint->header_bits = block_template->bits;
    mint->header_time_min = block_template->min_time;
    if (mint->header_time_max < mint->header_time_min)
        mint->header_time_max = mint->header_time_min;
    return MINT_OK;
}
