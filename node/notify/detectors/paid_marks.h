// The blocks of one chain whose payments were reported. The ledger receives blocks in any order, so
// each has a mark of its own. The marks belong to the chain, and follow the node into any pool.
//
// A confirmed block is one of these:
//
//   history   It is from before the node's first look, or below the marks that are kept.
//   reported  It has a mark. So has a block that paid no miner of this node when it was read.
//   in doubt  The node may have reported it between a backup and its restore: it has no mark, or
//             its message still waited in the backup. It goes into a summary.
//   news      Any other.
//
// A second set of marks per chain has the blocks found here that were reported. None of these is
// ever in doubt.
#ifndef SHOAL_NODE_NOTIFY_DETECTORS_PAID_MARKS_H
#define SHOAL_NODE_NOTIFY_DETECTORS_PAID_MARKS_H

#include "node/base/encoding/hash.h"
#include "node/base/time.h"
#include "node/coin/chain_params.h"
#include "sharechain/store/record.h"

#define PAID_MARKS_MAX 3072 // more than the ledger keeps in memory

struct paid_mark {
    int64_t height;
    uint8_t id[8];       // the beginning of the block's id
    struct wall_time at; // time of the block's messages
    bool is_doubted;
};

// A zeroed struct has not begun.
struct paid_marks {
    bool has_begun;
    int64_t history_height;
    // Blocks without a mark are in doubt up to this height. From a restore until its summary, that
    // is INT64_MAX.
    int64_t doubt_height;
    // Blocks before this time are in doubt, too: the daemon may have lacked them at the summary.
    struct wall_time restored_at;
    struct paid_mark items[PAID_MARKS_MAX + 1]; // by height; paid_marks_add needs one spare entry
    size_t count;
    bool has_changed;
};

// Makes all blocks up to this height history, and none above it.
void paid_marks_begin(struct paid_marks *marks, int64_t height);
// The height above which nothing was reported.
int64_t paid_marks_top(const struct paid_marks *marks);
const struct paid_mark *paid_marks_find(const struct paid_marks *marks, int64_t height,
                                        const struct hash256 *id);
void paid_marks_add(struct paid_marks *marks, int64_t height, const struct hash256 *id,
                    struct wall_time at);
void paid_marks_remove(struct paid_marks *marks, int64_t height, const struct hash256 *id);

void paid_marks_note_restore(struct paid_marks *marks, struct wall_time now);
// Sets doubt_height.
void paid_marks_doubt_up_to(struct paid_marks *marks, int64_t height);
// Marks as in doubt the blocks whose messages have this time. False if there is none.
bool paid_marks_doubt_messages(struct paid_marks *marks, struct wall_time at);

// `kind` is RECORD_NOTIFY_PAID or RECORD_NOTIFY_FOUND. False if the store cannot be read.
bool paid_marks_load(struct paid_marks *marks, struct store *store, enum record_kind kind,
                     const struct chain_params *chain);
// Writes only after a change.
void paid_marks_save(struct paid_marks *marks, struct store *store, enum record_kind kind,
                     const struct chain_params *chain);

#endif
