#include "node/api/actions/table.h"

#include <string.h>

static const struct operate_action *const actions[] = {
    &operate_config_reload,
    &operate_peers_ban,
    &operate_peers_unban,
    &operate_miners_ban,
    &operate_miners_unban,
    &operate_miners_disconnect,
    &operate_miners_record,
    &operate_workers_remove,
    &operate_log_level,
    &operate_notifications_add,
    &operate_notifications_remove,
    &operate_notifications_test,
    &operate_new_block,
    &operate_drain,
    &operate_undrain,
    &operate_rejoin,
    &operate_upgrade,
    &operate_settings,
    &operate_settings_daemon,
    &operate_settings_aux_daemon,
    &operate_settings_templates,
    &operate_settings_pool,
    &operate_settings_seeds,
    &operate_settings_ports,
    &operate_settings_fall_back,
    &operate_settings_prices,
    &operate_settings_hosts,
    &operate_settings_public,
    &operate_settings_tried_devices,
    &operate_settings_proxy,
};

const struct api_route *operate_route(size_t i)
{
    return i < sizeof(actions) / sizeof(actions[0]) ? &actions[i]->route : NULL;
}

const struct operate_action *operate_find(const char *name)
{
    for (size_t i = 0; i < sizeof(actions) / sizeof(actions[0]); i++) {
        if (strcmp(actions[i]->route.name, name) == 0)
            return actions[i];
    }
    return NULL;
}
