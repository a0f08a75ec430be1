// The actions of an operator on the running node: one table for the API, the control socket and
// SIGHUP (config/reload). Each runs as a task (access_task.h): it is checked, written to the audit
// log and then executed. If the log cannot be written, it is not executed.
#ifndef SHOAL_NODE_API_ACTIONS_OPERATE_H
#define SHOAL_NODE_API_ACTIONS_OPERATE_H

#include "node/api/accounts/access_task.h"
#include "node/api/routing/parameter.h"
#include "node/node.h"

struct access;
struct feeds;
struct miner_book;
struct node_daemons;
struct node_dashboard;
struct node_merged;
struct node_miners;
struct node_upgrade;
struct node_work;
struct notify;
struct operation;
struct report_sources;
struct store;
struct stratum;
struct swarm;

struct node_operate {
    // Borrowed, set by node_join
    struct config *config; // changed by a reload
    const struct pool *pool;
    struct net_loop *loop;
    struct log *log;
    struct store *store;
    struct stratum *stratum;
    struct feeds *feeds;
    struct swarm *swarm;
    struct miner_book *miner_book;
    struct access *access;
    struct notify *notify;
    struct node_daemons *daemons, *aux_daemons;
    struct node_miners *miners;
    struct node_work *work;
    struct node_merged *merged;
    struct node_dashboard *dashboard;
    struct node_upgrade *upgrade;
    const struct report_sources *sources;
    // State
    bool is_drained; // no miners are served
    int argc;        // arguments of the program, for a reload
    const char *const *argv;
    struct store_copy *copy; // of a backup; NULL: none, or a part is being read (backup.h)
    uint64_t copy_ticket;    // of the client that makes it
};

struct operate_action {
    const char *name;                 // over the control socket and in the audit log: "peers/ban"
    const char *path;                 // of the API; paths must differ outside the braces
    const struct api_member *members; // of the body
    size_t members_count;
    bool has_secret;    // the members are not written to logs
    bool is_for_miners; // a ban of miners, not of peers
    bool is_notice;     // changes nothing: viewers may send it, and no log has a line about it
    // Sets the files that the task reads, or a problem. NULL: it reads none.
    void (*prepare)(struct operation *operation);
    // Whether the action is possible now; false with the problem. NULL: always.
    bool (*check)(struct operation *operation);
    // Executes the action and writes members of the answer.
    void (*apply)(struct operation *operation, struct json_writer *answer);
};

struct operation {
    struct access_task task; // set its caller
    struct node_operate *operate;
    const struct operate_action *action;
    struct api_value values[API_PARAMETERS_MAX]; // in the order of the action's members
};

// operate_reload.c: the action config/reload.
void operate_reload_prepare(struct operation *operation);
bool operate_reload_check(struct operation *operation);
void operate_reload(struct operation *operation, struct json_writer *answer);

// The i-th action; NULL past the end.
const struct operate_action *operate_get(size_t i);
const struct operate_action *operate_find(const char *name);

// An operation without values. Free it with access_task_free if it does not run.
struct operation *operation_new(struct node_operate *operate, const struct operate_action *action,
                                const struct api_identity *who);
// Executes the action as a task, which frees the operation. The answer is {"document": name, "now":
// ..., ...}.
void operation_run(struct operation *operation);

// Handles a line of the control socket: a command of this table, of access_action.h or of backup.h.
// False if it is another one; then no answer follows.
bool operate_answer(struct node_operate *operate, const char *line, size_t size,
                    const struct access_caller *caller);

// Executes config/reload for SIGHUP and logs the result.
void operate_hangup(struct node_operate *operate);

// A drain that began in the process that this one continues.
void operate_continue(struct node_operate *operate, bool is_drained);
// Why the operator's drain stops miners from being served; NULL if not drained. Static text.
const char *operate_refuses_work(const struct node_operate *operate);

#endif
