// The actions on first-node (node/mining/swarm/first_node.c): the owner's command, and turning off
// a saved value that has ended, which would count again if the store were lost. The latter is a
// task, so that it neither blocks the loop nor overlaps a change in Settings or a live upgrade.
#include <stdlib.h>
#include <string.h>
#include "node/api/actions/table.h"
#include "node/api/settings/settings.h"
#include "node/base/memory.h"

#define RETRY_MS 600000

struct ending {
    char data[CONFIG_TEXT_SIZE];
    struct error error;
};

static void turn_off(void *error, struct config *setup)
{
    (void)config_setup_set(setup, "first-node", "0", error);
}

static void save(void *files, struct net_call *call)
{
    struct ending *ending = files;
    (void)settings_rewrite(ending->data, turn_off, &ending->error, call, &ending->error);
}

static void on_saved(struct access_task *task)
{
    struct node_actions *actions = task->caller.context;
    const struct ending *ending = task->files;
    const struct error *error =
        task->change.problem.status != 0 ? &task->change.problem.detail : &ending->error;
    actions->changing = nullptr;
    if (error_is_set(error)) {
        log_event(actions->core->log, LOG_WARN, "config", "end of first-node not saved",
                  LOG_TEXT("reason", error->text));
        return;
    }
    actions->config->is_first_node = false;
    log_plain(actions->core->log, LOG_INFO, "config", "first-node turned off");
}

void action_end_first_node(struct node_actions *actions, struct now now)
{
    if (!swarm_has_outdated_first_node(actions->mining->swarm) || actions->changing != nullptr ||
        action_restart_refusal(actions) != nullptr || !mono_is_due(actions->first_node_at, now))
        return;
    const struct api_identity who = access_local();
    struct ending *ending = memory_new(1, sizeof(*ending));
    struct access_task *task = actions->changing = access_task_new(sizeof(*task), &who, now);
    memcpy(ending->data, actions->config->data, sizeof(ending->data));
    actions->first_node_at = mono_after(now.mono, RETRY_MS);
    task->files = ending;
    task->read = save;
    task->free_files = free;
    task->caller = (struct access_caller){.answer = on_saved, .context = actions};
    access_task_run(actions->access, task);
}

static const struct api_parameter parameters[] = {
    {"state", API_WORD, .is_required = true, .words = "on off",
     .meaning = "`on` holds until the next sync with a peer. `off` ends it now."}};

static const struct column columns[] = {
    COLUMN("is_first_node", swarm_view, is_first_node, BOOL,
           "True if the node now mines for the pool without peers."),
};
static const struct schema schema = SCHEMA(swarm_view, columns);

static bool turns_on(const struct operation *operation)
{
    return strcmp(operation->values[0].text, "on") == 0;
}

static bool check(struct operation *operation)
{
    const struct node_actions *actions = operation->actions;
    const char *refusal = nullptr;
    if (actions->core->is_built_in)
        refusal = "A public pool has no first node.";
    else if (config_is_site(actions->config) && actions->config->is_first_node &&
             !turns_on(operation))
        refusal = "At a site, First node is a setting. Turn it off where you have set it.";
    else if (turns_on(operation) && swarm_has_synced_peer(actions->mining->swarm))
        refusal = "Another member is connected, so the node already mines for the pool.";
    return refusal == nullptr ||
           api_problem_set(&operation->task.change.problem, 409, nullptr, "%s", refusal);
}

static void apply(struct operation *operation, struct sink *answer)
{
    swarm_set_first_node(operation->actions->mining->swarm, turns_on(operation));
    // A repeated request writes nothing, but the first one may still be unsaved.
    operation->awaited = store_flush(operation->actions->core->store);
    struct swarm_view row = swarm_view(operation->actions->mining->swarm);
    SINK_PUT(answer, &row);
}

const struct action action_first_node = {
    .route =
        {.name = "first-node",
         .method = HTTP_POST,
         .path = "first-node",
         .role = API_ADMIN,
         .summary = "Let the last member of a pool mine for it without peers.",
         .doc =
             "If another node still mines, the pool splits, and the weaker part loses its credit.",
         API_PARAMETERS(parameters),
         .changes_store = true,
         .schema = &schema,
         .problems = {409}},
    .check = check,
    .apply = apply,
};
