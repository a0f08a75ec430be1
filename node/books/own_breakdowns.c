// A round lists the blocks that are due, gathers the own addresses, and then tallies each block.
//
// All blocks that still have their links are due again after a start and every few hours. That
// covers crashes, upgrades and addresses that are new here, without any saved progress. It costs
// little, because a pool with many blocks has short windows. A record only ever gains lines.
#include "node/books/own_breakdowns.h"
#include <stdlib.h>
#include "node/base/collections/map.h"
#include "node/base/memory.h"
#include "node/books/payments/breakdowns.h"

#define ROUND_MS      10000
#define REPEAT_MS     (INT64_C(6) * 3600 * 1000)
#define MARGIN_S      86400 // far more than the times of blocks and links can be wrong
#define LISTED_MAX    65536 // more blocks than a share-chain has
#define NEWEST_MAX    12    // whole breakdowns of a coin, of BREAKDOWN_SAVED_MAX lines at most
#define PAIRS_AT_ONCE 64    // reads

struct script_list {
    struct script *items;
    size_t count, capacity;
};

struct due_block {
    struct hash256 id;
    struct breakdown_tally tally;
};

struct breakdown_round {
    struct due_block *blocks;
    size_t count, capacity, done;
    struct script_list own[COINS_COUNT];
    size_t paired; // payout scripts whose auxiliary ones have been read
};

struct newest_block {
    struct hash256 id; // zero: the place is free
    struct breakdown whole;
};

struct own_breakdowns {
    const struct sharechain *chain;
    struct store *store;
    const struct miner_book *miners;
    struct hash_set listed; // ids of blocks, since repeat_at was set
    struct mono_time round_at, repeat_at;
    uint32_t root_height; // at the last round
    struct hash256 tip;   // likewise
    struct breakdown_round round;
    struct newest_block newest[COINS_COUNT][NEWEST_MAX];
};

struct own_breakdowns *own_breakdowns_new(const struct env *env, const struct sharechain *chain,
                                          struct store *store, const struct miner_book *miners)
{
    struct own_breakdowns *book = memory_new(1, sizeof(*book));
    *book = (struct own_breakdowns){.chain = chain, .store = store, .miners = miners};
    hash_set_init(&book->listed, env, LISTED_MAX);
    return book;
}

static void end_round(struct breakdown_round *round)
{
    if (round->done < round->count)
        breakdown_tally_clear(&round->blocks[round->done].tally);
    free(round->blocks);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        free(round->own[coin].items);
    *round = (struct breakdown_round){.blocks = nullptr};
}

void own_breakdowns_free(struct own_breakdowns *book)
{
    if (book == nullptr)
        return;
    end_round(&book->round);
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        for (size_t i = 0; i < NEWEST_MAX; i++)
            breakdown_clear(&book->newest[coin][i].whole);
    }
    hash_set_clear(&book->listed);
    free(book);
}

static void add_script(struct script_list *list, const struct script *script)
{
    MEMORY_APPEND(list->items, list->count, list->capacity, *script);
}

static void sort_scripts(struct script_list *list)
{
    if (list->count > 0)
        qsort(list->items, list->count, sizeof(*list->items), payments_compare_scripts);
}

static bool has_script(const struct script_list *list, const struct script *script)
{
    return list->count > 0 && bsearch(script, list->items, list->count, sizeof(*script),
                                      payments_compare_scripts) != nullptr;
}

static void add_miner(void *list, const struct miner_view *miner)
{
    if (!miner->is_guest)
        add_script(list, &miner->payout);
}

// The blocks above the newest one that is mature and dated before `since_s`. The time of any other
// block may be false.
static struct ledger_list blocks_since(const struct ledger *ledger, enum coin coin, int64_t since_s)
{
    const struct ledger_list blocks = ledger_blocks(ledger, coin);
    for (size_t i = blocks.count; i > 0; i--) {
        const struct ledger_block *block = blocks.items[i - 1];
        if (block->state == BLOCK_MATURE && block->time < since_s)
            return ledger_blocks_above(ledger, coin, block->height);
    }
    return blocks;
}

// An auxiliary block of another node waits for the daemon, because any share can claim one.
static void list_due(struct own_breakdowns *book, struct ledger_list blocks)
{
    struct breakdown_round *round = &book->round;
    for (size_t i = 0; i < blocks.count; i++) {
        const struct ledger_block *block = blocks.items[i];
        if (!(ledger_is_pool_block(block) || block_is_found_here(block)) ||
            hash_set_has(&book->listed, &block->id) ||
            !breakdown_is_possible(book->chain, &block->share))
            continue;
        hash_set_add(&book->listed, &block->id);
        MEMORY_APPEND(round->blocks, round->count, round->capacity,
                      (struct due_block){block->id, {.coin = block->coin, .share = block->share}});
    }
}

