// Each earlier pool has a record for each coin and cause:
//   RECORD_EARLIER_GAPS   coin || beginning of the pool id || cause -> as of || gaps || genesis
// The record of GAP_LEFT_POOL also has the gaps of the pool's ledger. Earlier releases saved those
// of GAP_NO_SOLO apart, and no genesis. Records pass from store to store with each change of pool,
// so two copies can meet. The one as of the later time counts.
#include "node/books/payments/earlier_gaps.h"
#include <string.h>
#include "node/books/miners/miners_merge.h"
#include "node/books/payments/ledger_state.h"

#define KEY_SIZE       (1 + POOL_KEPT_ID_SIZE + 1)
#define VALUE_SIZE_MAX (24 + GAPS_MAX * 32)

struct gaps_record {
    uint8_t key[KEY_SIZE];
    int64_t as_of_s;
    struct gaps gaps;
    int64_t genesis_s; // with GAP_LEFT_POOL; 0: unknown
};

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
    if (codec_has_more(codec))
        codec_i64(codec, "genesis", &record->genesis_s);
}

static struct bytes_view encode(struct gaps_record *record, uint8_t bytes[VALUE_SIZE_MAX])
{
    struct buffer value;
    buffer_init_fixed(&value, bytes, VALUE_SIZE_MAX);
    struct codec codec = codec_writer(CODEC_PACKED, &value);
    record_fields(&codec, record);
    return (struct bytes_view){bytes, value.size};
}

static bool decode(struct bytes_view value, struct gaps_record *record)
{
    struct codec codec = codec_reader(CODEC_PACKED, value.data, value.size);
    record_fields(&codec, record);
    return codec_is_done(&codec);
}

static void put_if_later(struct pool_merge *merge, struct gaps_record *record)
{
    const struct merge_place place = {.kind = RECORD_EARLIER_GAPS};
    const struct bytes_view key = {record->key, KEY_SIZE};
    uint8_t bytes[VALUE_SIZE_MAX];
    struct gaps_record known = {.as_of_s = 0};
    struct buffer value;
    buffer_init_fixed(&value, bytes, sizeof(bytes));
    if (pool_merge_get(merge, place, key, &value) != FOUND_YES ||
        !decode((struct bytes_view){bytes, value.size}, &known) || known.as_of_s <= record->as_of_s)
        pool_merge_put(merge, place, key, encode(record, bytes));
}

static bool copy_record(void *context, struct bytes_view key, struct bytes_view value)
{
    struct pool_merge *merge = context;
    struct merge_coin coin;
    if (key.size != KEY_SIZE || !pool_merge_coin(merge, key.data[0], &coin))
        return true;
    struct gaps_record record = record_of(coin.to, key.data + 1, key.data[KEY_SIZE - 1]);
    if (decode(value, &record))
        put_if_later(merge, &record);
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
    if (ledger_read_gaps(merge->from, coin, record->as_of_s, &record->gaps) == FOUND_LATER)
        return false;
    if (miners == FOUND_YES && read_until_s < record->as_of_s + window_s)
        gaps_add(&record->gaps,
                 &(struct gap){GAP_LEFT_POOL, read_until_s, record->as_of_s + window_s});
    return true;
}

void earlier_gaps_merge(struct pool_merge *merge, const uint8_t id[POOL_KEPT_ID_SIZE])
{
    struct merge_coin coin;
    pool_merge_each(merge, (struct merge_place){.kind = RECORD_EARLIER_GAPS}, copy_record, merge);
    for (unsigned i = 0; i < COINS_COUNT; i++) {
        if (!pool_merge_coin(merge, i, &coin))
            continue;
        struct gaps_record record = record_of(coin.to, id, GAP_LEFT_POOL);
        if (read_left(merge, coin.from, &record))
            put_if_later(merge, &record);
        else
            merge->result = POOL_MERGE_READ_FAILED;
    }
}

static void put_record(struct store *store, struct gaps_record *record)
{
    uint8_t bytes[VALUE_SIZE_MAX];
    record_put(store, RECORD_EARLIER_GAPS, (struct bytes_view){record->key, KEY_SIZE},
               encode(record, bytes));
}

// The gap of a store whose pool is unknown is stated for the coins of the current one.
void earlier_gaps_add(struct store *store, const struct pool *pool, const struct pool_kept *kept,
                      enum gap_cause cause, int64_t now_s)
{
    int64_t changed_s = kept->changed_ns / 1000000000;
    struct gap gap = {.cause = cause, .since_s = kept->has_pool ? kept->pool.genesis_time : 0};
    gap.until_s = changed_s > gap.since_s && changed_s < now_s ? changed_s : now_s;
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT; coin++) {
        const struct chain_params *chain =
            pool_coins_chain(kept->has_pool ? &kept->pool : pool, coin);
        if (chain == NULL)
            continue;
        struct gaps_record record = record_of(pool_coins_number(pool, chain), kept->id, cause);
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
        if (found == FOUND_YES)
            record_remove(store, RECORD_EARLIER_GAPS, key);
    }
    return true;
}

