// Data for the fault report, which an operator attaches to a bug report: the connected devices by
// kind, the recording of Stratum messages, and the log's warnings. The remainder of the report
// comes from the API's documents.
#ifndef SHOAL_NODE_VIEW_MINERS_FAULTS_H
#define SHOAL_NODE_VIEW_MINERS_FAULTS_H

#include "node/view/view.h"
#include "stratum/connections/recording.h"

// Exceeds the number of device kinds (stratum/devices/miner_kind.c) times the two Stratum versions.
#define VIEW_KINDS_MAX 128

// The connected devices by kind and protocol.
struct view_kinds {
    struct view_kind {
        const char *name, *protocol;
        char user_agent[96];   // of the connection with the most rejected shares
        uint64_t rejected_max; // that connection's rejected shares
        uint64_t connections, shares[STRATUM_VERDICTS_COUNT];
        // In bytes; 0: none. The longest coinbase that gave a valid share, and the shortest one on
        // which a device has failed.
        uint32_t coinbase_good, coinbase_bad;
        uint32_t presumed_limit;
        const char *limit_verdict; // whether the presumed limit has held; nullptr without one
    } items[VIEW_KINDS_MAX];
    size_t count;
    // Private
    struct stratum_walk walk;
    const struct view *view;
};
bool view_kinds_step(struct view_kinds *kinds, const struct view *view);

const struct recording *view_recording(const struct view *view);       // nullptr: none
void view_write_warnings(const struct view *view, struct buffer *out); // see log_warnings.h

#endif
