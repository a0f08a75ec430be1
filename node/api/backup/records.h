// The rule of plan.h for the records of the store. Each kind of record has a side.
#ifndef SHOAL_NODE_API_BACKUP_RECORDS_H
#define SHOAL_NODE_API_BACKUP_RECORDS_H

#include "node/api/backup/plan.h"
#include "sharechain/store/record.h"

enum record_side {
    SIDE_UNKNOWN, // a new kind; a test fails until it has one of the others
    SIDE_BACKUP,  // the share-chain, the books, and what the node has learnt
    SIDE_OWNER,   // what the owner controls: from the side that counts
    SIDE_NEWS,    // what was reported, and what waits for that: from the side that has sent more
};
enum record_side backup_record_side(enum record_kind kind);

// The stores of a related node. One that cannot be read is nullptr.
struct node_stores {
    struct store *present;
    struct store *twin; // of the backup's pool; the same as `present` if the node is in that pool
    bool is_unstarted;  // no node has run since the last restore
};

// Replaces the records of `restored`, a copy of the backup's store, by those that stay. False if a
// store cannot be read.
bool backup_records_keep(const struct backup_plan *plan, const struct node_stores *node,
                         struct store *restored);

#endif
