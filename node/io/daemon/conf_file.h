// Reads the configuration file of a coin daemon, or its cookie file. Blocks on the disk.
#ifndef SHOAL_NODE_IO_DAEMON_CONF_FILE_H
#define SHOAL_NODE_IO_DAEMON_CONF_FILE_H

#include <sys/types.h>
#include "node/coin/chain_params.h"

#define DAEMON_CONF_SIZE_MAX 65536 // the rest of a longer file is ignored

// Both return the number of bytes, or -1 with errno.
ssize_t daemon_file_read(const char *path, char *bytes, size_t size_max);
// Appends the files that `includeconf` names for this chain, as far as they can be read.
ssize_t daemon_conf_read(const char *path, const struct chain_params *params,
                         char bytes[DAEMON_CONF_SIZE_MAX]);

#endif
