// Finds the blocks that the own daemon has in its chain, although the coin may have left that
// branch. Such a block is *disputed*: it stays IN_CHAIN, but has no payments and does not mature.
// The first row that applies counts:
//
//   it is mature, or the daemon has another block at its height           not disputed
//   it is disputed, and has been judged as lost (ledger_losses.c)         disputed
//   the best headers end below it, and have more work than its branch     disputed
//   the best headers reach the daemon's tip, and have another block       disputed
//   the best headers lead the daemon's tip, and have the block            not disputed
//   the daemon is cut off, and no block of another pool builds on it      disputed
//   otherwise                                                             not disputed
//
// The headers of a test chain may be cheap, so they dispute no block that another pool builds on.
//
// A dispute begins at once, and ends only with an answer of the daemon at its current tip. It is
// stored as a sign of the block. A restart forgets that the daemon is cut off, so a dispute also
// lasts for as long as the daemon stays at its first tip.
//
// A peer needs a branch with the work of the daemon's chain to dispute a block by headers. It can
// make an auxiliary daemon look cut off with a mere share, but only until that chain's next block.
#include "node/books/payments/ledger_state.h"

static const struct header_node *find_best(const struct ledger *ledger, enum coin coin)
{
    return coin == COIN_OWN ? header_chain_best(sharechain_headers(ledger->chain)) : nullptr;
}

// True if all blocks from this one up to the tip are of this pool or solo. They may have reached
// the daemon through this node alone. A find that the daemon has taken stays pending if the daemon
// then answers no more questions.
static bool has_only_own_above(const struct coin_book *book, const struct ledger_block *block)
{
    int64_t next = block->height + 1;
    for (size_t i = coin_book_index(book, next);
         i < book->blocks.count && book->blocks.items[i]->height <= next; i++) {
        const struct ledger_block *above = book->blocks.items[i];
        bool is_own = block_has_share(above) || above->is_solo;
        if (is_own &&
            (block_is_paying(above) || (above->state == BLOCK_PENDING && block_is_taken(above))))
            next = above->height + 1;
    }
    return next > book->tip.height;
}

// With fast blocks, or across a retarget, the branch with more work can be the shorter one.
bool ledger_is_outworked(const struct ledger *ledger, const struct ledger_block *block)
{
    const struct header_node *best = find_best(ledger, block->coin);
    return best != nullptr && block->height > best->height &&
           header_chain_has(sharechain_headers(ledger->chain), &block->id);
}

bool ledger_is_left_by_daemon(const struct ledger *ledger, const struct ledger_block *block)
{
    const struct coin_book *book = &ledger->books[block->coin];
    bool may_pay =
        block_is_paying(block) || (block->state == BLOCK_PENDING && !block_is_refused(block));
    return may_pay && book->has_tip && ledger_is_outworked(ledger, block) &&
           hash_equal(&find_best(ledger, block->coin)->id, &book->tip.id);
}

bool ledger_has_cause_to_dispute(const struct ledger *ledger, const struct ledger_block *block)
{
    const struct coin_book *book = &ledger->books[block->coin];
    const struct header_node *best = find_best(ledger, block->coin);
    if (block->state != BLOCK_IN_CHAIN)
        return false;
    if (block_is_disputed(block) && block_is_lost(block))
        return true;
    if (ledger_is_outworked(ledger, block) &&
        !chain_has_cheap_blocks(sharechain_pool(ledger->chain)->chain))
        return true;
    const struct header_node *header = ledger_find_header(ledger, best, block->height);
    if (header != nullptr && best->height >= book->tip.height &&
        !hash_equal(&header->id, &block->id))
        return !chain_has_cheap_blocks(sharechain_pool(ledger->chain)->chain) ||
               has_only_own_above(book, block);
    if (header != nullptr && best->height > book->tip.height)
        return false;
    bool was_cut_off = block_is_disputed(block) && book->tip.height <= book->start_height;
    return (book->disputes.is_cut_off || was_cut_off) && has_only_own_above(book, block);
}

// The time of the newest block that the daemon's chain shares with the best headers. 0 if that
// is its tip, or unknown.
static uint32_t fork_time(const struct ledger *ledger, const struct coin_book *book)
{
    const struct header_node *best = find_best(ledger, book->coin);
    const struct header_node *header =
        best == nullptr ? nullptr
                        : header_chain_find(sharechain_headers(ledger->chain), &book->tip.id);
    while (header != nullptr && ledger_is_recent(best, header->height) &&
           ledger_find_header(ledger, best, header->height) != header)
        header = header->parent;
    return header == nullptr || header->height == book->tip.height ? 0 : header->time;
}

void coin_book_mark_dispute(struct coin_book *book, struct ledger_block *block, bool is_disputed)
{
    if (is_disputed == ((block->loss.signs & SIGN_DISPUTED) != 0))
        return;
    block->loss.signs ^= SIGN_DISPUTED;
    book->losses.has_news = true;
    block_doubt_payments(block);
}

static void review(struct ledger *ledger, struct coin_book *book, struct ledger_block *block)
{
    bool has_cause = ledger_has_cause_to_dispute(ledger, block);
    bool is_answered =
        book->has_tip && block->upkeep.checked == book->serial && block->height <= book->tip.height;
    if (has_cause == block_is_disputed(block) || (!has_cause && !is_answered))
        return;
    coin_book_mark_dispute(book, block, has_cause);
    ledger_pay_out(ledger, block, false);
    if (!has_cause)
        coin_book_recheck(book, block); // the dispute may have kept it from becoming mature
}

void ledger_review_disputes(struct ledger *ledger, enum coin coin, bool is_cut_off)
{
    struct coin_book *book = &ledger->books[coin];
    struct dispute_tracker *tracker = &book->disputes;
    const struct header_node *best = find_best(ledger, coin);
    const struct hash256 best_id = best != nullptr ? best->id : (struct hash256){};
    const bool is_new_best = !hash_equal(&best_id, &tracker->best);
    if (tracker->is_current && is_cut_off == tracker->is_cut_off && !is_new_best)
        return;
    book->losses.has_news |= is_cut_off != tracker->is_cut_off;
    *tracker = (struct dispute_tracker){.is_current = true,
                                        .is_cut_off = is_cut_off,
                                        .best = best_id,
                                        .since_s = fork_time(ledger, book)};
    for (size_t i = book->blocks.count; i > 0; i--) {
        struct ledger_block *block = book->blocks.items[i - 1];
        // The daemon's tip can arrive, and be checked, before its header.
        if (is_new_best && block->upkeep.checked == book->serial &&
            ledger_is_left_by_daemon(ledger, block))
            coin_book_recheck(book, block);
        review(ledger, book, block);
        if (!block_is_disputed(block))
            continue;
        tracker->lowest = block->height;
        if (tracker->since_s == 0 || block->time < tracker->since_s)
            tracker->since_s = block->time;
    }
}
