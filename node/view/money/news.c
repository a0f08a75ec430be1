#include "node/view/money/news.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/base/collections/sorted.h"
#include "node/coin/test_networks.h"
#include "node/io/pool/coins.h"
#include "node/view/work/borrowing.h"
#include "node/view/work/daemons.h"
#include "node/view/money/payments.h"
#include "node/view/state.h"
#include "node/view/work/work.h"

// The depth at which a payment is reported; hardly any block is replaced then.
#define PAYMENT_LEVELS 6
// A backlog is reported in parts. Each ends with the block that reaches this number of payments.
#define PAYMENTS_AT_ONCE 4096
// A daemon that is more than a day behind gives no templates, so its tip is never this far back.
#define AHEAD_MAX_S (INT64_C(2) * 86400)
// A block of this age without an answer from a daemon does not hold back the next ones.
#define UNDECIDED_S 3600

// Coins of test chains have no name.
static const char *coin_name(const struct view *view, enum coin coin)
{
    const struct chain_params *chain = pool_coins_chain(view->pool, coin);
    const char *unnamed = coin == COIN_AUX ? "aux coins" : "coins";
    return chain->coin != nullptr   ? chain->coin
           : chain_has_price(chain) ? unnamed
                                    : TEST_COINS_UNIT;
}

struct pair_list {
    struct aux_pair *items;
    size_t count, capacity;
};

struct news_walk {
    const struct view *view;
    enum coin coin;
    const struct view_news_reader *reader;
    bool is_unconfirmed; // the walk visits only unconfirmed payments
    bool is_vouched;     // it visits only those of vouched blocks
    const char *loss;    // of the block whose payments it visits
    size_t count;        // of the visited payments
    // Whether the current output was visited, by is_guest. A guest that names the owner's auxiliary
    // address must not turn the owner's payment into a repetition.
    bool has_visited[2];
    // The pairs of the window, and those of this node's miners that the current block pays.
    struct pair_list window, paid;
};

static void clear_walk(struct news_walk *walk)
{
    free(walk->window.items);
    free(walk->paid.items);
}

static void add_pair(struct pair_list *list, const struct aux_pair *pair)
{
    MEMORY_APPEND(list->items, list->count, list->capacity, *pair);
}

static void sort_pairs(struct pair_list *list)
{
    if (list->count > 0)
        qsort(list->items, list->count, sizeof(*list->items), aux_pair_compare_by_aux);
}

static bool is_before_aux(const void *pair, const void *aux)
{
    return script_compare(&((const struct aux_pair *)pair)->aux, aux) < 0;
}

struct paid_search {
    struct news_walk *walk;
    const struct script *aux;
};

static bool see_miner(void *context, const struct script *payout)
{
    const struct paid_search *search = context;
    if (view_mines_here(search->walk->view, payout))
        add_pair(&search->walk->paid, &(struct aux_pair){.payout = *payout, .aux = *search->aux});
    return true;
}

// A miner's last payment can be confirmed after its shares have left the window, or after the node
// has left the pool. Only the pair book then has its pair, even if a stranger's share in the window
// names the same auxiliary address. Returns false if the store has not finished a read.
static bool find_miners(struct news_walk *walk, const struct script *aux)
{
    const struct pair_book *pairs = ledger_pairs(walk->view->books->ledger);
    const struct pair_list *window = &walk->window;
    const size_t before = walk->paid.count;
    size_t i =
        sorted_index(aux, window->items, window->count, sizeof(*window->items), is_before_aux);
    for (; i < window->count && script_equal(&window->items[i].aux, aux); i++) {
        const struct payee pair = {window->items[i].payout, *aux};
        enum found counts =
            view_mines_here(walk->view, &pair.payout) ? pair_book_counts(pairs, &pair) : FOUND_NO;
        if (counts == FOUND_LATER)
            return false;
        if (counts == FOUND_YES)
            add_pair(&walk->paid, &window->items[i]);
    }
    return walk->paid.count > before ||
           pair_book_each(pairs, COIN_AUX, aux, see_miner, &(struct paid_search){walk, aux});
}

