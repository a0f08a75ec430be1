// Records payments while no daemon works. A block of the pool's own coin is *vouched* for once the
// best headers bury it to maturity, and an auxiliary block once a trusted lender calls it mature.
// Either can take that back. A vouched block is never final, so it keeps its outputs, and a daemon
// checks it at any age. What a daemon has orphaned is never vouched for.
//
// Without the scan, blocks come only from shares and finds. The time without a daemon therefore
// stays a gap, except where the node has watched the pool and has decided every block:
//
//   it was off, apart, or had no lender that answers   a gap, unless it was back within BREAK_S
//   a block is still maturing                          a gap from the oldest such block on
//   a block is overdue, or its outputs are unknown     a gap around its time, until it is decided
//
// Only headers or a daemon decide against a block. A lender's denial leaves it undecided, because
// the lender may be wrong. Pending auxiliary blocks are only in memory, so all these times are
// saved.
#include "node/books/payments/ledger_state.h"

// After a break this short, peers still supply the shares that no link has credited. After 120 s,
// the other node of a club of two mines solo, and no share tells of its blocks.
#define BREAK_S  110
#define SAVE_S   30 // between two writes of the watched time; a restart adds it to the break
#define AROUND_S 60 // the gap of one block begins and ends this far from its time
// A block is overdue at this multiple of the depth of a mature one, or at this age, as its height
// may be false. No coin needs a day.
#define OVERDUE_FACTOR 2
#define OVERDUE_S      (INT64_C(2) * 86400)
#define PASS_S         3600 // between two passes without news
// A year of blocks can be due at once, each with up to a thousand payments.
#define VOUCHED_AT_ONCE 16

bool ledger_is_vouching(const struct ledger *ledger, enum coin coin)
{
    return ledger->books[coin].vouching.is_on && !ledger->books[coin].has_tip;
}

int64_t ledger_vouched_height(const struct ledger *ledger, enum coin coin)
{
    return ledger->books[coin].vouching.height;
}

static bool is_buried(const struct ledger *ledger, const struct ledger_block *block, int64_t factor)
{
    return ledger_vouched_height(ledger, block->coin) - block->height + 1 >=
           factor * ledger_maturity(ledger, block->coin, block->height);
}

// A block IN_CHAIN is one of a daemon that has stopped since.
static bool may_vouch_for(const struct ledger_block *block)
{
    return (block->state == BLOCK_PENDING || block->state == BLOCK_IN_CHAIN) &&
           block->outputs != nullptr && !block_waits_for_disk(block);
}

static void note_change(struct coin_book *book)
{
    book->vouching.has_news = true;
    book->losses.has_news = true;
    book->disputes.is_current = false;
}

// The state is saved first: payments without it would pass for a daemon's after a crash.
static void vouch_for(struct ledger *ledger, struct coin_book *book, struct ledger_block *block)
{
    block->state = BLOCK_VOUCHED;
    coin_book_mark_dispute(book, block, false);
    block_doubt_payments(block);
    ledger_store_state(ledger, block);
    ledger_pay_out(ledger, block, false);
    note_change(book);
}

// If a read is pending, the block stays as it is until the next pass or answer.
static void take_back(struct ledger *ledger, struct coin_book *book, struct ledger_block *block)
{
    note_change(book);
    if (block_waits_for_disk(block) || !payments_set(ledger->store, block, false))
        return;
    block->state = BLOCK_PENDING;
    block_doubt_payments(block);
    ledger_store_state(ledger, block);
}

static void follow_headers(struct ledger *ledger, struct coin_book *book)
{
    for (size_t i = 0, count = 0; i < book->blocks.count && count < VOUCHED_AT_ONCE; i++) {
        struct ledger_block *block = book->blocks.items[i];
        const enum header_evidence headers = block->upkeep.headers;
        book->vouching.has_news |= block_waits_for_disk(block);
        if (block->state == BLOCK_VOUCHED && headers == HEADERS_HAVE_OTHER) {
            take_back(ledger, book, block);
            count++;
        } else if (headers == HEADERS_HAVE_IT && may_vouch_for(block) &&
                   is_buried(ledger, block, 1)) {
            vouch_for(ledger, book, block);
            count++;
        }
    }
}

