#include "testnet/devchain/generator.h"

#include <stdlib.h>
#include <string.h>
#include "node/base/collections/map.h"
#include "node/base/memory.h"
#include "testnet/devchain/genesis.h"
#include "testnet/devchain/open_script.h"

#define TX_SIZE_MAX      4096
#define SEQUENCE         0xfffffffdu // no relative lock, locktime enabled, replaceable
#define PAYMENTS_MAX     4
#define PAYMENT_MIN      1000
#define PAYMENT_RANGE    100000
#define FEE_RATE_MAX     50 // satoshi per byte
#define PURSE_AMOUNT_MIN (PAYMENTS_MAX * (PAYMENT_MIN + PAYMENT_RANGE) + FEE_RATE_MAX * TX_SIZE_MAX)
#define TRIES            64 // purses checked for one transaction
#define NO_PURSE         GENESIS_PURSES
#define UNPADDED_SIZE    73 // of a transaction from a bare purse to itself, with padding's amount
#define OP_RETURN        0x6a
// A second input adds the ancestors of another purse. If that went on beyond this size of the
// mempool, all purses would reach MEMPOOL_ANCESTORS_MAX after about 3,000 transactions.
#define JOINS_UNTIL 1000

// An unspent output that the generator spends next.
struct purse {
    struct hash256 txid;
    uint32_t index;
    uint64_t amount; // 0: no such output is known
};

struct generator {
    const struct env *env;
    bool has_segwit;
    struct purse purses[GENESIS_PURSES];
    struct script scripts[GENESIS_PURSES];
    struct map *by_program; // witness program -> its script in `scripts`
    size_t last;            // the purse used last
};

// The inputs and outputs of one transaction.
struct plan {
    size_t purses[2];
    size_t purses_count;
    uint64_t payments[PAYMENTS_MAX];
    size_t payments_count;
    bool has_sigops; // pays to P2PKH instead of P2WPKH
    size_t padding;  // size of the script of a last output without an amount; 0: none
    uint64_t fee;
};

struct generator *generator_new(const struct env *env, bool has_segwit)
{
    struct generator *generator = memory_new(1, sizeof *generator);
    generator->env = env;
    generator->has_segwit = has_segwit;
    generator->by_program = map_new(env);
    for (uint16_t i = 0; i < GENESIS_PURSES; i++) {
        struct script *script = &generator->scripts[i];
        genesis_purse_script(i, script);
        struct hash256 program;
        if (!has_segwit || !genesis_purse_is_witness(i))
            continue;
        memcpy(program.bytes, script->bytes + 2, sizeof program.bytes);
        map_set(generator->by_program, &program, script);
    }
    return generator;
}

void generator_free(struct generator *generator)
{
    if (generator == nullptr)
        return;
    map_free(generator->by_program);
    free(generator);
}

// Returns the purse with this output script, NO_PURSE if there is none.
static size_t purse_of(const struct generator *generator, const uint8_t *script, size_t size)
{
    size_t i = NO_PURSE;
    if (size == OPEN_SCRIPT_SIZE) {
        i = script[1] | (size_t)script[2] << 8;
    } else if (size == 34) {
        struct hash256 program;
        memcpy(program.bytes, script + 2, sizeof program.bytes);
        const struct script *found = map_find(generator->by_program, &program);
        i = found != nullptr ? (size_t)(found - generator->scripts) : NO_PURSE;
    }
    if (i >= GENESIS_PURSES || generator->scripts[i].size != size)
        return NO_PURSE;
    return memcmp(generator->scripts[i].bytes, script, size) == 0 ? i : NO_PURSE;
}

// Any transaction may pay to a purse, so the largest output is used.
static void offer(struct generator *generator, const struct purse *purse, const uint8_t *script,
                  size_t script_size)
{
    size_t i = purse_of(generator, script, script_size);
    if (i != NO_PURSE && purse->amount > generator->purses[i].amount)
        generator->purses[i] = *purse;
}

static void offer_outputs(struct generator *generator, const struct mempool *mempool,
                          const struct tx_view *tx)
{
    struct tx_outputs walk = tx_outputs_begin(tx);
    struct tx_output output;
    for (uint32_t i = 0; tx_outputs_next(&walk, &output); i++) {
        struct purse purse = {tx->summary.txid, i, output.amount};
        if (!mempool_spends(mempool, &tx->summary.txid, i))
            offer(generator, &purse, output.script, output.script_size);
    }
}

