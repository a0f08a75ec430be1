#include "node/api/notify/watch_workers.h"
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include "node/base/map.h"
#include "node/base/memory.h"
#include "node/coin/script.h"

// After an outage of the node, miners return from their backup pools one by one: they have this
// multiple of the limit.
#define RETURN_FACTOR 3
#define SAVED_MAX     20000
// A worker whose power costs more than it earns is profitable again from this margin on.
#define PROFIT_FACTOR 1.1

enum trouble { AWAY, LOW, REJECTS, COST, TROUBLES_COUNT };

// FOUND and ENDED last for a while, to collect workers with the same trouble into one event.
enum stage { QUIET, FOUND, NOTIFIED, ENDED };

struct watched {
    struct hash256 key;
    struct script payout;
    char name[NOTIFY_NAME_SIZE];
    struct {
        enum stage stage;
        struct mono_time since;
    } troubles[TROUBLES_COUNT];
    struct wall_time stopped_at, returned_at;
    bool is_after_outage;
    double hashrate, usual, rejected_part, income, cost;
    uint64_t look; // number of the last look that found the worker
};

struct watch_workers {
    notify_happened *happened;
    void *context;
    struct map *watched; // only workers with a trouble
    uint64_t look;
    struct wall_time began_at; // what happened before is no news
    struct mono_time serving_since;
    bool is_serving;
    bool has_changed;
};

// Arguments of a look.
struct workers_check {
    struct watch_workers *watch;
    int64_t away_ms;
    struct now now;
};

struct watch_workers *watch_workers_new(const struct env *env, notify_happened *happened,
                                        void *context, struct now now)
{
    struct watch_workers *watch = memory_new(1, sizeof(*watch));
    watch->happened = happened;
    watch->context = context;
    watch->began_at = now.wall;
    watch->watched = map_new(env);
    return watch;
}

void watch_workers_free(struct watch_workers *watch)
{
    size_t cursor = 0;
    struct hash256 key;
    void *watched;
    if (watch == NULL)
        return;
    while (map_next(watch->watched, &cursor, &key, &watched))
        free(watched);
    map_free(watch->watched);
    free(watch);
}

static struct watched *add(struct watch_workers *watch, const struct script *payout,
                           const char *name)
{
    struct watched *watched = memory_new(1, sizeof(*watched));
    watched->key = worker_key(payout, name);
    watched->payout = *payout;
    snprintf(watched->name, sizeof(watched->name), "%s", name);
    free(map_set(watch->watched, &watched->key, watched));
    return watched;
}

struct condition {
    bool is_bad, is_good; // neither: unknown for now
};

// Time without work counts from the end of an outage of the node on.
static bool is_away(const struct workers_check *look, const struct notify_worker *worker)
{
    const struct watch_workers *watch = look->watch;
    int64_t away_ms = look->now.wall.ms - worker->stopped_at.ms;
    int64_t served_ms = look->now.mono.ms - watch->serving_since.ms;
    bool is_after_outage = away_ms >= served_ms;
    int64_t limit_ms = is_after_outage ? RETURN_FACTOR * look->away_ms : look->away_ms;
    int64_t counted_ms = is_after_outage ? served_ms : away_ms;
    // The second half of the limit collects others.
    return !worker->is_mining && worker->stopped_at.ms >= watch->began_at.ms &&
           counted_ms >= limit_ms - look->away_ms / 2;
}

static void advance(struct watched *watched, enum trouble trouble, struct condition condition,
                    struct now now)
{
    enum stage stage = watched->troubles[trouble].stage;
    bool is_notified = stage == NOTIFIED || stage == ENDED;
    enum stage if_notified = condition.is_good ? ENDED : NOTIFIED;
    enum stage if_not = condition.is_bad ? FOUND : QUIET;
    enum stage next = is_notified ? if_notified : if_not;
    if (next == stage)
        return;
    watched->troubles[trouble].stage = next;
    watched->troubles[trouble].since = now.mono;
    if (next == ENDED)
        watched->returned_at = now.wall;
}

static void copy_figures(struct watched *watched, const struct notify_worker *worker,
                         const struct workers_check *look)
{
    if (!worker->is_mining) {
        watched->stopped_at = worker->stopped_at;
        watched->is_after_outage = look->now.wall.ms - worker->stopped_at.ms >=
                                   look->now.mono.ms - look->watch->serving_since.ms;
    }
    watched->hashrate = worker->hashrate;
    watched->rejected_part = worker->rejected_part;
    watched->income = worker->income;
    watched->cost = worker->cost;
    bool is_notified =
        watched->troubles[LOW].stage == NOTIFIED || watched->troubles[LOW].stage == ENDED;
    if (!is_notified)
        watched->usual = worker->usual;
}

