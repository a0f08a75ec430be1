// Adds blocks to the ledger, saves their payments, and removes old records from memory.
#include "node/books/payments/ledger.h"
#include <stdlib.h>
#include "node/base/memory.h"
#include "node/books/payments/ledger_state.h"
#include "node/coin/pow/sha256.h"

// Blocks that were never in the chain, of a coin. A share can claim any auxiliary block at no cost.
#define CLAIMS_MAX 500
#define PAIRS_MAX  4096

struct ledger *ledger_new(const struct env *env, struct sharechain *chain, struct store *store,
                          int64_t now_s)
{
    struct ledger *ledger = memory_new(1, sizeof(*ledger));
    ledger->env = env;
    ledger->chain = chain;
    ledger->store = store;
    ledger->started_s = now_s;
    hash_set_init(&ledger->pairs, env, PAIRS_MAX);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        ledger->books[coin] = (struct coin_book){
            .coin = coin,
            .by_id = map_new(env),
            .scan = {.height = -1, .until_s = sharechain_pool(chain)->genesis_time}};
    ledger->is_loaded =
        ledger_load(ledger) && earlier_book_load(&ledger->earlier, store, sharechain_pool(chain));
    // Until the daemons answer.
    ledger->books[COIN_OWN].tip.height = header_chain_best(sharechain_headers(chain))->height;
    ledger->books[COIN_AUX].tip.height = ledger->books[COIN_AUX].scan.height;
    return ledger;
}

void ledger_free(struct ledger *ledger)
{
    if (ledger == NULL)
        return;
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        struct coin_book *book = &ledger->books[coin];
        while (book->blocks.count > 0)
            coin_book_remove(book, book->blocks.count - 1);
        for (size_t i = 0; i < STRANGERS_MAX; i++)
            free(book->strangers[i].outputs);
        free(book->blocks.items);
        free(book->found.items);
        map_free(book->by_id);
    }
    hash_set_clear(&ledger->pairs);
    earlier_book_clear(&ledger->earlier);
    free(ledger);
}

bool ledger_is_loaded(const struct ledger *ledger)
{
    return ledger->is_loaded;
}

int64_t ledger_last_time(const struct ledger *ledger)
{
    struct header header;
    struct link_view link;
    header_decode(header_chain_best(sharechain_headers(ledger->chain))->bytes, &header);
    sharechain_tip(ledger->chain, &link);
    return (header.time > link.time ? header.time : link.time) + DISORDER_S;
}

const struct earlier_book *ledger_earlier(const struct ledger *ledger)
{
    return &ledger->earlier;
}

void ledger_add_gap(struct ledger *ledger, enum coin coin, const struct gap *gap)
{
    gaps_add(&ledger->books[coin].gaps, gap);
    gaps_save(&ledger->books[coin].gaps, ledger->store, coin);
}

// Earlier releases saved payments without a record of the block's state. False if a read is late.
static bool adopt_payments(struct ledger *ledger, struct ledger_block *block)
{
    enum found paid = payments_find(ledger->store, block, &block->time);
    block->upkeep.may_be_paid = paid == FOUND_LATER;
    if (paid == FOUND_YES && block->state == BLOCK_PENDING)
        block->state = BLOCK_IN_CHAIN;
    if (paid == FOUND_YES && block->upkeep.is_stored)
        ledger_store_block(ledger, block);
    return paid != FOUND_LATER;
}

static void wait_for_disk(struct ledger *ledger, struct ledger_block *block)
{
    block->upkeep.is_paid_out = false;
    block->upkeep.waits_for_disk = ledger->books[block->coin].waits_for_disk = true;
}

void ledger_pay_out(struct ledger *ledger, struct ledger_block *block)
{
    struct gaps *gaps = &ledger->books[block->coin].gaps;
    if (block->upkeep.may_be_paid && !adopt_payments(ledger, block)) {
        wait_for_disk(ledger, block);
        return;
    }
    bool is_paying = block_is_paying(block);
    if (block->state == BLOCK_PENDING || block->upkeep.is_paid_out)
        return;
    block->upkeep.is_paid_out = true;
    if (is_paying && block->outputs == NULL) {
        // The scan supplies the outputs, unless it has passed the block before its share came.
        if (block->link_height != 0 && block->height <= ledger->books[block->coin].scan.height)
            ledger_add_gap(ledger, block->coin,
                           &(struct gap){GAP_NO_SHARES, block->time, block->time, block->height});
        return;
    }
    if (is_paying && !block->is_solo && !block->upkeep.is_stored)
        ledger_store_block(ledger, block);
    if ((is_paying && !ledger_want_txid(ledger, block)) ||
        !payments_set(ledger->store, block, is_paying)) {
        wait_for_disk(ledger, block);
        return;
    }
    if (is_paying && gaps_remove(gaps, block->height))
        gaps_save(gaps, ledger->store, block->coin);
}

bool ledger_pay_out_waiting(struct ledger *ledger, struct coin_book *book)
{
    for (size_t i = 0; book->waits_for_disk && i < book->blocks.count; i++) {
        struct ledger_block *block = book->blocks.items[i];
        if (!block->upkeep.waits_for_disk)
            continue;
        block->upkeep.waits_for_disk = false;
        ledger_pay_out(ledger, block);
        if (!block->upkeep.waits_for_disk)
            coin_book_recheck(book, block); // it may be final by now
        return true;
    }
    book->waits_for_disk = false;
    return false;
}

