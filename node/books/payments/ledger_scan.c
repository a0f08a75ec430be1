// Chooses the blocks of the daemon's chain to read, and states the times of unread ones as gaps.
//
// The scan finds the blocks of the pool whose share never reaches this node: no link credited it
// while the node was away or cut off, or peers have pruned it. It also finds solo blocks.
// ledger_recognise.c adds each block; reading one twice is harmless. Every height up to the scan's
// position is one of these:
//
//   read        The scan follows the tip, one block after another.
//   unread      The scan has passed it, because no daemon supplied it, or to reach the newest
//               blocks first when it was more than a day behind. It is part of a range (unread.h),
//               which is read later and is a gap until then. So is a block whose payments a repair
//               may have lost, or that an earlier release has left out.
//   never read  It was more than a week old at the node's first start. That gap stays.
//
// The scan keeps a *mark*, four bytes of the id, for each of its last 256 blocks. If the next block
// does not build on the marked one, a reorganisation has replaced that, and the scan steps back.
// If that uses up the marks of fast blocks, it reads all of the last 256 levels again. It cannot
// notice replaced blocks below those. If the tip is more than 256 levels below the scan, or below
// the place that it has just jumped to, it returns to 256 levels below that tip.
#include <string.h>
#include "node/books/payments/ledger_state.h"

#define FIRST_BACK_S (INT64_C(7) * 86400) // how far a node looks back at its first start
// If the node starts with a scan that is older than this, the time since is a gap at once.
#define UNREAD_MAX_S (INT64_C(2) * 3600)
// A scan that is more than BEHIND_MAX_S behind continues with the blocks of the last NEWEST_S, so
// that new payments do not wait for old blocks.
#define BEHIND_MAX_S    INT64_C(86400)
#define NEWEST_S        (INT64_C(2) * 3600)
#define AUX_FORK_BLOCKS 100 // a fork that crawls needs a day for these

static int64_t spacing_s(const struct ledger *ledger, enum coin coin)
{
    const struct pool *pool = sharechain_pool(ledger->chain);
    return coin == COIN_AUX ? pool->aux_chain->params.spacing : pool->chain->spacing;
}

// The height of the block that came about so long before the daemon's tip.
static int64_t height_before_tip(const struct ledger *ledger, const struct coin_book *book,
                                 int64_t seconds)
{
    return ledger_height_below(ledger, book->coin, book->tip.height,
                               seconds / spacing_s(ledger, book->coin));
}

// No block of the pool is at this height or below.
static int64_t ledger_lowest_height(const struct ledger *ledger, enum coin coin)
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
    // The range is saved first, so that a crash between the two puts skips no block.
    ledger_store_progress(ledger, book, PROGRESS_UNREAD);
    ledger_store_progress(ledger, book, PROGRESS_SCAN);
    return begins_gap;
}

// Makes the scan read the SCAN_LEVELS below this height again, and all above. ledger_scan_plan must
// follow.
static void return_below(struct ledger *ledger, struct coin_book *book, int64_t top)
{
    struct scan *scan = &book->scan;
    struct unread *unread = &book->unread;
    int64_t lowest = ledger_lowest_height(ledger, book->coin),
            height = ledger_height_below(ledger, book->coin, top, SCAN_LEVELS);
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
    // The lower position is saved first, so that a crash between the two puts skips no block.
    ledger_store_progress(ledger, book, PROGRESS_SCAN);
    ledger_store_progress(ledger, book, PROGRESS_UNREAD);
}

// The chains lag while the node syncs, and its clock may be wrong, so the later time counts.
static int64_t present_s(const struct ledger *ledger)
{
    int64_t chains_s = ledger_last_time(ledger);
    return chains_s > ledger->started_s ? chains_s : ledger->started_s;
}

void ledger_scan_expect(struct ledger *ledger, struct coin_book *book)
{
    if (book->scan.height >= 0 || book->scan.waits_since_s != 0)
        return;
    book->scan.waits_since_s = present_s(ledger);
    ledger_store_progress(ledger, book, PROGRESS_SCAN);
}

