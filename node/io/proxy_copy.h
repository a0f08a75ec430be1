// Writes the copy of the saved proxy, which node/config/proxy.h explains and reads. Blocks
// on the disk, so it is for the start of a node and the moment before a restart.
#ifndef SHOAL_NODE_IO_PROXY_COPY_H
#define SHOAL_NODE_IO_PROXY_COPY_H

#include "node/config/config.h"

// Copies the proxy of CONFIG_SETUP_FILE. Deletes the copy if there is no proxy, or if the
// configuration file sets one: removing that line must remove the proxy. A proxy in a flag or the
// environment changes nothing. False with the reason; the earlier copy then stays.
bool proxy_copy_follow(const struct config *config, struct error *error);

#endif
