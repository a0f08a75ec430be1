// Where a block stands in its coin's chain, and when its coins can be spent.
#include "node/api/documents/report_parts.h"

#define SPACING_BLOCKS 100 // over which the pace of a chain for development is measured

// The tip of the chain that miners work on.
static const struct header_node *find_tip(const struct report_sources *sources)
{
    struct header_chain *headers = sharechain_headers(sources->sharechain);
    const struct header_node *tip =
        sources->work->mint != NULL ? header_chain_find(headers, &sources->work->mint->prev) : NULL;
    return tip != NULL ? tip : header_chain_best(headers);
}

int64_t report_spacing(const struct report_sources *sources, enum coin coin)
{
    int64_t usual = report_chain_params(sources, coin)->spacing;
    const struct header_node *tip = find_tip(sources);
    // The anchor can be much older than the blocks after it.
    int64_t low = header_chain_anchor(sharechain_headers(sources->sharechain))->height + 1;
    int64_t first = tip->height - SPACING_BLOCKS > low ? tip->height - SPACING_BLOCKS : low;
    if (coin == COIN_AUX || !chain_is_toy(sources->pool->chain) || first >= tip->height)
        return usual;
    int64_t passed_s = (int64_t)tip->time - header_node_ancestor(tip, first)->time;
    int64_t measured = passed_s > 0 ? passed_s / (tip->height - first) : 0;
    return measured < usual ? measured : usual;
}

static const struct column maturity_columns[] = {
    COLUMN_BLOCK_STATE(report_maturity, state),
    COLUMN("confirmations", report_maturity, confirmations, COUNT,
           "Blocks from this one to the tip, both included; 0: not in the chain."),
    COLUMN("spendable_in_s", report_maturity, spendable_in_s, COUNT,
           "Expected seconds until the coins of the block can be spent; null: unknown.",
           .null = IF_NEGATIVE, .ref = "SpendableIn"),
};
const struct schema report_maturity_schema = SCHEMA(report_maturity, maturity_columns);

struct report_maturity report_paid_maturity(const struct report_sources *sources, enum coin coin,
                                            int64_t height)
{
    if (coin >= COINS_COUNT)
        return (struct report_maturity){"mature", report_chain_params(sources, coin)->maturity, 0};
    int64_t depth = ledger_tip_height(sources->ledger, coin) - height + 1;
    int64_t confirmations = depth > 1 ? depth : 1;
    int64_t missing = ledger_maturity(sources->ledger, coin) - confirmations;
    if (missing <= 0)
        return (struct report_maturity){"mature", confirmations, 0};
    return (struct report_maturity){"in_chain", confirmations,
                                    missing * report_spacing(sources, coin)};
}

struct report_maturity report_maturity(const struct report_sources *sources,
                                       const struct ledger_block *block)
{
    if (!block_is_paying(block)) {
        bool is_orphan = block->state == BLOCK_ORPHANED && !ledger_is_unseen(block);
        return (struct report_maturity){is_orphan ? "orphaned" : NULL, 0, -1};
    }
    struct report_maturity maturity = report_paid_maturity(sources, block->coin, block->height);
    // The tip of a daemon that has not answered yet, or is catching up, is too low.
    int64_t needed = ledger_maturity(sources->ledger, block->coin);
    if (block->state == BLOCK_MATURE && maturity.confirmations < needed)
        return (struct report_maturity){"mature", needed, 0};
    return maturity;
}