// A node may mine for months before it has a daemon. The shares of that time are pruned by then, so
// only the scan can find their blocks.
static int64_t first_back_s(const struct ledger *ledger, const struct scan *scan)
{
    int64_t waited_s = present_s(ledger) - scan->waits_since_s;
    return FIRST_BACK_S + (scan->waits_since_s != 0 && waited_s > 0 ? waited_s : 0);
}

void ledger_scan_plan(struct ledger *ledger, struct coin_book *book)
{
    int64_t lowest = ledger_lowest_height(ledger, book->coin);
    int64_t highest = ledger_height_above(ledger, book->coin, book->tip.height, SCAN_LEVELS);
    // A first tip that proves far too high is replaced, or no dispute would end
    // (ledger_disputes.c).
    if (book->serial == 1 || book->start_height > highest)
        book->start_height = book->tip.height;
    // A scan that is above `highest` has followed a daemon of another chain, or one that reported a
    // wrong height. It would read nothing until the real chain is as long, so it returns below the
    // tip. Reading a block twice changes nothing, in case the present daemon is the wrong one. A
    // smaller step back needs no action: the marks reveal replaced blocks when the chain has grown
    // again. But a jump that no block has confirmed would stay a gap until then.
    const struct unread *unread = &book->unread;
    bool has_passed_tip =
        unread_has_open_outage(unread) && unread->items[unread->count - 1].high > book->tip.height;
    if ((has_passed_tip || book->scan.height > highest) && book->scan.height > lowest)
        return_below(ledger, book, book->tip.height);
    if (book->scan.height < 0) {
        int64_t height = height_before_tip(ledger, book, first_back_s(ledger, &book->scan));
        book->scan.height = height > lowest ? height : lowest;
        book->scan.has_skipped = height > lowest;
        book->scan.cause = GAP_JOINED_LATER;
    }
    if (book->scan.height < height_before_tip(ledger, book, BEHIND_MAX_S))
        pass(ledger, book, height_before_tip(ledger, book, NEWEST_S), GAP_NO_DAEMON);
    ledger_scan_reopen(ledger, book);
}

int64_t ledger_first_read_s(const struct ledger *ledger, const struct coin_book *book)
{
    const struct gap *first = &book->gaps.items[0];
    bool has_joined_later = book->gaps.count > 0 && first->cause == GAP_JOINED_LATER;
    return has_joined_later ? first->until_s : sharechain_pool(ledger->chain)->genesis_time;
}

void ledger_plan_backlog(struct ledger *ledger, struct coin_book *book)
{
    struct solo_backlog *backlog = &book->backlog;
    if (book->scan.height < 0 || (backlog->is_planned && backlog->height == 0))
        return;
    struct gap gap = {GAP_NO_SOLO, backlog->since_s, backlog->until_s};
    if (!backlog->is_planned)
        gap = (struct gap){GAP_NO_SOLO, ledger_first_read_s(ledger, book), book->scan.until_s};
    if (gap.until_s > gap.since_s)
        ledger_add_gap(ledger, book->coin, &gap);
    backlog->height = 0;
    ledger_store_progress(ledger, book, PROGRESS_BACKLOG);
}

// Adds an unread range of which only the times are known. An end of 0 means that it has none yet.
static void add_by_times(struct ledger *ledger, struct coin_book *book, const struct gap *gap)
{
    int64_t genesis_s = sharechain_pool(ledger->chain)->genesis_time;
    // A gap of refused blocks that starts at the pool's genesis also covers blocks that a first
    // start would never read. Only its last week is read.
    int64_t week_s = (gap->until_s == 0 ? ledger_last_time(ledger) : gap->until_s) - FIRST_BACK_S;
    bool is_first =
        gap->cause == GAP_NO_BLOCKS && gap->since_s == genesis_s && gap->since_s < week_s;
    // The gap of an earlier pool can be older than this one.
    int64_t low = gap->since_s < genesis_s ? 1 : ledger_lowest_height(ledger, book->coin) + 1;
    if (low <= book->scan.height)
        unread_add(&book->unread,
                   &(struct unread_range){.low = low,
                                          .high = book->scan.height,
                                          .since_s = gap->since_s,
                                          .until_s = gap->until_s,
                                          .cause = gap->cause,
                                          .is_first = is_first,
                                          .stop_s = is_first ? week_s : gap->since_s});
}

