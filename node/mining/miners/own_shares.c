#include "node/mining/miners/own_shares.h"
#include <stdio.h>
#include <string.h>
#include "node/coin/aux_check.h"
#include "node/coin/block_payouts.h"
#include "node/coin/pow/target.h"
#include "node/mining/loans/borrower.h"
#include "node/mining/work/coin_mining.h"
#include "node/base/limits.h"
#include "node/base/telemetry/log_limit.h"
#include "node/mining/work/jobs.h"
#include "node/mining/work/share_block.h"
#include "node/mining/stopwatch.h"
#include "node/mining/swarm/swarm.h"
#include "node/mining/work/work.h"

static void begin_trace(struct node_own_shares *own, const struct stratum_share *found,
                        const struct ledger_block *block)
{
    const struct node_workbase *work = found->owner;
    bool is_aux = block->coin == COIN_AUX;
    const struct trace_block traced = {
        block->coin, block->id, block->height,
        work_template_source(is_aux ? work->aux_template : work->block_template)};
    size_t answers_count =
        traced.source == TRACE_LENDER ? 1 : daemons_count(&own->coins[block->coin].daemons);
    stopwatch_block_found(own->stopwatch, &traced, answers_count, found->is_grain);
}

// Completes the block and adds it to the ledger. Its outputs are those of the job: a share that
// misses the grain target can be a block, too.
static struct ledger_block *note_block(struct node_own_shares *own,
                                       const struct stratum_share *found, struct ledger_block facts)
{
    const struct node_workbase *work = found->owner;
    const struct payee paid = jobs_payee(work, found->payee);
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    struct ledger_block *block = &facts;
    char text[65];
    block->payout_script = found->payee->payout;
    block->is_link = found->is_link;
    block->is_solo = found->commitment->is_solo;
    block->outputs = outputs;
    if (!block->is_solo)
        block->outputs_count = mint_outputs(work->mint, block->coin, &paid, outputs);
    block->find.found_at = wall_seconds(net_loop_now(own->core->loop).wall);
    block->find.found_ns = own->last_ns;
    block->find.solo_text = work->solo_text;
    begin_trace(own, found, block);
    snprintf(block->find.user, sizeof(block->find.user), "%s", found->user);
    block->share = header_id(found->header);
    // The finder may be a guest. If it is not, the books make the pair an own one.
    if (block->coin == COIN_AUX)
        pair_book_add_foreign(ledger_pairs(own->coins[COIN_AUX].blocks.books->ledger), &paid);
    hash_to_display(&block->id, text);
    if (block->coin == COIN_AUX)
        log_event(own->core->log, LOG_INFO, "found", "block of the auxiliary chain found",
                  LOG_TEXT("chain", own->core->pool->aux_chain->params.name),
                  LOG_I64("height", block->height), LOG_TEXT("hash", text),
                  LOG_TEXT("user", found->user), LOG_U64("value_sats", block->value_sats),
                  LOG_BOOL("solo", block->is_solo));
    else
        log_event(own->core->log, LOG_INFO, "found", "block found",
                  LOG_I64("height", block->height), LOG_TEXT("hash", text),
                  LOG_TEXT("user", found->user), LOG_U64("value_sats", block->value_sats),
                  LOG_BOOL("solo", block->is_solo));
    return blocks_add(&own->coins[block->coin].blocks, block);
}

// Sends a block to the source of its template. False if that is a lender: the bytes then lack the
// transactions, so the node can neither keep nor relay the block.
static bool submit(struct node_own_shares *own, const struct node_workbase *work, enum coin coin,
                   const struct buffer *bytes)
{
    struct borrowed_block block = {.coin = coin,
                                   .block_template =
                                       coin == COIN_AUX ? work->aux_template : work->block_template,
                                   .bytes = {bytes->data, bytes->size}};
    block.id = header_id(bytes->data);
    const struct node_daemons *daemons = &own->coins[coin].daemons;
    bool is_borrowed = block_template_is_borrowed(block.block_template);
    if (is_borrowed)
        borrower_hand_over(own->borrower, &block);
    if (block_template_needs_lender(block.block_template))
        return false;
    // A daemon may have returned since the job of an empty block was made.
    if (!is_borrowed || daemons_are_current(daemons))
        daemons_submit_block(daemons, &block.id, bytes->data, bytes->size);
    return true;
}

