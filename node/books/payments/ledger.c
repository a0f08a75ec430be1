// The life of a block in memory: it is added, checked with the daemon, paid out, and at last
// removed. ledger.h describes the states. Once the ledger is loaded, only this file changes them.
#include "node/books/payments/ledger.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/sorted.h"
#include "node/books/payments/earlier_gaps.h"
#include "node/books/payments/forgotten.h"
#include "node/books/payments/ledger_state.h"
#include "node/coin/pow/sha256.h"
#include "node/coin/pow/target.h"

// The most blocks of a coin that are only in memory. A share can claim any auxiliary block at no
// cost, so such claims must neither fill the memory nor displace a real block.
#define CLAIMS_MAX 500
// The same for lost blocks of other nodes. Each has a block's work, so claims must not displace it.
#define LOSSES_MAX 500
// Pairs of addresses that are remembered as saved, so that not every share causes a put.
#define PAIRS_MAX 4096
// The most blocks of one request whose payments may have to be written. Each has up to a thousand,
// and the answers are handled in one turn of the event loop.
#define PAYING_AT_ONCE 4
// An auxiliary block may still be on its way to the daemon. It counts as unseen only after the
// daemon has lacked it at this many tips.
#define MISSES_MAX 3

static bool is_lower(const void *block, const void *height)
{
    return (*(struct ledger_block *const *)block)->height < *(const int64_t *)height;
}

size_t coin_book_index(const struct coin_book *book, int64_t height)
{
    return sorted_index(&height, book->blocks.items, book->blocks.count,
                        sizeof(struct ledger_block *), is_lower);
}

static void insert(struct block_array *array, size_t i, struct ledger_block *block)
{
    const size_t size = sizeof(struct ledger_block *);
    array->items = memory_grow(array->items, array->count, &array->capacity, size);
    memmove(&array->items[i + 1], &array->items[i], (array->count++ - i) * size);
    array->items[i] = block;
}

// Returns the record with this id. A new one is pending, and has only coin, id and height.
static struct ledger_block *get_block(struct ledger *ledger, enum coin coin,
                                      const struct hash256 *id, int64_t height)
{
    struct coin_book *book = &ledger->books[coin];
    struct ledger_block *block = map_find(book->by_id, id);
    if (block != NULL)
        return block;
    block = memory_new(1, sizeof(*block));
    *block = (struct ledger_block){.coin = coin,
                                   .id = *id,
                                   .height = height,
                                   .state = BLOCK_PENDING,
                                   .upkeep.arrival = ++ledger->arrivals};
    map_set(book->by_id, id, block);
    insert(&book->blocks, coin_book_index(book, height + 1), block);
    book->wants_trim = true;
    book->has_questions = true;
    return block;
}

static void set_outputs(struct ledger_block *block, const struct coinbase_output *outputs,
                        size_t count)
{
    if (block->outputs != NULL || count == 0)
        return;
    block->outputs = memory_copy(outputs, count * sizeof(outputs[0]));
    block->outputs_count = count;
    block->value_sats = 0;
    for (size_t i = 0; i < count; i++)
        block->value_sats += outputs[i].amount;
}

// Lists a block whose find has a number. A solo block gets its one output from the find.
static void list_found(struct coin_book *book, struct ledger_block *block)
{
    const struct coinbase_output output = {
        block->value_sats, block->coin == COIN_AUX ? block->find.aux_script : block->payout_script};
    insert(&book->found, book->found.count, block);
    if (block->time == 0)
        block->time = (uint32_t)block->find.found_at;
    if (block->is_solo)
        set_outputs(block, &output, 1);
}

// Frees the record at this index. The list of finds must no longer be used if it has the block.
static void remove_block(struct coin_book *book, size_t i)
{
    struct ledger_block **items = book->blocks.items;
    map_remove(book->by_id, &items[i]->id);
    free(items[i]->outputs);
    free(items[i]);
    memmove(&items[i], &items[i + 1], (--book->blocks.count - i) * sizeof(struct ledger_block *));
}

