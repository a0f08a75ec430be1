// Reads and writes the paths in the settings files of a data directory. A path inside that
// directory is stored as "./NAME", so that the directory can be moved. In memory, all these paths
// are absolute.
#ifndef SHOAL_NODE_CONFIG_VALUES_DATA_PATH_H
#define SHOAL_NODE_CONFIG_VALUES_DATA_PATH_H

#include "node/base/bytes.h"

// Appends the path as the data directory `data` stores it. A relative argument is resolved against
// the working directory of this process.
void data_path_write(const char *path, const char *data, struct buffer *out);
// The path that `stored` means in the file of settings `file`; the caller frees it. Earlier
// releases stored absolute paths: one that cannot be read is looked for in the directory of `file`.
char *data_path_read(const char *stored, const char *file);

#endif
