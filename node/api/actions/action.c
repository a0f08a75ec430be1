#include "node/api/actions/action.h"
#include <stdio.h>
#include "node/api/actions/access.h"
#include "node/api/actions/backup.h"
#include "node/api/actions/table.h"
#include "node/books/miners/miner_book.h"
#include "node/mining/upgrade/upgrade.h"

#define LINE_TOKENS      64
#define STOPPING_WAIT_MS 1000 // for the disk; the answer must leave before the node ends

// The given parameters for the log: "address=192.0.2.1 seconds=3600".
static void write_what(const struct operation *operation, char what[ACCESS_WHAT_SIZE])
{
    struct buffer out = buffer_init_fixed(what, ACCESS_WHAT_SIZE);
    for (size_t i = 0; i < operation->action->route.parameters_count; i++) {
        bool is_shown = operation->values[i].is_given && !operation->action->has_secret;
        if (is_shown)
            write_format(&out, "%s%s=%s", out.size > 0 ? " " : "",
                         operation->action->route.parameters[i].name, operation->values[i].text);
    }
    what[out.size < ACCESS_WHAT_SIZE ? out.size : ACCESS_WHAT_SIZE - 1] = '\0';
}

static void log_result(const struct operation *operation, const char *what, const char *result)
{
    const struct api_identity *who = &operation->task.who;
    log_event(operation->actions->core->log, LOG_INFO, "operate", "operator action",
              LOG_TEXT("action", operation->action->route.name), LOG_TEXT("who", who->name),
              LOG_TEXT("from", who->address), LOG_TEXT("what", what), LOG_TEXT("result", result));
}

// Leaves the answer's object open, for finish.
static void apply(struct operation *operation)
{
    const struct api_route *route = &operation->action->route;
    const struct node_core *core = operation->actions->core;
    operation->writer = json_writer_init(&operation->task.document);
    struct sink sink =
        api_answer_begin(route, net_loop_now(core->loop), &operation->writer, nullptr);
    uint64_t changes_count = core->store->changes_count;
    operation->action->apply(operation, &sink);
    if (core->store->changes_count != changes_count)
        operation->awaited = store_flush(core->store);
    if (core->is_stopping)
        operation->task.until = mono_after(net_loop_now(core->loop).mono, STOPPING_WAIT_MS);
}

// The last put of the action. Later turns finish the removal of a farm.
static uint64_t last_put(const struct operation *operation)
{
    uint64_t removal = miner_book_removal_sequence(operation->actions->mining->books->miner_book);
    return operation->action == &action_workers_remove && removal > operation->awaited
               ? removal
               : operation->awaited;
}

static void finish(struct access_task *task)
{
    struct operation *operation = (struct operation *)task;
    if (operation->action->route.changes_store)
        json_write_bool(&operation->writer, "is_on_disk",
                        last_put(operation) <= store_durable(operation->actions->core->store));
    json_end_object(&operation->writer);
}

static bool check(struct access_task *task)
{
    struct operation *operation = (struct operation *)task;
    const struct action *action = operation->action;
    char what[ACCESS_WHAT_SIZE];
    if (action->is_notice) {
        apply(operation);
        return true;
    }
    (action->describe != nullptr ? action->describe : write_what)(operation, what);
    task->change.is_owners = action->is_owners;
    if (action->check == nullptr || action->check(operation))
        return access_change_plan(&task->change, nullptr, action->route.name, what);
    struct error result = task->change.problem.detail;
    error_prefix(&result, "refused: ");
    struct audit_entry entry = {&task->who, action->route.name, what, result.text};
    // Nothing was changed, so the answer does not wait for this line.
    audit_note(access_audit(operation->actions->access), &entry, task->change.now);
    log_result(operation, what, result.text);
    return false;
}

static void execute(struct access_task *task)
{
    struct operation *operation = (struct operation *)task;
    const struct access_change *change = &task->change;
    bool is_saved = change->problem.status == 0;
    log_result(operation, change->what, is_saved ? "done" : change->problem.detail.text);
    if (is_saved)
        apply(operation);
}

static bool is_pending(const struct access_task *task)
{
    const struct operation *operation = (const struct operation *)task;
    return store_will_commit(operation->actions->core->store, last_put(operation));
}

struct operation *operation_new(struct node_actions *actions, const struct action *action,
                                const struct api_identity *who)
{
    struct operation *operation =
        access_task_new(sizeof(*operation), who, net_loop_now(actions->core->loop));
    operation->actions = actions;
    operation->action = action;
    operation->task.check = check;
    operation->task.saved = execute;
    operation->task.is_pending = is_pending;
    operation->task.finish = finish;
    return operation;
}

void operation_run(struct operation *operation)
{
    const struct action *action = operation->action;
    // A task that already has a problem is still queued, and is refused at its turn.
    if (action->prepare != nullptr && operation->task.change.problem.status == 0)
        action->prepare(operation);
    if (action->begin != nullptr && operation->task.change.problem.status == 0)
        action->begin(operation);
    else
        access_task_run(operation->actions->access, &operation->task);
}

static bool answer_operation(struct node_actions *actions, const char *name, struct json_value line,
                             struct text_span text, const struct access_caller *caller)
{
    const struct action *action = action_find(name);
    struct api_identity owner = access_local();
    struct operation *operation =
        action == nullptr ? nullptr : operation_new(actions, action, &owner);
    if (operation == nullptr)
        return false;
    (void)api_route_read_line(&action->route, line, operation->values,
                              &operation->task.change.problem);
    operation->body = text;
    operation->task.caller = *caller;
    operation_run(operation);
    return true;
}

static bool answer_call(const struct node_actions *actions, struct json_value line,
                        const struct access_caller *caller)
{
    struct access_call *call = access_call_read(line, net_loop_now(actions->core->loop));
    if (call == nullptr)
        return false;
    call->task.caller = *caller;
    access_call_run(actions->access, call);
    return true;
}

bool action_answer(struct node_actions *actions, const char *line, size_t size,
                   const struct access_caller *caller)
{
    char name[64];
    bool is_ours = false;
    struct json *json = json_parse(line, size, LINE_TOKENS);
    struct json_value root = json == nullptr ? (struct json_value){} : json_root(json);
    if (actions->access != nullptr && json_to_text(json_get(root, "command"), name, sizeof(name)))
        is_ours = answer_operation(actions, name, root, (struct text_span){line, size}, caller) ||
                  answer_call(actions, root, caller) || backup_answer(actions, name, caller);
    json_free(json);
    return is_ours;
}

const char *action_restart_refusal(const struct node_actions *actions)
{
    if (actions->core->is_stopping)
        return "Nothing was changed: the node is stopping.";
    if (actions->upgrade->attempt != nullptr || actions->copy_ticket != 0)
        return "An upgrade or a backup is in progress. Try again when it has ended.";
    return nullptr;
}

static void on_reloaded(struct access_task *task)
{
    const struct node_actions *actions = task->caller.context;
    if (task->change.problem.status != 0)
        log_event(actions->core->log, LOG_ERROR, "config", "reload failed",
                  LOG_TEXT("reason", task->change.problem.detail.text));
}

void action_hangup(struct node_actions *actions)
{
    struct api_identity who = access_local();
    snprintf(who.address, sizeof(who.address), "SIGHUP");
    struct operation *operation = operation_new(actions, action_find("config/reload"), &who);
    operation->task.caller = (struct access_caller){.answer = on_reloaded, .context = actions};
    operation_run(operation);
}
