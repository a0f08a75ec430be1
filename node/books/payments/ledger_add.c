// Adds blocks to the ledger, from the store, a share, the scan or a miner of this node. A block can
// arrive several times, and each source adds the facts that its record lacks.
#include <string.h>
#include "node/base/memory.h"
#include "node/base/collections/sorted.h"
#include "node/books/payments/ledger_state.h"
#include "node/coin/pow/target.h"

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
    if (block != nullptr)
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
    if (block->outputs != nullptr || count == 0)
        return;
    block->outputs = memory_copy(outputs, count * sizeof(outputs[0]));
    block->outputs_count = count;
    block->value_sats = 0;
    for (size_t i = 0; i < count; i++)
        block->value_sats += outputs[i].amount;
}

// Records that the block was found here. A solo block gets its one output from the find.
static void add_find(struct coin_book *book, struct ledger_block *block,
                     const struct ledger_block *facts, uint64_t number)
{
    block->find = facts->find;
    block->find.number = number;
    block->share = facts->share;
    block->payout_script = facts->payout_script;
    block->is_link = facts->is_link;
    block->is_solo = facts->is_solo;
    block->value_sats = facts->value_sats;
    const struct coinbase_output output = block_solo_output(block);
    insert(&book->found, book->found.count, block);
    if (block->time == 0)
        block->time = (uint32_t)block->find.found_at;
    if (block->is_solo)
        set_outputs(block, &output, 1);
}

void ledger_restore_block(struct ledger *ledger, const struct ledger_block *read)
{
    struct ledger_block *block = get_block(ledger, read->coin, &read->id, read->height);
    struct block_upkeep upkeep = {.arrival = block->upkeep.arrival, .is_stored = true};
    *block = *read;
    block->state = BLOCK_PENDING; // the record of its state follows, if there is one
    block->upkeep = upkeep;
    block->outputs = nullptr;
    set_outputs(block, read->outputs, read->outputs_count);
    if (read->coin == COIN_OWN && read->link_height != 0)
        block->share = read->id;
}

void ledger_restore_find(struct ledger *ledger, const struct ledger_block *read)
{
    struct ledger_block *block = get_block(ledger, read->coin, &read->id, read->height);
    add_find(&ledger->books[read->coin], block, read, read->find.number);
    coin_book_note_fault(&ledger->books[read->coin], block);
    if (read->coin != COIN_AUX)
        block->share = read->id;
    // Release 7ad9790 saved no payments. A find that is mature only by this record is set back to
    // IN_CHAIN, so that it is paid only after the daemon has confirmed it.
    bool needs_check = block->upkeep.is_stored && read->state == BLOCK_MATURE;
    if (block->state == BLOCK_PENDING)
        block->state = needs_check ? BLOCK_IN_CHAIN : read->state;
    // A mature block of the pool without outputs was paid before ledger_trim removed them. The next
    // check must not state a gap for it. If its share brings the outputs again, they are compared
    // with the payments as usual.
    if (block->state == BLOCK_MATURE && !block->is_solo && block->outputs == nullptr)
        block->upkeep.payments = PAYMENTS_CURRENT;
}

// The share may be pruned by now, so the record has all that the list of lost blocks shows.
void ledger_restore_loss(struct ledger *ledger, const struct ledger_block *read)
{
    struct ledger_block *block = get_block(ledger, read->coin, &read->id, read->height);
    block->loss = read->loss;
    block->pow = read->pow;
    coin_book_note_fault(&ledger->books[read->coin], block);
    if (block->upkeep.is_stored || block_is_found_here(block))
        return;
    block->time = read->time;
    block->value_sats = read->value_sats;
    block->share = read->share;
    block->payout_script = read->payout_script;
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
    bool gains_outputs = block->outputs == nullptr && facts->outputs_count > 0;
    bool gains_share = block->link_height == 0 && facts->link_height != 0;
    bool gains_txid = hash_is_zero(&block->txid) && !hash_is_zero(&facts->txid);
    if (gains_txid)
        block->txid = facts->txid;
    if (block->outputs == nullptr)
        block->time = facts->time;
    if (gains_share)
        copy_share(block, facts);
    if (facts->is_solo && !block->is_solo) {
        block->is_solo = true;
        block->payout_script = facts->payout_script;
    }
    if (gains_outputs) {
        set_outputs(block, facts->outputs, facts->outputs_count);
        block_doubt_payments(block);
    }
    keep_best_pow(block, &facts->pow);
    block->loss.signs |= facts->loss.signs;
    ledger->books[facts->coin].losses.has_news = true;
    ledger->books[facts->coin].vouching.has_news = true;
    *is_news = gains_outputs || gains_share || gains_txid;
    ledger->books[facts->coin].header = (struct hash256){};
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
    uint64_t last = found->count == 0 ? 0 : found->items[found->count - 1]->find.number;
    add_find(book, block, facts, last + 1);
    ledger_scan_expect(ledger, book);
    coinbases_save(ledger->store, block);
    ledger_save_fate(ledger, block);
    return block;
}
