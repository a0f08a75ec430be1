// Chooses the blocks to ask the daemon about at each tip, and changes their states by its answers.
#include "node/books/payments/ledger_state.h"

// The most blocks of one request whose payments may have to be written. Each has up to a thousand,
// and the answers are handled in one turn of the event loop.
#define PAYING_AT_ONCE 4
// An auxiliary block may still be on its way to the daemon. It counts as unseen only after the
// daemon has lacked it at this many tips.
#define MISSES_MAX 3

void coin_book_recheck(struct coin_book *book, struct ledger_block *block)
{
    block->upkeep.asked = 0;
    block->upkeep.checked = 0;
    block->upkeep.is_settled = false;
    book->losses.has_news = true;
    book->has_questions = true;
}

void ledger_save_fate(struct ledger *ledger, struct ledger_block *block)
{
    coin_book_recheck(&ledger->books[block->coin], block);
    coin_book_note_fault(&ledger->books[block->coin], block);
    ledger_store_state(ledger, block);
    store_flush(ledger->store);
}

void ledger_set_tip(struct ledger *ledger, enum coin coin, const struct chain_query_tip *tip)
{
    struct coin_book *book = &ledger->books[coin];
    bool is_new =
        tip != nullptr && (!book->has_tip || !hash_equal(&tip->id, &book->tip.id) ||
                           tip->other_pace.fast_above != book->tip.other_pace.fast_above ||
                           tip->other_pace.stays_slow != book->tip.other_pace.stays_slow);
    book->has_tip = tip != nullptr;
    if (!is_new)
        return;
    book->tip = *tip;
    book->serial++;
    book->disputes.is_current = false;
    book->has_questions = true;
    ledger_scan_plan(ledger, book);
}

// True if the daemon has to be asked about the block at this tip. The caller goes from the highest
// block down. A reorganisation that replaces any mature block also replaces the highest one, so the
// lower ones are checked only if they are marked as doubted.
static bool is_due(const struct ledger *ledger, const struct ledger_block *block,
                   bool *has_met_mature)
{
    const struct coin_book *book = &ledger->books[block->coin];
    bool is_above = block->height > book->tip.height;
    bool is_open = !block->upkeep.is_settled;
    if (is_above && ledger_is_left_by_daemon(ledger, block)) {
        is_open = true;
    } else if (block->state == BLOCK_MATURE) {
        is_open = !is_above && (!*has_met_mature || block->upkeep.is_doubted);
        *has_met_mature |= is_open;
    } else if (block->state != BLOCK_IN_CHAIN && is_above) {
        // The daemon cannot have a block above its tip. Asking is useful only for a find whose
        // bytes are kept, because the answer makes the caller submit it again.
        is_open = block->find.is_kept;
    }
    return is_open && block->upkeep.checked != book->serial;
}

// True if a share is the only evidence of this auxiliary block, which may then not exist.
static bool may_be_unseen(const struct ledger_block *block)
{
    return block->coin == COIN_AUX && !block->upkeep.is_received && !block->upkeep.is_stored &&
           !block_is_found_here(block) && !block_is_paying(block);
}

bool ledger_is_unseen(const struct ledger_block *block)
{
    return may_be_unseen(block) && block->upkeep.misses >= MISSES_MAX;
}

size_t ledger_questions(struct ledger *ledger, enum coin coin,
                        struct chain_query_question *questions, size_t max)
{
    struct coin_book *book = &ledger->books[coin];
    size_t count = 0, paying = 0;
    bool has_met_mature = false;
    if (!book->has_tip || !book->has_questions)
        return 0;
    for (size_t i = book->blocks.count; i > 0 && count < max && paying < PAYING_AT_ONCE; i--) {
        struct ledger_block *block = book->blocks.items[i - 1];
        struct block_upkeep *upkeep = &block->upkeep;
        if (is_due(ledger, block, &has_met_mature)) {
            questions[count++] = (struct chain_query_question){.height = block->height};
            upkeep->asked = book->serial;
            paying += upkeep->payments == PAYMENTS_CURRENT ? 0 : 1;
        } else if (may_be_unseen(block) && upkeep->misses < MISSES_MAX &&
                   upkeep->missed_at != book->serial) {
            questions[count++] = (struct chain_query_question){.is_by_id = true, .id = block->id};
        }
    }
    book->has_questions = count > 0;
    return count;
}

