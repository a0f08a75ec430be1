#include "testnet/devchain/chain.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/collections/map.h"
#include "node/coin/coinbase.h"
#include "node/coin/pow/target.h"
#include "node/base/memory.h"
#include "testnet/devchain/cash.h"
#include "testnet/devchain/genesis.h"

#define MEDIAN_BLOCKS    11
#define FUTURE_MAX       7200 // in seconds
#define TIME_WARP_MAX    7200 // BIP 54, in seconds
#define VERSION_MIN      4    // BIP 34, 66 and 65 are active from block 1
#define GENESIS_SIZE_MAX (1u << 20)
#define FIRST_REWARD     (50 * UINT64_C(100000000))
#define AUX_REWARD       (10000 * UINT64_C(100000000)) // of Dogecoin from block 600000 on

struct chain {
    struct chain_options options;
    struct pow_memory *pow;
    struct u256 work;    // of one block
    struct map *entries; // by id
    struct coins *coins;
    struct block_entry **active; // from genesis to the tip
    size_t active_count;
    size_t active_capacity;
    uint64_t size;
    int64_t parked_height; // of the highest block that was parked
    bool rejects_next;
    int64_t retarget_height; // 0: none
    uint32_t retarget_bits;
};

// The block being checked and how.
struct block_check {
    struct wall_time now;
    bool is_stored;   // read from the local disk
    bool is_proposal; // checked without proof of work
};

static struct block_entry *tip(const struct chain *chain)
{
    return chain->active[chain->active_count - 1];
}

int64_t chain_median_time(const struct block_entry *entry)
{
    uint32_t times[MEDIAN_BLOCKS];
    size_t count = 0;
    for (; entry != nullptr && count < MEDIAN_BLOCKS; entry = entry->parent) {
        // Insertion keeps the few times sorted.
        size_t at = count++;
        for (; at > 0 && times[at - 1] > entry->block.header.time; at--)
            times[at] = times[at - 1];
        times[at] = entry->block.header.time;
    }
    return times[count / 2];
}

// BIP 54: the earliest time of the first or last block of a period; 0 for other blocks.
static int64_t period_time_min(const struct chain *chain, const struct block_entry *parent)
{
    int64_t period = chain->options.params->bip54_period, height = parent->height + 1;
    if (chain->options.bip54 != BIP54_ACTIVE)
        return 0;
    if (height % period == 0)
        return (int64_t)parent->block.header.time - TIME_WARP_MAX;
    if (height % period != period - 1)
        return 0;
    const struct block_entry *first = parent;
    while (first->height % period != 0)
        first = first->parent;
    return first->block.header.time;
}

int64_t chain_time_min(const struct chain *chain, const struct block_entry *parent)
{
    int64_t after_median = chain_median_time(parent) + 1;
    int64_t of_period = period_time_min(chain, parent);
    return of_period > after_median ? of_period : after_median;
}

static int64_t time_max(const struct block_entry *parent, struct wall_time now)
{
    int64_t of_all = wall_seconds(now) + FUTURE_MAX;
    int64_t of_fast = cash_fast_time_max(chain_median_time(parent), wall_seconds(now));
    return parent->last_slow != nullptr && of_fast < of_all ? of_fast : of_all;
}

int64_t chain_child_spacing(const struct block_entry *parent)
{
    return parent->last_slow != nullptr ? CASH_FAST_TICKS : CHAIN_BLOCK_TICKS;
}

int64_t chain_child_ticks(const struct block_entry *parent)
{
    return parent->ticks + chain_child_spacing(parent);
}

uint64_t chain_child_part(const struct block_entry *parent, uint64_t amount)
{
    return amount * (uint64_t)chain_child_spacing(parent) / CHAIN_BLOCK_TICKS;
}

// The height at which a chain of slow blocks reaches the ticks of a child of this block.
static int64_t child_slow_height(const struct block_entry *parent)
{
    return (chain_child_ticks(parent) + CHAIN_BLOCK_TICKS - 1) / CHAIN_BLOCK_TICKS;
}

bool chain_is_final(const struct block_entry *parent, const struct tx_view *tx)
{
    return tx_is_final(tx, child_slow_height(parent), chain_median_time(parent));
}

enum bip54_state chain_bip54(const struct chain *chain)
{
    return chain->options.bip54;
}

