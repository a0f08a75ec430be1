// Makes the stored payments of a block agree with its state. A read is *late* if the disk has not
// answered in time; the block then waits for a retry.
#include "node/books/payments/ledger_state.h"

// The store can have the payments of a block without its record: ledger_trim has removed the
// record, or an earlier release saved none. The block then was in the chain, and takes the time of
// its payments, which may be in a tax file already. False if a read is pending.
static bool adopt_payments(struct ledger *ledger, struct ledger_block *block)
{
    enum found paid = payments_find(ledger->store, block, &block->time);
    if (paid != FOUND_YES)
        return paid == FOUND_NO;
    block->upkeep.may_lack_records = true;
    if (block->state == BLOCK_PENDING)
        block->state = BLOCK_IN_CHAIN;
    if (block->upkeep.is_stored)
        ledger_store_block(ledger, block);
    return true;
}

// A block that waits for the disk stays as it is, because its retry compares the payments anyway.
void block_doubt_payments(struct ledger_block *block)
{
    if (block->upkeep.payments == PAYMENTS_CURRENT)
        block->upkeep.payments = PAYMENTS_UNCHECKED;
}

// Saves the payments of a block in the chain, or removes those of an orphan or a disputed block.
// False if a read is pending.
static bool write_payments(struct ledger *ledger, struct ledger_block *block)
{
    if (!block_is_paying(block) || block_is_disputed(block))
        return payments_set(ledger->store, block, false);
    if (block->outputs == nullptr) // the scan supplies them, or states a gap
        return true;
    // The outputs are stored first: only they lead to the payments if the block is orphaned after
    // a restart. The one output of a solo block is part of its find, or ledger_adopt stores it.
    if (block->upkeep.is_stored ? block->upkeep.may_lack_records : !block->is_solo)
        ledger_store_block(ledger, block);
    return ledger_want_txid(ledger, block) && payments_set(ledger->store, block, true);
}

static enum payments_state update_payments(struct ledger *ledger, struct ledger_block *block,
                                           bool may_be_paid)
{
    enum payments_state payments = block->upkeep.payments;
    if ((may_be_paid || payments == PAYMENTS_LATE_LOOKUP) && !adopt_payments(ledger, block))
        return PAYMENTS_LATE_LOOKUP;
    if (block->state == BLOCK_PENDING)
        return PAYMENTS_UNCHECKED;
    if (payments != PAYMENTS_CURRENT && !write_payments(ledger, block))
        return PAYMENTS_LATE;
    block->upkeep.may_lack_records = false;
    return PAYMENTS_CURRENT;
}

void ledger_pay_out(struct ledger *ledger, struct ledger_block *block, bool may_be_paid)
{
    struct coin_book *book = &ledger->books[block->coin];
    bool has_waited = block_waits_for_disk(block);
    block->upkeep.payments = update_payments(ledger, block, may_be_paid);
    if (block_waits_for_disk(block))
        book->waits_for_disk = true;
    else if (has_waited)
        coin_book_recheck(book, block); // the wait may have kept it from becoming final
}

// A question to the daemon could not serve as this retry: it would need a daemon, and would either
// wait for the next tip or be repeated without a pause for as long as the disk hangs.
bool ledger_retry_payments(struct ledger *ledger, struct coin_book *book)
{
    for (size_t i = 0; book->waits_for_disk && i < book->blocks.count; i++) {
        if (block_waits_for_disk(book->blocks.items[i])) {
            ledger_pay_out(ledger, book->blocks.items[i], false);
            return true;
        }
    }
    book->waits_for_disk = false;
    return false;
}
