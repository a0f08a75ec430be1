#include "node/view/view_news.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/io/pool/pool_coins.h"
#include "node/view/view_borrowing.h"
#include "node/view/view_payments.h"
#include "node/view/view_state.h"
#include "node/view/view_work.h"

// Confirmations after which a payment is reported; hardly any block is replaced then.
#define PAYMENT_DEPTH 6
// A backlog is reported in parts. Each ends with the block that reaches this number of payments.
#define PAYMENTS_AT_ONCE 4096
// A daemon that is more than a day behind gives no templates, so its tip is never this far back.
#define AHEAD_MAX_S (INT64_C(2) * 86400)
// A block of this age without an answer from a daemon does not hold back the next ones.
#define UNDECIDED_S 3600

// Coins of test chains have no name.
static const char *coin_name(const struct view *view, enum coin coin)
{
    const char *name = pool_coins_chain(view->pool, coin)->coin;
    const char *unnamed = coin == COIN_AUX ? "aux coins" : "coins";
    return name != NULL ? name : unnamed;
}

// Lists the pairs of this node's miners as a filter needs them. The caller frees them.
static struct aux_pair *list_pairs(const struct view *view, size_t *count)
{
    struct aux_pair *pairs = NULL;
    const struct aux_pair *pair;
    size_t capacity = 0;
    for (size_t cursor = 0; (pair = aux_book_next(view->books->aux_book, &cursor)) != NULL;) {
        if (!view_mines_here(view, &pair->payout))
            continue;
        pairs = memory_grow(pairs, *count, &capacity, sizeof(*pairs));
        pairs[(*count)++] = *pair;
    }
    if (*count > 0)
        qsort(pairs, *count, sizeof(*pairs), aux_pair_compare_by_aux);
    return pairs;
}

struct news_walk {
    const struct view *view;
    enum coin coin;
    view_news_visit *visit;
    void *context;
    bool is_unconfirmed; // it visits those payments, and no confirmed ones
    const char *loss;    // of the block whose payments it visits
    // Whether the current output was visited, by is_guest. A guest that names the owner's auxiliary
    // address must not turn the owner's payment into a repetition.
    bool has_visited[2];
};

// A guest can log in with any address that the pool pays.
static bool is_of_guest(const struct view *view, const struct script *payout)
{
    struct miner_view miner;
    return miner_book_find(view->books->miner_book, payout, view_now(view), &miner) &&
           miner.is_guest;
}

static void see_payment(void *context, const struct view_payment *payment)
{
    struct news_walk *walk = context;
    bool is_guest = is_of_guest(walk->view, payment->payout);
    if (!payment->is_repeated)
        memset(walk->has_visited, 0, sizeof(walk->has_visited));
    const struct view_news news = {
        .payout = payment->payout,
        .aux_script = walk->coin == COIN_AUX ? &payment->script : NULL,
        .coin = coin_name(walk->view, walk->coin),
        .height = payment->height,
        .sats = payment->amount_sats,
        .at_s = payment->time_s,
        .is_solo = payment->is_solo,
        .is_repeated = walk->has_visited[is_guest],
        .is_guest = is_guest,
        .is_unconfirmed = walk->is_unconfirmed,
        .id = payment->id,
        .loss = walk->loss,
    };
    walk->has_visited[is_guest] = true;
    // With another kind of script, the finder has declined these coins.
    if (script_kind(payment->script.bytes, payment->script.size) != SCRIPT_OTHER)
        walk->visit(walk->context, &news);
}

static bool is_wanted(const struct news_walk *walk, const struct ledger_block *block)
{
    return walk->is_unconfirmed ? view_maturity(walk->view, block).is_unconfirmed
                                : block_is_paying(block) && !block_is_lost(block);
}

