#include "tests/world/search/doubt.h"
#include "tests/world/search/delays.h"
#include "tests/world/search/sources.h"

// A live upgrade ends the connections of a node, and the cut of a rest stalls them.
static bool may_reconnect(const struct stage *stage)
{
    for (const struct site *site = stage->sites; site < stage->sites + stage->sites_count; site++) {
        if (stage_now(stage) - site->changed_ms < DELAY_LOOK ||
            stage_now(stage) < site->cut_until_ms)
            return true;
    }
    return false;
}

static struct level level_of(const struct coin_daemon *daemon)
{
    return pace_level(stage_pace(daemon), coin_daemon_height(daemon));
}

// A borrower's block may be one above the tips of all daemons.
static struct level highest_level(const struct stage *stage)
{
    int64_t height = coin_daemon_height(stage->networks[COIN_OWN]);
    for (const struct find *find = stage->finds; find < stage->finds + stage->finds_count; find++) {
        if (find->is_block[COIN_OWN] && find->prev_height >= height)
            height = find->prev_height + 1;
    }
    return pace_level(stage_pace(stage->networks[COIN_OWN]), height);
}

static void update_allowed(struct site_sources *own, const struct stage *stage,
                           const struct site *site)
{
    struct site_doubt *doubt = &own->doubt;
    const struct coin_daemon *daemon = site->daemons[COIN_OWN];
    bool is_allowed = doubt->is_allowed.is_on;
    if (!own->runs.is_on || spell_has_lasted(&doubt->is_connected, DELAY_ALONE)) {
        is_allowed = false;
    } else if (spell_is_recent(&doubt->may_be_connected, DELAY_PEER_SILENT)) {
        is_allowed = true;
        doubt->is_waiting = false;
        doubt->level = highest_level(stage);
        doubt->unproven_ms = stage_now(stage);
    } else if (!doubt->is_waiting &&
               (!spell_has_lasted(&own->coins[COIN_OWN].is_current, DELAY_DAEMON_SILENT) ||
                levels_above(level_of(daemon), doubt->level) <= 0 ||
                stage_has_found(stage, nullptr, stage_tip(daemon)))) {
        doubt->unproven_ms = stage_now(stage);
    } else {
        int64_t outage_ms = OUTAGE_SPACINGS * SECOND * shoal_pool(site->node)->chain->spacing;
        int64_t waited_ms = stage_now(stage) - doubt->unproven_ms;
        doubt->is_waiting = waited_ms >= DELAY_LOOK;
        is_allowed &= waited_ms <= DELAY_PEERS_RETURN + DELAY_LOOK &&
                      spell_has_lasted(&doubt->is_allowed, outage_ms + waited_ms - DELAY_LOOK);
    }
    spell_set(&doubt->is_allowed, is_allowed, stage_now(stage));
}

// A restart forgets a doubt, and an upgrade prevents one if the node has not noticed its loss yet.
static void update_due(struct site_sources *own, const struct stage *stage, const struct site *site)
{
    struct site_doubt *doubt = &own->doubt;
    const struct block_entry *tip = chain_tip(coin_daemon_chain(site->daemons[COIN_OWN]));
    bool is_due = (doubt->is_armed || (doubt->is_due.is_on && !own->may_have_met_peer)) &&
                  own->runs.is_on && !own->may_have_peer &&
                  (tip == doubt->tip || stage_has_found(stage, site, &tip->block.id)) &&
                  (stage_now(stage) - site->changed_ms > DELAY_LOOK ||
                   spell_has_lasted(&doubt->is_due, DELAY_PEER_SILENT));
    // First node ends it, except at a site.
    is_due &= stage->plan->sites[site->number].is_one_of_several || site->renewed_ms == 0 ||
              stage_now(stage) - site->renewed_ms > STAGE_STEP_MS;
    spell_set(&doubt->is_due, is_due, stage_now(stage));
    // Without a current daemon, the node may learn of an earlier level only after its loss.
    doubt->is_armed = spell_has_lasted(&doubt->is_connected, DELAY_ALONE + DELAY_PEER_STAYS) &&
                      spell_has_lasted(&own->coins[COIN_OWN].is_current, DELAY_DAEMON_SILENT);
    doubt->tip = tip;
}

void doubt_update(struct site_sources *own, const struct stage *stage, const struct site *site)
{
    spell_set(&own->doubt.may_be_connected, own->may_have_met_peer, stage_now(stage));
    spell_set(&own->doubt.is_connected, own->has_old_peer && !may_reconnect(stage),
              stage_now(stage));
    update_allowed(own, stage, site);
    update_due(own, stage, site);
}
