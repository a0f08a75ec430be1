// The rows of the operator's actions. Each is defined beside its code, and operate_actions.c lists
// them.
#ifndef SHOAL_NODE_API_ACTIONS_OPERATE_ACTIONS_H
#define SHOAL_NODE_API_ACTIONS_OPERATE_ACTIONS_H

#include "node/api/actions/operate.h"

extern const struct operate_action operate_config_reload, operate_peers_ban, operate_peers_unban,
    operate_miners_ban, operate_miners_unban, operate_miners_disconnect, operate_workers_remove,
    operate_log_level, operate_notifications_add, operate_notifications_remove,
    operate_notifications_test, operate_new_block, operate_drain, operate_undrain, operate_upgrade;

#endif