void coin_book_recheck(struct coin_book *book, struct ledger_block *block)
{
    block->upkeep.asked = 0;
    block->upkeep.checked = 0;
    block->upkeep.is_settled = false;
    book->losses.has_news = true;
    book->has_questions = true;
}

// The newest header or link of a store is older than the records that it lost, but may be dated
// ahead.
static bool date_forgotten(const struct ledger *ledger)
{
    const struct pool *pool = sharechain_pool(ledger->chain);
    enum found lost = forgotten_date(ledger->store, ledger_newest_time(ledger) - DISORDER_S,
                                     ledger->started_s + earlier_gaps_window_s(pool));
    if (lost == FOUND_YES && pool->aux_chain != NULL)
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
    hash_set_init(&ledger->pairs, env, PAIRS_MAX);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        ledger->books[coin] = (struct coin_book){
            .coin = coin,
            .by_id = map_new(env),
            .scan = {.height = -1, .until_s = sharechain_pool(chain)->genesis_time}};
    ledger->is_loaded = ledger_load(ledger) && date_forgotten(ledger) &&
                        earlier_gaps_load(ledger) &&
                        earlier_book_load(&ledger->earlier, store, sharechain_pool(chain));
    // Documents count confirmations from these heights until the daemons report their tips.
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
            remove_block(book, book->blocks.count - 1);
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

void ledger_restore_block(struct ledger *ledger, const struct ledger_block *read)
{
    struct ledger_block *block = get_block(ledger, read->coin, &read->id, read->height);
    struct block_upkeep upkeep = {.arrival = block->upkeep.arrival, .is_stored = true};
    *block = *read;
    block->state = BLOCK_PENDING; // the record of its state follows, if there is one
    block->upkeep = upkeep;
    block->outputs = NULL;
    set_outputs(block, read->outputs, read->outputs_count);
    if (read->coin == COIN_OWN && read->link_height != 0)
        block->share = read->id;
}

void ledger_restore_find(struct ledger *ledger, const struct ledger_block *read)
{
    struct ledger_block *block = get_block(ledger, read->coin, &read->id, read->height);
    block->find = read->find;
    block->share = read->coin == COIN_AUX ? read->share : read->id;
    block->payout_script = read->payout_script;
    block->is_link = read->is_link;
    block->is_solo = read->is_solo;
    block->value_sats = read->value_sats;
    // 7ad9790 saved no payments. A find that is mature only by this record returns to the chain,
    // so that it is paid only after the daemon has confirmed it.
    bool needs_check = block->upkeep.is_stored && read->state == BLOCK_MATURE;
    if (block->state == BLOCK_PENDING)
        block->state = needs_check ? BLOCK_IN_CHAIN : read->state;
    // A mature block of the pool without outputs was paid before ledger_trim removed them. The next
    // check must not state a gap for it. If its share brings the outputs again, they are compared
    // with the payments as usual.
    if (block->state == BLOCK_MATURE && !block->is_solo && block->outputs == NULL)
        block->upkeep.payments = PAYMENTS_CURRENT;
    list_found(&ledger->books[read->coin], block);
}

// The share may be pruned by now, so the record has all that the list of lost blocks shows.
void ledger_restore_loss(struct ledger *ledger, const struct ledger_block *read)
{
    struct ledger_block *block = get_block(ledger, read->coin, &read->id, read->height);
    block->loss = read->loss;
    block->pow = read->pow;
    if (block->upkeep.is_stored || block_is_found_here(block))
        return;
    block->time = read->time;
    block->value_sats = read->value_sats;
    block->share = read->share;
    block->payout_script = read->payout_script;
}

int64_t ledger_newest_time(const struct ledger *ledger)
{
    struct header header;
    struct link_view link;
    header_decode(header_chain_best(sharechain_headers(ledger->chain))->bytes, &header);
    sharechain_tip(ledger->chain, &link);
    return header.time > link.time ? header.time : link.time;
}

const struct header_node *ledger_find_header(const struct ledger *ledger,
                                             const struct header_node *best, int64_t height)
{
    if (best == NULL || height > best->height || !ledger_is_recent(best, height) ||
        height < (int64_t)sharechain_pool(ledger->chain)->anchor_height)
        return NULL;
    return header_node_ancestor(best, height);
}

// The store can have the payments of a block without its record: ledger_trim has removed that, or
// an earlier release saved none. The block then was in the chain, and takes the time of its
// payments, which may be in a tax file already. False if a read is late.
static bool adopt_payments(struct ledger *ledger, struct ledger_block *block)
{
    enum found paid = payments_find(ledger->store, block, &block->time);
    if (paid != FOUND_YES)
        return paid == FOUND_NO;
    block->upkeep.may_lack_records = true;
    if (block->state == BLOCK_PENDING)
        block->state = BLOCK_IN_CHAIN;
    if (block->upkeep.is_stored)
        ledger_store_block(ledger, block);
    return true;
}

// A block that waits for the disk stays as it is, because its retry compares the payments anyway.
static void doubt_payments(struct ledger_block *block)
{
    if (block->upkeep.payments == PAYMENTS_CURRENT)
        block->upkeep.payments = PAYMENTS_UNCHECKED;
}

// Saves the payments of a block in the chain, or removes those of an orphan or a disputed block.
// False if a read is late.
static bool write_payments(struct ledger *ledger, struct ledger_block *block)
{
    if (!block_is_paying(block) || block_is_disputed(block))
        return payments_set(ledger->store, block, false);
    if (block->outputs == NULL) // the scan supplies them, or states a gap
        return true;
    // The outputs are stored first: only they lead to the payments if the block is orphaned after
    // a restart. The one output of a solo block is part of its find, or ledger_adopt stores it.
    if (block->upkeep.is_stored ? block->upkeep.may_lack_records : !block->is_solo)
        ledger_store_block(ledger, block);
    return ledger_want_txid(ledger, block) && payments_set(ledger->store, block, true);
}

static enum payments_state update_payments(struct ledger *ledger, struct ledger_block *block,
                                           bool may_be_paid)
{
    enum payments_state payments = block->upkeep.payments;
    if ((may_be_paid || payments == PAYMENTS_LATE_LOOKUP) && !adopt_payments(ledger, block))
        return PAYMENTS_LATE_LOOKUP;
    if (block->state == BLOCK_PENDING)
        return PAYMENTS_UNCHECKED;
    if (payments != PAYMENTS_CURRENT && !write_payments(ledger, block))
        return PAYMENTS_LATE;
    block->upkeep.may_lack_records = false;
    return PAYMENTS_CURRENT;
}

void ledger_pay_out(struct ledger *ledger, struct ledger_block *block, bool may_be_paid)
{
    struct coin_book *book = &ledger->books[block->coin];
    bool has_waited = block_waits_for_disk(block);
    block->upkeep.payments = update_payments(ledger, block, may_be_paid);
    if (block_waits_for_disk(block))
        book->waits_for_disk = true;
    else if (has_waited)
        coin_book_recheck(book, block); // the wait may have kept it from becoming final
}

// The next pass of ledger_losses.c saves the sign.
static void mark_dispute(struct coin_book *book, struct ledger_block *block, bool is_disputed)
{
    if (is_disputed == ((block->loss.signs & SIGN_DISPUTED) != 0))
        return;
    block->loss.signs ^= SIGN_DISPUTED;
    book->losses.has_news = true;
    doubt_payments(block);
}

void ledger_set_disputed(struct ledger *ledger, struct ledger_block *block, bool is_disputed)
{
    struct coin_book *book = &ledger->books[block->coin];
    mark_dispute(book, block, is_disputed);
    ledger_pay_out(ledger, block, false);
    if (!is_disputed)
        coin_book_recheck(book, block); // the dispute may have kept it from becoming mature
}

// Repeats the pay-out of one block that waits for the disk. True if there may be more. A question
// to the daemon could not serve as this retry: it would need a daemon, and would either wait for
// the next tip or be repeated without a pause for as long as the disk hangs.
static bool retry_late_payments(struct ledger *ledger, struct coin_book *book)
{
    for (size_t i = 0; book->waits_for_disk && i < book->blocks.count; i++) {
        if (block_waits_for_disk(book->blocks.items[i])) {
            ledger_pay_out(ledger, book->blocks.items[i], false);
            return true;
        }
    }
    book->waits_for_disk = false;
    return false;
}

// Several shares can prove one auxiliary block. A block found here keeps the share of its own
// miner.
static void copy_share(struct ledger_block *block, const struct ledger_block *facts)
{
    if (!block_is_found_here(block)) {
        block->share = facts->share;
        block->payout_script = facts->payout_script;
        block->is_link = facts->is_link;
    }
    block->link_height = facts->link_height;
    block->share_time = facts->share_time;
    block->bits = facts->bits;
    block->work_expected = facts->work_expected;
    block->work_done = facts->work_done;
}

static void keep_best_pow(struct ledger_block *block, const struct hash256 *pow)
{
    const struct u256 known = target_of_hash(&block->pow), offered = target_of_hash(pow);
    if (!hash_is_zero(pow) && (hash_is_zero(&block->pow) || u256_compare(&offered, &known) < 0))
        block->pow = *pow;
}

// Adds the facts that the record lacks, and sets *is_news if there were any. It does not use the
// store, so that a found block reaches the peers before the disk is read.
static struct ledger_block *merge(struct ledger *ledger, const struct ledger_block *facts,
                                  bool *is_news)
{
    struct ledger_block *block = get_block(ledger, facts->coin, &facts->id, facts->height);
    bool has_outputs = block->outputs == NULL && facts->outputs_count > 0;
    bool has_share = block->link_height == 0 && facts->link_height != 0;
    bool has_txid = hash_is_zero(&block->txid) && !hash_is_zero(&facts->txid);
    if (has_txid)
        block->txid = facts->txid;
    if (block->outputs == NULL)
        block->time = facts->time;
    if (has_share)
        copy_share(block, facts);
    if (facts->is_solo && !block->is_solo) {
        block->is_solo = true;
        block->payout_script = facts->payout_script;
    }
    if (has_outputs) {
        set_outputs(block, facts->outputs, facts->outputs_count);
        doubt_payments(block);
    }
    keep_best_pow(block, &facts->pow);
    block->loss.signs |= facts->loss.signs;
    ledger->books[facts->coin].losses.has_news = true;
    *is_news = has_outputs || has_share || has_txid;
    ledger->books[facts->coin].header = (struct hash256){{0}};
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
    ledger_scan_expect(ledger, &ledger->books[block->coin]);
    ledger_pay_out(ledger, block, !block->upkeep.is_stored);
    return block;
}

void ledger_adopt(struct ledger *ledger, const struct ledger_block *facts)
{
    struct ledger_block *block = ledger_add(ledger, facts);
    if (!block->upkeep.is_stored)
        ledger_store_block(ledger, block);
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
    list_found(book, block);
    ledger_scan_expect(ledger, book);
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

void ledger_set_tip(struct ledger *ledger, enum coin coin, const struct watch_tip *tip)
{
    struct coin_book *book = &ledger->books[coin];
    bool is_new = tip != NULL && (!book->has_tip || !hash_equal(&tip->id, &book->tip.id) ||
                                  tip->pace != book->tip.pace);
    book->has_tip = tip != NULL;
    if (!is_new)
        return;
    book->tip = *tip;
    book->serial++;
    book->disputes.is_current = false;
    book->has_questions = true;
    ledger_scan_plan(ledger, book);
}

// True if the daemon has to be asked about the block at this tip. Called from the highest block
// down. A reorganisation that takes any mature block also takes the highest one, so only that is
// checked, and those that doubt_mature_below or the start has marked.
static bool is_due(const struct coin_book *book, const struct ledger_block *block,
                   bool *has_met_mature)
{
    bool is_above = block->height > book->tip.height;
    bool is_open = !block->upkeep.is_settled;
    if (block->state == BLOCK_MATURE) {
        is_open = !is_above && (!*has_met_mature || block->upkeep.is_doubted);
        *has_met_mature |= is_open;
    } else if (block->state != BLOCK_IN_CHAIN && is_above) {
        // The answer is known to be "none". It is of use only for a find with its bytes, which the
        // caller then submits again.
        is_open = block->find.is_kept;
    }
    return is_open && block->upkeep.checked != book->serial;
}

// True for an auxiliary block of which only a share tells. It may be an invention.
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
            paying += upkeep->payments == PAYMENTS_CURRENT ? 0 : 1;
        } else if (may_be_unseen(block) && upkeep->misses < MISSES_MAX &&
                   upkeep->missed_at != book->serial) {
            questions[count++] = (struct watch_question){.is_by_id = true, .id = block->id};
        }
    }
    book->has_questions = count > 0;
    return count;
}

