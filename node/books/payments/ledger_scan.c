// Reads each block of the daemon's chain once, for blocks of the pool whose share never reaches
// this node: no link credited it while the node was away or cut off, or peers have pruned it.
//
// A coinbase shows that a shoal pool made it, but not which one. It counts if most of its value
// goes to miners of this pool. So a recorded payment is always one that the chain has made.
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/books/payments/ledger_state.h"
#include "node/coin/block_payouts.h"

#define FIRST_BACK_S (INT64_C(7) * 86400) // how far a node looks back at its first start
// Blocks that stay unread for longer are a gap at once after a start.
#define UNREAD_MAX_S (INT64_C(2) * 3600)

void ledger_scan_begin(struct ledger *ledger, struct coin_book *book)
{
    const struct pool *pool = sharechain_pool(ledger->chain);
    bool is_aux = book->coin == COIN_AUX;
    int64_t spacing = is_aux ? pool->aux_chain->params.spacing : pool->chain->spacing;
    int64_t lowest = is_aux ? 0 : (int64_t)pool->anchor_height;
    int64_t height = book->tip.height - FIRST_BACK_S / spacing;
    book->scan.height = height > lowest ? height : lowest;
    book->scan.has_skipped = height > lowest;
    book->scan.cause = GAP_JOINED_LATER;
}

bool ledger_scan_height(const struct ledger *ledger, enum coin coin, int64_t *height)
{
    const struct coin_book *book = &ledger->books[coin];
    *height = book->scan.height + 1;
    return book->has_tip && book->has_read_shares && *height <= book->tip.height;
}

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

// True if this node cannot know the miners that a block of the pool would have paid. A detached
// share pays only its finder. That miner needs no other share.
static bool is_in_doubt(const struct ledger *ledger, const struct ledger_block *block)
{
    const struct script *first = &block->outputs[0].script;
    uint32_t known_from = sharechain_whole_from(ledger->chain);
    uint32_t root = sharechain_root_height(ledger->chain);
    struct link_view oldest = {.time = 0}, newest;
    sharechain_tip(ledger->chain, &newest);
    known_from = known_from > root ? known_from : root;
    if (known_from > 0)
        sharechain_link_at(ledger->chain, known_from, &oldest);
    return block->time >= sharechain_pool(ledger->chain)->genesis_time &&
           block->time < ledger->started_s &&
           script_kind(first->bytes, first->size) != SCRIPT_OTHER &&
           (block->outputs_count == 1 || block->time <= oldest.time || block->time > newest.time);
}

// Stored at once, because this block is not read again after a restart.
static void adopt(struct ledger *ledger, const struct ledger_block *facts)
{
    struct ledger_block *block = ledger_add(ledger, facts);
    if (!block->upkeep.is_stored)
        ledger_store_block(ledger, block);
}

// Its miners may have joined while this node was away or cut off. Their shares arrive later.
static void keep_stranger(struct coin_book *book, const struct ledger_block *facts)
{
    struct ledger_block *slot = &book->strangers[ring_push(&book->strangers_ring, STRANGERS_MAX)];
    free(slot->outputs);
    *slot = *facts;
    slot->outputs = memory_copy(facts->outputs, facts->outputs_count * sizeof(facts->outputs[0]));
}

bool ledger_scan_strangers(struct ledger *ledger, struct coin_book *book)
{
    if (book->strangers_due == 0)
        return false;
    struct ledger_block *stranger = &book->strangers[--book->strangers_due];
    if (stranger->outputs != NULL && pays_our_miners(ledger, stranger)) {
        adopt(ledger, stranger);
        free(stranger->outputs);
        stranger->outputs = NULL;
    }
    return book->strangers_due > 0;
}

