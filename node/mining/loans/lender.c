#include "node/mining/loans/lender.h"
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/base/collections/ring.h"
#include "node/coin/aux_check.h"
#include "node/coin/handed_block.h"
#include "node/coin/pow/target.h"
#include "node/mining/daemons/blocks.h"
#include "node/mining/daemons/daemons.h"
#include "node/mining/loans/lent_templates.h"
#include "node/mining/swarm/swarm.h"

#define COMPLETED_MAX (LENDER_BLOCKS_PER_TIP * LENT_TEMPLATES_MAX)
// After this time the coin's own network has spread the block.
#define SHARE_WAIT_MS 30000
// The last offer stands this long while its successor waits for a header.
#define HEADER_WAIT_MS 5000

struct completed_block {
    struct hash256 id, prev;
    struct hash256 share; // the id that its share has, if it has one
    struct buffer handed; // its bytes as they were handed over; empty once no relay is due
    struct mono_time wait_until;
    bool has_receipt;
};

struct lender {
    const struct node_core *core;
    struct swarm *swarm;
    const struct node_daemons *daemons;
    struct blocks_handed *handed;
    enum coin coin;
    struct block_template *newest; // of the last offer; nullptr: none
    struct mono_time withdraw_at;  // MONO_NEVER unless a template waits for its header
    struct lent_templates lent;
    struct pow_memory *pow_memory; // nullptr until a block needs it
    struct completed_block completed[COMPLETED_MAX];
    struct ring completed_ring;
    size_t waiting_count; // completed blocks that wait for their share
    uint64_t completed_count;
};

struct lender *lender_new(const struct node_core *core, struct swarm *swarm,
                          struct node_blocks *blocks)
{
    struct lender *lender = memory_new(1, sizeof(*lender));
    lender->core = core;
    lender->swarm = swarm;
    lender->daemons = blocks->daemons;
    lender->handed = &blocks->handed;
    lender->coin = blocks->coin;
    lender->withdraw_at = MONO_NEVER;
    return lender;
}

static void end_wait(struct lender *lender, struct completed_block *completed)
{
    lender->waiting_count -= completed->handed.size > 0 ? 1 : 0;
    buffer_clear(&completed->handed);
}

void lender_free(struct lender *lender)
{
    if (lender == nullptr)
        return;
    for (size_t i = 0; i < COMPLETED_MAX; i++)
        end_wait(lender, &lender->completed[i]);
    lent_templates_clear(&lender->lent);
    block_template_release(lender->newest);
    pow_memory_free(lender->pow_memory);
    free(lender);
}

static bool is_on(const struct node_core *core)
{
    enum config_choice choice = core->config->lend_templates;
    return choice == CONFIG_AUTO ? core->is_built_in : choice == CONFIG_ON;
}

static void offer(struct lender *lender, struct block_template *newest, struct mono_time now)
{
    // The offer may have the transactions of an earlier template, but always has the newest time.
    struct block_template offered = *lent_templates_add(&lender->lent, newest, now);
    offered.version = newest->version;
    offered.time = newest->time;
    offered.min_time = newest->min_time;
    uint8_t bytes[TEMPLATE_ENCODED_SIZE_MAX];
    struct buffer encoded = buffer_init_fixed(bytes, sizeof(bytes));
    block_template_encode(&offered, &encoded);
    swarm_lend(lender->swarm, lender->coin, &(struct bytes_view){bytes, encoded.size});
}

// A template is offered only once the node can serve the header of its prev. A borrower requests an
// unknown prev at once, and waits a second after an empty answer.
static bool lacks_header(const struct lender *lender, const struct block_template *newest)
{
    return newest != nullptr && lender->coin == COIN_OWN &&
           !header_chain_has(sharechain_headers(lender->core->sharechain), &newest->prev);
}

