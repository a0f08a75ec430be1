// A device has a job that can earn, whenever its site has a good source. A job shows only its tip;
// rule_blocks.c checks the rest with the blocks that devices find. A repeated header earns
// nothing either. Work on the tip of a daemon that is behind stays out of the share-chain.
// No device works for a fall-back pool that may not pay it.
#include <math.h>
#include "tests/world/search/delays.h"
#include "tests/world/search/events.h"
#include "tests/world/search/judge.h"

// The part of its work that a device may repeat; of an hour, in the first one.
#define REPEATED_MAX 0.001

struct work_memory {
    int64_t debts_ms[STAGE_DEVICES_MAX], aux_debts_ms[STAGE_DEVICES_MAX];
    struct spell is_kept_away[STAGE_DEVICES_MAX];
    struct spell is_unpaid[STAGE_DEVICES_MAX];
    size_t finds_count; // that are checked
};

// Good time only pays off as much bad time, so that a moment of work hides no outage.
static bool is_overdue(int64_t *debt_ms, bool is_owed, int64_t step_ms)
{
    *debt_ms += is_owed ? step_ms : *debt_ms > 0 ? -step_ms : 0;
    return *debt_ms > DELAY_SWITCH;
}

static void check_job(struct judge *judge, const struct device *device, int64_t *debt_ms)
{
    const struct site_sources *own = &judge->sources.sites[device->site->number];
    enum judge_job job = judge->jobs[device->number];
    bool has_own = own->has_work.is_on;
    if (is_overdue(debt_ms, judge_is_owed_work(judge, device), STAGE_STEP_MS))
        judge_fail(
            judge, job == JOB_NONE ? "no job" : "wasted job",
            "device %s earns nothing, although %s has work. Its error: \"%s\". The banner: \"%s\"",
            device->name, has_own ? "a daemon or lender" : "a fall-back pool",
            rig_error(device->rig), judge_banner(judge, device->site, "text"));
}

static void check_aux_job(struct judge *judge, const struct device *device, int64_t *debt_ms)
{
    const struct site *site = device->site;
    const struct site_sources *own = &judge->sources.sites[site->number];
    int64_t height = 0, wanted = coin_daemon_height(judge->stage->networks[COIN_AUX]) + 1;
    (void)json_to_i64(value_at(judge->statuses[site->number], "job.aux.height"), &height);
    bool is_due = judge->jobs[device->number] == JOB_HERE && own->has_work.is_on &&
                  own->coins[COIN_AUX].is_good.is_on;
    if (is_overdue(debt_ms, is_due && height != wanted, DELAY_LOOK))
        judge_fail(judge, "wasted Dogecoin job",
                   "device %s mines block %lld, although a source has %lld. The banner: \"%s\"",
                   device->name, (long long)height, (long long)wanted,
                   judge_banner(judge, site, "text"));
}

// A node that rests or is not synced prefers the fall-back pool, except for its part of
// a split. For other reasons, it prefers that pool for all of its work.
static void check_return(struct judge *judge, const struct device *device,
                         struct spell *is_kept_away)
{
    const struct site *site = device->site;
    const struct site_sources *own = &judge->sources.sites[site->number];
    unsigned split = site->settings.split_percent;
    bool is_alone = !spell_has_lasted(&own->may_pool,
                                      judge->stage->plan->pool == PLAN_PUBLIC ? DELAY_ALONE : 0);
    spell_set(is_kept_away,
              judge->jobs[device->number] == JOB_ELSEWHERE && own->has_work.is_on && split < 100 &&
                  (split > 0 || !is_alone) && !own->may_prefer_pool.is_on &&
                  !judge->sources.devices[device->number].may_not_fit.is_on,
              stage_now(judge->stage));
    if (spell_has_lasted(is_kept_away, judge_return_ms(judge, site) + DELAY_SWITCH +
                                           (split > 0 ? DELAY_SPLIT_TURN : 0)))
        judge_fail(judge, "no return",
                   "device %s stays at a fall-back pool, although the node can have work. The "
                   "banner: \"%s\"",
                   device->name, judge_banner(judge, site, "text"));
}