void generator_find_funds(struct generator *generator, const struct chain *chain,
                          const struct mempool *mempool)
{
    memset(generator->purses, 0, sizeof generator->purses);
    struct coins_walk walk = {};
    struct unspent_output coin;
    while (coins_next(chain_coins(chain), &walk, &coin)) {
        struct purse purse = {walk.txid, walk.index, coin.amount};
        bool is_ours = !coin.is_coinbase || coin.ticks == 0;
        if (is_ours && !mempool_spends(mempool, &walk.txid, walk.index))
            offer(generator, &purse, coin.script, coin.script_size);
    }
    for (size_t i = 0; i < mempool_count(mempool); i++)
        offer_outputs(generator, mempool, &mempool_at(mempool, i)->tx);
}

// The first purse pays all other outputs; the second one is only moved.
static void write_outputs(struct generator *generator, const struct plan *plan, struct buffer *out)
{
    write_varint(out, plan->purses_count + plan->payments_count + (plan->padding > 0));
    for (size_t i = 0; i < plan->purses_count; i++) {
        uint64_t remainder = generator->purses[plan->purses[i]].amount;
        for (size_t j = 0; i == 0 && j < plan->payments_count; j++)
            remainder -= plan->payments[j];
        write_u64(out, i == 0 ? remainder - plan->fee : remainder);
        const struct script *script = &generator->scripts[plan->purses[i]];
        write_varint(out, script->size);
        write_bytes(out, script->bytes, script->size);
    }
    for (size_t i = 0; i < plan->payments_count; i++) {
        uint8_t key_hash[20];
        env_random_bytes(generator->env, key_hash, sizeof key_hash);
        write_u64(out, plan->payments[i]);
        write_varint(out, plan->has_sigops ? 25 : 22);
        write_bytes(out, plan->has_sigops ? "\x76\xa9\x14" : "\x00\x14", plan->has_sigops ? 3 : 2);
        write_bytes(out, key_hash, sizeof key_hash);
        if (plan->has_sigops)
            write_bytes(out, "\x88\xac", 2);
    }
    if (plan->padding == 0)
        return;
    write_u64(out, 0);
    write_varint(out, plan->padding);
    for (size_t i = 0; i < plan->padding; i++)
        write_u8(out, OP_RETURN);
}

static bool is_witness_purse(const struct plan *plan, size_t i)
{
    return genesis_purse_is_witness((uint16_t)plan->purses[i]);
}

static void write_tx(struct generator *generator, const struct plan *plan, struct buffer *out)
{
    bool has_witness =
        is_witness_purse(plan, 0) || (plan->purses_count > 1 && is_witness_purse(plan, 1));
    write_u32(out, 2);
    if (has_witness)
        write_bytes(out, "\x00\x01", 2);
    write_varint(out, plan->purses_count);
    for (size_t i = 0; i < plan->purses_count; i++) {
        const struct purse *purse = &generator->purses[plan->purses[i]];
        write_bytes(out, purse->txid.bytes, sizeof purse->txid.bytes);
        write_u32(out, purse->index);
        write_varint(out, 0);
        write_u32(out, SEQUENCE);
    }
    write_outputs(generator, plan, out);
    if (has_witness) {
        for (size_t i = 0; i < plan->purses_count; i++) {
            uint8_t open[OPEN_SCRIPT_SIZE];
            write_varint(out, is_witness_purse(plan, i) ? 1 : 0);
            if (!is_witness_purse(plan, i))
                continue;
            open_script((uint16_t)plan->purses[i], open);
            write_varint(out, sizeof open);
            write_bytes(out, open, sizeof open);
        }
    }
    write_u32(out, 0);
}

static bool is_usable(const struct generator *generator, size_t i)
{
    return generator->purses[i].amount >= PURSE_AMOUNT_MIN;
}