void ledger_scan_reopen(struct ledger *ledger, struct coin_book *book)
{
    struct scan *scan = &book->scan;
    struct gaps *gaps = &book->gaps;
    bool is_open = scan->has_skipped && scan->cause == GAP_NO_BLOCKS;
    size_t count = gaps->count;
    if (scan->height < 0)
        return;
    if (is_open)
        add_by_times(ledger, book, &(struct gap){GAP_NO_BLOCKS, scan->until_s, 0});
    for (size_t i = count; i > 0; i--) {
        // The blocks of an earlier pool may still be above the scan, and a range that the scan
        // passes ends with the beginning of this pool.
        bool is_earlier = gaps->items[i - 1].since_s < sharechain_pool(ledger->chain)->genesis_time;
        if (gaps->items[i - 1].cause == GAP_JOINED_LATER ||
            (is_earlier && ledger_scan_is_behind(ledger, book->coin)))
            continue;
        add_by_times(ledger, book, &gaps->items[i - 1]);
        gaps_remove(gaps, i - 1);
    }
    if (gaps->count == count && !is_open)
        return;
    scan->has_skipped &= !is_open;
    ledger_store_progress(ledger, book, PROGRESS_UNREAD);
    ledger_store_progress(ledger, book, PROGRESS_GAPS);
    ledger_store_progress(ledger, book, PROGRESS_SCAN);
}

bool ledger_scan_height(const struct ledger *ledger, enum coin coin, int64_t *height)
{
    const struct coin_book *book = &ledger->books[coin];
    *height = book->scan.height + 1;
    return book->has_tip && *height <= book->tip.height;
}

// A mark is never 0, which stands for an unknown block.
static uint32_t mark_of(const struct hash256 *id)
{
    struct reader reader = reader_init(id->bytes, sizeof(id->bytes));
    return read_u32(&reader) | 1;
}

// Moves the scan back by one block. There are only SCAN_MARKS marks even with fast blocks, because
// they are saved after each block. They still cover the 100 fast blocks that a daemon can
// reorganise without its operator's intervention.
static void step_back(struct ledger *ledger, struct coin_book *book)
{
    struct scan *scan = &book->scan;
    scan->marks[scan->height-- % SCAN_MARKS] = 0;
    for (size_t i = 0; i < SCAN_MARKS; i++) {
        if (scan->marks[i] != 0)
            return;
    }
    int64_t top = scan->height + SCAN_MARKS;
    if (!pace_is_fast(ledger_depth_pace(ledger, book->coin), top))
        return;
    scan->until_s -= SCAN_LEVELS * spacing_s(ledger, book->coin);
    return_below(ledger, book, top);
    ledger_scan_plan(ledger, book);
}

static void read_next(struct ledger *ledger, struct coin_book *book, struct bytes_view block)
{
    struct scan *scan = &book->scan;
    struct header header = header_decode(block.data);
    uint32_t last = scan->marks[scan->height % SCAN_MARKS];
    // If a reorganisation has replaced the previous block, the scan reads that height again.
    if (last != 0 && last != mark_of(&header.prev)) {
        step_back(ledger, book);
        return;
    }
    if (!ledger_recognise(ledger, book, scan->height + 1, block))
        return;
    struct hash256 id = header_id(block.data);
    scan->marks[++scan->height % SCAN_MARKS] = mark_of(&id);
    if (unread_end(&book->unread, header.time))
        ledger_store_progress(ledger, book, PROGRESS_UNREAD);
    if (scan->has_skipped && header.time > scan->until_s)
        ledger_add_gap(ledger, book->coin, &(struct gap){scan->cause, scan->until_s, header.time});
    scan->has_skipped = false;
    // Only blocks outside the ledger advance until_s. A block of the ledger may be on a dead tip,
    // and dated long after blocks that the daemon lacks.
    if (header.time > scan->until_s && ledger_find(ledger, book->coin, &id) == nullptr)
        scan->until_s = header.time;
}

