// How much of the processor the system grants to this process.
#ifndef SHOAL_NODE_IO_NET_CORES_H
#define SHOAL_NODE_IO_NET_CORES_H

#include <stddef.h>

// The cores that this process can keep busy; at least 1. Unlike net_lane_cores, it also counts the
// CPU quota of a container or service, for which it reads some files of the kernel. `root` precedes
// their paths, and is "" except in tests.
size_t net_cores_granted(const char *root);

#endif
