// Accepted work per worker and day, for statements of sites that mine for several owners under one
// address. Days are those of UTC, and are kept for three years (work_records.h).
//
// Work is counted in shares of difficulty 1. It is appended to the log (work_log.h) once a minute,
// at shutdown, and with the commits of credited shares as far as a budget of disk writes allows.
// Guests of a public node get half of that budget and of the names, and can add only a limited
// number of new addresses a day.
#ifndef SHOAL_NODE_BOOKS_MINERS_WORK_DAYS_H
#define SHOAL_NODE_BOOKS_MINERS_WORK_DAYS_H

#include "node/base/env.h"
#include "node/base/time.h"
#include "node/books/miners/work_records.h"
#include "node/coin/script.h"
#include "stratum/stratum.h"

#define WORK_DAYS_KEPT     1100
#define WORK_WORKERS_MAX   131072 // per address and day; as many as the node lists
#define WORK_ADDRESSES_MAX 4096   // in memory besides those of the statistics
#define WORK_SAVED_AT_ONCE 4096   // workers per tick

struct work_days;

// Opens the work of a store without its statistics; a node uses miner_book_days. The store is
// borrowed. Returns nullptr if it cannot be read.
struct work_days *work_days_new(const struct env *env, struct store *store);
// Saves all changes. Accepts nullptr.
void work_days_free(struct work_days *days);
void work_days_save(struct work_days *days); // all changes at once
// Adds changes to a commit that is starting anyway. Addresses take turns while the budget is low.
void work_days_join_commit(struct work_days *days, struct now now);
// Saves changes, merges the log and removes old days. Call it regularly.
void work_days_tick(struct work_days *days, struct now now);
// Fills the list with the work of an address on a day.
enum found work_days_read(struct work_days *days, const struct script *payout, int64_t day,
                          struct work_list *list);
enum found work_days_read_part(struct work_days *days, const struct script *payout, int64_t day,
                               struct work_part part, struct work_list *list);
// Moves the key to the next day and address with work. FOUND_NO: there is none.
enum found work_days_next(const struct work_days *days, struct work_key *key);

// Whether a visitor may get a statement now. A request may cover years, so all visitors together
// are limited to a fraction of the event loop's time.
bool work_days_may_read(struct work_days *days, struct now now);
// Charges a finished statement to that limit: its days, and the workers of all these days.
void work_days_charge(struct work_days *days, size_t days_count, size_t workers_count);

#endif
