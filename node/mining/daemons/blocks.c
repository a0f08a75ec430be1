#include "node/mining/daemons/blocks.h"
#include <stdio.h>
#include "dht/gossip/peer_message.h"
#include "node/mining/daemons/daemons.h"
#include "node/mining/stopwatch.h"
#include "node/mining/swarm/swarm.h"

static void publish(const struct node_blocks *blocks, const struct ledger_block *block)
{
    core_publish(blocks->core, &(struct event){.kind = EVENT_BLOCK, .block = block});
}

struct ledger_block *blocks_add(struct node_blocks *blocks, const struct ledger_block *block)
{
    struct ledger_block *added = ledger_add_found(blocks->books->ledger, block);
    publish(blocks, added);
    return added;
}

void blocks_keep(struct node_blocks *blocks, struct ledger_block *block, const void *bytes,
                 size_t size)
{
    ledger_keep_bytes(blocks->books->ledger, block, bytes, size);
}

void blocks_submit_relayed(struct node_blocks *blocks, const struct hash256 *id, const void *bytes,
                           size_t size)
{
    // The id of a Litecoin block does not cover all of it, and a daemon's answer names only the id.
    // The rejection of a peer's altered copy would count as that of the block found here, which the
    // node submits from its own bytes anyway.
    const struct ledger_block *block = ledger_find(blocks->books->ledger, blocks->coin, id);
    if (block != nullptr && block_is_found_here(block))
        return;
    char hash[65];
    log_event(blocks->core->log, LOG_INFO, "network",
              "block received from peer, submitting to daemons",
              LOG_TEXT("hash", hash_to_display(id, hash)), LOG_U64("bytes", size));
    daemons_submit_block(blocks->daemons, id, bytes, size);
}

void blocks_relay_aux(struct swarm *swarm, const struct hash256 *share,
                      const struct block_template *block_template)
{
    struct buffer txs = buffer_init(PEER_AUX_SIZE_MAX);
    write_varint(&txs, block_template->txs_count);
    for (size_t i = 0; i < block_template->txs_count; i++)
        write_bytes(&txs, block_template->txs[i].data, block_template->txs[i].size);
    const struct chain_block block = {COIN_AUX, txs.data, txs.size};
    if (!txs.failed)
        swarm_block_found(swarm, share, &block);
    buffer_clear(&txs);
}

static void offer_again(struct node_blocks *blocks, struct ledger_block *block,
                        enum block_offer due)
{
    const char *reason = due == OFFER_DUE_MISSING ? "not on the full node's chain"
                                                  : "no full node has accepted it yet";
    struct buffer bytes = buffer_init(LIMIT_RPC_REPLY_SIZE);
    enum found kept = ledger_read_bytes(blocks->books->ledger, block, &bytes);
    if (kept == FOUND_YES) {
        log_event(blocks->core->log, LOG_WARN, "blocks", "submitting a found block again",
                  LOG_TEXT("reason", reason), LOG_I64("height", block->height),
                  LOG_TEXT("user", block->find.user));
        backend_submit_again(blocks->daemons->backend, &block->id, bytes.data, bytes.size);
    }
    block->find.offer = kept == FOUND_YES ? OFFER_SENT : kept == FOUND_LATER ? due : OFFER_NONE;
    blocks->has_due |= kept == FOUND_LATER;
    buffer_clear(&bytes);
}

static void offer_due(struct node_blocks *blocks)
{
    struct ledger_list found = ledger_found(blocks->books->ledger, blocks->coin);
    blocks->has_due = false;
    for (size_t i = 0; i < found.count; i++) {
        enum block_offer offer = found.items[i]->find.offer;
        if (offer == OFFER_DUE_UNACCEPTED || offer == OFFER_DUE_MISSING)
            offer_again(blocks, found.items[i], offer);
    }
}

void blocks_resume(struct node_blocks *blocks)
{
    struct ledger *ledger = blocks->books->ledger;
    if (ledger == nullptr || blocks->daemons->backend == nullptr)
        return;
    chain_reader_restart(&blocks->reader);
    blocks_handed_resume(&blocks->handed);
    struct ledger_list found = ledger_found(ledger, blocks->coin);
    for (size_t i = 0; i < found.count; i++) {
        if (found.items[i]->find.is_kept && !block_is_taken(found.items[i]))
            offer_again(blocks, found.items[i], OFFER_DUE_UNACCEPTED);
    }
}

