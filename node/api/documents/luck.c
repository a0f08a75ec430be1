// The document "luck": the blocks that the pool found, compared with those its work finds on
// average.
#include <math.h>
#include <stdlib.h>
#include "node/api/documents/parts.h"
#include "node/books/standings/standings.h"
#include "node/view/money/earnings.h"

#define DAY_S      86400
#define LUCK_LINKS 32
// Relative difference up to which two difficulties count as equal. On a chain that retargets with
// every block, a block differs from its parent by less.
#define WORK_TOLERANCE 0.01
// The times of a block and of the link that credits it differ by less than this.
#define SAME_BLOCK_S 7200

struct luck_span {
    const char *name;
    int64_t length_s; // 0: all
    int64_t since;
    uint64_t found, found_here, lost;
    uint64_t easy; // of the found blocks; they need no luck
    double expected, luck;
};

static const struct column span_columns[] = {
    COLUMN("name", luck_span, name, TEXT, nullptr, .words = "day week all", .head = "period"),
    COLUMN("since", luck_span, since, TIME,
           "When the span begins: not before the oldest link whose credits are known, or the "
           "oldest of the pool's last 2000 blocks."),
    COLUMN("found", luck_span, found, COUNT, "Blocks of its own coin that the pool found.",
           .head = "blocks (COIN)"),
    COLUMN("found_here", luck_span, found_here, COUNT, "Of these, found by miners of this node.",
           .head = "found here"),
    COLUMN("lost", luck_span, lost, COUNT, "Of the found blocks, those that pay nothing.",
           .head = "lost"),
    COLUMN("expected", luck_span, expected, ESTIMATE,
           "Blocks that the credited work finds on average.", .head = "expected"),
    COLUMN("luck", luck_span, luck, ESTIMATE,
           "Found blocks divided by expected ones, without the easy blocks of a test network; "
           "null: no credited work, or regtest.",
           .null = IF_UNSET, .head = "luck"),
};
static const struct schema span_schema = SCHEMA(luck_span, span_columns);

// The work of a block when this link was found; 0 if unknown. Uses the bits of the link's own tip:
// on a chain that retargets with every block, the bits from the start of a difficulty period would
// be days old.
static double block_work_at(const struct document_sources *sources, const struct link_view *link)
{
    struct header_chain *headers = sharechain_headers(sources->sharechain);
    const struct header_node *header = header_chain_find(headers, &link->tip);
    if (header == nullptr)
        return 0;
    return ledger_block_work(header_is_last_slow(header) ? header_chain_usual_bits(headers, header)
                                                         : header->usual_bits);
}

static bool is_in_same_spans(const struct luck_span *spans, size_t spans_count,
                             const struct link_view *older, const struct link_view *newer)
{
    for (size_t i = 0; i < spans_count; i++) {
        if ((int64_t)older->time < spans[i].since && (int64_t)newer->time >= spans[i].since)
            return false;
    }
    return true;
}

// Adds to each span the number of blocks that its credited work finds on average. Links with about
// the same difficulty and the same spans are taken LUCK_LINKS at a time.
static void add_expected(const struct document_sources *sources, struct luck_span *spans,
                         size_t spans_count)
{
    struct link_view link, first;
    for (uint32_t height = sharechain_tip_height(sources->sharechain);
         height > 0 && sharechain_link_at(sources->sharechain, height, &link);
         height = first.height - 1) {
        double work = block_work_at(sources, &link);
        if (height <= LUCK_LINKS ||
            !sharechain_link_at(sources->sharechain, height - LUCK_LINKS + 1, &first) ||
            fabs(block_work_at(sources, &first) - work) > WORK_TOLERANCE * work ||
            !is_in_same_spans(spans, spans_count, &first, &link))
            first = link;
        struct u256 credits = u256_subtract(&link.credits_to, &first.credits_to);
        credits = u256_add(&credits, &first.credits);
        double part = work > 0 ? u256_to_double(&credits) / work : 0;
        for (size_t i = 0; i < spans_count; i++)
            spans[i].expected += (int64_t)link.time >= spans[i].since ? part : 0;
    }
}

