// With the rules of a main network, no device stays on the tip of a daemon that has stalled, an
// outdated daemon gives no jobs for the pool, and a Knots that has left Bitcoin gives none at all.
#include "tests/world/search/delays.h"
#include "tests/world/search/judge.h"

struct main_memory {
    struct spell is_stalled[PLAN_SITES_MAX], uses_knots[PLAN_SITES_MAX], stays[STAGE_DEVICES_MAX];
};

static bool is_stalled(const struct judge *judge, const struct site *site)
{
    const struct stage *stage = judge->stage;
    const struct coin_sources *own = &judge->sources.sites[site->number].coins[COIN_OWN];
    int64_t time = chain_tip(coin_daemon_chain(site->daemons[COIN_OWN]))->block.header.time;
    int64_t age_ms =
        stage_now(stage) + site->clock_ahead_ms - (time - world_start(stage->world)) * SECOND;
    return own->is_behind.is_on && own->trails_far.is_on && age_ms > DELAY_DAEMON_STALLED;
}

static void check_outdated(struct judge *judge, const struct site *site)
{
    const struct coin_sources *own = &judge->sources.sites[site->number].coins[COIN_OWN];
    struct json_value status = judge->statuses[site->number];
    if (!spell_has_lasted(&own->is_outdated, DELAY_LOOK) ||
        !spell_has_lasted(&own->is_current, DELAY_DAEMON_SILENT + DELAY_LOOK) ||
        stage_has_new_address(judge->stage, site, DELAY_SWITCH))
        return;
    bool uses_daemon = json_text_equals(value_at(status, "choice.source"), "daemon");
    if (uses_daemon && json_text_equals(value_at(status, "choice.jobs"), "pool"))
        judge_fail(judge, "outdated daemon", "node %s mines for the pool with it", site->name);
    if (!judge_has_alert(status, nullptr, "daemon_version"))
        judge_fail(judge, "outdated daemon", "node %s does not report it", site->name);
}

// To the other rules, this daemon is down. They require the alert, and the work of another source.
static void check_knots(struct judge *judge, const struct site *site, struct spell *uses_knots)
{
    struct json_value source = value_at(judge->statuses[site->number], "choice.source");
    spell_set(uses_knots,
              stage_find_event(judge->stage, DAEMON_LEAVES_BITCOIN, site->number, 0) != nullptr &&
                  json_text_equals(source, "daemon"),
              stage_now(judge->stage));
    if (spell_has_lasted(uses_knots, DELAY_DAEMON_SILENT + DELAY_LOOK))
        judge_fail(judge, "work of Knots", "node %s mines with it", site->name);
}

static void look(struct judge *judge, void *context)
{
    struct main_memory *memory = context;
    const struct stage *stage = judge->stage;
    if (!stage->plan->has_main_rules)
        return;
    for (const struct site *site = stage->sites; site < stage->sites + stage->sites_count; site++) {
        spell_set(&memory->is_stalled[site->number], is_stalled(judge, site), stage_now(stage));
        if (!judge->are_statuses_new)
            continue;
        check_outdated(judge, site);
        check_knots(judge, site, &memory->uses_knots[site->number]);
    }
    for (size_t i = 0; i < stage->devices_count; i++) {
        const struct device *device = &stage->devices[i];
        const struct site *site = device->site;
        spell_set(&memory->stays[i],
                  memory->is_stalled[site->number].is_on && rig_has_job(device->rig) &&
                      hash_equal(&rig_job(device->rig)->prev, stage_tip(site->daemons[COIN_OWN])),
                  stage_now(stage));
        if (spell_has_lasted(&memory->stays[i], DELAY_SWITCH))
            judge_fail(judge, "stalled daemon", "device %s stays on its tip", device->name);
    }
}

const struct judge_rule rule_main = {sizeof(struct main_memory), .look = look};
