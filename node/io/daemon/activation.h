// What a daemon announces about the change to fast blocks.
#ifndef SHOAL_NODE_IO_DAEMON_ACTIVATION_H
#define SHOAL_NODE_IO_DAEMON_ACTIVATION_H

#include "node/io/daemon/backend.h"

// False if the chain never has fast blocks, or the daemon in use has ruled out an upgrade before
// that of the pool.
bool activation_may_be_early(const struct backend *backend);

#endif
