#include "node/mining/upstream/fallback.h"

#define RELAPSE_MS   3600000 // A return that lasts less is a relapse.
#define RELAPSES_MAX 4
#define LONG_AGO_MS  (INT64_MIN / 2)
#define BATCHES      8
#define BATCH_LEAST  8

void fallback_init(struct fallback *fallback, struct mono_time now)
{
    *fallback = (struct fallback){.since = now, .returned_at = {LONG_AGO_MS}};
}

void fallback_set_work(struct fallback *fallback, bool has_work, struct mono_time now)
{
    if (fallback->has_work == has_work)
        return;
    fallback->has_lost_work |= !has_work;
    fallback->has_work = has_work;
    fallback->since = now;
}

void fallback_expect_none(struct fallback *fallback, struct mono_time now)
{
    struct mono_time long_ago = {now.ms - fallback->after_ms};
    if (!fallback->has_work)
        fallback->since = mono_min(fallback->since, long_ago);
}

void fallback_count_lost_time(struct fallback *fallback, int64_t ms)
{
    if (!fallback->has_work)
        fallback->since.ms -= ms;
}

void fallback_call_back(struct fallback *fallback)
{
    fallback->is_away = false;
    fallback->returned_at.ms = LONG_AGO_MS;
}

struct mono_time fallback_deadline(const struct fallback *fallback)
{
    if (fallback->has_work != fallback->is_away)
        return MONO_NEVER;
    return mono_after(fallback->since, fallback->is_away ? fallback->back_ms << fallback->relapses
                                                         : fallback->after_ms);
}

void fallback_decide(struct fallback *fallback, bool is_served_there, struct mono_time now)
{
    bool is_due = fallback_deadline(fallback).ms <= now.ms;
    if (!fallback->is_away && is_due) {
        bool has_failed = now.ms - fallback->returned_at.ms < RELAPSE_MS;
        fallback->is_away = true;
        if (!has_failed)
            fallback->relapses = 0;
        else if (fallback->relapses < RELAPSES_MAX)
            fallback->relapses++;
    } else if (fallback->is_away && fallback->has_work && (is_due || !is_served_there)) {
        fallback->is_away = false;
        if (is_served_there && fallback->has_lost_work)
            fallback->returned_at = now;
    }
}

size_t fallback_batch(size_t miners)
{
    size_t batch = miners / BATCHES;
    return batch < BATCH_LEAST ? BATCH_LEAST : batch;
}
