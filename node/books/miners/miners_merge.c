//   RECORD_MINED_HERE     script                            -> 1; nothing if it may be a guest's
//   RECORD_EARLIER_WORK   coin || key of RECORD_WORK_DAY    -> the work for a coin of earlier pools
//   RECORD_WORK_ADDED     pool id                           -> nothing; see miners_merge
#include "node/books/miners/miners_merge.h"
#include <string.h>
#include "node/books/miners/miner_book_parts.h"
#include "node/books/miners/work_list.h"

static bool add_address(void *merge, struct bytes_view script, struct bytes_view value)
{
    static const uint8_t is_owner = 1;
    const struct merge_place place = {.kind = RECORD_MINED_HERE};
    if (miner_book_read_origin(value) == ORIGIN_GUEST)
        pool_merge_add(merge, place, script, RECORD_NO_KEY);
    else
        pool_merge_put(merge, place, script, (struct bytes_view){&is_owner, 1});
    return true;
}

static bool see_last_share(void *context, struct bytes_view script, struct bytes_view value)
{
    int64_t *last_s = context, share_s = wall_seconds(miner_book_read_share_at(value));
    (void)script;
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
    bool adds;
};

static struct merge_place days_of(enum coin coin)
{
    return coin == COIN_OWN ? (struct merge_place){.kind = RECORD_WORK_DAY}
                            : (struct merge_place){RECORD_EARLIER_WORK, true, coin};
}

// Adds the work of a record, in the store in use or in the earlier one.
static void add_record(struct pool_merge *merge, bool is_own, struct merge_place place,
                       struct bytes_view key, struct work_list *list)
{
    struct buffer value;
    struct work_list part = {0};
    buffer_init(&value, SIZE_MAX);
    enum found found = is_own ? pool_merge_get(merge, place, key, &value)
                              : pool_merge_get_earlier(merge, place, key, &value);
    if (found == FOUND_YES)
        work_list_decode(&part, (struct bytes_view){value.data, value.size});
    work_list_add(list, &part);
    work_list_clear(&part);
    buffer_clear(&value);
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

// The rest of a day (work_records.h) counts on both sides, and stays as it is.
static bool merge_day(void *context, struct bytes_view key, struct bytes_view value)
{
    const struct days_merge *days = context;
    const struct merge_place rests = {.kind = RECORD_WORK_REST};
    struct work_list more = {0}, day = {0}, rest = {0};
    struct buffer merged;
    (void)value;
    add_record(days->merge, false, days_of(days->coin.from), key, &more);
    if (days->coin.from == COIN_OWN)
        add_record(days->merge, false, rests, key, &more);
    add_record(days->merge, true, days_of(days->coin.to), key, &day);
    if (days->coin.to == COIN_OWN)
        add_record(days->merge, true, rests, key, &rest);
    if (!days->adds) {
        subtract(&more, &day);
        subtract(&more, &rest);
    }
    work_list_add(&day, &more);
    buffer_init(&merged, SIZE_MAX);
    work_list_encode(&day, &merged);
    if (more.count > 0)
        pool_merge_put(days->merge, days_of(days->coin.to), key,
                       (struct bytes_view){merged.data, merged.size});
    buffer_clear(&merged);
    work_list_clear(&more);
    work_list_clear(&day);
    work_list_clear(&rest);
    return true;
}

// True only the first time for a pool. The mark precedes the work, so that no crash adds it twice.
static bool begin_adding(struct pool_merge *merge)
{
    const struct merge_place marks = {.kind = RECORD_WORK_ADDED};
    const struct hash256 *id = &merge->from_pool->id;
    const struct bytes_view key = {id->bytes, sizeof(id->bytes)};
    struct buffer value;
    buffer_init(&value, 0);
    if (hash_equal(id, &merge->to_pool->id) ||
        pool_merge_get(merge, marks, key, &value) != FOUND_NO)
        return false;
    pool_merge_put(merge, marks, key, RECORD_NO_KEY);
    return true;
}

// A store that has taken in another one goes on counting from that work, so the larger number of a
// worker includes the smaller. Only separate stores have different parts of a day.
void miners_merge(struct pool_merge *merge, bool is_separate)
{
    struct days_merge days = {.merge = merge, .adds = is_separate && begin_adding(merge)};
    pool_merge_kind(merge, RECORD_WORK_ADDED);
    pool_merge_each(merge, (struct merge_place){.kind = RECORD_ADDRESS}, add_address, merge);
    for (unsigned i = 0; i < COINS_RECORDED_MAX; i++) {
        if (!pool_merge_coin(merge, i, &days.coin) || chain_params_is_aux(days.coin.chain))
            continue;
        pool_merge_each(merge, days_of(days.coin.from), merge_day, &days);
        if (days.coin.from == COIN_OWN)
            pool_merge_each(merge, (struct merge_place){.kind = RECORD_WORK_REST}, merge_day,
                            &days);
    }
}
