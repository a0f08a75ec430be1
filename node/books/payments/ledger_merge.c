// Blocks and finds of coins that the pool does not pay have keys of their own, and the same values
// as in ledger_store.c:
//   RECORD_EARLIER_BLOCK   coin || key of RECORD_BLOCK
//   RECORD_EARLIER_FIND    coin || be32 height || id
#include "node/books/payments/ledger_merge.h"
#include <stdlib.h>
#include <string.h>
#include "node/base/collections/sorted.h"
#include "node/base/encoding/codec.h"
#include "node/base/memory.h"
#include "node/books/payments/coinbases.h"
#include "node/books/payments/ledger_state.h"

#define BLOCK_KEY_SIZE (4 + 32)

struct known_find {
    struct hash256 id; // first, for sorted_compare_hashes
    uint64_t number;
};

struct coin_merge {
    struct pool_merge *merge;
    struct merge_coin coin;
    enum coin role; // decides the format of its records
    // The finds of the store in use, by id, if its pool pays the coin.
    struct known_find *known;
    size_t known_count, known_capacity;
    uint64_t last_number;
    struct buffer value;
};

static struct merge_place blocks_of(enum coin coin)
{
    if (coin >= COINS_COUNT)
        return (struct merge_place){RECORD_EARLIER_BLOCK, true, coin};
    return (struct merge_place){.kind = coin == COIN_OWN ? RECORD_BLOCK : RECORD_AUX_BLOCK};
}

static struct merge_place finds_of(enum coin coin)
{
    return coin >= COINS_COUNT ? (struct merge_place){RECORD_EARLIER_FIND, true, coin}
                               : (struct merge_place){.kind = RECORD_FIND};
}

// Of two states, the one that a block usually reaches later counts. The daemon corrects a mistake.
static bool is_later(enum block_state state, enum block_state other)
{
    static const int ranks[] = {[BLOCK_PENDING] = 0,
                                [BLOCK_IN_CHAIN] = 1,
                                [BLOCK_VOUCHED] = 2,
                                [BLOCK_ORPHANED] = 3,
                                [BLOCK_MATURE] = 4};
    return ranks[state] > ranks[other];
}

// The merge has copied all payments of both stores. One of them may not have seen that the block
// was orphaned, and still have its payments.
static void remove_payments(const struct coin_merge *coin, struct ledger_block block)
{
    struct pool_merge *merge = coin->merge;
    block.coin = coin->coin.to;
    if (merge->result == POOL_MERGE_OK && !payments_set(merge->to, &block, false))
        merge->result = POOL_MERGE_READ_FAILED;
}

static enum block_state state_of(enum found found, const struct buffer *value)
{
    return found == FOUND_YES && value->size == 1 && value->data[0] <= BLOCK_VOUCHED
               ? (enum block_state)value->data[0]
               : BLOCK_PENDING;
}

// Saves the later one of the states that the two stores have for a block, and returns it.
static enum block_state merge_state(struct coin_merge *coin, struct bytes_view block_key)
{
    uint8_t bytes[BLOCK_KEY_SIZE + 1] = {};
    const struct bytes_view key = {bytes, sizeof(bytes)};
    struct buffer *value = &coin->value;
    memcpy(bytes, block_key.data, BLOCK_KEY_SIZE);
    enum block_state own =
        state_of(pool_merge_get(coin->merge, blocks_of(coin->coin.to), key, value), value);
    uint8_t earlier = (uint8_t)state_of(
        pool_merge_get_earlier(coin->merge, blocks_of(coin->coin.from), key, value), value);
    if (!is_later(earlier, own))
        return own;
    pool_merge_put(coin->merge, blocks_of(coin->coin.to), key, (struct bytes_view){&earlier, 1});
    return earlier;
}

static bool merge_block(void *context, struct bytes_view key, struct bytes_view value)
{
    struct coin_merge *coin = context;
    struct ledger_block read = {.coin = coin->role};
    struct reader name = reader_init(key.data, key.size);
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    // A longer key is that of a state, which merge_state reads together with its block.
    if (key.size != BLOCK_KEY_SIZE)
        return true;
    ledger_block_fields(&codec, &read);
    // Only what the chain shows is kept. The block's share belongs to the other pool.
    struct ledger_block block = {.coin = coin->role,
                                 .height = read_u32_be(&name),
                                 .time = read.time,
                                 .is_solo = read.is_solo,
                                 .outputs = read.outputs,
                                 .outputs_count = read.outputs_count};
    if (read.is_solo)
        block.payout_script = read.payout_script;
    read_bytes(&name, block.id.bytes, sizeof(block.id.bytes));
    if (codec_is_done(&codec)) {
        buffer_reset(&coin->value);
        codec = codec_writer(CODEC_PACKED, &coin->value);
        ledger_block_fields(&codec, &block);
        pool_merge_add(coin->merge, blocks_of(coin->coin.to), key, buffer_view(&coin->value));
        if (merge_state(coin, key) == BLOCK_ORPHANED)
            remove_payments(coin, block);
    }
    free(read.outputs);
    return true;
}

// False also for a find of the other coin, and for the bytes of a block.
static bool decode_find(const struct coin_merge *coin, struct bytes_view value,
                        struct ledger_block *find)
{
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    *find = (struct ledger_block){.coin = coin->role};
    ledger_find_fields(&codec, find);
    return codec_is_done(&codec);
}

