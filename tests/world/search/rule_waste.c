// A device wastes only a small part of its time. rule_work.c limits each outage; this rule adds up
// the short ones. Time is *settled* when no event or change of a source is recent enough to explain
// a loss.
#include <math.h>
#include "tests/world/search/delays.h"
#include "tests/world/search/judge.h"

// Parts of a device's time; of an hour, in the first one.
#define WASTED_MAX         0.1
#define SETTLED_WASTED_MAX 0.01
#define SETTLED_EMPTY_MAX  0.01

struct device_waste {
    int64_t settled_ms, wasted_ms, settled_wasted_ms, settled_empty_ms;
};

static void check_part(struct judge *judge, const struct device *device, const char *check,
                       int64_t lost_ms, double allowed_ms)
{
    if ((double)lost_ms > allowed_ms)
        judge_fail(judge, check, "device %s has had %lld s of it, where %.0f s are allowed",
                   device->name, (long long)(lost_ms / SECOND), allowed_ms / SECOND);
}

// A standard channel does not show whether its job has any.
static bool lacks_fees(const struct judge *judge, const struct device *device)
{
    const struct coin_sources *own = &judge->sources.sites[device->site->number].coins[COIN_OWN];
    return judge_works_here(judge, device) && !rig_job(device->rig)->has_root &&
           rig_job(device->rig)->branches_count == 0 &&
           spell_has_lasted(&own->has_fees, DELAY_SWITCH);
}

static void check_device(struct judge *judge, const struct device *device,
                         struct device_waste *waste)
{
    const struct site_sources *own = &judge->sources.sites[device->site->number];
    int64_t now = stage_now(judge->stage);
    int64_t lost_ms = judge_is_owed_work(judge, device) ? STAGE_STEP_MS : 0;
    waste->wasted_ms += lost_ms;
    if (now - judge->changed_ms > DELAY_SWITCH && spell_has_lasted(&own->has_work, DELAY_SWITCH) &&
        !spell_is_recent(&judge->sources.devices[device->number].may_not_fit, DELAY_SWITCH)) {
        waste->settled_ms += STAGE_STEP_MS;
        waste->settled_wasted_ms += lost_ms;
        waste->settled_empty_ms += lacks_fees(judge, device) ? STAGE_STEP_MS : 0;
    }
    double settled_ms = fmax((double)waste->settled_ms, HOUR);
    check_part(judge, device, "wasted time", waste->wasted_ms,
               WASTED_MAX * fmax((double)now, HOUR));
    check_part(judge, device, "steady waste", waste->settled_wasted_ms,
               SETTLED_WASTED_MAX * settled_ms);
    check_part(judge, device, "work without fees", waste->settled_empty_ms,
               SETTLED_EMPTY_MAX * settled_ms);
}

static void look(struct judge *judge, void *context)
{
    struct device_waste *all = context;
    for (size_t i = 0; i < judge->stage->devices_count; i++)
        check_device(judge, &judge->stage->devices[i], &all[i]);
}

const struct judge_rule rule_waste = {sizeof(struct device_waste[STAGE_DEVICES_MAX]), .look = look};
