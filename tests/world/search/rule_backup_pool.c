// A device with Stratum V1 that gets no job of its node mines at its backup pool, and stays there.
// No device spends long at a fall-back pool that takes no shares. rule_work.c checks the return.
#include <string.h>
#include "tests/world/search/delays.h"
#include "tests/world/search/events.h"
#include "tests/world/search/judge.h"

#define IDLE_PERCENT 6
#define ROUNDS       3             // of connections that lose their shares, until a login leaves
#define ROUND_MS     (35 * SECOND) // beside the wait for a share

struct device_memory {
    struct spell has_no_job;
    int64_t idle_ms;   // after DELAY_BACKUP of that spell
    int64_t losing_ms; // with jobs of a pool that takes no shares
};

// Each event can make a device come back once, because the node forgets it or seems to have work.
static void check_backup(struct judge *judge, const struct device *device,
                         struct device_memory *memory)
{
    int64_t now = stage_now(judge->stage);
    spell_set(&memory->has_no_job,
              rig_is_switched_on(device->rig) && !rig_has_job(device->rig) &&
                  now - judge->changed_ms > STAGE_STEP_MS &&
                  !judge->sources.devices[device->number].overflows.is_on &&
                  now - rig_job_lost_ms(device->rig) > STAGE_STEP_MS,
              now);
    if (!spell_has_lasted(&memory->has_no_job, DELAY_BACKUP))
        memory->idle_ms = 0;
    else if (!rig_is_at_backup(device->rig))
        memory->idle_ms += STAGE_STEP_MS;
    if (100 * memory->idle_ms > IDLE_PERCENT * (now - memory->has_no_job.since_ms))
        judge_fail(judge, "not at the backup pool",
                   "device %s (%s) earns nothing. Its error: \"%s\"", device->name,
                   device->model.name, rig_error(device->rig));
}

static void check_losses(struct judge *judge, const struct device *device,
                         struct device_memory *memory)
{
    const struct stage *stage = judge->stage;
    const struct plan_event *event = &stage->plan->events[PLAN_SLOT_LOST_SHARES];
    struct foreign_pool *pool = stage->fall_backs[event->part];
    if (stage_now(stage) - judge->changed_ms <= STAGE_STEP_MS)
        memory->losing_ms = 0;
    if (!judge->sources.takes_no_shares[event->part].is_on || rig_is_silent(device->rig) ||
        (event->way == LOSS_OF_ONE_LOGIN &&
         strcmp(rig_user(device->rig), rig_user(stage->devices[0].rig)) != 0) ||
        !rig_works_on(device->rig, foreign_pool_tip(pool)) ||
        stage_find_event(stage, DEVICE_PAUSES, device->site->number, device->part) != nullptr)
        return;
    double share_ms = 4.0 * SECOND * foreign_pool_settings(pool)->difficulty / STAGE_SHARE_HASHES;
    memory->losing_ms += STAGE_STEP_MS;
    if ((double)memory->losing_ms >
        ROUNDS * (ROUND_MS + share_ms) + DELAY_FALL_BACK_NONE + DELAY_LOOK)
        judge_fail(judge, "lost shares", "device %s stays at a pool that takes none", device->name);
}

static void look(struct judge *judge, void *context)
{
    struct device_memory *all = context;
    for (size_t i = 0; i < judge->stage->devices_count; i++) {
        if (judge->stage->devices[i].protocol == RIG_V1)
            check_backup(judge, &judge->stage->devices[i], &all[i]);
        check_losses(judge, &judge->stage->devices[i], &all[i]);
    }
}

const struct judge_rule rule_backup_pool = {sizeof(struct device_memory[STAGE_DEVICES_MAX]),
                                            .look = look};