// One transaction in three spends an output of the previous one, so that templates contain chains.
static size_t pick_purse(struct generator *generator)
{
    if (env_random_below(generator->env, 3) == 0 && is_usable(generator, generator->last))
        return generator->last;
    size_t start = (size_t)env_random_below(generator->env, GENESIS_PURSES);
    for (size_t i = 0; i < GENESIS_PURSES; i++) {
        size_t candidate = (start + i) % GENESIS_PURSES;
        if (is_usable(generator, candidate))
            return candidate;
    }
    return NO_PURSE;
}

static bool make_plan(struct generator *generator, struct plan *plan)
{
    *plan = (struct plan){.purses_count = 1};
    plan->purses[0] = pick_purse(generator);
    if (plan->purses[0] == NO_PURSE)
        return false;
    if (env_random_below(generator->env, 4) == 0) {
        plan->purses[1] = pick_purse(generator);
        plan->purses_count += plan->purses[1] != plan->purses[0];
    }
    plan->has_sigops = !generator->has_segwit || env_random_below(generator->env, 2) == 0;
    plan->payments_count = 1 + (size_t)env_random_below(generator->env, PAYMENTS_MAX);
    for (size_t i = 0; i < plan->payments_count; i++)
        plan->payments[i] = PAYMENT_MIN + env_random_below(generator->env, PAYMENT_RANGE);
    return true;
}

// Offers the written transaction to the mempool.
static bool spend(struct generator *generator, const struct chain *chain, struct mempool *mempool,
                  const struct plan *plan, const struct buffer *bytes)
{
    enum block_verdict verdict = mempool_accept(mempool, chain, bytes->data, bytes->size);
    if (verdict == VERDICT_OK) {
        struct reader reader = reader_init(bytes->data, bytes->size);
        struct tx_view tx;
        tx_view_read(&reader, &tx);
        // The purses are now in the first outputs of the transaction.
        for (uint32_t i = 0; i < plan->purses_count; i++) {
            struct tx_output output;
            tx_output_at(tx.bytes, &tx.summary, i, &output);
            generator->purses[plan->purses[i]] = (struct purse){tx.summary.txid, i, output.amount};
        }
        generator->last = plan->purses[0];
        return true;
    }
    // Another transaction has spent the purse. It is unusable until generator_find_funds runs
    // again.
    if (verdict != VERDICT_TX_CHAIN_TOO_LONG && verdict != VERDICT_POOL_FULL) {
        for (size_t i = 0; i < plan->purses_count; i++)
            generator->purses[plan->purses[i]].amount = 0;
    }
    return false;
}

static bool add_one(struct generator *generator, const struct chain *chain, struct mempool *mempool)
{
    struct plan plan;
    if (!make_plan(generator, &plan))
        return false;
    if (mempool_count(mempool) >= JOINS_UNTIL)
        plan.purses_count = 1;
    uint8_t bytes[TX_SIZE_MAX];
    struct buffer out = buffer_init_fixed(bytes, sizeof bytes);
    // First pass to determine the size, which does not depend on the fee
    write_tx(generator, &plan, &out);
    plan.fee = out.size * (1 + env_random_below(generator->env, FEE_RATE_MAX));
    buffer_reset(&out);
    write_tx(generator, &plan, &out);
    return spend(generator, chain, mempool, &plan, &out);
}

size_t generator_add(struct generator *generator, const struct chain *chain,
                     struct mempool *mempool, size_t count)
{
    size_t added = 0;
    for (size_t tries = 0; added < count && tries < TRIES; tries++) {
        if (!add_one(generator, chain, mempool))
            continue;
        added++;
        tries = 0;
    }
    return added;
}

size_t generator_fill(struct generator *generator, const struct chain *chain,
                      struct mempool *mempool, size_t count, size_t size)
{
    size_t remainder = size - UNPADDED_SIZE; // for the padding and its length
    struct plan plan = {.purses = {},        // which has a bare script
                        .purses_count = 1,
                        .padding = remainder - (remainder <= 0xfd      ? 1
                                                : remainder <= 0x10002 ? 3
                                                                       : 5),
                        .fee = size};
    size_t added = 0;
    struct buffer out = buffer_init(size);
    for (; added < count; added++) {
        buffer_reset(&out);
        write_tx(generator, &plan, &out);
        if (!spend(generator, chain, mempool, &plan, &out))
            break;
    }
    buffer_clear(&out);
    return added;
}