const struct block_entry *chain_fork(const struct block_entry *a, const struct block_entry *b)
{
    while (a != b) {
        if (a->height >= b->height)
            a = a->parent;
        else
            b = b->parent;
    }
    return a;
}

static void disconnect_txs(struct chain *chain, const struct block *block, size_t count)
{
    for (size_t i = count; i > 0; i--)
        coins_disconnect(chain->coins, block_tx_to_connect(block, i - 1));
}

static uint64_t coinbase_amount(const struct block *block)
{
    uint64_t sum = 0; // cannot overflow: tx_check limits the amounts
    struct tx_outputs walk = tx_outputs_begin(&block->txs[0]);
    struct tx_output output;
    while (tx_outputs_next(&walk, &output))
        sum += output.amount;
    return sum;
}

// Connects all transactions of a block to the tip, or none.
static enum block_verdict connect_txs(struct chain *chain, const struct block *block)
{
    int64_t ticks = chain_child_ticks(tip(chain));
    uint64_t allowed = chain_reward(chain, tip(chain));
    for (size_t i = 0; i < block->txs_count; i++) {
        uint64_t fee;
        const struct tx_view *tx = block_tx_to_connect(block, i);
        enum block_verdict verdict = coins_connect(chain->coins, tx, ticks, &fee);
        if (verdict == VERDICT_OK && tx_has_relative_lock(tx) && i > 0) {
            coins_disconnect(chain->coins, tx);
            verdict = VERDICT_NONFINAL;
        }
        if (verdict != VERDICT_OK) {
            disconnect_txs(chain, block, i);
            return verdict;
        }
        allowed += fee;
    }
    if (coinbase_amount(block) <= allowed)
        return VERDICT_OK;
    disconnect_txs(chain, block, block->txs_count);
    return VERDICT_COINBASE_AMOUNT;
}

static enum block_verdict connect_entry(struct chain *chain, struct block_entry *entry)
{
    if (chain->rejects_next && !entry->was_connected) {
        chain->rejects_next = false;
        return VERDICT_SCRIPT;
    }
    enum block_verdict verdict = connect_txs(chain, &entry->block);
    if (verdict != VERDICT_OK)
        return verdict;
    MEMORY_APPEND(chain->active, chain->active_count, chain->active_capacity, entry);
    entry->is_active = entry->was_connected = true;
    return VERDICT_OK;
}

static void disconnect_to(struct chain *chain, const struct block_entry *fork)
{
    while (tip(chain) != fork) {
        struct block_entry *entry = tip(chain);
        disconnect_txs(chain, &entry->block, entry->block.txs_count);
        entry->is_active = false;
        chain->active_count--;
    }
}

// Connects the blocks after the tip up to `last`. If one fails, it and its descendants are invalid.
static enum block_verdict connect_up_to(struct chain *chain, struct block_entry *last)
{
    size_t count = (size_t)(last->height - tip(chain)->height);
    struct block_entry **path = memory_new(count, sizeof(struct block_entry *));
    for (size_t i = count; i > 0; i--, last = last->parent)
        path[i - 1] = last;
    enum block_verdict verdict = VERDICT_OK;
    for (size_t i = 0; i < count; i++) {
        if (verdict == VERDICT_OK)
            verdict = connect_entry(chain, path[i]);
        if (verdict != VERDICT_OK)
            path[i]->is_invalid = true;
    }
    free(path);
    return verdict;
}

// All blocks have the same work, so no earlier block of this branch could replace the tip. If the
// branch fails, the old tip is therefore still the best.
static enum block_verdict activate(struct chain *chain, struct block_entry *entry)
{
    struct block_entry *old_tip = tip(chain);
    const struct block_entry *fork = chain_fork(old_tip, entry);
    entry->is_parked = chain->options.kind == BLOCK_CASH &&
                       cash_is_parked(old_tip->height - fork->height, entry->height - fork->height);
    if (entry->is_parked && entry->height > chain->parked_height)
        chain->parked_height = entry->height;
    if (entry->is_parked || u256_compare(&entry->chainwork, &old_tip->chainwork) <= 0)
        return VERDICT_INCONCLUSIVE;
    disconnect_to(chain, fork);
    enum block_verdict verdict = connect_up_to(chain, entry);
    if (verdict == VERDICT_OK)
        return VERDICT_OK;
    disconnect_to(chain, fork);
    enum block_verdict again = connect_up_to(chain, old_tip);
    assert(again == VERDICT_OK);
    return verdict;
}

