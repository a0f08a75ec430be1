// The miners of this node by payout address, and their workers.
#ifndef SHOAL_NODE_VIEW_VIEW_WORKERS_H
#define SHOAL_NODE_VIEW_VIEW_WORKERS_H

#include "node/base/sorted.h"
#include "node/books/miners/miner_book.h"
#include "node/view/view.h"

// The miners of one payout address.
struct view_miner {
    struct miner_view book; // only its address is set unless is_known
    bool is_known;          // the book has the address
    struct worker_counts workers;
    size_t workers_mining; // in the states mining and low
};
struct view_miner view_miner(const struct view *view, const struct script *payout);
// Visits every address, in no particular order.
typedef void view_miner_visit(void *context, const struct view_miner *miner);
void view_each_miner(const struct view *view, struct now now, view_miner_visit *visit,
                     void *context);
// The same without the numbers of workers, which cost a walk over all of them.
void view_each_address(const struct view *view, struct now now, view_miner_visit *visit,
                       void *context);

// All addresses, the highest hashrate first. The caller frees the items.
struct view_miners {
    struct miner_view *items;
    size_t count;
    struct worker_counts workers;
};
struct view_miners view_miners(const struct view *view);

struct view_worker {
    const struct script *payout;
    struct worker_view book;
    const char *state; // "away"
    bool is_online, is_silent, is_away;
    bool is_sent_away;     // away, because the node has disconnected it
    bool is_mining;        // also at a low hashrate
    double hashrate_usual; // 0: not known yet
};
// False if the book does not have it. The answer points to `payout`.
bool view_find_worker(const struct view *view, const struct script *payout, const char *name,
                      struct view_worker *worker);
// Visits the workers of an address in the order of their names, and copies no list.
typedef void view_worker_visit(void *context, const struct view_worker *worker);
void view_each_worker(const struct view *view, const struct script *payout, struct now now,
                      view_worker_visit *visit, void *context);
// The same for all addresses, in several turns: see miner_book_next_workers.
struct view_step {
    struct worker_place *place;
    size_t most;
    struct now now;
};
size_t view_next_workers(const struct view *view, const struct view_step *step,
                         view_worker_visit *visit, void *context);

struct worker_choice {
    const char *prefix; // of the names
    bool states[WORKER_STATES_COUNT];
    const char *text;  // in the name or device
    const char *order; // "state" (problems first), "name", "hashrate" or "share" (oldest first)
    struct sorted_range page; // the places in that order that are read
};

// A sorted choice of workers. It has only what sorting needs, so that a page of a large farm is
// cheap.
struct view_workers {
    size_t count;                 // with the address and the prefix
    struct worker_counts workers; // the same by state
    size_t picks_count;           // those of them that fit the whole choice
    // Private
    const struct view *view;
    struct worker_line *lines; // by name
    struct worker_pick *picks;
};
// payout: NULL for all addresses.
void view_workers_init(struct view_workers *list, const struct view *view,
                       const struct script *payout, const struct worker_choice *choice);
void view_workers_clear(struct view_workers *list);
// The index is below picks_count, and within the page of the choice.
struct view_worker view_workers_get(const struct view_workers *list, size_t index);

// Two or more workers whose names have the same beginning (worker_group.h).
struct view_group {
    char prefix[MINER_NAME_SIZE]; // with the separator
    size_t count;
    struct worker_counts workers;
};
// Visits the first 100 groups among the `count` workers.
typedef void view_group_visit(void *context, const struct view_group *group);
void view_workers_each_group(const struct view_workers *list, view_group_visit *visit,
                             void *context);

#endif
