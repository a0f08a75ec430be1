#include "node/view/money/payments.h"
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/collections/sorted.h"
#include "node/base/memory.h"
#include "node/books/payments/earlier_blocks.h"
#include "node/io/pool/coins.h"
#include "node/view/state.h"

#define RECENT_MAX  100
#define TIME_END_S  (INT64_C(1) << 32) // after the time of any block
#define BATCH_COUNT 200                // each download keeps a few batches in memory
#define WALK_COST   16                 // of a short walk, in payments

// Of an earlier pool's coin, only the unconfirmed blocks are in memory.
static struct view_maturity maturity_of(const struct view *view, const struct ledger_block *block)
{
    return block->coin < COINS_COUNT
               ? view_maturity(view, block)
               : (struct view_maturity){.spendable_in_s = -1, .is_unconfirmed = true};
}

// Describes a payment, whether it comes from a block in memory or from the store's records. The
// ledger's block decides whether one is solo and mature. block nullptr: the ledger has dropped a
// final block, or the coin is of an earlier pool.
static struct view_payment describe(const struct view *view, enum coin coin,
                                    const struct script *script, const struct payment *payment,
                                    const struct ledger_block *block)
{
    return (struct view_payment){
        .script = *script,
        .amount_sats = payment->amount_sats,
        .coin = coin,
        .is_aux = coin < COINS_COUNT ? coin == COIN_AUX
                                     : chain_params_is_aux(pool_coins_chain(view->pool, coin)),
        .id = payment->id,
        .txid = payment->txid,
        .height = payment->height,
        .time_s = payment->time,
        .is_solo = block != nullptr && block->is_solo,
        .maturity = block != nullptr
                        ? maturity_of(view, block)
                        : view_paid_maturity(view, coin, payment->height, payment->time)};
}

static struct view_payment payment_of(const struct view *view, const struct ledger_block *block,
                                      const struct coinbase_output *output)
{
    const struct payment payment = {block->id, block->txid, block->height, block->time,
                                    output->amount};
    return describe(view, block->coin, &output->script, &payment, block);
}

struct view_payment view_recorded_payment(const struct view *view, enum coin coin,
                                          const struct script *script,
                                          const struct payment *payment)
{
    const struct ledger_block *block =
        coin < COINS_COUNT ? ledger_find(view->books->ledger, coin, &payment->id) : nullptr;
    return describe(view, coin, script, payment, block);
}

struct view_payment view_block_payment(const struct view *view, const struct ledger_block *block,
                                       const struct script *script)
{
    struct coinbase_output sum = {.script = *script};
    for (size_t i = 0; i < block->outputs_count; i++) {
        if (script_equal(&block->outputs[i].script, script))
            sum.amount += block->outputs[i].amount;
    }
    return payment_of(view, block, &sum);
}

bool view_mines_here(const struct view *view, const struct script *payout)
{
    struct miner_view miner;
    return miner_book_find(view->books->miner_book, payout,
                           book_clock_now(&view->books->clock, view_now(view)), &miner) ||
           earlier_book_has_miner(ledger_earlier(view->books->ledger), payout);
}

static bool is_pair_before(const void *pair, const void *aux)
{
    return script_compare(&((const struct aux_pair *)pair)->aux, aux) < 0;
}

// Returns the payout script of a miner that matches the filter and is paid by the output `script`.
// The first `skipped` matches are passed over; nullptr if none is left. Only an auxiliary address
// can belong to several miners.
static const struct script *find_miner(const struct view *view, const struct ledger_block *block,
                                       const struct view_payment_filter *filter,
                                       const struct script *script, size_t skipped)
{
    if (block->coin == COIN_AUX && !block->is_solo) {
        size_t i = skipped + sorted_index(script, filter->pairs, filter->pairs_count,
                                          sizeof(*filter->pairs), is_pair_before);
        bool is_named = i < filter->pairs_count && script_equal(&filter->pairs[i].aux, script);
        return is_named ? &filter->pairs[i].payout : nullptr;
    }
    const struct script *payout = block->is_solo ? &block->payout_script : script;
    bool is_own_solo = block->is_solo && block_is_found_here(block);
    bool is_wanted = filter->payout != nullptr ? script_equal(payout, filter->payout)
                                               : is_own_solo || view_mines_here(view, payout);
    return is_wanted && skipped == 0 ? payout : nullptr;
}

