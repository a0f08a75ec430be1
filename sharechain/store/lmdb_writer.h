// The writer thread of an LMDB store. Puts wait for the delay, for a full batch or for a flush, and
// are then committed together. If writing fails, the batch is kept and retried. Only the event
// loop's thread calls these functions.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_WRITER_H
#define SHOAL_SHARECHAIN_STORE_LMDB_WRITER_H

#include "sharechain/store/lmdb_file.h"

struct lmdb_writer;

struct lmdb_writer_options {
    struct lmdb_file *file; // borrowed
    unsigned delay_ms;
    unsigned retry_ms;
    void (*wake)(void *context); // as in store_lmdb_options; may be NULL
    void *context;
};

// Returns NULL if no thread can be created.
struct lmdb_writer *lmdb_writer_start(const struct lmdb_writer_options *options);
// Stops the thread after its current batch and frees the writer with its entries. False if the disk
// does not respond within timeout_ms: the thread then still uses the writer and its file. Accepts
// NULL.
bool lmdb_writer_stop(struct lmdb_writer *writer, unsigned timeout_ms);

// Takes ownership of the entry, numbers it and appends it.
uint64_t lmdb_writer_add(struct lmdb_writer *writer, struct store_entry *entry);
// Returns the oldest entry that is on disk, for the caller to free; NULL if there is none.
struct store_entry *lmdb_writer_take_done(struct lmdb_writer *writer);

// Makes the thread look for chores. It also does so after each commit.
void lmdb_writer_tend(struct lmdb_writer *writer);
// See store_flush.
uint64_t lmdb_writer_flush(struct lmdb_writer *writer);
uint64_t lmdb_writer_durable(struct lmdb_writer *writer);
uint64_t lmdb_writer_pending_bytes(struct lmdb_writer *writer);
// 0 if the last batch was written, else the error: lmdb_env_error_text. ETIMEDOUT while the disk
// does not respond.
int lmdb_writer_trouble(struct lmdb_writer *writer);
// See store_next_commit.
bool lmdb_writer_next_commit(struct lmdb_writer *writer, struct store_commit *commit);
// See store_hold.
bool lmdb_writer_hold(struct lmdb_writer *writer, bool is_held);
// Waits until all entries are on disk, at most timeout_ms. Returns false on time-out.
// While held, waits only for the commit in progress, and returns true.
bool lmdb_writer_settle(struct lmdb_writer *writer, unsigned timeout_ms);

#endif
