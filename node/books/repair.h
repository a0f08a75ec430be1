// What the node does after a repair of its store, which the store marks with RECORD_DAMAGE:
//
//   any repair          Its time is saved, and the owner sees a problem (view/problems/problems.c).
//   STORE_META lost     The ledger renews its records. Each earlier pool is a gap, until its blocks
//                       are read or the next intake has imported its store again.
//   STORE_WORKERS lost  Files say that the node may have forgotten addresses (forgotten.h).
//
// The marks are removed last, so a start after a crash repeats all steps. A step whose read is
// pending is repeated in the next turn.
#ifndef SHOAL_NODE_BOOKS_REPAIR_H
#define SHOAL_NODE_BOOKS_REPAIR_H

#include "node/books/payments/ledger.h"

enum repair_step { REPAIR_DONE, REPAIR_READ_MARKS, REPAIR_RENEW, REPAIR_REMOVE_MARKS };

struct repair {
    // Borrowed
    struct store *store;
    const struct pool *pool;
    // The last repair
    int64_t at_s;      // Unix time; 0: there was none
    bool has_lost_own; // it lost records that no peer can supply
    // State
    struct mono_time shown_until; // for a repair in this process
    enum repair_step step;
    uint8_t lost_tables;       // bit set of the tables whose steps are still due
    bool marks[UINT8_MAX + 1]; // the marks to remove, by key
};

// Loads the last repair and finds the marks. It must precede intake_run. False if the store cannot
// be read.
bool repair_open(struct repair *repair);
// Call when the store reports a repair.
void repair_note(struct repair *repair, uint8_t lost_tables);
// Takes the steps that are due. Call it once the ledger is loaded, and at every turn of the loop.
void repair_follow(struct repair *repair, struct ledger *ledger, struct now now);
// True while records may be missing that no gap of the ledger covers yet.
bool repair_is_due(const struct repair *repair);
// True if the last repair, however long ago, may have lost records that no peer can supply.
bool repair_may_have_lost(const struct repair *repair);
// The time of the last repair of this store, if it may have lost such records; otherwise 0.
int64_t repair_last_loss_s(struct store *store);
// True for a week after a repair.
bool repair_is_recent(const struct repair *repair, struct now now);

#endif
