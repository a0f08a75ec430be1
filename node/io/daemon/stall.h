// Finds a sync that makes no progress. The daemon reports no trouble itself in that case.
#ifndef SHOAL_NODE_IO_DAEMON_STALL_H
#define SHOAL_NODE_IO_DAEMON_STALL_H

#include "node/io/daemon/backend.h"

#define STALL_HOURS 3

// True if daemons are syncing and none has made progress for STALL_HOURS. Accepts NULL.
bool stall_is_found(struct backend *backend);

#endif