// Visits the payments of the blocks above one height, up to the other. Returns the new mark.
static int64_t walk_payments(struct news_walk walk, int64_t above, int64_t deep)
{
    const struct view *view = walk.view;
    // Without all pairs, a payment could miss its miner, and would never be reported.
    if (deep <= above || (walk.coin == COIN_AUX && !aux_book_is_current(view->books->aux_book)))
        return above;
    struct ledger_list blocks = ledger_blocks(view->books->ledger, walk.coin);
    size_t pairs_count = 0, count = 0;
    struct aux_pair *pairs = walk.coin == COIN_AUX ? list_pairs(view, &pairs_count) : NULL;
    const struct view_payment_filter filter = {walk.coin, NULL, pairs, pairs_count};
    for (size_t i = 0; i < blocks.count && blocks.items[i]->height <= deep; i++) {
        const struct ledger_block *block = blocks.items[i];
        if (block->height > above && is_wanted(&walk, block))
            count += view_each_block_payment(view, block, &filter, see_payment, &walk);
        if (count >= PAYMENTS_AT_ONCE)
            deep = block->height;
    }
    free(pairs);
    return deep;
}

// A mark this far above the tip is no beginning (INT64_MAX), or is of another chain.
static bool is_far_ahead(const struct view *view, enum coin coin, int64_t mark, int64_t deep)
{
    return mark > deep + AHEAD_MAX_S / pool_coins_chain(view->pool, coin)->spacing;
}

// Without a beginning, blocks that the ledger does not have yet are history, too.
int64_t view_each_new_payment(const struct view *view, enum coin coin, int64_t above,
                              view_news_visit *visit, void *context)
{
    int64_t complete = ledger_complete_height(view->books->ledger, coin);
    int64_t deep = ledger_tip_height(view->books->ledger, coin) - PAYMENT_DEPTH + 1;
    if (!ledger_has_tip(view->books->ledger, coin))
        return -1;
    if (is_far_ahead(view, coin, above, deep))
        return deep > 0 ? deep : 0;
    return walk_payments((struct news_walk){view, coin, visit, context, .is_unconfirmed = false},
                         above, deep < complete ? deep : complete);
}

static const struct block_template *find_borrowed(const struct view *view, enum coin coin)
{
    const struct block_template *newest = view_work(view).templates[coin];
    return block_template_is_borrowed(newest) ? newest : NULL;
}

static bool is_undecided(const struct view *view, const struct ledger_block *block)
{
    int64_t now_s = wall_seconds(book_clock_now(&view->books->clock, view_now(view)).wall);
    return block_is_found_here(block) && !block_is_taken(block) && !block_is_refused(block) &&
           !ledger_loss_is_settled(view->books->ledger, block) &&
           now_s - block->find.found_at < UNDECIDED_S;
}

// No header proves the height of an auxiliary block or template, so the mark is the ledger's own
// count of arrivals. It begins once the node mints, and so has the pool's earlier shares.
static int64_t walk_aux_claims(struct news_walk walk, int64_t after)
{
    const struct view *view = walk.view;
    int64_t last = ledger_last_arrival(view->books->ledger, COIN_AUX);
    const struct mint *mint = view->mining->work.mint;
    if (last < 0 || mint == NULL || mint->is_alone)
        return -1;
    if (after == INT64_MAX)
        return last;
    if (last == after || !aux_book_is_current(view->books->aux_book))
        return after;
    struct ledger_list blocks = ledger_blocks(view->books->ledger, COIN_AUX);
    for (size_t i = 0; i < blocks.count; i++) {
        int64_t arrival = ledger_arrival(blocks.items[i]);
        if (arrival > after && arrival <= last && is_undecided(view, blocks.items[i]))
            last = arrival - 1;
    }
    size_t pairs_count = 0;
    struct aux_pair *pairs = list_pairs(view, &pairs_count);
    const struct view_payment_filter filter = {COIN_AUX, NULL, pairs, pairs_count};
    for (size_t i = 0; i < blocks.count; i++) {
        int64_t arrival = ledger_arrival(blocks.items[i]);
        if (arrival > after && arrival <= last && is_wanted(&walk, blocks.items[i]))
            view_each_block_payment(view, blocks.items[i], &filter, see_payment, &walk);
    }
    free(pairs);
    return last;
}

