// Declares the operator's actions. Each is defined beside its code, and table.c lists them.
#ifndef SHOAL_NODE_API_ACTIONS_TABLE_H
#define SHOAL_NODE_API_ACTIONS_TABLE_H

#include "node/api/actions/action.h"
#include "node/base/error.h"

extern const struct action action_config_reload, action_peers_ban, action_peers_unban,
    action_miners_ban, action_miners_unban, action_miners_disconnect, action_workers_remove,
    action_log_level, action_notifications_add, action_notifications_remove,
    action_notifications_test, action_new_block, action_drain, action_undrain, action_rejoin,
    action_first_node, action_upgrade, action_miners_record, action_workers_reset_best,
    action_pairs_add, action_pairs_remove;
extern const struct action action_settings, action_settings_daemon, action_settings_aux_daemon,
    action_settings_templates, action_settings_pool, action_settings_seeds, action_settings_ports,
    action_settings_fall_back, action_settings_prices, action_settings_hosts,
    action_settings_public, action_settings_tried_devices, action_settings_proxy;

// Applies the keys that differ from the running configuration, as a reload does. `certificate` is
// needed if a key of the dashboard differs. Sets `problem` if a part keeps its old values.
void action_apply_config(struct node_actions *actions, const struct config *fresh,
                         const struct certificate_files *certificate, struct error *problem);
// For `prepare` of an action: reads the configuration on another thread, as a reload does.
void action_read_config(struct operation *operation);
// For `check` of such an action: notes whether that configuration has a proxy that the node lacks.
// Otherwise, after a failed action, the owner would assume that the IP address is hidden.
void action_note_proxy(const struct operation *operation);

#endif