static bool list_find(void *context, struct bytes_view key, struct bytes_view value)
{
    struct coin_merge *coin = context;
    struct reader name = reader_init(key.data, key.size);
    struct ledger_block find;
    uint64_t number = (uint64_t)read_u32_be(&name) << 32;
    number |= read_u32_be(&name);
    if (((number & LEDGER_AUX_NUMBER) != 0) != (coin->role == COIN_AUX))
        return true;
    coin->last_number = number;
    if (!reader_is_done(&name) || !decode_find(coin, value, &find))
        return true;
    MEMORY_APPEND(coin->known, coin->known_count, coin->known_capacity,
                  (struct known_find){find.id, number});
    return true;
}

// Writes the key of the find in the store in use. A find that is new there gets the next number.
static void write_find_key(struct coin_merge *coin, const struct ledger_block *find,
                           struct buffer *key)
{
    if (coin->coin.to >= COINS_COUNT) {
        write_u32_be(key, (uint32_t)find->height);
        write_bytes(key, find->id.bytes, sizeof(find->id.bytes));
        return;
    }
    const struct known_find *known = coin->known_count == 0
                                         ? nullptr
                                         : bsearch(&find->id, coin->known, coin->known_count,
                                                   sizeof(*known), sorted_compare_hashes);
    uint64_t number = known != nullptr ? known->number : ++coin->last_number;
    write_u32_be(key, (uint32_t)(number >> 32));
    write_u32_be(key, (uint32_t)number);
}

static bool merge_find(void *context, struct bytes_view, struct bytes_view value)
{
    struct coin_merge *coin = context;
    const struct merge_place place = finds_of(coin->coin.to);
    struct ledger_block find, own;
    if (!decode_find(coin, value, &find))
        return true;
    struct buffer key = BUFFER_ON_STACK(BLOCK_KEY_SIZE);
    write_find_key(coin, &find, &key);
    bool is_known =
        pool_merge_get(coin->merge, place, buffer_view(&key), &coin->value) == FOUND_YES &&
        decode_find(coin, buffer_view(&coin->value), &own);
    find.find.is_carried = !is_known || own.find.is_carried;
    if (is_known && !is_later(find.state, own.state)) {
        find.state = own.state;
    } else {
        buffer_reset(&coin->value);
        struct codec codec = codec_writer(CODEC_PACKED, &coin->value);
        ledger_find_fields(&codec, &find);
        pool_merge_put(coin->merge, place, buffer_view(&key), buffer_view(&coin->value));
    }
    // The finder has mined at this node. The book of miners may not know that, because a crash
    // loses its last minute.
    pool_merge_add(coin->merge, (struct merge_place){.kind = RECORD_MINED_HERE},
                   (struct bytes_view){find.payout_script.bytes, find.payout_script.size},
                   RECORD_NO_KEY);
    struct coinbase_output output = block_solo_output(&find);
    find.outputs = &output;
    find.outputs_count = 1;
    if (find.is_solo && find.state == BLOCK_ORPHANED)
        remove_payments(coin, find);
    return true;
}

static void merge_finds(struct coin_merge *coin)
{
    coin->last_number = coin->role == COIN_AUX ? LEDGER_AUX_NUMBER : 0;
    if (coin->coin.to < COINS_COUNT)
        pool_merge_each_own(coin->merge, finds_of(coin->coin.to), list_find, coin);
    if (coin->known_count > 0)
        qsort(coin->known, coin->known_count, sizeof(*coin->known), sorted_compare_hashes);
    pool_merge_each(coin->merge, finds_of(coin->coin.from), merge_find, coin);
    free(coin->known);
}

// The earlier store's record is taken if the store in use has none, or has one without the txid.
static bool merge_coinbase(void *context, struct bytes_view key, struct bytes_view value)
{
    struct coin_merge *coin = context;
    const struct merge_place place = {RECORD_COINBASE, true, coin->coin.to};
    enum found own = pool_merge_get(coin->merge, place, key, &coin->value);
    if (own == FOUND_NO || (own == FOUND_YES && !coinbases_has_txid(buffer_view(&coin->value)) &&
                            coinbases_has_txid(value)))
        pool_merge_put(coin->merge, place, key, value);
    return true;
}

static void merge_unpaired(struct pool_merge *merge)
{
    int64_t own_s, earlier_s;
    if (payments_read_unpaired(merge->to, &own_s) == FOUND_LATER ||
        payments_read_unpaired(merge->from, &earlier_s) == FOUND_LATER)
        merge->result = POOL_MERGE_READ_FAILED;
    else if (earlier_s > own_s)
        payments_mark_unpaired(merge->to, earlier_s);
}

void ledger_merge(struct pool_merge *merge)
{
    merge_unpaired(merge);
    for (unsigned i = 0; i < COINS_RECORDED_MAX; i++) {
        struct coin_merge coin = {.merge = merge};
        if (!pool_merge_coin(merge, i, &coin.coin))
            continue;
        coin.role = chain_params_is_aux(coin.coin.chain) ? COIN_AUX : COIN_OWN;
        coin.value = buffer_init(SIZE_MAX);
        pool_merge_each(merge, (struct merge_place){RECORD_COINBASE, true, coin.coin.from},
                        merge_coinbase, &coin);
        pool_merge_each(merge, blocks_of(coin.coin.from), merge_block, &coin);
        merge_finds(&coin);
        buffer_clear(&coin.value);
        // The merged payments may lack their txids, so the search for such payments begins again.
        const uint8_t number = (uint8_t)coin.coin.to;
        record_remove(merge->to, RECORD_COINBASE_SEARCH, (struct bytes_view){&number, 1});
    }
}
