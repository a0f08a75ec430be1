// The oldest release whose running node this program can query or replace. The stored data of
// every release opens.
#ifndef SHOAL_NODE_BASE_VERSION_H
#define SHOAL_NODE_BASE_VERSION_H

#include "node/base/error.h"

// False with ERROR_OLD_NODE if a running node of this version is too old.
bool version_check_running(const char *version, struct error *error);

#endif