static void follow_template(struct lender *lender, struct block_template *newest,
                            struct mono_time now)
{
    // The template of a failed daemon still serves the own miners. Borrowers can find a better one.
    if (!is_on(lender->core) || block_template_is_borrowed(newest) ||
        daemons_fail(lender->daemons) || blocks_handed_is_stalled(lender->handed, now))
        newest = nullptr;
    if (newest != lender->newest && lacks_header(lender, newest)) {
        // The work causes a turn each second while it lacks that header.
        lender->withdraw_at = mono_min(lender->withdraw_at, mono_after(now, HEADER_WAIT_MS));
        newest = now.ms < lender->withdraw_at.ms ? lender->newest : nullptr;
    } else {
        lender->withdraw_at = MONO_NEVER;
    }
    if (newest == lender->newest)
        return;
    block_template_release(lender->newest);
    lender->newest = newest == nullptr ? nullptr : block_template_hold(newest);
    if (newest != nullptr) {
        offer(lender, newest, now);
        return;
    }
    lent_templates_retire(&lender->lent, now);
    swarm_lend(lender->swarm, lender->coin, nullptr);
}

void lender_template_lent(struct lender *lender)
{
    lent_templates_mark(&lender->lent);
}

// Peers ban the sender of a block that differs from its share (chain_port/block.c). The daemon's
// verdict would come too late for a relay.
static bool is_block_of(const struct share *share, enum coin coin,
                        const struct block_template *block_template)
{
    if (coin == COIN_AUX)
        return share->has_aux_work &&
               merkle_branch_equal(&share->aux_work.branch, &block_template->branch);
    return merkle_branch_equal(&share->branch, &block_template->branch) &&
           share->has_witness == block_template->has_witness &&
           (!share->has_witness ||
            hash_equal(&share->witness_commitment, &block_template->witness_commitment));
}

static void relay(const struct lender *lender, const struct completed_block *completed,
                  const struct share *share)
{
    struct handed_block block;
    if (!handed_block_decode(completed->handed.data, completed->handed.size, lender->coin, &block))
        return;
    const struct block_template *block_template = lent_templates_find(&lender->lent, &block);
    if (block_template == nullptr || !is_block_of(share, lender->coin, block_template))
        return;
    if (lender->coin == COIN_AUX) {
        blocks_relay_aux(lender->swarm, &completed->share, block_template);
        return;
    }
    struct buffer whole = buffer_init(LIMIT_RPC_REPLY_SIZE);
    if (handed_block_complete(&block, block_template, &whole))
        swarm_block_found(lender->swarm, &completed->share,
                          &(struct chain_block){COIN_OWN, whole.data, whole.size});
    buffer_clear(&whole);
}

static void relay_due(struct lender *lender, struct now now)
{
    for (size_t i = 0; i < COMPLETED_MAX && lender->waiting_count > 0; i++) {
        struct completed_block *completed = &lender->completed[i];
        struct share share;
        struct hash256 pow;
        if (completed->handed.size == 0)
            continue;
        bool has_share = sharechain_block_share(lender->core->sharechain, &completed->share, &share,
                                                &pow) == FOUND_YES;
        if (has_share)
            relay(lender, completed, &share);
        if (has_share || mono_is_due(completed->wait_until, now))
            end_wait(lender, completed);
    }
}

void lender_turn_ended(struct lender *lender, struct block_template *newest, struct now now)
{
    swarm_send_receipts(lender->swarm, now);
    relay_due(lender, now);
    follow_template(lender, newest, now.mono);
    lent_templates_expire(&lender->lent, now.mono);
}

static struct completed_block *find_completed(struct lender *lender, const struct hash256 *id)
{
    for (size_t i = 0; i < lender->completed_ring.count; i++) {
        if (hash_equal(&lender->completed[i].id, id))
            return &lender->completed[i];
    }
    return nullptr;
}

static size_t count_on_tip(const struct lender *lender, const struct hash256 *prev)
{
    size_t count = 0;
    for (size_t i = 0; i < lender->completed_ring.count; i++)
        count += hash_equal(&lender->completed[i].prev, prev) ? 1 : 0;
    return count;
}

// The hash runs on the loop: a lane of low priority could delay the block, and the network limits
// the rate.
static bool has_work(struct lender *lender, const struct handed_block *block)
{
    struct hash256 pow;
    if (lender->pow_memory == nullptr)
        lender->pow_memory = pow_memory_new(lender->core->pool->chain->pow);
    pow_hash(lender->pow_memory, block->proof, &pow);
    if (lender->coin == COIN_AUX)
        return aux_pow_fault(block->head, block->head_size, &pow) == nullptr;
    return target_bits_are_met(&pow, block->header.bits);
}