static void log_fault(struct node_own_shares *own, const struct buffer *block,
                      const struct stratum_share *found)
{
    const char *fault = aux_block_fault(block->data, block->size, &found->hash);
    if (fault != nullptr)
        log_event(own->core->log, LOG_ERROR, "found", "own auxiliary block is invalid",
                  LOG_TEXT("reason", fault),
                  LOG_TEXT("what_to_do", "this is a bug in shoal; please report it with the log"));
}

// The id of an auxiliary block does not depend on the share that proves it, so several shares can
// find the same one. The second proof is of use only if the daemons have refused the first. Returns
// whether the block was submitted.
static bool submit_aux_block(struct node_own_shares *own, const struct node_workbase *work,
                             const struct stratum_share *found)
{
    bool is_news = false;
    struct buffer bytes = buffer_init(LIMIT_RPC_REPLY_SIZE);
    if (share_block_write(found, COIN_AUX, &bytes)) {
        struct hash256 txid = {};
        struct hash256 id = header_id(bytes.data);
        struct ledger_block *block =
            ledger_find(own->coins[COIN_AUX].blocks.books->ledger, COIN_AUX, &id);
        bool is_first = block == nullptr || !block_is_found_here(block);
        is_news = is_first || block_is_refused(block);
        bool is_whole = is_news && submit(own, work, COIN_AUX, &bytes);
        if (is_whole)
            log_fault(own, &bytes, found);
        block_payouts_txid(bytes.data, bytes.size, true, &txid);
        if (is_first)
            block =
                note_block(own, found,
                           (struct ledger_block){.coin = COIN_AUX,
                                                 .id = id,
                                                 .txid = txid,
                                                 .height = work->aux_template->height,
                                                 .time = work->mint->aux_work.time,
                                                 .value_sats = work->aux_template->coinbase_value,
                                                 .find.aux_script = found->payee->aux});
        if (is_whole)
            blocks_keep(&own->coins[COIN_AUX].blocks, block, bytes.data, bytes.size);
    } else {
        log_plain(own->core->log, LOG_ERROR, "found", "found block is too large, not submitted");
    }
    buffer_clear(&bytes);
    return is_news;
}

// Leaves the encoded block in `bytes`, if it is whole.
static void submit_block(struct node_own_shares *own, const struct node_workbase *work,
                         const struct stratum_share *found, const struct hash256 *id,
                         struct buffer *bytes)
{
    bool is_written = share_block_write(found, COIN_OWN, bytes);
    bool is_whole = is_written && submit(own, work, COIN_OWN, bytes);
    if (!is_written)
        log_plain(own->core->log, LOG_ERROR, "found", "found block is too large, not submitted");
    // The header has its proof of work, so the next work need not wait until the daemon announces
    // it. The header of a borrowed block is not added: peers may withhold that block, and its
    // header would then make all honest peers look behind.
    if (!block_template_is_borrowed(work->block_template))
        sharechain_add_header(own->core->sharechain, found->header);
    struct hash256 txid;
    struct header header = header_decode(found->header);
    coinbase_txid(found->prefix,
                  &(struct coinbase_end){&found->commitment->share_info_hash, found->extranonce,
                                         work->mint->height},
                  &txid);
    struct ledger_block *block =
        note_block(own, found,
                   (struct ledger_block){.id = *id,
                                         .txid = txid,
                                         .height = work->mint->height,
                                         .time = header.time,
                                         .value_sats = work->mint->coinbase_value});
    if (is_whole)
        blocks_keep(&own->coins[COIN_OWN].blocks, block, bytes->data, bytes->size);
    else
        buffer_reset(bytes);
}