// A fixed user gets no work of another address, not even for a moment.
static void check_payee(struct judge *judge, const struct device *device, struct spell *is_unpaid)
{
    const struct stage *stage = judge->stage;
    bool works_unpaid = false;
    for (unsigned pool = 0; pool < PLAN_FALL_BACKS; pool++)
        works_unpaid |= rig_works_on(device->rig, foreign_pool_tip(stage->fall_backs[pool])) &&
                        sources_may_not_pay(&judge->sources, stage, device, pool);
    spell_set(is_unpaid, works_unpaid, stage_now(stage));
    bool is_barred = stage->plan->user == PLAN_USER_FIXED && device->part > 0;
    if (spell_has_lasted(is_unpaid, is_barred ? 0 : DELAY_MERGED_MARK + DELAY_SWITCH))
        judge_fail(judge, "unpaid work", "device %s is at a fall-back pool that may not pay it",
                   device->name);
}

static void check_bits(struct judge *judge, const struct device *device)
{
    const struct chain *network = coin_daemon_chain(judge->stage->networks[COIN_OWN]);
    uint32_t bits = chain_bits(network);
    // An empty block on U is fast, even if the upgrade does not come.
    if (judge_works_here(judge, device) && rig_job(device->rig)->bits != bits &&
        stage_blocks_past_day(judge->stage, chain_find(network, &rig_job(device->rig)->prev)) != 0)
        judge_fail(judge, "wrong bits", "device %s has a job with %08x instead of %08x",
                   device->name, rig_job(device->rig)->bits, bits);
}

static void check_repeats(struct judge *judge, const struct device *device)
{
    struct hashing_time time = rig_hashing_time(device->rig);
    const struct plan_device *drawn =
        &judge->stage->plan->sites[device->site->number].devices[device->part];
    bool may_rise = drawn->has_vardiff && drawn->habits.rolled_s > 0 && device->disturbed_ms > 0;
    // A clock that is set back passes its times again. On the tip of a long stall, the jobs of
    // those times can then recur, too. That work is wasted in any case.
    const struct plan_event *clock = &judge->stage->plan->events[PLAN_SLOT_CLOCK];
    if (judge->stage->plan->has_main_rules && clock->is_present &&
        clock->site == device->site->number && clock->way >= CLOCK_FAR_AHEAD)
        return;
    if (time.repeated_ms - (may_rise ? DELAY_VARDIFF_RISE : 0) >
        REPEATED_MAX * fmax(time.all_ms, HOUR))
        judge_fail(judge, "repeated headers", "device %s has wasted %.0f of %.0f s on them",
                   device->name, time.repeated_ms / SECOND, time.all_ms / SECOND);
}

// A daemon that trails its own headers gives no work, and a lender may have the same old tip.
static void check_old_tip(struct judge *judge, const struct find *find)
{
    const struct site *site = find->device->site;
    const struct coin_sources *own = &judge->sources.sites[site->number].coins[COIN_OWN];
    if (!spell_has_lasted(&own->is_behind, DELAY_SWITCH) || own->trails_own_headers.is_on ||
        find->prev_height > coin_daemon_height(site->daemons[COIN_OWN]))
        return;
    if (stage_is_link(find))
        judge_fail(judge, "link on an old tip", "device %s finds one while its daemon is behind",
                   find->device->name);
}

static void look(struct judge *judge, void *context)
{
    struct work_memory *memory = context;
    for (; memory->finds_count < judge->stage->finds_count; memory->finds_count++)
        check_old_tip(judge, &judge->stage->finds[memory->finds_count]);
    for (size_t i = 0; i < judge->stage->devices_count; i++) {
        const struct device *device = &judge->stage->devices[i];
        if (device->refusal != nullptr)
            judge_fail(judge, "refused share", "device %s gets \"%s\" for a valid share",
                       device->name, device->refusal);
        if (!stage_is_off(judge->stage, device))
            check_job(judge, device, &memory->debts_ms[i]);
        if (judge->stage->coins == 2 && judge->are_statuses_new)
            check_aux_job(judge, device, &memory->aux_debts_ms[i]);
        check_return(judge, device, &memory->is_kept_away[i]);
        check_payee(judge, device, &memory->is_unpaid[i]);
        check_bits(judge, device);
        check_repeats(judge, device);
    }
}

const struct judge_rule rule_work = {sizeof(struct work_memory), .look = look};
