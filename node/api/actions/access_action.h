// Actions on accounts, tokens and the audit log: one table for the API, the control socket and,
// while no node runs, the commands themselves. These actions take finished password hashes. For the
// API, node/api/server/web_login.c checks and hashes passwords first.
#ifndef SHOAL_NODE_API_ACTIONS_ACCESS_ACTION_H
#define SHOAL_NODE_API_ACTIONS_ACCESS_ACTION_H

#include "node/api/accounts/access_task.h"
#include "node/api/routing/parameter.h"

struct access_call {
    struct access_task task; // set its caller
    const struct access_action *action;
    struct api_value values[API_PARAMETERS_MAX]; // in the order of the action's members
};

struct access_action {
    const char *name; // over the control socket; the member "document" of the answer
    enum http_method method;
    const char *path;   // of the API; NULL: not in the API. Its parameters are the first members
    enum api_role role; // the lowest role; access.h checks the rest
    const struct api_member *members;
    size_t members_count;
    bool has_secret; // the answer contains a secret
    // Plans the change and writes members of the answer. False with the change's problem. NULL for
    // the list of the audit log, which is read on another thread.
    bool (*run)(struct access_call *call, struct json_writer *answer);
    // Instead of `run`: a change of what the first member names, which is also the answer.
    bool (*change)(struct access *access, struct access_change *change, const char *name);
};

// The i-th action; NULL past the end.
const struct access_action *access_action_get(size_t i);

// A call without values. Free it with access_task_free if it does not run.
struct access_call *access_call_new(const struct access_action *action,
                                    const struct api_identity *who, struct now now);
// Runs the action as a task, which frees the call.
void access_call_run(struct access *access, struct access_call *call);

// The call for a request {"command": name, ...} of the control socket, with the problem if its
// members are wrong. NULL if the command is not in this table.
struct access_call *access_call_read(struct json_value line, struct now now);

#endif
