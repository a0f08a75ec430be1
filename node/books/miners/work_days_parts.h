// Internal to this folder: how a share moves from the table through the log into the records.
//
//   at once        it is added to `unlogged` of its entry and of its address (work_days.c)
//   each minute    these sums become rows of the log; the entry keeps their total
//   each hour      the totals go into the records of charts and days, the statistics save their
//                  figures, and then the rows are removed (work_days_merge.c)
//
// Only the last step reads the store, and it can wait. A shutdown needs only the second step.
#ifndef SHOAL_NODE_BOOKS_MINERS_WORK_DAYS_PARTS_H
#define SHOAL_NODE_BOOKS_MINERS_WORK_DAYS_PARTS_H

#include "node/base/pacing/token_bucket.h"
#include "node/books/book_clock.h"
#include "node/books/miners/work_days.h"
#include "node/books/miners/work_table.h"

// Callbacks of the statistics, called only for the workers and groups that the statistics have put
// into the table.
struct work_statistics {
    void *context;
    const struct book_clock *clock;
    // Called for each row that is replayed from the log at the start.
    void (*replay_worker)(void *context, struct worker *worker, const struct logged_row *row);
    void (*replay_group)(void *context, struct payout_group *group, const struct logged_row *row);
    // Called before rows are removed from the log; must save the changed figures.
    void (*save_worker)(void *context, struct worker *worker, struct now now);
    void (*save_group)(void *context, struct payout_group *group, struct now now);
};

struct work_merge {
    enum { MERGE_IDLE, MERGE_ENTRIES, MERGE_LOG, MERGE_OLD_CHARTS } stage;
    uint32_t period;       // current period of the charts; 0: no share or tick yet
    uint32_t open_period;  // no later period has shares, and its rows are all in the log; 0: none
    uint32_t first_period; // period of the last merge; after a start, that of the oldest row
    uint64_t cut;          // the log's mark at the beginning of first_period
    uint64_t period_mark;  // the log's mark at the beginning of `period`; 0: unknown
    int64_t oldest_day;    // earliest day that a row after the cut can have
    int64_t continued_ms;  // lower bound of the charts' time minus monotonic time; 0: not set
    struct mono_time step_at;
    struct chart_sweep sweep;
    int64_t swept_day;
};

struct work_days {
    struct work_table table;
    struct work_log log;
    struct steps *periods; // for the node's chart: the sum of all address rows
    struct work_records *records;
    struct work_statistics statistics;
    struct work_merge merge;
    struct mono_time log_at; // the next walk that logs all entries
    struct token_bucket guest_addresses;
    struct token_bucket commit_budget;
    int64_t reads; // visitors' reads as of reads_at; drains at a fixed rate
    struct mono_time reads_at;
};

// work_days.c
// The two halves of work_days_new. Between them, the statistics enter their workers. Neither
// writes.
struct work_days *work_days_new_empty(const struct env *env, struct store *store,
                                      const struct work_statistics *statistics);
bool work_days_load(struct work_days *days);
// Adds an accepted share of an authorized miner, after work_days_see_time. entry: the share's
// likely entry, which saves the search; nullptr: unknown.
void work_days_add_at(struct work_days *days, struct work_entry *entry,
                      const struct stratum_checked_share *share, struct now now);
// Counts a share of any verdict for the statistics. is_best: log its hash_difficulty, too.
void work_days_count(struct work_days *days, struct work_entry *entry,
                     const struct stratum_checked_share *share, bool is_best, int64_t at_s);
void work_days_count_address(struct work_days *days, struct work_address *address,
                             const struct stratum_checked_share *share, bool is_best, int64_t at_s);
// Appends the unlogged sum. Figures that include it can then be saved with work_log_mark.
void work_days_log(struct work_days *days, struct work_entry *entry);
void work_days_log_address(struct work_days *days, struct work_address *address);
// A step of the walk that logs all entries; is_first begins it anew. True at its end.
bool work_days_log_some(struct work_days *days, bool is_first);
// Call when the statistics have removed the worker or group. May free the entry or address.
void work_days_release(struct work_days *days, struct work_entry *entry, bool has_chart);
void work_days_release_address(struct work_days *days, struct work_address *address);
// Passes the logged work of the address on to work_records. Writes nothing but appended rows.
void work_days_close_days(struct work_days *days, struct work_address *address);

// work_days_merge.c
// Call while loading, to note that the store has shares of this period.
void work_days_see_period(struct work_days *days, uint32_t period);
// Sets the period, and begins a merge in a new hour. Call it before a share is counted.
void work_days_see_time(struct work_days *days, struct now now);
// See miner_book_shorten_log.
bool work_days_shorten_log(struct work_days *days);
// One short step of the merge.
void work_days_merge(struct work_days *days, struct now now);

#endif
