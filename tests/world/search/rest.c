#include "tests/world/search/rest.h"
#include "tests/world/search/hashing.h"

// The event has a lead, and then one round for each strike. A step of the cut has a whole slot of
// the watch, because a node that is alone for minutes stops minting.
#define LEAD_STEPS  (2 * MINUTE / STAGE_STEP_MS)
#define ROUND_STEPS (5 * MINUTE / STAGE_STEP_MS)
#define CUT_STEPS   6

unsigned rest_rival(const struct plan_event *event)
{
    return event->site == 0 ? 1 : 0;
}

static struct device *first_device(struct stage *stage, unsigned site)
{
    struct device *device = stage->devices;
    while (device->site->number != site)
        device++;
    return device;
}

// For the strikes, both nodes need work of their own. The rest then meets their drawn settings.
static void configure(struct stage *stage, const struct plan_event *event, bool is_as_drawn)
{
    for (struct site *site = stage->sites; site < stage->sites + stage->sites_count; site++) {
        if (site->number != event->site && site->number != rest_rival(event))
            continue;
        site->settings = stage->plan->sites[site->number].settings;
        if (!is_as_drawn) {
            site->settings.has_daemon[COIN_OWN] = true;
            site->settings.has_daemon[COIN_AUX] = stage->coins == 2;
            site->settings.fall_backs = site->settings.split_percent = 0;
        }
        stage_apply_settings(stage, site);
    }
}

void rest_begin(struct stage *stage, struct site *site, const struct plan_event *event)
{
    site->dropped_ms = stage->plan->age_ms + event->at_ms; // exactly on a step
    configure(stage, event, false);
}

// On regtest, each link is also a block.
static void mine_slot(struct stage *stage, const struct plan_event *event)
{
    for (int i = 0; i < 6; i++) {
        hashing_find_block(stage,
                           first_device(stage, i % 3 == 0 ? event->site : rest_rival(event)));
        world_advance(stage->world, SECOND * 2 / 3);
    }
}

void rest_step(struct stage *stage, struct site *site, const struct plan_event *event)
{
    int64_t step = (stage_now(stage) - site->dropped_ms) / STAGE_STEP_MS - LEAD_STEPS;
    if (step == 2 * ROUND_STEPS)
        configure(stage, event, true);
    if (step < 0 || step >= 2 * ROUND_STEPS)
        return;
    step %= ROUND_STEPS;
    for (size_t i = 0; i < stage->sites_count && step == 0; i++) {
        if (&stage->sites[i] != site)
            world_cut(stage->world, shoal_host(site->node), shoal_host(stage->sites[i].node));
    }
    if (step == 0)
        site->cut_until_ms = stage_now(stage) + CUT_STEPS * STAGE_STEP_MS;
    if (step == CUT_STEPS)
        world_heal(stage->world);
    // The watch judges once a slot.
    if (step < CUT_STEPS || step == ROUND_STEPS / 2)
        mine_slot(stage, event);
}

void rest_end(struct stage *stage, struct site *site, const struct plan_event *)
{
    if (shoal_is_running(site->node) &&
        json_exists(json_get(shoal_ask(site->node, "rejoin"), "is_resting")))
        site->rejoined_ms = stage_now(stage);
}

bool rest_is_allowed(const struct site *site)
{
    bool has_forgotten = site->forgot_ms >= site->rejoined_ms || site->moved_ms > 0;
    return site->dropped_ms > 0 && (site->rejoined_ms == 0 || has_forgotten);
}

bool rest_is_due(const struct stage *stage, const struct site *site)
{
    return site->dropped_ms > 0 && stage_now(stage) >= site->dropped_ms + REST_DUE_MS &&
           site->rejoined_ms == 0 && site->moved_ms == 0;
}
