// The node as a process: its name, its start, its clock, its last live upgrade, and how long its
// steps take.
#ifndef SHOAL_NODE_VIEW_NODE_NODE_H
#define SHOAL_NODE_VIEW_NODE_NODE_H

#include "node/base/telemetry/prometheus.h"
#include "node/config/config.h"
#include "node/view/view.h"

struct view_node {
    struct wall_time started; // by the clock of that moment; kept in a live upgrade
    int64_t started_at;       // Unix time by the present clock, which may have been set since
    int64_t uptime_s;
    uint64_t shares_found, links_found; // by its miners since the start
};
struct view_node view_node(const struct view *view);

// The configured name, else the beginning of the node id. Empty if the reader may not see it, and
// while a node without a name creates its identity. is_private: the reader has a role.
void view_node_name(const struct view *view, bool is_private, char out[CONFIG_NODE_NAME_SIZE]);

// The error of this machine's clock; below 0: it is behind; 0: none is found.
int64_t view_clock_ahead_s(const struct view *view);

struct view_upgrade {
    const char *state;   // "none", "loading", "failed" or "done"
    const char *problem; // why it has failed; else ""
    const char *before;  // the version that this process has replaced; else ""
    int64_t silence_ms, process;
};
struct view_upgrade view_upgrade(const struct view *view);

// Measured times since the start.
struct view_times {
    const struct prometheus_histogram *submit;
    const struct prometheus_histogram *work_made, *first_notified, *last_notified; // of a new block
    const struct prometheus_histogram *first_peer, *last_peer; // of an own share
    const struct prometheus_histogram *block, *commit, *turn;
    uint64_t committed_bytes;
};
struct view_times view_times(const struct view *view);

#endif