static void add_found(const struct document_sources *sources, struct luck_span *spans,
                      size_t spans_count, int64_t known)
{
    uint32_t first = document_first_known(sources);
    struct ledger_list blocks = ledger_blocks(sources->books->ledger, COIN_OWN);
    for (size_t i = 0; i < blocks.count; i++) {
        const struct ledger_block *block = blocks.items[i];
        bool is_here = block_is_found_here(block) && ledger_has_pool_share(block);
        // The header of a block can be older than the first link, which has credited its work.
        int64_t time = block->link_height >= first && block->time < known ? known : block->time;
        bool is_lost = block_is_lost(block) || block->state == BLOCK_ORPHANED;
        for (size_t j = 0; j < spans_count; j++) {
            bool is_found = ledger_is_pool_block(block) && time >= spans[j].since;
            spans[j].found += is_found;
            spans[j].lost += is_found && is_lost;
            spans[j].easy += is_found && chain_bits_are_easy(sources->pool->chain, block->bits);
            spans[j].found_here += is_here && block->find.found_at >= spans[j].since ? 1 : 0;
        }
    }
}

// Returns the time from which the node knows the pool's work.
static int64_t known_since(const struct document_sources *sources)
{
    struct link_view first;
    return sharechain_link_at(sources->sharechain, document_first_known(sources), &first)
               ? (int64_t)first.time
               : wall_seconds(view_now(sources->view).wall);
}

// Returns the time from which the ledger has all blocks of the pool; 0 if it has dropped none.
static int64_t blocks_since(const struct document_sources *sources)
{
    struct ledger_list blocks = ledger_blocks(sources->books->ledger, COIN_OWN);
    size_t count = 0;
    for (size_t i = blocks.count; i > 0; i--) {
        if (ledger_is_pool_block(blocks.items[i - 1]) && ++count == LEDGER_OWN_MAX)
            return blocks.items[i - 1]->time;
    }
    return 0;
}

static void put_spans(struct sink *sink, const void *)
{
    const struct document_sources *sources = sink->context;
    struct luck_span spans[] = {{.name = "day", .length_s = DAY_S},
                                {.name = "week", .length_s = 7 * DAY_S},
                                {.name = "all"}};
    const size_t count = sizeof(spans) / sizeof(spans[0]);
    int64_t now = wall_seconds(view_now(sources->view).wall);
    int64_t known = known_since(sources); // earlier blocks do not count
    int64_t kept = blocks_since(sources), oldest = kept > known ? kept : known;
    for (size_t i = 0; i < count; i++) {
        int64_t begin = spans[i].length_s == 0 ? 0 : now - spans[i].length_s;
        spans[i].since = begin > oldest ? begin : oldest;
    }
    add_expected(sources, spans, count);
    add_found(sources, spans, count, known);
    double work = view_income(sources->view).block.work;
    for (size_t i = 0; i < count; i++) {
        spans[i].luck =
            odds_luck((double)(spans[i].found - spans[i].easy), spans[i].expected, work);
        SINK_PUT(sink, &spans[i]);
    }
}

struct luck_round {
    int64_t last_block_at;
    bool is_unconfirmed;
    double expected;
    bool is_complete;
};

static const struct column round_columns[] = {
    COLUMN("last_block_at", luck_round, last_block_at, TIME,
           "Time of the pool's last block in the chain; null: this node knows of none.",
           .null = IF_ZERO),
    COLUMN("expected", luck_round, expected, ESTIMATE,
           "Blocks that the work credited since then finds on average: the current effort."),
    COLUMN(
        "is_complete", luck_round, is_complete, BOOL,
        "False if the node has not counted all links since that block, so that work is missing."),
    COLUMN("is_unconfirmed", luck_round, is_unconfirmed, BOOL,
           "True if no daemon of this node has confirmed that block."),
};
static const struct schema round_schema = SCHEMA(luck_round, round_columns);

