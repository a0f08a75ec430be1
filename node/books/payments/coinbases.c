#include "node/books/payments/coinbases.h"
#include <string.h>
#include "node/base/encoding/codec.h"

#define VERSION         1
#define HEIGHT_KEY_SIZE (1 + 4)
#define KEY_SIZE        (HEIGHT_KEY_SIZE + 32)
#define VALUE_SIZE      (1 + 32 + 4)
// After this many records of other blocks, a seek is cheaper than reading on.
#define MISSES_MAX 8
// One step of the search runs on the event loop. These limit the records that it reads and adds.
#define STEP_RECORDS 512
#define STEP_BLOCKS  64
// The most records that coinbases_may_have_time reads: ten years with 2.7 blocks a day.
#define TIMES_MAX 10000

static void write_key(const struct block_coinbase *coinbase, uint8_t key[KEY_SIZE])
{
    struct buffer out = buffer_init_fixed(key, KEY_SIZE);
    write_u8(&out, (uint8_t)coinbase->coin);
    write_u32_be(&out, ~(uint32_t)coinbase->height);
    write_bytes(&out, coinbase->id.bytes, sizeof(coinbase->id.bytes));
}

static void coinbase_fields(struct codec *codec, struct block_coinbase *coinbase)
{
    codec_version(codec, VERSION);
    codec_hash(codec, "txid", &coinbase->txid);
    codec_u32(codec, "time", &coinbase->time);
}

static bool decode(struct bytes_view key, struct bytes_view value, struct block_coinbase *coinbase)
{
    struct reader name = reader_init(key.data, key.size);
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    coinbase->coin = read_u8(&name);
    coinbase->height = (uint32_t)~read_u32_be(&name);
    read_bytes(&name, coinbase->id.bytes, sizeof(coinbase->id.bytes));
    coinbase_fields(&codec, coinbase);
    return reader_is_done(&name) && codec_is_done(&codec);
}

bool coinbases_has_txid(struct bytes_view value)
{
    struct block_coinbase coinbase = {.time = 0};
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    coinbase_fields(&codec, &coinbase);
    return !hash_is_zero(&coinbase.txid);
}

void coinbases_put(struct store *store, const struct block_coinbase *coinbase)
{
    uint8_t key[KEY_SIZE], bytes[VALUE_SIZE];
    struct block_coinbase fields = *coinbase;
    write_key(coinbase, key);
    struct buffer value = buffer_init_fixed(bytes, sizeof(bytes));
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    coinbase_fields(&codec, &fields);
    record_put(store, RECORD_COINBASE, (struct bytes_view){key, sizeof(key)}, buffer_view(&value));
}

void coinbases_save(struct store *store, const struct ledger_block *block)
{
    if (!hash_is_zero(&block->txid))
        coinbases_put(store, &(struct block_coinbase){block->coin, block->height, block->id,
                                                      block->txid, block->time});
}

enum found coinbases_get(struct store *store, struct block_coinbase *coinbase)
{
    uint8_t key[KEY_SIZE], bytes[VALUE_SIZE];
    const struct bytes_view name = {key, sizeof(key)};
    struct block_coinbase read = {.time = 0};
    write_key(coinbase, key);
    struct buffer value = buffer_init_fixed(bytes, sizeof(bytes));
    enum found found = record_get(store, RECORD_COINBASE, name, &value);
    if (found != FOUND_YES)
        return found;
    if (!decode(name, buffer_view(&value), &read))
        return FOUND_NO;
    *coinbase = read;
    return FOUND_YES;
}

struct completing {
    struct payment *payments;
    size_t left; // the walk has passed the payments from this index on
    size_t misses;
};

// Records come from the highest block down, so the payments are completed from the end of their
// list.
static bool complete_payments(void *context, struct bytes_view key, struct bytes_view value)
{
    struct completing *completing = context;
    struct payment *payments = completing->payments;
    struct block_coinbase coinbase = {.time = 0};
    if (!decode(key, value, &coinbase))
        return true;
    while (completing->left > 0 && payments[completing->left - 1].height > coinbase.height)
        completing->left--;
    completing->misses++;
    for (size_t i = completing->left; i > 0 && payments[i - 1].height == coinbase.height; i--) {
        completing->misses = 0;
        if (hash_equal(&payments[i - 1].id, &coinbase.id))
            payments[i - 1].txid = coinbase.txid;
    }
    return completing->left > 0 && completing->misses < MISSES_MAX;
}

enum found coinbases_complete(struct store *store, enum coin coin, struct payment *payments,
                              size_t count)
{
    struct completing completing = {payments, count, MISSES_MAX};
    enum found result = FOUND_NO;
    while (completing.left > 0 && completing.misses == MISSES_MAX) {
        uint8_t key[KEY_SIZE];
        write_key(
            &(struct block_coinbase){.coin = coin, .height = payments[completing.left - 1].height},
            key);
        completing.misses = 0;
        enum found found = record_each(store, &(struct record_walk){.kind = RECORD_COINBASE,
                                                                    .prefix = {key, 1},
                                                                    .from = {key, HEIGHT_KEY_SIZE},
                                                                    .visitor = complete_payments,
                                                                    .context = &completing});
        result = found == FOUND_NO || result == FOUND_LATER ? result : found;
        if (found == FOUND_LATER && completing.left > 0) // so that the store fetches all at once
            completing = (struct completing){payments, completing.left - 1, MISSES_MAX};
    }
    return result;
}

struct searching {
    struct store *store;
    enum coin coin;
    struct coinbase_search *search;
    struct block_coinbase missing[STEP_BLOCKS];
    size_t missing_count;
    size_t count;
    bool is_stopped;
};

