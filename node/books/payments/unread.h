// The blocks of a coin's chain that the scan has skipped, as ranges of heights. They are read
// later, the newest first, and are stated as gaps until then. This file only keeps the ranges:
// ledger_scan.c reads their blocks, and ledger_store.c saves them.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_UNREAD_H
#define SHOAL_NODE_BOOKS_PAYMENTS_UNREAD_H

#include "node/books/payments/gaps.h"

#define UNREAD_MAX GAPS_MAX // per coin; beyond that, the two closest ranges are merged
// Refusals in a row after which the daemons are taken to lack all older blocks, too.
#define REFUSALS_MAX 3
// How far the times of blocks can be out of order.
#define DISORDER_S (INT64_C(3) * 3600)

struct unread_range {
    int64_t low, high;    // heights, both included
    int64_t since_s;      // time of the block below
    int64_t until_s;      // time of the block above; 0: the scan has not read one yet
    enum gap_cause cause; // only GAP_NO_BLOCKS and GAP_NO_DAEMON change with the daemons
    uint32_t mark;        // the scan's mark of the block below; 0: unknown
    bool is_first;        // the blocks below are never read, and since_s is the pool's beginning
    // For a range made from a saved gap, only the times are known. The heights are then mere
    // bounds, and the blocks from stop_s to until_s are unread. 0: the heights are exact.
    int64_t stop_s;

    // Not stored
    unsigned refusals; // the number of blocks from `high` down that no daemon has supplied
    bool is_seeking;   // a bisection between `below` and `high` looks for the height of until_s
    int64_t below;
};

struct unread {
    struct unread_range items[UNREAD_MAX + 1]; // the oldest first; unread_add needs one spare entry
    size_t count;
};

// Adds a range above all others, or extends the newest one if it touches that. One that is known
// only by its times goes below all others instead. True if this begins a gap: the range is new, or
// its cause has changed.
bool unread_add(struct unread *unread, const struct unread_range *range);
// The scan has read a block with this time. True if that ends a range.
bool unread_end(struct unread *unread, int64_t time_s);
// True if the scan has skipped the blocks of an outage, and has not requested a block since.
bool unread_has_open_outage(const struct unread *unread);

// The newest range that has a block to request, and that block's height. nullptr if there is none.
struct unread_range *unread_next(struct unread *unread, int64_t tip_height, int64_t *height);
// Records that no daemon supplies the block of unread_next. True if this changes the cause of the
// gap.
bool unread_refuse(struct unread_range *range);
// Call first with the time of a supplied block. True if the block has only narrowed the bounds of a
// range that is known by its times; it then stays unread.
bool unread_seek(struct unread_range *range, int64_t time_s);
// Removes the block of unread_next from the range. The range keeps the part below, which may be
// empty; refused blocks above become a range of their own. False if there is no room for that: the
// range stays whole.
bool unread_take(struct unread *unread, struct unread_range *range, int64_t time_s);
void unread_remove(struct unread *unread, struct unread_range *range);
// Takes the blocks above this height out of the ranges, which all begin at or below it.
void unread_cut(struct unread *unread, int64_t height);
// The refused blocks are requested again.
void unread_retry(struct unread *unread);

// Adds the times of all ranges. One without an end lasts until now_s.
void unread_add_gaps(const struct unread *unread, int64_t now_s, struct gaps *gaps);

void unread_fields(struct codec *codec, struct unread *unread);

#endif