// An own share is valid by construction. If it is refused, the node and the protocol disagree.
static void add_to_chain(struct node_own_shares *own, const struct node_workbase *work,
                         const struct stratum_share *found, const struct hash256 *id)
{
    struct share_info info;
    struct share share;
    jobs_share_info(work, found->payee, found->commitment, &info);
    mint_share(work->mint, &info, &share);
    share.branch = work->block_template->branch;
    share.is_early = found->prefix->is_early;
    memcpy(share.header, found->header, HEADER_SIZE);
    memcpy(share.extranonce, found->extranonce, sizeof(share.extranonce));
    struct buffer encoded = BUFFER_ON_STACK(SHARE_SIZE_MAX);
    share_encode(&share, &encoded);
    struct share_arrival arrival = {
        .source = SHARECHAIN_OWN,
        .bytes = encoded.data,
        .size = encoded.size,
        .body = found->is_link ? work->mint->body : nullptr,
        .body_size = work->mint->body_size,
        .share = &share,
        .id = id,
        .pow = &found->hash,
        .mint = work->mint,
    };
    own->count++;
    own->links += found->is_link ? 1 : 0;
    if (sharechain_add_share(own->core->sharechain, &arrival) == VERDICT_VALID)
        return;
    log_event(own->core->log, LOG_ERROR, "found", "own share failed local validation",
              LOG_TEXT("user", found->user), LOG_U64("link_height", share.info.link_height),
              LOG_TEXT("what_to_do", "this is a bug in shoal; please report it with the log"));
}

static void begin_surge(struct node_own_shares *own, struct now now)
{
    work_want(own->work); // the present work may last another 30 s
    if (log_take_turn(&own->surge_log_again_at, now))
        log_event(own->core->log, LOG_WARN, "found",
                  "hashrate far above the pool's target, only part of the work is credited",
                  LOG_TEXT("what_to_do", "nothing; the target adapts within about ten minutes"));
}

static bool is_kept(struct node_own_shares *own, const struct stratum_share *found)
{
    const struct node_workbase *work = found->owner;
    struct surge *surge = &own->work->surge;
    const struct now now = net_loop_now(own->core->loop);
    const struct u256 hash = target_of_hash(&found->hash);
    const struct surge_share share = {u256_to_double(&found->commitment->grain_target),
                                      u256_to_double(&hash)};
    bool was_on = surge_is_on(surge, work->mint, now.mono);
    if (!surge_keeps(surge, own->core->pool, share, now.mono))
        return false;
    if (!was_on && surge_is_on(surge, work->mint, now.mono))
        begin_surge(own, now);
    return true;
}

uint64_t own_share_found(struct node_own_shares *own, const struct stratum_share *found)
{
    bool wanted_work = own->work->is_wanted;
    const struct node_workbase *work = found->owner;
    struct hash256 id;
    own->last_ns = stopwatch_share_found(own->stopwatch);
    if (own->core->pool->chain->pow == POW_SHA256D)
        id = found->hash; // with SHA256d, the proof of work is the id
    else
        id = header_id(found->header);
    bool is_new_aux_block = found->is_aux_block && submit_aux_block(own, work, found);
    // Peers need the share of a block, so a surge never drops it.
    if (found->is_grain && !found->is_block && !is_new_aux_block && !is_kept(own, found))
        return STRATUM_NOT_KEPT;
    struct buffer block = buffer_init(LIMIT_RPC_REPLY_SIZE);
    if (found->is_block)
        submit_block(own, work, found, &id, &block);
    if (found->is_grain)
        add_to_chain(own, work, found, &id);
    const struct chain_block own_block = {COIN_OWN, block.data, block.size};
    if (block.size > 0)
        swarm_block_found(own->swarm, &id, &own_block);
    // The auxiliary block is relayed second, because a block of the pool's own coin is rarer.
    if (is_new_aux_block && !block_template_is_borrowed(work->aux_template))
        blocks_relay_aux(own->swarm, &id, work->aux_template);
    if (block.size > 0 && !wanted_work)
        work_leave_to_next_block(own->work);
    buffer_clear(&block);
    own->wants_commit = true;
    // A block is committed at once. A solo block has its record, but no share in the chain.
    uint64_t sequence = found->is_block || is_new_aux_block
                            ? store_flush(own->core->store)
                            : sharechain_sequence(own->core->sharechain);
    return store_will_commit(own->core->store, sequence) ? sequence : 0;
}

bool own_shares_take_commit(struct node_own_shares *own)
{
    bool wants_commit = own->wants_commit;
    own->wants_commit = false;
    return wants_commit;
}
