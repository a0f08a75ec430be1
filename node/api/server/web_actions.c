#include "node/api/server/web_actions.h"
#include <stdlib.h>
#include <string.h>
#include "node/api/accounts/access_task.h"
#include "node/api/actions/access_action.h"
#include "node/api/actions/operate.h"
#include "node/api/routing/parameter.h"
#include "node/api/server/dashboard.h"
#include "node/api/server/web_server.h"
#include "node/base/memory.h"

#define ROUTES_MAX     48
#define PARAMETERS_MAX 64

// A route for a row of one of the two tables; the other pointer is NULL.
struct web_row {
    struct web_actions *actions;
    const struct access_action *action;
    const struct operate_action *operation;
    const struct api_member *members;
    size_t members_count;
};

struct web_actions {
    struct node_dashboard *dashboard;
    struct api_route routes[ROUTES_MAX];
    struct web_row rows[ROUTES_MAX];
    size_t routes_count;
    struct api_parameter parameters[PARAMETERS_MAX];
    size_t parameters_count;
};

static void fill(void *context, struct http_reply *reply)
{
    const struct access_task *task = context;
    http_reply_keep_back(reply);
    if (task->change.problem.status != 0)
        api_problem_reply(&task->change.problem, reply);
    else
        write_bytes(reply->text, task->document.data, task->document.size);
}

static void on_answer(struct access_task *task)
{
    web_server_answer(task->caller.context, task->caller.ticket, fill, task);
}

// Copies the values of path, query and body into the order of the members, for a task that is about
// to run. False with the reply, and frees the task.
static bool begin_task(const struct web_row *row, const struct api_call *call,
                       struct access_task *task, struct api_value *values, struct http_reply *reply)
{
    struct api_problem problem;
    size_t ready = call->route->parameters_count;
    for (size_t i = 0; i < ready; i++)
        values[i] = call->values[i];
    struct api_body body = {row->members + ready, row->members_count - ready, NULL};
    if (!api_body_read(&body, call->body, values + ready, &problem)) {
        api_problem_reply(&problem, reply);
        access_task_free(task);
        return false;
    }
    reply->is_held = true;
    task->caller = (struct access_caller){
        .answer = on_answer, .context = row->actions->dashboard, .ticket = call->request->ticket};
    return true;
}

static void answer_action(void *context, const struct api_call *call, struct http_reply *reply)
{
    const struct web_row *row = context;
    struct access_call *asked = access_call_new(row->action, &call->identity, call->now);
    if (begin_task(row, call, &asked->task, asked->values, reply))
        access_call_run(row->actions->dashboard->access, asked);
}

static void answer_operation(void *context, const struct api_call *call, struct http_reply *reply)
{
    const struct web_row *row = context;
    struct operation *operation =
        operation_new(row->actions->dashboard->operate, row->operation, &call->identity);
    if (begin_task(row, call, &operation->task, operation->values, reply))
        operation_run(operation);
}

// Changes take the members outside the path from the body; GET takes them from the query. A path
// has at most one parameter, which is the first member.
static void add_route(struct web_actions *actions, const struct web_row *row,
                      const struct api_route *like)
{
    struct api_route *route = &actions->routes[actions->routes_count];
    struct web_row *own = &actions->rows[actions->routes_count];
    size_t in_path = strchr(like->path, '{') != NULL ? 1 : 0;
    size_t count = like->method == HTTP_GET ? row->members_count : in_path;
    if (actions->routes_count == ROUTES_MAX || actions->parameters_count + count > PARAMETERS_MAX)
        abort(); // enlarge the arrays with the tables
    *own = *row;
    *route = *like;
    own->actions = actions;
    route->context = own;
    route->parameters = &actions->parameters[actions->parameters_count];
    route->parameters_count = count;
    route->has_body = row->members_count > count;
    for (size_t i = 0; i < count; i++)
        actions->parameters[actions->parameters_count + i] = row->members[i].row;
    actions->parameters_count += count;
    actions->routes_count++;
}

static void add_access_actions(struct web_actions *actions)
{
    const struct access_action *action;
    for (size_t i = 0; (action = access_action_get(i)) != NULL; i++) {
        struct web_row row = {
            .action = action, .members = action->members, .members_count = action->members_count};
        struct api_route route = {.method = action->method,
                                  .path = action->path,
                                  .role = action->role,
                                  .answer = answer_action};
        if (action->path != NULL)
            add_route(actions, &row, &route);
    }
}

static void add_operations(struct web_actions *actions)
{
    const struct operate_action *operation;
    for (size_t i = 0; (operation = operate_get(i)) != NULL; i++) {
        struct web_row row = {.operation = operation,
                              .members = operation->members,
                              .members_count = operation->members_count};
        struct api_route route = {.method = HTTP_POST,
                                  .path = operation->path,
                                  .role = operation->is_notice ? API_VIEWER : API_OPERATOR,
                                  .answer = answer_operation};
        add_route(actions, &row, &route);
    }
}

struct web_actions *web_actions_new(struct node_dashboard *dashboard, struct web_server *web)
{
    struct web_actions *actions = memory_new(1, sizeof(*actions));
    actions->dashboard = dashboard;
    add_access_actions(actions);
    add_operations(actions);
    web_server_add(web, actions->routes, actions->routes_count);
    return actions;
}

void web_actions_free(struct web_actions *actions)
{
    free(actions);
}
