#include "node/mining/work/merged.h"
#include <assert.h>
#include "node/io/start_check.h"
#include "node/mining/daemons/daemons.h"
#include "node/base/limits.h"
#include "node/base/telemetry/log_limit.h"
#include "node/coin/pow/target.h"
#include "node/mining/swarm/swarm.h"
#include "stratum/stratum.h"

#define AWAITED_MS 5000

static void forget_template(struct node_merged *merged)
{
    block_template_release(merged->block_template);
    merged->block_template = nullptr;
}

void merged_await(struct node_merged *merged)
{
    if (merged->core->pool->aux_chain != nullptr)
        merged->awaited_until = mono_after(net_loop_now(merged->core->loop).mono, AWAITED_MS);
}

bool merged_open(struct node_merged *merged, struct error *error)
{
    const struct aux_chain *aux = merged->core->pool->aux_chain;
    bool is_named = daemons_are_named(merged->daemons);
    if (aux == nullptr)
        return start_check_aux_daemon(merged->core->config, merged->core->pool, error);
    if (!is_named && !config_borrows(merged->core->config))
        log_event(merged->core->log, LOG_WARN, "merged",
                  "no daemon of the auxiliary chain: miners earn the pool's own coin only",
                  LOG_TEXT("aux_chain", aux->params.name),
                  LOG_TEXT("what_to_do",
                           "start a daemon of that chain on this machine, or set aux-daemon; the "
                           "node keeps looking"));
    return daemons_open(merged->daemons, error);
}

void merged_continue(struct node_merged *merged, struct block_template *block_template)
{
    swarm_aux_tip(merged->swarm, &block_template->prev, block_template->bits);
    merged->block_template = block_template_hold(block_template);
    merged->served = block_template->prev;
}

void merged_close(struct node_merged *merged)
{
    forget_template(merged);
}

void merged_set_template(struct node_merged *merged, struct block_template *block_template,
                         bool is_new_block)
{
    forget_template(merged);
    if (block_template == nullptr)
        return;
    merged->block_template = block_template_hold(block_template);
    if (!is_new_block)
        return;
    swarm_aux_tip(merged->swarm, &block_template->prev, block_template->bits);
    char prev[65];
    hash_to_display(&block_template->prev, prev);
    log_event(merged->core->log, LOG_INFO, "merged", "new block of the auxiliary chain",
              LOG_I64("height", block_template->height), LOG_TEXT("prev", prev),
              LOG_U64("transactions", block_template->txs_count),
              LOG_U64("value_sats", block_template->coinbase_value));
}

bool merged_work(struct node_merged *merged, struct aux_work *aux)
{
    const struct block_template *block_template = merged->block_template;
    if (block_template == nullptr)
        return false;
    if (block_template->branch.count > AUX_BRANCH_MAX) {
        if (log_take_turn(&merged->log_again_at, net_loop_now(merged->core->loop)))
            log_event(merged->core->log, LOG_ERROR, "merged",
                      "too many transactions in the template of the auxiliary chain",
                      LOG_U64("transactions", block_template->txs_count));
        return false;
    }
    *aux = (struct aux_work){
        .version = block_template->version | AUX_VERSION_AUXPOW,
        .prev = block_template->prev,
        .time = block_template->time,
        .bits = block_template->bits,
        .height = (uint32_t)block_template->height,
        .value = block_template->coinbase_value,
        .branch = block_template->branch,
    };
    return true;
}

void merged_serve(struct node_merged *merged, const struct block_template *block_template,
                  struct stratum_work *work)
{
    if (block_template == nullptr)
        return;
    bool is_good = target_expand(block_template->bits, &work->aux_target);
    assert(is_good); // every template has valid bits
    work->is_urgent = !hash_equal(&merged->served, &block_template->prev);
    merged->served = block_template->prev;
}

void merged_log_refusal(struct node_merged *merged)
{
    if (log_take_turn(&merged->log_again_at, net_loop_now(merged->core->loop)))
        log_event(merged->core->log, LOG_ERROR, "merged",
                  "no template of the auxiliary chain, disconnecting miners with an address there",
                  LOG_TEXT("what_to_do", "check the daemon of aux-daemon; with aux-required = 0 "
                                         "miners continue and earn the pool's own coin only"));
}

void merged_block_arrived(struct node_merged *merged, const struct hash256 *share,
                          const struct chain_block *block)
{
    struct reader reader = reader_init(block->data, block->size);
    struct aux_txs txs = {.count = (size_t)read_varint(&reader)};
    txs.bytes = reader.at;
    txs.size = reader.left;
    struct buffer whole = buffer_init(LIMIT_RPC_REPLY_SIZE);
    if (sharechain_aux_block(merged->core->sharechain, share, &txs, &whole) == FOUND_YES) {
        char hash[65];
        struct hash256 id = header_id(whole.data);
        log_event(merged->core->log, LOG_INFO, "merged",
                  "auxiliary block received from peer, submitting to daemons",
                  LOG_TEXT("hash", hash_to_display(&id, hash)), LOG_U64("bytes", whole.size));
        merged->blocks_arrived++;
        daemons_submit_block(merged->daemons, &id, whole.data, whole.size);
    }
    buffer_clear(&whole);
}