static void see(void *visitor, const struct notify_worker *worker)
{
    const struct workers_check *look = visitor;
    struct watch_workers *watch = look->watch;
    struct condition conditions[TROUBLES_COUNT];
    bool is_mining = worker->is_mining;
    conditions[AWAY] = (struct condition){is_away(look, worker), is_mining};
    conditions[LOW] = (struct condition){is_mining && worker->is_low,
                                         is_mining && worker->is_checked && !worker->is_low};
    conditions[REJECTS] =
        (struct condition){is_mining && worker->has_rejects, is_mining && !worker->has_rejects};
    conditions[COST] = (struct condition){is_mining && worker->income < worker->cost,
                                          is_mining && worker->cost > 0 &&
                                              worker->income > PROFIT_FACTOR * worker->cost};
    bool is_bad = false;
    for (int i = 0; i < TROUBLES_COUNT; i++)
        is_bad = is_bad || conditions[i].is_bad;
    if (!is_bad && map_count(watch->watched) == 0)
        return; // the usual case
    struct hash256 key = worker_key(worker->payout, worker->name);
    struct watched *watched = map_find(watch->watched, &key);
    if (watched == NULL && is_bad)
        watched = add(watch, worker->payout, worker->name);
    if (watched == NULL)
        return;
    watched->look = watch->look;
    copy_figures(watched, worker, look);
    // A connection alone is no work.
    conditions[AWAY].is_good = worker->is_mining && worker->share_at.ms > watched->stopped_at.ms;
    for (int i = 0; i < TROUBLES_COUNT; i++)
        advance(watched, (enum trouble)i, conditions[i], look->now);
}

static struct notify_fact fact_of(const struct watched *watched, enum trouble trouble)
{
    struct notify_fact fact = {.payout = watched->payout,
                               .since = watched->stopped_at,
                               .until = watched->returned_at,
                               .is_after_outage = watched->is_after_outage,
                               .value = watched->hashrate,
                               .usual = watched->usual};
    memcpy(fact.name, watched->name, sizeof(fact.name));
    if (trouble == REJECTS)
        fact.value = watched->rejected_part;
    if (trouble == COST) {
        fact.value = watched->income;
        fact.usual = watched->cost;
    }
    return fact;
}

// Whether any worker has been in this stage for `wait_ms`.
static bool is_group_due(const struct watch_workers *watch, enum trouble trouble, enum stage stage,
                         struct mono_time before)
{
    size_t cursor = 0;
    struct hash256 key;
    void *at;
    while (map_next(watch->watched, &cursor, &key, &at)) {
        const struct watched *watched = at;
        if (watched->troubles[trouble].stage == stage &&
            watched->troubles[trouble].since.ms <= before.ms)
            return true;
    }
    return false;
}

static const struct {
    enum notify_kind found, ended;
    bool reports_end;
} kinds[TROUBLES_COUNT] = {
    [AWAY] = {NOTIFY_WORKER_AWAY, NOTIFY_WORKER_BACK, true},
    [LOW] = {NOTIFY_WORKER_LOW, NOTIFY_WORKER_USUAL, true},
    [REJECTS] = {NOTIFY_WORKER_REJECTS, NOTIFY_WORKER_REJECTS, false},
    [COST] = {NOTIFY_WORKER_UNPROFITABLE, NOTIFY_WORKER_UNPROFITABLE, false},
};

// Reports all workers in this stage, if the first of them has waited long enough.
static void notify_group(const struct workers_check *look, enum trouble trouble, enum stage stage,
                         int64_t wait_ms)
{
    struct watch_workers *watch = look->watch;
    size_t cursor = 0, count = 0;
    struct hash256 key;
    void *at;
    if (!is_group_due(watch, trouble, stage, mono_after(look->now.mono, -wait_ms)))
        return;
    struct notify_fact *facts = memory_new(map_count(watch->watched), sizeof(*facts));
    while (map_next(watch->watched, &cursor, &key, &at)) {
        struct watched *watched = at;
        if (watched->troubles[trouble].stage != stage)
            continue;
        // A lower hashrate becomes the usual one after a day: that is no recovery.
        bool is_news =
            trouble != LOW || stage != ENDED || watched->hashrate > watched->usual * 2 / 3;
        if (is_news)
            facts[count++] = fact_of(watched, trouble);
        bool is_notified = watched->troubles[trouble].stage == FOUND;
        watched->troubles[trouble].stage = is_notified ? NOTIFIED : QUIET;
        watched->troubles[trouble].since = look->now.mono;
        if (trouble == AWAY && is_notified) // no news about a machine that is off
            watched->troubles[LOW].stage = watched->troubles[REJECTS].stage = QUIET;
    }
    struct notify_event event = {.kind =
                                     stage == FOUND ? kinds[trouble].found : kinds[trouble].ended,
                                 .at = look->now.wall,
                                 .facts = facts,
                                 .count = count};
    if (count > 0 && (stage == FOUND || kinds[trouble].reports_end))
        watch->happened(watch->context, &event);
    watch->has_changed = true;
    free(facts);
}

