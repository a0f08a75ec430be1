// The other members keep the credit that they have earned while a site's line was down. That site
// may add links until it must be in doubt, and again after a restart. So the others' last link must
// stay only if their chain is longer than that.
#include "tests/world/search/delays.h"
#include "tests/world/search/judge.h"

#define REUNION_MS (DELAY_MEETING + DELAY_ALONE)

struct outage_memory {
    int64_t own_height;     // of the site that is cut off
    int64_t excused_height; // the same without the links that it has added in doubt
    // The highest link of the others, and a site that credited it.
    const struct site *witness;
    const char *link;
    int64_t height, seen_ms;
};

static bool credits(const struct site *site, const char *link, int64_t height)
{
    return judge_mentions(
        shoal_ask(site->node, "{\"command\":\"credits\",\"from\":%lld}", (long long)height), link);
}

static void note_tip(const struct judge *judge, const struct site *site,
                     struct outage_memory *memory)
{
    const struct site_sources *own = &judge->sources.sites[site->number];
    struct json_value status = judge->statuses[site->number];
    int64_t height = integer_at(status, "tip.height");
    if (own->is_offline.is_on) {
        if (!spell_has_lasted(&own->doubt.is_due, DELAY_PEER_SILENT + DELAY_LOOK))
            memory->excused_height += height - memory->own_height;
        memory->own_height = height;
    } else if (height > memory->height && credits(site, text_at(status, "tip.id"), height)) {
        memory->witness = site;
        memory->link = text_at(status, "tip.id");
        memory->height = height;
        memory->seen_ms = stage_now(judge->stage);
    }
}

// A wrong clock, lost records or a break between the others can cost a link as well.
static bool is_undisturbed(const struct stage *stage, int64_t since_ms)
{
    for (const struct site *site = stage->sites; site < stage->sites + stage->sites_count; site++) {
        if (!shoal_is_running(site->node) || site->started_ms > since_ms ||
            site->forgot_ms > since_ms || site->readdressed_ms > since_ms - DELAY_MEETING)
            return false;
    }
    return stage->clocks_differ_until_ms < since_ms;
}

static void look(struct judge *judge, void *context)
{
    struct outage_memory *memory = context;
    const struct stage *stage = judge->stage;
    bool is_recent = false;
    if (!judge->are_statuses_new)
        return;
    for (const struct site *site = stage->sites; site < stage->sites + stage->sites_count; site++) {
        is_recent |= stage_was_offline(stage, site, REUNION_MS);
        if (stage->phases[PLAN_SLOT_LINE] == EVENT_LASTS && !site->is_elsewhere &&
            json_exists(judge->statuses[site->number]))
            note_tip(judge, site, memory);
    }
    if (is_recent || memory->witness == nullptr)
        return;
    // The site's daemon may end the doubt, and a device find a link, before the peers are back.
    if (memory->height > memory->excused_height + 1 && is_undisturbed(stage, memory->seen_ms) &&
        !credits(memory->witness, memory->link, memory->height))
        judge_fail(judge, "credit lost in an outage", "node %s has lost its link %lld",
                   memory->witness->name, (long long)memory->height);
    memory->witness = nullptr;
}

const struct judge_rule rule_outage = {sizeof(struct outage_memory), .look = look};