enum found view_pair_counts(const struct view *view, const struct ledger_block *block,
                            const struct payee *pair)
{
    return block->coin == COIN_AUX ? pair_book_counts(ledger_pairs(view->books->ledger), pair)
                                   : FOUND_YES;
}

size_t view_each_block_payment(const struct view *view, const struct ledger_block *block,
                               const struct view_payment_filter *filter, view_payment_visit *visit,
                               void *context)
{
    size_t count = 0;
    assert(block->outputs != nullptr || block->outputs_count == 0);
    for (size_t i = 0; i < block->outputs_count; i++) {
        const struct coinbase_output *output = &block->outputs[i];
        const struct script *payout;
        const size_t before = count;
        for (size_t n = 0;
             (payout = find_miner(view, block, filter, &output->script, n)) != nullptr; n++) {
            if (view_pair_counts(view, block, &(struct payee){*payout, output->script}) == FOUND_NO)
                continue;
            struct view_payment payment = payment_of(view, block, output);
            payment.payout = payout;
            payment.is_repeated = count > before;
            visit(context, &payment);
            count++;
        }
    }
    return count;
}

// A block of the pool is listed even if it pays nothing, so that a miner sees what became of it.
static bool is_listed(const struct view *view, const struct ledger_block *block)
{
    if (block_is_paying(block) || view_maturity(view, block).is_unconfirmed)
        return true;
    if (block->is_solo)
        return false;
    if (block_is_lost_by_fault(block))
        return true;
    if (block->coin == COIN_OWN)
        return ledger_is_pool_block(block);
    // A borrower has compared the claim with its template, and has found it too cheap.
    bool is_refuted = block->state == BLOCK_PENDING &&
                      block_template_is_borrowed(view->mining->merged.block_template);
    return !ledger_is_unseen(block) && !is_refuted;
}

void view_each_recent_payment(const struct view *view, const struct view_payment_filter *filter,
                              view_payment_visit *visit, void *context)
{
    struct ledger_list blocks = ledger_blocks(view->books->ledger, filter->coin);
    size_t count = 0;
    for (size_t i = blocks.count; i > 0 && count < RECENT_MAX; i--) {
        if (is_listed(view, blocks.items[i - 1]))
            count += view_each_block_payment(view, blocks.items[i - 1], filter, visit, context);
    }
}

static void add_related(struct view_payments *payments, const struct payments_scripts *scripts)
{
    for (size_t i = 0; i < scripts->count; i++)
        payments->payees[payments->count++] =
            (struct view_paid){.coin = payments->other, .script = scripts->items[i]};
    payments->has_more = scripts->has_more;
}

// The read_* functions return false if the store has not finished a read (FOUND_LATER).
static bool read_aux_side(const struct view *view, struct view_payments *payments)
{
    const struct pair_book *pairs = ledger_pairs(view->books->ledger);
    struct payments_scripts scripts;
    if (!pair_book_read(pairs, COIN_OWN, &payments->payees[0].script, &scripts))
        return false;
    add_related(payments, &scripts);
    for (size_t i = 1; i < payments->count; i++) {
        struct view_paid *payee = &payments->payees[i];
        if (!pair_book_read(pairs, COIN_AUX, &payee->script, &scripts))
            return false;
        payee->is_shared = scripts.count > 1;
    }
    return payments_read_unpaired(view->core->store, &payments->unpaired_until_s) != FOUND_LATER;
}