// A vouched block is asked about until it is overdue, and the highest one always. A reorganisation
// that replaces a lower one also replaces that.
size_t ledger_lender_questions(struct ledger *ledger, struct hash256 *ids, size_t max)
{
    struct coin_book *book = &ledger->books[COIN_AUX];
    const struct block_array *blocks = &book->blocks;
    const struct ledger_block *highest = nullptr;
    size_t count = 0;
    for (size_t i = blocks->count; i > 0 && highest == nullptr; i--)
        highest = blocks->items[i - 1]->state == BLOCK_VOUCHED ? blocks->items[i - 1] : nullptr;
    for (size_t i = 0; i < blocks->count && count < max; i++) {
        const struct ledger_block *block = blocks->items[book->vouching.turn++ % blocks->count];
        if (block->state == BLOCK_VOUCHED
                ? block == highest || !is_buried(ledger, block, OVERDUE_FACTOR)
                : may_vouch_for(block) && is_buried(ledger, block, 1))
            ids[count++] = block->id;
    }
    return count;
}

void ledger_take_lender_word(struct ledger *ledger, const struct hash256 *id, bool is_mature)
{
    struct coin_book *book = &ledger->books[COIN_AUX];
    struct ledger_block *block = ledger_find(ledger, COIN_AUX, id);
    if (block == nullptr || !ledger_is_vouching(ledger, COIN_AUX))
        return;
    if (is_mature && may_vouch_for(block))
        vouch_for(ledger, book, block);
    else if (!is_mature && block->state == BLOCK_VOUCHED)
        take_back(ledger, book, block);
}

// A daemon is asked only about heights that it has reached. One that gives templates is at most a
// day behind, so a block far above it has a height that its lender has invented.
static void take_back_invented(struct ledger *ledger, struct coin_book *book)
{
    const int64_t levels = OVERDUE_S / sharechain_pool(ledger->chain)->aux_chain->params.spacing;
    for (size_t i = coin_book_index(book, book->tip.height + levels); i < book->blocks.count; i++) {
        if (book->blocks.items[i]->state == BLOCK_VOUCHED)
            take_back(ledger, book, book->blocks.items[i]);
    }
}

// True if the records have the block's payments, or if it pays nothing.
static bool is_decided(const struct ledger_block *block)
{
    if (block_is_paying(block) && !block_is_disputed(block))
        return block->outputs != nullptr || block->state == BLOCK_MATURE;
    return block->state == BLOCK_ORPHANED ? block->upkeep.headers != HEADERS_HAVE_IT
                                          : block->upkeep.headers == HEADERS_HAVE_OTHER;
}

static struct gap gap_around(int64_t time_s)
{
    return (struct gap){GAP_NO_DAEMON, time_s - AROUND_S, time_s + AROUND_S};
}

void coin_book_miss_block(struct coin_book *book, int64_t time_s)
{
    const struct gap gap = gap_around(time_s);
    if (book->has_tip)
        return;
    gaps_add(&book->vouching.open, &gap);
    book->vouching.is_unsaved = true;
}

// A gap that has been joined with another one stays.
static void close_gap_of(struct gaps *open, const struct ledger_block *block)
{
    const struct gap gap = gap_around(block->time);
    for (size_t i = open->count; i > 0; i--) {
        if (open->items[i - 1].since_s == gap.since_s && open->items[i - 1].until_s == gap.until_s)
            gaps_remove(open, i - 1);
    }
}

static void review_gaps(const struct ledger *ledger, struct coin_book *book, int64_t now_s)
{
    struct vouching *vouching = &book->vouching;
    struct gaps open = vouching->open;
    int64_t pending_s = 0;
    bool has_oldest = vouching->pending_s == 0;
    for (size_t i = 0; i < book->blocks.count; i++) {
        has_oldest |= book->blocks.items[i]->time == vouching->pending_s;
        if (is_decided(book->blocks.items[i]))
            close_gap_of(&open, book->blocks.items[i]);
    }
    // Its share was pruned before a restart, and those of later blocks may be gone, too.
    if (!has_oldest && vouching->pending_s < vouching->until_s)
        gaps_add(&open, &(struct gap){GAP_NO_DAEMON, vouching->pending_s, vouching->until_s});
    for (size_t i = 0; i < book->blocks.count; i++) {
        const struct ledger_block *block = book->blocks.items[i];
        const struct gap gap = gap_around(block->time);
        if (is_decided(block))
            continue;
        if (is_buried(ledger, block, OVERDUE_FACTOR) || block->time < now_s - OVERDUE_S)
            gaps_add(&open, &gap);
        else if (pending_s == 0 || block->time < pending_s)
            pending_s = block->time;
    }
    vouching->is_unsaved |= pending_s != vouching->pending_s || !gaps_equal(&open, &vouching->open);
    vouching->open = open;
    vouching->pending_s = pending_s;
}

