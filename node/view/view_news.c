#include "node/view/view_news.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/sorted.h"
#include "node/io/pool/pool_coins.h"
#include "node/view/view_state.h"

// Confirmations after which a payment is reported; hardly any block is replaced then.
#define PAYMENT_DEPTH 6
// A backlog is reported in parts. Each ends with the block that reaches this number of payments.
#define PAYMENTS_AT_ONCE 4096
// A daemon that is more than a day behind gives no templates, so its tip is never this far back.
#define AHEAD_MAX_S (INT64_C(2) * 86400)
// A block of this age without an answer from a daemon does not hold back the next ones.
#define UNDECIDED_S 3600

static struct now now_of(const struct view *view)
{
    return book_clock_now(&view->books->clock, view_now(view));
}

// Coins of test chains have no name.
static const char *coin_name(const struct view *view, enum coin coin)
{
    const char *name = pool_coins_chain(view->pool, coin)->coin;
    const char *unnamed = coin == COIN_AUX ? "aux coins" : "coins";
    return name != NULL ? name : unnamed;
}

static bool mines_here(const struct view *view, const struct script *payout)
{
    struct miner_view miner;
    return miner_book_find(view->books->miner_book, payout, now_of(view), &miner);
}

struct news_walk {
    const struct view *view;
    view_news_visit *visit;
    void *context;
    size_t count; // of payments so far
    // Those of this node's miners, by their auxiliary address.
    const struct aux_pair **pairs;
    size_t pairs_count, pairs_capacity;
};

static int compare_pairs(const void *a, const void *b)
{
    const struct aux_pair *left = *(const struct aux_pair *const *)a;
    const struct aux_pair *right = *(const struct aux_pair *const *)b;
    int order = script_compare(&left->aux, &right->aux);
    return order != 0 ? order : script_compare(&left->payout, &right->payout);
}

static bool is_pair_before(const void *item, const void *aux_script)
{
    return script_compare(&(*(const struct aux_pair *const *)item)->aux, aux_script) < 0;
}

static void list_pairs(struct news_walk *walk)
{
    const size_t size = sizeof(const struct aux_pair *);
    const struct aux_pair *pair;
    for (size_t cursor = 0; (pair = aux_book_next(walk->view->books->aux_book, &cursor)) != NULL;) {
        if (!mines_here(walk->view, &pair->payout))
            continue;
        walk->pairs = memory_grow(walk->pairs, walk->pairs_count, &walk->pairs_capacity, size);
        walk->pairs[walk->pairs_count++] = pair;
    }
    if (walk->pairs_count > 0)
        qsort(walk->pairs, walk->pairs_count, size, compare_pairs);
}

static void see_payment(struct news_walk *walk, const struct view_news *payment)
{
    walk->count++;
    walk->visit(walk->context, payment);
}

// Each miner of this node that names the auxiliary address gets the payment.
static void see_aux_payment(struct news_walk *walk, struct view_news *payment)
{
    size_t i = sorted_index(payment->aux_script, walk->pairs, walk->pairs_count,
                            sizeof(const struct aux_pair *), is_pair_before);
    for (; i < walk->pairs_count && script_equal(&walk->pairs[i]->aux, payment->aux_script); i++) {
        payment->payout = &walk->pairs[i]->payout;
        see_payment(walk, payment);
        payment->is_repeated = true;
    }
}

static void see_outputs(struct news_walk *walk, const struct ledger_block *block)
{
    const struct view *view = walk->view;
    for (size_t i = 0; i < block->outputs_count; i++) {
        const struct script *script = &block->outputs[i].script;
        struct view_news payment = {
            .payout = block->coin == COIN_AUX ? &block->payout_script : script,
            .aux_script = block->coin == COIN_AUX ? script : NULL,
            .coin = coin_name(view, block->coin),
            .height = block->height,
            .sats = block->outputs[i].amount,
            .at_s = block->time,
            .is_solo = block->is_solo,
        };
        if (script_kind(script->bytes, script->size) == SCRIPT_OTHER)
            continue; // the finder has declined these coins
        if (block->coin == COIN_AUX && !block->is_solo)
            see_aux_payment(walk, &payment);
        else if (block->is_solo || mines_here(view, script))
            see_payment(walk, &payment);
    }
}

// Without a beginning (INT64_MAX), blocks that the ledger does not have yet are history, too.
int64_t view_each_new_payment(const struct view *view, enum coin coin, int64_t above,
                              view_news_visit *visit, void *context)
{
    int64_t complete = ledger_complete_height(view->books->ledger, coin);
    int64_t deep = ledger_tip_height(view->books->ledger, coin) - PAYMENT_DEPTH + 1;
    if (!ledger_has_tip(view->books->ledger, coin))
        return -1;
    // A mark this far above the tip comes from a daemon of another chain.
    if (above > deep + AHEAD_MAX_S / pool_coins_chain(view->pool, coin)->spacing)
        return deep > 0 ? deep : 0;
    deep = deep < complete ? deep : complete;
    // Without all pairs, a payment could miss its miner, and would never be reported.
    if (deep <= above || (coin == COIN_AUX && !aux_book_is_current(view->books->aux_book)))
        return above;
    struct ledger_list blocks = ledger_blocks(view->books->ledger, coin);
    struct news_walk walk = {.view = view, .visit = visit, .context = context};
    if (coin == COIN_AUX)
        list_pairs(&walk);
    for (size_t i = 0; i < blocks.count && blocks.items[i]->height <= deep; i++) {
        if (blocks.items[i]->height > above && block_is_paying(blocks.items[i]))
            see_outputs(&walk, blocks.items[i]);
        if (walk.count >= PAYMENTS_AT_ONCE)
            deep = blocks.items[i]->height;
    }
    free(walk.pairs);
    return deep;
}

// The user name is ADDRESS.WORKER.
static const char *worker_of(const struct ledger_block *block)
{
    const char *point = strchr(block->find.user, '.');
    return point == NULL ? "" : point + 1;
}

uint64_t view_each_new_block(const struct view *view, enum coin coin, uint64_t after,
                             view_news_visit *visit, void *context)
{
    struct ledger_list found = ledger_found(view->books->ledger, coin);
    int64_t now_s = wall_seconds(now_of(view).wall);
    if (after == UINT64_MAX)
        return found.count == 0 ? 0 : found.items[found.count - 1]->find.number;
    for (size_t i = 0; i < found.count; i++) {
        const struct ledger_block *block = found.items[i];
        struct view_news payment = {
            .payout = &block->payout_script,
            .coin = coin_name(view, coin),
            .height = block->height,
            .sats = block->value_sats,
            .at_s = block->find.found_at,
            .user = worker_of(block),
            .is_solo = block->is_solo,
        };
        if (block->find.number <= after)
            continue;
        if (!block->find.has_fate && now_s - block->find.found_at < UNDECIDED_S)
            break;
        if (block_is_taken(block) && !block->find.is_carried)
            visit(context, &payment);
        after = block->find.number;
    }
    return after;
}