// bitcoind's ContextualCheckBlockHeader.
static enum block_verdict check_header(const struct chain *chain, const struct block *block,
                                       const struct block_entry *parent,
                                       const struct block_check *attempt)
{
    const struct header *header = &block->header;
    if (header->bits != chain_child_bits(chain, parent))
        return VERDICT_BITS;
    if (header->time <= chain_median_time(parent))
        return VERDICT_TIME_TOO_OLD;
    if (header->time < period_time_min(chain, parent)) {
        bool is_first = (parent->height + 1) % chain->options.params->bip54_period == 0;
        return is_first ? VERDICT_TIME_WARP : VERDICT_TIME_NEGATIVE;
    }
    if (!attempt->is_stored && header->time > time_max(parent, attempt->now))
        return VERDICT_TIME_TOO_NEW;
    uint32_t mask = block->kind == BLOCK_AUX ? AUXPOW_BASE_VERSION_MASK : UINT32_MAX;
    return (int32_t)(header->version & mask) < VERSION_MIN ? VERDICT_VERSION : VERDICT_OK;
}

static bool has_height(const struct block *block, int64_t height)
{
    uint8_t push[9];
    size_t size = coinbase_height_push(height, push);
    struct tx_inputs walk = tx_inputs_begin(&block->txs[0]);
    struct tx_input input;
    return tx_inputs_next(&walk, &input) && input.script_size >= size &&
           memcmp(input.script, push, size) == 0;
}

// BIP 54: the coinbase is locked until its block.
static enum block_verdict check_coinbase_lock(const struct tx_view *coinbase, int64_t height)
{
    struct reader locktime = reader_init(coinbase->bytes + coinbase->summary.size - 4, 4);
    struct tx_inputs walk = tx_inputs_begin(coinbase);
    struct tx_input input;
    if (read_u32(&locktime) != height - 1)
        return VERDICT_COINBASE_LOCKTIME;
    bool is_locked = tx_inputs_next(&walk, &input) && input.sequence != UINT32_MAX;
    return is_locked ? VERDICT_OK : VERDICT_COINBASE_SEQUENCE;
}

// bitcoind's ContextualCheckBlock.
static enum block_verdict check_in_place(const struct chain *chain, const struct block *block,
                                         const struct block_entry *parent)
{
    if (block->kind == BLOCK_CASH && block->size > chain_size_limit(chain, parent))
        return VERDICT_SIZE;
    for (size_t i = 0; i < block->txs_count; i++) {
        if (!chain_is_final(parent, &block->txs[i]))
            return VERDICT_NONFINAL;
    }
    if (!has_height(block, parent->height + 1))
        return VERDICT_COINBASE_HEIGHT;
    enum block_verdict verdict = VERDICT_OK;
    if (chain->options.bip54 == BIP54_ACTIVE)
        verdict = check_coinbase_lock(&block->txs[0], parent->height + 1);
    return verdict != VERDICT_OK ? verdict : block_check_witness(block);
}

// In bitcoind's order, so that a block with several faults is refused for the same reason.
static enum block_verdict check(const struct chain *chain, const struct block *block,
                                const struct block_check *attempt)
{
    if (!tx_is_coinbase(&block->txs[0]))
        return VERDICT_NO_COINBASE_FIRST;
    enum block_verdict verdict =
        attempt->is_proposal ? VERDICT_OK : block_check_work(block, chain->pow);
    if (verdict == VERDICT_OK)
        verdict = block_check(block);
    if (verdict != VERDICT_OK)
        return verdict;
    const struct block_entry *parent = map_find(chain->entries, &block->header.prev);
    if (parent == nullptr) // Dogecoin Core has one reason for both cases
        return block->kind == BLOCK_AUX ? VERDICT_PREV_INVALID : VERDICT_PREV_UNKNOWN;
    if (parent->is_invalid)
        return VERDICT_PREV_INVALID;
    verdict = check_header(chain, block, parent, attempt);
    return verdict != VERDICT_OK ? verdict : check_in_place(chain, block, parent);
}