// Removes workers without trouble, and those that the node has forgotten.
static void drop_quiet(struct watch_workers *watch)
{
    size_t cursor = 0;
    struct hash256 key;
    void *at;
    while (map_next(watch->watched, &cursor, &key, &at)) {
        struct watched *watched = at;
        bool is_quiet = watched->look != watch->look;
        if (!is_quiet)
            is_quiet =
                watched->troubles[AWAY].stage == QUIET && watched->troubles[LOW].stage == QUIET &&
                watched->troubles[REJECTS].stage == QUIET && watched->troubles[COST].stage == QUIET;
        if (is_quiet)
            free(map_remove(watch->watched, &watched->key));
    }
}

void watch_workers_look(struct watch_workers *watch, const struct notify_source *source,
                        int64_t away_ms, struct now now)
{
    struct workers_check look = {watch, away_ms, now};
    bool was_serving = watch->is_serving;
    watch->is_serving = source->is_serving(source->context);
    if (!watch->is_serving)
        return;
    if (!was_serving)
        watch->serving_since = now.mono;
    watch->look++;
    source->each_worker(source->context, see, &look);
    for (int i = 0; i < TROUBLES_COUNT; i++) {
        notify_group(&look, (enum trouble)i, FOUND, away_ms / 2);
        notify_group(&look, (enum trouble)i, ENDED, away_ms / 5);
    }
    drop_quiet(watch);
}

bool watch_workers_has_changed(struct watch_workers *watch)
{
    bool has_changed = watch->has_changed;
    watch->has_changed = false;
    return has_changed;
}

static unsigned notified_bits(const struct watched *watched)
{
    unsigned bits = 0;
    for (unsigned i = 0; i < TROUBLES_COUNT; i++) {
        enum stage stage = watched->troubles[i].stage;
        bits |= stage == NOTIFIED || stage == ENDED ? 1u << i : 0;
    }
    return bits;
}

void watch_workers_save(const struct watch_workers *watch, struct buffer *out)
{
    size_t cursor = 0, count = 0;
    struct hash256 key;
    void *at;
    write_u64(out, (uint64_t)watch->began_at.ms);
    while (count < SAVED_MAX && map_next(watch->watched, &cursor, &key, &at)) {
        const struct watched *watched = at;
        if (notified_bits(watched) == 0)
            continue;
        count++;
        write_u8(out, (uint8_t)notified_bits(watched));
        write_u8(out, watched->payout.size);
        write_bytes(out, watched->payout.bytes, watched->payout.size);
        write_u8(out, (uint8_t)strlen(watched->name));
        write_text(out, watched->name);
        write_u64(out, (uint64_t)watched->stopped_at.ms);
        write_double(out, watched->usual);
    }
    write_u8(out, 0);
}

void watch_workers_load(struct watch_workers *watch, struct reader *reader, struct now now)
{
    watch->began_at.ms = (int64_t)read_u64(reader);
    for (unsigned bits; (bits = read_u8(reader)) != 0 && !reader->failed;) {
        struct script payout = {.size = 0};
        char name[NOTIFY_NAME_SIZE] = "";
        size_t size = read_u8(reader);
        const uint8_t *bytes = read_view(reader, size);
        bool is_valid = bytes != NULL && script_from_bytes(&payout, bytes, size);
        size = read_u8(reader);
        if (size < sizeof(name))
            read_bytes(reader, name, size);
        struct wall_time stopped_at = {(int64_t)read_u64(reader)};
        double usual = read_double(reader);
        if (reader->failed || !is_valid || size >= sizeof(name))
            return;
        struct watched *watched = add(watch, &payout, name);
        for (unsigned i = 0; i < TROUBLES_COUNT; i++) {
            watched->troubles[i].stage = (bits & 1u << i) != 0 ? NOTIFIED : QUIET;
            watched->troubles[i].since = now.mono;
        }
        watched->stopped_at = stopped_at;
        watched->usual = usual;
    }
}
