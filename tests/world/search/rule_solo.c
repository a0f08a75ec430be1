// A node finds no link while it is alone or apart, while it must doubt its line, while its daemon
// is on a fork, or while new blocks look old. It mines solo for one of these reasons only as long
// as that reason lasts.
#include "tests/world/search/delays.h"
#include "tests/world/search/judge.h"

struct solo_memory {
    size_t finds_count; // that are checked
    struct spell has_old_tips[PLAN_SITES_MAX], is_alone[PLAN_SITES_MAX];
    int64_t synced_ms[PLAN_SITES_MAX]; // when it last was certainly synced with a peer
    // The height of its best link, as last seen, and since when no other node's has been as high
    int64_t heights[PLAN_SITES_MAX];
    struct lead {
        int64_t height;
        struct spell lasts;
    } leads[PLAN_SITES_MAX];
};

static void check_find(struct judge *judge, const struct find *find,
                       const struct solo_memory *memory)
{
    const struct site *site = find->device->site;
    const struct site_sources *own = &judge->sources.sites[site->number];
    const char *check = nullptr;
    if (spell_has_lasted(&own->doubt.is_due, DELAY_PEER_SILENT + STAGE_STEP_MS))
        check = "link in doubt";
    else if (spell_has_lasted(&memory->is_alone[site->number],
                              DELAY_PEER_SILENT + DELAY_ALONE + DELAY_LOOK))
        check = "link while alone";
    else if (spell_has_lasted(&memory->leads[site->number].lasts, DELAY_ALONE + DELAY_LOOK))
        check = "link while apart";
    else if (spell_has_lasted(&memory->has_old_tips[site->number], DELAY_LOOK))
        check = "link with old tips";
    else if (spell_has_lasted(&own->coins[COIN_OWN].is_forked, DELAY_SWITCH) &&
             find->prev_height <= coin_daemon_height(site->daemons[COIN_OWN]))
        check = "link on a fork";
    if (check != nullptr && stage_is_link(find))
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

// protocol.md, "The same chain": after an idle window, all chains have equal work.
static bool has_idled_for_a_window(const struct judge *judge, const struct site *site)
{
    const struct stage *stage = judge->stage;
    const struct coin_daemon *network = stage->networks[COIN_OWN];
    const struct pace pace = stage_pace(network);
    int64_t link_height;
    return json_to_i64(value_at(judge->statuses[site->number], "tip.block_height"), &link_height) &&
           levels_above(pace_level(pace, coin_daemon_height(network)),
                        pace_level(pace, link_height)) >= stage->pool.window_blocks;
}

// A node that has long had a higher link than any other one is certainly apart. A live upgrade
// begins its two minutes anew.
static void follow_lead(const struct judge *judge, const struct site *site, bool is_exempt,
                        struct solo_memory *memory)
{
    const struct stage *stage = judge->stage;
    struct lead *lead = &memory->leads[site->number];
    int64_t highest = 0;
    for (const struct site *at = stage->sites; at < stage->sites + stage->sites_count; at++) {
        int64_t *height = &memory->heights[at->number];
        if (!at->is_elsewhere)
            (void)json_to_i64(value_at(judge->statuses[at->number], "tip.height"), height);
        highest = at != site && *height > highest ? *height : highest;
    }
    int64_t own = memory->heights[site->number];
    if (!lead->lasts.is_on)
        lead->height = own;
    spell_set(&lead->lasts,
              !is_exempt && !site->is_elsewhere && highest < lead->height && lead->height <= own &&
                  stage_now(stage) - site->changed_ms > DELAY_LOOK,
              stage_now(stage));
}

// joining.md, "While you are alone". First node has ended at a sync, unless the node has forgotten
// that, or its owner has turned it on since. A site in a club stays synced.
static void follow_peers(const struct judge *judge, const struct site *site,
                         struct solo_memory *memory)
{
    const struct stage *stage = judge->stage;
    const struct site_sources *own = &judge->sources.sites[site->number];
    int64_t *synced_ms = &memory->synced_ms[site->number];
    if (spell_has_lasted(&own->has_peer, DELAY_ALONE) &&
        stage_now(stage) >= stage->clocks_differ_until_ms)
        *synced_ms = stage_now(stage);
    bool may_be_first =
        *synced_ms <= site->renewed_ms || *synced_ms <= site->forgot_ms || site->damaged_ms > 0;
    bool is_exempt = stage->plan->pool != PLAN_PUBLIC &&
                     (stage->plan->sites[site->number].is_one_of_several || may_be_first);
    follow_lead(judge, site, is_exempt || has_idled_for_a_window(judge, site), memory);
    bool had_peer = spell_is_recent(&own->doubt.may_be_connected, STAGE_STEP_MS);
    spell_set(&memory->is_alone[site->number], !had_peer && !is_exempt && !site->is_elsewhere,
              stage_now(stage));
}

static void look(struct judge *judge, void *context)
{
    struct solo_memory *memory = context;
    const struct stage *stage = judge->stage;
    for (const struct site *site = stage->sites; site < stage->sites + stage->sites_count; site++) {
        const struct site_sources *own = &judge->sources.sites[site->number];
        spell_set(&memory->has_old_tips[site->number], own->old_tips > DELAY_OLD_TIPS,
                  stage_now(stage));
        follow_peers(judge, site, memory);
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