static bool search_payment(void *context, struct bytes_view key, struct bytes_view value)
{
    struct searching *searching = context;
    struct block_coinbase coinbase = {.coin = searching->coin};
    struct script script;
    struct payment payment;
    if (payments_decode(key, value, &script, &payment))
        coinbase.time = payment.time;
    enum found found = payments_is_first(key, &coinbase.height, &coinbase.id)
                           ? coinbases_get(searching->store, &coinbase)
                           : FOUND_YES;
    if (found == FOUND_NO)
        searching->missing[searching->missing_count++] = coinbase;
    if (found != FOUND_LATER) {
        memcpy(searching->search->last, key.data, key.size);
        searching->search->last_size = key.size;
    }
    searching->is_stopped = found == FOUND_LATER || searching->missing_count == STEP_BLOCKS ||
                            ++searching->count == STEP_RECORDS;
    return !searching->is_stopped;
}

// Loads the position of the search. A size of one byte, which no payment's key has, means that the
// search has ended. False if the read is pending.
static bool load_search(struct store *store, const uint8_t *coin, struct coinbase_search *search)
{
    struct buffer value = buffer_init_fixed(search->last, sizeof(search->last) - 1);
    search->is_loaded = record_get(store, RECORD_COINBASE_SEARCH, (struct bytes_view){coin, 1},
                                   &value) != FOUND_LATER;
    search->last_size = value.size;
    return search->is_loaded;
}

static enum found continue_search(struct store *store, enum coin coin,
                                  struct coinbase_search *search)
{
    const uint8_t prefix = (uint8_t)coin;
    uint8_t bytes[STORE_KEY_SIZE_MAX] = {};
    struct searching searching = {.store = store, .coin = coin, .search = search};
    // One more zero byte makes the lowest key above the last one.
    const struct bytes_view from = {bytes, search->last_size == 0 ? 0 : search->last_size + 1};
    memcpy(bytes, search->last, search->last_size);
    enum found found = record_each(store, &(struct record_walk){.kind = RECORD_PAYMENT,
                                                                .prefix = {&prefix, 1},
                                                                .from = from,
                                                                .count_max = STEP_RECORDS,
                                                                .visitor = search_payment,
                                                                .context = &searching});
    // These puts had to wait, because a walk's callback must not write to the store.
    for (size_t i = 0; i < searching.missing_count; i++)
        coinbases_put(store, &searching.missing[i]);
    bool has_ended = found != FOUND_LATER && !searching.is_stopped;
    if (has_ended)
        *search = (struct coinbase_search){.is_loaded = true, .last_size = 1};
    if (search->last_size > 0)
        record_put(store, RECORD_COINBASE_SEARCH, (struct bytes_view){&prefix, 1},
                   (struct bytes_view){search->last, search->last_size});
    return has_ended ? FOUND_NO : found;
}

// Each turn of the loop calls this, mostly after the end of the search.
enum found coinbases_search(struct store *store, enum coin coin, struct coinbase_search *search)
{
    if (!search->is_loaded && !load_search(store, &(uint8_t){(uint8_t)coin}, search))
        return FOUND_LATER;
    return search->last_size == 1 ? FOUND_NO : continue_search(store, coin, search);
}

struct time_walk {
    int64_t since_s, end_s;
    size_t count;
    bool may_have;
};

// A record that is damaged or has no time may be of that period, and so may those beyond the limit.
static bool compare_time(void *context, struct bytes_view key, struct bytes_view value)
{
    struct time_walk *walk = context;
    struct block_coinbase coinbase = {.time = 0};
    walk->may_have = !decode(key, value, &coinbase) || coinbase.time == 0 ||
                     (coinbase.time >= walk->since_s && coinbase.time < walk->end_s) ||
                     ++walk->count == TIMES_MAX;
    return !walk->may_have;
}

enum found coinbases_may_have_time(struct store *store, enum coin coin, int64_t since_s,
                                   int64_t end_s)
{
    const uint8_t prefix = (uint8_t)coin;
    struct coinbase_search search;
    struct time_walk walk = {.since_s = since_s, .end_s = end_s};
    if (!load_search(store, &prefix, &search))
        return FOUND_LATER;
    if (search.last_size != 1)
        return FOUND_YES;
    enum found found = record_each(store, &(struct record_walk){.kind = RECORD_COINBASE,
                                                                .prefix = {&prefix, 1},
                                                                .visitor = compare_time,
                                                                .context = &walk});
    return found == FOUND_LATER ? found : walk.may_have ? FOUND_YES : FOUND_NO;
}

struct unknown_walk {
    struct block_coinbase *last;
    size_t count;
    bool is_found;
};

static bool find_unknown(void *context, struct bytes_view key, struct bytes_view value)
{
    struct unknown_walk *walk = context;
    struct block_coinbase coinbase = {.time = 0};
    walk->count++;
    walk->is_found = decode(key, value, &coinbase) && hash_is_zero(&coinbase.txid);
    *walk->last = coinbase;
    return !walk->is_found;
}

enum found coinbases_next_unknown(struct store *store, struct block_coinbase *last)
{
    uint8_t key[KEY_SIZE + 1] = {}; // the lowest key above that of *last
    struct unknown_walk walk = {.last = last};
    write_key(last, key);
    enum found found =
        record_each(store, &(struct record_walk){.kind = RECORD_COINBASE,
                                                 .prefix = {key, 1},
                                                 .from = {key, last->height == 0 ? 1 : sizeof(key)},
                                                 .count_max = STEP_RECORDS,
                                                 .visitor = find_unknown,
                                                 .context = &walk});
    if (walk.is_found)
        return FOUND_YES;
    return found == FOUND_LATER || walk.count == STEP_RECORDS ? FOUND_LATER : FOUND_NO;
}
