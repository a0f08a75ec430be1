// Reads each block of the daemon's chain once, for blocks of the pool whose share never reaches
// this node: no link credited it while the node was away or cut off, or peers have pruned it.
// The scan follows the tip. Blocks that it has to pass are read later (unread.h).
//
// A coinbase shows that a shoal pool made it, but not which one. It counts if most of its value
// goes to miners of this pool. So a recorded payment is always one that the chain has made.
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/books/payments/ledger_state.h"
#include "node/coin/block_payouts.h"

#define FIRST_BACK_S (INT64_C(7) * 86400) // how far a node looks back at its first start
// Blocks that stay unread for longer are a gap at once after a start.
#define UNREAD_MAX_S (INT64_C(2) * 3600)
// A scan that is further behind than the first time continues with the blocks of the second.
#define BEHIND_MAX_S INT64_C(86400)
#define NEWEST_S     (INT64_C(2) * 3600)

static int64_t spacing_s(const struct ledger *ledger, enum coin coin)
{
    const struct pool *pool = sharechain_pool(ledger->chain);
    return coin == COIN_AUX ? pool->aux_chain->params.spacing : pool->chain->spacing;
}

// No block of the pool is at this height or below.
static int64_t lowest_height(const struct ledger *ledger, enum coin coin)
{
    return coin == COIN_AUX ? 0 : (int64_t)sharechain_pool(ledger->chain)->anchor_height;
}

// Leaves the blocks up to this height for later. True if that begins a gap with this cause.
static bool pass(struct ledger *ledger, struct coin_book *book, int64_t height,
                 enum gap_cause cause)
{
    struct scan *scan = &book->scan;
    const struct unread_range range = {.low = scan->height + 1,
                                       .high = height,
                                       .since_s = scan->until_s,
                                       .cause = cause,
                                       .mark = scan->marks[scan->height % SCAN_MARKS],
                                       .is_first = scan->has_skipped,
                                       .refusals = cause == GAP_NO_BLOCKS ? REFUSALS_MAX : 0};
    bool begins_gap = unread_add(&book->unread, &range);
    for (int64_t at = range.low; at <= height && at < range.low + SCAN_MARKS; at++)
        scan->marks[at % SCAN_MARKS] = 0;
    scan->height = height;
    scan->has_skipped = false;
    // In this order, a crash in between loses no range.
    unread_save(&book->unread, ledger->store, book->coin);
    ledger_store_scan(ledger, book);
    return begins_gap;
}

// The scan has followed a daemon of another chain, or one that reported a wrong height. It would
// read nothing until the real chain is as long, so it returns below the tip. Reading a block twice
// changes nothing, in case the present daemon is the one that is wrong.
static void return_to_tip(struct ledger *ledger, struct coin_book *book)
{
    struct scan *scan = &book->scan;
    struct unread *unread = &book->unread;
    int64_t lowest = lowest_height(ledger, book->coin), height = book->tip.height - SCAN_MARKS;
    bool is_first = false;
    scan->height = height > lowest ? height : lowest;
    memset(scan->marks, 0, sizeof(scan->marks));
    while (unread->count > 0 && unread->items[unread->count - 1].low > scan->height) {
        const struct unread_range *above = &unread->items[--unread->count];
        scan->until_s = above->since_s;
        is_first = above->is_first;
    }
    unread_cut(unread, scan->height);
    if (is_first)
        scan->height = -1; // the first start is repeated
    for (size_t i = 0; i < book->blocks.count; i++)
        coin_book_recheck(book, book->blocks.items[i]);
    // In this order, a crash in between loses no range.
    ledger_store_scan(ledger, book);
    unread_save(unread, ledger->store, book->coin);
}

