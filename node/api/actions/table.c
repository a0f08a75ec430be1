#include "node/api/actions/table.h"

#include <string.h>

static const struct action *const actions[] = {
    &action_config_reload,
    &action_peers_ban,
    &action_peers_unban,
    &action_miners_ban,
    &action_miners_unban,
    &action_miners_disconnect,
    &action_miners_record,
    &action_workers_remove,
    &action_workers_reset_best,
    &action_pairs_add,
    &action_pairs_remove,
    &action_log_level,
    &action_notifications_add,
    &action_notifications_remove,
    &action_notifications_test,
    &action_new_block,
    &action_drain,
    &action_undrain,
    &action_rejoin,
    &action_first_node,
    &action_upgrade,
    &action_settings,
    &action_settings_daemon,
    &action_settings_aux_daemon,
    &action_settings_templates,
    &action_settings_pool,
    &action_settings_seeds,
    &action_settings_ports,
    &action_settings_fall_back,
    &action_settings_prices,
    &action_settings_hosts,
    &action_settings_public,
    &action_settings_tried_devices,
    &action_settings_proxy,
};

const struct api_route *action_route(size_t i)
{
    return i < sizeof(actions) / sizeof(actions[0]) ? &actions[i]->route : nullptr;
}

const struct action *action_find(const char *name)
{
    for (size_t i = 0; i < sizeof(actions) / sizeof(actions[0]); i++) {
        if (strcmp(actions[i]->route.name, name) == 0)
            return actions[i];
    }
    return nullptr;
}