struct gaps_loading {
    struct ledger *ledger;
    int64_t repaired_s;     // 0: there is no repair
    struct gaps_record due; // the first one with a gap for the ledger; no gaps: there is none
    bool is_late;
};

// The ledger reads the blocks of all pools of its coins. A gap of an unknown pool has no beginning.
// GAP_LEFT_POOL reaches into the future, and the node may have gone on to another coin by then.
static bool is_for_ledger(const struct gaps_record *record, const struct gap *gap)
{
    return record->key[0] < COINS_COUNT && gap->since_s != 0 && gap->cause != GAP_JOINED_LATER &&
           gap->cause != GAP_NOT_TAKEN && gap->cause != GAP_LEFT_POOL;
}

// A repair removes the stamps of intake.c. The payments of a pool are then read again if the ledger
// can do that. Otherwise they are a gap until its store is taken in again.
static void doubt_pool(struct gaps_loading *loading, const struct gaps_record *record)
{
    struct ledger *ledger = loading->ledger;
    enum coin coin = record->key[0];
    enum found taken = record_any(ledger->store, RECORD_TAKEN,
                                  (struct bytes_view){record->key + 1, POOL_KEPT_ID_SIZE});
    bool is_readable = coin < COINS_COUNT && record->genesis_s != 0;
    loading->is_late |= taken == FOUND_LATER;
    if (is_readable && loading->repaired_s != 0)
        gaps_add(&ledger->books[coin].gaps,
                 &(struct gap){GAP_DAMAGED, record->genesis_s, loading->repaired_s});
    if (!is_readable && taken == FOUND_NO)
        gaps_add(&ledger->earlier.gaps[coin],
                 &(struct gap){GAP_NOT_TAKEN, record->genesis_s, record->as_of_s + DISORDER_S});
    if (taken == FOUND_NO)
        gaps_add(
            &ledger->earlier.forgotten,
            &(struct gap){.since_s = record->genesis_s,
                          record->as_of_s + earlier_gaps_window_s(sharechain_pool(ledger->chain))});
}

static bool load_record(void *context, struct bytes_view key, struct bytes_view value)
{
    struct gaps_loading *loading = context;
    struct ledger *ledger = loading->ledger;
    struct gaps_record record = {.as_of_s = 0};
    if (key.size != KEY_SIZE || key.data[0] >= COINS_RECORDED_MAX ||
        pool_coins_chain(sharechain_pool(ledger->chain), key.data[0]) == NULL ||
        !decode(value, &record))
        return true;
    memcpy(record.key, key.data, KEY_SIZE);
    enum gap_cause cause = record.key[KEY_SIZE - 1];
    // If the node has left the current pool and returned, the ledger has the newer state of these.
    if (memcmp(record.key + 1, sharechain_pool(ledger->chain)->id.bytes, POOL_KEPT_ID_SIZE) == 0 &&
        (cause == GAP_LEFT_POOL || cause == GAP_NO_SOLO))
        return true;
    if (cause == GAP_LEFT_POOL)
        doubt_pool(loading, &record);
    for (size_t i = 0; i < record.gaps.count; i++) {
        if (is_for_ledger(&record, &record.gaps.items[i]))
            loading->due = record;
        else
            gaps_add(&ledger->earlier.gaps[record.key[0]], &record.gaps.items[i]);
    }
    return loading->due.gaps.count == 0;
}

static void hand_over(struct ledger *ledger, struct gaps_record *record)
{
    for (size_t i = record->gaps.count; i > 0; i--) {
        if (!is_for_ledger(record, &record->gaps.items[i - 1]))
            continue;
        ledger_add_gap(ledger, record->key[0], &record->gaps.items[i - 1]);
        gaps_remove(&record->gaps, i - 1);
    }
    // An empty record could replace a new one at the next merge.
    if (record->gaps.count > 0 || record->key[KEY_SIZE - 1] == GAP_LEFT_POOL)
        put_record(ledger->store, record);
    else
        record_remove(ledger->store, RECORD_EARLIER_GAPS,
                      (struct bytes_view){record->key, KEY_SIZE});
}

bool earlier_gaps_load(struct ledger *ledger, int64_t repaired_s)
{
    for (;;) {
        struct gaps_loading loading = {ledger, .repaired_s = repaired_s};
        const struct record_walk walk = {
            .kind = RECORD_EARLIER_GAPS, .visitor = load_record, .context = &loading};
        if (record_each(ledger->store, &walk) == FOUND_LATER || loading.is_late)
            return false;
        if (loading.due.gaps.count == 0)
            break;
        // A damaged store has also held the payments of the pools before its own.
        if (repaired_s == 0 && loading.due.key[KEY_SIZE - 1] == GAP_DAMAGED)
            repaired_s = loading.due.gaps.items[0].until_s;
        hand_over(ledger, &loading.due);
    }
    for (enum coin coin = COIN_OWN; coin < COINS_COUNT && repaired_s != 0; coin++)
        ledger_store_progress(ledger, &ledger->books[coin], PROGRESS_GAPS);
    return true;
}
