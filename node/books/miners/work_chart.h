// The charts of workers, of addresses and of the node, into which the log of work is merged.
//
//   RECORD_WORKER_CHART     be32 quarter || stored_key -> a version, and periods with shares
//   RECORD_WORKER_HISTORY   stored_key -> a version, and released_rings.h
//
// A record covers only a quarter of a day, counted from 1970, because each merge rewrites the
// newest record. After the next day, the periods of a day merge into hours; after a week they are
// removed. Rings, the charts of earlier releases, never change: a chart adds them to the newer
// shares until they are a week old.
#ifndef SHOAL_NODE_BOOKS_MINERS_WORK_CHART_H
#define SHOAL_NODE_BOOKS_MINERS_WORK_CHART_H

#include "node/books/miners/steps.h"
#include "node/books/miners/work_log.h"

#define CHART_DAY_STEPS      144
#define CHART_WEEK_STEPS     168
#define CHART_STEPS(is_week) ((is_week) ? CHART_WEEK_STEPS : CHART_DAY_STEPS)
#define HOUR_PERIODS         (3600 / WORK_PERIOD_S)
#define WORKER_KEY_SIZE_MAX  (1 + SCRIPT_SIZE_MAX + LIMIT_WORKER_NAME)

// size of script || script || name. For a whole address the name is nullptr, and stored as a zero;
// the node is the address with an empty script.
struct stored_key {
    uint8_t bytes[WORKER_KEY_SIZE_MAX];
    size_t size;
};
struct stored_key stored_key_of(const struct script *payout, const char *name);

// Adds a row to the periods that are still in the log.
void work_chart_add(struct steps **periods, const struct work_sum *sum);
// Stores the periods. Each replaces a stored one with fewer shares, so a merge can be repeated, and
// needs no mark. False if a read is pending.
bool work_chart_merge(struct store *store, const struct stored_key *owner,
                      const struct steps *periods);
// Removes a worker's chart records of this day, and its rings.
void work_chart_remove(struct store *store, const struct stored_key *worker, int64_t day);

struct chart_query {
    struct stored_key owner;
    const struct steps *periods; // periods that are not merged yet
    int64_t first_day;           // earlier records belong to a removed worker of this name
    bool is_week;
    int64_t first; // number of the first step: seconds since 1970 / its length
    int64_t count;
    double hashes_per_difficulty;
};
// Fills the zeroed steps of a day or a week. False if a read is pending.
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
