#include "testnet/devchain/coins.h"

#include <assert.h>
#include <stdlib.h>
#include "node/base/collections/map.h"
#include "node/base/memory.h"
#include "testnet/devchain/open_script.h"

struct coin_set {
    struct hash256 txid;
    uint32_t count;
    struct unspent_output coins[] __attribute__((counted_by(count)));
};

struct coins {
    struct map *sets; // by txid
};

struct coins *coins_new(const struct env *env)
{
    struct coins *coins = memory_new(1, sizeof *coins);
    coins->sets = map_new(env);
    return coins;
}

void coins_free(struct coins *coins)
{
    if (coins == nullptr)
        return;
    map_free_with_values(coins->sets);
    free(coins);
}

static struct unspent_output *find(const struct coins *coins, const struct hash256 *txid,
                                   uint32_t index)
{
    struct coin_set *set = map_find(coins->sets, txid);
    return set != nullptr && index < set->count ? &set->coins[index] : nullptr;
}

bool coins_find(const struct coins *coins, const struct hash256 *txid, uint32_t index,
                struct unspent_output *coin)
{
    const struct unspent_output *found = find(coins, txid, index);
    if (found != nullptr)
        *coin = *found;
    return found != nullptr;
}

bool coins_has_tx(const struct coins *coins, const struct hash256 *txid)
{
    return map_find(coins->sets, txid) != nullptr;
}

bool coins_next(const struct coins *coins, struct coins_walk *walk, struct unspent_output *coin)
{
    for (;;) {
        if (walk->set != nullptr && ++walk->index < walk->set->count) {
            *coin = walk->set->coins[walk->index];
            if (!coin->is_spent)
                return true;
            continue;
        }
        walk->set = map_next(coins->sets, &walk->cursor);
        if (walk->set == nullptr)
            return false;
        walk->txid = map_current_key(coins->sets, walk->cursor);
        walk->index = UINT32_MAX; // the increment above turns it into 0
    }
}

enum block_verdict coins_check_tx(const struct tx_view *tx, int64_t ticks, coin_lookup *lookup,
                                  const void *context, uint64_t *fee)
{
    uint64_t paid_in = 0;
    struct tx_inputs inputs = tx_inputs_begin(tx);
    struct tx_input input;
    while (tx_inputs_next(&inputs, &input)) {
        struct unspent_output coin;
        if (!lookup(context, &input.txid, input.index, &coin) || coin.is_spent)
            return VERDICT_INPUT_MISSING;
        bool is_young = coin.is_coinbase && ticks - coin.ticks < COINS_MATURITY_TICKS;
        if (is_young && coin.ticks > 0)
            return VERDICT_PREMATURE_SPEND;
        paid_in += coin.amount; // cannot overflow: the sum of all coins is far below 2^64
        if (!open_script_is_spent_by(coin.script, coin.script_size, &input))
            return VERDICT_SCRIPT;
    }
    uint64_t paid_out = 0;
    struct tx_outputs outputs = tx_outputs_begin(tx);
    struct tx_output output;
    while (tx_outputs_next(&outputs, &output))
        paid_out += output.amount;
    if (paid_in < paid_out)
        return VERDICT_SPENDS_TOO_MUCH;
    *fee = paid_in - paid_out;
    return VERDICT_OK;
}

static bool lookup_here(const void *context, const struct hash256 *txid, uint32_t index,
                        struct unspent_output *coin)
{
    return coins_find(context, txid, index, coin);
}

static void mark_inputs(struct coins *coins, const struct tx_view *tx, bool is_spent)
{
    struct tx_inputs walk = tx_inputs_begin(tx);
    struct tx_input input;
    if (tx_is_coinbase(tx))
        return;
    while (tx_inputs_next(&walk, &input)) {
        struct unspent_output *coin = find(coins, &input.txid, input.index);
        assert(coin != nullptr && coin->is_spent != is_spent);
        coin->is_spent = is_spent;
    }
}

static void add_outputs(struct coins *coins, const struct tx_view *tx, int64_t ticks)
{
    size_t count = tx->summary.outputs_count;
    struct coin_set *set = memory_new(1, sizeof *set + count * sizeof set->coins[0]);
    set->txid = tx->summary.txid;
    set->count = (uint32_t)count;
    struct tx_outputs walk = tx_outputs_begin(tx);
    struct tx_output output;
    for (size_t i = 0; tx_outputs_next(&walk, &output); i++)
        set->coins[i] = (struct unspent_output){.amount = output.amount,
                                                .script = output.script,
                                                .script_size = output.script_size,
                                                .ticks = ticks,
                                                .is_coinbase = tx_is_coinbase(tx)};
    void *before = map_set(coins->sets, &set->txid, set);
    assert(before == nullptr);
}

enum block_verdict coins_connect(struct coins *coins, const struct tx_view *tx, int64_t ticks,
                                 uint64_t *fee)
{
    *fee = 0;
    if (coins_has_tx(coins, &tx->summary.txid))
        return VERDICT_TXID_TWICE;
    if (!tx_is_coinbase(tx)) {
        enum block_verdict verdict = coins_check_tx(tx, ticks, lookup_here, coins, fee);
        if (verdict != VERDICT_OK)
            return verdict;
    }
    mark_inputs(coins, tx, true);
    add_outputs(coins, tx, ticks);
    return VERDICT_OK;
}

void coins_disconnect(struct coins *coins, const struct tx_view *tx)
{
    struct coin_set *set = map_remove(coins->sets, &tx->summary.txid);
    assert(set != nullptr);
    free(set);
    mark_inputs(coins, tx, false);
}
