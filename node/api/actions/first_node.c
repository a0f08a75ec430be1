// Turns off a saved first-node that has ended (swarm.h). This is a task, so that it neither blocks
// the loop nor overlaps a change in Settings or a live upgrade.
#include <stdlib.h>
#include <string.h>
#include "node/api/actions/action.h"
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
    actions->changing = NULL;
    if (error_is_set(error)) {
        log_event(actions->core->log, LOG_WARN, "config", "end of first-node not saved",
                  LOG_TEXT("reason", error->text));
        return;
    }
    actions->config->is_first_node = false;
    swarm_judge_first_node(actions->mining->swarm, true);
    log_plain(actions->core->log, LOG_INFO, "config", "pool has members, first-node turned off");
}

void action_end_first_node(struct node_actions *actions, struct now now)
{
    if (!swarm_has_ended_first_node(actions->mining->swarm) || actions->changing != NULL ||
        action_restart_refusal(actions) != NULL || !mono_is_due(actions->first_node_at, now))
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
