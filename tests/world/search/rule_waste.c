// In settled times, a device loses no time and no fees: no event or change of a source is recent
// enough to explain that. All its other losses together last no longer than one slow switch.
#include "tests/world/search/delays.h"
#include "tests/world/search/judge.h"

struct device_waste {
    int64_t wasted_ms;
    // A loss in settled times. The next status may still show its cause, such as a longer coinbase.
    const char *check; // nullptr: none
    int64_t lost_ms;
    struct spell lacks_fees;
};

// A standard channel does not show whether its job has any.
static bool lacks_fees(const struct judge *judge, const struct device *device)
{
    const struct coin_sources *own = &judge->sources.sites[device->site->number].coins[COIN_OWN];
    return judge_works_here(judge, device) && !rig_job(device->rig)->has_root &&
           rig_job(device->rig)->branches_count == 0 &&
           spell_has_lasted(&own->has_fees, DELAY_SWITCH);
}

// upstream.md, "Extranonce": a device may have to reconnect for a pool that leaves few bytes. The
// return to the preferred pool comes minutes after the event that has ended its failure.
static bool may_return_to_short_extranonce(const struct judge *judge, const struct device *device)
{
    const struct plan_settings *settings = &device->site->settings;
    const struct spell *serves = &judge->sources.serves[device->number][0];
    int64_t back_ms = settings->back_s * SECOND;
    return settings->fall_backs > 1 && settings->split_percent > 0 &&
           foreign_pool_settings(judge->stage->fall_backs[0])->extranonce2_size < 8 &&
           spell_has_lasted(serves, back_ms) &&
           !spell_has_lasted(serves, back_ms + DELAY_FALL_BACK_RETRY + DELAY_LOOK);
}

static bool is_settled(const struct judge *judge, const struct device *device)
{
    const struct stage *stage = judge->stage;
    int64_t since_ms = stage_now(stage) - DELAY_SWITCH;
    for (const struct site *site = stage->sites; site < stage->sites + stage->sites_count; site++) {
        if (site->cut_until_ms > since_ms) // a step of NODE_RESTS is no event
            return false;
    }
    return judge->changed_ms < since_ms && !may_return_to_short_extranonce(judge, device) &&
           spell_has_lasted(&judge->sources.sites[device->site->number].has_work, DELAY_SWITCH) &&
           !spell_is_recent(&judge->sources.devices[device->number].may_not_fit, DELAY_SWITCH);
}

static void check_device(struct judge *judge, const struct device *device,
                         struct device_waste *waste)
{
    int64_t now = stage_now(judge->stage);
    bool is_owed = judge_is_owed_work(judge, device);
    waste->wasted_ms += is_owed ? STAGE_STEP_MS : 0;
    if (waste->wasted_ms > DELAY_SWITCH)
        judge_fail(judge, "wasted time", "device %s has lost %lld s", device->name,
                   (long long)(waste->wasted_ms / SECOND));
    // After a step that has taken too long, the judge looks while a new block is still under way.
    bool is_on_time = now % STAGE_STEP_MS == 0;
    // Lagging chips keep an empty job for that long after the node has replaced it.
    spell_set(&waste->lacks_fees, lacks_fees(judge, device), now);
    bool is_owed_fees =
        spell_has_lasted(&waste->lacks_fees, device->model.habits.job_lag_s * SECOND);
    if (!is_settled(judge, device)) {
        waste->check = nullptr;
    } else if (waste->check == nullptr && is_on_time && (is_owed || is_owed_fees)) {
        waste->check = is_owed ? "steady waste" : "work without fees";
        waste->lost_ms = now;
    }
    if (waste->check != nullptr && now - waste->lost_ms > DELAY_LOOK)
        judge_fail(judge, waste->check, "device %s has had it %lld s ago", device->name,
                   (long long)((now - waste->lost_ms) / SECOND));
}

static void look(struct judge *judge, void *context)
{
    struct device_waste *all = context;
    for (size_t i = 0; i < judge->stage->devices_count; i++)
        check_device(judge, &judge->stage->devices[i], &all[i]);
}

const struct judge_rule rule_waste = {sizeof(struct device_waste[STAGE_DEVICES_MAX]), .look = look};
