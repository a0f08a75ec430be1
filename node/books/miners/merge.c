//   RECORD_MINED_HERE     script                            -> enum mined_mark; nothing if unknown
//   RECORD_EARLIER_WORK   coin || key of RECORD_WORK_DAY    -> the work for a coin of earlier pools
//   RECORD_WORK_ADDED     pool id                           -> nothing; see miners_merge
#include "node/books/miners/merge.h"
#include <string.h>
#include "node/books/miners/miner_book_parts.h"
#include "node/books/miners/work_list.h"

static const struct merge_place mined_here = {.kind = RECORD_MINED_HERE};

static bool has_mined(struct pool_merge *merge, struct bytes_view script)
{
    uint8_t mark = MINED_AS_GUEST;
    struct buffer value = buffer_init_fixed(&mark, 1);
    return pool_merge_get(merge, mined_here, script, &value) != FOUND_NO && mark != MINED_NOTHING;
}

// The mark of an address that has mined is replaced only by that of the owner.
static bool add_mark(void *merge, struct bytes_view script, struct bytes_view mark)
{
    if ((mark.size > 0 && mark.data[0] == MINED_AS_OWNER) || !has_mined(merge, script))
        pool_merge_put(merge, mined_here, script, mark);
    return true;
}

static bool add_address(void *merge, struct bytes_view script, struct bytes_view value)
{
    const struct saved_address saved = miner_book_read_address(value);
    uint8_t mark = saved.origin == ORIGIN_GUEST ? MINED_AS_GUEST : MINED_AS_OWNER;
    if (!saved.is_counted && !has_mined(merge, script))
        mark = MINED_NOTHING;
    return add_mark(merge, script, (struct bytes_view){&mark, 1});
}

static bool see_last_share(void *context, struct bytes_view, struct bytes_view value)
{
    int64_t *last_s = context, share_s = wall_seconds(miner_book_read_address(value).share_at);
    *last_s = share_s > *last_s ? share_s : *last_s;
    return true;
}

int64_t miners_merge_last_share_s(struct pool_merge *merge)
{
    int64_t last_s = 0;
    pool_merge_each(merge, (struct merge_place){.kind = RECORD_ADDRESS}, see_last_share, &last_s);
    return last_s;
}

struct days_merge {
    struct pool_merge *merge;
    struct merge_coin coin;
    struct work_days *earlier;
    bool adds;
};

static struct merge_place days_of(enum coin coin)
{
    return coin == COIN_OWN ? (struct merge_place){.kind = RECORD_WORK_DAY}
                            : (struct merge_place){RECORD_EARLIER_WORK, true, coin};
}

// Opens the work of a store, and turns its whole log into remainders (work_records.h). nullptr
// after a failure.
static struct work_days *open_days(struct pool_merge *merge, const struct env *env,
                                   struct store *store)
{
    if (merge->result != POOL_MERGE_OK)
        return nullptr;
    struct work_days *days = work_days_new(env, store);
    if (days == nullptr) {
        merge->result = POOL_MERGE_READ_FAILED;
        return nullptr;
    }
    for (struct work_address *address = TAILQ_FIRST(&days->table.all); address != nullptr;
         address = TAILQ_NEXT(address, in_all))
        work_days_close_days(days, address);
    return days;
}

// Writes all logged work of the store in use into its day records.
static void settle_own(struct pool_merge *merge, const struct env *env)
{
    struct work_days *days = open_days(merge, env, merge->to);
    while (days != nullptr && merge->result == POOL_MERGE_OK &&
           !work_records_is_settled(days->records)) {
        if (!work_records_settle(days->records))
            merge->result = POOL_MERGE_READ_FAILED;
    }
    work_days_free(days);
}