void ledger_scan_plan(struct ledger *ledger, struct coin_book *book)
{
    int64_t spacing = spacing_s(ledger, book->coin), lowest = lowest_height(ledger, book->coin);
    if (book->serial == 1 || book->start_height > book->tip.height + SCAN_MARKS)
        book->start_height = book->tip.height;
    // The marks repair a smaller step back when the chain has grown again.
    if (book->scan.height > book->tip.height + SCAN_MARKS && book->scan.height > lowest)
        return_to_tip(ledger, book);
    if (book->scan.height < 0) {
        int64_t height = book->tip.height - FIRST_BACK_S / spacing;
        book->scan.height = height > lowest ? height : lowest;
        book->scan.has_skipped = height > lowest;
        book->scan.cause = GAP_JOINED_LATER;
    }
    if (book->tip.height - book->scan.height > BEHIND_MAX_S / spacing)
        pass(ledger, book, book->tip.height - NEWEST_S / spacing, GAP_NO_DAEMON);
}

static void add_by_times(struct ledger *ledger, struct coin_book *book, int64_t since_s,
                         int64_t until_s)
{
    // A gap from the pool's beginning includes the time that a first start does not read.
    int64_t week_s = (until_s == 0 ? ledger_last_time(ledger) : until_s) - FIRST_BACK_S;
    bool is_first = since_s <= sharechain_pool(ledger->chain)->genesis_time && since_s < week_s;
    unread_add(&book->unread, &(struct unread_range){.low = lowest_height(ledger, book->coin) + 1,
                                                     .high = book->scan.height,
                                                     .since_s = since_s,
                                                     .until_s = until_s,
                                                     .cause = GAP_NO_BLOCKS,
                                                     .is_first = is_first,
                                                     .stop_s = is_first ? week_s : since_s});
}

void ledger_scan_migrate(struct ledger *ledger, struct coin_book *book)
{
    struct scan *scan = &book->scan;
    struct gaps *gaps = &book->gaps;
    bool is_open = scan->has_skipped && scan->cause == GAP_NO_BLOCKS;
    size_t kept = 0;
    if (scan->height <= lowest_height(ledger, book->coin))
        return;
    for (size_t i = 0; i < gaps->count; i++) {
        if (gaps->items[i].cause == GAP_NO_BLOCKS)
            add_by_times(ledger, book, gaps->items[i].since_s, gaps->items[i].until_s);
        else
            gaps->items[kept++] = gaps->items[i];
    }
    if (kept == gaps->count && !is_open)
        return;
    if (is_open)
        add_by_times(ledger, book, scan->until_s, 0);
    gaps->count = kept;
    scan->has_skipped &= !is_open;
    unread_save(&book->unread, ledger->store, book->coin);
    gaps_save(gaps, ledger->store, book->coin);
    ledger_store_scan(ledger, book);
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
    const struct coin_book *book = &ledger->books[block->coin];
    const struct script *first = &block->outputs[0].script;
    uint32_t known_from = sharechain_whole_from(ledger->chain);
    uint32_t root = sharechain_root_height(ledger->chain);
    struct link_view oldest = {.time = 0}, newest;
    sharechain_tip(ledger->chain, &newest);
    known_from = known_from > root ? known_from : root;
    if (known_from > 0)
        sharechain_link_at(ledger->chain, known_from, &oldest);
    return block->time >= sharechain_pool(ledger->chain)->genesis_time &&
           (block->height <= book->start_height || block->time <= book->start_time) &&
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
    if (facts->height > book->scan.height || book->strangers_ring.count < STRANGERS_MAX)
        keep_stranger(book, facts); // an old block displaces no newer one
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

// Adds the block if it is the pool's, and sets *mark. False if a read is late.
static bool examine(struct ledger *ledger, struct coin_book *book, int64_t height,
                    struct bytes_view block, uint32_t *mark)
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
    sharechain_tip(ledger->chain, &newest);
    if (book->start_time == 0)
        book->start_time = newest.time;
    *mark = mark_of(&facts.id);
    return add_block(ledger, book, &facts);
}

static void read_next(struct ledger *ledger, struct coin_book *book, struct bytes_view block)
{
    struct scan *scan = &book->scan;
    struct header header;
    uint32_t mark;
    header_decode(block.data, &header);
    uint32_t *last = &scan->marks[scan->height % SCAN_MARKS];
    if (*last != 0 && *last != mark_of(&header.prev)) { // a reorganisation has replaced that block
        *last = 0;
        scan->height--;
        return;
    }
    if (!examine(ledger, book, scan->height + 1, block, &mark))
        return;
    scan->marks[++scan->height % SCAN_MARKS] = mark;
    if (unread_end(&book->unread, header.time))
        unread_save(&book->unread, ledger->store, book->coin);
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
    if (bytes == NULL)
        return pass(ledger, book, book->scan.height + 1, GAP_NO_BLOCKS);
    read_next(ledger, book, (struct bytes_view){bytes, size});
    ledger_store_scan(ledger, book);
    return false;
}