// Creates an entry with its own copy of the bytes; it is not in the chain yet.
static struct block_entry *entry_new(enum block_kind kind, const uint8_t *bytes, size_t size)
{
    struct block_entry *entry = memory_new(1, sizeof *entry);
    bool is_sound = block_decode(&entry->block, kind, memory_copy(bytes, size), size);
    assert(is_sound);
    return entry;
}

static struct block_entry *insert(struct chain *chain, const uint8_t *bytes, size_t size)
{
    struct block_entry *entry = entry_new(chain->options.kind, bytes, size);
    entry->parent = map_find(chain->entries, &entry->block.header.prev);
    entry->height =
        entry->parent == nullptr ? chain->options.genesis_height : entry->parent->height + 1;
    entry->chainwork = chain->work;
    entry->ticks = CHAIN_BLOCK_TICKS * entry->height;
    if (entry->parent != nullptr) {
        entry->ticks = chain_child_ticks(entry->parent);
        entry->last_slow = entry->parent->last_slow;
        entry->chainwork = u256_add(&entry->parent->chainwork, &chain->work);
        entry->parent->has_child = true;
    }
    uint32_t activation = chain->options.activation_time;
    if (entry->last_slow == nullptr && activation != 0 && chain_median_time(entry) >= activation)
        entry->last_slow = entry;
    map_set(chain->entries, &entry->block.id, entry);
    chain->size += size;
    return entry;
}

static enum block_verdict accept(struct chain *chain, const struct block *block,
                                 const struct block_check *attempt)
{
    enum block_verdict verdict = check(chain, block, attempt);
    if (verdict != VERDICT_OK)
        return verdict;
    const struct chain_options *options = &chain->options;
    bool is_kept = attempt->is_stored || options->store == nullptr ||
                   options->store(options->store_context, block->bytes, block->size);
    if (!is_kept)
        return VERDICT_NOT_STORED;
    return activate(chain, insert(chain, block->bytes, block->size));
}

// Checks a block without proof of work; the chain stays as it is.
static enum block_verdict propose(struct chain *chain, const struct block *block,
                                  const struct block_check *attempt)
{
    if (!hash_equal(&block->header.prev, &tip(chain)->block.id))
        return VERDICT_NOT_ON_TIP;
    enum block_verdict verdict = check(chain, block, attempt);
    if (verdict == VERDICT_OK)
        verdict = connect_txs(chain, block);
    if (verdict == VERDICT_OK)
        disconnect_txs(chain, block, block->txs_count);
    return verdict;
}

static enum block_verdict handle(struct chain *chain, const uint8_t *bytes, size_t size,
                                 const struct block_check *attempt)
{
    struct block block;
    if (!block_decode(&block, chain->options.kind, bytes, size))
        return VERDICT_UNDECODABLE;
    const struct block_entry *known = map_find(chain->entries, &block.id);
    enum block_verdict verdict;
    if (known != nullptr)
        verdict = known->is_invalid ? VERDICT_DUPLICATE_INVALID : VERDICT_DUPLICATE;
    else if (attempt->is_proposal)
        verdict = propose(chain, &block, attempt);
    else
        verdict = accept(chain, &block, attempt);
    block_clear(&block);
    return verdict;
}

enum block_verdict chain_accept(struct chain *chain, const uint8_t *bytes, size_t size,
                                struct wall_time now)
{
    return handle(chain, bytes, size, &(struct block_check){.now = now});
}

enum block_verdict chain_accept_stored(struct chain *chain, const uint8_t *bytes, size_t size)
{
    return handle(chain, bytes, size, &(struct block_check){.is_stored = true});
}

enum block_verdict chain_propose(struct chain *chain, const uint8_t *bytes, size_t size,
                                 struct wall_time now)
{
    return handle(chain, bytes, size, &(struct block_check){.now = now, .is_proposal = true});
}

void chain_reject_next(struct chain *chain)
{
    chain->rejects_next = true;
}

static void insert_genesis(struct chain *chain)
{
    struct buffer bytes = buffer_init(GENESIS_SIZE_MAX);
    genesis_write(chain->options.params->name, chain->options.bits, chain->options.genesis_time,
                  &bytes);
    assert(!bytes.failed);
    if (chain->options.genesis_header != nullptr)
        memcpy(bytes.data, chain->options.genesis_header, HEADER_SIZE);
    struct block_entry *genesis = insert(chain, bytes.data, bytes.size);
    buffer_clear(&bytes);
    // The coinbase of genesis pays funds above the subsidy, so it is connected without the usual
    // checks.
    uint64_t fee;
    enum block_verdict verdict = coins_connect(chain->coins, &genesis->block.txs[0], 0, &fee);
    assert(verdict == VERDICT_OK);
    chain->active = memory_grow(nullptr, 0, &chain->active_capacity, sizeof *chain->active);
    chain->active[chain->active_count++] = genesis;
    genesis->is_active = true;
}

