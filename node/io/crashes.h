// Counts the runs of a node that have ended without a stop: by a fault, a kill or a power cut. A
// mark exists while the node runs. It and the count are beside the store, whose lock guards them.
// Records would not do: a crash loses the newest ones, and a backup would carry them elsewhere.
#ifndef SHOAL_NODE_IO_CRASHES_H
#define SHOAL_NODE_IO_CRASHES_H

#include "node/base/time.h"

#define CRASHES_ADVICE                                                                             \
    "The usual causes are a lack of memory and power cuts. Read the end of the log before the "    \
    "crash, and run \"sudo journalctl -k -g oom\"."

struct crashes {
    const char *data;        // borrowed; nullptr before crashes_open
    int mark;                // start_mark.h
    bool is_new;             // the previous run has crashed
    unsigned count;          // of crashes with less than a day between them
    struct mono_time end_at; // of that series, unless the node crashes again
};

// Call it once the store is locked. is_live: the mark is that of a process that still runs.
void crashes_open(struct crashes *crashes, const char *data, bool is_live, struct now now);
// has_ended: no process continues this run. Call it before the store is unlocked.
void crashes_close(struct crashes *crashes, bool has_ended);
// True if the last run on this data directory has crashed.
bool crashes_has_left_mark(const char *data);

#endif
