#include "node/api/server/web_actions.h"
#include <string.h>
#include "node/api/accounts/access_task.h"
#include "node/api/actions/access.h"
#include "node/api/actions/action.h"
#include "node/api/routing/route.h"
#include "node/api/server/dashboard.h"
#include "node/api/server/web_changes.h"
#include "node/api/server/web_server.h"

static void fill(void *context, struct http_reply *reply)
{
    const struct access_task *task = context;
    http_reply_keep_back(reply);
    memcpy(reply->version, task->version, sizeof(reply->version));
    if (task->change.problem.status != 0)
        api_problem_reply(&task->change.problem, reply);
    else
        write_bytes(reply->text, task->document.data, task->document.size);
}

static void on_answer(struct access_task *task)
{
    web_server_answer(task->caller.context, task->caller.ticket, fill, task);
}

static void hold(const struct api_call *call, struct access_task *task, void *dashboard,
                 struct http_reply *reply)
{
    reply->is_held = true;
    web_changes_mark(dashboard, call, call->route->name, task->version);
    task->caller = (struct access_caller){
        .answer = on_answer, .context = dashboard, .ticket = call->request->ticket};
}

static void answer_action(void *context, const struct api_call *call, struct http_reply *reply)
{
    struct node_dashboard *dashboard = context;
    const struct access_action *action = (const struct access_action *)call->route;
    struct access_call *asked = access_call_new(action, &call->identity, call->now);
    memcpy(asked->values, call->values, sizeof(asked->values));
    hold(call, &asked->task, dashboard, reply);
    access_call_run(dashboard->access, asked);
}

static void answer_operation(void *context, const struct api_call *call, struct http_reply *reply)
{
    struct node_dashboard *dashboard = context;
    const struct action *action = (const struct action *)call->route;
    struct operation *operation = operation_new(dashboard->actions, action, &call->identity);
    memcpy(operation->values, call->values, sizeof(operation->values));
    operation->request = call->request;
    operation->body = (struct text_span){call->request->body, call->request->body_size};
    hold(call, &operation->task, dashboard, reply);
    operation_run(operation);
}

void web_actions_add(struct node_dashboard *dashboard, struct api_router *router)
{
    for (size_t i = 0; access_action_route(i) != nullptr; i++)
        api_router_add(router, access_action_route(i), answer_action, dashboard);
    for (size_t i = 0; action_route(i) != nullptr; i++)
        api_router_add(router, action_route(i), answer_operation, dashboard);
}