// `id` names the block that the daemon has at this height, and is nullptr if it has none.
static enum block_state next_state(const struct ledger *ledger, const struct ledger_block *block,
                                   const struct hash256 *id, bool is_deep)
{
    if (id != nullptr && hash_equal(id, &block->id))
        return is_deep || block->state == BLOCK_MATURE ? BLOCK_MATURE : BLOCK_IN_CHAIN;
    // A daemon whose chain ends below the block is catching up, reindexes, or has lost its last
    // blocks, unless the headers show that it has left the block's branch for a better one.
    if (id == nullptr)
        return ledger_is_left_by_daemon(ledger, block) ? BLOCK_ORPHANED : block->state;
    // A block that the daemons have refused was never in the chain, so it is not called an orphan.
    return block_is_refused(block) && !block_is_paying(block) ? block->state : BLOCK_ORPHANED;
}

// Called when a block becomes mature or ceases to be. The mature block below it may be of a branch
// that the daemon has left, and would get no check while a mature one of the new branch is higher.
static void doubt_mature_below(struct coin_book *book, int64_t height)
{
    for (size_t i = coin_book_index(book, height); i > 0; i--) {
        struct ledger_block *block = book->blocks.items[i - 1];
        if (block->state == BLOCK_MATURE) {
            block->upkeep.is_doubted |= block->upkeep.checked != book->serial;
            return;
        }
    }
}

// Applies the daemon's answer to the block: first to its payments, then to its stored state.
static void check(struct ledger *ledger, struct ledger_block *block,
                  const struct ledger_answer *answer)
{
    struct coin_book *book = &ledger->books[block->coin];
    struct block_upkeep *upkeep = &block->upkeep;
    enum block_state before = block->state;
    bool was_paying = block_is_paying(block);
    // The depth counts only if the tip is still that of the question. Otherwise an answer from one
    // branch and the height of another could make the block final.
    bool is_deep =
        upkeep->asked == book->serial && answer->id != nullptr &&
        book->tip.height - block->height + 1 >= ledger_maturity(ledger, block->coin, block->height);
    enum block_state next = next_state(ledger, block, answer->id, is_deep);
    upkeep->checked = upkeep->asked;
    upkeep->asked = 0;
    upkeep->is_doubted &= answer->id == nullptr;
    // A final block gets no further checks and may leave memory. It therefore becomes final, in
    // memory and in the store, only after its payments are written.
    block->state = next == BLOCK_MATURE && before != BLOCK_MATURE ? BLOCK_IN_CHAIN : next;
    if (block_is_paying(block) != was_paying)
        block_doubt_payments(block);
    // A block on a branch that the coin has left is disputed at once, so that it is never paid.
    coin_book_mark_dispute(book, block,
                           block_is_disputed(block) || ledger_has_cause_to_dispute(ledger, block));
    book->disputes.is_current = false;
    ledger_pay_out(ledger, block, false);
    bool may_be_final = !block_waits_for_disk(block) && !block_is_disputed(block);
    if (may_be_final && next == BLOCK_MATURE)
        block->state = BLOCK_MATURE;
    upkeep->is_settled = may_be_final && is_deep && !block_is_paying(block);
    if ((block->state == BLOCK_MATURE) != (before == BLOCK_MATURE))
        doubt_mature_below(book, block->height);
    if (block->state != before)
        ledger_store_state(ledger, block);
    book->losses.has_news |= block->state != before || (was_paying && block_is_lost(block));
    book->wants_trim = true;
    if (block_is_found_here(block) && answer->checked != nullptr)
        answer->checked(answer->context, block, before, answer->id == nullptr);
}

void ledger_receive(struct ledger *ledger, enum coin coin, const struct ledger_answer *answer)
{
    struct coin_book *book = &ledger->books[coin];
    const struct chain_query_question *question = answer->question;
    if (question->is_by_id) {
        struct ledger_block *block = ledger_find(ledger, coin, &question->id);
        if (block == nullptr)
            return;
        block->upkeep.is_received = answer->id != nullptr;
        block->upkeep.missed_at = book->serial;
        block->upkeep.misses++;
        return;
    }
    for (size_t i = coin_book_index(book, question->height);
         i < book->blocks.count && book->blocks.items[i]->height == question->height; i++) {
        // A block that was added or changed since the question was sent needs a newer answer.
        if (book->blocks.items[i]->upkeep.asked != 0)
            check(ledger, book->blocks.items[i], answer);
    }
}
