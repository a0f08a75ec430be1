// The actions of an operator on the running node: one table for the API, the control socket and
// SIGHUP (config/reload). Each runs as a task (access_task.h): it is checked, written to the audit
// log and then executed. If the log cannot be written, it is not executed.
#ifndef SHOAL_NODE_API_ACTIONS_ACTION_H
#define SHOAL_NODE_API_ACTIONS_ACTION_H

#include "node/api/accounts/access_task.h"
#include "node/api/routing/route.h"
#include "node/base/encoding/plain_text.h"
#include "node/io/certificate.h"
#include "node/mining/mining.h"

struct access;
struct backup_archive;
struct http_port;
struct node_upgrade;
struct notify;
struct operation;
struct document_sources;
struct settings_card;

struct node_actions {
    // Borrowed
    struct config *config; // changed by a reload
    const struct node_core *core;
    struct mining *mining;
    struct node_upgrade *upgrade;
    struct access *access;
    struct notify *notify;
    const struct document_sources *sources;
    struct http_port *http_port;
    void (*restart)(void *context); // stops the node, which its program then starts again
    void *context;
    // State
    int argc; // arguments of the program, for a reload
    const char *const *argv;
    struct store_copy *copy; // store copy for backup.h; nullptr: none, or a part is being read
    struct backup_archive *archive; // tar file of a download; nullptr: none, or being read
    uint64_t copy_ticket;           // identifies the client that makes the backup
    uint64_t copy_damaged;          // records and pages that the last backup has found damaged
    struct net_lane *tests;         // runs the tests of settings; nullptr before the first test
    struct access_task *changing;   // the task that is changing settings, or nullptr
    struct mono_time first_node_at; // the earliest next attempt of action_end_first_node
};

struct action {
    struct api_route route; // its name is also that in the audit log
    bool has_secret;        // the parameters are not written to logs
    bool is_for_miners;     // a ban of miners, not of peers
    bool is_notice;         // changes nothing, so no log has a line about it
    bool is_owners;         // changes records of SIDE_OWNER (api/backup/records.h)
    const struct settings_card *card;
    // Does what must precede the task, and then runs it. nullptr: the task runs at once.
    void (*begin)(struct operation *operation);
    // Writes the details for the logs. nullptr: the parameters.
    void (*describe)(const struct operation *operation, char what[ACCESS_WHAT_SIZE]);
    // Sets the files that the task reads, or a problem. nullptr: it reads none.
    void (*prepare)(struct operation *operation);
    // Whether the action is possible now; false with the problem. nullptr: always.
    bool (*check)(struct operation *operation);
    // Executes the action and puts the row of the answer.
    void (*apply)(struct operation *operation, struct sink *answer);
};

struct operation {
    struct access_task task; // the creator sets task.caller
    struct node_actions *actions;
    const struct action *action;
    struct api_value values[API_PARAMETERS_MAX]; // in the order of the route's parameters
    uint64_t awaited;          // from store_flush: the answer waits until that is on disk
    struct json_writer writer; // of task.document
    // Valid until operation_run returns.
    struct text_span body;              // the JSON object with the parameters
    const struct http_request *request; // nullptr on the control socket
};

api_route_list action_route;
// nullptr if there is no action of this name.
const struct action *action_find(const char *name);

// An operation without values. Free it with access_task_free if it does not run.
struct operation *operation_new(struct node_actions *actions, const struct action *action,
                                const struct api_identity *who);
// Executes the action as a task, which frees the operation. The answer is a JSON object with
// "document" (the action's name), "now" and the action's own members.
void operation_run(struct operation *operation);

// Handles a line of the control socket: a command of this table, of actions/access.h or of
// actions/backup.h. False for any other command; then no answer follows.
bool action_answer(struct node_actions *actions, const char *line, size_t size,
                   const struct access_caller *caller);

// Saves the end of first-node if that is due. Call it at the end of each turn of the loop.
void action_end_first_node(struct node_actions *actions, struct now now);
// Gives up a test of settings that is in progress. Call it before access_close.
void action_end_tests(struct node_actions *actions);

// Why the node cannot restart itself now, as a sentence; nullptr if it can.
const char *action_restart_refusal(const struct node_actions *actions);

// Executes config/reload for SIGHUP and logs the result.
void action_hangup(struct node_actions *actions);

#endif
