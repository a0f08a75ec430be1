// Pooled disks of a NAS, and shared folders of virtual machines, may lack what a node needs.
#ifndef SHOAL_NODE_IO_FILE_SYSTEM_H
#define SHOAL_NODE_IO_FILE_SYSTEM_H

#include "node/base/error.h"

// Tries a shared map and a socket file. Other failures, such as a full disk, are left to later
// steps.
bool file_system_check(const char *data, struct error *error);

#endif