bool ledger_scan_block(struct ledger *ledger, enum coin coin, const uint8_t *bytes, size_t size)
{
    struct coin_book *book = &ledger->books[coin];
    if (bytes == nullptr)
        return pass(ledger, book, book->scan.height + 1, GAP_NO_BLOCKS);
    read_next(ledger, book, (struct bytes_view){bytes, size});
    ledger_store_progress(ledger, book, PROGRESS_SCAN);
    ledger_scan_reopen(ledger, book);
    return false;
}

bool ledger_unread_height(struct ledger *ledger, enum coin coin, int64_t *height)
{
    struct coin_book *book = &ledger->books[coin];
    return unread_next(&book->unread, book->tip.height, height) != nullptr && book->has_tip;
}

// Removes the range if it has no more blocks to read. `header` is that of the block just read, the
// lowest one so far. A range also ends when its blocks are older than the pool.
static void end_if_read(struct ledger *ledger, struct coin_book *book, struct unread_range *range,
                        const struct header *header)
{
    int64_t lowest = ledger_lowest_height(ledger, book->coin) + 1;
    int64_t stop_s =
        range->stop_s != 0 ? range->stop_s : sharechain_pool(ledger->chain)->genesis_time;
    bool is_empty = range->high < range->low;
    if (is_empty && range->mark != 0 && range->mark != mark_of(&header->prev) &&
        range->low > lowest) {
        // A reorganisation has replaced blocks below the range since they were read.
        int64_t low = ledger_height_below(ledger, book->coin, range->low, SCAN_LEVELS);
        range->low = low > lowest ? low : lowest;
        range->since_s -= SCAN_LEVELS * spacing_s(ledger, book->coin);
        range->mark = 0;
        return;
    }
    if (!is_empty && header->time + DISORDER_S >= stop_s)
        return;
    if (range->is_first && header->time > range->since_s)
        ledger_add_gap(ledger, book->coin,
                       &(struct gap){GAP_JOINED_LATER, range->since_s, header->time});
    unread_remove(&book->unread, range);
}

static void read_unread(struct ledger *ledger, struct coin_book *book, struct unread_range *range,
                        int64_t height, struct bytes_view block)
{
    struct header header = header_decode(block.data);
    if (unread_seek(range, header.time) || !ledger_recognise(ledger, book, height, block))
        return;
    // The scan needs a mark here if a reorganisation reaches this deep. An existing mark stays: if
    // it differs, it is the evidence of a reorganisation that the scan has yet to notice.
    uint32_t *place = &book->scan.marks[height % SCAN_MARKS];
    if (height > book->scan.height - SCAN_MARKS && height <= book->scan.height && *place == 0) {
        struct hash256 id = header_id(block.data);
        *place = mark_of(&id);
        ledger_store_progress(ledger, book, PROGRESS_SCAN);
    }
    if (unread_take(&book->unread, range, header.time))
        end_if_read(ledger, book, range, &header);
}

