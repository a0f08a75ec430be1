// Decides whether a block of the daemon's chain is one of the pool, when no share may say so.
//
// A coinbase shows that a shoal pool made it, but not which one, and any miner can copy that tag.
// A block with the tag is added if the ledger knows its id or has its payments, or if more than
// half of its value goes to miners of this pool. A recorded payment is thus always one that the
// chain has made. Any other block with the tag is a *candidate*: it stays in memory, and is
// compared with the pool's miners again at each new link. If the node cannot know the miners of its
// time, that time also becomes a gap.
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/books/payments/ledger_state.h"
#include "node/coin/block_payouts.h"

// One output is no proof: a miner of this pool may also work for another shoal pool.
static bool pays_our_miners(const struct ledger *ledger, const struct ledger_block *block)
{
    uint64_t ours = 0, others = 0;
    for (size_t i = 0; i < block->outputs_count; i++) {
        const struct coinbase_output *output = &block->outputs[i];
        bool is_ours = sharechain_has_payee(ledger->chain, block->coin, &output->script);
        *(is_ours ? &ours : &others) += output->amount;
    }
    return ours > others;
}

// True if the block may be the pool's although it pays no known miners.
static bool is_in_doubt(const struct ledger *ledger, const struct ledger_block *block)
{
    const struct coin_book *book = &ledger->books[block->coin];
    const struct script *first = &block->outputs[0].script;
    uint32_t known_from = sharechain_whole_from(ledger->chain);
    uint32_t root = sharechain_root_height(ledger->chain);
    struct link_view oldest = {.time = 0}, newest;
    // A block that is older than the pool, or that pays no address, is not the pool's.
    if (block->time < sharechain_pool(ledger->chain)->genesis_time ||
        script_kind(first->bytes, first->size) == SCRIPT_OTHER)
        return false;
    // The share of a block that was found while the node ran would have reached it.
    if (block->height > book->start_height && block->time > book->start_time)
        return false;
    sharechain_tip(ledger->chain, &newest);
    known_from = known_from > root ? known_from : root;
    if (known_from > 0)
        sharechain_link_at(ledger->chain, known_from, &oldest);
    // The node knows the miners only for the time of its links. Even then, a detached share pays
    // its finder alone, and that miner may have no other share.
    return block->outputs_count == 1 || block->time <= oldest.time || block->time > newest.time;
}

// The block's miners may have joined while this node was away or cut off, so that their shares
// arrive later.
static void keep_candidate(struct coin_book *book, const struct ledger_block *facts)
{
    struct ledger_block *slot =
        &book->candidates[ring_push(&book->candidates_ring, CANDIDATES_MAX)];
    free(slot->outputs);
    *slot = *facts;
    slot->outputs = memory_copy(facts->outputs, facts->outputs_count * sizeof(facts->outputs[0]));
}

bool ledger_review_candidate(struct ledger *ledger, struct coin_book *book)
{
    if (book->candidates_due == 0)
        return false;
    struct ledger_block *candidate = &book->candidates[--book->candidates_due];
    if (candidate->outputs != NULL && pays_our_miners(ledger, candidate)) {
        ledger_adopt(ledger, candidate);
        free(candidate->outputs);
        candidate->outputs = NULL;
    }
    return book->candidates_due > 0;
}

// False if a read is late.
static bool add_block(struct ledger *ledger, struct coin_book *book,
                      const struct ledger_block *facts)
{
    struct ledger_block *known = ledger_find(ledger, facts->coin, &facts->id);
    uint32_t time;
    // A settled orphan gets no more questions, but the daemon has just supplied it as part of its
    // chain.
    if (known != NULL && !block_is_paying(known))
        coin_book_recheck(book, known);
    if (facts->outputs_count == 0)
        return true;
    enum found ours = known != NULL || pays_our_miners(ledger, facts)
                          ? FOUND_YES
                          : payments_find(ledger->store, facts, &time);
    if (ours == FOUND_YES)
        ledger_adopt(ledger, facts);
    if (ours != FOUND_NO)
        return ours == FOUND_YES;
    // A block of an unread range takes only a free slot, so that it displaces no newer candidate.
    if (facts->height > book->scan.height || book->candidates_ring.count < CANDIDATES_MAX)
        keep_candidate(book, facts);
    if (is_in_doubt(ledger, facts))
        ledger_add_gap(ledger, facts->coin,
                       &(struct gap){GAP_NO_SHARES, facts->time, facts->time, facts->height});
    return true;
}

// The node keeps no headers of the auxiliary chain, so only the scan sees the time of a rival.
static void note_rival(struct coin_book *book, const struct ledger_block *rival)
{
    for (size_t i = coin_book_index(book, rival->height);
         i < book->blocks.count && book->blocks.items[i]->height == rival->height; i++) {
        struct ledger_block *block = book->blocks.items[i];
        block->loss.rival_time = hash_equal(&block->id, &rival->id) ? 0 : rival->time;
        book->losses.has_news = true;
    }
}

bool ledger_recognise(struct ledger *ledger, struct coin_book *book, int64_t height,
                      struct bytes_view block)
{
    bool is_aux = book->coin == COIN_AUX;
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    struct header header;
    struct link_view newest;
    header_decode(block.data, &header);
    struct ledger_block facts = {.coin = book->coin,
                                 .height = height,
                                 .time = header.time,
                                 .outputs = outputs,
                                 .outputs_count =
                                     block_payouts_read(block.data, block.size, is_aux, outputs)};
    header_id(block.data, &facts.id);
    block_payouts_txid(block.data, block.size, is_aux, &facts.txid);
    book->awaits_shares = book->is_alone && facts.outputs_count > 0 &&
                          ledger_find(ledger, book->coin, &facts.id) == NULL;
    if (book->awaits_shares)
        return false;
    sharechain_tip(ledger->chain, &newest);
    if (book->start_time == 0 && !book->is_alone)
        book->start_time = newest.time;
    ledger_recognise_solo(ledger, book->coin, height, block);
    if (is_aux)
        note_rival(book, &facts);
    return add_block(ledger, book, &facts);
}
