// The documents "block", "blocks" and "payouts/history": blocks found, and their payouts.
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/memory.h"
#include "node/api/documents/parts.h"
#include "node/view/money/odds.h"
#include "node/view/work/daemons.h"

#define LUCK_DOC     "Expected work per credited work; above 1 is lucky; null: unknown, or regtest."
#define SHARE_DOC    "Share that proves a block of the auxiliary chain; otherwise missing."
#define FOUND_AT_DOC "When it was found; by another node: the time in the header."
#define OUTPUTS_DOC  "Number of its payouts; null: unknown."
#define IS_LINK_DOC  "True if the share also extends the share-chain as a link."

static double luck_of(const struct ledger_block *block)
{
    return odds_luck(1, block->work_done / block->work_expected, block->work_expected);
}

static const struct column epoch_columns[] = {
    COLUMN("height", window_view, epoch_height, COUNT, "Height of the newest link in the window."),
    COLUMN("id", window_view, epoch, ID, "Id of that link."),
    COLUMN("links", window_view, links_count, COUNT, "Links in the window."),
    COLUMN("sum", window_view, sum, DECIMAL, "All credits in the window."),
};
static const struct schema epoch_schema = SCHEMA(window_view, epoch_columns);

struct found_row {
    struct ledger_block block;
    const char *fate;
    struct view_quote reason;
    struct view_maturity maturity;
    double luck;
    bool is_aux, has_window;
    struct window_view window;
};

static const struct column found_columns[] = {
    COLUMN("number", found_row, block.find.number, COUNT,
           "Number among the blocks found by this node, from 1."),
    COLUMN("id", found_row, block.id, BLOCK_ID, nullptr, .head = "hash"),
    COLUMN("height", found_row, block.height, COUNT, nullptr, .head = "height"),
    COLUMN("value_sats", found_row, block.value_sats, SATS,
           "Value of the coinbase: subsidy and fees.", .head = "COIN"),
    COLUMN("outputs_count", found_row, block.outputs_count, COUNT, OUTPUTS_DOC, .null = IF_ZERO),
    COLUMN("found_at", found_row, block.find.found_at, TIME, nullptr, .head = "found"),
    COLUMN("user", found_row, block.find.user, TEXT, "User name of the miner that found it.",
           .head = "by"),
    INLINE(found_row, block.payout_script, document_payee_schema, .doc = DOCUMENT_FINDER_DOC),
    COLUMN("is_link", found_row, block.is_link, BOOL, IS_LINK_DOC),
    COLUMN("is_solo", found_row, block.is_solo, BOOL,
           "True if the block pays this miner alone, because it mines solo by choice."),
    COLUMN("fate", found_row, fate, TEXT,
           "Best answer of the coin daemons or of the lender, such as accepted; null: none yet.",
           .null = IF_UNSET),
    COLUMN("reason", found_row, reason.text, TEXT,
           "Reason of the daemon for a rejected block; null: none.", .null = IF_ZERO),
    INLINE(found_row, maturity, document_maturity_schema),
    COLUMN("luck", found_row, luck, ESTIMATE, LUCK_DOC, .null = IF_UNSET, .head = "luck"),
    NESTED("epoch", found_row, window, epoch_schema,
           "Credits that the block pays; null: its share is no longer stored.",
           .null = UNLESS(found_row, has_window)),
    COLUMN("share", found_row, block.share, ID, SHARE_DOC, .omit = UNLESS(found_row, is_aux)),
};
static const struct schema found_schema = SCHEMA(found_row, found_columns, .name = "FoundBlock",
                                                 .doc = "A block that a miner of this node found.");

static void put_found_block(struct sink *sink, const struct ledger_block *block)
{
    const struct document_sources *sources = sink->context;
    struct found_row row = {
        .block = *block,
        .fate = block->find.has_fate ? block_fate_text(block->find.fate) : nullptr,
        .reason = view_quote(block->find.reason),
        .maturity = view_maturity(sources->view, block),
        .luck = ledger_is_pool_block(block) ? luck_of(block) : NAN,
        .is_aux = block->coin == COIN_AUX,
    };
    row.has_window = sharechain_share_window(sources->sharechain, &block->share, &row.window);
    SINK_PUT(sink, &row);
}