// With several daemons the best result counts: one that accepted the block is enough.
static bool is_better_fate(enum block_fate a, enum block_fate b)
{
    static const int rank[] = {
        [BLOCK_ACCEPTED] = 5, [BLOCK_KNOWN] = 4,    [BLOCK_INCONCLUSIVE] = 3,
        [BLOCK_STALE] = 2,    [BLOCK_REJECTED] = 1, [BLOCK_UNREACHABLE] = 0,
    };
    return rank[a] > rank[b];
}

static void set_fate(struct node_blocks *blocks, struct ledger_block *block, enum block_fate fate,
                     const char *reason)
{
    block->find.has_fate = true;
    block->find.fate = fate;
    snprintf(block->find.reason, sizeof(block->find.reason), "%s", reason);
    ledger_save_fate(blocks->books->ledger, block);
}

static void note_peer_result(struct node_blocks *blocks, const struct block_report *report)
{
    const struct kept_block *handed = blocks_handed_find(&blocks->handed, &report->hash);
    // A solo block has no share that would bring it into the ledger.
    if (handed != nullptr && !handed->is_taken && report->fate == BLOCK_REJECTED) {
        ledger_add(blocks->books->ledger, &(struct ledger_block){.coin = blocks->coin,
                                                                 .id = handed->id,
                                                                 .height = handed->height,
                                                                 .time = handed->time,
                                                                 .loss.signs = SIGN_HANDED});
        blocks->has_rejection = true;
    }
    ledger_note_report(blocks->books->ledger, blocks->coin, report, handed != nullptr);
}

bool blocks_take_rejection(struct node_blocks *blocks)
{
    bool has_rejection = blocks->has_rejection;
    blocks->has_rejection = false;
    return has_rejection;
}

void blocks_result(void *context, const struct block_report *report)
{
    struct node_blocks *blocks = context;
    char hash[65];
    hash_to_display(&report->hash, hash);
    bool is_good = report->fate == BLOCK_ACCEPTED || report->fate == BLOCK_KNOWN;
    struct ledger_block *block = ledger_find(blocks->books->ledger, blocks->coin, &report->hash);
    bool is_ours = block != nullptr && block_is_found_here(block);
    log_event(blocks->core->log, is_good ? LOG_INFO : LOG_WARN, "blocks",
              is_ours ? "result of a found block" : "result of a block found by a peer",
              LOG_TEXT("chain", chain_reader_name(&blocks->reader)), LOG_TEXT("hash", hash),
              LOG_U64("daemon", report->daemon + 1),
              LOG_TEXT("fate", block_fate_text(report->fate)), LOG_TEXT("reason", report->reason));
    if (!is_ours)
        note_peer_result(blocks, report);
    blocks_handed_result(&blocks->handed, report);
    if (!is_ours)
        return;
    struct block_find *find = &block->find;
    if (find->offer == OFFER_SENT)
        find->offer = OFFER_NONE;
    bool is_timed = blocks->coin == COIN_OWN && report->fate != BLOCK_UNREACHABLE;
    stopwatch_block_answered(blocks->stopwatch,
                             &(struct stopwatch_answer){.id = &block->id,
                                                        .daemon = report->daemon,
                                                        .is_taken = is_good,
                                                        .fate = block_fate_text(report->fate),
                                                        .reason = report->reason,
                                                        .found_ns = is_timed ? find->found_ns : 0});
    find->found_ns = 0;
    if (!find->has_fate || is_better_fate(report->fate, find->fate)) {
        set_fate(blocks, block, report->fate, report->reason);
        publish(blocks, block);
    }
    if (report->is_final_for_all && !block_is_taken(block))
        ledger_drop_bytes(blocks->books->ledger, block);
}

void blocks_lender_result(struct node_blocks *blocks, const struct hash256 *id, const char *failure)
{
    struct ledger_block *block = ledger_find(blocks->books->ledger, blocks->coin, id);
    enum block_fate fate = failure == nullptr ? BLOCK_ACCEPTED : BLOCK_UNREACHABLE;
    const char *reason = failure == nullptr ? "submitted by a peer" : failure;
    stopwatch_block_answered(blocks->stopwatch,
                             &(struct stopwatch_answer){.id = id,
                                                        .is_taken = failure == nullptr,
                                                        .fate = block_fate_text(fate),
                                                        .reason = reason});
    if (block == nullptr || block_is_paying(block))
        return;
    char hash[65];
    hash_to_display(id, hash);
    log_event(blocks->core->log, failure == nullptr ? LOG_INFO : LOG_WARN, "blocks",
              "result of a block that was handed over",
              LOG_TEXT("chain", chain_reader_name(&blocks->reader)), LOG_TEXT("hash", hash),
              LOG_TEXT("fate", block_fate_text(fate)), LOG_TEXT("reason", reason));
    set_fate(blocks, block, fate, reason);
    publish(blocks, block);
}

