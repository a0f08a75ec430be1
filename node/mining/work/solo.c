#include "node/mining/work/solo.h"

void solo_aux_block(const struct node_workbase *work, const struct payee *payee,
                    struct buffer *coinbase, uint8_t header[HEADER_SIZE])
{
    aux_block_make_solo(&work->mint->aux_work, &payee->aux, coinbase, header);
}

static void write_prefix(const struct chain_params *chain, const struct node_workbase *work,
                         const struct payee *payee, struct buffer *out)
{
    const struct mint *mint = work->mint;
    const struct coinbase_output output = {mint->coinbase_value, payee->payout};
    uint8_t bytes[STRATUM_OWN_PREFIX_MAX], header[HEADER_SIZE], commitment[COINBASE_AUX_SIZE];
    struct coinbase_spec spec = {
        .height = mint->height,
        .outputs = &output,
        .outputs_count = 1,
        .witness_commitment = mint->has_witness ? &mint->witness_commitment : nullptr,
        .is_solo = true,
        .is_final = chain->fast_time != 0, // valid whenever the daemon changes to fast blocks
    };
    if (payee->aux.size > 0) {
        struct buffer coinbase = buffer_init_fixed(bytes, sizeof(bytes));
        solo_aux_block(work, payee, &coinbase, header);
        aux_commitment(header, commitment);
        spec.aux = commitment;
    }
    coinbase_write_prefix(&spec, out);
}

void solo_commitment(const struct chain_params *chain, const struct node_workbase *work,
                     const struct payee *payee, struct stratum_commitment *commitment,
                     struct buffer *prefix)
{
    // The salt makes the coinbases of two workbases differ. A hash of the mint would do that too,
    // but peers could then tell which node found the block.
    *commitment = (struct stratum_commitment){.share_info_hash = work->solo_salt,
                                              .time_max = work->mint->header_time_max,
                                              .is_solo = true};
    write_prefix(chain, work, payee, prefix);
}