// id: of the block that the daemon has at this height; NULL: none.
static enum block_state next_state(const struct ledger_block *block, const struct hash256 *id,
                                   bool is_deep)
{
    if (id != NULL && hash_equal(id, &block->id))
        return is_deep || block->state == BLOCK_MATURE ? BLOCK_MATURE : BLOCK_IN_CHAIN;
    // Only another block at the same height makes an orphan. A daemon whose chain ends below the
    // block is catching up, reindexes, or has lost its last blocks.
    if (id == NULL)
        return block->state;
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
        upkeep->asked == book->serial && answer->id != NULL &&
        book->tip.height - block->height + 1 >= ledger_maturity(ledger, block->coin, block->height);
    enum block_state next = next_state(block, answer->id, is_deep);
    upkeep->checked = upkeep->asked;
    upkeep->asked = 0;
    upkeep->is_doubted &= answer->id == NULL;
    // A final block gets no further checks and may leave memory. It therefore becomes final, in
    // memory and in the store, only after its payments are written.
    block->state = next == BLOCK_MATURE && before != BLOCK_MATURE ? BLOCK_IN_CHAIN : next;
    if (block_is_paying(block) != was_paying)
        doubt_payments(block);
    // A block on a dead tip must not be paid even until the next review.
    mark_dispute(book, block,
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
        // A block that was added or changed since the question was sent needs a newer answer.
        if (book->blocks.items[i]->upkeep.asked != 0)
            check(ledger, book->blocks.items[i], answer);
    }
}

