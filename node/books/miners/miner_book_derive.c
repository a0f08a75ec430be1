// Derives what the store lacks from the loaded records: the histories of the last hour, those of
// the whole node, and the best share in the records of earlier releases.
#include <stdio.h>
#include "node/books/miners/miner_book_parts.h"

static bool has_bucket(const struct history *history, int64_t number)
{
    return history->buckets != NULL && number <= history->number &&
           number > history->number - history->count && number >= 0;
}

static int64_t clamp(int64_t value, int64_t low, int64_t high)
{
    return value < low ? low : value > high ? high : value;
}

// Spreads each bucket of the day evenly over the time in which the address has mined. A short stop
// of the node thus stays visible.
static void derive_hour(struct payout_group *group, struct now now)
{
    const struct history *day = &group->histories[MINER_DAY];
    struct history *hour = &group->hour;
    int64_t first_s = (now.wall.ms - (now.mono.ms - group->tally.rate.started.ms)) / 1000;
    int64_t last_s = wall_seconds(group->tally.share_at) + 1;
    hour->number = wall_seconds(now.wall) / hour->length_s;
    for (int64_t number = hour->number - hour->count + 1; number <= hour->number; number++) {
        int64_t at = number * hour->length_s, wide = at / day->length_s;
        int64_t begin = clamp(first_s, wide * day->length_s, (wide + 1) * day->length_s);
        int64_t end = clamp(last_s, begin, (wide + 1) * day->length_s);
        int64_t from = clamp(at, begin, end) - begin;
        int64_t to = clamp(at + hour->length_s, begin, end) - begin;
        if (from == to || number < 0 || !has_bucket(day, wide))
            continue;
        const struct bucket whole = history_get(day, wide);
        int64_t length = end - begin;
        history_set(hour, number,
                    (struct bucket){
                        .hashes = whole.hashes * (float)(to - from) / (float)length,
                        .accepted = (uint32_t)(whole.accepted * to / length -
                                               whole.accepted * from / length),
                        .rejected = (uint32_t)(whole.rejected * to / length -
                                               whole.rejected * from / length),
                    });
    }
}

static void add_history(struct history *sum, const struct history *part)
{
    for (int64_t number = sum->number - sum->count + 1; number <= sum->number; number++) {
        if (has_bucket(part, number))
            history_add_bucket(sum, number, history_get(part, number));
    }
}

static void derive_best(struct payout_group *group)
{
    struct best_share share = {group->tally.best_difficulty, group->tally.best_at, ""};
    struct worker_walk walk = worker_order_walk(&group->workers, 0);
    for (const struct worker *worker; (worker = worker_order_next(&walk)) != NULL;) {
        if (worker->tally.best_difficulty >= share.difficulty)
            snprintf(share.worker, sizeof(share.worker), "%s", worker->entry->name);
    }
    best_shares_add(&group->best, &share);
}

void miner_book_derive(struct miner_book *book, struct now now)
{
    struct payout_group *whole = book->whole;
    whole->hour.number = wall_seconds(now.wall) / whole->hour.length_s;
    for (size_t i = 0; i < 2; i++)
        whole->histories[i].number = wall_seconds(book->loaded.wall) / whole->histories[i].length_s;
    for (size_t i = 0; i < book->groups_count; i++) {
        struct payout_group *group = book->groups[i];
        if (group->best.count == 0)
            derive_best(group);
        derive_hour(group, now);
        add_history(&whole->hour, &group->hour);
        add_history(&whole->histories[MINER_DAY], &group->histories[MINER_DAY]);
        add_history(&whole->histories[MINER_WEEK], &group->histories[MINER_WEEK]);
        whole->tally.rate.started = mono_min(whole->tally.rate.started, group->tally.rate.started);
    }
}
