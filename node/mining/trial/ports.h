// Tests ports of this machine before they are saved. Sends nothing to them. The calls block.
#ifndef SHOAL_NODE_MINING_TRIAL_PORTS_H
#define SHOAL_NODE_MINING_TRIAL_PORTS_H

#include "node/base/error.h"
#include "node/config/config.h"

// The port of a listen address; 0 for a Unix socket.
uint16_t trial_ports_of(const char *address);
// Whether the node could listen on those of the addresses that have this port. If not, sets the
// error.
bool trial_ports_is_free(const struct config_list *addresses, uint16_t port, bool has_udp,
                         struct error *error);
// `urls` is a value of upstream-url. Returns false with a message if one of them leads to a port at
// which the node with this configuration serves miners.
bool trial_ports_check_foreign(const struct config_list *urls, const char *proxy,
                               const struct config *config, struct error *problem);

#endif
