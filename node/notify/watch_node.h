// Reports problems of the node that last, and their end. Short interruptions are not reported,
// unless the problem is urgent. The end of a problem is reported with the text of its beginning.
// The state survives a restart.
#ifndef SHOAL_NODE_NOTIFY_WATCH_NODE_H
#define SHOAL_NODE_NOTIFY_WATCH_NODE_H

#include "node/base/codec.h"
#include "node/base/error.h"
#include "node/notify/event.h"
#include "node/notify/look.h"

#define WATCH_PROBLEMS_MAX 24
#define WATCH_TEXT_SIZE    400
#define WATCH_ADVICE_SIZE  ERROR_TEXT_SIZE

// A problem as one look finds it.
struct watch_problem {
    const char *code; // the same for as long as it lasts
    const char *text, *advice;
    const char *payee;  // as in struct view_problem
    const char *effect; // code of another problem that the text names; NULL: none. It is static
    bool is_urgent;     // it is reported at once, in a message of its own
    struct wall_time happened_at; // as in struct view_problem: each new time is reported again
    size_t affected;              // so is each new maximum of this
};

struct watched_problem {
    char code[24];
    char text[WATCH_TEXT_SIZE], advice[WATCH_ADVICE_SIZE];
    char payee[WATCH_TEXT_SIZE]; // not stored
    struct wall_time began_at, ended_at;
    struct mono_time since; // of the current state
    bool is_there, is_notified;
    bool is_urgent;     // not stored: the next look says it again
    const char *effect; // not stored either
    size_t affected;    // the maximum that is no news; not stored. 0: not known
    bool is_seen;       // in the present look
    // Whether its alert is a loss; not stored, and a restart repeats no message.
    bool is_loss, is_loss_seen, is_loss_told;
    struct mono_time loss_changed;
};

struct watch_node {
    notify_happened *happened; // set by the owner
    void *context;
    struct watched_problem problems[WATCH_PROBLEMS_MAX]; // the worst first
    size_t count;
    bool has_changed;
};

// Finds the problems of the view, except those that the operator intends, and reports them.
void watch_node_look(struct watch_node *watch, const struct look *look);
// A look at other problems calls this for each one, the worst first, and then watch_node_report.
void watch_node_see(struct watch_node *watch, const struct watch_problem *seen,
                    const struct look *look);
// A problem that was reported does not end in this look.
void watch_node_keep(struct watch_node *watch, const char *code);
void watch_node_report(struct watch_node *watch, const struct look *look);
bool watch_node_has_changed(struct watch_node *watch);
void watch_node_save(struct watch_node *watch, struct codec *codec);
void watch_node_load(struct watch_node *watch, struct codec *codec, struct now now);

#endif