// Fills `paid`. False if a payment could miss its miner, and so would never be reported.
static bool list_pairs(struct news_walk *walk, const struct ledger_block *block)
{
    const struct aux_book *book = walk->view->books->aux_book;
    const struct aux_pair *pair;
    bool is_whole = true;
    if (walk->coin != COIN_AUX || block->outputs_count == 0)
        return true;
    if (block->is_solo)
        return view_pair_counts(walk->view, block,
                                &(struct payee){block->payout_script, block->outputs[0].script}) !=
               FOUND_LATER;
    if (!aux_book_is_current(book))
        return false;
    if (walk->window.count == 0) {
        for (size_t cursor = 0; (pair = aux_book_next(book, &cursor)) != nullptr;)
            add_pair(&walk->window, pair);
        sort_pairs(&walk->window);
    }
    walk->paid.count = 0;
    // The loop continues after a pending read, so that the store fetches the records of all outputs
    // at once.
    for (size_t i = 0; i < block->outputs_count; i++)
        is_whole &= find_miners(walk, &block->outputs[i].script);
    sort_pairs(&walk->paid);
    return is_whole;
}

// A guest can log in with any address that the pool pays.
static bool is_of_guest(const struct view *view, const struct script *payout)
{
    const struct earlier_book *earlier = ledger_earlier(view->books->ledger);
    struct miner_view miner;
    if (earlier_book_has_owner(earlier, payout))
        return false;
    return miner_book_find(view->books->miner_book, payout, view_now(view), &miner)
               ? miner.is_guest
               : earlier_book_has_miner(earlier, payout);
}

