// A copy of the daily work totals as they were right after the node's last restore. A restored node
// continues counting from the totals of its backup, so an external database that has higher totals
// needs the backup's totals to find the new work.
//
//   RECORD_WORK_RESTORED   nothing                -> struct work_restore
//                          key of RECORD_WORK_DAY -> a work_list
//
// Only the newest days of the backup are copied, because older ones get no further work.
#ifndef SHOAL_NODE_BOOKS_MINERS_WORK_RESTORED_H
#define SHOAL_NODE_BOOKS_MINERS_WORK_RESTORED_H

#include "node/books/miners/work_days.h"

struct work_restore {
    int64_t at_ms;     // Unix time of the first start after the restore, which identifies it
    int64_t first_day; // the copy has all work of the backup from this day on
};

// Replaces the copy if the store has just been restored. Call it at the start, before the first
// share and before the notifications remove RECORD_RESTORED. False if the store cannot be read.
bool work_restored_renew(struct store *store, struct work_days *days, struct now now);
// FOUND_NO: the node was never restored.
enum found work_restored_find(struct store *store, struct work_restore *restore);
// As work_days_read_part, for the copy.
enum found work_restored_read(struct store *store, const struct work_key *key,
                              struct work_part part, struct work_list *list);
// As work_days_next, for the copy.
enum found work_restored_next(struct store *store, struct work_key *key);

#endif
