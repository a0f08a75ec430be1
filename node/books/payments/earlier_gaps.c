// Each earlier pool has a record for each coin and cause:
//   RECORD_EARLIER_GAPS   coin || beginning of the pool id || cause
//                         -> as of || gaps || genesis || is doubted
// The record of GAP_LEFT_POOL also has the gaps of the pool's ledger. Earlier releases saved those
// of GAP_NO_SOLO apart, and their records end with the gaps. Records pass from store to store with
// each change of pool, so two stores can have the same key. The record with the later as_of_s wins.
//
// RECORD_EARLIER_SPARE repeats each record in another table. Otherwise one damaged page could
// destroy a pool's payments together with the only record that shows them to be missing.
#include "node/books/payments/earlier_gaps.h"
#include <string.h>
#include "node/books/miners/merge.h"
#include "node/books/payments/forgotten.h"
#include "node/books/payments/ledger_state.h"

#define KEY_SIZE       (1 + POOL_KEPT_ID_SIZE + 1)
#define VALUE_SIZE_MAX (24 + GAPS_MAX * 32)
#define COPIES         2

struct gaps_record {
    uint8_t key[KEY_SIZE];
    int64_t as_of_s;
    struct gaps gaps;
    // With GAP_LEFT_POOL
    int64_t genesis_s; // 0: unknown
    bool is_doubted;   // the store may lack payments and miners of this pool
};

static const enum record_kind kinds[COPIES] = {RECORD_EARLIER_GAPS, RECORD_EARLIER_SPARE};

static struct gaps_record record_of(enum coin coin, const uint8_t *id, enum gap_cause cause)
{
    struct gaps_record record = {.key = {[0] = (uint8_t)coin, [KEY_SIZE - 1] = (uint8_t)cause}};
    memcpy(record.key + 1, id, POOL_KEPT_ID_SIZE);
    return record;
}

static void record_fields(struct codec *codec, struct gaps_record *record)
{
    codec_i64(codec, "as_of", &record->as_of_s);
    gaps_fields(codec, &record->gaps);
    if (!codec_has_more(codec))
        return;
    codec_i64(codec, "genesis", &record->genesis_s);
    codec_bool(codec, "is_doubted", &record->is_doubted);
}

static void put_record(struct store *store, struct gaps_record *record)
{
    struct buffer value = BUFFER_ON_STACK(VALUE_SIZE_MAX);
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    record_fields(&codec, record);
    for (size_t i = 0; i < COPIES; i++)
        record_put(store, kinds[i], (struct bytes_view){record->key, KEY_SIZE},
                   buffer_view(&value));
}

static bool decode(struct bytes_view value, struct gaps_record *record)
{
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    record_fields(&codec, record);
    return codec_is_done(&codec);
}

// Reads one record at a time, so that the caller may change the store in between.
struct cursor {
    struct store *store;
    enum record_kind kind;
    struct gaps_record record;
    bool has_record, is_late;
};

static bool take_record(void *context, struct bytes_view key, struct bytes_view value)
{
    struct cursor *cursor = context;
    cursor->record = (struct gaps_record){.as_of_s = 0};
    cursor->has_record = key.size == KEY_SIZE && decode(value, &cursor->record);
    if (cursor->has_record)
        memcpy(cursor->record.key, key.data, KEY_SIZE);
    return !cursor->has_record;
}

static bool next_record(struct cursor *cursor)
{
    uint8_t after[KEY_SIZE + 1] = {};
    memcpy(after, cursor->record.key, KEY_SIZE);
    const struct record_walk walk = {.kind = cursor->kind,
                                     .from = {after, cursor->has_record ? sizeof(after) : 0},
                                     .visitor = take_record,
                                     .context = cursor};
    cursor->has_record = false;
    cursor->is_late = record_each(cursor->store, &walk) == FOUND_LATER;
    return cursor->has_record;
}

// Makes the pool's whole time a gap, until blocks close it or a complete store replaces the record.
static void doubt(struct gaps_record *record, enum gap_cause cause)
{
    if (cause == EARLIER_COMPLETE || record->key[KEY_SIZE - 1] != GAP_LEFT_POOL)
        return;
    record->is_doubted = true;
    gaps_add(&record->gaps, &(struct gap){cause, record->genesis_s, record->as_of_s + DISORDER_S});
}