static void see_payment(void *context, const struct view_payment *payment)
{
    struct news_walk *walk = context;
    bool is_guest = is_of_guest(walk->view, payment->payout);
    if (!payment->is_repeated)
        memset(walk->has_visited, 0, sizeof(walk->has_visited));
    const struct view_news news = {
        .payout = payment->payout,
        .aux_script = walk->coin == COIN_AUX ? &payment->script : nullptr,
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
        walk->reader->visit(walk->reader->context, &news);
}

static struct view_news head_of(const struct news_walk *walk, const struct ledger_block *block)
{
    return (struct view_news){
        .height = block->height, .id = block->id, .is_unconfirmed = walk->is_unconfirmed};
}

static bool is_wanted(const struct news_walk *walk, const struct ledger_block *block)
{
    const struct view_news_reader *reader = walk->reader;
    const struct view_news head = head_of(walk, block);
    if (block->outputs == nullptr ||
        (reader->wants != nullptr && !reader->wants(reader->context, &head)))
        return false;
    if (view_maturity(walk->view, block).is_unconfirmed)
        return walk->is_unconfirmed;
    if (walk->is_vouched)
        return block->state == BLOCK_VOUCHED;
    return !walk->is_unconfirmed && block_is_paying(block) && !block_is_lost(block);
}

// False if the block has to wait for its pairs.
static bool visit_payments(struct news_walk *walk, const struct ledger_block *block)
{
    if (!list_pairs(walk, block))
        return false;
    const struct view_payment_filter filter = {walk->coin, nullptr, walk->paid.items,
                                               walk->paid.count};
    const struct view_news head = head_of(walk, block);
    walk->count += view_each_block_payment(walk->view, block, &filter, see_payment, walk);
    if (walk->reader->finish != nullptr)
        walk->reader->finish(walk->reader->context, &head);
    return true;
}

// Visits the payments of the blocks with above < height <= deep. Returns the height at which it has
// stopped.
static int64_t walk_payments(struct news_walk *walk, int64_t above, int64_t deep)
{
    struct ledger_list blocks = ledger_blocks_above(walk->view->books->ledger, walk->coin, above);
    for (size_t i = 0; i < blocks.count && blocks.items[i]->height <= deep; i++) {
        const struct ledger_block *block = blocks.items[i];
        if (is_wanted(walk, block))
            visit_payments(walk, block);
        if (walk->count >= PAYMENTS_AT_ONCE && !walk->reader->needs_all)
            deep = block->height;
    }
    return deep > above ? deep : above;
}

static bool has_all_pairs(struct news_walk *walk, int64_t above, int64_t deep)
{
    struct ledger_list blocks = ledger_blocks_above(walk->view->books->ledger, walk->coin, above);
    bool has_pairs = true;
    for (size_t i = 0; i < blocks.count && blocks.items[i]->height <= deep; i++) {
        if (is_wanted(walk, blocks.items[i]))
            has_pairs &= list_pairs(walk, blocks.items[i]);
    }
    return has_pairs;
}

static bool can_visit_all(struct news_walk *walk, int64_t above, int64_t deep)
{
    struct ledger *ledger = walk->view->books->ledger;
    int64_t unread;
    return ledger_complete_height(ledger, walk->coin) >= deep &&
           !ledger_unread_height(ledger, walk->coin, &unread) && has_all_pairs(walk, above, deep);
}

// A mark is the height up to which the caller has received payments. A mark far above the tip is
// either unset (INT64_MAX) or from another chain.
static bool is_far_ahead(const struct view *view, enum coin coin, int64_t mark, int64_t deep)
{
    int64_t levels = AHEAD_MAX_S / pool_coins_chain(view->pool, coin)->spacing;
    return mark > ledger_height_above(view->books->ledger, coin, deep, levels);
}

// The highest block whose payments are reported while the one at next_height is being mined.
static int64_t deep_height(const struct view *view, enum coin coin, int64_t next_height)
{
    return ledger_height_below(view->books->ledger, coin, next_height, PAYMENT_LEVELS);
}

// As view_each_new_payment, without a daemon. A lender's height may be false, so it neither sets
// nor lowers the mark.
static int64_t walk_vouched(struct news_walk walk, int64_t above)
{
    const struct ledger *ledger = walk.view->books->ledger;
    const int64_t top = ledger_vouched_height(ledger, walk.coin);
    if (above == INT64_MAX || top == 0 || !ledger_is_vouching(ledger, walk.coin) ||
        ledger_last_arrival(ledger, walk.coin) < 0)
        return -1;
    const int64_t deep = deep_height(walk.view, walk.coin, top + 1);
    const bool is_ready = !walk.reader->needs_all || has_all_pairs(&walk, above, deep);
    if (is_ready)
        walk_payments(&walk, above, deep);
    clear_walk(&walk);
    return !is_ready ? -1 : deep > above ? deep : above;
}

// Without a valid mark, reporting starts at the current height. Older blocks are not reported, even
// if the ledger reads them later.
int64_t view_each_new_payment(const struct view *view, enum coin coin, int64_t above,
                              const struct view_news_reader *reader)
{
    // Known payments do not wait for the scan, which may be far behind.
    int64_t checked = ledger_checked_height(view->books->ledger, coin);
    int64_t deep = deep_height(view, coin, ledger_tip_height(view->books->ledger, coin) + 1);
    if (!ledger_has_tip(view->books->ledger, coin))
        return walk_vouched(
            (struct news_walk){.view = view, .coin = coin, .reader = reader, .is_vouched = true},
            above);
    if (is_far_ahead(view, coin, above, deep))
        return deep > 0 ? deep : 0;
    struct news_walk walk = {.view = view, .coin = coin, .reader = reader};
    bool is_ready = !reader->needs_all || can_visit_all(&walk, above, deep);
    if (is_ready)
        walk_payments(&walk, above, deep < checked ? deep : checked);
    clear_walk(&walk);
    if (!is_ready)
        return -1;
    return deep > above ? deep : above;
}

static const struct block_template *find_borrowed(const struct view *view, enum coin coin)
{
    const struct block_template *newest = view_work(view).templates[coin];
    return block_template_is_borrowed(newest) ? newest : nullptr;
}

static bool is_undecided(const struct view *view, const struct ledger_block *block)
{
    int64_t now_s = wall_seconds(book_clock_now(&view->books->clock, view_now(view)).wall);
    return block_is_found_here(block) && !block_is_taken(block) && !block_is_refused(block) &&
           !ledger_loss_is_settled(view->books->ledger, block) &&
           now_s - block->find.found_at < UNDECIDED_S;
}

// No header proves the height of an auxiliary block or template, so the mark is the ledger's own
// count of arrivals. It begins once the node is synced, and so has the pool's earlier shares.
static int64_t walk_aux_claims(struct news_walk walk, int64_t after)
{
    const struct view *view = walk.view;
    int64_t last = ledger_last_arrival(view->books->ledger, COIN_AUX);
    if (last < 0 || view->mining->work.facts.not_synced != nullptr)
        return -1;
    if (after == INT64_MAX)
        return last;
    if (last == after)
        return after;
    struct ledger_list blocks = ledger_blocks(view->books->ledger, COIN_AUX);
    for (size_t i = 0; i < blocks.count; i++) {
        int64_t arrival = ledger_arrival(blocks.items[i]);
        if (arrival > after && arrival <= last && is_undecided(view, blocks.items[i]))
            last = arrival - 1;
    }
    bool is_whole = true;
    for (size_t i = 0; i < blocks.count; i++) {
        int64_t arrival = ledger_arrival(blocks.items[i]);
        if (arrival > after && arrival <= last && is_wanted(&walk, blocks.items[i]))
            is_whole &= visit_payments(&walk, blocks.items[i]);
    }
    clear_walk(&walk);
    return is_whole ? last : after;
}

int64_t view_each_new_unconfirmed(const struct view *view, enum coin coin, int64_t above,
                                  const struct view_news_reader *reader)
{
    const struct block_template *borrowed = find_borrowed(view, coin);
    if (borrowed == nullptr)
        return -1;
    struct news_walk walk = {view, coin, reader, .is_unconfirmed = true};
    if (coin == COIN_AUX)
        return walk_aux_claims(walk, above);
    int64_t deep = deep_height(view, coin, borrowed->height); // the headers prove this height
    if (is_far_ahead(view, coin, above, deep))
        return deep > 0 ? deep : 0;
    int64_t mark = walk_payments(&walk, above, deep);
    clear_walk(&walk);
    return mark;
}

// The user name is ADDRESS.WORKER.
static const char *worker_of(const struct ledger_block *block)
{
    const char *point = strchr(block->find.user, '.');
    return point == nullptr ? "" : point + 1;
}

static const char *settled_loss(const struct view *view, const struct ledger_block *block)
{
    return ledger_loss_is_settled(view->books->ledger, block)
               ? view_loss_sentence(block->loss.verdict)
               : nullptr;
}

static void visit_find(const struct view *view, const struct ledger_block *block,
                       view_news_visit *visit, void *context)
{
    bool lacks_daemon =
        !view_has_daemon(view, block->coin) || view_lacks_own_work(view, block->coin);
    const struct view_news news = {
        .payout = &block->payout_script,
        .coin = coin_name(view, block->coin),
        .height = block->height,
        .sats = block->value_sats,
        .at_s = block->find.found_at,
        .user = worker_of(block),
        .is_solo = block->is_solo,
        .solo_text = block->find.solo_text,
        .is_unconfirmed = block_is_disputed(block) || (!block_is_paying(block) && lacks_daemon),
        .id = block->id,
        .loss = settled_loss(view, block),
    };
    visit(context, &news);
}

static uint64_t last_find(const struct view *view, enum coin coin)
{
    struct ledger_list found = ledger_found(view->books->ledger, coin);
    return found.count == 0 ? 0 : found.items[found.count - 1]->find.number;
}

uint64_t view_each_new_block(const struct view *view, enum coin coin, uint64_t after,
                             view_news_visit *visit, void *context)
{
    if (after == UINT64_MAX)
        return last_find(view, coin);
    struct ledger_list found = ledger_found_after(view->books->ledger, coin, after);
    for (size_t i = 0; i < found.count; i++) {
        const struct ledger_block *block = found.items[i];
        if (is_undecided(view, block))
            break;
        // An imported store can have finds of any age that this node has never seen.
        bool is_history = block->find.is_carried && block->state == BLOCK_MATURE;
        if (block_is_taken(block) && !is_history && settled_loss(view, block) == nullptr)
            visit_find(view, block, visit, context);
        after = block->find.number;
    }
    return after;
}

uint64_t view_each_find(const struct view *view, enum coin coin, uint64_t after,
                        view_news_visit *visit, void *context)
{
    struct ledger_list found =
        ledger_found_after(view->books->ledger, coin, after == UINT64_MAX ? 0 : after);
    for (size_t i = 0; i < found.count; i++) {
        const struct ledger_block *block = found.items[i];
        bool is_open = block->state != BLOCK_ORPHANED && block->state != BLOCK_MATURE &&
                       !block_is_refused(block) && !block_is_lost(block);
        if (after != UINT64_MAX || is_open)
            visit_find(view, block, visit, context);
    }
    return last_find(view, coin);
}

bool view_block_outcome(const struct view *view, enum coin coin, const struct hash256 *id,
                        view_news_visit *visit, void *context)
{
    const struct ledger_block *block = ledger_find(view->books->ledger, coin, id);
    // After a restart, blocks and their outputs return with their shares.
    if (ledger_last_arrival(view->books->ledger, coin) < 0 ||
        (coin == COIN_AUX && !aux_book_is_current(view->books->aux_book)))
        return false;
    if (block == nullptr || block->state == BLOCK_MATURE)
        return true;
    const struct view_news_reader reader = {.visit = visit, .context = context};
    struct news_walk walk = {view, coin, &reader, .loss = settled_loss(view, block)};
    bool is_visited = walk.loss != nullptr && visit_payments(&walk, block);
    if (is_visited && block_is_found_here(block))
        visit_find(view, block, visit, context);
    clear_walk(&walk);
    return is_visited;
}
