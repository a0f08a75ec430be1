#include "node/mining/self_check/sample.h"
#include <stdio.h>
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/mining/work/jobs.h"

struct self_check_sample *self_check_sample_new(const struct stratum_share *share)
{
    const struct node_workbase *base = share->owner;
    const struct coinbase_prefix *prefix = share->prefix;
    struct self_check_sample *sample = memory_new(1, sizeof(*sample));
    *sample = (struct self_check_sample){.share = *share,
                                         .base = *base,
                                         .payee = *share->payee,
                                         .commitment = *share->commitment,
                                         .prefix = *prefix};
    mint_hold(base->mint);
    block_template_hold(base->block_template);
    if (base->aux_template != nullptr)
        block_template_hold(base->aux_template);
    struct buffer *bytes = &sample->base.prefix;
    *bytes = buffer_init((size_t)prefix->head_size + prefix->remainder_size);
    write_bytes(bytes, prefix->head, prefix->head_size);
    write_bytes(bytes, prefix->remainder, prefix->remainder_size);
    sample->prefix.head = bytes->data;
    sample->prefix.remainder = bytes->data + prefix->head_size;
    snprintf(sample->user, sizeof(sample->user), "%s", share->user);
    sample->share.user = sample->user;
    sample->share.owner = &sample->base;
    sample->share.payee = &sample->payee;
    sample->share.commitment = &sample->commitment;
    sample->share.prefix = &sample->prefix;
    return sample;
}

// As the Stratum engine does it: a job's own bytes replace the prefix of the work, or its head.
static void choose_prefix(const struct node_workbase *base, const struct buffer *own,
                          struct coinbase_prefix *prefix)
{
    struct coinbase_prefix shared;
    coinbase_prefix_init(&shared, base->prefix.data, base->prefix.size, false);
    *prefix = shared;
    if (own->size > 0)
        coinbase_prefix_init(prefix, own->data, own->size, false);
    if (prefix->remainder_size == 0)
        coinbase_prefix_join(prefix, own->data, &shared);
}

static void write_header(struct stratum_share *share)
{
    const struct node_workbase *base = share->owner;
    const struct block_template *block_template = base->block_template;
    const struct coinbase_end end = {&share->commitment->share_info_hash, share->extranonce,
                                     base->mint->height};
    struct header header = {.version = block_template->version,
                            .prev = block_template->prev,
                            .time = work_time(base),
                            .bits = block_template->bits};
    struct hash256 txid;
    coinbase_txid(share->prefix, &end, &txid);
    header.merkle_root = merkle_branch_root(&block_template->branch, &txid);
    header_encode(&header, share->header);
}

struct self_check_sample *self_check_sample_new_fresh(struct node_work *work, enum coin coin)
{
    struct node_workbase *base = work_draft(work, coin);
    if (base == nullptr)
        return nullptr;
    // This script is valid on every chain. It is never paid, as the block has no proof of work.
    const struct script script = script_p2pkh((const uint8_t[20]){});
    const struct payee payee = jobs_payee(base, &(struct payee){script, script});
    static const struct team no_team;
    const struct stratum_job_request request = {
        .owner = base, .payee = &payee, .team = &no_team, .hashrate = 1};
    struct stratum_commitment commitment = {};
    struct coinbase_prefix prefix;
    struct stratum_share share = {
        .user = "", .owner = base, .payee = &payee, .commitment = &commitment, .prefix = &prefix};
    struct self_check_sample *sample = nullptr;
    struct buffer own = BUFFER_ON_STACK(STRATUM_OWN_PREFIX_MAX);
    if (jobs_commitment(work, &request, &commitment, &own)) {
        choose_prefix(base, &own, &prefix);
        write_header(&share);
        sample = self_check_sample_new(&share);
        sample->is_fresh = true;
    }
    work_released(nullptr, base);
    return sample;
}

void self_check_sample_free(struct self_check_sample *sample)
{
    if (sample == nullptr)
        return;
    work_clear_base(&sample->base);
    free(sample);
}
