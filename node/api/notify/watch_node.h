// Reports problems of the node that last, and their end. The problems are those of the dashboard
// (source.h); short interruptions are not reported. The state survives a restart.
#ifndef SHOAL_NODE_API_NOTIFY_WATCH_NODE_H
#define SHOAL_NODE_API_NOTIFY_WATCH_NODE_H

#include "node/base/codec.h"
#include "node/api/notify/event.h"
#include "node/api/notify/source.h"

#define WATCH_PROBLEMS_MAX 16
#define WATCH_TEXT_SIZE    400

struct watched_problem {
    char code[24];
    char text[WATCH_TEXT_SIZE], advice[WATCH_TEXT_SIZE];
    struct wall_time began_at, ended_at;
    struct mono_time since; // of the current state
    bool is_there, is_notified;
};

struct watch_node {
    notify_happened *happened; // set by the owner
    void *context;
    struct watched_problem problems[WATCH_PROBLEMS_MAX]; // the worst first
    size_t count;
    bool has_changed;
};

// wait_ms: a problem is reported after this time, and its end too.
void watch_node_look(struct watch_node *watch, const struct notify_source *source, int64_t wait_ms,
                     struct now now);
bool watch_node_has_changed(struct watch_node *watch);
void watch_node_save(struct watch_node *watch, struct codec *codec);
void watch_node_load(struct watch_node *watch, struct codec *codec, struct now now);

#endif
