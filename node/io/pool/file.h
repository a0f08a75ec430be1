// Pool files on disk. Used by the commands and by the first start.
#ifndef SHOAL_NODE_IO_POOL_FILE_H
#define SHOAL_NODE_IO_POOL_FILE_H

#include "node/base/error.h"
#include "sharechain/pool/pool.h"

// False with an error that names file, line and key.
bool pool_file_read(const char *path, struct pool *pool, struct error *error);
// Writes a new file and never overwrites one. "-" is standard output. False with an error.
bool pool_file_write(const char *path, const struct pool *pool, struct error *error);

#endif