int64_t view_each_new_unconfirmed(const struct view *view, enum coin coin, int64_t above,
                                  view_news_visit *visit, void *context)
{
    const struct block_template *borrowed = find_borrowed(view, coin);
    if (borrowed == NULL)
        return -1;
    struct news_walk walk = {view, coin, visit, context, .is_unconfirmed = true};
    if (coin == COIN_AUX)
        return walk_aux_claims(walk, above);
    int64_t deep = borrowed->height - PAYMENT_DEPTH; // the headers prove this height
    if (is_far_ahead(view, coin, above, deep))
        return deep > 0 ? deep : 0;
    return walk_payments(walk, above, deep);
}

// The user name is ADDRESS.WORKER.
static const char *worker_of(const struct ledger_block *block)
{
    const char *point = strchr(block->find.user, '.');
    return point == NULL ? "" : point + 1;
}

static const char *settled_loss(const struct view *view, const struct ledger_block *block)
{
    return ledger_loss_is_settled(view->books->ledger, block)
               ? view_loss_sentence(block->loss.verdict)
               : NULL;
}

static void visit_find(const struct view *view, const struct ledger_block *block,
                       view_news_visit *visit, void *context)
{
    const struct view_news news = {
        .payout = &block->payout_script,
        .coin = coin_name(view, block->coin),
        .height = block->height,
        .sats = block->value_sats,
        .at_s = block->find.found_at,
        .user = worker_of(block),
        .is_solo = block->is_solo,
        .is_unconfirmed = !block_is_paying(block) && view_lacks_own_work(view, block->coin),
        .id = block->id,
        .loss = settled_loss(view, block),
    };
    visit(context, &news);
}

uint64_t view_each_new_block(const struct view *view, enum coin coin, uint64_t after,
                             view_news_visit *visit, void *context)
{
    struct ledger_list found = ledger_found(view->books->ledger, coin);
    if (after == UINT64_MAX)
        return found.count == 0 ? 0 : found.items[found.count - 1]->find.number;
    for (size_t i = 0; i < found.count; i++) {
        const struct ledger_block *block = found.items[i];
        if (block->find.number <= after)
            continue;
        if (is_undecided(view, block))
            break;
        if (block_is_taken(block) && !block->find.is_carried && settled_loss(view, block) == NULL)
            visit_find(view, block, visit, context);
        after = block->find.number;
    }
    return after;
}

uint64_t view_each_find(const struct view *view, enum coin coin, uint64_t after,
                        view_news_visit *visit, void *context)
{
    struct ledger_list found = ledger_found(view->books->ledger, coin);
    for (size_t i = 0; i < found.count; i++) {
        const struct ledger_block *block = found.items[i];
        bool is_open = block->state != BLOCK_ORPHANED && block->state != BLOCK_MATURE &&
                       !block_is_refused(block) && !block_is_lost(block);
        if (after == UINT64_MAX ? is_open : block->find.number > after)
            visit_find(view, block, visit, context);
    }
    return found.count == 0 ? 0 : found.items[found.count - 1]->find.number;
}

bool view_block_outcome(const struct view *view, enum coin coin, const struct hash256 *id,
                        view_news_visit *visit, void *context)
{
    const struct ledger_block *block = ledger_find(view->books->ledger, coin, id);
    // After a restart, blocks and their outputs return with their shares.
    if (ledger_last_arrival(view->books->ledger, coin) < 0 ||
        (coin == COIN_AUX && !aux_book_is_current(view->books->aux_book)))
        return false;
    if (block == NULL || block->state == BLOCK_MATURE)
        return true;
    struct news_walk walk = {view, coin, visit, context, .loss = settled_loss(view, block)};
    if (walk.loss == NULL)
        return false;
    if (block_is_found_here(block))
        visit_find(view, block, visit, context);
    size_t pairs_count = 0;
    struct aux_pair *pairs = coin == COIN_AUX ? list_pairs(view, &pairs_count) : NULL;
    const struct view_payment_filter filter = {coin, NULL, pairs, pairs_count};
    view_each_block_payment(view, block, &filter, see_payment, &walk);
    free(pairs);
    return true;
}