// Adds the payout addresses that are paired with the requested auxiliary address.
static bool read_own_side(const struct view *view, struct view_payments *payments)
{
    struct payments_scripts scripts;
    if (!pair_book_read(ledger_pairs(view->books->ledger), COIN_AUX, &payments->payees[0].script,
                        &scripts))
        return false;
    add_related(payments, &scripts);
    return true;
}

enum found view_payments_begin(const struct view *view, struct view_payments *payments)
{
    payments->count = 1;
    if (payments->has_other && !(payments->is_aux ? read_own_side : read_aux_side)(view, payments))
        return FOUND_LATER;
    for (size_t i = 0; i < payments->count; i++) {
        struct view_paid *payee = &payments->payees[i];
        // A shared auxiliary address, such as an exchange's, has unrelated miners.
        payee->is_read = i == 0 || !payments->is_aux || payments->count == 2;
        payee->read_until_s = payee->is_read ? 0 : TIME_END_S;
        payee->walk = (struct payment_walk){.coin = payee->coin,
                                            .since_s = payments->since_s,
                                            .end_s = payments->end_s,
                                            .omits_txids = payments->omits_txids,
                                            .count_max = BATCH_COUNT};
        payment_walk_resume_script(&payee->walk, &payee->script, nullptr);
    }
    return FOUND_YES;
}

// Times of blocks are nearly in the order of their heights, so a payment moves only a few places.
static void insert_by_time(struct payment_list *list, const struct payment *payment)
{
    list->items = memory_grow(list->items, list->count, &list->capacity, sizeof(*payment));
    size_t i = list->count++;
    for (; i > 0 && list->items[i - 1].time > payment->time; i--)
        list->items[i] = list->items[i - 1];
    list->items[i] = *payment;
}

// Adds the cost to *cost, in payments. False if a read is pending.
static bool read_page(struct store *store, struct view_paid *payee, size_t *cost)
{
    struct payment_walk walk = payee->walk;
    struct payment_page page;
    bool is_read = payment_walk_read(store, &walk, &page) != FOUND_LATER;
    const size_t count = is_read ? page.payments.count : 0;
    int64_t oldest_s = TIME_END_S;
    for (size_t i = 0; i < count; i++) {
        const struct payment *payment = &page.payments.items[i];
        insert_by_time(&payee->list, payment);
        if (i + PAYMENTS_WITNESSES >= count && payment->time < oldest_s)
            oldest_s = payment->time;
    }
    payment_page_clear(&page);
    if (!is_read)
        return false;
    if (walk.is_done || count > 0)
        payee->read_until_s = walk.is_done ? TIME_END_S : oldest_s - PAYMENTS_MARGIN_S;
    payee->walk = walk;
    payee->total += count;
    *cost += walk.is_done ? WALK_COST + count : BATCH_COUNT;
    return true;
}

static bool is_payment_before(const void *payment, const void *time_s)
{
    return ((const struct payment *)payment)->time < *(const int64_t *)time_s;
}

// Makes the payments before this time the batch. Returns their number.
static size_t cut_batch(struct view_payments *payments, int64_t end_s)
{
    size_t count = 0;
    for (struct view_paid *at = payments->payees; at < payments->payees + payments->count; at++) {
        at->ready = sorted_index(&end_s, at->list.items, at->list.count, sizeof(*at->list.items),
                                 is_payment_before);
        count += at->ready;
    }
    return count;
}

static struct view_paid *find_hindmost(struct view_payments *payments)
{
    struct view_paid *hindmost = payments->payees;
    for (size_t i = 1; i < payments->count; i++) {
        if (payments->payees[i].read_until_s < hindmost->read_until_s)
            hindmost = &payments->payees[i];
    }
    return hindmost;
}

