// Actions on accounts, tokens and the audit log: one table for the API, the control socket and,
// while no node runs, the commands themselves. These actions take finished password hashes. For the
// API, node/api/server/web_login.c checks and hashes passwords first.
#ifndef SHOAL_NODE_API_ACTIONS_ACCESS_H
#define SHOAL_NODE_API_ACTIONS_ACCESS_H

#include "node/api/accounts/access_task.h"
#include "node/api/routing/route.h"

struct access_call {
    struct access_task task; // the creator sets task.caller
    const struct access_action *action;
    struct api_value values[API_PARAMETERS_MAX]; // in the order of the route's parameters
};

struct access_action {
    struct api_route route; // has the minimum role; accounts/access.h checks the other rights
    // Plans the change and puts the row of the answer. False with the change's problem. nullptr for
    // the list of the audit log, which is read on another thread.
    bool (*run)(struct access_call *call, struct sink *answer);
    // Alternative to `run`: changes the object named by the first parameter. The answer repeats
    // that name.
    bool (*change)(struct access *access, struct access_change *change, const char *name);
};

api_route_list access_action_route;

// Answers that repeat a parameter, a struct api_value, as "name" or as "id".
extern const struct schema access_name_schema, access_id_schema;
// clang-format off
#define PARAMETER_ACCOUNT \
    "name", API_NAME, .min = 1, .max = ACCESS_NAME_SIZE - 1, .meaning = "Name of the account.", \
    .is_required = true
#define PARAMETER_ROLE \
    "role", API_WORD, .words = "viewer operator admin", .meaning = "Role to give.", \
    .is_required = true
// clang-format on

// A call without values. Free it with access_task_free if it does not run.
struct access_call *access_call_new(const struct access_action *action,
                                    const struct api_identity *who, struct now now);
// Runs the action as a task, which frees the call.
void access_call_run(struct access *access, struct access_call *call);

// The call for a request {"command": name, ...} of the control socket, with the problem if its
// members are wrong. nullptr if the command is not in this table.
struct access_call *access_call_read(struct json_value line, struct now now);

#endif