struct block_row {
    struct ledger_block paid;
    struct hash256 share; // zero unless it is a block of the auxiliary chain
    int64_t found_at;
    bool is_found_here, has_value, lists_outputs;
    struct view_maturity maturity;
    double luck;
};

static const struct column pool_block_columns[] = {
    COLUMN("id", block_row, paid.id, BLOCK_ID, nullptr),
    COLUMN("share", block_row, share, ID, SHARE_DOC, .omit = IF_ZERO),
    COLUMN("height", block_row, paid.height, COUNT, nullptr),
    COLUMN("found_at", block_row, found_at, TIME, FOUND_AT_DOC),
    INLINE(block_row, paid.payout_script, document_payee_schema, .doc = DOCUMENT_FINDER_DOC),
    COLUMN("link_height", block_row, paid.link_height, COUNT,
           "Height that its share has, or would have, as a link."),
    COLUMN("is_link", block_row, paid.is_link, BOOL, IS_LINK_DOC),
    COLUMN("is_found_here", block_row, is_found_here, BOOL,
           "True if a miner of this node found it."),
    INLINE(block_row, maturity, document_maturity_schema),
    COLUMN("luck", block_row, luck, ESTIMATE, LUCK_DOC, .null = IF_UNSET),
    COLUMN("value_sats", block_row, paid.value_sats, SATS,
           "Value of the coinbase: subsidy and fees. Null: unknown.",
           .null = UNLESS(block_row, has_value)),
    COLUMN("outputs_count", block_row, paid.outputs_count, COUNT, OUTPUTS_DOC, .null = IF_ZERO),
};
static const struct schema pool_block_schema =
    SCHEMA(block_row, pool_block_columns, .name = "PoolBlock",
           .doc = "A block of the pool, whichever node found it.");

static struct block_row make_pool_block(const struct document_sources *sources,
                                        const struct ledger_block *paid)
{
    return (struct block_row){
        .paid = *paid,
        .share = paid->coin == COIN_AUX ? paid->share : (struct hash256){},
        .found_at = block_found_at(paid),
        .is_found_here = block_is_found_here(paid),
        .has_value = paid->outputs_count > 0,
        .maturity = view_maturity(sources->view, paid),
        .luck = luck_of(paid),
    };
}

struct block_page {
    struct hash256 id;
    bool is_aux, is_from_chain;
    const struct ledger_block *block; // nullptr: only the share-chain has it
};

static void put_page_found(struct sink *sink, const void *parent)
{
    const struct block_page *page = parent;
    if (page->block != nullptr && block_is_found_here(page->block))
        put_found_block(sink, page->block);
}

static bool is_known_to_pool(const struct ledger_block *block)
{
    if (block_is_listed_as_lost(block) && !block_is_found_here(block))
        return block->payout_script.size > 0;
    return block->link_height != 0 &&
           (block->coin == COIN_AUX ? !block_is_found_here(block) : ledger_is_pool_block(block));
}

static void put_page_pool(struct sink *sink, const void *parent)
{
    const struct ledger_block *block = ((const struct block_page *)parent)->block;
    if (block == nullptr || !is_known_to_pool(block))
        return;
    struct block_row row = make_pool_block(sink->context, block);
    SINK_PUT(sink, &row);
}

// The ledger comes first, as it stores payouts longer than the share-chain.
static void put_page_outputs(struct sink *sink, const void *parent)
{
    const struct block_page *page = parent;
    const struct ledger_block *block = page->block;
    if (block == nullptr)
        document_put_share_outputs(sink, COIN_OWN, &page->id);
    else if (block->outputs == nullptr)
        document_put_share_outputs(sink, block->coin, &block->share);
    else
        document_put_outputs(sink, block->coin, block->outputs, block->outputs_count);
}

