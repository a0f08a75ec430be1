// Internal to this folder: the in-memory table of payout addresses and their worker names. Shares
// are appended to the log of work (work_log.h), which is merged into the stored records of days and
// charts once an hour. Each name has an entry that holds its work since the last merge and points
// to the worker's statistics (miner_book.h). Statements also count names that the statistics have
// removed or left out; such an entry stays until its day is merged. No I/O.
#ifndef SHOAL_NODE_BOOKS_MINERS_WORK_TABLE_H
#define SHOAL_NODE_BOOKS_MINERS_WORK_TABLE_H

#include <sys/queue.h>
#include "node/base/collections/map.h"
#include "node/books/miners/work_chart.h"

// Around midnight, the log has rows of two days. A day's index is its number % OPEN_DAYS.
#define OPEN_DAYS 2

struct work_entry {
    struct work_address *address;
    struct worker *worker;      // nullptr: not in the statistics
    struct steps *periods;      // chart periods whose rows are still in the log
    double day_work[OPEN_DAYS]; // in the log, but not in the record of the day
    struct work_sum unlogged;
    uint16_t named_day; // the last day on which it had a row in the statement
    char name[];
};

// How many names have a row in the statements of a day.
struct day_names {
    int64_t day;
    size_t count;
};

struct work_address {
    uint64_t key;
    struct script payout;
    bool has_unlogged; // the address or one of its entries has unlogged shares
    bool is_of_owner;  // its statement includes work that is not from guests
    struct work_sum unlogged;
    struct open_day {
        int64_t number;
        bool has_work; // in day_work or unlogged of an entry
        uint64_t mark; // mark of the day's record, during the replay
    } days[OPEN_DAYS];
    struct day_names names;
    struct payout_group *group;  // nullptr: not in the statistics
    struct steps *periods;       // as in an entry
    struct work_entry **entries; // in the order of strcmp, as in the store
    size_t count, capacity;
    TAILQ_ENTRY(work_address) in_all, in_unlisted;
};

// A walk through all entries that takes several turns.
struct table_cursor {
    struct work_address *address; // nullptr: at the end
    bool has_name;
    char name[LIMIT_WORKER_NAME + 1]; // the last one visited in that address
};
enum work_walk { WALK_LOG, WALK_COMMIT, WALK_MERGE, WALKS_COUNT };

struct work_table {
    struct map *addresses;
    struct work_address **sorted; // the same, by script_compare
    size_t sorted_capacity;
    TAILQ_HEAD(, work_address) all;
    TAILQ_HEAD(, work_address) unlisted; // addresses without a group, longest idle first
    size_t unlisted_count;
    struct day_names names; // of today
    struct table_cursor cursors[WALKS_COUNT];
};

void work_table_init(struct work_table *table, const struct env *env);
void work_table_clear(struct work_table *table);

// The `get` functions add what is missing.
struct work_address *work_table_find_address(const struct work_table *table,
                                             const struct script *payout);
struct work_address *work_table_get_address(struct work_table *table, const struct script *payout);
struct work_entry *work_address_find(const struct work_address *address, const char *name);
struct work_entry *work_address_get(struct work_address *address, const char *name);
// With a nullptr group, the address moves to the end of `unlisted`.
void work_table_set_group(struct work_table *table, struct work_address *address,
                          struct payout_group *group);
// Frees the entries without a worker and without work, from index `first` to before `end`.
void work_table_tidy(const struct work_table *table, struct work_address *address, size_t first,
                     size_t end);
// Frees an address with all its entries.
void work_table_remove(struct work_table *table, struct work_address *address);

// The index in `sorted` of the first address that is not before this one.
size_t work_table_seek(const struct work_table *table, const struct script *payout);
// The index of the first entry after the name; for nullptr, 0.
size_t work_address_seek(const struct work_address *address, const char *after);
// The index of the next entry of the cursor's address.
size_t table_cursor_index(const struct table_cursor *cursor);
// Moves the cursor past the first `count` entries of its address. If that is all of them, it moves
// to the next address.
void table_cursor_move(struct table_cursor *cursor, size_t count);

#endif
