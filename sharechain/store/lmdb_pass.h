// Passes over all records of an LMDB store, for the chores of lmdb_disk.h: in steps between
// commits, or at once for a rescue. Results as in lmdb_env.h.
#ifndef SHOAL_SHARECHAIN_STORE_LMDB_PASS_H
#define SHOAL_SHARECHAIN_STORE_LMDB_PASS_H

#include "sharechain/store/lmdb_env.h"
#include "sharechain/store/lmdb_tree.h"

#define LMDB_LOSS_UNKNOWN UINT64_MAX

struct lmdb_loss {
    uint64_t records[STORE_TABLES_COUNT];
    bool may_include_commit; // whose puts and removals, in any table, are not counted
};

struct lmdb_pass {
    bool is_copy;           // else a sweep
    enum store_table table; // of the next record; STORE_TABLES_COUNT at the end
    uint8_t key[STORE_KEY_SIZE_MAX];
    size_t key_size;
    struct lmdb_loss loss; // damaged records so far
};

// Reads the next megabyte. A copy adds the intact records to the batch. A sweep adds puts for
// records without a checksum, removals for damaged ones, and at the end the seal.
int lmdb_pass_step(struct lmdb_pass *pass, const struct lmdb_snapshot *snapshot,
                   struct lmdb_batch *batch);
// Adds those entries of a commit to the batch whose keys the pass has left behind.
void lmdb_pass_select(const struct lmdb_pass *pass, const struct store_entry *first,
                      const struct store_entry *last, struct lmdb_batch *batch);

// Writes all intact records to a new file, and counts the lost ones. Returns LMDB_DAMAGED if
// nothing shows that the file was a store.
int lmdb_pass_rescue(const struct lmdb_snapshot *snapshot, struct lmdb_env *copy,
                     struct lmdb_loss *loss);
// Sets the members of the notice that describe the loss.
void lmdb_pass_describe_loss(const struct lmdb_loss *loss, struct store_notice *notice);

#endif
