// When the node changes pools, it takes some small records along, such as the receivers of
// notifications (CARRY_REPLACE in record.h). They replace the records of the same kinds in the new
// pool's store. They are passed through the file chain/carried, so they survive a crash between
// closing one store and opening the other. Both functions block on the disk.
#ifndef SHOAL_NODE_IO_POOL_CARRIED_H
#define SHOAL_NODE_IO_POOL_CARRIED_H

#include "node/base/error.h"
#include "node/io/private_file.h"
#include "sharechain/store/store.h"

// Writes these records of the old pool's store to the file. `data` is the data directory.
bool pool_carried_save(struct store *store, const char *data, struct error *error);
// Replaces the store's records with the saved ones, removes those of CARRY_RESET, and deletes the
// file. If the file does not exist, does nothing and returns true.
bool pool_carried_apply(struct store *store, const char *data, struct log *log,
                        struct error *error);

#endif