// A mature block can wait for the disk, too, if its outputs have become known only now.
static bool is_final(const struct ledger_block *block)
{
    return (block->state == BLOCK_MATURE || block->upkeep.is_settled) &&
           !block_waits_for_disk(block);
}

// Removes the record of a final block. Its payments stay in the store, and so does its find.
static void forget_outputs(struct ledger *ledger, struct coin_book *book, size_t i)
{
    struct ledger_block *block = book->blocks.items[i];
    ledger_unstore_block(ledger, block);
    if (!block_is_found_here(block)) {
        ledger_unstore_loss(ledger, block);
        remove_block(book, i);
        return;
    }
    if (block->is_solo) // its output is part of its find
        return;
    free(block->outputs);
    block->outputs = NULL;
    block->outputs_count = 0;
}

static bool is_lesser_loss(const struct ledger_block *block, const struct ledger_block *other)
{
    if (block_is_lost_by_fault(block) != block_is_lost_by_fault(other))
        return block_is_lost_by_fault(other);
    return block->time < other->time;
}

// Solo blocks and blocks without a share have places of their own, so that they displace neither
// each other nor those of the pool. True if it has removed a record.
static bool trim_scanned(struct ledger *ledger, struct coin_book *book)
{
    size_t solo = 0, others = 0;
    for (size_t i = book->blocks.count; i > 0; i--) {
        const struct ledger_block *block = book->blocks.items[i - 1];
        if (block->upkeep.is_stored && !block_has_share(block) &&
            ++*(block->is_solo ? &solo : &others) > LEDGER_SCANNED_MAX && is_final(block)) {
            forget_outputs(ledger, book, i - 1);
            return true;
        }
    }
    return false;
}