// Saves the record unless the store has a later one. With equal times, a record without is_doubted
// wins. False if a read is pending.
static bool put_if_later(struct store *store, struct gaps_record *record, enum gap_cause lack)
{
    struct gaps_record known = {.as_of_s = 0};
    doubt(record, lack);
    struct buffer value = BUFFER_ON_STACK(VALUE_SIZE_MAX);
    enum found found =
        record_get(store, RECORD_EARLIER_GAPS, (struct bytes_view){record->key, KEY_SIZE}, &value);
    if (found == FOUND_LATER)
        return false;
    if (!decode(buffer_view(&value), &known) || known.as_of_s < record->as_of_s ||
        (known.as_of_s == record->as_of_s && (known.is_doubted || !record->is_doubted)))
        put_record(store, record);
    return true;
}

int64_t earlier_gaps_window_s(const struct pool *pool)
{
    return ((int64_t)pool->window_blocks + EPOCH_LEVELS) * pool->chain->spacing;
}

// Reads the gaps of the earlier ledger. If miners worked there, it adds one for the time after the
// node left, because a pool goes on paying until their work has left the window. False if the store
// cannot be read.
static bool read_left(struct pool_merge *merge, enum coin coin, struct gaps_record *record)
{
    const struct pool *pool = merge->from_pool;
    int64_t window_s = earlier_gaps_window_s(pool);
    int64_t read_until_s = pool->genesis_time;
    record->as_of_s = record->genesis_s = pool->genesis_time;
    enum found miners = record_any(merge->from, RECORD_ADDRESS, RECORD_NO_KEY);
    if (miners == FOUND_LATER || !ledger_read_scanned(merge->from, COIN_OWN, &record->as_of_s) ||
        !ledger_read_scanned(merge->from, coin, &read_until_s))
        return false;
    // A borrower mines on while its scan stands still.
    int64_t last_share_s = miners_merge_last_share_s(merge);
    if (last_share_s > record->as_of_s)
        record->as_of_s = last_share_s;
    if (ledger_read_gaps(merge->from, coin, pool->genesis_time, record->as_of_s, &record->gaps) ==
        FOUND_LATER)
        return false;
    if (miners == FOUND_YES && read_until_s < record->as_of_s + window_s)
        gaps_add(&record->gaps,
                 &(struct gap){GAP_LEFT_POOL, read_until_s, record->as_of_s + window_s});
    return true;
}

bool earlier_gaps_merge(struct pool_merge *merge, const uint8_t id[POOL_KEPT_ID_SIZE],
                        enum gap_cause lack)
{
    struct merge_coin coin;
    bool is_read = true;
    for (size_t i = 0; i < COPIES; i++) {
        struct cursor cursor = {merge->from, .kind = kinds[i]};
        while (next_record(&cursor)) {
            struct gaps_record record = cursor.record;
            if (!pool_merge_coin(merge, record.key[0], &coin))
                continue;
            record.key[0] = (uint8_t)coin.to;
            is_read &= put_if_later(merge->to, &record, lack);
        }
        is_read &= !cursor.is_late;
    }
    for (unsigned i = 0; i < COINS_COUNT; i++) {
        if (!pool_merge_coin(merge, i, &coin))
            continue;
        struct gaps_record record = record_of(coin.to, id, GAP_LEFT_POOL);
        is_read &= read_left(merge, coin.from, &record) && put_if_later(merge->to, &record, lack);
        // That record has all gaps that remain, so empty ones replace the others of this pool.
        for (size_t n = 0; n < 2 && is_read && lack == EARLIER_COMPLETE; n++) {
            struct gaps_record empty = record_of(coin.to, id, n == 0 ? GAP_DAMAGED : GAP_NO_SOLO);
            empty.as_of_s = record.as_of_s;
            is_read = put_if_later(merge->to, &empty, lack);
        }
    }
    return is_read;
}

bool earlier_gaps_renew(struct store *store, enum gap_cause lack)
{
    for (size_t i = 0; i < COPIES; i++) {
        struct cursor cursor = {store, .kind = kinds[i]};
        while (next_record(&cursor)) {
            doubt(&cursor.record, lack);
            put_record(store, &cursor.record);
        }
        if (cursor.is_late)
            return false;
    }
    return true;
}

