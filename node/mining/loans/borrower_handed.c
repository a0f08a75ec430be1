#include "node/mining/loans/borrower_handed.h"
#include "node/mining/swarm/swarm.h"

#define RACE_MS     15000 // after it, a delivered block has reached all daemons
#define DELIVERY_MS 45000
#define SUBMIT_MS   10000 // after it, a working daemon has judged the block

static struct handed_over *item_at(struct borrower_handed *handed, size_t i)
{
    return &handed->items[ring_at(&handed->ring, i, HANDED_MAX)];
}

void borrower_handed_add(struct borrower_handed *handed, struct handed_over block, struct now now)
{
    block.at = now.mono;
    block.answered_at = MONO_NEVER;
    block.next_tip = NEXT_TIP_NONE;
    // Further blocks must not push out the verdict on the first.
    if (handed->ring.count < HANDED_MAX)
        handed->items[ring_push(&handed->ring, HANDED_MAX)] = block;
}

void borrower_handed_note_tip(struct borrower_handed *handed, const struct block_template *newest,
                              struct now now)
{
    for (size_t i = 0; i < handed->ring.count; i++) {
        struct handed_over *block = item_at(handed, i);
        if (hash_equal(&newest->prev, &block->id))
            block->next_tip = NEXT_TIP_FOLLOWS;
        if (block->next_tip != NEXT_TIP_NONE || newest->height <= block->height)
            continue;
        block->next_tip = newest->height == block->height + 1 ? NEXT_TIP_RIVAL : NEXT_TIP_UNCLEAR;
        // Only the lender's own template shows when its daemon took the rival.
        block->is_excused |= !mono_is_due(mono_after(block->at, RACE_MS), now) ||
                             !hash_equal(&newest->lender, &block->lender.hash);
    }
}

void borrower_handed_note_renewal(struct borrower_handed *handed,
                                  const struct block_template *renewed, struct now now)
{
    for (size_t i = 0; i < handed->ring.count; i++) {
        struct handed_over *block = item_at(handed, i);
        block->is_spoiled |= renewed->height == block->height &&
                             hash_equal(&renewed->lender, &block->lender.hash) &&
                             mono_is_due(mono_after(block->answered_at, SUBMIT_MS), now);
    }
}

static const char *failure_of(enum loan_receipt receipt)
{
    switch (receipt) {
    case LOAN_RECEIPT_SUBMITTED:
    case LOAN_RECEIPT_KNOWN:
        break;
    case LOAN_RECEIPT_NO_TEMPLATE:
        return "the lender no longer has its template";
    case LOAN_RECEIPT_INVALID:
        return "the lender has refused it";
    case LOAN_RECEIPT_NONE:
    case LOAN_RECEIPT_LATER:
        return "the lender has not answered";
    }
    return nullptr;
}

void borrower_handed_note_receipt(struct borrower_handed *handed, const struct hash256 *id,
                                  enum loan_receipt receipt, struct now now)
{
    for (size_t i = 0; i < handed->ring.count; i++) {
        struct handed_over *block = item_at(handed, i);
        if (!hash_equal(&block->id, id))
            continue;
        block->is_acknowledged = failure_of(receipt) == nullptr;
        // An outage of this node may have delayed the block.
        block->is_excused |= mono_is_due(mono_after(block->at, LOAN_SILENT_MS), now);
        if (block->is_acknowledged || (block->is_on_newest && receipt < LOAN_RECEIPT_NONE))
            block->answered_at = now.mono;
    }
    blocks_lender_result(handed->blocks, id, failure_of(receipt));
}

void borrower_handed_excuse(struct borrower_handed *handed)
{
    for (size_t i = 0; i < handed->ring.count; i++)
        item_at(handed, i)->is_excused = true;
}

void borrower_handed_clear(struct borrower_handed *handed)
{
    handed->ring = (struct ring){};
}

static void report(struct borrower_handed *handed, const struct handed_over *block,
                   const struct borrow_status *status, struct now now)
{
    struct node_blocks *blocks = handed->blocks;
    const struct ledger_block *found = ledger_find(blocks->books->ledger, blocks->coin, &block->id);
    // The receipt may have been lost with its connection.
    if (block->next_tip == NEXT_TIP_FOLLOWS && found != nullptr && !block_is_taken(found))
        blocks_lender_result(blocks, &block->id, nullptr);
    if (block->next_tip == NEXT_TIP_UNCLEAR && found != nullptr && !found->find.has_fate)
        blocks_lender_result(blocks, &block->id, failure_of(LOAN_RECEIPT_NONE));
    if (block->next_tip == NEXT_TIP_FOLLOWS || block->next_tip == NEXT_TIP_UNCLEAR)
        return;
    bool is_proven = !block->is_excused && block->is_spoiled;
    // If an auxiliary block were wrongly reported as lost, no headers could correct that. So
    // without proof the receipt stands, and the ledger will doubt the block.
    bool may_arrive = blocks->coin == COIN_AUX && found != nullptr && block_is_taken(found) &&
                      block->next_tip == NEXT_TIP_NONE && !is_proven;
    if (!may_arrive)
        blocks_lender_result(blocks, &block->id,
                             block->next_tip == NEXT_TIP_RIVAL && block->is_excused
                                 ? "the coin's chain has another block at its height"
                                 : "the coin's chain has not received it from the lender");
    // A former lender can restart unnoticed, so it answers only for blocks that it has accepted.
    if (!block->is_excused &&
        (block->is_acknowledged || hash_equal(&block->lender.hash, &status->lender)))
        swarm_leave_lender(handed->swarm, blocks->coin, &block->lender);
    if (is_proven)
        borrower_bars_add(&handed->bars,
                          (struct lasting_bar){block->lender, block->id, block->height, now.wall});
}

struct mono_time borrower_handed_judge(struct borrower_handed *handed,
                                       const struct borrow_status *status, struct now now)
{
    while (handed->ring.count > 0) {
        const struct handed_over *block = item_at(handed, 0);
        bool is_open = block->next_tip == NEXT_TIP_NONE;
        // Without templates, this node would not learn of a new block.
        if (is_open && status->state != BORROW_ACTIVE)
            return MONO_NEVER;
        struct mono_time due = mono_after(
            is_open && status->since.ms > block->at.ms ? status->since : block->at, DELIVERY_MS);
        if (block->next_tip != NEXT_TIP_FOLLOWS || !block->is_acknowledged) {
            if (!mono_is_due(due, now))
                return due;
            report(handed, block, status, now);
        }
        ring_pop(&handed->ring, HANDED_MAX);
    }
    return MONO_NEVER;
}
