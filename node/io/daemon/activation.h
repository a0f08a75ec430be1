// What a daemon announces about the change to fast blocks.
#ifndef SHOAL_NODE_IO_DAEMON_ACTIVATION_H
#define SHOAL_NODE_IO_DAEMON_ACTIVATION_H

#include "node/io/daemon/backend.h"

// Whether fast blocks may begin earlier than the pool expects. False if the chain never has them,
// or if the active daemon's upgrade status rules that out.
bool activation_may_be_early(const struct backend *backend);

#endif