static const struct column block_columns[] = {
    COLUMN("id", block_page, id, BLOCK_ID, nullptr),
    COLUMN("is_aux", block_page, is_aux, BOOL,
           "True for a block of the auxiliary chain; otherwise missing.", .omit = IF_ZERO),
    COLUMN("is_from_chain", block_page, is_from_chain, BOOL,
           "True if the node knows the block only from its daemon's chain; otherwise missing.",
           .omit = IF_ZERO),
    NESTED_BY("found", put_page_found, found_schema,
              "The block as this node found it; null: another node found it.", .null = IF_UNSET),
    NESTED_BY("pool", put_page_pool, pool_block_schema,
              "The block as the whole pool knows it; null: its header or its share is not here.",
              .null = IF_UNSET),
    LIST("outputs", put_page_outputs, document_output_schema,
         "Payouts of the block; null: unknown.", .null = IF_UNSET),
};
static const struct schema block_schema = SCHEMA(block_page, block_columns, .name = "Block");

static void put_block(const struct document_sources *sources, struct document_call *call,
                      struct sink *sink)
{
    struct block_page page = {.block = nullptr};
    struct share_view share;
    document_hash(call, "id", true, &page.id);
    page.block = ledger_find(sources->books->ledger, COIN_AUX, &page.id);
    page.is_aux = page.block != nullptr;
    if (!page.is_aux)
        page.block = ledger_find(sources->books->ledger, COIN_OWN, &page.id);
    page.is_from_chain = page.block != nullptr && page.block->upkeep.is_stored &&
                         page.block->link_height == 0 && !block_is_found_here(page.block);
    if (page.block != nullptr || sharechain_share(sources->sharechain, &page.id, &share))
        SINK_PUT(sink, &page);
    else
        document_fail(
            call, 404, "id",
            "no block of this pool has this hash: \"blocks\" and \"payouts/history\" list "
            "the known ones");
}

static const struct api_parameter block_parameters[] = {
    {"id", API_HASH, .meaning = "Hash of the block, as explorers show it."},
};

const struct document block_document = {
    .route = {.name = "block",
              .path = "blocks/{id}",
              .summary = "One block that shoal has made, and its payouts.",
              API_PARAMETERS(block_parameters),
              .problems = {404},
              .schema = &block_schema},
    .life_ms = 1000,
    .has_private_part = true,
    .put = put_block,
};

// A page of the blocks of one coin that were found here.
struct found_page {
    enum coin coin;
    uint64_t limit;
    size_t lost_total, others_total;
    struct ledger_list blocks;
    size_t total, begin, end; // the page lists the indices from end - 1 down to begin
    uint64_t next;
};

static bool is_of_other_node(const struct ledger_block *block)
{
    return ledger_is_pool_block(block) && !block_is_found_here(block);
}

// from: number of the first block; 0: the newest.
static struct found_page make_found_page(const struct ledger *ledger, enum coin coin, uint64_t from,
                                         uint64_t limit)
{
    struct ledger_list blocks = ledger_found(ledger, coin), all = ledger_blocks(ledger, coin);
    struct found_page page = {
        .coin = coin, .limit = limit, .blocks = blocks, .total = blocks.count, .end = blocks.count};
    for (size_t i = 0; i < all.count; i++) {
        page.lost_total += block_is_listed_as_lost(all.items[i]) ? 1 : 0;
        page.others_total += is_of_other_node(all.items[i]) ? 1 : 0;
    }
    while (from != 0 && page.end > 0 && blocks.items[page.end - 1]->find.number > from)
        page.end--;
    page.begin = page.end > limit ? page.end - (size_t)limit : 0;
    page.next = page.begin > 0 ? blocks.items[page.begin - 1]->find.number : 0;
    return page;
}

static void put_found_blocks(struct sink *sink, const void *parent)
{
    const struct found_page *page = parent;
    for (size_t i = page->end; i > page->begin; i--)
        put_found_block(sink, page->blocks.items[i - 1]);
}

struct unseen_row {
    struct script payout;
    uint64_t count;
};

