// Creates the ledger, drives the work that needs no daemon, and answers queries. ledger.h describes
// the states of a block. ledger_add.c adds a block, ledger_checks.c asks the daemon about it,
// ledger_pay_out.c saves its payments, and ledger_trim.c removes it.
#include "node/books/payments/ledger.h"
#include <stdlib.h>
#include "node/base/collections/sorted.h"
#include "node/base/memory.h"
#include "node/books/payments/earlier_blocks.h"
#include "node/books/payments/earlier_gaps.h"
#include "node/books/payments/forgotten.h"
#include "node/books/payments/ledger_state.h"

// If the store has lost records, saves the period that they may cover (forgotten.h). The period
// begins DISORDER_S before the newest surviving header or link, whose time may be that far ahead.
// Returns false if a read is pending.
static bool date_forgotten(const struct ledger *ledger)
{
    const struct pool *pool = sharechain_pool(ledger->chain);
    enum found lost = forgotten_date(ledger->store, ledger_newest_time(ledger) - DISORDER_S,
                                     ledger->started_s + earlier_gaps_window_s(pool));
    if (lost == FOUND_YES && pool->aux_chain != nullptr)
        payments_mark_unpaired(ledger->store, ledger->started_s);
    return lost != FOUND_LATER;
}

struct ledger *ledger_new(const struct env *env, struct sharechain *chain, struct store *store,
                          int64_t now_s)
{
    struct ledger *ledger = memory_new(1, sizeof(*ledger));
    ledger->env = env;
    ledger->chain = chain;
    ledger->store = store;
    ledger->started_s = now_s;
    ledger->pairs = pair_book_new(env, store);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        ledger->books[coin] = (struct coin_book){
            .coin = coin,
            .by_id = map_new(env),
            .scan = {.height = -1, .until_s = sharechain_pool(chain)->genesis_time}};
    ledger->is_loaded = pair_book_load(ledger->pairs) && ledger_load(ledger) &&
                        date_forgotten(ledger) && earlier_gaps_load(ledger) &&
                        earlier_blocks_load(ledger) &&
                        earlier_book_load(&ledger->earlier, store, sharechain_pool(chain));
    // Documents count confirmations from these heights until the daemons report their tips.
    ledger->books[COIN_OWN].tip.height = header_chain_best(sharechain_headers(chain))->height;
    ledger->books[COIN_AUX].tip.height = ledger->books[COIN_AUX].scan.height;
    return ledger;
}

void ledger_free(struct ledger *ledger)
{
    if (ledger == nullptr)
        return;
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        struct coin_book *book = &ledger->books[coin];
        while (book->blocks.count > 0)
            coin_book_remove(book, book->blocks.count - 1);
        free(book->blocks.items);
        free(book->found.items);
        map_free(book->by_id);
    }
    pair_book_free(ledger->pairs);
    earlier_book_clear(&ledger->earlier);
    earlier_blocks_clear(ledger);
    free(ledger->export_txids);
    free(ledger);
}

bool ledger_is_loaded(const struct ledger *ledger)
{
    return ledger->is_loaded;
}

int64_t ledger_newest_time(const struct ledger *ledger)
{
    struct header header =
        header_decode(header_chain_best(sharechain_headers(ledger->chain))->bytes);
    struct link_view link = sharechain_tip(ledger->chain);
    return header.time > link.time ? header.time : link.time;
}

const struct header_node *ledger_find_header(const struct ledger *ledger,
                                             const struct header_node *best, int64_t height)
{
    if (best == nullptr || height > best->height || !ledger_is_recent(best, height) ||
        height < (int64_t)sharechain_pool(ledger->chain)->anchor_height)
        return nullptr;
    return header_node_ancestor(best, height);
}

// Checks for one more paid auxiliary address that its miner is known. After the last one, the
// store's warning of missing pairs is removed (payments.h). Returns true if there is more to do.
static bool check_pairs(struct ledger *ledger)
{
    const struct coin_book *book = &ledger->books[COIN_AUX];
    const bool is_current = book->has_tip
                                ? ledger_complete_height(ledger, COIN_AUX) >= book->tip.height
                                : book->vouching.is_watching;
    // An unread block may pay an address without a pair.
    return book->unread.count == 0 && is_current && pair_book_check_mark(ledger->pairs);
}