// The gap of a store whose pool is unknown is stated for the coins of all known pools.
void earlier_gaps_add(struct store *store, const struct pool *pool, const struct pool_kept *kept,
                      enum gap_cause cause, int64_t now_s)
{
    int64_t changed_s = kept->changed_ns / 1000000000;
    struct gap gap = {.cause = cause, .since_s = kept->has_pool ? kept->pool.genesis_time : 0};
    gap.until_s = changed_s > gap.since_s && changed_s < now_s ? changed_s : now_s;
    for (enum coin coin = COIN_OWN; coin < (kept->has_pool ? COINS_COUNT : COINS_RECORDED_MAX);
         coin++) {
        const struct bytes_view key = {&(uint8_t){(uint8_t)coin}, 1};
        const struct chain_params *chain =
            pool_coins_chain(kept->has_pool ? &kept->pool : pool, coin);
        if (chain == nullptr ||
            (coin >= COINS_COUNT && record_any(store, RECORD_EARLIER_GAPS, key) == FOUND_NO))
            continue;
        struct gaps_record record = record_of(pool_coins_number(pool, chain), kept->id, cause);
        record.as_of_s = gap.until_s;
        gaps_add(&record.gaps, &gap);
        put_record(store, &record);
    }
}

bool earlier_gaps_close(struct store *store, const uint8_t id[POOL_KEPT_ID_SIZE])
{
    for (unsigned coin = 0; coin < COINS_RECORDED_MAX; coin++) {
        const struct gaps_record record = record_of(coin, id, GAP_NOT_TAKEN);
        const struct bytes_view key = {record.key, KEY_SIZE};
        enum found found = record_any(store, RECORD_EARLIER_GAPS, key);
        if (found == FOUND_LATER)
            return false;
        for (size_t i = 0; i < COPIES && found == FOUND_YES; i++)
            record_remove(store, kinds[i], key);
    }
    return true;
}

// True if the ledger can close this gap by reading blocks, which works for any pool of its coins.
// It cannot for an unknown pool, whose gap has no beginning. GAP_LEFT_POOL is excluded because it
// reaches into the future, and the node may have moved to another coin by then.
static bool is_for_ledger(const struct gaps_record *record, const struct gap *gap)
{
    return record->key[0] < COINS_COUNT && gap->since_s != 0 && gap->cause != GAP_JOINED_LATER &&
           gap->cause != GAP_NOT_TAKEN && gap->cause != GAP_LEFT_POOL;
}

static void load_record(struct ledger *ledger, struct gaps_record *record)
{
    const struct pool *pool = sharechain_pool(ledger->chain);
    enum coin coin = record->key[0];
    enum gap_cause cause = record->key[KEY_SIZE - 1];
    size_t count = record->gaps.count;
    // If the node has left the current pool and returned, the ledger has the newer state of this
    // record's gaps. But its store may be new, and then has no gaps of the time before the pool
    // began.
    bool is_outdated = memcmp(record->key + 1, pool->id.bytes, POOL_KEPT_ID_SIZE) == 0 &&
                       (cause == GAP_LEFT_POOL || cause == GAP_NO_SOLO);
    struct gap paid = {.since_s = record->genesis_s, record->as_of_s + earlier_gaps_window_s(pool)};
    if (is_outdated && record->is_doubted) // the next change of pool replaces the record
        forgotten_add(ledger->store, paid.since_s, paid.until_s);
    if (coin >= COINS_RECORDED_MAX || pool_coins_chain(pool, coin) == nullptr)
        return;
    if (record->is_doubted)
        gaps_add(&ledger->earlier.forgotten, &paid);
    for (size_t i = count; i-- > 0;) {
        if (is_for_ledger(record, &record->gaps.items[i]) &&
            (!is_outdated || record->gaps.items[i].since_s < pool->genesis_time)) {
            ledger_add_gap(ledger, coin, &record->gaps.items[i]);
            gaps_remove(&record->gaps, i);
        } else if (!is_outdated) {
            gaps_add(&ledger->earlier.gaps[coin], &record->gaps.items[i]);
        }
    }
    if (record->gaps.count < count)
        put_record(ledger->store, record);
}

bool earlier_gaps_load(struct ledger *ledger)
{
    struct cursor cursor = {ledger->store, .kind = RECORD_EARLIER_GAPS};
    while (next_record(&cursor))
        load_record(ledger, &cursor.record);
    return !cursor.is_late;
}
