// Accepted work per worker and day, for statements of sites that mine for several owners under one
// address. Days are those of UTC. Kept for three years in STORE_META:
//   "work_day" || be32 day since 1970 || script -> version || workers by name, with their work
//
// Work is counted in shares of difficulty 1. The current day is saved once a minute and at the end.
#ifndef SHOAL_NODE_BOOKS_MINERS_WORK_DAYS_H
#define SHOAL_NODE_BOOKS_MINERS_WORK_DAYS_H

#include "node/base/env.h"
#include "node/base/time.h"
#include "node/coin/script.h"
#include "node/base/limits.h"
#include "sharechain/store/store.h"
#include "stratum/stratum.h"

#define WORK_DAYS_KEPT     1100
#define WORK_WORKERS_MAX   131072 // on one day, as many as the node lists
#define WORK_ADDRESSES_MAX 4096   // in memory; the others are on disk

// A worker on one day, or over several.
struct worker_work {
    char name[LIMIT_WORKER_NAME + 1];
    double shares; // of difficulty 1
};

struct work_list {
    struct worker_work *items; // by name
    size_t count, capacity;
};

void work_list_clear(struct work_list *list);

struct work_days;

// The store is borrowed; NULL: nothing is saved.
struct work_days *work_days_new(const struct env *env, struct store *store);
// Saves all changes. Accepts NULL.
void work_days_free(struct work_days *days);
// An accepted share of an authorized miner.
void work_days_add(struct work_days *days, const struct stratum_checked_share *share,
                   struct now now);
void work_days_save(struct work_days *days); // all changes at once
// Saves changes and removes old days. Call it regularly.
void work_days_tick(struct work_days *days, struct now now);
// Whether a visitor may read now. The event loop waits for each day, and anyone may ask for years,
// so that visitors together get a part of its time only.
bool work_days_may_read(struct work_days *days, struct now now);
// Fills the list with the work of an address on a day. False if the disk does not respond in time.
bool work_days_read(struct work_days *days, const struct script *payout, int64_t day,
                    struct work_list *list);

#endif