enum found view_payments_next(const struct view *view, struct view_payments *payments)
{
    for (struct view_paid *at = payments->payees; at < payments->payees + payments->count; at++) {
        at->list.count -= at->ready;
        if (at->ready > 0)
            memmove(at->list.items, at->list.items + at->ready,
                    at->list.count * sizeof(*at->list.items));
        at->ready = 0;
    }
    struct view_paid *hindmost = find_hindmost(payments);
    for (size_t cost = cut_batch(payments, hindmost->read_until_s);
         cost < BATCH_COUNT && hindmost->read_until_s < TIME_END_S;
         hindmost = find_hindmost(payments)) {
        if (!read_page(view->core->store, hindmost, &cost)) {
            cut_batch(payments, 0);
            return FOUND_LATER;
        }
    }
    // The batch ends between two seconds, so that it has all payments of a block.
    int64_t low = 0, high = hindmost->read_until_s;
    while (low < high) {
        int64_t middle = low + (high - low) / 2;
        if (cut_batch(payments, middle) < BATCH_COUNT)
            low = middle + 1;
        else
            high = middle;
    }
    cut_batch(payments, low);
    payments->is_done = low == TIME_END_S;
    return FOUND_YES;
}

void view_payments_clear(struct view_payments *payments)
{
    for (size_t i = 0; i < payments->count; i++)
        free(payments->payees[i].list.items);
}

static size_t sort_read_scripts(const struct view_payments *payments, enum coin coin,
                                struct script *scripts)
{
    size_t count = 0;
    for (size_t i = 0; i < payments->count; i++) {
        if (payments->payees[i].coin == coin && payments->payees[i].is_read)
            scripts[count++] = payments->payees[i].script;
    }
    qsort(scripts, count, sizeof(*scripts), payments_compare_scripts);
    return count;
}

static bool is_unrecorded(const struct view *view, const struct ledger_block *block,
                          bool is_orphaned)
{
    const struct view_maturity maturity = maturity_of(view, block);
    if (!is_orphaned)
        return maturity.is_unconfirmed;
    return !block_is_paying(block) &&
           maturity.state != nullptr; // only "orphaned" outside the chain
}

void view_offer_unrecorded(const struct view *view, const struct view_unrecorded *wanted,
                           view_payment_take *take, void *context)
{
    const struct ledger_list blocks =
        (wanted->coin < COINS_COUNT ? ledger_blocks : earlier_blocks_get)(view->books->ledger,
                                                                          wanted->coin);
    for (size_t i = blocks.count, count = 0; i > 0 && count < RECENT_MAX; i--) {
        const struct ledger_block *block = blocks.items[i - 1];
        const bool is_wanted = block->time >= wanted->since_s && block->time < wanted->end_s &&
                               is_unrecorded(view, block, wanted->is_orphaned);
        for (size_t n = 0; is_wanted && n < block->outputs_count; n++) {
            const struct view_payment payment = payment_of(view, block, &block->outputs[n]);
            count += take(context, &payment);
        }
    }
}

struct script_choice {
    struct script scripts[1 + PAYMENTS_SCRIPTS_MAX];
    size_t count;
    view_payment_visit *visit;
    void *context;
};

static bool take_chosen(void *context, const struct view_payment *payment)
{
    const struct script_choice *choice = context;
    if (bsearch(&payment->script, choice->scripts, choice->count, sizeof(*choice->scripts),
                payments_compare_scripts) == nullptr)
        return false;
    choice->visit(choice->context, payment);
    return true;
}

void view_each_unrecorded_payment(const struct view *view, const struct view_payments *payments,
                                  bool is_orphaned, view_payment_visit *visit, void *context)
{
    for (enum coin coin = COIN_OWN; coin < COINS_RECORDED_MAX; coin++) {
        struct script_choice choice = {.visit = visit, .context = context};
        const struct view_unrecorded wanted = {coin, payments->since_s, payments->end_s,
                                               is_orphaned};
        choice.count = sort_read_scripts(payments, coin, choice.scripts);
        if (choice.count > 0)
            view_offer_unrecorded(view, &wanted, take_chosen, &choice);
    }
}
