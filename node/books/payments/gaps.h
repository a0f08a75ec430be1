// Times in which the records of payments may be incomplete, because the node could not find out
// what the pool's blocks paid. The ledger adds and stores them, and documents state them. A full
// list joins its closest gaps, so it may overstate these times but never omits one.
#ifndef SHOAL_NODE_BOOKS_PAYMENTS_GAPS_H
#define SHOAL_NODE_BOOKS_PAYMENTS_GAPS_H

#include "node/base/encoding/codec.h"

#define GAPS_MAX 32 // per coin; beyond that, the two closest gaps are merged

// The numbers are stored.
enum gap_cause {
    GAP_JOINED_LATER, // the pool is older than the first block that the node has read
    GAP_NO_BLOCKS,    // the daemon does not supply the blocks of that time
    GAP_NO_SHARES,    // an earlier release has left out a block whose miners it did not know
    GAP_NO_DAEMON,    // no daemon of the coin is set, or its chain has not been read yet
    // Caused by earlier pools (earlier_gaps.h) or by repairs
    GAP_LEFT_POOL, // the pool may have paid for work that was still in its window
    GAP_DAMAGED,   // an earlier store, or the one in use, has lost records
    GAP_NOT_TAKEN, // an earlier store could not be read, or did not fit on the disk
    // Caused by earlier releases
    GAP_NO_SOLO, // their scan has skipped solo blocks
    GAP_CAUSES_COUNT
};

struct gap {
    enum gap_cause cause;
    int64_t since_s, until_s; // Unix times, both included
};

struct gaps {
    struct gap items[GAPS_MAX + 1]; // the oldest first; gaps_add needs one spare entry
    size_t count;
};

// A word for the API, such as "joined_later", and a clause for people, such as "the full node does
// not supply the blocks of that time".
#define GAP_CAUSE_WORDS                                                                            \
    "joined_later no_blocks no_shares no_daemon left_pool damaged not_taken no_solo"
const char *gap_cause_word(enum gap_cause cause);
const char *gap_cause_text(enum gap_cause cause);

// Adds the gap, or extends one of the same cause that it overlaps or touches.
void gaps_add(struct gaps *gaps, const struct gap *gap);
void gaps_remove(struct gaps *gaps, size_t index);
bool gaps_equal(const struct gaps *a, const struct gaps *b);

void gaps_fields(struct codec *codec, struct gaps *gaps);

#endif
