// The daemon that the page Settings shows.
#ifndef SHOAL_NODE_API_SETTINGS_DAEMON_H
#define SHOAL_NODE_API_SETTINGS_DAEMON_H

#include "node/coin/chain_params.h"
#include "node/config/config.h"
#include "node/io/http/client.h"

// URL, user and password of the first configured daemon; all "" without one. The caller wipes them.
void settings_daemon_login(const struct config_daemons *daemons, const struct chain_params *chain,
                           struct http_url *login);

#endif