// Leaves the work by which each worker of `more` exceeds that of `known`.
static void subtract(struct work_list *more, const struct work_list *known)
{
    size_t kept = 0, at = 0;
    for (size_t i = 0; i < more->count; i++) {
        struct worker_work work = more->items[i];
        while (at < known->count && strcmp(known->items[at].name, work.name) < 0)
            at++;
        if (at < known->count && strcmp(known->items[at].name, work.name) == 0)
            work.shares -= known->items[at].shares;
        if (work.shares > 0)
            more->items[kept++] = work;
    }
    more->count = kept;
}

// The day keeps its mark, which refers to the log of the store in use.
static bool merge_day(void *context, struct bytes_view key, struct bytes_view value)
{
    const struct days_merge *days = context;
    struct work_list more = {}, day = {};
    struct work_key place;
    uint64_t mark = 0;
    if (days->coin.from != COIN_OWN || !work_key_decode(key, &place))
        work_list_decode(&more, value);
    else if (work_days_read(days->earlier, &place.payout, place.day, &more) == FOUND_LATER)
        days->merge->result = POOL_MERGE_READ_FAILED;
    struct buffer record = buffer_init(SIZE_MAX);
    if (pool_merge_get(days->merge, days_of(days->coin.to), key, &record) == FOUND_YES) {
        work_list_decode(&day, buffer_view(&record));
        mark = work_list_decode_mark(buffer_view(&record));
    }
    if (!days->adds)
        subtract(&more, &day);
    work_list_add(&day, &more);
    buffer_reset(&record);
    work_list_encode(&day, (struct bytes_view){nullptr, 0}, mark, &record);
    if (more.count > 0)
        pool_merge_put(days->merge, days_of(days->coin.to), key, buffer_view(&record));
    buffer_clear(&record);
    work_list_clear(&more);
    work_list_clear(&day);
    return true;
}

// Merges a day that exists only as a remainder. If the day also has a record, merge_day has already
// merged both.
static bool merge_remainder(void *context, struct bytes_view key, struct bytes_view value)
{
    const struct days_merge *days = context;
    struct buffer record = buffer_init(SIZE_MAX);
    if (pool_merge_get_earlier(days->merge, days_of(COIN_OWN), key, &record) == FOUND_NO)
        merge_day(context, key, value);
    buffer_clear(&record);
    return true;
}

// True only the first time for a pool. The mark precedes the work, so that no crash adds it twice.
static bool begin_adding(struct pool_merge *merge)
{
    const struct merge_place marks = {.kind = RECORD_WORK_ADDED};
    const struct hash256 *id = &merge->from_pool->id;
    const struct bytes_view key = {id->bytes, sizeof(id->bytes)};
    struct buffer value = buffer_init(0);
    if (hash_equal(id, &merge->to_pool->id) ||
        pool_merge_get(merge, marks, key, &value) != FOUND_NO)
        return false;
    pool_merge_put(merge, marks, key, RECORD_NO_KEY);
    return true;
}

// If both stores have work of a worker on the same day, the larger amount normally wins: a store
// that has imported another one counts on from the imported work. The amounts are added only if the
// stores are separate.
void miners_merge(struct pool_merge *merge, const struct env *env, bool is_separate)
{
    settle_own(merge, env);
    struct days_merge days = {.merge = merge, .earlier = open_days(merge, env, merge->from)};
    if (days.earlier == nullptr)
        return;
    days.adds = is_separate && begin_adding(merge);
    pool_merge_kind(merge, RECORD_WORK_ADDED);
    // First, so that a guest's login does not hide that the owner has used an address before.
    pool_merge_each(merge, mined_here, add_mark, merge);
    pool_merge_each(merge, (struct merge_place){.kind = RECORD_ADDRESS}, add_address, merge);
    for (unsigned i = 0; i < COINS_RECORDED_MAX; i++) {
        if (!pool_merge_coin(merge, i, &days.coin) || chain_params_is_aux(days.coin.chain))
            continue;
        pool_merge_each(merge, days_of(days.coin.from), merge_day, &days);
        if (days.coin.from == COIN_OWN)
            work_records_each_remainder(days.earlier->records, merge_remainder, &days);
    }
    work_days_free(days.earlier);
}
