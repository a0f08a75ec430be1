// The state of blocks. At each tip, the daemon is asked for the id at the height of every block
// whose state can still change. No answer depends on an earlier one, so their order does not
// matter, and a restart or an outage needs no special treatment.
#include "node/books/payments/ledger_state.h"

// Blocks of one request whose payments may have to be written: each has up to a thousand.
#define PAYING_AT_ONCE 4
// Tips at which the daemon lacks a block before that counts as unseen.
#define MISSES_MAX 3

void ledger_set_tip(struct ledger *ledger, enum coin coin, const struct watch_tip *tip)
{
    struct coin_book *book = &ledger->books[coin];
    bool is_new = tip != NULL && (!book->has_tip || !hash_equal(&tip->id, &book->tip.id));
    book->has_tip = tip != NULL;
    if (!is_new)
        return;
    book->tip = *tip;
    book->serial++;
    book->has_questions = true;
    ledger_scan_plan(ledger, book);
}

// Of the mature blocks only the highest is checked. If it has left the chain, the next one follows.
static bool is_due(const struct coin_book *book, const struct ledger_block *block,
                   bool *has_met_mature)
{
    bool is_above = block->height > book->tip.height;
    bool is_open = !block->upkeep.is_settled;
    if (block->state == BLOCK_MATURE) {
        is_open = !is_above && !*has_met_mature;
        *has_met_mature |= is_open;
    } else if (block->state != BLOCK_IN_CHAIN && is_above) {
        is_open = block->find.is_kept; // the daemon may have lost it
    }
    return is_open && block->upkeep.checked != book->serial;
}

static bool may_be_unseen(const struct ledger_block *block)
{
    return block->coin == COIN_AUX && !block->upkeep.is_received && !block->upkeep.is_stored &&
           !block_is_found_here(block) && !block_is_paying(block);
}

bool ledger_is_unseen(const struct ledger_block *block)
{
    return may_be_unseen(block) && block->upkeep.misses >= MISSES_MAX;
}

size_t ledger_questions(struct ledger *ledger, enum coin coin, struct watch_question *questions,
                        size_t max)
{
    struct coin_book *book = &ledger->books[coin];
    size_t count = 0, paying = 0;
    bool has_met_mature = false;
    if (!book->has_tip || !book->has_questions)
        return 0;
    for (size_t i = book->blocks.count; i > 0 && count < max && paying < PAYING_AT_ONCE; i--) {
        struct ledger_block *block = book->blocks.items[i - 1];
        struct block_upkeep *upkeep = &block->upkeep;
        if (is_due(book, block, &has_met_mature)) {
            questions[count++] = (struct watch_question){.height = block->height};
            upkeep->asked = book->serial;
            paying += upkeep->is_paid_out ? 0 : 1;
        } else if (may_be_unseen(block) && upkeep->misses < MISSES_MAX &&
                   upkeep->missed_at != book->serial) {
            questions[count++] = (struct watch_question){.is_by_id = true, .id = block->id};
        }
    }
    book->has_questions = count > 0;
    return count;
}

static enum block_state next_state(const struct ledger_block *block, const struct hash256 *id,
                                   bool is_deep)
{
    if (id != NULL && hash_equal(id, &block->id))
        return is_deep || block->state == BLOCK_MATURE ? BLOCK_MATURE : BLOCK_IN_CHAIN;
    // Only another block at the same height makes an orphan. A daemon whose chain ends below the
    // block is catching up, reindexes, or has lost its last blocks.
    if (id == NULL)
        return block->state;
    // A refused block was not orphaned by another one.
    return block_is_refused(block) && !block_is_paying(block) ? block->state : BLOCK_ORPHANED;
}

static void check(struct ledger *ledger, struct ledger_block *block,
                  const struct ledger_answer *answer)
{
    struct coin_book *book = &ledger->books[block->coin];
    struct block_upkeep *upkeep = &block->upkeep;
    enum block_state before = block->state;
    bool was_paying = block_is_paying(block);
    // The depth counts only if the tip is still that of the question.
    bool is_deep = upkeep->asked == book->serial && answer->id != NULL &&
                   book->tip.height - block->height + 1 >= ledger_maturity(ledger, block->coin);
    upkeep->checked = upkeep->asked;
    upkeep->asked = 0;
    block->state = next_state(block, answer->id, is_deep);
    upkeep->is_settled = is_deep && !block_is_paying(block);
    upkeep->is_paid_out &= was_paying == block_is_paying(block);
    ledger_pay_out(ledger, block);
    // A final block may leave memory, and gets no check after a restart.
    upkeep->is_settled &= !upkeep->waits_for_disk;
    if (upkeep->waits_for_disk && block->state == BLOCK_MATURE && before != BLOCK_MATURE)
        block->state = BLOCK_IN_CHAIN;
    if (block->state != before)
        ledger_store_state(ledger, block);
    book->wants_trim = true;
    if (block_is_found_here(block) && answer->checked != NULL)
        answer->checked(answer->context, block, before, answer->id == NULL);
}

void ledger_receive(struct ledger *ledger, enum coin coin, const struct ledger_answer *answer)
{
    struct coin_book *book = &ledger->books[coin];
    const struct watch_question *question = answer->question;
    if (question->is_by_id) {
        struct ledger_block *block = ledger_find(ledger, coin, &question->id);
        if (block == NULL)
            return;
        block->upkeep.is_received = answer->id != NULL;
        block->upkeep.missed_at = book->serial;
        block->upkeep.misses++;
        return;
    }
    for (size_t i = coin_book_index(book, question->height);
         i < book->blocks.count && book->blocks.items[i]->height == question->height; i++) {
        if (book->blocks.items[i]->upkeep.asked != 0)
            check(ledger, book->blocks.items[i], answer);
    }
}

int64_t ledger_complete_height(const struct ledger *ledger, enum coin coin)
{
    const struct coin_book *book = &ledger->books[coin];
    // The scan reads only while the share-chain is synced. Until then, peers may still bring the
    // shares of the blocks that it has passed after an outage.
    if (!book->has_tip || book->has_questions || !book->has_read_shares ||
        unread_has_open_outage(&book->unread))
        return -1;
    return book->scan.height < book->tip.height ? book->scan.height : book->tip.height;
}
