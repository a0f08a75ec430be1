// Decides whether the node is its pool's first node, which mines for the pool without peers. That
// ends at a sync, because the node would otherwise mint on an outdated chain after a later restart,
// and could push the members' links off the best chain. It also ends at a restore, because a sync
// may have followed the backup. At a site, the setting always counts.
//
//   RECORD_FIRST_NODE  no key -> u8 enum first_node. Missing or empty: FIRST_NODE_AS_SET
//   RECORD_RENEWED     no key, no value; the owner has turned it on again since the last sync. A
//                      change of pool removes it
//
//   state      begins                                   without a renewal, the node is first
//   AS_SET     with the store                           if the setting is on
//   ENDED_SET  at an end while it is *forced*           never
//   ENDED      at an end or a later start without that  if it is forced anew
//
// A flag, a variable or the owner's file forces the setting. A value in setup.conf does not:
// outside a site, Settings saves it only for a new pool, so it is outdated after any sync.
#include "node/mining/swarm/state.h"

static bool is_forced(const struct config *config)
{
    return config->is_first_node && config_layer_of(config, "first-node") > CONFIG_LAYER_SETUP;
}

bool swarm_is_first_node(const struct swarm *swarm)
{
    const struct config *config = swarm->core->config;
    if (swarm->is_first_renewed)
        return true;
    if (config_is_site(config) || swarm->first_node == FIRST_NODE_AS_SET)
        return config->is_first_node;
    return swarm->first_node == FIRST_NODE_ENDED && is_forced(config);
}

bool swarm_has_outdated_first_node(const struct swarm *swarm)
{
    const struct config *config = swarm->core->config;
    return config->is_first_node && !swarm_is_first_node(swarm) && !is_forced(config);
}

// A kill must not undo the end, so the store commits at once.
static void keep(struct swarm *swarm, enum first_node state, bool is_renewed)
{
    struct store *store = swarm->core->store;
    const uint8_t value = (uint8_t)state;
    if (state == swarm->first_node && is_renewed == swarm->is_first_renewed)
        return;
    record_put(store, RECORD_FIRST_NODE, RECORD_NO_KEY, (struct bytes_view){&value, 1});
    if (is_renewed)
        record_put(store, RECORD_RENEWED, RECORD_NO_KEY, RECORD_NO_KEY);
    else
        record_remove(store, RECORD_RENEWED, RECORD_NO_KEY);
    store_flush(store);
    swarm->first_node = state;
    swarm->is_first_renewed = is_renewed;
}

bool swarm_first_node_load(struct swarm *swarm)
{
    const struct config *config = swarm->core->config;
    uint8_t value = FIRST_NODE_AS_SET;
    struct buffer out = buffer_init_fixed(&value, 1);
    enum found renewed = record_get(swarm->core->store, RECORD_RENEWED, RECORD_NO_KEY, &out);
    enum found restored = record_any(swarm->core->store, RECORD_RESTORED, RECORD_NO_KEY);
    if (renewed == FOUND_LATER || restored == FOUND_LATER ||
        record_get(swarm->core->store, RECORD_FIRST_NODE, RECORD_NO_KEY, &out) == FOUND_LATER)
        return false;
    swarm->is_first_renewed = renewed == FOUND_YES;
    swarm->first_node = value < FIRST_NODE_STATES_COUNT ? value : FIRST_NODE_ENDED_SET;
    if (restored == FOUND_YES && !config_is_site(config))
        keep(swarm, FIRST_NODE_ENDED_SET, false);
    if (swarm->first_node == FIRST_NODE_ENDED_SET && !is_forced(config))
        keep(swarm, FIRST_NODE_ENDED, swarm->is_first_renewed);
    if (is_forced(config) && !swarm_is_first_node(swarm))
        log_event(swarm->core->log, LOG_INFO, "network", "first-node is set, but has ended",
                  LOG_TEXT("what_to_do", "remove the setting; if all other members have left for "
                                         "good, run \"shoal first-node on\""));
    return true;
}

bool swarm_has_synced_peer(const struct swarm *swarm)
{
    return swarm_has_peers(swarm) && swarm_progress(swarm).phase == SYNC_DONE;
}

void swarm_set_first_node(struct swarm *swarm, bool is_on)
{
    bool was_on = swarm_is_first_node(swarm);
    if (!is_on || swarm_has_synced_peer(swarm))
        keep(swarm, is_forced(swarm->core->config) ? FIRST_NODE_ENDED_SET : FIRST_NODE_ENDED,
             false);
    else if (!was_on)
        keep(swarm, swarm->first_node, true);
    swarm->peers_awaited_until = net_loop_now(swarm->core->loop).mono;
    if (swarm_is_first_node(swarm) == was_on)
        return;
    log_plain(swarm->core->log, LOG_INFO, "network",
              was_on ? "first-node has ended" : "first-node is on until the next sync");
    if (swarm->network != nullptr)
        network_set_first_node(swarm->network, !was_on);
    swarm->events.changed(swarm->events.context);
}

bool swarm_is_only_node(const struct swarm *swarm)
{
    if (!swarm_is_first_node(swarm) || swarm_has_peers(swarm))
        return false;
    // A site expects its other nodes, and a new node its seeds.
    if (swarm->contact.is_known || swarm->knew_peers)
        return swarm->is_first_renewed || !config_is_site(swarm->core->config);
    return swarm->is_first_renewed || swarm->seeds_count == 0;
}