static int64_t last_block_time(const struct document_sources *sources, bool *is_unconfirmed)
{
    struct ledger_list blocks = ledger_blocks(sources->books->ledger, COIN_OWN);
    for (size_t i = blocks.count; i > 0; i--) {
        const struct ledger_block *block = blocks.items[i - 1];
        *is_unconfirmed = view_maturity(sources->view, block).is_unconfirmed;
        if (ledger_has_pool_share(block) && (block_is_paying(block) || *is_unconfirmed))
            return block->time;
    }
    *is_unconfirmed = false;
    return 0;
}

// Returns the part of the round's work that was done before the coin changed to fast blocks. If
// that change lies among the pruned links, their work is split in proportion to time.
static double slow_work(const struct document_sources *sources, const struct link_view *tip,
                        const struct standings_round *round)
{
    const struct ledger *ledger = sources->books->ledger;
    double older = fmax(u256_to_double(&round->work) - ledger_fast_work(ledger, tip), 0);
    struct link_view root;
    if (!sharechain_link_at(sources->sharechain, sharechain_root_height(sources->sharechain),
                            &root) ||
        !pace_is_fast(ledger_pace(ledger, COIN_OWN), root.tip_height + 1))
        return older;
    double slow_s = fmax((double)sources->pool->chain->fast_time - round->since, 0);
    double pruned_s = (double)root.time - round->since;
    return pruned_s > slow_s ? older * slow_s / pruned_s : older;
}

// The standings keep sums of work that the pruned share-chain lacks. Returns the sum over the
// longest period that includes no work from before the pool's last block.
static struct standings_round counted_round(const struct standings *standings,
                                            const struct standings_view *all, int64_t last)
{
    if (last <= all->since_time)
        return (struct standings_round){all->since_time, standings_work(standings, STANDINGS_ALL)};
    return last - SAME_BLOCK_S < all->round.since ? all->round
                                                  : (struct standings_round){.since = 0};
}

static double expected_in(const struct document_sources *sources,
                          const struct standings_round *round)
{
    struct link_view tip = sharechain_tip(sources->sharechain);
    double all = u256_to_double(&round->work);
    // A hash had a tenth of today's chance before blocks became fast.
    if (pace_is_fast(ledger_pace(sources->books->ledger, COIN_OWN), tip.tip_height + 1))
        all -= slow_work(sources, &tip, round) * (1 - 1.0 / FAST_BLOCKS_PER_LEVEL);
    double work = block_work_at(sources, &tip);
    return work > 0 ? all / work : 0;
}

static void put_round(struct sink *sink, const void *)
{
    const struct document_sources *sources = sink->context;
    bool is_unconfirmed;
    int64_t last = last_block_time(sources, &is_unconfirmed), known = known_since(sources);
    struct luck_span span = {.since = last < known ? known : last + 1};
    add_expected(sources, &span, 1);
    struct standings_view all = standings_view(sources->books->standings);
    struct standings_round counted = counted_round(sources->books->standings, &all, last);
    struct luck_round row = {
        .last_block_at = last,
        .is_unconfirmed = is_unconfirmed,
        .expected =
            last < known ? fmax(span.expected, expected_in(sources, &counted)) : span.expected,
        // A node that has joined later may have missed both work and blocks.
        .is_complete = last == 0 ? all.since <= 1
                                 : last >= known || llabs(last - counted.since) < SAME_BLOCK_S,
    };
    SINK_PUT(sink, &row);
}

static const struct column luck_columns[] = {
    LIST("spans", put_spans, span_schema, nullptr),
    NESTED_BY("round", put_round, round_schema, "The work of the pool since its last block."),
};
static const struct schema luck_schema = SCHEMA(document_call, luck_columns, .name = "Luck");

const struct document luck_document = {
    .route = {.name = "luck",
              .path = "luck",
              .summary =
                  "Found blocks compared with those that the credited work finds on average.",
              .doc = "Counted since the oldest link whose credits are known.",
              .schema = &luck_schema},
    .life_ms = 2000,
};
