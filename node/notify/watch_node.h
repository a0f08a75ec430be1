// Reports problems of the node that last, and their end. The problems are those of the dashboard
// (source.h); short interruptions are not reported, unless the problem is urgent. The end of a
// problem is reported with the text of its beginning. The state survives a restart.
#ifndef SHOAL_NODE_NOTIFY_WATCH_NODE_H
#define SHOAL_NODE_NOTIFY_WATCH_NODE_H

#include "node/base/codec.h"
#include "node/notify/event.h"
#include "node/notify/source.h"

#define WATCH_PROBLEMS_MAX 24
#define WATCH_TEXT_SIZE    400

struct watched_problem {
    char code[24];
    char text[WATCH_TEXT_SIZE], advice[WATCH_TEXT_SIZE];
    struct wall_time began_at, ended_at;
    struct mono_time since; // of the current state
    bool is_there, is_notified;
    bool is_urgent; // not stored: the source says it again after a start
};

struct watch_node {
    notify_happened *happened; // set by the owner
    void *context;
    struct watched_problem problems[WATCH_PROBLEMS_MAX]; // the worst first
    size_t count;
    bool has_changed;
};

// wait_ms: a problem that is not urgent is reported after this time, and the end of any problem.
void watch_node_look(struct watch_node *watch, const struct notify_source *source, int64_t wait_ms,
                     struct now now);
bool watch_node_has_changed(struct watch_node *watch);
void watch_node_save(struct watch_node *watch, struct codec *codec);
void watch_node_load(struct watch_node *watch, struct codec *codec, struct now now);

#endif