// False if a read is late.
static bool add_block(struct ledger *ledger, struct coin_book *book,
                      const struct ledger_block *facts)
{
    struct ledger_block *known = ledger_find(ledger, facts->coin, &facts->id);
    uint32_t time;
    if (known != NULL && !block_is_paying(known))
        coin_book_recheck(book, known);
    if (facts->outputs_count == 0)
        return true;
    enum found ours = known != NULL || pays_our_miners(ledger, facts)
                          ? FOUND_YES
                          : payments_find(ledger->store, facts, &time);
    if (ours == FOUND_YES)
        adopt(ledger, facts);
    if (ours != FOUND_NO)
        return ours == FOUND_YES;
    keep_stranger(book, facts);
    if (is_in_doubt(ledger, facts))
        ledger_add_gap(ledger, facts->coin,
                       &(struct gap){GAP_NO_SHARES, facts->time, facts->time, facts->height});
    return true;
}

static uint32_t mark_of(const struct hash256 *id)
{
    struct reader reader = reader_init(id->bytes, sizeof(id->bytes));
    return read_u32(&reader) | 1;
}

static void read_block(struct ledger *ledger, struct coin_book *book, const uint8_t *bytes,
                       size_t size)
{
    struct scan *scan = &book->scan;
    struct coinbase_output outputs[COINBASE_OUTPUTS_MAX];
    struct header header;
    header_decode(bytes, &header);
    uint32_t *last = &scan->marks[scan->height % SCAN_MARKS];
    if (*last != 0 && *last != mark_of(&header.prev)) { // a reorganisation has replaced that block
        *last = 0;
        scan->height--;
        return;
    }
    struct ledger_block facts = {
        .coin = book->coin,
        .height = scan->height + 1,
        .time = header.time,
        .outputs = outputs,
        .outputs_count = block_payouts_read(bytes, size, book->coin == COIN_AUX, outputs)};
    header_id(bytes, &facts.id);
    if (!add_block(ledger, book, &facts))
        return;
    scan->marks[++scan->height % SCAN_MARKS] = mark_of(&facts.id);
    if (scan->has_skipped && header.time > scan->until_s)
        ledger_add_gap(ledger, book->coin,
                       &(struct gap){scan->cause, scan->until_s, header.time, 0});
    scan->has_skipped = false;
    if (header.time > scan->until_s)
        scan->until_s = header.time;
}

bool ledger_scan_block(struct ledger *ledger, enum coin coin, const uint8_t *bytes, size_t size)
{
    struct coin_book *book = &ledger->books[coin];
    struct scan *scan = &book->scan;
    bool begins_gap = bytes == NULL && !(scan->has_skipped && scan->cause == GAP_NO_BLOCKS);
    if (bytes != NULL) {
        read_block(ledger, book, bytes, size);
    } else {
        scan->marks[++scan->height % SCAN_MARKS] = 0;
        scan->has_skipped = true;
        scan->cause = GAP_NO_BLOCKS;
    }
    ledger_store_scan(ledger, book);
    return begins_gap;
}

bool ledger_scan_is_behind(const struct ledger *ledger, enum coin coin)
{
    const struct coin_book *book = &ledger->books[coin];
    return !book->has_tip || book->scan.height < book->tip.height - 1;
}

void ledger_set_stalled(struct ledger *ledger, enum coin coin, bool is_stalled)
{
    ledger->books[coin].is_stalled = is_stalled;
}

void ledger_gaps(const struct ledger *ledger, enum coin coin, int64_t now_s, struct gaps *gaps)
{
    const struct coin_book *book = &ledger->books[coin];
    const struct scan *scan = &book->scan;
    bool was_away = scan->height >= 0 && scan->until_s < ledger->started_s - UNREAD_MAX_S &&
                    ledger_scan_is_behind(ledger, coin);
    *gaps = book->gaps;
    if (scan->has_skipped || book->is_stalled || was_away)
        gaps_add(gaps, &(struct gap){.cause = scan->has_skipped ? scan->cause : GAP_NO_DAEMON,
                                     .since_s = scan->until_s < now_s ? scan->until_s : now_s,
                                     .until_s = now_s});
}