bool ledger_follow(struct ledger *ledger)
{
    uint64_t replacements = sharechain_changes(ledger->chain).replacements;
    bool has_more = false;
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        struct coin_book *book = &ledger->books[coin];
        // The cursor belongs to a share-chain that has been replaced.
        if (replacements != ledger->replacements)
            book->next_share = 0;
        has_more |= ledger_retry_payments(ledger, book);
        has_more |= ledger_trim(ledger, book);
        has_more |= ledger_follow_shares(ledger, book);
    }
    has_more |= ledger_follow_suspects(ledger);
    ledger_follow_headers(ledger);
    has_more |= check_pairs(ledger);
    ledger->replacements = replacements;
    return has_more;
}

int64_t ledger_checked_height(const struct ledger *ledger, enum coin coin)
{
    const struct coin_book *book = &ledger->books[coin];
    if (!book->has_tip || book->has_questions || !book->has_read_shares)
        return -1;
    int64_t disputed = book->disputes.lowest;
    return disputed != 0 && disputed <= book->tip.height ? disputed - 1 : book->tip.height;
}

int64_t ledger_complete_height(const struct ledger *ledger, enum coin coin)
{
    const struct coin_book *book = &ledger->books[coin];
    int64_t checked = ledger_checked_height(ledger, coin);
    return book->scan.height < checked ? book->scan.height : checked;
}

int64_t ledger_arrival(const struct ledger_block *block)
{
    return (int64_t)block->upkeep.arrival;
}

int64_t ledger_last_arrival(const struct ledger *ledger, enum coin coin)
{
    return ledger->books[coin].has_read_shares ? (int64_t)ledger->arrivals : -1;
}

struct ledger_block *ledger_find(const struct ledger *ledger, enum coin coin,
                                 const struct hash256 *id)
{
    return map_find(ledger->books[coin].by_id, id);
}

struct ledger_list ledger_blocks(const struct ledger *ledger, enum coin coin)
{
    const struct block_array *blocks = &ledger->books[coin].blocks;
    return (struct ledger_list){blocks->items, blocks->count};
}

struct ledger_list ledger_found(const struct ledger *ledger, enum coin coin)
{
    const struct block_array *found = &ledger->books[coin].found;
    return (struct ledger_list){found->items, found->count};
}

static struct ledger_list skip(struct ledger_list list, size_t count)
{
    return count == 0 ? list : (struct ledger_list){list.items + count, list.count - count};
}

struct ledger_list ledger_blocks_above(const struct ledger *ledger, enum coin coin, int64_t height)
{
    const struct ledger_list all = ledger_blocks(ledger, coin);
    return skip(all, height == INT64_MAX ? all.count
                                         : coin_book_index(&ledger->books[coin], height + 1));
}

static bool is_found_by(const void *block, const void *number)
{
    return (*(struct ledger_block *const *)block)->find.number <= *(const uint64_t *)number;
}

struct ledger_list ledger_found_after(const struct ledger *ledger, enum coin coin, uint64_t number)
{
    const struct ledger_list all = ledger_found(ledger, coin);
    return skip(all, sorted_index(&number, all.items, all.count, sizeof(struct ledger_block *),
                                  is_found_by));
}

// A find that was carried over from an earlier pool counts only if this pool has its share, too.
bool ledger_has_pool_share(const struct ledger_block *block)
{
    return block_has_share(block) && (!block->find.is_carried || block->link_height != 0);
}

bool ledger_is_pool_block(const struct ledger_block *block)
{
    return block->upkeep.is_stored && ledger_has_pool_share(block);
}

enum header_evidence ledger_header_evidence(const struct ledger *ledger,
                                            const struct ledger_block *block)
{
    bool is_open = block->state == BLOCK_PENDING && !ledger->books[block->coin].has_tip;
    return is_open ? block->upkeep.headers : HEADERS_UNKNOWN;
}

bool ledger_has_mature_from(const struct ledger *ledger, enum coin coin, int64_t height)
{
    const struct coin_book *book = &ledger->books[coin];
    for (size_t i = coin_book_index(book, height); i < book->blocks.count; i++) {
        if (book->blocks.items[i]->state == BLOCK_MATURE)
            return true;
    }
    return false;
}

bool ledger_has_tip(const struct ledger *ledger, enum coin coin)
{
    return ledger->books[coin].has_tip;
}

int64_t ledger_tip_height(const struct ledger *ledger, enum coin coin)
{
    return ledger->books[coin].tip.height;
}

struct pair_book *ledger_pairs(const struct ledger *ledger)
{
    return ledger->pairs;
}

const struct earlier_book *ledger_earlier(const struct ledger *ledger)
{
    return &ledger->earlier;
}

struct known_txid **ledger_export_txids(struct ledger *ledger)
{
    return &ledger->export_txids;
}
