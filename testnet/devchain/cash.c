#include "testnet/devchain/cash.h"

#include <stdlib.h>
#include "node/base/memory.h"

#define TX_SIZE_MIN     65
#define TOKEN_PREFIX    0xef // as the first byte of an output script
#define FAST_FUTURE_MAX 720  // in seconds

int cash_compare_ids(const struct hash256 *a, const struct hash256 *b)
{
    for (size_t i = sizeof a->bytes; i > 0; i--) {
        if (a->bytes[i - 1] != b->bytes[i - 1])
            return a->bytes[i - 1] - b->bytes[i - 1];
    }
    return 0;
}

static bool has_tokens(const struct tx_view *tx)
{
    struct tx_outputs walk = tx_outputs_begin(tx);
    for (struct tx_output output; tx_outputs_next(&walk, &output);) {
        if (output.script_size > 0 && output.script[0] == TOKEN_PREFIX)
            return true;
    }
    return false;
}

enum block_verdict cash_check_tx(const struct tx_view *tx)
{
    if (tx->summary.size > CASH_TX_SIZE_MAX)
        return VERDICT_TX_TOO_LARGE;
    if (tx->summary.size < TX_SIZE_MIN)
        return VERDICT_TX_TOO_SMALL;
    if (tx_version(tx) != 1 && tx_version(tx) != 2)
        return VERDICT_TX_VERSION;
    return tx_is_coinbase(tx) && has_tokens(tx) ? VERDICT_COINBASE_TOKENS : VERDICT_OK;
}

enum block_verdict cash_check_txs(const struct tx_view *txs, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (i > 1 && cash_compare_ids(&txs[i - 1].summary.txid, &txs[i].summary.txid) >= 0)
            return VERDICT_TX_ORDER;
        enum block_verdict verdict = cash_check_tx(&txs[i]);
        if (verdict != VERDICT_OK)
            return verdict;
    }
    return VERDICT_OK;
}

static int compare_id_with_tx(const void *id, const void *tx)
{
    return cash_compare_ids(id, &((const struct tx_view *)tx)->summary.txid);
}

// The index of a parent of transaction i that is in the block and not placed; 0 if there is none.
static size_t unplaced_parent(const struct tx_view *txs, size_t count, size_t i,
                              const bool *is_placed)
{
    struct tx_inputs walk = tx_inputs_begin(&txs[i]);
    for (struct tx_input input; tx_inputs_next(&walk, &input);) {
        const struct tx_view *parent =
            bsearch(&input.txid, txs + 1, count - 1, sizeof *txs, compare_id_with_tx);
        if (parent != nullptr && !is_placed[parent - txs])
            return (size_t)(parent - txs);
    }
    return 0;
}

// Ids are hashes, so no transaction is its own ancestor, and a path has each one at most once.
size_t *cash_order_by_ancestry(const struct tx_view *txs, size_t count)
{
    size_t *order = memory_new(count, sizeof *order);
    size_t *path = memory_new(count, sizeof *path);
    bool *is_placed = memory_new(count, sizeof *is_placed);
    size_t placed = 0;
    for (size_t i = 0; i < count; i++) {
        path[0] = i;
        for (size_t length = 1; !is_placed[i];) {
            size_t parent = unplaced_parent(txs, count, path[length - 1], is_placed);
            if (parent != 0) {
                path[length++] = parent;
                continue;
            }
            order[placed++] = path[--length];
            is_placed[path[length]] = true;
        }
    }
    free(is_placed);
    free(path);
    return order;
}

// A branch must lead by more than half a block at depth 2, by more than one block at depth 3, and
// have more than twice the work from depth 4 on.
bool cash_is_parked(int64_t depth, int64_t length)
{
    int64_t margin = depth == 2 ? 0 : depth == 3 ? 1 : depth;
    return depth >= 2 && length <= depth + margin;
}

// Slow blocks may have left the median further ahead, and the chain must be able to go on.
int64_t cash_fast_time_max(int64_t parent_median_time, int64_t now)
{
    int64_t usual = now + FAST_FUTURE_MAX;
    return parent_median_time > usual ? parent_median_time + 1 : usual;
}
