// The rows of the operator's actions. Each is defined beside its code, and table.c lists
// them.
#ifndef SHOAL_NODE_API_ACTIONS_TABLE_H
#define SHOAL_NODE_API_ACTIONS_TABLE_H

#include "node/api/actions/action.h"
#include "node/base/error.h"

extern const struct operate_action operate_config_reload, operate_peers_ban, operate_peers_unban,
    operate_miners_ban, operate_miners_unban, operate_miners_disconnect, operate_workers_remove,
    operate_log_level, operate_notifications_add, operate_notifications_remove,
    operate_notifications_test, operate_new_block, operate_drain, operate_undrain, operate_rejoin,
    operate_upgrade, operate_miners_record;
extern const struct operate_action operate_settings, operate_settings_daemon,
    operate_settings_aux_daemon, operate_settings_templates, operate_settings_pool,
    operate_settings_seeds, operate_settings_ports, operate_settings_fall_back,
    operate_settings_prices, operate_settings_hosts, operate_settings_public,
    operate_settings_tried_devices, operate_settings_proxy;

// Applies the keys that differ from the running configuration, as a reload does. `certificate` is
// needed if a key of the dashboard differs. Sets `problem` if a part keeps its old values.
void operate_apply_config(struct node_operate *operate, const struct config *fresh,
                          const struct certificate_files *certificate, struct error *problem);
// For `prepare` of an action: reads the configuration beside the loop, as a reload does.
void operate_read_config(struct operation *operation);
// For `check` of such an action: notes whether that configuration has a proxy that the node lacks.
// Otherwise, after a failed action, the owner would assume that the IP address is hidden.
void operate_note_proxy(const struct operation *operation);

#endif
