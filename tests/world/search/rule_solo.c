// A node finds no link while it must doubt its line, while its daemon is on a fork, or while new
// blocks look old. It mines solo for one of these reasons only as long as that reason lasts.
#include "tests/world/search/delays.h"
#include "tests/world/search/judge.h"

struct solo_memory {
    size_t finds_count; // that are checked
    struct spell has_old_tips[PLAN_SITES_MAX];
};

static void check_find(struct judge *judge, const struct find *find,
                       const struct solo_memory *memory)
{
    const struct site *site = find->device->site;
    const struct site_sources *own = &judge->sources.sites[site->number];
    const char *check = NULL;
    if (spell_has_lasted(&own->doubt.is_due, DELAY_PEER_SILENT + STAGE_STEP_MS))
        check = "link in doubt";
    else if (spell_has_lasted(&memory->has_old_tips[site->number], DELAY_LOOK))
        check = "link with old tips";
    else if (spell_has_lasted(&own->coins[COIN_OWN].is_forked, DELAY_SWITCH) &&
             find->prev_height <= coin_daemon_height(site->daemons[COIN_OWN]))
        check = "link on a fork";
    if (check != NULL && stage_is_link(find))
        judge_fail(judge, check, "device %s has found one", find->device->name);
}

static void check_reason(struct judge *judge, const struct site *site, const char *code,
                         const struct spell *cause)
{
    struct json_value choice = json_get(judge->statuses[site->number], "choice");
    if (json_text_equals(json_get(choice, "code"), code) && !spell_is_recent(cause, DELAY_SWITCH))
        judge_fail(judge, world_text(judge->stage->world, "false reason %s", code),
                   "node %s makes no jobs for the pool", site->name);
}

static void look(struct judge *judge, void *context)
{
    struct solo_memory *memory = context;
    const struct stage *stage = judge->stage;
    for (const struct site *site = stage->sites; site < stage->sites + stage->sites_count; site++) {
        const struct site_sources *own = &judge->sources.sites[site->number];
        spell_set(&memory->has_old_tips[site->number], own->old_tips > DELAY_OLD_TIPS,
                  stage_now(stage));
        if (!judge->are_statuses_new)
            continue;
        check_reason(judge, site, "in_doubt", &own->doubt.is_allowed);
        check_reason(judge, site, "old_tips", &own->may_have_old_tips);
        if (!spell_is_recent(&own->coins[COIN_OWN].is_outdated, DELAY_SWITCH))
            check_reason(judge, site, "daemon_dubious", &own->coins[COIN_OWN].is_astray);
    }
    for (; memory->finds_count < stage->finds_count; memory->finds_count++)
        check_find(judge, &stage->finds[memory->finds_count], memory);
}

const struct judge_rule rule_solo = {sizeof(struct solo_memory), .look = look};