bool ledger_trim(struct ledger *ledger, struct coin_book *book)
{
    struct ledger_block *const *items = book->blocks.items;
    size_t stored_max = book->coin == COIN_AUX ? LEDGER_AUX_MAX : LEDGER_OWN_MAX;
    size_t stored = 0, claims = 0, losses = 0, lowest = 0, oldest = 0, least = 0;
    if (!book->wants_trim)
        return false;
    for (size_t i = 0; i < book->blocks.count; i++) {
        const struct block_upkeep *upkeep = &items[i]->upkeep;
        if (upkeep->is_stored && block_has_share(items[i]) && stored++ == 0)
            lowest = i;
        if (upkeep->is_stored || block_is_found_here(items[i]))
            continue;
        if (items[i]->loss.is_stored && (losses++ == 0 || is_lesser_loss(items[i], items[least])))
            least = i;
        if (!items[i]->loss.is_stored &&
            (claims++ == 0 || upkeep->arrival < items[oldest]->upkeep.arrival))
            oldest = i;
    }
    // Without the floor, the shares of removed blocks would add them again after each restart.
    if (stored >= stored_max && is_final(items[lowest]))
        book->floor = items[lowest]->height;
    if (stored > stored_max && is_final(items[lowest])) {
        forget_outputs(ledger, book, lowest);
    } else if (claims > CLAIMS_MAX) {
        // Without a daemon, no answer has separated the real blocks from the claims yet.
        book->has_dropped |= !book->has_tip;
        remove_block(book, oldest);
    } else if (losses > LOSSES_MAX) {
        ledger_unstore_loss(ledger, items[least]);
        remove_block(book, least);
    } else {
        book->wants_trim = trim_scanned(ledger, book);
    }
    return book->wants_trim;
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

// Takes a step towards removing the mark of payments without pairs (payments.h). True if there is
// more to do.
static bool check_pairs(struct ledger *ledger)
{
    const struct coin_book *book = &ledger->books[COIN_AUX];
    // An unread block may pay an address without a pair.
    if (ledger->are_pairs_checked || book->unread.count > 0 ||
        ledger_complete_height(ledger, COIN_AUX) < book->tip.height || !book->has_tip)
        return false;
    enum found paired = payments_check_pair(ledger->store, &ledger->paired);
    ledger->are_pairs_checked = paired == FOUND_NO;
    return paired == FOUND_YES;
}

bool ledger_follow(struct ledger *ledger)
{
    uint64_t replacements = sharechain_changes(ledger->chain).replacements;
    struct link_view tip;
    bool has_more = false;
    sharechain_tip(ledger->chain, &tip);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        struct coin_book *book = &ledger->books[coin];
        // The cursor belongs to a share-chain that has been replaced.
        if (replacements != ledger->replacements)
            book->next_share = 0;
        has_more |= retry_late_payments(ledger, book);
        has_more |= ledger_trim(ledger, book);
        has_more |= ledger_follow_shares(ledger, book);
    }
    has_more |= ledger_follow_suspects(ledger);
    ledger_follow_headers(ledger);
    // With a new link, aux_book.c may save the pairs that were missing.
    ledger->are_pairs_checked &= hash_equal(&tip.id, &ledger->link);
    has_more |= check_pairs(ledger);
    ledger->replacements = replacements;
    ledger->link = tip.id;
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

size_t ledger_count_found(const struct ledger *ledger, enum coin coin, bool is_solo)
{
    const struct block_array *found = &ledger->books[coin].found;
    size_t count = 0;
    for (size_t i = 0; i < found->count; i++)
        count += found->items[i]->is_solo == is_solo ? 1 : 0;
    return count;
}

// A find that was carried over from an earlier pool counts only if this pool has its share, too.
bool ledger_is_pool_block(const struct ledger_block *block)
{
    return block->upkeep.is_stored && block_has_share(block) &&
           (!block->find.is_carried || block->link_height != 0);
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

const struct earlier_book *ledger_earlier(const struct ledger *ledger)
{
    return &ledger->earlier;
}