struct chain *chain_new(const struct env *env, const struct chain_options *options)
{
    struct chain *chain = memory_new(1, sizeof *chain);
    struct u256 target;
    bool is_target = target_expand(options->bits, &target);
    assert(is_target);
    chain->options = *options;
    chain->work = target_work(&target);
    chain->pow = pow_memory_new(options->params->pow);
    chain->entries = map_new(env);
    chain->coins = coins_new(env);
    insert_genesis(chain);
    return chain;
}

void chain_free(struct chain *chain)
{
    if (chain == nullptr)
        return;
    coins_free(chain->coins);
    size_t cursor = 0;
    struct block_entry *entry;
    while ((entry = map_next(chain->entries, &cursor)) != nullptr) {
        // Owned by this file; block.bytes is const for other readers.
        uint8_t *bytes;
        memcpy(&bytes, &entry->block.bytes, sizeof bytes);
        free(bytes);
        block_clear(&entry->block);
        free(entry);
    }
    map_free(chain->entries);
    pow_memory_free(chain->pow);
    free(chain->active);
    free(chain);
}

const struct chain_params *chain_params(const struct chain *chain)
{
    return chain->options.params;
}

enum block_kind chain_kind(const struct chain *chain)
{
    return chain->options.kind;
}

uint64_t chain_size_limit(const struct chain *chain, const struct block_entry *parent)
{
    if (chain->options.kind != BLOCK_CASH)
        return chain_is_aux(chain) ? BLOCK_AUX_SIZE_MAX : BLOCK_SIZE_MAX;
    uint64_t limit = chain->options.size_limit;
    return chain_child_part(parent, limit > 0 ? limit : CASH_SIZE_LIMIT);
}

bool chain_is_aux(const struct chain *chain)
{
    return chain->options.kind == BLOCK_AUX;
}

uint64_t chain_reward(const struct chain *chain, const struct block_entry *parent)
{
    if (chain_is_aux(chain))
        return AUX_REWARD;
    int64_t halvings = child_slow_height(parent) / chain->options.params->halving_interval;
    return chain_child_part(parent, halvings < 64 ? FIRST_REWARD >> halvings : 0);
}

void chain_set_bits(struct chain *chain, uint32_t bits)
{
    chain->options.bits = bits;
}

void chain_set_retarget(struct chain *chain, int64_t height, uint32_t bits)
{
    chain->retarget_height = height;
    chain->retarget_bits = bits;
}

uint32_t chain_child_bits(const struct chain *chain, const struct block_entry *parent)
{
    bool is_after = chain->retarget_height > 0 && parent->height + 1 >= chain->retarget_height;
    return is_after ? chain->retarget_bits : chain->options.bits;
}

uint32_t chain_bits(const struct chain *chain)
{
    return chain_child_bits(chain, tip(chain));
}

const struct coins *chain_coins(const struct chain *chain)
{
    return chain->coins;
}

const struct block_entry *chain_tip(const struct chain *chain)
{
    return tip(chain);
}

int64_t chain_headers_height(const struct chain *chain)
{
    return chain->parked_height > tip(chain)->height ? chain->parked_height : tip(chain)->height;
}

const struct block_entry *chain_genesis(const struct chain *chain)
{
    return chain->active[0];
}

const struct block_entry *chain_at(const struct chain *chain, int64_t height)
{
    int64_t i = height - chain->options.genesis_height;
    return i >= 0 && (uint64_t)i < chain->active_count ? chain->active[i] : nullptr;
}

const struct block_entry *chain_find(const struct chain *chain, const struct hash256 *id)
{
    return map_find(chain->entries, id);
}

const struct block_entry *chain_next(const struct chain *chain, size_t *cursor)
{
    return map_next(chain->entries, cursor);
}

uint64_t chain_size(const struct chain *chain)
{
    return chain->size;
}