static const struct column unseen_columns[] = {
    INLINE(unseen_row, payout, document_payee_schema),
    COLUMN("blocks", unseen_row, count, COUNT, "Number of such blocks.", .min = 1),
};
static const struct schema unseen_schema = SCHEMA(unseen_row, unseen_columns);

// The blocks of a coin that meet a condition, the lowest first. The caller frees the array.
static const struct ledger_block **select_blocks(const struct document_sources *sources,
                                                 enum coin coin,
                                                 bool (*is_wanted)(const struct ledger_block *),
                                                 size_t *count)
{
    struct ledger_list all = ledger_blocks(sources->books->ledger, coin);
    const struct ledger_block **blocks = memory_new(all.count, sizeof(struct ledger_block *));
    *count = 0;
    for (size_t i = 0; i < all.count; i++) {
        if (is_wanted(all.items[i]))
            blocks[(*count)++] = all.items[i];
    }
    return blocks;
}

static void put_unseen(struct sink *sink, const void *)
{
    size_t count;
    const struct ledger_block **blocks =
        select_blocks(sink->context, COIN_AUX, ledger_is_unseen, &count);
    while (count > 0) { // each pass counts and removes the blocks of one miner
        struct unseen_row row = {.payout = blocks[0]->payout_script};
        for (size_t i = 0; i < count; i++) {
            if (script_equal(&blocks[i]->payout_script, &row.payout))
                row.count++;
            else
                blocks[i - row.count] = blocks[i];
        }
        count -= row.count;
        SINK_PUT(sink, &row);
    }
    free(blocks);
}

struct lost_row {
    struct ledger_block block;
    int64_t found_at;
    const char *loss;
    struct view_quote reason;
    bool is_fault, is_found_here, has_finder, has_value;
};

static const struct column lost_columns[] = {
    COLUMN("id", lost_row, block.id, BLOCK_ID, nullptr, .head = "hash"),
    COLUMN("height", lost_row, block.height, COUNT, nullptr, .head = "height"),
    COLUMN("found_at", lost_row, found_at, TIME, FOUND_AT_DOC, .head = "found"),
    COLUMN("value_sats", lost_row, block.value_sats, SATS,
           "Value that its coinbase claims; null: unknown.", .null = UNLESS(lost_row, has_value),
           .head = "COIN"),
    NESTED("finder", lost_row, block.payout_script, document_payee_schema,
           "The miner that found it; null: the block has no share.",
           .null = UNLESS(lost_row, has_finder)),
    COLUMN("is_found_here", lost_row, is_found_here, BOOL,
           "True if a miner of this node found it."),
    COLUMN("loss", lost_row, loss, TEXT,
           "race: another block came at about the same time; unknown: this node did not watch the "
           "chain then, or its daemon seemed cut off; rejected: by the daemon of this node; "
           "undelivered: it had no rival, and still did not reach the chain; stale: it was mined "
           "on an outdated block.",
           .words = DOCUMENT_LOSSES),
    COLUMN("is_fault", lost_row, is_fault, BOOL, "True unless `loss` is race or unknown."),
    COLUMN("reason", lost_row, reason.text, TEXT,
           "Why the daemon or lender has not taken it; null: unknown.", .null = IF_ZERO),
};
static const struct schema lost_schema =
    SCHEMA(lost_row, lost_columns, .name = "LostBlock",
           .doc = "A block of the pool, of this node or of its borrower that is not in the chain.");

// Sorts blocks lost by a fault first, so that lost races do not push them off the page. Within each
// group, the newest block comes first.
static int compare_losses(const void *a, const void *b)
{
    const struct ledger_block *left = *(const struct ledger_block *const *)a;
    const struct ledger_block *right = *(const struct ledger_block *const *)b;
    if (block_is_lost_by_fault(left) != block_is_lost_by_fault(right))
        return block_is_lost_by_fault(left) ? -1 : 1;
    if (block_found_at(left) != block_found_at(right))
        return block_found_at(left) > block_found_at(right) ? -1 : 1;
    return hash_compare(&left->id, &right->id);
}

