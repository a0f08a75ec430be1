// Where a block stands in its coin's chain, and when its coins can be spent.
#include <string.h>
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

// The confirmations of a block, itself included, by this node's headers; 0 if it is not in the
// chain that miners work on.
static int64_t count_confirmations(const struct report_sources *sources, const struct hash256 *id,
                                   int64_t height)
{
    struct header_chain *headers = sharechain_headers(sources->sharechain);
    const struct header_node *tip = find_tip(sources);
    return header_chain_is_on_branch(headers, tip, height, id) ? tip->height - height + 1 : 0;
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

int64_t report_aux_confirmations(const struct report_sources *sources, int64_t height,
                                 int64_t reported)
{
    const struct block_template *newest = sources->merged->block_template;
    if (reported <= 0)
        return 0;
    int64_t depth = newest == NULL ? 0 : newest->height - height;
    return depth > reported ? depth : reported;
}

static int64_t found_confirmations(const struct report_sources *sources,
                                   const struct found_block *block)
{
    return block->coin == COIN_OWN
               ? count_confirmations(sources, &block->id, block->height)
               : report_aux_confirmations(sources, block->height, block->confirmations);
}

static const char *state_text(const struct found_block *block, int64_t confirmations)
{
    if (block->state == BLOCK_MATURE)
        return "mature";
    if (confirmations > 0)
        return "in_chain";
    // 0 can also mean that no daemon has answered yet.
    return block->state == BLOCK_ORPHANED ? "orphaned" : NULL;
}

bool report_is_paid(const struct report_sources *sources, const struct found_block *block)
{
    const char *state = state_text(block, found_confirmations(sources, block));
    return block->is_solo && state != NULL && strcmp(state, "orphaned") != 0;
}

const char *report_paid_state(const struct report_sources *sources, const struct paid_block *paid,
                              int64_t *confirmations)
{
    const struct found_block *found = blocks_find(sources->blocks, &paid->id);
    *confirmations = count_confirmations(sources, &paid->id, paid->height);
    if (*confirmations > 0)
        return *confirmations >= blocks_maturity(sources->pool, COIN_OWN) ? "mature" : "in_chain";
    if (found != NULL)
        return state_text(found, *confirmations);
    // The pool often delivers another node's block before the daemon does.
    return paid->height > find_tip(sources)->height ? NULL : "orphaned";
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

struct report_maturity report_maturity(const struct report_sources *sources, enum coin coin,
                                       const char *state, int64_t confirmations)
{
    struct report_maturity maturity = {state, confirmations, -1};
    int64_t needed = blocks_maturity(sources->pool, coin);
    int64_t missing = needed > confirmations ? needed - confirmations : 0;
    if (state != NULL && strcmp(state, "mature") == 0)
        maturity.spendable_in_s = 0;
    else if (state != NULL && strcmp(state, "in_chain") == 0)
        maturity.spendable_in_s = missing * report_spacing(sources, coin);
    return maturity;
}

struct report_maturity report_found_maturity(const struct report_sources *sources,
                                             const struct found_block *block)
{
    int64_t confirmations = found_confirmations(sources, block);
    return report_maturity(sources, block->coin, state_text(block, confirmations), confirmations);
}

struct report_maturity report_paid_maturity(const struct report_sources *sources,
                                            const struct paid_block *block)
{
    int64_t confirmations;
    const char *state = report_paid_state(sources, block, &confirmations);
    return report_maturity(sources, COIN_OWN, state, confirmations);
}

struct report_maturity report_aux_maturity(const struct report_sources *sources,
                                           const struct aux_paid_block *block)
{
    static const char *const states[] = {
        [BLOCK_IN_CHAIN] = "in_chain", [BLOCK_ORPHANED] = "orphaned", [BLOCK_MATURE] = "mature"};
    bool is_known = block->has_state && !aux_paid_is_unseen(block);
    return report_maturity(sources, COIN_AUX, is_known ? states[block->state] : NULL,
                           report_aux_confirmations(sources, block->height, block->confirmations));
}
