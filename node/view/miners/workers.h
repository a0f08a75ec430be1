// The miners of this node by payout address, and their workers.
#ifndef SHOAL_NODE_VIEW_MINERS_WORKERS_H
#define SHOAL_NODE_VIEW_MINERS_WORKERS_H

#include "node/base/collections/shortlist.h"
#include "node/base/collections/sorted.h"
#include "node/books/miners/miner_book.h"
#include "node/view/view.h"

struct heat;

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
// As view_each_miner, but without the worker counts, which need a walk over all workers.
void view_each_address(const struct view *view, struct now now, view_miner_visit *visit,
                       void *context);

// All addresses. Those of the page are in order, the highest hashrate first. The caller frees the
// items.
struct view_miners {
    struct miner_view *items;
    size_t count;
    size_t guests_count; // also if they are omitted
    struct worker_counts workers;
};
struct view_miners view_miners(const struct view *view, struct sorted_range page,
                               bool omits_guests);

struct view_worker {
    const struct script *payout;
    struct worker_view book;
    const char *state; // such as "away"
    bool is_online, is_silent, is_away;
    bool is_sent_away; // away, because the node has disconnected it
    bool is_mining;    // it sends shares, also at a low hashrate
    bool is_slow;
    double hashrate_usual; // 0: not known yet
};
// False if the book does not have it. The answer points to `payout`.
bool view_find_worker(const struct view *view, const struct script *payout, const char *name,
                      struct view_worker *worker);
typedef void view_worker_visit(void *context, const struct view_worker *worker);
// Visits the workers of all addresses in several turns: see miner_book_next_workers.
struct view_step {
    struct worker_place *place;
    size_t most;
    struct now now;
    bool wants_hashrates; // else they are NAN, and the walk takes half the time
};
size_t view_next_workers(const struct view *view, const struct view_step *step,
                         view_worker_visit *visit, void *context);

#define VIEW_WORKERS_AT_ONCE 4096
#define VIEW_GROUPS_MAX      100

struct worker_choice {
    const char *name;   // the whole name, in any letter case; nullptr: any
    const char *prefix; // names must begin with it
    bool states[WORKER_STATES_COUNT];
    const char *text;  // must occur in the name or device
    const char *order; // "state" (problems first), "name", "hashrate" or "share" (oldest first)
    struct sorted_range page; // the range of the sorted list to read
    bool needs_device;        // only workers whose device has answered
    bool omits_guests;        // also from the counts
    bool wants_groups;
    const struct heat
        *heat; // in the order "state", those that its alert names are first; or nullptr
};

// Two or more workers whose names have the same prefix (worker_group.h).
struct view_group {
    char prefix[MINER_NAME_SIZE]; // with the separator
    size_t count;
    struct worker_counts workers;
};

// A sorted selection of workers. It keeps names and no pointers, as the book changes between steps.
// For a page far down the list, the names before it would take megabytes. The walk then keeps only
// a mark of each worker, and a second walk finds the names of the page.
struct view_workers {
    size_t count;                 // workers that match the address and the prefix
    struct worker_counts workers; // those workers by state
    size_t picks_count;           // those that also match the other filters
    // The first groups among the `count` workers. The entry after them is the group being built.
    struct view_group groups[VIEW_GROUPS_MAX + 1];
    size_t groups_count;
    // Private
    struct worker_place place;
    bool is_done;
    char first_name[MINER_NAME_SIZE];
    size_t common; // size of the common prefix of all names so far
    size_t page_begin;
    struct shortlist picks;
    struct worker_place *picked; // by slot
    size_t picked_capacity;
    struct worker_mark *marks; // by slot; in the second walk, those of the page, sorted
    size_t marks_capacity;
    size_t unnamed_count; // not 0 during the second walk
};
// payout: nullptr for all addresses.
bool view_workers_step(struct view_workers *list, const struct view *view,
                       const struct script *payout, const struct worker_choice *choice);
void view_workers_clear(struct view_workers *list);
// Visits the workers of the page that the book still has. They point into the list.
void view_workers_each(const struct view_workers *list, const struct view *view,
                       view_worker_visit *visit, void *context);

#endif