bool ledger_unread_block(struct ledger *ledger, enum coin coin, const uint8_t *bytes, size_t size)
{
    struct coin_book *book = &ledger->books[coin];
    int64_t height;
    struct unread_range *range = unread_next(&book->unread, book->tip.height, &height);
    bool begins_gap = bytes == nullptr && unread_refuse(range);
    if (bytes != nullptr)
        read_unread(ledger, book, range, height, (struct bytes_view){bytes, size});
    if (bytes != nullptr || begins_gap)
        ledger_store_progress(ledger, book, PROGRESS_UNREAD);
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

void ledger_add_gap(struct ledger *ledger, enum coin coin, const struct gap *gap)
{
    gaps_add(&ledger->books[coin].gaps, gap);
    ledger_store_progress(ledger, &ledger->books[coin], PROGRESS_GAPS);
}

// The auxiliary chain has no headers that could show a fork. A daemon that is behind may be on one,
// so the coin may have each recent block of the pool that it lacks. 0 if there is none.
static int64_t first_lacking_s(const struct coin_book *book)
{
    for (size_t i = coin_book_index(book, book->scan.height - AUX_FORK_BLOCKS);
         i < book->blocks.count; i++) {
        if (!block_is_paying(book->blocks.items[i]))
            return book->blocks.items[i]->time;
    }
    return 0;
}

// is_behind: the blocks above the last one read count as a gap until now_s.
static void collect_gaps(const struct coin_book *book, bool is_behind, int64_t now_s,
                         struct gaps *gaps)
{
    const struct scan *scan = &book->scan;
    const struct solo_backlog *backlog = &book->backlog;
    *gaps = book->gaps;
    if (backlog->height > 0 && backlog->until_s >= backlog->since_s)
        gaps_add(gaps, &(struct gap){GAP_NO_SOLO, backlog->since_s, backlog->until_s});
    unread_add_gaps(&book->unread, now_s, gaps);
    int64_t fork_s = book->disputes.since_s;
    int64_t lacking_s = book->coin == COIN_AUX && is_behind ? first_lacking_s(book) : 0;
    if (lacking_s != 0 && (fork_s == 0 || lacking_s < fork_s))
        fork_s = lacking_s;
    bool has_fork = fork_s != 0 && fork_s < scan->until_s;
    const struct gap unread = {.cause = scan->has_skipped ? scan->cause : GAP_NO_DAEMON,
                               .since_s = has_fork ? fork_s : scan->until_s,
                               .until_s = now_s > scan->until_s ? now_s : scan->until_s};
    if (scan->has_skipped || (is_behind && book->has_tip))
        gaps_add(gaps, &unread);
    else if (is_behind)
        coin_book_add_unvouched(book, &unread, gaps);
}

static void list_gaps(const struct ledger *ledger, enum coin coin, int64_t now_s, struct gaps *gaps)
{
    const struct coin_book *book = &ledger->books[coin];
    const struct scan *scan = &book->scan;
    bool was_away = scan->height >= 0 && scan->until_s < ledger->started_s - UNREAD_MAX_S &&
                    ledger_scan_is_behind(ledger, coin);
    collect_gaps(book, book->is_stalled || was_away || book->disputes.lowest != 0, now_s, gaps);
}

void ledger_gaps(const struct ledger *ledger, enum coin coin, int64_t now_s, struct gaps *gaps)
{
    gaps->count = 0;
    if (coin < COINS_COUNT)
        list_gaps(ledger, coin, now_s, gaps);
    earlier_book_add_gaps(&ledger->earlier, coin, now_s, gaps);
}

enum found ledger_read_gaps(struct store *store, enum coin coin, int64_t genesis_s, int64_t now_s,
                            struct gaps *gaps)
{
    struct coin_book book = {.coin = coin, .scan = {.height = -1, .until_s = genesis_s}};
    if (!ledger_load_progress(store, &book))
        return FOUND_LATER;
    collect_gaps(&book, false, now_s, gaps);
    // The caller states the time after ledger_read_scanned.
    book.vouching.is_watching = true;
    if (book.vouching.until_s > book.scan.until_s)
        coin_book_add_unvouched(
            &book, &(struct gap){GAP_NO_DAEMON, book.scan.until_s, book.vouching.until_s}, gaps);
    return gaps->count > 0 ? FOUND_YES : FOUND_NO;
}