static void copy_share(struct ledger_block *block, const struct ledger_block *facts)
{
    if (!block_is_found_here(block)) {
        block->share = facts->share;
        block->payout_script = facts->payout_script;
        block->is_link = facts->is_link;
    }
    block->link_height = facts->link_height;
    block->bits = facts->bits;
    block->work_expected = facts->work_expected;
    block->work_done = facts->work_done;
}

// Without the store, so that a found block reaches the peers before the disk is read.
static struct ledger_block *merge(struct ledger *ledger, const struct ledger_block *facts,
                                  bool *is_news)
{
    struct ledger_block *block = coin_book_get(ledger, facts->coin, &facts->id, facts->height);
    bool has_outputs = block->outputs == NULL && facts->outputs_count > 0;
    bool has_share = block->link_height == 0 && facts->link_height != 0;
    bool has_txid = hash_is_zero(&block->txid) && !hash_is_zero(&facts->txid);
    if (has_txid)
        block->txid = facts->txid;
    if (block->outputs == NULL)
        block->time = facts->time;
    if (has_share)
        copy_share(block, facts);
    if (has_outputs) {
        coin_book_set_outputs(block, facts->outputs, facts->outputs_count);
        block->upkeep.is_paid_out = false;
    }
    *is_news = has_outputs || has_share || has_txid;
    return block;
}

struct ledger_block *ledger_add(struct ledger *ledger, const struct ledger_block *facts)
{
    bool is_news;
    struct ledger_block *block = merge(ledger, facts, &is_news);
    if (!is_news)
        return block;
    if (block->upkeep.is_stored)
        ledger_store_block(ledger, block);
    block->upkeep.may_be_paid |= !block->is_solo && !block->upkeep.is_stored;
    ledger_pay_out(ledger, block);
    return block;
}

struct ledger_block *ledger_add_found(struct ledger *ledger, const struct ledger_block *facts)
{
    struct coin_book *book = &ledger->books[facts->coin];
    const struct block_array *found = &book->found;
    bool is_news;
    struct ledger_block *block = merge(ledger, facts, &is_news);
    if (block_is_found_here(block))
        return block;
    block->find = facts->find;
    block->find.number = found->count == 0 ? 1 : found->items[found->count - 1]->find.number + 1;
    block->share = facts->share;
    block->payout_script = facts->payout_script;
    block->is_link = facts->is_link;
    block->is_solo = facts->is_solo;
    block->value_sats = facts->value_sats;
    coin_book_add_found(book, block);
    coinbases_save(ledger->store, block);
    ledger_save_fate(ledger, block);
    return block;
}

void ledger_save_fate(struct ledger *ledger, struct ledger_block *block)
{
    coin_book_recheck(&ledger->books[block->coin], block);
    ledger_store_state(ledger, block);
    store_flush(ledger->store);
}

void ledger_add_pair(struct ledger *ledger, const struct payee *payee)
{
    struct hash256 key;
    if (payee->aux.size == 0)
        return;
    sha256d(payee, sizeof(*payee), &key);
    if (hash_set_has(&ledger->pairs, &key))
        return;
    hash_set_add(&ledger->pairs, &key);
    payments_add_pair(ledger->store, payee);
    ledger->are_pairs_checked = false;
}

bool ledger_check_pairs(struct ledger *ledger)
{
    if (ledger->are_pairs_checked)
        return false;
    enum found paired = payments_check_pair(ledger->store, &ledger->paired);
    ledger->are_pairs_checked = paired == FOUND_NO;
    return paired == FOUND_YES;
}

static bool is_final(const struct ledger_block *block)
{
    return block->state == BLOCK_MATURE || block->upkeep.is_settled;
}

// Its payments stay, and so does its find.
static void forget_outputs(struct ledger *ledger, struct coin_book *book, size_t i)
{
    struct ledger_block *block = book->blocks.items[i];
    ledger_unstore_block(ledger, block);
    if (!block_is_found_here(block)) {
        coin_book_remove(book, i);
        return;
    }
    free(block->outputs);
    block->outputs = NULL;
    block->outputs_count = 0;
}

bool ledger_trim(struct ledger *ledger, struct coin_book *book)
{
    struct ledger_block *const *items = book->blocks.items;
    size_t stored_max = book->coin == COIN_AUX ? LEDGER_AUX_MAX : LEDGER_OWN_MAX;
    size_t stored = 0, claims = 0, lowest = 0, oldest = 0;
    if (!book->wants_trim)
        return false;
    for (size_t i = 0; i < book->blocks.count; i++) {
        const struct block_upkeep *upkeep = &items[i]->upkeep;
        if (upkeep->is_stored && stored++ == 0)
            lowest = i;
        if (!upkeep->is_stored && !block_is_found_here(items[i]) &&
            (claims++ == 0 || upkeep->arrival < items[oldest]->upkeep.arrival))
            oldest = i;
    }
    if (stored >= stored_max && is_final(items[lowest]))
        book->floor = items[lowest]->height;
    if (stored > stored_max && is_final(items[lowest])) {
        forget_outputs(ledger, book, lowest);
    } else if (claims > CLAIMS_MAX) {
        book->has_dropped |= !book->has_tip;
        coin_book_remove(book, oldest);
    } else {
        book->wants_trim = false;
    }
    return book->wants_trim;
}
