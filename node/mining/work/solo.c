#include "node/mining/work/solo.h"

enum mint_result solo_mint_by_template(struct sharechain *chain, struct mint_spec spec,
                                       const struct block_template *block_template,
                                       struct mint **result)
{
    // The status reads the pool's targets from the mint, so they come from a good header.
    const struct header_chain *headers = sharechain_headers(chain);
    const struct header_node *good = header_chain_find(headers, &block_template->prev);
    if (good == NULL)
        good = header_chain_best(headers);
    spec.prev = good->id;
    spec.coinbase_value = good->child_subsidy;
    spec.is_alone = true;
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
        .witness_commitment = mint->has_witness ? &mint->witness_commitment : NULL,
        .is_solo = true,
        .is_final = chain->fast_time != 0, // valid whenever the daemon changes to fast blocks
    };
    if (payee->aux.size > 0) {
        struct buffer coinbase;
        buffer_init_fixed(&coinbase, bytes, sizeof(bytes));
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
    *commitment =
        (struct stratum_commitment){.time_max = work->mint->header_time_max, .is_solo = true};
    write_prefix(chain, work, payee, prefix);
}