static void put_lost(struct sink *sink, const void *parent)
{
    const struct found_page *page = parent;
    size_t count;
    const struct ledger_block **blocks =
        select_blocks(sink->context, page->coin, block_is_listed_as_lost, &count);
    if (count > 0)
        qsort(blocks, count, sizeof(struct ledger_block *), compare_losses);
    for (size_t i = 0; i < count && i < page->limit; i++) {
        const struct ledger_block *block = blocks[i];
        struct lost_row row = {.block = *block,
                               .found_at = block_found_at(block),
                               .loss = block_loss_text(block->loss.verdict),
                               .reason = view_quote(block_loss_reason(block)),
                               .is_fault = block_is_lost_by_fault(block),
                               .is_found_here = block_is_found_here(block),
                               .has_finder = block->payout_script.size > 0,
                               .has_value = block->value_sats > 0};
        SINK_PUT(sink, &row);
    }
    free(blocks);
}

static void put_others(struct sink *sink, const void *parent)
{
    const struct found_page *page = parent;
    size_t count;
    const struct ledger_block **blocks =
        select_blocks(sink->context, page->coin, is_of_other_node, &count);
    for (size_t i = 0; i < count && i < page->limit; i++) {
        struct block_row row = make_pool_block(sink->context, blocks[count - 1 - i]);
        SINK_PUT(sink, &row);
    }
    free(blocks);
}

static const struct column whole_pool_columns[] = {
    COLUMN("others_total", found_page, others_total, COUNT,
           "Blocks of the pool's other nodes that this node remembers."),
    LIST("others", put_others, pool_block_schema,
         "Up to `limit` of them, the highest first. `payouts/history` has all."),
    COLUMN("lost_total", found_page, lost_total, COUNT, "Lost blocks that this node remembers."),
    LIST("lost", put_lost, lost_schema,
         "Up to `limit` of them, whichever node found them: faults first, then the newest first."),
};
static const struct schema whole_pool_schema = SCHEMA(found_page, whole_pool_columns);

static const struct column own_columns[] = {
    COLUMN("total", found_page, total, COUNT, "Blocks that miners of this node have found."),
    LIST("blocks", put_found_blocks, found_schema, "The newest first."),
    COLUMN_NEXT(found_page, next),
    INLINE_SELF(found_page, whole_pool_schema),
};
static const struct schema own_schema = SCHEMA(found_page, own_columns);

static const struct column aux_columns[] = {
    COLUMN("total", found_page, total, COUNT, nullptr),
    LIST("blocks", put_found_blocks, found_schema, nullptr),
    COLUMN("next", found_page, next, COUNT,
           "`aux_from` of the next page; null: this is the last one.", .null = IF_ZERO),
    LIST("unseen", put_unseen, unseen_schema,
         "Payout addresses whose shares prove blocks that the auxiliary daemon of this node never "
         "received."),
    INLINE_SELF(found_page, whole_pool_schema),
};
static const struct schema aux_schema = SCHEMA(found_page, aux_columns);

struct blocks_row {
    struct found_page own, aux;
    bool has_aux;
};

static const struct column blocks_columns[] = {
    INLINE(blocks_row, own, own_schema),
    NESTED("aux", blocks_row, aux, aux_schema,
           "The same for the auxiliary chain; only in pools that have one.",
           .omit = UNLESS(blocks_row, has_aux)),
};
static const struct schema blocks_schema = SCHEMA(blocks_row, blocks_columns, .name = "Blocks");

static void put_blocks(const struct document_sources *sources, struct document_call *call,
                       struct sink *sink)
{
    uint64_t limit = document_number(call, "limit");
    struct blocks_row row = {
        .own =
            make_found_page(sources->books->ledger, COIN_OWN, document_number(call, "from"), limit),
        .aux = make_found_page(sources->books->ledger, COIN_AUX, document_number(call, "aux_from"),
                               limit),
        .has_aux = sources->pool->aux_chain != nullptr,
    };
    SINK_PUT(sink, &row);
}

