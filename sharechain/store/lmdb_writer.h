// The writer thread of an LMDB store: it keeps the list of puts, and decides when lmdb_committer.h
// commits them or does a chore. Only the event loop's thread calls these functions.
//
// The thread is in one of four states:
//
//   idle -> committing      the oldest waiting put is 30 s old, 2 MB or 8,192 puts wait, or the
//                           event loop has flushed; never while the store is held
//   idle -> chore           no commit is due, and the store is not held
//   chore -> idle           after one step, so that a due commit comes before the next step
//   committing -> idle      the batch is on disk
//   committing -> pausing   the commit has failed; its puts stay first in the list
//   pausing -> idle         after one second, at which the same puts are due again
//
// Nothing interrupts a commit or a chore. One that takes over 4 s is only reported as trouble.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_WRITER_H
#define SHOAL_SHARECHAIN_STORE_LMDB_WRITER_H

#include "sharechain/store/lmdb_committer.h"

struct lmdb_writer;

struct lmdb_writer_options {
    struct lmdb_committer *committer; // borrowed
    unsigned delay_ms;
    unsigned retry_ms;
    void (*wake)(void *context); // as in store_lmdb_options; may be nullptr
    void *context;
};

// Returns nullptr if no thread can be created.
struct lmdb_writer *lmdb_writer_start(const struct lmdb_writer_options *options);
// Stops the thread after its current batch and frees the writer with its entries. False if the disk
// does not respond within timeout_ms: the thread then still uses the writer and its file. Accepts
// nullptr.
bool lmdb_writer_stop(struct lmdb_writer *writer, unsigned timeout_ms);

// Takes ownership of the entry, numbers it and appends it.
uint64_t lmdb_writer_add(struct lmdb_writer *writer, struct store_entry *entry);
// Returns the oldest entry that is on disk, for the caller to free; nullptr if there is none.
struct store_entry *lmdb_writer_take_done(struct lmdb_writer *writer);
// Returns the oldest entry that is not on disk, or nullptr, and sets the newest one. They are
// linked by next, and each stays valid until lmdb_writer_take_done returns it.
const struct store_entry *lmdb_writer_waiting(struct lmdb_writer *writer,
                                              const struct store_entry **last);

// Wakes the thread for a chore. By itself it looks for one only after a commit.
void lmdb_writer_look_for_chores(struct lmdb_writer *writer);
// See store_flush.
uint64_t lmdb_writer_flush(struct lmdb_writer *writer);
uint64_t lmdb_writer_durable(struct lmdb_writer *writer);
uint64_t lmdb_writer_pending_bytes(struct lmdb_writer *writer);
// Returns 0 if the last commit succeeded, else its result (lmdb_library.h). Returns ETIMEDOUT while
// a commit or chore has taken more than limit_ms.
int lmdb_writer_trouble(struct lmdb_writer *writer, unsigned limit_ms);
// See store_next_commit.
bool lmdb_writer_next_commit(struct lmdb_writer *writer, struct store_commit *commit);
// See store_hold.
bool lmdb_writer_hold(struct lmdb_writer *writer, bool is_held);
// See store_settle.
bool lmdb_writer_settle(struct lmdb_writer *writer, unsigned timeout_ms);

#endif
