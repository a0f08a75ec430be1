// The log of work: appended rows, each with the shares of one worker or address in about a minute.
// A start replays it, so all other records of miners need to be written only once an hour.
//
// The key of RECORD_WORK_LOG is an ascending be64 number; its value is a version and a page of
// rows. Rows contain their script and name, so a damaged record does not affect the others. The
// empty key has a u32 that outlives the rows: the first period that can take more shares.
//
// A record that sums up rows contains a *mark*: the number of the first record of the log that it
// lacks. Sum and mark change in one put, so each row counts once, wherever a crash ends the puts.
// An empty log begins at a random number, far from the marks of any earlier log.
#ifndef SHOAL_NODE_BOOKS_MINERS_WORK_LOG_H
#define SHOAL_NODE_BOOKS_MINERS_WORK_LOG_H

#include "node/base/env.h"
#include "node/base/limits.h"
#include "node/coin/script.h"
#include "sharechain/store/record.h"
#include "stratum/stratum.h"

#define WORK_PERIOD_S 600
#define WORK_DAY_S    86400

// Shares within one period and one day. Work is counted in shares of difficulty 1.
struct work_sum {
    double work;
    double own_work; // for statements: excludes work for a fall-back pool
    uint32_t at_s;   // Unix time of the last share
    uint32_t period; // chart period: that of at_s, unless the clock is wrong
    uint16_t accepted;
    uint8_t rejected;
    enum stratum_verdict verdict; // of the first rejected one
};
bool work_sum_is_empty(const struct work_sum *sum);

enum logged_row_kind {
    WORK_OF_WORKER,
    WORK_OF_ADDRESS, // `name` is the worker with the best share
    WORK_FORGOTTEN,  // the worker was removed from the statistics
};

struct logged_row {
    enum logged_row_kind kind;
    const struct script *payout;
    const char *name;
    struct work_sum sum;
    double best_difficulty; // of the last share, if it is among the best; else 0
};

// Values of the previous row in the record. A row omits those that it would repeat.
struct work_log_context {
    struct script payout;
    char name[LIMIT_WORKER_NAME + 1];
    uint32_t at_s;
};

struct work_log {
    struct store *store;   // borrowed
    uint64_t first, next;  // numbers of the oldest record, and of the one in `page`
    uint64_t highest_mark; // the highest one seen during the replay
    uint32_t open_period;  // as stored; 0: none
    struct buffer page;    // rows that are not in the store yet
    struct work_log_context last;
};

void work_log_init(struct work_log *log, const struct env *env, struct store *store);
void work_log_clear(struct work_log *log);
// Visits the stored rows, oldest first. Meanwhile log->next is the number of their record, and the
// visitor must not change the store. Call it before any append. False if the store cannot be read.
bool work_log_replay(struct work_log *log,
                     void (*visit)(void *context, const struct logged_row *row), void *context);
void work_log_append(struct work_log *log, const struct logged_row *row);
// Puts all appended rows into the store, and returns the mark of a sum that includes them.
uint64_t work_log_mark(struct work_log *log);
// Whether a sum with this mark includes the row that is being replayed. Marks 0 and 1 include none.
// New records are numbered from the mark on, even if a repair has dropped the records before it.
bool work_log_is_included(struct work_log *log, uint64_t mark);
void work_log_put_open_period(struct work_log *log, uint32_t period);
// Removes some records before the mark. True if none is left.
bool work_log_remove_before(struct work_log *log, uint64_t mark);

#endif
