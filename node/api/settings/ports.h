// The ports that a browser can change. Used by the ports card, and by the first start to suggest
// free ports.
#ifndef SHOAL_NODE_API_SETTINGS_PORTS_H
#define SHOAL_NODE_API_SETTINGS_PORTS_H

#include "node/config/config.h"

enum settings_port { SETTINGS_PORT_STRATUM, SETTINGS_PORT_PEER, SETTINGS_PORT_HTTP };
#define SETTINGS_PORTS_COUNT 3

// The name of this port's member in the card's request.
const char *settings_ports_member(enum settings_port which);
// The port of the key's first IP address; 0 if it has none.
uint16_t settings_ports_get(const struct config *config, enum settings_port which);
// The configured port if it is free, else the next free one that no other key has; 0 if there is
// none. Blocks briefly.
uint16_t settings_ports_find_free(const struct config *config, enum settings_port which);
// Replaces the port that settings_ports_get returns, in all addresses of the key that use it.
void settings_ports_replace(struct config *config, enum settings_port which, uint16_t port);

#endif
