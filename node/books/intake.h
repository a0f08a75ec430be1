// Payments belong to the node, not to its pool. At the start, the intake imports them from each
// earlier pool's store that has changed since the last import. It also imports the other records
// that record.c assigns to the node.
//
// An earlier store that is damaged, or does not fit on the disk, never prevents the start. The
// failure is logged and recorded as a gap, and the next start tries again unless the records are
// lost for good.
#ifndef SHOAL_NODE_BOOKS_INTAKE_H
#define SHOAL_NODE_BOOKS_INTAKE_H

#include "node/base/env.h"
#include "node/base/error.h"
#include "node/io/pool/kept.h"
#include "node/io/pool/merge.h"

struct intake {
    // Borrowed
    const struct env *env;
    struct log *log;
    const char *data; // the data directory
    const struct pool *pool;
    struct store *store;
    bool is_live;                                   // the process takes over from a running one
    void (*merge_others)(struct pool_merge *merge); // imports for higher layers; may be nullptr
    // State
    struct pool_kept *kept;
    size_t kept_count;
    bool has_met_damage;
};

// Finds the earlier stores. In a live upgrade it also opens them, so that this slow step is done
// before miners have to wait. Like intake_run, it fails only if the data directory or the store in
// use cannot be read.
bool intake_open(struct intake *intake, struct error *error);
// Needs the latest records of the store, and must precede books_open. now_s: Unix time.
bool intake_run(struct intake *intake, int64_t now_s, struct error *error);
// Makes the next intake_run import all stores again. False if a read is pending.
bool intake_forget(struct store *store);
void intake_close(struct intake *intake); // accepts a zeroed struct

#endif