static bool submit(const struct lender *lender, const struct handed_block *block,
                   const struct block_template *block_template)
{
    char hash[65];
    struct buffer whole = buffer_init(LIMIT_RPC_REPLY_SIZE);
    bool is_written = handed_block_complete(block, block_template, &whole);
    if (is_written) {
        blocks_handed_add(lender->handed, block_template->height, buffer_view(&whole));
        hash_to_display(&block->id, hash);
        log_event(lender->core->log, LOG_INFO, "lender",
                  "block of a borrower completed, submitting to daemons",
                  LOG_I64("height", block_template->height), LOG_TEXT("hash", hash),
                  LOG_U64("bytes", whole.size));
    }
    buffer_clear(&whole);
    return is_written;
}

static void remember(struct lender *lender, const struct handed_block *block,
                     const struct bytes_view *bytes)
{
    struct completed_block *completed =
        &lender->completed[ring_push(&lender->completed_ring, COMPLETED_MAX)];
    end_wait(lender, completed);
    completed->id = block->id;
    completed->has_receipt = false;
    completed->prev = block->header.prev;
    completed->share = header_id(block->proof);
    completed->handed = buffer_init(bytes->size);
    write_bytes(&completed->handed, bytes->data, bytes->size);
    completed->wait_until = mono_after(net_loop_now(lender->core->loop).mono, SHARE_WAIT_MS);
    lender->waiting_count++;
    lender->completed_count++;
}

// A borrower repeats its block until it has a receipt.
static enum loan_receipt acknowledge(struct lender *lender, const struct hash256 *id)
{
    struct completed_block *completed = find_completed(lender, id);
    if (blocks_handed_is_at_risk(lender->handed, id))
        return LOAN_RECEIPT_NONE;
    if (completed == nullptr || completed->has_receipt)
        return LOAN_RECEIPT_KNOWN;
    completed->has_receipt = true;
    return LOAN_RECEIPT_SUBMITTED;
}

enum loan_receipt lender_complete(struct lender *lender, const struct bytes_view *bytes)
{
    struct handed_block block;
    if (!handed_block_decode(bytes->data, bytes->size, lender->coin, &block))
        return LOAN_RECEIPT_INVALID;
    if (find_completed(lender, &block.id) != nullptr ||
        blocks_handed_find(lender->handed, &block.id) != nullptr)
        return acknowledge(lender, &block.id);
    const struct block_template *block_template = lent_templates_find(&lender->lent, &block);
    if (block_template == nullptr ||
        count_on_tip(lender, &block.header.prev) >= LENDER_BLOCKS_PER_TIP)
        return LOAN_RECEIPT_NO_TEMPLATE;
    if (!has_work(lender, &block) || !submit(lender, &block, block_template))
        return LOAN_RECEIPT_INVALID;
    remember(lender, &block, bytes);
    return LOAN_RECEIPT_LATER;
}

// A block that another lender has vouched for stays open: only the own daemon's word is passed on.
bool lender_place_aux_ids(const struct ledger *ledger, const struct hash256 *ids,
                          enum loan_place *places, size_t count)
{
    if (ledger == nullptr || !ledger_has_tip(ledger, COIN_AUX))
        return false;
    for (size_t i = 0; i < count; i++) {
        const struct ledger_block *block = ledger_find(ledger, COIN_AUX, &ids[i]);
        const enum block_state state = block == nullptr ? BLOCK_PENDING : block->state;
        places[i] = state == BLOCK_MATURE     ? LOAN_PLACE_MATURE
                    : state == BLOCK_ORPHANED ? LOAN_PLACE_REPLACED
                                              : LOAN_PLACE_OPEN;
    }
    return true;
}

struct lender_view lender_view(const struct lender *lender)
{
    if (lender == nullptr)
        return (struct lender_view){};
    struct loan_stats loans = swarm_loans(lender->swarm, lender->coin);
    return (struct lender_view){.is_on = is_on(lender->core),
                                .has_refused = loans.has_refused,
                                .borrowers = loans.borrowers,
                                .blocks_completed = lender->completed_count};
}