bool ledger_unread_height(struct ledger *ledger, enum coin coin, int64_t *height)
{
    struct coin_book *book = &ledger->books[coin];
    return unread_next(&book->unread, book->tip.height, height) != NULL && book->has_tip &&
           book->has_read_shares;
}

// The block with this header was the lowest one that has been read of the range.
static void end_if_read(struct ledger *ledger, struct coin_book *book, struct unread_range *range,
                        const struct header *header)
{
    int64_t lowest = lowest_height(ledger, book->coin) + 1;
    int64_t stop_s =
        range->stop_s != 0 ? range->stop_s : sharechain_pool(ledger->chain)->genesis_time;
    bool is_empty = range->high < range->low;
    if (is_empty && range->mark != 0 && range->mark != mark_of(&header->prev) &&
        range->low > lowest) {
        // A reorganisation has replaced blocks below the range since they were read.
        range->low = range->low - SCAN_MARKS > lowest ? range->low - SCAN_MARKS : lowest;
        range->since_s -= SCAN_MARKS * spacing_s(ledger, book->coin);
        range->mark = 0;
        return;
    }
    if (!is_empty && header->time + DISORDER_S >= stop_s)
        return;
    if (range->is_first && header->time > range->since_s)
        ledger_add_gap(ledger, book->coin,
                       &(struct gap){GAP_JOINED_LATER, range->since_s, header->time, 0});
    unread_remove(&book->unread, range);
}

static void read_unread(struct ledger *ledger, struct coin_book *book, struct unread_range *range,
                        int64_t height, struct bytes_view block)
{
    struct header header;
    uint32_t mark;
    header_decode(block.data, &header);
    if (unread_seek(range, header.time) || !examine(ledger, book, height, block, &mark))
        return;
    // A reorganisation can reach this deep. A mark that the scan has set stays for comparison.
    uint32_t *place = &book->scan.marks[height % SCAN_MARKS];
    if (height > book->scan.height - SCAN_MARKS && height <= book->scan.height && *place == 0) {
        *place = mark;
        ledger_store_scan(ledger, book);
    }
    if (unread_take(&book->unread, range, header.time))
        end_if_read(ledger, book, range, &header);
}

bool ledger_unread_block(struct ledger *ledger, enum coin coin, const uint8_t *bytes, size_t size)
{
    struct coin_book *book = &ledger->books[coin];
    int64_t height;
    struct unread_range *range = unread_next(&book->unread, book->tip.height, &height);
    bool begins_gap = bytes == NULL && unread_refuse(range);
    if (bytes != NULL)
        read_unread(ledger, book, range, height, (struct bytes_view){bytes, size});
    if (bytes != NULL || begins_gap)
        unread_save(&book->unread, ledger->store, coin);
    return begins_gap;
}

void ledger_retry(struct ledger *ledger, enum coin coin)
{
    unread_retry(&ledger->books[coin].unread);
    ledger_retry_txids(&ledger->books[coin]);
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

static void list_gaps(const struct ledger *ledger, enum coin coin, int64_t now_s, struct gaps *gaps)
{
    const struct coin_book *book = &ledger->books[coin];
    const struct scan *scan = &book->scan;
    bool was_away = scan->height >= 0 && scan->until_s < ledger->started_s - UNREAD_MAX_S &&
                    ledger_scan_is_behind(ledger, coin);
    coin_book_gaps(book, book->is_stalled || was_away, now_s, gaps);
}

void ledger_gaps(const struct ledger *ledger, enum coin coin, int64_t now_s, struct gaps *gaps)
{
    gaps->count = 0;
    if (coin < COINS_COUNT)
        list_gaps(ledger, coin, now_s, gaps);
    earlier_book_add_gaps(&ledger->earlier, coin, now_s, gaps);
}