// A node that catches up prunes days of links within seconds, so pruning also begins a round.
static void begin_round(struct own_breakdowns *book, const struct ledger *ledger, struct now now)
{
    uint32_t root_height = sharechain_root_height(book->chain);
    if (!mono_is_due(book->round_at, now) && root_height == book->root_height)
        return;
    book->round_at = mono_after(now.mono, ROUND_MS);
    const struct hash256 tip = sharechain_tip(book->chain).id;
    // The ledger keeps all finds, but those from long before the root have no share any more. Other
    // mature blocks are read only after a change of the share-chain.
    struct link_view root;
    int64_t since_s = INT64_MAX;
    if (root_height != book->root_height || !hash_equal(&tip, &book->tip) ||
        mono_is_due(book->repeat_at, now))
        since_s =
            sharechain_link_at(book->chain, root_height, &root) ? (int64_t)root.time - MARGIN_S : 0;
    book->root_height = root_height;
    book->tip = tip;
    if (mono_is_due(book->repeat_at, now)) {
        book->repeat_at = mono_after(now.mono, REPEAT_MS);
        hash_set_empty(&book->listed);
    }
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++)
        list_due(book, blocks_since(ledger, coin, since_s));
    if (book->round.count > 0)
        miner_book_each(book->miners, now, add_miner, &book->round.own[COIN_OWN]);
    sort_scripts(&book->round.own[COIN_OWN]);
}

static bool add_aux_script(void *list, const struct script *aux)
{
    add_script(list, aux);
    return true;
}

// False if a read is pending.
static bool read_pairs(struct breakdown_round *round, const struct pair_book *pairs)
{
    const struct script_list *payouts = &round->own[COIN_OWN];
    struct script_list *list = &round->own[COIN_AUX];
    for (size_t reads = 0; reads < PAIRS_AT_ONCE && round->paired < payouts->count; reads++) {
        const size_t count = list->count;
        if (!pair_book_each(pairs, COIN_OWN, &payouts->items[round->paired], add_aux_script,
                            list)) {
            list->count = count;
            return false;
        }
        round->paired++;
    }
    if (round->paired == payouts->count)
        sort_scripts(&round->own[COIN_AUX]);
    return true;
}

// Keeps only the lines of `whole` that pay an own address or were saved before. Both breakdowns
// have their lines in the same order.
static void keep_own_lines(struct breakdown *whole, const struct breakdown *saved,
                           const struct script_list *own)
{
    size_t kept = 0, matched = 0;
    for (size_t i = 0; i < whole->lines_count && kept < BREAKDOWN_SAVED_MAX; i++) {
        const struct script *script = &whole->lines[i].script;
        bool is_saved =
            matched < saved->lines_count && script_equal(script, &saved->lines[matched].script);
        matched += is_saved ? 1 : 0;
        if (is_saved || has_script(own, script))
            whole->lines[kept++] = whole->lines[i];
    }
    whole->lines_count = kept;
}

const struct breakdown *own_breakdowns_newest(const struct own_breakdowns *book, enum coin coin,
                                              const struct hash256 *block)
{
    for (size_t i = 0; i < NEWEST_MAX; i++) {
        if (hash_equal(&book->newest[coin][i].id, block))
            return &book->newest[coin][i].whole;
    }
    return nullptr;
}

// Keeps a copy in the place of the lowest block, unless that is higher.
static void keep_newest(struct own_breakdowns *book, const struct hash256 *id,
                        const struct breakdown *whole)
{
    struct newest_block *newest = book->newest[whole->coin], *lowest = newest;
    for (size_t i = 1; i < NEWEST_MAX; i++) {
        if (newest[i].whole.height < lowest->whole.height)
            lowest = &newest[i];
    }
    if (whole->lines_count > BREAKDOWN_SAVED_MAX || whole->height < lowest->whole.height ||
        own_breakdowns_newest(book, whole->coin, id) != nullptr)
        return;
    breakdown_clear(&lowest->whole);
    *lowest = (struct newest_block){*id, *whole};
    lowest->whole.lines =
        whole->lines_count == 0
            ? nullptr
            : memory_copy(whole->lines, whole->lines_count * sizeof(*whole->lines));
}

static enum tally_result save_block(struct own_breakdowns *book, struct due_block *block)
{
    const struct script_list *own = book->round.own;
    struct breakdown saved, made;
    enum found found = breakdowns_read(book->store, block->tally.coin, &block->id, &saved);
    if (found == FOUND_LATER)
        return TALLY_LATE;
    enum tally_result result =
        breakdown_tally_step(&block->tally, book->chain, TALLY_STEP_CREDITS, &made);
    if (result == TALLY_DONE) {
        keep_newest(book, &block->id, &made);
        keep_own_lines(&made, &saved, &own[made.coin]);
        if (made.lines_count > saved.lines_count ||
            (found == FOUND_NO && has_script(&own[COIN_OWN], &made.finder)))
            breakdowns_save(book->store, &block->id, &made);
    }
    breakdown_clear(&made);
    breakdown_clear(&saved);
    return result;
}

bool own_breakdowns_follow(struct own_breakdowns *book, const struct ledger *ledger, struct now now)
{
    struct breakdown_round *round = &book->round;
    if (round->count == 0 && miner_book_count(book->miners) > 0)
        begin_round(book, ledger, now);
    if (round->count == 0)
        return false;
    struct due_block *block = &round->blocks[round->done];
    if (block->tally.coin == COIN_AUX && round->paired < round->own[COIN_OWN].count)
        return read_pairs(round, ledger_pairs(ledger));
    enum tally_result result = save_block(book, block);
    if (result == TALLY_STEPPED || result == TALLY_LATE)
        return result == TALLY_STEPPED;
    breakdown_tally_clear(&block->tally);
    if (++round->done == round->count)
        end_round(round);
    return round->count > 0;
}