static void extend_watch(struct vouching *vouching, int64_t now_s)
{
    if (now_s - vouching->until_s > BREAK_S) {
        gaps_add(&vouching->open, &(struct gap){GAP_NO_DAEMON, vouching->until_s, now_s});
        vouching->is_unsaved = true;
    }
    vouching->until_s = now_s;
    vouching->is_unsaved |= now_s - vouching->saved_s >= SAVE_S || now_s < vouching->saved_s;
}

void ledger_vouch(struct ledger *ledger, enum coin coin, const struct ledger_lookout *lookout,
                  int64_t now_s)
{
    struct coin_book *book = &ledger->books[coin];
    struct vouching *vouching = &book->vouching;
    const struct header_node *best = header_chain_best(sharechain_headers(ledger->chain));
    const bool was_on = vouching->is_on;
    vouching->is_on = lookout->lacks_daemon && !book->has_tip;
    vouching->is_watching &= vouching->is_on && lookout->sees_blocks;
    if (coin == COIN_AUX && book->has_tip)
        take_back_invented(ledger, book);
    if (!vouching->is_on)
        return;
    if (!was_on) {
        book->header = (struct hash256){}; // the blocks IN_CHAIN have not been compared
        vouching->has_news = true;
    }
    const int64_t height = coin == COIN_OWN ? best->height : lookout->lent_height;
    if (height > 0 && height != vouching->height) {
        vouching->height = height;
        vouching->has_news = true;
    }
    if (coin == COIN_OWN)
        ledger_follow_headers(ledger);
    if (!book->has_read_shares || (coin == COIN_OWN && !hash_equal(&book->header, &best->id)))
        return;
    if (vouching->has_news || now_s - vouching->passed_s >= PASS_S) {
        vouching->has_news = false;
        vouching->passed_s = now_s;
        if (coin == COIN_OWN)
            follow_headers(ledger, book);
        review_gaps(ledger, book, now_s);
    }
    vouching->is_watching = lookout->sees_blocks;
    if (vouching->is_watching)
        extend_watch(vouching, now_s);
    if (!vouching->is_unsaved || vouching->until_s == 0)
        return;
    vouching->is_unsaved = false;
    vouching->saved_s = now_s;
    ledger_store_progress(ledger, book, PROGRESS_VOUCHING);
}

static void add_overlap(const struct gap *unread, int64_t since_s, int64_t until_s,
                        struct gaps *gaps)
{
    const struct gap gap = {unread->cause, since_s > unread->since_s ? since_s : unread->since_s,
                            until_s < unread->until_s ? until_s : unread->until_s};
    if (gap.since_s <= gap.until_s)
        gaps_add(gaps, &gap);
}

void coin_book_add_unvouched(const struct coin_book *book, const struct gap *unread,
                             struct gaps *gaps)
{
    const struct vouching *vouching = &book->vouching;
    for (size_t i = 0; i < vouching->open.count; i++)
        add_overlap(unread, vouching->open.items[i].since_s, vouching->open.items[i].until_s, gaps);
    if (vouching->pending_s != 0)
        add_overlap(unread, vouching->pending_s - AROUND_S, INT64_MAX, gaps);
    if (!vouching->is_watching)
        add_overlap(unread, vouching->until_s, INT64_MAX, gaps);
}

// True if a part of the period is no gap only because the node has watched the pool. A solo block
// of another node may be missing there, even if the pool has found no block.
static bool is_only_watched(const struct coin_book *book, int64_t since_s, int64_t end_s)
{
    const struct vouching *vouching = &book->vouching;
    const int64_t from_s = since_s > book->scan.until_s ? since_s : book->scan.until_s;
    const int64_t to_s = end_s < vouching->until_s ? end_s : vouching->until_s;
    if (from_s >= to_s || (book->has_tip && book->scan.height >= book->tip.height))
        return false;
    for (size_t i = 0; i < vouching->open.count; i++) {
        if (vouching->open.items[i].since_s <= from_s && to_s <= vouching->open.items[i].until_s)
            return false;
    }
    return true;
}

bool ledger_has_vouched(const struct ledger *ledger, enum coin coin, int64_t since_s, int64_t end_s)
{
    if (coin >= COINS_COUNT)
        return ledger->earlier.has_vouched[coin];
    const struct block_array *blocks = &ledger->books[coin].blocks;
    for (size_t i = 0; i < blocks->count; i++) {
        const struct ledger_block *block = blocks->items[i];
        if (block->state == BLOCK_VOUCHED && block->time >= since_s && block->time < end_s)
            return true;
    }
    return is_only_watched(&ledger->books[coin], since_s, end_s);
}