static void on_checked(void *context, struct ledger_block *block, enum block_state before,
                       bool is_above_chain)
{
    struct node_blocks *blocks = context;
    struct ledger *ledger = blocks->books->ledger;
    const struct block_find *find = &block->find;
    bool is_paying = block_is_paying(block);
    if (block->state == BLOCK_ORPHANED && before != BLOCK_ORPHANED)
        log_event(blocks->core->log, LOG_WARN, "blocks", "found block is not on the best chain",
                  LOG_I64("height", block->height), LOG_TEXT("user", find->user));
    // The chain proves that the daemon has the block, although the answer to submitblock is late or
    // lost, or another node has delivered it.
    if (is_paying && !block_is_taken(block))
        set_fate(blocks, block, BLOCK_KNOWN, "");
    // The bytes are of no more use once the block is too deep for a reorganisation.
    if (ledger_tip_height(ledger, blocks->coin) - block->height + 1 >=
            ledger_maturity(ledger, blocks->coin, block->height) &&
        !is_above_chain && block->state != BLOCK_IN_CHAIN)
        ledger_drop_bytes(ledger, block);
    if (block->state != before)
        publish(blocks, block);
    // The daemon may have lost its last blocks in a crash, or the block may never have reached it.
    // A block without a fate is still in its first submission.
    bool is_missing = is_above_chain ||
                      (!is_paying && (before == BLOCK_IN_CHAIN || find->fate == BLOCK_UNREACHABLE));
    if (is_missing && find->is_kept && find->has_fate && find->offer != OFFER_SENT &&
        !block_is_refused(block))
        offer_again(blocks, block, OFFER_DUE_MISSING);
}

void blocks_open(struct node_blocks *blocks)
{
    blocks->reader = (struct chain_reader){.core = blocks->core,
                                           .books = blocks->books,
                                           .daemons = blocks->daemons,
                                           .coin = blocks->coin,
                                           .checked = on_checked,
                                           .context = blocks};
    chain_reader_open(&blocks->reader);
    blocks->handed.daemons = blocks->daemons;
    blocks->timer = net_timer_new(blocks->core->loop, nullptr, nullptr);
}

void blocks_close(struct node_blocks *blocks)
{
    chain_reader_close(&blocks->reader);
    net_timer_free(blocks->timer);
}

void blocks_turn_ended(struct node_blocks *blocks, struct now now)
{
    if (blocks->has_due && blocks->daemons->backend != nullptr)
        offer_due(blocks);
    chain_reader_turn_ended(&blocks->reader, now);
    const struct ledger *ledger = blocks->books->ledger;
    if (ledger_has_tip(ledger, blocks->coin))
        blocks_handed_follow(&blocks->handed, ledger_tip_height(ledger, blocks->coin), now);
}

bool blocks_need_headers(const struct node_blocks *blocks)
{
    struct ledger_list found = ledger_found(blocks->books->ledger, blocks->coin);
    return found.count > 0 && found.items[found.count - 1]->find.is_kept &&
           daemons_fail(blocks->daemons);
}

void blocks_find_losses(struct node_blocks *blocks, const struct block_template *in_work,
                        struct now now)
{
    const struct node_daemons *daemons = blocks->daemons;
    bool has_daemon = daemons->backend != nullptr && !daemons_fail(daemons);
    struct ledger_sight sight = {.is_daemon_behind =
                                     has_daemon && daemons->behind.state == BEHIND_PROVEN,
                                 .is_daemon_slow = has_daemon && backend_is_slow(daemons->backend),
                                 .is_borrowing = block_template_is_borrowed(in_work)};
    if (has_daemon && !sight.is_daemon_behind)
        sight.block_template = chain_query_template(daemons->backend);
    if (sight.block_template == nullptr && sight.is_borrowing)
        sight.block_template = in_work;
    net_timer_start(blocks->timer,
                    ledger_find_losses(blocks->books->ledger, blocks->coin, &sight, now));
}