static const struct api_parameter blocks_parameters[] = {
    {PARAMETER_LIMIT(500, 50)},
    {PARAMETER_FROM("Number of the first block on the page; 0: the newest.")},
    {"aux_from", API_NUMBER, .max = API_NUMBER_MAX, .meaning = "The same for the auxiliary chain."},
};

const struct document blocks_document = {
    .route = {.name = "blocks",
              .path = "blocks",
              .summary = "Blocks found by miners of this node and of other nodes, and lost blocks.",
              API_PARAMETERS(blocks_parameters),
              .schema = &blocks_schema},
    .life_ms = 250,
    .has_private_part = true,
    .put = put_blocks,
};

static void put_paid_outputs(struct sink *sink, const void *parent)
{
    const struct block_row *block = parent;
    document_put_outputs(sink, block->paid.coin, block->paid.outputs, block->paid.outputs_count);
}

static const struct column paid_columns[] = {
    INLINE_SELF(block_row, pool_block_schema),
    LIST("outputs", put_paid_outputs, document_output_schema,
         "Payouts of the block; null: unknown. Missing with `outputs=none`.", .null = IF_UNSET,
         .omit = UNLESS(block_row, lists_outputs)),
};
static const struct schema paid_schema = SCHEMA(block_row, paid_columns);

struct history_page {
    const struct ledger_block **blocks;
    size_t total, begin, end; // the page lists the indices from end - 1 down to begin
    int64_t next;
    bool lists_outputs;
};

static void put_paid_blocks(struct sink *sink, const void *parent)
{
    const struct document_sources *sources = sink->context;
    const struct history_page *page = parent;
    for (size_t i = page->end; i > page->begin; i--) {
        struct block_row row = make_pool_block(sources, page->blocks[i - 1]);
        row.lists_outputs = page->lists_outputs;
        SINK_PUT(sink, &row);
    }
}

static const struct column history_columns[] = {
    COLUMN("total", history_page, total, COUNT,
           "Blocks of the pool that this node remembers, 2000 at most."),
    LIST("blocks", put_paid_blocks, paid_schema,
         "The highest first; blocks of one height are never on different pages."),
    COLUMN_NEXT(history_page, next),
};
static const struct schema history_schema =
    SCHEMA(history_page, history_columns, .name = "PayoutsHistory");

static void put_history(const struct document_sources *sources, struct document_call *call,
                        struct sink *sink)
{
    size_t total;
    enum coin coin;
    if (!document_coin(sources, call, &coin))
        return;
    const struct ledger_block **blocks = select_blocks(sources, coin, ledger_is_pool_block, &total);
    uint64_t from = document_number(call, "from"), limit = document_number(call, "limit");
    size_t end = total;
    while (from != 0 && end > 0 && blocks[end - 1]->height > (int64_t)from)
        end--;
    size_t begin = end > limit ? end - (size_t)limit : 0;
    // Blocks of the same height stay on one page, because the next page begins below it.
    while (begin > 0 && blocks[begin - 1]->height == blocks[begin]->height)
        begin--;
    struct history_page page = {blocks,
                                total,
                                begin,
                                end,
                                begin > 0 ? blocks[begin - 1]->height : 0,
                                strcmp(document_value(call, "outputs")->text, "all") == 0};
    SINK_PUT(sink, &page);
    free(blocks);
}

static const struct api_parameter history_parameters[] = {
    {PARAMETER_LIMIT(100, 20)}, // low, because each block lists all its outputs
    {PARAMETER_FROM("Height of the first block on the page; 0: the newest.")},
    {PARAMETER_CHAIN},
    {"outputs", API_WORD, .words = "all none", .meaning = "Outputs to list for each block."},
};

const struct document payouts_history_document = {
    .route = {.name = "payouts_history",
              .path = "payouts/history",
              .summary =
                  "Payouts of past blocks of the pool, whichever node found them, the newest "
                  "first.",
              .doc = "Contains the newest 2000 blocks whose shares this node has received; of the "
                     "auxiliary chain 500.",
              API_PARAMETERS(history_parameters),
              .schema = &history_schema},
    .life_ms = 1000,
    .put = put_history,
};
