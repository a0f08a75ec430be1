// Turns the value of the key `pool`, or the argument of a command, into a pool. All commands and
// the first start use it.
#ifndef SHOAL_NODE_CLI_POOL_POOL_VALUE_H
#define SHOAL_NODE_CLI_POOL_POOL_VALUE_H

#include "node/cli/pool/pool_file.h"

// `value` is the path of a pool file or the name of a built-in pool. An existing file wins over a
// name; a directory does not. False with an error that names the cause.
bool pool_value_read(const char *value, struct pool *pool, char error[POOL_FILE_ERROR_SIZE]);

#endif
