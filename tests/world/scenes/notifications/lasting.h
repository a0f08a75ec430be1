// Checks that a node reports a problem until its cause is removed. Each kind of lasting problem
// needs a scene with both calls, or tests/lint/problems.py fails:
//
//     const struct lasting lasting = {.node = node, .hook = hook};
//     coin_daemon_stop(daemon);
//     lasting_keep("daemon", &lasting);
//     coin_daemon_start(daemon);
//     lasting_end("daemon", &lasting);
#ifndef SHOAL_TESTS_WORLD_SCENES_NOTIFICATIONS_LASTING_H
#define SHOAL_TESTS_WORLD_SCENES_NOTIFICATIONS_LASTING_H

#include "tests/world/actors/inbox.h"
#include "tests/world/actors/rig.h"

struct lasting {
    struct shoal *node;
    struct inbox *hook; // receives the node's notifications
    struct rig *rig;    // it dials again before each step, as a device does; nullptr: none
    // What else the world does before each step, such as mining; nullptr: nothing.
    void (*step)(void *context);
    void *context;
    int64_t step_ms;       // 0: ten seconds
    int64_t limit_ms;      // time limit for each notification: problem and all-clear; 0: an hour
    int64_t span_ms;       // how long the state must stay unchanged after each event; 0: 15 minutes
    bool prevents_upgrade; // the problem's cause makes the node refuse a live upgrade
};

// Advances until the owner is notified of the problem. Then restarts the node and upgrades it live,
// and fails if the problem ends.
void lasting_keep(const char *code, const struct lasting *lasting);
// Call it after the cause is removed. Fails unless the problem ends, with exactly one all-clear.
void lasting_end(const char *code, const struct lasting *lasting);

#endif
