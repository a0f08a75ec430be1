// Judges the progress of a sync. A daemon that is stuck, hangs or crashes in a loop reports no
// trouble itself.
//
// A daemon that was killed resumes at the block at which it last wrote its cache, so its height
// falls. A first fall may also be a reindex or a new daemon, and the count begins anew. After a
// second fall, only a height above the earlier one is progress. A fall is a second one only if it
// covers about the same blocks: both its ends lie within the first one's depth of that one's.
#ifndef SHOAL_NODE_IO_DAEMON_STALL_H
#define SHOAL_NODE_IO_DAEMON_STALL_H

#include "node/io/daemon/backend.h"

#define STALL_HOURS 3

// A position is the number of headers until the daemon has a block, and then counts its blocks.
struct stall_watch {
    int64_t position;    // 0: unknown
    int64_t mark;        // only a higher position is progress
    int64_t lost, floor; // the mark before the last fall, and the position after it
    struct mono_time moved_at;
    struct mono_time proven_at; // from then on, the last failure or fall counts as overcome
};

// Of several daemons, the one that comes last in this order counts.
enum sync_state { SYNC_NONE, SYNC_STALLED, SYNC_UNPROVEN, SYNC_ADVANCES };

// Call it with the result of each probe.
void stall_follow(struct stall_watch *watch, int64_t height, int64_t headers, struct mono_time now);
// SYNC_NONE unless a daemon is syncing. Accepts nullptr.
enum sync_state stall_judge(const struct backend *backend);

#endif
