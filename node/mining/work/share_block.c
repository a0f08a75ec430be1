#include "node/mining/work/share_block.h"
#include "node/coin/aux_block.h"
#include "node/mining/work/jobs.h"
#include "node/mining/work/solo.h"

// parent: the coinbase of the share.
static bool write_aux_block(const struct stratum_share *share, const struct buffer *parent,
                            struct buffer *out)
{
    const struct node_workbase *work = share->owner;
    const struct payee paid = jobs_payee(work, share->payee);
    uint8_t header[HEADER_SIZE];
    struct buffer coinbase = buffer_init(coinbase_prefix_size_max(COINBASE_OUTPUTS_MAX));
    if (share->commitment->is_solo)
        solo_aux_block(work, &paid, &coinbase, header);
    else
        mint_aux_block(work->mint, &paid, &coinbase, header);
    const struct aux_proof proof = {.coinbase = parent->data,
                                    .coinbase_size = parent->size,
                                    .branch = &work->block_template->branch,
                                    .parent = share->header};
    aux_block_write_begin(header, &proof, out);
    bool is_written =
        block_template_write_txs(work->aux_template, coinbase.data, coinbase.size, out);
    buffer_clear(&coinbase);
    return is_written;
}

bool share_block_write(const struct stratum_share *share, enum coin coin, struct buffer *out)
{
    const struct node_workbase *work = share->owner;
    const struct coinbase_end end = {&share->commitment->share_info_hash, share->extranonce,
                                     work->mint->height};
    struct buffer coinbase = buffer_init(coinbase_prefix_size_max(COINBASE_OUTPUTS_MAX) +
                                         COINBASE_EARLY_SIZE + COINBASE_TAIL_SIZE);
    coinbase_write(share->prefix, &end, &coinbase);
    bool is_written = coin == COIN_AUX
                          ? write_aux_block(share, &coinbase, out)
                          : block_template_write_block(work->block_template, share->header,
                                                       coinbase.data, coinbase.size, out);
    buffer_clear(&coinbase);
    return is_written;
}
