// The charts of workers, into which the log of work is merged. Only a request reads them.
//
//   RECORD_WORKER_CHART     be32 quarter || key of the worker -> a version, and periods with shares
//   RECORD_WORKER_HISTORY   key of the worker -> the rings of earlier releases
//
// A record has a quarter of a day, counted from 1970, because each merge writes the newest anew.
// After the next day, the periods of a day merge into hours; after a week they are removed. Rings
// are never written: a chart adds them to the newer shares until they are a week old.
#ifndef SHOAL_NODE_BOOKS_MINERS_WORK_CHART_H
#define SHOAL_NODE_BOOKS_MINERS_WORK_CHART_H

#include "node/books/miners/work_log.h"

#define CHART_DAY_STEPS     144
#define CHART_WEEK_STEPS    168
#define WORKER_KEY_SIZE_MAX (1 + SCRIPT_SIZE_MAX + LIMIT_WORKER_NAME)

// size of script || script || name
struct stored_key {
    uint8_t bytes[WORKER_KEY_SIZE_MAX];
    size_t size;
};
struct stored_key stored_key_of(const struct script *payout, const char *name);

// The rows of a worker that are still in the log, by period. NULL is an empty list; release it with
// free().
struct chart_periods;
void chart_periods_add(struct chart_periods **list, const struct work_sum *sum);
// Drops all other periods.
void chart_periods_keep(struct chart_periods **list, uint32_t first, uint32_t last);

// Stores the periods. Each replaces a stored one with fewer shares, so a merge can be repeated, and
// needs no mark. False if a read was late.
bool work_chart_merge(struct store *store, const struct stored_key *worker,
                      const struct chart_periods *list);
// Removes this day of a worker, and its rings.
void work_chart_remove(struct store *store, const struct stored_key *worker, int64_t day);

struct bucket {
    float hashes;
    uint32_t accepted, rejected;
};

struct chart_query {
    struct stored_key worker;
    const struct chart_periods *logged;
    const struct work_sum *unlogged;
    int64_t first_day; // earlier records belong to a removed worker of this name
    bool is_week;
    int64_t first; // number of the first step: seconds since 1970 / its length
    double hashes_per_difficulty;
};
// Adds the shares to the steps of a day or a week. False if a read was late.
bool work_chart_read(struct store *store, const struct chart_query *query, struct bucket *steps);

// A walk through the old records. A zeroed struct is its beginning.
struct chart_sweep {
    bool is_at_rings;
    uint8_t from[STORE_KEY_SIZE_MAX];
    size_t from_size;
};
// Merges or removes some old records. True at the end of the walk, which then begins anew.
bool work_chart_sweep(struct store *store, struct chart_sweep *sweep, int64_t today);

#endif
